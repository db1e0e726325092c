//! The sums of each day, by store, kind and item.
//!
//! They are rows of `stock_day`, except for the sales of the last day on which an item was sold. Those are in the row of
//! its balance, which every sale writes anyway, until it is sold on a later day.

use chrono::NaiveDate;
use compact_str::CompactString;
use db::bulk::UpsertSpec;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use hashbrown::HashMap;
use sea_orm::{DbErr, Value};

use crate::rows::values;
use crate::rules::{MovementType, StockValue};

pub(super) const DAY: UpsertSpec = UpsertSpec::sums(
    "stock_day",
    &["store", "day", "kind", "item", "about"],
    &["quantity", "average", "fifo", "sold", "revenue"],
);

/// It has the columns of `stock_day`, in their order.
const LAST_SALES: &str = "(SELECT store, sales_day AS day, 'sale' AS kind, item, '' AS about, \
    day_quantity AS quantity, day_average AS average, day_fifo AS fifo, day_sold AS sold, day_revenue AS revenue \
    FROM stock_balance WHERE sales_day IS NOT NULL) AS last_sales";

/// Returns a subquery with the columns of `stock_day` and all sums that meet `filter`. Two rows may have the same key.
/// The filter is used twice, so its values must be numbered.
pub fn day_sums_sql(filter: &str) -> String {
    format!("(SELECT * FROM stock_day WHERE {filter} UNION ALL SELECT * FROM {LAST_SALES} WHERE {filter})")
}

/// Adds the sums that balances hold to `stock_day`. The caller must then delete those balances.
pub(crate) async fn keep_last_sales(db: &dyn Executor, filter: &str, values: Vec<Value>) -> Result<(), DbErr> {
    db::sql(DAY.sql(&format!("SELECT * FROM {LAST_SALES} WHERE {filter}")), values).execute(db).await.map(drop)
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct StockDayKey {
    pub(super) day: NaiveDate,
    pub(super) kind: &'static str,
    pub(super) item: CompactString,
    pub(super) about: CompactString,
}

impl StockDayKey {
    fn of_sales(day: NaiveDate, item: &str) -> StockDayKey {
        StockDayKey { day, kind: MovementType::Sale.into(), item: item.into(), about: CompactString::default() }
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct DaySums {
    pub(super) quantity: Quantity,
    pub(super) value: StockValue,
    pub(super) sold: Quantity,
    pub(super) revenue: Money,
}

impl DaySums {
    fn add(&mut self, other: DaySums) {
        self.quantity = self.quantity + other.quantity;
        self.value = self.value + other.value;
        self.sold = self.sold + other.sold;
        self.revenue += other.revenue;
    }

    pub(super) fn columns(self) -> [i64; 5] {
        let DaySums { quantity, value, sold, revenue } = self;
        [quantity.thousandths(), value.average.minor(), value.fifo.minor(), sold.thousandths(), revenue.minor()]
    }
}

/// A balance holds these sums. They are zero while there is no day.
#[derive(Clone, Copy, Default)]
pub(super) struct LastSales {
    pub(super) day: Option<NaiveDate>,
    pub(super) sums: DaySums,
}

/// A posting adds these to one store's rows of `stock_day`.
#[derive(Default)]
pub(super) struct DayChanges(HashMap<StockDayKey, DaySums>);

impl DayChanges {
    pub(super) fn sums_mut(&mut self, key: StockDayKey) -> &mut DaySums {
        self.0.entry(key).or_default()
    }

    /// Returns what the item's balance holds next, and takes that day's change out of these. If the item was
    /// `sold_on` a later day, what the balance `held` becomes a change instead.
    pub(super) fn hold_last_sales(&mut self, item: &str, mut held: LastSales, sold_on: Option<NaiveDate>) -> LastSales {
        if sold_on > held.day {
            if let Some(day) = held.day {
                self.sums_mut(StockDayKey::of_sales(day, item)).add(held.sums);
            }
            held = LastSales { day: sold_on, sums: DaySums::default() };
        }
        if let Some(change) = held.day.and_then(|day| self.0.remove(&StockDayKey::of_sales(day, item))) {
            held.sums.add(change);
        }
        held
    }

    pub(super) fn add_rows(self, rows: &mut Vec<Value>, store: &str) {
        let mut changes = Vec::from_iter(self.0);
        changes.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        for (StockDayKey { day, kind, item, about }, sums) in changes {
            if sums != DaySums::default() {
                rows.extend(values![store, day, kind, item.as_str(), about.as_str()]);
                rows.extend(sums.columns().map(Value::from));
            }
        }
    }
}
