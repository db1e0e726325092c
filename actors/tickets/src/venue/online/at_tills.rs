//! What a till may do with a ticket that was bought online. It cannot reach the buyer's card, so what it pays back is cash.

use crate::ids::TicketId;
use crate::shop::purchase::{Purchase, PurchaseTrouble};
use crate::ticket_error::{TicketError, ensure};
use crate::venue::Venue;

impl Venue {
    /// Refuses tickets whose money may have gone back at the provider.
    pub(in crate::venue) fn check_online_exchange(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        let is_taken_back = |purchase: &Purchase| {
            purchase.unused_outside().is_positive() || purchase.trouble == Some(PurchaseTrouble::Disputed)
        };
        let mut purchases = self.tickets.bought_online(ids).filter_map(|sold| self.online.purchase_of(sold));
        ensure(!purchases.any(is_taken_back), TicketError::PaymentTakenBack)
    }

    pub(in crate::venue) fn check_online_refund(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        self.check_online_exchange(ids)?;
        ensure(self.tickets.bought_online(ids).all(|sold| sold.excused_by.is_some()), TicketError::SoldOnline)
    }
}
