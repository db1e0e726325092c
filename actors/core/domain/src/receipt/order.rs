//! What a receipt does for a customer's order, and receipts that only move a deposit or pay off a debt.
//!
//! Invariant R-13: a receipt that moves a deposit or pays off a debt has that one line, and is paid in money. None of it
//! is revenue.

use super::PriceVat;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{NewLine, OpenReceipt, ReceiptEvent, Tender};
use crate::customer_order::{AwaitedLine, CollectedLine, CustomerOrder};
use crate::money::Money;
use crate::refund::Refundable;
use crate::sale_error::SaleError;
use crate::tender::TenderKind;

/// A larger difference comes from a changed rate, and is paid or refunded.
const TAX_ROUNDING_MAX: Money = Money::from_minor(4);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OrderStep {
    /// The receipt was parked, and its goods have become the order.
    Placement,
    Deposit,
    Collection,
    Refund,
}

impl OrderStep {
    pub fn moves_only_money(self) -> bool {
        matches!(self, OrderStep::Deposit | OrderStep::Refund)
    }

    /// Two tills must never both take these steps, so the head office holds the order for one receipt at a time.
    pub fn needs_hold(self) -> bool {
        matches!(self, OrderStep::Collection | OrderStep::Refund)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderTask {
    pub step: OrderStep,
    /// This is the order as it was before the receipt.
    pub order: CustomerOrder,
    /// The receipt is one of the two that correct the tender of this deposit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrects: Option<Uuid>,
}

impl OrderTask {
    pub fn new(step: OrderStep, order: CustomerOrder) -> OrderTask {
        OrderTask { step, order, corrects: None }
    }

    /// Returns the payments to which its refund can go. A correction takes back just what was keyed.
    pub fn refundable(&self) -> Refundable {
        let wrong = self.order.entries.iter().find(|entry| Some(entry.id) == self.corrects);
        wrong.map_or_else(|| self.order.refundable(), |entry| Refundable::new(entry.tenders.clone(), Money::ZERO))
    }
}

impl Tender {
    /// On a receipt that hands over an order, prepaid money that comes from no account is its deposit.
    fn is_without_account(&self) -> bool {
        self.kind == TenderKind::Prepaid && self.account.is_none()
    }
}

impl OpenReceipt {
    pub fn order(&self) -> Option<&OrderTask> {
        self.order.as_deref()
    }

    /// Returns the order whose goods it hands over.
    pub fn collected_order(&self) -> Option<&CustomerOrder> {
        self.order().filter(|task| task.step == OrderStep::Collection).map(|task| &task.order)
    }

    pub fn collected_lines(&self) -> Vec<CollectedLine> {
        self.live_lines().filter_map(|line| line.traits.collected).collect()
    }

    /// Lists the goods of its order that are neither handed over nor on the receipt.
    pub fn outstanding_lines(&self) -> Vec<AwaitedLine<'_>> {
        self.collected_order().map(|order| order.outstanding(&self.collected_lines())).unwrap_or_default()
    }

    /// Returns how much of it the order's deposit can pay.
    pub fn usable_deposit(&self) -> Money {
        if self.prepaid_total().is_some() {
            return self.due();
        }
        let usable = self.collected_order().map(|order| order.usable_deposit(&self.collected_lines()));
        usable.unwrap_or_default().min(self.due())
    }

    /// Each receipt rounds its added tax, so the parts of an order may differ from the whole by a cent. If the deposit
    /// has paid for this part, this returns its share of the order, to which the receipt is rounded.
    pub fn prepaid_total(&self) -> Option<Money> {
        let order = self.collected_order().filter(|_| self.tenders.is_empty())?;
        let taken = self.collected_lines();
        let share = order.rest(&[]) - order.rest(&taken);
        let is_alone = self.live_lines().all(|line| line.traits.collected.is_some());
        let is_near = (share - self.due()).abs() <= TAX_ROUNDING_MAX && self.opening.price_vat == PriceVat::Added;
        (is_alone && is_near && order.usable_deposit(&taken) >= share).then_some(share)
    }

    pub(super) fn is_deposit(&self, tender: &Tender) -> bool {
        self.collected_order().is_some() && tender.is_without_account()
    }

    /// Returns how much of the order's deposit it takes in, pays out or uses. Rounded cash does not change that.
    pub fn deposit_moved(&self) -> Money {
        if self.order().is_some_and(|task| task.step.moves_only_money()) {
            return self.total - self.rounding;
        }
        self.tenders.iter().filter(|tender| self.is_deposit(tender)).map(|tender| tender.amount).sum()
    }

    /// Tells whether it moves a deposit or pays off a debt.
    pub fn moves_only_money(&self) -> bool {
        self.order().is_some_and(|task| task.step.moves_only_money())
            || self.live_lines().any(|line| line.traits.pays_debt())
    }

    pub(super) fn decide_order(&self, task: &OrderTask) -> Result<Vec<ReceiptEvent>, SaleError> {
        self.lines_may_change()?;
        if self.order.is_some() || self.moves_only_money() {
            return Err(SaleError::OrderOpen);
        }
        let mut task = task.clone();
        task.order.terms.customer = task.order.terms.customer.without_contact();
        Ok(vec![ReceiptEvent::ForOrder(Box::new(task))])
    }

    pub(super) fn check_may_join(&self, new: &[NewLine]) -> Result<(), SaleError> {
        let brings_money = new.iter().any(|line| line.traits.is_advance || line.traits.pays_debt());
        let is_alone = new.len() == 1 && self.live_lines().next().is_none();
        match (brings_money, self.moves_only_money()) {
            (true, _) if is_alone => Ok(()),
            (false, false) => Ok(()),
            _ => Err(SaleError::OnlyMoney),
        }
    }
}
