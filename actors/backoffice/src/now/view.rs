//! What a snapshot of the chain tells one visitor at one moment: only their stores, and "unknown" where data is old.

use std::collections::BTreeMap;

use messages::v1::exchange::FIRST_FOREIGN_TILL;
use web::rights::StoreScope;

use super::{StoreNow, TradeNow};
use crate::tills::TillState;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContactStatus {
    Online,
    Offline,
    Unknown,
    /// The store was closed today, and has delivered everything.
    Closed,
}

#[derive(Debug)]
pub struct TillOverview<'a> {
    pub number: i64,
    /// `None` before its first document.
    pub state: Option<&'a TillState>,
    pub contact: ContactStatus,
    /// When `contact` began, if that is known.
    pub since_ms: Option<i64>,
}

#[derive(Debug)]
pub struct StoreView<'a> {
    pub now: &'a StoreNow,
    pub name: &'a str,
    pub contact: ContactStatus,
    /// When `contact` began, if that is known.
    pub since_ms: Option<i64>,
    pub tills: Vec<TillOverview<'a>>,
}

impl StoreView<'_> {
    pub fn tills_online(&self) -> usize {
        self.tills.iter().filter(|till| till.contact == ContactStatus::Online).count()
    }

    /// Neither the store nor any of its tills can be selling unseen.
    pub fn is_complete(&self) -> bool {
        matches!(self.contact, ContactStatus::Online | ContactStatus::Closed) && self.tills_online() == self.tills.len()
    }
}

#[derive(Debug)]
pub struct ChainView<'a> {
    pub now_ms: i64,
    /// The time of the snapshot, if it is out of date.
    pub stale_ms: Option<i64>,
    pub stores: Vec<StoreView<'a>>,
    pub incidents: i64,
    pub parked: i64,
}

impl TradeNow {
    pub fn view(&self, allowed: &StoreScope, now_ms: i64) -> ChainView<'_> {
        let stale_ms = (now_ms > self.valid_until_ms).then_some(self.at_ms);
        let stores = self.stores.iter().filter(|store| allowed.has(&store.code));
        let sum = |counts: &BTreeMap<String, i64>| {
            counts.iter().filter(|(store, _)| allowed.has(store)).map(|(_, count)| count).sum()
        };
        ChainView {
            now_ms,
            stale_ms,
            stores: stores.map(|store| self.store_view(store, stale_ms.is_some())).collect(),
            incidents: sum(&self.incidents),
            parked: sum(&self.parked),
        }
    }

    fn is_wound_up(&self, store: &StoreNow) -> bool {
        self.directory.is_closed(&store.code) && store.unsent() == 0 && store.tills.iter().all(|till| !till.shift_open)
    }

    fn store_view<'a>(&'a self, now: &'a StoreNow, is_stale: bool) -> StoreView<'a> {
        let known = |is_online| if is_online { ContactStatus::Online } else { ContactStatus::Offline };
        let (contact, since_ms) = match is_stale {
            true => (ContactStatus::Unknown, Some(self.at_ms)),
            false if self.is_wound_up(now) => (ContactStatus::Closed, None),
            false => (known(now.is_online()), now.link.as_ref().map(|link| link.since_ms)),
        };
        let report = now.presence();
        let is_reported = contact == ContactStatus::Online && report.is_some_and(|report| report.is_valid(self.at_ms));
        let links = report.map_or(&[][..], |report| &report.tills);
        // Tills of other systems have no link, so they are never offline.
        let own = now.tills.iter().filter(|till| till.till < i64::from(FIRST_FOREIGN_TILL.0));
        let numbers = own.map(|till| till.till).chain(links.iter().map(|link| i64::from(link.till)));
        let mut numbers: Vec<i64> = numbers.collect();
        numbers.sort_unstable();
        numbers.dedup();
        if let Some(store) = self.directory.stores.get(now.code.as_str()) {
            let closed = self.directory.tills_of(&store.code).filter(|till| till.is_closed);
            let closed: Vec<i64> = closed.map(|till| i64::from(till.number.0)).collect();
            numbers.retain(|number| !store.is_closed && !closed.contains(number));
        }
        let till = |number: i64| {
            let link = links.iter().find(|link| i64::from(link.till) == number);
            let (contact, since_ms) = match is_reported {
                true => (known(link.is_some_and(|link| link.connected)), link.map(|link| link.since_ms)),
                false => (ContactStatus::Unknown, report.map(|report| report.at_ms)),
            };
            TillOverview { number, state: now.tills.iter().find(|till| till.till == number), contact, since_ms }
        };
        let tills = numbers.into_iter().map(till).collect();
        StoreView { now, name: self.directory.store_name(&now.code), contact, since_ms, tills }
    }
}
