//! All open orders, and what events do to them. Pure, and cheap to clone.
//!
//! An event may have been decided long ago on a till's old copy. Applying it therefore never fails: it does as much as
//! still makes sense, loses no line, and reports the rest.

use std::collections::BTreeMap;
use std::sync::Arc;

use domain::ids::{ItemCode, ReceiptId, TillId};
use messages::v1::kitchen::KitchenTicketId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::bill::reprice;
use crate::command::CheckPayment;
use crate::event::{Destination, IncidentKind, LineLabel, OrderEvent, OrderIncident};
use crate::order::{
    Check, CheckId, CheckPart, LineId, LinePick, LineTerms, Order, OrderHead, OrderId, OrderLine, PaymentClaim,
    derived, portions,
};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Floor {
    pub orders: BTreeMap<OrderId, Arc<Order>>,
    pub counts: FloorCounts,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FloorCounts {
    pub stop_list: BTreeMap<ItemCode, PortionsLeft>,
    /// The last order number of each till; 0 stands for the phones.
    pub numbers: BTreeMap<u32, u64>,
}

/// In portions; half a portion counts as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortionsLeft {
    pub left: u32,
    /// What the kitchen said. Voids give portions back, but never more than this.
    pub most: u32,
}

impl Floor {
    pub fn check(&self, id: CheckId) -> Option<(&Order, &Check)> {
        self.checks().find(|(_, check)| check.id == id)
    }

    pub fn checks(&self) -> impl Iterator<Item = (&Order, &Check)> {
        self.orders.values().flat_map(|order| order.checks.iter().map(move |check| (&**order, check)))
    }

    pub fn line(&self, id: LineId) -> Option<(&Order, &Check, &OrderLine)> {
        self.checks().find_map(|(order, check)| Some((order, check, check.lines.iter().find(|line| line.id == id)?)))
    }

    /// With the index of the part.
    pub fn claim(&self, receipt: ReceiptId) -> Option<(&Order, &Check, usize, PaymentClaim)> {
        self.checks().find_map(|(order, check)| {
            check
                .claims()
                .find(|(_, claim)| claim.receipt == receipt)
                .map(|(index, claim)| (order, check, index, claim))
        })
    }

    /// Usually at most one. A till without its server may have opened a second.
    pub fn at_table<'a>(&'a self, table: &'a str) -> impl Iterator<Item = &'a Order> {
        self.orders.values().map(|order| &**order).filter(move |order| order.head.table.as_deref() == Some(table))
    }

    fn order_mut(&mut self, id: OrderId) -> Option<&mut Order> {
        self.orders.get_mut(&id).map(Arc::make_mut)
    }

    fn check_mut(&mut self, id: CheckId) -> Option<&mut Check> {
        let order = self.check(id)?.0.head.id;
        self.order_mut(order)?.checks.iter_mut().find(|check| check.id == id)
    }

    /// The check of a line, and the line's index in it.
    fn line_mut(&mut self, id: LineId) -> Option<(&mut Check, usize)> {
        let check = self.line(id)?.1.id;
        let check = self.check_mut(check)?;
        let index = check.lines.iter().position(|line| line.id == id)?;
        Some((check, index))
    }

    /// `sequence` is the number of the event's command at the server.
    pub fn apply(&mut self, event: &OrderEvent, sequence: u64) -> Vec<OrderIncident> {
        match event {
            OrderEvent::Added { to, line } => return self.add(to, line),
            OrderEvent::Told { line, by: by @ 1.., tickets, about } => {
                let unbilled = self.mark_sent((*line, by.unsigned_abs()), tickets);
                return Vec::from_iter((unbilled > 0).then(|| about.incident(IncidentKind::Unbilled, unbilled)));
            }
            OrderEvent::Voided(pick, about) => {
                let found = self.trace(&[*pick], |check| !check.has_money());
                let missed =
                    pick.1 - found.into_iter().filter_map(|pick| self.void(pick).map(|()| pick.1)).sum::<u32>();
                return Vec::from_iter((missed > 0).then(|| about.incident(IncidentKind::VoidMissed, missed)));
            }
            OrderEvent::Paid(payment) => return Vec::from_iter(self.pay(payment)),
            OrderEvent::Noted(incident) => return vec![incident.clone()],
            _ => self.change(event, sequence),
        };
        Vec::new()
    }

    /// `None` if what the event is about is gone.
    fn change(&mut self, event: &OrderEvent, sequence: u64) -> Option<()> {
        match event {
            OrderEvent::Opened(to) => {
                self.counts.numbers.insert(to.head.home.map_or(0, |till| till.0), to.head.number);
                self.destination(to, to.check.0);
            }
            OrderEvent::Closed(order) => self.remove_if_empty(*order),
            OrderEvent::Seated { order, kind, table } => {
                let head = &mut self.order_mut(*order)?.head;
                (head.kind, head.table) = (*kind, table.clone());
            }
            OrderEvent::Guests { order, guests } => self.order_mut(*order)?.head.guests = *guests,
            OrderEvent::Adopted { order, waiter } => self.order_mut(*order)?.head.waiter.clone_from(waiter),
            OrderEvent::TakenOver { order, till } => self.order_mut(*order)?.take_over(*till),
            OrderEvent::Moved { pick, split, to, seats } => {
                // A part of every portion may be paid already. On another check it would be paid in full again.
                self.line(pick.0).filter(|(_, check, _)| !(check.has_money() && check.parts.len() > 1))?;
                self.relocate(*pick, *split, to, *seats, sequence)?
            }
            OrderEvent::Fired { order, course } => {
                let order = self.order_mut(*order)?;
                order.fired = order.fired.max(*course);
            }
            OrderEvent::Told { line, by, tickets, .. } => {
                let (check, index) = self.line_mut(*line)?;
                let line = &mut check.lines[index];
                line.sent = line.sent.saturating_sub(by.unsigned_abs()).max(line.count.min(line.sent));
                line.tickets.extend(tickets);
                check.lines.retain(|line| line.count > 0 || line.sent > 0);
            }
            OrderEvent::Ticketed(ticket) => self.order_mut(OrderId(ticket.order))?.tickets += 1,
            OrderEvent::Discounted { check, hundredths } => {
                let check = self.check_mut(*check)?;
                check.set_terms(|terms, is_discountable| {
                    terms.discount_hundredths = if is_discountable { *hundredths } else { 0 }
                });
            }
            OrderEvent::Charged { check, service } => {
                self.check_mut(*check)?.set_terms(|terms, _| terms.service = *service)
            }
            OrderEvent::Locked { check, lines, parts, is_prebilled } => {
                self.lock(check, lines, *parts, *is_prebilled, sequence)?
            }
            OrderEvent::Unlocked(check) => self.check_mut(*check)?.unlock(),
            OrderEvent::Released(receipt) => {
                let (_, check, index, _) = self.claim(*receipt)?;
                self.check_mut(check.id)?.release(index);
            }
            OrderEvent::Claimed { check, index, claim } => {
                let slot = self.check_mut(*check)?.parts.get_mut(*index).filter(|slot| **slot != CheckPart::Paid)?;
                *slot = CheckPart::Claimed(*claim);
            }
            OrderEvent::Stopped { item, left: Some(left) } => {
                self.counts.stop_list.insert(item.clone(), PortionsLeft { left: *left, most: *left });
            }
            OrderEvent::Stopped { item, left: None } => drop(self.counts.stop_list.remove(item)),
            OrderEvent::Added { .. }
            | OrderEvent::Voided(..)
            | OrderEvent::Paid(_)
            | OrderEvent::Noted(_)
            | OrderEvent::Tipped { .. } => {}
        }
        Some(())
    }

    /// The check that is meant, or else an open one. `seed` names a new check if the one that is meant is locked.
    fn destination(&mut self, Destination { head, check, terms }: &Destination, seed: Uuid) -> &mut Check {
        let order = Arc::make_mut(self.orders.entry(head.id).or_insert_with(|| Arc::new(Order::new(head.clone()))));
        let index = match order.checks.iter().position(|it| it.id == *check) {
            Some(index) if !order.checks[index].is_locked() => Ok(index),
            Some(_) => order.checks.iter().position(|check| !check.is_locked()).ok_or(CheckId(derived(seed, "check"))),
            None => Err(*check),
        };
        let index = index.unwrap_or_else(|id| {
            order.checks.push(Check::new(id, *terms));
            order.checks.len() - 1
        });
        &mut order.checks[index]
    }

    fn add(&mut self, to: &Destination, line: &OrderLine) -> Vec<OrderIncident> {
        let check = self.destination(to, line.id.seed());
        check.lines.push(line.clone());
        reprice(&mut check.lines);
        let oversold = line.portion.uses.iter().filter_map(|item| {
            let stock = self.counts.stop_list.get_mut(item)?;
            let count = line.count.saturating_sub(stock.left);
            stock.left = stock.left.saturating_sub(line.count);
            (count > 0).then(|| LineLabel::of(&to.head, line).incident(IncidentKind::Oversold, count))
        });
        oversold.collect()
    }

    /// Returns how many of the portions are on no check, and cannot be cancelled either.
    fn mark_sent(&mut self, (id, count): LinePick, tickets: &[KitchenTicketId]) -> u32 {
        let mut found = self.trace(&[(id, count)], |_| true);
        let voided = count - found.iter().map(|(_, count)| count).sum::<u32>();
        // What was voided meanwhile counts as sent too, so that it is cancelled.
        let Some((_, first)) = found.first_mut() else { return voided };
        *first += voided;
        for (id, count) in found {
            let Some((check, index)) = self.line_mut(id) else { continue };
            // A line is sent whole, so a second ticket is a marked copy of the first, not more food.
            check.lines[index].sent = check.lines[index].sent.max(count);
            check.lines[index].tickets.extend(tickets);
        }
        0
    }

    /// `None` if the line is gone.
    fn void(&mut self, (id, count): LinePick) -> Option<()> {
        let (check, index) = self.line_mut(id)?;
        let line = &mut check.lines[index];
        let unsent = count.min(line.count.saturating_sub(line.sent));
        line.count -= count;
        let uses = line.portion.uses.clone();
        check.lines.retain(|line| line.count > 0 || line.sent > 0);
        reprice(&mut check.lines);
        check.unlock();
        for item in uses {
            self.counts.stop_list.entry(item).and_modify(|stock| stock.left = (stock.left + unsent).min(stock.most));
        }
        Some(())
    }

    /// Takes portions out of their check, with their share of its sums. They are named `split` if others stay.
    fn take(&mut self, (id, count): LinePick, split: LineId) -> Option<OrderLine> {
        let (check, index) = self.line_mut(id)?;
        let line = &mut check.lines[index];
        if count >= line.count {
            return Some(check.lines.remove(index));
        }
        let sent = line.sent.min(count);
        (line.count, line.sent) = (line.count - count, line.sent - sent);
        let sums = line.sums.split_off(count, line.count);
        Some(OrderLine { id: split, count, sent, sums, ..line.clone() })
    }

    fn relocate(&mut self, pick: LinePick, split: LineId, to: &Destination, seats: u8, sequence: u64) -> Option<()> {
        let (from, check, _) = self.line(pick.0)?;
        let mut homes = from.former_homes.clone();
        let home = from.head.home;
        let from = from.head.id;
        let check = check.id;
        let mut line = self.take(pick, split)?;
        line.seat = if line.seat == 0 { 0 } else { line.seat.saturating_add(seats) };
        self.destination(to, line.id.seed()).lines.push(line);
        self.check_mut(check)?.unlock();
        self.order_mut(from)?.drop_if_empty(check);
        let order = self.order_mut(to.head.id)?;
        homes.extend(home.filter(|_| home != order.head.home).map(|till| (till, sequence)));
        for (till, since) in homes {
            order.former_homes.entry(till).and_modify(|known| *known = since.max(*known)).or_insert(since);
        }
        Some(())
    }

    /// Where the portions of `picks` are by now, in the checks that count. What a line lacks is found in others of its
    /// origin.
    fn trace(&self, picks: &[LinePick], counts: impl Fn(&Check) -> bool) -> Vec<LinePick> {
        let lines = self.checks().filter(|(_, check)| counts(check)).flat_map(|(_, check)| &check.lines);
        let lines = lines.filter(|line| picks.iter().any(|(id, _)| id.origin == line.id.origin));
        let mut there = Vec::from_iter(lines.map(|line| (line.id, line.count)));
        let mut wanted = picks.to_vec();
        let mut found = Vec::new();
        for is_exact in [true, false] {
            for (id, wanted) in &mut wanted {
                for (line, left) in there.iter_mut().filter(|(it, _)| it == id || (!is_exact && it.origin == id.origin))
                {
                    let count = (*wanted).min(*left);
                    (*wanted, *left) = (*wanted - count, *left - count);
                    found.extend((count > 0).then_some((*line, count)));
                }
            }
        }
        found
    }

    fn lock(
        &mut self,
        to: &Destination,
        lines: &[LinePick],
        parts: usize,
        is_prebilled: bool,
        sequence: u64,
    ) -> Option<()> {
        let id = to.check;
        if self.check(id).is_some_and(|(_, check)| check.has_money()) {
            return None;
        }
        self.check_mut(id).into_iter().for_each(Check::unlock);
        let lines = self.trace(lines, |check| !check.has_money());
        for (line, _) in &lines {
            let billed = lines.iter().filter(|(it, _)| it == line).map(|(_, count)| count).sum();
            self.split_surplus(*line, billed);
            if self.line(*line).is_some_and(|(_, check, _)| check.id != id) {
                self.relocate((*line, u32::MAX), *line, to, 0, sequence);
            }
        }
        let mut others = self.check(id).filter(|_| !lines.is_empty())?.1.picks();
        others.retain(|(line, _)| lines.iter().all(|(it, _)| it != line));
        let check = self.check_mut(id)?;
        (check.parts, check.is_prebilled) = (vec![CheckPart::Due; parts], is_prebilled);
        for pick in &others {
            let line = self.take(*pick, pick.0)?;
            let other = self.destination(to, line.id.seed());
            other.lines.push(line);
            reprice(&mut other.lines);
        }
        if !others.is_empty() {
            reprice(&mut self.check_mut(id)?.lines);
        }
        Some(())
    }

    /// Leaves `count` portions in a line, and makes another line of the rest.
    fn split_surplus(&mut self, id: LineId, count: u32) -> Option<()> {
        let (_, check, line) = self.line(id)?;
        let check = check.id;
        let surplus = line.count.checked_sub(count).filter(|surplus| *surplus > 0)?;
        // A line's count never grows, so no two splits get one name.
        let split = LineId { piece: derived(id.seed(), line.count).as_u64_pair().0, ..id };
        let rest = self.take((id, surplus), split)?;
        self.check_mut(check)?.lines.push(rest);
        Some(())
    }

    /// The lines leave with the last part, wherever they are by then.
    fn pay(&mut self, CheckPayment { hold, sold, .. }: &CheckPayment) -> Option<OrderIncident> {
        let amount = sold.iter().map(|sold| sold.amount).sum();
        let overpaid = OrderIncident { amount, ..OrderIncident::new(IncidentKind::Overpaid, hold.head.place()) };
        if hold.parts > 1 {
            let check = self.check_mut(hold.check).filter(|check| check.parts.len() == hold.parts);
            let Some(check) =
                check.filter(|check| check.parts.get(hold.part).is_some_and(|part| *part != CheckPart::Paid))
            else {
                self.change(&OrderEvent::Released(hold.receipt), 0);
                return Some(overpaid);
            };
            check.parts[hold.part] = CheckPart::Paid;
            if check.parts.iter().any(|part| *part != CheckPart::Paid) {
                // The later parts are made from the check as it is now, so they will not show what this one paid for.
                let owed = portions(&check.picks());
                let is_owed = |(origin, count): (&Uuid, &u32)| owed.get(origin) >= Some(count);
                return (!portions(&hold.lines).iter().all(is_owed)).then_some(overpaid);
            }
        }
        let found = self.trace(&hold.lines, |check| check.id == hold.check || !check.has_money());
        let mut places = vec![(hold.head.id, hold.check)];
        for pick in &found {
            places.extend(self.line(pick.0).map(|(order, check, _)| (order.head.id, check.id)));
            self.take(*pick, pick.0);
        }
        for (order, check) in places {
            if let Some(check) = self.check_mut(check).filter(|check| check.id == hold.check || !check.has_money()) {
                (check.parts, check.is_prebilled) = (Vec::new(), false);
            }
            self.order_mut(order).into_iter().for_each(|order| order.drop_if_empty(check));
            self.remove_if_empty(order);
        }
        (portions(&found) != portions(&hold.lines)).then_some(overpaid)
    }

    fn remove_if_empty(&mut self, id: OrderId) {
        if self.orders.get(&id).is_some_and(|order| order.lines().next().is_none()) {
            self.orders.remove(&id);
        }
    }
}

impl Order {
    fn new(head: OrderHead) -> Order {
        Order { head, checks: Vec::new(), fired: 1, tickets: 0, former_homes: BTreeMap::new(), version: Uuid::nil() }
    }

    fn drop_if_empty(&mut self, id: CheckId) {
        if self.checks.len() > 1 {
            self.checks.retain(|check| check.id != id || !check.lines.is_empty());
        }
    }

    fn take_over(&mut self, till: TillId) {
        self.head.home = Some(till);
        self.former_homes.clear();
        for check in &mut self.checks {
            let broken: Vec<_> = check.claims().filter(|(_, claim)| claim.till != till).collect();
            broken.into_iter().for_each(|(index, _)| check.release(index));
        }
    }
}

impl Check {
    fn release(&mut self, index: usize) {
        self.parts[index] = CheckPart::Due;
        if !self.is_prebilled {
            self.unlock();
        }
    }

    /// Also ends the claims on it, whose tills are then refused their payment; but never once money was taken.
    fn unlock(&mut self) {
        if !self.has_money() {
            (self.parts, self.is_prebilled) = (Vec::new(), false);
        }
    }

    /// `change` is also told whether a discount may apply.
    fn set_terms(&mut self, change: impl Fn(&mut LineTerms, bool)) {
        change(&mut self.terms, true);
        self.lines.iter_mut().for_each(|line| change(&mut line.terms, line.portion.is_discountable));
        reprice(&mut self.lines);
        if self.claims().next().is_some() {
            self.unlock();
        }
    }
}
