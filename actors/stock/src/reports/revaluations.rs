//! The report on what late documents and receipts have revalued.

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::validation::check_count;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportFuture, ReportResult, ReportSpec,
    ReportTable,
};

use super::{CostMethod, METHOD, ROWS_MAX, StockPeriod, report_error, stock_spec};
use crate::StockError;
use crate::rows::values;

pub(super) struct StockRevaluationsReport;

impl Report<DatabaseConnection> for StockRevaluationsReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_revaluations").taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

#[derive(FromQueryResult)]
struct RevaluationRow {
    item: String,
    day: NaiveDate,
    store: String,
    cause: String,
    number: String,
    movements: i64,
    value_change: i64,
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    revaluations(period.db, period.method, period.filter()).await.map_err(report_error)
}

pub(crate) async fn revaluations_by(
    db: &dyn Executor,
    method: CostMethod,
    document: i64,
) -> Result<ReportTable, StockError> {
    // The partial index needs the first condition.
    let filter = SqlFilter { sql: "document > 0 AND document = $1".to_owned(), values: values![document] };
    revaluations(db, method, filter).await
}

/// Lists what late documents and receipts changed in the movements after them.
async fn revaluations(db: &dyn Executor, method: CostMethod, filter: SqlFilter) -> Result<ReportTable, StockError> {
    let text = format!(
        "SELECT r.item AS item, r.day AS day, r.store AS store, COALESCE(d.kind, 'late_receipts') AS cause, \
         COALESCE(d.store || '-' || CAST(d.number AS TEXT), '') AS number, r.movements AS movements, \
         r.{method} AS value_change FROM (SELECT * FROM stock_revaluation WHERE {}) r \
         LEFT JOIN stock_document d ON d.id = r.document ORDER BY r.day DESC, r.store, r.item LIMIT {ROWS_MAX} + 1",
        filter.sql
    );
    let found: Vec<RevaluationRow> = db::sql(text, filter.values).fetch_rows(db).await?;
    check_count("lines", found.len(), ROWS_MAX)?;

    Ok(ReportBuilder::new(&found)
        .text("item", |row| &row.item)
        .text("day", |row| row.day)
        .text("store", |row| &row.store)
        .word("cause", |row| &row.cause)
        .text("number", |row| &row.number)
        .count("movements", |row| row.movements)
        .summed()
        .column(ReportColumn::money("value_change"), |row| ReportCell::Money(Money::from_minor(row.value_change)))
        .summed()
        .table())
}
