//! Holds the one import of a process whose file is too large or too secret for the database, and shows its progress.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use domain::validation_error;
use tokio::sync::{oneshot, watch};

use crate::{
    FileOptions, FilePhase, FlowError, ImportFlow, ImportKind, ImportReport, ImportStep, Importer, SentFile,
    UndoableImport,
};

/// A preview holds its file, which may list PINs, no longer than this.
const PREVIEW_KEPT: Duration = Duration::from_secs(60 * 60);

/// An importer whose steps may take minutes. It keeps what undoes an import by itself, while it applies it, so that an
/// interrupted import can be undone too. [`Importer::undo`] therefore gets an empty record.
pub trait LongImporter: Importer<Plan: Send + 'static> {
    /// Importers that share a desk take turns, and a new file replaces the one that waits.
    fn desk(&self) -> &Arc<ImportDesk<Self::Plan>>;

    fn undoable(&self) -> impl Future<Output = Result<Option<UndoableImport>, FlowError>>;
}

pub struct ImportDesk<P> {
    /// It has the report of the latest step. The importer adds its progress while that runs.
    pub progress: watch::Sender<ImportReport>,
    held: Mutex<Option<HeldUpload<P>>>,
}

struct HeldUpload<P> {
    file: SentFile,
    /// It is `None` if the file was refused, or if a question is open.
    plan: Option<P>,
    /// Dropping it ends the task that waits for the preview to expire.
    _alive: oneshot::Sender<()>,
}

enum DeskWork<P> {
    Check(SentFile),
    Apply(P),
    Undo,
    Nothing,
}

/// A step that has its desk to itself until [`ImportFlow::run`] has taken it.
pub struct ClaimedStep<P> {
    report: ImportReport,
    work: DeskWork<P>,
    turn: DeskTurn,
}

/// It frees the desk if its step is dropped or panics.
struct DeskTurn(Option<watch::Sender<ImportReport>>);

impl Drop for DeskTurn {
    fn drop(&mut self) {
        if let Some(progress) = self.0.take() {
            progress.send_modify(|report| report.fail(&validation_error!("", "import-step-broken-off")));
        }
    }
}

impl<P: Send + 'static> ImportDesk<P> {
    pub fn new(kind: &'static ImportKind) -> Arc<ImportDesk<P>> {
        Arc::new(ImportDesk { progress: watch::Sender::new(ImportReport::new(kind)), held: Mutex::new(None) })
    }

    fn held(&self) -> MutexGuard<'_, Option<HeldUpload<P>>> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the report of the latest step, or an empty one if that was about another kind of file.
    pub fn report(&self, kind: &'static ImportKind) -> ImportReport {
        let current = self.progress.borrow();
        if current.kind.name == kind.name { current.clone() } else { ImportReport::new(kind) }
    }

    fn hold(self: &Arc<Self>, file: SentFile, plan: Option<P>, report: &ImportReport) {
        let (_alive, replaced) = oneshot::channel();
        *self.held() = Some(HeldUpload { file, plan, _alive });
        let desk = Arc::downgrade(self);
        let id = report.id.clone();
        tokio::spawn(async move {
            if tokio::time::timeout(PREVIEW_KEPT, replaced).await.is_err()
                && let Some(desk) = desk.upgrade()
            {
                desk.forget(&id);
            }
        });
    }

    /// Drops the file and the report of this import, unless a step of it runs.
    pub fn forget(&self, id: &str) {
        let mut held = self.held();
        let current = self.progress.borrow().clone();
        if current.id == id && !current.phase.is_running() {
            *held = None;
            self.progress.send_replace(ImportReport::new(current.kind));
        }
    }
}

impl<I: LongImporter> ImportFlow<'_, I> {
    /// Takes the desk for a step. `id` names the import that the sender has seen, and `None` means the latest.
    ///
    /// # Errors
    /// Another step runs, or this one has nothing to work on. The desk stays as it was.
    pub async fn claim(&self, id: Option<&str>, step: ImportStep) -> Result<ClaimedStep<I::Plan>, FlowError> {
        let kind = self.importer.kind();
        let is_meant = |other: &str| id.is_none_or(|id| id == other);
        let undoable = if matches!(step, ImportStep::Undo) { self.importer.undoable().await? } else { None };

        let desk = self.importer.desk();
        let mut held = desk.held();
        let current = desk.progress.borrow().clone();
        if current.phase.is_running() {
            return Err(validation_error!("", "import-busy", file = current.name).into());
        }
        let no_preview = || FlowError::from(validation_error!("", "import-no-preview"));
        let to_check = |name: &str, file: SentFile, options: FileOptions| -> Result<_, FlowError> {
            Ok((ImportReport { phase: FilePhase::Checking, ..self.new_report(name, options)? }, DeskWork::Check(file)))
        };
        let held_file = || held.as_ref().map(|upload| upload.file.clone()).ok_or_else(no_preview);
        let (report, work) = match step {
            ImportStep::Begin { name, file, options } => to_check(&name, file, options)?,
            ImportStep::Undo => {
                let last = undoable.filter(|last| is_meant(&last.id));
                let UndoableImport { id, name } = last.ok_or_else(|| validation_error!("", "import-no-undo"))?;
                (ImportReport { id, name, phase: FilePhase::Undoing, ..ImportReport::new(kind) }, DeskWork::Undo)
            }
            _ if current.kind.name != kind.name || !is_meant(&current.id) => return Err(no_preview()),
            ImportStep::Recheck(options) => {
                to_check(&current.name, held_file()?, FileOptions { preview: true, ..options })?
            }
            ImportStep::ApplyWith(options) => {
                to_check(&current.name, held_file()?, FileOptions { preview: false, ..options })?
            }
            ImportStep::Apply => {
                let plan = held.as_mut().and_then(|upload| upload.plan.take()).ok_or_else(no_preview)?;
                (ImportReport { phase: FilePhase::Applying, is_waiting: false, ..current }, DeskWork::Apply(plan))
            }
            ImportStep::Discard => (ImportReport::new(kind), DeskWork::Nothing),
        };

        *held = None;
        desk.progress.send_replace(report.clone());
        let turn = DeskTurn(report.phase.is_running().then(|| desk.progress.clone()));
        Ok(ClaimedStep { report, work, turn })
    }

    /// Takes the step, and frees the desk. The report tells of any failure.
    pub async fn run(&self, ClaimedStep { mut report, work, mut turn }: ClaimedStep<I::Plan>) -> ImportReport {
        let outcome = match work {
            DeskWork::Check(file) => self.check_at_desk(file, &mut report).await,
            DeskWork::Apply(plan) => self.save(plan, &mut report).await.map(drop),
            DeskWork::Undo => self.importer.undo(&[], &mut report).await.map(|()| report.phase = FilePhase::Undone),
            DeskWork::Nothing => return report,
        };
        if let Err(error) = outcome {
            report.failure = Some(error.phrase(report.kind));
            report.phase = FilePhase::Failed;
        }
        tracing::info!(
            file = %report.name, phase = ?report.phase, rows = report.rows, changed = report.changed,
            bad_rows = report.bad_rows, failure = report.failure.as_ref().map(ToString::to_string), "import finished"
        );
        turn.0 = None;
        self.importer.desk().progress.send_replace(report.clone());
        report
    }

    async fn check_at_desk(&self, file: SentFile, report: &mut ImportReport) -> Result<(), FlowError> {
        let plan = self.check(file.clone(), report).await?;
        if report.options.preview || report.phase == FilePhase::Asking {
            report.is_waiting = true;
            self.importer.desk().hold(file, plan, report);
        } else if let Some(plan) = plan {
            self.save(plan, report).await?;
        }
        Ok(())
    }
}
