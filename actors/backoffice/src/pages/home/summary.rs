//! Turns the sales of a period into the home page's figures and chart.

use std::ops::RangeInclusive;

use askama::Template;
use chrono::{NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Timelike};
use domain::business_day::DayRule;
use domain::money::Money;
use web::charts::{self, ChartPoint, ChartShape};
use web::components::{KeyFigure, Trend};
use web::report::ReportArguments;
use web::rights::ViewSales;
use web::texts::{Localizer, NOTHING};

use super::HomePage;
use super::period::{ComparedSales, HomePeriod, PeriodSums, SalesByKey};
use crate::net_sales::NetSales;
use crate::now::view::{ChainView, ContactStatus};
use crate::pages::query::link;
use crate::reports::compare::average;

/// The axis spans at least these hours, so that a morning does not look like a whole day.
const USUAL_HOURS: RangeInclusive<u32> = 8..=20;
const DAY_HOURS: u32 = 24;

#[derive(Default)]
pub(super) struct SalesSummary {
    pub(super) subtitle: String,
    /// It is `None` if nothing has arrived and a store may be selling unseen.
    total: Option<NetSales>,
    /// These two cover the same part of both periods.
    compared_now: NetSales,
    compared_before: NetSales,
    points: Vec<ChartPoint>,
}

#[derive(Template)]
#[template(path = "home_chart.html")]
pub(super) struct HomeChart {
    l10n: Localizer,
    title: String,
    period: String,
    has_before: bool,
    report: Option<String>,
    plot: Option<String>,
}

impl SalesSummary {
    pub(super) fn new(page: &HomePage, chain: &ChainView<'_>, sums: &PeriodSums) -> SalesSummary {
        let l10n = &page.l10n;
        let ComparedSales { now, before } = &sums.over_time;
        let points = match sums.period {
            HomePeriod::Today => return SalesSummary::of_today(page, chain, sums),
            HomePeriod::Yesterday => {
                let rule = page.clock_of(&sums.arguments).day_rule();
                hour_points(l10n, &in_day_order(now, rule), &in_day_order(before, rule), rule.first_hour() + DAY_HOURS)
            }
            HomePeriod::Week | HomePeriod::FourWeeks => day_points(l10n, sums),
        };
        let first = sums.arguments.first_day();
        let last = sums.arguments.last_day();
        let days = days_text(l10n, first, last);
        let earlier = days_text(l10n, first - sums.distance, last - sums.distance);
        let total = now.values().copied().sum();
        SalesSummary {
            subtitle: l10n.tr_with("home-compared", [("days", days.into()), ("before", earlier.into())]),
            total: Some(total),
            compared_now: total,
            compared_before: before.values().copied().sum(),
            points,
        }
    }

    /// Sales are summed by the hour, so only the hours that are over in every store are compared.
    fn of_today(page: &HomePage, chain: &ChainView<'_>, sums: &PeriodSums) -> SalesSummary {
        let l10n = &page.l10n;
        let mut now = SalesByKey::new();
        for hour in 0..DAY_HOURS {
            let sold: NetSales =
                chain.stores.iter().filter_map(|store| store.now.by_hour.get(&hour.into())).copied().sum();
            now.extend((sold.receipts > 0).then(|| (hour_key(hour), sold)));
        }
        let rule = page.clock_of(&sums.arguments).day_rule();
        let now = in_day_order(&now, rule);
        let is_reporting =
            chain.stale_ms.is_none() && chain.stores.iter().all(|store| store.contact != ContactStatus::Offline);
        let total = (is_reporting || !now.is_empty()).then(|| now.values().copied().sum());

        let today = sums.arguments.last_day();
        let trading = || chain.stores.iter().map(|store| store.now).filter(|store| !store.tills.is_empty());
        let first = trading().map(|store| store.day).min().unwrap_or(today);
        let last = trading().map(|store| store.day).max().unwrap_or(today);
        let local_times = trading().map(|store| page.clock.of_store(&store.code).now().naive_local());
        let hours_since =
            |at: NaiveDateTime| if at.date() > last { DAY_HOURS + at.hour().min(rule.first_hour()) } else { at.hour() };
        let hour = local_times.min().map_or(0, hours_since);

        let before = &in_day_order(&sums.over_time.before, rule);
        let days = days_text(l10n, first, last);
        if before.is_empty() || first != today || last != today {
            let subtitle = l10n.tr_with("home-today", [("days", days.into())]);
            let points = hour_points(l10n, &now, &SalesByKey::new(), hour);
            return SalesSummary { subtitle, total, points, ..SalesSummary::default() };
        }
        let finished = |sales: &SalesByKey| sales.range(..hour_key(hour)).map(|(_, sold)| *sold).sum();
        SalesSummary {
            subtitle: l10n
                .tr_with("home-today-compared", [("days", days.into()), ("time", hour_label(l10n, hour).into())]),
            total,
            compared_now: finished(&now),
            // A store that is cut off would look like a fall in sales.
            compared_before: if is_reporting { finished(before) } else { NetSales::default() },
            points: hour_points(l10n, &now, before, hour),
        }
    }

    pub(super) fn figures(&self, page: &HomePage) -> Vec<KeyFigure> {
        let l10n = &page.l10n;
        let figure = |name: String, measure: fn(NetSales) -> Option<i64>, write: &dyn Fn(i64) -> String| {
            let Some(total) = self.total else { return KeyFigure::new(name, l10n.tr("state-unknown")) };
            let compared = measure(self.compared_before).zip(measure(self.compared_now));
            let trend = compared.and_then(|(before, now)| Trend::between(l10n, before, now));
            KeyFigure { trend, ..KeyFigure::new(name, measure(total).map_or(NOTHING.to_owned(), write)) }
        };
        let amount = |minor| page.amount(Money::from_minor(minor));
        vec![
            figure(l10n.tr("home-sales"), |sold| Some(sold.amount), &amount),
            figure(l10n.tr("column-sale-receipts"), |sold| Some(sold.sale_receipts), &|count| l10n.count(count)),
            figure(l10n.tr("column-basket"), |sold| average(sold.amount, sold.sale_receipts), &amount),
        ]
    }

    pub(super) fn chart(&self, page: &HomePage, sums: &PeriodSums) -> HomeChart {
        let l10n = page.l10n;
        let by = sums.period.grouping();
        let arguments = ReportArguments { by: Some(by.to_owned()), ..sums.arguments.clone() };
        let has_before = self.points.iter().any(|point| point.before.is_some());
        let has_sales = has_before || self.total.is_some_and(|total| total.receipts > 0);
        HomeChart {
            l10n,
            title: l10n.tr(&format!("home-by-{by}")),
            period: sums.period.label(&l10n),
            has_before,
            report: page.may(ViewSales).then(|| link("/reports/compare", &arguments, None)),
            plot: charts::time_series(&l10n, ChartShape::Area, &self.points).filter(|_| has_sales),
        }
    }
}

fn days_text(l10n: &Localizer, first: NaiveDate, last: NaiveDate) -> String {
    if first == last {
        l10n.short_day(first)
    } else {
        format!("{} – {}", l10n.short_day(first), l10n.short_day(last))
    }
}

fn hour_key(hour: u32) -> String {
    format!("{hour:02}")
}

fn hour_label(l10n: &Localizer, hour: u32) -> String {
    l10n.time_of_day(NaiveTime::MIN + TimeDelta::hours(hour.into()))
}

fn net_at(sales: &SalesByKey, key: &str) -> Money {
    Money::from_minor(sales.get(key).map_or(0, |sold| sold.amount))
}

/// Gives the hours after midnight the keys from 24 on.
fn in_day_order(by_hour: &SalesByKey, rule: DayRule) -> SalesByKey {
    by_hour.iter().filter_map(|(key, sold)| Some((hour_key(rule.hour_of_day(key.parse().ok()?)), *sold))).collect()
}

/// The line ends at `current_hour`, or at the last sale if that is later.
fn hour_points(l10n: &Localizer, now: &SalesByKey, before: &SalesByKey, current_hour: u32) -> Vec<ChartPoint> {
    let hours = || now.keys().chain(before.keys()).filter_map(|key| key.parse::<u32>().ok());
    // The line rises from the hour before the first sale.
    let first = hours().map(|hour| hour.saturating_sub(1)).fold(*USUAL_HOURS.start(), u32::min);
    let last = hours().fold(*USUAL_HOURS.end(), u32::max);
    let line_end = now.keys().filter_map(|key| key.parse().ok()).fold(current_hour, u32::max);
    let point = |hour| ChartPoint {
        label: hour_label(l10n, hour),
        amount: (hour <= line_end).then(|| net_at(now, &hour_key(hour))),
        before: (!before.is_empty()).then(|| net_at(before, &hour_key(hour))),
    };
    (first..=last).map(point).collect()
}

fn day_points(l10n: &Localizer, sums: &PeriodSums) -> Vec<ChartPoint> {
    let ComparedSales { now, before } = &sums.over_time;
    let point = |day: NaiveDate| ChartPoint {
        label: l10n.short_day(day),
        amount: Some(net_at(now, &day.to_string())),
        before: (!before.is_empty()).then(|| net_at(before, &(day - sums.distance).to_string())),
    };
    sums.arguments.first_day().iter_days().take_while(|day| *day <= sums.arguments.last_day()).map(point).collect()
}
