//! The report on revenue, cost and margin, by item, group, supplier, store or day.

use std::collections::BTreeMap;

use db::QueryExt;
use db::filter::SqlFilter;
use domain::item::AMOUNT_CODE_PREFIX;
use domain::item::group::GroupHistory;
use domain::money::Money;
use domain::quantity::Quantity;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{
    ColumnShare, Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportFuture, ReportResult,
    ReportSpec, percent,
};

use super::{METHOD, StockPeriod, stock_spec};
use crate::catalogue::NamesByCode;
use crate::day_sums_sql;
use crate::rows::sum;
use crate::{former_suppliers, setup};

pub(super) struct StockMarginReport;

impl Report<DatabaseConnection> for StockMarginReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_margin").grouped_by(&["item", "group", "store", "day", "supplier", "style"]).taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments), self.spec().grouping(arguments)))
    }
}

/// This is the code of what was sold, also in the rows of a dish's ingredients.
const SOLD: &str = "CASE WHEN about = '' THEN days.item ELSE about END";
/// Only a report with such revenue has this column.
pub(crate) const UNCOSTED_COLUMN: &str = "revenue_without_cost";

/// The label is an item, a product, a group, a supplier, a store or a day.
#[derive(FromQueryResult)]
struct MarginRow {
    label: String,
    sold: i64,
    revenue: i64,
    cost: i64,
    /// This many sums of days have goods that left at no cost.
    free_days: i64,
}

#[derive(FromQueryResult)]
struct UncostedRow {
    label: String,
    revenue: i64,
}

pub(crate) struct PeriodMargin {
    pub(crate) percent: Quantity,
    /// The margin is too high by the unknown cost of this revenue.
    pub(crate) uncosted: Money,
}

/// Returns the margin of the whole period, or `None` if nothing with a known cost was sold.
pub(crate) async fn of_period(period: &StockPeriod<'_>) -> Result<Option<PeriodMargin>, DbErr> {
    let rows = read_rows(period, "store").await?;
    let revenue: i64 = rows.iter().map(|row| row.revenue).sum();
    let cost: i64 = rows.iter().map(|row| row.cost).sum();
    let Some(percent) = percent(revenue - cost, revenue).filter(|_| cost > 0) else { return Ok(None) };
    let uncosted = uncosted_revenue(period, "store", &rows).await?.values().sum();
    Ok(Some(PeriodMargin { percent, uncosted: Money::from_minor(uncosted) }))
}

async fn read_rows(period: &StockPeriod<'_>, key: &str) -> Result<Vec<MarginRow>, DbErr> {
    let SqlFilter { sql: filter, values } = period.filter();
    let days = day_sums_sql(&filter);
    let method = period.method;
    let cost = sum(&format!("-{method}"));
    let sold = sum("sold");
    let is_amount = is_amount_sql();
    let revenue = sum("revenue");
    let text = format!(
        "SELECT {key} AS label, {sold} AS sold, {revenue} AS revenue, {cost} AS cost, \
         COUNT(CASE WHEN {method} = 0 AND (quantity < 0 OR {is_amount}) THEN 1 END) AS free_days \
         FROM {days} AS days WHERE kind IN ('sale', 'return', 'shortfall') \
         GROUP BY 1 HAVING {sold} <> 0 OR {revenue} <> 0 OR {cost} <> 0"
    );
    db::sql(text, values).fetch_rows(period.db).await
}

/// Adds up, by label, the revenue of the items that a store sold with no cost at all. A service moves no goods, and
/// rightly has none.
async fn uncosted_revenue(
    period: &StockPeriod<'_>,
    key: &str,
    rows: &[MarginRow],
) -> Result<BTreeMap<String, i64>, DbErr> {
    if rows.iter().all(|row| row.free_days == 0) {
        return Ok(BTreeMap::new());
    }
    let SqlFilter { sql: filter, values } = period.filter();
    let days = day_sums_sql(&filter);
    let revenue = sum("revenue");
    let text = format!(
        "SELECT label, {revenue} AS revenue FROM ( \
            SELECT {key} AS label, store, {SOLD} AS sold_item, {revenue} AS revenue \
            FROM {days} AS days WHERE kind IN ('sale', 'return', 'shortfall') \
            GROUP BY 1, 2, 3 HAVING SUM({}) = 0 AND SUM(revenue) > 0 \
            AND (SUM(quantity) < 0 OR COUNT(CASE WHEN {} THEN 1 END) > 0) \
         ) uncosted GROUP BY label",
        period.method,
        is_amount_sql()
    );
    let found: Vec<UncostedRow> = db::sql(text, values).fetch_rows(period.db).await?;
    Ok(found.into_iter().map(|row| (row.label, row.revenue)).collect())
}

/// Sales for an amount keep their codes here, since those have the name of the group as it was.
fn group_sql(sold: &str) -> String {
    let of_amount = format!("CASE WHEN {} THEN days.item ELSE '' END", is_amount_sql());
    format!("COALESCE((SELECT item_group FROM stock_item WHERE code = {sold}), {of_amount})")
}

fn is_amount_sql() -> String {
    format!("days.item LIKE '{AMOUNT_CODE_PREFIX}%'")
}

/// Adds the rows of sales for an amount to those of their groups.
fn join_amounts(rows: &mut Vec<MarginRow>, uncosted: &mut BTreeMap<String, i64>, history: &GroupHistory) {
    for amounts in Vec::from_iter(rows.extract_if(.., |row| row.label.starts_with(AMOUNT_CODE_PREFIX))) {
        let label = history.current(&amounts.label[AMOUNT_CODE_PREFIX.len()..]);
        if let Some(revenue) = uncosted.remove(&amounts.label) {
            *uncosted.entry(label.clone()).or_default() += revenue;
        }
        match rows.iter_mut().find(|row| row.label == label) {
            Some(group) => group.revenue += amounts.revenue,
            None => rows.push(MarginRow { label, ..amounts }),
        }
    }
}

async fn read_table(period: StockPeriod<'_>, by: &str) -> ReportResult {
    let sold = if period.is_before_upgrade { SOLD.to_owned() } else { crate::merges::current_code_sql(SOLD) };
    let (by, key) = match by {
        "store" => ("store", "store".to_owned()),
        "day" => ("day", "CAST(day AS TEXT)".to_owned()),
        "group" => ("group", group_sql(&sold)),
        "supplier" if period.is_before_upgrade => ("supplier", setup::supplier_sql("days.store", &sold)),
        "supplier" => ("supplier", former_suppliers::supplier_on_day_sql("days.store", &sold, "days.day")),
        "style" => ("style", format!("COALESCE((SELECT product FROM stock_item WHERE code = {sold}), {sold})")),
        _ => ("item", sold),
    };

    let mut found = read_rows(&period, &key).await?;
    let mut uncosted = uncosted_revenue(&period, &key, &found).await?;
    if by == "group" {
        join_amounts(&mut found, &mut uncosted, &program::items::group_history(period.db).await?);
    }
    if by == "supplier" {
        let suppliers = crate::suppliers::all(period.db).await?;
        let name = |id: &String| suppliers.get(id).map_or(id, |supplier| &supplier.name).clone();
        for row in &mut found {
            row.label = name(&row.label);
        }
        uncosted = uncosted.into_iter().map(|(id, revenue)| (name(&id), revenue)).collect();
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
    if matches!(by, "item" | "style") {
        let codes = Vec::from_iter(found.iter().map(|row| row.label.as_str()));
        let mut names = NamesByCode::of(period.db, codes.clone()).await?;
        if by == "style" {
            names.add_products(period.db, &codes).await?;
        }
        rows =
            rows.text("name", |row| names.get(&row.label)).quantity("sold", |row| Quantity::from_thousandths(row.sold));
    }
    let uncosted_of = |row: &MarginRow| uncosted.get(&row.label).copied().unwrap_or(0);
    let has_no_cost = |row: &MarginRow| row.cost == 0 && uncosted_of(row) != 0;
    rows = rows
        .money("revenue", |row| row.revenue)
        .summed()
        .money("cost", |row| row.cost)
        .summed()
        .money("margin", |row| row.revenue - row.cost)
        .summed()
        .quantity("margin_percent", |row| percent(row.revenue - row.cost, row.revenue).filter(|_| !has_no_cost(row)));
    if uncosted.is_empty() || found.iter().any(|row| row.cost != 0) {
        rows = rows.totalled_as(ColumnShare { part: "margin", whole: "revenue" });
    }
    if !uncosted.is_empty() {
        rows = rows.money(UNCOSTED_COLUMN, |row| uncosted_of(row)).summed();
    }
    Ok(rows.table())
}
