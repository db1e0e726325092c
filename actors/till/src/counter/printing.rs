//! The queue of the receipt printer. A task of its own drives the printer, so a sale never has to wait for paper.
//!
//! The queue is in memory only. What a crash takes from it is stored all the same, and can be printed as a copy.

use std::time::Duration;

use chrono::{DateTime, FixedOffset};
use devices::printer::{Charset, DrawerPin, PaperLevel, PrintLine, PrinterError, ReceiptPrinter};
use domain::reason::Reason;
use runtime::clock::Clock;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, timeout};

/// A printer that works is never this far behind a cashier.
const JOBS_MAX: usize = 16;
/// How often a printer with a fault is asked whether it works again.
const RECHECK_INTERVAL: Duration = Duration::from_secs(3);
/// A drawer that opened later than this might find nobody at the till.
const PULSE_TIMEOUT: Duration = Duration::from_secs(10);

/// What a job prints. That decides what happens when it fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum PrintSubject {
    /// The screen names this receipt until another one comes out.
    Receipt(u64),
    /// It is printed as soon as the printer works again, because a closed shift cannot be asked for it.
    ZReport,
    #[default]
    Other,
}

/// A job with neither a document nor a pulse only asks the printer for its state.
#[derive(Clone, Debug, Default)]
pub(crate) struct PrinterJob {
    pub(crate) document: Vec<PrintLine>,
    pub(crate) opens_drawer: bool,
    pub(crate) subject: PrintSubject,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PrinterState {
    pub(crate) fault: Option<PrinterFault>,
    /// The number of the last receipt, if it did not come out.
    pub(crate) unprinted: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PrinterFault {
    pub(crate) reason: Reason,
    pub(crate) since: DateTime<FixedOffset>,
}

struct QueuedJob {
    job: PrinterJob,
    at: Instant,
    done: oneshot::Sender<Result<(), PrinterError>>,
}

/// Clones share one printer. Its task ends when the last of them is dropped and the queue is empty.
#[derive(Clone)]
pub(crate) struct PrintQueue {
    jobs: mpsc::Sender<QueuedJob>,
    state: watch::Sender<PrinterState>,
    pub(crate) charset: Charset,
}

impl PrintQueue {
    pub(crate) fn start(printer: Box<dyn ReceiptPrinter>, clock: Clock) -> PrintQueue {
        let (jobs, queued) = mpsc::channel(JOBS_MAX);
        let state = watch::Sender::new(PrinterState::default());
        let charset = printer.charset();
        tokio::spawn(PrintWorker { printer, clock, state: state.clone(), owed_report: None }.run(queued));
        PrintQueue { jobs, state, charset }
    }

    /// Queues the job at once. The answer need not be awaited; the driver's deadlines limit the wait for it.
    pub(crate) fn submit(&self, job: PrinterJob) -> impl Future<Output = Result<(), PrinterError>> + use<> {
        let (done, outcome) = oneshot::channel();
        let subject = job.subject;
        if self.jobs.try_send(QueuedJob { job, at: Instant::now(), done }).is_err() {
            tracing::warn!(?subject, "the queue of the receipt printer is full");
            if let PrintSubject::Receipt(sequence) = subject {
                self.state.send_modify(|state| state.unprinted = Some(sequence));
            }
        }
        async move {
            let dropped = || PrinterError::Offline { reason: "too much is waiting for it".to_owned() };
            outcome.await.unwrap_or_else(|_| Err(dropped()))
        }
    }

    /// Queues the job for a caller who does not wait for it. A failure shows in the [state](PrintQueue::state).
    pub(crate) fn enqueue(&self, job: PrinterJob) {
        drop(self.submit(job));
    }

    pub(crate) fn state(&self) -> PrinterState {
        self.state.borrow().clone()
    }

    pub(crate) fn watch(&self) -> watch::Receiver<PrinterState> {
        self.state.subscribe()
    }
}

struct PrintWorker {
    printer: Box<dyn ReceiptPrinter>,
    clock: Clock,
    state: watch::Sender<PrinterState>,
    /// The last Z report, if nothing of it has reached the printer.
    owed_report: Option<PrinterJob>,
}

impl PrintWorker {
    async fn run(mut self, mut queue: mpsc::Receiver<QueuedJob>) {
        loop {
            let is_healthy = self.state.borrow().fault.is_none() && self.owed_report.is_none();
            let next = if is_healthy { Ok(queue.recv().await) } else { timeout(RECHECK_INTERVAL, queue.recv()).await };
            match next {
                Ok(Some(QueuedJob { mut job, at, done })) => {
                    job.opens_drawer &= at.elapsed() < PULSE_TIMEOUT;
                    done.send(self.carry_out(job).await).ok();
                }
                Ok(None) => return,
                Err(_) => {
                    let job = self.owed_report.take().unwrap_or_default();
                    self.carry_out(job).await.ok();
                }
            }
        }
    }

    async fn carry_out(&mut self, job: PrinterJob) -> Result<(), PrinterError> {
        let outcome = self.drive(&job).await;

        let before = self.state.borrow().clone();
        let since = before.fault.as_ref().map_or_else(|| self.clock.now(), |fault| fault.since);
        let fault = outcome.clone().err().map(|error| PrinterFault { reason: error.into(), since });
        if let Err(error) = &outcome
            && fault != before.fault
        {
            tracing::warn!(%error, "the receipt printer does not work");
        }

        let unprinted = match job.subject {
            PrintSubject::Receipt(sequence) => outcome.is_err().then_some(sequence),
            PrintSubject::ZReport | PrintSubject::Other => before.unprinted,
        };
        let after = PrinterState { fault, unprinted };
        if after != before {
            self.state.send_replace(after);
        }

        // After `NoAnswer` the report may be on paper, and is not sent again.
        let is_surely_unprinted = outcome.as_ref().is_err_and(|error| *error != PrinterError::NoAnswer);
        if job.subject == PrintSubject::ZReport && is_surely_unprinted {
            self.owed_report = Some(job);
        }
        outcome
    }

    /// The drawer comes first, because it opens even when there is no paper.
    async fn drive(&mut self, job: &PrinterJob) -> Result<(), PrinterError> {
        if job.opens_drawer {
            self.printer.open_drawer(DrawerPin::default()).await?;
        }
        if !job.document.is_empty() {
            return self.printer.print(&job.document).await;
        }
        if job.opens_drawer {
            return Ok(());
        }
        let status = self.printer.status().await?;
        match status.problem {
            _ if status.paper == PaperLevel::Out => Err(PrinterError::PaperOut),
            Some(problem) => Err(PrinterError::Problem(problem)),
            None => Ok(()),
        }
    }
}
