//! A hall as buttons. Of a large one only the part around the cursor is sent, and an overview leads to the others.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use askama::Template;
use tickets::plan::{SeatKind, SeatNo};
use tui::touch::{TouchButton, html, icon, tap_json};
use web::texts::Localizer;

use super::{BoxOfficePages, BoxOfficeTap, own_tap};
use crate::hall::HallView;
use crate::seat_grid::SeatCell;

const LINES_MAX: usize = 24;
const COLUMNS_MAX: usize = 40;
/// A till's screen shows this much of a hall without sliding. The overview has a button for each such part.
const PART_LINES: usize = 8;
const PART_COLUMNS: usize = 14;
/// Such a button takes this many pixels, with its margin.
const PART_WIDTH: usize = 150;
const PART_HEIGHT: usize = 132;
/// These are the classes of a zone's button. Its seats have only the last word.
const ZONE_CLASSES: [&str; 5] = ["choice zone-0", "choice zone-1", "choice zone-2", "choice zone-3", "choice zone-4"];

#[derive(Template)]
#[template(path = "touch/hall.html")]
struct HallPanel<'a> {
    l10n: Localizer,
    shows_front: bool,
    is_partial: bool,
    /// Without lines, only the number of free places is shown.
    lines: Vec<SeatLine<'a>>,
    free: usize,
    /// The browser slides to the cursor whenever this changes.
    centre: String,
    buttons: Vec<TouchButton>,
    has_access: bool,
}

#[derive(Default)]
struct SeatLine<'a> {
    /// It is there where a section begins.
    section: Option<&'a str>,
    left_row: &'a str,
    right_row: &'a str,
    spots: Vec<GridSpot<'a>>,
}

enum GridSpot<'a> {
    Seat(SeatButton<'a>),
    Vacant,
    Aisle,
}

struct SeatButton<'a> {
    /// A seat that cannot be had has none.
    tap: Option<String>,
    label: String,
    number: &'a str,
    class: &'static str,
    icon: Option<&'static str>,
    is_chosen: bool,
    is_centre: bool,
    shows_cursor: bool,
}

#[derive(Template)]
#[template(path = "touch/whole_hall.html")]
struct WholeHallSheet {
    l10n: Localizer,
    width: usize,
    height: usize,
    parts: Vec<HallPart>,
    back: TouchButton,
}

#[derive(Default)]
struct HallPart {
    x: usize,
    y: usize,
    tap: String,
    name: String,
    free: String,
    /// Each is the path of a drawing, with a dot for each seat.
    free_dots: String,
    taken_dots: String,
    is_current: bool,
}

fn zone_class(zone: u8) -> &'static str {
    ZONE_CLASSES[usize::from(zone) % ZONE_CLASSES.len()]
}

fn window(middle: usize, size: usize, count: usize) -> Range<usize> {
    let start = middle.saturating_sub(size / 2).min(count.saturating_sub(size));
    start..count.min(start + size)
}

fn column_count(hall: &HallView) -> usize {
    hall.lines.iter().filter_map(|line| Some(line.last()?.column + 1)).max().unwrap_or(0)
}

fn has_front_on_top(hall: &HallView) -> bool {
    let top = hall.plan.seats.iter().filter(|seat| seat.is_drawn()).map(|seat| seat.y).min();
    hall.plan.captions.iter().any(|caption| caption.text.is_empty() && Some(caption.y) <= top)
}

impl BoxOfficePages<'_> {
    pub(super) fn hall_panel(&self, hall: &HallView) -> String {
        let zones = hall.priced_zones(self.view);
        let has_seats = !hall.has_only_counts();
        let mut buttons = Vec::new();
        if has_seats && (hall.lines.len() > PART_LINES || column_count(hall) > PART_COLUMNS) {
            buttons.push(self.button("tap-whole-hall", BoxOfficeTap::WholeHall).icon("tables").class("btn"));
        }
        if zones.len() > 1 {
            buttons.extend(zones.iter().map(|zone| self.zone_button(hall, *zone)));
        }
        if !hall.lines.is_empty() {
            buttons.push(self.button("tap-best", BoxOfficeTap::Zone(None)).icon("star").class("btn soft"));
        }

        let shown = window(hall.cursor.line, LINES_MAX, hall.lines.len());
        let is_free_in = |zone, seat: &SeatNo| hall.zone_of(*seat) == zone && hall.is_free(self.view, *seat);
        html(&HallPanel {
            l10n: self.l10n,
            shows_front: shown.start == 0 && has_front_on_top(hall),
            is_partial: hall.lines.len() > LINES_MAX || column_count(hall) > COLUMNS_MAX,
            lines: if has_seats { self.seat_lines(hall, shown, &zones) } else { Vec::new() },
            free: match hall.zone {
                Some(zone) => (0..hall.plan.seats.len() as SeatNo).filter(|seat| is_free_in(zone, seat)).count(),
                None => self.view.free(hall.session),
            },
            centre: format!("{}-{}", hall.session, hall.under_cursor().map_or(0, |cell| cell.seat)),
            buttons,
            has_access: hall.plan.seats.iter().any(|seat| seat.is_drawn() && seat.kind != SeatKind::Standard),
        })
    }

    fn zone_button(&self, hall: &HallView, zone: u8) -> TouchButton {
        let usual_price = hall.tariffs(self.view, zone).first().map(|price| self.price(price.price));
        TouchButton::new(hall.zone_name(zone).to_owned(), &own_tap(BoxOfficeTap::Zone(Some(zone))))
            .class(zone_class(zone))
            .note(usual_price.unwrap_or_default())
            .current_if(hall.zone == Some(zone))
    }

    fn seat_lines<'a>(&self, hall: &'a HallView, shown: Range<usize>, priced_zones: &[u8]) -> Vec<SeatLine<'a>> {
        let columns = window(hall.under_cursor().map_or(0, |cell| cell.column), COLUMNS_MAX, column_count(hall));
        let used_columns = BTreeSet::from_iter(hall.lines[shown.clone()].iter().flatten().map(|cell| cell.column));
        let seat_of = |cell: &SeatCell| &hall.plan.seats[cell.seat as usize];

        let mut lines = Vec::new();
        let mut last_section = "";
        for line in &hall.lines[shown] {
            let cells = Vec::from_iter(line.iter().copied().filter(|cell| columns.contains(&cell.column)));
            let Some((first, last)) = cells.first().map(seat_of).zip(cells.last().map(seat_of)) else {
                lines.push(SeatLine::default());
                continue;
            };
            let spot = |column| match cells.iter().find(|cell| cell.column == column) {
                Some(cell) => GridSpot::Seat(self.seat_button(hall, cell.seat, priced_zones)),
                None if used_columns.contains(&column) => GridSpot::Vacant,
                None => GridSpot::Aisle,
            };
            let section = hall.plan.section_of(first);
            lines.push(SeatLine {
                section: (section != last_section).then_some(section),
                left_row: &first.row,
                right_row: &last.row,
                spots: columns.clone().map(spot).collect(),
            });
            last_section = section;
        }
        lines
    }

    fn seat_button<'a>(&self, hall: &'a HallView, number: SeatNo, priced_zones: &[u8]) -> SeatButton<'a> {
        let seat = &hall.plan.seats[number as usize];
        let is_chosen = hall.has(number);
        let can_be_had = is_chosen || (hall.is_free(self.view, number) && priced_zones.contains(&seat.zone));
        let (icon, kind) = match seat.kind {
            _ if !can_be_had => (Some("close"), self.l10n.tr("tap-taken")),
            SeatKind::Wheelchair => (Some("wheelchair"), self.l10n.tr("tap-wheelchair")),
            SeatKind::Companion => (Some("user"), self.l10n.tr("tap-companion")),
            SeatKind::Standard => (None, hall.zone_name(seat.zone).to_owned()),
        };
        let is_centre = hall.under_cursor().is_some_and(|cell| cell.seat == number);
        SeatButton {
            tap: can_be_had.then(|| tap_json(&own_tap(BoxOfficeTap::Seat(number)))),
            label: format!("{}, {kind}", hall.plan.name_of(number)),
            number: &seat.number,
            class: match seat.kind {
                _ if is_chosen => "mine",
                _ if !can_be_had => "taken",
                SeatKind::Wheelchair | SeatKind::Companion => "access",
                SeatKind::Standard => zone_class(seat.zone).trim_start_matches("choice "),
            },
            icon,
            is_chosen,
            is_centre,
            shows_cursor: is_centre && hall.is_keyed,
        }
    }

    pub(super) fn whole_hall(&self, hall: &HallView) -> String {
        let priced_zones = hall.priced_zones(self.view);
        let mut parts = Vec::new();
        for (down, lines) in hall.lines.chunks(PART_LINES).enumerate() {
            let mut side_by_side = BTreeMap::<usize, Vec<(usize, SeatCell)>>::new();
            for (line, cells) in lines.iter().enumerate() {
                for cell in cells {
                    side_by_side.entry(cell.column / PART_COLUMNS).or_default().push((line, *cell));
                }
            }
            for (across, cells) in side_by_side {
                let part = self.hall_part(hall, &cells, &priced_zones);
                parts.extend(part.map(|part| HallPart { x: across * PART_WIDTH, y: down * PART_HEIGHT, ..part }));
            }
        }
        html(&WholeHallSheet {
            l10n: self.l10n,
            width: column_count(hall).div_ceil(PART_COLUMNS) * PART_WIDTH,
            height: hall.lines.len().div_ceil(PART_LINES) * PART_HEIGHT,
            parts,
            back: self.button("tap-back", BoxOfficeTap::Tickets),
        })
    }

    /// Each cell comes with its line within the part.
    fn hall_part(&self, hall: &HallView, cells: &[(usize, SeatCell)], priced_zones: &[u8]) -> Option<HallPart> {
        let mut part = HallPart::default();
        let mut free = 0;
        for (line, cell) in cells {
            let is_free = hall.is_free(self.view, cell.seat) && priced_zones.contains(&hall.zone_of(cell.seat));
            let dots = if is_free { &mut part.free_dots } else { &mut part.taken_dots };
            dots.push_str(&format!("M{} {line}h0", cell.column % PART_COLUMNS));
            free += usize::from(is_free);
            part.is_current |= hall.under_cursor() == Some(*cell);
        }
        let (_, first) = cells.first()?;
        let (_, middle) = cells.iter().min_by_key(|(line, cell)| {
            line.abs_diff(PART_LINES / 2) + (cell.column % PART_COLUMNS).abs_diff(PART_COLUMNS / 2)
        })?;
        part.tap = tap_json(&own_tap(BoxOfficeTap::Around(middle.seat)));
        part.name = hall.plan.name_of(first.seat);
        part.free = self.l10n.tr_with("tap-free", [("count", free.into())]);
        Some(part)
    }
}
