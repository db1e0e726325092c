//! The box office's screen: sessions, a hall, a ticket that is shown at the window; at a gate, the usher's answer. It
//! stands in front of the cashier's screen, which has the receipt, the payment and the supervisors' approvals.
//!
//! Pure, like the cashier's: [`BoxOffice::press`] and [`BoxOffice::done`] take the current view and ask for at most one
//! [`Effect`]. It knows only what is selected and half typed.

mod hall;
mod model;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};
use tickets::Now;
use tickets::admission::{Light, Verdict};
use tickets::counter::{Paper, View};
use tickets::programme::SessionId;
use tickets::refusal::Refusal;
use tickets::ticket::{Order, TicketId};
use tickets::venue::bookings::{Booking, Wish};
use tickets::venue::sales::Found;
use web::texts::{Texts, Words};

use super::entry::Entry;
use super::model::{Message, MessageKind};
use super::screen::{by_digit, moved};
use super::texts::Language;
use hall::Hall;

static TEXTS: LazyLock<Texts> = web::locales!("box_office.ftl");

/// Work for the till's [`Office`](tickets::office::Office). Its result goes to [`BoxOffice::done`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Job {
    Watch(Option<SessionId>),
    /// A ticket, by its code or number.
    Find(String),
    Bookings(String),
    Book(Wish),
    /// `None`: the tickets of the last sale.
    Reprint(Option<Box<Paper>>),
    /// With the ticket's code.
    Excuse(TicketId, String),
    Scan {
        code: String,
        is_exit: bool,
        is_waved: bool,
    },
}

#[derive(Clone, Debug)]
pub enum Done {
    Nothing,
    Found(Box<Found>),
    Bookings(Vec<Booking>),
    Booked(Box<Booking>),
    Reprinted(usize),
    Judged(Verdict),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Into the receipt.
    Add(Order),
    Run(Job),
    /// Open the cashier's return of this ticket's sale.
    Refund(Box<Found>),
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
enum Page {
    #[default]
    Offers,
    /// The sessions of a season are chosen.
    Season(String, BTreeSet<SessionId>),
    Hall(Box<Hall>),
}

#[derive(Clone, Debug)]
enum Dialog {
    Help,
    Ticket(Box<Found>),
    Bookings(Vec<Booking>),
    /// The name for a reservation of the chosen seats.
    Name,
}

#[derive(Clone, Debug)]
pub struct BoxOffice {
    language: Language,
    /// It writes sums, dates and times as the till's country does.
    pub(super) figures: super::texts::Texts,
    page: Page,
    entry: Entry,
    /// In the list of the page. By its content, since sessions come and go.
    selected: Option<Offer>,
    dialog: Option<Dialog>,
    message: Option<Message>,
    /// At a gate.
    is_exit: bool,
    /// The last code, its answer, and when that came.
    verdict: Option<(String, Verdict, Now)>,
}

impl BoxOffice {
    pub fn new(language: Language) -> BoxOffice {
        let (page, entry) = (Page::Offers, Entry::default());
        BoxOffice {
            language,
            figures: super::texts::Texts::new(language),
            page,
            entry,
            selected: None,
            dialog: None,
            message: None,
            is_exit: false,
            verdict: None,
        }
    }

    pub fn words(&self) -> Words {
        Words::new(&TEXTS, self.language)
    }

    pub fn refuse(&mut self, text: String) -> Option<Effect> {
        self.message = Some(Message { kind: MessageKind::Refusal, text, way_out: String::new() });
        Some(Effect::Bell)
    }

    fn refused(&mut self, refusal: &Refusal) -> Option<Effect> {
        self.refuse(refusal.said(&tickets::words(self.language)))
    }

    fn tell(&mut self, text: String) -> Option<Effect> {
        self.message = Some(Message { kind: MessageKind::Notice, text, way_out: String::new() });
        None
    }

    pub fn is_asking(&self) -> bool {
        self.dialog.is_some()
    }

    /// The chosen seats are in the receipt. The session stays selected for the next customer.
    pub fn added(&mut self) -> Option<Effect> {
        (self.page, self.dialog) = (Page::Offers, None);
        self.entry.clear();
        Some(Effect::Run(Job::Watch(None)))
    }

    /// What is on sale and fits the typed words.
    fn offers(&self, view: &View, now: Now) -> Vec<Offer> {
        let (programme, typed) = (&view.programme, self.entry.as_str().to_lowercase());
        let fits = |text: String| typed.split_whitespace().all(|word| text.to_lowercase().contains(word));
        let sessions = programme.coming(now).into_iter().filter(|(_, it)| match &self.page {
            Page::Season(name, _) => {
                let seasons = programme.setup.seasons.iter().filter(|season| season.name == *name);
                seasons.flat_map(|season| season.groups()).any(|(series, _)| series == it.series)
            }
            _ => fits(format!("{} {} {}", self.figures.day_and_time(it.starts), it.show, programme.hall_name(it.hall))),
        });
        let mut offers: Vec<Offer> = sessions.map(|(id, _)| Offer::Session(id)).collect();
        if matches!(self.page, Page::Offers) {
            let seasons =
                programme.setup.seasons.iter().filter(|it| fits(format!("{} {}", self.words().say("season"), it.name)));
            offers.extend(seasons.map(|it| Offer::Season(it.name.clone())));
            let passes =
                programme.setup.passes.iter().filter(|it| fits(format!("{} {}", self.words().say("pass"), it.name)));
            offers.extend(passes.map(|it| Offer::Pass(it.name.clone())));
        }
        offers
    }

    /// Without a selection: the first session that has not begun.
    fn at(&self, offers: &[Offer], view: &View, now: Now) -> usize {
        let is_next =
            |it: &Offer| matches!(it, Offer::Session(id) if view.programme.sessions[id].starts > now.naive_local());
        let selected = offers.iter().position(|offer| Some(offer) == self.selected.as_ref());
        selected.or_else(|| offers.iter().position(is_next)).unwrap_or(0)
    }

    pub fn press(&mut self, view: &View, now: Now, key: KeyEvent) -> Option<Effect> {
        let is_bounce = key.kind == KeyEventKind::Repeat && matches!(key.code, KeyCode::Enter | KeyCode::F(_));
        if key.kind == KeyEventKind::Release || is_bounce {
            return None;
        }
        if self.message.take().is_some_and(|message| message.kind == MessageKind::Refusal) && key.code == KeyCode::Esc {
            return None;
        }
        if key.modifiers.contains(KeyModifiers::CONTROL) || key.code == KeyCode::F(9) {
            return Some(Effect::Pass(key));
        }
        match (self.dialog.take(), key.code) {
            (Some(dialog), code) => return self.key_in_dialog(dialog, code),
            (None, KeyCode::F(1)) => self.dialog = Some(Dialog::Help),
            (None, KeyCode::Esc) if !self.entry.is_empty() => self.entry.clear(),
            (None, KeyCode::Esc) => return self.added(),
            (None, code) if matches!(self.page, Page::Hall(_)) => return self.key_in_hall(view, code),
            (None, code) => return self.key_in_list(view, now, code),
        }
        None
    }

    fn edit(&mut self, code: KeyCode) -> Option<Effect> {
        match code {
            KeyCode::Backspace => self.entry.erase(),
            KeyCode::Char(c) if !self.entry.push(c) => return Some(Effect::Bell),
            _ => {}
        }
        None
    }

    fn key_in_list(&mut self, view: &View, now: Now, code: KeyCode) -> Option<Effect> {
        let (offers, typed) = (self.offers(view, now), self.entry.as_str().trim().to_owned());
        let at = self.at(&offers, view, now);
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|it| it.is_ascii_digit());
        match (code, &mut self.page, offers.get(at)) {
            (KeyCode::Char(' '), Page::Season(_, chosen), Some(Offer::Session(id))) => {
                if !chosen.remove(id) {
                    chosen.insert(*id);
                }
                None
            }
            (KeyCode::Enter, Page::Season(name, chosen), _) => {
                let (first, season) = (*chosen.first()?, (name.clone(), chosen.iter().copied().collect()));
                self.open_hall(view, first, Some(season))
            }
            (KeyCode::F(7), ..) => Some(Effect::Run(Job::Reprint(None))),
            (KeyCode::F(6), ..) => Some(Effect::Run(Job::Bookings(self.entry.take().trim().to_owned()))),
            (KeyCode::Enter, _, None) if is_number(&typed) => Some(Effect::Run(Job::Bookings(self.entry.take()))),
            (KeyCode::Enter, ..)
                if typed.split_once('-').is_some_and(|(till, it)| is_number(till) && is_number(it)) =>
            {
                Some(Effect::Run(Job::Find(self.entry.take())))
            }
            (KeyCode::Enter, _, Some(offer)) => {
                self.entry.clear();
                self.selected = Some(offer.clone());
                self.choose(view, now, offer)
            }
            (code, page, _) => match moved(at, offers.len(), code) {
                Some(to) => {
                    self.selected = offers.get(to).cloned();
                    None
                }
                None if matches!(page, Page::Offers) => self.edit(code),
                None => None,
            },
        }
    }

    fn choose(&mut self, view: &View, now: Now, offer: &Offer) -> Option<Effect> {
        match offer {
            Offer::Session(id) => self.open_hall(view, *id, None),
            Offer::Pass(name) => Some(Effect::Add(Order::Pass(name.clone()))),
            Offer::Season(name) => {
                // The first sessions of each series are proposed.
                let (season, coming) =
                    (view.programme.setup.seasons.iter().find(|it| it.name == *name)?, view.programme.coming(now));
                let first = |(series, count): (&'_ str, u32)| {
                    coming
                        .iter()
                        .filter(|(_, it)| it.series == series)
                        .map(|(id, _)| *id)
                        .take(count as usize)
                        .collect::<Vec<_>>()
                };
                self.page = Page::Season(name.clone(), season.groups().into_iter().flat_map(first).collect());
                None
            }
        }
    }

    fn open_hall(
        &mut self,
        view: &View,
        session: SessionId,
        season: Option<(String, Vec<SessionId>)>,
    ) -> Option<Effect> {
        let Some(plan) = view.plan(session) else { return self.refused(&Refusal::NeedsServer) };
        self.page = Page::Hall(Box::new(Hall::new(session, plan.clone(), season)));
        Some(Effect::Run(Job::Watch(Some(session))))
    }

    fn key_in_hall(&mut self, view: &View, code: KeyCode) -> Option<Effect> {
        let Page::Hall(hall) = &mut self.page else { return None };
        let done = match code {
            KeyCode::Char(c) if c.is_ascii_digit() => return self.edit(code),
            KeyCode::Backspace => return self.edit(code),
            KeyCode::Enter if !self.entry.is_empty() => {
                match hall.take_best(view, self.entry.take().parse().unwrap_or(0)) {
                    Ok(true) => return self.tell(self.words().say("leaves-one")),
                    taken => taken.map(drop),
                }
            }
            KeyCode::Enter | KeyCode::Char('+') | KeyCode::F(6) if hall.chosen.is_empty() => Err(Refusal::NoSeat),
            KeyCode::Enter | KeyCode::Char('+') => return Some(Effect::Add(hall.order())),
            KeyCode::F(6) if hall.season.is_none() => {
                self.entry.clear();
                self.dialog = Some(Dialog::Name);
                Ok(())
            }
            code => hall.press(view, code),
        };
        self.refused(&done.err()?)
    }

    fn key_in_dialog(&mut self, dialog: Dialog, code: KeyCode) -> Option<Effect> {
        match (dialog, by_digit(code), code) {
            (_, _, KeyCode::Esc) | (Dialog::Help, ..) => {
                self.entry.clear();
                None
            }
            (Dialog::Ticket(found), Some(0), _) => Some(Effect::Refund(found)),
            (Dialog::Ticket(found), Some(1), _) => {
                let paper = Paper { ticket: found.sold.ticket, issue: found.sold.issue, is_copy: true };
                Some(Effect::Run(Job::Reprint(Some(Box::new(paper)))))
            }
            (Dialog::Ticket(found), Some(2), _) => {
                Some(Effect::Run(Job::Excuse(found.sold.ticket.grant.id, found.sold.issue.code)))
            }
            (Dialog::Bookings(found), Some(at), _) if at < found.len() => {
                Some(Effect::Add(Order::Booking(found[at].number)))
            }
            (Dialog::Bookings(found), _, KeyCode::Enter) if found.len() == 1 => {
                Some(Effect::Add(Order::Booking(found[0].number)))
            }
            (Dialog::Name, _, KeyCode::Enter) => {
                let Page::Hall(hall) = &self.page else { return None };
                let (id, name) = (uuid::Uuid::from_u128(rand::random()), self.entry.take().trim().to_owned());
                Some(Effect::Run(Job::Book(Wish {
                    visitor: None,
                    id,
                    session: hall.session,
                    seats: hall.chosen.clone(),
                    name,
                    ..Wish::default()
                })))
            }
            (dialog, ..) => {
                let is_typed = matches!(dialog, Dialog::Name);
                self.dialog = Some(dialog);
                if is_typed { self.edit(code) } else { None }
            }
        }
    }

    pub fn scan_at_gate(&mut self, code: String) -> Option<Effect> {
        self.entry.clear();
        self.verdict = None;
        Some(Effect::Run(Job::Scan { code, is_exit: self.is_exit, is_waved: false }))
    }

    pub fn press_at_gate(&mut self, key: KeyEvent) -> Option<Effect> {
        match key.code {
            _ if key.kind != KeyEventKind::Press => {}
            _ if key.modifiers.contains(KeyModifiers::CONTROL) => return Some(Effect::Pass(key)),
            KeyCode::Enter if !self.entry.is_empty() => {
                let code = self.entry.take();
                return self.scan_at_gate(code);
            }
            // Not Enter, which scanners send.
            KeyCode::F(2) => {
                let (code, ..) = self.verdict.take_if(|(_, verdict, _)| verdict.light() == Light::Amber)?;
                return Some(Effect::Run(Job::Scan { code, is_exit: self.is_exit, is_waved: true }));
            }
            KeyCode::F(4) => (self.is_exit, self.verdict) = (!self.is_exit, None),
            KeyCode::Esc => (self.entry, self.verdict) = (Entry::default(), None),
            code => return self.edit(code),
        }
        None
    }

    pub fn done(&mut self, now: Now, job: Job, done: Result<Done, Refusal>) -> Option<Effect> {
        match (job, done) {
            (_, Err(refusal)) => return self.refused(&refusal),
            (Job::Scan { code, .. }, Ok(Done::Judged(verdict))) => {
                let is_green = verdict.light() == Light::Green;
                self.verdict = Some((code, verdict, now));
                return (!is_green).then_some(Effect::Bell);
            }
            (_, Ok(Done::Found(found))) => self.dialog = Some(Dialog::Ticket(found)),
            (_, Ok(Done::Bookings(found))) if found.is_empty() => return self.refused(&Refusal::NoBooking),
            (_, Ok(Done::Bookings(found))) => self.dialog = Some(Dialog::Bookings(found)),
            (_, Ok(Done::Booked(booking))) => {
                let (number, time) = (booking.number.to_string(), self.figures.day_and_time(booking.until));
                self.tell(self.words().with("booked", [("number", number.into()), ("time", time.into())]));
                return self.added();
            }
            (_, Ok(Done::Reprinted(count))) => {
                return self.tell(self.words().with("reprinted", [("count", count.into())]));
            }
            (_, Ok(Done::Nothing | Done::Judged(_))) => {}
        }
        None
    }
}
