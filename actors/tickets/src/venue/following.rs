//! Makes seats, tickets and reservations follow their session when it is edited (I-T12).
//!
//! In another hall a guest has the seat with the same row and number, so that the printed ticket stays right.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use domain::require;
use domain::validation::ValidationError;

use super::Venue;
use super::planning::{is_moved, start_text};
use crate::VenueTime;
use crate::ids::{SessionId, TicketId};
use crate::plan::{HallId, SeatKind, SeatNo, SeatingPlan};
use crate::programme::Session;
use crate::seats::{SeatHolder, SeatMark, SeatSlot};
use crate::terms::TicketTerms;
use crate::ticket::Ticket;

/// A refusal names at most this many seats.
const NAMED_MAX: usize = 10;

/// It has the number in the new hall for each seat of the old one that has a counterpart.
type SeatMoves = BTreeMap<SeatNo, SeatNo>;

/// All standing places have the same label, which is empty.
fn seats_by_label(plan: &SeatingPlan) -> HashMap<[&str; 3], Vec<SeatNo>> {
    let mut seats: HashMap<_, Vec<SeatNo>> = HashMap::new();
    for (number, seat) in (0..).zip(&plan.seats).filter(|(_, seat)| !seat.is_removed) {
        seats.entry([plan.section_of(seat), seat.row_name(), seat.seat_name()]).or_default().push(number);
    }
    seats
}

impl Venue {
    fn seat_moves(&self, from: HallId, to: HallId) -> SeatMoves {
        let (Some(old), Some(new)) = (self.halls.get(&from), self.halls.get(&to)) else { return SeatMoves::new() };
        let mut counterparts = seats_by_label(&new.plan);
        let mut moves = SeatMoves::new();
        for (label, seats) in seats_by_label(&old.plan) {
            moves.extend(seats.into_iter().zip(counterparts.remove(&label).unwrap_or_default()));
        }
        let is_wheelchair = |plan: &SeatingPlan, seat: SeatNo| plan.seats[seat as usize].kind == SeatKind::Wheelchair;
        moves.retain(|from, to| is_wheelchair(&old.plan, *from) == is_wheelchair(&new.plan, *to));
        moves
    }

    /// A till may be selling such seats at this moment, by the numbers of the present hall.
    pub(super) fn require_no_till_holds(&self, id: SessionId) -> Result<(), ValidationError> {
        let is_at_till = |slot: &SeatSlot| {
            matches!(slot.taker, Some(SeatHolder::Claim(_))) || matches!(slot.mark, Some(SeatMark::Allotted(_)))
        };
        let mut claimed = self.claims.values().flat_map(|claim| &claim.declared.seats);
        let is_held = self.slots(id).any(|(_, slot)| is_at_till(slot)) || claimed.any(|(session, _)| *session == id);
        require!(
            !is_held && self.outstanding().is_empty(),
            "",
            "bad-session-held",
            name = start_text(&self.sessions[&id])
        );
        Ok(())
    }

    pub(super) fn check_hall_change(&self, id: SessionId, hall: HallId) -> Result<(), ValidationError> {
        self.require_no_till_holds(id)?;
        let session = &self.sessions[&id];
        let mut moves = self.seat_moves(session.hall, hall);
        moves.retain(|_, seat| self.seat_rules.get(&(hall, *seat)) != Some(&SeatMark::Blocked));
        let needed = self.slots(id).filter(|(_, slot)| slot.is_for_guest());
        let missing = Vec::from_iter(needed.map(|((_, seat), _)| *seat).filter(|seat| !moves.contains_key(seat)));
        let plan = &self.halls[&session.hall].plan;
        let names = Vec::from_iter(missing.iter().take(NAMED_MAX).map(|seat| plan.name_of(*seat))).join(", ");
        require!(
            missing.is_empty(),
            "",
            "bad-hall-lacks",
            name = start_text(session),
            count = missing.len(),
            given = names
        );
        Ok(())
    }

    /// Stores sessions that have been checked. Every change of a session goes through here.
    pub(super) fn put_sessions(&mut self, sessions: BTreeMap<SessionId, Session>, now: VenueTime) {
        let mut earlier = BTreeMap::new();
        let mut moves = BTreeMap::new();
        for (id, mut session) in sessions {
            if let Some(before) = self.sessions.get(&id).cloned() {
                if !self.is_redoing {
                    session.version = self.next_version();
                }
                if is_moved(&before, &session) {
                    session.latest_end = session.latest_end.max(Some(before.needed_until().max(session.ends)));
                }
                if before.hall != session.hall {
                    let seats = moves
                        .entry([before.hall, session.hall])
                        .or_insert_with(|| self.seat_moves(before.hall, session.hall));
                    self.move_slots(id, seats, now);
                }
                if before.is_on_sale(now) && !session.is_on_sale(now) && !self.is_redoing {
                    self.recall_allotments(id, now);
                }
                if is_moved(&before, &session) || before.show != session.show {
                    earlier.insert(id, before);
                }
            }
            self.sessions.insert(id, session);
            self.add_session_to_trail(id);
        }
        self.publish(now);
        if !earlier.is_empty() {
            self.update_tickets(&earlier, &moves);
            self.update_bookings(&earlier, &moves);
        }
        self.apply_seat_rules(now);
    }

    /// Blocks belong to the old hall. Claims and allotments are left only in a restored database, and are out of date.
    fn move_slots(&mut self, id: SessionId, moves: &SeatMoves, now: VenueTime) {
        let mut carried = Vec::new();
        let mut sold_moves = SeatMoves::new();
        for ((_, seat), slot) in Vec::from_iter(self.slots(id).map(|(seat, slot)| (*seat, slot.clone()))) {
            self.seats.remove((id, seat));
            let visit = self.visits.remove((id, seat));
            if let Some(SeatMark::Allotted(till)) = slot.mark {
                self.machine_mut(till).allotment = self.next_version();
                self.machine_mut(till).recalled.remove(&(id, seat));
            }
            let Some(&new_seat) = moves.get(&seat) else { continue };
            let mark = slot.mark.filter(|mark| matches!(mark, SeatMark::Reserved(_) | SeatMark::Quota(_)));
            let taker = slot.taker.filter(|taker| matches!(taker, SeatHolder::Ticket(_)));
            sold_moves.extend(taker.map(|_| (seat, new_seat)));
            carried.push(((id, new_seat), SeatSlot { mark, taker }, visit));
        }

        self.taken.remove(&id);
        self.rule_stages.remove(id);
        self.log.forget_history(id);
        self.log.reseated(id, &sold_moves);
        for (seat, slot, visit) in carried {
            self.put_slot(seat, slot, "", now);
            if let Some(visit) = visit {
                self.visits.insert(seat, visit);
            }
        }
    }

    fn update_tickets(&mut self, earlier: &BTreeMap<SessionId, Session>, moves: &BTreeMap<[HallId; 2], SeatMoves>) {
        let affected = self.tickets.values().filter(|sold| earlier.contains_key(&sold.ticket.grant.session));
        for mut sold in Vec::from_iter(affected.cloned()) {
            let id = sold.ticket.grant.id;
            self.follow_session(&mut sold.ticket, moves);
            self.tickets.insert(id, sold);
            self.recall_from_earlier_gates([id]);
        }
    }

    /// The gates of earlier releases go by the printed times and give a pass no seat, so they must ask about those.
    pub(super) fn recall_from_earlier_gates(&mut self, ids: impl IntoIterator<Item = TicketId>) {
        for id in ids {
            let grant = self.tickets[&id].grant();
            let session = self.sessions.get(&grant.session);
            let must_ask =
                grant.is_pass() || session.is_some_and(|session| session.latest_end.or(session.last_entry).is_some());
            if must_ask && grant.home.is_some_and(|home| self.earlier_machines.contains(&home)) {
                self.change_usage(grant, true, |_| {});
            }
        }
    }

    fn update_bookings(&mut self, earlier: &BTreeMap<SessionId, Session>, moves: &BTreeMap<[HallId; 2], SeatMoves>) {
        for mut booking in Vec::from_iter(self.bookings.values().cloned()) {
            let first = booking.tickets.first();
            let Some((id, before)) = first.and_then(|ticket| earlier.get_key_value(&ticket.grant.session)) else {
                continue;
            };
            let session = &self.sessions[id];
            for ticket in &mut booking.tickets {
                self.follow_session(ticket, moves);
                // The guest has not paid yet, and will buy the session as it is now.
                ticket.terms.starts = ticket.terms.starts.and(Some(session.starts));
                if let Some(show) = self.setup.show(&session.show) {
                    ticket.terms.show = show.id;
                    ticket.vat = show.vat;
                    ticket.tax_class.clone_from(&show.tax_class);
                }
            }
            let released = self.setup.released(session.starts);
            let has_own_deadline = booking.until < self.setup.released(before.starts);
            booking.until = if has_own_deadline { booking.until.min(released) } else { released };
            self.bookings.insert(booking.number, booking);
        }
    }

    /// Brings a reported ticket up to date: its till may not have heard of an edit.
    pub(super) fn adopt_ticket(&self, ticket: &mut Ticket) {
        if let Some(terms) = self.missing_terms(ticket) {
            ticket.terms = terms;
        }
        let Some(session) = self.sessions.get(&ticket.grant.session) else { return };
        let mut moves = BTreeMap::new();
        if session.hall != ticket.grant.hall {
            moves.insert([ticket.grant.hall, session.hall], self.seat_moves(ticket.grant.hall, session.hall));
        }
        self.follow_session(ticket, &moves);
    }

    /// Returns today's terms if the ticket is from an earlier release.
    pub(super) fn missing_terms(&self, ticket: &Ticket) -> Option<TicketTerms> {
        let session = self.sessions.get(&ticket.grant.session).filter(|_| ticket.terms.starts.is_none())?;
        let show = self.setup.show(&ticket.title).or_else(|| self.setup.show(&session.show))?;
        let mut terms = TicketTerms::of_session(&self.setup, show, session);
        terms.starts = Some(ticket.starts);
        Some(terms)
    }

    fn follow_session(&self, ticket: &mut Ticket, moves: &BTreeMap<[HallId; 2], SeatMoves>) {
        let Ok((session, plan)) = self.session(ticket.grant.session) else { return };
        if !session.is_session_of(&ticket.grant) && !ticket.terms.was_edited {
            return;
        }
        if session.hall != ticket.grant.hall {
            let seats = moves.get(&[ticket.grant.hall, session.hall]);
            let Some(&seat) = seats.and_then(|seats| seats.get(&ticket.grant.seat)) else { return };
            ticket.grant.hall = session.hall;
            ticket.grant.seat = seat;
            ticket.grant.zone = plan.seats[seat as usize].zone;
            self.programme.hall_name(session.hall).clone_into(&mut ticket.hall);
        }
        if let Some(show) = self.setup.show(&session.show) {
            ticket.age = show.age;
            ticket.rating.clone_from(&show.details.rating);
        }
        ticket.title.clone_from(&session.show);
        ticket.starts = session.starts;
        ticket.grant.from = self.setup.doors_open(session);
        ticket.grant.until = session.ends;
    }

    fn recall_allotments(&mut self, id: SessionId, now: VenueTime) {
        let allotted = self.slots(id).filter(|(_, slot)| matches!(slot.mark, Some(SeatMark::Allotted(_))));
        let seats: BTreeSet<SeatNo> = allotted.map(|((_, seat), _)| *seat).collect();
        if !seats.is_empty() {
            self.unmark(id, &seats, "", now);
        }
        self.allot_again_later(id);
    }
}
