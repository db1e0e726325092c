//! Lets guests in once more when their session was put off after they had come in.
//!
//! A move cannot tell a show that was broken off from a planner's slip, so it keeps every admission, and a
//! manager decides.

use domain::require;
use domain::validation::ValidationError;
use uuid::Uuid;

use super::Venue;
use crate::VenueTime;
use crate::ids::{SessionId, TicketId};
use crate::reports::TicketIncident;
use crate::seats::{SeatHolder, SeatRef};

struct EarlierAdmission {
    seat: SeatRef,
    ticket: TicketId,
    scans: Vec<Uuid>,
}

impl Venue {
    /// Whoever has come in since the doors opened for the new time is left out, or their ticket would admit twice.
    fn earlier_admissions(&self, id: SessionId, now: VenueTime) -> Vec<EarlierAdmission> {
        let moved =
            self.timetable.sessions().get(&id).filter(|session| session.latest_end.is_some() && session.is_coming(now));
        let Some(session) = moved else { return Vec::new() };
        let doors = self.timetable.setup().doors_open(session);

        let mut admissions = Vec::new();
        for (&seat, slot) in self.seats.of_session(id) {
            let Some(SeatHolder::Ticket(ticket)) = slot.taker else { continue };
            let mut scans = self.scans(ticket).to_vec();
            if self.visits.contains_key(&seat) {
                // The other scans of a pass belong to its other visits.
                scans.retain(|scan| self.visits.seat_of_entry(scan.nonce) == Some(seat));
            }
            if !scans.is_empty() && scans.iter().all(|scan| scan.is_exit || scan.at < doors) {
                admissions.push(EarlierAdmission {
                    seat,
                    ticket,
                    scans: scans.iter().map(|scan| scan.nonce).collect(),
                });
            }
        }
        admissions
    }

    /// Counts the guests whom [`Venue::readmit`] would let in again.
    pub(crate) fn readmission_count(&self, id: SessionId, now: VenueTime) -> usize {
        self.earlier_admissions(id, now).len()
    }

    /// Their tickets count as unused again, and they keep their seats. Each is listed as an incident.
    pub(crate) fn readmit(&mut self, id: SessionId, by: &str, now: VenueTime) -> Result<(), ValidationError> {
        let admissions = self.earlier_admissions(id, now);
        require!(!admissions.is_empty(), "", "bad-nobody-to-readmit");
        for EarlierAdmission { seat, ticket, scans } in admissions {
            let sold = &self.tickets[&ticket];
            let grant = sold.grant();
            let ticket_name = sold.ticket.logged_name();
            self.strike_scans(grant, scans);
            self.book_visit_again(seat, now);
            self.log.incident(now, TicketIncident::ScanUndone, by, ticket_name);
        }
        Ok(())
    }
}
