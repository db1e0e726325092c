//! Sums over receipts, computed in memory and then added to the tables of sums in a few statements.
//!
//! The same arithmetic serves the ledger (a batch at a time) and the rebuild (a store at a time), so they cannot
//! differ.

pub(crate) mod taxes;

use std::collections::BTreeMap;

use chrono::{NaiveDate, Timelike};
use compact_str::CompactString;
use db::bulk::{self, BulkStatement, RowBuffer, UpsertSpec};
use db::writes::Writes;
use domain::receipt::ReceiptKind;
use domain::receipt::account::MovementKind;
use domain::receipt::off::OffBy;
use domain::tender::{TenderKind, Wallet};
use domain::word::word_of;
use hashbrown::HashMap;
use messages::v1::receipt::{Receipt, ReceiptLine};
use sea_orm::{DbErr, FromQueryResult, Value};

use taxes::{TaxKey, TaxSums};

/// `hq-node rebuild` prints the name of this type.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, FromQueryResult)]
pub(crate) struct Sums {
    pub(crate) receipts: i64,
    pub(crate) sales: i64,
    pub(crate) returns: i64,
    pub(crate) vat: i64,
}

impl Sums {
    fn negate(&mut self) {
        *self = Sums { receipts: -self.receipts, sales: -self.sales, returns: -self.returns, vat: -self.vat };
    }

    fn add(&mut self, kind: ReceiptKind, amount: i64, vat: i64) {
        match kind {
            ReceiptKind::Sale => {
                self.sales += amount;
                self.vat += vat;
            }
            ReceiptKind::Return => {
                self.returns += amount;
                self.vat -= vat;
            }
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ItemSums {
    pub(crate) name: CompactString,
    pub(crate) quantity: i64,
    /// `receipts` counts lines here.
    pub(crate) sums: Sums,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, FromQueryResult)]
pub(crate) struct CashierSums {
    #[sea_orm(nested)]
    pub(crate) sums: Sums,
    /// Given by hand, on sales.
    pub(crate) discounts: i64,
    /// Paid out for returns that name no sale.
    pub(crate) without_receipt: i64,
}

#[derive(Default)]
struct RateTurnover {
    amount: i64,
    vat: i64,
}

/// Names a business day of a store. The keys of [`DayTotals`] are tuples because `hq-node rebuild` prints them so.
pub(crate) type DayKey = (NaiveDate, String);

#[derive(Debug, Default)]
pub(crate) struct DayTotals {
    pub(crate) stores: BTreeMap<DayKey, Sums>,
    pub(crate) cashiers: BTreeMap<(DayKey, String), CashierSums>,
    pub(crate) hours: BTreeMap<(DayKey, i64, i64), Sums>,
    pub(crate) items: BTreeMap<DayKey, HashMap<CompactString, ItemSums>>,
    pub(crate) tenders: BTreeMap<(DayKey, String), Sums>,
    pub(crate) rates: BTreeMap<(DayKey, i64), Sums>,
    pub(crate) taxes: BTreeMap<TaxKey, TaxSums>,
    /// Keyed by card or phone and by asset: [`MONEY`] or a points programme.
    pub(crate) customers: BTreeMap<(DayKey, String, i64), Sums>,
}

/// These tables have the sums, each with the column that counts what a row is made of.
pub(crate) const TABLES: [(&str, &str); 8] = [
    ("sales_store", "receipts"),
    ("sales_cashier", "receipts"),
    ("sales_hour", "receipts"),
    ("sales_item", "lines"),
    ("sales_tender", "receipts"),
    ("sales_customer", "receipts"),
    ("sales_vat", "receipts"),
    ("sales_tax", "receipts"),
];

/// The asset number for money; all others are programmes.
pub const MONEY: i64 = 0;

fn manual_discounts(line: &ReceiptLine) -> i64 {
    let parts = line.discount_parts();
    parts.iter().filter(|part| part.by == OffBy::Hand).map(|part| part.amount.minor()).sum()
}

/// Names the money of a receipt that is no revenue: its goods count on the day on which they are handed over.
fn held_as(receipt: &Receipt) -> Option<&'static str> {
    if receipt.moves_deposit() { Some("deposit_taken") } else { receipt.pays_debt().then_some("debt_paid") }
}

impl DayTotals {
    /// Add a closed receipt whose sums have been checked to the day that it counts for.
    pub(crate) fn add(&mut self, receipt: &Receipt, day: NaiveDate) {
        let day: DayKey = (day, receipt.store.as_str().to_owned());
        let held_as = held_as(receipt);
        self.add_total(&day, receipt, held_as.is_none());
        if let Some(word) = held_as {
            // The row offsets the money, so that the ways of payment still add up to the sales.
            let sums = self.tenders.entry((day.clone(), word.to_owned())).or_default();
            sums.receipts += 1;
            sums.add(receipt.kind, -receipt.total.minor(), 0);
        } else {
            self.add_lines(&day, receipt);
            taxes::add(&mut self.taxes, &day, receipt);
            self.add_customers(&day, receipt);
        }
        self.add_tenders(day, receipt);
    }

    /// Adds the receipt as a whole to its hour, its cashier and its store.
    fn add_total(&mut self, day: &DayKey, receipt: &Receipt, is_revenue: bool) {
        let kind = receipt.kind;
        let total = if is_revenue { receipt.total.minor() } else { 0 };
        let vat = receipt.vat.iter().map(|sum| sum.amount.minor()).sum();
        let hour =
            self.hours.entry((day.clone(), i64::from(receipt.till.0), i64::from(receipt.at.hour()))).or_default();
        let cashier = self.cashiers.entry((day.clone(), receipt.operator.0.clone())).or_default();
        for sums in [hour, &mut cashier.sums, self.stores.entry(day.clone()).or_default()] {
            sums.receipts += 1;
            sums.add(kind, total, vat);
        }

        match kind {
            ReceiptKind::Sale => {
                cashier.discounts += receipt.lines.iter().filter(|line| !line.voided).map(manual_discounts).sum::<i64>()
            }
            ReceiptKind::Return if receipt.is_without_receipt() => cashier.without_receipt += total,
            ReceiptKind::Return => {}
        }
    }

    /// Adds the lines to their items and their VAT rates.
    fn add_lines(&mut self, day: &DayKey, receipt: &Receipt) {
        let kind = receipt.kind;
        let items = self.items.entry(day.clone()).or_default();
        let mut turnover: BTreeMap<i64, RateTurnover> = BTreeMap::new();
        for line in receipt.lines.iter().filter(|line| !line.voided) {
            let item = items.entry(line.code.0.as_str().into()).or_default();
            if item.name != line.name {
                item.name = line.name.as_str().into();
            }
            item.quantity += match kind {
                ReceiptKind::Sale => line.quantity.thousandths(),
                ReceiptKind::Return => -line.quantity.thousandths(),
            };
            item.sums.receipts += 1;
            item.sums.add(kind, line.amount.minor(), line.vat.minor());
            turnover.entry(line.vat_rate.number()).or_default().amount += line.amount.minor();
        }
        for sum in &receipt.vat {
            turnover.entry(sum.rate.number()).or_default().vat += sum.amount.minor();
        }

        for (rate, RateTurnover { amount, vat }) in turnover {
            let sums = self.rates.entry((day.clone(), rate)).or_default();
            sums.receipts += 1;
            sums.add(kind, amount, vat);
        }
    }

    /// Adds what a customer paid for goods, and points earned and taken back.
    fn add_customers(&mut self, day: &DayKey, receipt: &Receipt) {
        if let Some(number) = &receipt.customer {
            let goods = receipt.lines.iter().filter(|line| !line.voided && !line.load && line.deposit_of.is_none());
            let paid = goods.map(|line| line.amount.minor()).sum();
            let sums = self.customers.entry((day.clone(), number.clone(), MONEY)).or_default();
            sums.receipts += 1;
            sums.add(receipt.kind, paid, 0);
        }
        for operation in receipt.accounts.iter().filter(|operation| operation.wallet == Wallet::Points) {
            let kind = match operation.kind {
                MovementKind::Earn => ReceiptKind::Sale,
                MovementKind::TakeBack => ReceiptKind::Return,
                MovementKind::Spend | MovementKind::PutBack | MovementKind::Load => continue,
            };
            let key = (day.clone(), operation.number.clone(), i64::from(operation.asset));
            let sums = self.customers.entry(key).or_default();
            sums.receipts += 1;
            sums.add(kind, operation.amount.minor(), 0);
        }
    }

    fn add_tenders(&mut self, day: DayKey, receipt: &Receipt) {
        let mut taken: BTreeMap<TenderKind, i64> = BTreeMap::new();
        for tender in &receipt.tenders {
            *taken.entry(tender.tender).or_default() += tender.amount.minor();
        }
        if !receipt.change.is_zero() {
            *taken.entry(TenderKind::Cash).or_default() -= receipt.change.minor();
        }
        for (tender, amount) in taken {
            let sums = self.tenders.entry((day.clone(), word_of(&tender).to_owned())).or_default();
            sums.receipts += 1;
            sums.add(receipt.kind, amount, 0);
        }
    }

    /// Returns the sums that take these out of the tables again.
    pub(crate) fn negated(mut self) -> DayTotals {
        let by_day = self.stores.values_mut().chain(self.hours.values_mut()).chain(self.tenders.values_mut());
        by_day.chain(self.rates.values_mut()).chain(self.customers.values_mut()).for_each(Sums::negate);
        for cashier in self.cashiers.values_mut() {
            cashier.sums.negate();
            cashier.discounts = -cashier.discounts;
            cashier.without_receipt = -cashier.without_receipt;
        }
        for item in self.items.values_mut().flat_map(HashMap::values_mut) {
            item.sums.negate();
            item.quantity = -item.quantity;
        }
        for sums in self.taxes.values_mut() {
            *sums = TaxSums { receipts: -sums.receipts, base: -sums.base, exempt: -sums.exempt, tax: -sums.tax };
        }
        self
    }

    /// Add these sums to the tables.
    pub(crate) async fn write(self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        // These come first, because a store's row is the lock of its sums by cashier.
        let mut rows: Vec<Value> = Vec::new();
        for ((day, store), sums) in self.stores {
            rows.extend([day.into(), store.into()]);
            rows.extend([sums.receipts, sums.sales, sums.returns, sums.vat].map(Value::from));
        }
        bulk::add(writes, &SALES_STORE, rows).await?;
        write_cashiers(writes, self.cashiers).await?;

        let mut rows: Vec<Value> = Vec::new();
        for (((day, store), till, hour), sums) in self.hours {
            rows.extend([day.into(), store.into(), till.into(), hour.into()]);
            rows.extend([sums.receipts, sums.sales, sums.returns, sums.vat].map(Value::from));
        }
        bulk::add(writes, &SALES_HOUR, rows).await?;

        let mut rows = RowBuffer::new(BulkStatement::Upsert(&SALES_ITEM));
        for ((day, store), items) in &self.items {
            // Rows are locked in the order of their keys, which is also the quickest for the index.
            let mut items = Vec::from_iter(items);
            items.sort_by_cached_key(|(code, _)| (leading_bytes(code), *code));
            for (code, ItemSums { name, quantity, sums }) in items {
                rows.value(*day).text(store).text(code);
                rows.integers(&[sums.receipts, *quantity, sums.sales, sums.returns, sums.vat]).text(name);
            }
        }
        rows.add_to(writes).await?;

        let mut rows: Vec<Value> = Vec::new();
        for (((day, store), tender), sums) in self.tenders {
            rows.extend([day.into(), store.into(), tender.into()]);
            rows.extend([sums.receipts, sums.sales, sums.returns].map(Value::from));
        }
        bulk::add(writes, &SALES_TENDER, rows).await?;

        let mut rows: Vec<Value> = Vec::new();
        for (((day, store), rate), sums) in self.rates {
            rows.extend([day.into(), store.into(), rate.into()]);
            rows.extend([sums.receipts, sums.sales, sums.returns, sums.vat].map(Value::from));
        }
        bulk::add(writes, &SALES_VAT, rows).await?;
        taxes::write(writes, self.taxes).await?;

        let mut rows: Vec<Value> = Vec::new();
        for (((day, store), number, asset), sums) in self.customers {
            rows.extend([number.into(), asset.into(), day.into(), store.into()]);
            rows.extend([sums.receipts, sums.sales, sums.returns].map(Value::from));
            rows.push(true.into());
        }
        bulk::add(writes, &SALES_CUSTOMER, rows).await
    }
}

/// These numbers are in the order of their texts, and much quicker to compare.
fn leading_bytes(text: &str) -> u128 {
    let mut bytes = [0; size_of::<u128>()];
    let length = text.len().min(bytes.len());
    bytes[..length].copy_from_slice(&text.as_bytes()[..length]);
    u128::from_be_bytes(bytes)
}

pub(crate) async fn write_cashiers(
    writes: &mut Writes<'_>,
    cashiers: BTreeMap<(DayKey, String), CashierSums>,
) -> Result<(), DbErr> {
    let mut rows: Vec<Value> = Vec::new();
    for (((day, store), operator), CashierSums { sums, discounts, without_receipt }) in cashiers {
        rows.extend([day.into(), store.into(), operator.into()]);
        rows.extend([sums.receipts, sums.sales, sums.returns, sums.vat, discounts, without_receipt].map(Value::from));
    }
    bulk::add(writes, &SALES_CASHIER, rows).await
}

const SALES_STORE: UpsertSpec =
    UpsertSpec::sums("sales_store", &["business_day", "store"], &["receipts", "sales", "returns", "vat"]);
const SALES_CASHIER: UpsertSpec = UpsertSpec::sums(
    "sales_cashier",
    &["business_day", "store", "operator"],
    &["receipts", "sales", "returns", "vat", "discounts", "without_receipt"],
);
const SALES_HOUR: UpsertSpec = UpsertSpec::sums(
    "sales_hour",
    &["business_day", "store", "till", "hour"],
    &["receipts", "sales", "returns", "vat"],
);

const SALES_ITEM: UpsertSpec = UpsertSpec {
    replace: &["name"],
    ..UpsertSpec::sums(
        "sales_item",
        &["business_day", "store", "code"],
        &["lines", "quantity", "sales", "returns", "vat"],
    )
};

const SALES_TENDER: UpsertSpec =
    UpsertSpec::sums("sales_tender", &["business_day", "store", "tender"], &["receipts", "sales", "returns"]);

const SALES_VAT: UpsertSpec =
    UpsertSpec::sums("sales_vat", &["business_day", "store", "rate"], &["receipts", "sales", "returns", "vat"]);

const SALES_CUSTOMER: UpsertSpec = UpsertSpec {
    replace: &["is_due"],
    ..UpsertSpec::sums(
        "sales_customer",
        &["number", "asset", "business_day", "store"],
        &["receipts", "sales", "returns"],
    )
};
