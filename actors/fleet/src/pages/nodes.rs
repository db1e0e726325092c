//! All nodes in one live table, those in trouble first.

use actix_web::web::Query;
use askama::Template;
use domain::search::fold;
use domain::word::word_of;
use messages::v1::business::Directory;
use runtime::clock::HOUR_MS;
use serde::Deserialize;
use web::address::with_query;
use web::forms::lenient::Lenient;
use web::forms::{self, Field, Form};
use web::http_error::HttpResult;
use web::live::Fragment;
use web::page::Page;
use web::page_layout::{PageLayout, ROWS_SHOWN, Section};
use web::rights::{StoreScope, ViewStores};
use web::table::{Cell, Table, TableOf};
use web::texts::{Language, Localizer, NOTHING};

use super::{LIVE, NODES, is_visible, node_link, with_tabs};
use crate::view::{FleetNow, NodeContact, NodeNow};
use crate::wire::{Grid, GridContent, TillFacts};
use crate::wording::fault_text;
use crate::{Fleet, TEXTS, now_ms};

const FILTERS: [&str; 5] = ["all", "in_trouble", "silent", "silent_for_an_hour", "to_update"];

#[derive(Default, Deserialize)]
pub(super) struct NodeListQuery {
    /// A node's code or name must begin with this.
    name: String,
    /// It is one of [`FILTERS`]; anything else shows all nodes.
    show: String,
}

pub(super) fn till(node: &NodeNow) -> Option<&TillFacts> {
    if node.contact != NodeContact::Online {
        return None;
    }
    node.report.as_ref()?.till.as_ref()
}

pub(super) fn state(l10n: &Localizer, node: &NodeNow, now_ms: i64) -> Cell {
    let age = node.silent_since_ms.map(|ms| format!(", {}", l10n.ago(ms, now_ms))).unwrap_or_default();
    let text = match (node.contact, till(node)) {
        (NodeContact::Online, Some(till)) => l10n.word(word_of(&till.mode)),
        (NodeContact::Online, None) => l10n.word("online"),
        (contact, _) => l10n.word(word_of(&contact)) + &age,
    };
    let tone = if !node.troubles.is_empty() {
        ""
    } else if node.contact == NodeContact::Online {
        "good"
    } else {
        "quiet"
    };
    Cell::text(text).tone(tone)
}

pub(super) fn receipt(l10n: &Localizer, till: Option<&TillFacts>) -> String {
    let Some((number, lines, total)) = till.and_then(|facts| facts.receipt) else { return NOTHING.to_owned() };
    let arguments =
        [("number", number.to_string().into()), ("lines", lines.into()), ("total", l10n.money(total).into())];
    l10n.tr_with("open-receipt", arguments)
}

pub(super) fn device(l10n: &Localizer, till: Option<&TillFacts>) -> String {
    match till {
        None => NOTHING.to_owned(),
        Some(till) if till.device_fault.is_some() => l10n.tr("device-fault"),
        Some(till) => l10n.tr(if till.has_fiscal_device { "device-works" } else { "device-none" }),
    }
}

/// Says which goods a node refuses to sell because of its version.
pub(super) fn too_old(l10n: &Localizer, node: &NodeNow) -> Option<String> {
    let lacking: Vec<String> = node.too_old_for().into_iter().map(|ability| l10n.word(ability.name())).collect();
    (!lacking.is_empty()).then(|| l10n.tr_with("too-old-for", [("abilities", lacking.join(", ").into())]))
}

fn matching_nodes<'a>(now: &'a FleetNow, stores: &StoreScope, query: &NodeListQuery) -> Vec<&'a NodeNow> {
    let name = fold(&query.name);
    let passes_filter = |node: &&NodeNow| match query.show.as_str() {
        "in_trouble" => !node.troubles.is_empty(),
        "to_update" => node.may_be_too_old() || !node.too_old_for().is_empty(),
        "silent" => node.contact != NodeContact::Online,
        "silent_for_an_hour" => {
            node.contact != NodeContact::Online && node.silent_since_ms.is_none_or(|ms| now.at_ms - ms >= HOUR_MS)
        }
        _ => true,
    };
    let matches_name = |node: &&NodeNow| {
        let begins = |text: &str| fold(text).starts_with(&name);
        name.is_empty() || begins(&node.name) || begins(&now.directory.node_name(&node.name))
    };

    let mut nodes: Vec<_> = now
        .nodes()
        .iter()
        .filter(|node| is_visible(stores, &node.name))
        .filter(passes_filter)
        .filter(matches_name)
        .collect();
    nodes.sort_by_key(|node| (node.troubles.is_empty(), node.troubles.first().map(|fault| fault.kind)));
    nodes
}

fn faults_cell(l10n: &Localizer, node: &NodeNow) -> Cell {
    let mut texts: Vec<_> = node.troubles.iter().map(|fault| fault_text(l10n, fault.kind, &fault.detail)).collect();
    // Being old is no trouble in itself, so it raises no alarm and has no colour.
    let tone = if texts.is_empty() { "" } else { "bad" };
    texts.extend(too_old(l10n, node));
    if texts.is_empty() { Cell::text(NOTHING) } else { Cell::text(texts.join("; ")).tone(tone) }
}

fn unsent_text(l10n: &Localizer, node: &NodeNow) -> String {
    match &node.report {
        Some(report) if node.contact == NodeContact::Online => l10n.count(report.unsent),
        _ => "?".to_owned(),
    }
}

pub(super) fn table(l10n: &Localizer, directory: &Directory, nodes: &[&NodeNow], at_ms: i64) -> Table {
    let mut table = TableOf::new(l10n.tr("menu-nodes"), nodes.iter().copied().take(ROWS_SHOWN))
        .text(l10n.tr("column-node"), |node| node_link(l10n, directory, &node.name))
        .text(l10n.tr("column-status"), |node| state(l10n, node, at_ms))
        .text(l10n.tr("column-trouble"), |node| faults_cell(l10n, node))
        .text(l10n.tr("column-cashier"), |node| {
            till(node).and_then(|facts| facts.cashier.clone()).unwrap_or(NOTHING.to_owned())
        })
        .text(l10n.tr("column-open-receipt"), |node| receipt(l10n, till(node)))
        .text(l10n.tr("column-device"), |node| device(l10n, till(node)))
        .number(l10n.tr("column-unsent"), |node| unsent_text(l10n, node))
        .or(l10n.tr("nodes-none"));
    if nodes.len() > ROWS_SHOWN {
        table.totals = vec![l10n.tr_with("nodes-cut", [("shown", ROWS_SHOWN.into()), ("all", nodes.len().into())])];
    }
    table
}

/// Lists the nodes for `hq-node top`. That is another process, so the table travels as a [`Grid`].
pub(crate) fn grid(now: &FleetNow) -> Grid {
    let l10n = Localizer::new(&TEXTS, Language::En);
    // The command takes a code as its argument, so it lists codes.
    let table = table(
        &l10n,
        &Directory::default(),
        &matching_nodes(now, &StoreScope::default(), &NodeListQuery::default()),
        now.at_ms,
    );
    let content = |is_number| if is_number { GridContent::Number } else { GridContent::Text };
    let online = now.nodes().iter().filter(|node| node.contact == NodeContact::Online).count();
    Grid {
        title: format!("{online} of {} nodes online, {} alarms. Listed", now.nodes().len(), now.alarms().len()),
        columns: table.columns.into_iter().map(|column| (column.title, content(column.number))).collect(),
        rows: table.rows.into_iter().map(|row| row.into_iter().map(|cell| cell.text).collect()).collect(),
    }
}

/// A view that has stopped shows no nodes rather than green ones.
fn current_table(l10n: &Localizer, now: &FleetNow, stores: &StoreScope, query: &NodeListQuery) -> Table {
    if now.is_stale(now_ms()) {
        return Table { empty: l10n.tr("nodes-stale"), ..table(l10n, &now.directory, &[], now.at_ms) };
    }
    table(l10n, &now.directory, &matching_nodes(now, stores, query), now.at_ms)
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Lenient<NodeListQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let now = page.now();
    let name = query.name.as_str();
    let show = query.show.as_str();

    let mut list = Section::of(current_table(l10n, &now, &page.principal.stores, &query));
    let field = Field::new("name", l10n.tr("nodes-name"), forms::FieldKind::Search).optional().with(name);
    let search = Form::get(NODES, vec![field], l10n.tr("search")).hidden("show", show);
    let active_filter = FILTERS.into_iter().find(|filter| *filter == show).unwrap_or(FILTERS[0]);
    let filters = FILTERS.map(|filter| {
        (l10n.word(filter), with_query(NODES, [("name", name), ("show", filter)]), filter == active_filter)
    });
    list.title = l10n.word(active_filter);
    list.switch = filters.into();
    list.filter = Some(search);
    list.live = Some("nodes");

    let live = with_query(LIVE, [("name", name), ("show", show)]);
    let layout = with_tabs(&page, NODES, PageLayout { sections: vec![list], ..PageLayout::default() });
    page.render_live_sheet(&l10n.tr("menu-nodes"), NODES, &live, &layout)
}

pub(super) async fn live(page: Page<ViewStores, Fleet>, Query(query): Query<Lenient<NodeListQuery>>) -> HttpResult {
    let stores = page.principal.stores.clone();
    page.stream(page.now.subscribe(), move |l10n, now| {
        vec![Fragment { name: "nodes", html: current_table(l10n, now, &stores, &query).render().unwrap_or_default() }]
    })
}
