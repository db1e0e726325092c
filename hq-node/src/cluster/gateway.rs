//! The gateway's side: sends batches to their partition and waits for the outcome.
//!
//! A session has one batch in flight at a time and keeps it until it is committed, so it is offered again whatever NATS
//! does to it. For partitions that this process owns itself, NATS is bypassed.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_nats::Message;
use db::database::Database;
use db::partitions::partition_of;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::apply::Peer;
use link::chain::ChainPosition;
use link::document::{ENVELOPE_BYTES_MAX, NumberedDocument};
use link::inbox::{self, CommittedBatch, TakeError};
use link::intake::{DocumentIntake, GroupIntake};
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::oneshot;

use super::Cluster;
use super::bundles::OfferPublisher;
use super::bypass::OwnerBypass;
use super::wire::{BatchOutcome, MESSAGE_BYTES_MAX, OfferResponse, StoreOffer};

/// Without an answer to a batch by then, the cursor is checked.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

type PendingOffers = Arc<Mutex<HashMap<u64, oneshot::Sender<BatchOutcome>>>>;

/// Delivers documents to the owner of their partition.
#[derive(Clone)]
pub struct Courier {
    cluster: Cluster,
    database: Database,
    intake: GroupIntake,
    bypass: Option<Arc<OwnerBypass>>,
    publisher: OfferPublisher,
    waiting: PendingOffers,
    numbers: Arc<AtomicU64>,
    counts: Arc<GatewayCounts>,
}

#[derive(Debug, Default)]
struct GatewayCounts {
    own: AtomicU64,
    offered: AtomicU64,
    unanswered: AtomicU64,
    not_taken: AtomicU64,
    bypassed: AtomicU64,
}

impl Courier {
    pub fn new(cluster: Cluster, database: Database, intake: GroupIntake) -> Courier {
        let publisher = OfferPublisher::start(cluster.clone(), answer_subject(&cluster));
        Courier {
            cluster,
            database,
            intake,
            bypass: None,
            publisher,
            waiting: Arc::default(),
            numbers: Arc::default(),
            counts: Arc::default(),
        }
    }

    /// Commits through `unfenced` while the owner of a partition cannot be reached.
    pub fn with_bypass(self, unfenced: GroupIntake) -> Courier {
        Courier { bypass: Some(Arc::new(OwnerBypass::new(unfenced))), ..self }
    }

    fn remove_pending(&self, number: u64) -> Option<oneshot::Sender<BatchOutcome>> {
        self.waiting.lock().expect("nothing panics while it holds the waiting").remove(&number)
    }

    async fn deliver(
        &self,
        peer: &Peer,
        before: ChainPosition,
        batch: &[NumberedDocument],
    ) -> Result<CommittedBatch, TakeError> {
        if self.cluster.owns(&peer.name).is_some() {
            self.counts.own.fetch_add(1, Ordering::Relaxed);
            return self.commit_here(&self.intake, peer, before, batch).await;
        }
        let Some(bypass) = &self.bypass else { return self.offer_in_parts(peer, before, batch).await };

        let partition = partition_of(&peer.name);
        if !bypass.is_open(partition) {
            match self.offer_in_parts(peer, before, batch).await {
                // It may be only the owner that has lost the database.
                Err(error @ (TakeError::Nobody(_) | TakeError::Database(_))) => {
                    tracing::warn!(partition, %error, "the owner of a partition is bypassed");
                    bypass.open(partition);
                }
                result => return result,
            }
        }
        self.counts.bypassed.fetch_add(1, Ordering::Relaxed);
        self.commit_here(&bypass.intake, peer, before, batch).await
    }

    async fn commit_here(
        &self,
        intake: &GroupIntake,
        peer: &Peer,
        before: ChainPosition,
        batch: &[NumberedDocument],
    ) -> Result<CommittedBatch, TakeError> {
        match intake.take(peer, before, batch).await {
            // It may have been offered before, and committed by another process.
            Err(TakeError::Overtaken) => self.check_cursor(peer, before, batch, TakeError::Overtaken).await,
            result => result,
        }
    }

    async fn offer_in_parts(
        &self,
        peer: &Peer,
        before: ChainPosition,
        batch: &[NumberedDocument],
    ) -> Result<CommittedBatch, TakeError> {
        let mut total = CommittedBatch { place: before, ..CommittedBatch::default() };
        for part in parts(batch) {
            let taken = self.offer(peer, total.place, part).await;
            if matches!(taken, Err(TakeError::Nobody(_))) {
                self.publisher.forget_owner(&peer.name);
            }
            let CommittedBatch { place, applied, duplicate, parked } = match taken {
                // The batch cannot be offered again as a whole once part of it is committed: the store resumes at the
                // cursor.
                Err(TakeError::Nobody(_)) if total.place != before => return Err(TakeError::Overtaken),
                other => other?,
            };
            total.place = place;
            total.applied += applied;
            total.duplicate += duplicate;
            total.parked += parked;
        }
        Ok(total)
    }

    async fn offer(
        &self,
        peer: &Peer,
        before: ChainPosition,
        part: &[NumberedDocument],
    ) -> Result<CommittedBatch, TakeError> {
        if !self.cluster.is_connected() {
            self.counts.not_taken.fetch_add(1, Ordering::Relaxed);
            return Err(TakeError::Nobody("NATS is unavailable".to_owned()));
        }

        let number = self.numbers.fetch_add(1, Ordering::Relaxed);
        let (sender, receiver) = oneshot::channel();
        let _pending = PendingOffer::new(&self.waiting, number, sender);

        let offer = StoreOffer { peer: peer.clone(), number, before: Some(before), documents: part.to_vec() };
        let stored = self.publisher.publish(offer).await;
        if let Err(reason) = stored {
            self.counts.not_taken.fetch_add(1, Ordering::Relaxed);
            // The folder of NATS may be gone, and the stream with it.
            self.cluster.stream().await.map_err(|error| TakeError::Nobody(error.to_string()))?;
            return Err(TakeError::Nobody(format!("NATS did not keep them: {reason}")));
        }

        self.counts.offered.fetch_add(1, Ordering::Relaxed);
        match tokio::time::timeout(ANSWER_TIMEOUT, receiver).await {
            Ok(Ok(outcome)) => outcome.into_result(),
            _ => {
                self.counts.unanswered.fetch_add(1, Ordering::Relaxed);
                let seconds = ANSWER_TIMEOUT.as_secs();
                let nobody = TakeError::Nobody(format!("no process took them within {seconds} seconds"));
                self.check_cursor(peer, before, part, nobody).await
            }
        }
    }

    /// Look up in the database whether `batch` was committed; `otherwise` is the error if it was not.
    async fn check_cursor(
        &self,
        peer: &Peer,
        before: ChainPosition,
        batch: &[NumberedDocument],
        otherwise: TakeError,
    ) -> Result<CommittedBatch, TakeError> {
        let cursor = inbox::cursor(&self.database.reader, &peer.name).await?;
        match batch.last() {
            Some(last) if last.place == cursor => Ok(CommittedBatch { place: cursor, ..CommittedBatch::default() }),
            _ if cursor == before => Err(otherwise),
            _ => Err(TakeError::Overtaken),
        }
    }
}

fn answer_subject(cluster: &Cluster) -> String {
    Cluster::subject_of(cluster.id(), "ack")
}

/// The batch in parts small enough for NATS.
fn parts(batch: &[NumberedDocument]) -> impl Iterator<Item = &[NumberedDocument]> {
    let mut rest = batch;
    std::iter::from_fn(move || {
        let mut bytes = 0;
        let fitting = rest.iter().take_while(|numbered| {
            bytes += numbered.document.body.len() + ENVELOPE_BYTES_MAX;
            bytes <= MESSAGE_BYTES_MAX
        });
        let count = fitting.count().max(1).min(rest.len());
        let (part, after) = rest.split_at(count);
        rest = after;
        (!part.is_empty()).then_some(part)
    })
}

/// An entry in the list of waiting offers, removed when dropped.
struct PendingOffer<'a> {
    waiting: &'a PendingOffers,
    number: u64,
}

impl<'a> PendingOffer<'a> {
    fn new(waiting: &'a PendingOffers, number: u64, sender: oneshot::Sender<BatchOutcome>) -> PendingOffer<'a> {
        waiting.lock().expect("nothing panics while it holds the waiting").insert(number, sender);
        PendingOffer { waiting, number }
    }
}

impl Drop for PendingOffer<'_> {
    fn drop(&mut self) {
        self.waiting.lock().expect("nothing panics while it holds the waiting").remove(&self.number);
    }
}

impl DocumentIntake for Courier {
    fn take<'a>(
        &'a self,
        peer: &'a Peer,
        before: ChainPosition,
        batch: &'a [NumberedDocument],
    ) -> BoxFuture<'a, Result<CommittedBatch, TakeError>> {
        self.deliver(peer, before, batch).boxed()
    }
}

/// The supervised actor that passes answers on to waiting offers.
#[derive(Clone)]
pub struct ResponseRouter(pub Courier);

/// Operators see this state of a gateway.
#[derive(Clone, Debug, Serialize)]
pub struct GatewayState {
    pub nats: bool,
    pub waiting: usize,
    /// Batches for partitions of this process.
    pub own: u64,
    pub offered: u64,
    pub unanswered: u64,
    /// Offers that NATS did not accept.
    pub not_taken: u64,
    /// Batches that were committed here because their owner could not be reached.
    pub bypassed: u64,
}

impl Actor for ResponseRouter {
    type State = GatewayState;

    async fn started(&mut self, scope: &Scope<ResponseRouter>) -> Result<(), StartError> {
        let courier = self.0.clone();
        scope.spawn(async move {
            let on_response = |message: Message| {
                for OfferResponse { number, outcome, owned } in OfferResponse::read_all(&message.payload) {
                    courier.publisher.learn_owner(owned);
                    // The offer may have given up and checked the cursor meanwhile.
                    if let Some(sender) = courier.remove_pending(number) {
                        sender.send(outcome).ok();
                    }
                }
            };
            courier.cluster.listen(answer_subject(&courier.cluster), on_response).await;
        });
        Ok(())
    }

    fn observe(&self) -> GatewayState {
        let ResponseRouter(courier) = self;
        let GatewayCounts { own, offered, unanswered, not_taken, bypassed } = courier.counts.as_ref();
        let load = |count: &AtomicU64| count.load(Ordering::Relaxed);
        GatewayState {
            nats: courier.cluster.is_connected(),
            waiting: courier.waiting.lock().expect("nothing panics while it holds the waiting").len(),
            own: load(own),
            offered: load(offered),
            unanswered: load(unanswered),
            not_taken: load(not_taken),
            bypassed: load(bypassed),
        }
    }
}
