//! The live page of stores and tills: connection state, unsent documents and each till's last receipt.

use askama::Template;
use domain::money::Money;
use link::downlinks::{CompareDatasets, PeerStatus};
use messages::v1::business::Directory;
use messages::v1::catalogue::ITEMS;
use runtime::clock::Clock;
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, redirect};
use web::rights::{OperateNode, StoreScope, ViewStores};
use web::table::{Cell, Table, TableOf};
use web::texts::{Localizer, NOTHING};

use super::TradeState;
use crate::now::TradeNow;
use crate::now::view::{ChainView, ContactStatus, StoreView, TillOverview};
use crate::tills::TillState;

pub const PATH: &str = "/stores";
pub const LIVE: &str = "/live/stores";

#[derive(Template)]
#[template(path = "stores.html")]
struct StoresTemplate<'a> {
    l10n: &'a Localizer,
    warning: String,
    stores: String,
    tills: String,
    may_operate: bool,
    is_cut: bool,
}

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"{% if let Some(text) = text %}<p class="notice is-warn">{{ text }}</p>{% endif %}"#
)]
struct WarningTemplate {
    text: Option<String>,
}

/// Says so if the snapshot is old, or if stores are missing from its figures.
pub(super) fn warning(l10n: &Localizer, clock: &Clock, chain: &ChainView<'_>) -> Fragment {
    let offline = chain.stores.iter().filter(|store| store.contact == ContactStatus::Offline).count();
    let text = match chain.stale_ms {
        Some(at_ms) => Some(l10n.tr_with("state-stale", [("time", l10n.time(at_ms, clock).into())])),
        None => (offline > 0).then(|| l10n.tr_with("state-incomplete", [("n", offline.into())])),
    };
    Fragment { name: "warning", html: WarningTemplate { text }.render().unwrap_or_default() }
}

/// Anything but "online" comes with its age.
pub(super) fn contact(l10n: &Localizer, contact: ContactStatus, since_ms: Option<i64>, now_ms: i64) -> Cell {
    let (key, tone) = match contact {
        ContactStatus::Online => return Cell::text(l10n.tr("link-online")).tone("good"),
        ContactStatus::Offline => ("link-offline", "bad"),
        ContactStatus::Unknown => ("state-unknown", "quiet"),
        ContactStatus::Closed => ("link-closed", "quiet"),
    };
    let age = since_ms.map(|since_ms| format!(", {}", l10n.ago(since_ms, now_ms)));
    Cell::text(l10n.tr(key) + &age.unwrap_or_default()).tone(tone)
}

fn link(l10n: &Localizer, store: &StoreView<'_>, now_ms: i64) -> Cell {
    match &store.now.link {
        _ if matches!(store.contact, ContactStatus::Unknown | ContactStatus::Closed) => {
            contact(l10n, store.contact, store.since_ms, now_ms)
        }
        None if store.now.received.is_none() => Cell::text(l10n.tr("link-never")).tone("quiet"),
        Some(PeerStatus { incident: Some(incident), .. }) => Cell::text(incident.clone()).tone("bad"),
        Some(PeerStatus { connected: false, line_up: false, .. }) => Cell::text(l10n.tr("link-cut")).tone("bad"),
        _ => contact(l10n, store.contact, store.since_ms, now_ms),
    }
}

/// A number of documents, which is only a lower bound unless `is_exact`.
fn unsent(l10n: &Localizer, count: u64, is_exact: bool) -> Cell {
    match (count, is_exact) {
        (0, true) => Cell::text(l10n.count(0)),
        (0, false) => Cell::text(l10n.tr("state-unknown")).tone("quiet"),
        (_, true) => Cell::text(l10n.count(count)).tone("bad"),
        (_, false) => Cell::text(l10n.tr_with("state-at-least", [("n", l10n.count(count).into())])).tone("bad"),
    }
}

fn net_today(l10n: &Localizer, store: &StoreView<'_>) -> Cell {
    let sold = store.now.sold();
    let net = Cell::text(l10n.money(Money::from_minor(sold.amount)));
    match (store.contact, sold.receipts) {
        (ContactStatus::Online | ContactStatus::Closed, _) => net,
        (_, 0) => Cell::text(l10n.tr("state-unknown")).tone("quiet"),
        _ => net.tone("quiet"),
    }
}

fn tills_online(store: &StoreView<'_>) -> Cell {
    if store.contact == ContactStatus::Closed {
        return Cell::text(web::texts::NOTHING);
    }
    if store.contact != ContactStatus::Online || store.tills.iter().any(|till| till.contact == ContactStatus::Unknown) {
        return Cell::text(format!("?/{}", store.tills.len())).tone("quiet");
    }
    let tone = if store.is_complete() { "" } else { "bad" };
    Cell::text(format!("{}/{}", store.tills_online(), store.tills.len())).tone(tone)
}

/// If the rows do not fit on the page, those with a problem come first.
fn limit_rows<T>(mut all: Vec<T>, is_healthy: impl Fn(&T) -> bool) -> Vec<T> {
    if all.len() > ROWS_SHOWN {
        all.sort_by_cached_key(is_healthy);
        all.truncate(ROWS_SHOWN);
    }
    all
}

fn stores(l10n: &Localizer, clock: &Clock, chain: &ChainView<'_>) -> Table {
    let time =
        |store: &StoreView<'_>, at_ms: Option<i64>| l10n.time(at_ms.unwrap_or(0), &clock.of_store(&store.now.code));
    let stores = limit_rows(chain.stores.iter().collect(), |store| store.is_complete());

    TableOf::new(l10n.tr("stores-caption"), stores)
        .text(l10n.tr("column-store"), |store| store.name.to_owned())
        .text(l10n.tr("column-link"), |store| link(l10n, store, chain.now_ms))
        .text(l10n.tr("column-since"), |store| time(store, store.since_ms))
        .number(l10n.tr("column-tills"), |store| tills_online(store))
        .number(l10n.tr("column-unsent"), |store| unsent(l10n, store.now.unsent(), store.is_complete()))
        .number(l10n.tr("column-documents"), |store| {
            l10n.count(store.now.received.as_ref().map_or(0, |cursor| cursor.applied_seq))
        })
        .text(l10n.tr("column-received"), |store| {
            time(store, store.now.received.as_ref().map(|cursor| cursor.updated_ms))
        })
        .number(l10n.tr("column-catalogue"), |store| catalogue_version(l10n, store))
        .text(l10n.tr("column-compared"), |store| {
            time(store, store.now.link.as_ref().and_then(|link| link.compared_ms))
        })
        .number(l10n.tr("column-mended"), |store| repaired_rows(l10n, store))
        .number(l10n.tr("column-net-today"), |store| net_today(l10n, store))
        .or(l10n.tr("stores-empty"))
}

fn catalogue_version(l10n: &Localizer, store: &StoreView<'_>) -> String {
    let version = store.now.link.as_ref().and_then(|link| link.datasets.get(ITEMS));
    version.map_or_else(|| NOTHING.to_owned(), |version| l10n.count(*version))
}

fn repaired_rows(l10n: &Localizer, store: &StoreView<'_>) -> Cell {
    let Some(link) = &store.now.link else { return Cell::text(NOTHING) };
    Cell::text(l10n.count(link.mended)).tone(if link.mended > 0 { "bad" } else { "" })
}

fn tills(l10n: &Localizer, clock: &Clock, directory: &Directory, chain: &ChainView<'_>) -> Table {
    let shift = |till: &TillOverview<'_>| match till.state.filter(|state| state.shift > 0) {
        Some(state) => {
            l10n.tr_with(if state.shift_open { "shift-open" } else { "shift-closed" }, [("n", state.shift.into())])
        }
        None => l10n.tr("shift-none"),
    };
    let of_last_receipt = |till: &TillOverview<'_>, text: &dyn Fn(&TillState) -> String| {
        till.state.filter(|state| state.last_receipt_ms > 0).map_or_else(|| NOTHING.to_owned(), text)
    };
    let tills = chain.stores.iter().flat_map(|store| store.tills.iter().map(|till| (&store.now.code, till)));
    TableOf::new(l10n.tr("tills-title"), limit_rows(tills.collect(), |(_, till)| till.contact == ContactStatus::Online))
        .text(l10n.tr("column-till"), |(store, till)| directory.node_name(&format!("{store}/{}", till.number)))
        .text(l10n.tr("column-link"), |(_, till)| contact(l10n, till.contact, till.since_ms, chain.now_ms))
        .text(l10n.tr("column-since"), |(store, till)| l10n.time(till.since_ms.unwrap_or(0), &clock.of_store(store)))
        .text(l10n.tr("column-shift"), |(_, till)| shift(till))
        .text(l10n.tr("column-operator"), |(_, till)| {
            till.state.and_then(|state| state.operator.as_deref()).unwrap_or(NOTHING).to_owned()
        })
        .number(l10n.tr("column-last-receipt"), |(_, till)| {
            of_last_receipt(till, &|state| l10n.count(state.last_sequence))
        })
        .text(l10n.tr("column-at"), |(store, till)| {
            of_last_receipt(till, &|state| l10n.time(state.last_receipt_ms, &clock.of_store(store)))
        })
        .number(l10n.tr("column-total"), |(_, till)| {
            of_last_receipt(till, &|state| l10n.money(Money::from_minor(state.last_total)))
        })
        .or(l10n.tr("tills-empty"))
}

/// These parts of the page are replaced live.
struct StoresFragments {
    warning: Fragment,
    stores: Fragment,
    tills: Fragment,
}

fn fragments(l10n: &Localizer, now: &TradeNow, allowed: &StoreScope, clock: &Clock) -> StoresFragments {
    let chain = now.view(allowed, clock.now_ms());
    let fragment = |name, table: Table| Fragment { name, html: table.render().unwrap_or_default() };
    StoresFragments {
        warning: warning(l10n, clock, &chain),
        stores: fragment("stores", stores(l10n, clock, &chain)),
        tills: fragment("tills", tills(l10n, clock, &now.directory, &chain)),
    }
}

pub async fn page(page: Page<ViewStores, TradeState>) -> HttpResult {
    let l10n = &page.l10n;
    let now = page.now.borrow().clone();
    let parts = fragments(l10n, &now, &page.principal.stores, &page.clock);
    let own = now.stores.iter().filter(|store| page.principal.stores.has(&store.code));
    let is_cut = own.map(|store| store.tills.len().max(1)).sum::<usize>() > ROWS_SHOWN;
    let body = StoresTemplate {
        is_cut,
        l10n,
        warning: parts.warning.html,
        stores: parts.stores.html,
        tills: parts.tills.html,
        may_operate: page.may(OperateNode) && page.principal.stores.is_all(),
    };
    page.render_live(&page.tr("stores-menu"), PATH, LIVE, &body)
}

/// Compare the stores' datasets with ours, row by row, and repair differences.
pub async fn compare(page: Page<OperateNode, TradeState>) -> HttpResult {
    if let Some(links) = &page.compare {
        links.tell(CompareDatasets).map_err(|_| HttpError::busy(page.tr("stores-not-compared")))?;
    }
    Ok(redirect(PATH))
}

pub async fn live(page: Page<ViewStores, TradeState>) -> HttpResult {
    let allowed = page.principal.stores.clone();
    let clock = page.clock.clone();
    page.stream(page.now.clone(), move |l10n, now| {
        let parts = fragments(l10n, now, &allowed, &clock);
        vec![parts.warning, parts.stores, parts.tills]
    })
}
