//! Cuts a report that lists documents or shifts into pages, so that each is quick however large the chain is.
//!
//! Pages go by business day, then by store. One store's day is never split across pages.

use chrono::NaiveDate;
use db::QueryExt;
use sea_orm::sea_query::{Expr, Order, Query};
use sea_orm::{Condition, DatabaseConnection, DbErr, ExprTrait, FromQueryResult};
use web::report::{PagingKey, ReportArguments, ReportRange};

use super::rows::within;

/// The days themselves are narrowed by [`narrow`], so that any index of days serves.
pub(super) fn condition(range: &ReportRange) -> Condition {
    let day = || Expr::col("business_day");
    let store = || Expr::col("store");
    Condition::all()
        .add_option(range.after.as_ref().map(|key| day().gt(key.day).or(store().gt(&key.store))))
        .add_option(range.last.as_ref().map(|key| day().lt(key.day).or(store().lte(&key.store))))
}

/// The work of a page, in the units of [`COSTS`].
const BUDGET: i64 = 500;

/// Each report with a table that has what it reads, the rows that count, and the work that one of them is. A unit is
/// about a line of the page.
const COSTS: [(&str, &str, &str, &str); 8] = [
    // "kind <> 'sale'" is the condition of their index.
    ("returns", "receipt", "kind = 'return' AND kind <> 'sale'", "1"),
    ("cancelled", "receipt", "kind = 'cancelled' AND kind <> 'sale'", "1"),
    ("voids", "voided_line", "TRUE", "1"),
    ("audit", "audit", "TRUE", "1"),
    ("shifts", "shift", "TRUE", "CASE WHEN totals IS NULL THEN 3 ELSE 1 END"),
    ("cash", "shift", "TRUE", "5"),
    ("reconcile", "sales_store", "TRUE", "10 + receipts / 3"),
    ("four_way", "sales_store", "TRUE", "5 + receipts / 20"),
];

#[derive(FromQueryResult)]
struct RowCost {
    business_day: NaiveDate,
    store: String,
    cost: i64,
}

/// The arguments of the page that begins after `after`. It is the last page if its `part.last` is `None`.
pub async fn narrow(
    database: &DatabaseConnection,
    report: &str,
    mut arguments: ReportArguments,
    after: Option<PagingKey>,
) -> Result<ReportArguments, DbErr> {
    let Some((_, table, counted, cost)) = COSTS.into_iter().find(|(name, ..)| *name == report) else {
        return Ok(arguments);
    };
    let is_within = |key: &PagingKey| {
        arguments.from.is_none_or(|from| from <= key.day) && arguments.to.is_none_or(|to| key.day <= to)
    };
    arguments.part.after = after.filter(is_within);
    arguments.from = arguments.part.after.as_ref().map(|key| key.day).or(arguments.from);
    let mut select = Query::select();
    select.columns(["business_day", "store"]).expr(Expr::cust(format!("CAST({cost} AS BIGINT) AS cost"))).from(table);
    select.cond_where(within(&arguments).add(Expr::cust(counted))).limit(BUDGET.cast_unsigned() + 1);
    select.order_by("business_day", Order::Asc).order_by("store", Order::Asc);
    arguments.part.last = last_key(&select.fetch_rows(database).await?);
    arguments.to = arguments.part.last.as_ref().map(|key| key.day).or(arguments.to);
    Ok(arguments)
}

/// `rows` are the first of those that are left, one more than the budget at most. `None` if nothing is left over.
fn last_key(rows: &[RowCost]) -> Option<PagingKey> {
    let mut spent = 0;
    let over = rows.iter().find(|row| {
        spent += row.cost;
        spent > BUDGET
    })?;
    let has_other_key = |row: &RowCost| row.business_day != over.business_day || row.store != over.store;
    let fitting = rows.iter().take_while(|row| has_other_key(row)).last();
    // The first key is taken even if it is over the budget by itself.
    let may_have_more = rows.len() > BUDGET as usize || rows.iter().any(has_other_key);
    fitting.or(may_have_more.then_some(over)).map(|row| PagingKey { day: row.business_day, store: row.store.clone() })
}
