//! Servers keep each other's trails: the head office those of all stores, and a few stores that of the head office.
//!
//! The keeper says which batch is its newest. If the owner does not know that one, it was restored, and wants
//! everything after the last one that it does know. Otherwise it gives what is newer. Any message may be repeated.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::ensure;
use db::database::Database;
use link::apply::Peer;
use link::requests::{self, LinkRequest, Question, RequestError, RequestRefusal, Responder, require_store};
use program::feature::NodeContext;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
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

/// A store gives the head office its trail to keep, or asks for it back.
enum OfferTrailRpc {}

impl LinkRequest for OfferTrailRpc {
    const ID: u32 = 25;
    type Params = FromOwner;
    type Response = FromKeeper;
}

/// A store asks for the head office's trail to keep, or gives it back.
enum KeepTrailRpc {}

impl LinkRequest for KeepTrailRpc {
    const ID: u32 = 26;
    type Params = FromKeeper;
    type Response = FromOwner;
}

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
    let offer_upstream = upstream.clone();
    context.tree.child(PeriodicTask::spec("backups/offer", Duration::ZERO, RETRY, async move || {
        offer(&trail, &offer_upstream).await
    }));
    context.tree.child(PeriodicTask::spec("backups/keep", Duration::ZERO, RETRY, async move || {
        keep(&database, &upstream).await
    }));
}

/// `None` if the head office is away, or is of a release that keeps no trails.
async fn ask<R: LinkRequest>(upstream: &ActorRef<Question>, message: &R::Params) -> Option<R::Response> {
    match requests::ask::<R>(upstream, message, ANSWER_TIMEOUT).await {
        Ok(answer) => Some(answer),
        Err(RequestError::Undecodable(_)) => None,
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
    while let Some(keeper) = ask::<OfferTrailRpc>(upstream, &message).await {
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
    while let Some(owner) = ask::<KeepTrailRpc>(upstream, &message).await {
        if owner.has_other_keepers {
            sleep(IDLE_INTERVAL).await;
        }
        message = answer_as_keeper(database, HEAD_OFFICE, owner).await?;
    }
    Ok(())
}

pub(crate) fn register_at_office(context: &mut NodeContext, trail: OwnTrail) {
    let calls = StoreCalls { trail, keepers: Arc::default() };
    context.requests.route_spawned::<OfferTrailRpc>(calls.clone());
    context.requests.route_spawned::<KeepTrailRpc>(calls);
}

#[derive(Clone)]
struct StoreCalls {
    trail: OwnTrail,
    /// When each has last called.
    keepers: Arc<Mutex<BTreeMap<String, Instant>>>,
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
}

impl Responder<OfferTrailRpc> for StoreCalls {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store exchanges trails")
    }

    async fn respond(&self, from: &Peer, owner: FromOwner) -> Result<FromKeeper, RequestRefusal> {
        answer_as_keeper(&self.trail.database, &from.name, owner).await.map_err(RequestRefusal::other)
    }
}

impl Responder<KeepTrailRpc> for StoreCalls {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store exchanges trails")
    }

    async fn respond(&self, from: &Peer, keeper: FromKeeper) -> Result<FromOwner, RequestRefusal> {
        let known_key_id = keeper.key_id.clone();
        let mut sealed = self.trail.sealed.listen();
        let answer =
            answer_as_owner(&self.trail, keeper, !self.is_keeper(&from.name)).await.map_err(RequestRefusal::other)?;
        if answer.is_idle() && !answer.has_other_keepers && answer.key_id == known_key_id {
            timeout(HOLD, sealed.notified()).await.ok();
        }
        Ok(answer)
    }
}
