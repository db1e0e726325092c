//! Imports in chunks ("turns"): the whole file is validated first, then published chunk by chunk (DS-3).

use std::time::Duration;

use actix::Message;
use runtime::actor::{Handle, Scope};
use runtime::reference::SendError;

use super::{CataloguePublisher, Change, ITEMS};
use crate::import::ItemRows;
use crate::invalid::Invalid;
use crate::requests::{ImportItems, ImportPhase, ImportView, PublishError};

/// One turn holds the database's writer for some tens of milliseconds.
const IMPORT_TURN_ROWS: usize = 2_000;
/// How many bad rows are reported in detail; the rest are only counted.
const BAD_ROWS_KEPT_MAX: usize = 100;
/// Retry delay when the publisher's mailbox is full.
const TURN_RETRY: Duration = Duration::from_millis(50);

/// A file that is being imported.
#[derive(derive_more::Debug)]
pub(super) struct Import {
    #[debug(skip)]
    rows: ItemRows,
    skip_bad: bool,
    view: ImportView,
}

/// Go on with the import. Sender: the publisher's own task. Answer: whether there is more. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "bool")]
pub(crate) struct TakeTurn;

impl Handle<ImportItems> for CataloguePublisher {
    async fn handle(&mut self, message: ImportItems, scope: &Scope<Self>) -> Result<(), PublishError> {
        if let Some(running) = &self.import {
            return Err(PublishError::Busy(running.view.name.clone()));
        }
        let rows = ItemRows::open(&message.file, &message.name)?;
        let view = ImportView {
            name: message.name,
            phase: ImportPhase::Checking,
            bytes_total: rows.bytes_total(),
            ..ImportView::default()
        };
        tracing::info!(file = %view.name, bytes = view.bytes_total, "import started");
        self.ports.imports.send_replace(view.clone());
        self.import = Some(Import { rows, skip_bad: message.skip_bad, view });
        let me = scope.me::<TakeTurn>();
        scope.spawn(async move {
            loop {
                match me.ask(TakeTurn).await {
                    Ok(true) | Err(SendError::Deadline) => (),
                    Err(SendError::Full) => tokio::time::sleep(TURN_RETRY).await,
                    Ok(false) | Err(_) => break,
                }
            }
        });
        Ok(())
    }
}

impl Handle<TakeTurn> for CataloguePublisher {
    async fn handle(&mut self, _: TakeTurn, _: &Scope<Self>) -> bool {
        let Some(mut import) = self.import.take() else { return false };
        if let Err(failure) = self.turn(&mut import).await {
            import.view.phase = ImportPhase::Failed;
            import.view.failure = Some(failure.to_string());
        }
        self.ports.imports.send_replace(import.view.clone());
        let view = &import.view;
        if view.phase.is_running() {
            self.import = Some(import);
            return true;
        }
        tracing::info!(
            file = %view.name, phase = ?view.phase, rows = view.rows, changed = view.changed, bad_rows = view.bad_rows,
            failure = view.failure.as_deref(), "import finished"
        );
        false
    }
}

impl CataloguePublisher {
    async fn turn(&mut self, import: &mut Import) -> Result<(), PublishError> {
        let mut good = Vec::new();
        let mut at_end = false;
        for _ in 0..IMPORT_TURN_ROWS {
            let Some(row) = import.rows.next_row()? else {
                at_end = true;
                break;
            };
            import.view.rows += 1;
            match (row, import.view.phase) {
                (Ok(item), ImportPhase::Applying) => good.push(item),
                (Err(bad), ImportPhase::Checking) => import.view.refuse(bad),
                _ => (),
            }
        }
        if !good.is_empty() {
            let published = self.publish(ITEMS, Change::PutItems(good)).await?;
            import.view.changed += published.changed;
            import.view.unchanged += published.unchanged;
        }
        import.view.bytes_done = import.rows.bytes_done();
        if at_end {
            import.end_phase()?;
        }
        Ok(())
    }
}

impl ImportView {
    fn refuse(&mut self, bad: Invalid) {
        self.bad_rows += 1;
        if self.bad.len() < BAD_ROWS_KEPT_MAX {
            self.bad.push(bad);
        }
    }
}

impl Import {
    fn end_phase(&mut self) -> Result<(), PublishError> {
        if self.view.phase == ImportPhase::Applying {
            self.view.phase = ImportPhase::Done;
        } else if self.view.bad_rows > 0 && !self.skip_bad {
            self.view.phase = ImportPhase::Refused;
        } else {
            self.rows.rewind()?;
            self.view =
                ImportView { phase: ImportPhase::Applying, rows: 0, bytes_done: 0, ..std::mem::take(&mut self.view) };
        }
        Ok(())
    }
}
