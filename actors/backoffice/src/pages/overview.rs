//! The home page: today's sales at a glance, live.

use std::cmp::Reverse;

use actix_web::HttpResponse;
use askama::Template;
use domain::money::Money;
use web::charts;
use web::live::Fragment;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ViewOverview;
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::{Trade, incidents, sales};
use crate::days::Sold;
use crate::now::TradeNow;

pub const PATH: &str = "/";
pub const LIVE: &str = "/live/overview";
/// Only the stores with the highest sales are shown; the stores page lists all.
const STORES_SHOWN: usize = 12;

#[derive(Template)]
#[template(path = "overview.html")]
struct Body<'a> {
    words: &'a Words,
    figures: String,
    hours: String,
    stores: String,
}

#[derive(Template)]
#[template(path = "overview_figures.html")]
struct Figures {
    figures: [Figure; 5],
}

struct Figure {
    name: String,
    value: String,
    link: Option<&'static str>,
    note: String,
}

#[derive(Template)]
#[template(path = "overview_hours.html")]
struct Hours<'a> {
    words: &'a Words,
    chart: Option<String>,
    table: Table,
}

fn fragments(words: &Words, now: &TradeNow) -> [Fragment; 3] {
    let drawn = |name, html: askama::Result<String>| Fragment { name, html: html.unwrap_or_default() };
    [
        drawn("figures", Figures { figures: figures(words, now) }.render()),
        drawn("hours", hours(words, now).render()),
        drawn("stores", stores(words, now).render()),
    ]
}

fn figures(words: &Words, now: &TradeNow) -> [Figure; 5] {
    let figure = |name, value, note| Figure { name: words.say(name), value, link: None, note };
    let (sold, online, stores) = (now.sold(), now.online(), now.stores.len());
    let days = match now.days {
        (first, last) if first == last => words.day(first),
        (first, last) => {
            words.with("overview-days", [("first", words.day(first).into()), ("last", words.day(last).into())])
        }
    };
    let returned = words.money(Money::from_minor(sold.returns));
    let linked = words.with("overview-online-of", [("online", online.into()), ("stores", stores.into())]);
    let away = match stores - online {
        0 => words.say("overview-all-linked"),
        away => words.with("overview-offline", [("n", away.into())]),
    };
    let parked = match now.parked {
        0 => words.say("overview-none-parked"),
        parked => words.with("overview-parked", [("n", parked.into())]),
    };
    [
        figure("overview-net", words.money(Money::from_minor(sold.net())), days),
        figure(
            "column-receipts",
            words.count(sold.receipts),
            words.with("overview-returned", [("amount", returned.into())]),
        ),
        figure("overview-online", linked, away),
        figure("overview-unsent", words.count(now.unsent()), words.say("overview-not-here")),
        Figure { link: Some(incidents::PATH), ..figure("incidents-menu", words.count(now.incidents), parked) },
    ]
}

fn hours<'a>(words: &'a Words, now: &TradeNow) -> Hours<'a> {
    // Include hours without sales, so that they show as gaps.
    let hours = now.by_hour.first_key_value().zip(now.by_hour.last_key_value());
    let hours = hours.map_or(0..0, |((first, _), (last, _))| *first..last + 1);
    let by_hour: Vec<(i64, Sold)> =
        hours.map(|hour| (hour, now.by_hour.get(&hour).copied().unwrap_or_default())).collect();
    let net = |sold: &Sold| Money::from_minor(sold.net());
    let labels = by_hour.iter().map(|(hour, _)| format!("{hour:02}")).collect();
    let amounts: Vec<Money> = by_hour.iter().map(|(_, sold)| net(sold)).collect();
    Hours {
        words,
        chart: charts::standing(words, labels, &amounts, 680, 300),
        table: TableOf::new(words.say("overview-hours-caption"), by_hour)
            .text(words.say("column-hour"), |(hour, _)| format!("{hour:02}:00"))
            .number(words.say("column-receipts"), |(_, sold)| words.count(sold.receipts))
            .number(words.say("column-net"), |(_, sold)| words.money(net(sold)))
            .or(words.say("overview-hours-empty")),
    }
}

fn stores(words: &Words, now: &TradeNow) -> Table {
    let mut stores: Vec<_> = now.stores.iter().collect();
    stores.sort_by_key(|store| Reverse(store.sold.net()));
    stores.truncate(STORES_SHOWN);
    let link = |is_online| match is_online {
        true => Cell::text(words.say("link-online")).tone("good"),
        false => Cell::text(words.say("link-offline")).tone("bad"),
    };
    TableOf::new(words.say("overview-stores-caption"), stores)
        .text(words.say("column-store"), |store| {
            Cell::link(store.code.as_str(), sales::link_to_store(&store.code, store.day))
        })
        .text(words.say("column-link"), |store| link(store.is_online()))
        .number(words.say("column-net"), |store| words.money(Money::from_minor(store.sold.net())))
        .or(words.say("stores-empty"))
}

pub async fn page(page: Page<ViewOverview, Trade>) -> Result<HttpResponse, Refusal> {
    let (words, now) = (&page.words, page.now.borrow().clone());
    let [figures, hours, stores] = fragments(words, &now).map(|part| part.html);
    let body = Body { words, figures, hours, stores };
    page.draw_live(&page.say("overview-menu"), PATH, LIVE, &body)
}

pub async fn live(page: Page<ViewOverview, Trade>) -> Result<HttpResponse, Refusal> {
    page.stream(page.now.clone(), |words, now| fragments(words, now).into())
}
