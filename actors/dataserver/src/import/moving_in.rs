//! What moving in from another till does to the items. All of it is kept for one undo, whatever is imported meanwhile.

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;

use domain::item::{self, Item};
use imports::{FileOptions, FlowError, ImportReport, SentFile};
use link::datasets::{self, encoded};
use messages::codec::to_body;
use messages::v1::catalogue::ITEMS;
use program::items::ItemOrigin;
use sea_orm::DbErr;
use tokio::sync::watch;

pub use super::gaps::{MINOR, PRICE_UNIT};
use super::headings::ITEM_FILE;
use super::history::UndoShelf;
use super::plan::{ImportPlan, PlannedEdit};
use super::records::RecordImporter;
use super::{BLOCK_ROWS, gaps};
use crate::invalid::InvalidRecord;
use crate::publisher::imports::BlockFeeder;
use crate::requests::{ImportSubject, PublishError};

/// The catalogue, as one person's move sees it.
pub struct MovingItems<'a> {
    catalogue: &'a RecordImporter,
    who: &'a str,
    scratch: &'a Path,
    progress: watch::Sender<ImportReport>,
}

/// A row of a file, and the item as that row leaves it.
pub struct RowItem {
    pub line: u64,
    pub item: Item,
    pub id: Option<RowId>,
}

pub struct RowId {
    /// It names the other till and that till's own key of the row.
    pub id: String,
    /// It has no code yet.
    pub origin: ItemOrigin,
}

/// A check learns from it which rows have come before, and puts what it finds into it.
#[derive(Default)]
pub(crate) struct MovingRows {
    pub(super) origins: Arc<HashMap<String, ItemOrigin>>,
    pub(super) row_ids: RefCell<HashMap<u64, RowId>>,
    pub(super) items: RefCell<Vec<RowItem>>,
}

pub struct ReadItems {
    pub report: ImportReport,
    pub rows: Vec<RowItem>,
}

impl<'a> MovingItems<'a> {
    pub fn new(catalogue: &'a RecordImporter, who: &'a str, scratch: &'a Path) -> MovingItems<'a> {
        MovingItems { catalogue, who, scratch, progress: watch::Sender::new(ImportReport::new(&ITEM_FILE)) }
    }

    fn feeder(&self) -> BlockFeeder<'_> {
        BlockFeeder {
            catalogue: self.catalogue,
            shelf: UndoShelf::MovingIn,
            author: self.who,
            progress: &self.progress,
        }
    }

    /// Checks a file, and saves its items unless the options ask for a preview or something stands against that.
    /// `origins` has the items that earlier files have brought, by [`RowId::id`].
    pub async fn import(
        &self,
        name: &str,
        file: SentFile,
        options: FileOptions,
        origins: Arc<HashMap<String, ItemOrigin>>,
    ) -> Result<ReadItems, FlowError> {
        let mut flow = self.catalogue.flow(ImportSubject::Items, self.scratch, self.feeder());
        flow.importer.moving = Some(MovingRows { origins, ..MovingRows::default() });
        let mut report = flow.new_report(name, options)?;
        match flow.check(file, &mut report).await? {
            Some(plan) if !report.options.preview => drop(flow.save(plan, &mut report).await?),
            _ => ask_about_gaps(&mut report),
        }
        Ok(ReadItems { report, rows: flow.importer.moving.unwrap_or_default().items.take() })
    }

    /// Saves items that were changed or made by hand. The log names them after `name`.
    pub async fn put(&self, name: &str, items: &[Item]) -> Result<(), FlowError> {
        let db = &self.catalogue.ports.database.reader;
        let mut plan =
            ImportPlan::new(self.scratch, datasets::version(db, ITEMS).await?).map_err(PublishError::from)?;
        for part in items.chunks(BLOCK_ROWS) {
            let mut stored = encoded::bodies(db, ITEMS, part.iter().map(|item| item.code.0.as_str())).await?;
            let mut edits = Vec::new();
            for item in part {
                item::check(item).map_err(|bad| PublishError::from(InvalidRecord::Item(item.code.clone(), bad)))?;
                let before = stored.remove(&item.code.0).map(Into::into);
                let after = Some(to_body(item).into());
                edits.push(PlannedEdit { key: item.code.0.clone(), before, after, is_schedule: false });
            }
            edits.retain(|edit| edit.before != edit.after);
            plan.push(&edits).map_err(PublishError::from)?;
        }
        let flow = self.catalogue.flow(ImportSubject::Items, self.scratch, self.feeder());
        let mut report = flow.new_report(name, FileOptions::default())?;
        Ok(self.feeder().apply(plan, &mut report).await?)
    }

    /// Takes everything back, the latest first. The warnings of the report name what had to stay.
    pub async fn undo(&self) -> Result<ImportReport, FlowError> {
        let mut report = ImportReport::new(&ITEM_FILE);
        while let Some(last) = UndoShelf::MovingIn.last_block(&self.catalogue.ports.database.reader).await? {
            self.feeder().undo(last, &mut report).await?;
        }
        Ok(report)
    }

    pub async fn forget_undo(&self) -> Result<(), DbErr> {
        UndoShelf::MovingIn.clear(&self.catalogue.ports.database.writer).await
    }
}

/// A person who moves in is also asked where no column suggests itself, and where the headings alone are of no use.
fn ask_about_gaps(report: &mut ImportReport) {
    let has_no_rows = report.rows == 0 && !report.columns.all.is_empty() && !report.has_open_questions();
    if (has_no_rows || report.rows > 0 && report.bad_rows == report.rows) && !report.columns.has("spare_name") {
        report.ask_about_missing("name", &gaps::name_candidates(report));
    }
    if has_no_rows || report.notes.iter().any(|note| note.kind == "no-price") {
        report.ask_about_missing("price", &gaps::price_candidates(report));
    }
}
