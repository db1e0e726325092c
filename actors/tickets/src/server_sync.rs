//! Keeps a till or a gate in step with its server.

use std::time::Duration;

use futures_util::future::{AbortHandle, Abortable, FutureExt};
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use tokio::time::timeout;

use crate::office::BoxOfficeHandle;
use crate::plan::{HallId, SeatingPlan};
use crate::ticket_error::{TicketError, ensure};
use crate::wire::{TicketRequest, TicketSyncResponse};

const TILL_INTERVAL: Duration = Duration::from_millis(500);
/// A guest at another gate waits for this one to give the ticket up.
const GATE_INTERVAL: Duration = Duration::from_millis(100);
/// A gate has this long to say that it closes.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) struct ServerSync {
    pub(crate) office: BoxOfficeHandle,
    pub(crate) task: Option<AbortHandle>,
}

impl BoxOfficeHandle {
    /// Returns whether to go on at once.
    async fn sync(&self, is_stopping: bool) -> Result<bool, TicketError> {
        let is_gate = !is_stopping && self.views.borrow().gate(self.till).is_some();
        let report = self.counter.run(move |counter, _| {
            counter.open_gate(is_gate);
            Ok(counter.report())
        });
        let report = report.await?;
        let reported = report.facts.len();
        let news: TicketSyncResponse = self.ask(&TicketRequest::Sync(Box::new(report))).await?;
        let heard = self
            .counter
            .run(move |counter, now| Ok((counter.on_sync_response(reported, news, now), counter.lacks_plan())));
        let (has_more, hall) = heard.await?;
        let Some(hall) = hall.filter(|_| !is_stopping) else { return Ok(has_more) };
        self.fetch_plan(hall).await.map(|()| true)
    }

    async fn fetch_plan(&self, hall: HallId) -> Result<(), TicketError> {
        let part = async |from: usize| {
            self.ask::<(u64, usize, SeatingPlan)>(&TicketRequest::Plan { hall, from: from as u32 }).await
        };
        let (version, seats, mut plan) = part(0).await?;
        while plan.seats.len() < seats {
            let (of, _, more) = part(plan.seats.len()).await?;
            ensure(of == version && !more.seats.is_empty(), TicketError::NoAnswer)?;
            plan.seats.extend(more.seats);
        }
        self.step(move |counter| counter.put_plan(hall, version, plan)).await
    }
}

impl Actor for ServerSync {
    type State = ();

    async fn started(&mut self, scope: &Scope<ServerSync>) -> Result<(), StartError> {
        let office = self.office.clone();
        let mut bell = self.office.notifier.listen();
        let (task, registration) = AbortHandle::new_pair();
        self.task = Some(task);
        let keep_in_step = async move {
            loop {
                let has_more = office.sync(false).await;
                if has_more.is_err() {
                    office.step(|counter| counter.lost_line()).await.ok();
                }
                if has_more != Ok(true) {
                    let is_gate = office.views.borrow().gate(office.till).is_some();
                    timeout(if is_gate { GATE_INTERVAL } else { TILL_INTERVAL }, bell.notified()).await.ok();
                }
            }
        };
        scope.spawn(Abortable::new(keep_in_step, registration).map(drop));
        Ok(())
    }

    async fn stopping(&mut self) {
        self.task.take().inspect(AbortHandle::abort);
        timeout(CLOSE_TIMEOUT, async { while self.office.sync(true).await == Ok(true) {} }).await.ok();
    }

    fn observe(&self) {}
}
