//! Writes the end of the outbox to the note beside the database, by which a restore is detected.

use std::sync::Arc;

use db::database::Database;
use tokio::sync::Mutex;

use crate::chain::ChainPosition;
use crate::identity::{self, NotePlace, OutboxNote};
use crate::outbox::{self, OutboxPage};

/// The note never moves back, and always covers what has been sent.
#[derive(Clone, Default)]
pub(super) struct NoteWriter {
    pub(super) place: Option<Arc<dyn NotePlace>>,
    written: Arc<Mutex<Option<OutboxNote>>>,
}

impl NoteWriter {
    pub(super) fn read(&self) -> Option<OutboxNote> {
        let text = self.place.as_ref()?.read()?;
        OutboxNote::from_text(&text)
    }

    /// Call this before sending `page`. Unless the page reaches the end of the outbox, the end is queried, so that one
    /// write covers the whole backlog.
    pub(super) async fn cover(&self, database: &Database, page: &OutboxPage) {
        let Some(last) = page.documents.last().map(|document| document.place) else { return };
        let is_covered = self.written.lock().await.is_some_and(|note| note.last.sequence >= last.sequence);
        if !is_covered {
            self.save(database, page.is_all.then_some(last)).await;
        }
    }

    /// Drop the cached note, because the database has a new incarnation.
    pub(super) async fn forget(&self) {
        *self.written.lock().await = None;
    }

    /// Write the current position of `database` to the note. `end` is the end of the outbox if it was just read, which
    /// saves a query.
    pub(super) async fn save(&self, database: &Database, end: Option<ChainPosition>) {
        if let Err(error) = self.try_save(database, end).await {
            tracing::warn!(%error, "cannot write the database's position to node.state");
        }
    }

    async fn try_save(
        &self,
        database: &Database,
        end: Option<ChainPosition>,
    ) -> Result<(), Box<dyn std::error::Error>> {
        let Some(place) = &self.place else { return Ok(()) };
        let mut written = self.written.lock().await;
        let note = match (*written, end) {
            // Another task noted a later end meanwhile.
            (Some(note), Some(last)) if note.last.sequence >= last.sequence => return Ok(()),
            // The cached incarnation is still valid: a new incarnation clears the cache.
            (Some(note), Some(last)) => OutboxNote { last, ..note },
            _ => {
                let identity = identity::identity(database).await?;
                let last = outbox::heads(&database.reader).await?.last;
                if !identity.compared {
                    // The old note stays until the database has recovered what it lost.
                    return Ok(());
                }
                OutboxNote { incarnation: identity.incarnation, last }
            }
        };
        if *written != Some(note) {
            place.write(note.to_text()).await?;
            *written = Some(note);
        }
        Ok(())
    }
}
