//! The live page of stores and tills: connection state, unsent documents and each till's last receipt.

use actix_web::HttpResponse;
use askama::Template;
use domain::money::Money;
use link::downlinks::{CompareDatasets, PeerStatus};
use messages::v1::business::Directory;
use messages::v1::catalogue::ITEMS;
use runtime::clock::Clock;
use web::live::Fragment;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateNode, Right, Stores, ViewStores};
use web::sheet::{ROWS_SHOWN, seen_at};
use web::table::{Cell, Table, TableOf};
use web::texts::{NOTHING, Words};

use super::Trade;
use crate::now::TradeNow;
use crate::now::view::{ChainView, Contact, StoreView, TillView};
use crate::tills::TillState;

pub const PATH: &str = "/stores";
pub const LIVE: &str = "/live/stores";

#[derive(Template)]
#[template(path = "stores.html")]
struct Body<'a> {
    words: &'a Words,
    warning: String,
    stores: String,
    tills: String,
    operates: bool,
    is_cut: bool,
}

#[derive(Template)]
#[template(ext = "html", source = r#"{% if let Some(text) = text %}<p class="warning">{{ text }}</p>{% endif %}"#)]
struct Warning {
    text: Option<String>,
}

/// Says so if the snapshot is old, or if stores are missing from its figures.
pub(super) fn warning(words: &Words, clock: &Clock, chain: &ChainView<'_>) -> Fragment {
    let offline = chain.stores.iter().filter(|store| store.contact == Contact::Offline).count();
    let text = match chain.stale_ms {
        Some(at_ms) => Some(words.with("state-stale", [("time", words.time(at_ms, clock).into())])),
        None => (offline > 0).then(|| words.with("state-incomplete", [("n", offline.into())])),
    };
    Fragment { name: "warning", html: Warning { text }.render().unwrap_or_default() }
}

/// Anything but "online" comes with its age.
fn contact(words: &Words, contact: Contact, since_ms: Option<i64>, now_ms: i64) -> Cell {
    let (key, tone) = match contact {
        Contact::Online => return Cell::text(words.say("link-online")).tone("good"),
        Contact::Offline => ("link-offline", "bad"),
        Contact::Unknown => ("state-unknown", "quiet"),
        Contact::Closed => ("link-closed", "quiet"),
    };
    let age = since_ms.map(|since_ms| format!(", {}", words.ago(since_ms, now_ms)));
    Cell::text(words.say(key) + &age.unwrap_or_default()).tone(tone)
}

pub(super) fn link(words: &Words, store: &StoreView<'_>, now_ms: i64) -> Cell {
    match &store.now.link {
        _ if matches!(store.contact, Contact::Unknown | Contact::Closed) => {
            contact(words, store.contact, store.since_ms, now_ms)
        }
        None if store.now.received.is_none() => Cell::text(words.say("link-never")).tone("quiet"),
        Some(PeerStatus { incident: Some(incident), .. }) => Cell::text(incident.clone()).tone("bad"),
        Some(PeerStatus { connected: false, line_up: false, .. }) => Cell::text(words.say("link-cut")).tone("bad"),
        _ => contact(words, store.contact, store.since_ms, now_ms),
    }
}

/// A number of documents, which is only a lower bound unless `is_exact`.
pub(super) fn unsent(words: &Words, count: u64, is_exact: bool) -> Cell {
    match (count, is_exact) {
        (0, true) => Cell::text(words.count(0)),
        (0, false) => Cell::text(words.say("state-unknown")).tone("quiet"),
        (_, true) => Cell::text(words.count(count)).tone("bad"),
        (_, false) => Cell::text(words.with("state-at-least", [("n", words.count(count).into())])).tone("bad"),
    }
}

pub(super) fn net_today(words: &Words, store: &StoreView<'_>) -> Cell {
    let sold = store.now.sold();
    let net = Cell::text(words.money(Money::from_minor(sold.net())));
    match (store.contact, sold.receipts) {
        (Contact::Online | Contact::Closed, _) => net,
        (_, 0) => Cell::text(words.say("state-unknown")).tone("quiet"),
        _ => net.tone("quiet"),
    }
}

fn tills_online(store: &StoreView<'_>) -> Cell {
    if store.contact == Contact::Closed {
        return Cell::text(web::texts::NOTHING);
    }
    if store.contact != Contact::Online || store.tills.iter().any(|till| till.contact == Contact::Unknown) {
        return Cell::text(format!("?/{}", store.tills.len())).tone("quiet");
    }
    Cell::text(format!("{}/{}", store.tills_online(), store.tills.len())).tone(if store.is_complete() {
        ""
    } else {
        "bad"
    })
}

/// All that fit on the page, or else those with a trouble first.
fn first<T>(mut all: Vec<T>, is_well: impl Fn(&T) -> bool) -> Vec<T> {
    if all.len() > ROWS_SHOWN {
        all.sort_by_cached_key(is_well);
        all.truncate(ROWS_SHOWN);
    }
    all
}

fn stores(words: &Words, clock: &Clock, chain: &ChainView<'_>) -> Table {
    let mended =
        |link: &PeerStatus| Cell::text(words.count(link.mended)).tone(if link.mended > 0 { "bad" } else { "" });
    let time =
        |store: &StoreView<'_>, at_ms: Option<i64>| words.time(at_ms.unwrap_or(0), &clock.of_store(&store.now.code));
    let catalogue = |link: &PeerStatus| link.datasets.get(ITEMS).map(|version| words.count(*version));
    let stores = first(chain.stores.iter().collect(), |store| store.is_complete());
    let stores = stores.into_iter().map(|store| (store, store.now.link.as_ref(), store.now.received.as_ref()));
    TableOf::new(words.say("stores-caption"), stores)
        .text(words.say("column-store"), |(store, ..)| store.name.to_owned())
        .text(words.say("column-link"), |(store, ..)| link(words, store, chain.now_ms))
        .text(words.say("column-since"), |(store, ..)| time(store, store.since_ms))
        .number(words.say("column-tills"), |(store, ..)| tills_online(store))
        .number(words.say("column-unsent"), |(store, ..)| unsent(words, store.now.unsent(), store.is_complete()))
        .number(words.say("column-documents"), |(.., cursor)| {
            words.count(cursor.map_or(0, |cursor| cursor.applied_seq))
        })
        .text(words.say("column-received"), |(store, _, cursor)| time(store, cursor.map(|cursor| cursor.updated_ms)))
        .number(words.say("column-catalogue"), |(_, link, _)| link.and_then(catalogue).unwrap_or(NOTHING.to_owned()))
        .text(words.say("column-compared"), |(store, link, _)| time(store, link.and_then(|link| link.compared_ms)))
        .number(words.say("column-mended"), |(_, link, _)| link.map_or_else(|| Cell::text(NOTHING), mended))
        .number(words.say("column-net-today"), |(store, ..)| net_today(words, store))
        .or(words.say("stores-empty"))
}

fn tills(words: &Words, clock: &Clock, directory: &Directory, chain: &ChainView<'_>) -> Table {
    let shift = |till: &TillView<'_>| match till.state.filter(|state| state.shift > 0) {
        Some(state) => {
            words.with(if state.shift_open { "shift-open" } else { "shift-closed" }, [("n", state.shift.into())])
        }
        None => words.say("shift-none"),
    };
    let last = |till: &TillView<'_>, text: &dyn Fn(&TillState) -> String| {
        till.state.filter(|state| state.last_receipt_ms > 0).map_or_else(|| NOTHING.to_owned(), text)
    };
    let tills = chain.stores.iter().flat_map(|store| store.tills.iter().map(|till| (&store.now.code, till)));
    TableOf::new(words.say("tills-title"), first(tills.collect(), |(_, till)| till.contact == Contact::Online))
        .text(words.say("column-till"), |(store, till)| directory.node_name(&format!("{store}/{}", till.number)))
        .text(words.say("column-link"), |(_, till)| contact(words, till.contact, till.since_ms, chain.now_ms))
        .text(words.say("column-since"), |(store, till)| words.time(till.since_ms.unwrap_or(0), &clock.of_store(store)))
        .text(words.say("column-shift"), |(_, till)| shift(till))
        .text(words.say("column-operator"), |(_, till)| {
            till.state.and_then(|state| state.operator.as_deref()).unwrap_or(NOTHING).to_owned()
        })
        .number(words.say("column-last-receipt"), |(_, till)| last(till, &|state| words.count(state.last_sequence)))
        .text(words.say("column-at"), |(store, till)| {
            last(till, &|state| words.time(state.last_receipt_ms, &clock.of_store(store)))
        })
        .number(words.say("column-total"), |(_, till)| {
            last(till, &|state| words.money(Money::from_minor(state.last_total)))
        })
        .or(words.say("tills-empty"))
}

fn fragments(words: &Words, now: &TradeNow, allowed: &Stores, clock: &Clock) -> [Fragment; 3] {
    let chain = now.view(allowed, clock.now_ms());
    let drawn = |name, table: Table| Fragment { name, html: table.render().unwrap_or_default() };
    [
        warning(words, clock, &chain),
        drawn("stores", stores(words, clock, &chain)),
        drawn("tills", tills(words, clock, &now.directory, &chain)),
    ]
}

pub async fn page(page: Page<ViewStores, Trade>) -> Result<HttpResponse, Refusal> {
    let (words, now) = (&page.words, page.now.borrow().clone());
    let [warning, stores, tills] = fragments(words, &now, &page.visitor.stores, &page.clock).map(|part| part.html);
    let own = now.stores.iter().filter(|store| page.visitor.stores.has(&store.code));
    let is_cut = own.map(|store| store.tills.len().max(1)).sum::<usize>() > ROWS_SHOWN;
    let body = Body {
        is_cut,
        words,
        warning,
        stores,
        tills,
        operates: page.may(Right::OperateNode) && page.visitor.stores.is_all(),
    };
    page.draw_live(&page.say("stores-menu"), PATH, LIVE, &body)
}

/// Compare the stores' datasets with ours, row by row, and repair differences.
pub async fn compare(page: Page<OperateNode, Trade>) -> Result<HttpResponse, Refusal> {
    if let Some(links) = &page.compare {
        links.tell(CompareDatasets).map_err(|_| Refusal::busy(page.say("stores-not-compared")))?;
    }
    Ok(seen_at(PATH))
}

pub async fn live(page: Page<ViewStores, Trade>) -> Result<HttpResponse, Refusal> {
    let (allowed, clock) = (page.visitor.stores.clone(), page.clock.clone());
    page.stream(page.now.clone(), move |words, now| fragments(words, now, &allowed, &clock).into())
}
