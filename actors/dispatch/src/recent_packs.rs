//! Keeps the decoded documents of the packs that this process has just queued, because it usually sends them within a
//! second. A pack that is not here is read from its row.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use link::incoming::IncomingDocument;
use tokio::time::{Duration, Instant};

/// This counts the bodies, of about 5,000 receipts. Decoded, they take several times as much.
const BODY_BYTES_MAX: usize = 12 << 20;
const PACKS_MAX: usize = 500;
/// An older pack was rolled back, went to another process, or waits for its receiver.
const KEPT_FOR: Duration = Duration::from_secs(5);

struct RecentPack {
    id: String,
    queued_at: Instant,
    body_bytes: usize,
    documents: Vec<IncomingDocument>,
}

/// The oldest pack is first.
#[derive(Default)]
pub(crate) struct RecentPacks(Mutex<VecDeque<RecentPack>>);

impl RecentPacks {
    fn lock(&self) -> MutexGuard<'_, VecDeque<RecentPack>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn add(&self, id: &str, documents: Vec<IncomingDocument>) {
        let body_bytes = documents.iter().map(|document| document.body.len()).sum();
        let mut packs = self.lock();
        let kept_bytes: usize = packs.iter().map(|pack| pack.body_bytes).sum();
        if packs.len() < PACKS_MAX && kept_bytes + body_bytes <= BODY_BYTES_MAX {
            packs.push_back(RecentPack { id: id.to_owned(), queued_at: Instant::now(), body_bytes, documents });
        }
    }

    /// Returns a document for each event of the pack, or none at all.
    pub(crate) fn take(&self, id: &str) -> Vec<IncomingDocument> {
        let mut packs = self.lock();
        let position = packs.iter().position(|pack| pack.id == id);
        position.and_then(|position| packs.remove(position)).map(|pack| pack.documents).unwrap_or_default()
    }

    pub(crate) fn forget_old(&self) {
        self.lock().retain(|pack| pack.queued_at.elapsed() < KEPT_FOR);
    }
}
