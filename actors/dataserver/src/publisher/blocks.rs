//! Writes one block of an import or of its undoing, in one transaction with the record that undo needs (DS-6).

use std::collections::HashMap;
use std::sync::Arc;

use actix::Message;
use chrono::{DateTime, FixedOffset};
use db::changes;
use db::trail::{self, TrailAction};
use domain::{item, validation_error};
use link::datasets::encoded::LiveDatasetRow;
use link::datasets::{self, encoded, local};
use messages::codec::{BodyError, from_body};
use messages::v1::catalogue::{ITEMS, Item, OPERATORS, Operator};
use runtime::actor::{Handle, Scope};
use sea_orm::DatabaseTransaction;

use super::{CataloguePublisher, log};
use crate::import::history::BlockId;
use crate::import::plan::{self, MergedRow, PlannedEdit};
use crate::invalid::InvalidRecord;
use crate::items::PutItem;
use crate::requests::{PublishError, PublishSummary};
use crate::rows::{NewRow, WriteSummary};
use crate::schedule::SCHEDULES;

pub(super) enum EditDirection {
    /// The edits as the plan holds them, and the dataset version at which they need no merge.
    Apply {
        packed: Vec<u8>,
        version: u64,
    },
    Undo,
}

pub(super) struct EditBlock {
    id: BlockId,
    edits: Vec<PlannedEdit>,
    schedules: Vec<PlannedEdit>,
    direction: EditDirection,
    author: String,
}

impl EditBlock {
    pub(super) fn new(id: &BlockId, edits: Vec<PlannedEdit>, direction: EditDirection, author: &str) -> EditBlock {
        let (schedules, edits) = edits.into_iter().partition(|edit| edit.is_schedule);
        let author = if author.is_empty() { id.file.clone() } else { format!("{author} ({})", id.file) };
        EditBlock { id: id.clone(), edits, schedules, direction, author }
    }
}

/// Write a block. Sender: the publisher's own task. Answer: what changed, and the keys whose later edits were kept.
/// Repeat: no.
#[derive(Clone, derive_more::Debug, Message)]
#[debug("WriteBlock({:?})", _0.id)]
#[rtype(result = "Result<BlockOutcome, PublishError>")]
pub(super) struct WriteBlock(pub(super) Arc<EditBlock>);

pub(super) struct BlockOutcome {
    pub(super) published: PublishSummary,
    /// The keys of the rows in which a later change was kept.
    pub(super) conflicts: Vec<String>,
}

/// The item `new` with the price history that follows from `old` (DS-5).
pub(super) fn with_history(new: &[u8], old: &[u8], now: DateTime<FixedOffset>) -> Result<Vec<u8>, BodyError> {
    Ok(PutItem { item: from_body(new)?, now }.body(Some(old)))
}

impl Handle<WriteBlock> for CataloguePublisher {
    async fn handle(&mut self, block: WriteBlock, _: &Scope<Self>) -> Result<BlockOutcome, PublishError> {
        let EditBlock { id, edits, schedules, direction, author } = &*block.0;
        let transaction = self.ports.database.begin().await?;
        datasets::lock(&transaction, id.dataset).await?;
        let current = datasets::version(&transaction, id.dataset).await?;
        let mut conflicts = write_schedules(&transaction, schedules).await?;
        if !conflicts.is_empty() && !matches!(direction, EditDirection::Undo) {
            return Err(super::not_stored("scheduled prices changed meanwhile; import the file again"));
        }

        let merged;
        let edits = match direction {
            EditDirection::Apply { packed, version } if *version == current => {
                id.store(&transaction, packed).await?;
                edits
            }
            EditDirection::Apply { .. } => {
                merged = self.merge(&transaction, id.dataset, edits, &mut conflicts).await?;
                id.store(&transaction, &plan::pack(&[&merged[..], schedules].concat())?).await?;
                &merged
            }
            EditDirection::Undo => {
                merged = self.merge(&transaction, id.dataset, edits, &mut conflicts).await?;
                id.delete(&transaction).await?;
                &merged
            }
        };

        let written = write_edits(&transaction, id.dataset, edits).await?;
        if id.dataset == OPERATORS {
            require_unique_cards(&transaction).await?;
        } else if edits.iter().any(|edit| edit.before.is_some()) {
            // The trail lists only the first changes of a block, so people need the name of the file.
            trail::write(&transaction, &TrailAction::new(id.dataset, "imported", &id.file).by(author)).await?;
        }
        let now_ms = self.ports.clock.now_ms();
        changes::write(&transaction, author, now_ms, log::of_import(id.dataset, &id.file, edits)).await?;
        transaction.commit().await?;

        Ok(BlockOutcome { published: self.committed(id.dataset, written), conflicts })
    }
}

async fn write_edits(
    transaction: &DatabaseTransaction,
    dataset: &'static str,
    edits: &[PlannedEdit],
) -> Result<WriteSummary, PublishError> {
    let put = edits.iter().filter_map(|edit| Some((edit.key.clone(), edit.after.as_ref()?.to_vec())));
    datasets::put(transaction, dataset, put.collect()).await?;
    let added = edits.iter().filter(|edit| edit.before.is_none()).count() as u64;

    let removed_keys: Vec<String> =
        edits.iter().filter(|edit| edit.after.is_none()).map(|edit| edit.key.clone()).collect();
    let removed = removed_keys.len() as u64;
    let version = datasets::remove(transaction, dataset, removed_keys).await?;

    let published = PublishSummary { version, changed: edits.len() as u64, unchanged: 0 };
    Ok(WriteSummary { published, added, removed })
}

impl CataloguePublisher {
    /// Returns what is left of `edits` on the rows as they are now.
    async fn merge(
        &self,
        transaction: &DatabaseTransaction,
        dataset: &str,
        edits: &[PlannedEdit],
        conflicts: &mut Vec<String>,
    ) -> Result<Vec<PlannedEdit>, PublishError> {
        let mut stored = encoded::bodies(transaction, dataset, edits.iter().map(|edit| edit.key.as_str())).await?;
        let mut merged = Vec::new();
        let now = self.ports.clock.now();
        for edit in edits {
            let before = stored.remove(&edit.key);
            let MergedRow { body: mut after, has_conflict } = if dataset == ITEMS {
                let comparable = |item| Item { past_prices: Vec::new(), ..item };
                edit.merge(before.as_deref(), comparable, |item| item::check(item).is_ok())?
            } else {
                edit.merge::<Operator>(before.as_deref(), |operator| operator, |_| true)?
            };
            if let (ITEMS, Some(new), Some(old)) = (dataset, &mut after, &before) {
                *new = with_history(new, old, now)?;
            }
            if has_conflict {
                conflicts.push(edit.key.clone());
            }
            if after != before {
                let before = before.map(Into::into);
                let after = after.map(Into::into);
                merged.push(PlannedEdit { key: edit.key.clone(), before, after, is_schedule: false });
            }
        }
        Ok(merged)
    }
}

/// Returns the codes whose schedules have changed since the edits were made. Those are left alone.
async fn write_schedules(
    transaction: &DatabaseTransaction,
    edits: &[PlannedEdit],
) -> Result<Vec<String>, PublishError> {
    let stored = encoded::bodies(transaction, SCHEDULES, edits.iter().map(|edit| edit.key.as_str())).await?;
    let mut put = Vec::new();
    let mut removed_keys = Vec::new();
    let mut conflicts = Vec::new();
    for PlannedEdit { key, before, after, .. } in edits.iter().cloned() {
        match after {
            _ if stored.get(&key).map(Vec::as_slice) != before.as_deref() => conflicts.push(key),
            Some(body) => put.push((key, body.into())),
            None => removed_keys.push(key),
        }
    }
    datasets::put(transaction, SCHEDULES, put).await?;
    local::delete_rows(transaction, SCHEDULES, removed_keys).await?;
    Ok(conflicts)
}

/// A card may have gone to somebody else since the preview or the import.
async fn require_unique_cards(transaction: &DatabaseTransaction) -> Result<(), PublishError> {
    let mut holders = HashMap::new();
    for LiveDatasetRow { body, .. } in encoded::all(transaction, OPERATORS).await? {
        let Operator { number, card_hash, .. } = from_body(&body)?;
        if let Some(holder) = card_hash.and_then(|card| holders.insert(card, number.clone())) {
            return Err(
                InvalidRecord::Operator(number, validation_error!("card", "bad-card-taken", other = holder)).into()
            );
        }
    }
    Ok(())
}
