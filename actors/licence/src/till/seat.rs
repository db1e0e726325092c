//! What a till last heard from its store, and what follows from it. Pure: `clock_ms` is a reading of the till's clock.

use runtime::clock::DAY_MS;
use serde::{Deserialize, Serialize};

use crate::documents::{Licence, SeatLease};
use crate::fingerprint::Computer;
use crate::grace::{self, GraceStage, LicenceFault};
use crate::heartbeat::{HeartbeatReply, LEASE_MS, VerifiedGrant};
use crate::reason::LicenceReason;
use crate::time::{LicenceTime, start_ms};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct TillSeat {
    time: LicenceTime,
    /// This time goes by the till's clock and fiscal documents alone.
    local: LicenceTime,
    /// How far a wrong date on the till has put `time` ahead of the store's.
    lead_ms: i64,
    heard: Option<VerifiedReply>,
    /// It is measured by `time`.
    heard_ms: i64,
}

/// A [`HeartbeatReply`] whose signatures are good.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "HeartbeatReply", into = "HeartbeatReply")]
struct VerifiedReply {
    reply: HeartbeatReply,
    terms: VerifiedGrant,
    lease: SeatLease,
}

impl TryFrom<HeartbeatReply> for VerifiedReply {
    type Error = LicenceReason;
    fn try_from(reply: HeartbeatReply) -> Result<VerifiedReply, LicenceReason> {
        let terms = VerifiedGrant::try_from(reply.grant.clone())?;
        let lease = reply.lease.verify(&[terms.allotment.store_key])?;
        Ok(VerifiedReply { reply, terms, lease })
    }
}

impl From<VerifiedReply> for HeartbeatReply {
    fn from(verified: VerifiedReply) -> HeartbeatReply {
        verified.reply
    }
}

impl TillSeat {
    /// Takes the answer to the latest heartbeat. A refused answer changes nothing.
    pub fn accept(&mut self, reply: HeartbeatReply, clock_ms: i64) -> Result<(), LicenceReason> {
        let verified = VerifiedReply::try_from(reply)?;
        verified.terms.may_replace(self.heard.as_ref().map(|before| &before.terms))?;

        self.time.confirm(verified.lease.issued_ms, clock_ms, DAY_MS);
        if self.local.tick(clock_ms) > self.time.now_ms() {
            self.local = self.time;
        }
        self.lead_ms = self.time.lead_ms(verified.lease.issued_ms);
        self.heard = Some(verified);
        self.heard_ms = self.time.now_ms();
        Ok(())
    }

    /// Takes the time of a fiscal document as proof that it has passed.
    pub fn witness(&mut self, at_ms: i64, clock_ms: i64) {
        for time in [&mut self.time, &mut self.local] {
            time.tick(clock_ms);
            time.witness(at_ms);
        }
    }

    /// A lease that has run out is no trouble: a till that cannot reach its store has the store's offline grace.
    pub fn fault(&mut self, computer: &Computer, clock_ms: i64) -> Option<LicenceFault> {
        let now_ms = self.time.tick(clock_ms);
        self.local.tick(clock_ms);
        let last_reply = self.heard.as_ref()?;
        let seat_fault = self.seat_fault(last_reply, computer, now_ms);
        let licence_fault = self.licence_fault(&last_reply.terms, now_ms, clock_ms);
        LicenceFault::worst([seat_fault, licence_fault].into_iter().flatten())
    }

    /// Returns the fault that concerns this till alone.
    fn seat_fault(&self, last_reply: &VerifiedReply, computer: &Computer, now_ms: i64) -> Option<LicenceFault> {
        let VerifiedReply { reply, terms, lease } = last_reply;
        let Some(reason) = reply.refusal else {
            let is_copied = terms.licence.is_some() && !computer.matches(&lease.machine);
            return is_copied.then_some(LicenceFault::new(LicenceReason::NoSeat, GraceStage::Supervisor));
        };
        let stage = match reason {
            // The store is silent and a seat may be free by now, so a person decides.
            LicenceReason::NoSeat if now_ms - self.heard_ms >= LEASE_MS => GraceStage::Supervisor,
            LicenceReason::Overdue => GraceStage::Supervisor,
            _ => GraceStage::Refused,
        };
        Some(LicenceFault::new(reason, stage))
    }

    fn licence_fault(&self, terms: &VerifiedGrant, now_ms: i64, clock_ms: i64) -> Option<LicenceFault> {
        // The date on the till's receipts counts against the licence's last day, but is no sign of a lost line.
        let expiry = terms.licence.as_ref().and_then(|licence| grace::fault(licence, None, now_ms, now_ms));
        let store_fault = terms.fault(now_ms - self.lead_ms);
        let mut fault = LicenceFault::worst([expiry, store_fault].into_iter().flatten())?;

        let is_refused_as_expired = fault.reason == LicenceReason::Expired && fault.stage == GraceStage::Refused;
        if is_refused_as_expired && terms.licence.as_ref().is_some_and(|licence| self.doubts_expiry(licence, clock_ms))
        {
            fault.stage = GraceStage::Supervisor;
        }
        Some(fault)
    }

    /// One wrong date at the head office must not close every store. A clock that was set back has no say.
    fn doubts_expiry(&self, licence: &Licence, clock_ms: i64) -> bool {
        let local_ms = self.local.now_ms();
        let is_credible = clock_ms + DAY_MS > local_ms.max(start_ms(licence.issued));
        is_credible && self.time.now_ms() - local_ms > DAY_MS && !licence.has_expired(local_ms)
    }
}
