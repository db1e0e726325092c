//! The life of print jobs. Pure: every decision returns the jobs as they are to be committed, and [`Queue::apply`]
//! takes them in afterwards.
//!
//! "Failed" and "stale" are never stored. They follow from the routes, the outlets' health and the time, so a job goes
//! on by itself when a route is mended or a printer comes back.

use std::collections::{BTreeMap, BTreeSet};

use messages::v1::kitchen::{Decision, Outlet, Routing, Ticket, TicketId, TicketState, Trouble};
use serde::{Deserialize, Serialize};

use crate::routing;

/// A first copy and one marked repeat. After that a person decides: a printer that prints without confirming would
/// otherwise never stop.
pub const ATTEMPTS_MAX: u32 = 2;
/// How long a bumped ticket can be recalled.
pub const RECALL_MS: i64 = 10 * 60_000;
/// Longer than a request to the server takes.
const OFFERED_MS: i64 = 5_000;
/// A ticket that nobody bumps leaves its screen after this time.
const ON_SCREEN_MS: i64 = 24 * 3_600_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Job {
    /// Its place in the order of arrival.
    pub position: i64,
    pub ticket: Ticket,
    /// Never a flagged state.
    pub stage: TicketState,
    /// Where it was sent last.
    pub outlet: Option<String>,
    /// The outlet of a test print, which follows no route.
    pub only: Option<String>,
    /// Unconfirmed attempts since a person last decided about it.
    pub attempts: u32,
    /// Its age for I-R9 counts from here.
    pub fresh_ms: i64,
    pub is_rerouted: bool,
    /// Indexes of the items that a cook has ticked off on the screen.
    pub ticked: BTreeSet<usize>,
    pub bumped_ms: Option<i64>,
    /// A till has offered it to its server, and does not print it before this time.
    pub offered_until_ms: i64,
}

impl Job {
    pub fn new(position: i64, ticket: Ticket) -> Job {
        Job {
            position,
            stage: ticket.settled.filter(|state| state.is_final()).unwrap_or(TicketState::Queued),
            fresh_ms: ticket.at.timestamp_millis(),
            ticket,
            outlet: None,
            only: None,
            attempts: 0,
            is_rerouted: false,
            ticked: BTreeSet::new(),
            bumped_ms: None,
            offered_until_ms: i64::MIN,
        }
    }

    /// Whether the queue still needs it in memory.
    pub fn is_open(&self, now_ms: i64) -> bool {
        match self.stage {
            TicketState::Queued | TicketState::Sending => true,
            TicketState::Shown => now_ms - self.fresh_ms < ON_SCREEN_MS,
            TicketState::Ready => self.bumped_ms.is_some_and(|at_ms| now_ms - at_ms <= RECALL_MS),
            _ => false,
        }
    }

    fn is_at(&self, outlet: &str) -> bool {
        self.outlet.as_deref() == Some(outlet)
    }

    fn at_stage(&self, stage: TicketState) -> Job {
        Job { stage, ..self.clone() }
    }

    /// Back in the queue after an attempt that may have reached the kitchen.
    #[must_use]
    pub fn unconfirmed(&self) -> Job {
        let mut job = self.at_stage(TicketState::Queued);
        (job.attempts, job.ticket.is_repeat) = (job.attempts + 1, true);
        job
    }

    /// After a restore nobody knows what became of an unfinished job. A screen shows it as a repeat, and a printer
    /// waits for a person's decision.
    #[must_use]
    pub(crate) fn after_restore(self) -> Job {
        if self.stage.is_final() { self } else { Job { attempts: ATTEMPTS_MAX, ..self.unconfirmed() } }
    }

    /// The ticket that a till offers its server, and the job if the till must hold it back meanwhile. Should the server
    /// not confirm it, the till prints it after all, marked. `None` while it is being printed.
    pub fn offered(&self, now_ms: i64) -> Option<(Ticket, Option<Job>)> {
        let ticket = self.ticket.clone();
        match self.stage {
            TicketState::Sending => None,
            TicketState::Queued => {
                let marked = Ticket { is_repeat: true, ..ticket.clone() };
                Some((ticket, Some(Job { ticket: marked, offered_until_ms: now_ms + OFFERED_MS, ..self.clone() })))
            }
            stage => Some((Ticket { settled: Some(stage), ..ticket }, None)),
        }
    }
}

/// An outlet that is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Down {
    pub trouble: Trouble,
    /// Long enough for its backup to take over.
    pub is_lasting: bool,
}

/// What decisions depend on besides the queue.
#[derive(Clone, Debug, Default)]
pub struct Now {
    pub ms: i64,
    pub down: BTreeMap<String, Down>,
}

/// How an attempt to print ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Proved,
    Received,
    /// Not a byte of it has left.
    NotSent,
    Unconfirmed,
}

#[derive(Clone, Debug, Default)]
pub struct Queue {
    pub routing: Routing,
    /// The open ones, by position.
    jobs: BTreeMap<i64, Job>,
}

impl Queue {
    /// After a start nobody waits for a printer's answer any more, so what was being printed is unconfirmed.
    pub fn restored(routing: Routing, jobs: Vec<Job>) -> Queue {
        let mut queue = Queue { routing, jobs: BTreeMap::new() };
        for job in jobs {
            let is_lost = job.stage == TicketState::Sending && !queue.is_on_screen(&job);
            queue.jobs.insert(job.position, if is_lost { job.unconfirmed() } else { job });
        }
        queue
    }

    pub fn apply(&mut self, jobs: Vec<Job>, now_ms: i64) {
        self.jobs.extend(jobs.into_iter().map(|job| (job.position, job)));
        self.jobs.retain(|_, job| job.is_open(now_ms));
    }

    pub fn forget(&mut self, ids: &[TicketId]) {
        self.jobs.retain(|_, job| !ids.contains(&job.ticket.id));
    }

    pub fn jobs(&self) -> impl ExactSizeIterator<Item = &Job> {
        self.jobs.values()
    }

    pub fn job(&self, id: TicketId) -> Option<&Job> {
        self.jobs().find(|job| job.ticket.id == id)
    }

    fn is_on_screen(&self, job: &Job) -> bool {
        let outlet = job.outlet.as_deref().and_then(|name| routing::outlet(&self.routing, name));
        outlet.is_some_and(|outlet| outlet.printer.is_none())
    }

    /// The outlet that a job is meant for, then its backup.
    fn outlets(&self, job: &Job) -> [Option<&Outlet>; 2] {
        let routed = || routing::route(&self.routing, &job.ticket).map(|route| &route.outlet);
        let first = job.only.as_ref().or_else(routed).and_then(|name| routing::outlet(&self.routing, name));
        let backup = first.and_then(|first| first.backup.as_deref()).filter(|_| job.only.is_none());
        [first, backup.and_then(|name| routing::outlet(&self.routing, name))]
    }

    fn is_stale(&self, job: &Job, now: &Now) -> bool {
        now.ms - job.fresh_ms > routing::stale_ms(&self.routing, &job.ticket)
    }

    pub fn state(&self, job: &Job, now: &Now) -> TicketState {
        let is_up = |name: &String| routing::outlet(&self.routing, name).is_some() && !now.down.contains_key(name);
        match job.stage {
            TicketState::Sending if job.attempts > 0 || !job.outlet.as_ref().is_some_and(is_up) => TicketState::Unknown,
            TicketState::Queued if job.attempts > 0 => TicketState::Unknown,
            TicketState::Queued if self.is_stale(job, now) => TicketState::Stale,
            TicketState::Queued if !self.outlets(job).into_iter().flatten().any(|outlet| is_up(&outlet.name)) => {
                TicketState::Failed
            }
            stage => stage,
        }
    }

    /// The job as `outlet` would take it now, if it may.
    fn taken(&self, job: &Job, outlet: &Outlet, now: &Now) -> Option<Job> {
        let is_lasting = |name: &String| now.down.get(name).is_some_and(|down| down.is_lasting);
        let is_stuck = job.stage == TicketState::Sending && self.is_on_screen(job) && !job.is_at(&outlet.name);
        if job.stage != TicketState::Queued && !(is_stuck && job.outlet.as_ref().is_some_and(is_lasting)) {
            return None;
        }
        let [first, backup] = self.outlets(job);
        let is_rerouted = backup == Some(outlet) && first.is_some_and(|first| is_lasting(&first.name));
        // A screen shows the age of a ticket and uses no paper, so it takes old and doubtful ones too.
        let may_print = job.attempts < ATTEMPTS_MAX && !self.is_stale(job, now) && now.ms >= job.offered_until_ms;
        if (first != Some(outlet) && !is_rerouted) || (outlet.printer.is_some() && !may_print) {
            return None;
        }
        let job = if is_stuck { job.unconfirmed() } else { job.clone() };
        Some(Job { stage: TicketState::Sending, outlet: Some(outlet.name.clone()), is_rerouted, ..job })
    }

    /// The jobs that an outlet may begin now, oldest first.
    pub fn next<'a>(&'a self, outlet: &'a str, now: &'a Now) -> impl Iterator<Item = Job> + 'a {
        let outlet = routing::outlet(&self.routing, outlet);
        self.jobs().filter_map(move |job| self.taken(job, outlet?, now))
    }

    /// What a printer's actor was given and never reported on, now that it asks for more.
    pub fn abandoned(&self, printer: &str) -> Vec<Job> {
        let at_printer = self.jobs().filter(|job| job.stage == TicketState::Sending && job.is_at(printer));
        at_printer.map(Job::unconfirmed).collect()
    }

    pub fn finished(&self, id: TicketId, printer: &str, outcome: Outcome) -> Option<Job> {
        let job = self.job(id).filter(|job| job.is_at(printer))?;
        match outcome {
            Outcome::Proved => Some(job.at_stage(TicketState::Confirmed)),
            Outcome::Received => Some(job.at_stage(TicketState::Assumed)),
            _ if job.stage != TicketState::Sending => None,
            Outcome::NotSent => Some(job.at_stage(TicketState::Queued)),
            Outcome::Unconfirmed => Some(job.unconfirmed()),
        }
    }

    /// The job after a person's decision. One that a printer is working on is left alone.
    pub fn decided(&self, job: &Job, decision: Decision, now_ms: i64) -> Option<Job> {
        if job.stage == TicketState::Sending && !self.is_on_screen(job) {
            return None;
        }
        // What a screen was given may have been read, even if that was never confirmed.
        let job = &if job.stage == TicketState::Sending { job.unconfirmed() } else { job.clone() };
        let again = |job: Job| Some(Job { attempts: 0, fresh_ms: now_ms, bumped_ms: None, ..job });
        match (decision, job.stage) {
            (Decision::Discard, TicketState::Queued) => Some(job.at_stage(TicketState::Discarded)),
            (Decision::Discard, _) => None,
            (Decision::Print, TicketState::Queued | TicketState::Discarded) => again(job.at_stage(TicketState::Queued)),
            (Decision::Print, _) => again(job.unconfirmed()),
        }
    }

    /// What the screens show that `routing` no longer has. It must come out somewhere else.
    pub fn displaced_by(&self, routing: &Routing) -> Vec<Job> {
        let stays = |name: &str| routing::outlet(routing, name).is_some_and(|outlet| outlet.printer.is_none());
        let shown = self.jobs().filter(|job| matches!(job.stage, TicketState::Sending | TicketState::Shown));
        let gone = shown.filter(|job| self.is_on_screen(job) && !job.outlet.as_deref().is_some_and(stays));
        gone.map(Job::unconfirmed).collect()
    }

    /// What a screen shows, and what it can recall, in the order of arrival.
    pub fn on_screen<'a>(&'a self, screen: &'a str) -> impl Iterator<Item = &'a Job> {
        self.jobs().filter(move |job| job.is_at(screen) && job.stage != TicketState::Queued)
    }

    pub fn touched(&self, screen: &str, id: TicketId, touch: Touch, now_ms: i64) -> Option<Job> {
        let mut job = self.on_screen(screen).find(|job| job.ticket.id == id).filter(|job| job.is_open(now_ms))?.clone();
        match (touch, job.stage) {
            (Touch::Seen, TicketState::Sending) => job.stage = TicketState::Shown,
            (Touch::Bump, TicketState::Sending | TicketState::Shown) => {
                (job.stage, job.bumped_ms) = (TicketState::Ready, Some(now_ms));
            }
            (Touch::Recall, TicketState::Ready) => (job.stage, job.bumped_ms) = (TicketState::Shown, None),
            (Touch::Tick(item), _) if item < job.ticket.items.len() => {
                if !job.ticked.remove(&item) {
                    job.ticked.insert(item);
                }
            }
            _ => return None,
        }
        Some(job)
    }
}

/// What happens to a ticket on a screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Touch {
    /// The browser has drawn it.
    Seen,
    /// Tick an item off by its index, or take the tick away.
    Tick(usize),
    Bump,
    Recall,
}
