//! The REST routes of restaurants, their online orders and their reservations.

mod orders;
mod reservations;
mod restaurants;

use restaurant::rights::{BookTables, PlaceOnlineOrders};
use restaurant::wire::version;
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use web::forms;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::openapi::operation::OperationDoc;
use web::rights::Role;
use web::routes::GuardedRoute;
use web::routes::api::{get, post, put};

use super::{OnlinePage, own_restaurants, own_storefront};
use crate::office::OnlineError;
use crate::office::storefront::Storefront;

#[derive(Deserialize, JsonSchema)]
struct OnlineIdPath {
    id: Uuid,
}

pub(super) fn routes() -> impl Iterator<Item = GuardedRoute> {
    let order = Some(PlaceOnlineOrders);
    let book = Some(BookTables);
    let routes = [
        get("/api/v1/restaurants", order, restaurants::list, "List the restaurants."),
        get("/api/v1/restaurants/{store}", order, restaurants::read, "Read what a restaurant offers now, with prices."),
        get("/api/v1/online-orders", order, orders::list, "List a restaurant's online orders, newest first.")
            .documented(needs_store),
        post("/api/v1/online-orders", order, orders::place, "Order food from a restaurant.").documented(|operation| {
            needs_store(operation);
            operation.status("409", "The order comes to another total than was expected.");
            operation.status("503", "The restaurant takes no orders just now.");
        }),
        post("/api/v1/online-orders/quote", order, orders::quote, "Price an order without placing it.")
            .repeatable()
            .documented(needs_store),
        get("/api/v1/online-orders/{id}", order, orders::read, "Read an online order."),
        post("/api/v1/online-orders/{id}/cancel", order, orders::cancel, "Cancel an online order.")
            .documented(|operation| operation.status("409", "It is ready, billed or completed.")),
        get("/api/v1/reservations", book, reservations::list, "List a restaurant's reservations of one day.")
            .documented(needs_store),
        post("/api/v1/reservations", book, reservations::reserve, "Reserve a table.").documented(|operation| {
            needs_store(operation);
            operation.status("409", "The tables are reserved at that time.");
        }),
        get(
            "/api/v1/reservations/free-tables",
            book,
            reservations::free_tables,
            "List the tables that a party could get.",
        )
        .documented(needs_store),
        get("/api/v1/reservations/{id}", book, reservations::read, "Read a reservation."),
        put("/api/v1/reservations/{id}", book, reservations::change, "Replace a reservation.").documented(
            |operation| operation.status("409", "It has another revision by now, or the tables are reserved."),
        ),
        post("/api/v1/reservations/{id}/cancel", book, reservations::cancel, "Cancel a reservation.")
            .documented(|operation| operation.status("409", "It is no longer booked.")),
    ];
    routes.into_iter().map(GuardedRoute::for_stores)
}

fn needs_store(operation: &mut OperationDoc<'_>) {
    operation.status("404", "There is no such restaurant.");
    operation.status("422", "The request breaks a rule; nothing was changed.");
}

/// One delivery service must not see the guests of another, so a token of the role `shop` sees only what it has made.
pub(super) fn may_see(page: &OnlinePage, store: &str, made_by: &str) -> bool {
    page.principal.stores.has(store) && (page.principal.role != Role::Shop || page.principal.name == made_by)
}

/// A program has no form that could show the field, so the sentence names it.
fn refusal(page: &OnlinePage, error: OnlineError) -> HttpError {
    match error {
        OnlineError::Invalid(invalid) if !invalid.field.is_empty() => {
            forms::refusal(&page.l10n, format!("{}: {}", invalid.field, forms::explain(&page.l10n, &invalid)), &invalid)
        }
        other => other.refusal(&page.l10n),
    }
}

async fn named_storefront(page: &OnlinePage, store: &str) -> Result<Storefront, HttpError> {
    if !store.is_empty() {
        return own_storefront(page, store).await;
    }
    match own_restaurants(page).await?.as_slice() {
        [] => Err(refusal(page, OnlineError::NoRestaurant)),
        [only] => own_storefront(page, only).await,
        _ => Err(HttpError::against_rules(page.tr("bad-online-store"))),
    }
}

/// The same key leads to the same id, even after the head office has lost everything.
fn new_id(page: &OnlinePage, key: &RequestKey, store: &str, kind: &str) -> Uuid {
    key.text().map_or_else(Uuid::now_v7, |key| version(&[kind, store, &page.principal.name, key]))
}
