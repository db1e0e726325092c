//! A hall drawn as text: rows from the screen backwards, each centred, with `_` for a gap as wide as a seat.

use domain::validation::{ValidationError, is_plain};
use domain::{require, validation_error};
use serde::{Deserialize, Serialize};

use super::{
    Caption, EXTENT_MAX, NAME_CHARS_MAX, PlanDraft, PriceZone, SEATS_MAX, Seat, ZONES_MAX, find_or_push, section_index,
};

const GAP: &str = "_";
const PITCH: i32 = 26;
const ROW_PITCH: i32 = 30;
const ROW_PLACES_MAX: usize = 1_000;
const ROWS_MAX: usize = 1_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DrawnRow {
    /// "A", or several equal rows such as "1-8". Empty: a passage.
    pub row: String,
    /// From left to right: "1-6 _ 7-12", or "12-1".
    pub seats: String,
    /// An empty zone or section means that of the row before.
    pub zone: String,
    pub section: String,
}

/// Reads "3-1" as 3, 2, 1, and anything else as itself.
fn expand_range(text: &str) -> Vec<String> {
    let ends = text.split_once(['-', '–']).and_then(|(a, b)| a.parse::<u32>().ok().zip(b.parse::<u32>().ok()));
    let Some((first, last)) = ends else { return vec![text.to_owned()] };
    let steps = 0..=first.abs_diff(last).min(ROW_PLACES_MAX as u32);
    steps.map(|step| if first < last { first + step } else { first - step }.to_string()).collect()
}

pub fn draw(rows: &[DrawnRow]) -> Result<PlanDraft, ValidationError> {
    let mut draft = PlanDraft::default();
    let mut line = 0;
    let mut place_count = 0;
    let mut zone = "";
    let mut section = "";
    for DrawnRow { row, seats, zone: own_zone, section: own_section } in rows {
        if !own_section.is_empty() && own_section != section {
            require!(is_plain(own_section, NAME_CHARS_MAX), "", "bad-name", name = own_section, max = NAME_CHARS_MAX);
            section = own_section;
            line += 1;
            draft.captions.push(Caption { text: section.to_owned(), x: 0, y: line * ROW_PITCH });
        }
        if !own_zone.is_empty() {
            zone = own_zone;
        }

        let words = seats.split([' ', ',']).filter(|word| !word.is_empty());
        let places: Vec<String> = words.flat_map(expand_range).take(ROW_PLACES_MAX + 1).collect();
        require!(places.len() <= ROW_PLACES_MAX, "", "bad-long-row", name = row, max = ROW_PLACES_MAX);
        require!(row.is_empty() || !zone.is_empty(), "", "bad-no-zone", name = row);

        for row in expand_range(row) {
            line += 1;
            place_count += places.len();
            require!(place_count <= SEATS_MAX && draft.rows.len() < ROWS_MAX, "", "bad-many-seats", max = SEATS_MAX);
            // Passages have no seats and are not rows, but they take room.
            require!(line * ROW_PITCH <= EXTENT_MAX, "", "bad-many-seats", max = SEATS_MAX);
            if row.is_empty() {
                continue;
            }

            let zone_index = zone_index(&mut draft.zones, zone)?;
            let section_index = section_index(&mut draft.sections, section) as u16;
            let half_width = (places.len() as i32 - 1) * PITCH / 2;
            let mut seats = Vec::new();
            for (place, number) in (0..).zip(&places) {
                if number == GAP {
                    continue;
                }
                seats.push(Seat {
                    id: crate::digest(&(section, &row, number)),
                    section: section_index,
                    row: row.clone(),
                    number: number.clone(),
                    zone: zone_index,
                    x: place * PITCH - half_width,
                    y: line * ROW_PITCH,
                    is_removed: false,
                });
            }
            draft.rows.push(seats);
        }
    }

    if place_count > 0 {
        let screen = Caption { text: String::new(), x: 0, y: -ROW_PITCH / 2 };
        draft.captions.push(screen);
    }
    Ok(draft)
}

/// Adds the zone if it is new.
fn zone_index(zones: &mut Vec<PriceZone>, name: &str) -> Result<u8, ValidationError> {
    let new_zone = || PriceZone { key: name.to_owned(), name: name.to_owned(), colour: String::new() };
    let index = find_or_push(zones, |known| known.key == name, new_zone);
    u8::try_from(index).map_err(|_| validation_error!("", "bad-many-zones", max = ZONES_MAX))
}
