//! The one writer of the print queue. It never talks to a printer, so no printer can hold it up.
//!
//! A restart keeps every job. It loses only the health of the outlets, which they report again within seconds.

mod following;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use link::notifier::Notifier;
use messages::v1::kitchen::{
    DELIVERED_MAX, Decision, Deliver, DeliveryResponse, HandOver, KitchenBoard, KitchenTicket, KitchenTicketId, Outlet,
    OutletFault, Routing, SetRouting, StationWork, TicketState,
};
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::Instant;

pub(crate) use self::following::WatchPass;
use crate::printer::QueueLocation;
use crate::queue::{OutletOutage, PrintJob, PrintOutcome, QueueContext, ScreenAction, TicketQueue};
use crate::recovery::RecoveryPorts;
use crate::routing;
use crate::store::{QueueStore, StoredQueue};

/// This many open jobs are more than two hours of the busiest kitchen.
const JOBS_MAX: usize = 5_000;
/// A backup takes over after this long, so that changing a roll or a hiccup does not send cooks running.
const REROUTE_AFTER: Duration = Duration::from_secs(5);
/// A screen asks at least once a second.
const SCREEN_SILENT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A board travels to every till, so its flagged tickets and their items are limited.
const FLAGGED_MAX: usize = 30;
const FLAGGED_ITEMS_MAX: usize = 12;
const STATIONS_MAX: usize = 100;

/// Pages and printers read this without asking the spooler.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SpoolerStatus {
    pub routing: Routing,
    pub troubles: BTreeMap<String, OutletFault>,
    pub flagged: usize,
    /// The menu sends dishes to these stations, as the restaurant server last said.
    pub stations: Vec<String>,
    pub work: Vec<StationWork>,
}

#[derive(Clone)]
pub(crate) struct SpoolerPorts {
    pub(crate) store: QueueStore,
    pub(crate) clock: Clock,
    pub(crate) place: QueueLocation,
    /// It is notified when a printer may have work.
    pub(crate) work: Notifier,
    /// It is notified when something was done on a screen.
    pub(crate) touched: Notifier,
    /// It counts the changes of jobs.
    pub(crate) revision: watch::Sender<u64>,
    pub(crate) status: watch::Sender<Arc<SpoolerStatus>>,
    pub(crate) recovery: Option<RecoveryPorts>,
}

struct PrinterOutage {
    trouble: OutletFault,
    since: Instant,
}

pub struct Spooler {
    ports: SpoolerPorts,
    queue: TicketQueue,
    last_position: i64,
    stations: Vec<String>,
    work: Vec<StationWork>,
    /// Printers that are down, and since when.
    down: BTreeMap<String, PrinterOutage>,
    /// It has the time at which each screen last asked.
    last_polls: BTreeMap<String, Instant>,
    started: Instant,
    /// Numbers the attempts, for the printers' proofs.
    proof: u16,
}

/// A printer has been checked: if it works, give it the next job.
///
/// Sender: the printer's actor. Answer: the job, committed as being sent, and its number for the proof. Repeat: yes,
/// but a job that was given and not finished then counts as unconfirmed.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Option<PrintAttempt>")]
pub(crate) struct Take {
    pub(crate) printer: String,
    pub(crate) trouble: Option<OutletFault>,
}

#[derive(Debug)]
pub(crate) struct PrintAttempt {
    pub(crate) job: PrintJob,
    /// The printer sends this number back once the ticket has come out.
    pub(crate) proof: u16,
}

/// Sender: the printer's actor. Answer: none. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Finished {
    pub(crate) printer: String,
    pub(crate) ticket: KitchenTicketId,
    pub(crate) outcome: PrintOutcome,
}

/// Is there a job for this printer? Sender: its actor, which then need not connect for nothing. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "bool")]
pub(crate) struct HasWork(pub(crate) String);

/// A screen is alive, and this was done on it.
///
/// Sender: its page. Answer: its jobs, including new ones. Repeat: yes, except for a tick.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Vec<PrintJob>, SpoolerError>")]
pub struct Watch {
    pub screen: String,
    pub touches: Vec<(KitchenTicketId, ScreenAction)>,
}

/// Queue a ticket for one outlet, whatever the routes say. Sender: a page. Answer: none, once it is stored. Repeat: no.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<(), SpoolerError>")]
pub struct TestPrint {
    pub outlet: String,
    pub ticket: KitchenTicket,
}

/// Sender: a page. Answer: all flagged jobs, oldest first, and then up to this many of the newest. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<Vec<(PrintJob, TicketState)>, SpoolerError>")]
pub struct ListJobs(pub u32);

/// Sender: the recovery after a restore. Answer: none, once it is stored. Repeat: yes.
#[derive(Debug, Message)]
#[rtype(result = "Result<(), SpoolerError>")]
pub(crate) struct RedoJob(pub(crate) PrintJob);

/// Publish the status. Sender: its own timer. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "()")]
struct Look;

#[derive(Debug, thiserror::Error)]
pub enum SpoolerError {
    #[error("the print queue cannot be stored: {0}")]
    Database(DbErr),
    #[error("there is no screen {0}")]
    NoScreen(String),
    #[error("the print queue is full")]
    QueueFull,
}

impl Spooler {
    pub(crate) async fn open(ports: SpoolerPorts) -> Result<Spooler, StartError> {
        let StoredQueue { mut queue, last_position } = ports.store.load().await.map_err(StartError::new)?;
        if ports.recovery.as_ref().is_some_and(|recovery| recovery.notice_file.exists()) {
            let doubtful =
                Vec::from_iter(queue.jobs().filter(|job| !job.stage.is_final()).cloned().map(PrintJob::after_restore));
            ports.store.put(&doubtful, ports.clock.now_ms()).await.map_err(StartError::new)?;
            queue.apply(doubtful, ports.clock.now_ms());
        }

        // The numbers must differ from those of the last run, for which a printer may still send a proof.
        let proof = chrono::Utc::now().timestamp_millis() as u16;
        let down = BTreeMap::new();
        let last_polls = BTreeMap::new();
        Ok(Spooler {
            ports,
            queue,
            last_position,
            stations: Vec::new(),
            work: Vec::new(),
            down,
            last_polls,
            started: Instant::now(),
            proof,
        })
    }

    /// Returns `None` while the outlet works.
    fn outage(&self, outlet: &Outlet) -> Option<OutletOutage> {
        if outlet.printer.is_some() {
            let outage = self.down.get(&outlet.name)?;
            return Some(OutletOutage { trouble: outage.trouble, is_lasting: outage.since.elapsed() >= REROUTE_AFTER });
        }
        let silent_for = self.last_polls.get(&outlet.name).unwrap_or(&self.started).elapsed();
        let down_for = silent_for.checked_sub(SCREEN_SILENT)?;
        Some(OutletOutage { trouble: OutletFault::ScreenSilent, is_lasting: down_for >= REROUTE_AFTER })
    }

    fn context(&self) -> QueueContext {
        let outlets = self.queue.routing.outlets.iter();
        let down = outlets.filter_map(|outlet| self.outage(outlet).map(|outage| (outlet.name.clone(), outage)));
        QueueContext { now_ms: self.ports.clock.now_ms(), down: down.collect() }
    }

    /// Stores the jobs. A job also goes to the trail when it is new, is amended, has ended, or is opened again.
    async fn commit(&mut self, jobs: Vec<PrintJob>) -> Result<(), SpoolerError> {
        let mut for_trail = Vec::new();
        if self.ports.recovery.is_some() {
            for job in &jobs {
                let differs =
                    |known: &PrintJob| known.stage.is_final() != job.stage.is_final() || known.tracked != job.tracked;
                if self.queue.job(job.ticket.id).is_none_or(differs) {
                    for_trail.push(job.clone());
                }
            }
        }

        self.store(jobs).await?;
        if let Some(recovery) = &self.ports.recovery {
            for job in &for_trail {
                recovery.note(job);
            }
        }
        Ok(())
    }

    async fn store(&mut self, jobs: Vec<PrintJob>) -> Result<(), SpoolerError> {
        if jobs.is_empty() {
            return Ok(());
        }
        let now_ms = self.ports.clock.now_ms();
        if let Err(error) = self.ports.store.put(&jobs, now_ms).await {
            tracing::error!(%error, "the print queue cannot be stored");
            // The commit may have been stored all the same.
            let stored = self.ports.store.load().await.expect("the print queue is readable");
            self.queue = stored.queue;
            self.last_position = stored.last_position;
            return Err(SpoolerError::Database(error));
        }
        if jobs.iter().any(|job| job.stage == TicketState::Queued) {
            self.ports.work.notify();
        }
        self.queue.apply(jobs, now_ms);
        self.ports.revision.send_modify(|revision| *revision += 1);
        Ok(())
    }

    /// Takes open jobs from memory, which knows more than the disk after a restart, and the others from the disk.
    async fn find(
        &self,
        ids: impl Iterator<Item = KitchenTicketId>,
    ) -> Result<BTreeMap<KitchenTicketId, PrintJob>, SpoolerError> {
        let mut wanted: BTreeSet<KitchenTicketId> = ids.collect();
        let mut found: Vec<PrintJob> = self.queue.jobs().filter(|job| wanted.remove(&job.ticket.id)).cloned().collect();
        found.extend(self.ports.store.find(&Vec::from_iter(wanted)).await.map_err(SpoolerError::Database)?);
        Ok(found.into_iter().map(|job| (job.ticket.id, job)).collect())
    }

    fn new_job(&mut self, ticket: KitchenTicket) -> PrintJob {
        self.last_position += 1;
        PrintJob::new(self.last_position, ticket)
    }

    async fn decide(&mut self, decisions: &[(KitchenTicketId, Decision)]) -> Result<(), SpoolerError> {
        let known = self.find(decisions.iter().map(|(id, _)| *id)).await?;
        let context = self.context();
        let decided = decisions
            .iter()
            .filter_map(|(id, decision)| self.queue.after_decision(known.get(id)?, *decision, context.now_ms));
        self.commit(decided.collect()).await
    }

    async fn deliver(&mut self, deliver: Deliver) -> Result<DeliveryResponse, SpoolerError> {
        if let Some(stations) = deliver.stations {
            self.stations = stations;
            self.stations.truncate(STATIONS_MAX);
            self.work = deliver.work.into_iter().take(STATIONS_MAX).collect();
        }
        let is_taken = self.queue.jobs().len() + deliver.tickets.len() <= JOBS_MAX;
        if is_taken {
            self.queue_tickets(deliver.tickets).await?;
        }
        self.decide(&deliver.decisions).await?;

        let states = self.joint_states(deliver.about).await?;
        let context = self.context();
        let SpoolerStatus { routing, troubles, flagged: flagged_count, .. } = self.status();
        let flagged =
            self.flagged(&context).take(FLAGGED_MAX).map(|(job, state)| (shortened(&job.ticket), state)).collect();
        Ok(DeliveryResponse { is_taken, board: KitchenBoard { states, flagged, flagged_count, troubles }, routing })
    }

    async fn set_routing(&mut self, routing: Routing) -> Result<(), SpoolerError> {
        self.ports.store.put_routing(&routing).await.map_err(SpoolerError::Database)?;
        self.down.retain(|name, _| routing::outlet(&routing, name) == routing::outlet(&self.queue.routing, name));
        let displaced = self.queue.displaced_by(&routing);
        self.queue.routing = routing;
        self.publish();
        self.ports.work.notify();
        self.commit(displaced).await
    }

    async fn hand_over(&mut self, taken: Vec<KitchenTicketId>) -> Result<Vec<KitchenTicket>, SpoolerError> {
        // A till asks after every change of an order, and has stored nothing unless it was cut off.
        if self.last_position == 0 {
            return Ok(Vec::new());
        }
        if !taken.is_empty() {
            self.ports.store.forget(&taken).await.map_err(SpoolerError::Database)?;
            self.queue.forget(&taken);
        }

        let stored = self.ports.store.oldest(DELIVERED_MAX as u32).await.map_err(SpoolerError::Database)?;
        let jobs = stored.iter().map(|job| self.queue.job(job.ticket.id).unwrap_or(job));
        let now_ms = self.ports.clock.now_ms();
        let mut tickets = Vec::new();
        let mut held = Vec::new();
        for offer in jobs.filter_map(|job| job.offered(now_ms)) {
            tickets.push(offer.ticket);
            held.extend(offer.held_job);
        }
        self.commit(held).await?;
        Ok(tickets)
    }

    fn flagged<'a>(&'a self, context: &'a QueueContext) -> impl Iterator<Item = (&'a PrintJob, TicketState)> {
        self.queue.jobs().map(|job| (job, self.queue.state(job, context))).filter(|(_, state)| state.is_flagged())
    }

    fn status(&self) -> SpoolerStatus {
        let context = self.context();
        let troubles = context.down.iter().map(|(name, down)| (name.clone(), down.trouble)).collect();
        let flagged = self.flagged(&context).count();
        let routing = self.queue.routing.clone();
        SpoolerStatus { routing, troubles, flagged, stations: self.stations.clone(), work: self.work.clone() }
    }

    fn publish(&self) {
        let status = self.status();
        let before = self.ports.status.borrow().clone();
        if status.flagged > 0 && before.flagged == 0 {
            tracing::error!(tickets = status.flagged, "kitchen tickets are not printed");
        }
        if status != *before {
            self.ports.status.send_replace(Arc::new(status));
        }
    }
}

/// Leaves out what a board does not need.
fn shortened(ticket: &KitchenTicket) -> KitchenTicket {
    let mut ticket = KitchenTicket { slip: None, note: String::new(), ..ticket.clone() };
    if let Some(notice) = &mut ticket.notice {
        notice.items.clear();
    }
    ticket.items.truncate(FLAGGED_ITEMS_MAX);
    for item in &mut ticket.items {
        item.details.clear();
    }
    ticket
}

impl Actor for Spooler {
    type State = Value;

    async fn started(&mut self, scope: &Scope<Spooler>) -> Result<(), StartError> {
        self.publish();
        self.ports.work.notify();
        scope.every(POLL_INTERVAL, || Look);
        Ok(())
    }

    fn observe(&self) -> Value {
        let SpoolerStatus { troubles, flagged, .. } = self.status();
        let outlets = self.queue.routing.outlets.len();
        json!({ "open": self.queue.jobs().len(), "outlets": outlets, "flagged": flagged, "troubles": troubles })
    }
}

impl Handle<Look> for Spooler {
    async fn handle(&mut self, _: Look, _: &Scope<Spooler>) {
        let context = self.context();
        if context.down.values().any(|down| down.is_lasting) {
            self.ports.work.notify();
        }
        let expired = self.queue.jobs().filter(|job| !job.is_open(context.now_ms)).cloned().collect();
        self.commit(expired).await.ok();
        self.publish();
    }
}

impl Handle<Deliver> for Spooler {
    async fn handle(&mut self, deliver: Deliver, _: &Scope<Spooler>) -> Result<DeliveryResponse, String> {
        self.deliver(deliver).await.map_err(|error| error.to_string())
    }
}

impl Handle<RedoJob> for Spooler {
    async fn handle(&mut self, RedoJob(job): RedoJob, _: &Scope<Spooler>) -> Result<(), SpoolerError> {
        let known = self.find([job.ticket.id].into_iter()).await?.into_values().next();
        let position = known.unwrap_or_else(|| self.new_job(job.ticket.clone())).position;
        self.store(vec![PrintJob { position, ..job.after_restore() }]).await
    }
}

impl Handle<SetRouting> for Spooler {
    async fn handle(&mut self, SetRouting(routing): SetRouting, _: &Scope<Spooler>) -> Result<(), String> {
        self.set_routing(routing).await.map_err(|error| error.to_string())
    }
}

impl Handle<HasWork> for Spooler {
    async fn handle(&mut self, HasWork(printer): HasWork, _: &Scope<Spooler>) -> bool {
        self.queue.next_jobs(&printer, &self.context()).next().is_some() || !self.queue.abandoned(&printer).is_empty()
    }
}

impl Handle<Take> for Spooler {
    async fn handle(&mut self, Take { printer, trouble }: Take, _: &Scope<Spooler>) -> Option<PrintAttempt> {
        self.commit(self.queue.abandoned(&printer)).await.ok()?;
        if let Some(trouble) = trouble {
            let outage = self.down.entry(printer).or_insert(PrinterOutage { trouble, since: Instant::now() });
            outage.trouble = trouble;
            return None;
        }

        self.down.remove(&printer);
        let job = self.queue.next_jobs(&printer, &self.context()).next()?;
        self.commit(vec![job.clone()]).await.ok()?;
        self.proof = self.proof.wrapping_add(1);
        Some(PrintAttempt { job, proof: self.proof })
    }
}

impl Handle<Finished> for Spooler {
    async fn handle(&mut self, Finished { printer, ticket, outcome }: Finished, _: &Scope<Spooler>) {
        self.commit(Vec::from_iter(self.queue.after_attempt(ticket, &printer, outcome))).await.ok();
    }
}

impl Handle<Watch> for Spooler {
    async fn handle(
        &mut self,
        Watch { screen, touches }: Watch,
        _: &Scope<Spooler>,
    ) -> Result<Vec<PrintJob>, SpoolerError> {
        if routing::outlet(&self.queue.routing, &screen).is_none_or(|outlet| outlet.printer.is_some()) {
            return Err(SpoolerError::NoScreen(screen));
        }
        self.last_polls.insert(screen.clone(), Instant::now());
        let context = self.context();
        let touched =
            touches.iter().filter_map(|(id, touch)| self.queue.after_touch(&screen, *id, *touch, context.now_ms));
        self.commit(touched.chain(self.queue.next_jobs(&screen, &context)).collect()).await?;
        if !touches.is_empty() {
            self.ports.touched.notify();
        }
        Ok(self.queue.on_screen(&screen).filter(|job| job.is_open(context.now_ms)).cloned().collect())
    }
}

impl Handle<TestPrint> for Spooler {
    async fn handle(
        &mut self,
        TestPrint { outlet, ticket }: TestPrint,
        _: &Scope<Spooler>,
    ) -> Result<(), SpoolerError> {
        if self.queue.jobs().len() >= JOBS_MAX {
            return Err(SpoolerError::QueueFull);
        }
        let job = PrintJob { only: Some(outlet), ..self.new_job(ticket) };
        self.commit(vec![job]).await
    }
}

impl Handle<ListJobs> for Spooler {
    async fn handle(
        &mut self,
        ListJobs(count): ListJobs,
        _: &Scope<Spooler>,
    ) -> Result<Vec<(PrintJob, TicketState)>, SpoolerError> {
        let context = self.context();
        let newest = self.ports.store.newest(count).await.map_err(SpoolerError::Database)?;
        let newest = newest.iter().map(|job| self.queue.job(job.ticket.id).unwrap_or(job));
        let others = newest.map(|job| (job, self.queue.state(job, &context))).filter(|(_, state)| !state.is_flagged());
        Ok(self.flagged(&context).chain(others).map(|(job, state)| (job.clone(), state)).collect())
    }
}

impl Handle<HandOver> for Spooler {
    async fn handle(&mut self, HandOver { taken }: HandOver, _: &Scope<Spooler>) -> Result<Vec<KitchenTicket>, String> {
        self.hand_over(taken).await.map_err(|error| error.to_string())
    }
}
