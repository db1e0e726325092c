//! The part of items and cashiers in the shared import flow.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use domain::validation::ValidationError;
use domain::validation_error;
use imports::{
    FlowError, ImportDesk, ImportFlow, ImportKind, ImportReport, ImportStep, Importer, LongImporter, QuestionInput,
    UndoableImport, UploadedFile,
};
use link::datasets;
use sheets::{Row, Sheet};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use super::history::UndoShelf;
use super::items::{self, FileCheck};
use super::layout::ImportLayout;
use super::moving_in::MovingRows;
use super::plan::ImportPlan;
use super::records::RecordImporter;
use super::{cashiers, gaps, headings, in_background, rivals};
use crate::invalid::InvalidRecord;
use crate::publisher::imports::BlockFeeder;
use crate::requests::{DEFAULT_TAX, ImportSubject, PublishError};

pub struct CatalogueImporter<'a> {
    pub(super) feeder: BlockFeeder<'a>,
    subject: ImportSubject,
    scratch: &'a Path,
    /// It is there if the file is one of a move.
    pub(super) moving: Option<MovingRows>,
}

/// Somebody asks for a step of the import of items or of cashiers.
pub struct StepRequest {
    pub subject: ImportSubject,
    /// It is empty for a command.
    pub who: String,
    /// Temporary files go into this folder.
    pub scratch: PathBuf,
    /// The step is refused if there is a newer import than this one. `None` means the latest.
    pub id: Option<String>,
    pub step: ImportStep,
}

struct SampledFile {
    sheet: Sheet,
    first_rows: Vec<Row>,
    telling_rows: Vec<Row>,
}

impl RecordImporter {
    /// It has the report of the latest import of items or cashiers in this process.
    pub fn progress(&self) -> &watch::Sender<ImportReport> {
        &self.ports.desk.progress
    }

    pub(super) fn flow<'a>(
        &'a self,
        subject: ImportSubject,
        scratch: &'a Path,
        feeder: BlockFeeder<'a>,
    ) -> ImportFlow<'a, CatalogueImporter<'a>> {
        let who = feeder.author;
        let importer = CatalogueImporter { feeder, subject, scratch, moving: None };
        ImportFlow { database: &self.ports.database, importer, who, now_ms: self.ports.clock.now_ms() }
    }

    fn desk_flow<'a>(
        &'a self,
        subject: ImportSubject,
        who: &'a str,
        scratch: &'a Path,
    ) -> ImportFlow<'a, CatalogueImporter<'a>> {
        let shelf = UndoShelf::Last(subject.dataset());
        self.flow(subject, scratch, BlockFeeder { catalogue: self, shelf, author: who, progress: self.progress() })
    }

    /// Starts a step on this thread. It goes on if the caller stops waiting for it.
    pub async fn start_step(&self, request: StepRequest) -> Result<JoinHandle<ImportReport>, FlowError> {
        let StepRequest { subject, who, scratch, id, step } = request;
        let claimed = self.desk_flow(subject, &who, &scratch).claim(id.as_deref(), step).await?;
        let catalogue = self.clone();
        Ok(tokio::task::spawn_local(async move { catalogue.desk_flow(subject, &who, &scratch).run(claimed).await }))
    }
}

impl Importer for CatalogueImporter<'_> {
    type Plan = ImportPlan;

    fn kind(&self) -> &'static ImportKind {
        self.subject.kind()
    }

    fn source(&self) -> String {
        self.subject.dataset().to_owned()
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<ImportPlan, FlowError> {
        Ok(self.compare(file, report).await?)
    }

    async fn apply(&self, plan: ImportPlan, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        self.feeder.apply(plan, report).await?;
        Ok(Vec::new())
    }

    async fn undo(&self, _: &[u8], report: &mut ImportReport) -> Result<(), FlowError> {
        let last = self.feeder.shelf.last_block(&self.feeder.catalogue.ports.database.reader).await?;
        let last =
            last.filter(|last| last.import == report.id).ok_or_else(|| validation_error!("", "import-no-undo"))?;
        Ok(self.feeder.undo(last, report).await?)
    }
}

impl LongImporter for CatalogueImporter<'_> {
    fn desk(&self) -> &Arc<ImportDesk<ImportPlan>> {
        &self.feeder.catalogue.ports.desk
    }

    async fn undoable(&self) -> Result<Option<UndoableImport>, FlowError> {
        let last = self.feeder.shelf.last_block(&self.feeder.catalogue.ports.database.reader).await?;
        Ok(last.map(|last| UndoableImport { id: last.import, name: last.file }))
    }
}

impl CatalogueImporter<'_> {
    async fn sample(&self, upload: &UploadedFile, report: &ImportReport) -> Result<SampledFile, PublishError> {
        let is_heading = headings::header_test(report, &upload.saved);
        let sheet_options = report.options.sheet_options();
        let file = upload.file.open()?;
        let subject = self.subject;
        let open = move || -> Result<SampledFile, ValidationError> {
            let mut sheet = Sheet::read(file, &sheet_options, &is_heading)?;
            let first_rows = imports::first_rows(&mut sheet)?;
            let telling_rows = rivals::telling_rows(subject, &mut sheet)?;
            Ok(SampledFile { sheet, first_rows, telling_rows })
        };
        let sampled = in_background(move || Ok(open())).await?;
        Ok(sampled.map_err(|invalid| invalid.within(&report.name, " "))?)
    }

    async fn compare(&self, upload: UploadedFile, report: &mut ImportReport) -> Result<ImportPlan, PublishError> {
        let SampledFile { sheet, first_rows, telling_rows } = self.sample(&upload, report).await?;
        report.source = sheet.source().to_string();
        report.bytes_total = sheet.bytes_total();
        let is_of_items = self.subject == ImportSubject::Items;
        // The rows of cashiers are not shown, because they have PINs.
        if is_of_items {
            report.show_rows(&first_rows);
            report.inputs = vec![default_tax_input(report)];
        }
        let layout = ImportLayout::of(self.subject, sheet.header(), &telling_rows, &upload.saved, report);
        let mut layout = layout.map_err(|invalid| InvalidRecord::Row {
            file: report.name.clone(),
            line: sheet.header_row(),
            invalid,
        })?;
        if is_of_items {
            // A move reads these columns by itself.
            report
                .notes
                .retain(|note| self.moving.is_none() || !["stock-columns", "cost-columns"].contains(&note.kind));
            layout.has_minor_prices = gaps::has_minor_prices(report, self.moving.is_some());
        }
        tracing::info!(file = %report.name, bytes = report.bytes_total, "import started");
        self.feeder.progress.send_replace(report.clone());

        let ports = &self.feeder.catalogue.ports;
        let db = &ports.database.reader;
        let mut plan = ImportPlan::new(self.scratch, datasets::version(db, self.subject.dataset()).await?)?;
        if report.has_open_questions() {
            return Ok(plan);
        }
        let default_tax = report.options.answer_to(DEFAULT_TAX).filter(|tax| !tax.is_empty()).map(str::to_owned);
        let check = FileCheck {
            db,
            scratch: self.scratch,
            layout: &layout,
            report,
            progress: self.feeder.progress,
            plan: &mut plan,
            moving: self.moving.as_ref(),
        };
        if is_of_items {
            items::check(check, sheet, default_tax.as_deref(), ports.clock.now()).await?;
            gaps::ask_for_missing(&layout, report);
        } else {
            cashiers::check(check, sheet).await?;
        }
        Ok(plan)
    }
}

fn default_tax_input(report: &ImportReport) -> QuestionInput {
    let value = report.options.answer_to(DEFAULT_TAX).unwrap_or_default().to_owned();
    QuestionInput { key: DEFAULT_TAX.to_owned(), label: report.kind.text("import-vat"), value, offers_from: "" }
}

impl From<PublishError> for FlowError {
    fn from(error: PublishError) -> FlowError {
        let storage_failed = |why: String| validation_error!("", "import-storage-failed", why = why).into();
        match error {
            PublishError::Invalid(invalid) => {
                FlowError::Stopped(headings::ITEM_FILE.phrase(|words| invalid.message(&words.l10n)))
            }
            PublishError::NotStored(why) => storage_failed(why),
            other => storage_failed(other.to_string()),
        }
    }
}
