//! Keeps each venue's mirror in memory, and follows what other processes have stored.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use runtime::clock::Clock;
use tickets::shop::mirror::VenueMirror;
use tickets::shop::refusal::ShopRefusal;
use tokio::sync::Mutex;

use crate::{ShopError, TicketShop, rows};

/// A process looks this often for what the others have stored.
const REFRESH_INTERVAL: Duration = Duration::from_millis(200);
/// A venue that has not reported for this long is taken to be away.
const SILENCE_MS_MAX: i64 = 12_000;

#[derive(Default)]
struct CachedMirror {
    mirror: Arc<VenueMirror>,
    read_at: Option<Instant>,
}

/// It has an entry only for stores that have a shop.
#[derive(Clone, Default)]
pub(crate) struct MirrorCache(Arc<Mutex<BTreeMap<String, Arc<Mutex<CachedMirror>>>>>);

impl MirrorCache {
    async fn of(&self, store: &str) -> Option<Arc<Mutex<CachedMirror>>> {
        self.0.lock().await.get(store).cloned()
    }

    pub(crate) async fn expire(&self, store: &str) {
        if let Some(cached) = self.of(store).await {
            cached.lock().await.read_at = None;
        }
    }
}

impl TicketShop {
    /// It refuses with [`ShopRefusal::Closed`] until the venue has reported to its shop for the first time.
    pub(crate) async fn mirror(&self, store: &str) -> Result<Arc<VenueMirror>, ShopError> {
        let entry = self.mirrors.of(store).await.unwrap_or_default();
        let mut cached = entry.lock().await;
        if cached.read_at.is_some_and(|at| at.elapsed() < REFRESH_INTERVAL) {
            return Ok(cached.mirror.clone());
        }

        let state = rows::state(&self.database.reader, store).await?.ok_or(ShopRefusal::Closed)?;
        let mut mirror = VenueMirror::clone(&cached.mirror);
        if state.mirror_version != mirror.version {
            for part in rows::mirror_parts(&self.database.reader, store, mirror.version).await? {
                mirror.take(part);
            }
        }
        mirror.version = state.mirror_version;
        mirror.is_reachable = Clock::system().now_ms() - state.seen_ms < SILENCE_MS_MAX && !state.is_restoring();
        mirror.allotted = state.free_allotment();
        mirror.backlog = state.backlog;

        *cached = CachedMirror { mirror: Arc::new(mirror), read_at: Some(Instant::now()) };
        self.mirrors.0.lock().await.insert(store.to_owned(), entry.clone());
        Ok(cached.mirror.clone())
    }
}
