//! What each cashier did that may hide a loss, beside what they sold. The largest voids come first.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use futures_util::future::{BoxFuture, try_join_all};
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{ConnectionTrait, DatabaseConnection};
use web::report::{ReportBuilder, ReportTable};

use super::rows::{DOCUMENTS_MAX, not_too_many, operator_names, within};
use super::{ReportArguments, ReportDefinition, ReportError};

pub const CASHIERS: ReportDefinition = ReportDefinition { name: "cashiers", by: &[], takes: &[], run };

/// Each table with its condition and what is summed, in the order of the report's columns.
const SOURCES: [(&str, &str, &[&str]); 3] = [
    ("sales_cashier", "TRUE", &["receipts", "sales - returns", "discounts", "without_receipt"]),
    ("voided_line", "TRUE", &["1", "amount"]),
    ("audit", "kind = 'drawer_opened'", &["1"]),
];

fn run<'a>(
    database: &'a DatabaseConnection,
    arguments: &'a ReportArguments,
) -> BoxFuture<'a, Result<ReportTable, ReportError>> {
    Box::pin(async move {
        let selects = SOURCES.map(|(table, only, sums)| {
            let mut select = Query::select();
            select.column("operator").exprs(sums.iter().map(|sum| Expr::cust(format!("CAST(SUM({sum}) AS BIGINT)"))));
            select.from(table).cond_where(within(arguments).add(Expr::cust(only))).group_by_col("operator");
            select.limit(DOCUMENTS_MAX as u64 + 1).take()
        });
        let found = try_join_all(selects.iter().map(|select| database.query_all(select))).await?;
        let mut all = BTreeMap::<String, [i64; 7]>::new();
        let mut first = 0;
        for ((.., sums), rows) in SOURCES.into_iter().zip(found) {
            for row in not_too_many(rows, DOCUMENTS_MAX)? {
                let known = all.entry(row.try_get_by_index(0)?).or_default();
                for nth in 0..sums.len() {
                    known[first + nth] = row.try_get_by_index(nth + 1)?;
                }
            }
            first += sums.len();
        }
        let names = operator_names(database, all.keys().map(String::as_str).collect()).await?;
        let mut all = Vec::from_iter(all);
        all.sort_by_key(|(_, sums)| Reverse(sums[5]));
        let rows = ReportBuilder::new(all).text("operator", |it| it.0.clone());
        let rows = rows.text("operator_name", |it| names.get(&it.0).cloned().unwrap_or_default());
        let rows = rows.count("receipts", |it| it.1[0]).summed().money("net", |it| it.1[1]).summed();
        let rows = rows.money("hand_discounts", |it| it.1[2]).summed().money("without_receipt", |it| it.1[3]).summed();
        let rows = rows.count("voided_lines", |it| it.1[4]).summed().money("voided", |it| it.1[5]).summed();
        Ok(rows.count("drawers_opened", |it| it.1[6]).summed().table())
    })
}
