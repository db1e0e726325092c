//! The steps of an import, which are the same for a page, the REST API and a command.

use db::database::Database;
use domain::validation::ValidationError;
use domain::validation_error;
use sea_orm::DbErr;
use uuid::Uuid;
use web::forms::lenient::Lenient;
use web::http_error::HttpError;
use web::texts::Language;

use crate::options::SHEET_QUESTION;
use crate::page::{ImportAction, ImportStepForm};
use crate::report::UndoableImport;
use crate::runs::{self, CLAIMED, DONE, ImportRun, UNDONE, WAITING};
use crate::{
    FileOptions, FilePhase, ImportKind, ImportReport, ImportStep, ImportWords, Phrase, SentFile, UploadedFile,
    mappings, page,
};

/// File names are cut to this length.
const NAME_CHARS_MAX: usize = 80;

#[derive(Debug)]
pub enum FlowError {
    /// The file cannot be used, or the step cannot be taken. Nothing was changed.
    Invalid(ValidationError),
    /// The feature has worded the same kind of failure itself.
    Stopped(Phrase),
    Refused(HttpError),
    Database(DbErr),
}

impl From<ValidationError> for FlowError {
    fn from(invalid: ValidationError) -> FlowError {
        FlowError::Invalid(invalid)
    }
}

impl From<HttpError> for FlowError {
    fn from(refusal: HttpError) -> FlowError {
        FlowError::Refused(refusal)
    }
}

impl From<DbErr> for FlowError {
    fn from(error: DbErr) -> FlowError {
        FlowError::Database(error)
    }
}

impl FlowError {
    pub fn phrase(self, kind: &ImportKind) -> Phrase {
        match self {
            FlowError::Invalid(invalid) => kind.phrase(|words| words.explain(&invalid)),
            FlowError::Stopped(phrase) => phrase,
            FlowError::Refused(refusal) => Phrase::verbatim(refusal.text()),
            FlowError::Database(error) => {
                kind.phrase(|words| words.text("import-storage-failed", &[("why", error.to_string())]))
            }
        }
    }

    pub fn refusal(self, kind: &ImportKind, language: Language) -> HttpError {
        self.refusal_in(&kind.words(language))
    }

    pub fn refusal_in(self, words: &ImportWords) -> HttpError {
        match self {
            FlowError::Invalid(invalid) => {
                let text = words.explain(&invalid);
                match invalid.key {
                    "import-gone" | "import-stale" => HttpError::conflict(text),
                    "import-busy" => HttpError::busy(text),
                    "import-unknown-parameter" | "import-not-flag" => HttpError::bad_request(text),
                    _ => HttpError::against_rules(text),
                }
            }
            FlowError::Stopped(phrase) => HttpError::against_rules(phrase.in_language(words.l10n.language())),
            FlowError::Refused(refusal) => refusal,
            FlowError::Database(error) => HttpError::internal(error),
        }
    }
}

/// A feature's part in the import of one kind of file.
pub trait Importer {
    /// It holds what a check has found to change.
    type Plan;

    fn kind(&self) -> &'static ImportKind;

    /// Choices of columns are remembered under this name, so it may include a supplier.
    fn source(&self) -> String {
        self.kind().name.to_owned()
    }

    /// Names what the file goes into, such as one document. An import can only be continued for the same target, so
    /// the right to the target is the right to its imports.
    fn target(&self) -> String {
        String::new()
    }

    /// Reads the file, fills the report, and changes nothing. While a question is open, any plan will do.
    fn check(
        &self,
        file: UploadedFile,
        report: &mut ImportReport,
    ) -> impl Future<Output = Result<Self::Plan, FlowError>>;

    /// Makes the changes and sets `changed` in the report. Returns what [`Importer::undo`] needs.
    fn apply(&self, plan: Self::Plan, report: &mut ImportReport) -> impl Future<Output = Result<Vec<u8>, FlowError>>;

    /// Takes the changes back and sets `changed` in the report. It must not destroy what somebody has edited since.
    fn undo(&self, record: &[u8], report: &mut ImportReport) -> impl Future<Output = Result<(), FlowError>>;
}

/// Takes the steps for one person. A step without an id means the latest import of the importer's target.
pub struct ImportFlow<'a, I> {
    pub database: &'a Database,
    pub importer: I,
    pub who: &'a str,
    pub now_ms: i64,
}

fn gone() -> FlowError {
    validation_error!("", "import-gone").into()
}

impl<I: Importer> ImportFlow<'_, I> {
    /// Returns the report with which the import of a file begins.
    pub fn new_report(&self, name: &str, options: FileOptions) -> Result<ImportReport, FlowError> {
        options.check()?;
        let kind = self.importer.kind();
        let name: String = name.chars().filter(|letter| !letter.is_control()).take(NAME_CHARS_MAX).collect();
        let name = if name.is_empty() { format!("{}.csv", kind.name) } else { name };
        let id = Uuid::now_v7().to_string();
        Ok(ImportReport { id, name, options, uploaded_ms: self.now_ms, ..ImportReport::new(kind) })
    }

    /// Takes a step of an import whose file waits in the database.
    pub async fn take(&self, id: Option<&str>, step: ImportStep) -> Result<ImportReport, FlowError> {
        match step {
            ImportStep::Begin { name, file, options } => {
                let read = tokio::task::spawn_blocking(|| file.into_bytes()).await.map_err(HttpError::internal)?;
                self.begin(&name, read.map_err(HttpError::internal)?, options).await
            }
            ImportStep::Recheck(options) => self.recheck(id, options).await,
            ImportStep::Apply => self.apply(id, None).await,
            ImportStep::ApplyWith(options) => self.apply(Some(&self.recheck(id, options).await?.id), None).await,
            ImportStep::Discard => self.discard(id).await,
            ImportStep::Undo => self.undo(id).await,
        }
    }

    /// Checks a file. With `preview` it is kept for the next step; otherwise it is applied if nothing stands against it.
    pub async fn begin(&self, name: &str, file: Vec<u8>, options: FileOptions) -> Result<ImportReport, FlowError> {
        let mut report = self.new_report(name, options)?;
        let target = self.importer.target();
        report.is_waiting = report.options.preview;
        if report.is_waiting {
            runs::insert(&self.database.writer, &report, &target, self.who, &file).await?;
        }
        let Some(plan) = self.check(SentFile::InMemory(file), &mut report).await?.filter(|_| !report.is_waiting) else {
            return Ok(report);
        };
        runs::insert(&self.database.writer, &report, &target, self.who, &[]).await?;
        let id = report.id.clone();
        let applied = self.carry_out(plan, report).await;
        if applied.is_err() {
            runs::delete_waiting(&self.database.writer, &id).await?;
        }
        applied
    }

    /// Fills a new report, and keeps nothing. Returns the plan if the file can be applied as it is.
    pub async fn check(&self, file: SentFile, report: &mut ImportReport) -> Result<Option<I::Plan>, FlowError> {
        let saved = mappings::of_source(&self.database.reader, &self.importer.source()).await?;
        match self.importer.check(UploadedFile { file, saved }, report).await {
            Ok(_) | Err(FlowError::Invalid(_)) if report.awaits_worksheet() => {
                report.questions.retain(|question| question.key == SHEET_QUESTION);
                report.phase = FilePhase::Asking;
                Ok(None)
            }
            Ok(plan) => {
                report.phase = report.checked_phase();
                Ok((report.phase == FilePhase::Previewed).then_some(plan))
            }
            Err(failure @ (FlowError::Invalid(_) | FlowError::Stopped(_))) => {
                report.failure = Some(failure.phrase(report.kind));
                report.phase = FilePhase::Failed;
                Ok(None)
            }
            Err(other) => Err(other),
        }
    }

    /// Applies the plan of [`ImportFlow::check`], and remembers the choice of columns. Returns what undoes it.
    pub async fn save(&self, plan: I::Plan, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        mappings::remember(&self.database.writer, &self.importer.source(), &report.id, &report.columns.mapping).await?;
        let record = self.importer.apply(plan, report).await?;
        report.phase = FilePhase::Done;
        report.is_waiting = false;
        Ok(record)
    }

    async fn carry_out(&self, plan: I::Plan, mut report: ImportReport) -> Result<ImportReport, FlowError> {
        let writer = &self.database.writer;
        if !runs::claim(writer, &report, WAITING, self.now_ms).await? {
            return Err(gone());
        }
        let record = match self.save(plan, &mut report).await {
            Ok(record) => record,
            Err(error) => {
                runs::release(writer, &report.id, WAITING).await?;
                return Err(error);
            }
        };
        runs::finish(writer, &report, DONE, &record).await?;
        Ok(report)
    }

    async fn find(&self, id: Option<&str>) -> Result<Option<ImportRun>, DbErr> {
        Ok(self.stored(id).await?.filter(|run| !run.is_busy(self.now_ms) && !run.is_expired(self.now_ms)))
    }

    async fn stored(&self, id: Option<&str>) -> Result<Option<ImportRun>, DbErr> {
        let reader = &self.database.reader;
        let subject = self.importer.kind().name;
        let target = self.importer.target();
        let run = match id {
            Some(id) => runs::by_id(reader, subject, id).await?,
            None => runs::latest(reader, subject, &target, self.who).await?,
        };
        Ok(run.filter(|run| run.target == target))
    }

    /// Returns the report of the latest import that is applied, has changed something and is not undone.
    pub async fn undoable(&self) -> Result<Option<ImportReport>, FlowError> {
        let kind = self.importer.kind();
        let run = runs::latest_undoable(&self.database.reader, kind.name, &self.importer.target()).await?;
        Ok(run.map(|run| run.report(kind)))
    }

    async fn offer_undo(&self, report: &mut ImportReport) -> Result<(), FlowError> {
        report.undoable = self.undoable().await?.map(|last| UndoableImport { id: last.id, name: last.name });
        Ok(())
    }

    /// An earlier import must not be undone in place of the latest one while a step of that is unfinished.
    async fn id_to_undo(&self) -> Result<Option<String>, FlowError> {
        match self.stored(None).await?.filter(|latest| latest.state == CLAIMED) {
            Some(unfinished) => Ok(Some(unfinished.id)),
            None => Ok(self.undoable().await?.map(|report| report.id)),
        }
    }

    /// Checks the file of a waiting run again, with the options that `report` has.
    async fn check_stored(&self, report: &mut ImportReport) -> Result<Option<I::Plan>, FlowError> {
        let file = runs::content(&self.database.reader, &report.id).await?;
        self.check(SentFile::InMemory(file), report).await
    }

    /// Returns the report of an import as it stands now. Its phase is `None` if there is no such import.
    pub async fn report(&self, id: Option<&str>) -> Result<ImportReport, FlowError> {
        let kind = self.importer.kind();
        let mut report = self.find(id).await?.map_or_else(|| ImportReport::new(kind), |run| run.report(kind));
        if report.is_waiting {
            self.check_stored(&mut report).await?;
        } else if !report.is_interrupted {
            self.offer_undo(&mut report).await?;
        }
        Ok(report)
    }

    /// Checks a waiting file with other options, which replace the earlier ones.
    pub async fn recheck(&self, id: Option<&str>, options: FileOptions) -> Result<ImportReport, FlowError> {
        options.check()?;
        let run = self.find(id).await?.filter(|run| run.state == WAITING).ok_or_else(gone)?;
        runs::set_options(&self.database.writer, &run.id, &options).await?;
        self.report(Some(&run.id)).await
    }

    /// Applies a waiting file, if nothing stands against it. Asking again returns the outcome and changes nothing.
    ///
    /// # Errors
    /// `seen` is not the [`ImportReport::digest`] of what would be applied now.
    pub async fn apply(&self, id: Option<&str>, seen: Option<&str>) -> Result<ImportReport, FlowError> {
        let run = self.find(id).await?.filter(|run| run.state != UNDONE).ok_or_else(gone)?;
        let mut report = run.report(self.importer.kind());
        if !report.is_waiting {
            return Ok(report);
        }
        let Some(plan) = self.check_stored(&mut report).await? else { return Ok(report) };
        if seen.is_some_and(|seen| seen != report.digest()) {
            return Err(validation_error!("", "import-stale").into());
        }
        self.carry_out(plan, report).await
    }

    pub async fn discard(&self, id: Option<&str>) -> Result<ImportReport, FlowError> {
        if let Some(run) = self.find(id).await? {
            runs::delete_waiting(&self.database.writer, &run.id).await?;
        }
        Ok(ImportReport::new(self.importer.kind()))
    }

    /// Without an id it takes [`ImportFlow::undoable`]. An interrupted import is only reported.
    pub async fn undo(&self, id: Option<&str>) -> Result<ImportReport, FlowError> {
        let writer = &self.database.writer;
        let nothing = || FlowError::from(validation_error!("", "import-no-undo"));
        let id = match id {
            Some(id) => id.to_owned(),
            None => self.id_to_undo().await?.ok_or_else(nothing)?,
        };
        let run = self.find(Some(&id)).await?.ok_or_else(nothing)?;
        let mut report = run.report(self.importer.kind());
        if report.is_interrupted {
            return Ok(report);
        }
        let record = runs::content(&self.database.reader, &run.id).await?;
        if !runs::claim(writer, &report, DONE, self.now_ms).await? {
            return Err(nothing());
        }

        if let Err(error) = self.importer.undo(&record, &mut report).await {
            runs::release(writer, &run.id, DONE).await?;
            return Err(error);
        }
        report.phase = FilePhase::Undone;
        runs::finish(writer, &report, UNDONE, &[]).await?;
        self.offer_undo(&mut report).await?;
        Ok(report)
    }

    /// Takes the step that a form of [`page::html`] asks for.
    pub async fn submit(&self, form: &Lenient<ImportStepForm>) -> Result<ImportReport, FlowError> {
        let id = Some(form.import.as_deref().unwrap_or_default());
        match form.action {
            ImportAction::Discard => return self.discard(id).await,
            ImportAction::Undo => return self.undo(id).await,
            ImportAction::Apply | ImportAction::Check => {}
        }

        let shown = self.report(id).await?;
        let options = page::options_of(&shown, form);
        let is_as_shown = !shown.is_waiting || options == shown.options;
        if form.action == ImportAction::Apply && is_as_shown {
            return self.apply(id, form.seen.as_deref()).await;
        }
        // Answers say what is to happen. Other changes make the file read differently, which must be seen first.
        let has_only_answers = FileOptions { answer: shown.options.answer.clone(), ..options.clone() } == shown.options;
        let report = self.recheck(id, options).await?;
        if form.action == ImportAction::Apply && has_only_answers { self.apply(id, None).await } else { Ok(report) }
    }
}
