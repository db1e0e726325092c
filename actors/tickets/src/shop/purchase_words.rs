//! What pages and letters say about a purchase as a whole.

use web::texts::Localizer;

use super::purchase::{Purchase, PurchasedTicket, TicketValidity};
use crate::ids::SessionId;
use crate::ticket::Ticket;

impl Purchase {
    /// Says what a return would bring, as long as a ticket is valid.
    pub fn refund_terms(&self, l10n: &Localizer) -> Option<String> {
        let bought = self.tickets.iter().find(|bought| bought.standing.validity == TicketValidity::Valid)?;
        let terms = &bought.ticket.terms;
        let is_as_sold = terms.allows_start(bought.current().starts) && terms.show == bought.current().terms.show;
        Some(if is_as_sold { terms.refunds_in_words(l10n) } else { l10n.tr("terms-rescheduled") })
    }

    /// Returns the ticket that speaks for the session. A refunded one no longer follows its changes.
    pub fn leading_ticket(&self) -> Option<&Ticket> {
        self.present_tickets().min_by_key(|bought| bought.standing.validity.is_refunded()).map(PurchasedTicket::current)
    }

    /// Returns the session under which it is listed.
    pub fn session(&self) -> SessionId {
        self.leading_ticket().and_then(Ticket::place).map_or(self.wish.session, |(session, _)| session)
    }

    /// Lists the tickets without those whose places others have taken.
    pub fn present_tickets(&self) -> impl Iterator<Item = &PurchasedTicket> {
        self.tickets.iter().filter(|bought| !bought.standing.is_exchanged)
    }
}
