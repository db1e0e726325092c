//! How a desk talks to its server: facts and its own tickets go up, changed orders come down.
//!
//! A sync first sends the facts that the desk has decided alone. Once the server has them all, the desk hands over the
//! tickets of its own print queue and catches up with the server's orders.

use std::mem::take;
use std::time::Duration;

use actix::Message;
use link::requests::{self, EncodedBody, Question, RequestError, Undecoded, decode_answer};
use link::uplink::ASK_TIMEOUT;
use messages::v1::kitchen::{HandOver, KitchenTicket, KitchenTicketId, Routing, SetRouting};
use program::size_limit::fitting;
use runtime::actor::{Handle, Scope};
use runtime::reference::ActorRef;
use sea_orm::DbErr;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::{OrderReplica, ServerKnowledge, VersionedMenu};
use crate::command::{OrderResult, Request};
use crate::decide::LaterChanges;
use crate::event::OrderFact;
use crate::floor::{Floor, FloorCounts};
use crate::store::{ONLY, RowKind, WriteBatch};
use crate::wire::{OrderSyncRequest, OrderSyncResponse, OrdersRpc, SYNC_INTERVAL, version};

/// A busy restaurant changes all the time, so a till fetches changes no more often than this.
const SYNC_PAUSE: Duration = Duration::from_millis(40);
const FACTS_AT_ONCE: usize = 50;
/// A report says what so many facts will change. A dish is eaten long before its till has had as many commands.
const FACTS_READ_AHEAD: i64 = 500;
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

/// Says what the server did with the command and the tickets of a request.
struct Acknowledgement {
    outcome: Option<OrderResult>,
    has_taken_tickets: bool,
}

/// Collects the server's changes over several responses. Only a complete copy is stored, so that a line which was
/// moved is never in two orders.
struct PendingCopy {
    floor: Floor,
    menu: VersionedMenu,
}

impl PendingCopy {
    fn take_changes(&mut self, response: &mut OrderSyncResponse) {
        self.floor.orders.retain(|id, _| !response.gone.contains(id));
        for order in response.orders.drain(..) {
            self.floor.orders.insert(order.head.id, order);
        }
        if let Some(inbox) = response.inbox.take() {
            self.floor.inbox = inbox.into();
        }
        if let Some(menu) = response.menu.take() {
            self.menu = match response.menu_version {
                Some(version) => VersionedMenu { content: menu, version },
                None => VersionedMenu::new(menu),
            };
        }
    }
}

/// Returns whether the server answers an empty request.
async fn probe(server: &ActorRef<Question>) -> bool {
    requests::ask::<Undecoded<OrdersRpc>>(server, &EncodedBody::default(), ASK_TIMEOUT).await.is_ok()
}

/// Waits until the server has something that the desk lacks, or until the next report is due.
async fn wait_for_changes(server: &ActorRef<Question>, revision: &mut watch::Receiver<Option<u64>>) {
    let changes = async {
        loop {
            // While a waiter works at this till, the answers to their commands keep its copy fresh.
            while let Ok(Ok(())) = timeout(SYNC_PAUSE, revision.changed()).await {}
            let known = (*revision.borrow())?;
            let request = OrderSyncRequest { has_more: true, wait_after: Some(known), ..OrderSyncRequest::default() };
            let newest = requests::ask::<OrdersRpc>(server, &request, ASK_TIMEOUT).await.ok()?.revision;
            // The answer to the desk's own command may have brought the change already.
            if newest > *revision.borrow() {
                return Some(());
            }
        }
    };
    tokio::select! {
        Some(()) = changes => {}
        () = sleep(SYNC_INTERVAL) => {}
    }
}

impl OrderReplica {
    pub(super) fn spawn_sync_task(&self, scope: &Scope<OrderReplica>) {
        let me = scope.me::<Tick>();
        let server = self.ports.server.clone();
        let mut revision = self.revision.subscribe();
        scope.spawn(async move {
            let mut is_online = false;
            loop {
                // The task probes, so that a line that swallows requests does not hold up the waiter again and again.
                let is_reachable = is_online || probe(&server).await;
                is_online = me.ask(Tick { is_reachable }).await == Ok(true);
                if is_online {
                    wait_for_changes(&server, &mut revision).await;
                } else {
                    sleep(SYNC_INTERVAL).await;
                }
            }
        });
    }

    /// Returns the server's decision, if the desk is online and stays so.
    pub(super) async fn ask_server(&mut self, request: &Request) -> Result<OrderResult, SyncFailure> {
        if self.online.is_none() {
            return Err(SyncFailure::NotSent);
        }
        let sync_request = OrderSyncRequest { request: Some(request.clone()), ..OrderSyncRequest::default() };
        let acknowledgement = self.send_or_go_offline(sync_request).await?;
        acknowledgement.outcome.ok_or(SyncFailure::InDoubt)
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

    async fn send_tickets_and_catch_up(&mut self) {
        let mut sent_ids = Vec::new();
        let mut decisions = take(&mut self.decisions);
        for round in 0..ROUNDS_MAX {
            let tickets = self.hand_over_tickets(sent_ids).await;
            // The first round goes to the server even without tickets, because it also fetches the changed orders.
            if tickets.is_empty() && round > 0 {
                return;
            }

            sent_ids = tickets.iter().map(|ticket| ticket.id).collect();
            let request = OrderSyncRequest { tickets, decisions: take(&mut decisions), ..OrderSyncRequest::default() };
            let Ok(acknowledgement) = self.send_or_go_offline(request).await else { return };
            if sent_ids.is_empty() || !acknowledgement.has_taken_tickets {
                return;
            }
        }
    }

    /// Returns the tickets of the till's own queue, once that has forgotten those that the server has `taken`.
    async fn hand_over_tickets(&mut self, taken: Vec<KitchenTicketId>) -> Vec<KitchenTicket> {
        // The queue must not forget a ticket that a restart of the desk would give it again.
        self.outgoing.on_handed_over(&taken);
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

    /// Sends the oldest facts, and deletes them once the server has answered.
    async fn send_facts(&mut self) -> Result<(), SyncFailure> {
        let oldest = self.ports.store.records(RowKind::Fact, Some(FACTS_READ_AHEAD)).await;
        let oldest: Vec<OrderFact> = oldest.map_err(|_| SyncFailure::NotSent)?;
        let facts = fitting(oldest.iter().take(FACTS_AT_ONCE).cloned());
        let later_changes = LaterChanges::default().with(&oldest[facts.len()..]);
        let ends_backlog = facts.len() as u64 >= self.unsent;
        let request =
            OrderSyncRequest { facts, ends_backlog, later_changes, has_more: true, ..OrderSyncRequest::default() };
        self.unreported_lines.clear();
        self.call_server(&request).await?;

        let mut batch = WriteBatch::default();
        for fact in &request.facts {
            batch.delete(RowKind::Fact, fact.id);
        }
        self.ports.store.commit(batch).await.map_err(|_| SyncFailure::InDoubt)?;

        let sent_count = request.facts.len() as u64;
        self.unsent = if sent_count == 0 { 0 } else { self.unsent.saturating_sub(sent_count) };
        Ok(())
    }

    async fn call_server(&self, request: &OrderSyncRequest) -> Result<OrderSyncResponse, SyncFailure> {
        let sent = self.ports.server.ask_within(ASK_TIMEOUT, Question::new::<OrdersRpc>(request)).await;
        let pending = match sent {
            Ok(Ok(pending)) => pending,
            Ok(Err(RequestError::NoLine)) => return Err(SyncFailure::NotSent),
            Ok(Err(_)) | Err(_) => return Err(SyncFailure::InDoubt),
        };
        let answer = pending.within(ASK_TIMEOUT).await.map_err(|_| SyncFailure::InDoubt)?;
        decode_answer::<OrdersRpc>(answer).map_err(|_| SyncFailure::InDoubt)
    }

    async fn send_or_go_offline(&mut self, request: OrderSyncRequest) -> Result<Acknowledgement, SyncFailure> {
        let result = self.send_and_catch_up(request).await;
        if result.is_err() {
            self.go_offline().await;
        }
        result
    }

    async fn go_offline(&mut self) {
        let Some(ServerKnowledge { kitchen, .. }) = self.online.take() else { return };
        tracing::warn!(till = %self.ports.till, "the restaurant server does not answer; the till goes on alone");
        self.outgoing.kitchen.board.states = kitchen.board.states;
        self.print_own().await;
    }

    /// Sends `request`, asks again until the server has no more changes, and stores them.
    async fn send_and_catch_up(&mut self, request: OrderSyncRequest) -> Result<Acknowledgement, SyncFailure> {
        let mut copy = PendingCopy { floor: self.floor.clone(), menu: self.menu.clone() };
        let mut response = self.fetch_changes(request, &mut copy).await?;
        let acknowledgement =
            Acknowledgement { outcome: response.outcome.take(), has_taken_tickets: response.has_tickets };

        // The server has the request now, so any later failure leaves it in doubt.
        for _ in 1..ROUNDS_MAX {
            if response.sequence.is_some() {
                break;
            }
            let next = self.fetch_changes(OrderSyncRequest::default(), &mut copy).await;
            response = next.map_err(|_| SyncFailure::InDoubt)?;
        }
        let sequence = response.sequence.ok_or(SyncFailure::InDoubt)?;
        response.seen.insert(self.ports.till, sequence);

        if let Err(error) = self.store_copy(copy, response).await {
            tracing::error!(%error, "orders cannot be stored");
            return Err(SyncFailure::InDoubt);
        }
        Ok(acknowledgement)
    }

    /// Sends `request` with the versions that `copy` has, and moves the changes of the response into `copy`.
    async fn fetch_changes(
        &self,
        mut request: OrderSyncRequest,
        copy: &mut PendingCopy,
    ) -> Result<OrderSyncResponse, SyncFailure> {
        request.orders = copy.floor.orders.iter().map(|(id, order)| (*id, order.version)).collect();
        request.menu = copy.menu.version;
        request.inbox = Some(copy.floor.inbox.version);
        request.routing = self.routing;
        request.has_named_taxes = true;
        request.takes_menu_version = true;
        request.seen = self.seen.get(&self.ports.till).copied().unwrap_or(0);

        let mut response = self.call_server(&request).await?;
        copy.take_changes(&mut response);
        Ok(response)
    }

    /// Stores the copy that `response` has completed. The desk is online from then on.
    async fn store_copy(&mut self, copy: PendingCopy, response: OrderSyncResponse) -> Result<(), DbErr> {
        let PendingCopy { mut floor, menu } = copy;
        floor.counts = self.own_share_of_counts(&response);
        floor.pricing.clone_from(&menu.content.pricing);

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
        self.revision.send_replace(response.revision);
        self.online = Some(ServerKnowledge { counts: response.counts, kitchen: response.kitchen });
        if let Some(routing) = response.routing {
            self.set_own_routing(routing).await;
        }
        Ok(())
    }

    /// Every till may be cut off at once, so each counts on its part of the portions that are left.
    fn own_share_of_counts(&self, response: &OrderSyncResponse) -> FloorCounts {
        let till_count = u32::try_from(response.seen.len()).unwrap_or(u32::MAX);
        let mut counts = response.counts.clone();
        counts.numbers.retain(|till, _| *till == self.ports.till.0);
        for stock in counts.stop_list.values_mut() {
            stock.left = stock.left.div_ceil(till_count);
        }
        counts
    }

    /// If the till's print queue does not take the routes, the old version stays and the server sends them again.
    async fn set_own_routing(&mut self, routing: Routing) {
        let new_version = version(&routing);
        if self.ports.printing.routing.ask(SetRouting(routing)).await == Ok(Ok(())) {
            self.routing = new_version;
        }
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
