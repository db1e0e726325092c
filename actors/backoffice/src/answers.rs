//! Handles requests from tills: sale lookup, parked receipts, marked units and the current business day.
//!
//! A store answers from its own database and asks the head office for the rest. Lookups do not use the writer
//! connection. Only taking a parked receipt and claiming a marked unit write, each in a single statement, so exactly
//! one of two competing tills wins.

mod days;
mod marks;
mod parked;
mod sales;
mod salvaged;

use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{
    self, BusinessDayRpc, ClaimMarkRpc, FindSaleRpc, LinkRequest, ListParkedRpc, MovedCashRpc, PlainText, Question,
    RequestError, RequestRefusal, RequestRouter, Responder, SalvagedReceiptsRpc, TakeParkedRpc, WireBody,
    decode_answer,
};
use messages::codec::BodyError;
use messages::v1::receipt::{FoundReceipt, Receipt};
use messages::v1::requests::{
    AskBusinessDay, AskSalvaged, BusinessDay, ClaimMark, ListParked, MarkClaimed, MovedCash, ParkedList, RecallOutcome,
    SaleBy, TakeParked,
};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use sea_orm::DbErr;

use crate::cash::drawers::DrawerId;
use crate::find_receipt::{FindError, not_found};

pub use marks::CLAIM_LAPSES;
pub use parked::TAKE_LAPSES;

/// Timeout for the head office's answer. It must be shorter than the three seconds a till waits for its store.
const UPSTREAM_TIMEOUT: Duration = Duration::from_secs(2);

/// An earlier till looks for a receipt by its uid.
pub enum FindReceiptRpc {}

impl LinkRequest for FindReceiptRpc {
    const ID: u32 = 1;
    type Params = PlainText;
    type Response = FoundReceipt;
}

/// The connection to the parent node.
pub trait Upstream: Send + Sync + 'static {
    fn ask(&self, type_id: u32, body: Vec<u8>) -> BoxFuture<'_, Result<Vec<u8>, RequestError>>;
}

impl dyn Upstream {
    async fn call<R: LinkRequest>(&self, params: &R::Params) -> Result<R::Response, RequestError> {
        decode_answer::<R>(self.ask(R::ID, params.to_wire()).await?)
    }
}

impl Upstream for ActorRef<Question> {
    fn ask(&self, type_id: u32, body: Vec<u8>) -> BoxFuture<'_, Result<Vec<u8>, RequestError>> {
        Box::pin(requests::put(self, type_id, body, UPSTREAM_TIMEOUT))
    }
}

#[derive(Debug, thiserror::Error)]
enum AnswerError {
    #[error("the question cannot be read: {0}")]
    Body(#[from] BodyError),

    #[error("\"{0}\" is no till and no store")]
    UnknownRequester(String),
    #[error(transparent)]
    Find(#[from] FindError),
    /// The parent node refused, or could not be reached.
    #[error("{0}")]
    Upstream(RequestRefusal),
    #[error("the database did not answer: {0}")]
    Database(#[from] DbErr),
}

impl From<AnswerError> for RequestRefusal {
    fn from(error: AnswerError) -> RequestRefusal {
        match error {
            AnswerError::Upstream(refusal) => refusal,
            AnswerError::Find(FindError::Unknown { what }) => not_found(&what),
            other => RequestRefusal::other(other),
        }
    }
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
        let unknown = || AnswerError::UnknownRequester(name.to_owned());
        match peer.role {
            PeerRole::Till => {
                let address = peer.till().ok_or_else(unknown)?;
                Ok(Requester { name, store: peer.store_code(), till: Some(address.till.0.into()) })
            }
            PeerRole::Store => Ok(Requester { name, store: name, till: None }),
            PeerRole::Hq => Err(unknown()),
        }
    }

    fn till(&self) -> Result<i64, AnswerError> {
        self.till.ok_or_else(|| AnswerError::UnknownRequester(self.name.to_owned()))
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
    /// This is enough for a head office, which has no parent node.
    pub fn new(database: Database, clock: Clock) -> TradeAnswers {
        TradeAnswers { database, clock, upstream: None }
    }

    /// Makes a store forward requests to this parent node.
    pub fn asks(mut self, upstream: Arc<dyn Upstream>) -> TradeAnswers {
        self.upstream = Some(upstream);
        self
    }

    pub fn into_router(self) -> RequestRouter {
        let mut router = RequestRouter::default();
        router.route::<FindReceiptRpc>(self.clone());
        router.route::<FindSaleRpc>(self.clone());
        router.route::<requests::AttendanceRpc>(self.clone());
        router.route::<ListParkedRpc>(self.clone());
        router.route::<TakeParkedRpc>(self.clone());
        router.route::<ClaimMarkRpc>(self.clone());
        router.route::<SalvagedReceiptsRpc>(self.clone());
        router.route::<MovedCashRpc>(self.clone());
        router.route::<BusinessDayRpc>(self);
        router
    }
}

impl Responder<FindReceiptRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: PlainText) -> Result<FoundReceipt, RequestRefusal> {
        Ok(self.receipt(&Requester::of(from)?, params).await?)
    }
}

impl Responder<FindSaleRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: SaleBy) -> Result<FoundReceipt, RequestRefusal> {
        Ok(self.sale(&Requester::of(from)?, params).await?)
    }
}

impl Responder<requests::AttendanceRpc> for TradeAnswers {
    async fn respond(
        &self,
        from: &Peer,
        _: requests::EmptyBody,
    ) -> Result<messages::v1::requests::StaffAttendance, RequestRefusal> {
        let store = Requester::of(from)?.store;
        let today = self.clock.of_store(store).today();
        trade::punches::attendance(&self.database.reader, store, today).await.map_err(RequestRefusal::other)
    }
}

impl Responder<ListParkedRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: ListParked) -> Result<ParkedList, RequestRefusal> {
        Ok(self.list_parked(&Requester::of(from)?, params).await?)
    }
}

impl Responder<TakeParkedRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: TakeParked) -> Result<RecallOutcome, RequestRefusal> {
        Ok(self.take_parked(&Requester::of(from)?, params).await?)
    }
}

impl Responder<ClaimMarkRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: ClaimMark) -> Result<MarkClaimed, RequestRefusal> {
        Ok(self.claim_mark(&Requester::of(from)?, params).await?)
    }
}

impl Responder<BusinessDayRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: AskBusinessDay) -> Result<BusinessDay, RequestRefusal> {
        Ok(self.business_day(&Requester::of(from)?, params).await?)
    }
}

impl Responder<SalvagedReceiptsRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, params: AskSalvaged) -> Result<Vec<Receipt>, RequestRefusal> {
        let till = from.till().ok_or_else(|| AnswerError::UnknownRequester(from.name.clone()))?;
        Ok(self.salvaged(&till, params).await?)
    }
}

impl Responder<MovedCashRpc> for TradeAnswers {
    async fn respond(&self, from: &Peer, shift: u32) -> Result<MovedCash, RequestRefusal> {
        let till = from.till().ok_or_else(|| AnswerError::UnknownRequester(from.name.clone()))?;
        let drawer = DrawerId::of(&till.store, till.till, shift);
        Ok(drawer.moved_cash(&self.database.reader).await.map_err(AnswerError::from)?)
    }
}
