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

/// `count` neighbours of one zone that `is_wanted`, nearest to the middle of the hall; failing that, standing places.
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
    // Coordinates of middles are doubled, so that they stay whole numbers.
    let middle = |of: fn(&Seat) -> i32| {
        let all = || plan.seats.iter().filter(|seat| seat.is_drawn()).map(of);
        i64::from(all().min().unwrap_or(0) + all().max().unwrap_or(0))
    };
    let x = middle(|seat| seat.x);
    let y = middle(|seat| seat.y);
    let fits = |number: &SeatNo| is_free(*number) && is_wanted(seat(number));
    let mut choices = Vec::new();
    for stretch in plan.runs.iter().flat_map(|run| run.split(|number| !is_free(*number))) {
        let mut together = 0;
        for (at, number) in stretch.iter().enumerate() {
            let goes_on = together > 0 && seat(&stretch[at - 1]).zone == seat(number).zone;
            together = if fits(number) { if goes_on { together + 1 } else { 1 } } else { 0 };
            if together >= count {
                let seats = &stretch[at + 1 - count..=at];
                let first = seat(&seats[0]);
                let last = seat(number);
                let off_centre = (i64::from(first.x + last.x) - x).pow(2) + (i64::from(first.y + last.y) - y).pow(2);
                let free_before = at + 1 - count;
                let free_after = stretch.len() - at - 1;
                choices.push(SeatCandidate { leaves_one: free_before == 1 || free_after == 1, off_centre, seats });
            }
        }
    }
    if let Some(SeatCandidate { leaves_one, seats, .. }) = choices.into_iter().min() {
        return Some(BestSeats { seats: seats.to_vec(), leaves_one });
    }
    let standing = (0..plan.seats.len() as SeatNo)
        .filter(|number| plan.seat(*number).is_some_and(Seat::is_standing) && fits(number));
    let standing: Vec<SeatNo> = standing.collect();
    let enough = standing.chunk_by(|a, b| seat(a).zone == seat(b).zone).find(|zone| zone.len() >= count)?;
    Some(BestSeats { seats: enough[..count].to_vec(), leaves_one: false })
}
