//! The pages of nodes, alarms and events, and what they share.

mod acts;
mod alarms;
mod api;
mod events;
mod looks;
mod node;
pub(crate) mod nodes;

use std::collections::BTreeMap;

use chrono::DateTime;
use messages::v1::business::Directory;
use runtime::clock::Clock;
use web::address::with_query;
use web::authentication::Principal;
use web::http_error::{HttpError, HttpResult};
use web::page::{AppState, Page};
use web::page_layout::PageLayout;
use web::rights::Right::{OperateNode, OperateTills, ViewSales, ViewStores};
use web::rights::StoreScope;
use web::routes::{GuardedRoute, get, post};
use web::site::{Banner, Figure, MenuGroup, MenuItem, Pages};
use web::table::{Cell, Column, Table};
use web::texts::{Localizer, NOTHING, Texts};

use crate::view::{FaultKind, FleetNow, NodeNow};
use crate::wire::{Grid, GridContent, OFFICE, store_of};
use crate::{Fleet, TEXTS};

const NODES: &str = "/nodes";
const NODE: &str = "/nodes/node";
const ACTORS: &str = "/nodes/actors";
const JOURNAL: &str = "/nodes/journal";
const TRACE: &str = "/nodes/trace";
const SALES: &str = "/nodes/sales";
const ALARMS: &str = "/alarms";
const LIMITS: &str = "/alarms/limits";
const EVENTS: &str = "/events";
const LIVE: &str = "/live/nodes";
/// Troubles that the banner names.
const NAMED_MAX: usize = 4;

const MENU: [MenuItem; 2] = [
    MenuItem { href: NODES, label: "menu-nodes", right: ViewStores, group: MenuGroup::System },
    MenuItem { href: ALARMS, label: "menu-alarms", right: ViewStores, group: MenuGroup::System },
];

impl AppState for Fleet {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

pub(crate) fn pages(fleet: Fleet) -> Pages {
    let for_banner = fleet.clone();
    let for_figures = fleet.clone();
    Pages::new(&MENU, routes, fleet)
        .banner(move |l10n, principal| banner(l10n, principal, &for_banner.now()))
        .figures(move |l10n, stores| figures(l10n, stores, &for_figures.now()))
}

fn routes() -> Vec<GuardedRoute> {
    let for_stores = [
        get(NODES, Some(ViewStores), |route| route.to(nodes::page)),
        get(LIVE, Some(ViewStores), |route| route.to(nodes::live)),
        get(NODE, Some(ViewStores), |route| route.to(node::page)),
        post(NODE, Some(OperateTills), |route| route.to(acts::at_till)),
        get(JOURNAL, Some(ViewSales), |route| route.to(looks::journal)),
        get(TRACE, Some(ViewStores), |route| route.to(looks::trace)),
        get(SALES, Some(ViewSales), |route| route.to(looks::sales)),
        get(ALARMS, Some(ViewStores), |route| route.to(alarms::page)),
        post(ALARMS, Some(OperateTills), |route| route.to(alarms::act)),
        get(EVENTS, Some(ViewStores), |route| route.to(events::page)),
    ];
    let of_chain = [
        get(ACTORS, Some(OperateNode), |route| route.to(acts::actors)),
        post(ACTORS, Some(OperateNode), |route| route.to(acts::at_node)),
        post(LIMITS, Some(OperateNode), |route| route.to(alarms::set_limits)),
    ];
    for_stores.into_iter().chain(api::routes()).map(GuardedRoute::for_stores).chain(of_chain).collect()
}

/// The head office itself belongs to no store.
fn is_visible(stores: &StoreScope, node: &str) -> bool {
    stores.is_all() || stores.has(store_of(node))
}

/// Troubles are named at once, and in red when one has become an alarm. Those that somebody has seen to are left out.
fn banner(l10n: &Localizer, principal: &Principal, now: &FleetNow) -> Option<Banner> {
    if !principal.may(ViewStores) {
        return None;
    }
    let all: Vec<_> =
        now.unattended_faults().iter().filter(|fault| is_visible(&principal.stores, &fault.node)).collect();
    let named = all
        .iter()
        .take(NAMED_MAX)
        .map(|fault| format!("{}: {}", called(l10n, &now.directory, &fault.node), l10n.word(fault.kind.name())));
    let named = Vec::from_iter(named).join("; ") + if all.len() > NAMED_MAX { "…" } else { "." };
    let is_urgent = all.first()?.is_alarm;
    let text = l10n.tr_with("alarm-banner", [("count", all.len().into()), ("named", named.into())]);
    Some(Banner { text, href: if is_urgent { ALARMS } else { NODES }, is_urgent })
}

/// Covers and dishes, seats and sessions. A store that is away has only the figures of an earlier day, if any.
fn figures(l10n: &Localizer, stores: &StoreScope, now: &FleetNow) -> Vec<Figure> {
    let reports = now.nodes.iter().filter(|node| node.is_store() && stores.has(&node.name));
    let reports = reports.filter(|node| node.silent_since_ms.is_none()).filter_map(|node| node.report.as_ref());
    let mut sums = BTreeMap::<&str, (i64, i64)>::new();
    for figure in reports.flat_map(|report| &report.figures) {
        let sum = sums.entry(&figure.name).or_default();
        *sum = (sum.0.saturating_add(figure.today), sum.1.saturating_add(figure.week_ago));
    }
    let figure = |(name, (today, before)): (&str, (i64, i64))| {
        (l10n.word(name), l10n.count(today), l10n.tr_with("figure-week-ago", [("count", l10n.count(before).into())]))
    };
    sums.into_iter().map(figure).collect()
}

pub(crate) fn called(l10n: &Localizer, directory: &Directory, node: &str) -> String {
    node.strip_prefix(OFFICE).map_or_else(|| directory.node_name(node), |process| l10n.tr("head-office") + process)
}

pub(crate) fn fault_text(l10n: &Localizer, kind: FaultKind, detail: &str) -> String {
    if detail.is_empty() { l10n.word(kind.name()) } else { format!("{} ({detail})", l10n.word(kind.name())) }
}

fn address(path: &str, node: &str) -> String {
    with_query(path, [("node", node)])
}

fn node_link(l10n: &Localizer, directory: &Directory, node: &str) -> Cell {
    Cell::link(called(l10n, directory, node), address(NODE, node))
}

/// The node with this name, if the visitor may see it.
fn find<R>(page: &Page<R, Fleet>, name: &str) -> Result<NodeNow, HttpError> {
    let node = page.now().node(name).cloned().ok_or_else(|| HttpError::not_found(page.tr("node-unknown")));
    if !name.is_empty() {
        page.principal.require_store(store_of(name))?;
    }
    node
}

/// The clock on the wall of the node's store, or of the head office.
fn clock_of<R>(page: &Page<R, Fleet>, node: &str) -> Clock {
    page.clock.of_store(store_of(node))
}

fn moment(l10n: &Localizer, at_ms: i64, clock: &Clock) -> String {
    let at = DateTime::from_timestamp_millis(at_ms).map(|_| clock.local(at_ms));
    at.map_or_else(|| NOTHING.to_owned(), |at| format!("{} {}", l10n.day(at.date_naive()), at.format("%H:%M:%S")))
}

/// A long text may wrap.
fn wide(text: impl Into<String>) -> Cell {
    let cell = Cell::text(text);
    if cell.text.chars().count() > 40 { cell.tone("wide") } else { cell }
}

pub(crate) fn table(l10n: &Localizer, grid: &Grid, clock: &Clock) -> Table {
    let title = |prefix: &str, name: &str| l10n.find(&format!("{prefix}-{name}")).unwrap_or_else(|| name.to_owned());
    let cell = |(at, (name, content)): (usize, &(String, GridContent)), row: &Vec<String>| {
        let text = row.get(at).map_or("", String::as_str);
        match content {
            GridContent::Time => Cell::text(moment(l10n, text.parse().unwrap_or(i64::MAX), clock)),
            GridContent::Word => Cell::text(l10n.word(text))
                .tone(if ["failed", "stuck", "stopped", "paused"].contains(&text) { "bad" } else { "" }),
            GridContent::Text if name == "details" => Cell::text(text).tone("wide"),
            GridContent::Number | GridContent::Text => wide(text),
        }
    };
    Table {
        caption: title("grid", &grid.title),
        columns: grid
            .columns
            .iter()
            .map(|(name, content)| Column { title: title("column", name), number: *content == GridContent::Number })
            .collect(),
        rows: grid
            .rows
            .iter()
            .map(|row| grid.columns.iter().enumerate().map(|column| cell(column, row)).collect())
            .collect(),
        totals: Vec::new(),
        empty: l10n.tr("nothing"),
    }
}

fn with_tabs<R>(page: &Page<R, Fleet>, tab: &'static str, layout: PageLayout) -> PageLayout {
    let tabs = [
        (NODES, "menu-nodes"),
        (ALARMS, "menu-alarms"),
        (EVENTS, "tab-events"),
        (TRACE, "tab-trace"),
        ("/deliveries", "tab-deliveries"),
    ];
    let tabs = tabs.into_iter().filter(|(path, _)| page.site.leads_to(path, &page.principal));
    PageLayout { tabs: tabs.map(|(path, label)| (path, page.tr(label))).collect(), tab, ..layout }
}

fn render<R>(page: &Page<R, Fleet>, title: &str, tab: &'static str, layout: PageLayout) -> HttpResult {
    page.render_sheet(title, if tab == ALARMS { ALARMS } else { NODES }, &with_tabs(page, tab, layout))
}
