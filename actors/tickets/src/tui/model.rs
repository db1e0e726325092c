//! The box office's and the usher's screens as texts. They keep the frame and the status line of the cashier's.

use std::collections::BTreeMap;

use chrono::TimeDelta;
use domain::money::Money;
use tui::model::{self, DialogRow, FrameMode, Overlay, Pane, PaneRow, Prompt, SeatShown, Tone, ViewModel};
use web::texts::Localizer;

use super::hall::{HallView, SeatCell};
use super::{BoxOffice, BoxOfficeDialog, BoxOfficePage, JudgedScan, Offer};
use crate::admission::GateLight;
use crate::ids::SessionId;
use crate::plan::SeatNo;
use crate::seats::SeatState;
use crate::ticket_replica::ReplicaView;
use crate::venue::bookings::Booking;
use crate::venue::sales::FoundTicket;
use crate::{VenueTime, code};

const DIALOG_WIDTH: u16 = 70;
/// An old green must not pass for the next guest's.
const GREEN_LIFETIME: TimeDelta = TimeDelta::seconds(4);
type Keys = &'static [(&'static str, &'static str)];
const LIST_KEYS: Keys = &[
    ("Enter", "key-open"),
    ("F6", "key-bookings"),
    ("Ctrl+R", "key-receipt"),
    ("F9", "key-till"),
    ("F1", "key-help"),
    ("F7", "key-reprint"),
];
const SEASON_KEYS: Keys = &[("␣", "key-session"), ("Enter", "key-seats"), ("Esc", "key-back")];
const HALL_KEYS: Keys = &[
    ("␣", "key-seat"),
    ("Enter", "key-add"),
    ("Tab", "key-tariff"),
    ("F6", "key-reserve"),
    ("F1", "key-help"),
    ("Esc", "key-back"),
    ("F5", "key-zone"),
];
const GATE_KEYS: Keys = &[("F4", "key-direction"), ("F2", "key-wave"), ("Ctrl+R", "key-till"), ("Ctrl+Q", "key-leave")];
const HELP: Keys = &[
    ("4 Enter", "help-best"),
    ("← → ␣", "help-seat"),
    ("Tab F4", "help-tariff"),
    ("F5", "help-zone"),
    ("Enter", "help-add"),
    ("F6", "help-reserve"),
    ("2-117", "help-ticket"),
    ("F7", "help-reprint"),
    ("Ctrl+R", "help-receipt"),
    ("○ ● ×", "help-signs"),
    ("~ R ·", "help-other-signs"),
];

fn row(left: String, right: String) -> PaneRow {
    PaneRow { left, right, ..PaneRow::default() }
}

fn heading(left: String, right: String) -> PaneRow {
    PaneRow { tone: Tone::Heading, ..row(left, right) }
}

fn numbered_choice(digit: u32, left: String, right: String) -> DialogRow {
    DialogRow::Choice { key: digit.to_string(), left, right, chosen: false }
}

/// `is_priced` has an entry for each zone. Only a seat that can be sold shows its zone.
fn seat_sign(view: &ReplicaView, hall: &HallView, cell: SeatCell, is_priced: &[bool]) -> SeatShown {
    let plain = |sign| SeatShown { column: cell.column, sign, zone: None };
    if hall.chosen.iter().any(|(chosen, _)| *chosen == cell.seat) {
        return plain('●');
    }
    let zone = hall.zone_of(cell.seat);
    match view.state(hall.session, cell.seat) {
        Some(SeatState::Free) if is_priced[usize::from(zone)] => SeatShown { zone: Some(zone), ..plain('○') },
        Some(SeatState::Sold) => plain('×'),
        Some(SeatState::Held | SeatState::Paying) => plain('~'),
        Some(SeatState::Reserved) => plain('R'),
        _ => plain('·'),
    }
}

impl BoxOffice {
    fn money(&self, amount: Money) -> String {
        self.figures.money(amount)
    }

    /// Verdicts and tickets have the same texts as on the server's pages.
    fn ticket_localizer(&self) -> Localizer {
        crate::localizer(self.language).with_formats(self.figures.formats())
    }

    /// The banner is shown on the cashier's screen too.
    pub fn add_banner(&self, view: &ReplicaView, is_gate: bool, model: &mut ViewModel) {
        let l10n = self.localizer();
        let mut banner = Vec::new();
        if view.unprinted > 0 {
            banner.push(l10n.tr_with("not-printed", [("count", view.unprinted.into())]));
        }
        if !view.is_online {
            banner.push(if is_gate { l10n.tr("gate-alone") } else { l10n.tr("alone") });
        }
        banner.extend(model.banner.take());
        model.banner = (!banner.is_empty()).then(|| banner.join(" "));
    }

    fn frame(&self, cover: Overlay, keys: Keys, mode: String, hint: String, model: &mut ViewModel) {
        model.cover = Some(cover);
        model.mode = mode;
        model.keys = keys.iter().map(|(key, text)| ((*key).to_owned(), self.localizer().tr(text))).collect();
        model.dialog = self.dialog.as_ref().map(|dialog| self.dialog(dialog));
        model.prompt = match self.dialog {
            Some(_) => Prompt { text: String::new(), hint: String::new(), busy: String::new(), active: false },
            None => Prompt { text: self.entry.as_str().to_owned(), hint, busy: String::new(), active: true },
        };
    }

    /// Puts the box office in front.
    pub fn cover(&self, view: &ReplicaView, now: VenueTime, model: &mut ViewModel) {
        let l10n = self.localizer();
        let (cover, keys, hint) = match &self.page {
            BoxOfficePage::Offers => (Overlay::List(self.list(view, now)), LIST_KEYS, l10n.tr("hint-list")),
            BoxOfficePage::Season(..) => (Overlay::List(self.list(view, now)), SEASON_KEYS, l10n.tr("hint-season")),
            BoxOfficePage::Hall(hall) => (self.hall(view, hall), HALL_KEYS, l10n.tr("hint-hall")),
        };
        self.frame(cover, keys, l10n.tr("mode-tickets"), hint, model);
        model.message = self.message.clone().or(model.message.take());
    }

    /// Puts the usher's screen in front.
    pub fn cover_gate(&self, view: &ReplicaView, gate: &str, now: VenueTime, model: &mut ViewModel) {
        let l10n = self.localizer();
        let is_current =
            |scan: &JudgedScan| scan.verdict.light() != GateLight::Green || now - scan.judged_at < GREEN_LIFETIME;
        let cover = match &self.last_scan {
            Some(scan) if is_current(scan) => self.gate_answer(view, scan),
            _ => Overlay::Answer(Tone::Plain, vec![l10n.tr("gate-ready")]),
        };

        let mode = if self.is_exit { l10n.tr("mode-exit") } else { l10n.tr("mode-entry") };
        self.frame(cover, GATE_KEYS, mode, String::new(), model);
        model.mood = if self.is_exit { FrameMode::Return } else { FrameMode::Sale };
        model.message = None;
        model.place = l10n.tr_with("gate", [("name", gate.into())]);
        model.document = self.figures.time(now.time());
    }

    fn gate_answer(&self, view: &ReplicaView, scan: &JudgedScan) -> Overlay {
        let tone = match scan.verdict.light() {
            GateLight::Green => Tone::Good,
            GateLight::Amber => Tone::Attention,
            GateLight::Red => Tone::Bad,
        };
        let message = scan.verdict.message(&self.ticket_localizer());
        Overlay::Answer(tone, message.into_iter().chain(self.describe_ticket(view, &scan.code)).collect())
    }

    fn describe_ticket(&self, view: &ReplicaView, code: &str) -> Option<String> {
        let programme = &view.programme;
        let grant = code::read(code, &programme.keys).ok()?;
        let session = programme.sessions.get(&grant.session)?;
        let show = programme.setup.show(&session.show)?;

        let age = show.age.map(|age| format!(", {age}+")).unwrap_or_default();
        let starts = self.figures.day_and_time(session.starts);
        let hall = programme.hall_name(grant.hall);
        let seat = view.plan(grant.session)?.name_of(grant.seat);
        Some(format!("{}{age}, {starts}, {hall}, {seat}", session.show))
    }

    fn list(&self, view: &ReplicaView, now: VenueTime) -> Pane {
        let l10n = self.localizer();
        let programme = &view.programme;
        let offers = self.offers(view, now);
        let selected = self.selected_index(&offers, view, now);

        let mut rows = Vec::with_capacity(offers.len());
        for (index, offer) in offers.iter().enumerate() {
            let offer_row = match offer {
                Offer::Session(id) => {
                    // Counting seats is left to the rows that can be in sight.
                    let free = if index.abs_diff(selected) < 100 { view.free(*id) } else { 0 };
                    self.session_row(view, *id, free)
                }
                Offer::Season(name) => {
                    let price = programme.setup.season(name).map(|season| season.price).unwrap_or_default();
                    row(format!("{}  {name}", l10n.tr("season")), self.money(price))
                }
                Offer::Pass(name) => {
                    let price = programme.setup.pass(name).map(|pass| pass.price).unwrap_or_default();
                    row(format!("{}  {name}", l10n.tr("pass")), self.money(price))
                }
            };
            rows.push(PaneRow { is_selected: index == selected, ..offer_row });
        }
        if rows.is_empty() && self.entry.is_empty() {
            rows.push(row(l10n.tr("no-sessions"), String::new()));
        }

        let title = match &self.page {
            BoxOfficePage::Season(name, _) => {
                let needs = programme.setup.season(name).map(|season| season.sessions.join(", "));
                format!("{name}: {}", needs.unwrap_or_default())
            }
            _ => l10n.tr("sessions"),
        };
        Pane { title: heading(title, l10n.tr("free")), rows, foot: Vec::new() }
    }

    fn session_row(&self, view: &ReplicaView, id: SessionId, free: usize) -> PaneRow {
        let programme = &view.programme;
        let session = &programme.sessions[&id];
        let tick = match &self.page {
            BoxOfficePage::Season(_, chosen) if chosen.contains(&id) => format!("● {} ", session.series),
            BoxOfficePage::Season(..) => format!("○ {} ", session.series),
            _ => String::new(),
        };
        let starts = self.figures.day_and_time(session.starts);
        let age = programme.setup.show(&session.show).and_then(|show| show.age);
        let age = age.map(|age| format!(" {age}+")).unwrap_or_default();
        PaneRow {
            left: format!("{tick}{starts}  {}{age}", session.show),
            right: format!("{} {free:>6}", programme.hall_name(session.hall)),
            tone: if free == 0 { Tone::Bad } else { Tone::Plain },
            is_selected: false,
        }
    }

    fn hall(&self, view: &ReplicaView, hall: &HallView) -> Overlay {
        let l10n = self.localizer();
        let plan = &hall.plan;
        let is_priced: Vec<bool> =
            (0..plan.zones.len() as u8).map(|zone| !hall.tariffs(view, zone).is_empty()).collect();
        let cursor_column = hall.under_cursor().map_or(0, |cell| cell.column);
        let cursor = (hall.cursor.line, cursor_column);

        let mut lines = Vec::with_capacity(hall.lines.len());
        for line in &hall.lines {
            // Blocks side by side may have different rows: the label is that of the seat nearest to the cursor.
            let nearest = line.iter().min_by_key(|cell| cell.column.abs_diff(cursor_column));
            let label = nearest.map(|cell| plan.seats[cell.seat as usize].row.clone()).unwrap_or_default();
            let seats = line.iter().map(|cell| seat_sign(view, hall, *cell, &is_priced)).collect();
            lines.push((label, seats));
        }

        let foot = vec![self.cursor_row(view, hall), self.choice_row(view, hall)];
        let title = view.programme.sessions.get(&hall.session).map(|session| {
            format!(
                "{}  {}  {}",
                self.figures.day_and_time(session.starts),
                session.show,
                view.programme.hall_name(session.hall)
            )
        });
        let title = heading(title.unwrap_or_default(), format!("{} {}", l10n.tr("free"), view.free(hall.session)));
        Overlay::Hall { pane: Pane { title, rows: Vec::new(), foot }, lines, cursor }
    }

    /// Describes the seat under the cursor, and names the zone in which the best seats are looked for.
    fn cursor_row(&self, view: &ReplicaView, hall: &HallView) -> PaneRow {
        let seat = hall.under_cursor().map(|cell| self.describe_seat(view, hall, cell.seat));
        let zone = hall.zone.map(|zone| self.localizer().tr_with("best-in", [("name", hall.zone_name(zone).into())]));
        row(seat.unwrap_or_default(), zone.unwrap_or_default())
    }

    fn describe_seat(&self, view: &ReplicaView, hall: &HallView, seat: SeatNo) -> String {
        let tariff = hall.chosen.iter().find(|(chosen, _)| *chosen == seat).map(|(_, tariff)| tariff.as_str());
        let price = match hall.price(view, seat, tariff) {
            Some(price) if hall.season.is_none() => format!("  {} {}", price.tariff, self.money(price.price)),
            _ => String::new(),
        };
        format!("{}  {}{price}", hall.plan.name_of(seat), hall.zone_name(hall.zone_of(seat)))
    }

    /// Lists the chosen seats with their total.
    fn choice_row(&self, view: &ReplicaView, hall: &HallView) -> PaneRow {
        let mut tariffs: BTreeMap<&str, usize> = BTreeMap::new();
        for (_, tariff) in &hall.chosen {
            let name = hall.season.as_ref().map_or(tariff, |season| &season.name);
            *tariffs.entry(name).or_default() += 1;
        }
        let tariffs: Vec<String> = tariffs.iter().map(|(tariff, count)| format!("{count} × {tariff}")).collect();
        let mut names: Vec<String> = hall.chosen.iter().map(|(seat, _)| hall.plan.name_of(*seat)).collect();
        names.dedup();
        let choice =
            if names.is_empty() { String::new() } else { format!("{}: {}", tariffs.join(", "), names.join(", ")) };

        let season = hall.season.as_ref().and_then(|choice| view.programme.setup.season(&choice.name));
        let prices = hall.chosen.iter().filter_map(|(seat, tariff)| match season {
            Some(season) => Some(season.price),
            None => hall.price(view, *seat, Some(tariff)).map(|price| price.price),
        });
        heading(choice, self.money(prices.sum()))
    }

    fn dialog(&self, dialog: &BoxOfficeDialog) -> model::Dialog {
        let l10n = self.localizer();
        let build = |title, rows, foot| model::Dialog::new(l10n.tr(title), rows, l10n.tr(foot), DIALOG_WIDTH);
        match dialog {
            BoxOfficeDialog::Help => {
                let rows =
                    HELP.iter().map(|&(key, text)| DialogRow::Pair { left: key.to_owned(), right: l10n.tr(text) });
                build("key-help", rows.collect(), "foot-close")
            }
            BoxOfficeDialog::Ticket(found) => build("ticket", self.ticket_rows(found), "foot-choose"),
            BoxOfficeDialog::Bookings(found) => {
                let rows = (1..).zip(found).map(|(digit, booking)| self.booking_row(digit, booking));
                build("bookings", rows.collect(), "foot-choose")
            }
            BoxOfficeDialog::Name => {
                let field =
                    DialogRow::Field { label: l10n.tr("name"), value: self.entry.as_str().to_owned(), at: true };
                build("key-reserve", vec![field], "foot-ask")
            }
        }
    }

    fn ticket_rows(&self, found: &FoundTicket) -> Vec<DialogRow> {
        let mut rows = Vec::new();
        for (label, value) in found.rows(&self.ticket_localizer()) {
            rows.push(DialogRow::Text(format!("{label}: {value}")));
        }
        rows.push(DialogRow::Blank);
        for (digit, action) in (1..).zip(["do-refund", "do-reprint", "do-excuse"]) {
            rows.push(numbered_choice(digit, self.localizer().tr(action), String::new()));
        }
        rows
    }

    fn booking_row(&self, digit: u32, booking: &Booking) -> DialogRow {
        let Booking { number, name, tickets, .. } = booking;
        let first = tickets.first().map(|ticket| ticket.line_name(self.figures.formats())).unwrap_or_default();
        let total = self.money(tickets.iter().map(|ticket| ticket.price).sum());
        numbered_choice(digit, format!("{number} {name}: {} × {first}", tickets.len()), total)
    }
}
