//! Starts and stops the keepers of a store's scales: those of its settings file, and those that the head office names.

use std::collections::BTreeMap;
use std::time::Duration;

use domain::ids::StoreId;
use link::datasets::read::by_keys;
use messages::v1::scales::{ScaleDevice, Scales};
use messages::v1::settings::{SettingsSection, TILL_SETTINGS};
use runtime::node::{ChildRef, Node, Tree};
use runtime::spec::{ChildSpec, Strategy};
use sea_orm::{DatabaseConnection, DbErr};
use tokio::sync::watch;

use crate::keeper::{KeeperPorts, ScaleKeeper, ScaleSettings};
use crate::settings;
use crate::view::{ScalePhase, ScaleView};

/// A scale may take this long to finish the articles in progress.
const SCALE_SHUTDOWN: Duration = Duration::from_secs(10);

#[derive(Clone)]
struct RosterEntry {
    /// It is `None` if the scale is left alone, because this version cannot drive it or the file has its address.
    keeper: Option<ChildRef<ScaleKeeper>>,
    source: ScaleSource,
}

#[derive(Clone, PartialEq)]
enum ScaleSource {
    File { address: String },
    HeadOffice(ScaleDevice),
}

/// Clones share one list.
#[derive(Clone)]
pub struct ScaleRoster {
    store: StoreId,
    ports: KeeperPorts,
    by_name: watch::Sender<BTreeMap<String, RosterEntry>>,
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
        let mut by_name = BTreeMap::new();
        for settings in of_file {
            let name = settings.name.clone();
            let source = ScaleSource::File { address: settings.address.clone() };
            let keeper = tree.group(group_of(&name), Strategy::OneForOne).child(keeper_spec(settings, ports.clone()));
            by_name.insert(name, RosterEntry { keeper: Some(keeper), source });
        }
        ScaleRoster { store, ports, by_name: watch::Sender::new(by_name) }
    }

    pub fn keeper(&self, name: &str) -> Option<ChildRef<ScaleKeeper>> {
        self.by_name.borrow().get(name)?.keeper.clone()
    }

    /// Makes the keepers match the plan. A scale of the file wins over one with its name or address.
    pub(crate) async fn follow_plan(&self, node: &Node) {
        let wanted = Vec::from_iter(self.ports.goods.borrow().plan.devices_of(&self.store).cloned());
        let running = self.by_name.borrow().clone();
        for (name, entry) in running {
            if matches!(&entry.source, ScaleSource::HeadOffice(device) if !wanted.contains(device)) {
                node.remove_child(path_of(&name)).await;
                self.ports.board.remove(&name);
                self.by_name.send_modify(|all| drop(all.remove(&name)));
            }
        }
        for device in wanted {
            let name = device.name.clone();
            if !self.by_name.borrow().contains_key(&name) {
                let entry =
                    RosterEntry { keeper: self.start(node, &device).await, source: ScaleSource::HeadOffice(device) };
                self.by_name.send_modify(|all| drop(all.insert(name, entry)));
            }
        }
    }

    async fn start(&self, node: &Node, device: &ScaleDevice) -> Option<ChildRef<ScaleKeeper>> {
        let Some(settings) = settings::of_device(device) else {
            tracing::error!(scale = device.name, "this version cannot drive the scale");
            self.ports
                .board
                .put(&device.name, ScaleView { phase: ScalePhase::Unknown, sells: true, ..ScaleView::default() });
            return None;
        };
        let same_in_file = ScaleSource::File { address: settings.address.clone() };
        if self.by_name.borrow().values().any(|entry| entry.source == same_in_file) {
            return None;
        }
        // An earlier round may have been stopped after it had added the keeper.
        node.remove_child(path_of(&device.name)).await;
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
