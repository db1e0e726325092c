//! The features of a store server, and what each needs from the others.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::Context;
use backoffice::pages::days::{self, Days};
use dataserver::owner::{self, CatalogueSettings, Owner};
use exchange::commands::{ExchangeCommand, Opened};
use exchange::settings::Settings as Partners;
use hq_node::intake::Writers;
use licence::documents::{EXCHANGE, SCALES};
use messages::v1::exchange::Intake;
use migrations::ServerMigrator;
use migrations::database::{Database, Location};
use program::directory::recorded_clock;
use program::feature::{Feature, Grown, Host, Links};
use program::recovery::Recovery;
use runtime::spec::Strategy;
use scales::ScalesGround;
use scales::pages::Shelves;

use crate::tree::Ground;
use crate::{catering, managing, nodes, settings, ticketing};

/// One row per feature, in the order of the menu and of `--help`.
pub fn all() -> Vec<Feature<Ground>> {
    vec![
        Feature::new(processing::STORE_RECOVERY, accounts),
        Feature::new(Recovery::stateless("promotions"), |host, ground: &Ground| {
            promotions::store::grow(host, ground.above.clone())
        }),
        Feature::new(restaurant::RECOVERY, catering::restaurant),
        Feature::new(print::RECOVERY, catering::printing).section::<print::remote::Settings>("print"),
        Feature::new(tickets::RECOVERY, ticketing::server).section::<tickets::tree::Settings>("tickets"),
        Feature::after_links(scales::RECOVERY, scales),
        Feature::after_links(backoffice::DAYS_RECOVERY, business_days),
        Feature::new(backoffice::RECOVERY, sales),
        Feature::new(receipts::RECOVERY, |host, _| receipts::grow(host, till::receipt_text::plain, None)),
        Feature::new(stock::STORE_RECOVERY, |_, ground: &Ground| stock::grow_at_store(ground.above.clone())),
        // Its section is read by the line to the head office and by the exchange.
        Feature::new(dataserver::STORE_RECOVERY, |_, _| Ok(None)).section::<CatalogueSettings>("catalogue"),
        Feature::new(exchange::RECOVERY, partners)
            .commands::<ExchangeCommand<AtStore>>()
            .section::<Partners>("exchange"),
        Feature::new(Recovery::stateless("business"), |host, ground: &Ground| {
            business::registering::zone::grow_at_store(host, ground.above.clone())
        }),
        Feature::new(licence::RECOVERY, licensing),
        Feature::after_links(Recovery::stateless("business"), managing::joining::admit),
        Feature::new(fleet::RECOVERY, managing::store::listen),
        Feature::after_links(fleet::RECOVERY, managing::store::fleet),
        Feature::new(access::RECOVERY, |host, ground: &Ground| access::grow_at_store(host, ground.above.clone())),
        Feature::new(backups::RECOVERY, backups).section::<backups::schedule::Schedule>("backup"),
    ]
}

fn backups(host: &mut Host, ground: &Ground) -> Grown {
    let name = ground.parts.store.to_string();
    backups::grow(host, backups::Ports { name, above: Some(ground.above.clone()), is_in_charge: Arc::new(|| true) })
}

fn accounts(host: &mut Host, ground: &Ground) -> Grown {
    processing::tree::grow(host, &ground.parts.store, &ground.accounts)
}

fn scales(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    let (store, clock, reader) = (ground.parts.store.clone(), host.clock.clone(), host.database.reader.clone());
    let own = ScalesGround {
        store: store.clone(),
        database: ground.scales_database.clone(),
        source: ground.items.clone(),
        bell: host.datasets_changed.clone(),
        clock: clock.clone(),
        scales: ground.parts.scales.clone(),
        links: links.reference(),
        tills: ground.parts.tills.clone(),
        view: ground.shop.clone(),
    };
    let scales = scales::grow(&mut host.tree, own);
    let items = ground.items.clone();
    let put_price_on = Arc::new(move |item: &mut _| items.put_price_on(item));
    Ok(Some(scales::pages::pages(Shelves {
        store,
        reader,
        put_price_on,
        clock,
        shop: ground.shop.subscribe(),
        scales,
    })))
}

fn business_days(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    let (store, links) = (ground.parts.store.clone(), links.reference());
    Ok(Some(days::pages(Days { store, database: host.database.clone(), clock: host.clock.clone(), links })))
}

fn sales(host: &mut Host, _: &Ground) -> Grown {
    host.tree.group("trade", Strategy::OneForOne).child(backoffice::summing::old_cashiers(host.database.clone()));
    host.tree.child(backoffice::voids::backfill(host.database.clone()));
    Ok(Some(backoffice::pages::at_store(host.database.reader.clone(), host.clock.clone())))
}

fn licensing(host: &mut Host, ground: &Ground) -> Grown {
    if !ground.parts.licensing {
        return Ok(None);
    }
    let has_partners = host.sections.get::<Partners>().is_some_and(|partners| !partners.0.is_empty());
    let modules = [(!ground.parts.scales.is_empty()).then_some(SCALES), has_partners.then_some(EXCHANGE)];
    let modules = modules.into_iter().flatten().map(str::to_owned).collect();
    licence::store::grow(host, &ground.parts.store, &ground.parts.tills, modules, ground.above.clone())
}

/// `catalogue/publisher` writes the items of a store that owns them.
fn partners(host: &mut Host, _: &Ground) -> Grown {
    let changed = host.datasets_changed.clone();
    let importer = (Owner::of(&host.sections) == Owner::Store).then(|| {
        dataserver::tree::importer(&mut host.tree, &host.database, &host.clock, Arc::new(move || changed.ring()))
    });
    let writers = Writers::of_store(&host.folder, importer);
    exchange::tree::grow(host, Arc::new(writers), true)
}

#[derive(Debug, clap::Args)]
struct AtStore {
    /// Settings of the store server.
    #[arg(long, value_name = "FILE", default_value_os_t = settings::default_file(), global = true)]
    config: PathBuf,
}

impl exchange::commands::Node for AtStore {
    async fn open(&self, _create: bool) -> anyhow::Result<Opened> {
        let store = settings::read(&self.config)?;
        let at = store.server_location()?;
        let is_missing = matches!(&at, Location::File(file) if !file.is_file());
        anyhow::ensure!(!is_missing, "there is no {at}: start the store server first");
        let database = Database::open_beside::<ServerMigrator>(&at).await;
        let database = database.with_context(|| format!("the database {at} cannot be opened"))?;
        let settings = store.sections.get::<Partners>().cloned().unwrap_or_default();
        let clock = recorded_clock(&database.reader).await?.of_store(store.store.as_str());
        Ok(Opened { database, folder: nodes::store_folder(&store.data, &store.store), settings, clock })
    }

    async fn intake(&self, Opened { database, folder, clock, .. }: &Opened) -> anyhow::Result<Arc<dyn Intake>> {
        if Owner::of(&settings::read(&self.config)?.sections) == Owner::HeadOffice {
            return Ok(Arc::new(Writers::of_store(folder, None)));
        }
        let is_in_force = owner::is_taken_over(database).await?;
        anyhow::ensure!(is_in_force, "restart the store server first, so that it takes over its items");
        Ok(Arc::new(Writers::of_store(folder, Some(dataserver::tree::start_importer(database, clock).await))))
    }
}
