//! What every till and gate keeps a copy of: the set-up, the coming sessions, the halls' names and the tills' keys.

use std::collections::BTreeMap;
use std::sync::Arc;

use chrono::NaiveDateTime;
use serde::{Deserialize, Serialize};

use crate::VenueTime;
use crate::code::TicketPublicKey;
pub use crate::ids::SessionId;
use crate::plan::HallId;
use crate::setup::VenueSetup;
use crate::ticket_error::{TicketError, ensure};

/// Times are the venue's local ones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session {
    pub show: String,
    pub hall: HallId,
    pub starts: NaiveDateTime,
    pub ends: NaiveDateTime,
    pub scale: String,
    /// Seasons choose their sessions by this name.
    pub series: String,
    pub is_cancelled: bool,
}

impl Session {
    /// Latecomers and museum visitors buy after the start.
    pub fn is_on_sale(&self, now: VenueTime) -> bool {
        !self.is_cancelled && now.naive_local() < self.ends
    }

    /// Returns whether this session needs the hall at any moment between the two times.
    pub(crate) fn occupies(&self, hall: HallId, from: NaiveDateTime, until: NaiveDateTime) -> bool {
        !self.is_cancelled && self.hall == hall && self.starts < until && from < self.ends
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HallHead {
    pub name: String,
    /// This is the version of the hall's plan.
    pub version: u64,
    pub zones: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Programme {
    pub version: u64,
    pub setup: Arc<VenueSetup>,
    pub sessions: BTreeMap<SessionId, Session>,
    pub halls: BTreeMap<HallId, HallHead>,
    pub keys: Vec<TicketPublicKey>,
}

impl Programme {
    pub fn on_sale(&self, id: SessionId, now: VenueTime) -> Result<&Session, TicketError> {
        let session = self.sessions.get(&id).ok_or(TicketError::NoSession)?;
        ensure(session.is_on_sale(now), TicketError::NotOnSale)?;
        Ok(session)
    }

    /// The sessions that are on sale, the earliest first.
    pub fn sessions_on_sale(&self, now: VenueTime) -> Vec<(SessionId, &Session)> {
        let mut coming: Vec<_> = self
            .sessions
            .iter()
            .filter(|(_, session)| session.is_on_sale(now))
            .map(|(id, session)| (*id, session))
            .collect();
        coming.sort_by_key(|(_, session)| (session.starts, session.hall));
        coming
    }

    pub fn hall_name(&self, hall: HallId) -> &str {
        self.halls.get(&hall).map_or("", |hall| &hall.name)
    }

    pub fn hall_named(&self, name: &str) -> Option<HallId> {
        self.halls.iter().find(|(_, hall)| hall.name == name).map(|(id, _)| *id)
    }

    pub(crate) fn zone_name(&self, hall: HallId, zone: u8) -> &str {
        self.halls.get(&hall).and_then(|hall| hall.zones.get(usize::from(zone))).map_or("", |name| name)
    }
}
