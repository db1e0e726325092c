//! A hall as a picture whose seats can be chosen by mouse, finger or keyboard. `plan.js` keeps their states fresh.

use std::collections::BTreeSet;

use askama::Template;
use web::http_error::HttpError;
use web::texts::Localizer;

use crate::plan::{Caption, Seat, SeatKind, SeatNo, SeatingPlan};
use crate::seats::{SeatMap, SeatState};
use crate::setup::{TicketPrice, VenueSetup};

/// The hidden input that has the chosen seats.
pub(super) const SEATS: &str = "seats";
const MARGIN: i32 = 44;
/// A row's label stands this far left of its first seat, if there is room.
const LABEL_OFFSET: i32 = 26;

#[derive(Template)]
#[template(path = "plan.html")]
pub(super) struct PlanTemplate<'a> {
    pub(super) l10n: &'a Localizer,
    pub(super) plan: &'a SeatingPlan,
    /// Where the states come from, and what they are now. Without it seats cannot be chosen.
    pub(super) live: Option<(String, SeatMap)>,
    /// The legend explains these states.
    pub(super) states: &'a [SeatState],
    /// A manager can also choose seats that are not free. The customers' page has a legend of its own.
    pub(super) is_for_manager: bool,
    /// The text names the scale whose prices are shown.
    pub(super) prices: Option<(&'a VenueSetup, &'a str)>,
    /// A refused form had chosen these seats.
    pub(super) chosen: &'a str,
}

struct RowLabel<'a> {
    x: i32,
    y: i32,
    row: &'a str,
}

struct ZoneLegend<'a> {
    colour: &'a str,
    text: String,
}

struct PlanFrame {
    left: i32,
    top: i32,
    width: i32,
    height: i32,
}

impl PlanTemplate<'_> {
    pub(super) fn html(&self) -> Result<String, HttpError> {
        self.render().map_err(HttpError::internal)
    }

    fn seats(&self) -> impl Iterator<Item = (SeatNo, &Seat)> {
        self.plan.runs.iter().flatten().map(|number| (*number, &self.plan.seats[*number as usize]))
    }

    /// Returns the rectangle that holds all seats and captions, with a margin.
    fn frame(&self) -> PlanFrame {
        let captions = &self.plan.captions;
        let ends = |caption: &Caption| {
            let half_width = caption.text.chars().count() as i32 * 5;
            [caption.x - half_width, caption.x + half_width]
        };
        let xs = || self.seats().map(|(_, seat)| seat.x).chain(captions.iter().flat_map(ends));
        let ys = || self.seats().map(|(_, seat)| seat.y).chain(captions.iter().map(|caption| caption.y));
        let left = xs().min().unwrap_or(0) - MARGIN;
        let right = xs().max().unwrap_or(0) + MARGIN;
        let top = ys().min().unwrap_or(0) - MARGIN / 2;
        let bottom = ys().max().unwrap_or(0) + MARGIN / 2;
        PlanFrame { left, top, width: right - left, height: bottom - top }
    }

    /// Returns the position and the text of each label that no seat is in the way of.
    fn row_labels(&self) -> Vec<RowLabel<'_>> {
        let cell = |x: i32, y: i32| (x.div_euclid(LABEL_OFFSET / 2), y.div_euclid(LABEL_OFFSET / 2));
        let taken: BTreeSet<_> = self.seats().map(|(_, seat)| cell(seat.x, seat.y)).collect();
        let is_clear = |(x, y)| (-1..=1).all(|down| (-1..=0).all(|right| !taken.contains(&(x + right, y + down))));

        let run_starts: Vec<&Seat> = self.plan.runs.iter().map(|run| &self.plan.seats[run[0] as usize]).collect();
        let mut labels = Vec::new();
        for row in run_starts.chunk_by(|a, b| a.row == b.row && a.y == b.y) {
            let first_seat = row[0];
            let x = first_seat.x - LABEL_OFFSET;
            if is_clear(cell(x, first_seat.y)) {
                labels.push(RowLabel { x, y: first_seat.y, row: &first_seat.row });
            }
        }
        labels
    }

    fn label(&self, seat: &Seat) -> String {
        let label = format!("{}, {}", seat_in_words(self.l10n, self.plan, seat), self.plan.zone_of(seat).name);
        if seat.kind.is_standard() { label } else { format!("{label}, {}", self.l10n.word(seat.kind.name())) }
    }

    /// Returns the kinds that the legend must explain.
    pub(super) fn kinds(&self) -> Vec<&'static str> {
        let is_present = |kind: &SeatKind| self.seats().any(|(_, seat)| seat.kind == *kind);
        [SeatKind::Wheelchair, SeatKind::Companion].into_iter().filter(is_present).map(SeatKind::name).collect()
    }

    /// Returns the colour of each zone that has seats, and its name with its size or its prices.
    fn zones(&self) -> Vec<ZoneLegend<'_>> {
        let mut legend = Vec::new();
        for (index, zone) in self.plan.zones.iter().enumerate() {
            let is_in_zone = |seat: &&Seat| !seat.is_removed && usize::from(seat.zone) == index;
            let seat_count = self.plan.seats.iter().filter(is_in_zone).count();
            if seat_count == 0 {
                continue;
            }
            let details = match self.prices {
                Some((setup, scale)) => self.price_list(&setup.tariffs(scale, &zone.name)),
                None => self.l10n.count(seat_count),
            };
            legend.push(ZoneLegend { colour: &zone.colour, text: format!("{}: {details}", zone.name) });
        }
        legend
    }

    fn price_list(&self, tariffs: &[&TicketPrice]) -> String {
        if tariffs.is_empty() {
            return self.l10n.tr("not-for-sale");
        }
        let prices = tariffs.iter().map(|price| format!("{} {}", price.tariff, self.l10n.money(price.price)));
        prices.collect::<Vec<_>>().join(", ")
    }
}

/// Returns "Balcony row C, seat 12", or the plan's own words, such as "Table 3, seat 2".
fn seat_in_words(l10n: &Localizer, plan: &SeatingPlan, seat: &Seat) -> String {
    let numbered = |key, number: &str| l10n.tr_with(key, [("name", number.into())]);
    let row = seat.row_label.clone().unwrap_or_else(|| numbered("plan-row", &seat.row));
    let number = seat.seat_label.clone().unwrap_or_else(|| numbered("plan-seat", &seat.number));
    format!("{} {row}, {number}", plan.section_of(seat)).trim_start().to_owned()
}

/// Reads the value of the input [`SEATS`].
pub(super) fn chosen(list: &str) -> BTreeSet<SeatNo> {
    list.split(',').filter_map(|seat| seat.parse().ok()).collect()
}
