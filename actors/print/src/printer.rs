//! The actor of one printer: it checks the printer, takes a job, prints it and reports.
//!
//! It connects anew for each job. A network printer takes one connection at a time, and tills print on it themselves
//! while their server is away.

use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use devices::port::{PortAddress, connector};
use devices::printer::{Paper, PrinterError, PrinterKind, PrinterProblem, ReceiptPrinter};
use link::bell::Bell;
use messages::v1::kitchen::{Printer, Trouble};
use runtime::actor::{Actor, Handle, Scope};
use runtime::node::ChildRef;
use runtime::spec::StartError;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};
use web::texts::Language;

use crate::paper;
use crate::queue::Outcome;
use crate::spooler::{Finished, HasWork, Spooler, Status, Take};

/// How often an idle or broken printer is checked.
const CHECK_EVERY: Duration = Duration::from_secs(1);
const STATUS_WITHIN: Duration = Duration::from_secs(2);
/// Even a slow impact printer finishes a short ticket in this time, and five lines in each further second.
const PRINTED_WITHIN: Duration = Duration::from_secs(6);
const SHORT_TICKET_LINES: usize = 30;
const PER_LINE: Duration = Duration::from_millis(200);

/// Where the queue runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// Printers are watched all the time.
    Server,
    /// Printers are left alone until there is a job, and only those on the network can be reached.
    Till,
}

#[derive(Clone)]
pub(crate) struct PrinterActor {
    /// It serves the printer with this index among the outlets, if there is one.
    pub(crate) index: usize,
    pub(crate) place: Place,
    pub(crate) spooler: ChildRef<Spooler>,
    pub(crate) status: watch::Receiver<Arc<Status>>,
    pub(crate) work: Bell,
    pub(crate) checked: Option<Instant>,
    pub(crate) trouble: Option<Trouble>,
}

/// Print one job, or check the printer. Sender: its own task. Answer: whether a job came out. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "bool")]
struct Work;

impl PrinterActor {
    fn printer(&self) -> Option<(String, Printer)> {
        let status = self.status.borrow();
        let mut printers = status.routing.outlets.iter().filter_map(|it| Some((&it.name, it.printer.as_ref()?)));
        printers.nth(self.index).map(|(name, printer)| (name.clone(), printer.clone()))
    }

    async fn connect(&self, printer: &Printer) -> Result<Box<dyn ReceiptPrinter>, Trouble> {
        let address: PortAddress = printer.address.parse().map_err(|_| Trouble::Fault)?;
        // The same serial port at a till is some other device.
        if self.place == Place::Till && !matches!(address, PortAddress::Tcp { .. }) {
            return Err(Trouble::NoAnswer);
        }
        let kind: PrinterKind = printer.protocol.parse().map_err(|_| Trouble::Fault)?;
        let mut driver = (kind.0.driver)(connector(address));
        let status = timeout(STATUS_WITHIN, driver.status()).await.ok().and_then(Result::ok);
        match status.map(|status| (status.paper, status.problem)) {
            None => Err(Trouble::NoAnswer),
            Some((Paper::Out, _)) => Err(Trouble::PaperOut),
            Some((_, Some(PrinterProblem::CoverOpen))) => Err(Trouble::CoverOpen),
            Some((_, Some(_))) => Err(Trouble::Fault),
            Some((_, None)) => Ok(driver),
        }
    }

    async fn print_next(&mut self) -> Option<Outcome> {
        let (name, printer) = self.printer()?;
        let is_due = self.checked.is_none_or(|at| at.elapsed() >= CHECK_EVERY);
        let has_work = self.spooler.reference().ask(HasWork(name.clone())).await.ok()?;
        let connects = if has_work { is_due || self.trouble.is_none() } else { is_due && self.place == Place::Server };
        if !connects {
            return None;
        }
        self.checked = Some(Instant::now());
        let driver = self.connect(&printer).await;
        let trouble = driver.as_ref().err().copied();
        if let Some(trouble) = trouble.filter(|_| trouble != self.trouble) {
            tracing::warn!(printer = name, trouble = trouble.name(), "a kitchen printer is down");
        }
        self.trouble = trouble;
        let (job, proof) = self.spooler.reference().ask(Take { printer: name.clone(), trouble }).await.ok()??;
        let mut driver = driver.ok()?;
        let language = Language::with_code(&self.status.borrow().routing.language).unwrap_or_default();
        let document = paper::document(&job, &crate::words(language), printer.columns as usize);
        let within = PRINTED_WITHIN + PER_LINE * document.len().saturating_sub(SHORT_TICKET_LINES) as u32;
        driver.number_from(proof);
        let outcome = match timeout(within, driver.print(&document)).await {
            Ok(Ok(())) if driver.proves() => Outcome::Proved,
            Ok(Ok(())) => Outcome::Received,
            Ok(Err(PrinterError::NoAnswer)) | Err(_) => Outcome::Unconfirmed,
            Ok(Err(_)) => Outcome::NotSent,
        };
        self.spooler.reference().ask(Finished { printer: name, ticket: job.ticket.id, outcome }).await.ok()?;
        Some(outcome)
    }
}

impl Actor for PrinterActor {
    type State = Value;

    async fn started(&mut self, scope: &Scope<PrinterActor>) -> Result<(), StartError> {
        let (me, mut work, mut actor) = (scope.me::<Work>(), self.work.ear(), self.clone());
        scope.spawn(async move {
            loop {
                while actor.printer().is_none() {
                    if actor.status.changed().await.is_err() {
                        return;
                    }
                }
                if me.ask(Work).await != Ok(true) {
                    timeout(CHECK_EVERY, work.heard()).await.ok();
                }
            }
        });
        Ok(())
    }

    fn observe(&self) -> Value {
        json!({ "printer": self.printer().map(|(name, _)| name), "trouble": self.trouble })
    }
}

impl Handle<Work> for PrinterActor {
    async fn handle(&mut self, _: Work, _: &Scope<PrinterActor>) -> bool {
        let outcome = self.print_next().await;
        if outcome == Some(Outcome::NotSent) {
            // It failed between the check and the job: do not try again at once.
            self.trouble = Some(Trouble::Fault);
        }
        matches!(outcome, Some(Outcome::Proved | Outcome::Received))
    }
}
