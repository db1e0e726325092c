//! A store's connection to the root. The store's messages travel as requests, the root's as responses.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::requests::{self, LinkRequest, Question, RequestError};
use messages::codec::from_body;
use runtime::reference::ActorRef;
use tokio::sync::Mutex;

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::log::{RootNotice, StoreDocument};
use crate::machine::subordinate::Subordinate;
use crate::machine::wire::{RootReply, RootRequest, RootResponse, ToRoot};
use crate::rules::ledger::TransferId;

/// Timeout of an ordinary request.
pub const ANSWER_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Timeout of a long poll. It is shorter than the link's own request timeout.
pub const LONG_POLL_TIMEOUT: Duration = Duration::from_millis(2_500);
/// Round trips per exchange: about a month's backlog of an offline store. The rest goes in the next exchange.
const ROUNDS_MAX: usize = 512;

/// A store exchanges its messages with the root.
pub enum AccountsSyncRpc {}

impl LinkRequest for AccountsSyncRpc {
    const ID: u32 = 11;
    type Params = RootRequest;
    type Response = RootResponse;
}

/// Carries a body to the root and its answer back. Messages may be lost, repeated or delayed.
pub trait RootConnection: Send + Sync + 'static {
    fn exchange(&self, body: Vec<u8>, within: Duration) -> BoxFuture<'_, Result<Vec<u8>, RequestError>>;
}

impl RootConnection for ActorRef<Question> {
    fn exchange(&self, body: Vec<u8>, within: Duration) -> BoxFuture<'_, Result<Vec<u8>, RequestError>> {
        Box::pin(requests::put(self, AccountsSyncRpc::ID, body, within))
    }
}

#[derive(Debug, thiserror::Error)]
pub enum RootClientError {
    #[error(transparent)]
    Line(#[from] RequestError),
    #[error(transparent)]
    Ledger(#[from] LedgerUnavailable),
    #[error("the answer of the root cannot be read: {0}")]
    Body(#[from] messages::codec::BodyError),
}

/// Exchanges a store's messages with the root.
#[derive(Clone)]
pub struct RootClient {
    pub handle: LedgerHandle<Subordinate>,
    line: Arc<dyn RootConnection>,
    /// The root answers only a store's latest greeting, so two handshakes at once would make each other fail.
    handshake: Arc<Mutex<()>>,
    /// The names of customers are read from its datasets.
    pub(crate) names: Option<sea_orm::DatabaseConnection>,
}

impl RootClient {
    pub fn new(handle: LedgerHandle<Subordinate>, line: Arc<dyn RootConnection>) -> RootClient {
        RootClient { handle, line, handshake: Arc::default(), names: None }
    }

    /// Compares logs with the root, unless they already agree. It first waits for a comparison that is under way.
    pub async fn handshake(&self) -> Result<(), RootClientError> {
        let _only_one = self.handshake.lock().await;
        let hello = self.handle.ask(Vec::new(), |store, _| (!store.sync_status().agreed).then(|| store.poll())).await?;
        self.send(Vec::from_iter(hello), false).await
    }

    /// Send `messages`, and continue for as long as the answers ask for more.
    pub async fn send(&self, mut messages: Vec<ToRoot>, mut waits: bool) -> Result<(), RootClientError> {
        for _ in 0..ROUNDS_MAX {
            if messages.is_empty() {
                return Ok(());
            }
            messages = self.round_trip(messages, waits).await?;
            waits = false;
        }
        Ok(())
    }

    async fn round_trip(&self, messages: Vec<ToRoot>, waits: bool) -> Result<Vec<ToRoot>, RootClientError> {
        let node = self.handle.ask(Vec::new(), |store, _| store.me()).await?;
        let body = RootRequest { node, messages, waits, has_contacts: true }.to_body();
        let within = if waits { LONG_POLL_TIMEOUT } else { ANSWER_TIMEOUT };
        let response: RootResponse = from_body(&self.line.exchange(body, within).await?)?;
        let ids = response.replies.iter().flat_map(ids_of).collect();
        let more = self.handle.ask(ids, move |store, now| {
            if !store.is_enrolled() {
                store.enrol(response.node);
                return vec![store.poll()];
            }
            response.replies.into_iter().flat_map(|reply| store.on_reply(reply, now)).collect()
        });
        Ok(more.await?)
    }
}

/// Transfers that the store may have to look up in its book because of a reply.
fn ids_of(reply: &RootReply) -> Vec<TransferId> {
    let RootReply::Downs { ups, downs, .. } = reply else { return Vec::new() };
    let mut ids = Vec::new();
    for entry in ups {
        if let Ok(StoreDocument { operation, .. }) = entry.read() {
            ids.extend([operation.line(1), operation.line(2)]);
        }
    }
    for entry in downs {
        if let Ok(RootNotice::Grant { transfers }) = entry.read() {
            ids.extend(transfers.iter().map(|transfer| transfer.id));
        }
    }
    ids
}
