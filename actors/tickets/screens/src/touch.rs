//! What a finger can do at the box office and at a gate. Each tap calls what the terminal's keys call.

mod gate_page;
mod hall_page;
mod offers_page;
mod pages;
mod sale_side;

use std::hash::{Hash, Hasher};
use std::mem::discriminant;

use chrono::NaiveDate;
use serde::{Deserialize, Serialize};
use tickets::VenueTime;
use tickets::admission::GateAction;
use tickets::plan::SeatNo;
use tickets::ticket_replica::ReplicaView;
use tui::key::KeyCode;
use tui::tap::ScreenTap;

use super::dialogs::{BoxOfficeDialog, BoxOfficeQuestion};
use super::{AfterSeats, BoxOffice, BoxOfficeEffect, BoxOfficeJob, Offer, UsherRequest, edit, is_ticket_number};

pub(crate) use pages::BoxOfficePages;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum OfferTab {
    Day(NaiveDate),
    /// It has the seasons too.
    Passes,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum BoxOfficeTap {
    /// It closes a sheet, and keeps the chosen seats.
    Tickets,
    /// It gives up the chosen seats, a season or the visit of a pass.
    StartOver,
    Tab(OfferTab),
    AllDays,
    Search,
    CloseSearch,
    /// It looks up the typed ticket or reservation.
    LookUp,
    Offer(Offer),
    SeasonSeats,
    Count {
        tariff: String,
        count: usize,
    },
    KeyCount {
        tariff: String,
    },
    Seat(SeatNo),
    Zone(Option<u8>),
    WholeHall,
    /// It shows the part of the hall around this seat.
    Around(SeatNo),
    /// The chosen seats go into the receipt first.
    GoOn(AfterSeats),
    BookVisit,
    Reserve,
    Bookings,
    FindBooking,
    FindTicket,
    ReprintLast,
    Confirm,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum UsherTap {
    Gate,
    Till,
    Entry,
    Exit,
    KeyNumber,
    CheckNumber,
    WaveThrough,
    AdmitParty,
    Undo,
    FindGuest,
    Confirm,
}

/// `name` is the action's name in a shop's key bindings.
pub(crate) fn cashier_action(name: &str) -> ScreenTap {
    ScreenTap::Action { name: name.to_owned(), argument: String::new() }
}

fn own_tap(tap: impl Serialize) -> ScreenTap {
    ScreenTap::Product(serde_json::json!(tap))
}

/// Returns the business days of the sessions among `offers`, the earliest first.
fn days_of(view: &ReplicaView, offers: &[Offer]) -> Vec<NaiveDate> {
    let mut days = Vec::new();
    for offer in offers {
        if let OfferTab::Day(day) = tab_of(view, offer) {
            days.push(day);
        }
    }
    days.dedup();
    days
}

fn tab_of(view: &ReplicaView, offer: &Offer) -> OfferTab {
    match offer {
        Offer::Session(id) => OfferTab::Day(view.programme.sessions[id].listing_day()),
        Offer::Season(_) | Offer::Pass(_) => OfferTab::Passes,
    }
}

impl BoxOffice {
    /// Hashes all that decides what the buttons mean.
    pub(crate) fn hash_scene(&self, hasher: &mut impl Hasher) {
        discriminant(&self.page).hash(hasher);
        self.hall().map(|hall| (hall.session, hall.planned.hall, hall.planned.starts)).hash(hasher);
        self.tab.hash(hasher);
        self.is_typing.hash(hasher);
        self.dialog.as_ref().map(discriminant).hash(hasher);
        match &self.dialog {
            Some(BoxOfficeDialog::Ticket(found)) => found.sold.ticket.grant.id.hash(hasher),
            Some(BoxOfficeDialog::Question(question, _)) => discriminant(question).hash(hasher),
            Some(BoxOfficeDialog::Found(list)) => list.hash_scene(hasher),
            _ => {}
        }
        self.last_scan.as_ref().map(|scan| (&scan.code, discriminant(&scan.verdict))).hash(hasher);
    }

    fn has_seats_to_sell(&self) -> bool {
        self.visiting.is_none() && self.hall().is_some_and(|hall| !hall.chosen.is_empty())
    }

    pub(crate) fn tap(&mut self, view: &ReplicaView, now: VenueTime, tap: BoxOfficeTap) -> Option<BoxOfficeEffect> {
        self.message = None;
        let dialog = self.dialog.take();
        match tap {
            BoxOfficeTap::Tickets => None,
            BoxOfficeTap::StartOver => self.added(),
            BoxOfficeTap::Tab(tab) => {
                self.tab = Some(tab);
                self.show_offers()
            }
            BoxOfficeTap::AllDays => self.show_dialog(BoxOfficeDialog::Days(days_of(view, &self.offers(view, now)))),
            BoxOfficeTap::Search => {
                let effect = if self.hall().is_some() { self.show_offers() } else { None };
                self.is_typing = true;
                effect
            }
            BoxOfficeTap::CloseSearch => self.show_offers(),
            BoxOfficeTap::LookUp => {
                let text = self.entry.take().trim().to_owned();
                self.is_typing = false;
                let job = if is_ticket_number(&text) { BoxOfficeJob::Find(text) } else { BoxOfficeJob::Guests(text) };
                Some(BoxOfficeEffect::Run(job))
            }
            BoxOfficeTap::Offer(Offer::Session(id)) if self.hall().is_some_and(|hall| hall.session == id) => None,
            BoxOfficeTap::Offer(offer) => self.choose(view, now, &offer),
            BoxOfficeTap::SeasonSeats => self.open_season_hall(view),
            BoxOfficeTap::Count { tariff, count } => self.change_hall(|hall| hall.set_count(view, &tariff, count)),
            BoxOfficeTap::KeyCount { tariff } => self.ask(BoxOfficeQuestion::Count { tariff }),
            BoxOfficeTap::Seat(seat) => self.change_hall(|hall| hall.tap_seat(view, seat)),
            BoxOfficeTap::Zone(zone) => self.change_hall(|hall| hall.choose_zone(view, zone)),
            BoxOfficeTap::WholeHall => self.show_dialog(BoxOfficeDialog::WholeHall),
            BoxOfficeTap::Around(seat) => self.change_hall(|hall| {
                hall.move_to_seat(seat);
                Ok(())
            }),
            BoxOfficeTap::GoOn(next) if self.has_seats_to_sell() => self.take_chosen_seats(next),
            BoxOfficeTap::GoOn(next) => Some(BoxOfficeEffect::GoOn(next)),
            BoxOfficeTap::BookVisit => self.take_chosen_seats(AfterSeats::Tickets),
            BoxOfficeTap::Reserve => self.ask_booking_name(),
            BoxOfficeTap::Bookings => Some(BoxOfficeEffect::Run(BoxOfficeJob::Bookings(String::new()))),
            BoxOfficeTap::FindBooking => self.ask(BoxOfficeQuestion::GuestSearch),
            BoxOfficeTap::FindTicket => self.ask(BoxOfficeQuestion::TicketNumber),
            BoxOfficeTap::ReprintLast => Some(BoxOfficeEffect::Run(BoxOfficeJob::Reprint(None))),
            BoxOfficeTap::Confirm => self.key_in_dialog(view, now, dialog?, KeyCode::Enter),
        }
    }

    /// Takes a tap on one of the host's keyboards or lists.
    pub(crate) fn tap_on_sheet(
        &mut self,
        view: &ReplicaView,
        now: VenueTime,
        tap: &ScreenTap,
    ) -> Option<BoxOfficeEffect> {
        self.message = None;
        let line = match &mut self.dialog {
            Some(BoxOfficeDialog::Question(_, line)) => line,
            _ => &mut self.entry,
        };
        match tap {
            ScreenTap::Type(text) => edit(line, KeyCode::Char(text.chars().next()?)),
            ScreenTap::Erase => edit(line, KeyCode::Backspace),
            ScreenTap::Row(row) => {
                let dialog = self.dialog.take()?;
                self.choose_row(view, now, dialog, *row)
            }
            _ => None,
        }
    }

    pub(crate) fn tap_at_gate(&mut self, view: &ReplicaView, now: VenueTime, tap: UsherTap) -> Option<BoxOfficeEffect> {
        match tap {
            UsherTap::FindGuest => {
                self.clear_gate();
                return self.ask(BoxOfficeQuestion::GuestAtGate);
            }
            UsherTap::Confirm => {
                let dialog = self.dialog.take()?;
                return self.key_in_dialog(view, now, dialog, KeyCode::Enter);
            }
            UsherTap::CheckNumber => return self.press_at_gate(KeyCode::Enter.into()),
            UsherTap::WaveThrough => return self.follow_scan(UsherRequest::WaveThrough { is_exit: self.is_exit }),
            UsherTap::AdmitParty => return self.follow_scan(UsherRequest::Act(GateAction::AdmitParty)),
            UsherTap::Undo => return self.follow_scan(UsherRequest::Act(GateAction::Undo)),
            UsherTap::Entry => self.is_exit = false,
            UsherTap::Exit => self.is_exit = true,
            UsherTap::Gate | UsherTap::Till | UsherTap::KeyNumber => {}
        }
        self.clear_gate();
        self.is_typing = tap == UsherTap::KeyNumber;
        None
    }
}
