//! Servers keep each other's trails: the head office those of all stores, and a few stores that of the head office.
//!
//! The keeper says which batch is its newest. If the owner does not know that one, it was restored, and wants
//! everything after the last one that it does know. Otherwise it gives what is newer. Any message may be repeated.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::ensure;
use db::database::Database;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{KEEP_TRAIL, OFFER_TRAIL, Question, RequestHandler, put};
use messages::codec::{from_body, to_body};
use program::feature::NodeContext;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};

use crate::batches::{BATCHES_MAX, BatchStore, OwnTrail, TrailBatch};
use crate::machine::HEAD_OFFICE;

/// So many stores keep the head office's trail: the first by their codes, of those that are in contact.
const KEEPERS: usize = 3;
/// A store calls at least this often.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);
/// The head office holds a keeper's call for this long while it has nothing new.
const HOLD: Duration = Duration::from_secs(5);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);
const RETRY: Duration = Duration::from_secs(1);
const KEY_ID_BYTES_MAX: usize = 64;

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct FromOwner {
    key_id: String,
    /// It has lost the batches after this one.
    wants_after: Option<i64>,
    batches: Vec<TrailBatch>,
    /// The store need not call again soon: others keep the trail.
    has_other_keepers: bool,
}

impl FromOwner {
    fn is_idle(&self) -> bool {
        self.wants_after.is_none() && self.batches.is_empty()
    }
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct FromKeeper {
    key_id: String,
    newest: i64,
    batches: Vec<TrailBatch>,
}

async fn answer_as_owner(trail: &OwnTrail, keeper: FromKeeper, has_other_keepers: bool) -> anyhow::Result<FromOwner> {
    let head = trail.head().await?;
    let mut answer = FromOwner { key_id: head.key_id.clone(), ..FromOwner::default() };
    if keeper.key_id != head.key_id {
        return Ok(answer);
    }
    if !keeper.batches.is_empty() {
        trail.take_back(&head, keeper.batches).await?;
    }
    let known = head.batch_store().newest(&trail.database.reader, keeper.newest).await?.max(head.pruned_to);
    if known < keeper.newest {
        answer.wants_after = Some(known);
    } else if has_other_keepers {
        answer.has_other_keepers = true;
    } else {
        answer.batches = head.batch_store().after(&trail.database.reader, keeper.newest).await?;
    }
    Ok(answer)
}

async fn answer_as_keeper(database: &Database, name: &str, owner: FromOwner) -> anyhow::Result<FromKeeper> {
    ensure!(owner.key_id.len() <= KEY_ID_BYTES_MAX && owner.batches.len() <= BATCHES_MAX, "this is no part of a trail");
    let batch_store = BatchStore { owner: name, key_id: &owner.key_id };
    if !owner.batches.is_empty() {
        let transaction = database.begin().await?;
        for batch in owner.batches {
            batch_store.put(&transaction, batch).await?;
        }
        transaction.commit().await?;
    }
    let batches = match owner.wants_after {
        Some(number) => batch_store.after(&database.reader, number).await?,
        None => Vec::new(),
    };
    Ok(FromKeeper { newest: batch_store.newest(&database.reader, i64::MAX).await?, key_id: owner.key_id, batches })
}

pub(crate) fn register_at_store(context: &mut NodeContext, trail: OwnTrail, upstream: ActorRef<Question>) {
    let database = trail.database.clone();
    let line = upstream.clone();
    context
        .tree
        .child(PeriodicTask::spec("backups/offer", Duration::ZERO, RETRY, async move || offer(&trail, &line).await));
    context.tree.child(PeriodicTask::spec("backups/keep", Duration::ZERO, RETRY, async move || {
        keep(&database, &upstream).await
    }));
}

/// `None` if the head office is away, or is of a release that keeps no trails.
async fn ask<T: DeserializeOwned>(upstream: &ActorRef<Question>, type_id: u32, message: &impl Serialize) -> Option<T> {
    match put(upstream, type_id, to_body(message), ANSWER_TIMEOUT).await {
        Ok(answer) => from_body(&answer).ok(),
        Err(error) if error.is_unreachable() => None,
        Err(error) => {
            tracing::debug!(%error, "the head office does not exchange trails");
            sleep(HOLD).await;
            None
        }
    }
}

/// Goes on until the line fails. Each round begins with no batches, because the head office may have lost some.
async fn offer(trail: &OwnTrail, upstream: &ActorRef<Question>) -> anyhow::Result<()> {
    let mut sealed = trail.sealed.listen();
    let mut message = answer_as_owner(trail, FromKeeper::default(), false).await?;
    while let Some(keeper) = ask(upstream, OFFER_TRAIL, &message).await {
        message = answer_as_owner(trail, keeper, false).await?;
        if message.is_idle() {
            timeout(IDLE_INTERVAL, sealed.notified()).await.ok();
        }
    }
    Ok(())
}

/// Goes on until the line fails.
async fn keep(database: &Database, upstream: &ActorRef<Question>) -> anyhow::Result<()> {
    let mut message = FromKeeper::default();
    while let Some(owner) = ask::<FromOwner>(upstream, KEEP_TRAIL, &message).await {
        if owner.has_other_keepers {
            sleep(IDLE_INTERVAL).await;
        }
        message = answer_as_keeper(database, HEAD_OFFICE, owner).await?;
    }
    Ok(())
}

pub(crate) fn register_at_office(context: &mut NodeContext, trail: OwnTrail) {
    context.answer = Arc::new(StoreCalls { trail, keepers: Arc::default(), next: context.answer.clone() });
}

#[derive(Clone)]
struct StoreCalls {
    trail: OwnTrail,
    /// When each has last called.
    keepers: Arc<Mutex<BTreeMap<String, Instant>>>,
    next: Arc<dyn RequestHandler>,
}

impl StoreCalls {
    fn is_keeper(&self, store: &str) -> bool {
        let mut keepers = self.keepers.lock().unwrap_or_else(PoisonError::into_inner);
        keepers.retain(|_, called| called.elapsed() < IDLE_INTERVAL);
        keepers.insert(store.to_owned(), Instant::now());
        if keepers.len() > KEEPERS {
            keepers.pop_last();
        }
        keepers.contains_key(store)
    }

    async fn respond(self, store: Peer, type_id: u32, body: Vec<u8>) -> anyhow::Result<Vec<u8>> {
        ensure!(store.role == PeerRole::Store, "only a store exchanges trails");
        if type_id == OFFER_TRAIL {
            return Ok(to_body(&answer_as_keeper(&self.trail.database, &store.name, from_body(&body)?).await?));
        }
        let keeper: FromKeeper = from_body(&body)?;
        let known_key_id = keeper.key_id.clone();
        let mut sealed = self.trail.sealed.listen();
        let answer = answer_as_owner(&self.trail, keeper, !self.is_keeper(&store.name)).await?;
        if answer.is_idle() && !answer.has_other_keepers && answer.key_id == known_key_id {
            timeout(HOLD, sealed.notified()).await.ok();
        }
        Ok(to_body(&answer))
    }
}

impl RequestHandler for StoreCalls {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if ![OFFER_TRAIL, KEEP_TRAIL].contains(&type_id) {
            return self.next.handle(from, type_id, body);
        }
        // The link's session does not poll this while it waits for the database itself.
        let answering = tokio::spawn(self.clone().respond(from.clone(), type_id, body));
        Box::pin(async move { answering.await.map_err(|error| error.to_string())?.map_err(|error| error.to_string()) })
    }
}
