//! Gathers the rows of a posting, and writes each table once for all its stores.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::bulk::{self, RowBuffer, UpsertSpec};
use domain::money::Money;
use domain::quantity::Quantity;
use hashbrown::HashMap;
use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::balance_cache::CachedBalances;
use super::balance_rows::{BalanceChange, BalanceWrites};
use super::days::{DAY, DayChanges, DaySums, LastSales, StockDayKey};
use super::revisions::{self, REVISION, REVISION_ITEMS_MAX};
use super::stored::MovementWrites;
use super::transit::TransitChanges;
use crate::StockTransaction;
use crate::ports::{LEVELS_MAX, StockLevel, StoreLevels};
use crate::rows::{row, values};
use crate::rules::{MovementEffect, MovementType, StockMovement, StockValue};

/// The sums of days list corrections to the cost of goods that left a negative stock under this kind.
const SHORTFALL: &str = "shortfall";
/// Under this kind they list the counts with which a store's stock began.
const OPENING: &str = "opening";
/// Under this kind they list what a supplier credits for returned goods, less what those had cost.
const RETURN_DIFFERENCE: &str = "return_difference";
/// Under this kind they list the opposite of those purchases that do not change the stock on their own day.
const OUTSIDE_STOCK: &str = "outside_stock";

const REVALUATION: UpsertSpec =
    UpsertSpec::sums("stock_revaluation", &["store", "day", "item", "document"], &["movements", "average", "fifo"]);
const STORE: UpsertSpec = UpsertSpec {
    replace: &["change_id"],
    ..UpsertSpec::sums("stock_store", &["store"], &["average", "fifo", "in_stock", "negative", "revision"])
};

/// Makes the row of a store, unless it has one.
pub(crate) async fn add_store(transaction: &DatabaseTransaction, store: &str) -> Result<(), DbErr> {
    bulk::write(transaction, &STORE, values![store, 0_i64, 0_i64, 0_i64, 0_i64, 0_i64, rand::random::<i64>()]).await
}

/// These changes are added to the store's value, and to its counts of items above and below zero.
#[derive(Default)]
struct StoreTotals {
    value: StockValue,
    in_stock: i64,
    negative: i64,
}

/// A posting adds these to the stored sums of one store.
#[derive(Default)]
pub(crate) struct StoreSumChanges {
    /// The last day of the closed periods.
    closed: Option<NaiveDate>,
    days: DayChanges,
    totals: StoreTotals,
    transit: TransitChanges,
    /// The balances of these items are written.
    items: Vec<String>,
    /// Webhooks are told of these quantities.
    pub(super) levels: Vec<StockLevel>,
}

impl StoreSumChanges {
    /// What belongs to a closed day is booked to the first open one.
    fn open_day(&self, day: NaiveDate) -> NaiveDate {
        self.closed.and_then(|closed| closed.succ_opt()).map_or(day, |first_open| day.max(first_open))
    }

    fn day(&mut self, day: NaiveDate, kind: &'static str, item: &str, about: &str) -> &mut DaySums {
        let key = StockDayKey { day: self.open_day(day), kind, item: item.into(), about: about.into() };
        self.days.sums_mut(key)
    }

    /// Returns what a balance holds after its item's `new` movements, whose effects must have been added.
    pub(super) fn hold_last_sales(&mut self, held: LastSales, new: &[&StockMovement]) -> LastSales {
        let sales = new.iter().filter(|movement| movement.kind == MovementType::Sale && movement.about.is_empty());
        let sold_on = sales.map(|movement| self.open_day(movement.day)).max();
        self.days.hold_last_sales(&new[0].item, held, sold_on)
    }

    /// Adds the revenue of a receipt's line, without VAT. It is negative for a return.
    pub(crate) fn sold(&mut self, day: NaiveDate, kind: MovementType, item: &str, quantity: Quantity, revenue: Money) {
        let sums = self.day(day, kind.into(), item, "");
        sums.sold = sums.sold + quantity;
        sums.revenue += revenue;
    }

    pub(super) fn add_effect(&mut self, movement: &StockMovement, effect: MovementEffect) {
        let kind = if effect.is_opening { OPENING } else { movement.kind.into() };
        let sums = self.day(movement.day, kind, &movement.item, &movement.about);
        sums.quantity = sums.quantity + effect.quantity;
        sums.value = sums.value + effect.value;

        if effect.off_sales != StockValue::default() {
            let sums = self.day(movement.day, SHORTFALL, &movement.item, "");
            sums.value = sums.value + effect.off_sales;
        }
        let difference = effect.adjustment - effect.off_sales;
        if difference != StockValue::default() {
            let kind = match movement.kind {
                MovementType::SupplierReturn => RETURN_DIFFERENCE,
                MovementType::CreditNote | MovementType::LandedCost | MovementType::Deposit => OUTSIDE_STOCK,
                _ => SHORTFALL,
            };
            let sums = self.day(movement.day, kind, &movement.item, "");
            sums.value = sums.value + difference;
        }
        if matches!(movement.kind, MovementType::Dispatch | MovementType::Arrival) {
            let day = self.open_day(movement.day);
            self.transit.add(movement, day, effect);
        }
    }

    pub(super) fn replace_balance(&mut self, item: &str, change: &BalanceChange) {
        let quantity = change.after.quantity;
        let had = change.before.quantity;
        self.totals.value = self.totals.value + change.value();
        self.totals.in_stock += i64::from(quantity.is_positive()) - i64::from(had.is_positive());
        self.totals.negative += i64::from(quantity < Quantity::ZERO) - i64::from(had < Quantity::ZERO);
        self.items.push(item.to_owned());
    }
}

#[derive(Default)]
pub(super) struct LedgerWrites {
    pub(super) movements: MovementWrites,
    pub(super) revaluations: Vec<Value>,
    pub(super) balances: BalanceWrites,
    stores: HashMap<String, StoreSumChanges>,
}

impl LedgerWrites {
    pub(super) fn sums_of(&mut self, store: &str, closed: Option<NaiveDate>) -> &mut StoreSumChanges {
        self.stores.entry_ref(store).or_insert_with(|| StoreSumChanges { closed, ..StoreSumChanges::default() })
    }

    pub(super) fn stores(&self) -> impl Iterator<Item = &str> {
        self.stores.keys().map(String::as_str)
    }

    pub(super) fn buffers(&mut self) -> [&mut RowBuffer; 3] {
        let LedgerWrites { movements, balances, .. } = self;
        [&mut movements.rows, &mut balances.further_sales, &mut balances.others]
    }

    /// Moves on the versions in `known`, which must have all the stores.
    pub(super) async fn write(
        mut self,
        change: &StockTransaction,
        known: &mut HashMap<String, CachedBalances>,
    ) -> Result<(), DbErr> {
        let transaction = &change.transaction;
        for buffer in self.buffers() {
            buffer.flush(transaction).await?;
        }

        let change_id = rand::random();
        let mut days = Vec::new();
        let mut revisions = Vec::new();
        let mut totals = Vec::new();
        let mut changed_levels = Vec::new();
        for (store, mut sums) in BTreeMap::from_iter(self.stores) {
            sums.days.add_rows(&mut days, &store);
            let version = &mut known.get_mut(&store).expect("the posting has read each store's version").version;
            let last_revision = version.revision;
            version.change_id = change_id;
            for items in sums.items.chunks(REVISION_ITEMS_MAX) {
                version.revision += 1;
                revisions.extend(revisions::row(&store, version.revision, items));
            }
            let StoreTotals { value, in_stock, negative } = sums.totals;
            totals.extend(row![&store, value.average.minor(), value.fifo.minor(), in_stock, negative]);
            totals.extend(row![version.revision - last_revision, change_id]);
            while !sums.levels.is_empty() {
                let levels = sums.levels.drain(..sums.levels.len().min(LEVELS_MAX)).collect();
                changed_levels.push(StoreLevels { store: store.clone(), levels });
            }
            sums.transit.write(transaction, &store).await?;
        }

        bulk::write(transaction, &DAY, days).await?;
        bulk::write(transaction, &REVALUATION, self.revaluations).await?;
        bulk::write(transaction, &REVISION, revisions).await?;
        bulk::write(transaction, &STORE, totals).await?;
        change.events.publish(transaction, &changed_levels).await
    }
}
