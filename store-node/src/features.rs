//! The features of a store server, and what each needs from the others.

use backoffice::pages::days::{self, Days};
use program::feature::{Feature, Grown, Host, Links};
use scales::ScalesGround;
use scales::pages::Shelves;

use crate::tree::Ground;

/// One row per feature, in the order of the menu and of `--help`.
pub fn all() -> Vec<Feature<Ground>> {
    vec![Feature::new(accounts), Feature::after_links(scales), Feature::after_links(business_days)]
}

fn accounts(host: &mut Host, ground: &Ground) -> Grown {
    processing::tree::grow(host, &ground.parts.store, &ground.accounts)
}

fn scales(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    let (store, clock, reader) = (ground.parts.store.clone(), host.clock.clone(), host.database.reader.clone());
    let own = ScalesGround {
        store: store.clone(),
        database: ground.scales_database.clone(),
        source: host.datasets.clone(),
        bell: host.datasets_changed.clone(),
        clock: clock.clone(),
        scales: ground.parts.scales.clone(),
        links: links.reference(),
        tills: ground.parts.tills.clone(),
        view: ground.shop.clone(),
    };
    let scales = scales::grow(&mut host.tree, own);
    Ok(Some(scales::pages::pages(Shelves { store, reader, clock, shop: ground.shop.subscribe(), scales })))
}

fn business_days(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    let (store, links) = (ground.parts.store.clone(), links.reference());
    Ok(Some(days::pages(Days { store, database: host.database.clone(), clock: host.clock.clone(), links })))
}
