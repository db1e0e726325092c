//! Finds the items with the highest net sales.
//!
//! Adding up weeks of a whole chain takes longer than a page may, so the latest rankings are kept in `sales_chain`
//! under their last day. There `counted` is the [`stamp`] of what a ranking was made from.

use chrono::{Days, NaiveDate};
use db::database::Database;
use db::{Executor, QueryExt, bulk};
use sea_orm::sea_query::{Expr, Order, Query, UnionType};
use sea_orm::{DbErr, ExprTrait, Value};
use web::contributions::PANEL_ROWS_MAX;
use web::report::ReportArguments;

use super::past_sums;
use super::rows::within;
use super::sales::{ItemNetSales, chain_sales, under_current_codes};
use super::sum_columns::SumsSchema;
use super::sums::{DaySources, days};
use crate::summing::SALES_CHAIN;

/// The home page offers periods of these lengths.
const RANKED_DAYS: [u32; 2] = [7, 28];

fn ranking_name(day_count: i64) -> String {
    format!("best_of_{day_count}_days")
}

/// It grows with every receipt, and with every merge of items.
async fn stamp(database: &dyn Executor, sources: &DaySources) -> Result<i64, DbErr> {
    let merges = link::datasets::version(database, messages::v1::catalogue::MERGED_ITEMS).await?;
    Ok(sources.chained_receipts.saturating_add_unsigned(merges))
}

/// Returns up to [`PANEL_ROWS_MAX`] items, the largest first.
pub(crate) async fn best_items(database: &dyn Executor, period: &ReportArguments) -> Result<Vec<ItemNetSales>, DbErr> {
    let sources = days(database, period, "product").await?;
    let stored = stored_ranking(database, period, &sources).await?;
    if stored.is_empty() { rank(database, period, sources).await } else { Ok(stored) }
}

/// The result is empty unless a ranking was made from the same receipts.
async fn stored_ranking(
    database: &dyn Executor,
    period: &ReportArguments,
    sources: &DaySources,
) -> Result<Vec<ItemNetSales>, DbErr> {
    if !sources.are_all_chained() {
        return Ok(Vec::new());
    }
    let name = ranking_name((period.last_day() - period.first_day()).num_days() + 1);
    let select = "SELECT key AS code, sales AS net FROM sales_chain \
                  WHERE summed_by = $1 AND business_day = $2 AND counted = $3 ORDER BY sales DESC, key";
    db::sql(select, [name.into(), period.last_day().into(), stamp(database, sources).await?.into()])
        .fetch_rows(database)
        .await
}

async fn rank(
    database: &dyn Executor,
    period: &ReportArguments,
    sources: DaySources,
) -> Result<Vec<ItemNetSales>, DbErr> {
    let DaySources { chained, others, .. } = sources;
    let mut sold = Query::select()
        .expr(Expr::cust(format!("code, {} AS net", SumsSchema::Current.net_sales())))
        .from("sales_item")
        .take();
    if chained.is_empty() {
        sold.cond_where(within(period));
    } else {
        sold.and_where(Expr::col("business_day").is_in(others)).union(UnionType::All, chain_sales(chained));
    }
    sold.union(UnionType::All, past_sums::item_sales(period));
    let successors = program::items::successors(database).await?;
    let mut best = Query::select()
        .expr(Expr::cust("code, CAST(SUM(net) AS BIGINT) AS net"))
        .from_subquery(sold, "sold")
        .group_by_col("code")
        .order_by("net", Order::Desc)
        .order_by("code", Order::Asc)
        .take();
    // Two codes of one item may be among the best only together.
    if successors.is_empty() {
        best.limit(PANEL_ROWS_MAX as u64);
    }
    let mut best = under_current_codes(best.fetch_rows(database).await?, &successors);
    best.truncate(PANEL_ROWS_MAX);
    best.retain(|item| item.net > 0);
    Ok(best)
}

/// Makes the missing rankings of the periods that end on `last_day`, if all their days are summed.
pub(crate) async fn store_rankings(database: &Database, last_day: NaiveDate) -> Result<(), DbErr> {
    for day_count in RANKED_DAYS {
        let Some(first_day) = last_day.checked_sub_days(Days::new(u64::from(day_count - 1))) else { continue };
        let period = ReportArguments { may_lag: true, ..ReportArguments::between(first_day, last_day) };
        let sources = days(&database.reader, &period, "product").await?;
        if !sources.are_all_chained() || !stored_ranking(&database.reader, &period, &sources).await?.is_empty() {
            continue;
        }

        let name = ranking_name(day_count.into());
        let receipts = stamp(&database.reader, &sources).await?;
        let mut values = Vec::<Value>::new();
        for ItemNetSales { code, net } in rank(&database.reader, &period, sources).await? {
            values.extend([name.as_str().into(), last_day.into(), code.into(), "".into()]);
            values.extend([receipts, net, 0, 0, net, 0, 0, 0, 0].map(Value::from));
        }
        let transaction = database.begin().await?;
        let delete = "DELETE FROM sales_chain WHERE summed_by = $1 AND business_day = $2";
        db::sql(delete, [name.into(), last_day.into()]).execute(&transaction).await?;
        bulk::write(&transaction, &SALES_CHAIN, values).await?;
        transaction.commit().await?;
    }
    Ok(())
}

/// A rebuild may change a day's sums and keep its number of receipts, so new sums drop the rankings that may have it.
pub(crate) async fn drop_rankings_since(transaction: &dyn Executor, day: NaiveDate) -> Result<(), DbErr> {
    for day_count in RANKED_DAYS {
        let delete = "DELETE FROM sales_chain WHERE summed_by = $1 AND business_day >= $2";
        db::sql(delete, [ranking_name(day_count.into()).into(), day.into()]).execute(transaction).await?;
    }
    Ok(())
}
