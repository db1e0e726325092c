//! Group commit: batches that arrive while a transaction runs share the next one.
//!
//! A store usually sends one receipt at a time, and a transaction of its own would cost many times what its rows do.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use db::Executor;
use db::database::Database;
use db::partitions::PartitionShare;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use sea_orm::{DbBackend, DbErr};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::DocumentIntake;
use crate::apply::{Apply, Peer};
use crate::chain::ChainPosition;
use crate::document::{BATCH_DOCUMENTS_MAX, NumberedDocument};
use crate::inbox::group::{PeerBatch, release_group, take_group};
use crate::inbox::{CommittedBatch, TakeError};

/// Further batches wait in their sessions.
const WAITING_BATCHES_MAX: usize = 512;
/// A group is full with this many bytes of bodies, or with the documents of a full batch.
const GROUP_BYTES_MAX: usize = 4 << 20;
/// This many groups are committed at once, each on one connection.
pub const POSTGRES_GROUPS_MAX: usize = 4;
/// One group is decoded while the other has the only writer.
const SQLITE_GROUPS_MAX: usize = 2;
/// A group waits this long for each further peer that the last one had. A lone store never waits.
const GATHERING_PER_PEER: Duration = Duration::from_millis(10);
/// No group gathers for longer, even if the one before it is held up by a lock.
const GATHERING_MAX: Duration = Duration::from_millis(500);
/// A group of this many peers gains little from more. It stops waiting once it is as large as the last one, because
/// there may be no further peers: each of several processes has only a part of the chain.
const LARGE_GROUP_PEERS: usize = 256;

/// Commits the batches of many peers together. A batch that is refused fails alone. It is cheap to clone.
#[derive(Clone)]
pub struct GroupIntake {
    queue: mpsc::Sender<WaitingBatch>,
}

struct WaitingBatch {
    batch: Arc<PeerBatch>,
    answer: oneshot::Sender<Result<CommittedBatch, TakeError>>,
}

impl GroupIntake {
    /// Starts a task that ends with the last clone. The batch of a store outside `share` is [`TakeError::Fenced`].
    pub fn start(database: Database, apply: Arc<dyn Apply>, share: watch::Receiver<PartitionShare>) -> GroupIntake {
        let (queue, waiting) = mpsc::channel(WAITING_BATCHES_MAX);
        tokio::spawn(GroupWriter { database, apply, share }.gather_groups(waiting));
        GroupIntake { queue }
    }
}

impl DocumentIntake for GroupIntake {
    fn take<'a>(
        &'a self,
        peer: &'a Peer,
        before: ChainPosition,
        batch: &'a [NumberedDocument],
    ) -> BoxFuture<'a, Result<CommittedBatch, TakeError>> {
        Box::pin(async move {
            if batch.is_empty() {
                return Ok(CommittedBatch { place: before, ..CommittedBatch::default() });
            }
            let stopped = || TakeError::Nobody("this process is stopping".to_owned());
            let room = self.queue.reserve().await.map_err(|_| stopped())?;
            let (answer, answered) = oneshot::channel();
            room.send(WaitingBatch { batch: PeerBatch::new(peer, before, batch)?, answer });
            answered.await.map_err(|_| stopped())?
        })
    }
}

#[derive(Default)]
struct OpenGroup {
    members: Vec<WaitingBatch>,
    documents: usize,
    bytes: usize,
}

impl OpenGroup {
    fn add(&mut self, waiting: WaitingBatch) {
        self.documents += waiting.batch.documents.len();
        self.bytes += waiting.batch.documents.iter().map(|document| document.body.len()).sum::<usize>();
        self.members.push(waiting);
    }

    fn is_full(&self) -> bool {
        self.documents >= BATCH_DOCUMENTS_MAX || self.bytes >= GROUP_BYTES_MAX
    }
}

#[derive(Clone)]
struct GroupWriter {
    database: Database,
    apply: Arc<dyn Apply>,
    share: watch::Receiver<PartitionShare>,
}

impl GroupWriter {
    async fn gather_groups(self, mut waiting: mpsc::Receiver<WaitingBatch>) {
        let is_postgres = self.database.writer.backend() == DbBackend::Postgres;
        let running_max = if is_postgres { POSTGRES_GROUPS_MAX } else { SQLITE_GROUPS_MAX };
        let mut running = JoinSet::new();
        let mut earliest = Instant::now();
        let mut gathering = Duration::ZERO;
        let mut enough_peers = LARGE_GROUP_PEERS;
        while let Some(first) = waiting.recv().await {
            // After a slow commit the time has run out, but most of its peers have yet to send their next batch.
            earliest = earliest.max(Instant::now() + gathering / 2);
            let latest = Instant::now() + GATHERING_MAX;
            let mut group = OpenGroup::default();
            group.add(first);
            if running.len() == running_max {
                running.join_next().await;
            }
            while !group.is_full() {
                if running.is_empty() && waiting.is_empty() && group.members.len() >= enough_peers {
                    break;
                }
                let due = if running.is_empty() { earliest } else { latest };
                tokio::select! {
                    biased;
                    Some(next) = waiting.recv() => group.add(next),
                    Some(_) = running.join_next() => {}
                    () = tokio::time::sleep_until(due) => break,
                }
            }

            enough_peers = LARGE_GROUP_PEERS.max(group.members.len());
            let further_peers = group.members.len() as u32 - 1;
            gathering = GATHERING_MAX.min(GATHERING_PER_PEER * further_peers);
            earliest = Instant::now() + gathering;
            running.spawn(self.clone().commit(group.members));
        }
    }

    /// A group that fails is halved until the batch at fault stands alone.
    async fn commit(self, group: Vec<WaitingBatch>) {
        self.apply.ready().await;
        let mut parts = vec![group];
        while let Some(mut part) = parts.pop() {
            // The peer of a session that has ended sends its batch again.
            part.retain(|waiting| !waiting.answer.is_closed());
            if part.is_empty() {
                continue;
            }
            match self.try_commit(&part).await {
                Ok(results) => {
                    let mut batches = Vec::with_capacity(part.len());
                    for (waiting, committed) in part.into_iter().zip(results) {
                        waiting.answer.send(Ok(committed)).ok();
                        batches.push(waiting.batch);
                    }
                    release_group(batches);
                }
                Err(TakeError::Database(error @ (DbErr::ConnectionAcquire(_) | DbErr::Conn(_)))) => {
                    for waiting in part.into_iter().chain(parts.drain(..).flatten()) {
                        waiting.answer.send(Err(error.clone().into())).ok();
                    }
                }
                Err(error) if part.len() == 1 => {
                    part.remove(0).answer.send(Err(error)).ok();
                }
                Err(_) => {
                    let later_half = part.split_off(part.len() / 2);
                    parts.extend([later_half, part]);
                }
            }
        }
    }

    async fn try_commit(&self, part: &[WaitingBatch]) -> Result<Vec<CommittedBatch>, TakeError> {
        let share = self.share.borrow().clone();
        let batches: Vec<Arc<PeerBatch>> = part.iter().map(|waiting| waiting.batch.clone()).collect();
        // A panic rolls the transaction back. It must cost only the store whose document caused it.
        let attempt = AssertUnwindSafe(take_group(&self.database, &share, self.apply.as_ref(), batches));
        attempt.catch_unwind().await.map_err(|_| DbErr::Custom("applying the documents panicked".to_owned()))?
    }
}
