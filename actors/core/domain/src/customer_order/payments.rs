//! Says in which ways an order's deposit was paid, so that it goes back in them.

use uuid::Uuid;

use super::{CustomerOrder, OrderEntry, OrderEntryKind};
use crate::money::Money;
use crate::receipt::Tender;
use crate::refund::Refundable;

impl CustomerOrder {
    /// Returns the order as if each corrected deposit had been keyed rightly at once.
    fn as_corrected(&self) -> CustomerOrder {
        let mut order = self.clone();
        for again in self.entries.iter().filter(|entry| entry.kind == OrderEntryKind::Deposit) {
            let Some(wrong) = order.entries.iter_mut().find(|entry| Some(entry.id) == again.corrects) else { continue };
            wrong.id = again.id;
            wrong.tenders.clone_from(&again.tenders);
            order.entries.retain(|entry| entry.corrects != again.corrects);
        }
        order
    }

    /// Returns the payments to which the deposit can go back. Goods were paid for by the cards' payments first.
    pub fn refundable(&self) -> Refundable {
        let entries = self.as_corrected().entries;
        let of_kind = |kind| entries.iter().filter(move |entry| entry.kind == kind);
        let paid = of_kind(OrderEntryKind::Deposit).flat_map(|entry| entry.tenders.iter().cloned());
        let mut left = Refundable::new(paid, Money::ZERO);
        for refund in of_kind(OrderEntryKind::Refund).flat_map(|entry| &entry.tenders) {
            left.deduct_refund(refund);
        }
        let paid_outside: Money =
            entries.iter().filter(|entry| entry.receipt.is_none()).map(OrderEntry::change_of_deposit).sum();
        let used: Money = of_kind(OrderEntryKind::Collection).map(|entry| entry.amount).sum();
        left.deduct(None, used - paid_outside.max(Money::ZERO));
        left
    }

    /// Returns the deposit that this receipt has taken, even if it is used or refunded since. It is corrected once, and
    /// not after a terminal that has confirmed it has paid some of it back.
    pub fn correctable_deposit(&self, receipt: Uuid) -> Option<&OrderEntry> {
        let entry = self.entries.iter().find(|entry| entry.id == receipt && entry.kind == OrderEntryKind::Deposit)?;
        let is_corrected = self.entries.iter().any(|later| later.corrects == Some(receipt));
        let mut unused = self.clone();
        unused.entries.retain(|entry| entry.kind != OrderEntryKind::Collection);
        let mut left = unused.refundable();
        let is_held = |paid: &Tender| {
            left.deduct(Some(paid.kind), paid.amount).iter().map(|part| part.amount).sum::<Money>() == paid.amount
        };
        (!is_corrected && entry.tenders.iter().filter(|paid| paid.proof.is_some()).all(is_held)).then_some(entry)
    }

    /// Returns the payments at tills that make up the next `used` of the deposit. Money from elsewhere is used first.
    pub fn payments_for(&self, used: Money) -> Vec<Tender> {
        let mut at_tills = self.refundable();
        let from_elsewhere = (self.deposit() - at_tills.total()).max(Money::ZERO);
        at_tills.deduct(None, used - from_elsewhere)
    }

    /// Returns the payments that the receipt `collection` has used, if a deposit was corrected after it.
    pub fn corrected_payments_of(&self, collection: Uuid) -> Option<Vec<Tender>> {
        self.entries.iter().skip_while(|entry| entry.id != collection).find(|entry| entry.corrects.is_some())?;
        let mut before = self.as_corrected();
        let place = before.entries.iter().position(|entry| entry.id == collection)?;
        let used = before.entries[place].amount;
        before.entries.truncate(place);
        Some(before.payments_for(used))
    }
}
