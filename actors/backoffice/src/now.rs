//! The live overview: today's sales, stores and their links, and what needs attention. One actor polls for all pages.
//!
//! It has no persistent state: a restart reads everything again. It refreshes after each commit of the link and every
//! few seconds. Watchers get the latest view and may skip intermediate ones. A large chain is refreshed less often while
//! no page shows it, because each process of the head office reads all its tills for itself.

pub mod view;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use actix::Message;
use chrono::NaiveDate;
use db::database::Database;
use link::downlinks::{PeerStatus, Status, refresh_peers};
use link::inbox::{self, PeerProgress, parked};
use link::notifier::Notifier;
use link::presence::Presence;
use messages::v1::business::Directory;
use messages::v1::catalogue::DAY_CORRECTIONS;
use program::directory::DirectoryCache;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde::Serialize;
use tokio::sync::{Notify, watch};

use crate::net_sales::NetSales;
use crate::tills::{self, TillState};
use crate::today::TodayByStore;

/// Refresh interval when nothing is committed, so that a store going offline is noticed.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Minimum pause between refreshes: a replay commits hundreds of times a second.
const PAUSE_MIN: Duration = Duration::from_millis(500);
/// Limits refreshing to a twentieth of the time, so a chain of thousands of stores is shown a few seconds late.
const PAUSE_FACTOR: u32 = 20;
/// A snapshot that no page has shown is kept so much longer for each store.
const UNSEEN_PAUSE_PER_STORE: Duration = Duration::from_millis(25);
const UNSEEN_PAUSE_MAX: Duration = Duration::from_secs(30);
/// All totals are reloaded once in this many refreshes, because a rebuild changes them without any till activity.
const FULL_RELOAD_EVERY: u64 = 100;
/// So many refreshes reload them after a correction of days, which moves its receipts step by step.
const RELOADS_AFTER_CORRECTION: u64 = 10;
/// A snapshot is out of date when the next one is this late.
const GRACE: Duration = Duration::from_secs(15);

/// A store as the head office sees it now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoreNow {
    pub code: String,
    /// `None` if it has not connected since the head office started.
    pub link: Option<PeerStatus>,
    /// How many of its documents are here, and when the last one arrived.
    pub received: Option<PeerProgress>,
    pub tills: Vec<TillState>,
    /// The store's current business day.
    pub day: NaiveDate,
    /// The key is the store's local hour.
    pub by_hour: BTreeMap<i64, NetSales>,
}

impl StoreNow {
    fn is_online(&self) -> bool {
        self.link.as_ref().is_some_and(|link| link.connected)
    }

    /// How many of its documents are known not to have arrived. An offline store may hold more.
    pub fn unsent(&self) -> u64 {
        self.link.as_ref().map_or(0, |link| link.lag)
    }

    pub fn sold(&self) -> NetSales {
        self.by_hour.values().copied().sum()
    }

    fn presence(&self) -> Option<&Presence> {
        self.link.as_ref()?.presence.as_ref()
    }

    /// A store that moved to another gateway is reported by both.
    fn keep_newest_link(&mut self, link: PeerStatus) {
        let rank = |link: &PeerStatus| (link.connected, link.since_ms);
        if self.link.as_ref().is_none_or(|known| rank(known) < rank(&link)) {
            self.link = Some(link);
        }
    }
}

/// A snapshot of the whole chain.
#[derive(Clone, Debug, Default)]
pub struct TradeNow {
    /// The snapshot was taken at this moment.
    pub at_ms: i64,
    /// After this moment it says nothing about who is online.
    pub valid_until_ms: i64,
    /// They are in the order of their codes.
    pub stores: Vec<StoreNow>,
    /// The records as they were then.
    pub directory: Arc<Directory>,
    /// It counts the parked documents of each store.
    parked: BTreeMap<String, i64>,
    /// It is notified when a page shows this snapshot.
    shown: Arc<Notify>,
}

impl TradeNow {
    fn unseen_pause(&self) -> Duration {
        UNSEEN_PAUSE_MAX.min(UNSEEN_PAUSE_PER_STORE * self.stores.len() as u32)
    }
}

/// Returns the links held by other processes of the head office.
pub type RemoteLinkSource = Arc<dyn Fn() -> Vec<PeerStatus> + Send + Sync>;

#[derive(Clone)]
pub struct TradePorts {
    pub database: Database,
    pub clock: Clock,
    pub directory: DirectoryCache,
    pub links: ActorRef<Status>,
    /// Links of other processes of this head office.
    pub elsewhere: RemoteLinkSource,
    pub committed: Notifier,
    pub view: watch::Sender<Arc<TradeNow>>,
}

pub struct TradeWatch {
    ports: TradePorts,
    today: TodayByStore,
    /// The links of this process.
    links: Vec<PeerStatus>,
    refreshes: u64,
    corrections_version: u64,
    reloads_until: u64,
    last_error: Option<String>,
}

#[derive(Clone, Debug, Serialize)]
pub struct TradeWatchState {
    pub looks: u64,
    pub viewers: usize,
    pub stores: usize,
    pub online: usize,
    pub unsent: u64,
    pub last_error: Option<String>,
}

/// Refresh. Sender: its own timer and bell. Answer: none. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "()")]
struct Look;

impl TradeWatch {
    pub fn new(ports: TradePorts) -> TradeWatch {
        TradeWatch {
            ports,
            today: TodayByStore::default(),
            links: Vec::new(),
            refreshes: 0,
            corrections_version: 0,
            reloads_until: 0,
            last_error: None,
        }
    }
}

impl Actor for TradeWatch {
    type State = TradeWatchState;

    async fn started(&mut self, scope: &Scope<TradeWatch>) -> Result<(), StartError> {
        let me = scope.me::<Look>();
        let mut listener = self.ports.committed.listen();
        let view = self.ports.view.clone();
        scope.spawn(async move {
            loop {
                let began = Instant::now();
                me.ask(Look).await.ok();
                tokio::time::sleep((began.elapsed() * PAUSE_FACTOR).max(PAUSE_MIN)).await;
                tokio::time::timeout(POLL_INTERVAL, listener.notified()).await.ok();
                let now = view.borrow().clone();
                tokio::time::timeout(now.unseen_pause(), now.shown.notified()).await.ok();
            }
        });
        Ok(())
    }

    async fn stopping(&mut self) {
        self.ports.view.send_modify(|now| Arc::make_mut(now).valid_until_ms = 0);
    }

    fn observe(&self) -> TradeWatchState {
        let now = self.ports.view.borrow().clone();
        TradeWatchState {
            looks: self.refreshes,
            viewers: self.ports.view.receiver_count(),
            stores: now.stores.len(),
            online: now.stores.iter().filter(|store| store.is_online()).count(),
            unsent: now.stores.iter().map(StoreNow::unsent).sum(),
            last_error: self.last_error.clone(),
        }
    }
}

impl Handle<Look> for TradeWatch {
    async fn handle(&mut self, _: Look, _: &Scope<TradeWatch>) {
        let began = Instant::now();
        self.refreshes += 1;
        if let Ok(version) = link::datasets::version(&self.ports.database.reader, DAY_CORRECTIONS).await
            && version != self.corrections_version
        {
            self.corrections_version = version;
            self.reloads_until = self.refreshes + RELOADS_AFTER_CORRECTION;
        }
        if self.refreshes < self.reloads_until || self.refreshes.is_multiple_of(FULL_RELOAD_EVERY) {
            self.today = TodayByStore::default();
        }
        if !refresh_peers(&self.ports.links, &mut self.links).await {
            self.last_error = Some("the link actor does not answer".to_owned());
            return;
        }

        let links = self.links.iter().cloned().chain((self.ports.elsewhere)()).collect();
        match read_snapshot(&self.ports, &mut self.today, links).await {
            Ok(now) => {
                self.last_error = None;
                let valid_for = began.elapsed() * PAUSE_FACTOR + now.unseen_pause() + GRACE;
                let valid_until_ms = (self.ports.clock.now() + valid_for).timestamp_millis();
                self.ports.view.send_replace(Arc::new(TradeNow { valid_until_ms, ..now }));
            }
            Err(error) => {
                tracing::warn!(error = %error, "the sales overview could not be refreshed");
                self.last_error = Some(error.to_string());
            }
        }
    }
}

async fn read_snapshot(
    ports: &TradePorts,
    today: &mut TodayByStore,
    links: Vec<PeerStatus>,
) -> Result<TradeNow, DbErr> {
    let TradePorts { database: Database { reader, .. }, clock, .. } = ports;
    let directory = ports.directory.current();
    let now = clock.now();
    let mut stores: BTreeMap<String, StoreNow> =
        directory.store_codes().map(|code| (code.to_owned(), StoreNow::default())).collect();

    let tills = tills::states(reader).await?;
    today.refresh(reader, clock, &tills).await?;
    for state in tills {
        stores.entry(state.store.clone()).or_default().tills.push(state);
    }
    for link in links {
        stores.entry(link.name.clone()).or_default().keep_newest_link(link);
    }
    for (code, store) in &mut stores {
        store.day = clock.of_store(code).today();
    }
    for cursor in inbox::progress(reader).await? {
        if let Some(store) = stores.get_mut(&cursor.peer) {
            store.received = Some(cursor);
        }
    }
    for (code, running) in today.stores() {
        let store = stores.entry(code.to_owned()).or_default();
        store.day = running.day;
        store.by_hour = running.by_hour.clone();
    }

    // On its last day a closed store still belongs to the figures of the day.
    stores.retain(|code, store| !directory.is_closed(code) || store.sold().receipts > 0);
    Ok(TradeNow {
        directory,
        at_ms: now.timestamp_millis(),
        valid_until_ms: 0,
        stores: stores.into_iter().map(|(code, store)| StoreNow { code, ..store }).collect(),
        parked: parked::count_by_store(reader).await?,
        shown: Arc::default(),
    })
}
