//! The shop's live state: tills, scales, and whether they all show the same prices. One actor polls for all pages.
//!
//! It has no persistent state, and refreshes every second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use link::apply::PeerRole;
use link::downlinks::{PeerStatus, Status};
use messages::v1::catalogue::ITEMS;
use runtime::actor::{Actor, Handle, Scope};
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::watch;

use crate::coherence::{Coherence, Share};
use crate::goods::Goods;
use crate::requests::CloseChange;
use crate::view::{Board, ScaleView};

/// Nobody reads a page faster.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// If the link actor takes longer to answer, its last status is shown.
const ASK_WITHIN: Duration = Duration::from_secs(1);

/// A snapshot of the shop.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ShopNow {
    pub tills: Vec<PeerStatus>,
    pub scales: Arc<BTreeMap<String, ScaleView>>,
    pub coherence: Coherence,
}

#[derive(Clone, Debug)]
pub struct ShopPorts {
    pub links: ActorRef<Status>,
    /// All configured tills, including those that have never connected.
    pub tills: Vec<String>,
    pub board: Board,
    pub goods: watch::Receiver<Arc<Goods>>,
    pub labels: watch::Receiver<Share>,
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

impl ShopWatch {
    pub fn new(ports: ShopPorts) -> ShopWatch {
        ShopWatch { ports, tills: Vec::new() }
    }

    async fn look(&mut self) {
        if let Ok(status) = self.ports.links.ask_within(ASK_WITHIN, Status).await {
            self.tills = status.peers.into_iter().filter(|peer| peer.role == PeerRole::Till).collect();
        }
        let (version, scales) = (self.ports.goods.borrow().version, self.ports.board.now());
        let labels = *self.ports.labels.borrow();
        let has = |till: &PeerStatus| till.datasets.get(ITEMS).copied().unwrap_or(0);
        let never = self.ports.tills.iter().filter(|name| self.tills.iter().all(|till| till.name != **name));
        let tills = self.tills.iter().map(has).chain(never.map(|_| 0));
        let coherence = Coherence::new(version, tills, scales.values(), labels);
        if coherence.labels.is_whole() && labels.of > 0 {
            // If this fails, the next refresh tries again.
            self.ports.close.ask(CloseChange { version }).await.ok();
        }
        let now = ShopNow { tills: self.tills.clone(), scales, coherence };
        self.ports.view.send_if_modified(|shown| std::mem::replace(shown, Arc::new(now)) != *shown);
    }
}

impl Actor for ShopWatch {
    type State = ShopNow;

    async fn started(&mut self, scope: &Scope<ShopWatch>) -> Result<(), StartError> {
        self.look().await;
        scope.every(LOOK_EVERY, || Look);
        Ok(())
    }

    fn observe(&self) -> ShopNow {
        ShopNow::clone(&self.ports.view.borrow())
    }
}

impl Handle<Look> for ShopWatch {
    async fn handle(&mut self, _: Look, _: &Scope<ShopWatch>) {
        self.look().await;
    }
}
