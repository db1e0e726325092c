//! The report on revenue, cost and margin, by item, group, supplier, store or day.

use db::QueryExt;
use db::filter::SqlFilter;
use domain::quantity::Quantity;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{
    ColumnShare, Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportFuture, ReportResult,
    ReportSpec, percent,
};

use super::{METHOD, StockPeriod, stock_spec};
use crate::catalogue::NamesByCode;
use crate::rows::sum;
use crate::setup;

pub(super) struct StockMarginReport;

impl Report<DatabaseConnection> for StockMarginReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_margin").grouped_by(&["item", "group", "store", "day", "supplier"]).taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments), self.spec().grouping(arguments)))
    }
}

/// The label is an item, a group, a supplier, a store or a day.
#[derive(FromQueryResult)]
struct MarginRow {
    label: String,
    sold: i64,
    revenue: i64,
    cost: i64,
}

/// Returns the margin of the whole period in per cent, or `None` if nothing with a known cost was sold.
pub(crate) async fn margin_percent(period: &StockPeriod<'_>) -> Result<Option<Quantity>, DbErr> {
    let rows = read_rows(period, "store").await?;
    let revenue: i64 = rows.iter().map(|row| row.revenue).sum();
    let cost: i64 = rows.iter().map(|row| row.cost).sum();
    Ok(percent(revenue - cost, revenue).filter(|_| cost > 0))
}

async fn read_rows(period: &StockPeriod<'_>, key: &str) -> Result<Vec<MarginRow>, DbErr> {
    let SqlFilter { sql: filter, values } = period.filter();
    let cost = sum(&format!("-{}", period.method));
    let sold = sum("sold");
    let revenue = sum("revenue");
    let text = format!(
        "SELECT {key} AS label, {sold} AS sold, {revenue} AS revenue, {cost} AS cost FROM stock_day \
         WHERE {filter} AND kind IN ('sale', 'return', 'shortfall') \
         GROUP BY 1 HAVING {sold} <> 0 OR {revenue} <> 0 OR {cost} <> 0"
    );
    db::sql(text, values).fetch_rows(period.db).await
}

async fn read_table(period: StockPeriod<'_>, by: &str) -> ReportResult {
    const SOLD: &str = "CASE WHEN about = '' THEN stock_day.item ELSE about END";
    let (by, key) = match by {
        "store" => ("store", "store".to_owned()),
        "day" => ("day", "CAST(day AS TEXT)".to_owned()),
        "group" => ("group", format!("COALESCE((SELECT item_group FROM stock_item WHERE code = {SOLD}), '')")),
        "supplier" => ("supplier", setup::supplier_sql("stock_day.store", SOLD)),
        _ => ("item", SOLD.to_owned()),
    };

    let mut found = read_rows(&period, &key).await?;
    if by == "supplier" {
        let suppliers = setup::suppliers(period.db).await?;
        for row in &mut found {
            row.label = suppliers.get(&row.label).map_or(&row.label, |supplier| &supplier.name).clone();
        }
    }
    // Days come in their own order, and everything else with the largest margin first.
    found.sort_by_cached_key(|row| (if by == "day" { 0 } else { row.cost - row.revenue }, row.label.clone()));

    let mut rows = ReportBuilder::new(&found).column(ReportColumn::text(by), |row| {
        if by == "supplier" && row.label.is_empty() {
            ReportCell::Word("no_supplier".to_owned())
        } else {
            ReportCell::Text(row.label.clone())
        }
    });
    if by == "item" {
        let names = NamesByCode::of(period.db, found.iter().map(|row| row.label.as_str()).collect()).await?;
        rows =
            rows.text("name", |row| names.get(&row.label)).quantity("sold", |row| Quantity::from_thousandths(row.sold));
    }
    Ok(rows
        .money("revenue", |row| row.revenue)
        .summed()
        .money("cost", |row| row.cost)
        .summed()
        .money("margin", |row| row.revenue - row.cost)
        .summed()
        .quantity("margin_percent", |row| percent(row.revenue - row.cost, row.revenue))
        .totalled_as(ColumnShare { part: "margin", whole: "revenue" })
        .table())
}
