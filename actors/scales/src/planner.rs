//! The planner: reads the store's datasets for scales and shelf labels, and publishes the result to the keepers.
//!
//! It persists only the shelf label records; the rest is reread after a restart. Keepers see an immutable [`ScaleGoods`],
//! which is replaced when changes arrive over the link.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use actix::Message;
use db::database::Database;
use domain::barcode::in_store::InStoreRules;
use domain::ids::{ItemCode, StoreId};
use link::datasets::{DatasetRow, DatasetSource};
use link::notifier::{Notifier, POLL_INTERVAL};
use messages::codec::{BodyError, from_body};
use messages::v1::catalogue::{BARCODE_RULES, BarcodeRule, ITEMS, Item};
use messages::v1::scales::Scales;
use messages::v1::settings::SettingsSection;
use runtime::actor::{Actor, Handle, Scope};
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::coherence::CorrectShare;
use crate::goods::{DATASETS, ScaleGoods};
use crate::requests::{CloseChange, HangLabels, LabelsChangedSince, OutdatedLabels};
use crate::shelf_labels::ShelfLabels;

/// This many rows are read at once, which takes a few milliseconds of the node's thread.
const ROWS_MAX: u64 = 2_000;
/// Debounce delay, so that changes that arrive together are published together.
const DEBOUNCE: Duration = Duration::from_millis(100);
/// A new store's initial catalogue counts as complete after this long without changes.
const FIRST_GOODS_QUIET: Duration = Duration::from_secs(3);

pub struct Planner {
    ports: PlannerPorts,
    generation: u64,
    /// Up to which version each dataset was read.
    read_versions: [u64; DATASETS.len()],
    goods: ScaleGoods,
    chain_plan: Option<Scales>,
    /// The store's own plan replaces that of the chain.
    store_plan: Option<Scales>,
    rules: BTreeMap<String, BarcodeRule>,
    labels: ShelfLabels,
    /// There are changes that are not published yet.
    has_unpublished: bool,
    /// When something was last read.
    changed_at: Instant,
}

#[derive(Clone)]
pub struct PlannerPorts {
    pub store: StoreId,
    /// The scales server's database.
    pub database: Database,
    pub source: Arc<dyn DatasetSource>,
    /// This is notified when a dataset changes.
    pub notifier: Notifier,
    pub goods: watch::Sender<Arc<ScaleGoods>>,
    pub labels: watch::Sender<CorrectShare>,
}

#[derive(Clone, Debug, Serialize)]
pub struct PlannerState {
    pub version: u64,
    /// Items that have a scale number.
    pub items: usize,
    pub departments: usize,
    /// The initial shelf labels are recorded, and changes to them are being tracked.
    pub labels_known: bool,
}

/// Datasets may have changed. Sender: its own task. Answer: none. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "()")]
struct Look;

impl Planner {
    pub async fn new(ports: PlannerPorts) -> Result<Planner, StartError> {
        Ok(Planner {
            generation: ports.source.generation(),
            read_versions: [0; DATASETS.len()],
            goods: ScaleGoods::default(),
            chain_plan: None,
            store_plan: None,
            rules: BTreeMap::new(),
            labels: ShelfLabels::open(ports.database.clone()).await.map_err(StartError::new)?,
            ports,
            has_unpublished: true,
            changed_at: Instant::now(),
        })
    }

    /// Read new changes and publish them.
    async fn refresh(&mut self) -> Result<(), DbErr> {
        let generation = self.ports.source.generation();
        if self.generation != generation {
            self.generation = generation;
            // Rows were repaired without a new version, so read everything again.
            self.read_versions = [0; DATASETS.len()];
            for dataset in DATASETS {
                self.forget(dataset);
            }
        }
        for (index, dataset) in DATASETS.into_iter().enumerate() {
            self.read_dataset(index, dataset).await?;
        }

        let version = self.read_versions[DATASETS.len() - 1];
        if self.has_unpublished || self.goods.read != self.read_versions {
            self.goods.version = version;
            self.goods.read = self.read_versions;
            self.publish_goods();
            self.has_unpublished = false;
        }

        // A store's initial catalogue arrives in parts, and all of it is assumed to be labelled already.
        if version > 0 && (self.labels.has_begun() || self.changed_at.elapsed() > FIRST_GOODS_QUIET) {
            self.labels.save(version).await?;
            self.publish_label_count().await?;
        }
        Ok(())
    }

    /// `index` is the dataset's place in [`DATASETS`].
    async fn read_dataset(&mut self, index: usize, dataset: &'static str) -> Result<(), DbErr> {
        let head = self.ports.source.head(dataset).await?;
        if head < self.read_versions[index] {
            // The database was replaced by an older one.
            tracing::warn!(dataset, head, "dataset version went backwards: reading it again");
            self.read_versions[index] = 0;
            self.forget(dataset);
        }

        while self.read_versions[index] < head {
            let changes = self.ports.source.changes(dataset, self.read_versions[index], ROWS_MAX).await?;
            let Some(last) = changes.last() else {
                self.read_versions[index] = head;
                break;
            };
            self.read_versions[index] = last.version;
            for change in changes {
                self.apply_row(dataset, change);
            }
            self.has_unpublished = true;
            self.changed_at = Instant::now();
        }
        Ok(())
    }

    fn forget(&mut self, dataset: &str) {
        match dataset {
            ITEMS => self.goods.items.clear(),
            BARCODE_RULES => self.rules.clear(),
            _ => {
                self.chain_plan = None;
                self.store_plan = None;
            }
        }
    }

    /// A row that cannot be read changes nothing: its last value is closer to the truth than no row at all.
    fn apply_row(&mut self, dataset: &str, change: DatasetRow) {
        let key = change.key.clone();
        let applied = match dataset {
            ITEMS => self.apply_item(change),
            BARCODE_RULES => self.apply_barcode_rule(change),
            _ => self.apply_setting(&change),
        };
        if let Err(error) = applied {
            tracing::error!(
                dataset,
                key,
                error = error.to_string(),
                "dataset row cannot be read: keeping its previous value"
            );
        }
    }

    fn apply_item(&mut self, change: DatasetRow) -> Result<(), BodyError> {
        let item = decode::<Item>(&change)?;
        self.labels.track_change(&change.key, change.version, item.as_ref());
        match item {
            Some(item) if item.plu.is_some() => self.goods.items.insert(item.code.clone(), Arc::new(item)),
            _ => self.goods.items.remove(&ItemCode(change.key)),
        };
        Ok(())
    }

    fn apply_barcode_rule(&mut self, change: DatasetRow) -> Result<(), BodyError> {
        match decode(&change)? {
            Some(rule) => self.rules.insert(change.key, rule),
            None => self.rules.remove(&change.key),
        };
        Ok(())
    }

    fn apply_setting(&mut self, change: &DatasetRow) -> Result<(), BodyError> {
        if change.key == Scales::NAME {
            self.chain_plan = decode(change)?;
        } else if change.key == format!("{}/{}", Scales::NAME, self.ports.store) {
            self.store_plan = decode(change)?;
        }
        Ok(())
    }

    async fn publish_label_count(&self) -> Result<(), DbErr> {
        let count = self.labels.count().await?;
        self.ports.labels.send_if_modified(|published| std::mem::replace(published, count) != count);
        Ok(())
    }

    fn publish_goods(&mut self) {
        let rules = self.rules.values().filter_map(|rule| rule.checked().ok());
        self.goods.rules = InStoreRules::new(rules.collect());
        self.goods.plan = self.store_plan.as_ref().or(self.chain_plan.as_ref()).cloned().unwrap_or_default();
        self.goods.find_shared_numbers();
        self.ports.goods.send_replace(Arc::new(self.goods.clone()));
    }
}

/// Returns `None` if the row was deleted.
fn decode<T: DeserializeOwned>(change: &DatasetRow) -> Result<Option<T>, BodyError> {
    if change.deleted {
        return Ok(None);
    }
    from_body(&change.body).map(Some)
}

impl Actor for Planner {
    type State = PlannerState;

    async fn started(&mut self, scope: &Scope<Planner>) -> Result<(), StartError> {
        let mut listener = self.ports.notifier.listen();
        self.refresh().await.map_err(StartError::new)?;
        let me = scope.me::<Look>();
        scope.spawn(async move {
            loop {
                tokio::time::timeout(POLL_INTERVAL, listener.notified()).await.ok();
                tokio::time::sleep(DEBOUNCE).await;
                me.ask(Look).await.ok();
            }
        });
        Ok(())
    }

    fn observe(&self) -> PlannerState {
        PlannerState {
            version: self.goods.version,
            items: self.goods.items.len(),
            departments: self.goods.plan.departments.len(),
            labels_known: self.labels.has_begun(),
        }
    }
}

impl Handle<Look> for Planner {
    async fn handle(&mut self, _: Look, _: &Scope<Planner>) {
        if let Err(error) = self.refresh().await {
            tracing::error!(%error, "the goods for the scales cannot be read");
        }
    }
}

impl Handle<OutdatedLabels> for Planner {
    async fn handle(&mut self, message: OutdatedLabels, _: &Scope<Planner>) -> Result<Vec<ItemCode>, DbErr> {
        self.labels.outdated(&message.after, message.limit).await
    }
}

impl Handle<HangLabels> for Planner {
    async fn handle(&mut self, message: HangLabels, _: &Scope<Planner>) -> Result<(), DbErr> {
        self.labels.hang(&message.items, message.version).await?;
        self.publish_label_count().await
    }
}

impl Handle<CloseChange> for Planner {
    async fn handle(&mut self, message: CloseChange, _: &Scope<Planner>) -> Result<(), DbErr> {
        self.labels.close(message.version).await?;
        self.publish_label_count().await
    }
}

impl Handle<LabelsChangedSince> for Planner {
    async fn handle(&mut self, message: LabelsChangedSince, _: &Scope<Planner>) -> Result<bool, DbErr> {
        self.labels.changed_since(&message.items, message.version).await
    }
}
