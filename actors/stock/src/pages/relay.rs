//! Passes a visit from a store server to the head office and its reply back. The store has checked who the visitor is;
//! the head office keeps them to that store.
//!
//! Both bodies are the length of a header in four bytes, the header in MessagePack, and the file or the page.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{Question, RequestHandler, STOCK_PAGE, put};
use messages::codec::{from_body, to_body};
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

/// `None` if it is too large.
fn pack(head: &impl Serialize, body: &[u8]) -> Option<Vec<u8>> {
    let head = to_body(head);
    let packed = [&u32::try_from(head.len()).ok()?.to_be_bytes(), &head[..], body].concat();
    (packed.len() <= link::document::DOCUMENT_BYTES_MAX).then_some(packed)
}

fn unpack<T: DeserializeOwned>(packed: &[u8]) -> Option<(T, Vec<u8>)> {
    let (length, rest) = packed.split_first_chunk()?;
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
    let head = match put(upstream, STOCK_PAGE, packed, TIMEOUT).await {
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

pub(crate) struct RelayHandler {
    pub(crate) office: StockBackend,
    pub(crate) next: Arc<dyn RequestHandler>,
}

impl RequestHandler for RelayHandler {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if type_id != STOCK_PAGE {
            return self.next.handle(from, type_id, body);
        }
        Box::pin(async move {
            let store =
                from.name.parse().ok().filter(|_| from.role == PeerRole::Store).ok_or("only a store may ask")?;
            let (mut asked, body): (RelayedRequest, _) = unpack(&body).ok_or("the visit cannot be read")?;
            asked.who = format!("{} ({store})", asked.who.replace(char::is_control, ""));
            let request = PageRequest::new(self.office.clone(), asked, StoreScope(vec![store]), body);
            let l10n = request.l10n;
            // A task of its own: the link's session does not poll this while it waits for the database itself.
            let (head, body) = tokio::spawn(super::reply(request)).await.map_err(|error| error.to_string())?;
            pack(&head, &body).or_else(|| pack(&too_large(&l10n), &[])).ok_or_else(String::new)
        })
    }
}
