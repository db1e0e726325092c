//! Rebuild: compute all sums again from the receipts, compare, and correct what differs.
//!
//! Each store gets its own transaction, which bounds memory and the time that writers wait. The totals of a month whose
//! receipts were archived cannot be recomputed, so they are left alone.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, Months, NaiveDate};
use db::database::Database;
use db::writes::Writes;
use db::{Executor, QueryExt, SelectExt};
use messages::v1::receipt::Receipt;
use migrations::trade::{receipt, sales_chain_day, sales_customer, sales_hour, sales_item, sales_tender, sales_vat};
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{
    ColumnTrait, Condition, DatabaseTransaction, DbErr, EntityTrait, ExprTrait, FromQueryResult, QueryFilter,
    QueryOrder, QuerySelect,
};
use uuid::Uuid;

use crate::find_receipt::is_closed;
use crate::totals::taxes::{TaxKey, TaxSums};
use crate::totals::{self, CashierSums, DayTotals, ItemSums, Sums};

/// Receipts read at a time.
const PAGE_ROWS: u64 = 1_000;
/// Differences that are reported one by one; the rest is only counted.
pub const DIFFERENCES_LISTED_MAX: usize = 100;

#[derive(Debug, thiserror::Error)]
pub enum RebuildError {
    #[error("the database did not answer: {0}")]
    Database(#[from] DbErr),
    #[error("receipt {uid} cannot be read, so nothing of store {store} was changed: {reason}")]
    Unreadable { uid: String, store: String, reason: String },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RebuildScope {
    /// Months that have receipts, of any store.
    MonthsWithReceipts,
    /// All months: a total without receipts counts as wrong.
    Everything,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RebuildSummary {
    pub receipts: u64,
    pub stores: u64,
    pub differences: u64,
    /// Months that have sums and no receipts, as "2026-05".
    pub archived_months: Vec<String>,
    /// The first differences, one sentence each.
    pub told: Vec<String>,
}

impl RebuildSummary {
    fn add_difference(&mut self, sentence: String) {
        self.differences += 1;
        if self.told.len() < DIFFERENCES_LISTED_MAX {
            self.told.push(sentence);
        }
    }
}

/// Check all stores. With `repair`, replace wrong totals with the recomputed ones, and have the receipts indexed again.
pub async fn rebuild(database: &Database, repair: bool, scope: RebuildScope) -> Result<RebuildSummary, RebuildError> {
    let archived = match scope {
        RebuildScope::MonthsWithReceipts => archived_months(&database.reader).await?,
        RebuildScope::Everything => Vec::new(),
    };
    let month_names = archived.iter().map(|month| month.format("%Y-%m").to_string()).collect();
    let mut summary = RebuildSummary { archived_months: month_names, ..RebuildSummary::default() };

    let stores: Vec<String> = stores(&database.reader).await?;
    for store in stores {
        let transaction = database.begin().await?;
        let before = summary.differences;
        let totals = recompute(&transaction, &store, &mut summary).await?;
        compare(&transaction, &store, &totals, &archived, &mut summary).await?;
        summary.stores += 1;

        if repair && summary.differences > before {
            remove(&transaction, &store, &archived).await?;
            let mut writes = Writes::new(&transaction);
            totals.write(&mut writes).await?;
            writes.flush().await?;
            transaction.commit().await?;
        } else {
            transaction.rollback().await?;
        }
    }
    if repair {
        receipt_index::folding::start_over(&database.writer).await?;
    }
    Ok(summary)
}

/// First days of the months that have sums and no receipt.
async fn archived_months(database: &dyn Executor) -> Result<Vec<NaiveDate>, DbErr> {
    use sales_hour::Column;
    let first = sales_hour::Entity::find().order_by_asc(Column::BusinessDay).fetch_optional(database).await?;
    let last = sales_hour::Entity::find().order_by_desc(Column::BusinessDay).fetch_optional(database).await?;
    let (Some(first), Some(last)) = (first, last) else { return Ok(Vec::new()) };

    let mut archived = Vec::new();
    let mut month = first.business_day.with_day(1).unwrap_or(first.business_day);
    while month <= last.business_day {
        let next = month + Months::new(1);
        let in_month = || Expr::col("business_day").gte(month).and(Expr::col("business_day").lt(next));
        let receipt = receipt::Entity::find().select_only().column(receipt::Column::Uid).filter(in_month()).limit(1);
        if sales_hour::Entity::find().filter(in_month()).fetch_optional(database).await?.is_some()
            && receipt.fetch_value::<Uuid>(database).await?.is_none()
        {
            archived.push(month);
        }
        month = next;
    }
    Ok(archived)
}

/// Selects a store's totals, except for archived months.
fn of_store(store: &str, archived: &[NaiveDate]) -> Condition {
    let day = || Expr::col("business_day");
    let outside = |month: &NaiveDate| day().lt(*month).or(day().gte(*month + Months::new(1)));
    archived.iter().map(outside).fold(Condition::all().add(Expr::col("store").eq(store)), Condition::add)
}

/// Every store that has a receipt, or a sum without one.
async fn stores(database: &dyn Executor) -> Result<Vec<String>, DbErr> {
    let select = "SELECT DISTINCT store FROM receipt UNION SELECT DISTINCT store FROM sales_hour \
         UNION SELECT DISTINCT store FROM sales_item UNION SELECT DISTINCT store FROM sales_tender \
         UNION SELECT DISTINCT store FROM sales_vat UNION SELECT DISTINCT store FROM sales_customer ORDER BY 1";
    db::sql(select, []).fetch_column(database).await
}

async fn recompute(
    transaction: &DatabaseTransaction,
    store: &str,
    summary: &mut RebuildSummary,
) -> Result<DayTotals, RebuildError> {
    use receipt::Column;
    let mut totals = DayTotals::default();
    let mut last_till = i64::MIN;
    let mut last_sequence = i64::MIN;
    loop {
        let page = receipt::Entity::find()
            .filter(Column::Store.eq(store))
            .filter(Column::Till.gt(last_till).or(Column::Till.eq(last_till).and(Column::Sequence.gt(last_sequence))))
            .order_by_asc(Column::Till)
            .order_by_asc(Column::Sequence)
            .limit(PAGE_ROWS)
            .fetch_all(transaction)
            .await?;
        let Some(last) = page.last() else { return Ok(totals) };
        last_till = last.till;
        last_sequence = last.sequence;

        for row in page.iter().filter(|row| is_closed(&row.kind)) {
            let receipt = Receipt::from_stored(&row.body).map_err(|error| RebuildError::Unreadable {
                uid: row.uid.to_string(),
                store: store.to_owned(),
                reason: error.to_string(),
            })?;
            totals.add(&receipt, row.business_day);
            summary.receipts += 1;
        }
    }
}

#[derive(FromQueryResult)]
struct StoredTaxSums {
    business_day: NaiveDate,
    name: String,
    rate: i64,
    #[sea_orm(nested)]
    sums: TaxSums,
}

#[derive(FromQueryResult)]
struct StoredStoreSums {
    business_day: NaiveDate,
    unsplit: i64,
    #[sea_orm(nested)]
    sums: Sums,
}

#[derive(FromQueryResult)]
struct StoredCashierSums {
    business_day: NaiveDate,
    operator: String,
    #[sea_orm(nested)]
    sums: CashierSums,
}

async fn compare(
    transaction: &DatabaseTransaction,
    store: &str,
    totals: &DayTotals,
    archived: &[NaiveDate],
    summary: &mut RebuildSummary,
) -> Result<(), DbErr> {
    let in_scope = || of_store(store, archived);
    let key = |day: NaiveDate| (day, store.to_owned());
    let sums = |receipts, sales, returns, vat| Sums { receipts, sales, returns, vat };

    let rows = sales_hour::Entity::find().filter(in_scope()).fetch_all(transaction).await?.into_iter();
    let stored = rows
        .map(|row| ((key(row.business_day), row.till, row.hour), sums(row.receipts, row.sales, row.returns, row.vat)));
    compare_table("sales_hour", stored.collect(), &totals.hours, summary);

    // The item name is copied from the latest receipt, not summed, so it is not compared.
    let nameless = |quantity, sums| ItemSums { name: "".into(), quantity, sums };
    let rows = sales_item::Entity::find().filter(in_scope()).fetch_all(transaction).await?.into_iter();
    let stored = rows.map(|row| {
        let sums = sums(row.lines, row.sales, row.returns, row.vat);
        ((key(row.business_day), row.code), nameless(row.quantity, sums))
    });
    let items = totals.items.iter().flat_map(|(day, items)| {
        items.iter().map(|(code, item)| ((day.clone(), code.to_string()), nameless(item.quantity, item.sums)))
    });
    compare_table("sales_item", stored.collect(), &items.collect(), summary);

    let rows = sales_tender::Entity::find().filter(in_scope()).fetch_all(transaction).await?.into_iter();
    let stored = rows.map(|row| ((key(row.business_day), row.tender), sums(row.receipts, row.sales, row.returns, 0)));
    compare_table("sales_tender", stored.collect(), &totals.tenders, summary);

    let rows = sales_vat::Entity::find().filter(in_scope()).fetch_all(transaction).await?.into_iter();
    let stored =
        rows.map(|row| ((key(row.business_day), row.rate), sums(row.receipts, row.sales, row.returns, row.vat)));
    compare_table("sales_vat", stored.collect(), &totals.rates, summary);

    let columns = ["business_day", "name", "rate", "receipts", "base", "exempt", "tax"];
    let rows: Vec<StoredTaxSums> = select_from("sales_tax", &columns, in_scope()).fetch_rows(transaction).await?;
    let stored =
        rows.into_iter().map(|row| (TaxKey { day: key(row.business_day), name: row.name, rate: row.rate }, row.sums));
    compare_table("sales_tax", stored.collect(), &totals.taxes, summary);

    let rows = sales_customer::Entity::find().filter(in_scope()).fetch_all(transaction).await?.into_iter();
    let stored =
        rows.map(|row| ((key(row.business_day), row.number, row.asset), sums(row.receipts, row.sales, row.returns, 0)));
    compare_table("sales_customer", stored.collect(), &totals.customers, summary);

    compare_stores_and_cashiers(transaction, store, totals, archived, summary).await
}

async fn compare_stores_and_cashiers(
    transaction: &DatabaseTransaction,
    store: &str,
    totals: &DayTotals,
    archived: &[NaiveDate],
    summary: &mut RebuildSummary,
) -> Result<(), DbErr> {
    let in_scope = || of_store(store, archived);
    let key = |day: NaiveDate| (day, store.to_owned());

    let columns = ["business_day", "receipts", "sales", "returns", "vat", "unsplit"];
    let rows: Vec<StoredStoreSums> = select_from("sales_store", &columns, in_scope()).fetch_rows(transaction).await?;
    let stored = rows.iter().map(|row| (key(row.business_day), row.sums));
    compare_table("sales_store", stored.collect(), &totals.stores, summary);

    // The sums by cashier of a day from before the upgrade are still being made.
    let unsplit: BTreeSet<NaiveDate> = rows.iter().filter(|row| row.unsplit != 0).map(|row| row.business_day).collect();
    let columns = ["business_day", "operator", "receipts", "sales", "returns", "vat", "discounts", "without_receipt"];
    let rows: Vec<StoredCashierSums> =
        select_from("sales_cashier", &columns, in_scope()).fetch_rows(transaction).await?;
    let split = rows.into_iter().filter(|row| !unsplit.contains(&row.business_day));
    let stored = split.map(|row| ((key(row.business_day), row.operator), row.sums));
    let mut cashiers = totals.cashiers.clone();
    cashiers.retain(|((day, _), _), _| !unsplit.contains(day));
    compare_table("sales_cashier", stored.collect(), &cashiers, summary);
    Ok(())
}

fn select_from(table: &'static str, columns: &[&'static str], condition: Condition) -> SelectStatement {
    Query::select().columns(columns.to_vec()).from(table).cond_where(condition).take()
}

fn compare_table<K: Ord + std::fmt::Debug, V: PartialEq + std::fmt::Debug>(
    table: &str,
    stored: BTreeMap<K, V>,
    computed: &BTreeMap<K, V>,
    summary: &mut RebuildSummary,
) {
    for (key, expected) in computed {
        match stored.get(key) {
            Some(actual) if actual == expected => {}
            Some(actual) => summary
                .add_difference(format!("{table} {key:?}: the table says {actual:?}, the receipts make {expected:?}")),
            None => summary.add_difference(format!("{table} {key:?}: missing, the receipts make {expected:?}")),
        }
    }
    for (key, actual) in stored.iter().filter(|(key, _)| !computed.contains_key(key)) {
        summary.add_difference(format!("{table} {key:?}: the table says {actual:?}, and there is no receipt for it"));
    }
}

async fn remove(transaction: &DatabaseTransaction, store: &str, archived: &[NaiveDate]) -> Result<(), DbErr> {
    for (table, _) in totals::TABLES {
        Query::delete().from_table(table).cond_where(of_store(store, archived)).to_owned().execute(transaction).await?;
    }
    // The chain's sums were made from the wrong ones.
    sales_chain_day::Entity::delete_many().execute(transaction).await.map(drop)
}
