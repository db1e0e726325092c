//! What the page of an order tells its buyer in each status. It is drawn from plain data.

use askama::Template;
use domain::money::Money;
use domain::word::word_of;
use serde::Deserialize;
use tickets::VenueTime;
use tickets::pages::public::front::VenueFront;
use tickets::pages::public::views::bill_lines;
use tickets::programme::{Programme, SessionId};
use tickets::shop::billing::PurchaseBill;
use tickets::shop::purchase::{
    CheckoutPhase, Purchase, PurchaseEnding, PurchaseRefund, PurchaseStatus, PurchaseTrouble, PurchasedTicket,
    RefundBasis, RefundStatus, TicketValidity,
};
use tickets::ticket::Ticket;
use tickets::ticket_error::TicketError;
use tickets::wording::time_in_words;
use uuid::Uuid;
use web::forms::lenient::parsed;
use web::qr::QrGrid;

use super::choosing::is_unpaid;
use super::paths::order_path;
use crate::letters::{admitting_code, gift_card_lines, pass_advice, refunds_in_words};

const MINUTE_MS: u64 = 60_000;
/// The holder of a pass chooses among this many sessions, the soonest first.
const VISITS_OFFERED_MAX: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BuyerArrival {
    ByLink,
    FromPaying,
    /// The order has other seats or another total than the form showed.
    WithChanges,
    /// The buyer wants to know what has come of the refund with this id.
    FromRefund(Uuid),
}

#[derive(Deserialize)]
pub(super) struct ArrivalQuery {
    paid: bool,
    changed: bool,
    #[serde(deserialize_with = "parsed")]
    refund: Option<Uuid>,
}

impl BuyerArrival {
    pub(super) fn read(query: &ArrivalQuery) -> BuyerArrival {
        if query.paid {
            BuyerArrival::FromPaying
        } else if query.changed {
            BuyerArrival::WithChanges
        } else {
            query.refund.map_or(BuyerArrival::ByLink, BuyerArrival::FromRefund)
        }
    }
}

#[derive(Template)]
#[template(path = "book/purchase.html")]
pub(super) struct PurchaseTemplate<'a> {
    pub(super) front: &'a VenueFront,
    pub(super) purchase: &'a Purchase,
    pub(super) bill: Option<PurchaseBill>,
    /// Only an order with a pass needs it.
    pub(super) programme: Option<&'a Programme>,
    pub(super) arrival: BuyerArrival,
    pub(super) guests_may_refund: bool,
    pub(super) is_mailed: bool,
    pub(super) now: VenueTime,
}

enum BuyerNotice {
    Good(String),
    Plain(String),
    Warning(String),
}

struct ShownTicket<'a> {
    index: usize,
    ticket: &'a Ticket,
    number: String,
    /// This is the markup of its code, while that admits.
    picture: Option<String>,
    remark: Option<String>,
}

struct OfferedVisit {
    session: SessionId,
    name: String,
}

struct ShownRefundOffer<'a> {
    id: Uuid,
    tickets: Vec<&'a Ticket>,
    paid: Money,
    amount: Money,
}

pub(super) fn paid_total(purchase: &Purchase) -> Money {
    purchase.bill.as_ref().map_or(Money::ZERO, PurchaseBill::total)
}

impl PurchaseTemplate<'_> {
    fn tr(&self, key: &str) -> String {
        self.front.l10n.tr(key)
    }

    fn with_amount(&self, key: &str, amount: &Money) -> String {
        self.front.l10n.tr_with(key, [("amount", self.front.amount(amount).into())])
    }

    fn here(&self) -> String {
        order_path(self.purchase.link())
    }

    fn form_id(&self) -> Uuid {
        Uuid::now_v7()
    }

    /// Somebody who has just paid is not asked to pay again because the provider is slow.
    fn awaits_payment(&self) -> bool {
        match self.purchase.checkout_phase {
            CheckoutPhase::Processing => true,
            CheckoutPhase::Open => self.arrival == BuyerArrival::FromPaying,
            CheckoutPhase::Closed => false,
        }
    }

    pub(super) fn is_member(&self) -> bool {
        self.purchase.member_tickets(self.now.naive_local()) > 0
    }

    fn gift_card(&self) -> Vec<String> {
        gift_card_lines(&self.front.l10n, self.purchase, self.front.amount(&self.purchase.gift_card_value()))
    }

    fn gift_card_picture(&self) -> Option<String> {
        QrGrid::of_signed(&self.purchase.sold_gift_card()?.number)?.picture(self.tr("buy-gift-card"))
    }

    fn choosing_page(&self) -> String {
        match self.purchase.wishes().next() {
            Some(wish) => format!("{}/{}#choose", self.front.home, wish.session),
            None => format!("{}#more", self.front.home),
        }
    }

    /// Lists the seats that wait for the pass at `index`.
    fn booked_visits(&self, index: &usize) -> Vec<String> {
        let booked = self.purchase.tickets[*index].standing.booked.iter();
        let coming = booked.filter(|visit| visit.starts.date() >= self.now.date_naive());
        coming.map(|visit| format!("{} · {}", self.front.when(&visit.starts), visit.place)).collect()
    }

    fn offered_visits(&self, shown: &ShownTicket<'_>) -> Vec<OfferedVisit> {
        let programme = self.programme.filter(|_| shown.ticket.place().is_none() && shown.picture.is_some());
        let sessions = programme.into_iter().flat_map(|programme| programme.sessions_for(shown.ticket, self.now));
        let offered = sessions.take(VISITS_OFFERED_MAX).map(|(session, planned)| OfferedVisit {
            session,
            name: format!("{} · {}", self.front.when(&planned.starts), planned.show),
        });
        offered.collect()
    }

    fn is_payable(&self) -> bool {
        self.purchase.status == PurchaseStatus::Held && !self.awaits_payment()
    }

    fn is_ended(&self) -> bool {
        matches!(self.purchase.status, PurchaseStatus::Ended(_)) && !self.awaits_payment()
    }

    /// Returns a number that changes with the page, as long as it will do so by itself.
    fn live_stamp(&self) -> Option<u64> {
        let Purchase { status, checkout_phase, refunds, .. } = self.purchase;
        let is_live =
            self.purchase.is_open() || self.awaits_payment() || refunds.iter().any(PurchaseRefund::is_under_way);
        is_live.then(|| tickets::digest(&(status, checkout_phase, refunds)))
    }

    fn time_left(&self) -> String {
        let left_ms = u64::try_from(self.purchase.expires_ms - self.now.timestamp_millis()).unwrap_or(0);
        self.front.l10n.tr_with("buy-time-left", [("minutes", left_ms.div_ceil(MINUTE_MS).into())])
    }

    fn notices(&self) -> Vec<BuyerNotice> {
        let refunds = self.purchase.refunds.iter().filter_map(|refund| self.refund_notice(refund));
        let paid = Vec::from_iter(self.purchase.paid_refunds());
        let paid = refunds_in_words(&self.front.l10n, &paid, |amount| self.front.amount(&amount));
        self.status_notice()
            .into_iter()
            .chain((!paid.is_empty()).then_some(BuyerNotice::Good(paid)))
            .chain(refunds)
            .collect()
    }

    fn status_notice(&self) -> Option<BuyerNotice> {
        use BuyerNotice::{Plain, Warning};
        Some(match &self.purchase.status {
            _ if self.awaits_payment() => Plain(self.tr("buy-processing")),
            _ if is_unpaid(self.purchase) && self.arrival == BuyerArrival::WithChanges => {
                Warning(self.tr("buy-changed"))
            }
            PurchaseStatus::Requested => Plain(self.tr("buy-requested")),
            PurchaseStatus::Held => return None,
            PurchaseStatus::PaidLate => Plain(self.tr("buy-paid-late")),
            PurchaseStatus::Issued => return self.issued_notice(),
            PurchaseStatus::Ended(PurchaseEnding::UnknownPayment) => Warning(self.tr("buy-unknown-payment")),
            PurchaseStatus::Ended(_) if self.purchase.payment.is_some() => Warning(self.tr("buy-too-late")),
            PurchaseStatus::Ended(PurchaseEnding::Refused(refusal)) => Warning(refusal.message(&self.front.l10n)),
            PurchaseStatus::Ended(PurchaseEnding::Abandoned) => Plain(self.tr("buy-abandoned")),
            PurchaseStatus::Ended(PurchaseEnding::SessionCancelled) => Warning(self.tr("verdict-cancelled")),
            PurchaseStatus::Ended(PurchaseEnding::PaymentFailed) => Warning(self.tr("buy-payment-failed")),
            PurchaseStatus::Ended(_) => Warning(self.tr("buy-expired")),
        })
    }

    fn issued_notice(&self) -> Option<BuyerNotice> {
        if self.purchase.sold_gift_card().is_some() {
            return Some(BuyerNotice::Good(self.with_copy(self.tr("buy-gift-issued"))));
        }
        let Some(valid) = self.purchase.tickets.iter().find(|bought| bought.code().is_some()) else {
            // Once they are refunded, the tickets no longer say why.
            let is_by_shop = |refund: &PurchaseRefund| refund.wish.is_by_shop();
            let is_cancelled = self.purchase.refunds.iter().any(is_by_shop) && self.purchase.refunded_outside.is_zero();
            return is_cancelled.then(|| BuyerNotice::Warning(self.tr("buy-cancelled")));
        };
        let is_moved =
            |bought: &&PurchasedTicket| bought.code().is_some() && bought.current().is_moved_from(&bought.ticket);
        let noted = self.purchase.tickets.iter().find(is_moved).unwrap_or(valid);
        let sold = &noted.ticket;
        let current = noted.current();
        if self.is_over() {
            return Some(BuyerNotice::Plain(self.tr("buy-over")));
        }
        if current.is_moved_from(sold) && noted.standing.seat_changes == 0 {
            let before = format!("{}, {}, {}", sold.title, self.front.when(&sold.starts), sold.hall);
            return Some(BuyerNotice::Warning(self.front.l10n.tr_with("buy-moved", [("before", before.into())])));
        }
        let text = pass_advice(&self.front.l10n, self.purchase).unwrap_or_else(|| self.tr("buy-issued"));
        (!matches!(self.arrival, BuyerArrival::FromRefund(_))).then(|| BuyerNotice::Good(self.with_copy(text)))
    }

    fn with_copy(&self, mut text: String) -> String {
        if self.is_mailed
            && !self.purchase.buyer.email.is_empty()
            && !matches!(self.purchase.trouble, Some(PurchaseTrouble::MailFailed(_)))
        {
            text += " ";
            text += &self.front.l10n.tr_with("buy-mailed", [("email", self.purchase.buyer.email.as_str().into())]);
        }
        text
    }

    fn refund_notice(&self, refund: &PurchaseRefund) -> Option<BuyerNotice> {
        use BuyerNotice::{Plain, Warning};
        let is_awaited = self.arrival == BuyerArrival::FromRefund(refund.wish.id);
        let is_enquiry = matches!(refund.wish.basis, RefundBasis::Terms { least } if least > paid_total(self.purchase));
        Some(match &refund.status {
            RefundStatus::Asked if is_enquiry => Plain(self.tr("buy-refund-enquired")),
            RefundStatus::Asked => Plain(self.tr("buy-refund-asked")),
            RefundStatus::Granted => Plain(self.with_amount("buy-refund-granted", &refund.amount)),
            RefundStatus::Failed
                if self.purchase.refunds.last() == Some(refund)
                    && !refund.is_by_till
                    && self.purchase.has_unmet_refund() =>
            {
                Warning(self.tr("buy-refund-failed"))
            }
            RefundStatus::Refused(rule) if is_awaited => Warning(match rule {
                TicketError::Used
                | TicketError::Refunded
                | TicketError::TooLateToRefund
                | TicketError::BreaksGroup(_) => rule.message(&self.front.l10n),
                // The other reasons are worded for cashiers.
                _ => self.tr("buy-refund-not-here"),
            }),
            _ => return None,
        })
    }

    fn refund_offer(&self) -> Option<ShownRefundOffer<'_>> {
        let refund =
            self.purchase.refunds.last().filter(|last| self.arrival == BuyerArrival::FromRefund(last.wish.id))?;
        let RefundStatus::Offered(amount) = refund.status else { return None };
        let chosen = refund.wish.tickets.iter().filter_map(|index| self.purchase.tickets.get(*index));
        let fees = self.bill.iter().flat_map(|bill| refund.wish.tickets.iter().map(|index| bill.paid_fee(*index)));
        let paid = chosen.clone().filter_map(|bought| Some(bought.issue.as_ref()?.paid)).chain(fees).sum();
        Some(ShownRefundOffer {
            id: refund.wish.id,
            tickets: chosen.map(PurchasedTicket::current).collect(),
            paid,
            amount,
        })
    }

    fn is_over(&self) -> bool {
        self.purchase
            .tickets
            .iter()
            .filter(|bought| bought.code().is_some())
            .all(|bought| bought.current().grant.until <= self.now.naive_local())
    }

    /// Returns the price of the ticket at `index` with its fee, as it was offered.
    fn shown_price(&self, index: usize) -> String {
        let fee = self.bill.as_ref().map_or(Money::ZERO, |bill| bill.shown_fee(index));
        self.front.amount(&(self.purchase.tickets[index].ticket.price + fee))
    }

    /// It names the show too if the order has several.
    fn seat_note(&self, ticket: &Ticket) -> String {
        let title = if self.purchase.sessions().len() > 1 {
            format!("{}, {}", ticket.title, self.front.when(&ticket.starts))
        } else {
            String::new()
        };
        web::components::dotted(&[&title, &self.front.place(ticket)])
    }

    fn has_codes(&self) -> bool {
        (0..self.purchase.tickets.len()).any(|index| admitting_code(self.purchase, index).is_some())
    }

    fn is_returnable(&self, index: &usize) -> bool {
        let bought = &self.purchase.tickets[*index];
        // A pass may have been used for the prices of members, which leaves no trace on it.
        bought.ticket.place().is_some()
            && admitting_code(self.purchase, *index).is_some()
            && !bought.standing.is_used
            && bought.is_paid_online()
            && bought.may_be_refunded()
    }

    fn may_refund(&self) -> bool {
        let has_returnable = (0..self.purchase.tickets.len()).any(|index| self.is_returnable(&index));
        self.guests_may_refund && has_returnable && !self.purchase.refunds.iter().any(PurchaseRefund::is_under_way)
    }

    fn issued_tickets(&self) -> Vec<ShownTicket<'_>> {
        let mut shown = Vec::new();
        for (index, bought) in self.purchase.tickets.iter().enumerate() {
            let Some(issue) = bought.issue.as_ref().filter(|_| !bought.standing.is_exchanged) else { continue };
            let number = format!("{} {}", self.tr("ticket"), issue.full_number());
            let code = admitting_code(self.purchase, index);
            let remark = match bought.standing.validity {
                TicketValidity::Valid if bought.code().is_none() => Some(self.tr("buy-ticket-blocked")),
                TicketValidity::Valid if code.is_none() => Some(self.tr("buy-ticket-being-refunded")),
                TicketValidity::Valid if bought.ticket.place().is_none() => None,
                TicketValidity::Valid if bought.standing.is_used => Some(self.tr("buy-ticket-used")),
                TicketValidity::Valid => bought.standing.new_code.as_ref().map(|_| self.tr("buy-ticket-replaced")),
                owed if owed.is_owed() && !bought.is_paid_online() => Some(self.tr("buy-owed-at-box-office")),
                other => Some(self.tr(&format!("buy-ticket-{}", word_of(&other).replace('_', "-")))),
            };
            let picture = code.and_then(|code| QrGrid::of_signed(code)?.picture(number.clone()));
            shown.push(ShownTicket { index, ticket: bought.current(), number, picture, remark });
        }
        shown
    }
}
