//! Sales: by day, store, till, product, hour, tender or VAT rate, read from the sums and never from receipts.
//!
//! Columns after the grouping key: `receipts` (`lines` by product), `sales`, `returns`, `net` (sales less returns) and
//! `vat` (included in net). Amounts include VAT. Grouping by product has no `receipts`, because a receipt has many
//! products. Grouping by tender has no `vat`, because a tender covers all rates of a receipt.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use futures_util::future::BoxFuture;
use sea_orm::sea_query::{Expr, Order, Query, SelectStatement};
use sea_orm::{ConnectionTrait, DatabaseConnection, DbErr, ExprTrait, QueryResult};
use web::report::{Cell, Column, Rows, Table};

use super::rows::within;
use super::{Arguments, Report, ReportError};
use crate::totals::rate_of_number;

/// A report with more rows than this is of no use to a person, and would fill the memory of a node.
const ROWS_MAX: usize = 200_000;

const BY: [&str; 7] = ["day", "store", "till", "product", "hour", "tender", "vat"];

pub const SALES: Report = Report { name: "sales", by: &BY, takes: &[], run };
pub const STORE_SALES: Report = Report { name: "store_sales", by: &BY, takes: &[], run };

/// One grouping of the report: its source table and key.
struct Shape {
    by: &'static str,
    table: &'static str,
    /// The key in SQL.
    key: &'static str,
    key_of: fn(&QueryResult) -> Result<String, DbErr>,
}

impl Shape {
    /// The name of the count column, in both the result and the table.
    fn counted(&self) -> &'static str {
        if self.table == "sales_item" { "lines" } else { "receipts" }
    }

    fn has_vat(&self) -> bool {
        self.table != "sales_tender"
    }
}

fn text(row: &QueryResult) -> Result<String, DbErr> {
    row.try_get_by_index::<String>(0)
}

const SHAPES: [Shape; BY.len()] = [
    Shape {
        by: "day",
        table: "sales_hour",
        key: "business_day",
        key_of: |row| row.try_get_by_index::<NaiveDate>(0).map(|day| day.to_string()),
    },
    Shape { by: "store", table: "sales_hour", key: "store", key_of: text },
    Shape { by: "till", table: "sales_hour", key: "store || '/' || CAST(till AS TEXT)", key_of: text },
    Shape { by: "product", table: "sales_item", key: "code", key_of: text },
    Shape {
        by: "hour",
        table: "sales_hour",
        key: "hour",
        key_of: |row| row.try_get_by_index::<i64>(0).map(|hour| format!("{hour:02}")),
    },
    Shape { by: "tender", table: "sales_tender", key: "tender", key_of: text },
    Shape {
        by: "vat",
        table: "sales_vat",
        key: "rate",
        key_of: |row| row.try_get_by_index::<i64>(0).map(|rate| rate_of_number(rate).to_string()),
    },
];

/// A row of the report, before its net is known.
struct Sold {
    key: String,
    counted: i64,
    sales: i64,
    returns: i64,
    vat: i64,
}

fn run<'a>(database: &'a DatabaseConnection, arguments: &'a Arguments) -> BoxFuture<'a, Result<Table, ReportError>> {
    Box::pin(async move {
        let by = arguments.by.as_deref().unwrap_or(BY[0]);
        let shape = SHAPES.iter().find(|shape| shape.by == by).unwrap_or(&SHAPES[0]);
        let sum = |column| Expr::col(column).sum().cast_as("BIGINT");
        let summed = [shape.counted(), "sales", "returns"].into_iter().chain(shape.has_vat().then_some("vat"));
        let columns = std::iter::once(Expr::cust(shape.key)).chain(summed.map(sum));
        let rows = database.query_all(&grouped(shape.table, columns, arguments)).await?;
        if rows.len() > ROWS_MAX {
            return Err(ReportError::TooLong { rows_max: ROWS_MAX });
        }
        let mut rows = rows.iter().map(|row| sold(shape, row)).collect::<Result<Vec<_>, DbErr>>()?;
        if by != "vat" {
            // Sort by bytes, because database collations differ. Rates are already in numeric order.
            rows.sort_by(|one, other| one.key.cmp(&other.key));
        }
        let key = |key: &str| match (by, key) {
            ("tender", _) | ("vat", "none") => Cell::Word(key.to_owned()),
            _ => Cell::Text(key.to_owned()),
        };
        // Receipt counts by tender or rate cannot be summed: a receipt may have several of each.
        let summed = matches!(shape.table, "sales_hour" | "sales_item");
        let made = Rows::new(rows)
            .column(Column::text(shape.by), |sold| key(&sold.key))
            .column(Column { summed, ..Column::count(shape.counted()) }, |sold| Cell::Count(sold.counted))
            .money("sales", |sold| sold.sales)
            .summed()
            .money("returns", |sold| sold.returns)
            .summed()
            .money("net", |sold| sold.sales - sold.returns)
            .summed();
        // When grouping by rate the key column is named "vat", so the amount needs another name.
        let vat = if by == "vat" { "vat_amount" } else { "vat" };
        Ok(if shape.has_vat() { made.money(vat, |sold| sold.vat).summed().table() } else { made.table() })
    })
}

fn sold(shape: &Shape, row: &QueryResult) -> Result<Sold, DbErr> {
    let number = |index| row.try_get_by_index::<i64>(index);
    let vat = if shape.has_vat() { number(4)? } else { 0 };
    Ok(Sold { key: (shape.key_of)(row)?, counted: number(1)?, sales: number(2)?, returns: number(3)?, vat })
}

/// Select the requested period and store, grouped by the first column.
fn grouped(table: &'static str, columns: impl IntoIterator<Item = Expr>, arguments: &Arguments) -> SelectStatement {
    let first = || Expr::cust("1");
    let mut select = Query::select();
    select.exprs(columns).from(table).cond_where(within(arguments)).add_group_by([first()]);
    select.order_by_expr(first(), Order::Asc).limit(ROWS_MAX as u64 + 1).take()
}

/// Item names by code, as on the receipts of this period.
pub async fn names(
    database: &DatabaseConnection,
    arguments: &Arguments,
) -> Result<BTreeMap<String, String>, ReportError> {
    let columns = [Expr::col("code"), Expr::col("name").max()];
    let rows = database.query_all(&grouped("sales_item", columns, arguments)).await?;
    let pair = |row: &QueryResult| Ok((row.try_get_by_index(0)?, row.try_get_by_index(1)?));
    Ok(rows.iter().map(pair).collect::<Result<_, DbErr>>()?)
}

/// The newest business day on which anything was sold.
pub async fn newest_day(
    database: &DatabaseConnection,
    arguments: &Arguments,
) -> Result<Option<NaiveDate>, ReportError> {
    let newest =
        Query::select().expr(Expr::col("business_day").max()).from("sales_hour").cond_where(within(arguments)).take();
    let row = database.query_one(&newest).await?;
    Ok(row.map(|row| row.try_get_by_index(0)).transpose()?.flatten())
}
