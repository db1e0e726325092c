//! Takes online orders onto checks, and seats the guests of reservations.

use std::collections::BTreeSet;
use std::sync::Arc;

use chrono::{DurationRound, TimeDelta};
use messages::v1::kitchen::OrderKind;
use uuid::Uuid;

use super::lines::COUNT_MAX;
use super::{DecisionContext, DecisionDraft, require_number};
use crate::event::{IncidentKind, OrderEvent};
use crate::floor::Floor;
use crate::online::inbox::{OnlineCommand, OnlineEvent};
use crate::online::order::{OnlineFailure, OnlineOrder};
use crate::order::{GuestDetails, Order, OrderId, OrderLine};
use crate::order_error::OrderError;

/// Returns the order that accepting `online` would lead to, with its prices.
pub(crate) fn quote(floor: &Floor, context: DecisionContext<'_>, online: &OnlineOrder) -> Result<Order, OrderError> {
    let mut draft = DecisionDraft::new(floor, context, online.id, "");
    let order = draft.put_on_check(online)?;
    draft.order(order).cloned()
}

impl DecisionDraft<'_> {
    pub(super) fn carry_out_online(&mut self, command: &OnlineCommand) -> Result<Option<OrderId>, OrderError> {
        match command {
            OnlineCommand::Receive(order) => self.receive(order),
            OnlineCommand::Accept(order) => return self.accept(*order).map(Some),
            OnlineCommand::Reject { order, reason } => {
                self.waiting_order(*order)?;
                self.fail(*order, reason.clone());
            }
            OnlineCommand::Cancel(order) => match self.all_or_nothing(|draft| draft.void_online(*order)) {
                Ok(()) => self.fail(*order, OnlineFailure::Withdrawn),
                Err(_) => self.push(OrderEvent::Online(OnlineEvent::Kept(*order))),
            },
            OnlineCommand::Expect(reservations) => {
                self.push(OrderEvent::Online(OnlineEvent::Expected(reservations.clone())))
            }
            OnlineCommand::Seat { reservation, table } => return self.seat_party(*reservation, table).map(Some),
        }
        Ok(None)
    }

    /// A step that is refused leaves no events behind.
    fn all_or_nothing<T>(&mut self, step: impl FnOnce(&mut Self) -> Result<T, OrderError>) -> Result<T, OrderError> {
        let before = self.clone();
        step(self).inspect_err(|_| *self = before)
    }

    fn fail(&mut self, order: Uuid, failure: OnlineFailure) {
        self.push(OrderEvent::Online(OnlineEvent::Failed { order, failure }));
    }

    /// Only the server decides, or two tills could both have it cooked (I-R8).
    fn waiting_order(&self, id: Uuid) -> Result<Arc<OnlineOrder>, OrderError> {
        if self.context.sequence.is_none() {
            return Err(OrderError::Offline);
        }
        self.floor.inbox.waiting_order(id).cloned().ok_or(OrderError::Changed)
    }

    fn receive(&mut self, order: &Arc<OnlineOrder>) {
        if self.floor.inbox.tracked.contains_key(&order.id) {
            return;
        }
        self.push(OrderEvent::Online(OnlineEvent::Received(order.clone())));
        if !order.needs_acceptance
            && let Err(refusal) = self.all_or_nothing(|draft| draft.accept(order.id))
        {
            self.fail(order.id, OnlineFailure::Unavailable(refusal));
        }
    }

    /// What a waiter has entered at the same table, but not sent, stays unsent.
    fn accept(&mut self, id: Uuid) -> Result<OrderId, OrderError> {
        let online = self.waiting_order(id)?;
        let order = self.put_on_check(&online)?;
        let origins = online.origins();
        self.notify_kitchen(order, |_, line| origins.contains(&line.id.origin));
        let number = self.order(order)?.head.number;
        self.push(OrderEvent::Online(OnlineEvent::Accepted { order: id, number }));
        Ok(order)
    }

    /// All lines are of the first course, because nobody would fire a later one.
    fn put_on_check(&mut self, online: &OnlineOrder) -> Result<OrderId, OrderError> {
        let order = match &online.table {
            Some(table) => self.open(OrderKind::Table, Some(table), 1)?,
            None => {
                let mut to = self.new_order(online.kind(), None, 1);
                to.head.guest = online.guest.clone();
                to.head.online = Some(Box::new(online.label.clone()));
                self.begin_order(to)?
            }
        };
        let to = self.destination(self.order(order)?, None);
        let ordered = online.served_at().duration_trunc(TimeDelta::minutes(1)).ok();
        for (wanted, origin) in online.lines.iter().zip(online.origins()) {
            require_number(wanted.count, COUNT_MAX)?;
            self.require_on_menu(&wanted.portion)?;
            self.require_available_at(&wanted.portion.uses, wanted.count, online.served_at())?;
            let line = OrderLine { ordered, ..self.new_line(origin, wanted.portion.clone(), wanted.count, to.terms) };
            self.push(OrderEvent::Added { to: to.clone(), line: Box::new(line) });
        }
        self.require_room(order)?;
        Ok(order)
    }

    fn void_online(&mut self, id: Uuid) -> Result<(), OrderError> {
        let tracked = self.floor.inbox.tracked.get(&id).ok_or(OrderError::Changed)?;
        if !tracked.progress.receipts.is_empty() {
            return Err(OrderError::PartlyPaid);
        }
        let lines = self.floor.online_lines().remove(&id).unwrap_or_default();
        let picks = Vec::from_iter(lines.iter().map(|found| (found.line.id, found.line.count)));
        let heads = lines.iter().map(|found| &found.order.head);
        let without_table = BTreeSet::from_iter(heads.filter(|head| head.table.is_none()).map(|head| head.id));
        // The reason leads a manager from the report of voids to the online order.
        self.void(&picks, &id.to_string(), IncidentKind::Void)?;
        for order in without_table {
            self.push(OrderEvent::Closed(order));
        }
        Ok(())
    }

    fn seat_party(&mut self, id: Uuid, table: &str) -> Result<OrderId, OrderError> {
        let party = self.floor.inbox.expected().find(|party| party.id == id).cloned().ok_or(OrderError::Changed)?;
        let table = self.table(table)?;
        if self.floor.at_table(&table).next().is_some() {
            return Err(OrderError::TableTaken(table));
        }
        let order = self.open(OrderKind::Table, Some(&table), party.guests)?;
        self.push(OrderEvent::Described { order, guest: GuestDetails { name: party.name, ..GuestDetails::default() } });
        self.push(OrderEvent::Online(OnlineEvent::Arrived { reservation: id, table }));
        Ok(order)
    }
}
