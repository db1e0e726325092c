//! The stage of a move that brings customers and gift cards with their balances.

use std::sync::Arc;
use std::time::Duration;

use imports::{FlowError, ImportReport, SentFile};
use program::items::EarlierImports;

use super::{CUSTOMERS_SNAPSHOT, Mover};
use crate::customers::{self, CustomerClues};
use crate::files::{self, blocking};
use crate::recognition::FileKind;
use crate::state::{MoveFile, MoveState, MoveUndo};
use crate::worker::WorkStage;

/// Stores are asked for the balances that they hold, and get this long, so many times, to give them back.
const RECALL_WAIT: Duration = Duration::from_secs(2);
const RECALLS_MAX: usize = 5;
const HELD_BALANCES: &str = "balances-held";

impl Mover<'_> {
    async fn import_customers(&self, file: &MoveFile) -> Result<ImportReport, FlowError> {
        let desk = self.desk;
        let database = &desk.database;
        let begun = MoveState::read(&database.reader).await?.undo.and_then(|undo| undo.begun_customers);
        let is_resumed = begun.as_ref() == Some(&file.id);
        if begun.is_none() {
            files::delete(database, CUSTOMERS_SNAPSHOT).await?;
            let snapshot = SentFile::InMemory(desk.ports.customers_snapshot().await?);
            files::store(database, CUSTOMERS_SNAPSHOT, &snapshot).await?;
            let mark = |undo: &mut MoveUndo| undo.begun_customers = Some(file.id.clone());
            self.change(|state| state.undo.iter_mut().for_each(mark)).await?;
        }
        let mut snapshot = Vec::new();
        if is_resumed {
            snapshot = files::load_bytes(&database.reader, &desk.folder, CUSTOMERS_SNAPSHOT).await?;
        }

        let request = desk.request(file, WorkStage::Customers).await?;
        let earlier = EarlierImports { snapshot, ..desk.earlier_imports().await? };
        let report = desk.ports.import_customers(&self.task.who, request, earlier).await?;
        let finish = |undo: &mut MoveUndo| {
            undo.begun_customers.take_if(|begun| *begun == file.id);
            undo.customer_imports.extend((report.changed > 0).then(|| report.id.clone()));
        };
        let state = self.change(|state| state.undo.iter_mut().for_each(finish)).await?;
        if state.undo.is_none_or(|undo| undo.begun_customers.is_none()) {
            files::delete(database, CUSTOMERS_SNAPSHOT).await?;
        }
        Ok(report)
    }

    pub(super) async fn move_customers(&self, state: &MoveState) -> Result<(), FlowError> {
        let desk = self.desk;
        for file in state.waiting(FileKind::Customers) {
            let mut report = self.import_customers(file).await?;
            self.note_moved(file, &report, Some(customers::tally(&report)))?;
            let is_held = |report: &ImportReport| report.notes.iter().any(|note| note.kind == HELD_BALANCES);
            for _ in 0..RECALLS_MAX {
                if is_held(&report) {
                    tokio::time::sleep(RECALL_WAIT).await;
                    report = self.import_customers(file).await?;
                }
            }
            if is_held(&report) {
                // The file waits, so that the owner can try again.
                self.found.borrow_mut().moved.remove(&file.id);
                self.remark_on_warnings(&report, |kind| kind == HELD_BALANCES);
            }
            let customers = desk.ports.customers().await?;
            let known = desk.customer_origins(&customers).await?;
            let content = desk.content_of(file, WorkStage::Customers).await?;
            let mut origins = blocking(move || CustomerClues::of(customers).origins_in(&content, &report)).await?;
            origins.extend(known);
            desk.keep_customer_origins(&origins).await?;
        }
        if state.waiting(FileKind::Sales).next().is_some() {
            let customers = desk.ports.customers().await?;
            let origins = desk.customer_origins(&customers).await?;
            let mut clues = CustomerClues::of(customers);
            clues.learn(&origins);
            self.found.borrow_mut().customers = Arc::new(clues);
        }
        Ok(())
    }
}
