//! The feature's routes. Its pages are reached from the reports and from the alarms.

mod channels;
mod deliveries;
mod reports;

use program::records::{self, ListPlace, RecordBook};
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::rights::{ConnectSystems, OperateNode, ViewSales};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::Texts;

use crate::saved::SavedReports;

const CHANNELS: ListPlace = SavedReports::PLACE;
const MENU: [MenuItem; 2] = [
    MenuItem {
        href: CHANNELS.href,
        label: CHANNELS.title,
        right: ConnectSystems,
        group: CHANNELS.group,
        position: CHANNELS.position,
    },
    MenuItem {
        href: deliveries::PATH,
        label: "deliveries",
        right: OperateNode,
        group: MenuGroup::Connections,
        position: 40,
    },
];

impl AppState for SavedReports {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(saved: SavedReports) -> Pages {
    Pages::new(&MENU, routes, saved)
}

fn routes() -> Vec<GuardedRoute> {
    let mut routes = vec![
        get(reports::PATH, Some(ViewSales), |route| route.to(reports::page)).for_stores(),
        post(reports::PATH, Some(ViewSales), |route| route.to(reports::change)).for_stores(),
        get(deliveries::PATH, Some(OperateNode), |route| route.to(deliveries::page)),
        post(deliveries::PATH, Some(OperateNode), |route| route.to(deliveries::change)),
    ];
    routes.extend(records::routes::<SavedReports>());
    routes
}
