//! The safe and its entries for programs.

use actix_web::web::{Path, Query};
use domain::money::Money;
use runtime::clock::DAY_MS;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::forms::lenient::Lenient;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::ViewSales;
use web::routes::GuardedRoute;
use web::routes::api::{self, EmptyObject, JsonResponse, JsonResult};

use super::history::SHOWN_DAYS;
use super::{API_PATH, CashState, add_entry, require_store, void_entry};
use crate::cash::entries::{self, CashEntry, NewCashEntry};
use crate::cash::safe::{COUNT_HOLDS_MS, SafeBook, SafeLine};
use crate::rights::KeepCash;

pub(super) fn routes() -> [GuardedRoute; 3] {
    [
        api::get(API_PATH, Some(ViewSales), read, "A store's safe, and the cash that is on its way to the bank."),
        api::post("/api/v1/cash/entries", Some(KeepCash), add, "Enter a count, a banking or an explanation."),
        api::delete("/api/v1/cash/entries/{id}", Some(KeepCash), void, "Void an entry about cash."),
    ]
    .map(GuardedRoute::for_stores)
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct SafeQuery {
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct SafeStatement {
    /// It is unknown until the safe is counted.
    balance: Option<Money>,
    /// These are of the last 100 days, the oldest first.
    lines: Vec<SafeLine>,
    /// Nobody has confirmed these bankings.
    in_transit: Vec<CashEntry>,
}

async fn read(page: Page<ViewSales, CashState>, query: Query<Lenient<SafeQuery>>) -> JsonResult<SafeStatement> {
    let page = page.erase_right();
    require_store(&page, &query.store)?;
    let reader = &page.database.reader;
    let now_ms = page.clock.now_ms();
    let since_ms = now_ms - SHOWN_DAYS * DAY_MS;
    let book = SafeBook::read(reader, &query.store, since_ms).await.map_err(HttpError::internal)?;
    let in_transit = entries::in_transit(reader, Some(&query.store), now_ms - COUNT_HOLDS_MS..=i64::MAX).await;
    Ok(JsonResponse::ok(&SafeStatement {
        balance: book.balance(),
        lines: book.lines.into_iter().filter(|line| line.at_ms >= since_ms).collect(),
        in_transit: in_transit.map_err(HttpError::internal)?,
    }))
}

async fn add(page: Page<KeepCash, CashState>, Json(new): Json<NewCashEntry>) -> JsonResult<CashEntry> {
    let page = page.erase_right();
    let entry = add_entry(&page, new).await.map_err(|error| error.for_program(&page.l10n))?;
    Ok(JsonResponse::ok(&entry))
}

async fn void(page: Page<KeepCash, CashState>, id: Path<String>) -> JsonResult<EmptyObject> {
    void_entry(&page.erase_right(), &id).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}
