//! Sums by the name and rate of a tax. They are net of returns, as a tax return states them.

use std::collections::BTreeMap;

use db::bulk::{self, UpsertSpec};
use db::writes::Writes;
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tax::{TaxSum, TaxSummary};
use domain::vat::VatRate;
use messages::v1::receipt::{Receipt, ReceiptLine};
use sea_orm::{DbErr, FromQueryResult, Value};

use super::DayKey;

const SALES_TAX: UpsertSpec =
    UpsertSpec::sums("sales_tax", &["business_day", "store", "name", "rate"], &["receipts", "base", "exempt", "tax"]);

/// Goods without tax stand under an empty name and the number of [`VatRate::None`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TaxKey {
    pub(crate) day: DayKey,
    pub(crate) name: String,
    pub(crate) rate: i64,
}

/// Amounts are in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, FromQueryResult)]
pub(crate) struct TaxSums {
    pub(crate) receipts: i64,
    pub(crate) base: i64,
    pub(crate) exempt: i64,
    pub(crate) tax: i64,
}

pub(super) fn add(totals: &mut BTreeMap<TaxKey, TaxSums>, day: &DayKey, receipt: &Receipt) {
    let sign = match receipt.kind {
        ReceiptKind::Sale => 1,
        ReceiptKind::Return => -1,
    };
    for sum in each_tax(receipt) {
        let sums = totals.entry(TaxKey { day: day.clone(), name: sum.name, rate: sum.rate.number() }).or_default();
        sums.receipts += 1;
        sums.base += sign * sum.base.minor();
        sums.exempt += sign * sum.exempt.minor();
        sums.tax += sign * sum.amount.minor();
    }
}

/// The taxes of the receipt, and its goods without tax.
fn each_tax(receipt: &Receipt) -> Vec<TaxSum> {
    let lines = || receipt.lines.iter().filter(|line| !line.voided);
    if receipt.tax.is_none() && lines().all(|line| line.taxes.is_empty()) {
        return by_rate_alone(receipt);
    }

    let mut summary = TaxSummary::of(receipt.price_vat(), lines().map(ReceiptLine::taxed));
    if lines().any(|line| line.vat_rate == VatRate::None && line.taxes.is_empty()) {
        summary.taxes.push(TaxSum { base: summary.untaxed, ..unnamed(VatRate::None) });
    }
    summary.taxes
}

/// Receipts without named taxes were once summed by rate alone, with the VAT that they state, and must give the same
/// sums now.
fn by_rate_alone(receipt: &Receipt) -> Vec<TaxSum> {
    let mut rates: BTreeMap<VatRate, TaxSum> = BTreeMap::new();
    for line in receipt.lines.iter().filter(|line| !line.voided) {
        rates.entry(line.vat_rate).or_insert_with(|| unnamed(line.vat_rate)).base += line.amount;
    }
    for stated in &receipt.vat {
        let sum = rates.entry(stated.rate).or_insert_with(|| unnamed(stated.rate));
        sum.base -= stated.amount;
        sum.amount += stated.amount;
    }
    rates.into_values().collect()
}

fn unnamed(rate: VatRate) -> TaxSum {
    TaxSum { name: String::new(), rate, base: Money::ZERO, amount: Money::ZERO, exempt: Money::ZERO }
}

pub(super) async fn write(writes: &mut Writes<'_>, totals: BTreeMap<TaxKey, TaxSums>) -> Result<(), DbErr> {
    let mut rows: Vec<Value> = Vec::new();
    for (TaxKey { day: (day, store), name, rate }, sums) in totals {
        rows.extend([day.into(), store.into(), name.into(), rate.into()]);
        rows.extend([sums.receipts, sums.base, sums.exempt, sums.tax].map(Value::from));
    }
    bulk::add(writes, &SALES_TAX, rows).await
}
