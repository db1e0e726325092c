//! Reads the seating plans of pretix's editor.
//!
//! Real files break their own schema: sizes are fractions, fields are null, and ids repeat. What can be sold all the
//! same is imported with a warning. Of the drawn shapes only the words are kept.

use std::collections::{BTreeMap, HashMap, HashSet};

use domain::validation::{ValidationError, is_plain};
use domain::{require, validation_error};
use serde::Deserialize;

use super::{Caption, EXTENT_MAX, NAME_CHARS_MAX, PlanDraft, PriceZone, Seat, ZONES_MAX, place_in};

/// The editor writes about 400 bytes for a seat.
pub const FILE_BYTES_MAX: usize = 32 << 20;
const CAPTIONS_MAX: usize = 200;
/// Seats named in one warning.
const NAMED_MAX: usize = 100;
/// Seats within one square of this size are drawn over each other.
const OVERLAP: i32 = 8;

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(default)]
struct Position {
    x: f64,
    y: f64,
}

#[derive(Deserialize)]
struct PretixPlan {
    name: Option<String>,
    categories: Vec<Category>,
    zones: Vec<PretixSection>,
}

#[derive(Deserialize)]
struct Category {
    name: String,
    color: Option<String>,
}

#[derive(Deserialize)]
struct PretixSection {
    name: Option<String>,
    position: Option<Position>,
    rows: Vec<PretixRow>,
    areas: Option<Vec<serde_json::Value>>,
}

#[derive(Deserialize)]
struct PretixRow {
    row_number: String,
    position: Option<Position>,
    seats: Vec<PretixSeat>,
}

#[derive(Deserialize)]
struct PretixSeat {
    seat_guid: String,
    seat_number: String,
    position: Position,
    category: String,
}

fn pixels(offsets: [Option<Position>; 3]) -> (i32, i32) {
    let sum = |of: fn(&Position) -> f64| offsets.iter().flatten().map(of).sum::<f64>().round() as i32;
    (
        sum(|position| position.x).clamp(-EXTENT_MAX, EXTENT_MAX),
        sum(|position| position.y).clamp(-EXTENT_MAX, EXTENT_MAX),
    )
}

fn zone(number: usize, Category { name, color }: &Category) -> PriceZone {
    let is_colour = |text: &String| {
        text.len() == 7 && text.starts_with('#') && text[1..].bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let is_readable = is_plain(name, NAME_CHARS_MAX) && uuid::Uuid::try_parse(name).is_err();
    PriceZone {
        key: name.chars().take(NAME_CHARS_MAX).collect(),
        name: if is_readable { name.clone() } else { format!("#{number}") },
        colour: color.clone().filter(is_colour).unwrap_or_default(),
    }
}

/// Names are printed on tickets, so they must be one short line.
fn plain_name(given: Option<&str>) -> String {
    let line = given.unwrap_or_default().replace(char::is_control, " ");
    let short: String = line.trim_start().chars().take(NAME_CHARS_MAX).collect();
    short.trim_end().to_owned()
}

fn caption(section: &PretixSection, area: &serde_json::Value) -> Option<Caption> {
    let text = area["text"]["text"].as_str().map(str::trim).filter(|text| is_plain(text, NAME_CHARS_MAX))?;
    let at = |value: &serde_json::Value| Position::deserialize(&value["position"]).ok();
    let (x, y) = pixels([section.position, at(area), at(&area["text"])]);
    Some(Caption { text: text.to_owned(), x, y })
}

/// Returns the plan's own name too.
pub fn read(bytes: &[u8]) -> Result<(String, PlanDraft), ValidationError> {
    let bytes = bytes.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(bytes);
    let file: PretixPlan =
        serde_json::from_slice(bytes).map_err(|error| validation_error!("", "bad-plan-file", name = error))?;
    require!(file.categories.len().max(file.zones.len()) <= ZONES_MAX, "", "bad-many-zones", max = ZONES_MAX);
    let zones = (1..).zip(&file.categories).map(|(number, category)| zone(number, category)).collect();
    let mut draft = PlanDraft { zones, ..PlanDraft::default() };
    let mut guids: HashMap<&str, u32> = HashMap::new();
    for place in file.zones.iter().flat_map(|section| &section.rows).flat_map(|row| &row.seats) {
        *guids.entry(&place.seat_guid).or_default() += 1;
    }
    let mut ids = HashSet::with_capacity(guids.len());
    let mut labels = HashSet::with_capacity(guids.len());
    let mut spots = HashSet::with_capacity(guids.len());
    let mut warnings: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for section in &file.zones {
        let name = plain_name(section.name.as_deref());
        let at = place_in(&mut draft.sections, |known| *known == name, || name.clone()) as u16;
        draft.captions.extend(section.areas.iter().flatten().filter_map(|area| caption(section, area)));
        for row in &section.rows {
            let mut seats = Vec::new();
            for PretixSeat { seat_guid: guid, seat_number, position, category } in &row.seats {
                let label = row.row_number.trim().to_owned();
                let number = seat_number.trim().to_owned();
                let (x, y) = pixels([section.position, row.position, Some(*position)]);
                let named = format!("{label}-{number}");
                let zone = file.categories.iter().position(|known| known.name == *category);
                let zone =
                    zone.ok_or_else(|| validation_error!("", "bad-category", name = named, given = category))? as u8;
                require!(!number.is_empty(), "", "bad-no-number", name = label);
                let is_repeated = guids[guid.as_str()] > 1;
                let id = crate::digest(&(guid, is_repeated.then_some((x, y))));
                let is_copy = !ids.insert(id);
                let findings = [
                    ("warn-copy", is_copy),
                    ("warn-guid", is_repeated),
                    ("warn-label", !is_copy && !labels.insert((at, named.clone()))),
                    ("warn-overlap", !is_copy && !spots.insert((x.div_euclid(OVERLAP), y.div_euclid(OVERLAP)))),
                ];
                for (key, _) in findings.into_iter().filter(|(_, is_found)| *is_found) {
                    warnings.entry(key).or_default().push(named.clone());
                }
                let seat = Seat { id, section: at, row: label, number, zone, x, y, is_removed: false };
                seats.extend((!is_copy).then_some(seat));
            }
            draft.rows.push(seats);
        }
    }
    let unnamed = draft.zones.iter().filter(|zone| zone.name != zone.key).map(|zone| zone.name.clone());
    warnings.insert("warn-zones", unnamed.collect());
    for (key, mut names) in warnings.into_iter().filter(|(_, names)| !names.is_empty()) {
        if names.len() > NAMED_MAX {
            names.splice(NAMED_MAX.., [format!("… (+{})", names.len() - NAMED_MAX)]);
        }
        draft.warnings.push((key.to_owned(), names));
    }
    draft.captions.truncate(CAPTIONS_MAX);
    Ok((plain_name(file.name.as_deref()), draft))
}
