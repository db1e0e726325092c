//! Starts and stops the keepers of a store's scales: those of its settings file, and those that the head office names.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use domain::ids::StoreId;
use link::datasets::read::by_keys;
use messages::v1::scales::{ScaleDevice, Scales};
use messages::v1::settings::{SettingsSection, TILL_SETTINGS};
use runtime::node::{ChildRef, Node, Tree};
use runtime::roster::ChildRoster;
use runtime::spec::{ChildSpec, Strategy};
use sea_orm::{DatabaseConnection, DbErr};
use tokio::sync::watch;

use crate::keeper::{KeeperPorts, ScaleKeeper, ScaleSettings};
use crate::settings;
use crate::view::{ScalePhase, ScaleView};

/// A scale may take this long to finish the articles in progress.
const SCALE_SHUTDOWN: Duration = Duration::from_secs(10);

/// Clones share one list.
#[derive(Clone)]
pub struct ScaleRoster {
    store: StoreId,
    ports: KeeperPorts,
    /// These are the addresses of the file's scales, by their names.
    of_file: BTreeMap<String, String>,
    planned: Arc<ChildRoster<ScaleDevice>>,
    /// A scale has none if this version cannot drive it or the file has its address.
    keepers: watch::Sender<BTreeMap<String, ChildRef<ScaleKeeper>>>,
}

/// Each scale has its own group, so that one that fails again and again takes no other down with it.
fn group_of(name: &str) -> String {
    format!("scale-{name}")
}

fn path_of(name: &str) -> String {
    format!("{}/keeper", group_of(name))
}

fn keeper_spec(settings: ScaleSettings, ports: KeeperPorts) -> ChildSpec<ScaleKeeper> {
    // A scale whose keeper cannot start counts as behind, not as absent.
    let initial_view = ScaleView { department: settings.department.clone(), sells: true, ..ScaleView::default() };
    ports.board.put(&settings.name, initial_view);
    let path = path_of(&settings.name);
    let start = move || ScaleKeeper::new(settings.clone(), ports.clone());
    ChildSpec::new(path, "scale_keeper", start).shutdown_timeout(SCALE_SHUTDOWN)
}

impl ScaleRoster {
    /// Adds the keepers of the file's scales to the tree.
    pub(crate) fn new(tree: &mut Tree, store: StoreId, of_file: Vec<ScaleSettings>, ports: KeeperPorts) -> ScaleRoster {
        let addresses = of_file.iter().map(|settings| (settings.name.clone(), settings.address.clone())).collect();
        let mut keepers = BTreeMap::new();
        for settings in of_file {
            let name = settings.name.clone();
            let keeper = tree.group(group_of(&name), Strategy::OneForOne).child(keeper_spec(settings, ports.clone()));
            keepers.insert(name, keeper);
        }
        ScaleRoster { store, ports, of_file: addresses, planned: Arc::default(), keepers: watch::Sender::new(keepers) }
    }

    pub fn keeper(&self, name: &str) -> Option<ChildRef<ScaleKeeper>> {
        self.keepers.borrow().get(name).cloned()
    }

    /// Makes the keepers match the plan. A scale of the file wins over one with its name or address.
    pub(crate) async fn follow_plan(&self, node: &Node) {
        let devices = Vec::from_iter(self.ports.goods.borrow().plan.devices_of(&self.store).cloned());
        let wanted = devices.into_iter().filter(|device| !self.of_file.contains_key(&device.name));
        let stop = async |name: &str| {
            node.remove_child(path_of(name)).await;
            self.ports.board.remove(name);
            self.keepers.send_modify(|all| drop(all.remove(name)));
        };
        let start = async |name: &str, device: &ScaleDevice| {
            let keeper = self.start(node, device).await;
            self.keepers.send_modify(|all| all.extend(keeper.map(|keeper| (name.to_owned(), keeper))));
            Ok::<(), Infallible>(())
        };
        let Ok(()) =
            self.planned.follow(wanted.map(|device| (device.name.clone(), device)).collect(), stop, start).await;
    }

    async fn start(&self, node: &Node, device: &ScaleDevice) -> Option<ChildRef<ScaleKeeper>> {
        let Some(settings) = settings::of_device(device) else {
            tracing::error!(scale = device.name, "this version cannot drive the scale");
            self.ports
                .board
                .put(&device.name, ScaleView { phase: ScalePhase::Unknown, sells: true, ..ScaleView::default() });
            return None;
        };
        if self.of_file.values().any(|address| *address == settings.address) {
            return None;
        }
        let ports = self.ports.clone();
        node.add_child(group_of(&device.name), || keeper_spec(settings, ports)).await
    }
}

/// Tells whether the head office names a scale for the store. It does not wait for the planner.
pub async fn has_planned_scales(reader: &DatabaseConnection, store: &StoreId) -> Result<bool, DbErr> {
    let own_key = format!("{}/{store}", Scales::NAME);
    let plans: BTreeMap<String, Scales> = by_keys(reader, TILL_SETTINGS, [own_key.as_str(), Scales::NAME]).await?;
    Ok(plans.get(&own_key).or(plans.get(Scales::NAME)).is_some_and(|plan| plan.devices_of(store).next().is_some()))
}
