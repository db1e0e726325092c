//! One node: its state, what can be done to it, its tills and its latest events. Showing it asks the node nothing.

use actix_web::web::Query;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::{OperateTills, StoreScope, ViewSales, ViewStores};
use web::texts::Localizer;

use super::till_orders::{self, TillOrderForm};
use super::{ACTORS, ALARMS, EVENTS, JOURNAL, NODE, NodeQuery, SALES, address, events, find, nodes, render};
use crate::Fleet;
use crate::events::{EventFilter, search};
use crate::view::{FleetNow, NodeContact, NodeNow};
use crate::wire::store_of;
use crate::wording::{fault_text, node_title};

const EVENTS_SHOWN: usize = 15;

fn facts(l10n: &Localizer, node: &NodeNow, at_ms: i64) -> Vec<(String, String)> {
    let mut facts = Vec::new();
    let mut add = |name: &str, value: String| facts.push((l10n.tr(&format!("column-{name}")), value));
    add("status", nodes::state(l10n, node, at_ms).text);
    for fault in &node.troubles {
        add("trouble", fault_text(l10n, fault.kind, &fault.detail));
    }

    if let Some(till) = nodes::till(node) {
        if let Some(cashier) = &till.cashier {
            add("cashier", cashier.clone());
        }
        if let Some(shift) = till.shift {
            add("shift", shift.to_string());
        }
        add("open-receipt", nodes::receipt(l10n, Some(till)));
        add("device", nodes::device(l10n, Some(till)));
        if let Some(message) = &till.message {
            add("message", message.clone());
        }
    }

    if let Some(report) = &node.report {
        if !store_of(&node.name).is_empty() {
            add("unsent", l10n.count(report.unsent));
        }
        add("restarts", l10n.count(report.restarts));
        if report.dead_letters > 0 {
            add("letters", l10n.count(report.dead_letters));
        }
        add("software", report.software.clone());
    } else {
        add("software", l10n.tr("node-no-report"));
    }
    if let Some(lacking) = nodes::too_old(l10n, node) {
        add("abilities", format!("{lacking}. {}", l10n.tr("too-old-note")));
    }
    facts
}

fn state_section<R>(page: &Page<R, Fleet>, node: &NodeNow, now: &FleetNow) -> Section {
    let name = node.name.as_str();
    let store = store_of(name);
    let mut section = Section::new(page.tr("node-state"));
    section.facts = facts(&page.l10n, node, now.at_ms);
    if node.contact != NodeContact::Online {
        section.note = page.tr("node-away");
    }

    let links = &mut section.links;
    links.extend(page.link("link-actors", address(ACTORS, name)));
    if node.is_till() {
        links.extend(page.link("link-journal", address(JOURNAL, name)));
    }
    if node.report.as_ref().is_some_and(|report| !report.figures.is_empty()) {
        links.extend(page.link("link-product-sales", address(SALES, name)));
    }
    if node.is_store() {
        links.extend(page.link("link-today", with_query("/today", [("store", store)])));
    }
    if page.may(OperateTills) {
        links.extend(page.link("link-silence", address(ALARMS, name)));
    }
    if node.is_till() {
        links.push((now.directory.node_name(store), address(NODE, store)));
    }
    section
}

async fn render_node<R>(page: &Page<R, Fleet>, name: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let node = find(page, name)?;
    let now = page.now();
    let mut sections = vec![state_section(page, &node, &now)];

    let forms = till_orders::forms(page, &node);
    if page.may(OperateTills) && node.contact == NodeContact::Online && !forms.is_empty() {
        let mut actions = Section::new(l10n.tr("node-acts"));
        actions.forms = forms;
        sections.push(actions);
    }
    if node.is_store() {
        let tills: Vec<_> = now.nodes().iter().filter(|node| node.is_till() && store_of(&node.name) == name).collect();
        let mut tills = Section::of(nodes::table(l10n, &now.directory, &tills, now.at_ms));
        tills.title = l10n.tr("node-tills");
        sections.push(tills);
    }

    let filter =
        EventFilter { stores: &page.principal.stores, node: name, text: "", until_ms: i64::MAX, limit: EVENTS_SHOWN };
    let latest_events = search(&page.database, filter).await.map_err(HttpError::internal)?;
    let mut latest = Section::of(events::table(l10n, &now.directory, &latest_events, &page.clock));
    latest.links.push((l10n.tr("events-all"), address(EVENTS, name)));
    sections.push(latest);

    let mut layout = PageLayout { flash, sections, ..PageLayout::default() };
    if node.is_store()
        && page.may(ViewSales)
        && let Ok(store) = store_of(name).parse()
    {
        layout.figures = super::figures(l10n, &StoreScope(vec![store]), &now);
    }
    render(page, &node_title(l10n, &now.directory, name), "", layout)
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
