//! A hall drawn as text: rows from the screen backwards, each centred, with `_` for a gap as wide as a seat.

use domain::validation::{ValidationError, is_plain};
use domain::{require, validation_error};
use serde::{Deserialize, Serialize};

use super::{
    Caption, EXTENT_MAX, NAME_CHARS_MAX, PlanDraft, PriceZone, SEATS_MAX, Seat, SeatKind, ZONES_MAX, find_or_push,
    section_index,
};

const GAP: &str = "_";
const PITCH: i32 = 26;
const ROW_PITCH: i32 = 30;
const ROW_PLACES_MAX: usize = 1_000;
const ROWS_MAX: usize = 1_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DrawnRow {
    /// "A", or several equal rows such as "1-8" or "A-H". Empty: a passage. The same as in the line before: that
    /// row goes on.
    pub row: String,
    /// From left to right: "1-6 _ 7-12", or "12-1". "1:w" is a wheelchair place and "2:c" a companion's seat.
    pub seats: String,
    /// An empty zone or section means that of the row before.
    pub zone: String,
    pub section: String,
}

/// A seat or a gap.
struct TypedPlace<'a> {
    number: String,
    kind: SeatKind,
    zone: &'a str,
}

/// Rows that look alike.
struct TypedRows<'a> {
    labels: &'a str,
    section: &'a str,
    places: Vec<TypedPlace<'a>>,
}

/// Counts up or down, and stops once a row or a hall would be too large.
fn count_between(first: u32, last: u32) -> impl Iterator<Item = u32> {
    let steps = 0..=first.abs_diff(last).min(ROW_PLACES_MAX as u32);
    steps.map(move |step| if first < last { first + step } else { first - step })
}

/// Reads "3-1" and "T1-T3".
fn numbers_between(first: &str, last: &str) -> Option<Vec<String>> {
    let prefix = first.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let numbers = count_between(first.strip_prefix(prefix)?.parse().ok()?, last.strip_prefix(prefix)?.parse().ok()?);
    Some(numbers.map(|number| format!("{prefix}{number}")).collect())
}

/// Reads "A-H", "AA-AF" and "AA-DD".
fn letters_between(first: &str, last: &str) -> Option<Vec<String>> {
    let from = first.chars().last()?;
    let to = last.chars().last()?;
    let alphabets = ['A'..='Z', 'a'..='z', 'А'..='Я', 'а'..='я'];
    alphabets.iter().find(|alphabet| alphabet.contains(&from) && alphabet.contains(&to))?;

    let letters = count_between(from.into(), to.into()).filter_map(char::from_u32);
    let prefix = first.strip_suffix(from)?;
    if last.strip_suffix(to) == Some(prefix) {
        return Some(letters.map(|letter| format!("{prefix}{letter}")).collect());
    }
    let doubled = |letter: char| format!("{letter}{letter}");
    (first == doubled(from) && last == doubled(to)).then(|| letters.map(doubled).collect())
}

/// A text that is no range, such as "VIP-1", is read as itself. One that only looks like a range is refused.
fn expand_range(text: &str) -> Result<Vec<String>, ValidationError> {
    require!(text.chars().count() <= NAME_CHARS_MAX, "", "bad-name", name = text, max = NAME_CHARS_MAX);
    let Some((first, last)) = text.split_once(['-', '–', '—']) else { return Ok(vec![text.to_owned()]) };
    let first = first.trim();
    let last = last.trim();
    if let Some(labels) = numbers_between(first, last).or_else(|| letters_between(first, last)) {
        return Ok(labels);
    }
    let is_letters = |end: &str| (1..=2).contains(&end.chars().count()) && end.chars().all(char::is_alphabetic);
    let looks_like_range = is_letters(first) && is_letters(last);
    require!(!looks_like_range, "", "bad-label-range", name = text);
    Ok(vec![text.to_owned()])
}

fn read_rows(lines: &[DrawnRow]) -> Result<Vec<TypedRows<'_>>, ValidationError> {
    let mut all: Vec<TypedRows> = Vec::new();
    let mut place_count = 0;
    let mut zone = "";
    let mut section = "";
    for line in lines {
        if !line.section.is_empty() {
            section = &line.section;
            require!(is_plain(section, NAME_CHARS_MAX), "", "bad-name", name = section, max = NAME_CHARS_MAX);
        }
        if !line.zone.is_empty() {
            zone = &line.zone;
        }
        require!(line.row.is_empty() || !zone.is_empty(), "", "bad-no-zone", name = line.row);

        let begun = all.pop_if(|last| !line.row.is_empty() && last.labels == line.row && last.section == section);
        let mut places = begun.map(|rows| rows.places).unwrap_or_default();
        for word in line.seats.split([' ', ',']).filter(|word| !word.is_empty()) {
            let (range, kind) = match word.rsplit_once(':') {
                Some((range, "w" | "W")) => (range, SeatKind::Wheelchair),
                Some((range, "c" | "C")) => (range, SeatKind::Companion),
                _ => (word, SeatKind::Standard),
            };
            require!(!range.is_empty(), "", "bad-no-number", name = line.row);
            let numbers = expand_range(range)?;
            place_count += numbers.len();
            places.extend(numbers.into_iter().map(|number| TypedPlace { number, kind, zone }));
            require!(places.len() <= ROW_PLACES_MAX, "", "bad-long-row", name = line.row, max = ROW_PLACES_MAX);
            require!(place_count <= SEATS_MAX, "", "bad-many-seats", max = SEATS_MAX);
        }
        all.push(TypedRows { labels: &line.row, section, places });
    }
    Ok(all)
}

pub fn draw(lines: &[DrawnRow]) -> Result<PlanDraft, ValidationError> {
    let mut draft = PlanDraft::default();
    let mut y = 0;
    let mut place_count = 0;
    let mut section = "";
    for rows in read_rows(lines)? {
        if rows.section != section {
            section = rows.section;
            y += ROW_PITCH;
            draft.captions.push(Caption { text: section.to_owned(), x: 0, y });
        }
        for range in rows.labels.split(',') {
            for label in expand_range(range.trim())? {
                y += ROW_PITCH;
                place_count += rows.places.len();
                // Passages have no seats and are not rows, but they take room.
                let has_room = place_count <= SEATS_MAX && draft.rows.len() < ROWS_MAX && y <= EXTENT_MAX;
                require!(has_room, "", "bad-many-seats", max = SEATS_MAX);
                if !label.is_empty() {
                    add_row(&mut draft, &rows, &label, y)?;
                }
            }
        }
    }

    if place_count > 0 {
        let screen = Caption { text: String::new(), x: 0, y: -ROW_PITCH / 2 };
        draft.captions.push(screen);
    }
    Ok(draft)
}

fn add_row(draft: &mut PlanDraft, rows: &TypedRows, label: &str, y: i32) -> Result<(), ValidationError> {
    let section = section_index(&mut draft.sections, rows.section) as u16;
    let half_width = (rows.places.len() as i32 - 1) * PITCH / 2;
    let mut seats = Vec::new();
    for (column, place) in (0..).zip(&rows.places).filter(|(_, place)| place.number != GAP) {
        seats.push(Seat {
            id: crate::digest(&(rows.section, label, &place.number)),
            section,
            row: label.to_owned(),
            number: place.number.clone(),
            zone: zone_index(&mut draft.zones, place.zone)?,
            x: column * PITCH - half_width,
            y,
            kind: place.kind,
            ..Seat::default()
        });
    }
    draft.rows.push(seats);
    Ok(())
}

/// Adds the zone if it is new.
fn zone_index(zones: &mut Vec<PriceZone>, name: &str) -> Result<u8, ValidationError> {
    let new_zone = || PriceZone { key: name.to_owned(), name: name.to_owned(), colour: String::new() };
    let index = find_or_push(zones, |known| known.key == name, new_zone);
    u8::try_from(index).map_err(|_| validation_error!("", "bad-many-zones", max = ZONES_MAX))
}
