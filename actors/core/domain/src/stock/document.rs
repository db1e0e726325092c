//! Stock documents and their sums. The stock feature posts them, and the exchange writes them for accountants.

mod lines;

use std::collections::BTreeMap;

use chrono::{DateTime, FixedOffset, NaiveDate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::allocation::spread;
use crate::business_day::DayEnd;
use crate::money::{Money, Price};
use crate::quantity::Quantity;
use crate::rounding::{line_amount, worth};
use crate::vat::VatRate;

/// A hypermarket's whole range.
pub const LINES_MAX: usize = 100_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum StockDocumentKind {
    /// Delivery.
    #[default]
    Delivery,
    /// Stocktake.
    Count,
    Order,
    WriteOff,
    /// To another store. The goods are on the way until an arrival takes them in.
    Transfer,
    Arrival,
    /// To another place of the same store.
    Move,
    Production,
    SupplierReturn,
    /// A supplier lowers the price of goods that stay with us. A line's price is the credit for one unit.
    CreditNote,
    /// Goods in stock get a new cost, as in a write-down. A line's price is the new cost of one unit.
    CostChange,
    /// Freight, duty or the like is added to the cost of a delivery. A line's price is the charge for one unit.
    LandedCost,
}

impl StockDocumentKind {
    pub fn has_supplier(self) -> bool {
        use StockDocumentKind::{CreditNote, Delivery, LandedCost, Order, SupplierReturn};
        matches!(self, Order | Delivery | SupplierReturn | CreditNote | LandedCost)
    }

    /// Tells whether a line without a VAT rate takes its item's. Freight is not taxed like the goods that it carries.
    pub fn takes_item_rates(self) -> bool {
        self.has_supplier() && self != StockDocumentKind::LandedCost
    }

    /// The supplier wants to be paid for it.
    pub fn is_invoiced(self) -> bool {
        matches!(self, StockDocumentKind::Delivery | StockDocumentKind::LandedCost)
    }

    /// It changes what goods cost, and moves none.
    pub fn changes_cost(self) -> bool {
        matches!(self, StockDocumentKind::CreditNote | StockDocumentKind::CostChange | StockDocumentKind::LandedCost)
    }

    /// Its lines say what was expected and what is damaged.
    pub fn receives(self) -> bool {
        matches!(self, StockDocumentKind::Delivery | StockDocumentKind::Arrival)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum DocumentState {
    #[default]
    Draft,
    Posted,
    Reversed,
    /// A draft that was thrown away.
    Deleted,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum WriteOffReason {
    #[default]
    Damaged,
    Expired,
    Lost,
    Stolen,
    OwnUse,
    Tasting,
    InTransit,
    // A dish was made and then voided, or its guests left without paying.
    Waste,
    WalkOut,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum SpreadRule {
    /// In proportion to what the goods cost on the delivery.
    #[default]
    ByValue,
    ByQuantity,
    /// Every line gets the same.
    Equally,
}

/// One sum of freight or duty, which is spread over the lines of its document.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct LandedCharge {
    /// It is without VAT.
    pub amount: Money,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "VatRate")]
    pub vat: Option<VatRate>,
    #[serde(default)]
    pub spread: SpreadRule,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline, !deny_unknown_fields, extend("required" = ["item", "quantity"]))]
pub struct DocumentLine {
    pub item: String,
    /// Ordered, received, counted or made, in the item's own unit.
    pub quantity: Quantity,
    /// Of `quantity`. A supplier takes it back; of an arrival it is written off.
    #[serde(skip_serializing_if = "is_default")]
    pub damaged: Quantity,
    /// By the order, the invoice or the transfer.
    #[serde(skip_serializing_if = "is_default")]
    pub expected: Option<Quantity>,
    /// Of a unit, without VAT. In a count it values a surplus, as for opening stock.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(with = "Price")]
    pub price: Option<Price>,
    /// The invoice's sum for `expected`, without VAT. It is more exact than the price.
    #[serde(skip_serializing_if = "is_default")]
    pub invoiced: Option<Money>,
    #[serde(skip_serializing_if = "is_default")]
    pub vat: Option<VatRate>,
    #[serde(skip_serializing_if = "is_default")]
    pub expires: Option<NaiveDate>,
    /// When the item was counted, if not at the document's moment.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub counted_ms: Option<i64>,
    /// Seconds east of UTC at that moment, if the clocks have changed since the document's own time.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub counted_offset_s: Option<i32>,
    /// The quantity that the supplier's invoice states, in the supplier's own unit, such as cases. Together with
    /// `expected` it tells how many of our units one of theirs holds.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub billed: Option<Quantity>,
    /// What the supplier's invoice calls the item.
    #[serde(skip_serializing_if = "is_default")]
    pub article: String,
    #[serde(skip_serializing_if = "is_default")]
    pub description: String,
    /// Scans that were not undone.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub scans: u32,
    /// The ingredients of a production, by the recipe at the time of posting.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub parts: Vec<(String, Quantity)>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl DocumentLine {
    pub fn new(item: impl Into<String>, quantity: Quantity) -> DocumentLine {
        DocumentLine { item: item.into(), quantity, ..DocumentLine::default() }
    }

    pub fn accepted(&self) -> Quantity {
        self.quantity - self.damaged
    }

    /// Returns the value of the accepted goods, without VAT.
    pub fn amount(&self) -> Money {
        match self.invoiced.zip(self.expected.filter(|expected| expected.is_positive())) {
            Some((sum, expected)) => worth(sum, self.accepted(), expected),
            None => line_amount(self.price.unwrap_or(Price::ZERO), self.accepted()),
        }
    }

    pub fn vat_amount(&self) -> Money {
        self.vat.map_or(Money::ZERO, |rate| rate.added_to(self.amount()))
    }

    /// More or less came than expected, or some of it is damaged.
    pub fn differs(&self) -> bool {
        self.damaged.is_positive() || self.expected.is_some_and(|expected| expected != self.quantity)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(inline, !deny_unknown_fields, extend("required" = ["kind", "store", "lines"]))]
pub struct StockDocument {
    #[schemars(skip)]
    pub id: i64,
    /// Given at posting: from 1 for each store and kind, without gaps.
    #[schemars(skip)]
    pub number: i64,
    /// Rises with every change.
    #[schemars(skip)]
    pub version: u32,
    #[schemars(with = "String", extend("enum" = ["draft", "posted"]))]
    pub state: DocumentState,
    pub kind: StockDocumentKind,
    pub store: String,
    /// Empty: the sales floor.
    pub place: String,
    /// The supplier's id, the other store of a transfer or an arrival, or the place that goods move to.
    pub party: String,
    /// The id of the order, the transfer or the delivery that it answers, or 0.
    pub basis: i64,
    /// The id of the document that is reversed when this one is posted, or 0.
    pub replaces: i64,
    /// When the goods moved. A draft without it gets the moment of posting.
    #[schemars(with = "DateTime<FixedOffset>")]
    pub at: Option<DateTime<FixedOffset>>,
    /// Its store's days ended at this hour when it was posted. Without it, they ended at midnight.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(skip)]
    pub day_end_hour: Option<DayEnd>,
    /// When an order is to be delivered.
    pub due: Option<NaiveDate>,
    /// The number of the supplier's invoice.
    pub reference: String,
    /// The date of that invoice, if it is not the day of `at`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub invoice_day: Option<NaiveDate>,
    /// The invoice must be paid by this day. Without it, the supplier's terms of payment decide.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pay_by: Option<NaiveDate>,
    /// The sum with VAT that the invoice states. It may differ from that of the lines only by rounding.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Money")]
    pub invoice_total: Option<Money>,
    /// A landed cost with a charge has its lines worked out, from all goods of its delivery if it lists none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "LandedCharge")]
    pub charge: Option<LandedCharge>,
    pub reason: WriteOffReason,
    pub note: String,
    /// A count of everything in the place: what is not on it is gone.
    pub is_full: bool,
    /// Quantities come from a scanner, no longer from the order or the invoice.
    #[schemars(skip)]
    pub is_scanned: bool,
    #[serde(deserialize_with = "lines::read")]
    pub lines: Vec<DocumentLine>,
}

impl StockDocument {
    pub fn new(kind: StockDocumentKind, store: impl Into<String>) -> StockDocument {
        StockDocument { kind, store: store.into(), ..StockDocument::default() }
    }

    pub fn amount(&self) -> Money {
        self.lines.iter().map(DocumentLine::amount).sum()
    }

    /// Returns the VAT of each line. That of a charge is computed once and then spread, as its invoice has one line.
    pub fn vat_amounts(&self) -> Vec<Money> {
        match self.charge.and_then(|charge| charge.vat) {
            Some(rate) => {
                spread(rate.added_to(self.amount()), &Vec::from_iter(self.lines.iter().map(DocumentLine::amount)))
            }
            None => self.lines.iter().map(DocumentLine::vat_amount).collect(),
        }
    }

    /// Returns the value of the accepted goods with VAT.
    pub fn gross_amount(&self) -> Money {
        self.amount() + self.vat_amounts().into_iter().sum()
    }

    pub fn quantities(&self) -> BTreeMap<&str, Quantity> {
        let mut sums = BTreeMap::new();
        for line in &self.lines {
            sums.entry(line.item.as_str()).and_modify(|sum| *sum = *sum + line.quantity).or_insert(line.quantity);
        }
        sums
    }

    pub fn moment_of(&self, line: &DocumentLine) -> DateTime<FixedOffset> {
        let at = self.at.unwrap_or_default();
        let counted =
            line.counted_ms.filter(|_| self.kind == StockDocumentKind::Count).and_then(DateTime::from_timestamp_millis);
        let offset = line.counted_offset_s.and_then(FixedOffset::east_opt).unwrap_or(at.timezone());
        counted.map_or(at, |counted| counted.with_timezone(&offset))
    }

    /// Returns the business day of a moment of this document, which must be posted.
    pub fn day_of(&self, at: DateTime<FixedOffset>) -> NaiveDate {
        self.day_end_hour.unwrap_or(DayEnd::MIDNIGHT).day_of(at.naive_local())
    }

    /// Returns the business day of a posted document.
    pub fn day(&self) -> NaiveDate {
        self.day_of(self.at.unwrap_or_default())
    }
}
