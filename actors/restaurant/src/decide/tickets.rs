//! Tells the kitchen the difference between what is wanted and what was sent, one ticket for each station.

use std::collections::BTreeSet;

use messages::v1::kitchen::{KitchenTicket, KitchenTicketId, TicketItem};

use super::DecisionDraft;
use crate::event::{LineLabel, OrderEvent};
use crate::order::{Check, Order, OrderId, OrderLine, derived};
use crate::order_error::OrderError;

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
            slip: None,
            is_repeat: false,
            settled: None,
        }
    }

    pub(super) fn send(&mut self, order: OrderId) -> Result<(), OrderError> {
        let fired = self.order(order)?.fired;
        self.notify_kitchen(order, |_, line| line.course <= fired);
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
                let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station);
                let item = TicketItem {
                    name: cooked.name.clone(),
                    count: by,
                    details: cooked.details.clone(),
                    seat: line.seat,
                    course: line.course,
                };
                add_item(&mut ticket.items, item);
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
    ) -> &'t mut KitchenTicket {
        if let Some(index) = tickets.iter().position(|ticket| ticket.station == station) {
            return &mut tickets[index];
        }
        let index = tickets.len();
        tickets.push(self.ticket(order, station, "items", index));
        &mut tickets[index]
    }

    /// Tells the stations that have had `lines` where the food must go now. Nothing is cooked again.
    pub(super) fn announce_move(&mut self, order: OrderId, from: &str, lines: &[OrderLine]) -> Result<(), OrderError> {
        let cooked = lines.iter().filter(|line| line.sent > 0).flat_map(|line| &line.portion.cooked);
        for station in cooked.map(|cooked| &cooked.station).collect::<BTreeSet<_>>() {
            let notice = self.ticket(self.order(order)?, station, &format!("moved from {from}"), 0);
            if notice.place != from {
                self.push(OrderEvent::Ticketed(Box::new(KitchenTicket {
                    moved_from: Some(from.to_owned()),
                    ..notice
                })));
            }
        }
        Ok(())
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
