//! Selects the sums of an earlier till's sales, in the shapes that the queries on our own sums have.

use db::{Executor, QueryExt};
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{DbErr, ExprTrait, FromQueryResult};
use web::report::ReportArguments;

use super::rows::within;
use super::sum_columns::sum_as;
use crate::past_sales::EARLIER_TILL;

const NET_SALES: &str = "sales - returns - vat";

fn of_period(arguments: &ReportArguments, summed_by: &str) -> SelectStatement {
    Query::select().from("past_sum").cond_where(within(arguments).add(Expr::col("summed_by").eq(summed_by))).take()
}

/// Selects the columns of a [`SalesSumsRow`](super::sums::SalesSumsRow). The history is kept out of the sums by tax
/// rate, and has no cashiers. All its receipts count as those of a till 0, and of one tender.
pub(super) fn grouped(arguments: &ReportArguments, by: &str) -> Option<SelectStatement> {
    if arguments.is_before_upgrade {
        return None;
    }
    let tender = format!("'{EARLIER_TILL}'");
    let (key, group) = match by {
        "day" => ("CAST(business_day AS TEXT)", "business_day"),
        "store" => ("store", "store"),
        "till" => ("store || '/0'", "store"),
        "hour" | "product" => ("key", "key"),
        "day_hour" => ("CAST(business_day AS TEXT) || '/' || key", "business_day, past_sum.key"),
        "tender" => (tender.as_str(), "summed_by"),
        _ => return None,
    };
    let kept = ["counted", "sales", "returns", "vat", "sale_receipts", "goods_discounts", "goods_returns"];
    let sums = kept.map(|column| sum_as(column, column)).join(", ");
    let columns =
        format!("{key} AS key, MAX(name) AS name, {sums}, {}, {}", sum_as(NET_SALES, "net_sales"), sum_as("0", "tips"));
    let mut select = of_period(arguments, if by == "product" { "product" } else { "hour" });
    Some(select.expr(Expr::cust(columns)).add_group_by([Expr::cust(group)]).take())
}

/// Selects `code` and `net` of each item, day and store.
pub(super) fn item_sales(arguments: &ReportArguments) -> SelectStatement {
    of_period(arguments, "product").expr(Expr::cust(format!("key AS code, {NET_SALES} AS net"))).take()
}

pub(super) fn newest_day(arguments: &ReportArguments) -> SelectStatement {
    of_period(arguments, "hour").expr(Expr::col("business_day").max()).take()
}

/// Selects the columns of a [`SellerDay`](super::sales::SellerDay).
pub(super) fn store_days(arguments: &ReportArguments, store: &str) -> SelectStatement {
    let sums = [sum_as("sale_receipts", "receipts"), sum_as("goods_returns", "returns"), sum_as(NET_SALES, "net")];
    let mut select = of_period(arguments, "hour");
    select.column("business_day").expr(Expr::cust(sums.join(", "))).and_where(Expr::col("store").eq(store));
    select.group_by_col("business_day").take()
}

/// It is all of the history in a period. The amounts are in minor units.
#[derive(Default, FromQueryResult)]
pub(crate) struct PastTotals {
    pub(crate) receipts: i64,
    pub(crate) net_sales: i64,
    pub(crate) vat: i64,
}

pub(crate) async fn totals(db: &dyn Executor, arguments: &ReportArguments) -> Result<PastTotals, DbErr> {
    let sums = [sum_as("counted", "receipts"), sum_as(NET_SALES, "net_sales"), sum_as("vat", "vat")];
    let select = of_period(arguments, "hour").expr(Expr::cust(sums.join(", "))).group_by_col("summed_by").take();
    Ok(select.fetch_row(db).await?.unwrap_or_default())
}
