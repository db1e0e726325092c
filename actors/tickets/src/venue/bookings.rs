//! Reservations: seats that are kept under a name, at today's price, until they are paid for at a till.

use std::collections::BTreeSet;

use chrono::NaiveDateTime;
use domain::item::search_form;
use domain::validation::is_plain;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::Venue;
use super::recovery::VenueChange;
use crate::VenueTime;
use crate::best::best;
use crate::plan::{NAME_CHARS_MAX, PriceZone, SeatNo};
use crate::programme::SessionId;
use crate::seats::{BookingNo, SeatMark, SeatSlot};
use crate::setup::TicketPrice;
use crate::ticket::{SeatPricing, TICKETS_MAX, Ticket, check_bundles};
use crate::ticket_error::{TicketError, ensure};

/// In one order of the public page.
pub const PUBLIC_SEATS_MAX: usize = 10;
const FOUND_MAX: usize = 9;
/// So that the first ones are not taken for a count of seats or a row.
pub(super) const NUMBERS_FROM: BookingNo = 1_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BookingChannel {
    #[default]
    Till,
    Public,
    /// It reserves from its own quota only.
    Agent(String),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(inline, extend("required" = ["id", "session"]))]
pub struct BookingRequest {
    /// Chosen by the customer's side. The same wish again is the same booking, and the id is the right to cancel it.
    pub id: Uuid,
    pub session: SessionId,
    /// Each is a pair of a seat and its tariff. If there are none, the best `count` seats are taken.
    pub seats: Vec<(SeatNo, String)>,
    pub count: usize,
    /// For the best seats. Empty: any zone, and its first tariff.
    pub zone: String,
    pub tariff: String,
    pub name: String,
    /// The address from which it came to the public page.
    #[serde(skip)]
    pub visitor: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Booking {
    pub number: BookingNo,
    pub id: Uuid,
    pub name: String,
    pub channel: BookingChannel,
    pub until: NaiveDateTime,
    /// Those that are not sold yet.
    pub tickets: Vec<Ticket>,
    /// A digest of [`BookingRequest::visitor`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visitor: Option<u64>,
}

impl Venue {
    pub fn book(
        &mut self,
        wish: BookingRequest,
        channel: BookingChannel,
        now: VenueTime,
    ) -> Result<Booking, TicketError> {
        if let Ok(booking) = self.booking(wish.id) {
            return Ok(booking);
        }
        ensure(!self.ended.contains_key(&wish.id), TicketError::NoBooking)?;
        ensure(is_plain(&wish.name, NAME_CHARS_MAX), TicketError::BadName(NAME_CHARS_MAX as u32))?;
        let session = self.programme.on_sale(wish.session, now)?;
        let plan = self.session(wish.session)?.1;
        self.require_reports()?;
        let visitor = wish.visitor.as_ref().filter(|_| channel == BookingChannel::Public).map(crate::digest);
        let until =
            if visitor.is_some() { self.setup.collected_by(session, now) } else { self.setup.released(session) };
        ensure(now.naive_local() < until, TicketError::NotOnSale)?;
        let count = if wish.seats.is_empty() { wish.count } else { wish.seats.len() };
        let most = if channel == BookingChannel::Public { PUBLIC_SEATS_MAX } else { TICKETS_MAX };
        ensure((1..=most).contains(&count), TicketError::SeatCount(most as u32))?;
        if channel == BookingChannel::Public {
            let public = self
                .bookings
                .values()
                .filter(|booking| booking.channel == BookingChannel::Public)
                .flat_map(|booking| &booking.tickets);
            let reserved = public.filter(|ticket| ticket.grant.session == wish.session).count();
            ensure(
                (reserved + count) * 100 <= plan.capacity() * self.setup.public_percent as usize,
                TicketError::QuotaUsed,
            )?;
            let held = self
                .bookings
                .values()
                .filter(|booking| visitor.is_some() && booking.visitor == visitor)
                .map(|booking| booking.tickets.len());
            let limit = self.setup.visitor_seats;
            ensure(limit == 0 || held.sum::<usize>() + count <= limit as usize, TicketError::VisitorLimit(limit))?;
        }
        let open = SeatSlot { mark: quota_of(&channel), taker: None };
        let is_wanted = |PriceZone { name: zone, .. }: &PriceZone| {
            let has_tariff = |it: &&TicketPrice| wish.tariff.is_empty() || it.tariff == wish.tariff;
            (wish.zone.is_empty() || wish.zone == *zone)
                && self.setup.tariffs(&session.scale, zone).iter().any(has_tariff)
        };
        let mut seats = wish.seats.clone();
        if seats.is_empty() {
            let wanted: Vec<bool> = plan.zones.iter().map(is_wanted).collect();
            let found = best(
                plan,
                count,
                |seat| self.slot((wish.session, seat)) == open,
                |seat| wanted[usize::from(seat.zone)],
            );
            seats = found
                .ok_or(TicketError::NoneTogether(count as u32))?
                .seats
                .into_iter()
                .map(|it| (it, wish.tariff.clone()))
                .collect();
        }
        let pricing =
            SeatPricing { programme: &self.programme, plan: &|_| Some(plan), party: crate::digest(&wish.id), now };
        let mut tickets = Vec::new();
        let mut seen = BTreeSet::new();
        for (seat, tariff) in &seats {
            self.check_seat((wish.session, *seat), |slot| slot == open && seen.insert(*seat))?;
            tickets.push(pricing.seat((wish.session, *seat), tariff)?);
        }
        check_bundles(&tickets)?;

        self.counters.booking = self.counters.booking.max(NUMBERS_FROM) + 1;
        let booking =
            Booking { number: self.counters.booking, id: wish.id, name: wish.name, channel, until, tickets, visitor };
        self.put_booking(booking.clone(), now);
        Ok(booking)
    }

    pub(super) fn put_booking(&mut self, booking: Booking, now: VenueTime) {
        for seat in booking.tickets.iter().filter_map(Ticket::place) {
            self.put(
                seat,
                SeatSlot { mark: Some(SeatMark::Reserved(booking.number)), ..self.slot(seat) },
                &booking.number.to_string(),
                now,
            );
        }
        self.note(VenueChange::Booked(booking.clone()));
        self.bookings.insert(booking.number, booking);
    }

    /// The reservations from the public page, of one session or of all.
    fn public_bookings(&self, session: Option<SessionId>) -> Vec<Uuid> {
        let is_meant =
            |it: &&Booking| it.tickets.iter().any(|ticket| session.is_none_or(|id| ticket.grant.session == id));
        self.bookings
            .values()
            .filter(|booking| booking.channel == BookingChannel::Public)
            .filter(is_meant)
            .map(|booking| booking.id)
            .collect()
    }

    pub fn cancel_public_bookings(
        &mut self,
        session: Option<SessionId>,
        by: &str,
        now: VenueTime,
    ) -> Result<(), TicketError> {
        self.public_bookings(session).into_iter().try_for_each(|id| self.cancel_booking(id, by, now))
    }

    pub fn booking(&self, id: Uuid) -> Result<Booking, TicketError> {
        self.bookings.values().find(|booking| booking.id == id).cloned().ok_or(TicketError::NoBooking)
    }

    pub fn bookings_of(&self, session: SessionId) -> Vec<Booking> {
        let is_of = |booking: &&Booking| booking.tickets.iter().any(|ticket| ticket.grant.session == session);
        self.bookings.values().filter(is_of).cloned().collect()
    }

    /// By number, or by a part of the name.
    pub(super) fn find_bookings(&self, text: &str) -> Vec<Booking> {
        if let Some(booking) = text.parse().ok().and_then(|number| self.bookings.get(&number)) {
            return vec![booking.clone()];
        }
        let text = search_form(text);
        crate::wire::fitting(
            self.bookings.values().filter(|booking| search_form(&booking.name).contains(&text)).take(FOUND_MAX),
        )
    }

    /// An agent's seats go back to its quota.
    pub fn cancel_booking(&mut self, id: Uuid, by: &str, now: VenueTime) -> Result<(), TicketError> {
        let Booking { number, channel, tickets, until, .. } = self.booking(id)?;
        for seat in tickets.iter().filter_map(Ticket::place) {
            let mark = quota_of(&channel).filter(|_| now.naive_local() < until);
            self.put(seat, SeatSlot { mark, ..self.slot(seat) }, by, now);
        }
        self.bookings.remove(number);
        self.note(VenueChange::BookingCancelled(id));
        self.ended.insert(id, now.timestamp_millis());
        Ok(())
    }

    /// Takes the seats that no longer have this mark out of their booking.
    pub(super) fn prune_booking(&mut self, mark: &SeatMark, now: VenueTime) {
        let SeatMark::Reserved(number) = mark else { return };
        let Some(booking) = self.bookings.get_mut(*number) else { return };
        let is_marked = |seat| self.seats.get(&seat).is_some_and(|slot| slot.mark.as_ref() == Some(mark));
        booking.tickets.retain(|ticket| ticket.place().is_some_and(is_marked));
        if booking.tickets.is_empty() {
            self.ended.insert(booking.id, now.timestamp_millis());
            self.bookings.remove(*number);
        }
    }

    /// Ends reservations and quotas whose sessions are about to start.
    pub(super) fn expire_bookings(&mut self, now: VenueTime) {
        let over = self.bookings.values().filter(|booking| booking.until <= now.naive_local());
        for id in Vec::from_iter(over.map(|booking| booking.id)) {
            self.cancel_booking(id, "", now).ok();
        }
        let sessions =
            self.programme.sessions.iter().filter(|(_, session)| self.setup.released(session) <= now.naive_local());
        let quotas =
            sessions.flat_map(|(id, _)| self.slots(*id)).filter(|(_, it)| matches!(it.mark, Some(SeatMark::Quota(_))));
        for (seat, taker) in Vec::from_iter(quotas.map(|(seat, slot)| (*seat, slot.taker))) {
            self.put(seat, SeatSlot { mark: None, taker }, "", now);
        }
    }

    /// The seats of a session that a channel may reserve.
    pub fn open_to(&self, session: SessionId, channel: &BookingChannel) -> Result<Vec<SeatNo>, TicketError> {
        let plan = self.session(session)?.1;
        let open = SeatSlot { mark: quota_of(channel), taker: None };
        let seats = 0..plan.seats.len() as SeatNo;
        Ok(seats.filter(|seat| plan.seat(*seat).is_some() && self.slot((session, *seat)) == open).collect())
    }
}

fn quota_of(channel: &BookingChannel) -> Option<SeatMark> {
    if let BookingChannel::Agent(name) = channel { Some(SeatMark::Quota(name.clone())) } else { None }
}
