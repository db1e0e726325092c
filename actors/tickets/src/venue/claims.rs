//! What open receipts hold: seats that they may sell, and tickets that they may refund.

use chrono::TimeDelta;
use domain::ids::TillId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{Venue, till_label};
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
        self.check_claim(till, &declared, now)?;

        let id = declared.claim;
        let until_ms = (now + TimeDelta::minutes(self.setup.hold_minutes.into())).timestamp_millis();
        let replaced = self.claims.insert(id, SeatClaim { till, declared: declared.clone(), until_ms });
        let before = replaced.map(|claim| claim.declared).unwrap_or_default();
        self.release(till, &before, &declared, now);

        let this_claim = Some(SeatHolder::Claim(id));
        for seat in &declared.seats {
            let slot = self.slot(*seat);
            if slot.taker != this_claim || before.is_paying != declared.is_paying {
                self.put_slot(*seat, SeatSlot { taker: this_claim, ..slot }, &till_label(till), now);
            }
        }

        let is_ready = self.revoke(&declared, now);
        if is_ready.is_err() {
            for ticket in &declared.refunds {
                self.reinstate(*ticket, id);
            }
        }
        is_ready
    }

    fn check_claim(&self, till: TillId, declared: &ReceiptNeeds, now: VenueTime) -> Result<(), TicketError> {
        let id = declared.claim;
        let is_stale =
            self.claims.get(&id).is_some_and(|known| known.till != till || known.declared.epoch > declared.epoch);
        ensure(!is_stale && !self.ended.contains_key(&id), TicketError::ClaimLost)?;
        let ticket_count = declared.seats.len().max(declared.refunds.len());
        ensure(ticket_count <= TICKETS_MAX, TicketError::SeatCount(TICKETS_MAX as u32))?;

        for &seat in &declared.seats {
            if self.slot(seat).taker == Some(SeatHolder::Claim(id)) {
                continue;
            }
            self.require_reports()?;
            let (session, _) = seat;
            self.programme.on_sale(session, now)?;
            self.check_seat(seat, |SeatSlot { mark, taker }| match mark {
                Some(SeatMark::Reserved(booking)) => taker.is_none() && declared.bookings.contains(&booking),
                Some(_) => false,
                None => taker.is_none(),
            })?;
        }
        for ticket in &declared.refunds {
            self.check_refund(*ticket, till, id)?;
        }
        Ok(())
    }

    /// Frees what `before` holds and `after` does not.
    fn release(&mut self, till: TillId, before: &ReceiptNeeds, after: &ReceiptNeeds, now: VenueTime) {
        for seat in before.seats.difference(&after.seats) {
            let slot = self.slot(*seat);
            if slot.taker == Some(SeatHolder::Claim(before.claim)) {
                self.put_slot(*seat, SeatSlot { taker: None, ..slot }, &till_label(till), now);
            }
        }
        for ticket in before.refunds.difference(&after.refunds) {
            self.reinstate(*ticket, before.claim);
        }
    }

    /// Frees what it still holds. A receipt that is open at its till may claim again.
    pub(super) fn drop_claim(&mut self, id: Uuid, now: VenueTime) {
        if let Some(SeatClaim { till, declared, .. }) = self.claims.remove(id) {
            self.release(till, &declared, &ReceiptNeeds::default(), now);
        }
    }

    pub(super) fn expire_claims(&mut self, now: VenueTime) {
        let is_expired = |claim: &SeatClaim| !claim.declared.is_paying && claim.until_ms <= now.timestamp_millis();
        let expired: Vec<Uuid> = self.claims.iter().filter(|(_, claim)| is_expired(claim)).map(|(id, _)| *id).collect();
        for id in expired {
            self.drop_claim(id, now);
        }
    }
}
