//! The box office's and the usher's screens as texts. They keep the frame and the status line of the cashier's.

use std::collections::BTreeMap;

use chrono::TimeDelta;
use domain::money::Money;
use tui::model::{self, DialogRow, FrameMode, Overlay, Pane, PaneRow, Prompt, SeatShown, Tone, ViewModel};

use super::hall::HallView;
use super::{BoxOffice, BoxOfficeDialog, BoxOfficePage, Offer};
use crate::admission::GateLight;
use crate::plan::SeatNo;
use crate::seats::SeatState;
use crate::ticket_replica::ReplicaView;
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

impl BoxOffice {
    fn money(&self, amount: Money) -> String {
        self.figures.money(amount)
    }

    /// Shown on the cashier's screen too.
    pub fn add_banner(&self, view: &ReplicaView, is_gate: bool, model: &mut ViewModel) {
        let l10n = self.localizer();
        let unprinted = (view.unprinted > 0).then(|| l10n.tr_with("not-printed", [("count", view.unprinted.into())]));
        let alone = (!view.is_online).then(|| if is_gate { l10n.tr("gate-alone") } else { l10n.tr("alone") });
        let banner: Vec<String> = unprinted.into_iter().chain(alone).chain(model.banner.take()).collect();
        model.banner = (!banner.is_empty()).then(|| banner.join(" "));
    }

    fn frame(&self, cover: Overlay, keys: Keys, [mode, hint]: [String; 2], model: &mut ViewModel) {
        model.cover = Some(cover);
        model.mode = mode;
        model.keys = keys.iter().map(|(key, text)| ((*key).to_owned(), self.localizer().tr(text))).collect();
        model.dialog = self.dialog.as_ref().map(|dialog| self.dialog(dialog));
        let (text, hint) =
            if self.dialog.is_some() { Default::default() } else { (self.entry.as_str().to_owned(), hint) };
        model.prompt = Prompt { text, hint, busy: String::new(), active: self.dialog.is_none() };
    }

    /// Puts the box office in front.
    pub fn cover(&self, view: &ReplicaView, now: VenueTime, model: &mut ViewModel) {
        let l10n = self.localizer();
        let (cover, keys, hint) = match &self.page {
            BoxOfficePage::Offers => (Overlay::List(self.list(view, now)), LIST_KEYS, l10n.tr("hint-list")),
            BoxOfficePage::Season(..) => (Overlay::List(self.list(view, now)), SEASON_KEYS, l10n.tr("hint-season")),
            BoxOfficePage::Hall(hall) => (self.hall(view, hall), HALL_KEYS, l10n.tr("hint-hall")),
        };
        self.frame(cover, keys, [l10n.tr("mode-tickets"), hint], model);
        model.message = self.message.clone().or(model.message.take());
    }

    /// Puts the usher's screen in front.
    pub fn cover_gate(&self, view: &ReplicaView, gate: &str, now: VenueTime, model: &mut ViewModel) {
        let l10n = self.localizer();
        let of_tickets = crate::localizer(self.language).with_formats(self.figures.formats());
        let verdict = self
            .verdict
            .as_ref()
            .filter(|(_, verdict, at)| verdict.light() != GateLight::Green || now - *at < GREEN_LIFETIME);
        let cover = match verdict {
            None => Overlay::Answer(Tone::Plain, vec![l10n.tr("gate-ready")]),
            Some((code, verdict, _)) => {
                let ticket = code::read(code, &view.programme.keys).ok().and_then(|grant| {
                    let session = view.programme.sessions.get(&grant.session)?;
                    let age = view
                        .programme
                        .setup
                        .show(&session.show)?
                        .age
                        .map(|age| format!(", {age}+"))
                        .unwrap_or_default();
                    let hall = view.programme.hall_name(grant.hall);
                    let seat = view.plan(grant.session)?.name_of(grant.seat);
                    Some(format!(
                        "{}{age}, {}, {hall}, {seat}",
                        session.show,
                        self.figures.day_and_time(session.starts)
                    ))
                });
                let tone = match verdict.light() {
                    GateLight::Green => Tone::Good,
                    GateLight::Amber => Tone::Attention,
                    GateLight::Red => Tone::Bad,
                };
                Overlay::Answer(tone, verdict.message(&of_tickets).into_iter().chain(ticket).collect())
            }
        };
        let mode = if self.is_exit { l10n.tr("mode-exit") } else { l10n.tr("mode-entry") };
        self.frame(cover, GATE_KEYS, [mode, String::new()], model);
        model.mood = if self.is_exit { FrameMode::Return } else { FrameMode::Sale };
        model.message = None;
        model.place = l10n.tr_with("gate", [("name", gate.into())]);
        model.document = self.figures.time(now.time());
    }

    fn list(&self, view: &ReplicaView, now: VenueTime) -> Pane {
        let l10n = self.localizer();
        let programme = &view.programme;
        let offers = self.offers(view, now);
        let at = self.at(&offers, view, now);
        let of = |(index, offer): (usize, &Offer)| {
            let (left, right, tone) = match offer {
                Offer::Session(id) => {
                    let session = &programme.sessions[id];
                    let age =
                        programme.setup.show(&session.show).and_then(|show| show.age).map(|age| format!(" {age}+"));
                    let tick = match &self.page {
                        BoxOfficePage::Season(_, chosen) => {
                            format!("{} {} ", if chosen.contains(id) { "●" } else { "○" }, session.series)
                        }
                        _ => String::new(),
                    };
                    let left = format!(
                        "{tick}{}  {}{}",
                        self.figures.day_and_time(session.starts),
                        session.show,
                        age.unwrap_or_default()
                    );
                    // Counting seats is left to the rows that can be in sight.
                    let free = if index.abs_diff(at) < 100 { view.free(*id) } else { 0 };
                    (
                        left,
                        format!("{} {free:>6}", programme.hall_name(session.hall)),
                        if free == 0 { Tone::Bad } else { Tone::Plain },
                    )
                }
                Offer::Season(name) => {
                    let price = programme.setup.season(name).map(|season| season.price).unwrap_or_default();
                    (format!("{}  {name}", l10n.tr("season")), self.money(price), Tone::Plain)
                }
                Offer::Pass(name) => {
                    let price = programme.setup.pass(name).map(|pass| pass.price).unwrap_or_default();
                    (format!("{}  {name}", l10n.tr("pass")), self.money(price), Tone::Plain)
                }
            };
            PaneRow { left, right, tone, is_selected: index == at }
        };
        let mut rows: Vec<PaneRow> = offers.iter().enumerate().map(of).collect();
        rows.extend((rows.is_empty() && self.entry.is_empty()).then(|| row(l10n.tr("no-sessions"), String::new())));
        let title = match &self.page {
            BoxOfficePage::Season(name, _) => {
                let needs = programme.setup.season(name).map(|season| season.sessions.join(", "));
                format!("{name}: {}", needs.unwrap_or_default())
            }
            _ => l10n.tr("sessions"),
        };
        Pane { title: heading(title, l10n.tr("free")), rows, foot: Vec::new() }
    }

    fn hall(&self, view: &ReplicaView, hall: &HallView) -> Overlay {
        let l10n = self.localizer();
        let plan = &hall.plan;
        let is_priced: Vec<bool> =
            (0..plan.zones.len() as u8).map(|zone| !hall.tariffs(view, zone).is_empty()).collect();
        let seat = |(column, seat): &(usize, SeatNo)| {
            let zone = hall.zone_of(*seat);
            let (sign, zone) = match view.state(hall.session, *seat) {
                _ if hall.chosen.iter().any(|(chosen, _)| chosen == seat) => ('●', None),
                Some(SeatState::Free) if is_priced[usize::from(zone)] => ('○', Some(zone)),
                Some(SeatState::Sold) => ('×', None),
                Some(SeatState::Held | SeatState::Paying) => ('~', None),
                Some(SeatState::Reserved) => ('R', None),
                _ => ('·', None),
            };
            SeatShown { column: *column, sign, zone }
        };
        // Blocks side by side may have different rows: the label is that of the seat nearest to the cursor.
        let cursor_column = hall.under_cursor().map_or(0, |(column, _)| column);
        let cursor = (hall.cursor.line, cursor_column);
        let line = |line: &Vec<(usize, SeatNo)>| {
            let nearest = line.iter().min_by_key(|(column, _)| column.abs_diff(cursor_column));
            (
                nearest.map(|(_, seat)| plan.seats[*seat as usize].row.clone()).unwrap_or_default(),
                line.iter().map(seat).collect(),
            )
        };
        let lines = hall.lines.iter().map(line).collect();

        let foot = self.hall_foot(view, hall);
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

    /// Describes the seat under the cursor, and the chosen seats with their total.
    fn hall_foot(&self, view: &ReplicaView, hall: &HallView) -> Vec<PaneRow> {
        let l10n = self.localizer();
        let plan = &hall.plan;
        let price = |seat: SeatNo, tariff: Option<&String>| {
            hall.tariffs(view, hall.zone_of(seat))
                .into_iter()
                .find(|price| tariff.is_none_or(|tariff| price.tariff == *tariff))
        };
        let here = hall.under_cursor().map(|(_, seat)| {
            let tariff = hall.chosen.iter().find(|(chosen, _)| *chosen == seat).map(|(_, tariff)| tariff);
            let price = price(seat, tariff).filter(|_| hall.season.is_none());
            let price =
                price.map(|price| format!("  {} {}", price.tariff, self.money(price.price))).unwrap_or_default();
            format!("{}  {}{price}", plan.name_of(seat), plan.zones[usize::from(hall.zone_of(seat))].name)
        });
        let zone = hall
            .zone
            .map(|zone| l10n.tr_with("best-in", [("name", plan.zones[usize::from(zone)].name.as_str().into())]));

        let mut tariffs: BTreeMap<&str, usize> = BTreeMap::new();
        for (_, tariff) in &hall.chosen {
            let name = hall.season.as_ref().map_or(tariff, |season| &season.name);
            *tariffs.entry(name).or_default() += 1;
        }
        let tariffs: Vec<String> = tariffs.iter().map(|(tariff, count)| format!("{count} × {tariff}")).collect();
        let mut names: Vec<String> = hall.chosen.iter().map(|(seat, _)| plan.name_of(*seat)).collect();
        names.dedup();
        let season = hall.season.as_ref().and_then(|choice| view.programme.setup.season(&choice.name));
        let total = hall.chosen.iter().filter_map(|(seat, tariff)| {
            season.map(|season| season.price).or_else(|| Some(price(*seat, Some(tariff))?.price))
        });
        let choice =
            if names.is_empty() { String::new() } else { format!("{}: {}", tariffs.join(", "), names.join(", ")) };

        vec![row(here.unwrap_or_default(), zone.unwrap_or_default()), heading(choice, self.money(total.sum()))]
    }

    fn dialog(&self, dialog: &BoxOfficeDialog) -> model::Dialog {
        let l10n = self.localizer();
        let of_tickets = crate::localizer(self.language).with_formats(self.figures.formats());
        let pair = |(left, right)| DialogRow::Pair { left, right };
        let choice = |(number, (left, right)): (u32, (String, String))| DialogRow::Choice {
            key: number.to_string(),
            left,
            right,
            chosen: false,
        };
        let (title, rows, foot) = match dialog {
            BoxOfficeDialog::Help => (
                l10n.tr("key-help"),
                HELP.iter().map(|(key, text)| pair(((*key).to_owned(), l10n.tr(text)))).collect(),
                "foot-close",
            ),
            BoxOfficeDialog::Ticket(found) => {
                let acts = ["do-refund", "do-reprint", "do-excuse"].map(|key| (l10n.tr(key), String::new()));
                let facts = found
                    .rows(&of_tickets)
                    .into_iter()
                    .map(|(left, right)| DialogRow::Text(format!("{left}: {right}")));
                (
                    l10n.tr("ticket"),
                    facts.chain([DialogRow::Blank]).chain((1..).zip(acts).map(choice)).collect(),
                    "foot-choose",
                )
            }
            BoxOfficeDialog::Bookings(found) => {
                let rows = found.iter().map(|booking| {
                    let first = booking.tickets.first().map(|ticket| ticket.line_name(self.figures.formats()));
                    let first = first.unwrap_or_default();
                    let total = self.money(booking.tickets.iter().map(|ticket| ticket.price).sum());
                    (format!("{} {}: {} × {first}", booking.number, booking.name, booking.tickets.len()), total)
                });
                (l10n.tr("bookings"), (1..).zip(rows).map(choice).collect(), "foot-choose")
            }
            BoxOfficeDialog::Name => {
                let field =
                    DialogRow::Field { label: l10n.tr("name"), value: self.entry.as_str().to_owned(), at: true };
                (l10n.tr("key-reserve"), vec![field], "foot-ask")
            }
        };
        model::Dialog::new(title, rows, l10n.tr(foot), DIALOG_WIDTH)
    }
}
