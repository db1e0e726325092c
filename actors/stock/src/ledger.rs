//! Books movements: puts each in its place in time, values it and all that follow, and updates the sums.

pub(crate) mod returns;
mod stored;
pub(crate) mod transit;

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use messages::codec::{from_body, to_body};
use sea_orm::{DbErr, FromQueryResult};
use uuid::Uuid;

use crate::StockTransaction;
use crate::ports::StockLevel;
use crate::rows::{KEYS_MAX, in_keys, unreadable, values};
use crate::rules::{MovementEffect, MovementLink, MovementType, StockBalance, StockMovement, StockValue};
use stored::MovementTail;
pub(crate) use stored::{StoredMovement, booked_rank, newest_of_item, of_document};
use transit::TransitChanges;

/// Every so many movements of an item carry the balance after them, from which a late one is folded in.
const CHECKPOINT_INTERVAL: u64 = 32;
/// Tills of one store report in no order. Receipts that are later than this are logged as a revaluation.
const LATE_MS: i64 = 3_600_000;
/// Values that wait to be written.
const WAITING_MAX: usize = 20_000;
/// A long document is worked through in steps of so many, which bounds its memory.
pub(crate) const ITEMS_AT_ONCE: usize = 1_000;
/// The sums of days list corrections to the cost of goods that left a negative stock under this kind.
const SHORTFALL: &str = "shortfall";
/// Under this kind they list the counts with which a store's stock began.
const OPENING: &str = "opening";
/// Under this kind they list what a supplier credits for returned goods, less what those had cost.
const RETURN_DIFFERENCE: &str = "return_difference";
/// Under this kind they list the opposite of those purchases that do not change the stock on their own day.
const OUTSIDE_STOCK: &str = "outside_stock";
/// A fold looks this often for a balance in which no goods wait for their cost. The last try takes the whole history.
const STEPS_BACK_MAX: usize = 8;

/// Why movements are booked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PostingCause {
    Document(i64),
    Receipts,
    /// No revaluation is logged.
    Rebuild,
    /// Returns that were just posted get the cost of their sales, which is no revaluation either.
    NewReturns,
}

/// Other movements take their cost from these, and must be booked again.
#[derive(Default)]
pub(crate) struct CostSources {
    /// Transfers, productions and credited deliveries, by their ids.
    pub(crate) documents: BTreeSet<i64>,
    /// Sales of which something has come back, by the ids of their receipts.
    pub(crate) sales: BTreeSet<Uuid>,
}

impl CostSources {
    pub(crate) fn of_sales(sales: BTreeSet<Uuid>) -> CostSources {
        CostSources { documents: BTreeSet::new(), sales }
    }

    pub(crate) fn extend(&mut self, other: CostSources) {
        self.documents.extend(other.documents);
        self.sales.extend(other.sales);
    }
}

/// Names one row of the sums of days.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct DayKey {
    day: NaiveDate,
    kind: &'static str,
    item: String,
    about: String,
}

/// These changes are added to the store's value, and to its counts of items above and below zero.
#[derive(Default)]
struct StoreTotals {
    value: StockValue,
    in_stock: i64,
    negative: i64,
}

/// These changes are added to the sums of a day.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct DaySums {
    quantity: Quantity,
    value: StockValue,
    sold: Quantity,
    revenue: Money,
}

/// One store's part of a change. Nothing counts before [`StorePosting::write`].
pub(crate) struct StorePosting<'a> {
    change: &'a StockTransaction,
    store: &'a str,
    cause: PostingCause,
    /// The balances that it writes get this number, by which their store asks for what is new.
    revision: i64,
    movements: Vec<sea_orm::Value>,
    balances: Vec<sea_orm::Value>,
    revaluations: Vec<sea_orm::Value>,
    days: BTreeMap<DayKey, DaySums>,
    totals: StoreTotals,
    transit: TransitChanges,
    /// Their outgoing value has changed.
    sources: CostSources,
    /// These quantities have changed, and the watcher has not been told yet.
    levels: Vec<StockLevel>,
}

#[derive(FromQueryResult)]
struct BalanceRow {
    item: String,
    balance: Vec<u8>,
}

pub(crate) async fn balances(
    db: &dyn Executor,
    store: &str,
    items: Vec<&str>,
) -> Result<BTreeMap<String, StockBalance>, DbErr> {
    let mut found = Vec::new();
    for items in items.chunks(KEYS_MAX) {
        let mut filter = in_keys(db, "item", items);
        filter.and("store = ?", store);
        let text = format!("SELECT item, balance FROM stock_balance WHERE {}", filter.sql);
        found.extend(db::sql(text, filter.values).fetch_rows::<BalanceRow>(db).await?);
    }
    found.into_iter().map(|row| Ok((row.item, from_body(&row.balance).map_err(unreadable)?))).collect()
}

impl<'a> StorePosting<'a> {
    pub(crate) fn new(change: &'a StockTransaction, store: &'a str, cause: PostingCause) -> StorePosting<'a> {
        StorePosting {
            change,
            store,
            cause,
            revision: 0,
            movements: Vec::new(),
            balances: Vec::new(),
            revaluations: Vec::new(),
            days: BTreeMap::new(),
            totals: StoreTotals::default(),
            transit: TransitChanges::default(),
            sources: CostSources::default(),
            levels: Vec::new(),
        }
    }

    /// What belongs to a closed day is booked to the first open one.
    fn open_day(&self, day: NaiveDate) -> NaiveDate {
        self.change.closed.and_then(|closed| closed.succ_opt()).map_or(day, |first_open| day.max(first_open))
    }

    fn day(&mut self, day: NaiveDate, kind: &'static str, item: &str, about: &str) -> &mut DaySums {
        let key = DayKey { day: self.open_day(day), kind, item: item.to_owned(), about: about.to_owned() };
        self.days.entry(key).or_default()
    }

    /// Adds the revenue of a receipt's line, without VAT. It is negative for a return.
    pub(crate) fn sold(&mut self, day: NaiveDate, kind: MovementType, item: &str, quantity: Quantity, revenue: Money) {
        let sums = self.day(day, kind.into(), item, "");
        sums.sold = sums.sold + quantity;
        sums.revenue += revenue;
    }

    /// A movement with a known key replaces the cost and the link of that one. Returns what others must follow.
    pub(crate) async fn write(mut self, movements: Vec<StockMovement>) -> Result<CostSources, DbErr> {
        if !movements.is_empty() {
            self.revision = crate::balances::last_revision(&self.change.transaction, self.store).await? + 1;
        }
        let mut sorted = Vec::from_iter(movements.iter().rev());
        sorted.sort_by_key(|movement| (&movement.item, movement.key));
        sorted.dedup_by_key(|movement| (&movement.item, movement.key));
        let by_item = Vec::from_iter(sorted.chunk_by(|one, other| one.item == other.item));
        for items in by_item.chunks(ITEMS_AT_ONCE) {
            let codes = items.iter().map(|new| new[0].item.as_str()).collect();
            let mut known = balances(&self.change.transaction, self.store, codes).await?;
            for new in items {
                let item = &new[0].item;
                self.fold(item, known.remove(item).unwrap_or_default(), new).await?;
            }
            if items.len() == ITEMS_AT_ONCE {
                self.flush().await?;
            }
        }
        self.flush().await?;
        Ok(self.sources)
    }

    /// Writes what has been gathered. Sums are added to those that are stored.
    async fn flush(&mut self) -> Result<(), DbErr> {
        let store = self.store;
        let mut days = Vec::new();
        for (DayKey { day, kind, item, about }, sums) in
            take(&mut self.days).into_iter().filter(|(_, sums)| *sums != DaySums::default())
        {
            days.extend(values![store, day, kind, item, about, sums.quantity.thousandths()]);
            days.extend(values![sums.value.average.minor(), sums.value.fifo.minor()]);
            days.extend(values![sums.sold.thousandths(), sums.revenue.minor()]);
        }
        let StoreTotals { value, in_stock, negative } = take(&mut self.totals);
        let totals = values![store, value.average.minor(), value.fifo.minor(), in_stock, negative];
        let all = [
            (&stored::MOVEMENT, take(&mut self.movements)),
            (&BALANCE, take(&mut self.balances)),
            (&DAY, days),
            (&REVALUATION, take(&mut self.revaluations)),
            (&STORE, totals),
        ];
        for (shape, values) in all {
            bulk::write(&self.change.transaction, shape, values).await?;
        }
        if let Some(watcher) = self.change.watcher.as_ref().filter(|_| !self.levels.is_empty()) {
            watcher.levels_changed(&self.change.transaction, store, take(&mut self.levels)).await?;
        }
        take(&mut self.transit).write(&self.change.transaction, store).await
    }

    /// Returns a balance from which the new movements can be folded in, and the stored ones that follow it.
    async fn tail(&self, item: &str, before: &StockBalance, new: &[&StockMovement]) -> Result<MovementTail, DbErr> {
        let db = &self.change.transaction;
        let first_ms = new[0].key.at_ms;
        let is_late = before.movements > 0 && first_ms <= before.last_ms;
        let mut tail = match is_late {
            true => stored::since_checkpoint(db, self.store, item, first_ms).await?,
            false => MovementTail { balance: before.clone(), rows: Vec::new(), reversed: BTreeSet::new() },
        };
        if !new.iter().any(|movement| movement.may_cover()) && !tail.rows.iter().any(|row| row.movement.may_cover()) {
            return Ok(tail);
        }

        // Goods that come in give their cost to those that left before them, so the fold must begin before those left.
        for step in 1..=STEPS_BACK_MAX {
            let Some(since_ms) = tail.balance.short_since_ms() else { break };
            let from_ms = if step < STEPS_BACK_MAX { since_ms } else { i64::MIN };
            tail = stored::since_checkpoint(db, self.store, item, from_ms).await?;
        }
        Ok(tail)
    }

    /// `new` is in the order of its keys, and not empty.
    async fn fold(&mut self, item: &str, before: StockBalance, new: &[&StockMovement]) -> Result<(), DbErr> {
        let first_ms = new[0].key.at_ms;
        let MovementTail { mut balance, rows, mut reversed } = self.tail(item, &before, new).await?;
        reversed.extend(
            new.iter().filter(|movement| movement.kind == MovementType::Reversal).map(|movement| movement.key.number),
        );
        let is_void = |movement: &StockMovement| movement.key.till == 0 && reversed.contains(&movement.key.number);
        let all = merged(&rows, new);
        let standing = Vec::from_iter(all.iter().map(|next| next.movement).filter(|next| !is_void(next)));
        let late_costs = balance.late_costs(&standing);

        let mut revalued = 0_i64;
        let mut difference = StockValue::default();
        for MergedMovement { movement, known } in all {
            let effect = match late_costs.get(&movement.key) {
                _ if is_void(movement) => balance.skip(movement),
                Some(late) => balance.apply_ahead(movement, *late),
                None => balance.apply(movement),
            };
            let checkpoint = balance.movements.is_multiple_of(CHECKPOINT_INTERVAL).then(|| to_body(&balance));
            if known
                .is_some_and(|row| row.effect == effect && row.checkpoint == checkpoint && row.movement == *movement)
            {
                continue;
            }
            let was = known.map(|known| known.effect);
            if let Some(was) = was.filter(|was| *was != effect && !is_void(movement)) {
                revalued += 1;
                difference = difference + effect.total() - was.total();
            }
            if was != Some(effect) {
                self.add_to_sums(movement, was, effect);
            }
            StoredMovement { movement: movement.clone(), effect, checkpoint }.add_to(&mut self.movements);
            if self.movements.len() > WAITING_MAX {
                bulk::write(&self.change.transaction, &stored::MOVEMENT, take(&mut self.movements)).await?;
            }
        }
        let document = match self.cause {
            PostingCause::Document(id) => Some(id),
            PostingCause::Receipts => (before.last_ms - first_ms > LATE_MS).then_some(0),
            PostingCause::Rebuild | PostingCause::NewReturns => None,
        };
        if let Some(document) = document.filter(|_| revalued > 0) {
            let today = self.change.clock.of_store(self.store).now().date_naive();
            let StockValue { average, fifo } = difference;
            self.revaluations.extend(values![
                self.store,
                today,
                item,
                document,
                revalued,
                average.minor(),
                fifo.minor()
            ]);
        }
        self.record_balance(item, &before, &balance);
        Ok(())
    }

    /// Replaces what the movement `was` in the sums, and notes what must follow it.
    fn add_to_sums(&mut self, movement: &StockMovement, was: Option<MovementEffect>, effect: MovementEffect) {
        if let Some(was) = was {
            let undone = MovementEffect {
                quantity: -was.quantity,
                value: -was.value,
                adjustment: -was.adjustment,
                off_sales: -was.off_sales,
                ..was
            };
            self.add_effect(movement, undone);
        }
        self.add_effect(movement, effect);

        if matches!(movement.kind, MovementType::Dispatch | MovementType::Ingredient) {
            self.sources.documents.insert(movement.key.number);
        }
        if let Some(MovementLink::Returned(sale)) = movement.link {
            self.sources.sales.insert(sale);
        }
    }

    fn add_effect(&mut self, movement: &StockMovement, effect: MovementEffect) {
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

    fn record_balance(&mut self, item: &str, before: &StockBalance, balance: &StockBalance) {
        let quantity = balance.quantity();
        let had = before.quantity();
        let value = balance.value();
        // A rebuild begins from nothing, so it would report every item of the store.
        if quantity != had && self.change.watcher.is_some() && !matches!(self.cause, PostingCause::Rebuild) {
            self.levels.push(StockLevel { item: item.to_owned(), quantity });
        }
        self.totals.value = self.totals.value + value - before.value();
        self.totals.in_stock += i64::from(quantity.is_positive()) - i64::from(had.is_positive());
        self.totals.negative += i64::from(quantity < Quantity::ZERO) - i64::from(had < Quantity::ZERO);
        self.balances.extend(values![
            self.store,
            item,
            quantity.thousandths(),
            value.average.minor(),
            value.fifo.minor()
        ]);
        self.balances.extend(values![balance.idle_since_ms, balance.lots.keys().next().copied(), to_body(balance)]);
        self.balances.push(self.revision.into());
    }
}

struct MergedMovement<'a> {
    movement: &'a StockMovement,
    /// This row has its key.
    known: Option<&'a StoredMovement>,
}

/// Puts the stored and the new movements together. Both come in the order of their keys, and so does the result.
fn merged<'a>(rows: &'a [StoredMovement], new: &[&'a StockMovement]) -> Vec<MergedMovement<'a>> {
    let mut all = Vec::with_capacity(rows.len() + new.len());
    let mut rows = rows.iter().peekable();
    let unchanged = |row: &'a StoredMovement| MergedMovement { movement: &row.movement, known: Some(row) };
    for &movement in new {
        while let Some(row) = rows.next_if(|row| row.movement.key < movement.key) {
            all.push(unchanged(row));
        }
        all.push(MergedMovement { movement, known: rows.next_if(|row| row.movement.key == movement.key) });
    }
    all.extend(rows.map(unchanged));
    all
}

const BALANCE: UpsertSpec = UpsertSpec {
    key: &["store", "item"],
    replace: &["quantity", "average", "fifo", "idle_since_ms", "expires", "balance", "revision"],
    ..UpsertSpec::new("stock_balance", &[])
};
const DAY: UpsertSpec = UpsertSpec::sums(
    "stock_day",
    &["store", "day", "kind", "item", "about"],
    &["quantity", "average", "fifo", "sold", "revenue"],
);
const REVALUATION: UpsertSpec =
    UpsertSpec::sums("stock_revaluation", &["store", "day", "item", "document"], &["movements", "average", "fifo"]);
pub(crate) const STORE: UpsertSpec =
    UpsertSpec::sums("stock_store", &["store"], &["average", "fifo", "in_stock", "negative"]);
