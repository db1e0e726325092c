//! Passes a visit from a store server to the head office and its reply back. The store has checked who the visitor is;
//! the head office keeps them to that store.
//!
//! Both bodies are the length of a header in four bytes, the header in MessagePack, and the file or the page.

use std::marker::PhantomData;
use std::time::Duration;

use link::apply::{Peer, PeerRole};
use link::requests::{self, LinkRequest, Question, RequestRefusal, RequestRouter, Responder, WireBody};
use messages::codec::{BodyError, from_body, to_body};
use runtime::reference::ActorRef;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use web::authentication::Principal;
use web::http_error::HttpError;
use web::rights::StoreScope;
use web::texts::Localizer;

use super::StockBackend;
use super::page_request::{PageRequest, RelayedRequest};

/// With its header it fits a frame of the link.
pub(super) const BYTES_MAX: usize = 900 * 1024;
/// Posting a count of a whole store takes the longest.
const TIMEOUT: Duration = Duration::from_secs(30);

/// A store passes on a visit to its stock pages.
enum StockPageRpc {}

impl LinkRequest for StockPageRpc {
    const ID: u32 = 21;
    type Params = PackedBody<RelayedRequest>;
    type Response = PackedBody<RelayHeader>;
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RelayHeader {
    Page { title: String, status: u16 },
    Go(String),
    File { content_type: String, name: Option<String> },
    Refused(RelayRefusal, String),
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RelayRefusal {
    Invalid,
    Unknown,
    NotYours,
    TooLarge,
    NoLine,
    Failed,
}

impl RelayRefusal {
    pub(super) fn refusal(self, principal: &Principal, text: String) -> HttpError {
        match self {
            RelayRefusal::Invalid => HttpError::against_rules(text),
            RelayRefusal::Unknown => HttpError::no_such_page(),
            RelayRefusal::NotYours => HttpError::other_stores(principal),
            RelayRefusal::TooLarge => HttpError::too_large(text),
            RelayRefusal::NoLine => HttpError::busy(text),
            RelayRefusal::Failed => HttpError::internal(text),
        }
    }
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

/// `None` if it is too large.
fn pack<H: Serialize>(head: &H, body: &[u8]) -> Option<PackedBody<H>> {
    let head = to_body(head);
    let packed = [&u32::try_from(head.len()).ok()?.to_be_bytes(), &head[..], body].concat();
    (packed.len() <= link::document::DOCUMENT_BYTES_MAX).then_some(PackedBody { bytes: packed, header: PhantomData })
}

fn unpack<H: DeserializeOwned>(packed: &PackedBody<H>) -> Option<(H, Vec<u8>)> {
    let (length, rest) = packed.bytes.split_first_chunk()?;
    let (head, body) = rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    Some((from_body(head).ok()?, body.to_vec()))
}

fn too_large(l10n: &Localizer) -> RelayHeader {
    RelayHeader::Refused(RelayRefusal::TooLarge, l10n.tr_with("too-large", [("max", (BYTES_MAX >> 10).into())]))
}

pub(super) async fn ask(
    upstream: &ActorRef<Question>,
    l10n: &Localizer,
    asked: &RelayedRequest,
    body: &[u8],
) -> (RelayHeader, Vec<u8>) {
    let Some(packed) = pack(asked, body) else { return (too_large(l10n), Vec::new()) };
    let head = match requests::ask::<StockPageRpc>(upstream, &packed, TIMEOUT).await {
        Ok(answer) => match unpack(&answer) {
            Some(reply) => return reply,
            None => {
                RelayHeader::Refused(RelayRefusal::Failed, "the head office's stock page cannot be read".to_owned())
            }
        },
        Err(error) if error.is_unreachable() => RelayHeader::Refused(RelayRefusal::NoLine, l10n.tr("no-line")),
        Err(error) => RelayHeader::Refused(RelayRefusal::Failed, error.to_string()),
    };
    (head, Vec::new())
}

pub(crate) fn route(router: &mut RequestRouter, office: StockBackend) {
    router.route_spawned::<StockPageRpc>(RelayHandler { office });
}

struct RelayHandler {
    office: StockBackend,
}

impl Responder<StockPageRpc> for RelayHandler {
    async fn respond(
        &self,
        from: &Peer,
        visit: PackedBody<RelayedRequest>,
    ) -> Result<PackedBody<RelayHeader>, RequestRefusal> {
        let store = from.name.parse().ok().filter(|_| from.role == PeerRole::Store);
        let store = store.ok_or_else(|| RequestRefusal::other("only a store may ask"))?;
        let (mut asked, body) = unpack(&visit).ok_or_else(|| RequestRefusal::other("the visit cannot be read"))?;
        asked.who = format!("{} ({store})", asked.who.replace(char::is_control, ""));
        let request = PageRequest::new(self.office.clone(), asked, StoreScope(vec![store]), body);
        let l10n = request.l10n;
        let (head, body) = super::reply(request).await;
        pack(&head, &body).or_else(|| pack(&too_large(&l10n), &[])).ok_or_else(|| RequestRefusal::other(""))
    }
}
