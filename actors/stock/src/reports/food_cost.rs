//! The report on food cost: what the ingredients of the sold dishes cost, as a share of their revenue, and the waste.

use db::QueryExt;
use db::filter::SqlFilter;
use domain::dish::SERVICE_CODE;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{
    ColumnShare, Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec, not_too_many, percent,
};

use super::{METHOD, ROWS_MAX, StockPeriod, stock_spec};
use crate::catalogue::NamesByCode;
use crate::day_sums_sql;
use crate::rows::sum;

/// The ingredients of a sold dish count under the dish, and wasted ones under themselves.
const ITEM: &str = "CASE WHEN about = '' OR kind = 'write_off' THEN days.item ELSE about END";

pub(super) struct StockFoodCostReport;

impl Report<DatabaseConnection> for StockFoodCostReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_food_cost").grouped_by(&["item", "group", "store", "day"]).taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments), self.spec().grouping(arguments)))
    }
}

#[derive(FromQueryResult)]
struct FoodCostRow {
    label: String,
    sold: i64,
    revenue: i64,
    cost: i64,
    waste: i64,
}

impl FoodCostRow {
    fn portion_cost(&self) -> Option<i64> {
        let sold = Quantity::from_thousandths(self.sold);
        (sold.is_positive() && self.cost != 0).then(|| worth(Money::from_minor(self.cost), Quantity::ONE, sold).minor())
    }
}

async fn read_table(period: StockPeriod<'_>, by: &'static str) -> ReportResult {
    let key = match by {
        "store" => "store".to_owned(),
        "day" => "CAST(day AS TEXT)".to_owned(),
        "group" => format!("COALESCE((SELECT item_group FROM stock_item WHERE code = {ITEM}), '')"),
        _ => ITEM.to_owned(),
    };
    let SqlFilter { sql: filter, values } = period.filter();
    let days = day_sums_sql(&filter);
    let method = period.method;
    let sold = sum("sold");
    let revenue = sum("revenue");
    let cost = sum(&format!("CASE WHEN kind = 'write_off' THEN 0 ELSE -{method} END"));
    let waste = sum(&format!("CASE WHEN kind = 'write_off' THEN -{method} ELSE 0 END"));
    let select = format!(
        "SELECT {key} AS label, {sold} AS sold, {revenue} AS revenue, {cost} AS cost, {waste} AS waste \
         FROM {days} AS days WHERE item <> '{SERVICE_CODE}' \
         AND (kind IN ('sale', 'return', 'shortfall') OR (kind = 'write_off' AND about IN ('waste', 'walk_out'))) \
         GROUP BY 1 HAVING {revenue} <> 0 OR {cost} <> 0 OR {waste} <> 0 LIMIT {}",
        ROWS_MAX + 1
    );
    let mut found: Vec<FoodCostRow> = not_too_many(db::sql(select, values).fetch_rows(period.db).await?, ROWS_MAX)?;
    // Days come in their own order, and everything else with the largest cost first.
    found.sort_by_cached_key(|row| (if by == "day" { 0 } else { -row.cost }, row.label.clone()));

    let mut rows = ReportBuilder::new(&found).text(by, |row| row.label.clone());
    if by == "item" {
        let names = NamesByCode::of(period.db, found.iter().map(|row| row.label.as_str()).collect()).await?;
        rows = rows
            .text("name", |row| names.get(&row.label))
            .quantity("sold", |row| Quantity::from_thousandths(row.sold))
            .money("portion_cost", |row| row.portion_cost());
    }
    Ok(rows
        .money("revenue", |row| row.revenue)
        .summed()
        .money("cost", |row| row.cost)
        .summed()
        .quantity("food_cost_percent", |row| percent(row.cost, row.revenue).filter(|_| row.cost != 0))
        .totalled_as(ColumnShare { part: "cost", whole: "revenue" })
        .money("waste", |row| row.waste)
        .summed()
        .table())
}
