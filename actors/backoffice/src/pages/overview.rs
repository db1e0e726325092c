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

/// These parts of the page are replaced live.
struct OverviewFragments {
    warning: Fragment,
    figures: Fragment,
    hours: Fragment,
    stores: Fragment,
}

fn fragments(l10n: &Localizer, now: &TradeNow, site: &Site, principal: &Principal) -> OverviewFragments {
    let now = &now.view(&principal.stores, site.clock.now_ms());
    let others = site.figures(l10n.language(), &principal.stores).into_iter();
    let others = others.map(|(name, value, note)| OverviewFigure { name, value, link: None, note });
    let fragment = |name, html: askama::Result<String>| Fragment { name, html: html.unwrap_or_default() };
    let figures = figures(l10n, now).into_iter().chain(others).collect();
    OverviewFragments {
        warning: warning(l10n, &site.clock, now),
        figures: fragment("figures", FiguresTemplate { figures }.render()),
        hours: fragment("hours", hours(l10n, now).render()),
        stores: fragment("stores", stores(l10n, now, principal.may(ViewSales)).render()),
    }
}

fn figures(l10n: &Localizer, now: &ChainView<'_>) -> [OverviewFigure; 5] {
    let figure = |name, value, note| OverviewFigure { name: l10n.tr(name), value, link: None, note };
    let sold: TillDaySales = now.stores.iter().map(|store| store.now.sold()).sum();
    let online = now.stores.iter().filter(|store| store.contact == ContactStatus::Online).count();
    let stores = now.stores.iter().filter(|store| store.contact != ContactStatus::Closed).count();
    let is_current = now.stale_ms.is_none();
    let or_unknown = |is_known, value| if is_known { value } else { l10n.tr("state-unknown") };

    let has_sales = sold.receipts > 0 || (is_current && online == stores);
    let returned = l10n.tr_with("overview-returned", [("amount", l10n.money(Money::from_minor(sold.returns)).into())]);
    let online_text = l10n.tr_with("overview-online-of", [("online", online.into()), ("stores", stores.into())]);
    let offline = if is_current { offline_note(l10n, now, stores - online) } else { String::new() };

    let is_complete = is_current && now.stores.iter().all(StoreView::is_complete);
    let waiting = unsent(l10n, now.stores.iter().map(|store| store.now.unsent()).sum(), is_complete);
    let parked = match now.parked {
        0 => l10n.tr("overview-none-parked"),
        parked => l10n.tr_with("overview-parked", [("n", parked.into())]),
    };

    [
        figure("overview-net", or_unknown(has_sales, l10n.money(Money::from_minor(sold.net()))), days(l10n, now)),
        figure("column-receipts", or_unknown(has_sales, l10n.count(sold.receipts)), returned),
        figure("overview-online", or_unknown(is_current, online_text), offline),
        figure(
            "overview-unsent",
            waiting.text,
            l10n.tr(if is_complete { "overview-not-here" } else { "overview-no-contact" }),
        ),
        OverviewFigure {
            link: Some(incidents::PATH),
            ..figure("incidents-menu", or_unknown(is_current, l10n.count(now.incidents)), parked)
        },
    ]
}

/// Offline tills are mentioned only while all stores are online.
fn offline_note(l10n: &Localizer, now: &ChainView<'_>, offline_stores: usize) -> String {
    if offline_stores > 0 {
        return l10n.tr_with("overview-offline", [("n", offline_stores.into())]);
    }
    let tills = now.stores.iter().flat_map(|store| &store.tills);
    match tills.filter(|till| till.contact == ContactStatus::Offline).count() {
        0 => l10n.tr("overview-all-linked"),
        offline => l10n.tr_with("overview-tills-offline", [("n", offline.into())]),
    }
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
    let hours = match (sums.keys().next(), sums.keys().next_back()) {
        (Some(&first), Some(&last)) => first..last + 1,
        _ => 0..0,
    };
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
    let parts = fragments(l10n, &now, &page.site, &page.principal);
    let body = OverviewTemplate {
        l10n,
        warning: parts.warning.html,
        figures: parts.figures.html,
        hours: parts.hours.html,
        stores: parts.stores.html,
        sees_sales: page.may(ViewSales),
    };
    page.render_live(&page.tr("overview-menu"), PATH, LIVE, &body)
}

pub async fn live(page: Page<ViewOverview, TradeState>) -> HttpResult {
    let site = page.site.clone();
    let principal = page.principal.clone();
    page.stream(page.now.clone(), move |l10n, now| {
        let parts = fragments(l10n, now, &site, &principal);
        vec![parts.warning, parts.figures, parts.hours, parts.stores]
    })
}
