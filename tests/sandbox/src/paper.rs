//! Kitchen tickets as a cook reads them off the paper, in Russian.

use std::collections::BTreeMap;

use emulators::escpos::PrinterHandle;

/// One ticket, or as much of it as came out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Copy {
    /// Empty if it was cut off before.
    pub number: String,
    pub is_repeat: bool,
    pub is_rerouted: bool,
    /// A cancellation counts below zero.
    pub items: Vec<(i32, String)>,
    pub is_whole: bool,
}

pub fn copies(printer: &PrinterHandle) -> Vec<Copy> {
    let mut copies = Vec::<Copy>::new();
    let mut next = Copy::default();
    let mut has_heading = false;
    let mut is_heading_open = false;
    for line in printer.paper() {
        next.is_repeat |= line.contains("ПОВТОР");
        next.is_rerouted |= line.contains("ПЕРЕАДРЕСОВАНО");
        // A ticket whose dishes have parted is headed "Стол 2 + Стол 5", which may wrap, and has rows like "Стол 5: 1".
        let continues_heading = has_heading && (is_heading_open || line.starts_with('+'));
        is_heading_open = ["+", "Стол"].iter().any(|end| line.trim_end().ends_with(end));
        if continues_heading {
            continue;
        }
        if ["Стол ", "Заказ ", "С собой "].iter().any(|heading| line.contains(heading)) && !line.contains(": ")
        {
            copies.push(std::mem::take(&mut next));
            has_heading = true;
            continue;
        }
        let Some(copy) = copies.last_mut().filter(|copy| !copy.is_whole) else { continue };
        let (sign, text) = line.strip_prefix("ОТМЕНА ").map_or((1, line.as_str()), |text| (-1, text));
        let (first, rest) = text.split_once(' ').unwrap_or_default();
        if std::mem::take(&mut has_heading) && first.contains('-') {
            copy.number = first.to_owned();
        } else if let Ok(count) = first.parse::<i32>() {
            copy.items.push((sign * count, rest.to_owned()));
        }
        copy.is_whole = line == format!("-- конец {} --", copy.number);
    }
    copies
}

/// The portions that these copies ask for, by name.
pub fn portions<'a>(copies: impl IntoIterator<Item = &'a Copy>) -> BTreeMap<String, i32> {
    let mut portions = BTreeMap::new();
    for (count, name) in copies.into_iter().flat_map(|copy| &copy.items) {
        *portions.entry(name.clone()).or_default() += count;
    }
    portions
}

/// "Borscht 2, Fries 1".
pub fn listed<'a>(copies: impl IntoIterator<Item = &'a Copy>) -> String {
    portions(copies).iter().map(|(name, count)| format!("{name} {count}")).collect::<Vec<_>>().join(", ")
}
