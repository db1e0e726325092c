//! Requests between nodes. Each has a deadline and ends in an answer or an error. None moves money by itself.

use std::time::Duration;

use futures_util::future::BoxFuture;
use runtime::reference::ActorRef;
use tokio::sync::oneshot;

use crate::apply::Peer;

/// Find a receipt: body is a receipt uid as text, answer a `v1::receipt::Receipt` body with what has already been
/// returned.
pub const FIND_RECEIPT: u32 = 1;
/// Find a sale: body `v1::requests::SaleBy`, answer as for [`FIND_RECEIPT`].
pub const FIND_SALE: u32 = 2;
/// What is parked in the store: body `v1::requests::ListParked`, answer `ParkedList`.
pub const LIST_PARKED: u32 = 3;
/// Body `v1::requests::TakeParked`, answer `Taken`.
pub const TAKE_PARKED: u32 = 4;
/// Body `v1::requests::ClaimMark`, answer `MarkClaimed`.
pub const CLAIM_MARK: u32 = 5;
/// Body `v1::requests::AskBusinessDay`, answer `BusinessDay`.
pub const BUSINESS_DAY: u32 = 6;
/// Body `v1::accounts::IdentifyCustomer`, answer `Identified`.
pub const IDENTIFY: u32 = 7;
/// Body `v1::accounts::Authorise`, answer `Authorisation`.
pub const AUTHORISE: u32 = 8;
/// Body `v1::accounts::Release`, answer `Authorisation`.
pub const RELEASE: u32 = 9;
/// Body `v1::accounts::TillOperations`, answer `OperationsTaken`.
pub const TILL_OPERATIONS: u32 = 10;
/// From a subordinate to its root: the processing centre defines both bodies.
pub const ACCOUNTS_SYNC: u32 = 11;
/// Renew the certificate of a node that links by key; handled by the link itself. No body. The answer is PEM text, with
/// the node's own certificate first.
pub const RENEW: u32 = 12;

/// Exchange program names and versions; both bodies are text. Every node answers it.
pub const PROGRAM: u32 = 13;
/// A store reports which of its tills are connected; handled by the link itself, see [`crate::presence`].
pub const TILL_PRESENCE: u32 = 14;
/// A store asks the head office for its share of the licensed seats. Licensing defines both bodies.
pub const LICENCE_CHECK_IN: u32 = 15;
/// A till takes, renews or gives back its seat at its store. Licensing defines both bodies.
pub const LICENCE_HEARTBEAT: u32 = 16;
/// A till gives its restaurant server what was ordered, and gets what has changed. The restaurant defines both bodies.
pub const ORDERS: u32 = 17;
/// A till or a gate asks its ticket server. The tickets feature defines both bodies.
pub const TICKETS: u32 = 18;
/// Body `v1::promotions::ClaimUses`, answer a `bool`. A store passes it on to the head office.
pub const CLAIM_USES: u32 = 19;
/// No body; the answer is the store's time with its offset.
pub const STORE_TIME: u32 = 20;
/// A store passes a visit to its stock pages on to the head office. The stock feature defines both bodies.
pub const STOCK_PAGE: u32 = 21;
/// A node reports its state and gets its orders. The fleet feature defines both bodies.
pub const NODE_REPORT: u32 = 22;
/// A store asks for the head office's users who may sign in there. The access feature defines both bodies.
pub const OFFICE_USERS: u32 = 23;
/// A store offers the time zone of its machine: body `domain::zone::Zone`, empty answer.
pub const OFFER_ZONE: u32 = 24;
/// A store gives the head office its trail to keep, or asks for it back. The backups feature defines both bodies.
pub const OFFER_TRAIL: u32 = 25;
/// A store asks for the head office's trail to keep, or gives it back. The bodies are those of [`OFFER_TRAIL`], swapped.
pub const KEEP_TRAIL: u32 = 26;

/// Name and version of this program.
pub const SOFTWARE: &str = concat!("openstore ", env!("CARGO_PKG_VERSION"));

/// Whether `software` is a later minor release than `of`. Both have the form "openstore 0.2.1".
pub fn is_ahead(software: &str, of: &str) -> bool {
    let release = |software: &str| {
        let (major, minor) = software.rsplit(' ').next()?.split_once('.')?;
        let minor = minor.split(|sign: char| !sign.is_ascii_digit()).next()?;
        Some((major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?))
    };
    release(software).zip(release(of)).is_some_and(|(ours, theirs)| ours > theirs)
}

/// The prefix of a refusal when neither the asked node nor any above it has what was requested.
pub const NOT_KNOWN: &str = "not known";
/// The prefix of a refusal when the asked node does not have it and cannot reach the node above.
pub const UNREACHABLE: &str = "unreachable";

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    #[error("there is no line to the other node")]
    NoLine,
    #[error("the other node did not answer in time")]
    Deadline,
    #[error("the other node refused: {0}")]
    Refused(String),
}

impl RequestError {
    /// Every node was asked, and none has it.
    pub fn is_not_known(&self) -> bool {
        matches!(self, RequestError::Refused(text) if text.starts_with(NOT_KNOWN))
    }

    /// The result is inconclusive, because a node could not be reached.
    pub fn is_unreachable(&self) -> bool {
        match self {
            RequestError::NoLine | RequestError::Deadline => true,
            RequestError::Refused(text) => text.starts_with(UNREACHABLE),
        }
    }
}

/// Handles requests from other nodes.
pub trait RequestHandler: Send + Sync + 'static {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>>;
}

/// Send a request to the node above without blocking the uplink's mailbox, so that many can be pending. Sender:
/// features, through [`put`]. Answer: a receiver for the reply. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "Result<PendingResponse, RequestError>")]
pub struct Question {
    pub type_id: u32,
    pub body: Vec<u8>,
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
pub async fn put(
    upstream: &ActorRef<Question>,
    type_id: u32,
    body: Vec<u8>,
    within: Duration,
) -> Result<Vec<u8>, RequestError> {
    let began = tokio::time::Instant::now();
    // An uplink that is being restarted has no line at the moment.
    let answering =
        upstream.ask_within(within, Question { type_id, body }).await.unwrap_or(Err(RequestError::NoLine))?;
    answering.within(within.saturating_sub(began.elapsed())).await
}

/// Ask the node above, one request at a time. Sender: features. Answer: the other node's. Repeat: yes.
#[derive(Clone, Debug, actix::Message)]
#[rtype(result = "Result<Vec<u8>, RequestError>")]
pub struct AskAbove {
    pub type_id: u32,
    pub body: Vec<u8>,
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
