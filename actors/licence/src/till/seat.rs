//! What a till last heard from its store, and what follows from it. Pure: `clock_ms` is a reading of the till's clock.

use serde::{Deserialize, Serialize};

use crate::documents::{Lease, Licence};
use crate::fingerprint::Computer;
use crate::grace::{self, Stage, Trouble};
use crate::heartbeat::{LEASE_MS, Reply, Terms};
use crate::reason::Reason;
use crate::time::{DAY_MS, TrustedTime, start_ms};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Seat {
    time: TrustedTime,
    /// By the till's clock and fiscal documents alone.
    local: TrustedTime,
    /// How far a wrong date on the till has put `time` ahead of the store's.
    lead_ms: i64,
    heard: Option<Heard>,
    /// By `time`.
    heard_ms: i64,
}

/// A [`Reply`] whose signatures are good.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "Reply", into = "Reply")]
struct Heard {
    reply: Reply,
    terms: Terms,
    lease: Lease,
}

impl TryFrom<Reply> for Heard {
    type Error = Reason;
    fn try_from(reply: Reply) -> Result<Heard, Reason> {
        let terms = Terms::try_from(reply.grant.clone())?;
        let lease = reply.lease.verify(&[terms.allotment.store_key])?;
        Ok(Heard { reply, terms, lease })
    }
}

impl From<Heard> for Reply {
    fn from(heard: Heard) -> Reply {
        heard.reply
    }
}

impl Seat {
    /// Takes the answer to the latest heartbeat. A refused answer changes nothing.
    pub fn accept(&mut self, reply: Reply, clock_ms: i64) -> Result<(), Reason> {
        let heard = Heard::try_from(reply)?;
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
    pub fn trouble(&mut self, computer: &Computer, clock_ms: i64) -> Option<Trouble> {
        let now_ms = self.time.tick(clock_ms);
        self.local.tick(clock_ms);
        let Heard { reply, terms, lease } = self.heard.as_ref()?;
        let is_copied = terms.licence.is_some() && !computer.matches(&lease.machine);
        let own = match reply.refusal {
            // The store is silent and a seat may be free by now, so a person decides.
            Some(Reason::NoSeat) if now_ms - self.heard_ms >= LEASE_MS => Some((Reason::NoSeat, Stage::Supervisor)),
            Some(Reason::Overdue) => Some((Reason::Overdue, Stage::Supervisor)),
            Some(reason) => Some((reason, Stage::Refused)),
            None => is_copied.then_some((Reason::NoSeat, Stage::Supervisor)),
        };
        // The date on the till's receipts counts against the licence's last day, but is no sign of a lost line.
        let expiry = terms.licence.as_ref().and_then(|licence| grace::trouble(licence, None, now_ms, now_ms));
        let mut ladder = Trouble::worst(expiry.into_iter().chain(terms.trouble(now_ms - self.lead_ms)));
        if let Some(Trouble { reason: Reason::Expired, stage: stage @ Stage::Refused, .. }) = &mut ladder
            && terms.licence.as_ref().is_some_and(|licence| self.doubts_expiry(licence, clock_ms))
        {
            *stage = Stage::Supervisor;
        }
        Trouble::worst(own.map(|(reason, stage)| Trouble::new(reason, stage)).into_iter().chain(ladder))
    }

    /// One wrong date at the head office must not close every store. A clock that was set back has no say.
    fn doubts_expiry(&self, licence: &Licence, clock_ms: i64) -> bool {
        let local_ms = self.local.now_ms();
        let is_credible = clock_ms + DAY_MS > local_ms.max(start_ms(licence.issued));
        is_credible && self.time.now_ms() - local_ms > DAY_MS && !licence.has_expired(local_ms)
    }
}
