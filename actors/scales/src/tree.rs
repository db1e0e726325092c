//! The children of a store's tree that keep prices equal on tills, scales and shelves, in starting order: the
//! planner, a keeper for each scale, and the shop watch.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use domain::ids::StoreId;
use link::datasets::DatasetSource;
use link::downlinks::Status;
use link::notifier::Notifier;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Strategy};
use tokio::sync::watch;

use crate::coherence::CorrectShare;
use crate::goods::ScaleGoods;
use crate::keeper::{KeeperPorts, ScaleKeeper, ScaleSettings};
use crate::planner::{Planner, PlannerPorts};
use crate::requests::{HangLabels, LabelsChangedSince, OutdatedLabels};
use crate::shop::{ShopNow, ShopPorts, ShopWatch};
use crate::view::{ScaleBoard, ScaleView};

/// A scale may take this long to finish the articles in progress.
const SCALE_SHUTDOWN: Duration = Duration::from_secs(10);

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
    pub keepers: Arc<BTreeMap<String, ChildRef<ScaleKeeper>>>,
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
        store,
        database: database.clone(),
        source: source.clone(),
        notifier,
        goods: goods_sender,
        labels: labels_sender,
    };
    let keeper_ports = KeeperPorts { database, goods: goods.clone(), board: ScaleBoard::default(), clock };

    tree.group("scales", Strategy::OneForOne);
    let planner = tree.child(ChildSpec::new("scales/planner", "planner", move || Planner::new(planner_ports.clone())));
    let keepers = scales
        .into_iter()
        .map(|settings| (settings.name.clone(), register_keeper(tree, settings, &keeper_ports)))
        .collect();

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
        keepers: Arc::new(keepers),
        goods,
        outdated_labels: planner.reference(),
        hang_labels: planner.reference(),
        changed_labels: planner.reference(),
    }
}

fn register_keeper(tree: &mut Tree, settings: ScaleSettings, keeper_ports: &KeeperPorts) -> ChildRef<ScaleKeeper> {
    let name = settings.name.clone();
    let keeper_ports = keeper_ports.clone();
    // A scale whose keeper cannot start counts as behind, not as absent.
    let initial_view = ScaleView { department: settings.department.clone(), sells: true, ..ScaleView::default() };
    keeper_ports.board.put(&name, initial_view);

    // A scale that fails again and again takes no other down with it.
    tree.group(format!("scale-{name}"), Strategy::OneForOne);
    let start = move || ScaleKeeper::new(settings.clone(), keeper_ports.clone());
    tree.child(ChildSpec::new(format!("scale-{name}/keeper"), "scale_keeper", start).shutdown_timeout(SCALE_SHUTDOWN))
}
