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
use messages::v1::settings::{SettingsSection, TILL_SETTINGS};
use runtime::actor::{Actor, Handle, Scope};
use runtime::spec::StartError;
use sea_orm::DbErr;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::coherence::CorrectShare;
use crate::goods::ScaleGoods;
use crate::requests::{CloseChange, HangLabels, LabelsChangedSince, OutdatedLabels};
use crate::shelf_labels::ShelfLabels;

/// Rows read at once: a few milliseconds of the node's thread.
const ROWS_MAX: u64 = 2_000;
/// Debounce delay, so that changes that arrive together are published together.
const GATHER: Duration = Duration::from_millis(100);
/// A new store's initial catalogue counts as complete after this long without changes.
const FIRST_GOODS_QUIET: Duration = Duration::from_secs(3);
/// The datasets that concern scales.
pub(crate) const DATASETS: [&str; 3] = [TILL_SETTINGS, BARCODE_RULES, ITEMS];

pub struct Planner {
    ports: PlannerPorts,
    generation: u64,
    /// Up to which version each dataset was read.
    read: [u64; DATASETS.len()],
    goods: ScaleGoods,
    /// The section of the chain and that of the store.
    plans: [Option<Scales>; 2],
    rules: BTreeMap<String, BarcodeRule>,
    labels: ShelfLabels,
    /// There are changes that are not published yet.
    is_new: bool,
    /// When something was last read.
    changed: Instant,
}

#[derive(Clone)]
pub struct PlannerPorts {
    pub store: StoreId,
    /// The scales server's database.
    pub database: Database,
    pub source: Arc<dyn DatasetSource>,
    /// Rung when a dataset changes.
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
            read: [0; DATASETS.len()],
            goods: ScaleGoods::default(),
            plans: [None, None],
            rules: BTreeMap::new(),
            labels: ShelfLabels::open(ports.database.clone()).await.map_err(StartError::new)?,
            ports,
            is_new: true,
            changed: Instant::now(),
        })
    }

    /// Read new changes and publish them.
    async fn look(&mut self) -> Result<(), DbErr> {
        let generation = self.ports.source.generation();
        if std::mem::replace(&mut self.generation, generation) != generation {
            // Rows were repaired without a new version, so read everything again.
            self.read = [0; DATASETS.len()];
            DATASETS.into_iter().for_each(|dataset| self.forget(dataset));
        }
        for (index, dataset) in DATASETS.into_iter().enumerate() {
            let head = self.ports.source.head(dataset).await?;
            if head < self.read[index] {
                // The database was replaced by an older one.
                tracing::warn!(dataset, head, "dataset version went backwards: reading it again");
                self.read[index] = 0;
                self.forget(dataset);
            }
            while self.read[index] < head {
                let changes = self.ports.source.changes(dataset, self.read[index], ROWS_MAX).await?;
                let Some(last) = changes.last().map(|change| change.version) else {
                    self.read[index] = head;
                    break;
                };
                self.read[index] = last;
                changes.into_iter().for_each(|change| self.take(dataset, change));
                self.is_new = true;
                self.changed = Instant::now();
            }
        }
        let version = self.read[DATASETS.len() - 1];
        if self.is_new || self.goods.read != self.read {
            self.goods.version = version;
            self.goods.read = self.read;
            self.show();
            self.is_new = false;
        }
        // A store's initial catalogue arrives in parts, and all of it is assumed to be labelled already.
        if version > 0 && (self.labels.has_begun() || self.changed.elapsed() > FIRST_GOODS_QUIET) {
            self.labels.save(version).await?;
            self.count_labels().await?;
        }
        Ok(())
    }

    fn forget(&mut self, dataset: &str) {
        match dataset {
            ITEMS => self.goods.items.clear(),
            BARCODE_RULES => self.rules.clear(),
            _ => self.plans = [None, None],
        }
    }

    /// A row that cannot be read changes nothing: its last value is closer to the truth than no row at all.
    fn take(&mut self, dataset: &str, change: DatasetRow) {
        let key = change.key.clone();
        let taken = match dataset {
            ITEMS => read::<Item>(&change).map(|item| {
                self.labels.see(&change.key, change.version, item.as_ref());
                match item.filter(|item| item.plu.is_some()) {
                    Some(item) => self.goods.items.insert(item.code.clone(), Arc::new(item)),
                    None => self.goods.items.remove(&ItemCode(change.key)),
                };
            }),
            BARCODE_RULES => read::<BarcodeRule>(&change).map(|rule| {
                match rule {
                    Some(rule) => self.rules.insert(change.key, rule),
                    None => self.rules.remove(&change.key),
                };
            }),
            _ if change.key == Scales::NAME => read(&change).map(|plan| self.plans[0] = plan),
            _ if change.key == format!("{}/{}", Scales::NAME, self.ports.store) => {
                read(&change).map(|plan| self.plans[1] = plan)
            }
            _ => Ok(()),
        };
        if let Err(error) = taken {
            tracing::error!(
                dataset,
                key,
                error = error.to_string(),
                "dataset row cannot be read: keeping its previous value"
            );
        }
    }

    async fn count_labels(&self) -> Result<(), DbErr> {
        let count = self.labels.count().await?;
        self.ports.labels.send_if_modified(|shown| std::mem::replace(shown, count) != count);
        Ok(())
    }

    fn show(&mut self) {
        let rules = self.rules.values().filter_map(|rule| rule.checked().ok());
        self.goods.rules = InStoreRules::new(rules.collect());
        let [chain, own] = &self.plans;
        self.goods.plan = own.clone().or_else(|| chain.clone()).unwrap_or_default();
        self.goods.find_shared_numbers();
        self.ports.goods.send_replace(Arc::new(self.goods.clone()));
    }
}

/// `None` if the row was deleted.
fn read<T: DeserializeOwned>(change: &DatasetRow) -> Result<Option<T>, BodyError> {
    if change.deleted {
        return Ok(None);
    }
    from_body(&change.body).map(Some)
}

impl Actor for Planner {
    type State = PlannerState;

    async fn started(&mut self, scope: &Scope<Planner>) -> Result<(), StartError> {
        let mut listener = self.ports.notifier.listen();
        self.look().await.map_err(StartError::new)?;
        let me = scope.me::<Look>();
        scope.spawn(async move {
            loop {
                tokio::time::timeout(POLL_INTERVAL, listener.notified()).await.ok();
                tokio::time::sleep(GATHER).await;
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
        if let Err(error) = self.look().await {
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
        self.count_labels().await
    }
}

impl Handle<CloseChange> for Planner {
    async fn handle(&mut self, message: CloseChange, _: &Scope<Planner>) -> Result<(), DbErr> {
        self.labels.close(message.version).await?;
        self.count_labels().await
    }
}

impl Handle<LabelsChangedSince> for Planner {
    async fn handle(&mut self, message: LabelsChangedSince, _: &Scope<Planner>) -> Result<bool, DbErr> {
        self.labels.changed_since(&message.items, message.version).await
    }
}
