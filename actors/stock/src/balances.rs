//! Reads the stock of stores and items for lists. Quantities are in thousandths, and values in minor units by the
//! chosen [`CostMethod`].

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::quantity::Quantity;
use migrations::stock::{stock_balance, stock_store};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect};
use web::sorting::TableSort;
use web::table::SortDirection;

use crate::ledger::later::LaterQuery;
use crate::reports::CostMethod;
use crate::rows::{KEYS_MAX, in_keys, in_stores, sum, values};

#[derive(FromQueryResult)]
pub(crate) struct StoreValuation {
    pub(crate) store: String,
    pub(crate) since_ms: i64,
    pub(crate) in_stock: i64,
    pub(crate) negative: i64,
    pub(crate) value: i64,
}

#[derive(FromQueryResult)]
pub(crate) struct StoreBalance {
    pub(crate) store: String,
    pub(crate) quantity: i64,
    pub(crate) value: i64,
}

#[derive(FromQueryResult)]
pub(crate) struct ItemBalance {
    pub(crate) item: String,
    pub(crate) quantity: i64,
    pub(crate) value: i64,
}

/// The name is empty if the item is not in the catalogue.
#[derive(FromQueryResult)]
pub(crate) struct NamedBalance {
    pub(crate) item: String,
    pub(crate) name: String,
    pub(crate) quantity: i64,
    pub(crate) value: i64,
}

#[derive(FromQueryResult)]
pub(crate) struct IdleBalance {
    pub(crate) item: String,
    pub(crate) quantity: i64,
    pub(crate) idle_since_ms: i64,
    pub(crate) value: i64,
}

/// Chooses the items of a store's list.
pub(crate) enum ListedItems {
    NonZero,
    EverStocked,
    /// The filter is on `stock_item i`, so it also finds items that the store never had.
    Matching(SqlFilter),
}

/// Returns the moment from which the store keeps stock, if it does.
pub(crate) async fn kept_since_ms(db: &dyn Executor, store: &str) -> Result<Option<i64>, DbErr> {
    stock_store::Entity::find_by_id(store).select_only().column(stock_store::Column::SinceMs).fetch_value(db).await
}

/// Leaves out the stores that keep no stock.
pub(crate) async fn store_totals(
    db: &dyn Executor,
    stores: Option<&[String]>,
    method: CostMethod,
) -> Result<Vec<StoreValuation>, DbErr> {
    let SqlFilter { sql: scope, values } = in_stores(stores);
    let text = format!(
        "SELECT store, since_ms, in_stock, negative, {method} AS value FROM stock_store \
         WHERE {scope} AND since_ms IS NOT NULL ORDER BY store"
    );
    db::sql(text, values).fetch_rows(db).await
}

pub(crate) async fn count_negative(db: &dyn Executor) -> Result<i64, DbErr> {
    let text = format!("SELECT {} FROM stock_store", sum("negative"));
    Ok(db::sql(text, []).fetch_value(db).await?.unwrap_or(0))
}

pub(crate) async fn of_item(
    db: &dyn Executor,
    item: &str,
    stores: Option<&[String]>,
    method: CostMethod,
) -> Result<Vec<StoreBalance>, DbErr> {
    let mut filter = in_stores(stores);
    filter.and("item = ?", item);
    let text =
        format!("SELECT store, quantity, {method} AS value FROM stock_balance WHERE {} ORDER BY store", filter.sql);
    db::sql(text, filter.values).fetch_rows(db).await
}

/// Gives those of the stores that have never had the item an empty balance.
pub(crate) fn add_stores<'a>(balances: &mut Vec<StoreBalance>, stores: impl Iterator<Item = &'a String>) {
    for store in stores {
        if !balances.iter().any(|balance| balance.store == *store) {
            balances.push(StoreBalance { store: store.clone(), quantity: 0, value: 0 });
        }
    }
}

/// Returns a row for each of these items in each store that has had it.
pub(crate) async fn of_items(
    db: &dyn Executor,
    items: Vec<&str>,
    stores: Option<&[String]>,
) -> Result<Vec<ItemBalance>, DbErr> {
    let mut filter = in_stores(stores);
    filter.among("item", Some(items));
    let text = format!("SELECT item, quantity, average AS value FROM stock_balance WHERE {}", filter.sql);
    db::sql(text, filter.values).fetch_rows(db).await
}

/// Lists a store's balances behind the code `after`, of at most [`KEYS_MAX`] items or else of all.
pub(crate) async fn levels(
    db: &dyn Executor,
    store: &str,
    items: Option<&[&str]>,
    after: &str,
    limit: usize,
) -> Result<Vec<ItemBalance>, DbErr> {
    let mut filter = items.map(|items| in_keys(db, "item", items)).unwrap_or_default();
    filter.and("store = ?", store);
    filter.and("item > ?", after.replace('\0', ""));
    let text = format!(
        "SELECT item, quantity, average AS value FROM stock_balance WHERE {} ORDER BY item LIMIT {limit}",
        filter.sql
    );
    db::sql(text, filter.values).fetch_rows(db).await
}

/// Returns how much of these items a store has. An item that it has never had is left out.
pub async fn on_hand(db: &dyn Executor, store: &str, items: &[String]) -> Result<BTreeMap<String, Quantity>, DbErr> {
    let mut quantities = BTreeMap::new();
    for items in items.chunks(KEYS_MAX) {
        let codes = Vec::from_iter(items.iter().map(String::as_str));
        let found = levels(db, store, Some(&codes), "", KEYS_MAX).await?;
        quantities.extend(found.into_iter().map(|row| (row.item, Quantity::from_thousandths(row.quantity))));
    }
    Ok(quantities)
}

/// Adds up each item over those of the stores that have some of it.
pub(crate) async fn item_totals(
    db: &dyn Executor,
    stores: Option<&[String]>,
    method: CostMethod,
) -> Result<Vec<ItemBalance>, DbErr> {
    let SqlFilter { sql: scope, values } = in_stores(stores);
    let quantity = sum("quantity");
    let value = sum(&method.to_string());
    let text = format!(
        "SELECT item, {quantity} AS quantity, {value} AS value FROM stock_balance b \
         WHERE {scope} AND b.quantity > 0 GROUP BY item ORDER BY item"
    );
    db::sql(text, values).fetch_rows(db).await
}

/// A store's list can be sorted by these columns.
pub(crate) const SORTED_COLUMNS: [&str; 4] = ["item", "name", "quantity", "value"];

/// Chooses a page of a store's list.
pub(crate) struct BalancePaging<'a> {
    /// Only the codes behind this one count.
    pub(crate) after: &'a str,
    /// Without one of [`SORTED_COLUMNS`] the items come in the order of their codes.
    pub(crate) sort: TableSort<'a>,
    pub(crate) offset: u32,
    pub(crate) limit: usize,
}

impl BalancePaging<'_> {
    fn sql(&self) -> String {
        let direction = if self.sort.direction == SortDirection::Descending { "DESC" } else { "ASC" };
        let column = SORTED_COLUMNS.iter().position(|column| *column == self.sort.column);
        let first = column.map(|index| format!("{} {direction}, ", index + 1)).unwrap_or_default();
        format!("ORDER BY {first}1 LIMIT {} OFFSET {}", self.limit, self.offset)
    }
}

pub(crate) async fn of_store(
    db: &dyn Executor,
    store: &str,
    items: ListedItems,
    paging: &BalancePaging<'_>,
    method: CostMethod,
) -> Result<Vec<NamedBalance>, DbErr> {
    let after = paging.after;
    let page = paging.sql();
    if let ListedItems::Matching(mut filter) = items {
        filter.and("i.code > ?", after);
        let store = filter.bind(store);
        let text = format!(
            "SELECT i.code AS item, name, COALESCE(quantity, 0) AS quantity, COALESCE({method}, 0) AS value \
             FROM stock_item i LEFT JOIN stock_balance b ON b.store = {store} AND b.item = i.code \
             WHERE {} {page}",
            filter.sql
        );
        return db::sql(text, filter.values).fetch_rows(db).await;
    }
    let is_there = if matches!(items, ListedItems::NonZero) { "AND quantity <> 0" } else { "" };
    let text = format!(
        "SELECT item, COALESCE((SELECT name FROM stock_item WHERE code = b.item), '') AS name, quantity, \
         {method} AS value FROM stock_balance b WHERE store = $1 AND item > $2 {is_there} {page}"
    );
    db::sql(text, values![store, after]).fetch_rows(db).await
}

/// Takes the movements after `at_ms` off the balances.
pub(crate) async fn rewind(
    db: &dyn Executor,
    store: &str,
    balances: &mut [NamedBalance],
    at_ms: i64,
    method: CostMethod,
) -> Result<(), DbErr> {
    let codes = Vec::from_iter(balances.iter().map(|balance| balance.item.as_str()));
    let changes = LaterQuery { store, method, ..LaterQuery::default() }.after(db, &codes, at_ms).await?;
    for balance in balances {
        if let Some(change) = changes.get(&balance.item) {
            balance.quantity -= change.quantity;
            balance.value -= change.value;
        }
    }
    Ok(())
}

pub(crate) async fn expiring_items(db: &dyn Executor, store: &str, until: NaiveDate) -> Result<Vec<String>, DbErr> {
    stock_balance::Entity::find()
        .select_only()
        .column(stock_balance::Column::Item)
        .filter(stock_balance::Column::Store.eq(store))
        .filter(stock_balance::Column::Expires.lte(until))
        .fetch_column(db)
        .await
}

/// Lists the stock that has been idle since before `before_ms`, the most valuable first.
pub(crate) async fn idle(
    db: &dyn Executor,
    store: &str,
    before_ms: i64,
    method: CostMethod,
) -> Result<Vec<IdleBalance>, DbErr> {
    let text = format!(
        "SELECT item, quantity, idle_since_ms, {method} AS value FROM stock_balance \
         WHERE store = $1 AND quantity > 0 AND idle_since_ms < $2 ORDER BY {method} DESC, item"
    );
    db::sql(text, values![store, before_ms]).fetch_rows(db).await
}

/// Returns at most `limit` codes of the items that have a quantity or a value in some store, or are on the way to one.
pub async fn items_in_stock(db: &dyn Executor, limit: u64) -> Result<Vec<String>, DbErr> {
    let text = format!(
        "SELECT item FROM stock_balance WHERE quantity <> 0 OR average <> 0 OR fifo <> 0 \
         UNION SELECT item FROM stock_transit GROUP BY item HAVING SUM(quantity) <> 0 LIMIT {limit}"
    );
    db::sql(text, []).fetch_column(db).await
}
