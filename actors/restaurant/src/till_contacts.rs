//! Remembers which orders each till had when it last reported, because a till that is cut off may send their dishes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use domain::ids::TillId;
use uuid::Uuid;

use crate::floor::Floor;
use crate::order::Order;

/// A till reports several times a second. The margin keeps a busy moment from marking tickets as repeats.
const SILENCE_MAX: Duration = Duration::from_secs(8);

struct TillContact {
    /// It is `None` if the till has not reported since the server started.
    at: Option<Instant>,
    orders: Vec<Arc<Order>>,
}

impl TillContact {
    fn new(floor: &Floor, at: Option<Instant>) -> TillContact {
        TillContact { at, orders: floor.orders.values().cloned().collect() }
    }
}

pub(crate) struct TillContacts(BTreeMap<TillId, TillContact>);

impl TillContacts {
    /// Every till has worked alone while the server was down, so each is silent until it reports.
    pub(crate) fn at_start(tills: Vec<TillId>, floor: &Floor) -> TillContacts {
        TillContacts(tills.into_iter().map(|till| (till, TillContact::new(floor, None))).collect())
    }

    pub(crate) fn knows(&self, till: TillId) -> bool {
        self.0.contains_key(&till)
    }

    /// Notes that the till has nothing more to report, and may have all of `floor`.
    pub(crate) fn note(&mut self, till: TillId, floor: &Floor, at: Instant) {
        self.0.insert(till, TillContact::new(floor, Some(at)));
    }

    /// Returns the origins of the lines that a silent till can have sent alone. The `sender` of a request is not silent.
    pub(crate) fn lines_at_silent_tills(&self, sender: Option<TillId>, now: Instant) -> BTreeSet<Uuid> {
        let others = self.0.iter().filter(|(till, _)| Some(**till) != sender).map(|(_, contact)| contact);
        let silent = others.filter(|contact| contact.at.is_none_or(|at| now.duration_since(at) > SILENCE_MAX));
        let lines = silent.flat_map(|contact| &contact.orders).flat_map(|order| order.lines());
        lines.filter(|line| line.sent < line.count).map(|line| line.id.origin).collect()
    }
}
