//! Lists the quantities in stock, for a web shop or another program. It shows no costs.

use std::collections::BTreeMap;

use actix_web::web::Query;
use domain::quantity::Quantity;
use domain::validation::check_count;
use domain::validation_error;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::forms::lenient::{Lenient, Repeated};
use web::page::Page;
use web::routes::api::JsonResponse;

use super::LEVELS;
use crate::pages::context::{StockContext, ViewQuery};
use crate::pages::{PageResult, StockBackend, json_response};
use crate::rights::ViewLevels;
use crate::rows::KEYS_MAX;
use crate::{balances, reservations};

const PAGE_LEVELS: usize = 1_000;

#[derive(Default, Deserialize, JsonSchema)]
#[schemars(default)]
pub(super) struct LevelsQuery {
    /// It may be left out if there is only one store.
    store: String,
    /// It is the code of an item, and may be given up to 500 times. Without it all items are listed that the store has
    /// ever had.
    #[schemars(with = "String")]
    item: Repeated,
    /// The list goes on behind this code.
    after: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ItemLevel {
    item: String,
    /// It is negative if more was sold than the books have.
    quantity: Quantity,
    /// Customers' open orders wait for this much.
    reserved: Quantity,
    /// It is the quantity less what is reserved, and may be negative too.
    available: Quantity,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct LevelsPage {
    store: String,
    /// They are in the order of their codes. An item that the store has never had is left out, unless it is
    /// asked for and reserved.
    levels: Vec<ItemLevel>,
    /// If there may be more, this is `after` for the next request.
    next_after: Option<String>,
}

pub(super) async fn list(
    page: Page<ViewLevels, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<LevelsQuery>>,
) -> PageResult<JsonResponse<LevelsPage>> {
    let context = &StockContext::new(page.erase_right(), LEVELS, view);
    let stores = context.stores().await?;
    let store = context.store(&stores).ok().filter(|store| !store.is_empty());
    let store = store.ok_or_else(|| validation_error!("store", "bad-store", given = sheets::excerpt(&query.store)))?;
    let items = query
        .item
        .first()
        .filter(|first| !first.is_empty())
        .map(|_| Vec::from_iter(query.item.iter().map(String::as_str)));
    check_count("item", items.as_ref().map_or(0, Vec::len), KEYS_MAX)?;

    let found = balances::levels(context.db(), store, items.as_deref(), &query.after, PAGE_LEVELS).await?;
    let next_after = found.last().filter(|_| found.len() == PAGE_LEVELS).map(|last| last.item.clone());
    let mut quantities =
        BTreeMap::from_iter(found.into_iter().map(|row| (row.item, Quantity::from_thousandths(row.quantity))));
    let codes: Vec<String> = match &items {
        Some(items) => items.iter().filter(|item| **item > query.after.as_str()).map(ToString::to_string).collect(),
        None => quantities.keys().cloned().collect(),
    };
    let reserved = reservations::by_item(context.reservations(), context.db(), store, Some(&codes)).await?;
    for item in reserved.keys() {
        quantities.entry(item.clone()).or_default();
    }

    let level = |(item, quantity): (String, Quantity)| {
        let reserved = reserved.get(&item).copied().unwrap_or_default();
        ItemLevel { item, quantity, reserved, available: quantity - reserved }
    };
    Ok(json_response(&LevelsPage {
        store: store.to_owned(),
        levels: quantities.into_iter().map(level).collect(),
        next_after,
    }))
}
