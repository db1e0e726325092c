//! Shows a snapshot of the chain to one visitor at one moment: only their stores, and "unknown" where data is old.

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

impl ContactStatus {
    fn from_connected(is_connected: bool) -> ContactStatus {
        if is_connected { ContactStatus::Online } else { ContactStatus::Offline }
    }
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
    pub parked: i64,
}

impl TradeNow {
    /// The next snapshot then comes as soon as it may.
    pub fn view(&self, allowed: &StoreScope, now_ms: i64) -> ChainView<'_> {
        self.shown.notify_one();
        let stale_ms = (now_ms > self.valid_until_ms).then_some(self.at_ms);
        let stores = self.stores.iter().filter(|store| allowed.has(&store.code));
        ChainView {
            now_ms,
            stale_ms,
            stores: stores.map(|store| self.store_view(store, stale_ms)).collect(),
            parked: self.parked.iter().filter(|(store, _)| allowed.has(store)).map(|(_, count)| count).sum(),
        }
    }

    fn is_wound_up(&self, store: &StoreNow) -> bool {
        self.directory.is_closed(&store.code) && store.unsent() == 0 && store.tills.iter().all(|till| !till.shift_open)
    }

    fn store_view<'a>(&'a self, store: &'a StoreNow, stale_ms: Option<i64>) -> StoreView<'a> {
        let contact = if stale_ms.is_some() {
            ContactStatus::Unknown
        } else if self.is_wound_up(store) {
            ContactStatus::Closed
        } else {
            ContactStatus::from_connected(store.is_online())
        };
        let since_ms = match contact {
            ContactStatus::Unknown => stale_ms,
            ContactStatus::Closed => None,
            ContactStatus::Online | ContactStatus::Offline => store.link.as_ref().map(|link| link.since_ms),
        };

        let tills = self.till_numbers(store).into_iter().map(|number| self.till_view(store, contact, number)).collect();
        StoreView { now: store, name: self.directory.store_name(&store.code), contact, since_ms, tills }
    }

    /// Lists the tills that have sent documents or that the store reports, except for closed ones.
    fn till_numbers(&self, store: &StoreNow) -> Vec<i64> {
        // Tills of other systems have no link, so they are never offline.
        let own = store.tills.iter().map(|till| till.till).filter(|number| *number < i64::from(FIRST_FOREIGN_TILL.0));
        let links = store.presence().map(|report| report.tills.as_slice()).unwrap_or_default();
        let mut numbers: Vec<i64> = own.chain(links.iter().map(|link| i64::from(link.till))).collect();
        numbers.sort_unstable();
        numbers.dedup();

        if let Some(record) = self.directory.stores.get(store.code.as_str()) {
            let closed = self.directory.tills_of(&record.code).filter(|till| till.is_closed);
            let closed: Vec<i64> = closed.map(|till| i64::from(till.number.0)).collect();
            numbers.retain(|number| !record.is_closed && !closed.contains(number));
        }
        numbers
    }

    /// Only a current report of a store that is online says whether its tills are.
    fn till_view<'a>(&self, store: &'a StoreNow, store_contact: ContactStatus, number: i64) -> TillOverview<'a> {
        let state = store.tills.iter().find(|till| till.till == number);
        match store.presence() {
            Some(report) if store_contact == ContactStatus::Online && report.is_valid(self.at_ms) => {
                let link = report.tills.iter().find(|link| i64::from(link.till) == number);
                let contact = ContactStatus::from_connected(link.is_some_and(|link| link.connected));
                TillOverview { number, state, contact, since_ms: link.map(|link| link.since_ms) }
            }
            outdated => {
                let since_ms = outdated.map(|report| report.at_ms);
                TillOverview { number, state, contact: ContactStatus::Unknown, since_ms }
            }
        }
    }
}
