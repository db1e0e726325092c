//! The box office's screen: sessions, a hall, a ticket that is shown at the window; at a gate, the usher's answer. It
//! stands in front of the cashier's screen, which has the receipt, the payment and the supervisors' approvals.
//!
//! Pure, like the cashier's: [`BoxOffice::press`] and [`BoxOffice::on_job_done`] take the current view and ask for at most one
//! [`BoxOfficeEffect`]. It knows only what is selected and half typed.

mod gate;
mod hall;
mod jobs;
mod model;
mod session;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use tui::entry::InputLine;
use tui::formats::ScreenFormats;
use tui::key::{KeyCode, KeyEvent, KeyEventKind};
use tui::model::{MessageKind, ScreenMessage};
use tui::navigation::{by_digit, moved};
use web::texts::{Language, Localizer, Texts};

use crate::VenueTime;
use crate::admission::{GateLight, GateVerdict};
use crate::ids::{SessionId, TicketId};
use crate::setup::Season;
use crate::ticket::TicketOrder;
use crate::ticket_error::TicketError;
use crate::ticket_replica::{PendingPrint, ReplicaView};
use crate::venue::bookings::Booking;
use crate::venue::sales::FoundTicket;
use crate::wire::BookingRequest;
use hall::{HallView, SeasonChoice};

pub use jobs::PrintTrigger;
pub use session::plugin;

// A ticket's dialog lists its choices in this order.
const REFUND_CHOICE: usize = 0;
const REPRINT_CHOICE: usize = 1;
const EXCUSE_CHOICE: usize = 2;

static TEXTS: LazyLock<Texts> = web::locales!("box_office.ftl");

/// Work for the till's [handle](crate::office::BoxOfficeHandle). Its result goes to [`BoxOffice::on_job_done`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BoxOfficeJob {
    Watch(Option<SessionId>),
    /// A ticket, by its code or number.
    Find(String),
    Bookings(String),
    Book(BookingRequest),
    /// `None`: the tickets of the last sale.
    Reprint(Option<Box<PendingPrint>>),
    /// The text is the ticket's code.
    Excuse(TicketId, String),
    Scan {
        code: String,
        is_exit: bool,
        is_waved: bool,
    },
}

#[derive(Clone, Debug)]
pub enum JobOutcome {
    Nothing,
    Found(Box<FoundTicket>),
    Bookings(Vec<Booking>),
    Booked(Box<Booking>),
    Reprinted(usize),
    Judged(GateVerdict),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BoxOfficeEffect {
    /// The order goes into the receipt.
    Add(TicketOrder),
    Run(BoxOfficeJob),
    /// Open the cashier's return of this ticket's sale.
    Refund(Box<FoundTicket>),
    /// The key is one of the cashier's screen.
    Pass(KeyEvent),
    Bell,
}

/// A row of the first list.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Offer {
    Session(SessionId),
    Season(String),
    Pass(String),
}

#[derive(Clone, Debug, Default)]
enum BoxOfficePage {
    #[default]
    Offers,
    /// The sessions of a season are chosen.
    Season(String, BTreeSet<SessionId>),
    Hall(Box<HallView>),
}

#[derive(Clone, Debug)]
enum BoxOfficeDialog {
    Help,
    Ticket(Box<FoundTicket>),
    Bookings(Vec<Booking>),
    /// The name for a reservation of the chosen seats.
    Name,
}

#[derive(Clone, Debug)]
pub struct BoxOffice {
    language: Language,
    /// It writes sums, dates and times as the till's country does.
    figures: ScreenFormats,
    page: BoxOfficePage,
    entry: InputLine,
    /// The selection is kept by its content, since sessions come and go.
    selected: Option<Offer>,
    dialog: Option<BoxOfficeDialog>,
    message: Option<ScreenMessage>,
    /// A gate lets guests out instead of in.
    is_exit: bool,
    last_scan: Option<JudgedScan>,
}

#[derive(Clone, Debug)]
struct JudgedScan {
    code: String,
    verdict: GateVerdict,
    judged_at: VenueTime,
}

impl BoxOffice {
    pub fn new(language: Language) -> BoxOffice {
        let page = BoxOfficePage::Offers;
        let entry = InputLine::default();
        BoxOffice {
            language,
            figures: ScreenFormats::new(language),
            page,
            entry,
            selected: None,
            dialog: None,
            message: None,
            is_exit: false,
            last_scan: None,
        }
    }

    pub fn localizer(&self) -> Localizer {
        Localizer::new(&TEXTS, self.language)
    }

    pub fn refuse(&mut self, text: String) -> Option<BoxOfficeEffect> {
        self.message = Some(ScreenMessage { kind: MessageKind::Refusal, text, way_out: String::new() });
        Some(BoxOfficeEffect::Bell)
    }

    fn show_error(&mut self, refusal: &TicketError) -> Option<BoxOfficeEffect> {
        self.refuse(refusal.message(&crate::localizer(self.language)))
    }

    fn show_notice(&mut self, text: String) -> Option<BoxOfficeEffect> {
        self.message = Some(ScreenMessage { kind: MessageKind::Notice, text, way_out: String::new() });
        None
    }

    pub fn is_asking(&self) -> bool {
        self.dialog.is_some()
    }

    /// The chosen seats are in the receipt. The session stays selected for the next customer.
    pub fn added(&mut self) -> Option<BoxOfficeEffect> {
        self.page = BoxOfficePage::Offers;
        self.dialog = None;
        self.entry.clear();
        Some(BoxOfficeEffect::Run(BoxOfficeJob::Watch(None)))
    }

    /// Returns what is on sale and fits the typed words.
    fn offers(&self, view: &ReplicaView, now: VenueTime) -> Vec<Offer> {
        let programme = &view.programme;
        let typed = self.entry.as_str().to_lowercase();
        let fits = |text: String| typed.split_whitespace().all(|word| text.to_lowercase().contains(word));

        let mut offers = Vec::new();
        for (id, session) in programme.sessions_on_sale(now) {
            let is_offered = if let BoxOfficePage::Season(name, _) = &self.page {
                let groups = programme.setup.season(name).map(Season::groups).unwrap_or_default();
                groups.iter().any(|(series, _)| *series == session.series)
            } else {
                let starts = self.figures.day_and_time(session.starts);
                fits(format!("{starts} {} {}", session.show, programme.hall_name(session.hall)))
            };
            if is_offered {
                offers.push(Offer::Session(id));
            }
        }

        if matches!(self.page, BoxOfficePage::Offers) {
            for season in &programme.setup.seasons {
                if fits(format!("{} {}", self.localizer().tr("season"), season.name)) {
                    offers.push(Offer::Season(season.name.clone()));
                }
            }
            for pass in &programme.setup.passes {
                if fits(format!("{} {}", self.localizer().tr("pass"), pass.name)) {
                    offers.push(Offer::Pass(pass.name.clone()));
                }
            }
        }
        offers
    }

    /// Without a selection, the cursor is on the first session that has not begun.
    fn selected_index(&self, offers: &[Offer], view: &ReplicaView, now: VenueTime) -> usize {
        let is_next = |offer: &Offer| match offer {
            Offer::Session(id) => view.programme.sessions[id].starts > now.naive_local(),
            Offer::Season(_) | Offer::Pass(_) => false,
        };
        let selected = offers.iter().position(|offer| Some(offer) == self.selected.as_ref());
        selected.or_else(|| offers.iter().position(is_next)).unwrap_or(0)
    }

    pub fn press(&mut self, view: &ReplicaView, now: VenueTime, key: KeyEvent) -> Option<BoxOfficeEffect> {
        let is_bounce = key.kind == KeyEventKind::Repeat && matches!(key.code, KeyCode::Enter | KeyCode::F(_));
        if key.kind == KeyEventKind::Release || is_bounce {
            return None;
        }
        if self.message.take().is_some_and(|message| message.kind == MessageKind::Refusal) && key.code == KeyCode::Esc {
            return None;
        }
        if key.is_control || key.code == KeyCode::F(9) {
            return Some(BoxOfficeEffect::Pass(key));
        }

        match (self.dialog.take(), key.code) {
            (Some(dialog), code) => return self.key_in_dialog(dialog, code),
            (None, KeyCode::F(1)) => self.dialog = Some(BoxOfficeDialog::Help),
            (None, KeyCode::Esc) if !self.entry.is_empty() => self.entry.clear(),
            (None, KeyCode::Esc) => return self.added(),
            (None, code) if matches!(self.page, BoxOfficePage::Hall(_)) => return self.key_in_hall(view, code),
            (None, code) => return self.key_in_list(view, now, code),
        }
        None
    }

    fn edit(&mut self, code: KeyCode) -> Option<BoxOfficeEffect> {
        match code {
            KeyCode::Backspace => self.entry.erase(),
            KeyCode::Char(c) if !self.entry.push(c) => return Some(BoxOfficeEffect::Bell),
            _ => {}
        }
        None
    }

    fn key_in_list(&mut self, view: &ReplicaView, now: VenueTime, code: KeyCode) -> Option<BoxOfficeEffect> {
        let offers = self.offers(view, now);
        let at = self.selected_index(&offers, view, now);

        match (code, &mut self.page) {
            (KeyCode::Char(' '), BoxOfficePage::Season(_, chosen)) => {
                if let Some(Offer::Session(id)) = offers.get(at)
                    && !chosen.remove(id)
                {
                    chosen.insert(*id);
                }
                None
            }
            (KeyCode::Enter, BoxOfficePage::Season(name, chosen)) => {
                let first = *chosen.first()?;
                let season = SeasonChoice { name: name.clone(), sessions: chosen.iter().copied().collect() };
                self.open_hall(view, first, Some(season))
            }
            (KeyCode::Enter, _) => self.submit_entry(view, now, offers.get(at)),
            (KeyCode::F(7), _) => Some(BoxOfficeEffect::Run(BoxOfficeJob::Reprint(None))),
            (KeyCode::F(6), _) => {
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Bookings(self.entry.take().trim().to_owned())))
            }
            (code, page) => match moved(at, offers.len(), code) {
                Some(to) => {
                    self.selected = offers.get(to).cloned();
                    None
                }
                None if matches!(page, BoxOfficePage::Offers) => self.edit(code),
                None => None,
            },
        }
    }

    /// Looks up the typed number of a booking or a ticket, or else opens the selected offer.
    fn submit_entry(
        &mut self,
        view: &ReplicaView,
        now: VenueTime,
        selected: Option<&Offer>,
    ) -> Option<BoxOfficeEffect> {
        let typed = self.entry.as_str().trim();
        if selected.is_none() && is_number(typed) {
            return Some(BoxOfficeEffect::Run(BoxOfficeJob::Bookings(self.entry.take())));
        }
        if is_ticket_number(typed) {
            return Some(BoxOfficeEffect::Run(BoxOfficeJob::Find(self.entry.take())));
        }

        let offer = selected?;
        self.entry.clear();
        self.selected = Some(offer.clone());
        self.choose(view, now, offer)
    }

    fn choose(&mut self, view: &ReplicaView, now: VenueTime, offer: &Offer) -> Option<BoxOfficeEffect> {
        match offer {
            Offer::Session(id) => self.open_hall(view, *id, None),
            Offer::Pass(name) => Some(BoxOfficeEffect::Add(TicketOrder::Pass(name.clone()))),
            Offer::Season(name) => {
                // The first sessions of each series are proposed.
                let season = view.programme.setup.season(name)?;
                let coming = view.programme.sessions_on_sale(now);
                let mut proposed = BTreeSet::new();
                for (series, count) in season.groups() {
                    let in_series = coming.iter().filter(|(_, session)| session.series == series);
                    proposed.extend(in_series.take(count as usize).map(|(id, _)| *id));
                }
                self.page = BoxOfficePage::Season(name.clone(), proposed);
                None
            }
        }
    }

    fn open_hall(
        &mut self,
        view: &ReplicaView,
        session: SessionId,
        season: Option<SeasonChoice>,
    ) -> Option<BoxOfficeEffect> {
        let Some(plan) = view.plan(session) else { return self.show_error(&TicketError::NeedsServer) };
        self.page = BoxOfficePage::Hall(Box::new(HallView::new(session, plan.clone(), season)));
        Some(BoxOfficeEffect::Run(BoxOfficeJob::Watch(Some(session))))
    }

    fn key_in_hall(&mut self, view: &ReplicaView, code: KeyCode) -> Option<BoxOfficeEffect> {
        let BoxOfficePage::Hall(hall) = &mut self.page else { return None };
        let outcome = match code {
            KeyCode::Char(c) if c.is_ascii_digit() => return self.edit(code),
            KeyCode::Backspace => return self.edit(code),
            KeyCode::Enter if !self.entry.is_empty() => {
                match hall.take_best(view, self.entry.take().parse().unwrap_or(0)) {
                    Ok(true) => return self.show_notice(self.localizer().tr("leaves-one")),
                    taken => taken.map(drop),
                }
            }
            KeyCode::Enter | KeyCode::Char('+') | KeyCode::F(6) if hall.chosen.is_empty() => Err(TicketError::NoSeat),
            KeyCode::Enter | KeyCode::Char('+') => return Some(BoxOfficeEffect::Add(hall.order())),
            KeyCode::F(6) if hall.season.is_none() => {
                self.entry.clear();
                self.dialog = Some(BoxOfficeDialog::Name);
                Ok(())
            }
            code => hall.press(view, code),
        };
        match outcome {
            Ok(()) => None,
            Err(error) => self.show_error(&error),
        }
    }

    fn key_in_dialog(&mut self, dialog: BoxOfficeDialog, code: KeyCode) -> Option<BoxOfficeEffect> {
        match (dialog, by_digit(code), code) {
            (_, _, KeyCode::Esc) | (BoxOfficeDialog::Help, ..) => {
                self.entry.clear();
                None
            }
            (BoxOfficeDialog::Ticket(found), Some(REFUND_CHOICE), _) => Some(BoxOfficeEffect::Refund(found)),
            (BoxOfficeDialog::Ticket(found), Some(REPRINT_CHOICE), _) => {
                let paper = PendingPrint { ticket: found.sold.ticket, issue: found.sold.issue, is_copy: true };
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Reprint(Some(Box::new(paper)))))
            }
            (BoxOfficeDialog::Ticket(found), Some(EXCUSE_CHOICE), _) => {
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Excuse(found.sold.ticket.grant.id, found.sold.issue.code)))
            }
            (BoxOfficeDialog::Bookings(found), Some(at), _) if at < found.len() => {
                Some(BoxOfficeEffect::Add(TicketOrder::Booking(found[at].number)))
            }
            (BoxOfficeDialog::Bookings(found), _, KeyCode::Enter) if found.len() == 1 => {
                Some(BoxOfficeEffect::Add(TicketOrder::Booking(found[0].number)))
            }
            (BoxOfficeDialog::Name, _, KeyCode::Enter) => self.book_chosen_seats(),
            (BoxOfficeDialog::Name, ..) => {
                self.dialog = Some(BoxOfficeDialog::Name);
                self.edit(code)
            }
            (dialog, ..) => {
                self.dialog = Some(dialog);
                None
            }
        }
    }

    fn book_chosen_seats(&mut self) -> Option<BoxOfficeEffect> {
        let BoxOfficePage::Hall(hall) = &self.page else { return None };
        let request = BookingRequest {
            id: uuid::Uuid::from_u128(rand::random()),
            session: hall.session,
            seats: hall.chosen.clone(),
            name: self.entry.take().trim().to_owned(),
            ..BookingRequest::default()
        };
        Some(BoxOfficeEffect::Run(BoxOfficeJob::Book(request)))
    }

    pub fn on_job_done(
        &mut self,
        now: VenueTime,
        job: BoxOfficeJob,
        outcome: Result<JobOutcome, TicketError>,
    ) -> Option<BoxOfficeEffect> {
        match (job, outcome) {
            (_, Err(refusal)) => return self.show_error(&refusal),
            (BoxOfficeJob::Scan { code, .. }, Ok(JobOutcome::Judged(verdict))) => {
                let is_green = verdict.light() == GateLight::Green;
                self.last_scan = Some(JudgedScan { code, verdict, judged_at: now });
                return (!is_green).then_some(BoxOfficeEffect::Bell);
            }
            (_, Ok(JobOutcome::Found(found))) => self.dialog = Some(BoxOfficeDialog::Ticket(found)),
            (_, Ok(JobOutcome::Bookings(found))) if found.is_empty() => {
                return self.show_error(&TicketError::NoBooking);
            }
            (_, Ok(JobOutcome::Bookings(found))) => self.dialog = Some(BoxOfficeDialog::Bookings(found)),
            (_, Ok(JobOutcome::Booked(booking))) => {
                let number = booking.number.to_string();
                let time = self.figures.day_and_time(booking.until);
                self.show_notice(
                    self.localizer().tr_with("booked", [("number", number.into()), ("time", time.into())]),
                );
                return self.added();
            }
            (_, Ok(JobOutcome::Reprinted(count))) => {
                return self.show_notice(self.localizer().tr_with("reprinted", [("count", count.into())]));
            }
            (_, Ok(JobOutcome::Nothing | JobOutcome::Judged(_))) => {}
        }
        None
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// A ticket's number looks like "2-117".
fn is_ticket_number(text: &str) -> bool {
    text.split_once('-').is_some_and(|(till, number)| is_number(till) && is_number(number))
}
