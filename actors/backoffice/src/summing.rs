//! Sums that are made in the background: by cashier for days from before the upgrade, and of the whole chain by day.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::scratch::{rows, run};
use db::writes::Writes;
use messages::v1::receipt::Receipt;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DbErr, Value};

use crate::reports::sums::{LARGE_DAY_RECEIPTS, SHAPES, SumsRow};
use crate::totals::{DayTotals, Sums, write_cashiers};

/// Leaves most of the time to new receipts.
const PAUSE: Duration = Duration::from_millis(20);
/// A day that got no receipt for this long is summed.
const QUIET: Duration = Duration::from_secs(180);
const RETRY: Duration = Duration::from_secs(600);
/// Receipts that are decoded before other actors get the thread.
const DECODED_AT_ONCE: usize = 200;

pub fn old_cashiers(database: Database) -> ChildSpec<PeriodicTask> {
    PeriodicTask::spec("trade/old-cashiers", Duration::ZERO, RETRY, async move || split_days(&database).await)
}

/// Newest day first. Safe to interrupt and to run twice.
pub async fn split_days(database: &Database) -> Result<(), DbErr> {
    let next = "SELECT business_day, store FROM sales_store WHERE unsplit = 1 ORDER BY business_day DESC LIMIT 1";
    while let Some((day, store)) = rows(&database.reader, next, []).await?.pop() {
        split(database, day, store).await?;
        tokio::time::sleep(PAUSE).await;
    }
    Ok(())
}

async fn split(database: &Database, day: NaiveDate, store: String) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let key = || [Value::from(day), store.as_str().into()];
    let lock = "UPDATE sales_store SET unsplit = 0 WHERE business_day = $1 AND store = $2 RETURNING receipts, sales, returns, vat";
    let (receipts, sales, returns, vat): (i64, i64, i64, i64) =
        rows(&transaction, lock, key()).await?.pop().unwrap_or_default();
    let select = "SELECT body FROM receipt WHERE business_day = $1 AND store = $2 AND kind IN ('sale', 'return')";
    let mut totals = DayTotals::default();
    for bodies in rows::<Vec<u8>>(&transaction, select, key()).await?.chunks(DECODED_AT_ONCE) {
        bodies.iter().filter_map(|body| Receipt::from_stored(body).ok()).for_each(|receipt| totals.add(&receipt));
        tokio::task::yield_now().await;
    }
    // Receipts that were archived or deleted go to a cashier without a number, so that the day still adds up.
    let found = totals.stores.into_values().next().unwrap_or_default();
    if found.receipts < receipts {
        totals.cashiers.entry(((day, store.clone()), String::new())).or_default().sums = Sums {
            receipts: receipts - found.receipts,
            sales: sales - found.sales,
            returns: returns - found.returns,
            vat: vat - found.vat,
        };
    }
    run(&transaction, "DELETE FROM sales_cashier WHERE business_day = $1 AND store = $2", key()).await?;
    let mut writes = Writes::new(&transaction);
    write_cashiers(&mut writes, totals.cashiers).await?;
    writes.flush().await?;
    transaction.commit().await
}

/// The number of receipts of each day.
pub type DailyReceiptCounts = BTreeMap<NaiveDate, i64>;

pub fn chain(database: Database) -> ChildSpec<PeriodicTask> {
    let seen = RefCell::default();
    let look = async move || sum_chain(&database, &seen.take()).await.map(|counts| seen.replace(counts));
    PeriodicTask::spec("trade/chain-sums", QUIET, QUIET, look)
}

/// Sums the days whose counts are as `seen`, and large days that still change. Returns the counts for the next call.
///
/// A day's sums are stamped with its count of receipts. Counts only grow, so a late receipt outdates the stamp.
pub async fn sum_chain(database: &Database, seen: &DailyReceiptCounts) -> Result<DailyReceiptCounts, DbErr> {
    let counted = "SELECT business_day, CAST(SUM(receipts) AS BIGINT) FROM sales_store GROUP BY business_day";
    let counts = DailyReceiptCounts::from_iter(rows(&database.reader, counted, []).await?);
    let stamps = DailyReceiptCounts::from_iter(
        rows(&database.reader, "SELECT business_day, receipts FROM sales_chain_day", []).await?,
    );
    for (day, count) in counts.iter().rev() {
        if stamps.get(day) != Some(count) && (seen.get(day) == Some(count) || *count >= LARGE_DAY_RECEIPTS) {
            sum_day(database, *day, *count).await?;
            tokio::time::sleep(PAUSE).await;
        }
    }
    Ok(counts)
}

/// `count` was read before the sums, so a receipt that comes in between only outdates the stamp.
async fn sum_day(database: &Database, day: NaiveDate, count: i64) -> Result<(), DbErr> {
    let mut values = Vec::<Value>::new();
    let shapes = SHAPES.iter().filter(|shape| shape.is_chained);
    for shape in shapes.clone() {
        let select = format!(
            "SELECT {} FROM {} WHERE business_day = $1 GROUP BY {}",
            shape.columns(true),
            shape.table,
            shape.group
        );
        for (key, name, counted, sales, returns, vat) in
            rows::<SumsRow>(&database.reader, &select, [day.into()]).await?
        {
            values.extend([shape.by.into(), day.into(), key.into(), name.into()]);
            values.extend([counted, sales, returns, vat].map(Value::from));
        }
    }
    let transaction = database.begin().await?;
    let stamp = "INSERT INTO sales_chain_day VALUES ($1, $2) ON CONFLICT (business_day) DO UPDATE SET receipts = $2";
    run(&transaction, stamp, [day.into(), count.into()]).await?;
    for shape in shapes {
        run(
            &transaction,
            "DELETE FROM sales_chain WHERE summed_by = $1 AND business_day = $2",
            [shape.by.into(), day.into()],
        )
        .await?;
    }
    bulk::write(&transaction, &SALES_CHAIN, values).await?;
    transaction.commit().await
}

const SALES_CHAIN: UpsertSpec =
    UpsertSpec::new("sales_chain", &["summed_by", "business_day", "key", "name", "counted", "sales", "returns", "vat"]);
