//! Writes what gateways offer for the partitions of this process to the database, and answers them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use async_nats::jetstream::{self, AckKind, consumer};
use db::database::Database;
use db::lease::Fence;
use futures_util::StreamExt;
use link::apply::{Apply, Peer};
use link::document::NumberedDocument;
use link::frame::Frame;
use link::inbox::{self, CommittedBatch, TakeError};
use link::notifier::Notifier;
use link::session::LinkIncident;
use messages::codec::to_body;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::Semaphore;
use tokio_util::sync::{CancellationToken, DropGuard};

use super::wire::{BatchHeaders, BatchOutcome, OfferResponse};
use super::{Cluster, ClusterError, up};

/// Concurrent batches, each of a different store. They use half of the connections; the others answer requests.
const AT_ONCE: usize = 8;
/// Messages per pull. They are held in memory: at most 8 MiB for each busy partition.
const PULL_MESSAGES: usize = 8;
const PULL_TIMEOUT: Duration = Duration::from_secs(2);
/// After this many empty pulls the stream is looked up again: its folder may be gone.
const PULLS_FOR_NOTHING: u32 = 3;
/// A message that was pulled but not answered is redelivered after this time, here or to the next owner.
const UNANSWERED: Duration = Duration::from_secs(30);
const AGAIN: Duration = Duration::from_secs(1);
/// Another offer of the same batch may be committed between a look at the cursor and the transaction.
const LOOKS_MAX: u32 = 3;

/// What every partition needs.
#[derive(Clone)]
pub struct IngestPorts {
    pub cluster: Cluster,
    pub database: Database,
    pub apply: Arc<dyn Apply>,
    pub committed: Notifier,
}

/// The supervised actor.
pub struct Ingest {
    pulling: PullLoop,
    /// Ends the tasks of this object whenever it is dropped.
    all: CancellationToken,
    _all: DropGuard,
}

/// What an operator sees of it.
#[derive(Clone, Debug, Default, Serialize)]
pub struct IngestState {
    pub batches: u64,
    pub documents: u64,
    /// Offers that were already committed.
    pub again: u64,
    pub fenced: u64,
    pub last_error: Option<String>,
}

impl Ingest {
    pub fn new(ports: IngestPorts) -> Ingest {
        let all = CancellationToken::new();
        let pulling = PullLoop { ports, state: Rc::default(), turns: Arc::new(Semaphore::new(AT_ONCE)) };
        Ingest { pulling, _all: all.clone().drop_guard(), all }
    }
}

impl Actor for Ingest {
    type State = IngestState;

    async fn started(&mut self, scope: &Scope<Ingest>) -> Result<(), StartError> {
        let mut owned = self.pulling.ports.cluster.owned.subscribe();
        owned.mark_changed();
        let pulling = self.pulling.clone();
        let all = self.all.clone();
        scope.spawn(async move {
            let mut running: BTreeMap<u8, (Fence, CancellationToken)> = BTreeMap::new();
            while owned.changed().await.is_ok() {
                let now = owned.borrow_and_update().clone();
                running.retain(|partition, (fence, stop)| {
                    let stays = now.get(partition) == Some(fence);
                    if !stays {
                        stop.cancel();
                    }
                    stays
                });
                for (partition, fence) in now.iter() {
                    if running.contains_key(partition) {
                        continue;
                    }
                    let stop = all.child_token();
                    running.insert(*partition, (fence.clone(), stop.clone()));
                    let pulling = pulling.clone();
                    let partition = *partition;
                    let fence = fence.clone();
                    tokio::task::spawn_local(async move {
                        stop.run_until_cancelled(pulling.partition(partition, fence)).await;
                    });
                }
            }
        });
        Ok(())
    }

    fn observe(&self) -> IngestState {
        self.pulling.state.borrow().clone()
    }
}

#[derive(Clone)]
struct PullLoop {
    ports: IngestPorts,
    state: Rc<RefCell<IngestState>>,
    turns: Arc<Semaphore>,
}

impl PullLoop {
    async fn partition(self, partition: u8, fence: Fence) {
        loop {
            if let Err(error) = self.pull(partition, &fence).await {
                self.state.borrow_mut().last_error = Some(error.to_string());
                tokio::time::sleep(AGAIN).await;
            }
        }
    }

    /// Pull until nothing has come for a while, or NATS fails.
    async fn pull(&self, partition: u8, fence: &Fence) -> Result<(), ClusterError> {
        fn failed(error: impl std::fmt::Display) -> ClusterError {
            ClusterError::Stream(error.to_string())
        }
        let name = format!("p{partition:02}");
        let config = consumer::pull::Config {
            durable_name: Some(name.clone()),
            filter_subject: up(partition),
            ack_wait: UNANSWERED,
            ..consumer::pull::Config::default()
        };
        let stream = self.ports.cluster.stream().await?;
        let consumer = stream.get_or_create_consumer(&name, config).await.map_err(failed)?;
        let mut for_nothing = 0;
        while for_nothing < PULLS_FOR_NOTHING {
            let pull = consumer.batch().max_messages(PULL_MESSAGES).expires(PULL_TIMEOUT).messages();
            let mut messages = pull.await.map_err(failed)?;
            for_nothing += 1;
            while let Some(message) = messages.next().await {
                self.message(message.map_err(failed)?, fence).await;
                for_nothing = 0;
            }
        }
        Ok(())
    }

    async fn message(&self, message: jetstream::Message, fence: &Fence) {
        let read = BatchHeaders::read(message.headers.as_ref()).zip(Frame::decode(&message.payload).ok());
        let Some((label, Frame::Data(data))) = read else {
            tracing::error!(subject = %message.subject, "a batch from a gateway cannot be read and is dropped");
            message.ack().await.ok();
            return;
        };
        let Ok(_turn) = self.turns.acquire().await else { return };
        let count = data.documents.len() as u64;
        let result = self.take(&label.peer, data.documents, fence).await;
        {
            let mut state = self.state.borrow_mut();
            match &result {
                Ok((_, true)) => state.again += 1,
                Ok((_, false)) => {
                    state.batches += 1;
                    state.documents += count;
                    self.ports.committed.notify();
                }
                Err(TakeError::Fenced(_)) => state.fenced += 1,
                Err(error) => state.last_error = Some(error.to_string()),
            }
        }
        match BatchOutcome::of(result.map(|(taken, _)| taken)) {
            Some(outcome) => {
                let answered = OfferResponse { number: label.number, outcome };
                // A gateway that misses this checks the cursor.
                self.ports.cluster.client.publish(label.gateway, to_body(&answered).into()).await.ok();
                message.ack().await.ok();
            }
            None => {
                message.ack_with(AckKind::Nak(None)).await.ok();
            }
        }
    }

    /// The flag is true if everything was already committed.
    async fn take(
        &self,
        peer: &Peer,
        documents: Vec<NumberedDocument>,
        fence: &Fence,
    ) -> Result<(CommittedBatch, bool), TakeError> {
        let IngestPorts { database, apply, .. } = &self.ports;
        let last = documents.last().map(|last| last.place).unwrap_or_default();
        let mut looks = 0;
        loop {
            looks += 1;
            let cursor = inbox::cursor(&database.writer, &peer.name).await?;
            if cursor == last {
                return Ok((CommittedBatch { place: last, ..CommittedBatch::default() }, true));
            }
            let rest = documents.iter().filter(|numbered| numbered.place.sequence > cursor.sequence);
            let rest: Vec<NumberedDocument> = rest.cloned().collect();
            let mut place = cursor;
            for NumberedDocument { place: theirs, document } in &rest {
                if theirs.sequence != place.sequence + 1 {
                    // An earlier part was lost: the store resumes at the cursor.
                    return Err(TakeError::Overtaken);
                }
                place = place.next(document.id, &document.body);
                if place.chain != theirs.chain {
                    let whose = peer.name.clone();
                    let sequence = place.sequence;
                    let ours = place.chain;
                    let theirs = theirs.chain;
                    return Err(LinkIncident::Fork { whose, sequence, ours, theirs }.into());
                }
            }
            if rest.is_empty() {
                return Err(TakeError::Overtaken);
            }
            match inbox::take_under(database, Some(fence), apply.as_ref(), peer, cursor, &rest).await {
                Err(TakeError::Overtaken) if looks < LOOKS_MAX => {}
                result => return result.map(|taken| (taken, false)),
            }
        }
    }
}
