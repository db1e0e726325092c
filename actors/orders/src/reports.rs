//! The report on deposits: what the shop held for its customers, and how that changed in a period.

use db::QueryExt;
use db::filter::SqlFilter;
use db::json::from_json;
use domain::customer_order::CustomerOrderSummary;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportFuture, ReportScope, ReportSet, ReportSpec, ReportTable,
};

use crate::rights::ViewOrders;

pub static REPORTS: ReportSet<DatabaseConnection> =
    ReportSet { heading: Some("menu-orders"), texts: &crate::TEXTS, reports: &[&DepositsReport] };

struct DepositsReport;

#[derive(FromQueryResult)]
struct DepositSums {
    summary: String,
    opening: i64,
    deposit: i64,
    deposit_outside: i64,
    refund: i64,
    refund_outside: i64,
    collection: i64,
    /// A correction refunds a deposit and takes it again, which is neither paid nor refunded.
    deposit_corrected: i64,
}

struct DepositRow {
    order: CustomerOrderSummary,
    sums: DepositSums,
}

impl DepositSums {
    fn closing(&self) -> i64 {
        self.opening + self.deposit + self.deposit_outside - self.refund - self.refund_outside - self.collection
    }
}

impl Report<DatabaseConnection> for DepositsReport {
    fn spec(&self) -> ReportSpec {
        ReportSpec::new("orders_deposits", &[ViewOrders], ReportScope::AllowedStores)
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(async move {
            let rows = if arguments.is_before_upgrade { Vec::new() } else { read(database, arguments).await? };
            Ok(table(&rows))
        })
    }
}

/// Lists the orders that had a deposit when the period began, or an entry with money in it.
async fn read(database: &DatabaseConnection, arguments: &ReportArguments) -> Result<Vec<DepositRow>, DbErr> {
    let stores = arguments.stores();
    let mut filter = SqlFilter::default();
    let first = filter.bind(arguments.first_day());
    filter.and("e.day <= ?", arguments.last_day());
    filter.among("o.store", stores.as_ref().map(|stores| stores.iter().map(String::as_str).collect()));

    let signed = "CASE WHEN e.kind LIKE 'deposit%' THEN e.amount ELSE -e.amount END";
    let opening = format!("SUM(CASE WHEN e.day < {first} THEN {signed} ELSE 0 END)");
    let in_period = |condition: &str| format!("SUM(CASE WHEN e.day >= {first} {condition} THEN e.amount ELSE 0 END)");
    let kinds = ["deposit", "deposit_outside", "refund", "refund_outside", "collection", "deposit_corrected"];
    let sums = kinds.map(|kind| format!("CAST({} AS BIGINT) AS {kind}", in_period(&format!("AND e.kind = '{kind}'"))));
    let select = format!(
        "SELECT o.summary, CAST({opening} AS BIGINT) AS opening, {} \
         FROM customer_order o JOIN customer_order_entry e ON e.order_id = o.id WHERE {} \
         GROUP BY o.id HAVING {opening} <> 0 OR {} <> 0 ORDER BY o.placed_ms, o.id",
        sums.join(", "),
        filter.sql,
        in_period(""),
    );
    let rows: Vec<DepositSums> = db::sql(select, filter.values).fetch_rows(database).await?;
    let row = |sums: DepositSums| {
        let order = from_json(&sums.summary)?;
        Ok(DepositRow { order, sums: DepositSums { refund: sums.refund - sums.deposit_corrected, ..sums } })
    };
    rows.into_iter().map(row).collect()
}

fn table(rows: &[DepositRow]) -> ReportTable {
    ReportBuilder::new(rows)
        .text("order", |row| row.order.number.clone())
        .text("store", |row| row.order.store.clone())
        .text("customer", |row| row.order.customer.name.clone())
        .money("held_before", |row| row.sums.opening)
        .summed()
        .money("paid_at_tills", |row| row.sums.deposit)
        .summed()
        .money("paid_outside", |row| row.sums.deposit_outside)
        .summed()
        .money("refunded_at_tills", |row| row.sums.refund)
        .summed()
        .money("refunded_outside", |row| row.sums.refund_outside)
        .summed()
        .money("used_for_goods", |row| row.sums.collection)
        .summed()
        .money("held_after", |row| row.sums.closing())
        .summed()
        .table()
}
