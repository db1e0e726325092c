//! Carries the stock pages over the link, for both ends of [`web::page::relay`].

use std::marker::PhantomData;
use std::time::Duration;

use actix_web::HttpRequest;
use actix_web::web::Payload;
use link::apply::{Peer, PeerRole};
use link::document::DOCUMENT_BYTES_MAX;
use link::requests::{self, LinkRequest, RequestRefusal, Responder, WireBody};
use messages::codec::BodyError;
use program::feature::NodeContext;
use serde::Serialize;
use web::http_error::HttpResult;
use web::page::Page;
use web::page::relay::{self, RelayHeader, RelayRefusal, RelayServer, RelayedRequest, RelayedResponse};
use web::routes::GuardedRoute;
use web::site::Site;
use web::texts::Localizer;

use super::{SCAN, STOCK, StockBackend, cut_off, layer, phone};
use crate::rights::ViewLevels;
use crate::stores::StockAtStore;

/// With its header it fits a frame of the link.
const BYTES_MAX: usize = 900 * 1024;
/// Posting a count of a whole store takes the longest.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A store passes on a visit to its stock pages.
enum StockPageRpc {}

impl LinkRequest for StockPageRpc {
    const ID: u32 = 21;
    type Params = PackedBody<RelayedRequest>;
    type Response = PackedBody<RelayHeader>;
}

/// A header `H` with its file or page. It is held packed, so that its size is known before it is sent.
struct PackedBody<H> {
    bytes: Vec<u8>,
    header: PhantomData<H>,
}

impl<H: Send> WireBody for PackedBody<H> {
    fn to_wire(&self) -> Vec<u8> {
        self.bytes.clone()
    }

    fn into_wire(self) -> Vec<u8> {
        self.bytes
    }

    fn from_wire(bytes: Vec<u8>) -> Result<PackedBody<H>, BodyError> {
        Ok(PackedBody { bytes, header: PhantomData })
    }
}

/// Returns `None` if it is too large.
fn pack<H: Serialize>(header: &H, body: &[u8]) -> Option<PackedBody<H>> {
    Some(PackedBody { bytes: relay::pack(header, body, DOCUMENT_BYTES_MAX)?, header: PhantomData })
}

fn too_large(l10n: &Localizer) -> RelayedResponse {
    RelayedResponse::refused(RelayRefusal::TooLarge, layer::too_large(l10n, BYTES_MAX))
}

impl StockAtStore {
    async fn ask(&self, l10n: &Localizer, request: &RelayedRequest, body: &[u8]) -> RelayedResponse {
        let Some(packed) = pack(request, body) else { return too_large(l10n) };
        match requests::ask::<StockPageRpc>(&self.upstream, &packed, TIMEOUT).await {
            Ok(answer) => match relay::unpack(&answer.bytes) {
                Some((header, body)) => RelayedResponse { header, body },
                None => RelayedResponse::refused(RelayRefusal::Failed, "the head office's stock page cannot be read"),
            },
            Err(error) if error.is_unreachable() => RelayedResponse::refused(RelayRefusal::NoLine, l10n.tr("no-line")),
            Err(error) => RelayedResponse::refused(RelayRefusal::Failed, error.to_string()),
        }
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
    let answer = page.ask(&page.l10n, &relayed, &body.bytes).await;
    if matches!(answer.header, RelayHeader::Refused(RelayRefusal::NoLine, _))
        && let Some(own) = cut_off::answer(&page, &relayed, &request).await?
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
    // The site needs no name and no menu, because the store draws the frame.
    let site = Site::new("", context.clock.clone(), Vec::new()).with_directory(context.directory.subscribe());
    // The server needs the session's local task, and itself runs each handler to its end.
    context.requests.route::<StockPageRpc>(RelayHandler(RelayServer::new(site, super::routes, backend)));
}

struct RelayHandler(RelayServer);

impl Responder<StockPageRpc> for RelayHandler {
    async fn respond(
        &self,
        from: &Peer,
        visit: PackedBody<RelayedRequest>,
    ) -> Result<PackedBody<RelayHeader>, RequestRefusal> {
        let store = from.name.parse().ok().filter(|_| from.role == PeerRole::Store);
        let store = store.ok_or_else(|| RequestRefusal::other("only a store may ask"))?;
        let (request, body) = relay::unpack::<RelayedRequest>(&visit.bytes)
            .ok_or_else(|| RequestRefusal::other("the visit cannot be read"))?;
        let l10n = Localizer::new(&crate::TEXTS, request.language);
        let RelayedResponse { header, body } = self.0.answer(store, request, body).await;
        pack(&header, &body).or_else(|| pack(&too_large(&l10n).header, &[])).ok_or_else(|| RequestRefusal::other(""))
    }
}
