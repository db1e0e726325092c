//! Customers' orders between a till and the head office: what a cashier does, what a till asks, and what a receipt says.

use chrono::NaiveDate;
use domain::customer_order::{
    CollectedLine, CustomerOrder, CustomerOrderKind, CustomerOrderSummary, CustomerOrderTerms, OrderCustomer,
    OrderEntry, OrderEntryKind,
};
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::receipt::Tender;
use domain::receipt::order::OrderStep;
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::receipt::{Receipt, ReceiptTender};

/// A note of `Collect` is the name of goods that were left out, followed by these words.
pub const MUST_BE_SCANNED: &str = " must be scanned";

/// Orders are named by their numbers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CustomerOrderCommand {
    /// Make an order of the open sale's goods, at the prices that they have on it. It needs no connection.
    Place(NewOrderAtTill),
    /// Find an order by its number, or list those with this text in a name or a phone. No text lists the open ones.
    Find {
        text: String,
    },
    /// Open a receipt for a deposit.
    PayDeposit {
        number: String,
        amount: Money,
    },
    /// Open a receipt on which the order's goods have their agreed prices, and which its deposit pays.
    Collect {
        number: String,
        goods: CollectedGoods,
    },
    /// Free its goods. The deposit stays until it is refunded or pays for a sale.
    Cancel {
        number: String,
    },
    /// Open a return for a part of the deposit or, with `None`, for all of it.
    RefundDeposit {
        number: String,
        amount: Option<Money>,
    },
    Print {
        number: String,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NewOrderAtTill {
    pub kind: CustomerOrderKind,
    pub customer: OrderCustomer,
    pub due: Option<NaiveDate>,
    /// A receipt for this much is opened at once.
    pub deposit: Money,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CollectedGoods {
    /// All that is left goes on the receipt, except for goods about which the till must ask.
    #[default]
    All,
    /// The cashier scans what the customer takes.
    Scanned,
}

/// A till asks the head office, and its store passes that on. Repeat: yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderInquiry {
    /// This was the till's last receipt about any order. An answer that does not allow for it would be out of date.
    pub after: Option<ReceiptId>,
    pub about: OrderInquiryKind,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OrderInquiryKind {
    Find {
        text: String,
    },
    /// Keep the order for this receipt, if it is still at `version`. The receipt's document ends the hold.
    Hold {
        order: Uuid,
        version: Uuid,
        receipt: ReceiptId,
        receipt_number: String,
    },
    Cancel {
        order: Uuid,
        operator: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OrderInquiryAnswer {
    /// It is the order with that number, or the one that was cancelled.
    Order(Box<CustomerOrder>),
    Matches(Vec<CustomerOrderSummary>),
    Held,
    Refused(SaleError),
}

/// Says what a receipt did for a customer's order, or was about to do if it was cancelled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReceiptOrder {
    pub id: Uuid,
    pub number: String,
    pub step: OrderStep,
    /// This much of the deposit was paid, refunded or used.
    pub amount: Money,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lines: Vec<CollectedLine>,
    /// The deposit that a sale has used was paid by these tenders, so a return of its goods goes back to them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub paid_by: Vec<ReceiptTender>,
    /// The shop holds this much after the receipt, as far as the till knew.
    pub deposit: Money,
    /// The customer has this much left to pay after it.
    pub balance: Money,
    /// Only the receipt that places the order has them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub terms: Option<CustomerOrderTerms>,
    /// The receipt is one of the two that correct the tender of the deposit which this receipt has taken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrects: Option<Uuid>,
}

impl Receipt {
    /// Returns what the closed receipt adds to its order, if anything.
    pub fn order_entry(&self) -> Option<OrderEntry> {
        let order = self.order.as_deref().filter(|order| order.amount.is_positive() || !order.lines.is_empty())?;
        let kind = match order.step {
            OrderStep::Placement => return None,
            OrderStep::Deposit => OrderEntryKind::Deposit,
            OrderStep::Refund => OrderEntryKind::Refund,
            OrderStep::Collection => OrderEntryKind::Collection,
        };
        Some(OrderEntry {
            id: self.uid.0,
            kind,
            at: self.at,
            day: self.business_day,
            store: self.store.clone(),
            who: self.operator.to_string(),
            receipt: Some(self.full_number()),
            reference: String::new(),
            amount: order.amount,
            tenders: if order.step.moves_only_money() { self.net_tenders() } else { Vec::new() },
            lines: order.lines.clone(),
            corrects: order.corrects,
        })
    }

    fn net_tenders(&self) -> Vec<Tender> {
        let mut change = self.change;
        let mut tenders = Vec::new();
        for paid in &self.tenders {
            let given_back = if paid.tender == TenderKind::Cash { change.min(paid.amount) } else { Money::ZERO };
            change -= given_back;
            tenders.push(Tender { amount: paid.amount - given_back, ..paid.to_payment() });
        }
        tenders
    }
}
