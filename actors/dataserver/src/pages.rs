//! Pages of the catalogue, of the people at the tills and of the till settings, and their interface for machines.

pub mod api;
pub(crate) mod archive;
mod barcode_rules;
mod bulk;
pub mod catalogue;
mod changes;
mod contributions;
mod edit;
mod exports;
mod group_rename;
mod groups;
pub mod imports;
mod item;
mod item_merge;
mod item_port;
mod item_preview;
mod item_stock;
mod item_tabs;
mod item_twins;
pub mod items;
mod options;
pub mod people;
mod people_bulk;
mod pictures;
mod prices_in_force;
mod product_form;
mod products;
mod staff;
pub mod till_settings;
mod undo;
mod uses;

use std::path::PathBuf;
use std::sync::Arc;

use sea_orm::{DatabaseConnection, DbErr};
use web::http_error::HttpError;
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::pictures::ITEM_PICTURE;
use web::rights::{ChangeCatalogue, ChangePeople, ViewCatalogue};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::Texts;

pub use changes::PublisherHandle;

use crate::import::records::RecordImporter;
use crate::item_index::ItemIndex;

/// The state that the catalogue's pages share.
#[derive(Clone)]
pub struct CatalogueState {
    pub reader: DatabaseConnection,
    /// Only the publisher writes what tills get. Pages write what the inbox lists.
    pub database: db::database::Database,
    pub index: ItemIndex,
    pub change: PublisherHandle,
    pub importer: RecordImporter,
    /// The folder of files that are being imported.
    pub data: Arc<PathBuf>,
    pub stock: Arc<dyn program::items::ItemStockPort>,
}

impl AppState for CatalogueState {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub fn pages(catalogue: CatalogueState) -> Pages {
    Pages::new(&MENU, routes, catalogue).contributes(contributions::contribute)
}

const MENU: [MenuItem; 8] = [
    MenuItem {
        href: catalogue::PATH,
        label: "catalogue-menu",
        right: ViewCatalogue,
        group: MenuGroup::Items,
        position: 10,
    },
    MenuItem {
        href: products::PATH,
        label: "products-menu",
        right: ViewCatalogue,
        group: MenuGroup::Items,
        position: 11,
    },
    MenuItem { href: groups::PATH, label: "groups-menu", right: ViewCatalogue, group: MenuGroup::Items, position: 20 },
    MenuItem {
        href: barcode_rules::PATH,
        label: "barcodes-menu",
        right: ChangeCatalogue,
        group: MenuGroup::Stores,
        position: 26,
    },
    MenuItem { href: people::PATH, label: "people-menu", right: ChangePeople, group: MenuGroup::Team, position: 10 },
    MenuItem {
        href: till_settings::PATH,
        label: "settings-menu",
        right: ViewCatalogue,
        group: MenuGroup::Stores,
        position: 20,
    },
    MenuItem {
        href: till_settings::SCALES,
        label: "section-scales",
        right: ChangeCatalogue,
        group: MenuGroup::Stores,
        position: 25,
    },
    MenuItem {
        href: till_settings::LOYALTY,
        label: "loyalty-menu",
        right: ChangeCatalogue,
        group: MenuGroup::Customers,
        position: 20,
    },
];

fn routes() -> Vec<GuardedRoute> {
    let own = vec![
        get("/catalogue/export", Some(ViewCatalogue), |route| route.to(exports::page)).for_stores(),
        get(catalogue::PATH, Some(ViewCatalogue), |route| route.to(catalogue::page)).for_stores(),
        get("/catalogue/items/{code:.+}", Some(ViewCatalogue), |route| route.to(item::page)).for_stores(),
        get("/catalogue/options", Some(ViewCatalogue), |route| route.to(options::list)).for_stores(),
        get(groups::PATH, Some(ViewCatalogue), |route| route.to(groups::page)).for_stores(),
        get(group_rename::PATH, Some(ChangeCatalogue), |route| route.to(group_rename::page)),
        post(group_rename::PATH, Some(ChangeCatalogue), |route| route.to(group_rename::submit)),
        get(archive::PATH, Some(ViewCatalogue), |route| route.to(archive::page)).for_stores(),
        post(archive::PATH, Some(ChangeCatalogue), |route| route.to(archive::restore)),
        get(products::PATH, Some(ViewCatalogue), |route| route.to(products::list)).for_stores(),
        get(products::PRODUCT, Some(ViewCatalogue), |route| route.to(products::page)).for_stores(),
        post(products::PRODUCT, Some(ChangeCatalogue), |route| route.to(products::recode)),
        get(product_form::PATH, Some(ChangeCatalogue), |route| route.to(product_form::page)),
        post(product_form::PATH, Some(ChangeCatalogue), |route| route.to(product_form::submit)),
        get(barcode_rules::PATH, Some(ChangeCatalogue), |route| route.to(barcode_rules::page)),
        post(barcode_rules::PATH, Some(ChangeCatalogue), |route| route.to(barcode_rules::save)),
        get(bulk::PATH, Some(ChangeCatalogue), |route| route.to(bulk::page)),
        post(bulk::PATH, Some(ChangeCatalogue), |route| route.to(bulk::submit)),
        post(undo::BULK, Some(ChangeCatalogue), |route| route.to(undo::bulk)),
        get(ITEM_PICTURE, Some(ViewCatalogue), |route| route.to(pictures::file)).for_stores(),
        post(ITEM_PICTURE, Some(ChangeCatalogue), |route| route.to(pictures::upload)),
        post(pictures::REMOVE, Some(ChangeCatalogue), |route| route.to(pictures::remove)),
        get(items::PATH, Some(ChangeCatalogue), |route| route.to(items::page)),
        post(items::PATH, Some(ChangeCatalogue), |route| route.to(items::save)),
        post(item_preview::PATH, Some(ChangeCatalogue), |route| route.to(item_preview::panels)),
        get(item_merge::PATH, Some(ChangeCatalogue), |route| route.to(item_merge::page)),
        post(item_merge::PATH, Some(ChangeCatalogue), |route| route.to(item_merge::submit)),
        post("/catalogue/undo", Some(ChangeCatalogue), |route| route.to(undo::item_or_settings)),
        post("/tills/people/undo", Some(ChangePeople), |route| route.to(undo::cashier)).for_stores(),
        get(people::PATH, Some(ChangePeople), |route| route.to(people::page)).for_stores(),
        get(people_bulk::PATH, Some(ChangePeople), |route| route.to(people_bulk::page)).for_stores(),
        post(people_bulk::PATH, Some(ChangePeople), |route| route.to(people_bulk::submit)).for_stores(),
        get(people::PERSON, Some(ChangePeople), |route| route.to(people::person)).for_stores(),
        post(people::PERSON, Some(ChangePeople), |route| route.to(people::change)).for_stores(),
        get(till_settings::PATH, Some(ViewCatalogue), |route| route.to(till_settings::index)).for_stores(),
        get("/tills/settings/{section}", Some(ViewCatalogue), |route| route.to(till_settings::page)).for_stores(),
        post("/tills/settings/{section}", Some(ChangeCatalogue), |route| route.to(till_settings::save)),
    ];
    let imports = [imports::routes::<ChangeCatalogue>(), imports::routes::<ChangePeople>()];
    imports.into_iter().flatten().chain(own).chain(api::routes()).collect()
}

fn failed(error: DbErr) -> HttpError {
    HttpError::internal(error.to_string())
}
