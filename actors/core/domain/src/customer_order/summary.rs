//! An order's figures as tills, scripts, lists and programs are shown them.

use chrono::NaiveDate;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{CustomerOrder, CustomerOrderKind, CustomerOrderStatus, OrderCustomer};
use crate::ids::{ItemCode, StoreId};
use crate::money::Money;
use crate::quantity::{Quantity, Unit};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CustomerOrderSummary {
    pub id: Uuid,
    pub number: String,
    pub kind: CustomerOrderKind,
    pub status: CustomerOrderStatus,
    pub store: StoreId,
    pub placed_on: NaiveDate,
    pub due: Option<NaiveDate>,
    pub customer: OrderCustomer,
    pub reference: String,
    /// It is what all its goods cost, with tax.
    pub total: Money,
    /// The shop holds this much for the customer.
    pub deposit: Money,
    /// The customer has yet to pay this much.
    pub balance: Money,
    /// No goods wait for this part of the deposit, so the shop owes it.
    pub to_refund: Money,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct CustomerOrderView {
    #[serde(flatten)]
    pub summary: CustomerOrderSummary,
    pub note: String,
    pub lines: Vec<CustomerOrderLineView>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct CustomerOrderLineView {
    pub item: ItemCode,
    pub name: String,
    pub quantity: Quantity,
    pub unit: Unit,
    /// It is what the whole line costs, without any tax that is added to prices.
    pub amount: Money,
    pub collected: Quantity,
    pub reserved: Quantity,
}

impl CustomerOrder {
    pub fn summary(&self) -> CustomerOrderSummary {
        CustomerOrderSummary {
            id: self.id,
            number: self.number.clone(),
            kind: self.kind(),
            status: self.status(),
            store: self.terms.store.clone(),
            placed_on: self.placed_at.date_naive(),
            due: self.terms.due,
            customer: self.terms.customer.clone(),
            reference: self.terms.reference.clone(),
            total: self.terms.total(),
            deposit: self.deposit(),
            balance: self.balance(),
            to_refund: self.surplus(),
        }
    }

    pub fn view(&self) -> CustomerOrderView {
        let reserved = self.reserved();
        let lines = self.terms.lines.iter().map(|line| CustomerOrderLineView {
            item: line.code.clone(),
            name: line.name.clone(),
            quantity: line.quantity,
            unit: line.unit,
            amount: line.amount,
            collected: self.collected(line.line),
            reserved: reserved.iter().filter(|kept| kept.ordered.line == line.line).map(|kept| kept.quantity).sum(),
        });
        CustomerOrderView { summary: self.summary(), note: self.terms.note.clone(), lines: lines.collect() }
    }
}
