//! The refunds of a purchase. One is under way at a time: the venue grants it, and then the provider pays it (I-T18).

use std::collections::BTreeSet;

use devices::checkout::{ProviderRefund, ProviderRefundState};
use domain::ids::ReceiptId;
use domain::money::Money;
use uuid::Uuid;

use super::payments::SLOW_POLL_INTERVAL;
use super::require;
use crate::VenueTime;
use crate::ids::{SessionId, TicketId};
use crate::shop::errands::TillRefund;
use crate::shop::purchase::{
    OrderHappening, Purchase, PurchaseLetter, PurchaseRefund, PurchaseStatus, PurchaseTrouble, PurchasedTicket,
    RefundBasis, RefundStatus, RefundWish, RefundedTicket, TicketOrigin, TicketStanding, TicketValidity,
};
use crate::shop::refusal::ShopRefusal;
use crate::shop::wire::VenueVerdict;
use crate::ticket::check_company;
use crate::wire::RefundShare;

/// A purchase keeps this many refunds. The oldest that came to nothing makes room for a new one.
const REFUNDS_MAX: usize = 30;

impl PurchaseRefund {
    fn asked(wish: RefundWish, now: VenueTime) -> PurchaseRefund {
        PurchaseRefund {
            wish,
            receipt: ReceiptId(Uuid::now_v7()),
            asked_at: now.naive_local(),
            status: RefundStatus::Asked,
            lines: Vec::new(),
            amount: Money::ZERO,
            paid_outside: Money::ZERO,
            charged_back: Money::ZERO,
            to_gift: Money::ZERO,
            is_by_till: false,
            returned: Vec::new(),
        }
    }
}

impl Purchase {
    fn tickets_where(&self, is_wanted: impl Fn(TicketValidity) -> bool) -> BTreeSet<usize> {
        let issued = self.tickets.iter().enumerate().filter(|(_, bought)| bought.issue.is_some());
        issued.filter(|(_, bought)| is_wanted(bought.standing.validity)).map(|(index, _)| index).collect()
    }

    /// A return has one sale, so this keeps those of `tickets` that were paid online and issued with the first such one.
    fn of_one_sale(&self, mut tickets: BTreeSet<usize>) -> BTreeSet<usize> {
        tickets.retain(|index| self.tickets[*index].is_paid_online());
        let sale = |index: &usize| self.tickets[*index].issue.as_ref().map(|issue| issue.receipt);
        let first = tickets.first().and_then(sale);
        tickets.retain(|index| sale(index) == first);
        tickets
    }

    /// Tells whether the provider's own pages or a dispute have taken all that was left of the payment.
    fn is_taken_back(&self) -> bool {
        let credit = self.unused_outside();
        let refunded = self.paid_refunds().map(PurchaseRefund::to_card).sum::<Money>() + credit;
        credit.is_positive() && self.payment.as_ref().is_some_and(|payment| refunded >= payment.amount)
    }

    /// A fee goes back unless the buyer has simply changed their mind. The donation goes with the last tickets of an order
    /// that is refunded in full. See also [`Purchase::refund_extras_of_exchanged`]. The venue says who `is_blameless`,
    /// because the shop hears of a change only when it can no longer be undone.
    pub(crate) fn refunded_tickets(
        &self,
        wish: &RefundWish,
        shares: impl IntoIterator<Item = RefundShare>,
        is_blameless: impl Fn(TicketId) -> bool,
    ) -> Vec<RefundedTicket> {
        let is_last = self.tickets_where(|validity| !validity.is_refunded()).is_subset(&wish.tickets);
        let line = |(&index, share): (&usize, RefundShare)| {
            let bought = self.tickets.get(index).filter(|bought| bought.origin == TicketOrigin::Shop);
            let has_fee =
                bought.is_some_and(|bought| wish.basis == RefundBasis::Full || is_blameless(bought.ticket.grant.id));
            let has_donation = has_fee && is_last && wish.tickets.last() == Some(&index);
            RefundedTicket { index, share, has_fee, has_donation, is_exchanged: false }
        };
        wish.tickets.iter().zip(shares).map(line).collect()
    }

    /// Returns the fees and the donation that would go back if these sessions were cancelled.
    pub(crate) fn extras_for(&self, sessions: &BTreeSet<SessionId>) -> Money {
        let Some(bill) = &self.bill else { return Money::ZERO };
        let kept = self.tickets_where(|validity| !validity.is_refunded());
        let concerned = Vec::from_iter(
            kept.iter().filter(|index| sessions.contains(&self.tickets[**index].current().grant.session)),
        );
        let from_exchanges =
            concerned.iter().filter(|index| self.tickets[***index].origin != TicketOrigin::Shop).count();
        let exchanged = self.bought_online().enumerate().filter(|(_, bought)| bought.standing.is_exchanged);
        let with_fee =
            concerned.iter().map(|index| **index).chain(exchanged.map(|(index, _)| index).take(from_exchanges));
        let donation = if concerned.len() == kept.len() { bill.donation() } else { Money::ZERO };
        with_fee.map(|index| bill.paid_fee(index)).sum::<Money>() + donation
    }

    pub fn paid_refunds(&self) -> impl Iterator<Item = &PurchaseRefund> {
        self.refunds.iter().filter(|refund| refund.status == RefundStatus::Paid)
    }

    pub(super) fn ask_refund(&mut self, wish: RefundWish, now: VenueTime) -> Result<(), ShopRefusal> {
        if self.refunds.iter().any(|refund| refund.wish.id == wish.id) {
            return Ok(());
        }
        let is_busy = self.refunds.iter().any(PurchaseRefund::is_under_way) || self.pending_seat_request().is_some();
        require(!is_busy, ShopRefusal::RefundUnderWay)?;
        let is_refundable = match self.status {
            PurchaseStatus::Issued => {
                !wish.tickets.is_empty()
                    && wish.tickets.is_subset(&self.tickets_where(|validity| !validity.is_refunded()))
            }
            PurchaseStatus::Ended(_) => {
                self.payment.is_some() && wish.basis == RefundBasis::Full && self.paid_refunds().next().is_none()
            }
            _ => false,
        };
        require(is_refundable, ShopRefusal::NothingToRefund)?;
        if self.status == PurchaseStatus::Issued {
            let is_paid_online = wish.tickets.iter().all(|index| self.tickets[*index].is_paid_online());
            require(is_paid_online, ShopRefusal::PaidAtBoxOffice)?;
            require(self.of_one_sale(wish.tickets.clone()) == wish.tickets, ShopRefusal::SeveralSales)?;
        }
        // Otherwise a buyer could give back one ticket of "2 for 1", and keep the other at half its price.
        let is_from_buyer = wish.by.is_empty() && !wish.is_by_shop();
        if is_from_buyer && self.bill.as_ref().is_some_and(|bill| bill.discount().is_positive()) {
            let kept = self.tickets_where(|validity| !validity.is_refunded());
            require(wish.tickets == kept, ShopRefusal::DiscountedOrder)?;
        }

        if is_from_buyer {
            let kept = self.tickets_where(|validity| !validity.is_refunded());
            check_company(kept.difference(&wish.tickets).map(|index| &self.tickets[*index].ticket))?;
        }
        if self.refunds.len() >= REFUNDS_MAX
            && let Some(oldest) =
                self.refunds.iter().position(|refund| refund.status != RefundStatus::Paid && !refund.is_by_till)
        {
            self.refunds.remove(oldest);
        }
        let mut refund = PurchaseRefund::asked(wish, now);
        match &self.payment {
            Some(payment) if self.status != PurchaseStatus::Issued => {
                refund.status = RefundStatus::Granted;
                refund.amount = payment.amount;
            }
            _ => self.tell_venue(),
        }
        self.progress.provider_ms = 0;
        self.refunds.push(refund);
        Ok(())
    }

    /// It does nothing if there is nothing to refund, or while another refund is under way.
    pub(super) fn refund_in_full(&mut self, tickets: BTreeSet<usize>, now: VenueTime) {
        let wish = RefundWish { id: Uuid::now_v7(), tickets, basis: RefundBasis::Full, by: String::new() };
        self.ask_refund(wish, now).ok();
    }

    /// The shop tries once for the same tickets. If that comes to nothing, people are told.
    fn refund_what_is_owed(&mut self, now: VenueTime) {
        let is_taken_back = self.is_taken_back();
        let owed = self.tickets_where(|validity| validity.is_owed() || (is_taken_back && !validity.is_refunded()));
        let owed = self.of_one_sale(owed);
        let is_same = |refund: &PurchaseRefund| refund.wish.basis == RefundBasis::Full && refund.wish.tickets == owed;
        if !owed.is_empty() && !self.refunds.last().is_some_and(is_same) {
            self.refund_in_full(owed, now);
        }
        self.refund_extras_of_exchanged(now);
        self.start_till_refund(now);
    }

    /// A venue that was restored reports the same return again.
    pub(super) fn take_till_refund(&mut self, new: TillRefund) {
        let is_begun = self.refunds.iter().any(|refund| refund.wish.id == new.receipt.0);
        if !is_begun && !self.till_refunds.contains(&new) {
            self.till_refunds.push(new);
        }
    }

    pub(super) fn start_till_refund(&mut self, now: VenueTime) {
        if self.till_refunds.is_empty() || self.refunds.iter().any(PurchaseRefund::is_under_way) {
            return;
        }
        let TillRefund { receipt, amount, number, tickets: returned, .. } = self.till_refunds.remove(0);
        let has_failed = self.refunds.extract_if(.., |refund| refund.wish.id == receipt.0).count() > 0;
        let wish = RefundWish { id: receipt.0, tickets: BTreeSet::new(), basis: RefundBasis::Full, by: number };
        let asked = PurchaseRefund::asked(wish, now);
        // By the id of the return, a shop that was restored finds what the provider has paid already.
        let receipt = if has_failed { asked.receipt } else { receipt };
        self.refunds.push(PurchaseRefund {
            status: RefundStatus::Granted,
            receipt,
            amount,
            is_by_till: true,
            returned,
            ..asked
        });
        self.progress.provider_ms = 0;
    }

    pub(super) fn repeat_till_refunds(&mut self) {
        let payment = self.payment.as_ref().map(|payment| payment.id.clone()).unwrap_or_default();
        for PurchaseRefund { wish, amount, returned, .. } in
            self.refunds.iter().filter(|refund| refund.is_owed_by_till())
        {
            let again = TillRefund {
                receipt: ReceiptId(wish.id),
                payment: payment.clone(),
                amount: *amount,
                number: wish.by.clone(),
                tickets: returned.clone(),
            };
            if !self.till_refunds.contains(&again) {
                self.till_refunds.push(again);
            }
        }
    }

    /// Fees and the donation are on the shop's own receipt, and a ticket from an exchange is on a till's. So when such a
    /// ticket is cancelled or refunded in full, they follow in a refund of their own, for which no ticket is revoked.
    fn refund_extras_of_exchanged(&mut self, now: VenueTime) {
        let Some(bill) = &self.bill else { return };
        let in_full = self.paid_refunds().filter(|refund| refund.wish.basis == RefundBasis::Full);
        let mut ended = self.tickets_where(TicketValidity::is_owed);
        ended.extend(in_full.flat_map(|refund| &refund.wish.tickets));
        ended.retain(|index| self.tickets[*index].origin != TicketOrigin::Shop);
        let is_waiting = |last: &PurchaseRefund| last.is_under_way() || last.status == RefundStatus::Failed;
        if ended.is_empty() || self.refunds.last().is_some_and(is_waiting) {
            return;
        }

        let paid_back = Vec::from_iter(self.paid_refunds().flat_map(|refund| &refund.lines));
        let exchanged = self.bought_online().enumerate().filter(|(_, bought)| bought.standing.is_exchanged);
        let exchanged = Vec::from_iter(exchanged.map(|(index, _)| index).take(ended.len()));
        let is_last = self.tickets_where(|validity| !validity.is_refunded()).is_subset(&ended);
        let is_donation_due = is_last && !paid_back.iter().any(|line| line.has_donation);
        let line = |index: &usize| RefundedTicket {
            index: *index,
            share: RefundShare::of_percent(0),
            has_fee: !paid_back.iter().any(|line| line.index == *index && line.has_fee),
            has_donation: is_donation_due && exchanged.last() == Some(index),
            is_exchanged: true,
        };
        let lines = Vec::from_iter(exchanged.iter().map(line).filter(|line| bill.extras_refunded(line).is_positive()));
        if !lines.is_empty() {
            let wish = RefundWish {
                id: Uuid::now_v7(),
                tickets: BTreeSet::new(),
                basis: RefundBasis::Full,
                by: String::new(),
            };
            let amount = self.amount_of(&lines);
            self.refunds.push(PurchaseRefund {
                status: RefundStatus::Granted,
                lines,
                amount,
                to_gift: self.gift_part_of(amount),
                ..PurchaseRefund::asked(wish, now)
            });
            self.progress.provider_ms = 0;
        }
    }

    pub(super) fn take_refund_verdict(&mut self, verdict: VenueVerdict, now: VenueTime) {
        let amount = if let VenueVerdict::Revoked(lines) = &verdict { self.amount_of(lines) } else { Money::ZERO };
        // An exchange has taken a part of the bank card's payment along.
        let is_of_exchange =
            |line: &RefundedTicket| self.tickets.get(line.index).is_some_and(|it| it.till_line().is_some());
        let to_gift = match &verdict {
            VenueVerdict::Revoked(lines) if !lines.iter().any(is_of_exchange) => self.gift_part_of(amount),
            _ => Money::ZERO,
        };
        if let Some(refund) = self.refunds.last_mut().filter(|refund| refund.status == RefundStatus::Asked) {
            match verdict {
                VenueVerdict::Revoked(lines) => {
                    refund.status = RefundStatus::Granted;
                    refund.lines = lines;
                    refund.amount = amount;
                    refund.to_gift = to_gift;
                }
                VenueVerdict::Offered(amount) => refund.status = RefundStatus::Offered(amount),
                VenueVerdict::Refused(rule) => {
                    if refund.wish.basis == RefundBasis::Full {
                        self.trouble = Some(PurchaseTrouble::RefundRefused(rule.clone()));
                    }
                    refund.status = RefundStatus::Refused(rule);
                }
                _ => return,
            }
            // The venue's copy must not go on asking, in case it comes back after a restore.
            self.tell_venue();
        }
        self.refund_what_is_owed(now);
    }

    pub(super) fn take_standings(
        &mut self,
        standings: Vec<TicketStanding>,
        joined: Vec<PurchasedTicket>,
        now: VenueTime,
    ) {
        let had_unmet_refund = self.has_unmet_refund();
        let mut letter = None;
        let mut happening = None;
        let mut is_changed = false;
        for (bought, standing) in self.tickets.iter_mut().zip(standings) {
            if bought.standing.validity.is_refunded() || bought.standing == standing {
                continue;
            }
            let before = bought.clone();
            bought.standing = standing;
            is_changed = true;
            let is_other = bought.current().is_moved_from(before.current()) || before.code() != bought.code();
            if bought.standing.validity.is_owed() && !before.standing.validity.is_owed() {
                letter = Some(PurchaseLetter::Cancelled);
                happening = Some(OrderHappening::SessionCancelled);
            } else if is_other && bought.code().is_some() {
                let was_exposed = bought.exposed_code.take().is_some();
                letter.get_or_insert(if was_exposed { PurchaseLetter::Tickets } else { PurchaseLetter::Changed });
                if before.standing.new_code == bought.standing.new_code
                    && bought.current().is_moved_from(before.current())
                {
                    happening.get_or_insert(OrderHappening::SessionChanged);
                }
            }
        }
        happening.into_iter().for_each(|what| self.note(what, now));
        let arrival = if self.tickets.is_empty() { PurchaseLetter::Tickets } else { PurchaseLetter::Exchanged };
        for new in joined {
            if self.tickets.iter().any(|known| known.ticket.grant.id == new.ticket.grant.id) {
                continue;
            }
            if new.standing.validity.is_owed() {
                letter = Some(PurchaseLetter::Cancelled);
            } else if new.code().is_some() {
                letter.get_or_insert(arrival);
            }
            self.tickets.push(new);
            is_changed = true;
        }
        if had_unmet_refund && !self.has_unmet_refund() {
            self.trouble.take_if(|trouble| {
                matches!(trouble, PurchaseTrouble::RefundFailed(_) | PurchaseTrouble::RefundRefused(_))
            });
        }
        self.progress.letters.extend(letter);
        self.progress.is_venue_due = true;
        if is_changed {
            self.tell_venue();
        }
        self.refund_what_is_owed(now);
    }

    /// Takes the provider's whole list for this payment.
    pub(super) fn take_refunds(&mut self, listed: &[ProviderRefund], now: VenueTime) {
        let state_of = |refund: &PurchaseRefund| {
            listed.iter().find(|known| known.own_id == Some(refund.receipt.0)).map(|known| &known.state)
        };
        let is_own = |known: &ProviderRefund| self.refunds.iter().any(|refund| Some(refund.receipt.0) == known.own_id);
        let outside = listed.iter().filter(|known| !is_own(known) && known.state != ProviderRefundState::Failed);
        let outside = outside.map(|known| known.amount).sum::<Money>() + self.charged_back;
        let has_grown = outside > self.refunded_outside;
        self.refunded_outside = outside;

        let credit = self.unused_outside();
        let disputed = self.charged_back - self.paid_refunds().map(|refund| refund.charged_back).sum();
        match self.refunds.last_mut().filter(|refund| refund.status == RefundStatus::Granted) {
            None => self.provider_answered(now),
            Some(refund) => match state_of(refund) {
                Some(ProviderRefundState::Paid) => self.finish_refund(now),
                Some(ProviderRefundState::Pending) => self.provider_answered(now + SLOW_POLL_INTERVAL),
                Some(ProviderRefundState::Failed) => {
                    let receipt = refund.receipt;
                    self.fail_refund(receipt, String::new());
                }
                None => {
                    refund.paid_outside = credit.min(refund.to_card());
                    refund.charged_back = disputed.min(refund.paid_outside);
                    if refund.paid_outside == refund.to_card() {
                        self.finish_refund(now);
                    }
                }
            },
        }

        // A bank may send a refund back days after the provider has called it paid.
        if self.paid_refunds().any(|refund| state_of(refund) == Some(&ProviderRefundState::Failed)) {
            self.trouble = Some(PurchaseTrouble::RefundFailed(String::new()));
        }
        if has_grown && self.unused_outside().is_positive() {
            self.trouble = self.outside_trouble();
            self.tell_venue();
            if self.is_taken_back() {
                self.refund_in_full(self.of_one_sale(self.tickets_where(|validity| !validity.is_refunded())), now);
            }
        }
    }

    pub(crate) fn unused_outside(&self) -> Money {
        (self.refunded_outside - self.paid_refunds().map(|refund| refund.paid_outside).sum()).max(Money::ZERO)
    }

    fn outside_trouble(&self) -> Option<PurchaseTrouble> {
        let credit = Some(self.unused_outside()).filter(|credit| credit.is_positive())?;
        let has_tickets = self.tickets.iter().any(|bought| !bought.standing.validity.is_refunded());
        Some(if has_tickets {
            PurchaseTrouble::RefundedOutside(credit)
        } else {
            PurchaseTrouble::RefundedBeyondTickets(credit)
        })
    }

    fn finish_refund(&mut self, now: VenueTime) {
        let Some(refund) = self.refunds.last_mut() else { return };
        refund.status = RefundStatus::Paid;
        for line in refund.lines.iter().filter(|line| !line.is_exchanged) {
            self.tickets[line.index].standing.validity = TicketValidity::RefundedOnline;
        }
        // The buyer's bank has told of a chargeback.
        if refund.charged_back.is_zero() {
            self.progress.letters.push(PurchaseLetter::Refunded(refund.receipt));
        }
        let is_owed = self.refunds.iter().any(PurchaseRefund::is_owed_by_till);
        let is_lasting =
            |it: &PurchaseTrouble| is_owed || matches!(it, PurchaseTrouble::Disputed | PurchaseTrouble::MailFailed(_));
        self.trouble = self.trouble.take().filter(is_lasting).or(self.outside_trouble());
        self.provider_answered(now);
        self.tell_venue();
    }

    pub(super) fn fail_refund(&mut self, receipt: ReceiptId, reason: String) {
        let refund = self.refunds.iter_mut().find(|refund| refund.receipt == receipt);
        if let Some(refund) = refund.filter(|refund| refund.status == RefundStatus::Granted) {
            refund.status = RefundStatus::Failed;
            self.progress.letters.extend((!refund.is_by_till).then_some(PurchaseLetter::RefundFailed));
            self.trouble = Some(PurchaseTrouble::RefundFailed(reason));
            self.tell_venue();
        }
    }
}
