//! The sums of the whole chain by day, which are made in the background.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::{QueryExt, SelectExt};
use migrations::trade::sales_chain_day;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::sea_query::OnConflict;
use sea_orm::{DbErr, EntityTrait, Set, Value};

use crate::reports::sum_columns::SumsSchema;
use crate::reports::sums::{GROUPINGS, Grouping, LARGE_DAY_RECEIPTS, NameColumn, SalesSumsRow};
use crate::reports::{best_sellers, indexed_items, summary};

/// Leaves most of the time to new receipts.
const PAUSE: Duration = Duration::from_millis(20);
/// A day that got no receipt for this long is summed.
const QUIET_PERIOD: Duration = Duration::from_secs(180);

/// The number of receipts of each day.
pub type DailyReceiptCounts = BTreeMap<NaiveDate, i64>;

pub fn chain(database: Database) -> ChildSpec<PeriodicTask> {
    let previous = RefCell::default();
    let task = async move || sum_chain(&database, &previous.take()).await.map(|counts| previous.replace(counts));
    PeriodicTask::spec("trade/chain-sums", QUIET_PERIOD, QUIET_PERIOD, task)
}

/// Sums the days whose counts equal `previous`, and large days that still change. Returns the counts for the next call.
///
/// A day's sums are stamped with its count of receipts. A late receipt outdates the stamp, and a correction deletes it.
pub async fn sum_chain(database: &Database, previous: &DailyReceiptCounts) -> Result<DailyReceiptCounts, DbErr> {
    let counted =
        "SELECT business_day, CAST(SUM(receipts) AS BIGINT) AS receipts FROM sales_store GROUP BY business_day";
    let counts = counts_by_day(db::sql(counted, []).fetch_rows(&database.reader).await?);
    let stamps = counts_by_day(sales_chain_day::Entity::find().fetch_all(&database.reader).await?);
    for (day, count) in counts.iter().rev() {
        if stamps.get(day) != Some(count) && (previous.get(day) == Some(count) || *count >= LARGE_DAY_RECEIPTS) {
            sum_day(database, *day, *count).await?;
            tokio::time::sleep(PAUSE).await;
        }
    }
    // The home page's periods end yesterday, which is the newest day only until the first sale of today.
    if let Some(newest) = counts.keys().next_back() {
        for last_day in [*newest].into_iter().chain(newest.pred_opt()) {
            best_sellers::store_rankings(database, last_day).await?;
        }
    }
    Ok(counts)
}

fn counts_by_day(rows: Vec<sales_chain_day::Model>) -> DailyReceiptCounts {
    rows.into_iter().map(|row| (row.business_day, row.receipts)).collect()
}

async fn day_sums(database: &Database, grouping: &Grouping, day: NaiveDate) -> Result<Vec<SalesSumsRow>, DbErr> {
    if grouping.by == "product" {
        let snapshot = db::database::snapshot(&database.reader).await?;
        let indexed = indexed_items::of_day(&snapshot, day, NameColumn::Filled).await?;
        snapshot.commit().await?;
        if let Some(rows) = indexed {
            return Ok(rows);
        }
    }
    let columns = grouping.columns(NameColumn::Filled, SumsSchema::Current);
    let select =
        format!("SELECT {columns} FROM {} WHERE business_day = $1 GROUP BY {}", grouping.table, grouping.group);
    db::sql(select, [day.into()]).fetch_rows(&database.reader).await
}

/// `count` was read before the sums, so a receipt that comes in between only outdates the stamp.
async fn sum_day(database: &Database, day: NaiveDate, count: i64) -> Result<(), DbErr> {
    let mut values = Vec::<Value>::new();
    let groupings = GROUPINGS.iter().filter(|grouping| grouping.is_chained);
    for grouping in groupings.clone() {
        for SalesSumsRow { key, sums } in day_sums(database, grouping, day).await? {
            values.extend([grouping.by.into(), day.into(), key.into(), sums.name.into()]);
            values.extend([sums.counted, sums.sales, sums.returns, sums.vat, sums.net_sales].map(Value::from));
            values.extend([sums.sale_receipts, sums.goods_discounts, sums.goods_returns, sums.tips].map(Value::from));
        }
    }

    let postings = summary::sums_of_day(&database.reader, day).await?;

    let transaction = database.begin().await?;
    summary::store_chain_day(&transaction, day, postings).await?;
    let stamp = sales_chain_day::ActiveModel { business_day: Set(day), receipts: Set(count) };
    let replace = OnConflict::column(sales_chain_day::Column::BusinessDay)
        .update_column(sales_chain_day::Column::Receipts)
        .to_owned();
    sales_chain_day::Entity::insert(stamp).on_conflict(replace).execute(&transaction).await?;
    for grouping in groupings {
        let delete = "DELETE FROM sales_chain WHERE summed_by = $1 AND business_day = $2";
        db::sql(delete, [grouping.by.into(), day.into()]).execute(&transaction).await?;
    }
    best_sellers::drop_rankings_since(&transaction, day).await?;
    bulk::write(&transaction, &SALES_CHAIN, values).await?;
    transaction.commit().await
}

pub(crate) const SALES_CHAIN: UpsertSpec = UpsertSpec::new(
    "sales_chain",
    &[
        "summed_by",
        "business_day",
        "key",
        "name",
        "counted",
        "sales",
        "returns",
        "vat",
        "net_sales",
        "sale_receipts",
        "goods_discounts",
        "goods_returns",
        "tips",
    ],
);
