//! Tells the kitchen the difference between what is wanted and what was sent, one ticket for each station.

use messages::v1::kitchen::{KitchenTicket, KitchenTicketId, NoticeKind, TicketItem, TicketNotice};

use super::{DecisionContext, DecisionDraft};
use crate::event::{LineChange, LineLabel, OrderEvent};
use crate::floor::FoundLine;
use crate::menu::DiningOption;
use crate::order::{Check, LineId, LinePick, Order, OrderHead, OrderId, OrderLine, derived, grouped};
use crate::order_error::OrderError;
use crate::portion::{KitchenItem, without};

/// The lines that go out together, on one ticket for each station.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TicketRound {
    Plain,
    /// A till may have printed these lines already.
    Repeat,
    RepeatBeforeVoid(LineId),
}

impl TicketRound {
    /// The ids of its tickets follow from this text.
    fn purpose(self) -> String {
        match self {
            TicketRound::Plain => "items".to_owned(),
            TicketRound::Repeat => "repeated items".to_owned(),
            TicketRound::RepeatBeforeVoid(line) => format!("repeated {line}"),
        }
    }
}

impl DecisionContext<'_> {
    /// Returns whether a till may still say that it has sent the line alone (I-R3).
    fn may_be_printed(&self, line: &OrderLine) -> bool {
        let is_at_silent_till = self.at_silent_tills.is_some_and(|origins| origins.contains(&line.id.origin));
        (is_at_silent_till && line.sent < line.count) || self.is_from_unfinished_backlog(line)
    }

    fn is_from_unfinished_backlog(&self, line: &OrderLine) -> bool {
        let Some(mark) = line.backlog else { return false };
        line.sent < line.count && self.seen.get(&mark.till).is_none_or(|seen| *seen < mark.since)
    }
}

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

    /// A till's late word that it has printed a dish leads to a cancellation only while a portion is left. So the last
    /// portions are sent as a repeat first, and their cancellation is right whether the kitchen had them or not.
    pub(super) fn repeat_before_void(&mut self, (id, count): LinePick) {
        let Some(FoundLine { order, line, .. }) = self.floor.line(id) else { return };
        if !self.context.is_from_unfinished_backlog(line) {
            return;
        }
        let order = order.head.id;
        let lines = self.floor.checks().flat_map(|(_, check)| &check.lines);
        let wanted: u32 = lines.filter(|line| line.id.origin == id.origin).map(|line| line.count).sum();
        if count == wanted {
            self.send_round(order, TicketRound::RepeatBeforeVoid(id), |_, line| line.id == id);
        }
    }

    /// Repeats get tickets of their own, so that no cook skips a new dish because it stands beside one.
    pub(super) fn notify_kitchen(&mut self, order: OrderId, is_due: impl Fn(&Check, &OrderLine) -> bool) {
        let context = self.context;
        self.send_round(order, TicketRound::Plain, |check, line| is_due(check, line) && !context.may_be_printed(line));
        self.send_round(order, TicketRound::Repeat, |check, line| is_due(check, line) && context.may_be_printed(line));
    }

    fn send_round(&mut self, order: OrderId, round: TicketRound, is_due: impl Fn(&Check, &OrderLine) -> bool) {
        let Ok(order) = self.order(order) else { return };
        let mut lines: Vec<&OrderLine> = Vec::new();
        for check in &order.checks {
            lines.extend(check.lines.iter().filter(|line| line.count != line.sent && is_due(check, line)));
        }
        lines.sort_by_key(|line| line.course);

        let mut tickets: Vec<KitchenTicket> = Vec::new();
        let purpose = round.purpose();
        let mut line_events = Vec::new();
        for line in lines {
            let by = line.count as i32 - line.sent as i32;
            let mut ids = Vec::new();
            for cooked in &line.portion.cooked {
                let ticket = self.ticket_for_station(&mut tickets, order, &cooked.station, &purpose);
                ticket.is_repeat = round != TicketRound::Plain;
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
                add_item(&mut ticket.items, ticket_item(cooked, line, line.count.min(line.sent) as i32));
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
        // Portions that are not sent yet go out in their new form with the next send.
        let count = old.count.min(old.sent) as i32;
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

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::sync::Arc;
    use std::time::{Duration, Instant};

    use domain::ids::{ItemCode, TillId};
    use domain::item::Item;
    use domain::money::Money;
    use domain::vat::VatRate;
    use messages::codec::{from_body, to_body};
    use messages::v1::kitchen::OrderKind;
    use messages::v1::settings::TaxRules;
    use uuid::Uuid;

    use super::*;
    use crate::command::{MoveTarget, OrderCommand, Request};
    use crate::decide::decide;
    use crate::event::OrderFact;
    use crate::floor::Floor;
    use crate::menu::{DishChoice, Menu};
    use crate::order::BacklogMark;
    use crate::setup::{ALL_ITEMS, MenuEntry, RestaurantSetup};
    use crate::till_contacts::TillContacts;

    const MARK: BacklogMark = BacklogMark { till: TillId(1), since: 7 };

    /// A clone stands for a till that is cut off.
    #[derive(Clone, Default)]
    struct Diner {
        floor: Floor,
        seen: BTreeMap<TillId, u64>,
        at_silent_tills: BTreeSet<Uuid>,
    }

    impl Diner {
        fn apply(&mut self, fact: &OrderFact) {
            for event in &fact.events {
                self.floor.apply(event, 1);
            }
        }

        fn run(&mut self, command: OrderCommand) -> OrderFact {
            let soup =
                Item::new(ItemCode("1".to_owned()), "Soup".to_owned(), Money::from_minor(600), VatRate::percent(10));
            let entries = vec![MenuEntry { station: Some("kitchen".to_owned()), ..MenuEntry::of(ALL_ITEMS) }];
            let setup = RestaurantSetup { entries, ..RestaurantSetup::default() };
            let menu = Menu::of(&setup, std::iter::once(&soup), &TaxRules::default());
            let at = "2026-06-01T12:00:00Z".parse().expect("a time");
            let seen = &self.seen;
            let at_silent_tills = Some(&self.at_silent_tills);
            let context = DecisionContext { menu: &menu, at, till: None, sequence: Some(1), seen, at_silent_tills };
            let fact = decide(&self.floor, context, &Request::new("Anna", command)).expect("it is accepted").fact;
            self.apply(&fact);
            fact
        }

        fn open(&mut self) -> OrderId {
            OrderId(self.run(OrderCommand::Open { kind: OrderKind::Counter, table: None, guests: 1 }).id)
        }

        fn add(&mut self, order: OrderId, count: u32) -> OrderFact {
            let choice = DishChoice::plain("1");
            self.run(OrderCommand::Add { order, check: None, choice, count, seat: 0, course: None })
        }

        fn picks(&self, order: OrderId, count: u32) -> Vec<LinePick> {
            vec![(self.floor.orders[&order].lines().next().expect("a line").id, count)]
        }

        fn void(&mut self, order: OrderId, count: u32) -> OrderFact {
            let picks = self.picks(order, count);
            self.run(OrderCommand::Void { picks, reason: "Mistake".to_owned(), is_wasted: false })
        }

        fn send(&mut self, order: OrderId) -> String {
            paper(&self.run(OrderCommand::Send { order }))
        }

        /// Opens an order of two soups, of which the kitchen has one.
        fn partly_sent(&mut self) -> OrderId {
            let order = self.open();
            let other = self.open();
            self.add(order, 3);
            let picks = self.picks(order, 1);
            self.run(OrderCommand::Move { picks, to: MoveTarget::Order(other) });
            let late = self.clone().run(OrderCommand::Send { order: other });
            self.void(other, 1);
            self.apply(&late);
            order
        }

        /// Opens an order of two soups from an unfinished backlog, and reads it again as after a restart.
        fn half_reported(&mut self) -> OrderId {
            let order = self.open();
            let mut added = self.clone().add(order, 2);
            added.mark_added_lines(MARK);
            self.apply(&added);
            let stored: Order = from_body(&to_body(&self.floor.orders[&order])).expect("it is read");
            self.floor.orders.insert(order, Arc::new(stored));
            order
        }
    }

    /// Lists the counts on the tickets, as in "1, REPEAT 2".
    fn paper(fact: &OrderFact) -> String {
        let mut rows = Vec::new();
        for event in &fact.events {
            if let OrderEvent::Ticketed(ticket) = event {
                let mark = if ticket.is_repeat { "REPEAT " } else { "" };
                rows.extend(ticket.items.iter().map(|item| format!("{mark}{}", item.count)));
            }
        }
        rows.join(", ")
    }

    #[test]
    fn the_rest_of_a_partly_sent_line_is_sent_once() {
        let mut diner = Diner::default();
        let order = diner.partly_sent();
        let late_copy = diner.clone().run(OrderCommand::Send { order });
        assert_eq!(diner.send(order), "1");
        assert_eq!(diner.send(order), "");
        diner.apply(&late_copy);
        assert_eq!(diner.send(order), "");
    }

    #[test]
    fn a_change_of_a_partly_sent_line_remakes_only_what_was_sent() {
        let mut diner = Diner::default();
        let order = diner.partly_sent();
        let picks = diner.picks(order, 2);
        let choice = Some(DishChoice { note: "No salt".to_owned(), ..DishChoice::plain("1") });
        assert_eq!(paper(&diner.run(OrderCommand::Change { picks, choice, seat: 0, course: 1 })), "-1, 1");
        assert_eq!(diner.send(order), "1");
    }

    #[test]
    fn only_the_lines_of_an_unfinished_backlog_are_repeats() {
        let mut diner = Diner::default();
        let order = diner.half_reported();
        diner.add(order, 1);
        assert_eq!(diner.clone().send(order), "1, REPEAT 2");
        diner.seen.insert(MARK.till, MARK.since - 1);
        assert_eq!(diner.clone().send(order), "1, REPEAT 2");
        diner.seen.insert(MARK.till, MARK.since);
        assert_eq!(diner.send(order), "3");
    }

    #[test]
    fn only_the_lines_that_a_silent_till_has_are_repeats() {
        let mut diner = Diner::default();
        let order = diner.open();
        diner.add(order, 2);
        let till = TillId(2);
        let last_report = Instant::now();
        let mut contacts = TillContacts::at_start(vec![till], &diner.floor);
        contacts.note(till, &diner.floor, last_report);
        diner.add(order, 1);

        let send = |sender, seconds| {
            let at_silent_tills = contacts.lines_at_silent_tills(sender, last_report + Duration::from_secs(seconds));
            Diner { at_silent_tills, ..diner.clone() }.send(order)
        };
        assert_eq!(send(None, 1), "3");
        assert_eq!(send(None, 60), "1, REPEAT 2");
        assert_eq!(send(Some(TillId(1)), 60), "1, REPEAT 2");
        assert_eq!(send(Some(till), 60), "3", "the till is back, and has reported all");
    }

    #[test]
    fn the_void_of_a_dish_from_an_unfinished_backlog_reaches_the_kitchen() {
        let mut diner = Diner::default();
        let order = diner.half_reported();
        assert_eq!(paper(&diner.clone().void(order, 1)), "");
        assert_eq!(paper(&diner.void(order, 2)), "REPEAT 2, -2");
    }

    #[test]
    fn a_late_void_that_hits_another_line_of_its_origin_is_cancelled_once() {
        let mut diner = Diner::default();
        let [order, here, there] = [(); 3].map(|()| diner.open());
        diner.add(order, 2);
        diner.send(order);
        let mut till = diner.clone();
        let picks = diner.picks(order, 1);
        diner.run(OrderCommand::Move { picks: picks.clone(), to: MoveTarget::Order(here) });
        // At the server this takes the last portion whole, so the line that the till splits off never exists there.
        let moved = till.run(OrderCommand::Move { picks, to: MoveTarget::Order(there) });
        let voided = till.void(there, 1);
        assert_eq!(paper(&voided), "-1");

        diner.apply(&moved);
        diner.apply(&voided);
        let lines = diner.floor.checks().flat_map(|(_, check)| &check.lines);
        assert_eq!(Vec::from_iter(lines.map(|line| (line.count, line.sent))), [(1, 1)], "nothing is left to cancel");
    }

    #[test]
    fn a_line_that_two_locked_checks_turn_away_is_sent_once() {
        let mut diner = Diner::default();
        let first = diner.open();
        let second = diner.open();
        let mut till = diner.clone();
        let added = till.add(first, 2);
        let picks = till.picks(first, 2);
        let moved = till.run(OrderCommand::Move { picks, to: MoveTarget::Order(second) });
        for order in [first, second] {
            diner.add(order, 1);
            let check = diner.floor.orders[&order].checks[0].id;
            diner.run(OrderCommand::PreBill { check, parts: 1, print: None });
        }
        diner.apply(&added);
        diner.add(first, 1);
        diner.apply(&moved);

        assert_ne!(diner.floor.orders[&first].checks[1].id, diner.floor.orders[&second].checks[1].id);
        assert_eq!(diner.send(second), "3");
        assert_eq!(diner.send(second), "");
    }
}
