//! The stock pages and their routes. The head office draws them, also for visitors of a store server that has a line.

mod adjust;
mod api;
mod context;
mod contributions;
mod costs;
mod count_sheet;
mod cut_off;
mod debts;
mod document;
mod document_actions;
mod document_lines;
mod draft_notices;
mod editor;
mod import;
mod item;
mod labels;
mod layer;
mod line_views;
mod list;
mod listing;
mod margins;
mod matrix;
mod offers;
mod order_paper;
mod orders;
mod periods;
mod phone;
mod places;
pub(crate) mod relay;
mod suppliers;
mod waiting;
mod warnings;

use actix_web::HttpResponse;
use actix_web::http::header;
use domain::validation::ValidationError;
use domain::validation_error;
use program::mail::Mailer;
use program::recovery::TrailWriter;
use serde::Serialize;
use serde::de::DeserializeOwned;
use web::body::BufferedBody;
use web::forms::as_sentence;
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::rights::ChangeCatalogue;
use web::routes::api::{self as rest, JsonResponse};
use web::routes::{GuardedRoute, get, post};
use web::settings_list::ListArea;
use web::site::Pages;
use web::texts::{Localizer, Texts};

use self::layer::{StockPageError, layered, without_costs};
use crate::Stock;
use crate::ports::StockPorts;
use crate::rights::{HandleGoods, KeepStock, ManageStock, ViewDebts, ViewQuantities, ViewStock};
use crate::scans::CountScan;
use crate::stores::StockAtStore;

const STOCK: &str = "/stock";
const ITEM: &str = "/stock/item";
const DOCUMENTS: &str = "/stock/documents";
const DELIVERIES: &str = "/stock/deliveries";
const PURCHASES: &str = "/stock/purchases";
const COUNTS: &str = "/stock/counts";
const ADJUST: &str = "/stock/adjust";
const DOCUMENT: &str = "/stock/document";
const LINES_FILE: &str = "/stock/document/file";
const RECIPES: &str = "/stock/recipes";
const RECIPES_FILE: &str = "/stock/recipes/file";
const ORDERS: &str = "/stock/orders";
const WARNINGS: &str = "/stock/warnings";
const SUPPLIERS: &str = "/stock/suppliers";
pub(crate) const SUPPLIER_AREA: ListArea =
    ListArea { name: crate::suppliers::LIST.name, title: "tab-suppliers", href: SUPPLIERS, right: ViewStock };
const DEBTS: &str = "/stock/debts";
const PLACES: &str = "/stock/places";
const MARGINS: &str = "/stock/margins";
const REPORTS: &str = "/stock/reports";
const PERIODS: &str = "/stock/periods";
const WAITING: &str = "/stock/waiting";
const SCAN: &str = "/stock/scan";
const SCAN_ITEMS: &str = "/stock/scan/items";
/// Stores of earlier releases pass on only the paths that they know.
const ITEM_OPTIONS: &str = "/stock/scan/items?picker=true";
const API_SCANS: &str = "/api/v1/stock/scans";
const API_DOCUMENTS: &str = "/api/v1/stock/documents";
const API_ORDER_REST: &str = "/api/v1/stock/orders/rest";
const API_IMPORT: &str = "/api/v1/stock/documents/import";
const API_IMPORT_STEP: &str = "/api/v1/stock/documents/import/{step}";
const API_RECIPES: &str = "/api/v1/stock/recipes/import";
const API_RECIPES_STEP: &str = "/api/v1/stock/recipes/import/{step}";
/// The first ten are the tabs of a relayed page, since a store of an earlier release passes on no others.
static MENU: [MenuItem; 13] = [
    MenuItem { href: STOCK, label: "tab-stock", right: ViewQuantities, group: MenuGroup::Stock, position: 10 },
    MenuItem { href: DOCUMENTS, label: "tab-documents", right: ViewQuantities, group: MenuGroup::Stock, position: 13 },
    MenuItem { href: ORDERS, label: "tab-orders", right: ViewQuantities, group: MenuGroup::Stock, position: 31 },
    MenuItem { href: WARNINGS, label: "tab-warnings", right: ViewQuantities, group: MenuGroup::Stock, position: 11 },
    MenuItem { href: REPORTS, label: "tab-reports", right: ViewStock, group: MenuGroup::Stock, position: 12 },
    MenuItem { href: SUPPLIERS, label: "tab-suppliers", right: ViewStock, group: MenuGroup::Stock, position: 50 },
    MenuItem { href: DEBTS, label: "tab-debts", right: ViewDebts, group: MenuGroup::Money, position: 41 },
    MenuItem { href: RECIPES, label: "tab-recipes", right: ManageStock, group: MenuGroup::Stock, position: 15 },
    MenuItem { href: MARGINS, label: "tab-margins", right: ChangeCatalogue, group: MenuGroup::Items, position: 31 },
    MenuItem { href: PERIODS, label: "tab-periods", right: ViewStock, group: MenuGroup::Stock, position: 14 },
    MenuItem {
        href: DELIVERIES,
        label: "tab-deliveries",
        right: ViewQuantities,
        group: MenuGroup::Stock,
        position: 20,
    },
    MenuItem { href: PURCHASES, label: "tab-purchases", right: ViewQuantities, group: MenuGroup::Stock, position: 30 },
    MenuItem { href: COUNTS, label: "tab-counts", right: ViewQuantities, group: MenuGroup::Stock, position: 40 },
];
const RELAYED_TABS: usize = 10;

/// The head office draws the pages from this.
#[derive(Clone)]
pub(crate) struct StockBackend {
    pub(crate) stock: Stock,
    pub(crate) ports: StockPorts,
    /// It is rung when stores wait to be computed again.
    pub(crate) costs_asked: link::notifier::Notifier,
    pub(crate) mailer: Mailer,
    pub(crate) trail: TrailWriter,
}

impl AppState for StockBackend {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

impl AppState for StockAtStore {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

type PageResult<T = HttpResponse> = Result<T, StockPageError>;

pub(crate) fn at_office(backend: StockBackend) -> Pages {
    let reports = crate::reports::registry(backend.stock.clone());
    Pages::new(&MENU, || with_assets(routes()), backend).reports(reports).contributes(contributions::contribute)
}

pub(crate) fn at_store(store: StockAtStore) -> Pages {
    // The other lines come as tabs within the relayed pages, because a store of an earlier release has no more.
    Pages::new(&MENU[..1], || with_assets(store_routes()), store)
}

/// A store server draws only the page of its waiting deliveries itself.
fn store_routes() -> Vec<GuardedRoute> {
    let mut routes = relay::forwarded_routes();
    routes.push(get(WAITING, Some(HandleGoods), |route| route.to(waiting::page)).for_stores());
    routes.push(post(WAITING, Some(HandleGoods), |route| route.to(waiting::act)).for_stores());
    routes
}

/// Store servers reach those that are for stores through the relay. The others concern the whole chain.
fn routes() -> Vec<GuardedRoute> {
    let mut routes = vec![
        get(STOCK, Some(ViewQuantities), |route| without_costs(route.to(list::page))).for_stores().follows_switcher(),
        get(ITEM, Some(ViewQuantities), |route| without_costs(route.to(item::page))).for_stores(),
        post(ITEM, Some(KeepStock), |route| layered(route.to(item::act))).for_stores(),
        get(DOCUMENTS, Some(ViewQuantities), |route| without_costs(route.to(listing::page)))
            .for_stores()
            .follows_switcher(),
        post(DOCUMENTS, Some(HandleGoods), |route| without_costs(route.to(listing::create))).for_stores(),
        get(DOCUMENT, Some(ViewQuantities), |route| without_costs(route.to(document::page))).for_stores(),
        post(DOCUMENT, Some(HandleGoods), |route| without_costs(route.to(document_actions::act))).for_stores(),
        post(LINES_FILE, Some(KeepStock), |route| layered(route.to(import::upload))).for_stores(),
        get(ORDERS, Some(ViewQuantities), |route| without_costs(route.to(orders::page)))
            .for_stores()
            .follows_switcher(),
        post(ORDERS, Some(KeepStock), |route| layered(route.to(orders::create))).for_stores(),
        get(WARNINGS, Some(ViewQuantities), |route| without_costs(route.to(warnings::page)))
            .for_stores()
            .follows_switcher(),
        get(SUPPLIERS, Some(ViewStock), |route| layered(route.to(suppliers::page))).for_stores(),
        post(SUPPLIERS, Some(ManageStock), |route| layered(route.to(suppliers::act))),
        get(DEBTS, Some(ViewDebts), |route| layered(route.to(debts::page))),
        post(DEBTS, Some(ManageStock), |route| layered(route.to(debts::act))),
        get(PLACES, Some(ViewQuantities), |route| without_costs(route.to(places::page)))
            .for_stores()
            .follows_switcher(),
        post(PLACES, Some(KeepStock), |route| layered(route.to(places::act))).for_stores(),
        get(RECIPES, Some(ManageStock), |route| layered(route.to(import::recipes))),
        post(RECIPES, Some(ManageStock), |route| layered(route.to(import::submit_recipes))),
        post(RECIPES_FILE, Some(ManageStock), |route| layered(route.to(import::upload_recipes))),
        get(MARGINS, Some(ChangeCatalogue), |route| layered(route.to(margins::page))),
        post(MARGINS, Some(ChangeCatalogue), |route| layered(route.to(margins::act))),
        get(REPORTS, Some(ViewStock), |route| layered(route.to(periods::report))).for_stores().follows_switcher(),
        get(PERIODS, Some(ViewStock), |route| layered(route.to(periods::page))).for_stores(),
        post(PERIODS, Some(ManageStock), |route| layered(route.to(periods::close))),
        get(SCAN, Some(HandleGoods), |route| without_costs(route.to(phone::page))).for_stores(),
        get(SCAN_ITEMS, Some(HandleGoods), |route| without_costs(route.to(phone::items))).for_stores(),
        rest::post(API_SCANS, Some(HandleGoods), phone::scans, "Add scans to documents.")
            .documented(|operation| operation.body::<Vec<CountScan>>())
            .map_handler(without_costs)
            .for_stores(),
        rest::post(API_IMPORT, Some(KeepStock), import::api_upload, "Fill a draft from an invoice or a count.")
            .documented(imports::rest::document_upload)
            .documented(import::document_parameter)
            .map_handler(layered)
            .for_stores(),
        rest::post(API_IMPORT_STEP, Some(KeepStock), import::api_step, "Go on with the import into a draft.")
            .documented(imports::rest::document_step)
            .documented(import::document_parameter)
            .map_handler(layered)
            .for_stores(),
        rest::post(API_RECIPES, Some(ManageStock), import::api_upload_recipes, "Import recipes.")
            .documented(imports::rest::document_upload)
            .map_handler(layered),
        rest::post(API_RECIPES_STEP, Some(ManageStock), import::api_step_recipes, "Go on with the import of recipes.")
            .documented(imports::rest::document_step)
            .map_handler(layered),
        rest::post(
            API_ORDER_REST,
            Some(KeepStock),
            orders::decide_rest,
            "Let the rest of an order follow, or close it.",
        )
        .documented(|operation| operation.body::<orders::OrderRestRequest>())
        .map_handler(layered)
        .for_stores(),
    ];
    for path in [DELIVERIES, PURCHASES, COUNTS] {
        let list = get(path, Some(ViewQuantities), |route| without_costs(route.to(listing::page)));
        routes.push(list.for_stores().follows_switcher());
    }
    routes.push(get(ADJUST, Some(HandleGoods), |route| without_costs(route.to(adjust::page))).for_stores());
    routes.push(post(ADJUST, Some(HandleGoods), |route| without_costs(route.to(adjust::act))).for_stores());
    routes.extend(api::routes());
    routes
}

fn with_assets(mut routes: Vec<GuardedRoute>) -> Vec<GuardedRoute> {
    routes.extend(phone::assets().map(GuardedRoute::for_stores));
    routes
}

/// It takes the body, because a large one must not stay in memory beside all that is made of it.
fn parse_json<T: DeserializeOwned>(body: BufferedBody) -> Result<T, ValidationError> {
    serde_json::from_slice(&body.bytes).map_err(|error| validation_error!("", "bad-json", why = error))
}

fn json_response<T: Serialize>(value: &T) -> JsonResponse<T> {
    JsonResponse::with(HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")), value)
}

fn label(l10n: &Localizer, field: &str) -> String {
    l10n.find(&format!("column-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// Words a mistake as a sentence. Its field is a column's name, after the number of a line if it has one: "3.price".
pub(crate) fn error_message(l10n: &Localizer, invalid: &ValidationError) -> String {
    let why = web::forms::explain(l10n, invalid);
    if invalid.field.is_empty() {
        return as_sentence(&why);
    }

    let part = |part: &str| match part.parse::<u64>() {
        Ok(number) => l10n.tr_with("line-number", [("number", number.to_string().into())]),
        Err(_) => label(l10n, part),
    };
    let field = invalid.field.split('.').map(part).collect::<Vec<_>>().join(", ");
    l10n.tr_with("form-field", [("field", field.into()), ("why", why.into())])
}
