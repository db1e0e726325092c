//! What pages and letters say about a purchase as a whole.

use std::collections::{BTreeMap, BTreeSet};

use web::texts::Localizer;

use super::purchase::TicketBuyer;
use super::purchase::{Purchase, PurchasedTicket, TicketValidity};
use crate::ids::SessionId;
use crate::ticket::Ticket;

/// A shorter number is an order's, or would match too many phones.
const PHONE_DIGITS_MIN: usize = 7;

/// Returns the last digits of what may be a phone number, since a guest may name it with or without its country.
pub fn phone_ending(typed: &str) -> Option<String> {
    let digits = String::from_iter(typed.chars().filter(char::is_ascii_digit));
    let is_phone = digits.len() >= PHONE_DIGITS_MIN && !typed.contains(char::is_alphabetic);
    is_phone.then(|| digits[digits.len().saturating_sub(PHONE_DIGITS_MIN + 2)..].to_owned())
}

impl TicketBuyer {
    /// A search looks for its words in this text, or for a [`phone_ending`].
    pub fn search_words(&self) -> String {
        format!("{} {} {}", self.name, self.email, phone_ending(&self.phone).unwrap_or_default())
    }

    /// Returns the name, or else the mail address.
    pub fn title(&self) -> &str {
        if self.name.trim().is_empty() { &self.email } else { &self.name }
    }
}

impl PurchasedTicket {
    /// Tells whether a return could bring any money, on some day.
    pub fn may_be_refunded(&self) -> bool {
        self.ticket.terms.allows_refunds() || !self.is_as_sold()
    }

    /// It is false once the venue has changed the show, the time or the zone by more than a guest must accept.
    pub(crate) fn is_as_sold(&self) -> bool {
        let current = self.current();
        let is_same_show = self.ticket.terms.show == current.terms.show;
        is_same_show && current.terms.allows_start(current.starts) && current.terms.lost_zone.is_none()
    }
}

impl Purchase {
    /// Says what a return would bring, as long as a ticket is valid. Shows with different terms are named.
    pub fn refund_terms(&self, l10n: &Localizer) -> Option<String> {
        let terms = self.terms_of_shows(l10n)?;
        let has_set = self.tickets.iter().any(|bought| bought.ticket.terms.single_price.is_some());
        Some(if has_set { format!("{terms} {}", l10n.tr("buy-terms-part-of-set")) } else { terms })
    }

    fn terms_of_shows(&self, l10n: &Localizer) -> Option<String> {
        let mut titles_by_terms: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
        let valid = self.tickets.iter().filter(|bought| bought.standing.validity == TicketValidity::Valid);
        for bought in valid.filter(|bought| bought.ticket.place().is_some()) {
            let terms = if bought.is_as_sold() {
                bought.ticket.terms.refunds_in_words(l10n)
            } else {
                l10n.tr("terms-rescheduled")
            };
            titles_by_terms.entry(terms).or_default().insert(&bought.current().title);
        }
        if titles_by_terms.len() <= 1 {
            return titles_by_terms.into_keys().next();
        }
        let named = titles_by_terms
            .into_iter()
            .map(|(terms, titles)| format!("{} – {terms}", Vec::from_iter(titles).join(", ")));
        Some(Vec::from_iter(named).join(" "))
    }

    /// Lists the sessions that it has tickets for or asks for.
    pub fn sessions(&self) -> BTreeSet<SessionId> {
        let sessions = BTreeSet::from_iter(self.present_tickets().map(|bought| bought.current().grant.session));
        if sessions.is_empty() { self.wishes().map(|wish| wish.session).collect() } else { sessions }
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
