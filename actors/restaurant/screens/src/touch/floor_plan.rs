//! Where the tables of a room and their chairs are drawn. The unit is a point of the drawing. Pure.

use restaurant::setup::TablePlace;

const CELL: i32 = 20;
/// It leaves room for the chairs and badges of the outermost tables.
const MARGIN: i32 = 32;
const CHAIR_PITCH: i32 = 44;
/// The middle of a chair is this far from the table.
const CHAIR_GAP: i32 = 10;
/// A few tables are not blown up to fill the screen.
const VIEW_MIN: PlanBox = PlanBox { x: 0, y: 0, width: 720, height: 480 };
/// A finger needs this many pixels, with one to spare for rounding.
const FINGER_PIXELS: i32 = 49;
/// A smaller table has room only for its name.
const DETAILED_SIDE_MIN: i32 = 80;

#[derive(Clone, Copy)]
pub(super) struct PlanBox {
    pub(super) x: i32,
    pub(super) y: i32,
    pub(super) width: i32,
    pub(super) height: i32,
}

/// Its place is measured from the table's middle, and then turned around that.
pub(super) struct PlanChair {
    pub(super) x: i32,
    pub(super) y: i32,
    pub(super) degrees: i32,
}

pub(super) struct PlanView {
    pub(super) frame: PlanBox,
    /// At this size in pixels the smallest table is as large as a finger.
    pub(super) width_min: i32,
    pub(super) height_min: i32,
}

impl PlanBox {
    pub(super) fn of(place: &TablePlace) -> PlanBox {
        let points = |cells: u8| i32::from(cells) * CELL;
        PlanBox {
            x: points(place.x),
            y: points(place.y),
            width: points(place.width.max(1)),
            height: points(place.height.max(1)),
        }
    }

    fn short_side(&self) -> i32 {
        self.width.min(self.height)
    }

    pub(super) fn is_small(&self) -> bool {
        self.short_side() < DETAILED_SIDE_MIN
    }
}

impl PlanView {
    /// Returns `None` if there is no table.
    pub(super) fn around(tables: &[PlanBox]) -> Option<PlanView> {
        let left = tables.iter().map(|table| table.x).min()?;
        let top = tables.iter().map(|table| table.y).min()?;
        let right = tables.iter().map(|table| table.x + table.width).max()?;
        let bottom = tables.iter().map(|table| table.y + table.height).max()?;
        let smallest = tables.iter().map(PlanBox::short_side).min()?;
        let width = (right - left + 2 * MARGIN).max(VIEW_MIN.width);
        let height = (bottom - top + 2 * MARGIN).max(VIEW_MIN.height);
        Some(PlanView {
            frame: PlanBox { x: (left + right - width) / 2, y: (top + bottom - height) / 2, width, height },
            width_min: width * FINGER_PIXELS / smallest,
            height_min: height * FINGER_PIXELS / smallest,
        })
    }
}

/// Chairs stand around a circle, or else along the long sides and then at the ends. Those that do not fit are left out.
pub(super) fn chairs(place: &TablePlace) -> Vec<PlanChair> {
    let table = PlanBox::of(place);
    let seats = i32::from(place.seats);
    let long_side = table.width.max(table.height);
    let y = -table.short_side() / 2 - CHAIR_GAP;
    if place.is_round && table.width == table.height {
        let count = seats.min(3 * (long_side + 2 * CHAIR_GAP) / CHAIR_PITCH);
        return (0..count).map(|chair| PlanChair { x: 0, y, degrees: 360 * chair / count }).collect();
    }

    let turn = if table.width >= table.height { 0 } else { 90 };
    let along = seats.min(2 * (long_side / CHAIR_PITCH).max(1));
    let side = |count: i32, degrees| {
        (0..count).map(move |chair| PlanChair { x: (2 * chair + 1 - count) * CHAIR_PITCH / 2, y, degrees })
    };
    let end = |end| PlanChair { x: 0, y: -long_side / 2 - CHAIR_GAP, degrees: turn + 90 + 180 * end };
    side(along - along / 2, turn)
        .chain(side(along / 2, turn + 180))
        .chain((0..(seats - along).min(2)).map(end))
        .collect()
}
