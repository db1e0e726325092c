//! The children of a store's tree that keep prices equal on tills, scales and shelves, in starting order: the
//! planner, a keeper for each scale of the settings file, the roster that starts further keepers, and the shop
//! watch.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use domain::ids::StoreId;
use link::datasets::DatasetSource;
use link::downlinks::Status;
use link::notifier::Notifier;
use runtime::clock::Clock;
use runtime::concerns::Concern;
use runtime::node::Tree;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Strategy};
use tokio::sync::watch;

use crate::coherence::CorrectShare;
use crate::goods::ScaleGoods;
use crate::keeper::{KeeperPorts, ScaleSettings};
use crate::planner::{Planner, PlannerPorts};
use crate::requests::{HangLabels, LabelsChangedSince, OutdatedLabels};
use crate::roster::ScaleRoster;
use crate::shop::{ShopNow, ShopPorts, ShopWatch};
use crate::view::{ScaleBoard, ScalePhase};

/// A scale that the head office adds or removes is noticed within this time.
const ROSTER_INTERVAL: Duration = Duration::from_secs(1);

/// The store server gives these to the children.
pub struct ScalesGround {
    pub store: StoreId,
    /// This holds the records of the scales and the shelf labels.
    pub database: Database,
    /// The datasets of the store.
    pub source: Arc<dyn DatasetSource>,
    /// This is notified when one of them changes.
    pub notifier: Notifier,
    pub clock: Clock,
    pub scales: Vec<ScaleSettings>,
    /// Knows the links to the tills.
    pub links: ActorRef<Status>,
    /// Tills that exist, whether they have linked or not.
    pub tills: Vec<String>,
    /// Receives the state of tills, scales and labels.
    pub view: watch::Sender<Arc<ShopNow>>,
}

/// How the scales of a store and the labels on its shelves are reached.
#[derive(Clone)]
pub struct StoreScales {
    pub roster: ScaleRoster,
    pub goods: watch::Receiver<Arc<ScaleGoods>>,
    pub outdated_labels: ActorRef<OutdatedLabels>,
    pub hang_labels: ActorRef<HangLabels>,
    pub changed_labels: ActorRef<LabelsChangedSince>,
}

/// Add the children to a store's tree.
pub fn register(tree: &mut Tree, ground: ScalesGround) -> StoreScales {
    let ScalesGround { store, database, source, notifier, clock, scales, links, tills, view } = ground;
    let (goods_sender, goods) = watch::channel(Arc::default());
    let (labels_sender, labels) = watch::channel(CorrectShare::default());
    let planner_ports = PlannerPorts {
        store: store.clone(),
        database: database.clone(),
        source: source.clone(),
        notifier,
        goods: goods_sender,
        labels: labels_sender,
    };
    let keeper_ports = KeeperPorts { database, goods: goods.clone(), board: ScaleBoard::default(), clock };

    tree.group("scales", Strategy::OneForOne);
    let planner = tree.child(ChildSpec::new("scales/planner", "planner", move || Planner::new(planner_ports.clone())));
    let roster = ScaleRoster::new(tree, store, scales, keeper_ports.clone());
    let node = tree.node();
    let followed = roster.clone();
    let follow_plan = async move || {
        if let Some(node) = node.get() {
            followed.follow_plan(node).await;
        }
        Ok::<(), Infallible>(())
    };
    tree.group("roster", Strategy::OneForOne);
    tree.child(PeriodicTask::spec("roster/scales", ROSTER_INTERVAL, ROSTER_INTERVAL, follow_plan));

    let shop = view.subscribe();
    tree.concerns().watch(Concern::ScaleSilent, move || silent_scales(&shop.borrow()));
    let shop_ports = ShopPorts {
        links,
        tills,
        source,
        clock: keeper_ports.clock,
        board: keeper_ports.board,
        goods: goods.clone(),
        labels,
        close: planner.reference(),
        view,
    };
    tree.group("shop", Strategy::OneForOne);
    tree.child(ChildSpec::of("shop/watch", "shop_watch", move || ShopWatch::new(shop_ports.clone())));
    StoreScales {
        roster,
        goods,
        outdated_labels: planner.reference(),
        hang_labels: planner.reference(),
        changed_labels: planner.reference(),
    }
}

/// Names the scales that fail. A shop whose tills are all off is closed, and may have switched its scales off too.
fn silent_scales(shop: &ShopNow) -> Option<String> {
    let failing = shop.scales.iter().filter(|(_, scale)| scale.phase == ScalePhase::Failing);
    let names = Vec::from_iter(failing.map(|(name, _)| name.as_str()));
    (!names.is_empty() && shop.tills.iter().any(|till| till.connected)).then(|| names.join(", "))
}
