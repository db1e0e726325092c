//! A hall in straight lines and columns, as characters and buttons need it.

use std::collections::{BTreeMap, BTreeSet};
use tickets::plan::{SeatNo, SeatingPlan, distance_squared};

/// A court or a stage in the middle takes no more columns than a wide aisle.
const COLUMN_STEP_MAX: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SeatCell {
    pub(crate) column: usize,
    pub(crate) seat: SeatNo,
}

/// The seats go from left to right.
pub(crate) type SeatRow = Vec<SeatCell>;

/// Runs are sorted from the top left, so the order of the fields matters.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StraightRun<'a> {
    y: i64,
    column: i64,
    seats: &'a [SeatNo],
}

/// Curved and slanted rows are straightened: neighbours must stay side by side.
pub(crate) fn lay_out(plan: &SeatingPlan) -> Vec<SeatRow> {
    let pitch = seat_pitch(plan);
    let mut runs: Vec<StraightRun> = plan.runs.iter().map(|run| straighten(plan, run, pitch)).collect();
    runs.sort();
    let first_column = runs.iter().map(|run| run.column).min().unwrap_or(0);

    let mut lines = Vec::<SeatRow>::new();
    let mut line_y = runs.first().map_or(0, |run| run.y);
    for run in runs {
        let start = (run.column - first_column) as usize;
        let columns = start..start + run.seats.len();
        let has_room = |line: &SeatRow| line.iter().all(|cell| !columns.contains(&cell.column));
        let distance = run.y - line_y;
        if distance > pitch * 3 / 4 || !lines.last().is_some_and(has_room) {
            if distance > 2 * pitch {
                // A passage stays a blank line.
                lines.push(SeatRow::new());
            }
            lines.push(SeatRow::new());
            line_y = run.y;
        }
        if let Some(line) = lines.last_mut() {
            line.extend(columns.zip(run.seats).map(|(column, &seat)| SeatCell { column, seat }));
        }
    }

    narrow_gaps(&mut lines);
    for line in &mut lines {
        line.sort_unstable();
    }
    lines
}

/// Returns the median distance between neighbours, in pixels.
fn seat_pitch(plan: &SeatingPlan) -> i64 {
    let seat = |number: SeatNo| &plan.seats[number as usize];
    let pairs = plan.runs.iter().flat_map(|run| run.windows(2));
    let mut gaps: Vec<i64> = pairs.map(|pair| distance_squared(seat(pair[0]), seat(pair[1])).isqrt()).collect();
    gaps.sort_unstable();
    gaps.get(gaps.len() / 2).map_or(26, |gap| *gap.max(&8))
}

fn straighten<'a>(plan: &SeatingPlan, run: &'a [SeatNo], pitch: i64) -> StraightRun<'a> {
    let count = run.len() as i64;
    let seats = || run.iter().map(|number| &plan.seats[*number as usize]);
    let middle_x = seats().map(|seat| i64::from(seat.x)).sum::<i64>() / count;
    let middle_y = seats().map(|seat| i64::from(seat.y)).sum::<i64>() / count;
    let left = middle_x - (count - 1) * pitch / 2;
    StraightRun { y: middle_y, column: (left + pitch / 4).div_euclid(pitch), seats: run }
}

fn narrow_gaps(lines: &mut [SeatRow]) {
    let used: BTreeSet<usize> = lines.iter().flatten().map(|cell| cell.column).collect();
    let mut previous = 0;
    let mut narrowed = 0;
    let mut moved_to = BTreeMap::new();
    for column in used {
        narrowed += (column - previous).min(COLUMN_STEP_MAX);
        moved_to.insert(column, narrowed);
        previous = column;
    }
    for cell in lines.iter_mut().flatten() {
        cell.column = moved_to[&cell.column];
    }
}
