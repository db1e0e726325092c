//! Keeps a till or a gate in step with its server.

use std::ops::Range;
use std::time::Duration;

use futures_util::future::{AbortHandle, Abortable, FutureExt};
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use tokio::time::timeout;

use crate::office::BoxOfficeHandle;
use crate::plan::{HallId, SeatingPlan};
use crate::ticket_error::{TicketError, ensure};
use crate::wire::{TicketRequest, TicketSyncResponse};

/// The server answers waiting tills together. With equal pauses they would go on asking all at once.
const TILL_INTERVAL: Range<Duration> = Duration::from_millis(400)..Duration::from_millis(600);
/// A guest at another gate waits for this one to give the ticket up.
const GATE_INTERVAL: Duration = Duration::from_millis(100);
/// A gate has this long to say that it closes.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) struct ServerSync {
    pub(crate) office: BoxOfficeHandle,
    pub(crate) task: Option<AbortHandle>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SyncPhase {
    Running,
    /// A gate reports that it closes, and no more plans are fetched.
    Stopping,
}

impl BoxOfficeHandle {
    /// Returns whether to go on at once.
    async fn sync(&self, phase: SyncPhase) -> Result<bool, TicketError> {
        let is_gate = phase == SyncPhase::Running && self.views.borrow().gate(self.till).is_some();
        let report = self.counter.run(move |counter, _| {
            counter.open_gate(is_gate);
            Ok(counter.report())
        });
        let report = report.await?;
        let reported = report.facts.len();
        let response: TicketSyncResponse = self.ask(&TicketRequest::Sync(Box::new(report))).await?;

        let applied = self.counter.run(move |counter, now| {
            let has_more = counter.on_sync_response(reported, response, now);
            Ok((has_more, counter.lacks_plan()))
        });
        let (has_more, outdated_hall) = applied.await?;
        if phase == SyncPhase::Running
            && let Some(hall) = outdated_hall
        {
            self.fetch_plan(hall).await?;
            return Ok(true);
        }
        Ok(has_more)
    }

    async fn fetch_plan(&self, hall: HallId) -> Result<(), TicketError> {
        let fetch_part = async |from: usize| {
            self.ask::<(u64, usize, SeatingPlan)>(&TicketRequest::Plan { hall, from: from as u32 }).await
        };
        let (version, seat_count, mut plan) = fetch_part(0).await?;
        while plan.seats.len() < seat_count {
            let (part_version, _, part) = fetch_part(plan.seats.len()).await?;
            ensure(part_version == version && !part.seats.is_empty(), TicketError::NoAnswer)?;
            plan.seats.extend(part.seats);
        }
        self.step(move |counter| counter.put_plan(hall, version, plan)).await
    }
}

impl Actor for ServerSync {
    type State = ();

    async fn started(&mut self, scope: &Scope<ServerSync>) -> Result<(), StartError> {
        let office = self.office.clone();
        let mut listener = self.office.notifier.listen();
        let (task, registration) = AbortHandle::new_pair();
        self.task = Some(task);

        let keep_in_step = async move {
            loop {
                let has_more = office.sync(SyncPhase::Running).await;
                if has_more.is_err() {
                    office.step(|counter| counter.lost_line()).await.ok();
                }
                if has_more != Ok(true) {
                    let is_gate = office.views.borrow().gate(office.till).is_some();
                    let interval = if is_gate { GATE_INTERVAL } else { rand::random_range(TILL_INTERVAL) };
                    timeout(interval, listener.notified()).await.ok();
                }
            }
        };
        scope.spawn(Abortable::new(keep_in_step, registration).map(drop));
        Ok(())
    }

    async fn stopping(&mut self) {
        if let Some(task) = self.task.take() {
            task.abort();
        }
        let report_the_rest = async { while self.office.sync(SyncPhase::Stopping).await == Ok(true) {} };
        timeout(CLOSE_TIMEOUT, report_the_rest).await.ok();
    }

    fn observe(&self) {}
}
