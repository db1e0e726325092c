//! What a till last heard from its store, and what follows from it. Pure: `clock_ms` is a reading of the till's clock.

use serde::{Deserialize, Serialize};

use crate::documents::{Licence, SeatLease};
use crate::fingerprint::Computer;
use crate::grace::{self, GraceStage, LicenceFault};
use crate::heartbeat::{HeartbeatReply, LEASE_MS, VerifiedGrant};
use crate::reason::LicenceReason;
use crate::time::{DAY_MS, TrustedTime, start_ms};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct TillSeat {
    time: TrustedTime,
    /// This time goes by the till's clock and fiscal documents alone.
    local: TrustedTime,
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
    fn from(heard: VerifiedReply) -> HeartbeatReply {
        heard.reply
    }
}

impl TillSeat {
    /// Takes the answer to the latest heartbeat. A refused answer changes nothing.
    pub fn accept(&mut self, reply: HeartbeatReply, clock_ms: i64) -> Result<(), LicenceReason> {
        let heard = VerifiedReply::try_from(reply)?;
        heard.terms.may_replace(self.heard.as_ref().map(|before| &before.terms))?;
        self.time.confirm(heard.lease.issued_ms, clock_ms, DAY_MS);
        if self.local.tick(clock_ms) > self.time.now_ms() {
            self.local = self.time;
        }
        self.lead_ms = self.time.lead_ms(heard.lease.issued_ms);
        (self.heard, self.heard_ms) = (Some(heard), self.time.now_ms());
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
        let VerifiedReply { reply, terms, lease } = self.heard.as_ref()?;
        let is_copied = terms.licence.is_some() && !computer.matches(&lease.machine);
        let own = match reply.refusal {
            // The store is silent and a seat may be free by now, so a person decides.
            Some(LicenceReason::NoSeat) if now_ms - self.heard_ms >= LEASE_MS => {
                Some((LicenceReason::NoSeat, GraceStage::Supervisor))
            }
            Some(LicenceReason::Overdue) => Some((LicenceReason::Overdue, GraceStage::Supervisor)),
            Some(reason) => Some((reason, GraceStage::Refused)),
            None => is_copied.then_some((LicenceReason::NoSeat, GraceStage::Supervisor)),
        };
        // The date on the till's receipts counts against the licence's last day, but is no sign of a lost line.
        let expiry = terms.licence.as_ref().and_then(|licence| grace::fault(licence, None, now_ms, now_ms));
        let mut ladder = LicenceFault::worst(expiry.into_iter().chain(terms.fault(now_ms - self.lead_ms)));
        if let Some(LicenceFault { reason: LicenceReason::Expired, stage: stage @ GraceStage::Refused, .. }) =
            &mut ladder
            && terms.licence.as_ref().is_some_and(|licence| self.doubts_expiry(licence, clock_ms))
        {
            *stage = GraceStage::Supervisor;
        }
        LicenceFault::worst(own.map(|(reason, stage)| LicenceFault::new(reason, stage)).into_iter().chain(ladder))
    }

    /// One wrong date at the head office must not close every store. A clock that was set back has no say.
    fn doubts_expiry(&self, licence: &Licence, clock_ms: i64) -> bool {
        let local_ms = self.local.now_ms();
        let is_credible = clock_ms + DAY_MS > local_ms.max(start_ms(licence.issued));
        is_credible && self.time.now_ms() - local_ms > DAY_MS && !licence.has_expired(local_ms)
    }
}
