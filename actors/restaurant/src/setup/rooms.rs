//! Rooms: lists of tables such as "T1-T4, Bar", and the places of tables on a floor plan.

use std::collections::{BTreeMap, BTreeSet};

use domain::require;
use domain::validation::ValidationError;
use serde::{Deserialize, Serialize};

pub const TABLES_MAX: usize = 500;
/// A name of this length fits a tile of the till's screen.
pub(super) const TABLE_CHARS_MAX: usize = 10;
pub const PLAN_WIDTH: u8 = 48;
pub const PLAN_HEIGHT: u8 = 32;
/// A smaller table has no room for its name.
const SIDE_MIN: u8 = 2;
const SEATS_MAX: u8 = 40;
const USUAL_SEATS: u8 = 4;
/// Tables are arranged in squares of one of these sides, which include the aisle.
const ARRANGED_PITCHES: [u8; 4] = [9, 6, 4, 3];

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Room {
    pub name: String,
    /// No two tables of a store have the same name.
    pub tables: Vec<String>,
    /// The places of its tables, by their names. A table may have none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub plan: BTreeMap<String, TablePlace>,
}

/// The unit is a cell of the room's grid, which is [`PLAN_WIDTH`] wide and [`PLAN_HEIGHT`] high.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TablePlace {
    pub x: u8,
    pub y: u8,
    pub width: u8,
    pub height: u8,
    pub is_round: bool,
    pub seats: u8,
}

impl TablePlace {
    fn right(self) -> u8 {
        self.x.saturating_add(self.width)
    }

    fn bottom(self) -> u8 {
        self.y.saturating_add(self.height)
    }

    fn fits(self) -> bool {
        self.width.min(self.height) >= SIDE_MIN && self.right() <= PLAN_WIDTH && self.bottom() <= PLAN_HEIGHT
    }

    fn overlaps(self, other: TablePlace) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }
}

impl Room {
    pub(super) fn check_plan(&self) -> Result<(), ValidationError> {
        for (index, (name, place)) in self.plan.iter().enumerate() {
            require!(
                place.fits(),
                "",
                "bad-plan-place",
                name = name,
                min = SIDE_MIN,
                width = PLAN_WIDTH,
                height = PLAN_HEIGHT
            );
            require!(place.seats <= SEATS_MAX, "", "bad-plan-seats", name = name, max = SEATS_MAX);
            for (other, taken) in self.plan.iter().take(index) {
                require!(!place.overlaps(*taken), "", "bad-plan-overlap", name = name, other = other);
            }
        }
        Ok(())
    }

    /// Puts the tables that have no place into rows, as far as there is space.
    #[must_use]
    pub fn arranged(mut self) -> Room {
        let unplaced = Vec::from_iter(self.tables.iter().filter(|table| !self.plan.contains_key(*table)).cloned());
        let mut places = Vec::new();
        for pitch in ARRANGED_PITCHES {
            if places.len() < unplaced.len() {
                places = self.free_places(pitch);
            }
        }
        self.plan.extend(unplaced.into_iter().zip(places));
        self
    }

    fn free_places(&self, pitch: u8) -> Vec<TablePlace> {
        let aisle = pitch / 3;
        let side = pitch - aisle;
        let mut places = Vec::new();
        for y in (aisle..PLAN_HEIGHT).step_by(pitch.into()) {
            for x in (aisle..PLAN_WIDTH).step_by(pitch.into()) {
                places.push(TablePlace { x, y, width: side, height: side, is_round: false, seats: USUAL_SEATS });
            }
        }
        places.retain(|place| place.fits() && !self.plan.values().any(|taken| place.overlaps(*taken)));
        places
    }

    /// Adds a table. If another room has one of that name, the name gets as much of this room's as fits: "Terrace 1".
    /// Orders, tickets and reports know a table by its name alone. Returns the name that it has got.
    pub(crate) fn add_table(&mut self, name: &str, taken: &BTreeSet<String>) -> String {
        let space = TABLE_CHARS_MAX.saturating_sub(name.chars().count() + 1);
        let beginning = String::from_iter(self.name.chars().take(space));
        let initials = String::from_iter(self.name.split(' ').filter_map(|word| word.chars().next()).take(space));
        let prefixes = if self.name.contains(' ') && beginning != self.name {
            ["", &initials, &beginning]
        } else {
            ["", &beginning, &initials]
        };
        let mut candidates = prefixes.into_iter().map(|prefix| format!("{} {name}", prefix.trim()).trim().to_owned());
        let unique =
            candidates.find(|candidate| !taken.contains(&candidate.to_lowercase())).unwrap_or_else(|| name.to_owned());
        self.tables.push(unique.clone());
        unique
    }

    /// Makes a room beside `others`. Each of `tables` is a name or a range.
    pub(crate) fn with_tables(name: String, tables: &[String], others: &[Room]) -> Result<Room, ValidationError> {
        let taken = table_names(others);
        let mut room = Room { name, ..Room::default() };
        for table in tables.iter().flat_map(|text| parse_range(text).unwrap_or_else(|| vec![text.clone()])) {
            room.add_table(&table, &taken);
            require!(taken.len() + room.tables.len() <= TABLES_MAX, "", "bad-many-tables", max = TABLES_MAX);
        }
        Ok(room)
    }

    /// Joins consecutive tables into ranges, as in "1-3, T1-T4, Bar".
    pub(crate) fn table_ranges(&self) -> String {
        let follows = |first: &String, second: &String| {
            parse_range(&format!("{first}-{second}")).is_some_and(|range| range.len() == 2)
        };
        let range = |run: &[String]| match run {
            [first, .., last] => format!("{first}-{last}"),
            _ => run.concat(),
        };
        Vec::from_iter(self.tables.chunk_by(follows).map(range)).join(", ")
    }
}

/// Returns the names in lower case.
pub(crate) fn table_names(rooms: &[Room]) -> BTreeSet<String> {
    rooms.iter().flat_map(|room| &room.tables).map(|table| table.to_lowercase()).collect()
}

/// Reads "1-12", "T1-T4" or "01-09". A range that is too long is cut just past [`TABLES_MAX`].
fn parse_range(text: &str) -> Option<Vec<String>> {
    let (first, last) = text.split_once(['-', '–'])?;
    let first = first.trim();
    let last = last.trim();
    let prefix = first.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let width = first.len() - prefix.len();
    let from: u32 = first.strip_prefix(prefix)?.parse().ok()?;
    let to: u32 = last.strip_prefix(prefix)?.parse().ok()?;
    let name = |number: u32| format!("{prefix}{number:0width$}");
    (from < to && name(to) == last).then(|| (from..=to).take(TABLES_MAX + 1).map(name).collect())
}
