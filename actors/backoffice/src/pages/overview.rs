//! The home page: today's sales at a glance, live.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use askama::Template;
use domain::money::Money;
use web::authentication::Principal;
use web::charts;
use web::http_error::HttpResult;
use web::live::Fragment;
use web::page::Page;
use web::rights::ViewSales;
use web::site::Site;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::stores::{PATH as STORES, link, net_today, unsent, warning};
use super::{TradeState, day, incidents};
use crate::days::TillDaySales;
use crate::now::TradeNow;
use crate::now::view::{ChainView, ContactStatus, StoreView};
use crate::rights::ViewOverview;

pub const PATH: &str = "/";
pub const LIVE: &str = "/live/overview";
/// Only the stores with the highest sales are shown; the stores page lists all.
const STORES_SHOWN: usize = 12;

#[derive(Template)]
#[template(path = "overview.html")]
struct OverviewTemplate<'a> {
    l10n: &'a Localizer,
    warning: String,
    figures: String,
    hours: String,
    stores: String,
    sees_sales: bool,
}

#[derive(Template)]
#[template(path = "overview_figures.html")]
struct FiguresTemplate {
    figures: Vec<OverviewFigure>,
}

struct OverviewFigure {
    name: String,
    value: String,
    link: Option<&'static str>,
    note: String,
}

#[derive(Template)]
#[template(path = "overview_hours.html")]
struct HoursTemplate<'a> {
    l10n: &'a Localizer,
    chart: Option<String>,
    table: Table,
}

fn fragments(l10n: &Localizer, now: &TradeNow, site: &Site, principal: &Principal) -> [Fragment; 4] {
    let now = &now.view(&principal.stores, site.clock.now_ms());
    let others = site.figures(l10n.language(), &principal.stores).into_iter();
    let others = others.map(|(name, value, note)| OverviewFigure { name, value, link: None, note });
    let drawn = |name, html: askama::Result<String>| Fragment { name, html: html.unwrap_or_default() };
    [
        warning(l10n, &site.clock, now),
        drawn("figures", FiguresTemplate { figures: figures(l10n, now).into_iter().chain(others).collect() }.render()),
        drawn("hours", hours(l10n, now).render()),
        drawn("stores", stores(l10n, now, principal.may(ViewSales)).render()),
    ]
}

fn figures(l10n: &Localizer, now: &ChainView<'_>) -> [OverviewFigure; 5] {
    let figure = |name, value, note| OverviewFigure { name: l10n.tr(name), value, link: None, note };
    let sold: TillDaySales = now.stores.iter().map(|store| store.now.sold()).sum();
    let online = now.stores.iter().filter(|store| store.contact == ContactStatus::Online).count();
    let stores = now.stores.iter().filter(|store| store.contact != ContactStatus::Closed).count();
    let is_current = now.stale_ms.is_none();
    let known = |is_known, value| if is_known { value } else { l10n.tr("state-unknown") };
    let has_sales = sold.receipts > 0 || (is_current && online == stores);
    let returned = l10n.tr_with("overview-returned", [("amount", l10n.money(Money::from_minor(sold.returns)).into())]);
    let linked = l10n.tr_with("overview-online-of", [("online", online.into()), ("stores", stores.into())]);
    let tills = now.stores.iter().flat_map(|store| &store.tills);
    let away = match (stores - online, tills.filter(|till| till.contact == ContactStatus::Offline).count()) {
        _ if !is_current => String::new(),
        (0, 0) => l10n.tr("overview-all-linked"),
        (0, tills) => l10n.tr_with("overview-tills-offline", [("n", tills.into())]),
        (away, _) => l10n.tr_with("overview-offline", [("n", away.into())]),
    };
    let is_complete = is_current && now.stores.iter().all(StoreView::is_complete);
    let waiting = unsent(l10n, now.stores.iter().map(|store| store.now.unsent()).sum(), is_complete);
    let parked = match now.parked {
        0 => l10n.tr("overview-none-parked"),
        parked => l10n.tr_with("overview-parked", [("n", parked.into())]),
    };
    [
        figure("overview-net", known(has_sales, l10n.money(Money::from_minor(sold.net()))), days(l10n, now)),
        figure("column-receipts", known(has_sales, l10n.count(sold.receipts)), returned),
        figure("overview-online", known(is_current, linked), away),
        figure(
            "overview-unsent",
            waiting.text,
            l10n.tr(if is_complete { "overview-not-here" } else { "overview-no-contact" }),
        ),
        OverviewFigure {
            link: Some(incidents::PATH),
            ..figure("incidents-menu", known(is_current, l10n.count(now.incidents)), parked)
        },
    ]
}

/// The current business days of the stores that have tills.
fn days(l10n: &Localizer, now: &ChainView<'_>) -> String {
    let days = now.stores.iter().filter(|store| !store.now.tills.is_empty()).map(|store| store.now.day);
    match days.clone().min().zip(days.max()) {
        None => String::new(),
        Some((first, last)) if first == last => l10n.day(first),
        Some((first, last)) => {
            l10n.tr_with("overview-days", [("first", l10n.day(first).into()), ("last", l10n.day(last).into())])
        }
    }
}

fn hours<'a>(l10n: &'a Localizer, now: &ChainView<'_>) -> HoursTemplate<'a> {
    let mut sums: BTreeMap<i64, TillDaySales> = BTreeMap::new();
    for (hour, sold) in now.stores.iter().flat_map(|store| &store.now.by_hour) {
        *sums.entry(*hour).or_default() += *sold;
    }
    // Include hours without sales, so that they show as gaps.
    let hours = sums.first_key_value().zip(sums.last_key_value());
    let hours = hours.map_or(0..0, |((first, _), (last, _))| *first..last + 1);
    let by_hour: Vec<(i64, TillDaySales)> =
        hours.map(|hour| (hour, sums.get(&hour).copied().unwrap_or_default())).collect();
    let net = |sold: &TillDaySales| Money::from_minor(sold.net());
    let labels = by_hour.iter().map(|(hour, _)| format!("{hour:02}")).collect();
    let amounts: Vec<Money> = by_hour.iter().map(|(_, sold)| net(sold)).collect();
    HoursTemplate {
        l10n,
        chart: charts::vertical_bars(l10n, labels, &amounts, 680, 300),
        table: TableOf::new(l10n.tr("overview-hours-caption"), by_hour)
            .text(l10n.tr("column-hour"), |(hour, _)| format!("{hour:02}:00"))
            .number(l10n.tr("column-receipts"), |(_, sold)| l10n.count(sold.receipts))
            .number(l10n.tr("column-net"), |(_, sold)| l10n.money(net(sold)))
            .or(l10n.tr("overview-hours-empty")),
    }
}

fn stores(l10n: &Localizer, now: &ChainView<'_>, sees_sales: bool) -> Table {
    let mut stores: Vec<_> = now.stores.iter().collect();
    stores.sort_by_cached_key(|store| Reverse(store.now.sold().net()));
    stores.truncate(STORES_SHOWN);
    TableOf::new(l10n.tr("overview-stores-caption"), stores)
        .text(l10n.tr("column-store"), |store| {
            Cell::link(store.name, if sees_sales { day::address(&store.now.code, None) } else { STORES.to_owned() })
        })
        .text(l10n.tr("column-link"), |store| link(l10n, store, now.now_ms))
        .number(l10n.tr("column-net"), |store| net_today(l10n, store))
        .or(l10n.tr("stores-empty"))
}

pub async fn page(page: Page<ViewOverview, TradeState>) -> HttpResult {
    let l10n = &page.l10n;
    let now = page.now.borrow().clone();
    let [warning, figures, hours, stores] = fragments(l10n, &now, &page.site, &page.principal).map(|part| part.html);
    let body = OverviewTemplate { l10n, warning, figures, hours, stores, sees_sales: page.may(ViewSales) };
    page.render_live(&page.tr("overview-menu"), PATH, LIVE, &body)
}

pub async fn live(page: Page<ViewOverview, TradeState>) -> HttpResult {
    let site = page.site.clone();
    let principal = page.principal.clone();
    page.stream(page.now.clone(), move |l10n, now| fragments(l10n, now, &site, &principal).into())
}
