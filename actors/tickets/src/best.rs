//! The best free seats side by side.

use crate::plan::{Seat, SeatNo, SeatingPlan};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BestSeats {
    pub seats: Vec<SeatNo>,
    /// A single seat stays free beside them. That is offered only if there is no other way.
    pub leaves_one: bool,
}

/// The least is the best, so the order of the fields matters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SeatCandidate<'a> {
    leaves_one: bool,
    /// It grows with the distance from the middle of the hall.
    off_centre: i64,
    seats: &'a [SeatNo],
}

/// Finds `count` wanted neighbours of one zone, nearest to the middle of the hall, or else standing places.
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
    let seat = |number: &SeatNo| &plan.seats[*number as usize];
    let is_suitable = |number: &SeatNo| is_free(*number) && is_wanted(seat(number));
    let centre = DoubledCentre::of(plan);

    let mut candidates = Vec::new();
    for stretch in plan.runs.iter().flat_map(|run| run.split(|number| !is_free(*number))) {
        let mut together = 0;
        for (at, number) in stretch.iter().enumerate() {
            if !is_suitable(number) {
                together = 0;
                continue;
            }
            let continues_group = together > 0 && seat(&stretch[at - 1]).zone == seat(number).zone;
            together = if continues_group { together + 1 } else { 1 };

            if together >= count {
                let free_before = at + 1 - count;
                let free_after = stretch.len() - at - 1;
                let seats = &stretch[free_before..=at];
                candidates.push(SeatCandidate {
                    leaves_one: free_before == 1 || free_after == 1,
                    off_centre: centre.distance_squared(seat(&seats[0]), seat(number)),
                    seats,
                });
            }
        }
    }
    if let Some(SeatCandidate { leaves_one, seats, .. }) = candidates.into_iter().min() {
        return Some(BestSeats { seats: seats.to_vec(), leaves_one });
    }

    let is_standing = |number: &SeatNo| plan.seat(*number).is_some_and(Seat::is_standing);
    let standing: Vec<SeatNo> = (0..plan.seats.len() as SeatNo).filter(is_standing).filter(is_suitable).collect();
    let mut by_zone = standing.chunk_by(|a, b| seat(a).zone == seat(b).zone);
    let places = by_zone.find(|places| places.len() >= count)?;
    Some(BestSeats { seats: places[..count].to_vec(), leaves_one: false })
}

/// The coordinates of the hall's middle are doubled, so that they stay whole numbers.
struct DoubledCentre {
    x: i64,
    y: i64,
}

impl DoubledCentre {
    fn of(plan: &SeatingPlan) -> DoubledCentre {
        let seats = || plan.seats.iter().filter(|seat| seat.is_drawn());
        let left = seats().map(|seat| seat.x).min().unwrap_or(0);
        let right = seats().map(|seat| seat.x).max().unwrap_or(0);
        let top = seats().map(|seat| seat.y).min().unwrap_or(0);
        let bottom = seats().map(|seat| seat.y).max().unwrap_or(0);
        DoubledCentre { x: i64::from(left + right), y: i64::from(top + bottom) }
    }

    /// Measures to the point halfway between the two seats.
    fn distance_squared(&self, first: &Seat, last: &Seat) -> i64 {
        (i64::from(first.x + last.x) - self.x).pow(2) + (i64::from(first.y + last.y) - self.y).pow(2)
    }
}
