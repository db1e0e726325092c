//! The home page: today's sales at a glance, live.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use actix_web::HttpResponse;
use askama::Template;
use domain::money::Money;
use web::charts;
use web::doors::Visitor;
use web::live::Fragment;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{Right, ViewOverview};
use web::site::Site;
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::stores::{PATH as STORES, link, net_today, unsent, warning};
use super::{Trade, day, incidents};
use crate::days::Sold;
use crate::now::TradeNow;
use crate::now::view::{ChainView, Contact, StoreView};

pub const PATH: &str = "/";
pub const LIVE: &str = "/live/overview";
/// Only the stores with the highest sales are shown; the stores page lists all.
const STORES_SHOWN: usize = 12;

#[derive(Template)]
#[template(path = "overview.html")]
struct Body<'a> {
    words: &'a Words,
    warning: String,
    figures: String,
    hours: String,
    stores: String,
    sees_sales: bool,
}

#[derive(Template)]
#[template(path = "overview_figures.html")]
struct Figures {
    figures: Vec<Figure>,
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

fn fragments(words: &Words, now: &TradeNow, site: &Site, visitor: &Visitor) -> [Fragment; 4] {
    let now = &now.view(&visitor.stores, site.clock.now_ms());
    let others = site.figures(words.language(), &visitor.stores).into_iter();
    let others = others.map(|(name, value, note)| Figure { name, value, link: None, note });
    let drawn = |name, html: askama::Result<String>| Fragment { name, html: html.unwrap_or_default() };
    [
        warning(words, &site.clock, now),
        drawn("figures", Figures { figures: figures(words, now).into_iter().chain(others).collect() }.render()),
        drawn("hours", hours(words, now).render()),
        drawn("stores", stores(words, now, visitor.may(Right::ViewSales)).render()),
    ]
}

fn figures(words: &Words, now: &ChainView<'_>) -> [Figure; 5] {
    let figure = |name, value, note| Figure { name: words.say(name), value, link: None, note };
    let sold: Sold = now.stores.iter().map(|store| store.now.sold()).sum();
    let online = now.stores.iter().filter(|store| store.contact == Contact::Online).count();
    let stores = now.stores.iter().filter(|store| store.contact != Contact::Closed).count();
    let is_current = now.stale_ms.is_none();
    let known = |is_known, value| if is_known { value } else { words.say("state-unknown") };
    let has_sales = sold.receipts > 0 || (is_current && online == stores);
    let returned = words.with("overview-returned", [("amount", words.money(Money::from_minor(sold.returns)).into())]);
    let linked = words.with("overview-online-of", [("online", online.into()), ("stores", stores.into())]);
    let tills = now.stores.iter().flat_map(|store| &store.tills);
    let away = match (stores - online, tills.filter(|till| till.contact == Contact::Offline).count()) {
        _ if !is_current => String::new(),
        (0, 0) => words.say("overview-all-linked"),
        (0, tills) => words.with("overview-tills-offline", [("n", tills.into())]),
        (away, _) => words.with("overview-offline", [("n", away.into())]),
    };
    let is_complete = is_current && now.stores.iter().all(StoreView::is_complete);
    let waiting = unsent(words, now.stores.iter().map(|store| store.now.unsent()).sum(), is_complete);
    let parked = match now.parked {
        0 => words.say("overview-none-parked"),
        parked => words.with("overview-parked", [("n", parked.into())]),
    };
    [
        figure("overview-net", known(has_sales, words.money(Money::from_minor(sold.net()))), days(words, now)),
        figure("column-receipts", known(has_sales, words.count(sold.receipts)), returned),
        figure("overview-online", known(is_current, linked), away),
        figure(
            "overview-unsent",
            waiting.text,
            words.say(if is_complete { "overview-not-here" } else { "overview-no-contact" }),
        ),
        Figure {
            link: Some(incidents::PATH),
            ..figure("incidents-menu", known(is_current, words.count(now.incidents)), parked)
        },
    ]
}

/// The current business days of the stores that have tills.
fn days(words: &Words, now: &ChainView<'_>) -> String {
    let days = now.stores.iter().filter(|store| !store.now.tills.is_empty()).map(|store| store.now.day);
    match days.clone().min().zip(days.max()) {
        None => String::new(),
        Some((first, last)) if first == last => words.day(first),
        Some((first, last)) => {
            words.with("overview-days", [("first", words.day(first).into()), ("last", words.day(last).into())])
        }
    }
}

fn hours<'a>(words: &'a Words, now: &ChainView<'_>) -> Hours<'a> {
    let mut sums: BTreeMap<i64, Sold> = BTreeMap::new();
    for (hour, sold) in now.stores.iter().flat_map(|store| &store.now.by_hour) {
        *sums.entry(*hour).or_default() += *sold;
    }
    // Include hours without sales, so that they show as gaps.
    let hours = sums.first_key_value().zip(sums.last_key_value());
    let hours = hours.map_or(0..0, |((first, _), (last, _))| *first..last + 1);
    let by_hour: Vec<(i64, Sold)> = hours.map(|hour| (hour, sums.get(&hour).copied().unwrap_or_default())).collect();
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

fn stores(words: &Words, now: &ChainView<'_>, sees_sales: bool) -> Table {
    let mut stores: Vec<_> = now.stores.iter().collect();
    stores.sort_by_cached_key(|store| Reverse(store.now.sold().net()));
    stores.truncate(STORES_SHOWN);
    TableOf::new(words.say("overview-stores-caption"), stores)
        .text(words.say("column-store"), |store| {
            Cell::link(store.name, if sees_sales { day::address(&store.now.code, None) } else { STORES.to_owned() })
        })
        .text(words.say("column-link"), |store| link(words, store, now.now_ms))
        .number(words.say("column-net"), |store| net_today(words, store))
        .or(words.say("stores-empty"))
}

pub async fn page(page: Page<ViewOverview, Trade>) -> Result<HttpResponse, Refusal> {
    let (words, now) = (&page.words, page.now.borrow().clone());
    let [warning, figures, hours, stores] = fragments(words, &now, &page.site, &page.visitor).map(|part| part.html);
    let body = Body { words, warning, figures, hours, stores, sees_sales: page.may(Right::ViewSales) };
    page.draw_live(&page.say("overview-menu"), PATH, LIVE, &body)
}

pub async fn live(page: Page<ViewOverview, Trade>) -> Result<HttpResponse, Refusal> {
    let (site, visitor) = (page.site.clone(), page.visitor.clone());
    page.stream(page.now.clone(), move |words, now| fragments(words, now, &site, &visitor).into())
}
