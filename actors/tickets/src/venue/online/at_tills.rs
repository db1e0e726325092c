//! What a till may do with a ticket that was bought online. It cannot reach the buyer's card, so what it pays back is cash.

use crate::ids::TicketId;
use crate::shop::SHOP;
use crate::shop::purchase::{Purchase, PurchaseTrouble};
use crate::ticket_error::{TicketError, ensure};
use crate::venue::Venue;
use crate::venue::sales::SoldTicket;

impl Venue {
    /// Refunded tickets are left out, since they are refused for that reason.
    fn bought_online(&self, ids: &[TicketId]) -> impl Iterator<Item = &SoldTicket> {
        let known = ids.iter().filter_map(|id| self.tickets.get(id));
        known.filter(|sold| sold.issue.till == SHOP && sold.refunded_by.is_none())
    }

    /// A till of an earlier release would send the money to its terminal.
    pub(in crate::venue) fn require_not_online(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        ensure(self.bought_online(ids).next().is_none(), TicketError::SoldOnline)
    }

    /// Refuses tickets whose money may have gone back at the provider.
    pub(in crate::venue) fn check_online_exchange(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        let is_taken_back = |purchase: &Purchase| {
            purchase.unused_outside().is_positive() || purchase.trouble == Some(PurchaseTrouble::Disputed)
        };
        let orders = self.bought_online(ids).filter_map(|sold| self.shop_line.purchase_ids.get(&sold.issue.receipt));
        let mut purchases = orders.filter_map(|id| self.purchases.get(id));
        ensure(!purchases.any(is_taken_back), TicketError::PaymentTakenBack)
    }

    pub(in crate::venue) fn check_online_refund(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        self.check_online_exchange(ids)?;
        ensure(self.bought_online(ids).all(|sold| sold.excused_by.is_some()), TicketError::SoldOnline)
    }
}
