//! Adds the sales of a store, a till or a cashier to its page.

use chrono::{Days, NaiveDate};
use domain::money::Money;
use web::address::with_query;
use web::charts::{self, ChartPoint, ChartShape};
use web::components::{KeyFigure, PageLink, Panel, Trend};
use web::contributions::{Contribution, SellerTopic};
use web::page::Page;
use web::report::{ReportArguments, ReportError};

use super::TradeState;
use crate::reports::sales::{SellerDay, seller_days};

const CHART_DAYS: u64 = 28;
const WEEK: Days = Days::new(7);

pub(super) async fn contribute(page: &Page<(), TradeState>, seller: &SellerTopic) -> Result<Contribution, ReportError> {
    let l10n = &page.l10n;
    let (store, till, cashier) = match seller {
        SellerTopic::Store(store) => (store.as_str(), String::new(), ""),
        SellerTopic::Till { store, till } => (store.as_str(), till.to_string(), ""),
        SellerTopic::Cashier(number) => ("", String::new(), number.0.as_str()),
    };
    let today = page.clock.of_store(store).today();
    let first = today - Days::new(CHART_DAYS - 1);
    let allowed = page.principal.stores.clone();
    let period = ReportArguments { from: Some(first), to: Some(today), allowed, ..ReportArguments::default() };
    let days = seller_days(&page.reader, &period, seller).await?;
    if days.is_empty() {
        return Ok(Contribution::default());
    }

    let net_on = |day| Money::from_minor(days.iter().find(|sold| sold.business_day == day).map_or(0, |sold| sold.net));
    let week_before = |end: NaiveDate, value: fn(&SellerDay) -> i64| -> i64 {
        days.iter().filter(|sold| (end - WEEK..end).contains(&sold.business_day)).map(value).sum()
    };
    let net = week_before(today, |sold| sold.net);
    let trend = Trend::between(l10n, week_before(today - WEEK, |sold| sold.net), net);
    let weekly = |name, value| KeyFigure::new(page.tr(name), value).note(page.tr("seller-week"));
    let figures = vec![
        KeyFigure::new(page.tr("seller-today"), page.amount(net_on(today))),
        KeyFigure { trend, ..weekly("seller-net", page.amount(Money::from_minor(net))) },
        weekly("column-sale-receipts", l10n.count(week_before(today, |sold| sold.receipts))),
        weekly("column-returns", page.amount(Money::from_minor(week_before(today, |sold| sold.returns)))),
    ];

    let point = |day| ChartPoint { label: l10n.short_day(day), amount: Some(net_on(day)), before: None };
    let points = Vec::from_iter(first.iter_days().take_while(|day| *day <= today).map(point));
    let receipts = with_query(
        "/receipts",
        [("store", store), ("till", &till), ("cashier", cashier), ("from", &first.to_string())],
    );
    let panel = Panel {
        title: page.tr("item-sales"),
        link: Some(PageLink::new(page.tr("column-receipts"), receipts)),
        html: charts::time_series(l10n, ChartShape::Bars, &points).unwrap_or_default(),
        ..Panel::default()
    };
    Ok(Contribution { figures, ..Contribution::of_panels(vec![panel]) })
}
