//! Sends labels to printers, and remembers the latest jobs.
//!
//! There is no queue: a printer that is busy or has a fault refuses a job, and the person at the page decides. A job
//! that may have reached the printer is never sent again.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use db::database::Database;
use devices::label_printer::zpl::ZplJob;
use devices::label_printer::{self, JobNotSent, LabelJobOutcome, StatusCheck};
use devices::port::{self, PortAddress};
use sea_orm::DbErr;
use tokio::sync::watch;
use uuid::Uuid;

use super::sent_jobs::{self, SentJob, SentOutcome};

/// At most this many jobs are remembered, and at most this many are being sent.
pub(super) const JOBS_MAX: usize = 50;
/// This is enough to learn that a printer cannot be reached or has a fault. A longer job goes on by itself.
const OUTCOME_WAIT: Duration = Duration::from_secs(5);

#[derive(Clone, Debug)]
pub enum LabelJobState {
    Sending,
    NotSent(Arc<JobNotSent>),
    Sent(LabelJobOutcome),
}

pub struct LabelJobRequest {
    /// The form brings it, so that a form that arrives twice prints once.
    pub key: Uuid,
    pub who: String,
    pub at_ms: i64,
    pub printer_name: String,
    pub address: PortAddress,
    pub check: StatusCheck,
    pub zpl: ZplJob,
}

#[derive(Clone, Debug)]
pub struct LabelJob {
    key: Uuid,
    /// A job from before the server's start has none.
    address: Option<PortAddress>,
    state: watch::Receiver<LabelJobState>,
    pub who: String,
    pub at_ms: i64,
    pub printer_name: String,
    pub labels: u32,
}

impl LabelJob {
    fn of_earlier_start(key: Uuid, sent: SentJob) -> LabelJob {
        let SentJob { who, at_ms, printer_name, labels, outcome } = sent;
        let (_, state) = watch::channel(LabelJobState::Sent(outcome.into()));
        LabelJob { key, address: None, state, who, at_ms, printer_name, labels }
    }

    pub fn state(&self) -> LabelJobState {
        let has_ended = self.state.has_changed().is_err();
        match self.state.borrow().clone() {
            // Its task was dropped, as when the pages stop.
            LabelJobState::Sending if has_ended => LabelJobState::Sent(LabelJobOutcome::Uncertain),
            state => state,
        }
    }

    fn is_sending(&self) -> bool {
        matches!(self.state(), LabelJobState::Sending)
    }
}

#[derive(Debug)]
pub enum LabelJobRefusal {
    /// A job with this key has left for the printer before.
    Repeated,
    Busy,
    /// The earlier jobs cannot be read, so nobody knows whether this one repeats any.
    Database(DbErr),
}

/// Clones share their state.
#[derive(Clone, Debug, Default)]
pub struct LabelJobs(Arc<Mutex<VecDeque<LabelJob>>>);

impl LabelJobs {
    /// Returns the newest first.
    pub async fn latest(&self, database: &Database) -> Result<Vec<LabelJob>, DbErr> {
        let mut sent = sent_jobs::all(&database.reader).await?;
        let mut jobs = Vec::from_iter(self.lock().iter().cloned());
        sent.retain(|key, _| jobs.iter().all(|job| job.key != *key));
        jobs.extend(sent.into_iter().map(|(key, sent)| LabelJob::of_earlier_start(key, sent)));
        jobs.sort_by_key(|job| Reverse(job.at_ms));
        Ok(jobs)
    }

    /// Starts a job, and returns its state once it has ended or [`OUTCOME_WAIT`] has passed.
    pub async fn print(&self, database: &Database, request: LabelJobRequest) -> Result<LabelJobState, LabelJobRefusal> {
        let LabelJobRequest { key, who, at_ms, printer_name, address, check, zpl } = request;
        if sent_jobs::all(&database.reader).await.map_err(LabelJobRefusal::Database)?.contains_key(&key) {
            return Err(LabelJobRefusal::Repeated);
        }
        let labels = zpl.labels();
        // This is all that is known if the server stops during the job.
        let outcome = SentOutcome::Uncertain;
        let sending = SentJob { who: who.clone(), at_ms, printer_name: printer_name.clone(), labels, outcome };
        let (report, mut state) = watch::channel(LabelJobState::Sending);
        let connector = port::connector(address.clone());
        let job = LabelJob { key, address: Some(address), state: state.clone(), who, at_ms, printer_name, labels };
        self.admit(job.clone())?;

        // A visitor who closes the page must not cut the job short.
        let database = database.clone();
        tokio::spawn(async move {
            sent_jobs::note(&database, key, Some(sending.clone())).await;
            let printed = label_printer::print(&connector, check, &zpl).await;
            let sent = printed.as_ref().ok().map(|outcome| SentJob { outcome: (*outcome).into(), ..sending });
            sent_jobs::note(&database, key, sent).await;
            report.send_replace(match printed {
                Ok(outcome) => LabelJobState::Sent(outcome),
                Err(error) => LabelJobState::NotSent(Arc::new(error)),
            });
        });
        tokio::time::timeout(OUTCOME_WAIT, state.changed()).await.ok();
        Ok(job.state())
    }

    fn admit(&self, job: LabelJob) -> Result<(), LabelJobRefusal> {
        let mut jobs = self.lock();
        if jobs.iter().any(|known| known.key == job.key && !matches!(known.state(), LabelJobState::NotSent(_))) {
            return Err(LabelJobRefusal::Repeated);
        }
        if jobs.iter().any(|known| known.address == job.address && known.is_sending()) {
            return Err(LabelJobRefusal::Busy);
        }
        if jobs.len() == JOBS_MAX {
            let oldest = jobs.iter().rposition(|known| !known.is_sending()).ok_or(LabelJobRefusal::Busy)?;
            jobs.remove(oldest);
        }
        jobs.push_front(job);
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<LabelJob>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
