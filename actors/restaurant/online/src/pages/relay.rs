//! A store's server passes visits to these pages on to the head office.

use std::time::Duration;

use actix_web::HttpRequest;
use actix_web::web::Payload;
use link::requests::LinkRequest;
use program::page_relay::{self, PackedBody, PageRpc};
use restaurant::tree::RestaurantHandle;
use web::body::{BodyFormat, BufferedBody};
use web::http_error::HttpResult;
use web::page::Page;
use web::page::relay::{RelayHeader, RelayedRequest};
use web::rights::ServeGuests;
use web::routes::GuardedRoute;
use web::texts::Language;

use super::{ORDERS, RESERVATIONS};

const FORM_BYTES_MAX: usize = 64 * 1024;

pub(super) enum OnlinePageRpc {}

impl LinkRequest for OnlinePageRpc {
    const ID: u32 = 38;
    type Params = PackedBody<RelayedRequest>;
    type Response = PackedBody<RelayHeader>;
}

impl PageRpc for OnlinePageRpc {
    const TIMEOUT: Duration = Duration::from_secs(10);

    fn too_large(language: Language) -> String {
        restaurant::localizer(language).tr("online-page-too-large")
    }

    fn no_line(language: Language) -> String {
        restaurant::localizer(language).tr("online-no-line")
    }
}

/// Returns a restaurant's own routes, and those that it passes on.
pub fn store_routes() -> Vec<GuardedRoute> {
    let forwarded =
        super::staff_routes().into_iter().map(|at_office| at_office.with_handler(|route| route.to(forward)));
    restaurant::pages::routes().into_iter().chain(forwarded).collect()
}

async fn forward(page: Page<ServeGuests, RestaurantHandle>, request: HttpRequest, payload: Payload) -> HttpResult {
    let body = BufferedBody::read(&request, payload.into_inner(), FORM_BYTES_MAX, BodyFormat::Form)
        .await
        .map_err(|error| error.refusal())?;
    let relayed = RelayedRequest::new(&page.site, &page.principal, &request, &body);
    let answer = page_relay::ask::<OnlinePageRpc>(&page.upstream, &relayed, &[]).await;
    let here = if relayed.path.starts_with(RESERVATIONS) { RESERVATIONS } else { ORDERS };
    answer.respond(&page.site, &page.principal, here)
}
