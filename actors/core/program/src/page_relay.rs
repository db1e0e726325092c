//! Carries a feature's pages over the link, for both ends of [`web::page::relay`].

use std::marker::PhantomData;
use std::time::Duration;

use link::apply::{Peer, PeerRole};
use link::document::DOCUMENT_BYTES_MAX;
use link::requests::{self, LinkRequest, Question, RequestRefusal, Responder, WireBody};
use messages::codec::BodyError;
use runtime::reference::ActorRef;
use serde::Serialize;
use web::page::AppState;
use web::page::relay::{self, RelayHeader, RelayRefusal, RelayServer, RelayedRequest, RelayedResponse};
use web::routes::GuardedRoute;
use web::texts::Language;

use crate::feature::NodeContext;

/// A store passes on a visit to one feature's pages by this request.
pub trait PageRpc: LinkRequest<Params = PackedBody<RelayedRequest>, Response = PackedBody<RelayHeader>> {
    const TIMEOUT: Duration;

    /// Tells the visitor that a file or a page does not fit a frame of the link.
    fn too_large(language: Language) -> String;

    /// Tells the visitor that the head office cannot be reached.
    fn no_line(language: Language) -> String;
}

/// A header `H` with its file or page. It is held packed, so that its size is known before it is sent.
pub struct PackedBody<H> {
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

/// Asks the head office for a page. Every failure becomes a refusal that the visitor can be shown.
pub async fn ask<R: PageRpc>(upstream: &ActorRef<Question>, request: &RelayedRequest, body: &[u8]) -> RelayedResponse {
    let Some(packed) = pack(request, body) else {
        return RelayedResponse::refused(RelayRefusal::TooLarge, R::too_large(request.language));
    };
    match requests::ask::<R>(upstream, &packed, R::TIMEOUT).await {
        Ok(answer) => match relay::unpack(&answer.bytes) {
            Some((header, body)) => RelayedResponse { header, body },
            None => RelayedResponse::refused(RelayRefusal::Failed, "the head office's page cannot be read"),
        },
        Err(error) if error.is_unreachable() => {
            RelayedResponse::refused(RelayRefusal::NoLine, R::no_line(request.language))
        }
        Err(error) => RelayedResponse::refused(RelayRefusal::Failed, error.to_string()),
    }
}

/// Makes the head office answer its stores from `routes`.
pub fn serve<R: PageRpc>(context: &mut NodeContext, routes: fn() -> Vec<GuardedRoute>, state: impl AppState) {
    // The site needs no name and no menu, because the store draws the frame.
    let site = context.site("", Vec::new());
    // The server needs the session's local task, and itself runs each handler to its end.
    context.requests.route::<R>(RelayHandler(RelayServer::new(site, routes, state)));
}

struct RelayHandler(RelayServer);

impl<R: PageRpc> Responder<R> for RelayHandler {
    async fn respond(
        &self,
        from: &Peer,
        visit: PackedBody<RelayedRequest>,
    ) -> Result<PackedBody<RelayHeader>, RequestRefusal> {
        let store = from.name.parse().ok().filter(|_| from.role == PeerRole::Store);
        let store = store.ok_or_else(|| RequestRefusal::other("only a store may ask"))?;
        let (request, body) = relay::unpack::<RelayedRequest>(&visit.bytes)
            .ok_or_else(|| RequestRefusal::other("the visit cannot be read"))?;
        let language = request.language;
        let RelayedResponse { header, body } = self.0.answer(store, request, body).await;
        let too_large = || pack(&RelayHeader::Refused(RelayRefusal::TooLarge, R::too_large(language)), &[]);
        pack(&header, &body).or_else(too_large).ok_or_else(|| RequestRefusal::other(""))
    }
}
