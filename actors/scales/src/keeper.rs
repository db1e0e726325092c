//! The keeper of one scale: does what its [`Reconciler`] decides, one step at a time.
//!
//! It owns the connection to the scale and the records of its contents, from which it resumes after a restart. Steps
//! are short, so a user's request waits a second or two unless the scale does not answer.

use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use chrono::TimeDelta;
use db::database::Database;
use devices::label_scale::{
    LabelScale, LabelScaleError, LabelScaleProtocol, LabelScaleSetup, LabelScaleStatus, LabelScaleTiming,
    PartialFailure, ScaleCapabilities, ScaleItem, ScaleTotal,
};
use devices::port::Connector;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::spec::StartError;
use sea_orm::DbErr;
use tokio::sync::{Notify, watch};
use tokio::time::Instant;

use crate::goods::ScaleGoods;
use crate::plan;
use crate::reconciler::{ContentsChange, ReadBackResult, Reconciler, ScaleContents, StepOutcome, SyncStep};
use crate::records::ScaleRecords;
use crate::requests::{Do, ReadBack, ScaleAssortment, ScaleCommand, ScaleCommandError, ShowShelf, TOTALS_MAX, Totals};
use crate::view::{ScaleBoard, ScalePhase, ScaleView};

/// The first batch has this many articles; later batches are as large as fits into a second.
const BATCH_FIRST: usize = 16;
const BATCH_MAX: usize = 512;
/// The batch size is halved if a batch takes longer than this, and doubled if it takes less than half.
const BATCH_DURATION_MAX: Duration = Duration::from_secs(1);
/// A clock that is further off prints wrong dates around midnight.
const CLOCK_OFF_MAX: TimeDelta = TimeDelta::seconds(60);
/// A step may take this long. Clearing a scale takes about a minute.
const TURN_TIMEOUT: Duration = Duration::from_secs(3600);
/// Pause after the records could not be written.
const RECORDS_RETRY: Duration = Duration::from_secs(5);

/// One scale of the store.
#[derive(Clone)]
pub struct ScaleSettings {
    /// Unique in the store.
    pub name: String,
    /// Its department in the plan; may be empty.
    pub department: String,
    pub protocol: &'static LabelScaleProtocol,
    /// The address is displayed, and serves to detect that the device was changed.
    pub address: String,
    pub connector: Connector,
    pub password: Option<[u8; 4]>,
    /// A rate limit, for a line shared with other devices.
    pub articles_per_second_max: Option<u32>,
    pub timing: LabelScaleTiming,
}

/// What the keepers of a store share.
#[derive(Clone, Debug)]
pub struct KeeperPorts {
    pub database: Database,
    pub goods: watch::Receiver<Arc<ScaleGoods>>,
    pub board: ScaleBoard,
    pub clock: Clock,
}

pub struct ScaleKeeper {
    settings: ScaleSettings,
    ports: KeeperPorts,
    records: ScaleRecords,
    reconciler: Reconciler,
    driver: Box<dyn LabelScale>,
    /// The driver's current configuration.
    setup: LabelScaleSetup,
    abilities: ScaleCapabilities,
    batch_size: usize,
    started: Instant,
    wake_up: Arc<Notify>,
    view: ScaleView,
    /// These changes could not be written. They are retried before anything else.
    unsaved: Vec<ContentsChange>,
}

/// Do one step. Sender: its own task. Answer: the pause before the next step. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Duration")]
struct Turn;

impl ScaleKeeper {
    pub async fn new(settings: ScaleSettings, ports: KeeperPorts) -> Result<ScaleKeeper, StartError> {
        let device = format!("{} {}", settings.protocol.name, settings.address);
        let opened = ScaleRecords::open(ports.database.clone(), &settings.name, &device).await;
        let (records, contents): (ScaleRecords, ScaleContents) = opened.map_err(StartError::new)?;

        let setup =
            LabelScaleSetup { password: settings.password, timing: settings.timing, ..LabelScaleSetup::default() };
        let driver = (settings.protocol.driver)(settings.connector.clone(), setup);
        let view = ScaleView {
            department: settings.department.clone(),
            title: settings.protocol.title,
            address: settings.address.clone(),
            ..ScaleView::default()
        };
        Ok(ScaleKeeper {
            abilities: driver.abilities(),
            setup,
            reconciler: Reconciler::new(contents),
            batch_size: BATCH_FIRST,
            started: Instant::now(),
            wake_up: Arc::default(),
            settings,
            ports,
            records,
            driver,
            view,
            unsaved: Vec::new(),
        })
    }

    /// Recompute what should be on the scale.
    fn replan(&mut self) {
        let goods = self.ports.goods.borrow_and_update().clone();
        // Version 0 means that the datasets have not been read yet, not that the scale should be empty.
        let department = match goods.department(&self.settings.department) {
            Some(department) if goods.version > 0 => department,
            _ => return self.reconciler.want(None, &self.abilities),
        };

        let setup = LabelScaleSetup {
            weight_prefix: department.weight_prefix,
            piece_prefix: department.piece_prefix,
            barcode_value: plan::barcode_value(&department),
            ..self.setup
        };
        if setup != self.setup {
            self.setup = setup;
            self.reconciler.lose_contact();
        }
        let wanted = Arc::new(plan::plan_for(&goods, &department, &self.abilities));
        self.reconciler.want(Some(wanted), &self.abilities);
    }

    async fn turn(&mut self) -> Result<Duration, DbErr> {
        self.record(Vec::new()).await?;
        if self.ports.goods.has_changed().unwrap_or(false) {
            self.replan();
        }
        let clock_ms = self.ports.clock.now_ms();
        let changes = self.reconciler.check_if_due(clock_ms);
        self.record(changes).await?;

        let step = self.reconciler.next(self.batch_size, self.started.elapsed(), clock_ms);
        if let SyncStep::Rest(rest) = step {
            self.publish_view();
            return Ok(rest);
        }

        let changes = self.reconciler.before(&step);
        self.record(changes).await?;
        if !self.reconciler.has_contact() {
            // Use a fresh driver: the device may have been swapped while contact was lost.
            self.driver = (self.settings.protocol.driver)(self.settings.connector.clone(), self.setup);
        }
        let began = Instant::now();
        let outcome = self.perform(&step).await;
        let took = began.elapsed();
        self.record_outcome(&step, outcome).await?;

        let abilities = self.driver.abilities();
        // Until it has reached its scale, a driver reports only default capacities.
        if abilities != self.abilities && self.reconciler.has_contact() {
            self.abilities = abilities;
            self.replan();
        }
        let pause = self.pace(&step, took);
        self.publish_view();
        Ok(pause)
    }

    async fn record_outcome(&mut self, step: &SyncStep, outcome: StepOutcome) -> Result<(), DbErr> {
        if let StepOutcome::Greeted { status, .. } = &outcome {
            self.view.model.clone_from(&status.model);
        }
        let changes = self.reconciler.after(step, outcome, self.started.elapsed());
        match self.reconciler.failure() {
            None => self.view.heard_ms = Some(self.ports.clock.now_ms()),
            Some(failure) => {
                self.view.last_failure = Some(failure.to_owned());
                self.view.failed_ms = Some(self.ports.clock.now_ms());
            }
        }
        self.record(changes).await
    }

    /// Persist changes, then apply them (SC-1). If the write fails, they are kept for the next attempt.
    async fn record(&mut self, changes: Vec<ContentsChange>) -> Result<(), DbErr> {
        self.unsaved.extend(changes);
        self.records.save(&self.unsaved).await?;
        for change in self.unsaved.drain(..) {
            if let ContentsChange::Written(items) = &change {
                self.view.written += items.len() as u64;
            }
            self.reconciler.apply(&change);
        }
        Ok(())
    }

    async fn perform(&mut self, step: &SyncStep) -> StepOutcome {
        match step {
            SyncStep::Greet => match self.driver.status().await {
                Ok(status) => StepOutcome::Greeted { clock_is_off: self.clock_is_off(&status), status },
                Err(error) => StepOutcome::Failed(error),
            },
            SyncStep::SetTime => outcome_of(self.driver.set_time(self.ports.clock.now().naive_local()).await),
            SyncStep::Clear => outcome_of(self.driver.clear().await),
            SyncStep::Keys(keys) => outcome_of(self.driver.set_hot_keys(keys).await),
            SyncStep::Erase(plus) => {
                let erased = self.driver.delete(plus).await;
                self.batch_outcome(erased)
            }
            SyncStep::Write(items) => {
                let written = self.driver.upload(items).await;
                self.batch_outcome(written)
            }
            SyncStep::ReadBack(items) => self.read_back(items).await,
            SyncStep::Rest(_) => StepOutcome::Done,
        }
    }

    fn clock_is_off(&self, status: &LabelScaleStatus) -> bool {
        let now = self.ports.clock.now().naive_local();
        if !self.abilities.time {
            return false;
        }
        match status.clock {
            Some(scale_time) => (scale_time - now).abs() > CLOCK_OFF_MAX,
            // Its clock cannot be read, so set it on first contact.
            None => self.view.heard_ms.is_none(),
        }
    }

    fn batch_outcome(&self, result: Result<usize, PartialFailure>) -> StepOutcome {
        match result {
            Ok(_) => StepOutcome::Done,
            Err(halted) => StepOutcome::Halted { halted, batch_items: self.driver.batch_items() },
        }
    }

    async fn read_back(&mut self, items: &[ScaleItem]) -> StepOutcome {
        let mut read = Vec::with_capacity(items.len());
        for item in items {
            match self.driver.read_back(item.plu).await {
                Ok(found) => read.push(ReadBackResult { kept: self.driver.as_stored(item), found }),
                // An unreadable article counts as a mismatch.
                Err(LabelScaleError::Refused { .. } | LabelScaleError::Protocol { .. }) => {
                    read.push(ReadBackResult { kept: self.driver.as_stored(item), found: None });
                }
                Err(error) if read.is_empty() => return StepOutcome::Failed(error),
                // The next step will hit the same error and report it.
                Err(_) => break,
            }
        }
        StepOutcome::Read(read)
    }

    /// Adjust the batch size, and return the pause that the rate limit requires.
    fn pace(&mut self, step: &SyncStep, took: Duration) -> Duration {
        let count = match step {
            SyncStep::Write(items) | SyncStep::ReadBack(items) => items.len(),
            SyncStep::Erase(plus) => plus.len(),
            _ => return Duration::ZERO,
        };
        if took > BATCH_DURATION_MAX {
            self.batch_size = (self.batch_size / 2).max(1);
        } else if took < BATCH_DURATION_MAX / 2 && count >= self.batch_size {
            self.batch_size = (self.batch_size * 2).min(BATCH_MAX);
        }

        let Some(limit) = self.settings.articles_per_second_max.filter(|limit| *limit > 0) else {
            return Duration::ZERO;
        };
        self.batch_size = self.batch_size.min(limit as usize).max(1);
        Duration::from_secs_f64(count as f64 / f64::from(limit)).saturating_sub(took)
    }

    fn publish_view(&mut self) {
        let reconciler = &self.reconciler;
        let contents = reconciler.contents();
        let wanted_version = reconciler.plan().map_or(0, |wanted| wanted.version);
        let has_all = reconciler.is_equal() && reconciler.set_aside_count() == 0;
        let view = ScaleView {
            phase: self.phase(),
            wanted: reconciler.plan().map_or(0, |wanted| wanted.items.len()),
            waiting: reconciler.waiting(),
            reading: reconciler.reading(),
            left_out: reconciler.plan().map_or(0, |wanted| wanted.left_out.len()),
            set_aside: reconciler.set_aside_count(),
            version: if has_all { wanted_version } else { self.view.version.min(wanted_version.saturating_sub(1)) },
            sells: !contents.begun || !contents.items.is_empty(),
            failure: reconciler.failure().map(str::to_owned),
            differences: reconciler.differences().to_vec(),
            checked_ms: contents.checked_ms,
            ..std::mem::take(&mut self.view)
        };
        self.ports.board.put(&self.settings.name, view.clone());
        self.view = view;
    }

    fn phase(&self) -> ScalePhase {
        let reconciler = &self.reconciler;
        if reconciler.failure().is_some() {
            ScalePhase::Failing
        } else if reconciler.contents().paused {
            ScalePhase::Paused
        } else if reconciler.plan().is_none() {
            ScalePhase::NoPlan
        } else if reconciler.is_held() {
            ScalePhase::Held
        } else if !reconciler.is_equal() {
            ScalePhase::Writing
        } else if self.view.heard_ms.is_none() {
            ScalePhase::Waiting
        } else if reconciler.reading() > 0 {
            ScalePhase::Checking
        } else {
            ScalePhase::Equal
        }
    }
}

fn outcome_of(result: Result<(), LabelScaleError>) -> StepOutcome {
    match result {
        Ok(()) => StepOutcome::Done,
        Err(error) => StepOutcome::Failed(error),
    }
}

impl Actor for ScaleKeeper {
    type State = ScaleView;

    async fn started(&mut self, scope: &Scope<ScaleKeeper>) -> Result<(), StartError> {
        self.replan();
        self.publish_view();

        let me = scope.me::<Turn>();
        let wake_up = self.wake_up.clone();
        let mut goods = self.ports.goods.clone();
        goods.mark_unchanged();
        scope.spawn(async move {
            loop {
                let pause = me.ask_within(TURN_TIMEOUT, Turn).await.unwrap_or(RECORDS_RETRY);
                if pause.is_zero() {
                    // Other actors share this thread.
                    tokio::task::yield_now().await;
                    continue;
                }
                tokio::select! {
                    () = wake_up.notified() => {}
                    changed = goods.changed() => if changed.is_err() { return },
                    () = tokio::time::sleep(pause) => {}
                }
            }
        });
        Ok(())
    }

    async fn stopping(&mut self) {
        self.ports.board.put(&self.settings.name, ScaleView { phase: ScalePhase::Unknown, ..self.view.clone() });
    }

    fn observe(&self) -> ScaleView {
        self.view.clone()
    }
}

impl Handle<Turn> for ScaleKeeper {
    async fn handle(&mut self, _: Turn, _: &Scope<ScaleKeeper>) -> Duration {
        self.turn().await.unwrap_or_else(|error| {
            tracing::error!(scale = %self.settings.name, %error, "the records of what is on the scale cannot be saved");
            self.view.last_failure = Some(format!("the records of what is on the scale cannot be saved: {error}"));
            self.view.failed_ms = Some(self.ports.clock.now_ms());
            self.publish_view();
            RECORDS_RETRY
        })
    }
}

impl Handle<Do> for ScaleKeeper {
    async fn handle(&mut self, message: Do, _: &Scope<ScaleKeeper>) -> Result<(), ScaleCommandError> {
        tracing::info!(scale = %self.settings.name, command = ?message.command, "scale command received");
        let changes = match message.command {
            ScaleCommand::Load => self.reconciler.load(),
            ScaleCommand::WriteAll => self.reconciler.write_all(),
            ScaleCommand::Check => self.reconciler.check(self.ports.clock.now_ms()),
            ScaleCommand::Clear => self.reconciler.clear(),
            ScaleCommand::SetTime if !self.abilities.time => return Err(ScaleCommandError::NoClock),
            ScaleCommand::SetTime => {
                self.reconciler.set_time();
                Vec::new()
            }
        };
        self.record(changes).await.map_err(ScaleCommandError::NotSaved)?;
        self.publish_view();
        self.wake_up.notify_one();
        Ok(())
    }
}

impl Handle<ReadBack> for ScaleKeeper {
    async fn handle(&mut self, message: ReadBack, _: &Scope<ScaleKeeper>) -> Result<ReadBackResult, LabelScaleError> {
        // Refresh the driver's cache: somebody may have just changed the article at the scale.
        self.driver.status().await?;
        let found = self.driver.read_back(message.plu).await?;
        let wanted = self.reconciler.plan().and_then(|wanted| wanted.items.get(&message.plu));
        let expected = wanted.map(|article| self.driver.as_stored(&article.item)).unwrap_or_default();
        Ok(ReadBackResult { kept: expected, found })
    }
}

impl Handle<Totals> for ScaleKeeper {
    async fn handle(&mut self, _: Totals, _: &Scope<ScaleKeeper>) -> Result<Vec<ScaleTotal>, LabelScaleError> {
        let plus: Vec<u32> = self.reconciler.contents().items.keys().copied().take(TOTALS_MAX).collect();
        self.driver.totals(&plus).await
    }
}

impl Handle<ShowShelf> for ScaleKeeper {
    async fn handle(&mut self, _: ShowShelf, _: &Scope<ScaleKeeper>) -> ScaleAssortment {
        let Some(wanted) = self.reconciler.plan().cloned() else { return ScaleAssortment::default() };
        let mut assortment = ScaleAssortment::default();
        for (plu, article) in &wanted.items {
            if let Some(why) = self.reconciler.why_set_aside(*plu) {
                assortment.set_aside.push((*plu, article.code.clone(), why.to_owned()));
            } else if self.reconciler.contents().items.get(plu) != Some(&Some(article.digest)) {
                assortment.waiting.push(*plu);
            }
        }
        assortment.wanted = Some(wanted);
        assortment
    }
}
