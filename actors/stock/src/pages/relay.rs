//! A store shows the stock pages that the head office draws.

use std::time::Duration;

use actix_web::HttpRequest;
use actix_web::web::Payload;
use link::requests::LinkRequest;
use program::feature::NodeContext;
use program::page_relay::{self, PackedBody, PageRpc};
use web::http_error::HttpResult;
use web::page::Page;
use web::page::relay::{RelayHeader, RelayRefusal, RelayedRequest};
use web::routes::GuardedRoute;
use web::texts::{Language, Localizer};

use super::{SCAN, STOCK, StockBackend, cut_off, layer, phone};
use crate::rights::ViewLevels;
use crate::stores::StockAtStore;

/// With its header it fits a frame of the link.
const BYTES_MAX: usize = 900 * 1024;

/// A store passes on a visit to its stock pages.
enum StockPageRpc {}

impl LinkRequest for StockPageRpc {
    const ID: u32 = 21;
    type Params = PackedBody<RelayedRequest>;
    type Response = PackedBody<RelayHeader>;
}

impl PageRpc for StockPageRpc {
    /// Posting a count of a whole store takes the longest.
    const TIMEOUT: Duration = Duration::from_secs(30);

    fn too_large(language: Language) -> String {
        layer::too_large(&Localizer::new(&crate::TEXTS, language), BYTES_MAX)
    }

    fn no_line(language: Language) -> String {
        Localizer::new(&crate::TEXTS, language).tr("no-line")
    }
}

pub(super) fn forwarded_routes() -> Vec<GuardedRoute> {
    let forwarded = |at_office: GuardedRoute| at_office.with_handler(|route| route.to(forward));
    super::routes().into_iter().filter(|route| route.is_for_stores).map(forwarded).collect()
}

/// Every route needs at least this right beside its own, and the head office checks which more.
async fn forward(page: Page<ViewLevels, StockAtStore>, request: HttpRequest, payload: Payload) -> HttpResult {
    let page = page.erase_right();
    let format = layer::body_format(&request);
    let body = layer::read_body(&page.l10n, &request, payload.into_inner(), BYTES_MAX, format).await?;
    let relayed = RelayedRequest::new(&page.site, &page.principal, &request, &body);
    let answer = page_relay::ask::<StockPageRpc>(&page.upstream, &relayed, &body.bytes).await;
    if matches!(answer.header, RelayHeader::Refused(RelayRefusal::NoLine, _))
        && let Some(own) = cut_off::answer(&page, &relayed).await?
    {
        return Ok(own);
    }
    // The copy should soon have what the store itself has changed.
    if relayed.is_post {
        page.wake();
    }

    let answer = answer.respond(&page.site, &page.principal, STOCK);
    let answer = answer.map_err(|refusal| layer::for_sender(refusal, format))?;
    // Headers do not travel over the link.
    Ok(if relayed.path == SCAN { phone::allow_camera(answer) } else { answer })
}

/// Makes the head office answer its stores.
pub(crate) fn serve(context: &mut NodeContext, backend: StockBackend) {
    page_relay::serve::<StockPageRpc>(context, super::routes, backend);
}
