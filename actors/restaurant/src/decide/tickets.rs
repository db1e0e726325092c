//! Tells the kitchen the difference between what is wanted and what was sent, one ticket for each station.

use messages::v1::kitchen::{KitchenTicket, KitchenTicketId, NoticeKind, TicketItem, TicketNotice};

use super::DecisionDraft;
use crate::event::{LineChange, LineLabel, OrderEvent};
use crate::menu::DiningOption;
use crate::order::{Check, Order, OrderHead, OrderId, OrderLine, derived, grouped};
use crate::order_error::OrderError;
use crate::portion::{KitchenItem, without};

impl DecisionDraft<'_> {
    /// Makes an empty ticket. `pending_tickets` counts the tickets of this command that are not applied yet.
    pub(super) fn ticket(&self, order: &Order, station: &str, purpose: &str, pending_tickets: usize) -> KitchenTicket {
        KitchenTicket {
            id: KitchenTicketId(derived(self.fact.id, format!("{purpose} {} {station}", order.head.id))),
            number: format!("{}-{}", order.head.number, order.tickets as usize + pending_tickets + 1),
            order: order.head.id.0,
            kind: order.head.kind,
            place: order.head.place(),
            waiter: self.fact.waiter.clone(),
            at: self.context.at,
            station: station.to_owned(),
            items: Vec::new(),
            moved_from: None,
            amends: Default::default(),
            notice: None,
            guest: order.head.guest.for_kitchen(),
            is_delivery: order.head.dining() == DiningOption::Delivery,
            slip: None,
            is_repeat: false,
            settled: None,
        }
    }

    pub(super) fn send(&mut self, order: OrderId) -> Result<(), OrderError> {
        let before = self.floor.orders.get(&order).cloned().ok_or(OrderError::Changed)?;
        self.notify_kitchen(order, |_, line| !before.holds(line));
        // A till says this by itself, and an earlier one could not read the refusals.
        if self.fact.events.is_empty() && self.context.till.is_none() {
            if before.held().is_some() {
                return Err(OrderError::OnlyHeld);
            }
            if before.lines().next().is_none() {
                return Err(OrderError::NothingToSend);
            }
        }
        Ok(())
    }

    pub(super) fn cancel_voided(&mut self) {
        let is_voided = |line: &OrderLine| line.sent > line.count;
        let orders = self.floor.orders.values().filter(|order| order.lines().any(is_voided));
        for order in orders.map(|order| order.head.id).collect::<Vec<_>>() {
            self.notify_kitchen(order, |_, line| is_voided(line));
        }
    }

    pub(super) fn notify_kitchen(&mut self, order: OrderId, is_due: impl Fn(&Check, &OrderLine) -> bool) {
        let Ok(order) = self.order(order) else { return };
        let mut lines: Vec<&OrderLine> = Vec::new();
        for check in &order.checks {
            lines.extend(check.lines.iter().filter(|line| line.count != line.sent && is_due(check, line)));
        }
        lines.sort_by_key(|line| line.course);

        let mut tickets: Vec<KitchenTicket> = Vec::new();
        let mut line_events = Vec::new();
        for line in lines {
            let by = line.count as i32 - line.sent as i32;
            let mut ids = Vec::new();
            for cooked in &line.portion.cooked {
                let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station, "items");
                add_item(&mut ticket.items, ticket_item(cooked, line, by));
                ticket.amends.extend(&line.tickets);
                ids.push(ticket.id);
            }
            line_events.push(OrderEvent::Told {
                line: line.id,
                by,
                tickets: ids,
                about: LineLabel::of(&order.head, line),
            });
        }

        for ticket in tickets {
            self.push(OrderEvent::Ticketed(Box::new(ticket)));
        }
        for event in line_events {
            self.push(event);
        }
    }

    /// Adds an empty ticket if the station has none among `tickets` yet.
    fn ticket_for_station<'t>(
        &self,
        tickets: &'t mut Vec<KitchenTicket>,
        order: &Order,
        station: &str,
        purpose: &str,
    ) -> &'t mut KitchenTicket {
        if let Some(index) = tickets.iter().position(|ticket| ticket.station == station) {
            return &mut tickets[index];
        }
        let index = tickets.len();
        tickets.push(self.ticket(order, station, purpose, index));
        &mut tickets[index]
    }

    /// Tells the stations that have had `lines` where or how the food is served now. Nothing is cooked again.
    pub(super) fn announce(
        &mut self,
        id: OrderId,
        kind: NoticeKind,
        before: &OrderHead,
        lines: &[OrderLine],
    ) -> Result<(), OrderError> {
        let order = self.order(id)?;
        let from = before.place();
        let is_move = matches!(kind, NoticeKind::LinesMoved | NoticeKind::OrderMoved);
        // A till of an earlier release arrives at the same id for the ticket of a move.
        let purpose = if is_move { format!("moved from {from}") } else { format!("notice {}", self.fact.events.len()) };
        let mut tickets = Vec::new();
        // The kitchen knows a shared portion as one, however many of its shares are left.
        for shares in grouped(lines.iter().filter(|line| line.sent > 0), |a, b| a.is_shared_with(b)) {
            let line = shares[0];
            for cooked in &line.portion.cooked {
                let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station, &purpose);
                add_item(&mut ticket.items, ticket_item(cooked, line, line.count as i32));
                ticket.amends.extend(&line.tickets);
            }
        }
        let from_order = (before.id != id).then_some(before.id.0);
        for mut ticket in tickets.into_iter().filter(|ticket| !is_move || ticket.place != from) {
            ticket.notice = Some(TicketNotice { kind, items: std::mem::take(&mut ticket.items), from_order });
            ticket.moved_from = is_move.then(|| from.clone());
            self.push(OrderEvent::Ticketed(Box::new(ticket)));
        }
        Ok(())
    }

    /// Cancels what differs in the `old` line, and orders it in its new form. Returns the tickets.
    pub(super) fn announce_change(
        &mut self,
        id: OrderId,
        old: &OrderLine,
        change: &LineChange,
    ) -> Result<Vec<KitchenTicketId>, OrderError> {
        let order = self.order(id)?;
        let purpose = format!("changed {}", old.id);
        let count = old.count as i32;
        let mut tickets = Vec::new();
        for cooked in without(&old.portion.cooked, &change.portion.cooked) {
            let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station, &purpose);
            add_item(&mut ticket.items, ticket_item(&cooked, old, -count));
            ticket.amends.extend(&old.tickets);
        }
        for cooked in without(&change.portion.cooked, &old.portion.cooked) {
            let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station, &purpose);
            add_item(
                &mut ticket.items,
                TicketItem { seat: change.seat, course: change.course, ..ticket_item(&cooked, old, count) },
            );
        }
        let ids = tickets.iter().map(|ticket| ticket.id).collect();
        for ticket in tickets {
            let notice = Some(TicketNotice { kind: NoticeKind::Changed, items: Vec::new(), from_order: None });
            self.push(OrderEvent::Ticketed(Box::new(KitchenTicket { notice, ..ticket })));
        }
        Ok(ids)
    }
}

fn ticket_item(cooked: &KitchenItem, line: &OrderLine, count: i32) -> TicketItem {
    TicketItem {
        name: cooked.name.clone(),
        count,
        details: cooked.details.clone(),
        seat: line.seat,
        course: line.course,
    }
}

/// Equal items are one row, but a cancellation never hides in an order.
fn add_item(items: &mut Vec<TicketItem>, item: TicketItem) {
    let is_same = |other: &&mut TicketItem| {
        (other.count > 0) == (item.count > 0) && **other == TicketItem { count: other.count, ..item.clone() }
    };
    match items.iter_mut().find(is_same) {
        Some(same) => same.count += item.count,
        None => items.push(item),
    }
}
