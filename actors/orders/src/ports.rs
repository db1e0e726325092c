//! What other features do for this one. The head office joins them to it.

use std::collections::BTreeMap;

use db::Executor;
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;
use sea_orm::DbErr;

/// Returns how much of these items a store has. It may leave out those of which it has none.
pub type StockOnHand =
    for<'a> fn(&'a dyn Executor, &'a str, &'a [String]) -> BoxFuture<'a, Result<BTreeMap<String, Quantity>, DbErr>>;

/// Returns what a customer, by their number, still owes for a sale and those before it. It is `None` until the
/// accounts know the sale.
pub type OwedUntil = for<'a> fn(&'a dyn Executor, u64, ReceiptId) -> BoxFuture<'a, Result<Option<Money>, DbErr>>;
