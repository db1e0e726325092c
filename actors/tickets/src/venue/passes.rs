//! The visits of passes. A visit takes a seat, ahead at the box office or else at the gate, and credits its show.

mod visit_table;

use chrono::{NaiveDate, NaiveDateTime};
use domain::money::Money;
use domain::validation::is_plain;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::Venue;
use super::recovery::VenueChange;
use super::sales::{BookedVisit, SoldTicket};
use crate::VenueTime;
use crate::admission::{GateScan, GateVerdict};
use crate::best::best;
use crate::code::{ALL_HALLS, TicketGrant};
use crate::ids::{SessionId, TicketId};
use crate::plan::{NAME_CHARS_MAX, PriceZone, SeatNo};
use crate::seats::{SeatHolder, SeatRef, SeatSlot};
use crate::setup::{Gate, UNLIMITED_VISITS};
use crate::ticket_error::{TicketError, ensure};
use visit_table::VisitKey;
pub(super) use visit_table::VisitTable;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PassVisit {
    pub(super) pass: TicketId,
    /// It is `None` until the holder comes.
    pub(super) entry: Option<VisitEntry>,
    /// The seat was taken ahead, and so outlasts a scan that is undone.
    is_booked: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct VisitEntry {
    scan: Uuid,
    at: NaiveDateTime,
    credit: Money,
}

/// The credits of all the visits of a pass add up to what was paid for it.
fn visit_credit(SoldTicket { ticket, issue, .. }: &SoldTicket, earlier_visits: usize) -> Money {
    let visits = i64::from(ticket.grant.visits);
    let credited_after = |count: usize| Money::from_minor(issue.paid.minor() * visits.min(count as i64) / visits);
    match ticket.terms.pass.visit_value {
        Some(value) => value,
        None if ticket.grant.visits == UNLIMITED_VISITS => Money::ZERO,
        None => credited_after(earlier_visits + 1) - credited_after(earlier_visits),
    }
}

impl Venue {
    /// Gates show the name, so that an usher can ask for a document. An empty one makes the pass anybody's.
    pub fn name_holder(&mut self, id: TicketId, name: &str) -> Result<(), TicketError> {
        ensure(name.is_empty() || is_plain(name, NAME_CHARS_MAX), TicketError::BadName(NAME_CHARS_MAX as u32))?;
        let sold = self.tickets.get_mut(id).filter(|sold| sold.ticket.grant.is_pass()).ok_or(TicketError::NoTicket)?;
        name.clone_into(&mut sold.holder);
        self.add_to_trail(VenueChange::HolderNamed { id, name: name.to_owned() });
        Ok(())
    }

    /// Keeps a seat for a pass. The same request again changes nothing.
    pub fn book_visit(&mut self, id: TicketId, seat: SeatRef, now: VenueTime) -> Result<(), TicketError> {
        if self.visits.get(&seat).is_some_and(|visit| visit.pass == id) {
            return Ok(());
        }
        let sold = self.tickets.get(&id).ok_or(TicketError::NoTicket)?;
        let grant = sold.ticket.grant;
        let (session, _) = seat;
        let session = self.programme.on_sale(session, now)?;
        ensure(sold.refunded_by.is_none(), TicketError::Refunded)?;
        let is_valid = sold.bar.is_none() && grant.is_pass_for(session.hall) && session.starts < grant.until;
        ensure(is_valid, TicketError::PassNotValid)?;

        ensure(self.has_spare_visit(sold, session.starts.date(), now), TicketError::PassUsedUp)?;
        self.require_reports()?;
        self.check_seat(seat, |slot| slot == SeatSlot::default())?;
        self.put_visit(seat, Some(PassVisit { pass: id, entry: None, is_booked: true }), now);
        Ok(())
    }

    /// Visits that have a seat in a coming session are not spare.
    fn has_spare_visit(&self, sold: &SoldTicket, day: NaiveDate, now: VenueTime) -> bool {
        let TicketGrant { id, visits, .. } = sold.ticket.grant;
        let booked = self.booked_seats(id, now);
        let booked_that_day = booked.iter().filter(|(session, _)| self.sessions[session].starts.date() == day).count();
        let has_visit = visits == UNLIMITED_VISITS || self.entry_days(id).count() + booked.len() < usize::from(visits);
        has_visit && self.is_within_daily_limit(sold, day, booked_that_day)
    }

    fn entry_days(&self, id: TicketId) -> impl Iterator<Item = NaiveDate> {
        self.scans(id).iter().filter(|scan| !scan.is_exit).map(|scan| scan.at.date())
    }

    fn is_within_daily_limit(&self, sold: &SoldTicket, day: NaiveDate, booked: usize) -> bool {
        let used = self.entry_days(sold.ticket.grant.id).filter(|entered| *entered == day).count();
        sold.ticket.terms.pass.daily_visits.is_none_or(|limit| used + booked < limit as usize)
    }

    /// Lists the seats of coming sessions that wait for this pass.
    pub(super) fn booked_seats(&self, id: TicketId, now: VenueTime) -> Vec<SeatRef> {
        let is_coming =
            |(session, _): &SeatRef| self.sessions.get(session).is_some_and(|session| session.is_coming(now));
        self.visits.seats(VisitKey::Awaited(id)).filter(is_coming).collect()
    }

    pub(super) fn seat_of_entry(&self, scan: Uuid) -> Option<SeatRef> {
        self.visits.seats(VisitKey::Entered(scan)).next_back()
    }

    pub(super) fn describe_visit(&self, (session, seat): SeatRef) -> Option<BookedVisit> {
        let (session, plan) = self.session(session).ok()?;
        let place = format!("{}, {}, {}", session.show, self.programme.hall_name(session.hall), plan.name_of(seat));
        Some(BookedVisit { starts: session.starts, place })
    }

    /// Finds the seat for the holder of a pass who comes to a gate. Where no session is open, as in a museum without time slots,
    /// there is no seat to take.
    pub(super) fn visit_at_gate(
        &self,
        grant: &TicketGrant,
        gate: &Gate,
        scan: &GateScan,
        now: VenueTime,
    ) -> Result<Option<(SeatRef, PassVisit)>, GateVerdict> {
        let mut open = self.programme.open_to_pass(grant, scan.at);
        let Some(sold) = self.ticket_of(grant) else {
            return if open.is_empty() { Ok(None) } else { Err(GateVerdict::NoLine) };
        };
        if !self.is_within_daily_limit(sold, scan.at.date(), 0) {
            return Err(GateVerdict::DailyLimit);
        }
        open.retain(|(_, session)| grant.hall != ALL_HALLS || self.programme.leads_into(gate, session.hall));
        let id = sold.ticket.grant.id;
        let booked =
            self.booked_seats(id, now).into_iter().find(|(session, _)| open.iter().any(|(id, _)| id == session));
        if booked.is_none() && !self.has_spare_visit(sold, scan.at.date(), now) {
            let sessions = self.booked_seats(id, now).into_iter().map(|(session, _)| &self.sessions[&session]);
            return Err(match sessions.min_by_key(|session| session.starts) {
                Some(next) if self.setup.doors_open(next) > scan.at => GateVerdict::Early(self.setup.doors_open(next)),
                _ => GateVerdict::NeedsSeat,
            });
        }
        let nearest = open.iter().min_by_key(|(_, session)| (session.starts - scan.at).abs());
        let seat = match (booked, nearest) {
            (Some(seat), _) => seat,
            (None, None) => return self.check_doors(grant, gate, scan.at).map(|()| None),
            (None, Some((_, nearest))) if open.iter().any(|(_, other)| other.hall != nearest.hall) => {
                return Err(GateVerdict::NeedsSeat);
            }
            (None, Some(_)) if self.require_reports().is_err() => return Err(GateVerdict::NoLine),
            (None, Some((session, _))) => (*session, self.seat_for_pass(*session).ok_or(GateVerdict::HallFull)?),
        };
        let credit = visit_credit(sold, self.entry_days(id).count());
        let entry = Some(VisitEntry { scan: scan.nonce, at: scan.at, credit });
        Ok(Some((seat, PassVisit { pass: id, entry, is_booked: booked.is_some() })))
    }

    /// A holder who came in before the doors open would sit in a session without a seat.
    fn check_doors(&self, grant: &TicketGrant, gate: &Gate, at: NaiveDateTime) -> Result<(), GateVerdict> {
        let later =
            self.programme.left_today(grant, at).filter(|session| self.programme.leads_into(gate, session.hall));
        let doors = later.map(|session| self.setup.doors_open(session)).filter(|doors| *doors > at).min();
        doors.map_or(Ok(()), |doors| Err(GateVerdict::Early(doors)))
    }

    /// It takes the best seat of the cheapest zone that has one.
    fn seat_for_pass(&self, id: SessionId) -> Option<SeatNo> {
        let (session, plan) = self.session(id).ok().filter(|(session, _)| !session.is_draft)?;
        let usual_price = |zone: &PriceZone| Some(self.setup.tariffs(&session.scale, &zone.name).first()?.price);
        let mut zones: Vec<_> =
            plan.zones_in_use().filter_map(|(index, zone)| Some((usual_price(zone)?, index))).collect();
        zones.sort_unstable();
        let is_free = |seat| self.slot((id, seat)) == SeatSlot::default();
        zones.into_iter().find_map(|(_, zone)| best(plan, 1, is_free, |seat| seat.zone == zone)?.seats.pop())
    }

    /// If the holder of a pass has come in for this seat, it is kept for them as if they were still to come.
    pub(super) fn book_visit_again(&mut self, seat: SeatRef, now: VenueTime) {
        if let Some(visit) = self.visits.get(&seat).copied() {
            self.put_visit(seat, Some(PassVisit { entry: None, is_booked: true, ..visit }), now);
        }
    }

    pub(super) fn undo_visit(&mut self, scan: Uuid, now: VenueTime) {
        if let Some(seat) = self.seat_of_entry(scan) {
            let visit = self.visits[&seat];
            self.put_visit(seat, visit.is_booked.then_some(PassVisit { entry: None, ..visit }), now);
        }
    }

    /// Every change of a visit goes through here, and into the reports.
    pub(super) fn put_visit(&mut self, seat: SeatRef, visit: Option<PassVisit>, now: VenueTime) {
        let before = match visit {
            Some(visit) => self.visits.insert(seat, visit),
            None => self.visits.remove(seat),
        };
        if before == visit {
            return;
        }
        let (session, _) = seat;
        let mut number = String::new();
        for (changed, count) in [(before, -1), (visit, 1)] {
            let Some(sold) = changed.and_then(|changed| self.tickets.get(&changed.pass)) else { continue };
            number = sold.number();
            if let Some(entry) = changed.and_then(|changed| changed.entry) {
                self.log.admission(sold.ticket.grant.id, session, &sold.ticket.tariff, count, entry.at);
                self.log.pass_visit(session, &sold.ticket, &sold.issue, entry.credit, count, entry.at);
            }
        }
        let taker = visit.map(|visit| SeatHolder::Ticket(visit.pass));
        self.put_slot(seat, SeatSlot { mark: None, taker }, &number, now);
        self.add_to_trail(VenueChange::Visit { seat, visit });
    }
}
