//! Programs find free tables, and make and change reservations here.

use actix_web::web::{Path, Query};
use chrono::{DateTime, FixedOffset, NaiveDate};
use restaurant::online::reservation::{TableReservation, TableSeats};
use restaurant::rights::BookTables;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::page::Page;
use web::routes::api::{JsonResponse, JsonResult};

use super::{OnlineIdPath, may_see, named_storefront, new_id, refusal};
use crate::office::OnlineOffice;
use crate::office::reservations::TableReservationRequest;
use crate::pages::own_storefront;
use crate::pages::reservations::own_reservation;

type TableBookPage = Page<BookTables, OnlineOffice>;

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct ReservedDayQuery {
    /// It may be left out if there is only one restaurant.
    store: String,
    /// It is a calendar day at the restaurant, and today if it is left out.
    day: Option<NaiveDate>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct FreeTablesQuery {
    /// It may be left out if there is only one restaurant.
    #[serde(default)]
    store: String,
    #[serde(deserialize_with = "restaurant::offset_time::required")]
    start: DateTime<FixedOffset>,
    guests: u32,
    /// Without it the restaurant's usual length applies.
    minutes: Option<u32>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct ReservedDay {
    reservations: Vec<TableReservation>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct FreeTables {
    /// The smallest is first.
    tables: Vec<TableSeats>,
}

pub(super) async fn list(page: TableBookPage, query: Query<ReservedDayQuery>) -> JsonResult<ReservedDay> {
    let page = &page.erase_right();
    let front = named_storefront(page, &query.store).await?;
    let day = query.day.unwrap_or(front.clock.now().date_naive());
    let mut reservations = page.reservations_on(&front, day).await.map_err(HttpError::internal)?;
    reservations.retain(|party| may_see(page, &party.store, &party.made_by));
    Ok(JsonResponse::ok(&ReservedDay { reservations }))
}

pub(super) async fn free_tables(page: TableBookPage, query: Query<FreeTablesQuery>) -> JsonResult<FreeTables> {
    let page = &page.erase_right();
    let front = named_storefront(page, &query.store).await?;
    let minutes = query.minutes.unwrap_or(front.settings.reservation_minutes);
    let tables =
        page.tables_for(&front, query.start, minutes, query.guests).await.map_err(|error| refusal(page, error))?;
    Ok(JsonResponse::ok(&FreeTables { tables }))
}

pub(super) async fn reserve(
    page: TableBookPage,
    key: RequestKey,
    body: Json<TableReservationRequest>,
) -> JsonResult<TableReservation> {
    let page = &page.erase_right();
    let front = named_storefront(page, &body.store).await?;
    let id = new_id(page, &key, &front.store, "reservation");
    let party = page.reserve(&page.principal.name, &front, id, &body).await.map_err(|error| refusal(page, error))?;
    Ok(JsonResponse::ok(&party))
}

pub(super) async fn read(page: TableBookPage, path: Path<OnlineIdPath>) -> JsonResult<TableReservation> {
    Ok(JsonResponse::ok(&own_reservation(&page.erase_right(), path.id).await?))
}

pub(super) async fn change(
    page: TableBookPage,
    path: Path<OnlineIdPath>,
    body: Json<TableReservationRequest>,
) -> JsonResult<TableReservation> {
    let page = &page.erase_right();
    let front = own_storefront(page, &own_reservation(page, path.id).await?.store).await?;
    let changed = page.change_reservation(&page.principal.name, &front, path.id, &body).await;
    Ok(JsonResponse::ok(&changed.map_err(|error| refusal(page, error))?))
}

pub(super) async fn cancel(page: TableBookPage, path: Path<OnlineIdPath>) -> JsonResult<TableReservation> {
    let page = &page.erase_right();
    let cancelled = page.cancel_reservation(&page.principal.name, &own_reservation(page, path.id).await?).await;
    Ok(JsonResponse::ok(&cancelled.map_err(|error| refusal(page, error))?))
}
