//! Handles requests from tills: sale lookup, parked receipts, marked units and the current business day.
//!
//! A store answers from its own database and asks the head office for the rest. Lookups do not use the writer
//! connection. Only taking a parked receipt and claiming a marked unit write, each in a single statement, so exactly
//! one of two competing tills wins.

mod days;
mod marks;
mod parked;
mod sales;

use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{
    BUSINESS_DAY, CLAIM_MARK, FIND_RECEIPT, FIND_SALE, LIST_PARKED, Question, RequestError, RequestHandler,
    TAKE_PARKED, put,
};
use messages::codec::{BodyError, from_body, to_body};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use sea_orm::DbErr;

use crate::find_receipt::FindError;

pub use marks::CLAIM_LAPSES;
pub use parked::TAKE_LAPSES;

/// Timeout for the head office's answer. It must be shorter than the three seconds a till waits for its store.
const UPSTREAM_TIMEOUT: Duration = Duration::from_secs(2);

/// The connection to the parent node.
pub trait Upstream: Send + Sync + 'static {
    fn ask(&self, type_id: u32, body: Vec<u8>) -> BoxFuture<'_, Result<Vec<u8>, RequestError>>;
}

impl Upstream for ActorRef<Question> {
    fn ask(&self, type_id: u32, body: Vec<u8>) -> BoxFuture<'_, Result<Vec<u8>, RequestError>> {
        Box::pin(put(self, type_id, body, UPSTREAM_TIMEOUT))
    }
}

#[derive(Debug, thiserror::Error)]
enum AnswerError {
    #[error("questions of kind {0} are not answered here")]
    Kind(u32),
    #[error("the question cannot be read: {0}")]
    Body(#[from] BodyError),
    #[error("\"{0}\" is no till and no store")]
    Asker(String),
    #[error(transparent)]
    Find(#[from] FindError),
    /// The parent node refused, or could not be reached.
    #[error("{0}")]
    Above(String),
    #[error("the database did not answer: {0}")]
    Database(#[from] DbErr),
}

/// The caller: its store, and the till if it is one.
struct Requester<'a> {
    name: &'a str,
    store: &'a str,
    till: Option<i64>,
}

impl<'a> Requester<'a> {
    fn of(peer: &'a Peer) -> Result<Requester<'a>, AnswerError> {
        let name = peer.name.as_str();
        let nobody = || AnswerError::Asker(name.to_owned());
        match peer.role {
            PeerRole::Till => {
                let (store, till) = name.rsplit_once('/').ok_or_else(nobody)?;
                Ok(Requester { name, store, till: Some(till.parse().map_err(|_| nobody())?) })
            }
            PeerRole::Store => Ok(Requester { name, store: name, till: None }),
            PeerRole::Hq => Err(nobody()),
        }
    }

    fn till(&self) -> Result<i64, AnswerError> {
        self.till.ok_or_else(|| AnswerError::Asker(self.name.to_owned()))
    }
}

/// The link's request handler.
#[derive(Clone)]
pub struct TradeAnswers {
    database: Database,
    clock: Clock,
    upstream: Option<Arc<dyn Upstream>>,
}

impl TradeAnswers {
    /// For a head office, which has no parent node.
    pub fn new(database: Database, clock: Clock) -> TradeAnswers {
        TradeAnswers { database, clock, upstream: None }
    }

    /// For a store: forward requests to this parent node.
    pub fn asks(mut self, upstream: Arc<dyn Upstream>) -> TradeAnswers {
        self.upstream = Some(upstream);
        self
    }

    async fn work(&self, from: &Peer, type_id: u32, body: Vec<u8>) -> Result<Vec<u8>, AnswerError> {
        let asker = Requester::of(from)?;
        Ok(match type_id {
            FIND_RECEIPT => to_body(&self.receipt(&asker, &body).await?),
            FIND_SALE => to_body(&self.sale(&asker, from_body(&body)?).await?),
            LIST_PARKED => to_body(&self.list_parked(&asker, from_body(&body)?).await?),
            TAKE_PARKED => to_body(&self.take_parked(&asker, from_body(&body)?).await?),
            CLAIM_MARK => to_body(&self.claim_mark(&asker, from_body(&body)?).await?),
            BUSINESS_DAY => to_body(&self.business_day(&asker, from_body(&body)?).await?),
            other => return Err(AnswerError::Kind(other)),
        })
    }
}

impl RequestHandler for TradeAnswers {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        Box::pin(async move { self.work(from, type_id, body).await.map_err(|error| error.to_string()) })
    }
}
