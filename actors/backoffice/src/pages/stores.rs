//! The live page of stores and tills: connection state, unsent documents and each till's last receipt.

use actix_web::HttpResponse;
use askama::Template;
use domain::money::Money;
use link::downlinks::{CompareDatasets, PeerStatus};
use messages::v1::catalogue::ITEMS;
use web::live::Fragment;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateNode, Right, ViewStores};
use web::sheet::seen_at;
use web::table::{Cell, Table, TableOf};
use web::texts::{NOTHING, Words};

use super::Trade;
use crate::now::{StoreNow, TradeNow};
use crate::tills::TillState;

pub const PATH: &str = "/stores";
pub const LIVE: &str = "/live/stores";

#[derive(Template)]
#[template(path = "stores.html")]
struct Body<'a> {
    words: &'a Words,
    stores: String,
    tills: String,
    operates: bool,
}

fn link(words: &Words, store: &StoreNow) -> Cell {
    let Some(link) = &store.link else { return Cell::text(words.say("link-never")).tone("quiet") };
    match (&link.incident, link.connected, link.line_up) {
        (Some(incident), ..) => Cell::text(incident.clone()).tone("bad"),
        (None, true, _) => Cell::text(words.say("link-online")).tone("good"),
        (None, false, false) => Cell::text(words.say("link-cut")).tone("bad"),
        (None, false, true) => Cell::text(words.say("link-offline")).tone("bad"),
    }
}

fn stores(words: &Words, now: &TradeNow) -> Table {
    // Any count above zero needs attention.
    let warning = |count: u64| Cell::text(words.count(count)).tone(if count > 0 { "bad" } else { "" });
    let time = |at_ms: Option<i64>| words.time(at_ms.unwrap_or(0), now.offset());
    let catalogue = |link: &PeerStatus| link.datasets.get(ITEMS).map(|version| words.count(*version));
    let stores = now.stores.iter().map(|store| (store, store.link.as_ref()));
    TableOf::new(words.say("stores-caption"), stores)
        .text(words.say("column-store"), |(store, _)| store.code.clone())
        .text(words.say("column-link"), |(store, _)| link(words, store))
        .text(words.say("column-since"), |(_, link)| time(link.map(|link| link.since_ms)))
        .number(words.say("column-tills"), |(store, _)| words.count(store.tills.len()))
        .number(words.say("column-unsent"), |(store, _)| warning(store.unsent()))
        .number(words.say("column-documents"), |(_, link)| words.count(link.map_or(0, |link| link.applied)))
        .text(words.say("column-received"), |(_, link)| time(link.and_then(|link| link.last_commit_ms)))
        .number(words.say("column-catalogue"), |(_, link)| link.and_then(catalogue).unwrap_or(NOTHING.to_owned()))
        .text(words.say("column-compared"), |(_, link)| time(link.and_then(|link| link.compared_ms)))
        .number(words.say("column-mended"), |(_, link)| warning(link.map_or(0, |link| link.mended)))
        .number(words.say("column-net-today"), |(store, _)| words.money(Money::from_minor(store.sold.net())))
        .or(words.say("stores-empty"))
}

fn tills(words: &Words, now: &TradeNow) -> Table {
    let shift = |till: &TillState| {
        let (key, tone) = match (till.shift, till.shift_open) {
            (0, _) => ("shift-none", "quiet"),
            (_, true) => ("shift-open", "good"),
            (_, false) => ("shift-closed", ""),
        };
        Cell::text(words.with(key, [("n", till.shift.into())])).tone(tone)
    };
    TableOf::new(words.say("tills-title"), now.stores.iter().flat_map(|store| &store.tills))
        .text(words.say("column-till"), |till| format!("{}/{}", till.store, till.till))
        .text(words.say("column-shift"), |till| shift(till))
        .text(words.say("column-operator"), |till| till.operator.as_deref().unwrap_or(NOTHING).to_owned())
        .number(words.say("column-last-receipt"), |till| words.count(till.last_sequence))
        .text(words.say("column-at"), |till| words.time(till.last_receipt_ms, now.offset()))
        .number(words.say("column-total"), |till| words.money(Money::from_minor(till.last_total)))
        .or(words.say("tills-empty"))
}

fn fragments(words: &Words, now: &TradeNow) -> [Fragment; 2] {
    let drawn = |name, table: Table| Fragment { name, html: table.render().unwrap_or_default() };
    [drawn("stores", stores(words, now)), drawn("tills", tills(words, now))]
}

pub async fn page(page: Page<ViewStores, Trade>) -> Result<HttpResponse, Refusal> {
    let (words, now) = (&page.words, page.now.borrow().clone());
    let [stores, tills] = fragments(words, &now).map(|part| part.html);
    let body = Body { words, stores, tills, operates: page.may(Right::OperateNode) };
    page.draw_live(&page.say("stores-menu"), PATH, LIVE, &body)
}

/// Compare the stores' datasets with ours, row by row, and repair differences.
pub async fn compare(page: Page<OperateNode, Trade>) -> Result<HttpResponse, Refusal> {
    if let Some(links) = &page.compare {
        links.tell(CompareDatasets).map_err(Refusal::failed)?;
    }
    Ok(seen_at(PATH))
}

pub async fn live(page: Page<ViewStores, Trade>) -> Result<HttpResponse, Refusal> {
    page.stream(page.now.clone(), |words, now| fragments(words, now).into())
}
