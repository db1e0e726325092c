//! The report on each store's value from the start of the period to its end, and on its goods on the way.

use std::collections::BTreeMap;

use db::QueryExt;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec, ReportTable};

use super::{METHOD, StockPeriod, stock_spec};
use crate::day_sums_sql;
use crate::rows::{in_stores, sum};

/// Programs may read the file by position, so the column `closing` stays behind this many changes.
const CHANGES_BEFORE_CLOSING: usize = 7;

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
    opening_counts: i64,
    differences: i64,
}

impl TurnoverRow {
    /// Returns the changes of value in the order of the report's columns.
    fn changes(&self) -> [i64; 9] {
        [
            self.delivered,
            self.transferred_in,
            self.transferred_out,
            self.produced,
            self.cost_of_sales,
            self.written_off,
            self.stocktakes,
            self.opening_counts,
            self.differences,
        ]
    }

    fn closing(&self) -> i64 {
        self.opening + self.changes().iter().sum::<i64>()
    }
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    const COLUMNS: [(&str, &str); 9] = [
        ("delivered", "'delivery', 'supplier_return', 'credit_note', 'landed_cost', 'rebate', 'deposit'"),
        ("transferred_in", "'arrival'"),
        ("transferred_out", "'dispatch'"),
        ("produced", "'production', 'ingredient'"),
        ("cost_of_sales", "'sale', 'return', 'shortfall'"),
        ("written_off", "'write_off'"),
        ("stocktakes", "'count'"),
        ("opening_counts", "'opening'"),
        ("differences", "'cost_change', 'return_difference', 'outside_stock'"),
    ];
    let method = period.method;
    let mut filter = in_stores(period.stores.as_deref());
    let from = filter.bind(period.from);
    let to = filter.bind(period.to);
    let sums = COLUMNS.map(|(name, kinds)| {
        let total = sum(&format!("CASE WHEN day <= {to} AND kind IN ({kinds}) THEN d.{method} END"));
        format!("{total} AS {name}")
    });
    // The stock at the start is that of now, less all changes since.
    let stores = &filter.sql;
    let days = day_sums_sql(&format!("{stores} AND day >= {from}"));
    let text = format!(
        "SELECT store, {} AS opening, {} FROM ( \
            SELECT store, day, kind, {method}, 0 AS stock_now FROM {days} AS days \
            UNION ALL SELECT store, NULL, NULL, 0, {method} FROM stock_store WHERE {stores} \
         ) d GROUP BY store ORDER BY store",
        sum(&format!("stock_now - {method}")),
        sums.join(", "),
    );
    let found: Vec<TurnoverRow> = db::sql(text, filter.values).fetch_rows(period.db).await?;

    let transit = period.transit();
    let sent_before = transit.by_sender(period.db, period.from.pred_opt()).await?;
    let sent_after = transit.by_sender(period.db, Some(period.to)).await?;
    let on_the_way = |sent: &BTreeMap<String, i64>, row: &TurnoverRow| sent.get(&row.store).copied().unwrap_or(0);

    let mut rows =
        ReportBuilder::new(found).text("store", |row| row.store.clone()).money("opening", |row| row.opening).summed();
    for (index, (name, _)) in COLUMNS.into_iter().enumerate() {
        if index == CHANGES_BEFORE_CLOSING {
            rows = rows.money("closing", TurnoverRow::closing).summed();
        }
        rows = rows.money(name, |row| row.changes()[index]).summed();
    }
    Ok(rows
        .money("opening_on_the_way", |row| on_the_way(&sent_before, row))
        .summed()
        .money("closing_on_the_way", |row| on_the_way(&sent_after, row))
        .summed()
        .money("closing_total", |row| row.closing() + on_the_way(&sent_after, row))
        .summed()
        .table())
}

/// Moves the closing value of this report behind all changes, where a reader looks for it.
pub(crate) fn in_reading_order(table: &mut ReportTable) {
    let Some((closing, last_change)) = table.column("closing").zip(table.column("differences")) else { return };
    table.columns[closing..=last_change].rotate_left(1);
    for row in &mut table.rows {
        row[closing..=last_change].rotate_left(1);
    }
}
