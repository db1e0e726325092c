//! The root's shell: answers the stores' requests and runs timed work.

use std::time::Duration;

use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{LinkRequest, RequestError, RequestHandler, RequestRefusal, RequestRouter, Responder};
use runtime::actor::{Actor, Scope};
use runtime::clock::{Clock, ClockGuard, TrustedTime};
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::{Semaphore, watch};

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::day_of;
use crate::machine::log::{LogEntry, RootNotice, StoreAction, StoreDocument};
use crate::machine::root::days::given_back_id;
use crate::machine::root::{PeerStanding, Root, RootOutput};
use crate::machine::subordinate::MOVED;
use crate::machine::wire::{RootReply, RootRequest, RootResponse, StoreMessage, ToRoot};
use crate::pipe;
use crate::root_client::{AccountsSyncRpc, LONG_POLL_TIMEOUT, RootConnection};
use crate::rules::ledger::{OperationId, TransferCode, TransferId};
use crate::statement::early_write_offs;
use crate::store::StoreError;

const TICK: Duration = Duration::from_secs(1);
/// A long poll is answered this long before it would time out.
const LONG_POLL_MARGIN: Duration = Duration::from_millis(500);
/// Limit per request.
const MESSAGES_MAX: usize = 16;
/// How many stores may upload documents at once: about 20 ms of work. The rest queue, so that a customer at a till is
/// not kept waiting by stores with a long backlog.
const UPLOADS_MAX: usize = 4;
const WRITE_OFFS_AT_ONCE: usize = 500;

#[derive(Debug, thiserror::Error)]
enum RootError {
    #[error("a store has at most {MESSAGES_MAX} things to say at once")]
    TooManyMessages,
    #[error(transparent)]
    Ledger(#[from] LedgerUnavailable),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The route of the stores' account requests.
pub fn root_router(handle: LedgerHandle<Root>) -> RequestRouter {
    let mut router = RequestRouter::default();
    router.route::<AccountsSyncRpc>(RootRequestHandler { handle, uploads: Semaphore::new(UPLOADS_MAX) });
    router
}

struct RootRequestHandler {
    handle: LedgerHandle<Root>,
    uploads: Semaphore,
}

impl RootRequestHandler {
    async fn answer(&self, from: &Peer, envelope: RootRequest) -> Result<RootResponse, RootError> {
        if envelope.messages.len() > MESSAGES_MAX {
            return Err(RootError::TooManyMessages);
        }

        let ids: Vec<TransferId> = envelope.messages.iter().flat_map(ids_of).collect();
        let permit = if ids.is_empty() { None } else { self.uploads.acquire().await.ok() };

        // Subscribe before handling the request, so that no news is missed before the wait starts.
        let mut listener = self.handle.bell(envelope.node).listen();
        let name = from.name.clone();
        let messages = envelope.messages;
        let to_repeat = messages.clone();
        let (node, outputs) = self
            .handle
            .ask(ids, move |root, now| {
                let node = root.number_of(&name);
                root.set_has_contacts(node, envelope.has_contacts);
                let own = messages.into_iter().filter(|message| message.from == node);
                (node, own.flat_map(|message| root.on_store(message, now)).collect::<Vec<_>>())
            })
            .await?;
        drop(permit);

        let mut replies = self.replies(outputs).await?;
        if envelope.waits && replies.iter().all(is_no_news) {
            tokio::time::timeout(LONG_POLL_TIMEOUT - LONG_POLL_MARGIN, listener.notified()).await.ok();
            let again = to_repeat.into_iter().filter(|message| message.from == node);
            let again: Vec<ToRoot> = again.collect();
            let work =
                move |root: &mut Root, now| again.into_iter().flat_map(|message| root.on_store(message, now)).collect();
            replies = self.replies(self.handle.ask(Vec::new(), work).await?).await?;
        }
        Ok(RootResponse { node, replies })
    }

    async fn replies(&self, outputs: Vec<RootOutput>) -> Result<Vec<RootReply>, RootError> {
        Ok(pipe::replies(outputs, self.handle.store()?.as_ref()).await?)
    }
}

fn is_no_news(reply: &RootReply) -> bool {
    matches!(reply, RootReply::Ack { .. })
}

/// Transfers that the root may have to look up in its book because of a message.
fn ids_of(message: &ToRoot) -> Vec<TransferId> {
    match &message.say {
        StoreMessage::Push { up, .. } => ids_of_documents(up),
        StoreMessage::Sync(sync) => {
            let mut ids = ids_of_documents(&sync.ups);
            for entry in &sync.downs {
                if let Ok(RootNotice::Grant { transfers } | RootNotice::Copy { transfers, .. }) = entry.read() {
                    ids.extend(transfers.iter().map(|transfer| transfer.id));
                }
            }
            ids
        }
        StoreMessage::Hello | StoreMessage::Want { .. } => Vec::new(),
    }
}

fn ids_of_documents(entries: &[LogEntry]) -> Vec<TransferId> {
    let mut ids = Vec::new();
    for entry in entries {
        let Ok(document) = entry.read::<StoreDocument>() else { continue };
        ids.extend((1..=6).map(|line| document.operation.line(line)));
        if let StoreAction::Move(transfer) = &document.act
            && transfer.code == TransferCode::Clawback
        {
            let accrual = OperationId(transfer.reference);
            ids.push(accrual.line(MOVED));
        }
    }
    ids
}

impl Responder<AccountsSyncRpc> for RootRequestHandler {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        if from.role != PeerRole::Store {
            return Err(RequestRefusal::Other(format!("\"{}\" is no store", from.name)));
        }
        Ok(())
    }

    async fn respond(&self, from: &Peer, envelope: RootRequest) -> Result<RootResponse, RequestRefusal> {
        self.answer(from, envelope).await.map_err(RequestRefusal::other)
    }
}

/// A direct connection for a store and root in the same process.
pub struct LocalConnection {
    pub root: RequestRouter,
    pub store: Peer,
}

impl RootConnection for LocalConnection {
    fn exchange(&self, body: Vec<u8>, within: Duration) -> BoxFuture<'_, Result<Vec<u8>, RequestError>> {
        Box::pin(async move {
            let answer = self.root.handle(&self.store, AccountsSyncRpc::ID, body);
            match tokio::time::timeout(within, answer).await {
                Ok(answer) => answer.map_err(RequestError::refused),
                Err(_) => Err(RequestError::Deadline),
            }
        })
    }
}

/// What an operator sees of the root.
#[derive(Clone, Debug, Default, Serialize)]
pub struct RootState {
    pub epoch: u32,
    pub recovering: bool,
    pub customers: usize,
    pub alerts: usize,
    pub stores: Vec<PeerStanding>,
}

/// The supervised timer of the root.
pub struct RootTicks {
    handle: LedgerHandle<Root>,
    clock: Clock,
    state: watch::Sender<RootState>,
}

impl RootTicks {
    pub fn new(handle: LedgerHandle<Root>, clock: Clock) -> RootTicks {
        RootTicks { handle, clock, state: watch::Sender::default() }
    }
}

/// Gives back what was written off after somebody had confirmed a date in the future.
async fn undo_write_offs(handle: &LedgerHandle<Root>, trusted: TrustedTime) -> Result<(), RootError> {
    let write_offs = early_write_offs(handle.store()?.as_ref(), day_of(trusted.day())).await?;
    for part in write_offs.chunks(WRITE_OFFS_AT_ONCE).map(<[_]>::to_vec) {
        let ids = part.iter().map(given_back_id).collect();
        handle.ask(ids, move |root, now| part.iter().for_each(|write_off| root.give_back(write_off, now))).await?;
    }
    Ok(())
}

impl Actor for RootTicks {
    type State = RootState;

    async fn started(&mut self, scope: &Scope<RootTicks>) -> Result<(), StartError> {
        let handle = self.handle.clone();
        let clock = self.clock.clone();
        let state = self.state.clone();
        scope.spawn(async move {
            let mut ticks = tokio::time::interval(TICK);
            ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
            let mut mended_leap = None;
            loop {
                ticks.tick().await;
                let trusted = clock.trusted();
                // In steps, so that requests can run in between.
                while let Ok(true) = handle.ask(Vec::new(), move |root, now| root.tick(now, trusted)).await {}
                let leap = ClockGuard::recent_leap();
                if leap.is_some() && leap != mended_leap && undo_write_offs(&handle, trusted).await.is_ok() {
                    mended_leap = leap;
                }
                let snapshot = handle.ask(Vec::new(), |root, _| RootState {
                    epoch: root.epoch(),
                    recovering: root.is_recovering(),
                    customers: root.customer_count(),
                    alerts: root.alert_count(),
                    stores: root.peers(),
                });
                if let Ok(current) = snapshot.await {
                    state.send_replace(current);
                }
            }
        });
        Ok(())
    }

    fn observe(&self) -> RootState {
        self.state.borrow().clone()
    }
}
