//! Cuts a report that lists documents or shifts into pages, so that each is quick however large the chain is.
//!
//! Pages go by business day, then by store. One store's day is never split across pages.

use chrono::NaiveDate;
use db::QueryExt;
use sea_orm::sea_query::{Expr, Order, Query};
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{PagingKey, ReportArguments};

use super::rows::within;

/// The work of a page, in the units of [`COSTS`].
const BUDGET: i64 = 500;

/// Estimates the work of a report from a table that has what it reads.
struct ReportCost {
    report: &'static str,
    table: &'static str,
    /// This SQL condition selects the rows that count.
    filter: &'static str,
    /// This SQL expression gives the work for one row. A unit is about a line of the page.
    cost: &'static str,
}

const COSTS: [ReportCost; 8] = [
    // "kind <> 'sale'" is the condition of their index.
    ReportCost { report: "returns", table: "receipt", filter: "kind = 'return' AND kind <> 'sale'", cost: "1" },
    ReportCost { report: "cancelled", table: "receipt", filter: "kind = 'cancelled' AND kind <> 'sale'", cost: "1" },
    ReportCost { report: "voids", table: "voided_line", filter: "TRUE", cost: "1" },
    ReportCost { report: "audit", table: "audit", filter: "TRUE", cost: "1" },
    ReportCost { report: "shifts", table: "shift", filter: "TRUE", cost: "CASE WHEN totals IS NULL THEN 3 ELSE 1 END" },
    ReportCost { report: "cash", table: "shift", filter: "TRUE", cost: "5" },
    ReportCost { report: "reconcile", table: "sales_store", filter: "TRUE", cost: "10 + receipts / 3" },
    ReportCost { report: "four_way", table: "sales_store", filter: "TRUE", cost: "5 + receipts / 20" },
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
    let Some(ReportCost { table, filter, cost, .. }) = COSTS.into_iter().find(|entry| entry.report == report) else {
        return Ok(arguments);
    };
    let is_within = |key: &PagingKey| {
        arguments.from.is_none_or(|from| from <= key.day) && arguments.to.is_none_or(|to| key.day <= to)
    };
    arguments.part.after = after.filter(is_within);
    arguments.from = arguments.part.after.as_ref().map(|key| key.day).or(arguments.from);

    let mut select = Query::select();
    select.columns(["business_day", "store"]).expr(Expr::cust(format!("CAST({cost} AS BIGINT) AS cost"))).from(table);
    select.cond_where(within(&arguments).add(Expr::cust(filter))).limit(BUDGET.cast_unsigned() + 1);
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
    let last = match fitting {
        Some(row) => row,
        None if may_have_more => over,
        None => return None,
    };
    Some(PagingKey { day: last.business_day, store: last.store.clone() })
}
