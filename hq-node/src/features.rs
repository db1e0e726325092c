//! The features of the head office, and what each needs from the others.

use std::sync::Arc;

use anyhow::Context;
use backoffice::commands::TradeCommand;
use backoffice::now::{TradePorts, TradeWatch};
use backoffice::pages::Trade;
use dataserver::commands::CatalogueCommand;
use exchange::commands::{ExchangeCommand, Opened};
use exchange::formats::commerceml;
use exchange::settings::Settings as Partners;
use futures_util::FutureExt;
use link::bell::Bell;
use messages::v1::exchange::Intake;
use migrations::database::{Database, Location};
use processing::commands::AccountsCommand;
use processing::intake::Customers;
use processing::keeper::{Keeper, Making};
use processing::machine::root::{Policy, Root};
use processing::pages::Accounts;
use processing::port::{AccountsPort, PortServer};
use processing::root_side::{RootAnswers, RootTicks};
use processing::turn::Queue;
use program::directory::recorded_clock;
use program::feature::{Feature, Grown, Host, Links};
use program::office::{self, Office};
use promotions::book::{Book, State};
use runtime::clock::Clock;
use runtime::spec::{ChildSpec, StartError, Strategy};

use crate::intake::{ChainWriters, Writers};
use crate::managing;
use crate::settings::ProcessRole;
use crate::tiers::{self, TierPorts, TierWatch};
use crate::tree::Ground;

/// One row per feature, in the order of the menu and of `--help`.
pub fn all() -> Vec<Feature<Ground>> {
    vec![
        Feature::after_links(backoffice::RECOVERY, trade).commands::<TradeCommand>(),
        Feature::new(receipts::RECOVERY, managing::receipts),
        Feature::after_links(business::RECOVERY, crate::estate::grow),
        Feature::new(dataserver::RECOVERY, catalogue).commands::<CatalogueCommand>(),
        Feature::new(promotions::RECOVERY, |host, ground: &Ground| promotions::grow(host, ground.published.clone()))
            .commands::<promotions::commands::Command>(),
        Feature::new(stock::RECOVERY, stock_ledger).commands::<stock::commands::Command>(),
        Feature::new(processing::RECOVERY, accounts)
            .commands::<AccountsCommand>()
            .section::<AccountsPort>("accounts_port"),
        Feature::new(exchange::RECOVERY, partners)
            .commands::<ExchangeCommand<AtOffice>>()
            .section::<Partners>("exchange"),
        Feature::new(business::RECOVERY, crate::registering::grow),
        Feature::new(business::RECOVERY, crate::owner_pages::settings),
        Feature::after_links(business::RECOVERY, crate::owner_pages::setup),
        Feature::new(licence::RECOVERY, licensing).commands::<licence::commands::Command>(),
        Feature::new(dispatch::RECOVERY, managing::dispatch).section::<dispatch::settings::Settings>("dispatch"),
        Feature::new(fleet::RECOVERY, managing::listen),
        Feature::after_links(fleet::RECOVERY, managing::fleet).commands::<fleet::commands::Command>(),
        Feature::new(access::RECOVERY, |host, _| access::grow(host))
            .commands::<access::commands::Command>()
            .section::<access::office_users::Settings>("access"),
        Feature::new(backups::RECOVERY, backups).section::<backups::schedule::Schedule>("backup"),
    ]
}

/// Of several processes, the one that keeps the accounts is in charge, because only it can redo their actions.
fn backups(host: &mut Host, ground: &Ground) -> Grown {
    let accounts = ground.accounts.clone();
    let is_alone = ground.cluster.is_none();
    let is_in_charge = Arc::new(move || is_alone || accounts.is_open());
    backups::grow(host, backups::Ports { name: backups::machine::HEAD_OFFICE.to_owned(), above: None, is_in_charge })
}

/// `trade/watch` reads the trade for the pages. While it is down they say that their data is out of date.
fn trade(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    if ground.settings.does(ProcessRole::Web) {
        let cluster = ground.cluster.clone();
        let ports = TradePorts {
            database: host.database.clone(),
            clock: host.clock.clone(),
            directory: host.directory.clone(),
            links: links.reference(),
            elsewhere: Arc::new(move || cluster.iter().flat_map(|cluster| cluster.links.peers()).collect()),
            committed: host.committed.clone(),
            view: ground.trade.clone(),
        };
        host.tree.group("trade", Strategy::OneForOne);
        host.tree.child(ChildSpec::of("trade/watch", "trade_watch", move || TradeWatch::new(ports.clone())));
        host.tree.child(backoffice::voids::backfill(host.database.clone()));
        host.tree.child(backoffice::summing::old_cashiers(host.database.clone()));
        host.tree.child(backoffice::summing::chain(host.database.clone()));
        host.tree.child(backoffice::abandoned_shifts::watch(host));
    }
    let (reader, clock, now) = (host.database.reader.clone(), host.clock.clone(), ground.trade.subscribe());
    Ok(Some(backoffice::pages::pages(Trade { reader, clock, now, compare: Some(links.reference()) })))
}

/// `catalogue/publisher` is the only writer of items, barcode rules, operators and till settings. It only acts on
/// request, so every process has one. `catalogue/prices` tells it when scheduled prices are due.
fn catalogue(host: &mut Host, ground: &Ground) -> Grown {
    let (pages, importer) = dataserver::tree::grow(host, ground.published.clone());
    ground.importer.get_or_init(|| importer);
    Ok(Some(pages))
}

/// Prices by margin become drafts of price documents, and the accountant's XML is written by the exchange.
fn stock_ledger(host: &mut Host, ground: &Ground) -> Grown {
    // A draft is not published, so nobody needs to hear of it.
    let book = Book::new(host.database.clone(), host.clock.clone(), Vec::new());
    let draft_prices = move |who: String, prices| {
        let book = book.clone();
        async move { book.put(&who, prices, State::Draft).await.map_err(|error| error.sentence()) }.boxed()
    };
    let ports = stock::Ports { draft_prices: Arc::new(draft_prices), commerceml: commerceml::stock_documents };
    stock::grow(host, ports, ground.settings.does(ProcessRole::Root))
}

/// The exchange works in a process that may keep the accounts, since partners send customers too.
fn partners(host: &mut Host, ground: &Ground) -> Grown {
    let importer = ground.importer.get().context("the exchange needs the catalogue")?.clone();
    let customers = Customers::Running(ground.accounts.clone());
    let chain = ChainWriters { customers, ledger: host.database.clone(), committed: host.committed.clone() };
    let writers = Writers::of_office(&host.folder, importer, chain);
    exchange::tree::grow(host, Arc::new(writers), ground.settings.does(ProcessRole::Root))
}

fn licensing(host: &mut Host, ground: &Ground) -> Grown {
    let has_partners = host.sections.get::<Partners>().is_some_and(|partners| !partners.0.is_empty());
    let modules = Vec::from_iter(has_partners.then(|| licence::documents::EXCHANGE.to_owned()));
    licence::authority::grow(host, ground.settings.does(ProcessRole::Root).then_some(modules))
}

#[derive(Debug, clap::Args)]
struct AtOffice {
    #[command(flatten)]
    at: Office,
}

impl exchange::commands::Node for AtOffice {
    async fn open(&self, create: bool) -> anyhow::Result<Opened> {
        let settings = Partners::read(self.at.settings.as_deref(), office::PREFIX)?;
        let database = if create { self.at.open().await } else { self.at.existing().await }?;
        let clock = recorded_clock(&database.reader).await?;
        Ok(Opened { database, folder: self.at.folder()?, settings, clock })
    }

    async fn open_to_read(&self) -> anyhow::Result<Opened> {
        let settings = Partners::read(self.at.settings.as_deref(), office::PREFIX)?;
        let reader = self.at.read_only().await?;
        let database = Database { writer: reader.clone(), reader };
        // An export writes only the times that its documents carry, and an old backup has no records.
        Ok(Opened { database, folder: self.at.folder()?, settings, clock: Clock::system() })
    }

    async fn intake(&self, Opened { database, folder, clock, .. }: &Opened) -> anyhow::Result<Arc<dyn Intake>> {
        let customers = Customers::Stopped(self.at.clone());
        let chain = ChainWriters { customers, ledger: database.clone(), committed: Bell::new() };
        Ok(Arc::new(Writers::of_office(folder, dataserver::tree::start_importer(database, clock).await, chain)))
    }
}

fn accounts(host: &mut Host, ground: &Ground) -> Grown {
    if ground.settings.does(ProcessRole::Root) {
        accounts_root(host, ground)?;
        processing::recovery::take_part(host, &ground.accounts);
    }
    let (root, clock) = (ground.accounts.clone(), host.clock.clone());
    host.answer = Arc::new(RootAnswers::new(root.clone(), Some(host.answer.clone())));
    let tier = tiers::port(host.database.reader.clone(), clock.clone());
    Ok(Some(processing::pages::pages(Accounts {
        root,
        clock,
        tier,
        log: host.database.clone(),
        trail: host.trail.clone(),
        uploads: processing::pages::Uploads::default(),
    })))
}

/// | path | what it is | when it fails |
/// | --- | --- | --- |
/// | `accounts/book` | the root's book of customer accounts | reloaded; stores continue with the rights they hold |
/// | `accounts/ticks` | everything in accounts that depends on time | restarted |
/// | `accounts/port` | takes plain transfers, if the settings open it | restarted; programs connect again |
/// | `accounts/tiers` | moves customers up and down by what they bought | restarted; checks all customers again |
fn accounts_root(host: &mut Host, ground: &Ground) -> anyhow::Result<()> {
    let empty = || Root::new(Policy::default());
    let making = match ground.settings.location()? {
        Location::File(_) => Making::in_file(host.folder.join(processing::FILE), empty, Root::restored),
        Location::Postgres(url) => {
            let listen = &ground.settings.listen;
            let holder = format!("process {} at {listen} ({:08x})", std::process::id(), rand::random::<u32>());
            Making::in_turn(Queue { url, holder }, empty, Root::restored)
        }
    };
    let tiers = TierPorts {
        database: host.database.clone(),
        clock: host.clock.clone(),
        accounts: ground.accounts.clone(),
        committed: host.committed.clone(),
        last_zone: ground.last_zone.clone(),
    };
    let tree = host.tree.group("accounts", Strategy::OneForOne);
    // Nothing that a customer has expires before the day has ended in all stores.
    let (ports, time) = (tiers.clone(), tiers.clock.with_offset(tiers.last_zone.subscribe()));
    tree.child(ChildSpec::new("accounts/book", "keeper", move || {
        let (ports, making, time) = (ports.clone(), making.clone(), time.clone());
        async move {
            ports.see_last_zone().await.map_err(StartError::new)?;
            Ok(Keeper::new(making, ports.accounts, time))
        }
    }));
    let door = ground.accounts.clone();
    tree.child(ChildSpec::of("accounts/ticks", "root_ticks", move || RootTicks::new(door.clone())));
    if let Some(port) = host.sections.get::<AccountsPort>() {
        let port = port.open().with_context(|| format!("the accounts port {} cannot be opened", port.listen))?;
        let server = PortServer { port, door: ground.accounts.clone() };
        tree.child(ChildSpec::of("accounts/port", "port_server", move || server.clone()));
    }
    tree.child(ChildSpec::of("accounts/tiers", "tier_watch", move || TierWatch::new(tiers.clone())));
    Ok(())
}
