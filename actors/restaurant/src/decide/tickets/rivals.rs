//! Corrects the server's own tickets when a till that was alone has changed, moved or voided the same portions.
//!
//! The till's word holds, but its tickets have spoken of the dish as the till knew it.

use std::collections::BTreeMap;

use messages::v1::kitchen::{KitchenTicket, NoticeKind};

use super::outdated::PartsCorrection;
use crate::decide::DecisionDraft;
use crate::event::{OrderEvent, OrderFact};
use crate::floor::{Floor, FoundLine};
use crate::order::{LineId, LinePick, OrderId, OrderLine};
use crate::portion::{KitchenItem, without};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LineRoute {
    from: OrderId,
    to: OrderId,
}

impl DecisionDraft<'_> {
    /// The floor has the `late` fact by now, and `before` lacks it.
    pub(in crate::decide) fn correct_rivals(&mut self, before: &Floor, late: &OrderFact) {
        let mut moved: BTreeMap<LineRoute, Vec<OrderLine>> = BTreeMap::new();
        for event in &late.events {
            match event {
                OrderEvent::Changed { pick, split, change } => {
                    let printed = late.tickets_among(&change.tickets);
                    let ordered = rows_of(&printed, &change.portion.cooked, 1);
                    self.correct_change(before, *pick, *split, &printed, ordered);
                }
                OrderEvent::Told { line, by, up_to, tickets, .. } if *by < 0 => {
                    // If the till has missed a course, the whole portion is cancelled again anyway.
                    if let Some(known) = before.line(*line).filter(|known| *up_to >= known.line.sent_up_to) {
                        self.correct_void(known, by.unsigned_abs(), &late.tickets_among(tickets));
                    }
                }
                OrderEvent::Moved { pick, split, .. } => {
                    let Some((known, now)) = self.then_and_now(before, *pick, *split) else { continue };
                    let route = LineRoute { from: known.order.head.id, to: now.order.head.id };
                    moved.entry(route).or_default().push(now.line.clone());
                }
                OrderEvent::Seated { order, .. } => {
                    let lines = self.floor.orders.get(order).into_iter().flat_map(|order| order.lines());
                    moved.entry(LineRoute { from: *order, to: *order }).or_default().extend(lines.cloned());
                }
                _ => {}
            }
        }

        for (LineRoute { from, to }, lines) in moved {
            let Some(from) = before.orders.get(&from).map(|order| &order.head) else { continue };
            let is_told = late.tickets().any(|ticket| ticket.moved_from == Some(from.place()));
            let kind = if from.id == to { NoticeKind::OrderMoved } else { NoticeKind::LinesMoved };
            if !is_told {
                // It fails only if the order is gone, and then its dishes have no table to go to.
                self.announce(to, kind, from, &lines).ok();
            }
        }
    }

    /// Finds the picked portions before and after an event that may have split them off, if the kitchen has any.
    fn then_and_now<'f>(
        &'f self,
        before: &'f Floor,
        (id, count): LinePick,
        split: LineId,
    ) -> Option<(FoundLine<'f>, FoundLine<'f>)> {
        let known = before.line(id)?;
        let now = self.floor.line(if count < known.line.count { split } else { id })?;
        (now.line.sent > 0).then_some((known, now))
    }

    /// The till has `printed` its change, with the parts that it has `ordered`. It prints none for a line that it takes
    /// for unsent.
    fn correct_change(
        &mut self,
        before: &Floor,
        pick: LinePick,
        split: LineId,
        printed: &[&KitchenTicket],
        ordered: Vec<KitchenItem>,
    ) {
        let Some((known, now)) = self.then_and_now(before, pick, split) else { return };
        let sent = Vec::from_iter(known.line.sent_parts().cloned());
        let in_kitchen = [without(&sent, &rows_of(printed, &sent, -1)), ordered.clone()].concat();
        let wanted = Vec::from_iter(now.line.sent_parts().cloned());
        let mut cancelled = without(&in_kitchen, &wanted);
        // Both may have made the same change, and a course that is not due is not this change's to take back.
        cancelled.retain(|part| !now.line.portion.cooked.contains(part));
        let lacking = without(&wanted, &in_kitchen);
        if cancelled.is_empty() && lacking.is_empty() {
            return;
        }

        let restated = Vec::from_iter(ordered.into_iter().filter(|part| wanted.contains(part)));
        let order = now.order.clone();
        let line = OrderLine { count: now.line.count.min(now.line.sent), ..now.line.clone() };
        self.correct_parts(&order, &line, PartsCorrection { cancelled, ordered: lacking, restated });
    }

    /// Cancels what the till's own cancellation has not named, or has named at another table.
    fn correct_void(&mut self, known: FoundLine<'_>, count: u32, printed: &[&KitchenTicket]) {
        let left = self.floor.line(known.line.id).map_or(0, |now| now.line.count);
        let count = count.min(known.line.count.saturating_sub(left)).min(known.line.sent);
        let at_table =
            Vec::from_iter(printed.iter().copied().filter(|ticket| ticket.place == known.order.head.place()));
        let sent = Vec::from_iter(known.line.sent_parts().cloned());
        let cancelled = without(&sent, &rows_of(&at_table, &sent, -1));
        if count > 0 && !cancelled.is_empty() {
            let line = OrderLine { count, ..known.line.clone() };
            self.correct_parts(known.order, &line, PartsCorrection { cancelled, ..PartsCorrection::default() });
        }
    }
}

/// Returns those of `parts` that the tickets order, if `sign` is 1, or cancel, if it is -1.
fn rows_of(tickets: &[&KitchenTicket], parts: &[KitchenItem], sign: i32) -> Vec<KitchenItem> {
    let is_named = |part: &&KitchenItem| {
        let mut rows = tickets.iter().filter(|ticket| ticket.station == part.station).flat_map(|ticket| &ticket.items);
        rows.any(|row| row.count.signum() == sign && part.is_named_by(row))
    };
    parts.iter().filter(is_named).cloned().collect()
}
