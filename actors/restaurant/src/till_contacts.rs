//! Remembers which orders each till had when it last reported, because a till that is cut off may send their dishes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use domain::ids::TillId;
use uuid::Uuid;

use crate::floor::Floor;
use crate::order::{Order, OrderLine};

/// A till reports several times a second. The margin keeps a busy moment from marking tickets as repeats.
const SILENCE_MAX: Duration = Duration::from_secs(8);

pub struct TillContact {
    /// It is `None` if the till has not reported since the server started.
    at: Option<Instant>,
    orders: Vec<Arc<Order>>,
    /// The origins of their unsent lines are collected only once the till is silent.
    unsent: OnceLock<BTreeSet<Uuid>>,
}

impl TillContact {
    fn new(floor: &Floor, at: Option<Instant>) -> TillContact {
        TillContact { at, orders: floor.orders.values().cloned().collect(), unsent: OnceLock::new() }
    }

    fn is_silent(&self, now: Instant) -> bool {
        self.at.is_none_or(|at| now.duration_since(at) > SILENCE_MAX)
    }

    /// Returns whether the till can send alone what the kitchen still lacks of this line.
    pub(crate) fn can_send(&self, line: &OrderLine) -> bool {
        let unsent = self.unsent.get_or_init(|| {
            let lines = self.orders.iter().flat_map(|order| order.lines());
            lines.filter(|line| line.unsent() > 0).map(|line| line.id.origin).collect()
        });
        line.unsent() > 0 && unsent.contains(&line.id.origin)
    }
}

pub(crate) struct TillContacts(BTreeMap<TillId, TillContact>);

impl TillContacts {
    /// Every till has worked alone while the server was down, so each is silent until it reports. An earlier release
    /// has `stored` no list, and knows only the tills that have opened an order.
    pub(crate) fn at_start(stored: Option<BTreeSet<TillId>>, floor: &Floor) -> TillContacts {
        let with_orders = || floor.counts.numbers.keys().filter(|till| **till != 0).map(|till| TillId(*till)).collect();
        let mut contacts = TillContacts(BTreeMap::new());
        contacts.set_tills(&stored.unwrap_or_else(with_orders), floor);
        contacts
    }

    /// Notes that the till has nothing more to report, and may have all of `floor`.
    pub(crate) fn note(&mut self, till: TillId, floor: &Floor, at: Instant) {
        self.0.insert(till, TillContact::new(floor, Some(at)));
    }

    /// The `sender` of a request is not silent.
    pub(crate) fn silent(&self, sender: Option<TillId>, now: Instant) -> Vec<&TillContact> {
        let others = self.0.iter().filter(|(till, _)| Some(**till) != sender).map(|(_, contact)| contact);
        others.filter(|contact| contact.is_silent(now)).collect()
    }

    /// Returns the list of tills to store, if it has changed. A silent till is left out once it can send nothing twice,
    /// so one that is gone for good casts no doubt after later restarts.
    pub(crate) fn changed_tills(
        &self,
        sender: Option<TillId>,
        floor: &Floor,
        now: Instant,
    ) -> Option<BTreeSet<TillId>> {
        let can_send_any = |contact: &TillContact| {
            floor.orders.values().flat_map(|order| order.lines()).any(|line| contact.can_send(line))
        };
        let kept = self.0.iter().filter(|(_, contact)| !contact.is_silent(now) || can_send_any(contact));
        let tills = BTreeSet::from_iter(kept.map(|(till, _)| *till).chain(sender));
        (!tills.iter().eq(self.0.keys())).then_some(tills)
    }

    /// A till that is new to the list is taken to have all of `floor`.
    pub(crate) fn set_tills(&mut self, tills: &BTreeSet<TillId>, floor: &Floor) {
        self.0.retain(|till, _| tills.contains(till));
        for till in tills {
            self.0.entry(*till).or_insert_with(|| TillContact::new(floor, None));
        }
    }
}
