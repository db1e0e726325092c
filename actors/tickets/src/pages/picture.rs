//! A hall as a picture whose seats can be chosen by mouse, finger or keyboard. `plan.js` keeps their states fresh.

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, PoisonError, Weak};

use askama::Template;
use web::http_error::HttpError;
use web::texts::{Language, Localizer};

use crate::plan::{Caption, Seat, SeatKind, SeatNo, SeatingPlan};
use crate::seats::{SeatMap, SeatState};
use crate::setup::{TicketPrice, VenueSetup};

/// The hidden input that has the chosen seats.
pub(super) const SEATS: &str = "seats";
const MARGIN: i32 = 44;
/// A row's label stands this far left of its first seat, if there is room.
const LABEL_OFFSET: i32 = 26;
const KEPT_DRAWINGS_MAX: usize = 64;

/// Every buyer of a rush gets the same drawing, and naming its seats takes longer than all the rest of the page.
static KEPT_DRAWINGS: Mutex<VecDeque<KeptDrawing>> = Mutex::new(VecDeque::new());

struct KeptDrawing {
    plan: Weak<SeatingPlan>,
    language: Language,
    svg: Arc<str>,
}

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

#[derive(Template)]
#[template(path = "plan.html")]
struct PlanWithLegend<'a> {
    picture: &'a PlanTemplate<'a>,
    drawing: &'a str,
}

/// The seats without their states.
#[derive(Template)]
#[template(path = "plan_drawing.html")]
struct PlanDrawing<'a> {
    l10n: &'a Localizer,
    plan: &'a SeatingPlan,
    is_live: bool,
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

/// Returns a drawing whose seats can be chosen, for [`PlanTemplate::around`].
pub(super) fn kept_drawing(l10n: &Localizer, plan: &Arc<SeatingPlan>) -> Result<Arc<str>, HttpError> {
    let language = l10n.language();
    let mut drawings = KEPT_DRAWINGS.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(kept) =
        drawings.iter().find(|kept| kept.language == language && kept.plan.as_ptr() == Arc::as_ptr(plan))
    {
        return Ok(kept.svg.clone());
    }
    let svg: Arc<str> = PlanDrawing { l10n, plan, is_live: true }.render().map_err(HttpError::internal)?.into();
    drawings.push_front(KeptDrawing { plan: Arc::downgrade(plan), language, svg: svg.clone() });
    drawings.truncate(KEPT_DRAWINGS_MAX);
    Ok(svg)
}

impl PlanDrawing<'_> {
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
}

impl PlanTemplate<'_> {
    pub(super) fn html(&self) -> Result<String, HttpError> {
        self.around(&self.drawing().render().map_err(HttpError::internal)?)
    }

    pub(super) fn around(&self, drawing: &str) -> Result<String, HttpError> {
        PlanWithLegend { picture: self, drawing }.render().map_err(HttpError::internal)
    }

    fn drawing(&self) -> PlanDrawing<'_> {
        PlanDrawing { l10n: self.l10n, plan: self.plan, is_live: self.live.is_some() }
    }

    /// Returns the kinds that the legend must explain.
    pub(super) fn kinds(&self) -> Vec<&'static str> {
        let is_present = |kind: &SeatKind| self.drawing().seats().any(|(_, seat)| seat.kind == *kind);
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
