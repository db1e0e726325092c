//! The shop's live state: tills, scales, and whether they all show the same prices. One actor polls for all pages.
//!
//! It has no persistent state, and refreshes every second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use chrono::Utc;
use link::datasets::DatasetSource;
use link::downlinks::{PeerStatus, Status, refresh_peers};
use messages::v1::catalogue::ITEMS;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde::Serialize;
use tokio::sync::watch;

use crate::coherence::{Coherence, CorrectShare};
use crate::goods::{DATASETS, ScaleGoods};
use crate::requests::CloseChange;
use crate::view::{ScaleBoard, ScaleView};

/// Nobody reads a page faster.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// A snapshot of this age no longer says what is true.
const VALID_MS: i64 = 10_000;
/// A planner that is paused must not hold up the refresh.
const ASK_TIMEOUT: Duration = Duration::from_secs(1);

/// A snapshot of the shop.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ShopNow {
    pub tills: Vec<PeerStatus>,
    pub scales: Arc<BTreeMap<String, ScaleView>>,
    pub coherence: Coherence,
    /// Tills that have not connected since the server started.
    pub absent: Vec<String>,
    /// The planner has read all changes. Otherwise the number of outdated labels is unknown.
    pub is_planned: bool,
    /// When it was taken, by the machine's clock.
    pub at_ms: i64,
    valid_until_ms: i64,
}

impl ShopNow {
    /// Whether it is still being refreshed.
    pub fn is_current(&self) -> bool {
        Utc::now().timestamp_millis() <= self.valid_until_ms
    }
}

#[derive(Clone)]
pub struct ShopPorts {
    /// The store's datasets, with which everything is compared.
    pub source: Arc<dyn DatasetSource>,
    pub clock: Clock,
    pub links: ActorRef<Status>,
    /// All configured tills, including those that have never connected.
    pub tills: Vec<String>,
    pub board: ScaleBoard,
    pub goods: watch::Receiver<Arc<ScaleGoods>>,
    pub labels: watch::Receiver<CorrectShare>,
    pub close: ActorRef<CloseChange>,
    pub view: watch::Sender<Arc<ShopNow>>,
}

pub struct ShopWatch {
    ports: ShopPorts,
    tills: Vec<PeerStatus>,
}

/// Refresh. Sender: its own timer. Answer: none. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "()")]
struct Look;

struct CatalogueProgress {
    version: u64,
    /// The planner has read all datasets to their ends.
    is_planned: bool,
}

impl ShopWatch {
    pub fn new(ports: ShopPorts) -> ShopWatch {
        ShopWatch { ports, tills: Vec::new() }
    }

    async fn catalogue(&self) -> Result<CatalogueProgress, DbErr> {
        let mut heads = [0; DATASETS.len()];
        for (head, dataset) in heads.iter_mut().zip(DATASETS) {
            *head = self.ports.source.head(dataset).await?;
        }
        let [.., items] = heads;
        Ok(CatalogueProgress { version: items, is_planned: self.ports.goods.borrow().read == heads })
    }

    /// Publishes nothing if a part of the state cannot be read, so that the last snapshot expires.
    async fn refresh(&mut self) {
        if !refresh_peers(&self.ports.links, &mut self.tills).await {
            return;
        }
        let CatalogueProgress { version, is_planned } = match self.catalogue().await {
            Ok(catalogue) => catalogue,
            Err(error) => return tracing::warn!(%error, "the catalogue version cannot be read"),
        };

        let check = |scale: &ScaleView| scale.checked(is_planned.then_some(version), self.ports.clock.now_ms());
        let scales: BTreeMap<_, _> =
            self.ports.board.now().iter().map(|(name, scale)| (name.clone(), check(scale))).collect();
        let labels = *self.ports.labels.borrow();

        let tills: Vec<PeerStatus> = self.tills.iter().filter(|peer| peer.till().is_some()).cloned().collect();
        let version_of = |till: &PeerStatus| till.datasets.get(ITEMS).copied().unwrap_or(0);
        let mut absent = self.ports.tills.clone();
        absent.retain(|name| tills.iter().all(|till| till.name != *name));
        let versions = tills.iter().map(version_of).chain(absent.iter().map(|_| 0));
        let coherence = Coherence::new(version, versions, scales.values(), labels);

        if is_planned && labels.is_whole() && labels.of > 0 {
            // If this fails, the next refresh tries again.
            self.ports.close.ask_within(ASK_TIMEOUT, CloseChange { version }).await.ok();
        }

        let scales = Arc::new(scales);
        let at_ms = Utc::now().timestamp_millis();
        let now = ShopNow { tills, scales, coherence, absent, is_planned, at_ms, valid_until_ms: at_ms + VALID_MS };
        self.ports.view.send_replace(Arc::new(now));
    }
}

impl Actor for ShopWatch {
    type State = ShopNow;

    async fn started(&mut self, scope: &Scope<ShopWatch>) -> Result<(), StartError> {
        self.refresh().await;
        scope.every(POLL_INTERVAL, || Look);
        Ok(())
    }

    async fn stopping(&mut self) {
        self.ports.view.send_modify(|now| Arc::make_mut(now).valid_until_ms = 0);
    }

    fn observe(&self) -> ShopNow {
        ShopNow::clone(&self.ports.view.borrow())
    }
}

impl Handle<Look> for ShopWatch {
    async fn handle(&mut self, _: Look, _: &Scope<ShopWatch>) {
        self.refresh().await;
    }
}
