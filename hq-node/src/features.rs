//! The features of the head office, and what each needs from the others.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use backoffice::commands::TradeCommand;
use backoffice::day_corrections::DatedSums;
use backoffice::now::{TradePorts, TradeWatch};
use backoffice::pages::{TradeState, misdated};
use business::records::BusinessRecords;
use db::database::{Database, Location};
use db::partitions::PartitionShare;
use exchange::commands::{ExchangeCommand, OpenedNode};
use exchange::formats::commerceml;
use exchange::partner_book::PartnerBook;
use exchange::settings::ExchangeSettings;
use futures_util::FutureExt;
use licence::module_source::ModuleSource;
use link::notifier::Notifier;
use link::requests::{AddCustomersRpc, CustomerBalancesRpc};
use messages::v1::exchange::FileIntake;
use processing::book_lease::LeaseCandidate;
use processing::commands::AccountsCommand;
use processing::contacts::ContactPublisher;
use processing::intake::CustomerIntake;
use processing::ledger_writer::{LedgerFactory, LedgerWriter};
use processing::machine::root::{Root, RootPolicy};
use processing::pages::AccountsState;
use processing::port::{AccountsPort, PortServer};
use processing::root_side::{RootTicks, root_router};
use program::customers::CustomerFinder;
use program::directory::recorded_clock;
use program::feature::{DownlinksHandle, Feature, NodeContext, Registration};
use program::hq_location::{self, HqLocation};
use promotions::book::{PromotionBook, PublishState};
use runtime::clock::Clock;
use runtime::spec::{Backoff, ChildSpec, StartError, Strategy};
use web::report::ReportRegistry;

use crate::intake::{ChainWriters, ImportWriters};
use crate::items_in_use::{self, OfficeCatalogueCommand};
use crate::known_nodes::known_nodes;
use crate::managing;
use crate::reports::HOMES;
use crate::settings::ProcessRole;
use crate::tiers::{self, TierPorts, TierWatch};
use crate::tree::HqDeps;

/// One row per feature, in the order of the menu and of `--help`.
pub fn all() -> Vec<Feature<HqDeps>> {
    vec![
        Feature::after_links(backoffice::RECOVERY, trade).commands::<TradeCommand>(),
        Feature::new(backoffice::CORRECTIONS_RECOVERY, day_corrections),
        Feature::new(backoffice::CASH_RECOVERY, |context, _| backoffice::pages::cash::register(context)),
        Feature::new(backoffice::BOOKS_RECOVERY, |context, deps: &HqDeps| {
            let stock = Arc::new(stock::Stock::new(context.database.clone(), context.clock.clone()));
            let sums = dated_sums(context);
            backoffice::pages::books::register(context, stock, sums, deps.trade.subscribe())
        }),
        program::records::feature::<backoffice::pages::books::ways::WayToPay, _>(),
        Feature::new(receipts::RECOVERY, |context, _| receipts::register(context)),
        Feature::after_links(business::RECOVERY, crate::estate::register),
        Feature::new(dataserver::RECOVERY, catalogue).commands::<OfficeCatalogueCommand>(),
        Feature::new(restaurant_office::RECOVERY, |context, deps: &HqDeps| {
            let catalogue = deps.catalogue.get().context("the menu needs the catalogue")?;
            let ports =
                restaurant_office::DishPorts { items: Arc::new(catalogue.clone()), stock: catalogue.stock.clone() };
            restaurant_office::register(context, deps.published.clone(), ports)
        }),
        Feature::new(promotions::RECOVERY, |context, deps: &HqDeps| {
            promotions::register(context, deps.published.clone())
        })
        .commands::<promotions::commands::PromotionsCommand>(),
        program::records::feature::<promotions::customer_price_lists::CustomerPriceList, _>(),
        Feature::new(stock::RECOVERY, stock_ledger).commands::<stock::commands::StockCommand>(),
        Feature::new(orders::RECOVERY, |context, deps: &HqDeps| {
            orders::register(
                context,
                |db, store, items| stock::on_hand(db, store, items).boxed(),
                |db, owner, receipt| processing::day_sums::owed_until(db, owner, receipt).boxed(),
                customer_finder(deps),
            )
        }),
        Feature::new(restaurant_office::receiving::RECOVERY, crate::restaurant_losses::register),
        Feature::new(tickets::reports::hand_in::OFFICE_RECOVERY, |context, _| {
            tickets::reports::hand_in::register_at_office(context, ticket_shop::has_venues)
        }),
        Feature::new(processing::RECOVERY, accounts)
            .commands::<AccountsCommand>()
            .section::<AccountsPort>("accounts_port"),
        Feature::new(exchange::RECOVERY, partners)
            .commands::<ExchangeCommand<AtOffice>>()
            .section::<ExchangeSettings>("exchange"),
        Feature::new(business::RECOVERY, node_records),
        Feature::new(business::RECOVERY, crate::owner_pages::settings),
        Feature::after_links(business::RECOVERY, crate::owner_pages::setup),
        Feature::new(licence::RECOVERY, licensing).commands::<licence::commands::LicenceCommand>(),
        Feature::new(dispatch::RECOVERY, managing::dispatch)
            .section::<dispatch::settings::DispatchSettings>("dispatch"),
        Feature::new(ticket_shop::RECOVERY, managing::ticket_shop),
        Feature::new(fleet::RECOVERY, managing::listen),
        Feature::after_links(fleet::RECOVERY, managing::fleet).commands::<fleet::commands::FleetCommand>(),
        Feature::new(hours::RECOVERY, |context, _| hours::register(context)),
        Feature::new(move_in::RECOVERY, crate::moving_in::register),
        Feature::new(rollout::RECOVERY, managing::rollouts).commands::<rollout::commands::RolloutCommand>(),
        Feature::new(public_site::RECOVERY, public_pages).section::<public_site::PublicSettings>("public"),
        Feature::new(access::RECOVERY, |context, _| access::register(context))
            .commands::<access::commands::AccessCommand>()
            .section::<access::office_users::AccessSettings>("access")
            .rights(crate::rights::all()),
        Feature::new(backups::RECOVERY, backups).section::<backups::schedule::BackupSchedule>("backup"),
        // It stands behind a single café's own pages, so that a waiter who signs in still lands on the tables.
        Feature::new(restaurant_online::office::RECOVERY, |context, deps: &HqDeps| {
            restaurant_online::office::register(context, customer_finder(deps))
        }),
        Feature::new(ticket_office::RECOVERY, |context, _| ticket_office::register(context)),
    ]
}

pub(crate) fn customer_finder(deps: &HqDeps) -> CustomerFinder {
    let accounts = deps.accounts.clone();
    Arc::new(move |contact| processing::contacts::find_id(accounts.clone(), contact).boxed())
}

/// Makes a record for each store and till that the head office has met.
fn node_records(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let database = context.database.clone();
    let trade = deps.trade.clone();
    let partitions = context.partitions.clone();
    let known = move || match &*partitions.borrow() {
        // The list is that of the whole chain, so processes that share the partitions leave it to the owner of the first.
        PartitionShare::Leased(fences) if !fences.is_empty() && !fences.contains_key(&0) => {
            async { Ok(Vec::new()) }.boxed()
        }
        _ => known_nodes(database.clone(), trade.borrow().clone()).boxed(),
    };
    let records = BusinessRecords::new(context, deps.published.clone());
    business::registering::register(context, records, Arc::new(known))
}

/// An authority's check could reach any of several processes, so those stand behind a proxy with its own certificate.
fn public_pages(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    if deps.cluster.is_some() {
        return Ok(None);
    }
    let is_offered =
        |site: &web::site::Site, _: &_| ticket_shop::has_venues(site) || restaurant_office::has_restaurants(site);
    let pages = public_site::register(context, web::channel::PublicPaths(&["/shop", "/guest"]))?;
    Ok(Some(pages.listed_if(is_offered)))
}

/// Of several processes, the one that keeps the accounts is in charge, because only it can redo their actions.
fn backups(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let accounts = deps.accounts.clone();
    let is_alone = deps.cluster.is_none();
    let is_in_charge = Arc::new(move || is_alone || accounts.is_open());
    let name = backups::machine::HEAD_OFFICE.to_owned();
    backups::register(context, backups::BackupPorts { name, upstream: None, is_in_charge })
}

/// `trade/watch` reads the trade for the pages. While it is down they say that their data is out of date.
fn trade(context: &mut NodeContext, deps: &HqDeps, links: &DownlinksHandle) -> Registration {
    if deps.settings.does(ProcessRole::Web) {
        let cluster = deps.cluster.clone();
        let ports = TradePorts {
            database: context.database.clone(),
            clock: context.clock.clone(),
            directory: context.directory.clone(),
            links: links.reference(),
            elsewhere: Arc::new(move || cluster.iter().flat_map(|cluster| cluster.links.peers()).collect()),
            committed: context.committed.clone(),
            view: deps.trade.clone(),
        };
        context.tree.group("trade", Strategy::OneForOne);
        context.tree.child(ChildSpec::of("trade/watch", "trade_watch", move || TradeWatch::new(ports.clone())));
        context.tree.child(backoffice::voids::backfill(context.database.clone()));
        context.tree.child(backoffice::old_days::task(context.database.clone()));
        context.tree.child(backoffice::summing::chain(context.database.clone()));
        context.tree.child(backoffice::indexing::task(
            context.database.clone(),
            backoffice::indexing::OFFICE_INTERVAL,
            context.partitions.clone(),
        ));
        context.tree.child(backoffice::day_corrections::follower(dated_sums(context)));
        context.tree.child(backoffice::misdated::doubted::watcher(context.database.clone(), context.clock.clone()));
        context.tree.child(backoffice::abandoned_shifts::watch(context));
    }

    let reader = context.database.reader.clone();
    let clock = context.clock.clone();
    let now = deps.trade.subscribe();
    let pages = backoffice::pages::pages(TradeState { reader, clock, now, compare: Some(links.reference()) });
    Ok(Some(pages.reports(ReportRegistry::with_homes(HOMES))))
}

fn dated_sums(context: &NodeContext) -> DatedSums {
    DatedSums { database: context.database.clone(), of_features: &[promotions::move_results, stock::move_sales] }
}

fn day_corrections(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    backoffice::day_corrections::redo_after_restores(context);
    let of_features = &[promotions::move_results as backoffice::day_corrections::MoveSums];
    // The stock ledger posts what comes late to the first open day by itself.
    context.apply.add(Arc::new(backoffice::books::late::LateReceiptPoster { of_features }));
    Ok(Some(misdated::pages(misdated::MisdatedState {
        sums: dated_sums(context),
        clock: context.clock.clone(),
        published: deps.published.clone(),
    })))
}

/// `catalogue/publisher` is the only writer of items, barcode rules, operators and till settings. It only acts on
/// request, so every process has one. `catalogue/prices` tells it when scheduled prices are due.
fn catalogue(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let stock =
        stock::Stock::new(context.database.clone(), context.clock.clone()).publishing_to(context.events.clone());
    let (catalogue, importer) =
        dataserver::tree::register(context, deps.published.clone(), items_in_use::read, Arc::new(stock));
    deps.importer.get_or_init(|| importer);
    deps.catalogue.get_or_init(|| catalogue.clone());
    Ok(Some(dataserver::pages::pages(catalogue)))
}

/// Prices by margin become drafts of price documents, an invoice's new items go to the catalogue, and the accountant's
/// XML is written by the exchange.
fn stock_ledger(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    // A draft is not published, so nobody needs to hear of it.
    let book = PromotionBook::new(context.database.clone(), context.clock.clone(), Vec::new());
    let draft_prices = move |who: String, prices| {
        let book = book.clone();
        async move { book.put(&who, prices, PublishState::Draft).await.map_err(|error| error.english_message()) }
            .boxed()
    };
    let catalogue = deps.importer.get().context("stock needs the catalogue")?.changes();
    let add_items = move |principal, items| {
        let catalogue = catalogue.clone();
        async move { catalogue.put_items_of(&principal, items).await }.boxed_local()
    };
    let ports = stock::ports::StockPorts {
        draft_prices: Arc::new(draft_prices),
        add_items: Arc::new(add_items),
        commerceml: commerceml::stock_documents,
        reservations: Arc::new(managing::OrderReservations),
    };
    stock::register(context, ports, deps.settings.does(ProcessRole::Ingest))
}

/// The exchange works in a process that may keep the accounts, since partners send customers too.
fn partners(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let importer = deps.importer.get().context("the exchange needs the catalogue")?.clone();
    let customers = CustomerIntake::Running(deps.accounts.clone());
    let chain = ChainWriters { customers, ledger: context.database.clone(), committed: context.committed.clone() };
    let writers = ImportWriters::of_office(&context.folder, importer, chain);
    exchange::tree::register(context, Arc::new(writers), deps.settings.does(ProcessRole::Root))
}

fn licensing(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let partners = PartnerBook::of(context);
    let modules: ModuleSource = Arc::new(move || {
        let partners = partners.clone();
        Box::pin(async move {
            Ok(Vec::from_iter(partners.has_any().await?.then(|| licence::documents::EXCHANGE.to_owned())))
        })
    });
    licence::authority::register(context, deps.settings.does(ProcessRole::Root).then_some(modules))
}

#[derive(Debug, clap::Args)]
struct AtOffice {
    #[command(flatten)]
    at: HqLocation,
}

impl exchange::commands::NodeSelector for AtOffice {
    async fn open(&self, create: bool) -> anyhow::Result<OpenedNode> {
        let settings = ExchangeSettings::read(self.at.settings.as_deref(), hq_location::PREFIX)?;
        let database = if create { self.at.open().await } else { self.at.existing().await }?;
        let clock = recorded_clock(&database.reader).await?;
        Ok(OpenedNode { database, folder: self.at.folder()?, settings, clock })
    }

    async fn open_to_read(&self) -> anyhow::Result<OpenedNode> {
        let settings = ExchangeSettings::read(self.at.settings.as_deref(), hq_location::PREFIX)?;
        let reader = self.at.read_only().await?;
        let database = Database { writer: reader.clone(), reader };
        // An export writes only the times that its documents carry, and an old backup has no records.
        Ok(OpenedNode { database, folder: self.at.folder()?, settings, clock: Clock::system() })
    }

    async fn intake(&self, opened: &OpenedNode) -> anyhow::Result<Arc<dyn FileIntake>> {
        let OpenedNode { database, folder, clock, .. } = opened;
        let customers = CustomerIntake::Stopped(self.at.clone());
        let chain = ChainWriters { customers, ledger: database.clone(), committed: Notifier::new() };
        let importer = dataserver::tree::start_importer(database, clock).await;
        Ok(Arc::new(ImportWriters::of_office(folder, importer, chain)))
    }
}

fn accounts(context: &mut NodeContext, deps: &HqDeps) -> Registration {
    let contacts = ContactPublisher {
        database: context.database.clone(),
        root: deps.accounts.clone(),
        published: deps.published.clone(),
        added: Notifier::new(),
    };
    context.requests.route::<AddCustomersRpc>(contacts.clone());
    context.requests.route::<CustomerBalancesRpc>(contacts.clone());
    if deps.settings.does(ProcessRole::Root) {
        accounts_root(context, deps)?;
        context.tree.child(contacts.task());
        processing::recovery::take_part(context, &deps.accounts);
    }

    let root = deps.accounts.clone();
    let clock = context.clock.clone();
    context.requests.merge(root_router(root.clone()));
    let tier = tiers::port(context.database.reader.clone(), clock.clone());
    Ok(Some(processing::pages::pages(AccountsState {
        root,
        clock,
        tier,
        log: context.database.clone(),
        trail: context.trail.clone(),
    })))
}

/// | path | what it is | when it fails |
/// | --- | --- | --- |
/// | `accounts/book` | the root's book of customer accounts | reloaded; stores continue with the rights they hold |
/// | `accounts/ticks` | everything in accounts that depends on time | restarted |
/// | `accounts/port` | takes plain transfers, if the settings open it | restarted; programs connect again |
/// | `accounts/events` | tells webhooks of changed customers | restarted; goes on from its last block |
/// | `accounts/contacts` | takes in new customers, and publishes all | restarted; goes on with those that wait |
/// | `accounts/day-sums` | sums debts, and posts what moved without a receipt | restarted; goes on from its last block |
/// | `accounts/tiers` | moves customers up and down by what they bought | restarted; checks all customers again |
fn accounts_root(context: &mut NodeContext, deps: &HqDeps) -> anyhow::Result<()> {
    let empty = || Root::new(RootPolicy::default());
    let factory = match deps.settings.location()? {
        Location::File(_) => LedgerFactory::in_file(context.folder.join(processing::FILE), empty, Root::restored),
        Location::Postgres(url) => {
            let listen = &deps.settings.listen;
            let holder = format!("process {} at {listen} ({:08x})", std::process::id(), rand::random::<u32>());
            LedgerFactory::in_turn(LeaseCandidate { url, holder }, empty, Root::restored)
        }
    };

    let tiers = TierPorts {
        database: context.database.clone(),
        clock: context.clock.clone(),
        accounts: deps.accounts.clone(),
        committed: context.committed.clone(),
        last_zone: deps.last_zone.clone(),
    };

    let events = processing::events::follow_customers(context, &deps.accounts);
    let day_sums = processing::day_sums::task(context.database.clone(), deps.accounts.clone());
    let tree = context.tree.group("accounts", Strategy::OneForOne);
    // Nothing that a customer has expires before the day has ended in all stores.
    let ports = tiers.clone();
    let clock = tiers.clock.with_offset(tiers.last_zone.subscribe());
    let book = ChildSpec::new("accounts/book", "keeper", move || {
        let ports = ports.clone();
        let factory = factory.clone();
        let clock = clock.clone();
        async move {
            ports.refresh_last_zone().await.map_err(StartError::new)?;
            Ok(LedgerWriter::new(factory, ports.accounts, clock))
        }
    });
    tree.child(if deps.settings.database.is_some() { outlasting_failover(book) } else { book });

    let handle = deps.accounts.clone();
    let clock = context.clock.clone();
    tree.child(ChildSpec::of("accounts/ticks", "root_ticks", move || RootTicks::new(handle.clone(), clock.clone())));
    if let Some(port) = context.sections.get::<AccountsPort>().filter(|_| !runtime::rehearsal::is_on()) {
        let port = port.open().with_context(|| format!("the accounts port {} cannot be opened", port.listen))?;
        let server = PortServer { port, handle: deps.accounts.clone() };
        tree.child(ChildSpec::of("accounts/port", "port_server", move || server.clone()));
    }

    tree.child(events);
    tree.child(day_sums);
    tree.child(ChildSpec::of("accounts/tiers", "tier_watch", move || TierWatch::new(tiers.clone())));
    Ok(())
}

/// The book fails, and cannot start, for as long as its database server is away. With the usual limit on restarts the
/// accounts would be given up for minutes after that. These pauses never reach the limit that is set here.
fn outlasting_failover(book: ChildSpec<LedgerWriter<Root>>) -> ChildSpec<LedgerWriter<Root>> {
    let backoff = Backoff { max: Duration::from_secs(3), ..Backoff::default() };
    book.backoff(backoff).intensity(60, Duration::from_secs(60))
}
