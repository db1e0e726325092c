//! Applies the events that say what the kitchen was told about a line.

use messages::v1::kitchen::KitchenTicketId;

use super::Floor;
use crate::course::CourseLimit;
use crate::order::LinePick;

impl Floor {
    /// Returns how many of the portions are on no check, and cannot be cancelled either.
    pub(super) fn mark_sent(&mut self, (id, count): LinePick, up_to: CourseLimit, tickets: &[KitchenTicketId]) -> u32 {
        let mut found = self.trace(&[(id, count)], |_| true);
        let voided = count - found.iter().map(|(_, count)| count).sum::<u32>();
        // Portions that were voided meanwhile count as sent too, so that they are cancelled.
        let Some((_, first)) = found.first_mut() else { return voided };
        *first += voided;
        for (found_id, count) in found {
            let Some((check, index)) = self.line_mut(found_id) else { continue };
            let line = &mut check.lines[index];
            let sent_before = line.sent;
            // A ticket orders what its own line still lacked. Anything beyond that, or for a line that only stands in,
            // may be a marked copy of an earlier ticket and not more food.
            if found_id == id {
                line.sent += count.min(line.count.saturating_sub(line.sent));
            }
            line.sent = line.sent.max(count);
            line.tickets.extend(tickets);

            // A course counts as sent only if the kitchen has it for every sent portion.
            let of_ticket = (count == line.sent).then_some(up_to);
            let of_earlier = (sent_before == line.sent).then_some(line.sent_up_to);
            line.sent_up_to = of_ticket.max(of_earlier).unwrap_or(up_to.min(line.sent_up_to));
        }
        0
    }

    /// Returns how many of the portions are on no check.
    pub(super) fn mark_courses_sent(&mut self, pick: LinePick, up_to: CourseLimit, tickets: &[KitchenTicketId]) -> u32 {
        let (_, mut missing) = pick;
        for (id, count) in self.trace_lines(&[pick], |_, line| line.sent > 0) {
            let Some((check, index)) = self.line_mut(id) else { continue };
            let line = &mut check.lines[index];
            if count >= line.sent && up_to > line.sent_up_to {
                line.sent_up_to = up_to;
                line.earlier_tickets = Some(line.tickets.len());
            }
            line.tickets.extend(tickets);
            missing -= count;
        }
        missing
    }

    /// Portions that are still wanted stay sent. A late void may have hit another line of the same origin, so its
    /// cancellation follows it there. Otherwise the kitchen would be told twice.
    pub(super) fn mark_cancelled(&mut self, (id, count): LinePick, up_to: CourseLimit, tickets: &[KitchenTicketId]) {
        let lines = self.checks().flat_map(|(_, check)| &check.lines);
        let stand_ins = lines.filter(|line| line.id.origin == id.origin && line.id != id && line.sent > line.count);
        let candidates = Vec::from_iter(std::iter::once(id).chain(stand_ins.map(|line| line.id)));

        let mut left = count;
        for candidate in candidates {
            let Some((check, index)) = self.line_mut(candidate).filter(|_| left > 0) else { continue };
            let line = &mut check.lines[index];
            let cancelled = left.min(line.sent.saturating_sub(line.count));
            left -= cancelled;
            line.tickets.extend(tickets);
            // If a till did not know that a later course was fired, the server cancels the whole portion again.
            if up_to >= line.sent_up_to {
                line.sent -= cancelled;
            }
            check.lines.retain(|line| line.count > 0 || line.sent > 0);
        }
    }
}
