//! The best free seats for a party, and single seats that a choice leaves alone.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::plan::{Seat, SeatNo, SeatingPlan, distance_squared};
use crate::ticket::TICKETS_MAX;

/// A split party is tried around this many stretches of free seats.
const ANCHORS_MAX: usize = 24;
/// One more block is as bad as this many pixels of distance, which are about three rows.
const BLOCK_COST: i64 = 90;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BestSeats {
    pub seats: Vec<SeatNo>,
    /// A single seat stays free beside them. That is offered only if there is no other way.
    pub leaves_one: bool,
    /// They are not all side by side.
    pub is_split: bool,
}

/// The least is the best, so the order of the fields matters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SeatCandidate<'a> {
    leaves_one: bool,
    /// It grows with the distance from the middle of the hall.
    off_centre: i64,
    seats: &'a [SeatNo],
}

/// Finds `count` wanted neighbours of one zone, nearest to the middle of the hall; or else standing places; or else
/// seats in a few blocks near each other. Wheelchair and companion places are left to those who choose them.
/// Seats that are free but not wanted still keep their neighbours company.
pub fn best(
    plan: &SeatingPlan,
    count: usize,
    is_free: impl Fn(SeatNo) -> bool,
    is_wanted: impl Fn(&Seat) -> bool,
) -> Option<BestSeats> {
    if count == 0 {
        return None;
    }
    // Standing places and the plans of earlier releases have no kinds, so the names of the zones count too.
    let ordinary_zones: Vec<bool> = plan.zones.iter().map(|zone| zone.seat_kind().is_standard()).collect();
    let is_ordinary = |seat: &Seat| seat.kind.is_standard() && ordinary_zones[usize::from(seat.zone)];
    // A standing place cannot be chosen on the plan. It is chosen by asking for its zone alone.
    let wants_ordinary = plan.seats.iter().any(|seat| !seat.is_removed && is_ordinary(seat) && is_wanted(seat));
    let is_offered = |seat: &Seat| is_wanted(seat) && (is_ordinary(seat) || (seat.is_standing() && !wants_ordinary));
    let is_suitable = |number: SeatNo| plan.seat(number).is_some_and(is_offered) && is_free(number);

    side_by_side(plan, count, &is_free, &is_suitable).or_else(|| standing(plan, count, &is_suitable)).or_else(|| {
        let seats = split(plan, count, &is_suitable)?;
        let leaves_one = lone_seat(plan, &seats.iter().copied().collect(), &is_free).is_some();
        Some(BestSeats { seats, leaves_one, is_split: true })
    })
}

/// Returns a seat that the choice leaves alone, if the buyer could avoid that in the same zones and without parting
/// people who sit together. `is_free` tells the state before the choice.
pub fn orphaned_seat(
    plan: &SeatingPlan,
    chosen: &BTreeSet<SeatNo>,
    is_free: impl Fn(SeatNo) -> bool,
) -> Option<SeatNo> {
    let orphan = lone_seat(plan, chosen, &is_free)?;
    let mut counts: BTreeMap<u8, usize> = BTreeMap::new();
    for seat in chosen.iter().filter_map(|number| plan.seat(*number)).filter(|seat| seat.is_drawn()) {
        // A party with a wheelchair cannot sit elsewhere.
        if !seat.kind.is_standard() {
            return None;
        }
        *counts.entry(seat.zone).or_default() += 1;
    }

    let blocks = plan.runs.iter().flat_map(|run| run.split(|number| !chosen.contains(number)));
    let sits_apart = blocks.filter(|block| !block.is_empty()).count() > 1;
    let is_avoidable = counts.into_iter().all(|(zone, count)| {
        let other = best(plan, count, &is_free, |seat| seat.zone == zone && seat.is_drawn());
        other.is_some_and(|other| !other.leaves_one && (sits_apart || !other.is_split))
    });
    is_avoidable.then_some(orphan)
}

/// Finds an ordinary free seat whose free neighbours are all chosen.
fn lone_seat(plan: &SeatingPlan, chosen: &BTreeSet<SeatNo>, is_free: &dyn Fn(SeatNo) -> bool) -> Option<SeatNo> {
    let runs = plan.runs.iter().filter(|run| run.iter().any(|number| chosen.contains(number)));
    let stretches = runs.flat_map(|run| run.split(|number| !is_free(*number))).filter(|stretch| stretch.len() > 1);
    stretches.flat_map(|stretch| stretch.split(|number| chosen.contains(number))).find_map(|rest| match rest {
        [alone] if plan.seats[*alone as usize].kind.is_standard() => Some(*alone),
        _ => None,
    })
}

/// Goes through the runs from the middle outwards, until none can have better seats.
fn side_by_side(
    plan: &SeatingPlan,
    count: usize,
    is_free: &dyn Fn(SeatNo) -> bool,
    is_suitable: &dyn Fn(SeatNo) -> bool,
) -> Option<BestSeats> {
    let bounds = SeatBounds::of_runs(plan);
    let centre = DoubledCentre::of(&bounds);
    let mut runs: Vec<_> = bounds.iter().map(|bounds| centre.least_distance_squared(bounds)).zip(&plan.runs).collect();
    runs.sort_unstable_by_key(|(distance, _)| *distance);

    let mut found: Option<SeatCandidate<'_>> = None;
    for (distance, run) in runs {
        if found.as_ref().is_some_and(|found| !found.leaves_one && found.off_centre < distance) {
            break;
        }
        found = found.into_iter().chain(best_in_run(plan, run, count, &centre, is_free, is_suitable)).min();
    }
    let SeatCandidate { leaves_one, seats, .. } = found?;
    Some(BestSeats { seats: seats.to_vec(), leaves_one, is_split: false })
}

fn best_in_run<'a>(
    plan: &SeatingPlan,
    run: &'a [SeatNo],
    count: usize,
    centre: &DoubledCentre,
    is_free: &dyn Fn(SeatNo) -> bool,
    is_suitable: &dyn Fn(SeatNo) -> bool,
) -> Option<SeatCandidate<'a>> {
    let seat = |number: &SeatNo| &plan.seats[*number as usize];
    let is_alone = |rest: &[SeatNo]| matches!(rest, [alone] if seat(alone).kind.is_standard());

    let mut found = None;
    for stretch in run.split(|number| !is_free(*number)).filter(|stretch| stretch.len() >= count) {
        let mut together = 0;
        for (at, number) in stretch.iter().enumerate() {
            if !is_suitable(*number) {
                together = 0;
                continue;
            }
            let continues_group = together > 0 && seat(&stretch[at - 1]).zone == seat(number).zone;
            together = if continues_group { together + 1 } else { 1 };

            if together >= count {
                let free_before = at + 1 - count;
                let seats = &stretch[free_before..=at];
                let candidate = SeatCandidate {
                    leaves_one: is_alone(&stretch[..free_before]) || is_alone(&stretch[at + 1..]),
                    off_centre: centre.distance_squared(seat(&seats[0]), seat(number)),
                    seats,
                };
                found = found.into_iter().chain([candidate]).min();
            }
        }
    }
    found
}

fn standing(plan: &SeatingPlan, count: usize, is_suitable: &dyn Fn(SeatNo) -> bool) -> Option<BestSeats> {
    let mut by_zone: BTreeMap<u8, Vec<SeatNo>> = BTreeMap::new();
    for (number, seat) in (0..).zip(&plan.seats) {
        if seat.is_standing() && is_suitable(number) {
            let places = by_zone.entry(seat.zone).or_default();
            if places.len() < count {
                places.push(number);
            }
        }
    }
    let places = by_zone.into_values().find(|places| places.len() == count)?;
    Some(BestSeats { seats: places, leaves_one: false, is_split: false })
}

/// Suitable seats of one zone, side by side.
struct FreeStretch<'a> {
    seats: &'a [SeatNo],
    middle: &'a Seat,
}

/// Some seats for a party that does not fit into one stretch.
#[derive(Default)]
struct SplitSeats {
    seats: Vec<SeatNo>,
    /// It grows with the number of blocks and with the distances between them.
    cost: i64,
}

/// The party stays in one zone, and so at one price, if any zone has room for it.
fn split(plan: &SeatingPlan, count: usize, is_suitable: &dyn Fn(SeatNo) -> bool) -> Option<Vec<SeatNo>> {
    if count > TICKETS_MAX {
        return None;
    }
    let seat = |number: &SeatNo| &plan.seats[*number as usize];
    let mut stretches = Vec::new();
    let mut room = vec![0; plan.zones.len()];
    let suitable = plan.runs.iter().flat_map(|run| run.split(|number| !is_suitable(*number)));
    for seats in suitable.flat_map(|seats| seats.chunk_by(|a, b| seat(a).zone == seat(b).zone)) {
        let middle = seat(&seats[seats.len() / 2]);
        room[usize::from(middle.zone)] += seats.len();
        stretches.push(FreeStretch { seats, middle });
    }
    let mixes_zones = room.iter().all(|free| *free < count);
    stretches.retain(|stretch| mixes_zones || room[usize::from(stretch.middle.zone)] >= count);

    let centre = DoubledCentre::of(&SeatBounds::of_runs(plan));
    stretches.sort_by_key(|it| (Reverse(it.seats.len()), centre.distance_squared(it.middle, it.middle)));
    let tries = stretches.iter().take(ANCHORS_MAX).filter_map(|anchor| {
        let pool = stretches.iter().filter(|stretch| mixes_zones || stretch.middle.zone == anchor.middle.zone);
        gather(plan, count, anchor.middle, pool.collect())
    });
    tries.min_by_key(|found| found.cost).map(|found| found.seats)
}

/// Takes block after block around `anchor`, always the one that costs least for each of its seats.
fn gather(plan: &SeatingPlan, count: usize, anchor: &Seat, mut pool: Vec<&FreeStretch>) -> Option<SplitSeats> {
    pool.sort_by_cached_key(|stretch| distance_squared(anchor, stretch.middle));
    pool.truncate(count + ANCHORS_MAX);

    let mut found = SplitSeats::default();
    while found.seats.len() < count {
        let missing = count - found.seats.len();
        let cost = |stretch: &FreeStretch| {
            let leaves_one = stretch.seats.len() == missing + 1;
            distance_squared(anchor, stretch.middle).isqrt() + BLOCK_COST * (1 + i64::from(leaves_one))
        };
        let cost_per_hundred = |at: &usize| 100 * cost(pool[*at]) / pool[*at].seats.len().min(missing) as i64;
        let cheapest = (0..pool.len()).min_by_key(cost_per_hundred)?;
        let stretch = pool.remove(cheapest);

        // Two more go with the last of the party, who would otherwise sit alone.
        let length = stretch.seats.len();
        let strands_one = missing == length + 1 && length >= 4 && pool.iter().any(|other| other.seats.len() >= 3);
        let taken = if strands_one { length - 2 } else { length.min(missing) };
        let ends = [&stretch.seats[..taken], &stretch.seats[length - taken..]];
        let nearer = ends.into_iter().min_by_key(|end| distance_squared(anchor, &plan.seats[end[taken / 2] as usize]));
        found.seats.extend(nearer?);
        found.cost += cost(stretch);
    }
    Some(found)
}

/// The smallest rectangle around some seats.
#[derive(Clone, Copy, Default)]
struct SeatBounds {
    left: i32,
    right: i32,
    top: i32,
    bottom: i32,
}

impl SeatBounds {
    fn of_runs(plan: &SeatingPlan) -> Vec<SeatBounds> {
        let of_seat = |number: &SeatNo| {
            let Seat { x, y, .. } = plan.seats[*number as usize];
            SeatBounds { left: x, right: x, top: y, bottom: y }
        };
        plan.runs.iter().map(|run| run.iter().map(of_seat).reduce(SeatBounds::joined).unwrap_or_default()).collect()
    }

    fn joined(self, other: SeatBounds) -> SeatBounds {
        SeatBounds {
            left: self.left.min(other.left),
            right: self.right.max(other.right),
            top: self.top.min(other.top),
            bottom: self.bottom.max(other.bottom),
        }
    }
}

/// The coordinates of the hall's middle are doubled, so that they stay whole numbers.
struct DoubledCentre {
    x: i64,
    y: i64,
}

impl DoubledCentre {
    fn of(runs: &[SeatBounds]) -> DoubledCentre {
        let SeatBounds { left, right, top, bottom } =
            runs.iter().copied().reduce(SeatBounds::joined).unwrap_or_default();
        DoubledCentre { x: i64::from(left + right), y: i64::from(top + bottom) }
    }

    fn least_distance_squared(&self, bounds: &SeatBounds) -> i64 {
        let gap = |own: i64, from: i32, to: i32| own - own.clamp(2 * i64::from(from), 2 * i64::from(to));
        gap(self.x, bounds.left, bounds.right).pow(2) + gap(self.y, bounds.top, bounds.bottom).pow(2)
    }

    /// Measures to the point halfway between the two seats.
    fn distance_squared(&self, first: &Seat, last: &Seat) -> i64 {
        (i64::from(first.x + last.x) - self.x).pow(2) + (i64::from(first.y + last.y) - self.y).pow(2)
    }
}
