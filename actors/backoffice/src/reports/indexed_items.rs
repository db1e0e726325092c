//! The chain's sums by item of a day that still changes. They come from the index of receipts, and equal what adding up
//! the stores' sums would give.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::{Executor, QueryExt};
use domain::item::TICKET_CODE;
use receipt_index::TalliedSums;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{DatabaseTransaction, DbErr, ExprTrait, FromQueryResult};

use super::sales::SAME_DAY_AND_STORE;
use super::sums::{NameColumn, SalesSums, SalesSumsRow};

/// Looking up more names in every store takes as long as adding up the stores' sums.
const RENAMED_ITEMS_MAX: usize = 500;

/// Returns `None` if the stores' sums have to be added up instead.
pub(crate) async fn of_day(
    snapshot: &DatabaseTransaction,
    day: NaiveDate,
    names: NameColumn,
) -> Result<Option<Vec<SalesSumsRow>>, DbErr> {
    let Some(items) = receipt_index::item_sales(snapshot, day).await? else { return Ok(None) };
    let has_names = matches!(names, NameColumn::Filled);
    let renamed = items.iter().filter(|(code, item)| has_names && item.name.is_none() && code != TICKET_CODE);
    let renamed = Vec::from_iter(renamed.map(|(code, _)| code.clone()));
    // A database turns a zero character into a space, which can make two codes one.
    if renamed.len() > RENAMED_ITEMS_MAX || items.iter().any(|(code, _)| code.contains('\0')) {
        return Ok(None);
    }
    let mut last_names = last_names(snapshot, day, renamed).await?;

    let mut rows = Vec::with_capacity(items.len());
    for (code, item) in items {
        let only_name = item.name.filter(|_| has_names).map(|name| name.replace('\0', " "));
        let name = only_name.or_else(|| last_names.remove(&code)).unwrap_or_default();
        let TalliedSums { lines, sales, returns, vat, .. } = item.sums;
        let net_sales = item.sums.net_sales();
        rows.push(SalesSumsRow {
            key: code,
            sums: SalesSums { name, counted: lines, sales, returns, vat, net_sales, ..SalesSums::default() },
        });
    }
    Ok(Some(rows))
}

#[derive(FromQueryResult)]
struct LastItemName {
    code: String,
    name: String,
}

/// Only the stores' sums know under which name each store sold an item last.
async fn last_names(db: &dyn Executor, day: NaiveDate, codes: Vec<String>) -> Result<BTreeMap<String, String>, DbErr> {
    if codes.is_empty() {
        return Ok(BTreeMap::new());
    }
    let rows: Vec<LastItemName> = select_last_names(day, codes).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| (row.code, row.name)).collect())
}

/// Written like this, a database goes straight to the item's row of each store.
fn select_last_names(day: NaiveDate, codes: Vec<String>) -> SelectStatement {
    let name = format!("SELECT t.name FROM sales_item t WHERE {SAME_DAY_AND_STORE} AND t.code = codes.column1");
    Query::select()
        .expr(Expr::cust(format!("codes.column1 AS code, COALESCE(MAX(({name})), '') AS name")))
        .from_as("sales_store", "s")
        .from_values(codes, "codes")
        .and_where(Expr::col("business_day").eq(day))
        .group_by_col("column1")
        .take()
}

#[cfg(test)]
mod tests {
    use db::database::Database;
    use migrations::ServerMigrator;
    use sea_orm::DbBackend;

    use super::*;

    #[tokio::test]
    async fn the_names_of_renamed_items_are_found_by_their_whole_key() {
        let folder = tempfile::tempdir().unwrap();
        let database = Database::open_sqlite::<ServerMigrator>(&folder.path().join("hq.sqlite")).await.unwrap();
        for count in [1, RENAMED_ITEMS_MAX] {
            let codes = (0..count).map(|code| code.to_string()).collect();
            let select = select_last_names(NaiveDate::default(), codes).into_statement(DbBackend::Sqlite);
            let explain = format!("EXPLAIN QUERY PLAN {}", select.sql);
            let plan: Vec<(i64, i64, i64, String)> =
                db::scratch::rows(&database.reader, &explain, select.values.unwrap()).await.unwrap();
            let search = "SEARCH t USING PRIMARY KEY (business_day=? AND store=? AND code=?)";
            assert!(plan.iter().any(|(.., step)| step == search), "{plan:?}");
        }
    }
}
