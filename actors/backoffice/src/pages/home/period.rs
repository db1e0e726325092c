//! Reads the sales of the home page's period, and those of the same weekdays before it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use chrono::{Days, NaiveDate, TimeDelta};
use futures_util::try_join;
use web::report::{ReportArguments, ReportError};
use web::rights::{StoreScope, ViewSales};
use web::texts::Localizer;

use super::HomePage;
use crate::net_sales::NetSales;
use crate::reports::compare::distance;
use crate::reports::sums::{NameColumn, summed};

/// The page lists only the best few stores, so the earlier sales of the rest are not read.
const STORES_COMPARED_MAX: usize = 20;

/// All but today end yesterday, so that whole days are compared with whole days.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum HomePeriod {
    Today,
    Yesterday,
    Week,
    FourWeeks,
}

impl HomePeriod {
    pub(super) const ALL: [HomePeriod; 4] =
        [HomePeriod::Today, HomePeriod::Yesterday, HomePeriod::Week, HomePeriod::FourWeeks];

    pub(super) fn name(self) -> &'static str {
        match self {
            HomePeriod::Today => "today",
            HomePeriod::Yesterday => "yesterday",
            HomePeriod::Week => "7-days",
            HomePeriod::FourWeeks => "4-weeks",
        }
    }

    pub(super) fn label(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("period-{}", self.name()))
    }

    /// Returns the key by which the chart is drawn.
    pub(super) fn grouping(self) -> &'static str {
        match self {
            HomePeriod::Today | HomePeriod::Yesterday => "hour",
            HomePeriod::Week | HomePeriod::FourWeeks => "day",
        }
    }

    /// Returns its days for these stores, which count back from the latest day that one of them has begun.
    pub(super) fn arguments(self, page: &HomePage, stores: StoreScope) -> ReportArguments {
        let chain = page.now.borrow().clone();
        let trading = chain.stores.iter().filter(|store| stores.has(&store.code) && !store.tills.is_empty());
        let today = trading.map(|store| store.day).max().unwrap_or_else(|| page.clock.today());
        let store = if let [only] = stores.0.as_slice() { Some(only.to_string()) } else { None };
        ReportArguments { store, allowed: stores, may_lag: true, ..self.days(today) }
    }

    fn days(self, today: NaiveDate) -> ReportArguments {
        let last_days = |count| ReportArguments::between(today - Days::new(count), today - Days::new(1));
        match self {
            HomePeriod::Today => ReportArguments::between(today, today),
            HomePeriod::Yesterday => last_days(1),
            HomePeriod::Week => last_days(7),
            HomePeriod::FourWeeks => last_days(28),
        }
    }
}

/// The key is an hour of two digits, a date or the code of a store.
pub(super) type SalesByKey = BTreeMap<String, NetSales>;

#[derive(Default)]
pub(super) struct ComparedSales {
    pub(super) now: SalesByKey,
    pub(super) before: SalesByKey,
}

/// Today's own sales are not among these, because the snapshot of the chain has them.
pub(super) struct PeriodSums {
    pub(super) period: HomePeriod,
    pub(super) arguments: ReportArguments,
    /// The earlier period was this long ago.
    pub(super) distance: TimeDelta,
    pub(super) over_time: ComparedSales,
    pub(super) by_store: ComparedSales,
}

impl PeriodSums {
    pub(super) async fn read(
        page: &HomePage,
        period: HomePeriod,
        arguments: ReportArguments,
    ) -> Result<PeriodSums, ReportError> {
        let distance = distance(&arguments).unwrap_or_default();
        let earlier = ReportArguments {
            from: Some(arguments.first_day() - distance),
            to: Some(arguments.last_day() - distance),
            ..arguments.clone()
        };

        let mut over_time = ComparedSales::default();
        let mut by_store = ComparedSales::default();
        if period != HomePeriod::Today {
            (by_store, over_time.now, over_time.before) = try_join!(
                store_sales(page, &arguments, earlier.clone()),
                sales_by(page, &arguments, period.grouping()),
                sales_by(page, &earlier, period.grouping())
            )?;
        } else if page.may(ViewSales) {
            over_time.before = sales_by(page, &earlier, "hour").await?;
        }
        Ok(PeriodSums { period, arguments, distance, over_time, by_store })
    }
}

async fn store_sales(
    page: &HomePage,
    period: &ReportArguments,
    mut earlier: ReportArguments,
) -> Result<ComparedSales, ReportError> {
    let now = sales_by(page, period, "store").await?;
    if now.len() > STORES_COMPARED_MAX {
        let mut best = Vec::from_iter(&now);
        best.sort_by_key(|(_, sold)| Reverse(sold.amount));
        earlier.allowed =
            StoreScope(best.iter().filter_map(|(code, _)| code.parse().ok()).take(STORES_COMPARED_MAX).collect());
    }
    Ok(ComparedSales { before: sales_by(page, &earlier, "store").await?, now })
}

async fn sales_by(page: &HomePage, arguments: &ReportArguments, by: &str) -> Result<SalesByKey, ReportError> {
    let sums = summed(&page.reader, arguments, by, NameColumn::Empty).await?.into_iter();
    Ok(sums
        .map(|(key, sums)| {
            (key, NetSales { receipts: sums.counted, sale_receipts: sums.sale_receipts, amount: sums.net_sales })
        })
        .collect())
}
