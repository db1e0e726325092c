//! Puts a gateway's offers into the stream, those for one process together.
//!
//! A store sends one receipt at a time, and JetStream's work is by the message. So every answer names all partitions of
//! its process, and later offers for any of them travel in one bundle. An offer whose owner is not known goes alone.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use db::partitions::partition_of;
use link::document::BATCH_DOCUMENTS_MAX;
use tokio::sync::{mpsc, oneshot};

use super::wire::{MESSAGE_BYTES_MAX, OfferForm, OfferMessage, PartitionBits, StoreOffer};
use super::{Cluster, ClusterError, partition_subject};

/// Further offers wait in their sessions.
const WAITING_OFFERS_MAX: usize = 2_048;
/// Stores that were answered together send again together. Their offers gather until none has come for this long.
const GATHERING_STEP: Duration = Duration::from_millis(25);
const GATHERING_STEPS_MAX: usize = 5;

/// It is cheap to clone, and its task ends with the last clone.
#[derive(Clone)]
pub(super) struct OfferPublisher {
    queue: mpsc::Sender<QueuedOffer>,
    /// Each entry has the partitions of one process, and no two overlap.
    owners: Arc<Mutex<Vec<PartitionBits>>>,
}

struct QueuedOffer {
    offer: StoreOffer,
    form: OfferForm,
    /// The offer is sent to the subject of this partition.
    route: u8,
    stored: oneshot::Sender<Result<(), ClusterError>>,
}

impl OfferPublisher {
    /// Answers are to go to the subject `gateway`.
    pub(super) fn start(cluster: Cluster, gateway: String) -> OfferPublisher {
        let (queue, waiting) = mpsc::channel(WAITING_OFFERS_MAX);
        tokio::spawn(gather_offers(cluster, gateway, waiting));
        OfferPublisher { queue, owners: Arc::default() }
    }

    /// Returns when the stream has the offer.
    pub(super) async fn publish(&self, offer: StoreOffer) -> Result<(), ClusterError> {
        let partition = partition_of(&offer.peer.name);
        let owner = self.owners().iter().copied().find(|owned| owned.has(partition));
        let form = if owner.is_some() { OfferForm::Bundle } else { OfferForm::Single };
        let route = owner.map_or(partition, PartitionBits::lowest);
        let (stored, answered) = oneshot::channel();
        self.queue.send(QueuedOffer { offer, form, route, stored }).await.map_err(|_| ClusterError::Away)?;
        answered.await.map_err(|_| ClusterError::Away)?
    }

    pub(super) fn learn_owner(&self, owned: PartitionBits) {
        if !owned.is_empty() {
            let mut owners = self.owners();
            owners.retain(|known| !known.overlaps(owned));
            owners.push(owned);
        }
    }

    pub(super) fn forget_owner(&self, store: &str) {
        self.owners().retain(|owned| !owned.has(partition_of(store)));
    }

    fn owners(&self) -> MutexGuard<'_, Vec<PartitionBits>> {
        self.owners.lock().expect("nothing panics while it holds the owners")
    }
}

#[derive(Default)]
struct OpenBundle {
    members: Vec<QueuedOffer>,
    documents: usize,
    bytes: usize,
}

/// Divides offers into messages, none of which is empty.
fn into_messages(offers: Vec<QueuedOffer>) -> Vec<Vec<QueuedOffer>> {
    let mut messages = Vec::new();
    let mut open: BTreeMap<u8, OpenBundle> = BTreeMap::new();
    for queued in offers {
        if queued.form == OfferForm::Single {
            messages.push(vec![queued]);
            continue;
        }
        let documents = queued.offer.documents.len();
        let bytes = queued.offer.bytes();
        let bundle = open.entry(queued.route).or_default();
        let fits = bundle.documents + documents <= BATCH_DOCUMENTS_MAX && bundle.bytes + bytes <= MESSAGE_BYTES_MAX;
        if !fits && !bundle.members.is_empty() {
            messages.push(std::mem::take(bundle).members);
        }
        bundle.documents += documents;
        bundle.bytes += bytes;
        bundle.members.push(queued);
    }
    messages.extend(open.into_values().map(|bundle| bundle.members));
    messages
}

async fn gather_offers(cluster: Cluster, gateway: String, mut waiting: mpsc::Receiver<QueuedOffer>) {
    let mut offers = Vec::new();
    let mut last_count = 0;
    while waiting.recv_many(&mut offers, WAITING_OFFERS_MAX).await > 0 {
        // A lone store that catches up does not wait for others.
        if last_count.max(offers.len()) > 1 {
            gather_burst(&mut waiting, &mut offers).await;
        }
        last_count = offers.len();
        // A session has one offer at a time, which limits these tasks.
        for members in into_messages(std::mem::take(&mut offers)) {
            tokio::spawn(send_message(cluster.clone(), gateway.clone(), members));
        }
        tokio::time::sleep(GATHERING_STEP).await;
    }
}

async fn gather_burst(waiting: &mut mpsc::Receiver<QueuedOffer>, offers: &mut Vec<QueuedOffer>) {
    for _ in 0..GATHERING_STEPS_MAX {
        tokio::time::sleep(GATHERING_STEP).await;
        if waiting.is_empty() {
            return;
        }
        waiting.recv_many(offers, WAITING_OFFERS_MAX).await;
    }
}

async fn send_message(cluster: Cluster, gateway: String, members: Vec<QueuedOffer>) {
    let QueuedOffer { form, route, .. } = members[0];
    let (offers, senders): (Vec<_>, Vec<_>) = members.into_iter().map(|queued| (queued.offer, queued.stored)).unzip();
    let stored = store_message(&cluster, route, OfferMessage { gateway, form, offers }).await;
    for sender in senders {
        sender.send(stored.as_ref().copied().map_err(|error| ClusterError::Stream(error.to_string()))).ok();
    }
}

async fn store_message(cluster: &Cluster, route: u8, message: OfferMessage) -> anyhow::Result<()> {
    let headers = message.headers();
    let payload = message.into_payload()?;
    cluster.jetstream().publish_with_headers(partition_subject(route), headers, payload.into()).await?.await?;
    Ok(())
}
