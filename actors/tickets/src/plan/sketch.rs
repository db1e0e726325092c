//! A hall as the editor has it: a flat list of seats that may stand anywhere.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::hash::Hash;

use domain::require;
use domain::validation::{ValidationError, is_plain};
use serde::{Deserialize, Serialize};

use super::{
    CAPTIONS_MAX, Caption, EXTENT_MAX, HallDesign, NAME_CHARS_MAX, OVERLAP, PlanDraft, PriceZone, SEATS_MAX, Seat,
    SeatKind, SeatingPlan, ZONES_MAX, is_colour, section_index,
};

#[derive(Serialize, Deserialize)]
pub(crate) struct HallSketch {
    name: String,
    /// This tells which design the editor has opened.
    version: String,
    zones: Vec<PriceZone>,
    seats: Vec<SketchedSeat>,
    captions: Vec<Caption>,
}

#[derive(Serialize, Deserialize)]
struct SketchedSeat {
    /// It is a text because the numbers of JavaScript are too short. A new seat has an empty one.
    id: String,
    section: String,
    row: String,
    number: String,
    zone: u8,
    kind: SeatKind,
    x: i32,
    y: i32,
}

/// Seats with the same key are one row.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct RowKey<'a> {
    section: &'a str,
    label: &'a str,
    /// An imported plan may have several rows of one label. They are counted from 0.
    namesake: usize,
}

/// A seat as it was when the editor opened.
struct EarlierSeat<'a> {
    seat: &'a Seat,
    row: RowKey<'a>,
}

fn earlier_seats(draft: &PlanDraft) -> HashMap<String, EarlierSeat<'_>> {
    let mut namesakes: HashMap<[&str; 2], usize> = HashMap::new();
    let mut earlier = HashMap::new();
    for seats in &draft.rows {
        let Some(first) = seats.first() else { continue };
        let section = draft.sections[usize::from(first.section)].as_str();
        let count = namesakes.entry([section, &first.row]).or_default();
        let row = RowKey { section, label: &first.row, namesake: *count };
        *count += 1;
        earlier.extend(seats.iter().map(|seat| (seat.id.to_string(), EarlierSeat { seat, row })));
    }
    earlier
}

/// Notes that a seat has `key`. Two seats may share one only if both had it before, as in some imported plans.
fn claim<K: Eq + Hash>(claimed: &mut HashMap<K, bool>, key: K, had_it: bool) -> bool {
    claimed.insert(key, had_it).is_none_or(|other_had_it| other_had_it && had_it)
}

fn check_text(text: &str) -> Result<(), ValidationError> {
    require!(text.is_empty() || is_plain(text, NAME_CHARS_MAX), "", "bad-name", name = text, max = NAME_CHARS_MAX);
    Ok(())
}

fn is_on_plan(x: i32, y: i32) -> bool {
    [x, y].iter().all(|coordinate| (-EXTENT_MAX..=EXTENT_MAX).contains(coordinate))
}

impl SketchedSeat {
    fn name(&self) -> String {
        format!("{} {}-{}", self.section, self.row, self.number).trim_start().to_owned()
    }
}

impl HallSketch {
    /// `plan` is the one that was built from `design`.
    pub(crate) fn of(design: &HallDesign, plan: &SeatingPlan) -> HallSketch {
        let draft = &design.draft;
        let as_built = |zone: &PriceZone| plan.zones.iter().find(|built| built.key == zone.key).unwrap_or(zone).clone();
        let zones: Vec<PriceZone> = draft.zones.iter().map(as_built).collect();
        let kinds: Vec<SeatKind> = zones.iter().map(PriceZone::seat_kind).collect();
        let sketched = |seat: &Seat| SketchedSeat {
            id: seat.id.to_string(),
            section: draft.sections[usize::from(seat.section)].clone(),
            row: seat.row.clone(),
            number: seat.number.clone(),
            zone: seat.zone,
            kind: if seat.kind.is_standard() { kinds[usize::from(seat.zone)] } else { seat.kind },
            x: seat.x,
            y: seat.y,
        };
        HallSketch {
            name: design.name.clone(),
            version: crate::digest(design).to_string(),
            zones,
            seats: draft.rows.iter().flatten().map(sketched).collect(),
            captions: draft.captions.clone(),
        }
    }

    /// Zones without seats stay in the design, so that moving all seats to a new zone is not taken for a renaming.
    pub(crate) fn design(&self, before: &HallDesign) -> Result<HallDesign, ValidationError> {
        require!(self.version == crate::digest(before).to_string(), "", "bad-hall-changed");
        self.check()?;
        let names: BTreeMap<_, _> = self.zones.iter().map(|zone| (zone.key.clone(), zone.name.clone())).collect();
        Ok(HallDesign {
            name: self.name.trim().to_owned(),
            draft: self.draft(&before.draft)?,
            standing: before.standing.clone(),
            names,
            ..HallDesign::default()
        })
    }

    fn check(&self) -> Result<(), ValidationError> {
        require!(self.seats.len() <= SEATS_MAX, "", "bad-many-seats", max = SEATS_MAX);
        require!(self.zones.len() <= ZONES_MAX, "", "bad-many-zones", max = ZONES_MAX);
        require!(self.captions.len() <= CAPTIONS_MAX, "", "bad-many-rows", max = CAPTIONS_MAX);
        for PriceZone { key, colour, .. } in &self.zones {
            require!(key.chars().count() <= NAME_CHARS_MAX, "", "bad-name", name = key, max = NAME_CHARS_MAX);
            require!(is_colour(colour), "", "bad-unknown", name = colour);
        }
        for Caption { text, x, y } in &self.captions {
            check_text(text)?;
            require!(is_on_plan(*x, *y), "", "bad-off-plan", name = text);
        }
        for seat in &self.seats {
            check_text(&seat.section)?;
            require!(!seat.number.is_empty(), "", "bad-no-number", name = seat.row);
            require!(usize::from(seat.zone) < self.zones.len(), "", "bad-no-zone", name = seat.row);
            require!(is_on_plan(seat.x, seat.y), "", "bad-off-plan", name = seat.name());
        }
        Ok(())
    }

    fn draft(&self, before: &PlanDraft) -> Result<PlanDraft, ValidationError> {
        let earlier = earlier_seats(before);
        let kept_ids: HashSet<&str> = self.seats.iter().map(|seat| seat.id.as_str()).collect();
        let mut draft =
            PlanDraft { zones: self.zones.clone(), captions: self.captions.clone(), ..PlanDraft::default() };
        let mut row_indexes = HashMap::new();
        let mut labels = HashMap::new();
        let mut squares = HashMap::new();
        for sketched in &self.seats {
            let SketchedSeat { id, section, row, number, zone, kind, x, y } = sketched;
            let known = earlier.get(id);
            let in_same_row = known.filter(|known| known.row.section == section && known.row.label == row);
            let with_same_label = in_same_row.filter(|known| known.seat.number == *number);
            let is_distinct = claim(&mut labels, [section, row, number], with_same_label.is_some());
            require!(is_distinct, "", "bad-seat-twice", name = sketched.name());
            let is_unmoved = known.is_some_and(|known| known.seat.x == *x && known.seat.y == *y);
            let is_clear = claim(&mut squares, [x.div_euclid(OVERLAP), y.div_euclid(OVERLAP)], is_unmoved);
            require!(is_clear, "", "bad-seat-covered", name = sketched.name());

            let key = in_same_row.map_or(RowKey { section, label: row, namesake: 0 }, |known| known.row);
            let row_index = *row_indexes.entry(key).or_insert_with(|| {
                draft.rows.push(Vec::new());
                draft.rows.len() - 1
            });
            draft.rows[row_index].push(Seat {
                id: known.map_or_else(|| self.new_id(sketched, &kept_ids), |known| known.seat.id),
                section: section_index(&mut draft.sections, section) as u16,
                row: row.clone(),
                number: number.clone(),
                zone: *zone,
                x: *x,
                y: *y,
                is_removed: false,
                kind: *kind,
                row_label: in_same_row.and_then(|known| known.seat.row_label.clone()),
                seat_label: with_same_label.and_then(|known| known.seat.seat_label.clone()),
            });
            require!(draft.sections.len() <= ZONES_MAX, "", "bad-many-zones", max = ZONES_MAX);
        }
        Ok(draft)
    }

    /// A new seat gets the id that it would have in typed rows, unless a seat that was relabelled has that one.
    fn new_id(&self, seat: &SketchedSeat, kept_ids: &HashSet<&str>) -> u64 {
        let id = crate::digest(&(&seat.section, &seat.row, &seat.number));
        if kept_ids.contains(id.to_string().as_str()) { crate::digest(&(id, &self.version)) } else { id }
    }
}
