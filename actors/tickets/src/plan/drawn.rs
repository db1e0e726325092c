//! A hall drawn as text: rows from the screen backwards, each centred, with `_` for a gap as wide as a seat.

use domain::validation::{ValidationError, is_plain};
use domain::{require, validation_error};
use serde::{Deserialize, Serialize};

use super::{Caption, EXTENT_MAX, NAME_CHARS_MAX, PlanDraft, PriceZone, SEATS_MAX, Seat, place_in};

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
    /// Empty: that of the row before, as with the section.
    pub zone: String,
    pub section: String,
}

/// "3-1" as 3, 2, 1, and anything else as itself.
fn labels(text: &str) -> Vec<String> {
    let ends = text.split_once(['-', '–']).and_then(|(a, b)| a.parse::<u32>().ok().zip(b.parse::<u32>().ok()));
    let Some((first, last)) = ends else { return vec![text.to_owned()] };
    let steps = 0..=first.abs_diff(last).min(ROW_PLACES_MAX as u32);
    steps.map(|step| if first < last { first + step } else { first - step }.to_string()).collect()
}

pub fn draw(rows: &[DrawnRow]) -> Result<PlanDraft, ValidationError> {
    let mut draft = PlanDraft::default();
    let mut line = 0;
    let mut count = 0;
    let mut zone = "";
    let mut section = "";
    for DrawnRow { row, seats, zone: own_zone, section: own_section } in rows {
        if !own_section.is_empty() && own_section != section {
            require!(is_plain(own_section, NAME_CHARS_MAX), "", "bad-name", name = own_section, max = NAME_CHARS_MAX);
            section = own_section;
            line += 1;
            draft.captions.push(Caption { text: section.to_owned(), x: 0, y: line * ROW_PITCH });
        }
        zone = if own_zone.is_empty() { zone } else { own_zone };
        let words = seats.split([' ', ',']).filter(|word| !word.is_empty());
        let places: Vec<String> = words.flat_map(labels).take(ROW_PLACES_MAX + 1).collect();
        require!(places.len() <= ROW_PLACES_MAX, "", "bad-long-row", name = row, max = ROW_PLACES_MAX);
        require!(row.is_empty() || !zone.is_empty(), "", "bad-no-zone", name = row);
        for row in labels(row) {
            line += 1;
            count += places.len();
            require!(count <= SEATS_MAX && draft.rows.len() < ROWS_MAX, "", "bad-many-seats", max = SEATS_MAX);
            // Passages have no seats and are not rows, but they take room.
            require!(line * ROW_PITCH <= EXTENT_MAX, "", "bad-many-seats", max = SEATS_MAX);
            if row.is_empty() {
                continue;
            }
            let new = || PriceZone { key: zone.to_owned(), name: zone.to_owned(), colour: String::new() };
            let zone = u8::try_from(place_in(&mut draft.zones, |known| known.key == zone, new));
            let zone = zone.map_err(|_| validation_error!("", "bad-many-zones", max = super::ZONES_MAX))?;
            let at = place_in(&mut draft.sections, |known| known == section, || section.to_owned());
            let seat = |(place, number): (i32, &String)| Seat {
                id: crate::digest(&(section, &row, number)),
                section: at as u16,
                row: row.clone(),
                number: number.clone(),
                zone,
                x: place * PITCH - (places.len() as i32 - 1) * PITCH / 2,
                y: line * ROW_PITCH,
                is_removed: false,
            };
            draft.rows.push((0..).zip(&places).filter(|(_, number)| *number != "_").map(seat).collect());
        }
    }
    draft.captions.extend((count > 0).then(|| Caption { text: String::new(), x: 0, y: -ROW_PITCH / 2 }));
    Ok(draft)
}
