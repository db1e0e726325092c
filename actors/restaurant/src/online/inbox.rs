//! The part of a floor that follows online orders and reservations, with its commands and events. Pure.

use std::collections::BTreeMap;
use std::sync::Arc;

use chrono::{DateTime, FixedOffset, TimeDelta};
use program::size_limit::fitting;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::order::{OnlineFailure, OnlineOrder, OnlineProgress, OnlineStatus};
use super::reservation::TableReservation;
use crate::command::CheckHold;
use crate::floor::{Floor, FoundLine};
use crate::view::{KitchenStatus, RestaurantView};

const RECENT_MOVES_MAX: usize = 50;
/// A move counts only this long, or a clock that is ahead would redirect the orders of the next guests too.
const MOVE_WINDOW: TimeDelta = TimeDelta::minutes(2);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OnlineInbox {
    /// A waiter must accept or reject these. The oldest is first.
    pub waiting: Vec<Arc<OnlineOrder>>,
    /// It has every online order that has not ended. Only the server keeps it.
    pub(crate) tracked: BTreeMap<Uuid, TrackedOrder>,
    /// These guests are expected within a day. The earliest are first.
    pub(crate) reservations: Vec<TableReservation>,
    /// These of them sit at these tables, which the head office does not know yet.
    pub(crate) arrived: BTreeMap<Uuid, String>,
    /// An order that was on its way meanwhile must follow its guests. Only the server keeps them, the oldest first.
    recent_moves: Vec<TableMove>,
    /// It is new after each change, at the server or at a till.
    pub(crate) version: Uuid,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableMove {
    /// A large party leaves several tables.
    pub(crate) from: Vec<String>,
    pub(crate) to: String,
    pub(crate) at: DateTime<FixedOffset>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TrackedOrder {
    /// Its dishes are known by these, wherever waiters move them.
    pub(crate) origins: Vec<Uuid>,
    pub(crate) progress: OnlineProgress,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnlineCommand {
    /// It is never refused. An order that needs no waiter is accepted or rejected at once.
    Receive(Arc<OnlineOrder>),
    /// Put the dishes on a check, and send them.
    Accept(Uuid),
    Reject {
        order: Uuid,
        reason: OnlineFailure,
    },
    /// Take the order back, in the kitchen too. Once it is billed it is kept.
    Cancel(Uuid),
    /// Replace the reservations.
    Expect(Vec<TableReservation>),
    /// Open an order for the guests of a reservation. At a table that has an order it is refused.
    Seat {
        reservation: Uuid,
        table: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnlineEvent {
    Received(Arc<OnlineOrder>),
    Accepted { order: Uuid, number: u64 },
    Failed { order: Uuid, failure: OnlineFailure },
    Moved(TableMove),
    Kept(Uuid),
    Expected(Vec<TableReservation>),
    Arrived { reservation: Uuid, table: String },
}

impl TableMove {
    fn take_along(&self, order: &mut Arc<OnlineOrder>) {
        if order.table.as_ref().is_some_and(|table| self.from.contains(table)) {
            Arc::make_mut(order).table = Some(self.to.clone());
        }
    }
}

impl OnlineInbox {
    /// Returns the order with the table to which its guests have moved since they placed it.
    pub(crate) fn at_present_table(&self, placed: &Arc<OnlineOrder>, now: DateTime<FixedOffset>) -> Arc<OnlineOrder> {
        let mut order = placed.clone();
        // An order that was placed after a move is from the next guests at that table.
        let has_overtaken = |moved: &&TableMove| placed.placed <= moved.at && (now - moved.at).abs() <= MOVE_WINDOW;
        for moved in self.recent_moves.iter().filter(has_overtaken) {
            moved.take_along(&mut order);
        }
        order
    }

    /// Lists the reservations whose guests have not come yet.
    pub fn expected(&self) -> impl Iterator<Item = &TableReservation> {
        self.reservations.iter().filter(|reservation| !self.arrived.contains_key(&reservation.id))
    }

    /// Returns the reservation for which the table should be kept free.
    pub fn booking_of(&self, table: &str, now: DateTime<FixedOffset>) -> Option<&TableReservation> {
        self.expected().find(|booking| booking.is_near(now) && booking.tables.iter().any(|own| own == table))
    }

    pub fn waiting_at(&self, table: &str) -> Option<&Arc<OnlineOrder>> {
        self.waiting.iter().find(|order| order.table.as_deref() == Some(table))
    }

    pub fn waiting_order(&self, id: Uuid) -> Option<&Arc<OnlineOrder>> {
        self.waiting.iter().find(|order| order.id == id)
    }

    /// Waiting orders that do not fit an answer follow when the older ones are dealt with.
    pub(crate) fn for_tills(&self) -> OnlineInbox {
        OnlineInbox {
            waiting: fitting(self.waiting.iter().cloned()),
            reservations: self.expected().cloned().collect(),
            version: self.version,
            ..OnlineInbox::default()
        }
    }

    /// Returns `None` if what the event is about is gone.
    pub(crate) fn apply(&mut self, event: &OnlineEvent) -> Option<()> {
        match event {
            OnlineEvent::Received(order) => {
                self.waiting.push(order.clone());
                self.tracked.insert(order.id, TrackedOrder { origins: order.origins(), progress: Default::default() });
            }
            OnlineEvent::Accepted { order, number } => {
                let progress = self.stop_waiting(*order)?;
                progress.status = OnlineStatus::Accepted;
                progress.number = Some(*number);
            }
            OnlineEvent::Failed { order, failure } => self.stop_waiting(*order)?.fail(failure.clone()),
            OnlineEvent::Moved(moved) => {
                self.waiting.iter_mut().for_each(|order| moved.take_along(order));
                self.recent_moves.push(moved.clone());
                self.recent_moves.drain(..self.recent_moves.len().saturating_sub(RECENT_MOVES_MAX));
            }
            OnlineEvent::Kept(order) => self.tracked.get_mut(order)?.progress.is_kept = true,
            OnlineEvent::Expected(reservations) => {
                self.arrived.retain(|id, _| reservations.iter().any(|reservation| reservation.id == *id));
                self.reservations.clone_from(reservations);
            }
            OnlineEvent::Arrived { reservation, table } => {
                self.arrived.insert(*reservation, table.clone());
            }
        }
        Some(())
    }

    fn stop_waiting(&mut self, id: Uuid) -> Option<&mut OnlineProgress> {
        self.waiting.retain(|order| order.id != id);
        self.tracked.get_mut(&id).map(|tracked| &mut tracked.progress)
    }
}

impl Floor {
    /// Finds the lines of each online order that is on a check.
    pub(crate) fn online_lines(&self) -> BTreeMap<Uuid, Vec<FoundLine<'_>>> {
        let mut owners = BTreeMap::new();
        for (id, tracked) in &self.inbox.tracked {
            owners.extend(tracked.origins.iter().map(|origin| (*origin, *id)));
        }
        let mut found: BTreeMap<Uuid, Vec<FoundLine<'_>>> = BTreeMap::new();
        if owners.is_empty() {
            return found;
        }
        for (order, check) in self.checks() {
            for line in check.billed_lines() {
                if let Some(owner) = owners.get(&line.share.map_or(line.id, |share| share.whole).origin) {
                    found.entry(*owner).or_default().push(FoundLine { order, check, line });
                }
            }
        }
        found
    }

    /// It must be called while the paid lines are still there.
    pub(crate) fn note_online_payment(&mut self, hold: &CheckHold) {
        let is_paid = |found: &FoundLine<'_>| hold.lines.iter().any(|(line, _)| line.origin == found.line.id.origin);
        let paid = self.online_lines().into_iter().filter(|(_, lines)| lines.iter().any(is_paid));
        for id in Vec::from_iter(paid.map(|(id, _)| id)) {
            let tracked = Arc::make_mut(&mut self.inbox).tracked.entry(id);
            tracked.and_modify(|tracked| tracked.progress.receipts.push(hold.receipt));
        }
    }

    /// Removes the online orders that have failed or have left their checks, and says how each has ended.
    pub(crate) fn take_ended_online_orders(&mut self) -> BTreeMap<Uuid, OnlineProgress> {
        let on_checks = self.online_lines();
        let mut ended = BTreeMap::new();
        for (id, tracked) in &self.inbox.tracked {
            if tracked.progress.status == OnlineStatus::Placed || on_checks.contains_key(id) {
                continue;
            }
            let mut progress = tracked.progress.clone();
            if !progress.receipts.is_empty() {
                progress.status = OnlineStatus::Completed;
            } else if progress.status.is_open() {
                progress.fail(OnlineFailure::Voided);
            }
            ended.insert(*id, progress);
        }
        for id in ended.keys() {
            Arc::make_mut(&mut self.inbox).tracked.remove(id);
        }
        ended
    }
}

impl RestaurantView {
    /// Says how far each online order is that has not ended.
    pub(crate) fn online_progress(&self) -> BTreeMap<Uuid, OnlineProgress> {
        let lines = self.floor.online_lines();
        let mut all = BTreeMap::new();
        for (id, tracked) in &self.floor.inbox.tracked {
            let mut progress = tracked.progress.clone();
            let worst = lines.get(id).into_iter().flatten().map(|found| self.light(found.order, found.line)).max();
            if worst == Some(KitchenStatus::Ready) {
                progress.status = OnlineStatus::Ready;
            }
            all.insert(*id, progress);
        }
        all
    }
}
