//! Calls the node above again and again: with what has changed, and for orders.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use link::requests::{self, Question, RequestError};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use sea_orm::DbErr;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::agent::NodeAgent;
use crate::hub::{HEARTBEAT, ReceivedReport};
use crate::wire::{NodeEvent, NodeOrder, NodeOrderResult, NodeReport, NodeReportRequest, NodeReportRpc};
use crate::{Fleet, events, now_ms, orders};

/// How long a call is held when there are no orders, and so how old a report can be. A store's line may be metered.
const TILL_HOLD: Duration = Duration::from_secs(1);
const STORE_HOLD: Duration = Duration::from_secs(5);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
const RETRY: Duration = Duration::from_secs(1);
/// A server of an earlier version refuses these calls.
const REFUSED_RETRY: Duration = Duration::from_secs(30);
/// More than can be given while one lasts.
const ORDERS_REMEMBERED: usize = 64;

#[derive(Clone)]
pub(crate) enum ReportOrigin {
    Till(NodeAgent),
    Store(Fleet),
}

/// Remembers what the node above has already received.
#[derive(Clone, Default)]
struct SentState {
    reports: BTreeMap<String, (NodeReport, i64)>,
    last_event: u64,
}

impl ReportOrigin {
    /// Returns what the node above will have after the call.
    async fn news(&self, sent: &SentState, call: &mut NodeReportRequest) -> Result<SentState, DbErr> {
        let mut sent = sent.clone();
        let heard: Vec<ReceivedReport> = match self {
            ReportOrigin::Till(agent) => {
                let new = agent.events(sent.last_event);
                call.events = new.events;
                sent.last_event = new.last_number;
                Vec::from_iter(
                    agent.report().await.map(|report| ReceivedReport { report: report.into(), at_ms: now_ms() }),
                )
            }
            ReportOrigin::Store(fleet) => {
                call.events = events::unsent(&fleet.database).await?;
                fleet.latest_reports().values().cloned().collect()
            }
        };
        for ReceivedReport { report, at_ms } in heard {
            let is_known = |(known, known_ms): &(NodeReport, i64)| {
                *known == *report && at_ms - known_ms < HEARTBEAT.as_millis() as i64
            };
            if !sent.reports.get(&report.node).is_some_and(is_known) {
                call.reports.push((NodeReport::clone(&report), now_ms() - at_ms));
                sent.reports.insert(report.node.clone(), (NodeReport::clone(&report), at_ms));
            }
        }
        Ok(sent)
    }

    async fn delivered(&self, events: &[NodeEvent]) -> Result<(), DbErr> {
        match self {
            ReportOrigin::Till(_) => Ok(()),
            ReportOrigin::Store(fleet) => events::mark_sent(&fleet.database, events).await,
        }
    }

    async fn obey(&self, order: NodeOrder) -> (Uuid, NodeOrderResult) {
        let outcome = match self {
            ReportOrigin::Till(agent) => agent.carry_out(&order, None).await,
            ReportOrigin::Store(fleet) => fleet.issue(order.clone()).await,
        };
        (order.id, outcome)
    }
}

pub(crate) fn spec(source: ReportOrigin, upstream: ActorRef<Question>) -> ChildSpec<PeriodicTask> {
    PeriodicTask::spec("fleet/report", RETRY, RETRY, async move || keep_calling(&source, &upstream).await)
}

/// Ends only when this node's database fails.
async fn keep_calling(source: &ReportOrigin, upstream: &ActorRef<Question>) -> Result<(), DbErr> {
    let hold = if matches!(source, ReportOrigin::Till(_)) { TILL_HOLD } else { STORE_HOLD };
    let mut sent = SentState::default();
    let mut received = VecDeque::new();
    let mut outcomes = VecDeque::new();
    let mut at_work = FuturesUnordered::new();
    loop {
        // One outcome a call, since a page of a journal fills most of a frame.
        let hold_ms = if outcomes.is_empty() { hold.as_millis() as u64 } else { 0 };
        let outcome = outcomes.front().cloned();
        let began = Instant::now();
        let mut call = NodeReportRequest {
            outcomes: Vec::from_iter(outcome),
            hold_ms,
            clock_ms: Some(now_ms()),
            ..NodeReportRequest::default()
        };
        received.retain(|(_, at): &(Uuid, Instant)| at.elapsed() < orders::LIFETIME * 2);
        call.received = received.iter().map(|(id, _)| *id).collect();
        // An order may hold the database's writer, so orders go on while this waits for it.
        let calling = async {
            let will_have = source.news(&sent, &mut call).await?;
            let answer = match requests::ask::<NodeReportRpc>(upstream, &call, ANSWER_TIMEOUT).await {
                // The report has arrived even if the orders cannot be read.
                Err(RequestError::Undecodable(_)) => Ok(Vec::new()),
                answer => answer,
            };
            match &answer {
                Ok(_) => source.delivered(&call.events).await?,
                Err(error) => sleep(if error.is_unreachable() { RETRY } else { REFUSED_RETRY }).await,
            }
            Ok::<_, DbErr>(answer.ok().map(|answer| (will_have, answer)))
        };
        let answered = tokio::select! {
            answered = calling => answered?,
            // The call is made again at once, with the outcome. All of it may be repeated.
            Some(outcome) = at_work.next() => {
                outcomes.push_back(outcome);
                continue;
            }
        };
        let Some((has, orders)) = answered else {
            // The node above may have restarted, and nobody waits for these outcomes any more.
            sent.reports.clear();
            outcomes.retain(|(id, _)| received.iter().any(|(known, _)| known == id));
            continue;
        };
        sent = has;
        outcomes.drain(..call.outcomes.len());
        let is_idle = orders.is_empty() && hold_ms > 0 && began.elapsed() < hold / 2;
        for order in orders.into_iter().take(ORDERS_REMEMBERED.saturating_sub(received.len())) {
            received.push_back((order.id, Instant::now()));
            at_work.push(source.obey(order));
        }
        if is_idle || received.len() == ORDERS_REMEMBERED {
            sleep(RETRY / 10).await;
        }
    }
}
