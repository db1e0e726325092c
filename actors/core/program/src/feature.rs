//! A feature as one row in a server's list: its actors, pages, settings section, commands, and its part in a restore.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use db::database::Database;
use db::partitions::PartitionShare;
use db::secrets::SecretBox;
use link::admit::Admit;
use link::apply::DocumentPipeline;
use link::datasets::table::TableDatasets;
use link::downlinks::{DownlinkSettings, Downlinks};
use link::notifier::Notifier;
use link::requests::RequestRouter;
use runtime::clock::{Clock, ClockGuard};
use runtime::disk::Disk;
use runtime::node::{ChildRef, Tree};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::{ChildSpec, Strategy};
use sea_orm::DbBackend;
use serde::de::DeserializeOwned;
use tokio::sync::watch;
use web::rights::{Right, RightRegistry};
use web::site::{Pages, Site};

use crate::commands::{Commands, RunCommand};
use crate::directory::DirectoryCache;
use crate::events::EventPublisher;
use crate::idempotency::StoredAnswers;
use crate::mail::Mailer;
use crate::recovery::{FeatureRecovery, RestoreSteps, TrailWriter};
use crate::settings::{ConfigSection, ConfigSections};
use crate::storage::StorageCheck;

/// Partitions are created two months ahead, so a failed attempt leaves weeks to retry.
const PARTITION_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
/// An operator may bring the key while the server runs.
const SEALING_INTERVAL: Duration = Duration::from_secs(600);

/// The actor that holds the links of the nodes below.
pub type DownlinksHandle = ChildRef<Downlinks>;
/// The feature's pages, if it has any. An error keeps the node from starting.
pub type Registration = anyhow::Result<Option<Pages>>;

/// Both a head office and a store server offer this to their features while the tree is built.
pub struct NodeContext {
    pub tree: Tree,
    /// The node's data folder.
    pub folder: PathBuf,
    pub database: Database,
    pub secrets: SecretBox,
    pub clock: Clock,
    pub sections: ConfigSections,
    /// Rung when documents from below were committed.
    pub committed: Notifier,
    /// This process follows the documents of these stores. The share is empty in a process that does not ingest.
    pub partitions: watch::Receiver<PartitionShare>,
    pub datasets: Arc<TableDatasets>,
    /// Rung when a dataset has changed.
    pub datasets_changed: Notifier,
    /// The business, its stores and their tills.
    pub directory: DirectoryCache,
    /// Applies documents from below. A feature that starts before the links may add a hook to it.
    pub apply: DocumentPipeline,
    pub events: EventPublisher,
    pub mailer: Mailer,
    /// Answers requests from below. Only a feature that starts before the links can add its routes.
    pub requests: RequestRouter,
    pub trail: TrailWriter,
    pub restore_steps: RestoreSteps,
    /// Each feature of this server declares its part in a restore.
    pub recoveries: Vec<FeatureRecovery>,
}

enum Register<N> {
    BeforeLinks(fn(&mut NodeContext, &N) -> Registration),
    AfterLinks(fn(&mut NodeContext, &N, &DownlinksHandle) -> Registration),
}

/// `N` is what only one kind of node offers. A feature that is generic over it fits both lists.
pub struct Feature<N> {
    register: Register<N>,
    pub recovery: FeatureRecovery,
    pub section: Option<ConfigSection>,
    pub commands: Option<Commands>,
    rights: Vec<Right>,
}

impl<N> Feature<N> {
    /// `register` adds a group with the feature's actors to the tree. They start before the links and stop after them.
    pub fn new(recovery: FeatureRecovery, register: fn(&mut NodeContext, &N) -> Registration) -> Feature<N> {
        Feature {
            register: Register::BeforeLinks(register),
            recovery,
            section: None,
            commands: None,
            rights: Vec::new(),
        }
    }

    /// Makes a feature that starts after the links, because its actors query them.
    pub fn after_links(
        recovery: FeatureRecovery,
        register: fn(&mut NodeContext, &N, &DownlinksHandle) -> Registration,
    ) -> Feature<N> {
        Feature {
            register: Register::AfterLinks(register),
            recovery,
            section: None,
            commands: None,
            rights: Vec::new(),
        }
    }

    /// The optional table `[name]` of the settings file; `register` finds it in [`NodeContext::sections`].
    pub fn section<S: DeserializeOwned + Send + Sync + 'static>(self, name: &'static str) -> Feature<N> {
        Feature { section: Some(ConfigSection::of::<S>(name)), ..self }
    }

    /// Makes these rights known to the node's site, besides those that guard its routes.
    pub fn rights(self, rights: RightRegistry) -> Feature<N> {
        Feature { rights: rights.iter().collect(), ..self }
    }

    pub fn commands<C: RunCommand>(self) -> Feature<N> {
        Feature { commands: Some(Commands::of::<C>()), ..self }
    }
}

impl NodeContext {
    /// Registers `features`, and `links` in their midst. The site is called `name`; its menu follows the list.
    pub fn register<N>(
        &mut self,
        name: &str,
        features: &[Feature<N>],
        node: &N,
        links: impl FnOnce(&mut NodeContext) -> DownlinksHandle,
    ) -> anyhow::Result<(DownlinksHandle, Site)> {
        self.recoveries = features.iter().map(|feature| feature.recovery).collect();
        crate::idempotency::take_part_in_restores(self);
        crate::events::take_part_in_restores(self);
        // It stops after the features, so that it writes their last actions.
        let trail = self.trail.clone();
        self.tree.group("trail", Strategy::OneForOne);
        self.tree.child(ChildSpec::of("trail/writer", "trail_writer", move || trail.clone()));
        let secrets = self.secrets.clone();
        let database = self.database.clone();
        let seal = async move || secrets.seal_stored(&database).await;
        self.tree.child(PeriodicTask::spec("database/secrets", Duration::ZERO, SEALING_INTERVAL, seal));
        let mut pages = vec![None; features.len()];
        for (feature, pages) in features.iter().zip(&mut pages) {
            if let Register::BeforeLinks(register) = feature.register {
                *pages = register(self, node)?;
            }
        }
        self.requests.check()?;
        let links = links(self);
        for (feature, pages) in features.iter().zip(&mut pages) {
            if let Register::AfterLinks(register) = feature.register {
                *pages = register(self, node, &links)?;
            }
        }
        let observed = |(pages, recovery): (Option<Pages>, &FeatureRecovery)| {
            Some(pages?.observed(self.trail.observer(*recovery)))
        };
        let pages = pages.into_iter().zip(&self.recoveries).filter_map(observed);
        let pages = pages.chain([web::shell_pages::pages(), web::openapi::pages(), web::ops::menu_entry()]).collect();
        let rights = features.iter().flat_map(|feature| &feature.rights).copied().collect();
        Ok((links, self.site(name, pages).with_rights(rights)))
    }

    pub(crate) fn site(&self, name: &str, pages: Vec<Pages>) -> Site {
        let answers = StoredAnswers { database: self.database.clone(), clock: self.clock.clone() };
        let site = Site::new(name, self.clock.clone(), pages);
        site.with_directory(self.directory.subscribe()).with_answers(Arc::new(answers))
    }

    /// A factory for the actor of the links, with the handlers that features have added by now.
    pub fn downlinks(&self, settings: DownlinkSettings, admit: Arc<dyn Admit>) -> impl Fn() -> Downlinks + use<> {
        let database = self.database.clone();
        let apply = Arc::new(self.apply.clone());
        let answer = Arc::new(self.requests.clone());
        let changed = self.datasets_changed.clone();
        let committed = self.committed.clone();
        let settings = settings.clock(self.clock.clone());
        let datasets = self.datasets.clone();
        move || {
            Downlinks::new(database.clone(), settings.clone(), admit.clone(), apply.clone())
                .datasets_from(datasets.clone(), changed.clone())
                .answers(answer.clone())
                .notify_on_commit(committed.clone())
        }
    }
}

/// Add the groups `clock` and `database` of a server. The second watches the disk and, on PostgreSQL, creates the coming
/// months' partitions.
pub fn housekeeping(tree: &mut Tree, folder: &Path, database: &Database) -> StorageCheck {
    ClockGuard::watch(tree);
    tree.group("database", Strategy::OneForOne).child(Disk::of(folder).monitor());
    let storage = StorageCheck::new(folder, database, tree.concerns());
    tree.child(storage.clone().monitor());
    let writer = database.writer.clone();
    if writer.get_database_backend() == DbBackend::Postgres {
        let partition = async move || db::months::create_partitions(&writer).await;
        tree.child(
            PeriodicTask::spec("database/months", Duration::ZERO, PARTITION_INTERVAL, partition).kind("month_keeper"),
        );
    }
    storage
}
