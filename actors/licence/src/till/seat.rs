//! What a till last heard from its store, and what follows from it. Pure: `clock_ms` is a reading of the till's clock.

use serde::{Deserialize, Serialize};

use crate::documents::Lease;
use crate::fingerprint::Computer;
use crate::grace::{Stage, Trouble};
use crate::heartbeat::{LEASE_MS, Reply, Terms};
use crate::reason::Reason;
use crate::time::{DAY_MS, TrustedTime};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Seat {
    time: TrustedTime,
    heard: Option<Heard>,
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
        self.heard = Some(heard);
        Ok(())
    }

    /// Takes the time of a fiscal document as proof that it has passed.
    pub fn witness(&mut self, at_ms: i64, clock_ms: i64) {
        self.time.tick(clock_ms);
        self.time.witness(at_ms);
    }

    /// A lease that has run out is no trouble: a till that cannot reach its store has the store's offline grace.
    pub fn trouble(&mut self, computer: &Computer, clock_ms: i64) -> Option<Trouble> {
        let now_ms = self.time.tick(clock_ms);
        let Heard { reply, terms, lease } = self.heard.as_ref()?;
        let is_copied = terms.licence.is_some() && !computer.matches(&lease.machine);
        let own = match reply.refusal {
            // The store is silent and a seat may be free by now, so a person decides.
            Some(Reason::NoSeat) if now_ms - lease.issued_ms >= LEASE_MS => Some((Reason::NoSeat, Stage::Supervisor)),
            Some(reason) => Some((reason, Stage::Refused)),
            None => is_copied.then_some((Reason::NoSeat, Stage::Supervisor)),
        };
        Trouble::worst(own.map(|(reason, stage)| Trouble::new(reason, stage)).into_iter().chain(terms.trouble(now_ms)))
    }
}
