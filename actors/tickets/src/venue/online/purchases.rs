//! The venue's copies of issued purchases: their sales and refunds, and what has become of their tickets.

use domain::ids::ReceiptId;

use crate::VenueTime;
use crate::admission::BarReason;
use crate::ids::TicketId;
use crate::reports::RefundPayout;
use crate::shop::SHOP;
use crate::shop::billing::BilledTicket;
use crate::shop::purchase::{
    Purchase, PurchaseRefund, PurchasedTicket, RefundBasis, RefundStatus, SeatRequest, TicketOrigin, TicketStanding,
    TicketValidity,
};
use crate::shop::wire::{VenueShopReport, VenueVerdict};
use crate::ticket_error::{TicketError, ensure};
use crate::venue::sales::SoldTicket;
use crate::venue::{KEPT, Venue, till_label};
use crate::wire::{ReceiptNeeds, RefundPosting, RefundShare};

/// A refund is tried this often while a gate has yet to give a ticket up, which takes about five seconds.
const REFUND_TRIES_MAX: u32 = 100;
/// One report has the tickets of at most this many purchases.
const STANDINGS_AT_ONCE_MAX: usize = 25;

fn refunded_ids(purchase: &Purchase, refund: &PurchaseRefund) -> Vec<TicketId> {
    refund.wish.tickets.iter().filter_map(|index| Some(purchase.tickets.get(*index)?.ticket.grant.id)).collect()
}

fn refund_claim(purchase: &Purchase, refund: &PurchaseRefund) -> ReceiptNeeds {
    let refunds = refunded_ids(purchase, refund).into_iter().collect();
    ReceiptNeeds { claim: refund.receipt.0, refunds, is_paying: true, ..ReceiptNeeds::default() }
}

impl Venue {
    /// Taking the same state again changes nothing. Returns `None` while a refund waits.
    pub(super) fn take_purchase(&mut self, mut purchase: Purchase, now: VenueTime) -> Option<VenueVerdict> {
        let id = purchase.id;
        let before = self.online.purchases.get(&id).cloned();
        let is_long_placed = purchase.placed_ms <= (now - KEPT).timestamp_millis();
        let is_over = purchase.ends().map_or(is_long_placed, |ends| ends + KEPT <= now.naive_local());
        let is_old = purchase.progress.is_reported && is_over;
        if is_old && !purchase.tickets.iter().any(|bought| self.tickets.contains_key(&bought.ticket.grant.id)) {
            return Some(self.take_old_purchase(purchase, before, now));
        }
        if before.is_none() {
            let sold =
                purchase.bought_online().filter_map(|bought| Some((bought.ticket.clone(), bought.issue.clone()?)));
            self.end(SHOP, id, sold.collect(), Vec::new(), RefundPosting::default(), now);
            self.online.holds.remove(id);
            self.rejoin_exchanged(&purchase);
            if purchase.is_from_box_office() {
                self.adopt_sale(purchase.receipt);
            }
        }

        self.repeat_seat_changes(&purchase, now);
        let mut verdict = match purchase.pending_seat_request() {
            Some(request) => self.judge_seat_request(&purchase, request, now),
            None => Some(VenueVerdict::Noted),
        };
        // A refund of fees alone concerns no ticket.
        for refund in purchase.refunds.iter().filter(|refund| !refund.wish.tickets.is_empty()) {
            match refund.status {
                RefundStatus::Asked => verdict = self.judge_refund(&purchase, refund, now),
                // A restore may have lost the claim.
                RefundStatus::Granted => drop(self.claim(SHOP, refund_claim(&purchase, refund), now)),
                RefundStatus::Paid => self.post_refund(&purchase, refund, now),
                RefundStatus::Offered(_) | RefundStatus::Refused(_) | RefundStatus::Failed => {
                    self.drop_refund(&purchase, refund, now);
                }
            }
        }

        purchase.progress.is_reported = true;
        self.online.line.purchase_ids.insert(purchase.receipt, id);
        self.online.line.suspects.insert(id);
        if before.as_ref() != Some(&purchase) {
            self.receipts.add(&purchase, before.as_ref(), now);
            let exposed = purchase.tickets.iter().filter(|bought| bought.exposed_code.is_some());
            self.online.line.exposed.extend(exposed.map(|bought| bought.ticket.grant.id));
            self.online.purchases.insert(id, purchase);
            self.replace_exposed_codes(now);
        }
        verdict
    }

    /// A ticket stays blocked until its gate has given the old code up.
    pub(in crate::venue) fn replace_exposed_codes(&mut self, now: VenueTime) {
        for id in std::mem::take(&mut self.online.line.exposed) {
            let Some(sold) = self.tickets.get(&id) else { continue };
            let mut bought = self.online.purchase_of(sold).into_iter().flat_map(|purchase| &purchase.tickets);
            if !bought.any(|bought| bought.exposed_code.as_ref() == Some(&sold.issue.code)) {
                continue;
            }
            if sold.bar.is_none() {
                self.block_ticket(id, true).ok();
            }
            if matches!(self.replace_code(id, &till_label(SHOP), now), Err(TicketError::GateAway(_))) {
                self.online.line.exposed.insert(id);
            }
        }
    }

    fn judge_seat_request(
        &mut self,
        purchase: &Purchase,
        request: &SeatRequest,
        now: VenueTime,
    ) -> Option<VenueVerdict> {
        let ids = request.tickets.iter().filter_map(|index| Some(purchase.tickets.get(*index)?.ticket.grant.id));
        let key = ReceiptId(request.target.request);
        let tries = self.online.line.refund_tries.entry(key).or_default();
        *tries += 1;
        let is_last_try = *tries >= REFUND_TRIES_MAX;
        let outcome = self.change_seats(&Vec::from_iter(ids), &request.target, is_last_try, now);
        if outcome == Ok(false) && !is_last_try {
            return None;
        }
        self.online.line.refund_tries.remove(&key);
        Some(VenueVerdict::Reseated(outcome.and_then(|is_done| ensure(is_done, TicketError::NoSeat))))
    }

    /// After a restore a till may report an exchange before the shop has reported the tickets that came back in it.
    fn rejoin_exchanged(&mut self, purchase: &Purchase) {
        for bought in purchase.tickets.iter().filter(|bought| bought.origin != TicketOrigin::Shop) {
            let id = bought.ticket.grant.id;
            let Some(sold) = self.tickets.get(&id).filter(|sold| sold.order.is_none()) else { continue };
            let online_line = bought.till_line().cloned().map(Box::new);
            let joined = SoldTicket { order: Some(purchase.receipt), online_line, ..sold.clone() };
            self.tickets.insert(id, joined);
        }
    }

    /// The venue has forgotten the tickets, so the shop's copy alone says which of them can still come back.
    fn take_old_purchase(&mut self, purchase: Purchase, before: Option<Purchase>, now: VenueTime) -> VenueVerdict {
        let verdict = match purchase.refunds.iter().find(|refund| refund.status == RefundStatus::Asked) {
            Some(refund) if refund.wish.basis == RefundBasis::Full => {
                let whole = std::iter::repeat(RefundShare::of_percent(100));
                VenueVerdict::Revoked(purchase.refunded_tickets(&refund.wish, whole, |_| true))
            }
            Some(_) => VenueVerdict::Refused(TicketError::TooLateToRefund),
            None if purchase.pending_seat_request().is_some() => VenueVerdict::Reseated(Err(TicketError::NoTicket)),
            None => VenueVerdict::Noted,
        };
        // Without a copy, no refund was under way here, so those that are paid have their receipts.
        if let Some(before) = &before {
            let is_new = |refund: &&PurchaseRefund| before.paid_refunds().all(|paid| paid.receipt != refund.receipt);
            purchase.paid_refunds().filter(is_new).for_each(|refund| self.log_old_refund(&purchase, refund, now));
            self.receipts.add(&purchase, Some(before), now);
        }
        let is_needed = before.is_some() || purchase.refunds.iter().any(PurchaseRefund::is_under_way);
        if is_needed && before.as_ref() != Some(&purchase) {
            self.online.purchases.insert(purchase.id, purchase);
        }
        verdict
    }

    fn log_old_refund(&mut self, purchase: &Purchase, refund: &PurchaseRefund, now: VenueTime) {
        for line in refund.lines.iter().filter(|line| !line.is_exchanged) {
            let Some(bought) = purchase.tickets.get(line.index) else { continue };
            let Some(issue) = &bought.issue else { continue };
            let BilledTicket { paid, tax } = purchase.refund_of(line);
            let payout = RefundPayout { till: SHOP, amount: paid, tax: Some(tax), at: now, business_day: None };
            let ticket = bought.current();
            self.log.refund(ticket, issue, self.timetable.setup().show(&ticket.title), payout, None);
        }
    }

    fn judge_refund(&mut self, purchase: &Purchase, refund: &PurchaseRefund, now: VenueTime) -> Option<VenueVerdict> {
        self.machines.require_reports().ok()?;
        let verdict = self.revoke_online(purchase, refund, now).transpose()?;
        self.online.line.refund_tries.remove(&refund.receipt);
        Some(verdict.unwrap_or_else(VenueVerdict::Refused))
    }

    fn revoke_online(
        &mut self,
        purchase: &Purchase,
        refund: &PurchaseRefund,
        now: VenueTime,
    ) -> Result<Option<VenueVerdict>, TicketError> {
        let ids = refunded_ids(purchase, refund);
        ids.iter().try_for_each(|id| self.check_not_refunded(*id, SHOP, refund.receipt.0))?;
        let asked_at = now + (refund.asked_at - now.naive_local());
        let mut shares = self.refund_rules().refund_shares(&ids, asked_at);
        let is_whole = shares.as_ref().is_ok_and(|shares| shares.iter().all(|share| share.part == share.whole));
        if refund.wish.basis == RefundBasis::Full && !is_whole {
            let by = if refund.wish.by.is_empty() { till_label(SHOP) } else { refund.wish.by.clone() };
            ids.iter().try_for_each(|id| self.excuse(*id, &by, now))?;
            shares = self.refund_rules().refund_shares(&ids, asked_at);
        }

        let is_blameless = |id| self.tickets.get(&id).is_some_and(|sold| self.timetable.is_blameless(sold));
        let lines = purchase.refunded_tickets(&refund.wish, shares?, is_blameless);
        let amount = purchase.amount_of(&lines);
        if matches!(refund.wish.basis, RefundBasis::Terms { least } if amount < least) {
            return Ok(Some(VenueVerdict::Offered(amount)));
        }

        let tries = self.online.line.refund_tries.entry(refund.receipt).or_default();
        *tries += 1;
        let needs = ReceiptNeeds { is_last_try: *tries >= REFUND_TRIES_MAX, ..refund_claim(purchase, refund) };
        Ok(self.claim(SHOP, needs, now)?.then_some(VenueVerdict::Revoked(lines)))
    }

    fn post_refund(&mut self, purchase: &Purchase, refund: &PurchaseRefund, now: VenueTime) {
        let mut posting = RefundPosting::default();
        let mut refunded = Vec::new();
        for (id, line) in refunded_ids(purchase, refund).into_iter().zip(&refund.lines) {
            let billed = purchase.refund_of(line);
            posting.taxes.insert(id, billed.tax);
            refunded.push((id, billed.paid));
        }
        self.end(SHOP, refund.receipt.0, Vec::new(), refunded, posting, now);
    }

    /// The tickets admit again.
    fn drop_refund(&mut self, purchase: &Purchase, refund: &PurchaseRefund, now: VenueTime) {
        if self.claims.contains_key(&refund.receipt.0) {
            self.drop_claim(refund.receipt.0, now);
            refunded_ids(purchase, refund).into_iter().for_each(|id| self.withdraw_excuse(id));
        }
    }

    /// A purchase stays a suspect until the shop has sent a copy that agrees.
    pub(super) fn report_changed_tickets(&mut self, report: &mut VenueShopReport, now: VenueTime) {
        while report.standings.len() < STANDINGS_AT_ONCE_MAX
            && let Some(id) = self.online.line.suspects.pop_first()
        {
            let Some(purchase) = self.online.purchases.get(&id) else { continue };
            let joined_sessions = self.tickets.joined_to(purchase.receipt).map(|sold| sold.ticket.grant.session);
            let mut sessions =
                purchase.tickets.iter().map(|bought| bought.current().grant.session).chain(joined_sessions);
            if sessions.any(|session| self.changes.holds(session)) {
                continue;
            }
            let standings: Vec<TicketStanding> =
                purchase.tickets.iter().map(|bought| self.standing_of(bought, now)).collect();
            let joined = self.newly_joined(purchase, now);
            let has_joined = !joined.is_empty();
            if has_joined || standings.iter().ne(purchase.tickets.iter().map(|bought| &bought.standing)) {
                report.standings.insert(id, standings);
            }
            // The tickets of one exchange may be large enough to fill the report.
            if has_joined {
                report.joined.insert(id, joined);
                break;
            }
        }
        self.online.line.suspects.extend(report.standings.keys());
    }

    /// Lists the tickets that exchanges have added to an order, and that its copy lacks.
    fn newly_joined(&self, purchase: &Purchase, now: VenueTime) -> Vec<PurchasedTicket> {
        let is_new =
            |sold: &&SoldTicket| purchase.tickets.iter().all(|known| known.ticket.grant.id != sold.ticket.grant.id);
        let mut new = Vec::from_iter(self.tickets.joined_to(purchase.receipt).filter(is_new));
        new.sort_by_key(|sold| (sold.issue.at, sold.issue.number));
        let purchased = |sold: &SoldTicket| {
            let origin = sold.online_line.clone().map_or(TicketOrigin::BoxOffice, TicketOrigin::Exchange);
            let issued = PurchasedTicket {
                issue: Some(sold.issue.clone()),
                origin,
                ..PurchasedTicket::new(sold.ticket.clone())
            };
            PurchasedTicket { standing: self.standing_of(&issued, now), ..issued }
        };
        new.into_iter().map(purchased).collect()
    }

    fn standing_of(&self, bought: &PurchasedTicket, now: VenueTime) -> TicketStanding {
        let sold = self.tickets.get(&bought.ticket.grant.id).filter(|_| !bought.standing.validity.is_refunded());
        let Some(sold) = sold else { return bought.standing.clone() };
        let validity = match (sold.refunded_by, sold.bar) {
            (Some(SHOP), _) => TicketValidity::RefundedOnline,
            (Some(_), _) => TicketValidity::ReturnedAtVenue,
            _ if self.timetable.is_for_cancelled_session(sold) => TicketValidity::SessionCancelled,
            (_, Some(BarReason::Conflict)) => TicketValidity::SeatLost,
            (_, Some(_)) => TicketValidity::Blocked,
            (_, None) => TicketValidity::Valid,
        };
        // By the id of the show, the shop tells another show from a renamed one.
        let mut ticket = sold.ticket.clone();
        ticket.terms.show = self.timetable.setup().show(&ticket.title).map_or(ticket.terms.show, |show| show.id);
        ticket.terms.holder.clone_from(&bought.ticket.terms.holder);
        TicketStanding {
            validity,
            changed: (ticket != bought.ticket).then(|| Box::new(ticket)),
            new_code: sold.new_codes.last().map(|_| sold.issue.code.clone()),
            is_used: !self.scans(bought.ticket.grant.id).is_empty(),
            is_exchanged: sold.is_exchanged,
            seat_changes: sold.seat_changes,
            booked: self.booked_visits(sold, now),
        }
    }
}
