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

/// What the children are grown from.
pub struct ScalesGround {
    pub store: StoreId,
    /// What is known of scales and labels on shelves.
    pub database: Database,
    /// The datasets of the store.
    pub source: Arc<dyn DatasetSource>,
    /// Rung when one of them changes.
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
    let (show_goods, goods) = watch::channel(Arc::default());
    let (show_labels, labels) = watch::channel(CorrectShare::default());
    let planning = PlannerPorts {
        store,
        database: database.clone(),
        source: source.clone(),
        notifier,
        goods: show_goods,
        labels: show_labels,
    };
    let keeping = KeeperPorts { database, goods: goods.clone(), board: ScaleBoard::default(), clock };

    tree.group("scales", Strategy::OneForOne);
    let planner = tree.child(ChildSpec::new("scales/planner", "planner", move || Planner::new(planning.clone())));
    let keepers =
        scales.into_iter().map(|settings| (settings.name.clone(), keeper(tree, settings, &keeping))).collect();

    let watching = ShopPorts {
        links,
        tills,
        source,
        clock: keeping.clock,
        board: keeping.board,
        goods: goods.clone(),
        labels,
        close: planner.reference(),
        view,
    };
    tree.group("shop", Strategy::OneForOne);
    tree.child(ChildSpec::of("shop/watch", "shop_watch", move || ShopWatch::new(watching.clone())));
    StoreScales {
        keepers: Arc::new(keepers),
        goods,
        outdated_labels: planner.reference(),
        hang_labels: planner.reference(),
        changed_labels: planner.reference(),
    }
}

fn keeper(tree: &mut Tree, settings: ScaleSettings, keeping: &KeeperPorts) -> ChildRef<ScaleKeeper> {
    let name = settings.name.clone();
    let keeping = keeping.clone();
    // A scale whose keeper cannot start counts as behind, not as absent.
    keeping
        .board
        .put(&name, ScaleView { department: settings.department.clone(), sells: true, ..ScaleView::default() });
    // A scale that fails again and again takes no other down with it.
    tree.group(format!("scale-{name}"), Strategy::OneForOne);
    tree.child(
        ChildSpec::new(format!("scale-{name}/keeper"), "scale_keeper", move || {
            ScaleKeeper::new(settings.clone(), keeping.clone())
        })
        .shutdown_timeout(SCALE_SHUTDOWN),
    )
}
