//! What other features do for this one. The head office joins them to it.

use std::sync::Arc;

use chrono::NaiveDateTime;
use db::Executor;
use domain::item::Item;
use domain::prices::PriceDocument;
use domain::quantity::Quantity;
use futures_util::future::{BoxFuture, LocalBoxFuture};
use messages::v1::exchange::ExchangedStockDocument;
use messages::v1::stock::{Reservation, ReservationFilter};
use program::events::{Event, EventKind};
use sea_orm::DbErr;
use serde::Serialize;
use web::authentication::Principal;
use web::http_error::HttpError;

/// Takes who asks and the prices. Gives the id of the draft, or a sentence.
pub type DraftPrices = Arc<dyn Fn(String, PriceDocument) -> BoxFuture<'static, Result<u32, String>> + Send + Sync>;

/// Adds items to the catalogue for a person who may change it.
pub type AddItems = Arc<dyn Fn(Principal, Vec<Item>) -> LocalBoxFuture<'static, Result<(), HttpError>> + Send + Sync>;

#[derive(Clone, Debug, Serialize)]
pub struct StockLevel {
    pub item: String,
    pub quantity: Quantity,
}

/// More levels of one store are split over several [`StoreLevels`].
pub const LEVELS_MAX: usize = 1_000;

#[derive(Clone, Debug, Serialize)]
pub struct StoreLevels {
    pub store: String,
    pub levels: Vec<StockLevel>,
}

impl Event for StoreLevels {
    const KIND: EventKind = EventKind::StockChanged;

    fn store(&self) -> Option<&str> {
        Some(&self.store)
    }
}

pub trait Reservations: Send + Sync {
    /// Lists what customers' open orders still wait for. Rows of the same store and item are added up.
    fn list<'a>(
        &'a self,
        db: &'a dyn Executor,
        filter: ReservationFilter<'a>,
    ) -> BoxFuture<'a, Result<Vec<Reservation>, DbErr>>;
}

#[derive(Clone)]
pub struct StockPorts {
    pub draft_prices: DraftPrices,
    pub add_items: AddItems,
    /// Takes the documents, their currency and the time.
    pub commerceml: fn(&[ExchangedStockDocument], &str, NaiveDateTime) -> String,
    pub reservations: Arc<dyn Reservations>,
}
