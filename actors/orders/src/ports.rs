//! What other features do for this one. The head office joins them to it.

use std::collections::BTreeMap;

use db::Executor;
use domain::customer_order::CustomerOrderView;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;
use sea_orm::{DatabaseTransaction, DbErr};

pub trait OrderPorts: Send + Sync {
    /// Returns how much of these items the store has. It may leave out those of which it has none.
    fn on_hand<'a>(
        &'a self,
        db: &'a dyn Executor,
        store: &'a str,
        items: &'a [String],
    ) -> BoxFuture<'a, Result<BTreeMap<String, Quantity>, DbErr>>;

    /// It is called in the transaction that has changed the order.
    fn order_changed<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        order: CustomerOrderView,
    ) -> BoxFuture<'a, Result<(), DbErr>>;
}
