//! Pages of a store server about everything that shows its prices: tills, label scales, labels on shelves.

pub mod labels;
pub mod prices;
pub mod printing;
pub mod scales;

use crate::printing::printers::LabelPrinter;
use program::records::Records;
use std::sync::{Arc, LazyLock};

use db::database::Database;
use domain::ids::StoreId;
use runtime::clock::Clock;
use runtime::reference::SendError;
use tokio::sync::watch;
use web::http_error::HttpError;
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::page_layout::Section;
use web::rights::ViewStores;
use web::routes::{BodyLimits, GuardedRoute, get, post};
use web::site::Pages;
use web::table::Table;
use web::texts::{Localizer, Texts};

use crate::StoreScales;
use crate::printing::jobs::LabelJobs;
use crate::rights::OperateScales;
use crate::shop::ShopNow;

/// These hold for the whole store server: nothing there takes JSON, and its largest form has a restaurant's modifiers.
pub const LIMITS: BodyLimits = BodyLimits { json_bytes_max: 16 * 1024, form_bytes_max: 1024 * 1024 };

/// What the pages are drawn from.
#[derive(Clone)]
pub struct ScalesState {
    pub store: StoreId,
    /// This holds the store's catalogue.
    pub database: Database,
    /// Gives an item the price that a document sets for this store.
    pub put_price_on: Arc<dyn Fn(&mut messages::v1::catalogue::Item) + Send + Sync>,
    pub clock: Clock,
    pub shop: watch::Receiver<Arc<ShopNow>>,
    pub scales: StoreScales,
    pub label_printers: Records<LabelPrinter>,
    pub label_jobs: LabelJobs,
}

pub(crate) static TEXTS: LazyLock<Texts> = web::locales!("scales.ftl", "printing.ftl");

impl AppState for ScalesState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub fn pages(state: ScalesState) -> Pages {
    Pages::new(&MENU, routes, state)
}

const MENU: [MenuItem; 4] = [
    MenuItem { href: prices::PATH, label: prices::TITLE, right: ViewStores, group: MenuGroup::Items, position: 32 },
    MenuItem { href: scales::PATH, label: scales::TITLE, right: ViewStores, group: MenuGroup::Items, position: 43 },
    MenuItem { href: labels::PATH, label: labels::TITLE, right: OperateScales, group: MenuGroup::Items, position: 41 },
    MenuItem {
        href: printing::PATH,
        label: printing::TITLE,
        right: OperateScales,
        group: MenuGroup::Items,
        position: 40,
    },
];

fn routes() -> Vec<GuardedRoute> {
    vec![
        get("/", Some(ViewStores), |route| route.to(prices::page)),
        get(prices::PATH, Some(ViewStores), |route| route.to(prices::page)),
        get("/live/prices", Some(ViewStores), |route| route.to(prices::live)),
        get("/scales", Some(ViewStores), |route| route.to(scales::page)),
        get("/live/scales", Some(ViewStores), |route| route.to(scales::live)),
        get("/scales/{name}", Some(ViewStores), |route| route.to(scales::one::page)),
        post("/scales/{name}", Some(OperateScales), |route| route.to(scales::one::act)),
        get("/scales/{name}/goods", Some(ViewStores), |route| route.to(scales::one::goods)),
        get("/scales/{name}/totals", Some(OperateScales), |route| route.to(scales::one::totals)),
        get("/scales/{name}/articles/{plu}", Some(ViewStores), |route| route.to(scales::article::page)),
        get("/scales/{name}/articles/{plu}/label.svg", Some(ViewStores), |route| route.to(scales::article::label)),
        get("/labels", Some(OperateScales), |route| route.to(labels::page)),
        get("/labels/next", Some(OperateScales), |route| route.to(labels::next_sheet)),
        get("/labels/sheet", Some(OperateScales), |route| route.to(labels::sheet)),
        get("/labels/sheet.svg", Some(OperateScales), |route| route.to(labels::sheet_picture)),
        post("/labels", Some(OperateScales), |route| route.to(labels::hang)),
        get(printing::PATH, Some(OperateScales), |route| route.to(printing::page)),
        // A job has a key of its own, and the other buttons must show the labels as they are now.
        post(printing::PATH, Some(OperateScales), |route| route.to(printing::act)).repeatable(),
        get(printing::PREVIEW, Some(OperateScales), |route| route.to(printing::preview)),
    ]
}

/// An actor did not answer.
fn busy(l10n: &Localizer) -> impl Fn(SendError) -> HttpError {
    move |error| HttpError::busy(l10n.tr(if error == SendError::Stopped { "stopped" } else { "busy" }))
}

/// Puts a table under its caption, with the links that lead on from it.
fn table_section(table: Table, links: Vec<(String, String)>) -> Section {
    let mut section = Section::new(table.caption.clone());
    section.table = Some(table);
    section.links = links;
    section
}
