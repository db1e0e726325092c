//! What open receipts hold: seats that they may sell, and tickets that they may refund.

use chrono::TimeDelta;
use domain::ids::TillId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{Venue, who};
use crate::VenueTime;
use crate::seats::{SeatHolder, SeatMark, SeatSlot};
use crate::ticket::TICKETS_MAX;
use crate::ticket_error::{TicketError, ensure};
use crate::wire::ReceiptNeeds;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SeatClaim {
    pub(super) till: TillId,
    pub(super) declared: ReceiptNeeds,
    /// Unix milliseconds. It means nothing once the claim is in payment (I-T3).
    until_ms: i64,
}

impl Venue {
    /// Grants all of it or nothing. Returns `false` while a refund waits for a gate.
    pub fn claim(&mut self, till: TillId, declared: ReceiptNeeds, now: VenueTime) -> Result<bool, TicketError> {
        let id = declared.claim;
        let mine = Some(SeatHolder::Claim(declared.claim));
        let before = self.claims.get(&id).map(|claim| (claim.till, claim.declared.clone()));
        let is_stale = before.as_ref().is_some_and(|(owner, known)| *owner != till || known.epoch > declared.epoch);
        ensure(!is_stale && !self.ended.contains_key(&id), TicketError::ClaimLost)?;
        let most = declared.seats.len().max(declared.refunds.len());
        ensure(most <= TICKETS_MAX, TicketError::SeatCount(TICKETS_MAX as u32))?;
        for seat in declared.seats.iter().filter(|seat| self.slot(**seat).taker != mine) {
            self.require_reports()?;
            let (session, _) = *seat;
            self.programme.on_sale(session, now)?;
            self.check_seat(*seat, |SeatSlot { mark, taker }| match mark {
                Some(SeatMark::Reserved(booking)) => taker.is_none() && declared.bookings.contains(&booking),
                mark => taker.is_none() && mark.is_none(),
            })?;
        }
        declared.refunds.iter().try_for_each(|ticket| self.check_refund(*ticket, till, id))?;

        let before = before.map(|(_, declared)| declared).unwrap_or_default();
        let until_ms = (now + TimeDelta::minutes(self.setup.hold_minutes.into())).timestamp_millis();
        self.claims.insert(id, SeatClaim { till, declared: declared.clone(), until_ms });
        self.release(till, &before, &declared, now);
        for seat in &declared.seats {
            let slot = self.slot(*seat);
            if slot.taker != mine || before.is_paying != declared.is_paying {
                self.put(*seat, SeatSlot { taker: mine, ..slot }, &who(till), now);
            }
        }
        let is_ready = self.revoke(&declared, now);
        if is_ready.is_err() {
            declared.refunds.iter().for_each(|ticket| self.reinstate(*ticket, id));
        }
        is_ready
    }

    /// Frees what `before` holds and `after` does not.
    fn release(&mut self, till: TillId, before: &ReceiptNeeds, after: &ReceiptNeeds, now: VenueTime) {
        for seat in before.seats.difference(&after.seats) {
            let slot = self.slot(*seat);
            if slot.taker == Some(SeatHolder::Claim(before.claim)) {
                self.put(*seat, SeatSlot { taker: None, ..slot }, &who(till), now);
            }
        }
        before.refunds.difference(&after.refunds).for_each(|ticket| self.reinstate(*ticket, before.claim));
    }

    /// Frees what it still holds. A receipt that is open at its till may claim again.
    pub(super) fn drop_claim(&mut self, id: Uuid, now: VenueTime) {
        if let Some(SeatClaim { till, declared, .. }) = self.claims.remove(id) {
            self.release(till, &declared, &ReceiptNeeds::default(), now);
        }
    }

    pub(super) fn expire_claims(&mut self, now: VenueTime) {
        let is_over = |claim: &SeatClaim| !claim.declared.is_paying && claim.until_ms <= now.timestamp_millis();
        let over: Vec<Uuid> = self.claims.iter().filter(|(_, claim)| is_over(claim)).map(|(id, _)| *id).collect();
        over.into_iter().for_each(|id| self.drop_claim(id, now));
    }
}
