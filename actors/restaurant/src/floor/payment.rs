//! Applies the events that lock a check for its payment, and that pay it.

use super::{Floor, FoundLine};
use crate::command::{CheckHold, CheckPayment};
use crate::event::{Destination, IncidentKind, OrderEvent, OrderIncident};
use crate::order::{Check, CheckId, CheckPart, LineId, LinePick, OrderId, derived, portions};

/// An order remembers this many paid lines for its promotions.
const PAID_LINES_MAX: usize = 200;

impl Floor {
    /// Makes the check what the till saw: `lines` come back to it, and its other lines go to another check.
    pub(super) fn lock(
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
        if let Some(check) = self.check_mut(id) {
            check.unlock();
        }

        self.join_shares_of(lines);
        let lines = self.trace(lines, |check| !check.has_money());
        for (line, _) in &lines {
            let billed = lines.iter().filter(|(other, _)| other == line).map(|(_, count)| count).sum();
            self.split_surplus(*line, billed);
            if self.line(*line).is_some_and(|found| found.check.id != id) {
                self.relocate((*line, u32::MAX), *line, to, 0, sequence);
            }
        }
        if lines.is_empty() {
            return None;
        }

        let (_, check) = self.check(id)?;
        let is_unpriced = self.pricing.is_some() && check.lines.iter().any(|line| line.cost().prices.is_none());
        let mut others = check.picks();
        others.retain(|(line, _)| lines.iter().all(|(billed, _)| billed != line));
        let check = self.check_mut(id)?;
        check.parts = vec![CheckPart::Due; parts];
        check.is_prebilled = is_prebilled;

        for &(unbilled, count) in &others {
            let line = self.take((unbilled, count), unbilled)?;
            let other = self.destination(to, line.id.seed());
            other.lines.push(line);
            let other = other.id;
            self.reprice(other);
        }
        if !others.is_empty() || is_unpriced {
            self.reprice(id);
        }
        Some(())
    }

    /// Leaves `count` portions in a line, and makes another line of the rest.
    fn split_surplus(&mut self, id: LineId, count: u32) -> Option<()> {
        let FoundLine { check, line, .. } = self.line(id)?;
        let check = check.id;
        let surplus = line.count.checked_sub(count).filter(|surplus| *surplus > 0)?;
        // A line's count never grows, so no two splits get one name.
        let split = id.split(derived(id.seed(), line.count));
        let rest = self.take((id, surplus), split)?;
        self.check_mut(check)?.lines.push(rest);
        Some(())
    }

    /// The lines leave with the last part, wherever they are by then.
    pub(super) fn pay(&mut self, CheckPayment { hold, sold, .. }: &CheckPayment) -> Option<OrderIncident> {
        self.note_online_payment(hold);
        let was_owed = if hold.parts > 1 { self.pay_part(hold) } else { self.remove_paid_lines(hold) };
        if was_owed {
            return None;
        }
        let amount = sold.iter().map(|dish| dish.amount).sum();
        Some(OrderIncident { amount, ..OrderIncident::at(IncidentKind::Overpaid, &hold.head) })
    }

    /// Marks one of several equal parts as paid. Returns whether all that it paid for was still owed.
    fn pay_part(&mut self, hold: &CheckHold) -> bool {
        let Some(check) = self.check_mut(hold.check).filter(|check| has_unpaid_part(check, hold)) else {
            self.change(&OrderEvent::Released(hold.receipt), 0);
            return false;
        };
        check.parts[hold.part] = CheckPart::Paid;
        if check.parts.iter().all(|part| *part == CheckPart::Paid) {
            return self.remove_paid_lines(hold);
        }

        // The later parts are made from the check as it is now, so they will not show what this one paid for.
        let owed = portions(&check.picks());
        portions(&hold.lines).iter().all(|(origin, paid)| owed.get(origin).is_some_and(|owed| owed >= paid))
    }

    /// A check whose money a till is taking was not left unpaid after all.
    pub(super) fn write_off(&mut self, order: OrderId, id: CheckId, lines: &[LinePick]) {
        if self.check(id).is_none_or(|(_, check)| check.claims().all(|(_, claim)| !claim.is_pinned)) {
            self.remove_lines(order, id, lines);
        }
    }

    fn remove_paid_lines(&mut self, hold: &CheckHold) -> bool {
        self.remove_lines(hold.head.id, hold.check, &hold.lines)
    }

    /// Returns whether all the portions were found.
    fn remove_lines(&mut self, order: OrderId, id: CheckId, lines: &[LinePick]) -> bool {
        self.join_shares_of(lines);
        let may_change = |check: &Check| check.id == id || !check.has_money();
        let found = self.trace(lines, may_change);
        let mut affected = vec![(order, id)];
        let mut removed = Vec::new();
        for &(line, count) in &found {
            if let Some(FoundLine { order, check, .. }) = self.line(line) {
                affected.push((order.head.id, check.id));
            }
            removed.extend(self.take((line, count), line));
        }
        if self.has_promotions()
            && let Some(order) = self.order_mut(order)
        {
            order.paid.extend(removed);
            order.paid.drain(..order.paid.len().saturating_sub(PAID_LINES_MAX));
        }

        for (order, check) in affected {
            if let Some(check) = self.check_mut(check)
                && may_change(check)
            {
                check.parts = Vec::new();
                check.is_prebilled = false;
            }
            if let Some(order) = self.order_mut(order) {
                order.drop_if_empty(check);
            }
            self.remove_if_empty(order);
        }
        portions(&found) == portions(lines)
    }
}

/// Returns whether the check is still divided as the till saw it, and the held part is not paid yet.
fn has_unpaid_part(check: &Check, hold: &CheckHold) -> bool {
    check.parts.len() == hold.parts && check.parts.get(hold.part).is_some_and(|part| *part != CheckPart::Paid)
}
