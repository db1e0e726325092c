//! Reads the seating plans of pretix's editor.
//!
//! Real files break their own schema: sizes are fractions, fields are null, and ids repeat. What can be sold all the
//! same is imported with a warning. Of the drawn shapes only the words are kept.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap, HashSet};

use domain::validation::{ValidationError, is_plain};
use domain::{require, validation_error};
use serde::Deserialize;

use super::{
    CAPTIONS_MAX, Caption, EXTENT_MAX, NAME_CHARS_MAX, OVERLAP, PlanDraft, PriceZone, Seat, ZONES_MAX, is_colour,
    section_index,
};

/// The editor writes about 400 bytes for a seat.
pub const FILE_BYTES_MAX: usize = 32 << 20;
/// One warning names at most this many seats.
const NAMED_MAX: usize = 100;

#[derive(Clone, Copy, Default, Deserialize)]
#[serde(default)]
struct Position {
    x: f64,
    y: f64,
}

#[derive(Deserialize)]
struct PretixPlan<'a> {
    name: Option<String>,
    categories: Option<Vec<Category>>,
    #[serde(borrow)]
    zones: Vec<PretixSection<'a>>,
}

#[derive(Clone, Deserialize)]
struct Category {
    name: String,
    color: Option<String>,
}

#[derive(Deserialize)]
struct PretixSection<'a> {
    name: Option<String>,
    position: Option<Position>,
    #[serde(borrow)]
    rows: Vec<PretixRow<'a>>,
    areas: Option<Vec<serde_json::Value>>,
}

#[derive(Deserialize)]
struct PretixRow<'a> {
    row_number: String,
    /// In both labels "%s" stands for the number.
    row_label: Option<String>,
    seat_label: Option<String>,
    position: Option<Position>,
    #[serde(borrow)]
    seats: Vec<PretixSeat<'a>>,
}

#[derive(Deserialize)]
struct PretixSeat<'a> {
    #[serde(borrow)]
    seat_guid: Cow<'a, str>,
    #[serde(borrow)]
    seat_number: Cow<'a, str>,
    position: Position,
    category: Option<String>,
}

fn pixels(offsets: [Option<Position>; 3]) -> (i32, i32) {
    let mut sum = Position::default();
    for offset in offsets.iter().flatten() {
        sum.x += offset.x;
        sum.y += offset.y;
    }
    let round = |coordinate: f64| (coordinate.round() as i32).clamp(-EXTENT_MAX, EXTENT_MAX);
    (round(sum.x), round(sum.y))
}

fn zone(number: usize, Category { name, color }: &Category) -> PriceZone {
    let is_readable = is_plain(name, NAME_CHARS_MAX) && uuid::Uuid::try_parse(name).is_err();
    PriceZone {
        key: name.chars().take(NAME_CHARS_MAX).collect(),
        name: if is_readable { name.clone() } else { format!("#{number}") },
        colour: color.clone().filter(|text| is_colour(text)).unwrap_or_default(),
    }
}

/// Names are printed on tickets, so they must be one short line.
fn plain_name(name: Option<&str>) -> String {
    let line = name.unwrap_or_default().replace(char::is_control, " ");
    let short: String = line.trim_start().chars().take(NAME_CHARS_MAX).collect();
    short.trim_end().to_owned()
}

fn caption(section: &PretixSection, area: &serde_json::Value) -> Option<Caption> {
    let text = plain_name(area["text"]["text"].as_str());
    let at = |value: &serde_json::Value| Position::deserialize(&value["position"]).ok();
    let (x, y) = pixels([section.position, at(area), at(&area["text"])]);
    is_plain(&text, NAME_CHARS_MAX).then_some(Caption { text, x, y })
}

fn fill_label(pattern: Option<&str>, number: &str) -> Option<String> {
    let label = plain_name(Some(&plain_name(Some(pattern?)).replacen("%s", number, 1)));
    (is_plain(&label, NAME_CHARS_MAX) && label != number).then_some(label)
}

/// Seats without a category get one without a name. A file that declares none has those that its seats name.
fn categories(file: &PretixPlan) -> Result<Vec<Category>, ValidationError> {
    let mut categories = file.categories.clone().unwrap_or_default();
    let declares_none = categories.is_empty();
    for seat in file.zones.iter().flat_map(|section| &section.rows).flat_map(|row| &row.seats) {
        let name = seat.category.as_deref().unwrap_or_default();
        if (declares_none || name.is_empty()) && categories.iter().all(|known| known.name != name) {
            categories.push(Category { name: name.to_owned(), color: None });
        }
        require!(categories.len() <= ZONES_MAX, "", "bad-many-zones", max = ZONES_MAX);
    }
    Ok(categories)
}

/// Returns the plan's own name too.
pub fn read(bytes: &[u8]) -> Result<(String, PlanDraft), ValidationError> {
    let bytes = bytes.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(bytes);
    let file: PretixPlan =
        serde_json::from_slice(bytes).map_err(|error| validation_error!("", "bad-plan-file", name = error))?;
    let categories = categories(&file)?;
    require!(categories.len().max(file.zones.len()) <= ZONES_MAX, "", "bad-many-zones", max = ZONES_MAX);

    let zones = (1..).zip(&categories).map(|(number, category)| zone(number, category)).collect();
    let mut draft = PlanDraft { zones, ..PlanDraft::default() };
    let mut reader = SeatReader::new(&file, &categories);
    for section in &file.zones {
        let index = section_index(&mut draft.sections, &plain_name(section.name.as_deref())) as u16;
        draft.captions.extend(section.areas.iter().flatten().filter_map(|area| caption(section, area)));
        for row in &section.rows {
            draft.rows.push(reader.read_row(section, index, row)?);
        }
    }
    draft.captions.truncate(CAPTIONS_MAX);

    for zone in draft.zones.iter().filter(|zone| zone.name != zone.key) {
        reader.warn("warn-zones", &zone.name);
    }
    draft.warnings = reader.warnings.into_iter().map(|(key, names)| (key.to_owned(), shorten(names))).collect();
    Ok((plain_name(file.name.as_deref()), draft))
}

fn shorten(mut names: Vec<String>) -> Vec<String> {
    if names.len() > NAMED_MAX {
        let omitted = names.len() - NAMED_MAX;
        names.truncate(NAMED_MAX);
        names.push(format!("… (+{omitted})"));
    }
    names
}

/// A name must be unique only within its section.
#[derive(PartialEq, Eq, Hash)]
struct SeatName<'a> {
    section: u16,
    row: &'a str,
    number: &'a str,
}

/// Remembers the seats that it has read, in order to warn of those that clash.
struct SeatReader<'a> {
    categories: &'a [Category],
    guid_counts: HashMap<&'a str, u32>,
    ids: HashSet<u64>,
    names: HashSet<SeatName<'a>>,
    squares: HashSet<(i32, i32)>,
    warnings: BTreeMap<&'static str, Vec<String>>,
}

impl<'a> SeatReader<'a> {
    fn new(file: &'a PretixPlan, categories: &'a [Category]) -> SeatReader<'a> {
        let rows = || file.zones.iter().flat_map(|section| &section.rows);
        let capacity = rows().map(|row| row.seats.len()).sum();
        let mut guid_counts: HashMap<&str, u32> = HashMap::with_capacity(capacity);
        for seat in rows().flat_map(|row| &row.seats) {
            *guid_counts.entry(&seat.seat_guid).or_default() += 1;
        }
        SeatReader {
            categories,
            guid_counts,
            ids: HashSet::with_capacity(capacity),
            names: HashSet::with_capacity(capacity),
            squares: HashSet::with_capacity(capacity),
            warnings: BTreeMap::new(),
        }
    }

    fn read_row(
        &mut self,
        section: &PretixSection,
        section_index: u16,
        row: &'a PretixRow,
    ) -> Result<Vec<Seat>, ValidationError> {
        let label = row.row_number.trim();
        let row_label = fill_label(row.row_label.as_deref(), label);
        // Without its number, a label would be the same for all seats of the row.
        let seat_pattern = row.seat_label.as_deref().filter(|pattern| pattern.contains("%s") || row.seats.len() == 1);
        let mut seats = Vec::with_capacity(row.seats.len());
        for PretixSeat { seat_guid, seat_number, position, category } in &row.seats {
            let number = seat_number.trim();
            let category = category.as_deref().unwrap_or_default();
            let name = || format!("{label}-{number}");
            let Some(zone) = self.categories.iter().position(|known| known.name == category) else {
                return Err(validation_error!("", "bad-category", name = name(), given = category));
            };
            require!(!number.is_empty(), "", "bad-no-number", name = label);

            // Seats that share a guid are told apart by their positions.
            let (x, y) = pixels([section.position, row.position, Some(*position)]);
            let shares_guid = self.guid_counts[seat_guid.as_ref()] > 1;
            let id = crate::digest(&(seat_guid, shares_guid.then_some((x, y))));

            if shares_guid {
                self.warn("warn-guid", &name());
            }
            if !self.ids.insert(id) {
                self.warn("warn-copy", &name());
                continue;
            }
            if !self.names.insert(SeatName { section: section_index, row: label, number }) {
                self.warn("warn-label", &name());
            }
            if !self.squares.insert((x.div_euclid(OVERLAP), y.div_euclid(OVERLAP))) {
                self.warn("warn-overlap", &name());
            }
            seats.push(Seat {
                id,
                section: section_index,
                row: label.to_owned(),
                number: number.to_owned(),
                zone: zone as u8,
                x,
                y,
                row_label: row_label.clone(),
                seat_label: fill_label(seat_pattern, number),
                ..Seat::default()
            });
        }
        Ok(seats)
    }

    fn warn(&mut self, key: &'static str, name: &str) {
        self.warnings.entry(key).or_default().push(name.to_owned());
    }
}
