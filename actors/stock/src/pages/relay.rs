//! Passes a visit from a store server to the head office and its reply back. The store has checked who the visitor is;
//! the head office keeps them to that store.
//!
//! Both bodies are the length of a header in four bytes, the header in MessagePack, and the file or the page.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{Answer, Question, STOCK_PAGE, put};
use messages::codec::{from_body, to_body};
use runtime::reference::ActorRef;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use web::doors::Visitor;
use web::refusal::Refusal;
use web::rights::Stores;
use web::texts::Words;

use super::Office;
use super::visit::{Asked, Visit};

/// With its header it fits a frame of the link.
pub(super) const BYTES_MAX: usize = 900 * 1024;
/// Posting a count of a whole store takes the longest.
const WITHIN: Duration = Duration::from_secs(30);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Head {
    Page { title: String, status: u16 },
    Go(String),
    File { content_type: String, name: Option<String> },
    Refused(Why, String),
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Why {
    Invalid,
    Unknown,
    NotYours,
    TooLarge,
    NoLine,
    Failed,
}

impl Why {
    pub(super) fn refusal(self, visitor: &Visitor, text: String) -> Refusal {
        match self {
            Why::Invalid => Refusal::against_rules(text),
            Why::Unknown => Refusal::no_such_page(),
            Why::NotYours => Refusal::other_stores(visitor),
            Why::TooLarge => Refusal::too_large(text),
            Why::NoLine => Refusal::busy(text),
            Why::Failed => Refusal::failed(text),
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

fn too_large(words: &Words) -> Head {
    Head::Refused(Why::TooLarge, words.with("too-large", [("max", (BYTES_MAX >> 10).into())]))
}

pub(super) async fn ask(above: &ActorRef<Question>, words: &Words, asked: &Asked, body: &[u8]) -> (Head, Vec<u8>) {
    let Some(packed) = pack(asked, body) else { return (too_large(words), Vec::new()) };
    let head = match put(above, STOCK_PAGE, packed, WITHIN).await {
        Ok(answer) => match unpack(&answer) {
            Some(reply) => return reply,
            None => Head::Refused(Why::Failed, "the head office's stock page cannot be read".to_owned()),
        },
        Err(error) if error.is_unreachable() => Head::Refused(Why::NoLine, words.say("no-line")),
        Err(error) => Head::Refused(Why::Failed, error.to_string()),
    };
    (head, Vec::new())
}

pub(crate) struct Answers {
    pub(crate) office: Office,
    pub(crate) next: Arc<dyn Answer>,
}

impl Answer for Answers {
    fn answer<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if type_id != STOCK_PAGE {
            return self.next.answer(from, type_id, body);
        }
        Box::pin(async move {
            let store =
                from.name.parse().ok().filter(|_| from.role == PeerRole::Store).ok_or("only a store may ask")?;
            let (mut asked, body): (Asked, _) = unpack(&body).ok_or("the visit cannot be read")?;
            asked.who = format!("{} ({store})", asked.who.replace(char::is_control, ""));
            let visit = Visit::new(self.office.clone(), asked, Stores(vec![store]), body);
            let words = visit.words;
            // A task of its own: the link's session does not poll this while it waits for the database itself.
            let (head, body) = tokio::spawn(super::reply(visit)).await.map_err(|error| error.to_string())?;
            pack(&head, &body).or_else(|| pack(&too_large(&words), &[])).ok_or_else(String::new)
        })
    }
}
