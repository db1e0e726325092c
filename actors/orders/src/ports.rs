//! What other features do for this one. The head office joins them to it.

use std::collections::BTreeMap;

use db::Executor;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;
use sea_orm::DbErr;

/// Returns how much of these items a store has. It may leave out those of which it has none.
pub type StockOnHand =
    for<'a> fn(&'a dyn Executor, &'a str, &'a [String]) -> BoxFuture<'a, Result<BTreeMap<String, Quantity>, DbErr>>;
