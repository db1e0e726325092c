//! A customer's quote, order or layaway: goods at agreed prices, and what was paid and handed over since.
//!
//! An order is its terms and a list of entries. Entries are never changed, and everything else follows from them, so
//! they may arrive in any order and more than once.
//!
//! Invariants:
//! - CO-1 The deposit that is held is what was paid, less what was refunded and what has paid for goods.
//! - CO-2 The parts of a line that are handed over add up to its agreed amount exactly.
//! - CO-3 Only an open order or layaway reserves goods, and only those that were not handed over.

mod booking;
mod payments;
mod summary;
mod terms;

use chrono::{DateTime, FixedOffset, NaiveDate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub use self::booking::OrderMove;
pub use self::summary::{CustomerOrderLineView, CustomerOrderSummary, CustomerOrderView};
pub use self::terms::{CustomerOrderKind, CustomerOrderTerms, ORDERED_LINES_MAX, OrderCustomer, OrderedLine};
use crate::ids::StoreId;
use crate::money::Money;
use crate::quantity::Quantity;
use crate::receipt::Tender;
use crate::rounding;
use crate::sale_error::SaleError;

/// An order with this many entries takes no more deposits. It is a weekly instalment for ten years.
pub const ENTRIES_MAX: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomerOrder {
    pub id: Uuid,
    /// It is "1042" if the head office gave it, and that of the receipt, "S1/2-117", if a till did.
    pub number: String,
    pub placed_at: DateTime<FixedOffset>,
    pub placed_by: String,
    /// It grows with every change of `terms` or `cancelled_by`. Zero says that the terms were lost.
    pub revision: u32,
    pub terms: CustomerOrderTerms,
    pub cancelled_by: Option<String>,
    /// They are in the order of time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub entries: Vec<OrderEntry>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum CustomerOrderStatus {
    Open,
    Collected,
    Cancelled,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum OrderEntryKind {
    Deposit,
    Refund,
    /// Goods were handed over, or the deposit has paid for a sale, or both.
    Collection,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderEntry {
    /// It is the id of the receipt, if a till made the entry.
    pub id: Uuid,
    pub kind: OrderEntryKind,
    pub at: DateTime<FixedOffset>,
    /// It is the business day on which the entry counts.
    pub day: NaiveDate,
    pub store: StoreId,
    pub who: String,
    /// It is the number of the receipt. An entry without one is money that moved outside the tills.
    pub receipt: Option<String>,
    /// It names a bank transfer or a web shop's payment.
    pub reference: String,
    /// This much of the deposit was paid, refunded or used.
    pub amount: Money,
    /// The money moved in these ways, net of change.
    pub tenders: Vec<Tender>,
    pub lines: Vec<CollectedLine>,
    /// A deposit whose tender was keyed wrongly is refunded and taken again. Both entries name it here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrects: Option<Uuid>,
}

impl OrderEntry {
    /// Returns what the entry adds to the deposit that is held.
    pub fn change_of_deposit(&self) -> Money {
        if self.kind == OrderEntryKind::Deposit { self.amount } else { -self.amount }
    }
}

/// This much of an order's line is handed over, for this part of its agreed amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CollectedLine {
    pub line: u32,
    pub quantity: Quantity,
    pub amount: Money,
}

/// This part of a line has not been handed over.
#[derive(Clone, Copy, Debug)]
pub struct AwaitedLine<'a> {
    pub ordered: &'a OrderedLine,
    pub quantity: Quantity,
    pub amount: Money,
}

impl AwaitedLine<'_> {
    /// Takes `quantity` of it, which must not be more than there is. The last piece takes the last penny (CO-2).
    pub fn part(&self, quantity: Quantity) -> CollectedLine {
        let amount = rounding::worth(self.amount, quantity, self.quantity);
        CollectedLine { line: self.ordered.line, quantity, amount }
    }
}

impl CustomerOrder {
    /// A quote has become an order once the customer has paid or taken anything.
    pub fn kind(&self) -> CustomerOrderKind {
        match self.terms.kind {
            CustomerOrderKind::Quote if !self.entries.is_empty() => CustomerOrderKind::Order,
            kind => kind,
        }
    }

    pub fn status(&self) -> CustomerOrderStatus {
        if self.cancelled_by.is_some() {
            CustomerOrderStatus::Cancelled
        } else if self.outstanding(&[]).is_empty() {
            CustomerOrderStatus::Collected
        } else {
            CustomerOrderStatus::Open
        }
    }

    /// It differs whenever anything has happened to the order.
    pub fn version(&self) -> Uuid {
        let entries = self.entries.iter().fold(0, |all, entry| all ^ entry.id.as_u128());
        Uuid::from_u128(entries ^ u128::from(self.revision))
    }

    /// Returns the deposit that the shop holds now (CO-1).
    pub fn deposit(&self) -> Money {
        self.entries.iter().map(OrderEntry::change_of_deposit).sum()
    }

    fn collected_parts(&self) -> impl Iterator<Item = &CollectedLine> {
        self.entries.iter().flat_map(|entry| &entry.lines)
    }

    pub fn collected(&self, line: u32) -> Quantity {
        self.collected_parts().filter(|part| part.line == line).map(|part| part.quantity).sum()
    }

    /// Lists what the customer still waits for once `taken` is handed over too. A cancelled order has nothing.
    pub fn outstanding(&self, taken: &[CollectedLine]) -> Vec<AwaitedLine<'_>> {
        if self.cancelled_by.is_some() {
            return Vec::new();
        }
        let mut lines = Vec::from_iter(self.terms.lines.iter().map(OrderedLine::whole));
        for part in self.collected_parts().chain(taken) {
            if let Some(line) = lines.iter_mut().find(|line| line.ordered.line == part.line) {
                line.quantity = line.quantity - part.quantity;
                line.amount = (line.amount - part.amount).max(Money::ZERO);
            }
        }
        lines.retain(|line| line.quantity.is_positive());
        lines
    }

    /// Lists the goods that are kept for the customer (CO-3).
    pub fn reserved(&self) -> Vec<AwaitedLine<'_>> {
        if self.kind() == CustomerOrderKind::Quote { Vec::new() } else { self.outstanding(&[]) }
    }

    /// Returns what the goods cost with tax that are left once `taken` is handed over too.
    pub(crate) fn rest(&self, taken: &[CollectedLine]) -> Money {
        self.terms.cost_of(&self.outstanding(taken))
    }

    /// Returns what the customer has yet to pay.
    pub fn balance(&self) -> Money {
        (self.rest(&[]) - self.deposit()).max(Money::ZERO)
    }

    /// Returns the part of the deposit that no goods are waiting for, and which the shop so owes.
    pub fn surplus(&self) -> Money {
        (self.deposit() - self.rest(&[])).max(Money::ZERO)
    }

    /// Says how much of the deposit may pay for a sale that hands over `taken`. That of an order pays for the first
    /// goods. That of a layaway secures the last ones, so a customer who takes a part pays for it.
    pub fn usable_deposit(&self, taken: &[CollectedLine]) -> Money {
        let held = self.deposit().max(Money::ZERO);
        let rest = self.rest(taken);
        let beyond_rest = (held - rest).max(Money::ZERO);
        match self.kind() {
            CustomerOrderKind::Layaway => beyond_rest,
            CustomerOrderKind::Order | CustomerOrderKind::Quote => held.min(self.rest(&[]) - rest).max(beyond_rest),
        }
    }

    /// Refuses an order that is done with, and a quote whose last day has passed.
    pub fn check_open(&self, today: NaiveDate) -> Result<(), SaleError> {
        if self.status() != CustomerOrderStatus::Open {
            return Err(SaleError::OrderEnded);
        }
        let has_expired = self.kind() == CustomerOrderKind::Quote && self.terms.due.is_some_and(|last| last < today);
        if has_expired { Err(SaleError::QuoteExpired) } else { Ok(()) }
    }

    pub fn check_deposit(&self, amount: Money, today: NaiveDate) -> Result<(), SaleError> {
        self.check_open(today)?;
        if !amount.is_positive() {
            return Err(SaleError::AmountNotPositive);
        }
        if self.entries.len() >= ENTRIES_MAX {
            return Err(SaleError::TooManyDeposits);
        }
        let left = self.balance();
        if amount > left { Err(SaleError::DepositTooLarge { left }) } else { Ok(()) }
    }

    pub fn check_refund(&self, amount: Money) -> Result<(), SaleError> {
        let held = self.deposit().max(Money::ZERO);
        if held.is_zero() || amount > held {
            return Err(SaleError::RefundOverDeposit { held });
        }
        if amount.is_positive() { Ok(()) } else { Err(SaleError::AmountNotPositive) }
    }

    /// Tells whether more was handed over than was ordered, or more of the deposit has left than was paid.
    pub fn is_overdrawn(&self) -> bool {
        self.deposit().is_negative() || self.terms.lines.iter().any(|line| self.collected(line.line) > line.quantity)
    }
}
