//! Pages of the trade: those of the chain at the head office, and the business days of a store.

mod api;
pub mod books;
pub mod cash;
mod contributions;
pub mod day;
pub mod days;
mod drill;
pub mod home;
pub mod incidents;
pub mod misdated;
pub mod query;
mod report_index;
pub mod report_view;
pub mod reports;
pub mod sales;
mod seller;
pub mod stores;

use std::sync::{Arc, LazyLock};

use chrono::NaiveDate;
use link::downlinks::CompareDatasets;
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use sea_orm::DatabaseConnection;
use tokio::sync::watch;
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::report::ReportArguments;
use web::rights::{OperateNode, ViewSales, ViewStores};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::Texts;

use crate::now::TradeNow;
use crate::reports::REPORTS;
use crate::rights::ViewOverview;

/// The pages of sales, reports and stores share this state.
#[derive(Clone)]
pub struct TradeState {
    pub reader: DatabaseConnection,
    pub clock: Clock,
    pub now: watch::Receiver<Arc<TradeNow>>,
    /// It compares the datasets of all stores, and is `None` on a node without links to stores.
    pub compare: Option<ActorRef<CompareDatasets>>,
}

impl TradeState {
    /// The clock of the store that a report is about, or else that of the business.
    fn clock_of(&self, arguments: &ReportArguments) -> Clock {
        let only_allowed = arguments.allowed.only().filter(|codes| codes.len() == 1).map(|codes| codes[0]);
        let store = arguments.store.as_deref().or(only_allowed);
        store.map_or_else(|| self.clock.clone(), |store| self.clock.of_store(store))
    }

    fn today(&self, arguments: &ReportArguments) -> NaiveDate {
        self.clock_of(arguments).today()
    }
}

pub(crate) static TEXTS: LazyLock<Texts> =
    web::locales!("trade.ftl", "reports.ftl", "days.ftl", "cash.ftl", "books.ftl");

impl AppState for TradeState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub fn pages(trade: TradeState) -> Pages {
    let reports = REPORTS.bind(trade.reader.clone());
    Pages::new(&MENU, || sales_routes().into_iter().chain(chain_routes()).collect(), trade)
        .reports(reports)
        .contributes(contributions::contribute)
}

/// The sales and reports of a store server's own database.
pub fn at_store(reader: DatabaseConnection, clock: Clock) -> Pages {
    let trade = TradeState { reader, clock, now: watch::Sender::default().subscribe(), compare: None };
    let reports = REPORTS.bind(trade.reader.clone());
    Pages::new(&MENU[1..4], sales_routes, trade).reports(reports)
}

static MENU: [MenuItem; 6] = [
    MenuItem { href: home::PATH, label: "menu-group-home", right: ViewOverview, group: MenuGroup::Home, position: 10 },
    MenuItem { href: day::PATH, label: "day-menu", right: ViewSales, group: MenuGroup::Sales, position: 31 },
    MenuItem { href: sales::PATH, label: "sales-menu", right: ViewSales, group: MenuGroup::Sales, position: 32 },
    MenuItem { href: reports::PATH, label: "reports-menu", right: ViewSales, group: MenuGroup::Sales, position: 30 },
    MenuItem { href: stores::PATH, label: "stores-menu", right: ViewStores, group: MenuGroup::System, position: 50 },
    MenuItem {
        href: incidents::PATH,
        label: "incidents-menu",
        right: ViewStores,
        group: MenuGroup::System,
        position: 25,
    },
];

fn sales_routes() -> Vec<GuardedRoute> {
    vec![
        get(day::PATH, Some(ViewSales), |route| route.to(day::page)).for_stores().follows_switcher(),
        get(sales::PATH, Some(ViewSales), |route| route.to(sales::page)).for_stores().follows_switcher(),
        get("/sales/export", Some(ViewSales), |route| route.to(sales::export)).for_stores(),
        get(reports::PATH, Some(ViewSales), |route| route.to(report_index::page)).for_stores(),
        get("/reports/{name}", Some(ViewSales), |route| route.to(reports::page)).for_stores().follows_switcher(),
        get("/reports/{name}/export", Some(ViewSales), |route| route.to(reports::export)).for_stores(),
        api::route(),
    ]
}

fn chain_routes() -> Vec<GuardedRoute> {
    vec![
        get(home::PATH, Some(ViewOverview), |route| route.to(home::page)).for_stores().follows_switcher(),
        get(home::LIVE, Some(ViewOverview), |route| route.to(home::live)).for_stores(),
        get(stores::PATH, Some(ViewStores), |route| route.to(stores::page)).for_stores(),
        post("/stores/compare", Some(OperateNode), |route| route.to(stores::compare)),
        get(stores::LIVE, Some(ViewStores), |route| route.to(stores::live)).for_stores(),
        get(incidents::PATH, Some(ViewStores), |route| route.to(incidents::page)).for_stores(),
    ]
}
