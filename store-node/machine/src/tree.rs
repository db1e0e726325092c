//! The supervised children of a store's machines, in starting order. Those of features come from [`crate::features`].
//!
//! Till and server are two nodes, each with its own database and tree, even if one process runs both: a store server
//! that fails must not stop the till next to it.

use std::sync::Arc;
use std::time::Duration;

use backoffice::answers::TradeAnswers;
use backoffice::ledger::TradeLedger;
use cashier::pole::PoleDisplay;
use cashier::scanner::Scanner;
use cashier::{CashierScreen, ScreenOptions, SettingSource};
use dataserver::owner::{CatalogueOwner, StoreDatasets};
use db::database::Database;
use domain::ids::{StoreId, TillAddress, TillId};
use futures_util::FutureExt;
use licence::till::LeaseClient;
use link::apply::{Peer, PeerRole};
use link::datasets::DatasetSink;
use link::datasets::table::TableDatasets;
use link::downlinks::DownlinkSettings;
use link::gate::LinkGate;
use link::identity::NOTE_FILE;
use link::inbox::ApplyAgain;
use link::notifier::Notifier;
use link::requests::Question;
use link::uplink::{Uplink, UplinkSettings};
use messages::v1::catalogue::DATASETS;
use messages::v1::view::TillView;
use processing::ledger_writer::LedgerHandle;
use processing::root_client::RootClient;
use program::directory::DirectoryCache;
use program::feature::{Feature, NodeContext, housekeeping};
use program::recovery::{self, RestoreSteps, TrailWriter};
use promotions::store::PricedItems;
use restaurant::tree::TillDesk;
use runtime::node::{ChildRef, Tree};
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Overflow, Strategy};
use scales::shop::ShopNow;
use tickets::office::BoxOfficeHandle;
use till::catalogue::Catalogue;
use till::receipt_text::money_in;
use till::{Till, TillPorts, TillRestore};
use tokio::sync::watch;

use crate::catering::{self, CateringDatabases};
use crate::nodes::{self, ScreenParts, ServerNode, ServerParts, TillNode, TillParts};
use crate::outfit::Equipment;
use crate::outfit::fitted::{FittedDisplay, FittedScanner};
use crate::outfit::fitter::{ActiveEquipment, EquipmentSync, MakeParticipants, RecordFollower};
use crate::window::{self, TerminalWindow};
use crate::{managing, ticketing};

/// Scans that may wait while a receipt is being fiscalised.
const TILL_MAILBOX: usize = 64;
/// A fiscal device may take this long to finish the current receipt.
const TILL_SHUTDOWN: Duration = Duration::from_secs(60);

/// A till: the line to its store, the till itself, the view for its screens, and the screen.
pub async fn till(
    parts: TillParts,
    database: Database,
    catalogue: Catalogue,
    catering: Option<CateringDatabases>,
    tickets: Option<Database>,
) -> TillNode {
    let store = parts.settings.store.clone();
    let number = parts.settings.till;
    let address = TillAddress { store: store.clone(), till: number };
    let name = address.to_string();
    let folder = nodes::till_folder(&parts.data, &store, number);
    let mut tree = Tree::new(name.clone());
    let http = web::server::register(&mut tree);
    if let Some(months) = parts.kept {
        let retention = till::old::retention(database.clone(), parts.clock.clone(), months);
        tree.group("database", Strategy::OneForOne).child(retention);
    }

    // The line fails on its own: selling does not need it.
    tree.group("line", Strategy::OneForOne);
    let outbox_bell = Notifier::new();
    let (compared_sender, compared) = watch::channel(false);
    let uplink = tree.child(till_uplink(&parts, database.clone(), &catalogue, outbox_bell.clone(), compared_sender));
    let TillParts { settings, clock, disk, device, counter, display, scanner, screen, product, outfitter, .. } = parts;
    // The licence stops before the uplink, so that it can give its seat back.
    let licence =
        parts.computer.map(|computer| LeaseClient::new(product, &folder, computer, clock.clone(), uplink.reference()));
    let keeper =
        licence.clone().map(|keeper| tree.child(ChildSpec::of("line/licence", "lease_keeper", move || keeper.clone())));

    // Orders, kitchen printers and seats fail on their own too.
    let desk =
        catering.as_ref().map(|catering| catering.register_replica(&mut tree, number, &clock, uplink.reference()));
    let office = tickets
        .clone()
        .map(|database| tickets::tree::register_office(&mut tree, number, database, &clock, uplink.reference()));
    let language = screen.as_ref().map(|screen| screen.options.language).unwrap_or_default();

    // A till that fails comes back with the same open receipt.
    tree.group("sales", Strategy::OneForOne);
    let (views, till_views) = till::views();
    let participants = participants(store.clone(), desk.clone(), office.clone());
    let is_turned_out = settings.is_turned_out.clone();
    let outfit = Equipment { settings, language, device: device.clone(), counter: counter.clone(), display, scanner };
    let ports = TillPorts {
        database: database.clone(),
        catalogue: catalogue.clone(),
        clock: clock.clone(),
        disk,
        device,
        upstream: Some(uplink.reference()),
        views: Some(views),
        outbox_bell: Some(outbox_bell),
        compared: Some(compared.clone()),
        counter,
        participants: participants(language),
        licence: keeper.map(|keeper| keeper.reference()),
    };

    let active = watch::Sender::new(ActiveEquipment { outfit, ports });
    let in_force = active.clone();
    let open_till = move || {
        let ActiveEquipment { outfit, ports } = in_force.borrow().clone();
        Till::open(outfit.settings, ports).boxed_local()
    };
    let (trouble, troubles) = watch::channel(None);
    let till = tree.child(
        ChildSpec::new("sales/till", "till", window::telling(open_till, trouble))
            .mailbox(TILL_MAILBOX, Overflow::Refuse)
            .shutdown_timeout(TILL_SHUTDOWN),
    );

    // The screen stays up while the till cannot start, and says why.
    tree.group("screen", Strategy::RestForOne);
    let (screens, screen_views) = watch::channel(Arc::new(TerminalWindow::blank(store, number)));
    let (message, messages) = watch::channel(None);
    let window = TerminalWindow {
        messages,
        show: till.reference(),
        link: uplink.reference(),
        till_views,
        screens,
        clock,
        licence: licence.clone(),
        line: None,
        is_turned_out,
    };
    tree.child(ChildSpec::of("screen/window", "window", move || window.clone()));
    let sources =
        ScreenSources { till: &till, views: &screen_views, active: &active, may_gain_devices: outfitter.is_some() };
    sources.add_display(&mut tree);
    if let Some(ScreenParts { options, is_counter, quit }) = screen {
        let plugin = match &desk {
            Some(desk) => Some(restaurant::tui::plugin(desk.clone(), is_counter, catering::KITCHEN_TEXTS)),
            None => office.clone().map(|office| ticketing::screen(office, till.reference())),
        };
        sources.add_cashier_screen(&mut tree, ScreenOptions { trouble: Some(troubles), plugin, ..options }, quit);
    }

    let link = uplink.reference();
    let orders = till.reference();
    let follower = outfitter.map(|outfitter| RecordFollower { outfitter, address, catalogue: catalogue.clone() });
    if let Some(follower) = follower.clone() {
        let fitter =
            EquipmentSync { follower, till: till.reference(), views: screen_views.clone(), active, participants };
        tree.group("outfit", Strategy::OneForOne).child(fitter.spec("outfit/fitter"));
    }
    let local = managing::till::LocalTill {
        link,
        orders,
        views: screen_views.clone(),
        message,
        database: database.clone(),
        follower,
    };
    fleet::register_at_till(&mut tree, name, Arc::new(local), uplink.reference());

    TillNode {
        node: tree.start().await,
        http,
        commands: till.reference(),
        show: till.reference(),
        line: uplink.reference(),
        link: uplink.reference(),
        compared,
        views: screen_views,
        database,
        catalogue,
        licence,
        catering,
        desk,
        tickets,
        office,
    }
}

fn till_uplink(
    parts: &TillParts,
    database: Database,
    catalogue: &Catalogue,
    committed: Notifier,
    compared: watch::Sender<bool>,
) -> ChildSpec<Uplink> {
    let store = &parts.settings.store;
    let number = parts.settings.till;
    let (pause_min, pause_max) = parts.reconnect;
    let settings = UplinkSettings::new(till_peer(store, number), parts.token.clone())
        .datasets(&DATASETS)
        .reconnect(pause_min, pause_max)
        .credentials(parts.credentials.clone());
    let dial = parts.dial.clone();
    let note = nodes::till_folder(&parts.data, store, number).join(NOTE_FILE);
    let restore = Arc::new(TillRestore);
    let sink = catalogue.sink();

    ChildSpec::of("line/uplink", "uplink", move || {
        let sink = Some(Arc::new(sink.clone()) as Arc<dyn DatasetSink>);
        Uplink::new(database.clone(), dial.clone(), settings.clone(), sink, committed.clone(), Notifier::new())
            .restores(restore.clone())
            .notes_in(note.clone())
            .tells(compared.clone())
    })
}

/// The children of the group `screen` are built from these.
struct ScreenSources<'a> {
    till: &'a ChildRef<Till>,
    views: &'a watch::Receiver<Arc<TillView>>,
    active: &'a watch::Sender<ActiveEquipment>,
    /// A till that follows its record may get a display or a scanner later.
    may_gain_devices: bool,
}

impl ScreenSources<'_> {
    /// A broken display does not stop anybody.
    fn add_display(&self, tree: &mut Tree) {
        if self.may_gain_devices || self.active.borrow().outfit.display.is_some() {
            let views = self.views.clone();
            let active = self.active.subscribe();
            let pole = move || PoleDisplay::new(Box::new(FittedDisplay::new(active.clone())), views.clone(), money_in);
            tree.child(ChildSpec::of("screen/display", "display", pole));
        }
    }

    fn add_cashier_screen(&self, tree: &mut Tree, mut options: ScreenOptions, quit: watch::Sender<bool>) {
        let codes = options.scanner.clone();
        let active = self.active.subscribe();
        let language_now: SettingSource<_> = Arc::new(move || active.borrow().outfit.language);
        options.language_now = Some(language_now);
        let screen = CashierScreen::spec("screen/cashier", self.till.reference(), self.views.clone(), options, quit);
        let cashier = tree.child(screen);

        // The scanner starts after the screen, so that the screen does not restart with it.
        if self.may_gain_devices || self.active.borrow().outfit.scanner.is_some() {
            let active = self.active.subscribe();
            let scanner = move || Scanner::new(FittedScanner(active.clone()), codes.clone(), cashier.reference());
            tree.child(ChildSpec::of("screen/scanner", "scanner", scanner));
        }
    }
}

/// The checks of a restaurant and the seats of a venue take part in receipts.
fn participants(store: StoreId, desk: Option<TillDesk>, office: Option<BoxOfficeHandle>) -> MakeParticipants {
    Box::new(move |language| {
        let checks = desk.iter().map(|desk| catering::participant(desk, language));
        checks.chain(office.iter().map(|office| ticketing::participant(office, &store, language))).collect()
    })
}

/// The features of a store server share these.
pub struct StoreDeps {
    pub parts: ServerParts,
    pub scales_database: Database,
    /// `None` unless the store runs OpenService.
    pub catering: Option<CateringDatabases>,
    /// `None` unless it runs OpenShow.
    pub tickets: Option<Database>,
    /// The store's part of the account book, and its line to the head office.
    pub accounts: RootClient,
    /// Takes requests for the head office.
    pub upstream: ActorRef<Question>,
    pub link: ActorRef<link::uplink::Status>,
    pub fleet: fleet::PendingFleet,
    pub shop: watch::Sender<Arc<ShopNow>>,
    /// The items at the prices that are in force here.
    pub items: Arc<PricedItems>,
}

/// A store server: the line to the head office, its features, and the lines to its tills. It passes documents up and
/// datasets down.
pub async fn server(
    mut parts: ServerParts,
    features: &[Feature<StoreDeps>],
    database: Database,
    scales_database: Database,
    gate: LinkGate,
) -> anyhow::Result<ServerNode> {
    let store = parts.store.clone();
    let folder = nodes::store_folder(&parts.data, &store);
    let me = Peer { name: store.to_string(), role: PeerRole::Store };
    let product = parts.sections.get().copied().unwrap_or_default();
    let catering = CateringDatabases::open(product, &folder).await?;
    let tickets = ticketing::open(product, &folder).await?;

    let mut tree = Tree::new(me.name.clone());
    let http = web::server::register(&mut tree);
    let committed = Notifier::new();
    let datasets_changed = Notifier::new();
    let datasets = Arc::new(TableDatasets::new(database.clone()));
    let directory = DirectoryCache::open(datasets.clone()).await?;
    parts.clock = parts.clock.following(directory.subscribe()).of_store(store.as_str());
    let clock = parts.clock.clone();
    let storage = housekeeping(&mut tree, &folder, &database);
    tree.child(directory.follower(&datasets_changed));
    if let Some(months) = parts.kept {
        tree.child(backoffice::old::retention(database.clone(), clock.clone(), months));
    }

    tree.group("hq", Strategy::OneForOne);
    let sink = Arc::new(StoreDatasets::open(&database, datasets.clone(), CatalogueOwner::of(&parts.sections)).await?);
    let own_datasets = sink.own_datasets();
    let (compared_sender, compared) = watch::channel(false);
    let uplink = tree.child(server_uplink(
        &parts,
        database.clone(),
        sink,
        committed.clone(),
        datasets_changed.clone(),
        compared_sender,
    ));

    let upstream = Arc::new(uplink.reference::<Question>());
    let requests = TradeAnswers::new(database.clone(), clock.clone()).asks(upstream.clone()).into_router();
    let apply = Arc::new(TradeLedger::new(true));
    let sections = parts.sections.clone();
    let mut context = NodeContext {
        trail: TrailWriter::new(database.clone()),
        restore_steps: RestoreSteps::default(),
        recoveries: Vec::new(),
        tree,
        folder,
        database,
        clock,
        sections,
        committed,
        datasets,
        datasets_changed,
        directory,
        apply,
        requests,
    };
    recovery::datasets::take_part(&context, own_datasets, Notifier::new());

    let accounts = RootClient::new(LedgerHandle::default(), upstream);
    let deps = StoreDeps {
        parts,
        scales_database,
        catering,
        tickets,
        accounts,
        upstream: uplink.reference(),
        link: uplink.reference(),
        fleet: fleet::PendingFleet::new(),
        shop: watch::Sender::default(),
        items: PricedItems::new(&context, store.clone()),
    };

    let (links, site) = context.register(&format!("Store {store}"), features, &deps, |context| {
        let settings = DownlinkSettings { own_datasets, ..DownlinkSettings::new(me).datasets(&DATASETS) };
        let build = context.downlinks(settings, deps.parts.admit.clone());
        context.tree.group("tills", Strategy::OneForOne);
        let links = context
            .tree
            .child(ChildSpec::of("tills/downlinks", "downlinks", move || build().waits_for(compared.clone())));
        context.tree.child(link::presence::reporter(links.reference(), uplink.reference(), own_datasets));
        links
    })?;

    Ok(ServerNode {
        node: context.tree.start().await,
        http,
        accept: links.reference(),
        line: uplink.reference(),
        link: uplink.reference(),
        accounts: deps.accounts.handle,
        database: context.database,
        storage,
        gate,
        site: site.of_store(store.as_str()),
        shop: deps.shop.subscribe(),
    })
}

fn server_uplink(
    parts: &ServerParts,
    database: Database,
    sink: Arc<dyn DatasetSink>,
    committed: Notifier,
    datasets_changed: Notifier,
    compared: watch::Sender<bool>,
) -> ChildSpec<Uplink> {
    let me = Peer { name: parts.store.to_string(), role: PeerRole::Store };
    let (pause_min, pause_max) = parts.reconnect;
    let settings = UplinkSettings::new(me.clone(), parts.token.clone())
        .datasets(&DATASETS)
        .reconnect(pause_min, pause_max)
        .credentials(parts.credentials.clone());
    let dial = parts.dial.clone();
    let note = nodes::store_folder(&parts.data, &parts.store).join(NOTE_FILE);
    // What the head office gives back is already known there: it is applied, but not passed on.
    let restore = Arc::new(ApplyAgain { me, apply: Arc::new(TradeLedger::new(false)) });

    ChildSpec::of("hq/uplink", "uplink", move || {
        let sink = Some(sink.clone());
        Uplink::new(database.clone(), dial.clone(), settings.clone(), sink, committed.clone(), datasets_changed.clone())
            .restores(restore.clone())
            .notes_in(note.clone())
            .tells(compared.clone())
    })
}

/// A till, as its store knows it.
pub fn till_peer(store: &StoreId, till: TillId) -> Peer {
    Peer { name: TillAddress { store: store.clone(), till }.to_string(), role: PeerRole::Till }
}
