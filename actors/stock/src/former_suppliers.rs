//! Remembers until when an item came from another supplier, so that past margins stay with that one.

use db::QueryExt;
use sea_orm::DbErr;

use crate::rows::values;
use crate::{StockTransaction, setup};

/// Call it before the item gets the supplier `next` in `store`, which is empty for the chain. A supplier who has never
/// delivered the item was a mistake, and is forgotten.
pub(crate) async fn keep(change: &StockTransaction, store: &str, item: &str, next: Option<&str>) -> Result<(), DbErr> {
    let select = format!(
        "SELECT supplier FROM stock_offer WHERE item = $2 AND last_price IS NOT NULL AND supplier = {}",
        setup::supplier_sql("$1", "$2")
    );
    let present: Option<String> = db::sql(select, values![store, item]).fetch_value(&change.transaction).await?;
    let Some(present) = present.filter(|present| Some(present.as_str()) != next) else { return Ok(()) };
    let last_day = change.clock.of_store(store).today().pred_opt();
    let insert = "INSERT INTO stock_former_supplier VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING";
    db::sql(insert, values![item, store, last_day, present]).execute(&change.transaction).await.map(drop)
}

/// Returns SQL for the code of the supplier that an item had in a store on a day. All arguments are SQL.
pub(crate) fn supplier_on_day_sql(store: &str, item: &str, day: &str) -> String {
    let in_store = |store: &str| {
        format!(
            "(SELECT supplier FROM stock_former_supplier f WHERE f.item = {item} AND f.store = {store} \
             AND f.last_day >= {day} ORDER BY f.last_day LIMIT 1), \
             (SELECT supplier FROM stock_terms t WHERE t.store = {store} AND t.item = {item})"
        )
    };
    format!("COALESCE({}, {}, '')", in_store(store), in_store("''"))
}
