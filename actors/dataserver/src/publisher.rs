//! The publisher: the single writer of items, barcode rules, operators and till settings.
//!
//! It serves pages, REST and commands, and upholds DS-1 to DS-5. An import runs in chunks of a few thousand rows, so a
//! manual price change does not wait for a million-row file. An import that is interrupted keeps what it has published, and
//! importing the file again publishes only the rest.

mod archive;
mod blocks;
pub(crate) mod due;
pub mod edits;
mod former_names;
mod former_operators;
pub(crate) mod imports;
pub mod log;
pub(crate) mod merges;
pub(crate) mod operators;
mod settings;

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::sync::Arc;

use ::imports::{ImportColumns, ImportDesk, ImportReport};
use db::database::Database;
use link::datasets;
use messages::codec::to_body;
use messages::v1::catalogue::{BARCODE_RULES, DATASETS, ITEMS, Item, OPERATORS};
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::spec::StartError;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::Serialize;

use crate::import::plan::ImportPlan;
use crate::invalid::InvalidRecord;
use crate::items::PutItem;
use crate::items_in_use::ItemsInUse;
use crate::requests::{PublishError, PublishSummary, PutBarcodeRules, PutItems, ROWS_MAX, RemoveItems};
use crate::rows::{self, WriteSummary};
use crate::rules;
use crate::tax_classes::TaxClasses;

#[derive(Clone, derive_more::Debug)]
#[debug("PublisherPorts")]
pub struct PublisherPorts {
    pub database: Database,
    /// Timestamps price changes.
    pub clock: Clock,
    /// Tells the link that there is something new.
    pub bell: Arc<dyn Fn() + Send + Sync>,
    /// People's imports take turns here.
    pub desk: Arc<ImportDesk<ImportPlan>>,
    /// A publisher that is never asked to undo an import needs none.
    pub items_in_use: Option<ItemsInUse>,
}

#[derive(Debug)]
pub struct CataloguePublisher {
    ports: PublisherPorts,
    datasets: BTreeMap<&'static str, DatasetState>,
    /// The current request was made in this person's name.
    author: String,
}

#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct DatasetState {
    pub version: u64,
    /// Rows that are not removed.
    pub rows: u64,
}

#[derive(Clone, Debug, Serialize)]
pub struct PublisherState {
    pub datasets: BTreeMap<&'static str, DatasetState>,
    pub import: ImportReport,
}

impl CataloguePublisher {
    pub fn new(ports: PublisherPorts) -> CataloguePublisher {
        CataloguePublisher { ports, datasets: BTreeMap::new(), author: String::new() }
    }
}

impl Actor for CataloguePublisher {
    type State = PublisherState;

    async fn started(&mut self, _: &Scope<Self>) -> Result<(), StartError> {
        for dataset in DATASETS {
            let version = datasets::version(&self.ports.database.reader, dataset).await.map_err(StartError::new)?;
            let rows = datasets::read::count(&self.ports.database.reader, dataset).await.map_err(StartError::new)?;
            self.datasets.insert(dataset, DatasetState { version, rows });
        }
        Ok(())
    }

    fn observe(&self) -> PublisherState {
        // Somebody who watches actors may have no right to see prices or cashiers.
        let mut import = self.ports.desk.progress.borrow().clone();
        import.columns = ImportColumns::default();
        import.changes.clear();
        import.notes.clear();
        import.questions.clear();
        PublisherState { datasets: self.datasets.clone(), import }
    }
}

impl Handle<PutItems> for CataloguePublisher {
    async fn handle(&mut self, mut message: PutItems, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        require_at_most(message.items.len(), ROWS_MAX)?;
        message.items.iter().try_for_each(rules::check_item)?;
        let classes = TaxClasses::read(&self.ports.database.reader).await.map_err(not_stored)?;
        for item in &mut message.items {
            classes.complete(item).map_err(|invalid| InvalidRecord::Item(item.code.clone(), invalid))?;
        }
        self.publish(ITEMS, DatasetChange::PutItems(message.items)).await
    }
}

impl Handle<RemoveItems> for CataloguePublisher {
    async fn handle(&mut self, message: RemoveItems, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        require_at_most(message.codes.len(), ROWS_MAX)?;
        self.publish(ITEMS, DatasetChange::Remove(message.codes.into_iter().map(|code| code.0).collect())).await
    }
}

impl Handle<PutBarcodeRules> for CataloguePublisher {
    async fn handle(&mut self, message: PutBarcodeRules, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        require_at_most(message.rules.len(), ROWS_MAX)?;
        message.rules.iter().try_for_each(rules::check_rule)?;
        let rows =
            message.rules.iter().map(|rule| (rules::rule_key(&rule.prefix, rule.length), to_body(rule))).collect();
        self.publish(BARCODE_RULES, DatasetChange::Put(rows)).await
    }
}

/// While it is written and logged, an item is in memory five times.
const ITEMS_AT_ONCE: usize = 1_000;

enum DatasetChange {
    PutItems(Vec<Item>),
    Put(Vec<(String, Vec<u8>)>),
    Remove(Vec<String>),
}

impl CataloguePublisher {
    /// Write, commit, update the counters, notify the link.
    async fn publish(&mut self, dataset: &'static str, change: DatasetChange) -> Result<PublishSummary, PublishError> {
        let written = self.write(dataset, change).await.map_err(not_stored)?;
        Ok(self.committed(dataset, written))
    }

    fn committed(&mut self, dataset: &'static str, written: WriteSummary) -> PublishSummary {
        let state = self.datasets.entry(dataset).or_default();
        state.version = written.published.version;
        state.rows = (state.rows + written.added).saturating_sub(written.removed);
        if written.published.changed > 0 {
            (self.ports.bell)();
        }
        written.published
    }

    async fn write(&self, dataset: &'static str, change: DatasetChange) -> Result<WriteSummary, DbErr> {
        let transaction = self.ports.database.begin().await?;
        let written = match change {
            DatasetChange::PutItems(items) if items.len() > ITEMS_AT_ONCE => {
                self.write_many_items(&transaction, items).await?
            }
            change => self.write_logged(&transaction, dataset, change).await?,
        };
        transaction.commit().await?;
        Ok(written)
    }

    async fn write_many_items(
        &self,
        transaction: &DatabaseTransaction,
        items: Vec<Item>,
    ) -> Result<WriteSummary, DbErr> {
        let count = items.len() as u64;
        // If a code comes twice, the last item counts.
        let last_index: HashMap<_, _> =
            items.iter().enumerate().map(|(index, item)| (item.code.clone(), index)).collect();
        let mut rest = items
            .into_iter()
            .enumerate()
            .filter(|(index, item)| last_index[&item.code] == *index)
            .map(|(_, item)| item)
            .peekable();

        let mut total = WriteSummary {
            published: PublishSummary { version: 0, changed: 0, unchanged: count },
            added: 0,
            removed: 0,
        };
        while rest.peek().is_some() {
            let part = DatasetChange::PutItems(rest.by_ref().take(ITEMS_AT_ONCE).collect());
            let WriteSummary { published, added, .. } = self.write_logged(transaction, ITEMS, part).await?;
            total.published.version = published.version;
            total.published.changed += published.changed;
            total.published.unchanged -= published.changed;
            total.added += added;
        }
        Ok(total)
    }

    async fn write_logged(
        &self,
        transaction: &DatabaseTransaction,
        dataset: &'static str,
        change: DatasetChange,
    ) -> Result<WriteSummary, DbErr> {
        let keys: Vec<String> = match &change {
            DatasetChange::PutItems(items) => items.iter().map(|item| item.code.0.clone()).collect(),
            DatasetChange::Put(rows) => rows.iter().map(|(key, _)| key.clone()).collect(),
            DatasetChange::Remove(keys) => keys.clone(),
        };

        if dataset == OPERATORS {
            let mut bodies = BTreeMap::from_iter(keys.iter().map(|number| (number.as_str(), None)));
            if let DatasetChange::Put(rows) = &change {
                bodies.extend(rows.iter().map(|(number, body)| (number.as_str(), Some(&body[..]))));
            }
            former_names::keep(transaction, &self.ports.clock, &bodies).await?;
        }

        let before = log::PreviousRows::read(transaction, dataset, keys).await?;
        let written = match change {
            DatasetChange::PutItems(items) => {
                let now = self.ports.clock.now();
                let rows = items.into_iter().map(|item| PutItem { item, now }).collect();
                rows::put(transaction, dataset, rows).await?
            }
            DatasetChange::Put(rows) => rows::put(transaction, dataset, rows).await?,
            DatasetChange::Remove(keys) => {
                if dataset == ITEMS {
                    archive::keep(transaction, &self.ports.clock, &keys).await?;
                }
                rows::remove(transaction, dataset, keys).await?
            }
        };
        before.log(transaction, &self.author, self.ports.clock.now_ms()).await?;
        Ok(written)
    }
}

fn require_at_most(count: usize, count_max: usize) -> Result<(), PublishError> {
    if count > count_max { Err(PublishError::TooMany { count, count_max }) } else { Ok(()) }
}

fn not_stored(error: impl fmt::Display) -> PublishError {
    PublishError::NotStored(error.to_string())
}
