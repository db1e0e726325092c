//! Finds a receipt by its number for the site's search, and lists the latest purchases on a customer's page.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::rc::Rc;

use chrono::{Datelike, Days, Months, NaiveDate};
use domain::loyalty::phone;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::serial_number::serial_number;
use sea_orm::DbErr;
use trade::past::{PastLine, PastReceipt};
use trade::receipts::{self, ReceiptKey, ReceiptListing, StoredReceiptKind};
use trade::sales::{CustomerSpending, CustomerVisit};
use web::address::with_query;
use web::charts::{self, ChartPoint, ChartShape};
use web::components::{KeyFigure, PageLink, Panel, PanelRow, StatusBadge, StatusTone, dotted};
use web::contributions::SEARCH_HITS_MAX;
use web::contributions::{Contribution, ContributionResult, PANEL_ROWS_MAX, PageTopic};
use web::http_error::HttpError;
use web::page::Page;
use web::rights::ViewSales;

use crate::list::find_numbered;
use crate::query::ReceiptSearchQuery;
use crate::search::{PAGE_BUDGET, ReceiptFilter, SearchCursor, search};
use crate::{LoadedReceipt, PATH, ReceiptsState, address, number};

const SEQUENCE_DIGITS_MAX: usize = 8;
/// A piece is sold again only after it has come back.
const SERIAL_SALES_MAX: u32 = 5;
/// A purchase at an earlier till is named after this many of its lines.
const PAST_NAMES_MAX: usize = 8;

type PanelPage = Page<(), ReceiptsState>;

pub(crate) async fn contribute(page: PanelPage, topic: Rc<PageTopic>) -> ContributionResult {
    let answer = match &*topic {
        PageTopic::Search(text) if page.may(ViewSales) => for_search(&page, text.as_str()).await,
        PageTopic::Customer { numbers, may_see_numbers } if page.may(ViewSales) => {
            for_customer(&page, numbers, *may_see_numbers).await
        }
        PageTopic::PersonalData { numbers } => past_purchases(&page, numbers).await,
        _ => Ok(Contribution::default()),
    };
    answer.map_err(HttpError::internal)
}

async fn past_purchases(page: &PanelPage, numbers: &[String]) -> Result<Contribution, DbErr> {
    let mut past = Vec::new();
    for number in numbers {
        past.extend(trade::past::of_customer(&page.reader, number).await?);
    }
    let part = (!past.is_empty()).then(|| ("purchases_at_earlier_till", serde_json::json!(past)));
    Ok(Contribution { personal_data: part.into_iter().collect(), ..Contribution::default() })
}

async fn for_search(page: &PanelPage, typed: &str) -> Result<Contribution, DbErr> {
    // A longer number is a barcode or a card.
    let is_short_number = typed.len() <= SEQUENCE_DIGITS_MAX && typed.bytes().all(|byte| byte.is_ascii_digit());
    let mut found = Vec::new();
    if is_short_number || typed.contains('-') || ReceiptKey::parse(typed).is_some() {
        let mut query = ReceiptSearchQuery::default();
        typed.clone_into(&mut query.number);
        found = find_numbered(page, &query).await?;
    }
    if let Ok(serial) = serial_number(typed) {
        for uid in receipts::by_serial(&page.reader, &serial, SERIAL_SALES_MAX).await? {
            found.extend(receipts::listing(&page.reader, &ReceiptKey::Uid(uid)).await?);
        }
    }
    found.retain(|found| page.principal.stores.has(found.address.store.as_str()));
    let rows = Vec::from_iter(found.iter().take(SEARCH_HITS_MAX).map(|found| hit_row(page, found)));
    let panel = (!rows.is_empty()).then(|| Panel { title: page.tr("menu-receipts"), rows, ..Panel::default() });
    Ok(Contribution::of_panels(panel.into_iter().collect()))
}

async fn for_customer(page: &PanelPage, numbers: &[String], may_see_numbers: bool) -> Result<Contribution, DbErr> {
    let numbers = &Vec::from_iter(BTreeSet::from_iter(numbers.iter().flat_map(|number| phone::spellings(number))));
    let mut latest = purchases(page, numbers).await?;
    latest.link.take_if(|_| !may_see_numbers);
    let mut past = Vec::new();
    for number in numbers {
        past.extend(trade::past::of_customer(&page.reader, number).await?);
    }
    past.retain(|receipt| page.principal.stores.has(&receipt.store));
    past.sort_by_key(|receipt| Reverse(receipt.at));
    let room = PANEL_ROWS_MAX.saturating_sub(latest.rows.len());
    latest.rows.extend(past.iter().take(room).map(|receipt| past_row(page, receipt)));
    let mut answer = Contribution::of_panels(vec![latest]);

    let today = page.clock.today();
    let since = today - Days::new(today.day0().into()) - Months::new(11);
    let mut spent = Vec::new();
    for number in numbers {
        spent.extend(trade::sales::spending(&page.reader, number, since).await?);
    }
    spent.retain(|day| page.principal.stores.has(day.visit.store.as_str()));
    spent.extend(past.iter().filter(|receipt| receipt.day >= since).filter_map(|receipt| {
        let visit = CustomerVisit { day: receipt.day, store: receipt.store.parse().ok()? };
        Some(CustomerSpending { visit, receipts: 1, net: receipt.charged() })
    }));
    if spent.is_empty() {
        return Ok(answer);
    }

    let total = spent.iter().map(|day| day.net).sum::<Money>();
    let receipts = spent.iter().map(|day| day.receipts).sum::<i64>();
    answer.figures = vec![
        KeyFigure::new(page.tr("spent-in-year"), page.amount(total)),
        KeyFigure::new(page.tr("receipts-in-year"), page.l10n.count(receipts)),
    ];
    let average = (receipts > 0).then(|| domain::rounding::share(total, 1, receipts));
    answer.figures.extend(average.map(|average| KeyFigure::new(page.tr("spent-on-average"), page.amount(average))));
    let point = |month: NaiveDate| ChartPoint {
        label: page.l10n.short_month(month),
        amount: Some(spent.iter().filter(|day| day.visit.day.with_day(1) == Some(month)).map(|day| day.net).sum()),
        before: None,
    };
    let points = Vec::from_iter((0..12).map(|months| point(since + Months::new(months))));
    let chart = charts::time_series(&page.l10n, ChartShape::Bars, &points);
    answer.panels.extend(chart.map(|html| Panel {
        position: 1,
        title: page.tr("spent-by-month"),
        html,
        ..Panel::default()
    }));
    Ok(answer)
}

fn hit_row(page: &PanelPage, found: &ReceiptListing) -> PanelRow {
    let store = found.address.store.as_str();
    PanelRow {
        icon: "receipt",
        title: number(store, found.address.till, found.sequence),
        href: address(store, found.address.till, found.sequence),
        note: page.site.directory().store_name(store).to_owned(),
        value: page.amount(found.total),
        ..PanelRow::default()
    }
}

/// The daily sums say where and when the customer came, so only the receipts of their last visits are read.
async fn purchases(page: &PanelPage, numbers: &[String]) -> Result<Panel, DbErr> {
    let mut visits = Vec::new();
    for number in numbers {
        let all = trade::sales::visits(&page.reader, number).await?.into_iter();
        visits.extend(all.filter(|visit| page.principal.stores.has(visit.store.as_str())).map(|visit| (number, visit)));
    }
    visits.sort_by_key(|(_, visit)| Reverse(visit.day));

    let mut found = Vec::new();
    for (number, visit) in visits.iter().take(PANEL_ROWS_MAX) {
        let filter = ReceiptFilter {
            from: visit.day,
            stores: Some(vec![visit.store.to_string()]),
            kind: "closed",
            customers: Some(vec![(*number).clone()]),
            ..ReceiptFilter::default()
        };
        let start = SearchCursor { day: visit.day, before_ms: i64::MAX };
        found.extend(search(&page.reader, &filter, start, PAGE_BUDGET).await?.receipts);
    }
    found.sort_by_key(|loaded| Reverse((loaded.receipt.at, loaded.receipt.uid)));
    found.dedup_by_key(|loaded| loaded.receipt.uid);

    let link = visits.first().map(|(number, visit)| {
        let from = (visit.day - Days::new(365)).to_string();
        let query = [("customer", number.as_str()), ("kind", "closed"), ("from", &from)];
        // The empty store keeps the switcher from hiding purchases in other stores.
        PageLink::new(page.tr("see-all"), with_query(PATH, query) + "&store=")
    });
    Ok(Panel {
        title: page.tr("purchases"),
        link,
        rows: found.iter().take(PANEL_ROWS_MAX).map(|loaded| purchase_row(page, loaded)).collect(),
        empty: page.tr("purchases-none"),
        ..Panel::default()
    })
}

fn purchase_row(page: &PanelPage, loaded: &LoadedReceipt) -> PanelRow {
    let receipt = &loaded.receipt;
    let is_return = loaded.kind == StoredReceiptKind::Return;
    let moment = page.l10n.moment(receipt.at.naive_local());
    PanelRow {
        icon: "receipt",
        title: receipt.item_names(),
        href: loaded.address(),
        note: dotted(&[&moment, page.site.directory().store_name(receipt.store.as_str())]),
        badge: is_return.then(|| StatusBadge { text: page.l10n.word(loaded.kind.as_str()), tone: StatusTone::Info }),
        value: page.amount(receipt.total),
        ..PanelRow::default()
    }
}

fn past_row(page: &PanelPage, receipt: &PastReceipt) -> PanelRow {
    // It has no page of its own, and a return needs what each line has cost.
    let priced = |line: &PastLine| {
        let times = format!("{} × ", page.l10n.quantity(line.quantity, Unit::Piece));
        format!("{}{} {}", if line.quantity == Quantity::ONE { "" } else { &times }, line.name, page.amount(line.total))
    };
    let names = Vec::from_iter(receipt.lines.iter().take(PAST_NAMES_MAX).map(priced));
    PanelRow {
        icon: "receipt",
        title: if receipt.has_items() { names.join(", ") } else { receipt.number.clone() },
        note: dotted(&[&page.l10n.moment(receipt.at), page.site.directory().store_name(&receipt.store)]),
        badge: Some(StatusBadge { text: page.tr("purchases-earlier-till"), tone: StatusTone::default() }),
        value: page.amount(receipt.charged()),
        ..PanelRow::default()
    }
}
