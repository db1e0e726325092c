//! One node: its state, what can be done to it, its tills and its latest events. Showing it asks the node nothing.

use actix_web::web::Query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::{OperateTills, ViewSales, ViewStores};
use web::texts::Localizer;

use super::till_orders::{self, TillOrderForm};
use super::{
    ACTORS, ALARMS, EVENTS, JOURNAL, NODE, NodeQuery, SALES, address, events, fault_text, find, node_title, nodes,
    render,
};
use crate::Fleet;
use crate::events::{EventFilter, search};
use crate::view::{NodeContact, NodeNow};
use crate::wire::store_of;

const EVENTS_SHOWN: usize = 15;

fn facts(l10n: &Localizer, node: &NodeNow, at_ms: i64) -> Vec<(String, String)> {
    let report = node.report.as_deref();
    let till = nodes::till(node);
    let troubles = node.troubles.iter().map(|fault| ("trouble", Some(fault_text(l10n, fault.kind, &fault.detail))));
    let facts = [
        ("cashier", till.and_then(|facts| facts.cashier.clone())),
        ("shift", till.and_then(|facts| facts.shift).map(|shift| shift.to_string())),
        ("open-receipt", till.map(|_| nodes::receipt(l10n, till))),
        ("device", till.map(|_| nodes::device(l10n, till))),
        ("message", till.and_then(|facts| facts.message.clone())),
        ("unsent", report.filter(|_| !store_of(&node.name).is_empty()).map(|report| l10n.count(report.unsent))),
        ("restarts", report.map(|report| l10n.count(report.restarts))),
        ("letters", report.filter(|report| report.dead_letters > 0).map(|report| l10n.count(report.dead_letters))),
        ("software", Some(report.map_or_else(|| l10n.tr("node-no-report"), |report| report.software.clone()))),
        ("abilities", nodes::too_old(l10n, node).map(|lacking| format!("{lacking}. {}", l10n.tr("too-old-note")))),
    ];
    let all = [("status", Some(nodes::state(l10n, node, at_ms).text))].into_iter().chain(troubles).chain(facts);
    all.filter_map(|(name, value)| Some((l10n.tr(&format!("column-{name}")), value?))).collect()
}

async fn render_node<R>(page: &Page<R, Fleet>, name: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let node = find(page, name)?;
    let now = page.now();
    let mut about = Section::new(l10n.tr("node-state"));
    about.facts = facts(l10n, &node, now.at_ms);
    if node.contact != NodeContact::Online {
        about.note = l10n.tr("node-away");
    }
    let has_figures = node.report.as_ref().is_some_and(|report| !report.figures.is_empty());
    let links = [
        page.link("link-actors", address(ACTORS, name)),
        page.link("link-journal", address(JOURNAL, name)).filter(|_| node.is_till()),
        page.link("link-product-sales", address(SALES, name)).filter(|_| has_figures),
        page.link("link-today", web::address::with_query("/today", [("store", store_of(name))]))
            .filter(|_| node.is_store()),
        page.link("link-silence", address(ALARMS, name)).filter(|_| page.may(OperateTills)),
        (node.is_till()).then(|| (now.directory.node_name(store_of(name)), address(NODE, store_of(name)))),
    ];
    about.links = links.into_iter().flatten().collect();
    let mut sections = vec![about];

    let forms = till_orders::forms(page, &node);
    if page.may(OperateTills) && node.contact == NodeContact::Online && !forms.is_empty() {
        let mut acts = Section::new(l10n.tr("node-acts"));
        acts.forms = forms;
        sections.push(acts);
    }
    if node.is_store() {
        let tills: Vec<_> = now.nodes().iter().filter(|node| node.is_till() && store_of(&node.name) == name).collect();
        let mut tills = Section::of(nodes::table(l10n, &now.directory, &tills, now.at_ms));
        tills.title = l10n.tr("node-tills");
        sections.push(tills);
    }
    let wanted =
        EventFilter { stores: &page.principal.stores, node: name, text: "", until_ms: i64::MAX, limit: EVENTS_SHOWN };
    let found = search(&page.database, wanted).await.map_err(HttpError::internal)?;
    let mut latest = Section::of(events::table(l10n, &now.directory, &found, &page.clock));
    latest.links.push((l10n.tr("events-all"), address(EVENTS, name)));
    sections.push(latest);
    let stores =
        store_of(name).parse().ok().filter(|_| node.is_store()).map(|store| web::rights::StoreScope(vec![store]));
    let figures = stores.map(|stores| super::figures(l10n, &stores, &now)).filter(|_| page.may(ViewSales));
    render(
        page,
        &node_title(l10n, &now.directory, name),
        "",
        PageLayout { flash, sections, figures: figures.unwrap_or_default(), ..PageLayout::default() },
    )
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Lenient<NodeQuery>>) -> HttpResult {
    render_node(&page, &query.node, query.flash(&page.l10n)).await
}

pub(super) async fn submit(
    page: Page<OperateTills, Fleet>,
    FormBody(form): FormBody<Lenient<TillOrderForm>>,
) -> HttpResult {
    let node = find(&page, &form.node)?;
    match till_orders::carry_out(&page, &node, &form).await {
        Ok(()) => Ok(redirect(&(address(NODE, &node.name) + "&done=yes"))),
        Err(refusal) => render_node(&page, &node.name, Flash::refused(refusal, form.pairs)).await,
    }
}
