//! The supervised tree of a head office: its own children are listed here, those of features in
//! [`crate::features`].
//!
//! | path | what it is | when it fails |
//! | --- | --- | --- |
//! | `http/server` | pages, interfaces, operations, and what the stores' links go through | restarted at the same address |
//! | `database/disk` | warns when the disk is nearly full | restarted |
//! | `database/writes` | raises an alarm when nothing can be stored | restarted |
//! | `database/months` | on PostgreSQL: creates table partitions for coming months | restarted; it works well ahead |
//! | `database/directory` | keeps the records of stores and tills in memory | restarted; pages show the last ones |
//! | `processes/bells` | tells the other processes about new datasets | restarted; gateways notice on their own |
//! | `processes/root` | answers account requests of stores at other processes | restarted; stores ask again |
//! | `processes/partitions` | the leases of what this process ingests | restarted; others take over what expires |
//! | `processes/ingest` | applies what gateways offer | restarted; unanswered batches are offered again |
//! | `processes/answers` | passes answers on to the gateway's offers | restarted; cursors are checked instead |
//! | `link/down` | the stores' links | restarted; stores redial |
//! | `link/processes` | reports links to other processes, which show them and refuse copies | restarted |
//!
//! The group `processes` exists only if the head office has several: `root` in those that may keep the accounts,
//! `partitions` and `ingest` in those that ingest. `link/down` only acts on request and exists in every process.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use backoffice::answers::TradeAnswers;
use backoffice::ledger::TradeLedger;
use backoffice::now::TradeNow;
use business::records::Records;
use business::registering::register;
use chrono::FixedOffset;
use dataserver::import::records::Importer;
use link::admit::Admit;
use link::apply::{Peer, PeerRole};
use link::bell::Bell;
use link::datasets::table::TableDatasets;
use link::downlinks::{DownlinkSettings, Downlinks};
use link::intake::{Here, Intake};
use link::transport::Acceptor;
use messages::v1::catalogue::DATASETS;
use migrations::database::Database;
use processing::keeper::Door;
use processing::machine::root::Root;
use program::directory::DirectoryCache;
use program::feature::{Feature, Host, housekeeping};
use program::recovery::{self, RestoreSteps, TrailWriter};
use program::storage::StorageCheck;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Tree};
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Overflow, Strategy};
use tokio::sync::watch;
use web::server::Serve;
use web::site::Site;

use crate::cluster::Cluster;
use crate::cluster::bells::Bells;
use crate::cluster::gateway::{Answers, Courier};
use crate::cluster::ingest::{Ingest, IngestPorts};
use crate::cluster::links::{Links, Others};
use crate::cluster::partitions::Partitions;
use crate::cluster::root::{AnyRoot, RootService};
use crate::registering::known_nodes;
use crate::settings::{ProcessRole, Settings};

/// Connections that arrive at once when the head office restarts and every store dials.
const LINK_MAILBOX: usize = 1_024;
/// Long enough to finish a batch that is being committed.
const LINK_STOPS_WITHIN: Duration = Duration::from_secs(10);

/// The head office as the nodes below see it.
pub fn me() -> Peer {
    Peer { name: "hq".to_owned(), role: PeerRole::Hq }
}

/// What the features of a head office share.
pub struct Ground {
    pub settings: Settings,
    /// The other processes of this head office, if it has several.
    pub cluster: Option<Cluster>,
    /// Rung when this process has published a dataset.
    pub published: Bell,
    pub trade: watch::Sender<Arc<TradeNow>>,
    /// The time zone in which the chain's day ends last.
    pub last_zone: watch::Sender<Option<FixedOffset>>,
    pub accounts: Door<Root>,
    /// Set by the catalogue, for the features after it.
    pub importer: OnceLock<Importer>,
    pub fleet: fleet::Listening,
}

/// How the tree is reached from outside.
#[derive(Clone)]
pub struct Parts {
    pub http: ActorRef<Serve>,
    pub acceptor: Acceptor,
    pub accounts: Door<Root>,
    pub site: Site,
    pub records: Records,
    pub storage: StorageCheck,
}

/// `admit` decides which stores may link. Fails if NATS cannot be reached or a feature cannot be set up.
pub async fn tree(
    settings: &Settings,
    features: &[Feature<Ground>],
    database: &Database,
    clock: Clock,
    admit: Arc<dyn Admit>,
) -> anyhow::Result<(Tree, Parts)> {
    let cluster = match &settings.nats {
        Some(nats) => Some(Cluster::connect(nats, &settings.listen).await?),
        None => None,
    };
    let (trade, last_zone, accounts, importer, fleet) = Default::default();
    let ground = Ground {
        settings: settings.clone(),
        cluster,
        published: Bell::new(),
        trade,
        last_zone,
        accounts,
        importer,
        fleet,
    };
    let datasets = Arc::new(TableDatasets::new(database.clone()));
    let directory = DirectoryCache::open(datasets.clone()).await?;
    let clock = clock.following(directory.subscribe());
    let mut host = Host {
        trail: TrailWriter::new(database.clone()),
        restore_steps: RestoreSteps::default(),
        recoveries: Vec::new(),
        tree: Tree::new(me().name),
        folder: settings.data.clone(),
        database: database.clone(),
        sections: settings.sections.clone(),
        committed: Bell::new(),
        directory,
        datasets,
        datasets_changed: Bell::new(),
        apply: Arc::new(TradeLedger::new(false).tells_last_zone(ground.last_zone.clone())),
        answer: Arc::new(TradeAnswers::new(database.clone(), clock.clone())),
        clock,
    };
    let http = web::server::grow(&mut host.tree);
    recovery::datasets::take_part(&host, &DATASETS, ground.published.clone());
    let storage = housekeeping(&mut host.tree, &settings.data, database);
    host.tree.child(host.directory.follower(&host.datasets_changed));
    let (links, site) = host.grow(&settings.name, features, &ground, |host| links(host, &ground, admit))?;
    let records = Records::new(&host, ground.published.clone());
    // The first page after an upgrade already has the whole list of stores.
    register(&records, &known_nodes(database.clone(), Arc::default()).await?).await?;
    Ok((host.tree, Parts { http, acceptor: links.reference(), accounts: ground.accounts, site, records, storage }))
}

fn links(host: &mut Host, ground: &Ground, admit: Arc<dyn Admit>) -> ChildRef<Downlinks> {
    let intake: Arc<dyn Intake> = match &ground.cluster {
        Some(cluster) => Arc::new(processes(host, ground, cluster)),
        None => Arc::new(Here { database: host.database.clone(), apply: host.apply.clone() }),
    };
    let (build, cluster) =
        (host.downlinks(DownlinkSettings::new(me()).datasets(&DATASETS), admit), ground.cluster.clone());
    let downlinks = ChildSpec::of("link/down", "downlinks", move || {
        let downlinks = build().taken_by(intake.clone());
        match &cluster {
            Some(cluster) => downlinks.beside(Arc::new(Others(cluster.clone()))),
            None => downlinks,
        }
    });
    let tree = host.tree.group("link", Strategy::OneForOne);
    let downlinks = tree.child(downlinks.mailbox(LINK_MAILBOX, Overflow::Refuse).shutdown_timeout(LINK_STOPS_WITHIN));
    if let Some(cluster) = ground.cluster.clone() {
        let links = Links { cluster, own: downlinks.reference(), lives: downlinks.reference() };
        tree.child(ChildSpec::of("link/processes", "links", move || links.clone()));
    }
    downlinks
}

/// Connects this process to the others: requests go to the one that keeps the accounts, documents to the courier.
fn processes(host: &mut Host, ground: &Ground, cluster: &Cluster) -> Courier {
    let Host { tree, database, committed, datasets_changed, apply, answer, .. } = host;
    tree.group("processes", Strategy::OneForOne);
    let bells =
        Bells { cluster: cluster.clone(), published: ground.published.clone(), changed: datasets_changed.clone() };
    tree.child(ChildSpec::of("processes/bells", "bells", move || bells.clone()));
    if ground.settings.does(ProcessRole::Root) {
        let (cluster, door, answer) = (cluster.clone(), ground.accounts.clone(), answer.clone());
        let service = move || RootService::new(cluster.clone(), door.clone(), answer.clone());
        tree.child(ChildSpec::of("processes/root", "root_service", service));
    }
    if ground.settings.does(ProcessRole::Ingest) {
        let (cluster, database) = (cluster.clone(), database.clone());
        let partitions = Partitions { database: database.clone(), cluster: cluster.clone() };
        tree.child(ChildSpec::of("processes/partitions", "partitions", move || partitions.clone()));
        let ports = IngestPorts { cluster, database, apply: apply.clone(), committed: committed.clone() };
        tree.child(ChildSpec::of("processes/ingest", "ingest", move || Ingest::new(ports.clone())));
    }
    let courier = Courier::new(cluster.clone(), database.clone(), apply.clone());
    let answers = Answers(courier.clone());
    tree.child(ChildSpec::of("processes/answers", "gateway_answers", move || answers.clone()));
    *answer = Arc::new(AnyRoot::new(cluster.clone(), ground.accounts.clone(), answer.clone()));
    courier
}
