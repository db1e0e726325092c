//! The report on each store's value from the start of the period to its end.

use db::QueryExt;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{METHOD, StockPeriod, stock_spec};
use crate::rows::{in_stores, sum};

pub(super) struct StockTurnoverReport;

impl Report<DatabaseConnection> for StockTurnoverReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_turnover").taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

#[derive(FromQueryResult)]
struct TurnoverRow {
    store: String,
    opening: i64,
    delivered: i64,
    transferred_in: i64,
    transferred_out: i64,
    produced: i64,
    cost_of_sales: i64,
    written_off: i64,
    stocktakes: i64,
}

impl TurnoverRow {
    /// Returns the changes of value in the order of the report's columns.
    fn changes(&self) -> [i64; 7] {
        [
            self.delivered,
            self.transferred_in,
            self.transferred_out,
            self.produced,
            self.cost_of_sales,
            self.written_off,
            self.stocktakes,
        ]
    }
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    const COLUMNS: [(&str, &str); 7] = [
        ("delivered", "'delivery', 'supplier_return'"),
        ("transferred_in", "'arrival'"),
        ("transferred_out", "'dispatch'"),
        ("produced", "'production', 'ingredient'"),
        ("cost_of_sales", "'sale', 'return', 'shortfall'"),
        ("written_off", "'write_off'"),
        ("stocktakes", "'count'"),
    ];
    let method = period.method;
    let mut filter = in_stores(period.stores.as_deref());
    let from = filter.bind(period.from);
    let to = filter.bind(period.to);
    let sums = COLUMNS.map(|(name, kinds)| {
        let total = sum(&format!("CASE WHEN day <= {to} AND kind IN ({kinds}) THEN d.{method} END"));
        format!("{total} AS {name}")
    });
    let text = format!(
        "SELECT s.store AS store, MAX(s.{method}) - {} AS opening, {} \
         FROM (SELECT store, {method} FROM stock_store WHERE {}) s \
         LEFT JOIN stock_day d ON d.store = s.store AND day >= {from} GROUP BY s.store ORDER BY s.store",
        sum(&format!("d.{method}")),
        sums.join(", "),
        filter.sql,
    );
    let found: Vec<TurnoverRow> = db::sql(text, filter.values).fetch_rows(period.db).await?;

    let mut rows =
        ReportBuilder::new(found).text("store", |row| row.store.clone()).money("opening", |row| row.opening).summed();
    for (index, (name, _)) in COLUMNS.into_iter().enumerate() {
        rows = rows.money(name, |row| row.changes()[index]).summed();
    }
    Ok(rows.money("closing", |row| row.opening + row.changes().iter().sum::<i64>()).summed().table())
}
