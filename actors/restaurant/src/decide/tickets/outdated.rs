//! Corrects the tickets of a till that was alone, and has ordered dishes which others had changed meanwhile.

use messages::v1::kitchen::{KitchenTicket, KitchenTicketId, NoticeKind, TicketNotice};
use uuid::Uuid;

use super::{add_item, ticket_item};
use crate::decide::DecisionDraft;
use crate::event::{LineLabel, OrderEvent, OrderFact};
use crate::floor::{Floor, FoundLine};
use crate::order::LinePick;
use crate::portion::{KitchenItem, without};

/// A till has told the kitchen to make these parts.
struct LateOrder<'a> {
    pick: LinePick,
    parts: &'a [KitchenItem],
    seat: Option<u8>,
    tickets: &'a [KitchenTicketId],
}

impl DecisionDraft<'_> {
    /// The floor has the `late` fact by now, and `before` lacks it.
    pub(in crate::decide) fn correct_outdated(&mut self, before: &Floor, late: &OrderFact) {
        for event in &late.events {
            let ordered = match event {
                OrderEvent::Told { line, by, tickets, about, .. } => LateOrder {
                    pick: (*line, by.unsigned_abs()),
                    parts: &about.ordered,
                    seat: about.ordered_seat,
                    tickets,
                },
                OrderEvent::CoursesTold { pick, tickets, about, .. } => {
                    LateOrder { pick: *pick, parts: &about.ordered, seat: about.ordered_seat, tickets }
                }
                _ => continue,
            };
            let printed = late.events.iter().find_map(|event| match event {
                OrderEvent::Ticketed(ticket) if ordered.tickets.contains(&ticket.id) => Some(&**ticket),
                _ => None,
            });
            for pick in self.floor.trace(&[ordered.pick], |_| true) {
                if let Some(printed) = printed {
                    self.correct_place(&LateOrder { pick, ..ordered }, printed);
                }
                self.correct_seat(&LateOrder { pick, ..ordered });
                self.correct_line(before, &LateOrder { pick, ..ordered });
            }
        }
    }

    /// Names the present table of the parts, if the ticket that was `printed` has another.
    fn correct_place(&mut self, ordered: &LateOrder<'_>, printed: &KitchenTicket) {
        let (id, _) = ordered.pick;
        let Some(FoundLine { order, .. }) = self.floor.line(id) else { return };
        if order.head.place() == printed.place {
            return;
        }
        let from_order = Some(printed.order).filter(|from| *from != order.head.id.0);
        for mut ticket in self.notices(ordered, NoticeKind::LinesMoved, from_order) {
            ticket.moved_from = Some(printed.place.clone());
            self.push(OrderEvent::Ticketed(Box::new(ticket)));
        }
    }

    /// Names the present seat of the parts. A shared portion has none of its own.
    fn correct_seat(&mut self, ordered: &LateOrder<'_>) {
        let (id, _) = ordered.pick;
        let Some(FoundLine { line, .. }) = self.floor.line(id) else { return };
        if line.share.is_some() || ordered.seat.is_none_or(|seat| seat == line.seat) {
            return;
        }
        for ticket in self.notices(ordered, NoticeKind::Reseated(line.seat), None) {
            self.push(OrderEvent::Ticketed(Box::new(ticket)));
        }
    }

    /// Makes a notice for each station of the parts that are still wanted.
    fn notices(&self, ordered: &LateOrder<'_>, kind: NoticeKind, from_order: Option<Uuid>) -> Vec<KitchenTicket> {
        let (id, count) = ordered.pick;
        let Some(FoundLine { order, line, .. }) = self.floor.line(id) else { return Vec::new() };
        let purpose = format!("outdated notice {}", self.fact.events.len());
        let mut tickets = Vec::new();
        for part in ordered.parts.iter().filter(|part| line.portion.cooked.contains(part)) {
            let ticket = self.ticket_for_station(&mut tickets, order, &part.station, &purpose);
            add_item(&mut ticket.items, ticket_item(part, line, count.cast_signed()));
            ticket.amends.extend(ordered.tickets);
        }
        for ticket in &mut tickets {
            ticket.notice = Some(TicketNotice { kind, items: std::mem::take(&mut ticket.items), from_order });
        }
        tickets
    }

    /// Cancels the parts that are no longer wanted, and orders those in their place.
    fn correct_line(&mut self, before: &Floor, ordered: &LateOrder<'_>) {
        let (id, count) = ordered.pick;
        let Some(FoundLine { order, line, .. }) = self.floor.line(id) else { return };
        let outdated = without(ordered.parts, &line.portion.cooked);
        if outdated.is_empty() {
            return;
        }
        let known = before.line(id).map(|found| found.line).filter(|known| known.sent >= known.count);
        let sent_earlier = Vec::from_iter(known.iter().flat_map(|known| known.sent_parts().cloned()));
        let not_ordered = without(&Vec::from_iter(line.sent_parts().cloned()), ordered.parts);
        let lacking = without(&not_ordered, &sent_earlier);
        let mut restated = without(&not_ordered, &lacking);
        restated.retain(|part| outdated.iter().any(|old| old.course == part.course));

        let purpose = format!("outdated {}", self.fact.events.len());
        let mut tickets = Vec::new();
        for (parts, count) in [(outdated, -count.cast_signed()), (lacking, count.cast_signed())] {
            for part in &parts {
                let ticket = self.ticket_for_station(&mut tickets, order, &part.station, &purpose);
                add_item(&mut ticket.items, ticket_item(part, line, count));
                ticket.amends.extend(ordered.tickets);
            }
        }
        let told = OrderEvent::CoursesTold {
            pick: ordered.pick,
            up_to: line.sent_up_to,
            tickets: tickets.iter().map(|ticket| ticket.id).collect(),
            about: LineLabel::of(&order.head, line),
        };
        for ticket in tickets {
            let notice = Some(TicketNotice { kind: NoticeKind::Changed, items: Vec::new(), from_order: None });
            self.push(OrderEvent::Ticketed(Box::new(KitchenTicket { notice, ..ticket })));
        }
        self.push(told);
        self.restate(ordered.pick, &restated);
    }

    /// The kitchen has these parts already. But a cook who took two repeats for one dish has now been told to cancel it.
    fn restate(&mut self, (id, count): LinePick, parts: &[KitchenItem]) {
        let Some(FoundLine { order, line, .. }) = self.floor.line(id) else { return };
        let purpose = format!("restated {}", self.fact.events.len());
        let mut tickets = Vec::new();
        for part in parts {
            let ticket = self.ticket_for_station(&mut tickets, order, &part.station, &purpose);
            add_item(&mut ticket.items, ticket_item(part, line, count.cast_signed()));
            ticket.is_repeat = true;
        }
        for ticket in tickets {
            self.push(OrderEvent::Ticketed(Box::new(ticket)));
        }
    }
}
