//! Lets a till script play the web site: it orders and reserves with the bodies and refusals of REST.

use restaurant::view::RestaurantView;
use uuid::Uuid;
use web::http_error::HttpError;
use web::texts::Language;

pub use super::pricing::OnlineOrderRequest;
pub use super::reservations::TableReservationRequest;
use super::storefront::Storefront;
use super::{OnlineError, OnlineOffice};

/// It stands in for the name of a token.
const CHANNEL: &str = "script";

fn in_english(error: OnlineError) -> HttpError {
    error.refusal(&restaurant::localizer(Language::En))
}

impl OnlineOffice {
    /// Returns whether the restaurant has lately reported the menu of this view.
    pub async fn has_menu_of(&self, store: &str, view: &RestaurantView) -> bool {
        self.storefront(store).await.is_ok_and(|front| front.is_connected && front.menu == view.menu)
    }

    async fn script_storefront(&self, store: &str, in_body: &str) -> Result<Storefront, HttpError> {
        if !in_body.is_empty() && in_body != store {
            return Err(HttpError::against_rules(format!(
                "the line is for the store {store}, but its body names another"
            )));
        }
        self.storefront(store).await.map_err(in_english)
    }

    /// The order always waits for a waiter, so that the script decides when it is cooked.
    pub async fn place_for_script(&self, store: &str, request: &OnlineOrderRequest) -> Result<(), HttpError> {
        let front = self.script_storefront(store, &request.store).await?;
        let request = OnlineOrderRequest { needs_acceptance: true, ..request.clone() };
        self.place(&front, Uuid::now_v7(), CHANNEL, &request).await.map(drop).map_err(in_english)
    }

    pub async fn reserve_for_script(&self, store: &str, request: &TableReservationRequest) -> Result<(), HttpError> {
        let front = self.script_storefront(store, &request.store).await?;
        self.reserve(CHANNEL, &front, Uuid::now_v7(), request).await.map(drop).map_err(in_english)
    }
}
