//! The task that checks files for the pages, and moves or undoes when the state asks for it.

use std::cell::Cell;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use db::database::Database;
use imports::{FlowError, Phrase};
use link::notifier::Notifier;
use program::feature::NodeContext;
use runtime::clock::Clock;
use runtime::spec::Strategy;
use tokio::sync::watch;

use crate::files;
use crate::mover::Mover;
use crate::ports::MovePorts;
use crate::sales::SALES;
use crate::state::{MoveState, MoveTask};
use crate::survey::{FileSurvey, SurveyStamp};

const PAUSE: Duration = Duration::from_millis(10);
/// A task is tried so often, five seconds apart, while the database or the account book is away.
const TRIES_MAX: u32 = 6;
/// A survey holds the receipts of the proof in memory, so one that nobody has replaced is dropped.
const SURVEY_KEPT: Duration = Duration::from_secs(3_600);
/// Files have people's data, so they are not kept longer than this, and neither is what undoes a move.
const FILES_KEPT_MS: i64 = 30 * 24 * 3_600 * 1_000;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum WorkStage {
    #[default]
    Idle,
    Checking,
    Proving,
    Items,
    Stock,
    Customers,
    Sales,
    Pictures,
    Undoing,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct WorkProgress {
    pub(crate) stage: WorkStage,
    pub(crate) file: String,
    pub(crate) percent: Option<u64>,
}

impl WorkProgress {
    pub(crate) fn advance(progress: &watch::Sender<WorkProgress>, done: u64, total: u64) {
        progress.send_modify(|progress| progress.percent = (done * 100).checked_div(total));
    }
}

/// It is the latest survey of this process, or why that could not be made.
#[derive(Clone, Default)]
pub(crate) enum SurveySlot {
    #[default]
    Empty,
    Made(Arc<FileSurvey>),
    Failed(Phrase),
}

/// What the pages and the task of one process share.
#[derive(Clone)]
pub(crate) struct MoveDesk {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
    /// Temporary files go here.
    pub(crate) folder: Arc<Path>,
    pub(crate) ports: Arc<dyn MovePorts>,
    pub(crate) progress: watch::Sender<WorkProgress>,
    pub(crate) survey: watch::Sender<SurveySlot>,
    is_survey_wanted: Arc<AtomicBool>,
    bell: Notifier,
}

impl MoveDesk {
    pub(crate) fn register(context: &mut NodeContext, ports: Arc<dyn MovePorts>) -> MoveDesk {
        let desk = MoveDesk {
            database: context.database.clone(),
            clock: context.clock.clone(),
            folder: context.folder.as_path().into(),
            ports,
            progress: watch::Sender::default(),
            survey: watch::Sender::default(),
            is_survey_wanted: Arc::default(),
            bell: Notifier::new(),
        };
        let own = desk.clone();
        let tries = Cell::new(0);
        let work = async move || {
            let outcome = own.work(&tries).await;
            own.begin_stage(WorkStage::Idle, "");
            outcome.map_err(|error| error.phrase(&SALES))
        };
        context.tree.group("move-in", Strategy::OneForOne);
        context.tree.child(program::follower::follower("move-in/worker", &desk.bell, PAUSE, work));
        desk
    }

    pub(crate) fn begin_stage(&self, stage: WorkStage, file: &str) {
        self.progress.send_replace(WorkProgress { stage, file: file.to_owned(), percent: None });
    }

    /// Makes the task look at the state now, and survey the files if that is due.
    pub(crate) fn wake(&self) {
        self.is_survey_wanted.store(true, Ordering::Release);
        self.bell.notify();
    }

    pub(crate) fn survey_for(&self, stamp: &SurveyStamp) -> Option<Arc<FileSurvey>> {
        match &*self.survey.borrow() {
            SurveySlot::Made(survey) if survey.stamp == *stamp => Some(survey.clone()),
            _ => None,
        }
    }

    async fn work(&self, tries: &Cell<u32>) -> Result<(), FlowError> {
        let mut state = MoveState::read(&self.database.reader).await?;
        if self.ports.is_in_charge() && state != MoveState::default() {
            match &state.task {
                Some(task) => self.run(task, &state, tries).await?,
                None => self.drop_outdated(&state).await?,
            }
            state = MoveState::read(&self.database.reader).await?;
        }

        let earlier = self.survey.borrow().clone();
        let earlier = if let SurveySlot::Made(survey) = earlier { Some(survey) } else { None };
        if state.task.is_none() && self.is_survey_wanted.swap(false, Ordering::AcqRel) {
            if self.survey_for(&SurveyStamp::read(&self.database.reader, &state).await?).is_none() {
                let made = self.survey(&state, earlier.as_deref()).await;
                let failed = |error: FlowError| SurveySlot::Failed(error.phrase(&SALES));
                self.survey.send_replace(made.map_or_else(failed, |survey| SurveySlot::Made(Arc::new(survey))));
            }
        } else if earlier.is_some_and(|survey| survey.made.elapsed() > SURVEY_KEPT) {
            self.survey.send_replace(SurveySlot::Empty);
        }
        Ok(())
    }

    async fn run(&self, task: &MoveTask, state: &MoveState, tries: &Cell<u32>) -> Result<(), FlowError> {
        self.survey.send_replace(SurveySlot::Empty);
        let mover = Mover::new(self, task);
        let outcome = mover.run(state).await;
        let may_pass = matches!(outcome, Err(FlowError::Database(_) | FlowError::Refused(_)));
        if may_pass && tries.replace(tries.get() + 1) < TRIES_MAX {
            return outcome;
        }
        tries.set(0);
        tracing::info!(task = ?task.kind, who = %task.who, is_done = outcome.is_ok(), "a task of moving in has ended");
        mover.end(outcome.err()).await
    }

    async fn drop_outdated(&self, state: &MoveState) -> Result<(), FlowError> {
        let oldest_ms = self.clock.trusted().ms() - FILES_KEPT_MS;
        if let Some(undo) = &state.undo
            && (undo.began_ms < oldest_ms || undo.has_sold(&self.database.reader).await?)
        {
            self.make_final(state).await?;
        }
        for file in state.waiting_files().filter(|file| file.added_ms < oldest_ms) {
            self.remove_file(&file.id).await?;
        }
        Ok(())
    }

    pub(crate) async fn remove_file(&self, id: &str) -> Result<(), FlowError> {
        let remove = |state: &mut MoveState| {
            state.waiting_file_mut(id)?;
            state.files.retain(|file| file.id != id);
            Ok(())
        };
        MoveState::change_at_rest(&self.database, remove).await?;
        Ok(files::delete(&self.database, id).await?)
    }
}
