//! Feeds the publisher the blocks of an import or of its undoing, so that it stays free between them (DS-3).

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use imports::{FilePhase, ImportReport};
use runtime::reference::SendError;
use tokio::sync::watch;

use super::ITEMS;
use super::blocks::{BlockOutcome, BlockPlace, BlockPreparer, EditBlock, WriteBlock};
use crate::import::history::{BlockId, UndoShelf};
use crate::import::in_background;
use crate::import::plan::{self, ImportPlan, PlannedEdit};
use crate::import::records::RecordImporter;
use crate::items_in_use;
use crate::requests::PublishError;

/// How long a block may wait for the publisher and the database.
const BLOCK_DEADLINE: Duration = Duration::from_secs(120);
/// Retry delay when the publisher's mailbox is full.
const BLOCK_RETRY: Duration = Duration::from_millis(50);

pub(crate) struct BlockFeeder<'a> {
    pub(crate) catalogue: &'a RecordImporter,
    pub(crate) shelf: UndoShelf,
    pub(crate) author: &'a str,
    pub(crate) progress: &'a watch::Sender<ImportReport>,
}

impl BlockFeeder<'_> {
    pub(crate) async fn apply(&self, plan: ImportPlan, report: &mut ImportReport) -> Result<(), PublishError> {
        report.phase = FilePhase::Applying;
        self.progress.send_replace(report.clone());
        let now = self.catalogue.ports.clock.now();

        // The next block is prepared while this one is written.
        let prepare = |mut preparer: BlockPreparer| in_background(move || Ok((preparer.next_block()?, preparer)));
        let first = BlockPlace { id: self.shelf.first_block(&report.id, &report.name), rows_before: 0 };
        let mut next = prepare(BlockPreparer { plan, next: first, author: self.author.to_owned(), now });
        while let (Some(block), preparer) = next.await? {
            next = prepare(preparer);
            self.write(block, report).await?;
        }
        Ok(())
    }

    /// Takes back the import that ends with the block `id`.
    pub(crate) async fn undo(&self, mut id: BlockId, report: &mut ImportReport) -> Result<(), PublishError> {
        let in_use = self.items_in_use(&id).await?;
        while let Some(packed) = id.load(&self.catalogue.ports.database.reader).await? {
            let reversed = |edit: PlannedEdit| PlannedEdit { before: edit.after, after: edit.before, ..edit };
            let mut edits = Vec::from_iter(plan::unpack(&packed)?.into_iter().map(reversed));
            let is_needed =
                |edit: &mut PlannedEdit| !edit.is_schedule && edit.after.is_none() && in_use.contains(&edit.key);
            for kept in edits.extract_if(.., is_needed) {
                report.warn("in-use", "", kept.key);
            }
            let place = BlockPlace { id: id.clone(), rows_before: report.changed };
            self.write(EditBlock::of_undo(place, edits, self.author), report).await?;
            id.number -= 1;
        }
        Ok(())
    }

    async fn items_in_use(&self, id: &BlockId) -> Result<HashSet<String>, PublishError> {
        let ports = &self.catalogue.ports;
        let Some(read) = ports.items_in_use.filter(|_| id.dataset == ITEMS) else { return Ok(HashSet::new()) };
        let since = items_in_use::first_day(&id.import, ports.clock.now().date_naive());
        Ok(read(ports.database.reader.clone(), since).await?)
    }

    async fn write(&self, block: EditBlock, report: &mut ImportReport) -> Result<(), PublishError> {
        let publisher = self.catalogue.publisher.reference::<WriteBlock>();
        let message = WriteBlock(Arc::new(block));
        let deadline = tokio::time::Instant::now() + BLOCK_DEADLINE;
        let BlockOutcome { published, conflicts } = loop {
            match publisher.ask_within(BLOCK_DEADLINE, message.clone()).await {
                Err(SendError::Full) if tokio::time::Instant::now() < deadline => tokio::time::sleep(BLOCK_RETRY).await,
                answer => break answer.map_err(super::not_stored)??,
            }
        };

        for key in &conflicts {
            report.warn("kept", "", key);
        }
        report.changed += published.changed;
        self.progress.send_modify(|current| current.changed = report.changed);
        Ok(())
    }
}
