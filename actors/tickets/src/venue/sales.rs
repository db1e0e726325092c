//! Tickets at the server: sales that tills report, and refunds.

use domain::ids::TillId;
use domain::money::Money;
use domain::word::word_of;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::texts::Localizer;

use super::recovery::VenueChange;
use super::{Venue, till_label};
use crate::admission::{BarReason, GateScan};
use crate::ids::TicketId;
use crate::reports::{RefundPayout, TicketIncident};
use crate::seats::{SeatHolder, SeatMark, SeatSlot};
use crate::ticket::{Ticket, TicketIssue};
use crate::ticket_error::{TicketError, ensure};
use crate::wire::{ReceiptNeeds, TicketFact};
use crate::{VenueTime, code};

const SCANS_SHOWN_MAX: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoldTicket {
    pub ticket: Ticket,
    pub issue: TicketIssue,
    pub refunded_by: Option<TillId>,
    /// The claim that is refunding it.
    refunding: Option<Uuid>,
    /// Why gates refuse it, apart from a refund.
    pub bar: Option<BarReason>,
    /// Who allowed a full refund, as for illness.
    pub excused_by: Option<String>,
}

/// A ticket with all that a cashier may want to know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundTicket {
    pub sold: SoldTicket,
    pub scans: Vec<GateScan>,
    /// The refund is given in per cent.
    pub refund: Result<u32, TicketError>,
}

impl FoundTicket {
    /// Returns the facts with their labels. `l10n` must come from [`crate::localizer`].
    pub fn rows(&self, l10n: &Localizer) -> Vec<(String, String)> {
        let SoldTicket { ticket, issue, bar, .. } = &self.sold;
        let sold = format!("{}, {}", l10n.money(issue.paid), l10n.moment(issue.at));
        let mut rows = vec![(format!("{}-{}", issue.till, issue.number), ticket.name(l10n)), (l10n.word("sold"), sold)];
        rows.extend(bar.map(|bar| (l10n.tr("column-gate"), l10n.tr(&format!("verdict-{}", word_of(&bar))))));
        for scan in self.scans.iter().rev().take(SCANS_SHOWN_MAX).rev() {
            let what = if scan.is_exit { l10n.tr("found-left") } else { l10n.tr("found-entered") };
            rows.push((what, format!("{}, {}", l10n.moment(scan.at), scan.gate)));
        }

        let refund = match &self.refund {
            Ok(percent) => format!("{percent} %"),
            Err(refusal) => refusal.message(l10n),
        };
        rows.push((l10n.word("refund"), refund));
        rows
    }
}

impl Venue {
    /// A receipt has ended. Reporting that again changes nothing (I-T4).
    pub(super) fn end(
        &mut self,
        till: TillId,
        claim: Uuid,
        sold: Vec<(Ticket, TicketIssue)>,
        refunded: Vec<(TicketId, Money)>,
        now: VenueTime,
    ) {
        let has_new_sale = sold.iter().any(|(ticket, _)| !self.tickets.contains_key(&ticket.grant.id));
        let is_unrefunded = |id| self.tickets.get(id).is_some_and(|ticket| ticket.refunded_by.is_none());
        if has_new_sale || refunded.iter().any(|(id, _)| is_unrefunded(id)) {
            let fact = TicketFact::Ended { claim, sold: sold.clone(), refunded: refunded.clone() };
            self.add_to_trail(VenueChange::Reported { till, fact });
        }

        for (ticket, issue) in sold {
            if !self.tickets.contains_key(&ticket.grant.id) {
                self.sell(till, claim, ticket, issue, now);
            }
        }
        for (id, amount) in refunded {
            self.refund(till, id, amount, now);
        }
        self.drop_claim(claim, now);
        self.ended.insert(claim, now.timestamp_millis());
    }

    fn sell(&mut self, till: TillId, claim: Uuid, ticket: Ticket, issue: TicketIssue, now: VenueTime) {
        let id = ticket.grant.id;
        let mut bar = None;
        let place = self.seat_of(&ticket, now);
        if let Some(seat) = place {
            let slot = self.slot(seat);
            if !self.expects_sale(till, claim, &slot) {
                let incident = if slot == SeatSlot::default() {
                    TicketIncident::SoldLate
                } else {
                    bar = Some(BarReason::Conflict);
                    TicketIncident::SoldTwice
                };
                let about = format!("{till}-{}: {}", issue.number, ticket.logged_name());
                self.log.incident(now, incident, &till_label(till), about);
            }
            if bar.is_none() {
                self.put_slot(
                    seat,
                    SeatSlot { mark: None, taker: Some(SeatHolder::Ticket(id)) },
                    &till_label(till),
                    now,
                );
                if let Some(mark) = &slot.mark {
                    self.prune_booking(mark, now);
                }
            }
        }

        let last_number = self.counters.numbers.entry(till).or_default();
        *last_number = issue.number.max(*last_number);
        let certificate = self.setup.show(&ticket.title).map_or("", |show| &show.certificate);
        self.log.sale(&ticket, &issue, certificate, place.is_some() && bar.is_none());
        self.tickets
            .insert(id, SoldTicket { ticket, issue, refunded_by: None, refunding: None, bar, excused_by: None });
        self.update_gates(id);
    }

    /// Returns whether the till had the right to sell the seat with this slot.
    fn expects_sale(&self, till: TillId, claim: Uuid, slot: &SeatSlot) -> bool {
        if slot.taker == Some(SeatHolder::Claim(claim)) || slot.mark == Some(SeatMark::Allotted(till)) {
            return true;
        }
        // A restore has lost the claim, and may have brought back the reservation that this sale has ended.
        let is_repeated = self.is_redoing || self.machines.get(&till).is_some_and(|machine| machine.is_awaited);
        is_repeated && !matches!(slot.taker, Some(SeatHolder::Ticket(_)))
    }

    fn refund(&mut self, till: TillId, id: TicketId, amount: Money, now: VenueTime) {
        let Some(sold) = self.tickets.get_mut(id).filter(|sold| sold.refunded_by.is_none()) else { return };
        sold.refunded_by = Some(till);
        sold.refunding = None;
        let SoldTicket { ticket, issue, .. } = sold.clone();

        if !self.is_owed(&self.tickets[&id])
            && let Some(scan) = self.scans(id).first().cloned()
        {
            self.log.incident(now, TicketIncident::AdmittedRevoked, &scan.gate, ticket.logged_name());
        }

        let seat = self.known_seat_of(&ticket).filter(|seat| self.slot(*seat).taker == Some(SeatHolder::Ticket(id)));
        if let Some(seat) = seat {
            self.put_slot(seat, SeatSlot::default(), &till_label(till), now);
        }
        let certificate = self.setup.show(&ticket.title).map_or("", |show| &show.certificate);
        self.log.refund(&ticket, &issue, certificate, RefundPayout { till, amount, at: now }, seat);
        self.update_gates(id);
    }

    /// Brings what gates know of a ticket in line with its state.
    fn update_gates(&mut self, id: TicketId) {
        let Some(sold) = self.tickets.get(&id) else { return };
        let is_refunded = sold.refunded_by.is_some() || sold.refunding.is_some();
        let bar = if is_refunded { Some(BarReason::Refunded) } else { sold.bar };
        let grant = sold.ticket.grant;
        if self.usages.get(&id).and_then(|usage| usage.bar) != bar {
            self.change_usage(grant, true, |usage| usage.bar = bar);
        }
    }

    fn scans(&self, id: TicketId) -> &[GateScan] {
        self.usages.get(&id).map_or(&[], |usage| &usage.scans)
    }

    /// A refund is owed if the visitor is not at fault. Then neither the day nor an admission matters.
    fn is_owed(&self, sold: &SoldTicket) -> bool {
        let is_cancelled = self.sessions.get(&sold.ticket.grant.session).is_some_and(|session| session.is_cancelled);
        is_cancelled || sold.bar == Some(BarReason::Conflict) || sold.excused_by.is_some()
    }

    /// Returns what is refunded of a ticket today, in per cent.
    pub fn quote(&self, id: TicketId, now: VenueTime) -> Result<u32, TicketError> {
        let sold = self.tickets.get(&id).ok_or(TicketError::NoTicket)?;
        let ticket = &sold.ticket;
        let local = now.naive_local();
        ensure(sold.refunded_by.is_none(), TicketError::Refunded)?;
        if self.is_owed(sold) {
            return Ok(100);
        }
        ensure(self.scans(id).is_empty(), TicketError::Used)?;

        let show = if ticket.place().is_some() { self.setup.show(&ticket.title) } else { None };
        let percent = match show {
            Some(_) if local >= ticket.starts => 0,
            Some(show) => self.setup.refund(show, (ticket.starts.date() - local.date()).num_days()),
            None if local < ticket.grant.until => 100,
            None => 0,
        };
        ensure(percent > 0, TicketError::TooLateToRefund)?;
        Ok(percent)
    }

    pub(super) fn check_refund(&self, id: TicketId, till: TillId, claim: Uuid) -> Result<(), TicketError> {
        let sold = self.tickets.get(&id).ok_or(TicketError::NoTicket)?;
        // A till knows its own returns. It may be ending an exchange, or trying a cancelled return again.
        let is_other_tills_claim =
            |holder: Uuid| holder != claim && self.claims.get(&holder).is_some_and(|claim| claim.till != till);
        let is_refunded_elsewhere =
            sold.refunded_by.is_some_and(|by| by != till) || sold.refunding.is_some_and(is_other_tills_claim);
        ensure(!is_refunded_elsewhere, TicketError::Refunded)
    }

    /// Closes the gates to the tickets that a claim refunds. Returns whether every gate knows (I-T9).
    pub(super) fn revoke(&mut self, declared: &ReceiptNeeds, now: VenueTime) -> Result<bool, TicketError> {
        let mut all_gates_know = true;
        for id in &declared.refunds {
            let Some(sold) = self.tickets.get_mut(*id).filter(|sold| sold.refunded_by.is_none()) else { continue };
            sold.refunding = Some(declared.claim);
            self.update_gates(*id);

            let sold = &self.tickets[id];
            let grant = sold.ticket.grant;
            let is_owed = self.is_owed(sold);
            ensure(is_owed || self.scans(*id).is_empty(), TicketError::Used)?;
            if self.is_at_home_gate(&grant) {
                let may_be_used = !is_owed && now.naive_local() >= grant.from;
                if !declared.is_last_try {
                    all_gates_know = false;
                } else if may_be_used {
                    return Err(TicketError::GateAway(sold.ticket.gate.clone()));
                }
            }
        }
        Ok(all_gates_know)
    }

    /// Its refund was not paid after all.
    pub(super) fn reinstate(&mut self, id: TicketId, claim: Uuid) {
        if let Some(sold) = self.tickets.get_mut(id) {
            sold.refunding.take_if(|by| *by == claim);
            self.update_gates(id);
        }
    }

    pub fn excuse(&mut self, id: TicketId, by: &str, now: VenueTime) -> Result<(), TicketError> {
        let sold = self.tickets.get_mut(id).ok_or(TicketError::NoTicket)?;
        if sold.excused_by.replace(by.to_owned()).is_none() {
            self.log.incident(now, TicketIncident::Excused, by, sold.ticket.logged_name());
            self.add_to_trail(VenueChange::TicketExcused { id, by: by.to_owned() });
        }
        Ok(())
    }

    /// Blocks a ticket that was lost or stolen, or unblocks it. It keeps its seat.
    pub fn block_ticket(&mut self, id: TicketId, is_blocked: bool) -> Result<(), TicketError> {
        let sold = self.tickets.get_mut(id).ok_or(TicketError::NoTicket)?;
        // Any other reason to refuse the ticket stays.
        if matches!(sold.bar, None | Some(BarReason::Blocked)) {
            sold.bar = is_blocked.then_some(BarReason::Blocked);
        }
        self.add_to_trail(VenueChange::TicketBlocked { id, is_blocked });
        self.update_gates(id);
        Ok(())
    }

    /// Finds a ticket by its code, or by its number such as "2-117".
    pub fn find(&self, text: &str, now: VenueTime) -> Result<FoundTicket, TicketError> {
        let sold = match parse_ticket_number(text) {
            Some(number) => self.tickets.values().find(|ticket| (ticket.issue.till, ticket.issue.number) == number),
            None => code::read(text, &self.programme.keys).ok().and_then(|grant| self.tickets.get(&grant.id)),
        };
        let sold = sold.ok_or(TicketError::NoTicket)?.clone();
        let id = sold.ticket.grant.id;
        Ok(FoundTicket { sold, scans: self.scans(id).to_vec(), refund: self.quote(id, now) })
    }

    pub fn tickets(&self) -> impl Iterator<Item = &SoldTicket> {
        self.tickets.values()
    }
}

fn parse_ticket_number(text: &str) -> Option<(TillId, u64)> {
    let (till, number) = text.trim().split_once('-')?;
    Some((TillId(till.parse().ok()?), number.parse().ok()?))
}
