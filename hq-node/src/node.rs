//! A running head office, started and stopped through one handle that works on every thread.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use access::sign_in::{self, PeopleTable};
use anyhow::Context;
use dataserver::pages::{CatalogueState, PublisherHandle};
use db::database::Database;
use link::admit::{KeysAndTokens, TokenTable};
use link::apply::{Peer, PeerRole};
use link::discovery::MulticastResponder;
use link::gate::LinkGate;
use link::transport::Acceptor;
use link::trust::browsers::BrowserCertificate;
use processing::ledger_writer::LedgerHandle;
use processing::machine::root::Root;
use program::feature::Feature;
use program::server_database;
use runtime::clock::Clock;
use runtime::node::Node;
use web::client::TrustedProxies;
use web::ops::{OpsState, OpsToken};
use web::rights::Role;
use web::server::{Routes, Serve};
use web::site::{Site, StoreSite};

use crate::cluster::keys::open_authority;
use crate::features;
use crate::front::HttpFront;
use crate::pools::DatabasePools;
use crate::settings::{HqSettings, ProcessRole};
use crate::tree::{self, HqDeps, HqHandles};

/// Threads that serve pages. Most of the work is committing, which a single writer does.
const HTTP_THREADS: usize = 2;
/// If the accounts are not open by then, another process keeps them, or they will open later.
const ACCOUNTS_TIMEOUT: Duration = Duration::from_secs(3);

/// Access to the head office for other code in this process. Cheap to clone.
#[derive(Clone)]
pub struct HqNode {
    node: Node,
    address: SocketAddr,
    pools: DatabasePools,
    handles: HqHandles,
    first_password: Option<String>,
    front: Arc<HttpFront>,
    routes: Routes,
    /// `None` without TLS.
    browsers: Option<Arc<BrowserCertificate>>,
    _announcement: Option<Arc<MulticastResponder>>,
}

async fn open_database(settings: &HqSettings) -> anyhow::Result<Database> {
    let data = &settings.data;
    std::fs::create_dir_all(data).with_context(|| format!("the data folder {} cannot be created", data.display()))?;
    let location = settings.location()?;
    let database = server_database::open_for_node(&location, data).await?;
    if settings.does(ProcessRole::Web) && settings.admin_password.is_some() {
        sign_in::first(&database, Role::HqAdmin, settings.admin_password.as_deref()).await?;
    }
    Ok(database)
}

async fn admit_configured_stores(settings: &HqSettings, database: &Database) -> anyhow::Result<TokenTable> {
    let tokens = TokenTable::new(database.clone());
    for store in &settings.stores {
        let peer = Peer { name: store.store.as_str().to_owned(), role: PeerRole::Store };
        tokens.add(&peer, &store.token).await?;
    }
    Ok(tokens)
}

fn ops_state(settings: &HqSettings, node: &Node, handles: &HqHandles) -> anyhow::Result<OpsState> {
    let token = match &settings.ops_token {
        Some(token) => OpsToken::new(token).context("\"ops_token\" in the settings")?,
        None => OpsToken::random(),
    };
    let ops = OpsState::new(node.clone(), token, |registry| {
        fleet::register_metrics(&handles.site, registry);
        stock::register_metrics(&handles.site, registry);
    });
    Ok(ops.with_readiness_check(handles.storage.readiness_check()))
}

impl HqNode {
    /// Start on the machine's clock. Call this on a thread that runs an actix system; the actors live there.
    pub async fn start(settings: HqSettings) -> anyhow::Result<HqNode> {
        HqNode::start_at(settings, Clock::system()).await
    }

    /// Start with `clock` as the shop's clock.
    pub async fn start_at(settings: HqSettings, clock: Clock) -> anyhow::Result<HqNode> {
        HqNode::start_with(settings, clock, &features::all()).await
    }

    /// Start with another list of features than [`features::all`].
    pub async fn start_with(
        settings: HqSettings,
        clock: Clock,
        features: &[Feature<HqDeps>],
    ) -> anyhow::Result<HqNode> {
        let data = &settings.data;
        let pools = DatabasePools::divide(open_database(&settings).await?).await?;
        let database = pools.general.clone();
        let tokens = admit_configured_stores(&settings, &database).await?;

        let authority = open_authority(&settings, &database).await?;
        let gate = LinkGate::new(database.clone(), authority, tree::me())?;
        let tls = settings.link.listener(&settings.listen, &gate)?;
        let admit = Arc::new(KeysAndTokens { gate: gate.clone(), tokens: settings.link.admitting(tokens) });

        let (tree, handles) = tree::tree(&settings, features, &pools, clock, admit).await?;
        let node = tree.start().await;
        if settings.does(ProcessRole::Root) {
            // The accounts are loaded in the background, or another process keeps them.
            handles.accounts.opens_within(ACCOUNTS_TIMEOUT).await;
        }

        let ops = ops_state(&settings, &node, &handles)?;

        let browsers = tls.as_ref().map(|tls| tls.browsers.clone());
        let site = match browsers.clone() {
            Some(browsers) => handles.site.with_pages(access::trust_pages(browsers, node.concerns())),
            None => handles.site.clone(),
        };

        let people = PeopleTable::new(database.clone());
        let front = HttpFront {
            settings: settings.clone(),
            ops,
            gate,
            acceptor: handles.acceptor.clone(),
            accounts: handles.accounts.clone(),
            site,
            people,
            concerns: node.concerns().clone(),
        };

        let routes = Routes::new(front.clone().routes());
        let serve = Serve {
            address: settings.listen.clone(),
            tls: tls.map(|tls| tls.config),
            plain_on_loopback: settings.link.plain_on_loopback,
            plain_path: None,
            https: front.is_https(),
            proxies: TrustedProxies::new(&settings.link.trusted_proxies),
            threads: HTTP_THREADS,
            routes: routes.clone(),
        };
        let serving = handles.http.ask(serve).await?;
        let address = serving.with_context(|| format!("the address {} cannot be listened on", settings.listen))?;

        // This comes last, because a password that a failed start generated would never be shown.
        let makes_admin = settings.does(ProcessRole::Web) && settings.first_run.is_none();
        let first_password = if makes_admin { sign_in::first(&database, Role::HqAdmin, None).await? } else { None };
        tracing::info!(address = %address, data = %data.display(), "head office is up");
        // Several gateways would all claim one name.
        let announce = || settings.link.announce(front.gate.authority(), address).map(Arc::new);
        let _announcement = if settings.nats.is_none() { announce() } else { None };
        Ok(HqNode {
            node,
            address,
            pools,
            handles,
            first_password,
            front: Arc::new(front),
            routes,
            browsers,
            _announcement,
        })
    }

    /// The address on which it listens.
    pub fn addr(&self) -> SocketAddr {
        self.address
    }

    /// The address of its pages.
    pub fn pages_url(&self) -> String {
        let scheme = if self.browsers.is_some() { "https" } else { "http" };
        format!("{scheme}://{}", self.address)
    }

    /// Returns the certificate that browsers see, if the head office has TLS.
    pub fn browser_certificate(&self) -> Option<Arc<BrowserCertificate>> {
        self.browsers.clone()
    }

    /// From now on also serve the pages that only `store` has. With `admits_staff`, the people of its tills may sign in
    /// with their numbers and PINs. Sessions and connections go on.
    pub fn serve_store_pages(&self, store: &StoreSite<'_>, admits_staff: bool) {
        let site = self.front.site.with_store(store);
        self.handles.reports.send_replace(site.reports.clone());
        let people = self.front.people.clone().with_waiters(admits_staff.then(|| store.store.clone()));
        self.routes.replace(HttpFront { site, people, ..HttpFront::clone(&self.front) }.routes());
    }

    /// The actor that accepts the links of stores in this process.
    pub fn acceptor(&self) -> Acceptor {
        self.handles.acceptor.clone()
    }

    /// The password that was generated for "admin", if this was the first start.
    pub fn first_password(&self) -> Option<&str> {
        self.first_password.as_deref()
    }

    /// Its pages.
    pub fn site(&self) -> &Site {
        &self.handles.site
    }

    pub fn node(&self) -> &Node {
        &self.node
    }

    pub fn database(&self) -> &Database {
        &self.pools.general
    }

    /// The root of customer accounts.
    pub fn accounts(&self) -> &LedgerHandle<Root> {
        &self.handles.accounts
    }

    /// Changes what it publishes to the tills.
    pub fn changes(&self) -> PublisherHandle {
        self.site().app_state::<CatalogueState>().expect("a head office has a catalogue").change.clone()
    }

    /// It takes the steps of imports of items and cashiers.
    pub fn importer(&self) -> dataserver::import::records::RecordImporter {
        self.site().app_state::<CatalogueState>().expect("a head office has a catalogue").importer.clone()
    }

    /// Its promotions and price documents.
    pub fn promotions(&self) -> promotions::book::PromotionBook {
        self.site().app_state::<promotions::book::PromotionBook>().expect("a head office has promotions").clone()
    }

    /// Its stock ledger.
    pub fn stock(&self) -> stock::Stock {
        stock::Stock::new(self.database().clone(), self.site().clock.clone())
    }

    /// Let a store link with `token`.
    pub async fn admit_store(&self, store: &domain::ids::StoreId, token: &str) -> anyhow::Result<()> {
        let peer = Peer { name: store.as_str().to_owned(), role: PeerRole::Store };
        TokenTable::new(self.database().clone()).add(&peer, token).await?;
        Ok(business::registering::register_nodes(self.records(), &[peer.name]).await?)
    }

    /// The records of the business, its stores and their tills.
    pub fn records(&self) -> &business::records::BusinessRecords {
        &self.handles.records
    }

    /// Stop in order: first the actors, which tell the stores when to reconnect, then their lines, then the database.
    pub async fn shutdown(self) {
        let late_actors = self.node.shutdown().await;
        if !late_actors.is_empty() {
            tracing::warn!(actors = ?late_actors, "actors did not stop in time");
        }
        if let Err(error) = self.pools.close().await {
            tracing::warn!(error = %error, "the database was not closed in order");
        }
    }
}
