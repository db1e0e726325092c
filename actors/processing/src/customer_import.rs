//! The part of customers and gift cards in the shared import flow. It takes the rows to the book a few at a time.

use std::cell::RefCell;

use domain::ids::OperatorNumber;
use imports::{FlowError, ImportKind, ImportQuestion, ImportReport, Importer, UploadedFile};
use messages::codec::{decode, to_body};
use program::items::EarlierImports;
use web::http_error::HttpError;

use crate::desk::changes::ChangeError;
use crate::desk::import::{
    BALANCES_QUESTION, CUSTOMERS, CustomerEntry, CustomerFile, CustomerFileContext, CustomerTally, FROM_FILE,
    FileSender, ImportedCustomer, OURS, RestatedWallets, UndoTally,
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

    /// It is there if the file is one of a move.
    fn moving(&self) -> Option<&EarlierImports> {
        None
    }

    /// Tells the trail of a finished step, which a restore cannot do again.
    fn note_step(&self, action: &str, details: &str);
}

fn assumed_balances(earlier: &EarlierImports) -> Option<&'static str> {
    (!earlier.has_sold).then_some(FROM_FILE)
}

fn restated_wallets(earlier: &EarlierImports, report: &ImportReport) -> RestatedWallets {
    match report.options.answer_to(BALANCES_QUESTION).or(assumed_balances(earlier)) {
        Some(FROM_FILE) => RestatedWallets::All,
        _ => RestatedWallets::Unused,
    }
}

fn ask_about_balances(earlier: &EarlierImports, count: usize, report: &mut ImportReport) {
    let text = CUSTOMERS.phrase(|words| words.text("import-ask-balances", &[("count", words.l10n.count(count))]));
    let question = ImportQuestion::new(BALANCES_QUESTION, text)
        .choice(FROM_FILE, CUSTOMERS.text("import-balances-file"))
        .choice(OURS, CUSTOMERS.text("import-balances-ours"));
    report.ask(question.assuming(assumed_balances(earlier)));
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
        let moving = self.book.moving();
        let known_ids = moving.map(|moving| moving.known_ids.clone()).unwrap_or_default();
        let context = CustomerFileContext { programmes, notation: self.notation, sender: self.sender, known_ids };
        let mut file = file.read(report, move |table, report| CustomerFile::read(table, context, report)).await?;
        file.tally.restated = moving.map(|moving| restated_wallets(moving, report)).unwrap_or_default();

        let today = self.today;
        if moving.is_some() {
            file.drop_expired_money(today, report);
        }
        for ids in file.absent_ids.chunks(B::ROWS_PER_LOOK).map(<[String]>::to_vec) {
            for name in self.book.look(move |root| CustomerTally::absent_with_balances(root, &ids)).await? {
                report.warn("absent", "", name);
            }
        }
        let mut tally = file.tally.clone();
        for part in file.entries.chunks(B::ROWS_PER_LOOK).map(<[CustomerEntry]>::to_vec) {
            let compared = self.book.look(move |root| {
                tally.preview(root, &part, today);
                tally
            });
            tally = compared.await?;
        }
        tally.fill(report);
        if let Some(moving) = moving.filter(|_| tally.other_balances > 0) {
            ask_about_balances(moving, tally.other_balances, report);
        }
        file.totals.compare(&tally.sums, report);
        self.last_tally.replace(tally);
        Ok(file)
    }

    /// If this is interrupted, importing the same file again completes it.
    async fn apply(&self, file: CustomerFile, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        let CustomerFile { entries, mut tally, .. } = file;
        tally.resumed = self.book.moving().and_then(|moving| decode(&moving.snapshot).ok());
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
        tally.held_balances.iter().for_each(|owner| report.warn("balances-held", "", owner));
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
            let by = self.by.clone();
            tally = self.book.change(move |root, now| tally.undo(root, &part, &by, now).map(|()| tally)).await?;
        }

        tally.fill(report);
        self.book.note_step("changed", &format!("import undone; customers: {}", report.changed));
        tracing::info!(by = %self.by.0, customers = report.changed, "an import of customers was undone");
        Ok(())
    }
}
