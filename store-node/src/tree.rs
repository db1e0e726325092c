//! The supervised children of a store's machines, in starting order. Those of features come from [`crate::features`].
//!
//! Till and server are two nodes, each with its own database and tree, even if one process runs both: a store server
//! that fails must not stop the till next to it.

use std::sync::Arc;
use std::time::Duration;

use backoffice::answers::TradeAnswers;
use backoffice::ledger::TradeLedger;
use dataserver::owner::{Owner, StoreDatasets};
use domain::ids::{StoreId, TillAddress, TillId};
use futures_util::FutureExt;
use licence::till::Keeper;
use link::apply::{Peer, PeerRole};
use link::bell::Bell;
use link::datasets::DatasetSink;
use link::datasets::table::TableDatasets;
use link::downlinks::DownlinkSettings;
use link::gate::Gate;
use link::identity::NOTE_FILE;
use link::inbox::ApplyAgain;
use link::requests::Question;
use link::uplink::{Uplink, UplinkSettings};
use messages::v1::catalogue::DATASETS;
use migrations::database::Database;
use processing::keeper::Door;
use processing::line::Talk;
use program::directory::DirectoryCache;
use program::feature::{Feature, Host, housekeeping};
use program::recovery::{self, RestoreSteps, TrailWriter};
use promotions::store::PricedItems;
use restaurant::tree::TillDesk;
use runtime::node::Tree;
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, Overflow, Strategy};
use scales::shop::ShopNow;
use tickets::office::Office;
use till::catalogue::Catalogue;
use till::{Till, TillPorts, TillRestore};
use tokio::sync::watch;

use crate::catering::{self, Catering};
use crate::nodes::{self, ServerNode, ServerParts, TillNode, TillParts};
use crate::outfit::Outfit;
use crate::outfit::fitter::{Fitted, Fitter, Follower, MakeParticipants};
use crate::pole::{FittedDisplay, Pole};
use crate::scanner::Scanner;
use crate::tui::{CashierScreen, ScreenOptions, Setting};
use crate::window::{self, Window};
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
    catering: Option<Catering>,
    tickets: Option<Database>,
) -> TillNode {
    let TillParts { settings, data, clock, disk, device, counter, display, scanner, .. } = parts;
    let TillParts { dial, token, credentials, reconnect, screen, product, outfitter, .. } = parts;
    let (store, number) = (settings.store.clone(), settings.till);
    let me = till_peer(&store, number);
    let address = TillAddress { store: store.clone(), till: number };
    let (mut tree, name) = (Tree::new(me.name.clone()), me.name.clone());
    let http = web::server::grow(&mut tree);
    let outbox_bell = Bell::new();
    if let Some(kept) = parts.kept {
        tree.group("database", Strategy::OneForOne).child(till::old::retention(database.clone(), clock.clone(), kept));
    }

    // The line fails on its own: selling does not need it.
    tree.group("line", Strategy::OneForOne);
    let line = UplinkSettings::new(me, token).datasets(&DATASETS).reconnect(reconnect.0, reconnect.1);
    let line = line.credentials(credentials);
    let folder = nodes::till_folder(&data, &store, number);
    let note = folder.join(NOTE_FILE);
    let back = Arc::new(TillRestore);
    let (kept, bell, sink) = (database.clone(), outbox_bell.clone(), catalogue.sink());
    let (tell, compared) = watch::channel(false);
    let uplink = tree.child(ChildSpec::of("line/uplink", "uplink", move || {
        let sink = Some(Arc::new(sink.clone()) as Arc<dyn DatasetSink>);
        let uplink = Uplink::new(kept.clone(), dial.clone(), line.clone(), sink, bell.clone(), Bell::new());
        uplink.restores(back.clone()).notes_in(note.clone()).tells(tell.clone())
    }));
    // It stops before the uplink, so that it can give its seat back.
    let licence =
        parts.computer.map(|computer| Keeper::new(product, &folder, computer, clock.clone(), uplink.reference()));
    let keeper =
        licence.clone().map(|keeper| tree.child(ChildSpec::of("line/licence", "lease_keeper", move || keeper.clone())));

    // Orders, kitchen printers and seats fail on their own too.
    let desk = catering.as_ref().map(|catering| catering.grow_desk(&mut tree, number, &clock, uplink.reference()));
    let office =
        tickets.clone().map(|it| tickets::tree::grow_office(&mut tree, number, it, &clock, uplink.reference()));
    let language = screen.as_ref().map(|(options, _)| options.language).unwrap_or_default();

    // A till that fails comes back with the same open receipt.
    tree.group("sales", Strategy::OneForOne);
    let (views, raw) = till::views();
    let participants = participants(store.clone(), desk.clone(), office.clone());
    let is_turned_out = settings.is_turned_out.clone();
    let outfit = Outfit { settings, language, device: device.clone(), counter: counter.clone(), display, scanner };
    let ports = TillPorts {
        database: database.clone(),
        catalogue: catalogue.clone(),
        clock: clock.clone(),
        disk,
        device,
        above: Some(uplink.reference()),
        views: Some(views),
        outbox_bell: Some(outbox_bell),
        compared: Some(compared.clone()),
        counter,
        participants: participants(language),
        licence: keeper.map(|keeper| keeper.reference()),
    };
    let has_display = outfit.display.is_some() || outfitter.is_some();
    let has_scanner = outfit.scanner.is_some() || outfitter.is_some();
    let fitted = watch::Sender::new(Fitted { outfit, ports });
    let in_force = fitted.clone();
    let open_till = move || {
        let Fitted { outfit, ports } = in_force.borrow().clone();
        Till::open(outfit.settings, ports).boxed_local()
    };
    let (trouble, troubles) = watch::channel(None);
    let till = tree.child(
        ChildSpec::new("sales/till", "till", window::telling(open_till, trouble))
            .mailbox(TILL_MAILBOX, Overflow::Refuse)
            .shutdown_timeout(TILL_SHUTDOWN),
    );
    // What people see: it stays up while the till cannot start, and says why.
    tree.group("screen", Strategy::RestForOne);
    let (shown, seen) = watch::channel(Arc::new(Window::blank(store, number)));
    let (show, link) = (till.reference(), uplink.reference());
    let (message, told) = watch::channel(None);
    let window = Window { told, show, link, raw, shown, clock, licence: licence.clone(), line: None, is_turned_out };
    tree.child(ChildSpec::of("screen/window", "window", move || window.clone()));
    // A broken display does not stop anybody.
    if has_display {
        let seen = seen.clone();
        let fitted = fitted.subscribe();
        let pole = move || Pole::new(Box::new(FittedDisplay::new(fitted.clone())), seen.clone());
        tree.child(ChildSpec::of("screen/display", "display", pole));
    }
    if let Some((options, quit)) = screen {
        let codes = options.scanner.clone();
        let office = office.clone().map(|office| (office, till.reference()));
        let in_force = fitted.subscribe();
        let language_now: Setting<_> = Arc::new(move || in_force.borrow().outfit.language);
        let language_now = Some(language_now);
        let options = ScreenOptions { trouble: Some(troubles), desk: desk.clone(), office, language_now, ..options };
        let screen = CashierScreen::spec("screen/cashier", till.reference(), seen.clone(), options, quit);
        let cashier = tree.child(screen);
        // Started after the screen, so that the screen does not restart with it.
        if has_scanner {
            let fitted = fitted.subscribe();
            tree.child(ChildSpec::of("screen/scanner", "scanner", move || {
                Scanner::fitted(fitted.clone(), codes.clone(), cashier.reference())
            }));
        }
    }
    let (link, orders) = (uplink.reference(), till.reference());
    let follower = outfitter.map(|outfitter| Follower { outfitter, address, catalogue: catalogue.clone() });
    if let Some(follower) = follower.clone() {
        let fitter = Fitter { follower, till: till.reference(), views: seen.clone(), fitted, participants };
        tree.group("outfit", Strategy::OneForOne).child(fitter.spec("outfit/fitter"));
    }
    let local =
        managing::till::Till { link, orders, views: seen.clone(), message, database: database.clone(), follower };
    fleet::grow_at_till(&mut tree, name, Arc::new(local), uplink.reference());

    TillNode {
        node: tree.start().await,
        http,
        commands: till.reference(),
        show: till.reference(),
        line: uplink.reference(),
        link: uplink.reference(),
        compared,
        views: seen,
        database,
        catalogue,
        licence,
        catering,
        desk,
        tickets,
        office,
    }
}

/// The checks of a restaurant and the seats of a venue take part in receipts.
fn participants(store: StoreId, desk: Option<TillDesk>, office: Option<Office>) -> MakeParticipants {
    Box::new(move |language| {
        let checks = desk.iter().map(|desk| catering::participant(desk, language));
        checks.chain(office.iter().map(|office| ticketing::participant(office, &store, language))).collect()
    })
}

/// What the features of a store server share.
pub struct Ground {
    pub parts: ServerParts,
    pub scales_database: Database,
    /// `None` unless the store runs OpenService.
    pub catering: Option<Catering>,
    /// `None` unless it runs OpenShow.
    pub tickets: Option<Database>,
    /// The store's part of the account book, and its line to the head office.
    pub accounts: Talk,
    /// Takes requests for the head office.
    pub above: ActorRef<Question>,
    pub link: ActorRef<link::uplink::Status>,
    pub fleet: fleet::Listening,
    pub shop: watch::Sender<Arc<ShopNow>>,
    /// The items at the prices that are in force here.
    pub items: Arc<PricedItems>,
}

/// A store server: the line to the head office, its features, and the lines to its tills. It passes documents up and
/// datasets down.
pub async fn server(
    mut parts: ServerParts,
    features: &[Feature<Ground>],
    database: Database,
    scales_database: Database,
    gate: Gate,
) -> anyhow::Result<ServerNode> {
    let (store, dial) = (parts.store.clone(), parts.dial.clone());
    let folder = nodes::store_folder(&parts.data, &store);
    let me = Peer { name: store.to_string(), role: PeerRole::Store };
    let product = parts.sections.get().copied().unwrap_or_default();
    let (catering, tickets) = (Catering::open(product, &folder).await?, ticketing::open(product, &folder).await?);
    let mut tree = Tree::new(me.name.clone());
    let http = web::server::grow(&mut tree);
    let (committed, datasets_changed) = (Bell::new(), Bell::new());
    let datasets = Arc::new(TableDatasets::new(database.clone()));
    let directory = DirectoryCache::open(datasets.clone()).await?;
    parts.clock = parts.clock.following(directory.subscribe()).of_store(store.as_str());
    let clock = parts.clock.clone();
    let storage = housekeeping(&mut tree, &folder, &database);
    tree.child(directory.follower(&datasets_changed));
    if let Some(kept) = parts.kept {
        tree.child(backoffice::old::retention(database.clone(), clock.clone(), kept));
    }

    tree.group("hq", Strategy::OneForOne);
    let line = UplinkSettings::new(me.clone(), parts.token.clone()).datasets(&DATASETS);
    let line = line.reconnect(parts.reconnect.0, parts.reconnect.1).credentials(parts.credentials.clone());
    let note = folder.join(NOTE_FILE);
    // What the head office gives back is already known there: it is applied, but not passed on.
    let back = Arc::new(ApplyAgain { me: me.clone(), apply: Arc::new(TradeLedger::new(false)) });
    let sink = Arc::new(StoreDatasets::open(&database, datasets.clone(), Owner::of(&parts.sections)).await?);
    let own_datasets = sink.own_datasets();
    let (kept, up, down) = (database.clone(), committed.clone(), datasets_changed.clone());
    let (tell, compared) = watch::channel(false);
    let uplink = tree.child(ChildSpec::of("hq/uplink", "uplink", move || {
        let uplink =
            Uplink::new(kept.clone(), dial.clone(), line.clone(), Some(sink.clone()), up.clone(), down.clone());
        uplink.restores(back.clone()).notes_in(note.clone()).tells(tell.clone())
    }));

    let above = Arc::new(uplink.reference::<Question>());
    let answer = Arc::new(TradeAnswers::new(database.clone(), clock.clone()).asks(above.clone()));
    let (apply, sections) = (Arc::new(TradeLedger::new(true)), parts.sections.clone());
    let mut host = Host {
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
        answer,
    };
    recovery::datasets::take_part(&host, own_datasets, Bell::new());
    let accounts = Talk::new(Door::default(), above);
    let ground = Ground {
        parts,
        scales_database,
        catering,
        tickets,
        accounts,
        above: uplink.reference(),
        link: uplink.reference(),
        fleet: fleet::Listening::new(),
        shop: watch::Sender::default(),
        items: PricedItems::new(&host, store.clone()),
    };
    let (links, site) = host.grow(&format!("Store {store}"), features, &ground, |host| {
        let settings = DownlinkSettings { own_datasets, ..DownlinkSettings::new(me).datasets(&DATASETS) };
        let build = host.downlinks(settings, ground.parts.admit.clone());
        host.tree.group("tills", Strategy::OneForOne);
        let links =
            host.tree.child(ChildSpec::of("tills/downlinks", "downlinks", move || build().waits_for(compared.clone())));
        host.tree.child(link::presence::reporter(links.reference(), uplink.reference(), own_datasets));
        links
    })?;
    Ok(ServerNode {
        node: host.tree.start().await,
        http,
        accept: links.reference(),
        line: uplink.reference(),
        link: uplink.reference(),
        accounts: ground.accounts.door,
        database: host.database,
        storage,
        gate,
        site: site.of_store(store.as_str()),
        shop: ground.shop.subscribe(),
    })
}

/// A till, as its store knows it.
pub fn till_peer(store: &StoreId, till: TillId) -> Peer {
    Peer { name: TillAddress { store: store.clone(), till }.to_string(), role: PeerRole::Till }
}
