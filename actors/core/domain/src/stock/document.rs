//! Stock documents: what they hold, when they may be posted, and the movements that they make.

mod lines;
mod movements;

use std::collections::BTreeMap;

use chrono::{DateTime, FixedOffset, NaiveDate, TimeDelta};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::ids::StoreId;
use crate::item::CODE_CHARS_MAX;
use crate::limits::{AMOUNT_MAX, QUANTITY_MAX};
use crate::money::{Money, Price};
use crate::quantity::Quantity;
use crate::require;
use crate::rounding::{line_amount, worth};
use crate::validation::{ValidationError, check_amount, check_count, check_text, check_year};
use crate::vat::VatRate;

/// A hypermarket's whole range.
pub const LINES_MAX: usize = 100_000;
pub const TEXT_CHARS_MAX: usize = 500;
const PLACE_CHARS_MAX: usize = 60;
/// Clocks of stores and phones differ.
const AHEAD_MAX: TimeDelta = TimeDelta::minutes(10);
/// A unit price times any quantity still fits an amount.
const PRICE_MAX: Money = Money::from_minor(100_000_000_000);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum StockDocumentKind {
    /// Goods receipt.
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
}

impl StockDocumentKind {
    pub fn has_supplier(self) -> bool {
        matches!(self, StockDocumentKind::Order | StockDocumentKind::Delivery | StockDocumentKind::SupplierReturn)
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
    /// What the supplier's invoice calls the item.
    #[serde(skip_serializing_if = "is_default")]
    pub article: String,
    #[serde(skip_serializing_if = "is_default")]
    pub description: String,
    /// Scans that were not undone.
    #[serde(skip_serializing_if = "is_default")]
    #[schemars(skip)]
    pub scans: u32,
    /// Of a production, by the recipe at the time of posting.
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

    /// Of what is accepted, without VAT.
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

    pub fn check(&self) -> Result<(), ValidationError> {
        check_text("item", &self.item, CODE_CHARS_MAX)?;
        for (field, quantity) in [("quantity", self.quantity), ("expected", self.expected.unwrap_or_default())] {
            let fits = (Quantity::ZERO..=QUANTITY_MAX).contains(&quantity);
            require!(fits, field, "bad-range", given = quantity, min = 0, max = QUANTITY_MAX);
        }
        let fits = (Quantity::ZERO..=self.quantity).contains(&self.damaged);
        require!(fits, "damaged", "bad-range", given = self.damaged, min = 0, max = self.quantity);
        let price = self.price.unwrap_or(Price::ZERO);
        let fits = !price.is_negative() && price.rounded() <= PRICE_MAX;
        require!(fits, "price", "bad-range", given = price, min = 0, max = PRICE_MAX);
        check_amount("amount", self.invoiced.unwrap_or_default(), AMOUNT_MAX)?;
        check_amount("amount", self.amount(), AMOUNT_MAX)?;
        check_year("expires", self.expires)?;
        check_texts([("article", &self.article, TEXT_CHARS_MAX), ("name", &self.description, TEXT_CHARS_MAX)])
    }
}

fn check_texts<const N: usize>(texts: [(&str, &String, usize); N]) -> Result<(), ValidationError> {
    texts
        .into_iter()
        .filter(|(_, text, _)| !text.is_empty())
        .try_for_each(|(field, text, max)| check_text(field, text, max))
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
    /// The id of the order or the transfer that it answers, or 0.
    pub basis: i64,
    /// The id of the document that is reversed when this one is posted, or 0.
    pub replaces: i64,
    /// When the goods moved. A draft without it gets the moment of posting.
    #[schemars(with = "DateTime<FixedOffset>")]
    pub at: Option<DateTime<FixedOffset>>,
    /// When an order is to be delivered.
    pub due: Option<NaiveDate>,
    /// The number of the supplier's invoice.
    pub reference: String,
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

    pub fn quantities(&self) -> BTreeMap<&str, Quantity> {
        let mut sums = BTreeMap::new();
        for line in &self.lines {
            sums.entry(line.item.as_str()).and_modify(|sum| *sum = *sum + line.quantity).or_insert(line.quantity);
        }
        sums
    }

    /// The lines of an order or a transfer that `answers` have not brought yet, ready to be received.
    pub fn outstanding(&self, answers: &[StockDocument]) -> Vec<DocumentLine> {
        let mut came = BTreeMap::<&str, Quantity>::new();
        for (item, quantity) in answers.iter().flat_map(StockDocument::quantities) {
            came.entry(item).and_modify(|sum| *sum = *sum + quantity).or_insert(quantity);
        }
        let rest = self.lines.iter().map(|line| {
            let came = came.entry(&line.item).or_default();
            let covered = line.quantity.min(*came);
            *came = *came - covered;
            let rest = line.quantity - covered;
            DocumentLine {
                expected: Some(rest),
                price: line.price,
                vat: line.vat,
                expires: line.expires,
                ..DocumentLine::new(&line.item, rest)
            }
        });
        rest.filter(|line| line.quantity.is_positive()).collect()
    }

    /// What even a draft must meet.
    pub fn check(&self) -> Result<(), ValidationError> {
        require!(StoreId::new(&self.store).is_ok(), "store", "bad-store", given = self.store);
        check_texts([
            ("place", &self.place, PLACE_CHARS_MAX),
            ("party", &self.party, PLACE_CHARS_MAX),
            ("reference", &self.reference, PLACE_CHARS_MAX),
            ("note", &self.note, TEXT_CHARS_MAX),
        ])?;
        check_year("at", self.at)?;
        check_year("due", self.due)?;
        check_count("lines", self.lines.len(), LINES_MAX)?;
        for (line, number) in self.lines.iter().zip(1..) {
            line.check().map_err(|invalid| invalid.within(&format!("{number}"), "."))?;
            require!(self.kind.receives() || line.damaged.is_zero(), format!("{number}.damaged"), "bad-not-here");
        }
        Ok(())
    }

    /// `closed`: the last day of the closed periods.
    pub fn check_posting(&self, now: DateTime<FixedOffset>, closed: Option<NaiveDate>) -> Result<(), ValidationError> {
        self.check()?;
        require!(!self.lines.is_empty(), "", "bad-no-lines");
        require!(!self.kind.has_supplier() || !self.party.is_empty(), "supplier", "bad-empty");
        require!(self.kind != StockDocumentKind::Transfer || !self.party.is_empty(), "to_store", "bad-empty");
        require!(self.kind != StockDocumentKind::Transfer || self.party != self.store, "to_store", "bad-same-place");
        require!(self.kind != StockDocumentKind::Move || self.party != self.place, "to_place", "bad-same-place");
        for (line, number) in self.lines.iter().zip(1..) {
            let may_be_zero =
                self.kind == StockDocumentKind::Count || (self.kind.receives() && line.expected.is_some());
            require!(may_be_zero || line.quantity.is_positive(), format!("{number}.quantity"), "bad-empty");
            let needs_price = matches!(self.kind, StockDocumentKind::Delivery | StockDocumentKind::SupplierReturn)
                && line.accepted().is_positive();
            require!(!needs_price || line.price.is_some(), format!("{number}.price"), "bad-empty");
            let at = self.moment_of(line);
            require!(at <= now + AHEAD_MAX, "at", "bad-future");
            check_year("at", Some(at))?;
        }
        self.check_open(closed)
    }

    /// Nothing is posted or reversed in a closed period.
    pub fn check_open(&self, closed: Option<NaiveDate>) -> Result<(), ValidationError> {
        let Some(closed) = closed.filter(|_| self.kind != StockDocumentKind::Order) else { return Ok(()) };
        let is_open = self.lines.iter().all(|line| self.moment_of(line).date_naive() > closed);
        require!(is_open, "", "bad-closed", given = closed);
        Ok(())
    }

    /// Goods arrive only after they were sent, and no more than were sent. `others` are the arrivals before this one.
    pub fn check_arrival(&self, transfer: &StockDocument, others: &[StockDocument]) -> Result<(), ValidationError> {
        require!(self.at >= transfer.at, "at", "bad-before-dispatch");
        let open = StockDocument { lines: transfer.outstanding(others), ..StockDocument::default() };
        let open = open.quantities();
        for (item, quantity) in self.quantities() {
            let max = open.get(item).copied().unwrap_or_default();
            require!(quantity <= max, "", "bad-more-than-sent", given = item, max = max);
        }
        Ok(())
    }

    pub fn moment_of(&self, line: &DocumentLine) -> DateTime<FixedOffset> {
        let at = self.at.unwrap_or_default();
        let counted =
            line.counted_ms.filter(|_| self.kind == StockDocumentKind::Count).and_then(DateTime::from_timestamp_millis);
        let offset = line.counted_offset_s.and_then(FixedOffset::east_opt).unwrap_or(at.timezone());
        counted.map_or(at, |counted| counted.with_timezone(&offset))
    }
}
