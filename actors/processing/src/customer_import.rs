//! The part of customers and gift cards in the shared import flow. It takes the rows to the book a few at a time.

use std::cell::RefCell;

use domain::ids::OperatorNumber;
use imports::{FlowError, ImportKind, ImportReport, Importer, UploadedFile};
use messages::codec::{decode, to_body};
use web::http_error::HttpError;

use crate::desk::changes::ChangeError;
use crate::desk::import::{
    CUSTOMERS, CustomerEntry, CustomerFile, CustomerFileContext, CustomerTally, FileSender, ImportedCustomer, UndoTally,
};
use crate::desk::notation::Notation;
use crate::machine::InputTime;
use crate::machine::root::Root;
use crate::rules::ledger::Day;

/// How an import reaches the book: through the running writer, or from a command.
pub(crate) trait ImportedInto {
    const ROWS_PER_LOOK: usize;
    const ROWS_PER_CHANGE: usize;

    async fn look<T: Send + 'static>(&self, work: impl FnOnce(&Root) -> T + Send + 'static) -> Result<T, HttpError>;

    async fn change<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Root, InputTime) -> Result<T, ChangeError> + Send + 'static,
    ) -> Result<T, HttpError>;

    /// Returns the book's next owner number at the time when this import was first tried, if that is known.
    fn first_resumed(&self) -> Option<u64> {
        None
    }

    /// Tells the trail of a finished step, which a restore cannot do again.
    fn note_step(&self, action: &str, details: &str);
}

pub(crate) struct CustomerImporter<B> {
    pub(crate) book: B,
    pub(crate) by: OperatorNumber,
    pub(crate) sender: FileSender,
    pub(crate) notation: Notation,
    pub(crate) today: Day,
    /// It is that of the last check or import. Programs are told figures that the shared report has no place for.
    pub(crate) last_tally: RefCell<CustomerTally>,
}

impl<B: ImportedInto> Importer for CustomerImporter<B> {
    type Plan = CustomerFile;

    fn kind(&self) -> &'static ImportKind {
        &CUSTOMERS
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<CustomerFile, FlowError> {
        let programmes = self.book.look(Root::programmes).await?;
        let context = CustomerFileContext { programmes, notation: self.notation, sender: self.sender };
        let file = file.read(report, move |table, report| CustomerFile::read(table, context, report)).await?;

        let today = self.today;
        let mut tally = file.tally.clone();
        for part in file.entries.chunks(B::ROWS_PER_LOOK).map(<[CustomerEntry]>::to_vec) {
            let compared = self.book.look(move |root| {
                tally.preview(root, &part, today);
                tally
            });
            tally = compared.await?;
        }
        tally.fill(report);
        file.totals.compare(&tally.sums, report);
        self.last_tally.replace(tally);
        Ok(file)
    }

    /// If this is interrupted, importing the same file again completes it.
    async fn apply(&self, file: CustomerFile, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        let CustomerFile { entries, mut tally, .. } = file;
        tally.first_resumed = self.book.first_resumed();
        let mut imported = Vec::new();
        for part in entries.chunks(B::ROWS_PER_CHANGE).map(<[CustomerEntry]>::to_vec) {
            let by = self.by.clone();
            let applied = self.book.change(move |root, now| {
                imported.extend(tally.apply(root, &part, &by, now)?);
                Ok((tally, imported))
            });
            (tally, imported) = applied.await?;
        }

        tally.count_in(report);
        report.changed = imported.len() as u64;
        self.book.note_step("imported", &format!("new: {}; changed: {}", tally.new, tally.changed));
        tracing::info!(by = %self.by.0, new = tally.new, changed = tally.changed, "customers were imported");
        self.last_tally.replace(tally);
        Ok(to_body(&imported))
    }

    async fn undo(&self, record: &[u8], report: &mut ImportReport) -> Result<(), FlowError> {
        let mut imported: Vec<ImportedCustomer> = decode(record).map_err(HttpError::internal)?;
        // Two rows may have changed one customer.
        imported.reverse();
        let mut tally = UndoTally::default();
        for part in imported.chunks(B::ROWS_PER_CHANGE).map(<[ImportedCustomer]>::to_vec) {
            tally = self.book.change(move |root, now| tally.undo(root, &part, now).map(|()| tally)).await?;
        }

        tally.fill(report);
        self.book.note_step("changed", &format!("import undone; customers: {}", report.changed));
        tracing::info!(by = %self.by.0, customers = report.changed, "an import of customers was undone");
        Ok(())
    }
}
