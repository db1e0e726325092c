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
use crate::totals::{CashierSums, DayTotals, ItemSums, Sums};

/// Receipts read at a time.
const PAGE_ROWS: u64 = 1_000;
/// Differences that are reported one by one; the rest is only counted.
pub const DIFFERENCES_TOLD_MAX: usize = 100;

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
    pub put_away: Vec<String>,
    /// The first differences, one sentence each.
    pub told: Vec<String>,
}

impl RebuildSummary {
    fn tell(&mut self, sentence: String) {
        self.differences += 1;
        if self.told.len() < DIFFERENCES_TOLD_MAX {
            self.told.push(sentence);
        }
    }
}

/// Check all stores. With `repair`, replace wrong totals with the recomputed ones.
pub async fn rebuild(database: &Database, repair: bool, scope: RebuildScope) -> Result<RebuildSummary, RebuildError> {
    let away = match scope {
        RebuildScope::MonthsWithReceipts => archived_months(&database.reader).await?,
        RebuildScope::Everything => Vec::new(),
    };
    let told = away.iter().map(|month| month.format("%Y-%m").to_string()).collect();
    let mut rebuilt = RebuildSummary { put_away: told, ..RebuildSummary::default() };
    let stores: Vec<String> = stores(&database.reader).await?;
    for store in stores {
        let transaction = database.begin().await?;
        let before = rebuilt.differences;
        let totals = computed(&transaction, &store, &mut rebuilt).await?;
        compare(&transaction, &store, &totals, &away, &mut rebuilt).await?;
        rebuilt.stores += 1;
        if repair && rebuilt.differences > before {
            remove(&transaction, &store, &away).await?;
            let mut writes = Writes::new(&transaction);
            totals.write(&mut writes).await?;
            writes.flush().await?;
            transaction.commit().await?;
        } else {
            transaction.rollback().await?;
        }
    }
    Ok(rebuilt)
}

/// First days of the months that have sums and no receipt.
async fn archived_months(database: &dyn Executor) -> Result<Vec<NaiveDate>, DbErr> {
    use sales_hour::Column;
    let first = sales_hour::Entity::find().order_by_asc(Column::BusinessDay).fetch_optional(database).await?;
    let last = sales_hour::Entity::find().order_by_desc(Column::BusinessDay).fetch_optional(database).await?;
    let (Some(first), Some(last)) = (first, last) else { return Ok(Vec::new()) };
    let mut away = Vec::new();
    let mut month = first.business_day.with_day(1).unwrap_or(first.business_day);
    while month <= last.business_day {
        let next = month + Months::new(1);
        let in_month = || Expr::col("business_day").gte(month).and(Expr::col("business_day").lt(next));
        let receipt = receipt::Entity::find().select_only().column(receipt::Column::Uid).filter(in_month()).limit(1);
        if sales_hour::Entity::find().filter(in_month()).fetch_optional(database).await?.is_some()
            && receipt.fetch_value::<Uuid>(database).await?.is_none()
        {
            away.push(month);
        }
        month = next;
    }
    Ok(away)
}

/// Selects a store's totals, except for archived months.
fn of_store(store: &str, away: &[NaiveDate]) -> Condition {
    let day = || Expr::col("business_day");
    let outside = |month: &NaiveDate| day().lt(*month).or(day().gte(*month + Months::new(1)));
    away.iter().map(outside).fold(Condition::all().add(Expr::col("store").eq(store)), Condition::add)
}

/// Every store that has a receipt, or a sum without one.
async fn stores(database: &dyn Executor) -> Result<Vec<String>, DbErr> {
    let select = "SELECT DISTINCT store FROM receipt UNION SELECT DISTINCT store FROM sales_hour \
         UNION SELECT DISTINCT store FROM sales_item UNION SELECT DISTINCT store FROM sales_tender \
         UNION SELECT DISTINCT store FROM sales_vat UNION SELECT DISTINCT store FROM sales_customer ORDER BY 1";
    db::sql(select, []).fetch_column(database).await
}

async fn computed(
    transaction: &DatabaseTransaction,
    store: &str,
    rebuilt: &mut RebuildSummary,
) -> Result<DayTotals, RebuildError> {
    use receipt::Column;
    let mut totals = DayTotals::default();
    let mut after = (i64::MIN, i64::MIN);
    loop {
        let page = receipt::Entity::find()
            .filter(Column::Store.eq(store))
            .filter(Column::Till.gt(after.0).or(Column::Till.eq(after.0).and(Column::Sequence.gt(after.1))))
            .order_by_asc(Column::Till)
            .order_by_asc(Column::Sequence)
            .limit(PAGE_ROWS)
            .fetch_all(transaction)
            .await?;
        let Some(last) = page.last() else { return Ok(totals) };
        after = (last.till, last.sequence);
        for row in page.iter().filter(|row| is_closed(&row.kind)) {
            let receipt = Receipt::from_stored(&row.body).map_err(|error| RebuildError::Unreadable {
                uid: row.uid.to_string(),
                store: store.to_owned(),
                reason: error.to_string(),
            })?;
            totals.add(&receipt);
            rebuilt.receipts += 1;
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
    away: &[NaiveDate],
    rebuilt: &mut RebuildSummary,
) -> Result<(), DbErr> {
    let theirs = || of_store(store, away);
    let key = |day: NaiveDate| (day, store.to_owned());
    let sums = |receipts, sales, returns, vat| Sums { receipts, sales, returns, vat };

    let rows = sales_hour::Entity::find().filter(theirs()).fetch_all(transaction).await?.into_iter();
    let stored = rows
        .map(|row| ((key(row.business_day), row.till, row.hour), sums(row.receipts, row.sales, row.returns, row.vat)));
    differ("sales_hour", stored.collect(), &totals.hours, rebuilt);

    // The item name is copied from the latest receipt, not summed, so it is not compared.
    let nameless = |quantity, sums| ItemSums { name: String::new(), quantity, sums };
    let rows = sales_item::Entity::find().filter(theirs()).fetch_all(transaction).await?.into_iter();
    let stored = rows.map(|row| {
        let sums = sums(row.lines, row.sales, row.returns, row.vat);
        ((key(row.business_day), row.code), nameless(row.quantity, sums))
    });
    let items = totals.items.iter().flat_map(|(day, items)| {
        items.iter().map(|(code, item)| ((day.clone(), code.clone()), nameless(item.quantity, item.sums)))
    });
    differ("sales_item", stored.collect(), &items.collect(), rebuilt);

    let rows = sales_tender::Entity::find().filter(theirs()).fetch_all(transaction).await?.into_iter();
    let stored = rows.map(|row| ((key(row.business_day), row.tender), sums(row.receipts, row.sales, row.returns, 0)));
    differ("sales_tender", stored.collect(), &totals.tenders, rebuilt);

    let rows = sales_vat::Entity::find().filter(theirs()).fetch_all(transaction).await?.into_iter();
    let stored =
        rows.map(|row| ((key(row.business_day), row.rate), sums(row.receipts, row.sales, row.returns, row.vat)));
    differ("sales_vat", stored.collect(), &totals.rates, rebuilt);

    let columns = ["business_day", "name", "rate", "receipts", "base", "exempt", "tax"];
    let rows: Vec<StoredTaxSums> = select_from("sales_tax", &columns, theirs()).fetch_rows(transaction).await?;
    let stored =
        rows.into_iter().map(|row| (TaxKey { day: key(row.business_day), name: row.name, rate: row.rate }, row.sums));
    differ("sales_tax", stored.collect(), &totals.taxes, rebuilt);

    let rows = sales_customer::Entity::find().filter(theirs()).fetch_all(transaction).await?.into_iter();
    let stored =
        rows.map(|row| ((key(row.business_day), row.number, row.asset), sums(row.receipts, row.sales, row.returns, 0)));
    differ("sales_customer", stored.collect(), &totals.customers, rebuilt);

    let columns = ["business_day", "receipts", "sales", "returns", "vat", "unsplit"];
    let rows: Vec<StoredStoreSums> = select_from("sales_store", &columns, theirs()).fetch_rows(transaction).await?;
    let stored = rows.iter().map(|row| (key(row.business_day), row.sums));
    differ("sales_store", stored.collect(), &totals.stores, rebuilt);

    // The sums by cashier of a day from before the upgrade are still being made.
    let unsplit: BTreeSet<NaiveDate> = rows.iter().filter(|row| row.unsplit != 0).map(|row| row.business_day).collect();
    let columns = ["business_day", "operator", "receipts", "sales", "returns", "vat", "discounts", "without_receipt"];
    let rows: Vec<StoredCashierSums> = select_from("sales_cashier", &columns, theirs()).fetch_rows(transaction).await?;
    let split = rows.into_iter().filter(|row| !unsplit.contains(&row.business_day));
    let stored = split.map(|row| ((key(row.business_day), row.operator), row.sums));
    let mut cashiers = totals.cashiers.clone();
    cashiers.retain(|((day, _), _), _| !unsplit.contains(day));
    differ("sales_cashier", stored.collect(), &cashiers, rebuilt);
    Ok(())
}

fn select_from(table: &'static str, columns: &[&'static str], condition: Condition) -> SelectStatement {
    Query::select().columns(columns.to_vec()).from(table).cond_where(condition).take()
}

fn differ<K: Ord + std::fmt::Debug, V: PartialEq + std::fmt::Debug>(
    table: &str,
    stored: BTreeMap<K, V>,
    computed: &BTreeMap<K, V>,
    rebuilt: &mut RebuildSummary,
) {
    for (key, should) in computed {
        match stored.get(key) {
            Some(is) if is == should => {}
            Some(is) => rebuilt.tell(format!("{table} {key:?}: the table says {is:?}, the receipts make {should:?}")),
            None => rebuilt.tell(format!("{table} {key:?}: missing, the receipts make {should:?}")),
        }
    }
    for (key, is) in stored.iter().filter(|(key, _)| !computed.contains_key(key)) {
        rebuilt.tell(format!("{table} {key:?}: the table says {is:?}, and there is no receipt for it"));
    }
}

async fn remove(transaction: &DatabaseTransaction, store: &str, away: &[NaiveDate]) -> Result<(), DbErr> {
    for table in [
        "sales_store",
        "sales_cashier",
        "sales_hour",
        "sales_item",
        "sales_tender",
        "sales_customer",
        "sales_vat",
        "sales_tax",
    ] {
        Query::delete().from_table(table).cond_where(of_store(store, away)).to_owned().execute(transaction).await?;
    }
    // The chain's sums were made from the wrong ones.
    sales_chain_day::Entity::delete_many().execute(transaction).await.map(drop)
}
