//! The goods that open orders wait for, by store and item.

use std::collections::{BTreeMap, BTreeSet};

use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::customer_order::CustomerOrder;
use domain::item::Item;
use domain::item::merge::GoodsChange;
use domain::quantity::Quantity;
use link::datasets::read::by_keys;
use messages::v1::catalogue::ITEMS;
use messages::v1::stock::{Reservation, ReservationFilter};
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use uuid::Uuid;

use crate::book::OrderBook;

const ITEMS_AT_ONCE: usize = 500;

#[derive(FromQueryResult)]
struct ReservedSum {
    store: String,
    item: String,
    quantity: i64,
}

/// Adds up the lines of the same item.
pub(crate) fn of_order(order: &CustomerOrder) -> BTreeMap<String, Quantity> {
    let mut by_item = BTreeMap::<String, Quantity>::new();
    for line in order.reserved() {
        let sum = by_item.entry(line.ordered.code.0.clone()).or_default();
        *sum = *sum + line.quantity;
    }
    by_item
}

pub(crate) async fn replace(transaction: &DatabaseTransaction, order: &CustomerOrder) -> Result<(), DbErr> {
    let id = order.id.to_string();
    let delete = "DELETE FROM customer_order_reservation WHERE order_id = $1";
    db::sql(delete, [id.as_str().into()]).execute(transaction).await?;
    let insert = "INSERT INTO customer_order_reservation (order_id, item, store, quantity) VALUES ($1, $2, $3, $4)";
    let mut by_item = of_order(order);
    program::items::successors(transaction).await?.fold(&mut by_item, |sum, more| *sum = *sum + more);
    for (item, quantity) in by_item {
        let values =
            [id.as_str().into(), item.into(), order.terms.store.as_str().into(), quantity.thousandths().into()];
        db::sql(insert, values).execute(transaction).await?;
    }
    Ok(())
}

/// Returns the ids of the orders that wait for one of these items.
pub(crate) async fn orders_with(db: &dyn Executor, items: Vec<&str>) -> Result<BTreeSet<Uuid>, DbErr> {
    let mut ids = Vec::<String>::new();
    for items in items.chunks(ITEMS_AT_ONCE) {
        let mut filter = SqlFilter::default();
        filter.among("item", Some(items.to_vec()));
        let select = format!("SELECT order_id FROM customer_order_reservation WHERE {}", filter.sql);
        ids.extend(db::sql(select, filter.values).fetch_column::<String>(db).await?);
    }
    Ok(ids.iter().filter_map(|id| id.parse().ok()).collect())
}

/// Lists them in the order of stores and items. Those of the same store and item are added up.
pub async fn list(db: &dyn Executor, wanted: ReservationFilter<'_>) -> Result<Vec<Reservation>, DbErr> {
    let mut filter = SqlFilter::default();
    filter.among("store", wanted.store.map(|store| vec![store]));
    filter.among("item", wanted.items.map(|items| items.iter().map(String::as_str).collect()));
    let select = format!(
        "SELECT store, item, CAST(SUM(quantity) AS BIGINT) AS quantity FROM customer_order_reservation WHERE {} \
         GROUP BY store, item ORDER BY store, item",
        filter.sql
    );
    let sums: Vec<ReservedSum> = db::sql(select, filter.values).fetch_rows(db).await?;
    let reservation = |ReservedSum { store, item, quantity }| Reservation {
        store,
        item,
        quantity: Quantity::from_thousandths(quantity),
    };
    Ok(sums.into_iter().map(reservation).collect())
}

impl OrderBook {
    /// An order stays as it was agreed, but it now waits for the goods of the item's successor.
    pub(crate) async fn follow_goods(&self, change: &GoodsChange) -> Result<(), DbErr> {
        let GoodsChange::Item(merge) = change else { return Ok(()) };
        let transaction = self.begin().await?;
        for id in orders_with(&transaction, vec![&merge.from.0]).await? {
            if let Some(order) = crate::records::get(&transaction, id).await? {
                replace(&transaction, &order).await?;
            }
        }
        transaction.commit().await
    }

    /// Returns how much of each item the store has beyond all that is reserved. That is negative if it has too little.
    /// Services are left out, since no stock is kept of them.
    pub(crate) async fn available(
        &self,
        db: &dyn Executor,
        store: &str,
        items: &[String],
    ) -> Result<BTreeMap<String, Quantity>, DbErr> {
        let mut free = (self.on_hand)(db, store, items).await?;
        for reserved in list(db, ReservationFilter { store: Some(store), items: Some(items) }).await? {
            let left = free.entry(reserved.item).or_default();
            *left = *left - reserved.quantity;
        }
        let known: BTreeMap<String, Item> =
            by_keys(db, ITEMS, Vec::from_iter(items.iter().map(String::as_str))).await?;
        let goods = items.iter().filter(|code| known.get(*code).is_none_or(|item| !item.service));
        Ok(goods.map(|code| (code.clone(), free.get(code).copied().unwrap_or_default())).collect())
    }
}
