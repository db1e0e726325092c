//! How a desk talks to its server: facts and its own tickets go up, changed orders come down.

use std::time::Duration;

use actix::Message;
use link::requests::{self, EncodedBody, Question, RequestError, Undecoded, decode_answer};
use link::uplink::ASK_TIMEOUT;
use messages::v1::kitchen::{HandOver, KitchenTicket, KitchenTicketId, SetRouting};
use runtime::actor::{Handle, Scope};
use runtime::reference::ActorRef;
use sea_orm::DbErr;

use super::{OrderReplica, ServerKnowledge, VersionedMenu};
use crate::command::{OrderResult, Request};
use crate::event::OrderFact;
use crate::floor::Floor;
use crate::store::{ONLY, RowKind, WriteBatch};
use crate::wire::{OrderSyncRequest, OrderSyncResponse, OrdersRpc, fitting, version};

/// Other waiters' changes and the kitchen's light are at most this old.
const SYNC_INTERVAL: Duration = Duration::from_millis(400);
const FACTS_AT_ONCE: i64 = 50;
/// This limits the requests in a row. A longer backlog waits for the next tick, so that the waiter gets a turn.
const ROUNDS_MAX: usize = 20;

/// Sender: its own task, which says whether the server seems to be there. Answer: whether the desk is online now.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "bool")]
struct Tick {
    is_reachable: bool,
}

/// Says how far a request got that the server has not answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncFailure {
    /// The server cannot have received it.
    NotSent,
    /// The server may have carried it out, and only the answer is missing.
    InDoubt,
}

/// Returns whether the server answers an empty request.
async fn probe(server: &ActorRef<Question>) -> bool {
    requests::ask::<Undecoded<OrdersRpc>>(server, &EncodedBody::default(), ASK_TIMEOUT).await.is_ok()
}

impl OrderReplica {
    pub(super) fn run_sync(&self, scope: &Scope<OrderReplica>) {
        let me = scope.me::<Tick>();
        let server = self.ports.server.clone();
        scope.spawn(async move {
            let mut is_online = false;
            loop {
                // The task probes, so that a line that swallows requests does not hold up the waiter again and again.
                let is_reachable = is_online || probe(&server).await;
                is_online = me.ask(Tick { is_reachable }).await == Ok(true);
                tokio::time::sleep(SYNC_INTERVAL).await;
            }
        });
    }

    /// Returns the server's decision, if the desk is online and stays so.
    pub(super) async fn ask_server(&mut self, request: &Request) -> Result<OrderResult, SyncFailure> {
        if self.online.is_none() {
            return Err(SyncFailure::NotSent);
        }
        let report = OrderSyncRequest { request: Some(request.clone()), ..OrderSyncRequest::default() };
        let response = self.catch_up(report).await?;
        response.outcome.ok_or(SyncFailure::InDoubt)
    }

    pub(super) async fn sync(&mut self) {
        for _ in 0..ROUNDS_MAX {
            if self.unsent == 0 {
                break;
            }
            if self.send_facts().await.is_err() {
                return;
            }
        }
        if self.unsent == 0 {
            self.send_tickets_and_catch_up().await;
        }
    }

    /// The first round goes to the server even without tickets, because it also fetches the changed orders.
    async fn send_tickets_and_catch_up(&mut self) {
        let mut taken = Vec::new();
        let mut decisions = std::mem::take(&mut self.decisions);
        for _ in 0..ROUNDS_MAX {
            let is_first = taken.is_empty();
            let tickets = self.hand_over_tickets(taken).await;
            if tickets.is_empty() && !is_first {
                return;
            }
            taken = tickets.iter().map(|ticket| ticket.id).collect();
            let report =
                OrderSyncRequest { tickets, decisions: std::mem::take(&mut decisions), ..OrderSyncRequest::default() };
            let response = self.catch_up(report).await;
            if taken.is_empty() || !response.is_ok_and(|response| response.has_tickets) {
                return;
            }
        }
    }

    /// Returns the tickets of the till's own queue, once that has forgotten those that the server has `taken`.
    async fn hand_over_tickets(&mut self, taken: Vec<KitchenTicketId>) -> Vec<KitchenTicket> {
        // The queue must not forget a ticket that a restart of the desk would give it again.
        let mut batch = WriteBatch::default();
        batch.tickets(&self.outgoing.delivered, &[]);
        if self.ports.store.commit(batch).await.is_err() {
            return Vec::new();
        }
        self.outgoing.delivered.clear();
        match self.ports.printing.hand_over.ask(HandOver { taken }).await {
            Ok(Ok(tickets)) => fitting(tickets),
            _ => Vec::new(),
        }
    }

    async fn send_facts(&mut self) -> Result<(), SyncFailure> {
        let facts: Vec<OrderFact> =
            self.ports.store.records(RowKind::Fact, Some(FACTS_AT_ONCE)).await.map_err(|_| SyncFailure::NotSent)?;
        let report = OrderSyncRequest { facts: fitting(facts), has_more: true, ..OrderSyncRequest::default() };
        let mut batch = WriteBatch::default();
        self.unreported_lines.clear();
        self.exchange(&report).await?;

        for fact in &report.facts {
            batch.delete(RowKind::Fact, fact.id);
        }
        self.ports.store.commit(batch).await.map_err(|_| SyncFailure::InDoubt)?;
        self.unsent = if report.facts.is_empty() { 0 } else { self.unsent.saturating_sub(report.facts.len() as u64) };
        Ok(())
    }

    async fn exchange(&self, report: &OrderSyncRequest) -> Result<OrderSyncResponse, SyncFailure> {
        let sent = self.ports.server.ask_within(ASK_TIMEOUT, Question::new::<OrdersRpc>(report)).await;
        let pending = match sent {
            Ok(Ok(pending)) => pending,
            Ok(Err(RequestError::NoLine)) => return Err(SyncFailure::NotSent),
            Ok(Err(_)) | Err(_) => return Err(SyncFailure::InDoubt),
        };
        let answer = pending.within(ASK_TIMEOUT).await.map_err(|_| SyncFailure::InDoubt)?;
        decode_answer::<OrdersRpc>(answer).map_err(|_| SyncFailure::InDoubt)
    }

    /// Sends `report`, and asks on until it has all the news; only a whole picture is stored, so that a line which was
    /// moved is never in two orders. Returns the answer to the report itself. After an error the desk is offline.
    async fn catch_up(&mut self, report: OrderSyncRequest) -> Result<OrderSyncResponse, SyncFailure> {
        let caught_up = self.fetch(report).await;
        if caught_up.is_err()
            && let Some(ServerKnowledge { kitchen, .. }) = self.online.take()
        {
            tracing::warn!(till = %self.ports.till, "the restaurant server does not answer; the till goes on alone");
            self.outgoing.kitchen.board.states = kitchen.board.states;
            self.print_own().await;
        }
        caught_up
    }

    async fn fetch(&mut self, mut report: OrderSyncRequest) -> Result<OrderSyncResponse, SyncFailure> {
        let mut floor = self.floor.clone();
        let mut menu = self.menu.clone();
        let mut first_response = None::<OrderSyncResponse>;
        for _ in 0..ROUNDS_MAX {
            report.orders = floor.orders.iter().map(|(id, order)| (*id, order.version)).collect();
            report.menu = menu.version;
            report.routing = self.routing;
            report.has_named_taxes = true;
            report.seen = self.seen.get(&self.ports.till).copied().unwrap_or(0);

            let exchanged = self.exchange(&std::mem::take(&mut report)).await;
            // After the first round the server has the report, whatever happens to later ones.
            let mut response =
                exchanged.map_err(|failure| if first_response.is_some() { SyncFailure::InDoubt } else { failure })?;
            first_response.get_or_insert(OrderSyncResponse {
                outcome: response.outcome.take(),
                has_tickets: response.has_tickets,
                ..OrderSyncResponse::default()
            });

            floor.orders.retain(|id, _| !response.gone.contains(id));
            floor.orders.extend(response.orders.drain(..).map(|order| (order.head.id, order)));
            if let Some(new) = response.menu.take() {
                menu = VersionedMenu::new(new);
            }
            if let Some(sequence) = response.sequence {
                response.seen.insert(self.ports.till, sequence);
                if let Err(error) = self.store_response(floor, menu, response).await {
                    tracing::error!(%error, "orders cannot be stored");
                    return Err(SyncFailure::InDoubt);
                }
                return first_response.ok_or(SyncFailure::InDoubt);
            }
        }
        Err(SyncFailure::InDoubt)
    }

    async fn store_response(
        &mut self,
        mut floor: Floor,
        menu: VersionedMenu,
        response: OrderSyncResponse,
    ) -> Result<(), DbErr> {
        // Every till may be cut off at once, so each counts on its part of what is left.
        let tills = u32::try_from(response.seen.len()).unwrap_or(u32::MAX);
        floor.counts = response.counts.clone();
        floor.counts.numbers.retain(|till, _| *till == self.ports.till.0);
        for stock in floor.counts.stop_list.values_mut() {
            stock.left = stock.left.div_ceil(tills);
        }

        let mut batch = WriteBatch::default();
        batch.floor(&self.floor, &mut floor, None);
        if menu.version != self.menu.version {
            batch.put(RowKind::Menu, ONLY, &menu.content);
        }
        if !batch.is_empty() {
            batch.put(RowKind::Seen, ONLY, &response.seen);
        }
        self.ports.store.commit(batch).await?;

        self.floor = floor;
        self.menu = menu;
        self.seen = response.seen;
        self.online = Some(ServerKnowledge { counts: response.counts, kitchen: response.kitchen });
        if let Some(routing) = response.routing {
            let new_version = version(&routing);
            if self.ports.printing.routing.ask(SetRouting(routing)).await == Ok(Ok(())) {
                self.routing = new_version;
            }
        }
        Ok(())
    }
}

impl Handle<Tick> for OrderReplica {
    async fn handle(&mut self, Tick { is_reachable }: Tick, _: &Scope<OrderReplica>) -> bool {
        if self.online.is_none() || !self.outgoing.tickets.is_empty() {
            self.print_own().await;
        }
        if is_reachable {
            self.sync().await;
        }
        self.report_lost_payments().await;
        self.release_orphans().await;
        self.publish();
        self.online.is_some()
    }
}
