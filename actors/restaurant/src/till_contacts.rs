//! Remembers which orders each till had when it last reported, because a till that is cut off may send their dishes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use domain::ids::TillId;
use uuid::Uuid;

use crate::floor::Floor;
use crate::order::Order;

/// A till reports several times a second. The margin keeps a busy moment from marking tickets as repeats.
pub const SILENCE_MAX: Duration = Duration::from_secs(8);

struct TillContact {
    at: Instant,
    orders: Vec<Arc<Order>>,
}

#[derive(Default)]
pub(crate) struct TillContacts(BTreeMap<TillId, TillContact>);

impl TillContacts {
    pub(crate) fn knows(&self, till: TillId) -> bool {
        self.0.contains_key(&till)
    }

    /// Notes that the till has nothing more to report, and may have all of `floor`.
    pub(crate) fn note(&mut self, till: TillId, floor: &Floor, at: Instant) {
        let orders = floor.orders.values().cloned().collect();
        self.0.insert(till, TillContact { at, orders });
    }

    /// Returns the origins of the lines that a silent till can have sent alone. The `sender` of a request is not silent.
    pub(crate) fn lines_at_silent_tills(&self, sender: Option<TillId>, now: Instant) -> BTreeSet<Uuid> {
        let others = self.0.iter().filter(|(till, _)| Some(**till) != sender).map(|(_, contact)| contact);
        let silent = others.filter(|contact| now.duration_since(contact.at) > SILENCE_MAX);
        let lines = silent.flat_map(|contact| &contact.orders).flat_map(|order| order.lines());
        lines.filter(|line| line.sent < line.count).map(|line| line.id.origin).collect()
    }
}
