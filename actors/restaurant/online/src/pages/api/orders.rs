//! Programs price, place, follow and cancel online orders here.

use actix_web::web::{Path, Query};
use domain::money::Money;
use restaurant::bill::{self, SummaryRow};
use restaurant::online::order::OnlineStatus;
use restaurant::rights::PlaceOnlineOrders;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::body::Json;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::page::Page;
use web::routes::api::{JsonResponse, JsonResult};

use super::{OnlineIdPath, may_see, named_storefront, new_id, refusal};
use crate::office::OnlineOffice;
use crate::office::pricing::OnlineOrderRequest;
use crate::office::records::{OnlineLineView, OnlineOrderView, OnlineRecord, PAGE_ROWS};
use crate::pages::orders::own_order;

type OrderingPage = Page<PlaceOnlineOrders, OnlineOffice>;

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct OnlineListQuery {
    /// It may be left out if there is only one restaurant.
    store: String,
    status: Option<OnlineStatus>,
    /// The list goes on behind the order with this id.
    after: Option<Uuid>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct OnlineOrderList {
    orders: Vec<OnlineOrderView>,
    /// If there may be more, this is `after` for the next request. A short or empty list is not the end.
    next_after: Option<Uuid>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct OnlineQuote {
    lines: Vec<OnlineLineView>,
    /// These lead from the regular prices to the total.
    adjustments: Vec<SummaryRow>,
    total: Money,
}

pub(super) async fn list(page: OrderingPage, query: Query<OnlineListQuery>) -> JsonResult<OnlineOrderList> {
    let page = &page.erase_right();
    let store = named_storefront(page, &query.store).await?.store;
    let records = OnlineRecord::newest(&page.database.reader, &store, query.status, query.after).await;
    let records = records.map_err(HttpError::internal)?;
    let next_after = records.last().filter(|_| records.len() == PAGE_ROWS).map(|last| last.order.id);
    let own = records.iter().filter(|record| may_see(page, &store, &record.order.label.channel));
    Ok(JsonResponse::ok(&OnlineOrderList { orders: own.map(|record| record.view(&page.l10n)).collect(), next_after }))
}

pub(super) async fn quote(page: OrderingPage, body: Json<OnlineOrderRequest>) -> JsonResult<OnlineQuote> {
    let page = &page.erase_right();
    let front = named_storefront(page, &body.store).await?;
    let priced = body.priced(&front, front.clock.now(), Uuid::nil(), "").map_err(|error| refusal(page, error))?;
    Ok(JsonResponse::ok(&OnlineQuote {
        lines: priced.order.lines.iter().map(OnlineLineView::of).collect(),
        adjustments: bill::summary(&priced.check, &page.l10n),
        total: priced.order.total,
    }))
}

pub(super) async fn place(
    page: OrderingPage,
    key: RequestKey,
    body: Json<OnlineOrderRequest>,
) -> JsonResult<OnlineOrderView> {
    let page = &page.erase_right();
    let front = named_storefront(page, &body.store).await?;
    let id = new_id(page, &key, &front.store, "order");
    let record = page.place(&front, id, &page.principal.name, &body).await.map_err(|error| refusal(page, error))?;
    Ok(JsonResponse::ok(&record.view(&page.l10n)))
}

pub(super) async fn read(page: OrderingPage, path: Path<OnlineIdPath>) -> JsonResult<OnlineOrderView> {
    let page = &page.erase_right();
    Ok(JsonResponse::ok(&own_order(page, path.id).await?.view(&page.l10n)))
}

pub(super) async fn cancel(page: OrderingPage, path: Path<OnlineIdPath>) -> JsonResult<OnlineOrderView> {
    let page = &page.erase_right();
    let record = own_order(page, path.id).await?;
    let record = page.cancel(&page.principal.name, &record).await.map_err(|error| refusal(page, error))?;
    Ok(JsonResponse::ok(&record.view(&page.l10n)))
}
