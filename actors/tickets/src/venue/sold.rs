//! The tickets that have been sold, by their ids, their numbers and any of their codes.

use std::collections::BTreeMap;
use std::ops::Deref;

use super::KEPT;
use super::sales::SoldTicket;
use crate::VenueTime;
use crate::code::TicketGrant;
use crate::ids::TicketId;
use crate::reports::RefundPayout;
use crate::shop::SHOP;
use crate::tables::{NamedTable, RecordTable};
use crate::ticket::read_number;
use crate::ticket_error::{TicketError, ensure};

#[derive(Debug, Default)]
pub(super) struct SoldTickets {
    tickets: RecordTable<TicketId, SoldTicket>,
    /// After a restore, a refund may be reported before another machine reports the sale.
    early_refunds: RecordTable<TicketId, RefundPayout>,
    /// This has the tickets that got new codes, by the ids in those codes.
    reissued: BTreeMap<TicketId, TicketId>,
}

impl Deref for SoldTickets {
    type Target = BTreeMap<TicketId, SoldTicket>;

    fn deref(&self) -> &BTreeMap<TicketId, SoldTicket> {
        &self.tickets
    }
}

impl SoldTickets {
    pub(super) fn tables(&mut self) -> Vec<NamedTable<'_>> {
        vec![("ticket", &mut self.tickets), ("early_refund", &mut self.early_refunds)]
    }

    /// Finds a ticket by any of its codes.
    pub(crate) fn with_code(&self, grant: &TicketGrant) -> Option<&SoldTicket> {
        self.tickets.get(self.reissued.get(&grant.id).unwrap_or(&grant.id))
    }

    pub(crate) fn with_number(&self, text: &str) -> Option<&SoldTicket> {
        let number = read_number(text)?;
        self.tickets.values().find(|sold| (sold.issue.till, sold.issue.number) == number)
    }

    /// Refunded tickets are left out, since they are refused for that reason.
    pub(crate) fn bought_online(&self, ids: &[TicketId]) -> impl Iterator<Item = &SoldTicket> {
        let known = ids.iter().filter_map(|id| self.tickets.get(id));
        known.filter(|sold| sold.issue.till == SHOP && sold.refunded_by.is_none())
    }

    /// A till of an earlier release would send the money to its terminal.
    pub(crate) fn require_not_online(&self, ids: &[TicketId]) -> Result<(), TicketError> {
        ensure(self.bought_online(ids).next().is_none(), TicketError::SoldOnline)
    }

    pub(super) fn insert(&mut self, id: TicketId, sold: SoldTicket) {
        self.tickets.insert(id, sold);
    }

    pub(super) fn get_mut(&mut self, id: TicketId) -> Option<&mut SoldTicket> {
        self.tickets.get_mut(id)
    }

    /// Returns `None` if the ticket is unknown, or has this code already.
    pub(super) fn add_code(&mut self, id: TicketId, new_id: TicketId) -> Option<&mut SoldTicket> {
        let sold = self.tickets.get_mut(id).filter(|sold| !sold.new_codes.contains(&new_id))?;
        sold.new_codes.push(new_id);
        self.reissued.insert(new_id, id);
        Some(sold)
    }

    pub(super) fn note_early_refund(&mut self, id: TicketId, payout: RefundPayout) {
        self.early_refunds.insert(id, payout);
    }

    pub(super) fn take_early_refund(&mut self, id: TicketId) -> Option<RefundPayout> {
        self.early_refunds.remove(id)
    }

    pub(super) fn retain(&mut self, is_needed: impl Fn(&TicketGrant) -> bool, now: VenueTime) {
        self.tickets.retain(|_, sold| is_needed(&sold.ticket.grant));
        self.early_refunds.retain(|_, payout| payout.at > now - KEPT);
        self.index();
    }

    pub(super) fn index(&mut self) {
        let reissued = self.tickets.iter().flat_map(|(id, sold)| sold.new_codes.iter().map(|code| (*code, *id)));
        self.reissued = reissued.collect();
    }
}
