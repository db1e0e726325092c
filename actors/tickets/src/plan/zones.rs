//! Recognises the zones of a plan in its next version, where typed rows and files know them only by their names.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::{HallDesign, PriceZone, SeatKind, SeatingPlan, ZONES_MAX};

const WHEELCHAIR_STEMS: [&str; 7] = ["wheelchair", "rollstuhl", "rolstoel", "коляс", "инвалид", "візк", "інвалід"];
const COMPANION_STEMS: [&str; 4] = ["companion", "begleit", "сопровожд", "супров"];
const NEGATIONS: [&str; 5] = ["no", "not", "non", "не", "без"];

impl PriceZone {
    /// The files of pretix have no other way to mark a wheelchair place than by the name of its category.
    pub(crate) fn seat_kind(&self) -> SeatKind {
        let name = self.name.to_lowercase();
        let mentions = |stems: &[&str]| stems.iter().any(|stem| name.contains(stem));
        if name.split(|letter: char| !letter.is_alphabetic()).any(|word| NEGATIONS.contains(&word)) {
            SeatKind::Standard
        } else if mentions(&COMPANION_STEMS) {
            SeatKind::Companion
        } else if mentions(&WHEELCHAIR_STEMS) {
            SeatKind::Wheelchair
        } else {
            SeatKind::Standard
        }
    }
}

/// A zone of the plan, and the key that it may have in the design.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ZoneMatch<'a> {
    index: u8,
    key: &'a str,
}

/// A zone whose key is gone lives on under the new key that has its places. Returns such keys by the zones' indexes.
pub(super) fn new_keys<'a>(plan: &SeatingPlan, design: &'a HallDesign) -> BTreeMap<u8, &'a str> {
    let seated = design.draft.zones.iter().map(|zone| zone.key.as_str());
    let keys: BTreeSet<&str> = seated.chain(design.standing.iter().map(|standing| standing.zone.as_str())).collect();
    let mut unclaimed = keys.clone();
    let mut lost = BTreeSet::new();
    for (index, zone) in plan.zones_in_use() {
        unclaimed.remove(zone.key.as_str());
        if !keys.contains(zone.key.as_str()) {
            lost.insert(index);
        }
    }

    let mut found = BTreeMap::new();
    if lost.is_empty() {
        return found;
    }
    for ZoneMatch { index, key } in seated_matches(plan, design).into_iter().chain(standing_matches(plan, design)) {
        if lost.contains(&index) && unclaimed.remove(key) {
            lost.remove(&index);
            found.insert(index, key);
        }
    }
    found
}

/// The zones that share most seats come first. A seat whose id has changed too is known by its position.
fn seated_matches<'a>(plan: &SeatingPlan, design: &'a HallDesign) -> Vec<ZoneMatch<'a>> {
    let drawn = || plan.seats.iter().filter(|seat| seat.is_drawn());
    let by_id: HashMap<_, _> = drawn().map(|seat| (seat.id, seat.zone)).collect();
    let by_position: HashMap<_, _> = drawn().map(|seat| ([seat.x, seat.y], seat.zone)).collect();

    let mut shared: BTreeMap<ZoneMatch, usize> = BTreeMap::new();
    for seat in design.draft.rows.iter().flatten() {
        if let Some(&index) = by_id.get(&seat.id).or_else(|| by_position.get(&[seat.x, seat.y])) {
            let key = &design.draft.zones[usize::from(seat.zone)].key;
            *shared.entry(ZoneMatch { index, key }).or_default() += 1;
        }
    }
    let mut shared = Vec::from_iter(shared);
    shared.sort_by_key(|(_, count)| Reverse(*count));
    shared.into_iter().map(|(found, _)| found).collect()
}

/// Zones of the same size come first, and the others follow in their order.
fn standing_matches<'a>(plan: &SeatingPlan, design: &'a HallDesign) -> Vec<ZoneMatch<'a>> {
    let mut sizes: BTreeMap<u8, u32> = BTreeMap::new();
    for seat in plan.seats.iter().filter(|seat| seat.is_standing() && !seat.is_removed) {
        *sizes.entry(seat.zone).or_default() += 1;
    }

    let mut same_size = Vec::new();
    let mut others = Vec::new();
    for (index, places) in sizes {
        for standing in design.standing.iter().take(ZONES_MAX) {
            let list = if standing.places == places { &mut same_size } else { &mut others };
            list.push(ZoneMatch { index, key: &standing.zone });
        }
    }
    same_size.extend(others);
    same_size
}
