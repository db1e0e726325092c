//! Stores the receipts of an earlier till with their sums, which the sales reports add to their own.

use std::collections::BTreeMap;

use chrono::{NaiveDate, Timelike};
use db::QueryExt;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::lookup::LookupSpec;
use messages::codec::stored::compress;
use messages::codec::to_body;
use sea_orm::{DbErr, FromQueryResult, Value};
use trade::past::{self, PastLine, PastReceipt, PastSale};

use crate::reports::best_sellers::drop_rankings_since;

/// The sums by tender have all of the history under this key.
pub(crate) const EARLIER_TILL: &str = "earlier_till";

const RECEIPTS: UpsertSpec = UpsertSpec {
    key: &["reference"],
    replace: &["business_day", "customer", "body"],
    ..UpsertSpec::new("past_receipt", &[])
};
const SUMS: UpsertSpec = UpsertSpec {
    new: &["name"],
    ..UpsertSpec::sums(
        "past_sum",
        &["summed_by", "business_day", "store", "key"],
        &["counted", "sales", "returns", "vat", "sale_receipts", "goods_discounts", "goods_returns"],
    )
};
const STORED: LookupSpec = LookupSpec::new("past_receipt", &["reference"], "reference, customer, body");

#[derive(FromQueryResult)]
struct StoredRow {
    reference: String,
    customer: String,
    body: Vec<u8>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SumKey<'a> {
    summed_by: &'static str,
    day: NaiveDate,
    store: &'a str,
    key: std::borrow::Cow<'a, str>,
}

/// The amounts are in minor units.
#[derive(Default)]
struct PastSums<'a> {
    name: &'a str,
    counted: i64,
    sales: i64,
    returns: i64,
    vat: i64,
    sale_receipts: i64,
    goods_discounts: i64,
    goods_returns: i64,
}

impl PastSums<'_> {
    fn add(&mut self, line: &PastLine, times: i64) {
        if line.total.is_negative() {
            self.returns -= times * line.total.minor();
            self.goods_returns -= times * line.net().minor();
        } else {
            self.sales += times * line.total.minor();
            self.goods_discounts += times * line.discount.minor();
        }
        self.vat += times * line.tax.minor();
    }

    fn figures(&self) -> [i64; 7] {
        [self.counted, self.sales, self.returns, self.vat, self.sale_receipts, self.goods_discounts, self.goods_returns]
    }
}

fn add_receipt<'a>(all: &mut BTreeMap<SumKey<'a>, PastSums<'a>>, receipt: &'a PastReceipt, times: i64) {
    let key = |summed_by, key| SumKey { summed_by, day: receipt.day, store: &receipt.store, key };
    let of_hour = all.entry(key("hour", receipt.at.hour().to_string().into())).or_default();
    of_hour.counted += times;
    of_hour.sale_receipts += times * i64::from(!receipt.charged().is_negative());
    receipt.lines.iter().for_each(|line| of_hour.add(line, times));
    for line in &receipt.lines {
        let of_item = all.entry(key("product", line.code.as_str().into())).or_default();
        of_item.name = &line.name;
        of_item.counted += times;
        of_item.add(line, times);
    }
}

/// Stores some thousands of lines in one transaction. A receipt replaces the one with its reference, unless only that
/// one has items. One process at a time may call it.
pub async fn store(database: &Database, sales: Vec<PastSale>) -> Result<(), DbErr> {
    let mut by_reference = BTreeMap::from_iter(sales.into_iter().map(|sale| (sale.receipt.reference(), sale)));
    let references = by_reference.keys().map(|reference| reference.as_str().into()).collect();
    let mut replaced = Vec::new();
    for StoredRow { reference, customer, body } in STORED.fetch(&database.reader, references).await? {
        let old = past::decode(&body)?;
        let Some(new) = by_reference.get_mut(&reference) else { continue };
        if new.customer.is_empty() {
            new.customer.clone_from(&customer);
        }
        if old.has_items() && !new.receipt.has_items() {
            new.receipt = old.clone();
        }
        if new.receipt == old && new.customer == customer {
            by_reference.remove(&reference);
        } else {
            replaced.push(old);
        }
    }

    let mut sums = BTreeMap::new();
    replaced.iter().for_each(|old| add_receipt(&mut sums, old, -1));
    let mut rows = Vec::<Value>::new();
    for (reference, PastSale { receipt, customer }) in &by_reference {
        add_receipt(&mut sums, receipt, 1);
        let body = compress(&to_body(receipt));
        rows.extend([reference.as_str().into(), receipt.day.into(), customer.as_str().into(), body.into()]);
    }
    let Some(first_day) = sums.keys().map(|key| key.day).min() else { return Ok(()) };
    let last_day = sums.keys().map(|key| key.day).max().unwrap_or(first_day);
    let mut sum_rows = Vec::<Value>::new();
    for (SumKey { summed_by, day, store, key }, sums) in sums {
        sum_rows.extend([summed_by.into(), day.into(), store.into(), key.as_ref().into(), sums.name.into()]);
        sum_rows.extend(sums.figures().map(Value::from));
    }

    let transaction = database.begin().await?;
    bulk::write(&transaction, &RECEIPTS, rows).await?;
    bulk::write(&transaction, &SUMS, sum_rows).await?;
    if !replaced.is_empty() {
        let emptied = "DELETE FROM past_sum WHERE summed_by IN ('hour', 'product') \
                       AND business_day BETWEEN $1 AND $2 AND counted = 0";
        db::sql(emptied, [first_day.into(), last_day.into()]).execute(&transaction).await?;
    }
    drop_rankings_since(&transaction, first_day).await?;
    transaction.commit().await
}

/// Removes all of the history, a day at a time, so that the tills' receipts need not wait.
pub async fn clear(database: &Database) -> Result<(), DbErr> {
    let first = "SELECT business_day FROM past_sum WHERE summed_by = 'hour' ORDER BY business_day LIMIT 1";
    while let Some(day) = db::sql(first, []).fetch_value::<NaiveDate>(&database.reader).await? {
        let transaction = database.begin().await?;
        let sums = "DELETE FROM past_sum WHERE summed_by IN ('hour', 'product') AND business_day <= $1";
        db::sql(sums, [day.into()]).execute(&transaction).await?;
        // A reference begins with the day on the calendar, which may be the one after the business day.
        let end = day.checked_add_days(chrono::Days::new(2)).unwrap_or(day).to_string();
        let receipts = "DELETE FROM past_receipt WHERE reference < $1 AND business_day <= $2";
        db::sql(receipts, [end.into(), day.into()]).execute(&transaction).await?;
        drop_rankings_since(&transaction, day).await?;
        transaction.commit().await?;
    }
    Ok(())
}
