//! The live overview: today's sales, stores and their links, and what needs attention. One actor polls for all pages.
//!
//! It has no persistent state: a restart reads everything again. It refreshes after each commit of the link and every
//! few seconds. Watchers get the latest view and may skip intermediate ones.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use actix::Message;
use chrono::{FixedOffset, NaiveDate};
use link::admit::TokenTable;
use link::bell::Bell;
use link::downlinks::{PeerStatus, Status};
use link::gate::nodes::NodeTable;
use link::inbox::parked;
use migrations::database::Database;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde::Serialize;
use tokio::sync::watch;

use crate::days::Sold;
use crate::incidents;
use crate::tills::{self, TillState};
use crate::today::Today;

/// Refresh interval when nothing is committed, so that a store going offline is noticed.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Minimum pause between refreshes: a replay commits hundreds of times a second.
const GATHER: Duration = Duration::from_millis(500);
/// Limits refreshing to a twentieth of the time, so a chain of thousands of stores is shown a few seconds late.
const PAUSE_TIMES: u32 = 20;
/// All totals are reloaded once in this many refreshes, because a rebuild changes them without any till activity.
const ALL_AGAIN: u64 = 100;
/// If the link actor takes longer to answer, its last status is shown.
const ASK_WITHIN: Duration = Duration::from_secs(1);

/// A store as the head office sees it now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoreNow {
    pub code: String,
    pub link: Option<PeerStatus>,
    pub tills: Vec<TillState>,
    /// The store's current business day.
    pub day: NaiveDate,
    pub sold: Sold,
}

impl StoreNow {
    pub fn is_online(&self) -> bool {
        self.link.as_ref().is_some_and(|link| link.connected)
    }

    /// How many of its documents have not arrived yet, as far as is known.
    pub fn unsent(&self) -> u64 {
        self.link.as_ref().map_or(0, |link| link.lag + link.pending)
    }
}

/// A snapshot of the whole chain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TradeNow {
    /// The earliest and latest current business day among the stores.
    pub days: (NaiveDate, NaiveDate),
    pub offset_s: i32,
    /// Keyed by each store's local hour.
    pub by_hour: BTreeMap<i64, Sold>,
    pub stores: Vec<StoreNow>,
    pub incidents: u64,
    pub parked: u64,
}

impl TradeNow {
    pub fn sold(&self) -> Sold {
        self.by_hour.values().copied().sum()
    }

    pub fn online(&self) -> usize {
        self.stores.iter().filter(|store| store.is_online()).count()
    }

    pub fn unsent(&self) -> u64 {
        self.stores.iter().map(StoreNow::unsent).sum()
    }

    pub fn offset(&self) -> FixedOffset {
        FixedOffset::east_opt(self.offset_s).unwrap_or(FixedOffset::east_opt(0).expect("zero is an offset"))
    }
}

/// Returns the links held by other processes of the head office.
pub type Elsewhere = Arc<dyn Fn() -> Vec<PeerStatus> + Send + Sync>;

#[derive(Clone)]
pub struct TradePorts {
    pub database: Database,
    pub clock: Clock,
    pub links: ActorRef<Status>,
    /// Links of other processes of this head office.
    pub elsewhere: Elsewhere,
    pub committed: Bell,
    pub view: watch::Sender<Arc<TradeNow>>,
}

pub struct TradeWatch {
    ports: TradePorts,
    today: Today,
    looks: u64,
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
        TradeWatch { ports, today: Today::default(), looks: 0, last_error: None }
    }
}

impl Actor for TradeWatch {
    type State = TradeWatchState;

    async fn started(&mut self, scope: &Scope<TradeWatch>) -> Result<(), StartError> {
        let me = scope.me::<Look>();
        let mut ear = self.ports.committed.ear();
        scope.spawn(async move {
            loop {
                let began = Instant::now();
                me.ask(Look).await.ok();
                tokio::time::sleep((began.elapsed() * PAUSE_TIMES).max(GATHER)).await;
                tokio::time::timeout(LOOK_EVERY, ear.heard()).await.ok();
            }
        });
        Ok(())
    }

    fn observe(&self) -> TradeWatchState {
        let now = self.ports.view.borrow().clone();
        TradeWatchState {
            looks: self.looks,
            viewers: self.ports.view.receiver_count(),
            stores: now.stores.len(),
            online: now.online(),
            unsent: now.unsent(),
            last_error: self.last_error.clone(),
        }
    }
}

impl Handle<Look> for TradeWatch {
    async fn handle(&mut self, _: Look, _: &Scope<TradeWatch>) {
        self.looks += 1;
        if self.looks.is_multiple_of(ALL_AGAIN) {
            self.today = Today::default();
        }
        let links = match self.ports.links.ask_within(ASK_WITHIN, Status).await {
            Ok(status) => status.peers,
            Err(_) => self.ports.view.borrow().stores.iter().filter_map(|store| store.link.clone()).collect(),
        };
        let links = links.into_iter().chain((self.ports.elsewhere)()).collect();
        match look(&self.ports.database, &self.ports.clock, &mut self.today, links).await {
            Ok(now) => {
                self.last_error = None;
                self.ports.view.send_if_modified(|seen| std::mem::replace(seen, Arc::new(now)) != *seen);
            }
            Err(error) => {
                tracing::warn!(error = %error, "the sales overview could not be refreshed");
                self.last_error = Some(error.to_string());
            }
        }
    }
}

async fn look(
    database: &Database,
    clock: &Clock,
    today: &mut Today,
    links: Vec<PeerStatus>,
) -> Result<TradeNow, DbErr> {
    let reader = &database.reader;
    let now = clock.now();
    let here = now.date_naive();
    let mut stores: BTreeMap<String, StoreNow> = BTreeMap::new();
    let by_token = TokenTable::new(database.clone()).peers().await?;
    for peer in by_token.into_iter().chain(NodeTable::new(database.clone()).peers().await?) {
        stores.entry(peer.name).or_default();
    }
    let tills = tills::states(reader).await?;
    today.look(reader, now, &tills).await?;
    for state in tills {
        stores.entry(state.store.clone()).or_default().tills.push(state);
    }
    for link in links {
        let store = stores.entry(link.name.clone()).or_default();
        // A store that moved to another gateway is reported by both.
        let newest = |link: &PeerStatus| (link.connected, link.since_ms);
        if store.link.as_ref().is_none_or(|known| newest(known) < newest(&link)) {
            store.link = Some(link);
        }
    }
    for store in stores.values_mut() {
        store.day = here;
    }
    let mut by_hour: BTreeMap<i64, Sold> = BTreeMap::new();
    for (code, running) in today.stores() {
        let store = stores.entry(code.to_owned()).or_default();
        (store.day, store.sold) = (running.day, running.sold());
        for (hour, sold) in &running.by_hour {
            *by_hour.entry(*hour).or_default() += *sold;
        }
    }
    let days = || today.stores().map(|(_, running)| running.day);
    Ok(TradeNow {
        days: (days().min().unwrap_or(here), days().max().unwrap_or(here)),
        offset_s: now.offset().local_minus_utc(),
        by_hour,
        stores: stores.into_iter().map(|(code, store)| StoreNow { code, ..store }).collect(),
        incidents: incidents::count(reader).await?,
        parked: parked::count(reader).await?,
    })
}
