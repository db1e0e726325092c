//! Adds best sellers to the home page, sales to the page of an item, and incidents to the inbox.

use std::collections::BTreeMap;
use std::rc::Rc;

use chrono::{Days, TimeDelta};
use domain::item::TICKET_CODE;
use domain::money::Money;
use link::datasets::encoded;
use messages::v1::catalogue::ITEM_PICTURES;
use web::address::{escaped, with_query};
use web::charts::{self, ChartPoint, ChartShape};
use web::components::{PageLink, Panel, PanelRow, StatusTone, dotted};
use web::contributions::{
    ChecklistStep, Contribution, ContributionResult, InboxEntry, ItemTopic, ListColumn, PageTopic,
};
use web::page::Page;
use web::pictures::item_picture_address;
use web::report::{ReportArguments, ReportError};
use web::rights::{ChangeCatalogue, ViewSales, ViewStores};

use super::query::{link, refused_in};
use super::{TradeState, incidents, sales, seller};
use crate::reports::best_sellers::best_items;
use crate::reports::sales::{ItemNetSales, item_days, item_totals, names, newest_own_day};

type PanelPage = Page<(), TradeState>;

const ITEM_DAYS: u64 = 28;
/// Nobody closes an incident, so it leaves the inbox by its age.
const INCIDENT_LIFETIME: TimeDelta = TimeDelta::days(7);

pub(super) async fn contribute(page: PanelPage, topic: Rc<PageTopic>) -> ContributionResult {
    let answer = match &*topic {
        PageTopic::Home(period) if page.may(ViewSales) => for_home(&page, period).await,
        PageTopic::Item(topic) if page.may(ViewSales) => item_sales(&page, topic).await,
        PageTopic::ItemList(rows) if page.may(ViewSales) => sales_column(&page, rows).await,
        PageTopic::Seller(topic) if page.may(ViewSales) => seller::contribute(&page, topic).await,
        PageTopic::Inbox if page.may(ViewStores) => recent_incidents(&page).await,
        _ => Ok(Contribution::default()),
    };
    answer.map_err(|error| refused_in(&page.l10n, error))
}

async fn for_home(page: &PanelPage, period: &ReportArguments) -> Result<Contribution, ReportError> {
    let mut answer = Contribution::of_panels(vec![best_sellers(page, period).await?]);
    if page.may(ChangeCatalogue) {
        let is_done = newest_own_day(&page.reader, &ReportArguments::default()).await?.is_some();
        let link = PageLink::new(page.tr("checklist-sale"), "/business/stores");
        answer.steps.push(ChecklistStep { position: 50, link, is_done });
    }
    Ok(answer)
}

async fn best_sellers(page: &PanelPage, period: &ReportArguments) -> Result<Panel, ReportError> {
    let best = best_items(&page.reader, period).await?;
    let mut names = names(&page.reader, period, best.iter().map(|item| item.code.clone()).collect()).await?;
    names.by_code.insert(TICKET_CODE.to_owned(), page.tr("all-tickets"));

    let codes = Vec::from_iter(best.iter().map(|item| item.code.as_str()));
    let pictures = encoded::live_versions(&page.reader, ITEM_PICTURES, &codes).await?;

    let mut rows = Vec::new();
    for ItemNetSales { code, net } in best {
        let has_page = names.with_page.contains(&code) && page.leads_to("/catalogue");
        rows.push(PanelRow {
            icon: "tag",
            picture: pictures.get(&code).filter(|_| has_page).map(|version| item_picture_address(&code, *version)),
            href: if has_page { format!("/catalogue/items/{}", escaped(&code)) } else { String::new() },
            title: names.by_code.remove(&code).unwrap_or(code),
            value: page.amount(Money::from_minor(net)),
            ..PanelRow::default()
        });
    }
    let report = link(sales::PATH, &ReportArguments { by: Some("product".to_owned()), ..period.clone() }, None);
    Ok(Panel {
        position: 10,
        title: page.tr("home-best"),
        link: Some(PageLink::new(page.tr("see-all"), report + "&sort=-net_sales")),
        rows,
        empty: page.tr("home-no-sales"),
        ..Panel::default()
    })
}

/// It covers the same seven days as the home page, which end yesterday.
async fn sales_column(page: &PanelPage, rows: &[ItemTopic]) -> Result<Contribution, ReportError> {
    let of_stores = ReportArguments { allowed: rows[0].stores.clone(), ..ReportArguments::default() };
    let today = page.today(&of_stores);
    let week = ReportArguments { from: Some(today - Days::new(7)), to: today.pred_opt(), ..of_stores };
    let sold = item_totals(&page.reader, &week, rows.iter().map(|row| row.item.code.0.as_str()).collect()).await?;
    let cell = |row: &ItemTopic| {
        let own = sold.iter().find(|sold| sold.code == row.item.code.0);
        own.map(|sold| page.amount(Money::from_minor(sold.net))).unwrap_or_default().into()
    };
    let column = ListColumn { position: 30, title: page.tr("item-week"), cells: rows.iter().map(cell).collect() };
    Ok(Contribution { columns: Vec::from_iter((!sold.is_empty()).then_some(column)), ..Contribution::default() })
}

async fn item_sales(page: &PanelPage, topic: &ItemTopic) -> Result<Contribution, ReportError> {
    let code = topic.item.code.0.as_str();
    let of_stores = ReportArguments { allowed: topic.stores.clone(), ..ReportArguments::default() };
    let today = page.today(&of_stores);
    let first = today - Days::new(ITEM_DAYS - 1);
    let sold =
        item_days(&page.reader, &ReportArguments { from: Some(first), to: Some(today), ..of_stores }, code).await?;

    let mut panel =
        Panel { position: 30, title: page.tr("item-sales"), empty: page.tr("home-no-sales"), ..Panel::default() };
    if sold.iter().any(|day| day.net != 0) {
        let point = |day| {
            let net = sold.iter().filter(|sold| sold.business_day == day).map(|sold| sold.net).sum();
            ChartPoint { label: page.l10n.short_day(day), amount: Some(Money::from_minor(net)), before: None }
        };
        let points = Vec::from_iter(first.iter_days().take_while(|day| *day <= today).map(point));
        let total = page.amount(Money::from_minor(sold.iter().map(|day| day.net).sum()));
        let receipts = with_query("/receipts", [("item", code), ("kind", "closed"), ("from", &first.to_string())]);
        panel.html = charts::time_series(&page.l10n, ChartShape::Bars, &points).unwrap_or_default();
        panel.footnote = format!("{}: {total}", page.tr("total"));
        panel.link = Some(PageLink::new(page.tr("column-receipts"), receipts));
    }
    Ok(Contribution::of_panels(vec![panel]))
}

/// Makes one entry for each kind, which names its latest case.
async fn recent_incidents(page: &PanelPage) -> Result<Contribution, ReportError> {
    let l10n = &page.l10n;
    let since_ms = page.clock.now_ms() - INCIDENT_LIFETIME.num_milliseconds();
    let newest = crate::incidents::newest(&page.reader, page.principal.stores.only(), incidents::SHOWN_MAX).await?;
    let mut latest = BTreeMap::new();
    for incident in newest.iter().take_while(|incident| incident.at_ms > since_ms) {
        latest.entry(&incident.kind).or_insert(incident);
    }

    let directory = page.site.directory();
    let entries = latest.into_values().map(|incident| {
        let moment = l10n.time(incident.at_ms, &page.clock.of_store(&incident.store));
        let advice = l10n.find(&format!("advice-{}", incident.kind.replace('_', "-")));
        InboxEntry {
            tone: StatusTone::Warning,
            icon: "receipt",
            title: l10n.word(&incident.kind),
            place: dotted(&[directory.store_name(&incident.store), &moment]),
            advice: advice.unwrap_or_else(|| l10n.tr("advice-incident")),
            action: Some(PageLink::new(l10n.tr("incidents-review"), incidents::PATH)),
        }
    });
    Ok(Contribution::of_inbox(entries.collect()))
}
