//! The steps of an import. Each runs as a task beside the publisher, which only writes the blocks (DS-3).

use std::cell::RefCell;
use std::fs::File;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, FixedOffset};
use domain::validation_error;
use link::datasets;
use runtime::actor::{Handle, Scope};
use runtime::node::ChildRef;
use runtime::reference::{ActorRef, SendError};
use sheets::Sheet;
use tokio::sync::oneshot;
use uuid::Uuid;

use super::blocks::{BlockOutcome, EditBlock, EditDirection, WriteBlock, with_history};
use super::{CataloguePublisher, ITEMS, PublisherPorts};
use crate::import::history::{self, BlockId};
use crate::import::items::{self, FileCheck};
use crate::import::layout::{self, ColumnMapping, ImportLayout};
use crate::import::plan::{self, ImportPlan, PlannedEdit};
use crate::import::view::{ImportPhase, ImportView};
use crate::import::{cashiers, in_background};
use crate::invalid::InvalidRecord;
use crate::requests::{Import, ImportOptions, ImportStep, PublishError};

/// A preview holds its file, which may be large or list PINs, no longer than this.
const PREVIEW_KEPT: Duration = Duration::from_secs(60 * 60);
/// How long a block may wait for the publisher and the database.
const BLOCK_DEADLINE: Duration = Duration::from_secs(120);
/// Retry delay when the publisher's mailbox is full.
const BLOCK_RETRY: Duration = Duration::from_millis(50);

/// The preview that waits for a decision, shared with the task that makes it.
pub(super) type PendingPreview = Rc<RefCell<Option<Preview>>>;

#[derive(Debug)]
pub(super) struct Preview {
    upload: Upload,
    /// `None` if the file was refused.
    checked: Option<CheckedFile>,
    /// Dropping it ends the task that waits for the preview to expire.
    _alive: oneshot::Sender<()>,
}

#[derive(Clone, Debug)]
struct Upload {
    file: Arc<File>,
    scratch: PathBuf,
    options: ImportOptions,
}

/// The header of this file has been read.
struct OpenedFile {
    sheet: Sheet,
    layout: ImportLayout,
}

/// All rows of this file have been compared, and its plan can be applied.
#[derive(Debug)]
struct CheckedFile {
    plan: ImportPlan,
    mapping: ColumnMapping,
}

enum ImportWork {
    Check(Upload, Box<Result<OpenedFile, PublishError>>),
    Apply(CheckedFile),
    Undo(BlockId),
    Nothing,
}

struct ImportJob {
    ports: PublisherPorts,
    publisher: ActorRef<WriteBlock>,
    view: ImportView,
    author: String,
}

impl Handle<Import> for CataloguePublisher {
    async fn handle(
        &mut self,
        Import { subject, id, step }: Import,
        scope: &Scope<Self>,
    ) -> Result<oneshot::Receiver<ImportView>, PublishError> {
        let current = self.ports.imports.borrow().clone();
        if current.phase.is_running() {
            return Err(PublishError::Busy(current.name));
        }

        let is_requested = |other: &str| id.as_ref().is_none_or(|id| id == other);
        let view = ImportView { id: Uuid::now_v7().to_string(), subject, ..ImportView::default() };
        let mut job = ImportJob { ports: self.ports.clone(), publisher: scope.me(), view, author: self.author.clone() };
        let no_preview = || validation_error!("", "bad-no-preview");
        let work = match step {
            ImportStep::Begin { file, name, scratch, options } => {
                let unreadable = |error| PublishError::Refused(format!("{name} cannot be read: {error}"));
                let upload = Upload { file: Arc::new(File::open(file).map_err(unreadable)?), scratch, options };
                job.begin(name, upload).await?
            }
            ImportStep::Undo => {
                let last = BlockId::last(&self.ports.database.reader, subject.dataset()).await?;
                let last = last
                    .filter(|last| is_requested(&last.import))
                    .ok_or_else(|| validation_error!("", "bad-no-undo"))?;
                job.view.id = last.import.clone();
                job.view.name = last.file.clone();
                job.view.phase = ImportPhase::Undoing;
                ImportWork::Undo(last)
            }
            _ if current.subject != subject || !is_requested(&current.id) => return Err(no_preview().into()),
            ImportStep::Recheck(options) => {
                let upload = self.preview.borrow().as_ref().ok_or_else(no_preview)?.upload.clone();
                job.begin(current.name, Upload { options, ..upload }).await?
            }
            ImportStep::Apply => {
                let checked = self.preview.borrow_mut().as_mut().and_then(|preview| preview.checked.take());
                let checked = checked.ok_or_else(no_preview)?;
                job.view = ImportView { phase: ImportPhase::Applying, options: None, ..current };
                ImportWork::Apply(checked)
            }
            ImportStep::Discard => ImportWork::Nothing,
        };

        self.preview.take();
        job.send_view();
        let (done, outcome) = oneshot::channel();
        scope.spawn(job.run(work, self.preview.clone(), done));
        Ok(outcome)
    }
}

/// Apply a plan that was made elsewhere, as the import that `ports.imports` shows.
pub(crate) async fn apply_plan(
    ports: PublisherPorts,
    publisher: &ChildRef<CataloguePublisher>,
    plan: ImportPlan,
) -> Result<ImportView, PublishError> {
    let view = ports.imports.borrow().clone();
    let mut job = ImportJob { ports, publisher: publisher.reference(), view, author: String::new() };
    job.apply(CheckedFile { plan, mapping: ColumnMapping::default() }).await?;
    Ok(job.view)
}

impl ImportJob {
    fn send_view(&self) {
        self.ports.imports.send_replace(self.view.clone());
    }

    /// Read the header. A preview goes on with columns that cannot be used, so that the user can map them.
    async fn begin(&mut self, name: String, upload: Upload) -> Result<ImportWork, PublishError> {
        let view = &mut self.view;
        let options = &upload.options;
        let remembered = history::mappings(&self.ports.database.reader, view.subject.dataset()).await?;
        let known = layout::recogniser(view.subject, &options.map, &remembered);
        let sheet_options = sheets::SheetOptions { encoding: options.encoding.clone(), sheet: options.sheet.clone() };
        let file = upload.file.try_clone()?;
        let sheet = in_background(move || Ok(Sheet::read(file, &sheet_options, &known))).await?;
        let sheet = sheet.map_err(|invalid| invalid.within(&name, " "))?;

        view.name = name.clone();
        view.phase = ImportPhase::Checking;
        view.source = sheet.source().to_string();
        view.bytes_total = sheet.bytes_total();
        let layout = ImportLayout::of(sheet.header(), &options.map, &remembered, view)
            .map_err(|invalid| InvalidRecord::Row { file: name, line: sheet.header_row(), invalid }.into());
        tracing::info!(file = %view.name, bytes = view.bytes_total, "import started");
        match layout {
            Err(error) if !options.preview => Err(error),
            layout => Ok(ImportWork::Check(upload, Box::new(layout.map(|layout| OpenedFile { sheet, layout })))),
        }
    }

    async fn run(mut self, work: ImportWork, waiting: PendingPreview, done: oneshot::Sender<ImportView>) {
        let (_alive, replaced) = oneshot::channel();
        let outcome = match work {
            ImportWork::Check(upload, opened) => match self.check(&upload, *opened).await {
                mut outcome if upload.options.preview => {
                    self.view.options = Some(upload.options.clone());
                    let checked = outcome.as_mut().ok().and_then(Option::take);
                    waiting.replace(Some(Preview { upload, checked, _alive }));
                    outcome.map(drop)
                }
                Ok(Some(checked)) => self.apply(checked).await,
                outcome => outcome.map(drop),
            },
            ImportWork::Apply(checked) => self.apply(checked).await,
            ImportWork::Undo(last) => self.undo(last).await,
            ImportWork::Nothing => {
                done.send(self.view).ok();
                return;
            }
        };

        if let Err(error) = outcome {
            self.view.phase = ImportPhase::Failed;
            self.view.failure = Some(failure_of(error));
        }
        self.send_view();
        let view = self.view;
        tracing::info!(
            file = %view.name, phase = ?view.phase, rows = view.rows, changed = view.changed, bad_rows = view.bad_rows,
            failure = view.failure.as_ref().map(ToString::to_string), "import finished"
        );

        let is_waiting = view.options.is_some();
        done.send(view).ok();
        if is_waiting && tokio::time::timeout(PREVIEW_KEPT, replaced).await.is_err() {
            waiting.take();
            self.ports.imports.send_replace(ImportView::default());
        }
    }

    /// `None` if the file is refused for its bad rows.
    async fn check(
        &mut self,
        upload: &Upload,
        opened: Result<OpenedFile, PublishError>,
    ) -> Result<Option<CheckedFile>, PublishError> {
        let OpenedFile { sheet, layout } = opened?;
        let db = &self.ports.database.reader;
        let scratch = &upload.scratch;
        let dataset = self.view.subject.dataset();
        let mut plan = ImportPlan::new(scratch, datasets::version(db, dataset).await?)?;
        let check = FileCheck {
            db,
            scratch,
            layout: &layout,
            view: &mut self.view,
            progress: &self.ports.imports,
            plan: &mut plan,
        };
        match dataset {
            ITEMS => items::check(check, sheet, upload.options.vat.as_deref()).await?,
            _ => cashiers::check(check, sheet).await?,
        }

        let is_good = self.view.bad_rows == 0 || upload.options.skip_bad;
        self.view.phase = if is_good { ImportPhase::Previewed } else { ImportPhase::Refused };
        Ok(is_good.then_some(CheckedFile { plan, mapping: layout.mapping }))
    }

    async fn apply(&mut self, CheckedFile { plan, mapping }: CheckedFile) -> Result<(), PublishError> {
        self.view.phase = ImportPhase::Applying;
        self.send_view();
        let dataset = self.view.subject.dataset();
        let now = self.ports.clock.now();
        let first_version = plan.version;
        if !mapping.fields.is_empty() {
            history::remember(&self.ports.database.writer, dataset, &self.view.id, &mapping).await?;
        }

        // The next block is prepared while this one is written.
        let prepare = |plan| in_background(move || prepare_block(plan, dataset, now));
        let mut id = BlockId { dataset, import: self.view.id.clone(), number: 0, file: self.view.name.clone() };
        let mut next = prepare(plan);
        while let Some(PreparedBlock { packed, edits, remaining }) = next.await? {
            next = prepare(remaining);
            // Each row takes one version, so any other version means that somebody else has written too.
            let direction = EditDirection::Apply { packed, version: first_version + self.view.changed };
            self.write(EditBlock::new(&id, edits, direction, &self.author)).await?;
            id.number += 1;
        }
        self.view.phase = ImportPhase::Done;
        Ok(())
    }

    async fn undo(&mut self, mut id: BlockId) -> Result<(), PublishError> {
        while let Some(packed) = id.load(&self.ports.database.reader).await? {
            let reversed = |edit: PlannedEdit| PlannedEdit { before: edit.after, after: edit.before, ..edit };
            let edits = plan::unpack(&packed)?.into_iter().map(reversed).collect();
            self.write(EditBlock::new(&id, edits, EditDirection::Undo, &self.author)).await?;
            id.number -= 1;
        }
        self.view.phase = ImportPhase::Undone;
        Ok(())
    }

    async fn write(&mut self, block: EditBlock) -> Result<(), PublishError> {
        let message = WriteBlock(Arc::new(block));
        let deadline = tokio::time::Instant::now() + BLOCK_DEADLINE;
        let BlockOutcome { published, conflicts } = loop {
            match self.publisher.ask_within(BLOCK_DEADLINE, message.clone()).await {
                Err(SendError::Full) if tokio::time::Instant::now() < deadline => tokio::time::sleep(BLOCK_RETRY).await,
                answer => break answer.map_err(super::not_stored)??,
            }
        };

        for key in &conflicts {
            self.view.note("kept", "", key);
        }
        self.view.changed += published.changed;
        self.ports.imports.send_modify(|current| current.changed = self.view.changed);
        Ok(())
    }
}

struct PreparedBlock {
    packed: Vec<u8>,
    edits: Vec<PlannedEdit>,
    remaining: ImportPlan,
}

/// Takes the next block from the plan, and gives its changed items their price history.
fn prepare_block(
    mut plan: ImportPlan,
    dataset: &str,
    now: DateTime<FixedOffset>,
) -> Result<Option<PreparedBlock>, PublishError> {
    let Some(packed) = plan.pop()? else { return Ok(None) };
    let mut edits = plan::unpack(&packed)?;
    for edit in edits.iter_mut().filter(|edit| dataset == ITEMS && !edit.is_schedule) {
        if let (Some(new), Some(old)) = (&mut edit.after, &edit.before) {
            *new = with_history(new, old, now)?.into();
        }
    }
    Ok(Some(PreparedBlock { packed, edits, remaining: plan }))
}

fn failure_of(error: PublishError) -> InvalidRecord {
    match error {
        PublishError::Invalid(invalid) => invalid,
        PublishError::NotStored(why) => InvalidRecord::Other(validation_error!("", "bad-import-stopped", why = why)),
        other => InvalidRecord::Other(validation_error!("", "bad-import-stopped", why = other)),
    }
}
