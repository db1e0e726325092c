//! The pages of nodes, alarms and events, and what they share.

mod actors;
mod alarms;
mod api;
mod clock;
mod events;
mod inbox;
mod journal;
mod node;
pub(crate) mod nodes;
mod orders;
mod sales;
mod till_orders;
mod trace;

use std::collections::BTreeMap;

use chrono::DateTime;
use messages::v1::business::Directory;
use runtime::clock::Clock;
use serde::Deserialize;
use web::address::with_query;
use web::components::KeyFigure;
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout};
use web::rights::{OperateNode, OperateTills, StoreScope, ViewSales, ViewStores};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::table::{Cell, Table, TableOf};
use web::texts::{Localizer, NOTHING, Texts};

use crate::view::{FleetNow, NodeNow};
use crate::wire::{Grid, GridContent, store_of};
use crate::wording::node_title;
use crate::{Fleet, TEXTS};

const NODES: &str = "/nodes";
const NODE: &str = "/nodes/node";
const ACTORS: &str = "/nodes/actors";
const JOURNAL: &str = "/nodes/journal";
const TRACE: &str = "/nodes/trace";
const SALES: &str = "/nodes/sales";
const ALARMS: &str = "/alarms";
const LIMITS: &str = "/alarms/limits";
const CLOCK: &str = "/clock";
const EVENTS: &str = "/events";
const LIVE: &str = "/live/nodes";
const BAD_STATES: [&str; 4] = ["failed", "stuck", "stopped", "paused"];

const MENU: [MenuItem; 2] = [
    MenuItem { href: NODES, label: "menu-nodes", right: ViewStores, group: MenuGroup::System, position: 10 },
    MenuItem { href: ALARMS, label: "menu-alarms", right: ViewStores, group: MenuGroup::System, position: 20 },
];

#[derive(Deserialize)]
struct NodeQuery {
    node: String,
    /// The redirect after an order sets it.
    done: bool,
}

impl NodeQuery {
    fn flash(&self, l10n: &Localizer) -> Flash {
        Flash::done(self.done.then(|| l10n.tr("act-done")))
    }
}

impl AppState for Fleet {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub(crate) fn pages(fleet: Fleet) -> Pages {
    let for_figures = fleet.clone();
    Pages::new(&MENU, routes, fleet)
        .contributes(inbox::contribute)
        .figures(move |l10n, stores| figures(l10n, stores, &for_figures.now()))
}

fn routes() -> Vec<GuardedRoute> {
    let for_stores = [
        get(NODES, Some(ViewStores), |route| route.to(nodes::page)),
        get(LIVE, Some(ViewStores), |route| route.to(nodes::live)),
        get(NODE, Some(ViewStores), |route| route.to(node::page)),
        post(NODE, Some(OperateTills), |route| route.to(node::submit)),
        get(JOURNAL, Some(ViewSales), |route| route.to(journal::page)),
        get(TRACE, Some(ViewStores), |route| route.to(trace::page)),
        get(SALES, Some(ViewSales), |route| route.to(sales::page)),
        get(ALARMS, Some(ViewStores), |route| route.to(alarms::page)),
        post(ALARMS, Some(OperateTills), |route| route.to(alarms::submit)),
        get(EVENTS, Some(ViewStores), |route| route.to(events::page)),
    ];
    let of_chain = [
        get(ACTORS, Some(OperateNode), |route| route.to(actors::page)),
        post(ACTORS, Some(OperateNode), |route| route.to(actors::submit)),
        post(LIMITS, Some(OperateNode), |route| route.to(alarms::set_limits)),
        get(CLOCK, Some(OperateNode), |route| route.to(clock::page)),
        post(CLOCK, Some(OperateNode), |route| route.to(clock::submit)),
        web::routes::api::post(
            "/api/v1/clock",
            Some(OperateNode),
            clock::confirm_by_api,
            "Confirm the time to the nodes whose clocks have leapt.",
        ),
    ];
    for_stores.into_iter().chain(api::routes()).map(GuardedRoute::for_stores).chain(of_chain).collect()
}

/// The head office itself belongs to no store.
fn is_visible(stores: &StoreScope, node: &str) -> bool {
    stores.is_all() || stores.has(store_of(node))
}

#[derive(Default)]
struct FigureSum {
    today: i64,
    week_ago: i64,
}

/// Sums up covers, dishes, seats and sessions. A store that is away is left out, as its figures may be of an
/// earlier day.
fn figures(l10n: &Localizer, stores: &StoreScope, now: &FleetNow) -> Vec<KeyFigure> {
    let reports = now.nodes().iter().filter(|node| node.is_store() && stores.has(&node.name));
    let reports = reports.filter(|node| node.silent_since_ms.is_none()).filter_map(|node| node.report.as_ref());
    let mut sums = BTreeMap::<&str, FigureSum>::new();
    for figure in reports.flat_map(|report| &report.figures) {
        let sum = sums.entry(&figure.name).or_default();
        sum.today = sum.today.saturating_add(figure.today);
        sum.week_ago = sum.week_ago.saturating_add(figure.week_ago);
    }

    let figure = |(name, sum): (&str, FigureSum)| {
        let note = l10n.tr_with("figure-week-ago", [("count", l10n.count(sum.week_ago).into())]);
        KeyFigure::new(l10n.word(name), l10n.count(sum.today)).note(if sum.week_ago == 0 {
            String::new()
        } else {
            note
        })
    };
    sums.into_iter().map(figure).collect()
}

fn address(path: &str, node: &str) -> String {
    with_query(path, [("node", node)])
}

fn node_link(l10n: &Localizer, directory: &Directory, node: &str) -> Cell {
    Cell::link(node_title(l10n, directory, node), address(NODE, node))
}

/// Returns the node with this name, if the visitor may see it.
fn find<R>(page: &Page<R, Fleet>, name: &str) -> Result<NodeNow, HttpError> {
    if !name.is_empty() {
        page.principal.require_store(store_of(name))?;
    }
    page.now().node(name).cloned().ok_or_else(|| HttpError::not_found(page.tr("node-unknown")))
}

/// Returns the clock on the wall of the node's store, or of the head office.
fn clock_of<R>(page: &Page<R, Fleet>, node: &str) -> Clock {
    page.clock.of_store(store_of(node))
}

fn moment(l10n: &Localizer, at_ms: i64, clock: &Clock) -> String {
    if DateTime::from_timestamp_millis(at_ms).is_none() {
        return NOTHING.to_owned();
    }
    let local = clock.local(at_ms);
    format!("{} {}", l10n.day(local.date_naive()), local.format("%H:%M:%S"))
}

/// A long text may wrap.
fn wide(text: impl Into<String>) -> Cell {
    let cell = Cell::text(text);
    if cell.text.chars().count() > 40 { cell.tone("wide") } else { cell }
}

/// Shows a cell of the kind [`GridContent::Time`].
fn grid_moment(l10n: &Localizer, at_ms: &str, clock: &Clock) -> String {
    at_ms.parse().map_or_else(|_| NOTHING.to_owned(), |at_ms| moment(l10n, at_ms, clock))
}

/// Turns a table as nodes send it into the table that pages and commands show.
pub(crate) fn grid_table(l10n: &Localizer, grid: &Grid, clock: &Clock) -> Table {
    let title = |prefix: &str, name: &str| l10n.find(&format!("{prefix}-{name}")).unwrap_or_else(|| name.to_owned());
    let mut table = TableOf::new(title("grid", &grid.title), &grid.rows);
    for (index, (name, content)) in grid.columns.iter().enumerate() {
        let cell = |row: &&Vec<String>| {
            let text = row.get(index).map_or("", String::as_str);
            match content {
                GridContent::Time => Cell::text(grid_moment(l10n, text, clock)),
                GridContent::Word if BAD_STATES.contains(&text) => Cell::text(l10n.word(text)).tone("bad"),
                GridContent::Word => Cell::text(l10n.word(text)),
                GridContent::Text if name == "details" => Cell::text(text).tone("wide"),
                GridContent::Number | GridContent::Text => wide(text),
            }
        };
        table = match content {
            GridContent::Number => table.number(title("column", name), cell),
            _ => table.text(title("column", name), cell),
        };
    }
    table.or(l10n.tr("nothing"))
}

fn with_tabs<R>(page: &Page<R, Fleet>, tab: &'static str, layout: PageLayout) -> PageLayout {
    let tabs = [(NODES, "menu-nodes"), (ALARMS, "menu-alarms"), (EVENTS, "tab-events"), (TRACE, "tab-trace")];
    let tabs = tabs.into_iter().filter(|(path, _)| page.site.leads_to(path, &page.principal));
    PageLayout { tabs: tabs.map(|(path, label)| (path, page.tr(label))).collect(), tab, ..layout }
}

fn render<R>(page: &Page<R, Fleet>, title: &str, tab: &'static str, layout: PageLayout) -> HttpResult {
    page.render_sheet(title, if tab == ALARMS { ALARMS } else { NODES }, &with_tabs(page, tab, layout))
}
