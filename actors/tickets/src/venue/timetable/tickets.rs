//! Brings a ticket in line with its session, and says whether its guest has lost what they bought.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::Timetable;
use crate::admission::BarReason;
use crate::ids::SessionId;
use crate::plan::{HallId, SeatKind, SeatNo, SeatingPlan};
use crate::programme::Session;
use crate::reseating::SeatMoves;
use crate::seats::SeatRef;
use crate::terms::TicketTerms;
use crate::ticket::Ticket;
use crate::venue::sales::SoldTicket;

/// It says where the seats go, for each session and the hall that it leaves.
pub(crate) type HallLeavings = BTreeMap<(SessionId, HallId), SeatMoves>;

/// All standing places have the same label, which is empty.
fn seats_by_label(plan: &SeatingPlan) -> HashMap<[&str; 3], Vec<SeatNo>> {
    let mut seats: HashMap<_, Vec<SeatNo>> = HashMap::new();
    for (number, seat) in (0..).zip(&plan.seats).filter(|(_, seat)| !seat.is_removed) {
        seats.entry([plan.section_of(seat), seat.row_name(), seat.seat_name()]).or_default().push(number);
    }
    seats
}

impl Timetable {
    pub(crate) fn seat_moves(&self, from: HallId, to: HallId) -> SeatMoves {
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

    /// Returns where the seats of the hall `from` are in the session's present one.
    pub(crate) fn moves_into(&self, session: &Session, from: HallId) -> SeatMoves {
        let mut moves = self.seat_moves(from, session.hall);
        if let Some(reseating) = session.reseating.as_ref().filter(|reseating| reseating.hall == from) {
            let given = BTreeSet::from_iter(reseating.seats.values());
            moves.retain(|_, seat| !given.contains(seat));
            moves.extend(&reseating.seats);
        }
        moves
    }

    /// Brings a reported ticket up to date: its till may not have heard of an edit.
    pub(crate) fn adopt_ticket(&self, ticket: &mut Ticket) {
        if let Some(terms) = self.missing_terms(ticket) {
            ticket.terms = terms;
        }
        let Some(session) = self.sessions.get(&ticket.grant.session) else { return };
        let mut moves = BTreeMap::new();
        if session.hall != ticket.grant.hall {
            moves.insert((ticket.grant.session, ticket.grant.hall), self.moves_into(session, ticket.grant.hall));
        }
        self.follow_session(ticket, &moves);
    }

    /// Returns today's terms if the ticket is from an earlier release.
    pub(crate) fn missing_terms(&self, ticket: &Ticket) -> Option<TicketTerms> {
        let session = self.sessions.get(&ticket.grant.session).filter(|_| ticket.terms.starts.is_none())?;
        let show = self.setup.show(&ticket.title).or_else(|| self.setup.show(&session.show))?;
        let mut terms = TicketTerms::of_session(&self.setup, show, session);
        terms.starts = Some(ticket.starts);
        Some(terms)
    }

    pub(crate) fn follow_session(&self, ticket: &mut Ticket, moves: &HallLeavings) {
        let Ok((session, plan)) = self.session(ticket.grant.session) else { return };
        if !session.is_session_of(&ticket.grant) && !ticket.terms.was_edited {
            return;
        }
        if session.hall != ticket.grant.hall {
            let seats = moves.get(&(ticket.grant.session, ticket.grant.hall));
            let Some(&seat) = seats.and_then(|seats| seats.get(&ticket.grant.seat)) else { return };
            let former_zone = self.programme.zone_name(ticket.grant.hall, ticket.grant.zone);
            let bought_zone = ticket.terms.lost_zone.take().unwrap_or_else(|| former_zone.to_owned());
            ticket.grant.hall = session.hall;
            ticket.grant.seat = seat;
            let seat = &plan.seats[seat as usize];
            let zone = &plan.zone_of(seat).name;
            if *zone != bought_zone && self.is_cheaper(ticket, &session.scale, zone) {
                ticket.terms.lost_zone = Some(bought_zone);
            }
            ticket.grant.zone = seat.zone;
            ticket.name_seat(plan, seat);
            self.programme.hall_name(session.hall).clone_into(&mut ticket.hall);
        }
        if let Some(show) = self.setup.show(&session.show) {
            ticket.age = show.age;
            ticket.rating.clone_from(&show.details.rating);
        }
        ticket.title.clone_from(&session.show);
        ticket.label.clone_from(&session.label);
        ticket.starts = session.starts;
        ticket.grant.from = self.setup.doors_open(session);
        ticket.grant.until = session.ends;
    }

    /// A season has no price for one seat, so its ticket is compared at the single price.
    fn is_cheaper(&self, ticket: &Ticket, scale: &str, zone: &str) -> bool {
        let prices = self.setup.tariffs(scale, zone);
        match prices.iter().find(|price| price.tariff == ticket.tariff) {
            Some(own) => own.price < ticket.price,
            None => prices.first().is_some_and(|usual| usual.price < ticket.terms.single_price.unwrap_or(ticket.price)),
        }
    }

    pub(crate) fn known_seat_of(&self, ticket: &Ticket) -> Option<SeatRef> {
        let (id, seat) = ticket.place()?;
        let is_same = |session: &Session| session.hall == ticket.grant.hall && session.starts == ticket.starts;
        let id = if self.sessions.get(&id).is_some_and(is_same) {
            id
        } else {
            let (planned_again, _) =
                self.sessions.iter().find(|(_, session)| is_same(session) && !session.is_cancelled)?;
            *planned_again
        };
        let has_seat = self.plan_of(id).ok()?.seat(seat).is_some();
        has_seat.then_some((id, seat))
    }

    pub(crate) fn is_for_cancelled_session(&self, sold: &SoldTicket) -> bool {
        self.sessions.get(&sold.ticket.grant.session).is_some_and(|session| session.is_cancelled)
    }

    pub(crate) fn is_void(&self, sold: &SoldTicket) -> bool {
        self.is_for_cancelled_session(sold) || sold.bar == Some(BarReason::Conflict)
    }

    /// A refund is owed if the visitor is not at fault. Then neither the day nor an earlier admission matters.
    pub(crate) fn is_owed(&self, sold: &SoldTicket) -> bool {
        self.is_void(sold) || sold.excused_by.is_some()
    }

    /// Returns whether the session is no longer what the guest has bought.
    fn is_rescheduled(&self, SoldTicket { ticket, .. }: &SoldTicket) -> bool {
        let is_other_show =
            self.setup.show(&ticket.title).is_some_and(|show| ![0, show.id].contains(&ticket.terms.show));
        is_other_show || !ticket.terms.allows_start(ticket.starts) || ticket.terms.lost_zone.is_some()
    }

    pub(crate) fn is_blameless(&self, sold: &SoldTicket) -> bool {
        self.is_owed(sold) || self.is_rescheduled(sold)
    }
}
