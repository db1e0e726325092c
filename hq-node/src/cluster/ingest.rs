//! Writes what gateways offer for the partitions of this process to the database, and answers them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use async_nats::jetstream::{self, AckKind, consumer};
use db::database::Database;
use db::lease::Fence;
use db::partitions::{PartitionShare, partition_of};
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use link::apply::Peer;
use link::chain::ChainPosition;
use link::document::{BATCH_DOCUMENTS_MAX, NumberedDocument};
use link::inbox::{self, CommittedBatch, TakeError};
use link::intake::{DocumentIntake, GroupIntake};
use link::notifier::Notifier;
use link::session::LinkIncident;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::wire::{BatchOutcome, OfferForm, OfferMessage, OfferResponse, PartitionBits, StoreOffer};
use super::{Cluster, ClusterError, partition_subject};

/// Offers wait together, so that they share a transaction. Their documents take at most this much memory.
const WAITING_BYTES_MAX: usize = 32 << 20;
/// Pulled messages are held in memory. They stay in the stream until they are answered, so its limit is also theirs.
const PULL_MESSAGES: usize = 64;
const PULL_TIMEOUT: Duration = Duration::from_secs(2);
/// After this many empty pulls the stream is looked up again: its folder may be gone.
const EMPTY_PULLS_MAX: u32 = 3;
/// A message that was pulled but not answered is redelivered after this time, here or to the next owner.
const ACK_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Another offer of the same batch may be committed between reading the cursor and the transaction.
const ATTEMPTS_MAX: u32 = 4;

/// The tasks of all partitions share these.
#[derive(Clone)]
pub struct IngestPorts {
    pub cluster: Cluster,
    pub database: Database,
    pub intake: GroupIntake,
    pub committed: Notifier,
}

/// This actor runs one task for each partition that the process owns.
pub struct Ingest {
    pull_loop: PullLoop,
    /// Ends the tasks of this object whenever it is dropped.
    cancel: CancellationToken,
    _cancel_on_drop: DropGuard,
}

/// Operators see this state of the ingest.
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
        let cancel = CancellationToken::new();
        let pull_loop =
            PullLoop { ports, state: Rc::default(), free_bytes: Arc::new(Semaphore::new(WAITING_BYTES_MAX)) };
        Ingest { pull_loop, _cancel_on_drop: cancel.clone().drop_guard(), cancel }
    }
}

impl Actor for Ingest {
    type State = IngestState;

    async fn started(&mut self, scope: &Scope<Ingest>) -> Result<(), StartError> {
        let mut owned = self.pull_loop.ports.cluster.owned.subscribe();
        owned.mark_changed();
        scope.spawn(self.pull_loop.clone().follow_ownership(owned, self.cancel.clone()));
        Ok(())
    }

    fn observe(&self) -> IngestState {
        self.pull_loop.state.borrow().clone()
    }
}

#[derive(Clone)]
struct PullLoop {
    ports: IngestPorts,
    state: Rc<RefCell<IngestState>>,
    free_bytes: Arc<Semaphore>,
}

struct PartitionTask {
    fence: Fence,
    stop: CancellationToken,
}

struct IngestedBatch {
    batch: CommittedBatch,
    /// An earlier offer had already committed everything.
    is_repeat: bool,
}

impl PullLoop {
    /// Starts and stops the tasks of partitions as their leases come and go.
    async fn follow_ownership(self, mut owned: watch::Receiver<PartitionShare>, cancel: CancellationToken) {
        let mut running: BTreeMap<u8, PartitionTask> = BTreeMap::new();
        while owned.changed().await.is_ok() {
            let PartitionShare::Leased(fences) = owned.borrow_and_update().clone() else { continue };
            running.retain(|partition, task| {
                let is_owned = fences.get(partition) == Some(&task.fence);
                if !is_owned {
                    task.stop.cancel();
                }
                is_owned
            });
            for (partition, fence) in fences.iter() {
                if running.contains_key(partition) {
                    continue;
                }
                let stop = cancel.child_token();
                running.insert(*partition, PartitionTask { fence: fence.clone(), stop: stop.clone() });
                let pulling = self.clone().keep_pulling(*partition);
                tokio::task::spawn_local(async move {
                    stop.run_until_cancelled(pulling).await;
                });
            }
        }
    }

    async fn keep_pulling(self, partition: u8) {
        loop {
            if let Err(error) = self.pull(partition).await {
                self.state.borrow_mut().last_error = Some(error.to_string());
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
    }

    /// Pull until nothing has come for a while, or NATS fails.
    async fn pull(&self, partition: u8) -> Result<(), ClusterError> {
        fn failed(error: impl std::fmt::Display) -> ClusterError {
            ClusterError::Stream(error.to_string())
        }
        let name = format!("p{partition:02}");
        let config = consumer::pull::Config {
            durable_name: Some(name.clone()),
            filter_subject: partition_subject(partition),
            ack_wait: ACK_TIMEOUT,
            ..consumer::pull::Config::default()
        };
        let consumer = self.ports.cluster.consumer(&name, config).await?;

        let mut empty_pulls = 0;
        while empty_pulls < EMPTY_PULLS_MAX {
            let pull = consumer.batch().max_messages(PULL_MESSAGES).expires(PULL_TIMEOUT).messages();
            let mut messages = pull.await.map_err(failed)?;
            empty_pulls += 1;
            while let Some(message) = messages.next().await {
                self.begin_message(message.map_err(failed)?).await;
                empty_pulls = 0;
            }
        }
        Ok(())
    }

    /// Returns as soon as there is room for the offers. A task of their own then commits and answers them.
    async fn begin_message(&self, message: jetstream::Message) {
        let Some(offered) = OfferMessage::read(message.headers.as_ref(), &message.payload) else {
            tracing::error!(subject = %message.subject, "a batch from a gateway cannot be read and is dropped");
            message.ack().await.ok();
            return;
        };

        let bytes: usize = offered.offers.iter().map(StoreOffer::bytes).sum();
        let Ok(room) = self.free_bytes.clone().acquire_many_owned(bytes.min(WAITING_BYTES_MAX) as u32).await else {
            return;
        };
        let pull_loop = self.clone();
        tokio::task::spawn_local(async move {
            pull_loop.finish_message(message, offered).await;
            drop(room);
        });
    }

    async fn finish_message(&self, message: jetstream::Message, offered: OfferMessage) {
        let cluster = &self.ports.cluster;
        let owned = PartitionBits::of(&cluster.owned.borrow());
        let responding = FuturesUnordered::from_iter(offered.offers.iter().map(|offer| self.respond_to(offer, owned)));
        let mut answers = responding.ready_chunks(BATCH_DOCUMENTS_MAX);
        while let Some(responses) = answers.next().await {
            if responses[0].outcome == BatchOutcome::Moved && offered.form == OfferForm::Single {
                // It waits at its own partition, where the next owner finds it.
                message.ack_with(AckKind::Nak(None)).await.ok();
                return;
            }
            // A gateway that misses this checks the cursor.
            cluster.client.publish(offered.gateway.clone(), OfferResponse::to_payload(&responses).into()).await.ok();
        }
        message.ack().await.ok();
    }

    async fn respond_to(&self, offer: &StoreOffer, owned: PartitionBits) -> OfferResponse {
        // The transaction would refuse a foreign store too, but only after it had failed its whole group.
        let outcome = if owned.has(partition_of(&offer.peer.name)) {
            let result = self.take(offer).await;
            self.record_result(&result, offer.documents.len() as u64);
            BatchOutcome::of(result.map(|ingested| ingested.batch))
        } else {
            BatchOutcome::Moved
        };
        OfferResponse { number: offer.number, outcome, owned }
    }

    fn record_result(&self, result: &Result<IngestedBatch, TakeError>, document_count: u64) {
        let mut state = self.state.borrow_mut();
        match result {
            Ok(ingested) if ingested.is_repeat => state.again += 1,
            Ok(_) => {
                state.batches += 1;
                state.documents += document_count;
                self.ports.committed.notify();
            }
            Err(TakeError::Fenced(_)) => state.fenced += 1,
            Err(error) => state.last_error = Some(error.to_string()),
        }
    }

    async fn take(&self, offer: &StoreOffer) -> Result<IngestedBatch, TakeError> {
        let IngestPorts { database, intake, .. } = &self.ports;
        let StoreOffer { peer, documents, .. } = offer;
        // The cursor is nearly always where the gateway says, and the transaction checks that.
        let mut expected = offer.before;
        let last = documents.last().map(|last| last.place).unwrap_or_default();
        let mut attempts = 0;
        loop {
            attempts += 1;
            let cursor = match expected.take() {
                Some(place) => place,
                None => inbox::cursor(&database.writer, &peer.name).await?,
            };
            if cursor == last {
                let batch = CommittedBatch { place: last, ..CommittedBatch::default() };
                return Ok(IngestedBatch { batch, is_repeat: true });
            }

            let rest = &documents[documents.partition_point(|numbered| numbered.place.sequence <= cursor.sequence)..];
            // The gateway's session has followed the chain from the place that it names.
            if offer.before != Some(cursor) {
                check_chain(peer, cursor, rest)?;
            }
            if rest.is_empty() {
                return Err(TakeError::Overtaken);
            }
            match intake.take(peer, cursor, rest).await {
                Err(TakeError::Overtaken) if attempts < ATTEMPTS_MAX => {}
                result => return result.map(|batch| IngestedBatch { batch, is_repeat: false }),
            }
        }
    }
}

/// Checks that `documents` continue the peer's chain at `cursor`.
fn check_chain(peer: &Peer, cursor: ChainPosition, documents: &[NumberedDocument]) -> Result<(), TakeError> {
    let mut place = cursor;
    for NumberedDocument { place: theirs, document, .. } in documents {
        if theirs.sequence != place.sequence + 1 {
            // An earlier part was lost: the store resumes at the cursor.
            return Err(TakeError::Overtaken);
        }
        place = place.next(document.id, &document.body);
        if place.chain != theirs.chain {
            let whose = peer.name.clone();
            let fork = LinkIncident::Fork { whose, sequence: place.sequence, ours: place.chain, theirs: theirs.chain };
            return Err(fork.into());
        }
    }
    Ok(())
}
