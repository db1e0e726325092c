//! Undoing a cashier's slips before the receipt is paid: a discount, a payment.

use super::account::MovementKind;
use super::{Event, Receipt, ReceiptKind, State, Tender};
use crate::money::Money;
use crate::refusal::Refusal;
use crate::tender::TenderKind;

impl Receipt {
    pub(super) fn decide_remove_discount(&self, line: Option<u32>) -> Result<Vec<Event>, Refusal> {
        self.lines_may_change()?;
        if self.discounts.iter().all(|discount| discount.line != line) {
            return Err(Refusal::NoDiscount);
        }
        self.repriced(vec![Event::DiscountRemoved { line }])
    }

    pub(super) fn decide_undo_tender(&self) -> Result<Vec<Event>, Refusal> {
        if !matches!(self.state, State::Open | State::Paying) {
            return Err(self.wrong_state());
        }
        let may_undo = |tender: &Tender| match tender.kind {
            // Withheld by the programme, not entered by the cashier.
            TenderKind::Points => false,
            // The sale of an exchange is closed by the time its return is open.
            TenderKind::Exchange => self.opening.kind == ReceiptKind::Sale && tender.amount == self.tendered,
            _ => tender.proof.is_none(),
        };
        let debits = |tender: &Tender| tender.account.as_ref().is_some_and(|moved| moved.kind == MovementKind::Spend);
        match self.tenders.iter().rposition(|tender| tender.amount.is_positive() && may_undo(tender)) {
            Some(tender) if !debits(&self.tenders[tender]) => Ok(vec![Event::TenderRemoved { tender }]),
            None if self.burn.is_none() => Err(Refusal::NothingToUndo),
            _ => self.decide_give_back(),
        }
    }

    pub(super) fn undo_tender(&mut self, index: usize) {
        self.tendered -= std::mem::replace(&mut self.tenders[index].amount, Money::ZERO);
        self.state = if self.tendered.is_zero() { State::Open } else { State::Paying };
    }

    /// Frees the tender's place, unless later tenders need their indexes.
    pub(super) fn remove_tender(&mut self, index: usize) {
        self.undo_tender(index);
        if index + 1 == self.tenders.len() {
            self.tenders.pop();
        }
    }
}
