//! The trade as it is now: today's sales, the stores and their links, what needs attention. One actor reads it for all
//! pages.
//!
//! Owns nothing durable: a restart reads everything again. The link wakes it after each commit, and it also looks every
//! few seconds; those who watch get the newest view and miss nothing but what was overtaken.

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

/// How often it looks without a ring, so that a store that went away is seen.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// After a ring, changes gather for this long before the next look: a replay commits hundreds of times a second.
const GATHER: Duration = Duration::from_millis(500);
/// A look may take a twentieth of the time: a chain of thousands of stores is shown some seconds late.
const PAUSE_TIMES: u32 = 20;
/// Once in this many looks all sums are read again: those that were rebuilt come without news of a till.
const ALL_AGAIN: u64 = 100;
/// A link actor that is busy is shown as it last was.
const ASK_WITHIN: Duration = Duration::from_secs(1);

/// A store as the head office sees it now.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoreNow {
    pub code: String,
    pub link: Option<PeerStatus>,
    pub tills: Vec<TillState>,
    /// The business day that runs there.
    pub day: NaiveDate,
    pub sold: Sold,
}

impl StoreNow {
    pub fn is_online(&self) -> bool {
        self.link.as_ref().is_some_and(|link| link.connected)
    }

    /// Documents that it has and this database has not, as far as it is known.
    pub fn unsent(&self) -> u64 {
        self.link.as_ref().map_or(0, |link| link.lag + link.pending)
    }
}

/// Everything at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TradeNow {
    /// The first and the last of the business days that run in the stores.
    pub days: (NaiveDate, NaiveDate),
    pub offset_s: i32,
    /// By the hour of each store's own clock.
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

/// Tells the links that other processes of the head office hold.
pub type Elsewhere = Arc<dyn Fn() -> Vec<PeerStatus> + Send + Sync>;

/// What it reads from.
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

/// Look again. Sender: its own timer and bell. Answer: none. Repeat: yes.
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
                tracing::warn!(error = %error, "the trade could not be looked at");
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
        // A store that went to another gateway is known to both.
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
