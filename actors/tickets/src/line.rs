//! Keeps a till or a gate in step with its server.

use std::time::Duration;

use futures_util::future::{AbortHandle, Abortable, FutureExt};
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use tokio::time::timeout;

use crate::office::Office;
use crate::plan::{HallId, Plan};
use crate::refusal::{Refusal, ensure};
use crate::wire::{News, Request};

const TILL_EVERY: Duration = Duration::from_millis(500);
/// A guest at another gate waits for this one to give the ticket up.
const GATE_EVERY: Duration = Duration::from_millis(100);
/// For a gate to say that it closes.
const CLOSE_WITHIN: Duration = Duration::from_secs(2);

pub(crate) struct Line {
    pub(crate) office: Office,
    pub(crate) task: Option<AbortHandle>,
}

impl Office {
    /// Returns whether to go on at once.
    async fn sync(&self, is_stopping: bool) -> Result<bool, Refusal> {
        let is_gate = !is_stopping && self.views.borrow().gate(self.till).is_some();
        let report = self.counter.run(move |counter, _| {
            counter.open_gate(is_gate);
            Ok(counter.report())
        });
        let report = report.await?;
        let reported = report.facts.len();
        let news: News = self.ask(&Request::Sync(Box::new(report))).await?;
        let heard =
            self.counter.run(move |counter, now| Ok((counter.heard(reported, news, now), counter.lacks_plan())));
        let (has_more, hall) = heard.await?;
        let Some(hall) = hall.filter(|_| !is_stopping) else { return Ok(has_more) };
        self.fetch_plan(hall).await.map(|()| true)
    }

    async fn fetch_plan(&self, hall: HallId) -> Result<(), Refusal> {
        let part = async |from: usize| self.ask::<(u64, usize, Plan)>(&Request::Plan { hall, from: from as u32 }).await;
        let (version, seats, mut plan) = part(0).await?;
        while plan.seats.len() < seats {
            let (of, _, more) = part(plan.seats.len()).await?;
            ensure(of == version && !more.seats.is_empty(), Refusal::NoAnswer)?;
            plan.seats.extend(more.seats);
        }
        self.step(move |counter| counter.put_plan(hall, version, plan)).await
    }
}

impl Actor for Line {
    type State = ();

    async fn started(&mut self, scope: &Scope<Line>) -> Result<(), StartError> {
        let (office, mut bell) = (self.office.clone(), self.office.bell.ear());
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
                    timeout(if is_gate { GATE_EVERY } else { TILL_EVERY }, bell.heard()).await.ok();
                }
            }
        };
        scope.spawn(Abortable::new(keep_in_step, registration).map(drop));
        Ok(())
    }

    async fn stopping(&mut self) {
        self.task.take().inspect(AbortHandle::abort);
        timeout(CLOSE_WITHIN, async { while self.office.sync(true).await == Ok(true) {} }).await.ok();
    }

    fn observe(&self) {}
}
