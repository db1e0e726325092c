//! The report on write-offs, changes of cost, and the differences of stocktakes and of returns to suppliers.

use db::QueryExt;
use db::filter::SqlFilter;
use domain::quantity::Quantity;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{METHOD, StockPeriod, stock_spec};
use crate::catalogue::NamesByCode;
use crate::day_sums_sql;
use crate::rows::sum;

pub(super) struct StockLossesReport;

impl Report<DatabaseConnection> for StockLossesReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_losses").taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

#[derive(FromQueryResult)]
struct LossRow {
    item: String,
    reason: String,
    quantity: i64,
    value: i64,
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let SqlFilter { sql: filter, values } = period.filter();
    let days = day_sums_sql(&filter);
    let quantity = sum("quantity");
    let value = sum(&period.method.to_string());
    let text = format!(
        "SELECT item, CASE WHEN kind = 'write_off' THEN about ELSE kind END AS reason, {quantity} AS quantity, \
         {value} AS value FROM {days} AS days \
         WHERE kind IN ('write_off', 'count', 'cost_change', 'return_difference') \
         GROUP BY 1, 2 HAVING {quantity} <> 0 OR {value} <> 0 ORDER BY 4, 1, 2"
    );
    let found: Vec<LossRow> = db::sql(text, values).fetch_rows(period.db).await?;
    let names = NamesByCode::of(period.db, found.iter().map(|row| row.item.as_str()).collect()).await?;

    Ok(ReportBuilder::new(&found)
        .text("item", |row| &row.item)
        .text("name", |row| names.get(&row.item))
        .word("reason", |row| &row.reason)
        .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
        .money("value", |row| row.value)
        .summed()
        .table())
}
