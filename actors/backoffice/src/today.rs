//! Each store's sales on its current business day. Across time zones, "today" is not a single date.
//!
//! Totals are reloaded only for stores whose tills sent something or whose day has changed.

use std::collections::BTreeMap;

use chrono::{DateTime, FixedOffset, NaiveDate};
use db::QueryExt;
use db::lookup::LookupSpec;
use migrations::trade::{sales_hour, shift};
use runtime::clock::Clock;
use sea_orm::{ColumnTrait, DatabaseConnection, DbErr, ExprTrait, FromQueryResult};
use tokio::sync::watch;

use crate::net_sales::NetSales;
use crate::tills::TillState;

/// Stores per query.
const KEYS_PER_QUERY: usize = 200;
const SHIFTS: LookupSpec = LookupSpec::new("shift", &["store", "till", "shift"], "shift.*");

/// A store's business day, with its sums by the hour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreDay {
    pub day: NaiveDate,
    pub by_hour: BTreeMap<i64, NetSales>,
}

impl StoreDay {
    pub fn sold(&self) -> NetSales {
        self.by_hour.values().copied().sum()
    }
}

/// The current day of every store that has tills. Reset it to force a full reload.
#[derive(Debug, Default)]
pub struct TodayByStore {
    stores: BTreeMap<String, CachedToday>,
}

#[derive(Debug)]
struct CachedToday {
    tills: Vec<TillState>,
    clock: StoreClock,
    today: StoreDay,
}

/// Derived from the latest shift of each of the store's tills.
#[derive(Clone, Copy, Debug)]
struct StoreClock {
    offset: FixedOffset,
    /// The newest business day with an open shift.
    open: Option<NaiveDate>,
}

impl StoreClock {
    fn day(self, now: DateTime<FixedOffset>, of_store: &Clock) -> NaiveDate {
        // A recorded zone also knows of a clock change since the last shift.
        let local = of_store.zone().map_or_else(|| now.with_timezone(&self.offset), |zone| zone.local(&now));
        of_store.day_rule().day_of(local.naive_local(), self.open)
    }
}

impl TodayByStore {
    /// Refresh whatever changed since the last call. `tills` must be all tills of the chain.
    pub async fn refresh(
        &mut self,
        database: &DatabaseConnection,
        clock: &Clock,
        tills: &[TillState],
    ) -> Result<(), DbErr> {
        let now = clock.now();
        let day_of = |store: &str, of_shifts: StoreClock| of_shifts.day(now, &clock.of_store(store));
        let mut by_store: BTreeMap<&str, Vec<TillState>> = BTreeMap::new();
        for till in tills {
            by_store.entry(&till.store).or_default().push(till.clone());
        }
        self.stores.retain(|store, _| by_store.contains_key(store.as_str()));

        let has_changed =
            |store: &str, tills: &[TillState]| self.stores.get(store).is_none_or(|cached| cached.tills != tills);
        let changed_tills: Vec<&TillState> =
            by_store.iter().filter(|(store, tills)| has_changed(store, tills)).flat_map(|(_, tills)| tills).collect();
        let mut clocks = clocks(database, &changed_tills, now.timezone()).await?;

        // A new day may have begun in a store that sent nothing.
        for (store, cached) in &self.stores {
            if day_of(store, cached.clock) != cached.today.day {
                clocks.entry(store.clone()).or_insert(cached.clock);
            }
        }

        let mut due: BTreeMap<NaiveDate, Vec<&str>> = BTreeMap::new();
        for (store, clock) in &clocks {
            due.entry(day_of(store, *clock)).or_default().push(store);
        }
        for (day, stores) in due {
            let mut sums = sums(database, day, &stores).await?;
            for store in stores {
                let today = StoreDay { day, by_hour: sums.remove(store).unwrap_or_default() };
                let tills = by_store.remove(store).unwrap_or_default();
                self.stores.insert(store.to_owned(), CachedToday { tills, clock: clocks[store], today });
            }
        }
        Ok(())
    }

    pub fn stores(&self) -> impl Iterator<Item = (&str, &StoreDay)> {
        self.stores.iter().map(|(store, cached)| (store.as_str(), &cached.today))
    }
}

/// Reads the clocks of the stores of these tills. A store that has had no shift gets `default_offset`.
async fn clocks(
    database: &DatabaseConnection,
    tills: &[&TillState],
    default_offset: FixedOffset,
) -> Result<BTreeMap<String, StoreClock>, DbErr> {
    let mut clocks: BTreeMap<String, StoreClock> =
        tills.iter().map(|till| (till.store.clone(), StoreClock { offset: default_offset, open: None })).collect();
    let keys =
        tills.iter().flat_map(|till| [till.store.as_str().into(), till.till.into(), till.shift.into()]).collect();
    for row in SHIFTS.fetch::<shift::Model>(database, keys).await? {
        let Some(clock) = clocks.get_mut(&row.store) else { continue };
        clock.offset = i32::try_from(row.offset_s).ok().and_then(FixedOffset::east_opt).unwrap_or(default_offset);
        if row.closed_ms.is_none() {
            clock.open = Ord::max(clock.open, Some(row.business_day));
        }
    }
    Ok(clocks)
}

#[derive(FromQueryResult)]
struct StoreHourSales {
    store: String,
    hour: i64,
    #[sea_orm(nested)]
    sold: NetSales,
}

async fn sums(
    database: &DatabaseConnection,
    day: NaiveDate,
    stores: &[&str],
) -> Result<BTreeMap<String, BTreeMap<i64, NetSales>>, DbErr> {
    use sales_hour::Column;

    let mut sums: BTreeMap<String, BTreeMap<i64, NetSales>> = BTreeMap::new();
    for chunk in stores.chunks(KEYS_PER_QUERY) {
        let condition = Column::BusinessDay.eq(day).and(Column::Store.is_in(chunk.iter().copied()));
        let rows = NetSales::select(["store", "hour"], condition).fetch_rows(database).await?;
        for StoreHourSales { store, hour, sold } in rows {
            let hours: &mut BTreeMap<i64, NetSales> = sums.entry(store).or_default();
            hours.insert(hour, sold);
        }
    }
    Ok(sums)
}

/// The chain's time zone in which the day ends last; `None` before the first shift.
pub async fn last_zone(database: &DatabaseConnection) -> Result<Option<FixedOffset>, DbErr> {
    let sql = "SELECT MIN(s.offset_s) FROM till_state t JOIN shift s ON s.store = t.store AND s.till = t.till AND s.shift = t.shift";
    let offset_s: Option<i64> = db::sql(sql, []).fetch_value(database).await?;
    Ok(offset_s.and_then(|seconds| FixedOffset::east_opt(i32::try_from(seconds).ok()?)))
}

/// Call when a shift opens in `zone`, so that the chain's day does not end before it ends there.
pub fn ends_later(last_zone: &watch::Sender<Option<FixedOffset>>, zone: FixedOffset) {
    last_zone.send_if_modified(|last| {
        let later = last.is_none_or(|last| zone.local_minus_utc() < last.local_minus_utc());
        if later {
            *last = Some(zone);
        }
        later
    });
}
