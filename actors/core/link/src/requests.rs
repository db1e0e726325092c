//! Requests between nodes. Each has a deadline and ends in an answer or an error. None moves money by itself.

mod body;
mod forwarder;
mod refusal;
mod router;
mod shared;

use std::marker::PhantomData;
use std::time::Duration;

use runtime::reference::ActorRef;
use tokio::sync::oneshot;

pub use body::{EmptyBody, EncodedBody, NilBody, PlainText, WireBody};
pub use forwarder::RequestForwarder;
pub use refusal::{RequestRefusal, require_store};
pub use router::{DuplicateRoute, RequestHandler, RequestRouter, Responder};
pub use shared::{
    AddCustomersRpc, AttendanceRpc, AuthoriseRpc, BusinessDayRpc, ClaimMarkRpc, ClaimUsesRpc, CustomerBalancesRpc,
    CustomerOrdersRpc, FindSaleRpc, IdentifyRpc, ItemStockRpc, ListParkedRpc, MailReceiptRpc, MovedCashRpc, ProgramRpc,
    ReleaseRpc, RenewRpc, SalvagedReceiptsRpc, SearchReceiptsRpc, StoreTimeRpc, TakeParkedRpc, TillOperationsRpc,
    TillPresenceRpc,
};

/// A kind of request, named by a marker type. A feature that holds both ends of a request declares it itself.
pub trait LinkRequest: 'static {
    /// The number on the wire. `docs/reference/protocol.md` lists all numbers, and none is ever reused.
    const ID: u32;
    type Params: WireBody;
    type Response: WireBody;
}

/// The request `R` with both bodies left as bytes, so that a store passes on fields that only newer nodes know.
pub struct Undecoded<R>(PhantomData<R>);

impl<R: LinkRequest> LinkRequest for Undecoded<R> {
    const ID: u32 = R::ID;
    type Params = EncodedBody;
    type Response = EncodedBody;
}

/// Name and version of this program.
pub const SOFTWARE: &str = concat!("openstore ", env!("CARGO_PKG_VERSION"));

/// Whether `software` is a later minor release than `of`. Both have the form "openstore 0.2.1".
pub fn is_ahead(software: &str, of: &str) -> bool {
    match (MinorRelease::parse(software), MinorRelease::parse(of)) {
        (Some(ours), Some(theirs)) => ours > theirs,
        _ => false,
    }
}

#[derive(PartialEq, PartialOrd)]
struct MinorRelease {
    major: u32,
    minor: u32,
}

impl MinorRelease {
    fn parse(software: &str) -> Option<MinorRelease> {
        let (major, rest) = software.rsplit(' ').next()?.split_once('.')?;
        let minor = rest.split(|sign: char| !sign.is_ascii_digit()).next()?;
        Some(MinorRelease { major: major.parse().ok()?, minor: minor.parse().ok()? })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    #[error("there is no line to the other node")]
    NoLine,
    #[error("the other node did not answer in time")]
    Deadline,
    #[error("the other node refused: {0}")]
    Refused(RequestRefusal),
    /// The other node has carried out the request.
    #[error("the answer of the other node cannot be decoded: {0}")]
    Undecodable(String),
}

impl RequestError {
    /// Reads the text of a refusal, as it came over the line.
    pub fn refused(text: String) -> RequestError {
        RequestError::Refused(RequestRefusal::from_text(text))
    }

    /// Every node was asked, and none has it.
    pub fn is_not_known(&self) -> bool {
        matches!(self, RequestError::Refused(RequestRefusal::NotKnown(_)))
    }

    /// The result is inconclusive, because a node could not be reached.
    pub fn is_unreachable(&self) -> bool {
        matches!(
            self,
            RequestError::NoLine | RequestError::Deadline | RequestError::Refused(RequestRefusal::Unreachable(_))
        )
    }
}

/// Send a request to the node above without blocking the uplink's mailbox, so that many can be pending. Sender:
/// features, through [`ask`]. Answer: a receiver for the reply. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "Result<PendingResponse, RequestError>")]
pub struct Question {
    pub type_id: u32,
    pub body: Vec<u8>,
}

impl Question {
    pub fn new<R: LinkRequest>(params: &R::Params) -> Question {
        Question { type_id: R::ID, body: params.to_wire() }
    }
}

/// A pending reply.
#[derive(Debug)]
pub struct PendingResponse(pub(crate) oneshot::Receiver<Result<Vec<u8>, RequestError>>);

impl PendingResponse {
    /// After an error the other node may have got the request all the same.
    pub async fn within(self, deadline: Duration) -> Result<Vec<u8>, RequestError> {
        let answer = tokio::time::timeout(deadline, self.0).await.map_err(|_| RequestError::Deadline)?;
        answer.unwrap_or(Err(RequestError::NoLine))
    }
}

/// Ask the node above, with a timeout. Other requests can run concurrently.
pub async fn ask<R: LinkRequest>(
    upstream: &ActorRef<Question>,
    params: &R::Params,
    within: Duration,
) -> Result<R::Response, RequestError> {
    decode_answer::<R>(put(upstream, R::ID, params.to_wire(), within).await?)
}

pub fn decode_answer<R: LinkRequest>(body: Vec<u8>) -> Result<R::Response, RequestError> {
    R::Response::from_wire(body).map_err(|error| RequestError::Undecodable(error.to_string()))
}

/// This is [`ask`] in bytes, for a connection that tests replace with a line of their own.
pub async fn put(
    upstream: &ActorRef<Question>,
    type_id: u32,
    body: Vec<u8>,
    within: Duration,
) -> Result<Vec<u8>, RequestError> {
    let started_at = tokio::time::Instant::now();
    // An uplink that is being restarted has no line at the moment.
    let pending = upstream.ask_within(within, Question { type_id, body }).await.unwrap_or(Err(RequestError::NoLine))?;
    pending.within(within.saturating_sub(started_at.elapsed())).await
}

/// Ask the node above, one request at a time. Sender: features. Answer: the other node's. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "Result<Vec<u8>, RequestError>")]
pub struct AskAbove {
    pub type_id: u32,
    pub body: Vec<u8>,
}

/// Ask the node above through [`AskAbove`], with a timeout.
pub async fn ask_above<R: LinkRequest>(
    upstream: &ActorRef<AskAbove>,
    params: &R::Params,
    within: Duration,
) -> Result<R::Response, RequestError> {
    let question = AskAbove { type_id: R::ID, body: params.to_wire() };
    decode_answer::<R>(put_above(upstream, question, within).await?)
}

async fn put_above(
    upstream: &ActorRef<AskAbove>,
    question: AskAbove,
    within: Duration,
) -> Result<Vec<u8>, RequestError> {
    // The request may have left even if the uplink has not answered.
    upstream.ask_within(within, question).await.unwrap_or(Err(RequestError::Deadline))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_are_compared_by_their_minor_numbers() {
        for (software, of, ahead) in [
            ("openstore 0.2.0", "openstore 0.1.9", true),
            ("openstore 0.10.0", "openstore 0.9.0", true),
            ("openstore 1.0.0-rc.1", "openstore 0.9.0", true),
            ("openstore 0.1.9", "openstore 0.1.0", false),
            ("openstore 0.1.0", "openstore 0.2.0", false),
            ("a test", "openstore 0.2.0", false),
            ("openstore 0.2.0", "", false),
        ] {
            assert_eq!(is_ahead(software, of), ahead, "{software} and {of}");
        }
    }
}
