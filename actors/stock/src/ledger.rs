//! Books movements: puts each in its place in time, values it and all that follow, and updates the sums.

pub(crate) mod balance_cache;
mod balance_rows;
pub(crate) mod days;
pub(crate) mod later;
pub(crate) mod returns;
pub(crate) mod revisions;
pub(crate) mod sales_pack;
mod stored;
pub(crate) mod transit;
mod writes;

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use db::{Executor, QueryExt};
use hashbrown::HashMap;
use messages::codec::{from_body, to_body};
use sea_orm::{DbErr, FromQueryResult};
use uuid::Uuid;

use crate::StockTransaction;
use crate::ports::StockLevel;
use crate::rows::{KEYS_MAX, in_keys, unreadable, values};
use crate::rules::{
    MovementEffect, MovementLink, MovementType, PositionalBalance, StockBalance, StockMovement, StockValue,
};
use balance_cache::CachedBalances;
use balance_rows::{BalanceChange, BalanceColumns, EncodedBalance};
use sales_pack::{PlainSale, SalesPack};
use stored::{ItemInStore, MovementTail, RowExtras, TailStart};
pub(crate) use stored::{StoredMovement, booked_rank, has_receipts_before, newest_of_item, of_document};
pub(crate) use writes::add_store;
use writes::{LedgerWrites, StoreSumChanges};

/// Every so many movements of an item carry the balance after them, from which a late one is folded in.
const CHECKPOINT_INTERVAL: u64 = 32;
/// Every so many get a row, even if they are plain sales. Longer packs would make each write of a balance dearer.
const ROW_INTERVAL: u64 = CHECKPOINT_INTERVAL / 2;
/// Tills of one store report in no order. Receipts that are later than this are logged as a revaluation.
const LATE_MS: i64 = 3_600_000;
/// A posting holds this many balances in memory.
const BALANCES_AT_ONCE: usize = 10_000;
/// A long document is worked through in steps of so many, which bounds its memory.
pub(crate) const ITEMS_AT_ONCE: usize = 1_000;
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
    /// The movements only say for which day the stored ones with their keys count from now on.
    MovedDays,
}

impl PostingCause {
    /// What is sold is soon sold again. A document or a rebuild would fill the cache with whole assortments.
    fn caches_balances(self) -> bool {
        matches!(self, PostingCause::Receipts | PostingCause::NewReturns)
    }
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

/// Books movements of any number of stores, in the same few statements. Nothing counts before [`LedgerPosting::write`].
pub(crate) struct LedgerPosting<'a> {
    change: &'a StockTransaction,
    cause: PostingCause,
    writes: LedgerWrites,
    /// While the posting is written, this has each of its stores.
    known: HashMap<String, CachedBalances>,
    /// Their outgoing value has changed.
    sources: CostSources,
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

impl<'a> LedgerPosting<'a> {
    pub(crate) fn new(change: &'a StockTransaction, cause: PostingCause) -> LedgerPosting<'a> {
        LedgerPosting {
            change,
            cause,
            writes: LedgerWrites::default(),
            known: HashMap::new(),
            sources: CostSources::default(),
        }
    }

    pub(crate) fn sums_of(&mut self, store: &str) -> &mut StoreSumChanges {
        self.writes.sums_of(store, self.change.closed)
    }

    /// A movement with a known key replaces the cost and the link of that one. Returns what others must follow.
    pub(crate) async fn write(mut self, movements: Vec<StockMovement>) -> Result<CostSources, DbErr> {
        let sorted = in_posting_order(&movements);
        self.read_versions(&sorted).await?;

        let by_item = Vec::from_iter(sorted.chunk_by(|one, other| one.item == other.item && one.store == other.store));
        let step = if matches!(self.cause, PostingCause::Document { .. }) { ITEMS_AT_ONCE } else { BALANCES_AT_ONCE };
        for items in by_item.chunks(step) {
            self.fold_items(items).await?;
            if items.len() == step {
                take(&mut self.writes).write(self.change, &mut self.known).await?;
            }
        }
        self.writes.write(self.change, &mut self.known).await?;
        if self.cause.caches_balances() {
            for (store, balances) in self.known {
                self.change.balance_cache.put(store, balances);
            }
        }
        Ok(self.sources)
    }

    async fn read_versions(&mut self, sorted: &[&StockMovement]) -> Result<(), DbErr> {
        let moved = sorted.chunk_by(|one, other| one.store == other.store).map(|of_store| of_store[0].store.as_str());
        let stores = BTreeSet::from_iter(moved.chain(self.writes.stores()));
        let versions = revisions::versions_of(&self.change.transaction, &stores).await?;
        for (store, version) in stores.into_iter().zip(versions) {
            self.known.insert(store.to_owned(), self.change.balance_cache.take(store, version));
        }
        Ok(())
    }

    fn cached(&self, movement: &StockMovement) -> Option<&EncodedBalance> {
        self.known.get(&movement.store)?.get(&movement.item)
    }

    /// Tills overtake each other all day. The short tails that this needs are read together, after the other items.
    async fn fold_items(&mut self, by_item: &[&[&StockMovement]]) -> Result<(), DbErr> {
        let db = &self.change.transaction;
        let unknown = Vec::from_iter(by_item.iter().map(|new| new[0]).filter(|first| self.cached(first).is_none()));
        let mut read = balance_rows::read(db, &unknown).await?.into_iter();

        let mut overtaken = Vec::new();
        for new in by_item {
            let mut item = match self.cached(new[0]) {
                Some(cached) => ItemMovements::new(new, Some(cached))?,
                None => ItemMovements::new(new, read.next().flatten().as_ref())?,
            };
            if overtaken.len() < ITEMS_AT_ONCE && item.late_by_ms.is_some_and(|late_ms| late_ms <= LATE_MS) {
                overtaken.push(item);
            } else {
                self.fold(&mut item).await?;
            }
        }

        let starts = Vec::from_iter(overtaken.iter().map(ItemMovements::tail_start));
        let tails = stored::since_checkpoints(db, &starts).await?;
        for (item, tail) in overtaken.into_iter().zip(tails) {
            self.fold(&mut ItemMovements { tail: Some(Box::new(tail)), ..item }).await?;
        }
        Ok(())
    }

    /// Returns a balance from which the new movements can be folded in, and the stored ones that follow it.
    async fn tail(&self, item: &mut ItemMovements<'_>) -> Result<MovementTail, DbErr> {
        let db = &self.change.transaction;
        let new = item.new;
        let may_cover = new.iter().any(|movement| movement.may_cover());
        if item.late_by_ms.is_none() && (!may_cover || item.balance.short_since_ms().is_none()) {
            let recent_sales = take(&mut item.recent_sales);
            return Ok(MovementTail { balance: take(&mut item.balance), recent_sales, ..MovementTail::default() });
        }

        let read_ahead = item.tail.take();
        let start = item.tail_start();
        let mut tail = match read_ahead {
            Some(tail) => *tail,
            None if item.late_by_ms.is_some() => stored::since_checkpoint(db, start).await?,
            // This balance is short, so the steps below replace it.
            None => MovementTail { balance: item.balance.clone(), ..MovementTail::default() },
        };
        if !may_cover && !tail.rows.iter().any(|row| row.movement.may_cover()) {
            return Ok(tail);
        }

        // Goods that come in give their cost to those that left before them, so the fold must begin before those left.
        for step in 1..=STEPS_BACK_MAX {
            let Some(since_ms) = tail.balance.short_since_ms() else { break };
            let from_ms = if step < STEPS_BACK_MAX { since_ms } else { i64::MIN };
            tail = stored::since_checkpoint(db, TailStart { at_ms: from_ms, ..start }).await?;
        }
        Ok(tail)
    }

    async fn fold(&mut self, movements: &mut ItemMovements<'_>) -> Result<(), DbErr> {
        let MovementTail { mut balance, mut recent_sales, rows, mut reversed } = self.tail(movements).await?;
        let ItemMovements { new, late_by_ms, .. } = *movements;
        let StockMovement { store, item, .. } = new[0];
        reversed.extend(
            new.iter().filter(|movement| movement.kind == MovementType::Reversal).map(|movement| movement.key.number),
        );
        let is_void = |movement: &StockMovement| movement.key.till == 0 && reversed.contains(&movement.key.number);
        let moved = (self.cause == PostingCause::MovedDays).then(|| self.move_days(&rows, new));
        let all = match &moved {
            Some(moved) => merged(&rows, &Vec::from_iter(moved)),
            None => merged(&rows, new),
        };
        let standing = Vec::from_iter(all.iter().map(|next| next.movement).filter(|next| !is_void(next)));
        let late_costs = balance.late_costs(&standing);

        let mut revalued = 0_i64;
        let mut difference = StockValue::default();
        for next in all {
            let MergedMovement { movement, known } = next;
            let effect = match late_costs.get(&movement.key) {
                _ if is_void(movement) => balance.skip(movement),
                Some(late) => balance.apply_ahead(movement, *late),
                None => balance.apply(movement),
            };
            let was = known.map(|known| known.effect);
            if let Some(was) = was.filter(|was| *was != effect && !is_void(movement)) {
                revalued += 1;
                difference = difference + effect.total() - was.total();
            }
            if was != Some(effect) {
                self.add_to_sums(movement, was, effect);
            }
            self.record_movement(next, effect, &balance, &mut recent_sales);
            for buffer in self.writes.buffers() {
                if buffer.is_full() {
                    Box::pin(buffer.flush(&self.change.transaction)).await?;
                }
            }
        }
        let document = match self.cause {
            PostingCause::Document(id) => Some(id),
            PostingCause::Receipts => (late_by_ms > Some(LATE_MS)).then_some(0),
            PostingCause::Rebuild | PostingCause::NewReturns | PostingCause::MovedDays => None,
        };
        if let Some(document) = document.filter(|_| revalued > 0) {
            let today = self.change.clock.of_store(store).today();
            let StockValue { average, fifo } = difference;
            self.writes.revaluations.extend(values![
                store,
                today,
                item,
                document,
                revalued,
                average.minor(),
                fifo.minor()
            ]);
        }
        self.record_balance(movements, &balance, recent_sales);
        Ok(())
    }

    /// Returns the stored movements that `new` names with their new days, to which it takes their sums.
    fn move_days(&mut self, rows: &[StoredMovement], new: &[&StockMovement]) -> Vec<StockMovement> {
        let mut all = Vec::new();
        for MergedMovement { movement, known } in merged(rows, new) {
            let Some(known) = known.filter(|known| known.movement.day != movement.day) else { continue };
            let moved = StockMovement { day: movement.day, ..known.movement.clone() };
            let sums = self.sums_of(&moved.store);
            sums.add_effect(&known.movement, opposite(known.effect));
            sums.add_effect(&moved, known.effect);
            all.push(moved);
        }
        all
    }

    /// Replaces what the movement `was` in the sums, and notes what must follow it.
    fn add_to_sums(&mut self, movement: &StockMovement, was: Option<MovementEffect>, effect: MovementEffect) {
        if let Some(was) = was {
            self.sums_of(&movement.store).add_effect(movement, opposite(was));
        }
        self.sums_of(&movement.store).add_effect(movement, effect);

        if matches!(movement.kind, MovementType::Dispatch | MovementType::Ingredient) {
            self.sources.documents.insert(movement.key.number);
        }
        if let Some(MovementLink::Returned(sale)) = movement.link {
            self.sources.sales.insert(sale);
        }
    }

    /// Adds a movement to `recent_sales`, or gives it a row that takes them over. A movement that has a row keeps it.
    fn record_movement(
        &mut self,
        MergedMovement { movement, known }: MergedMovement<'_>,
        effect: MovementEffect,
        after: &StockBalance,
        recent_sales: &mut SalesPack,
    ) {
        let stored_extras = known.and_then(|known| known.row.as_ref());
        let needs_row = stored_extras.is_some() || after.movements.is_multiple_of(ROW_INTERVAL);
        if !needs_row && let Some(sale) = PlainSale::of(movement, effect) {
            return recent_sales.push(sale);
        }

        let checkpoint =
            after.movements.is_multiple_of(CHECKPOINT_INTERVAL).then(|| to_body(&PositionalBalance(after)));
        let extras = RowExtras { checkpoint, earlier_sales: take(recent_sales) };
        let is_same = known.is_some_and(|known| known.effect == effect && known.movement == *movement);
        if !is_same || stored_extras != Some(&extras) {
            self.writes.movements.add(movement, effect, extras);
        }
    }

    fn record_balance(&mut self, movements: &ItemMovements<'_>, balance: &StockBalance, recent_sales: SalesPack) {
        let ItemMovements { new, before, .. } = *movements;
        let StockMovement { store, item, .. } = new[0];
        let sums = self.writes.sums_of(store, self.change.closed);
        let after = BalanceColumns::of(balance, sums.hold_last_sales(before.last_sales, new));
        let change = BalanceChange { before, after };
        let quantity = after.quantity;
        // A rebuild begins from nothing, so it would report every item of the store.
        if quantity != before.quantity && self.change.events.has_queue() && self.cause != PostingCause::Rebuild {
            sums.levels.push(StockLevel { item: item.clone(), quantity });
        }
        sums.replace_balance(item, &change);

        let encoded = self.writes.balances.add(new[0], balance, recent_sales, &change);
        if let Some(known) = self.known.get_mut(store).filter(|_| self.cause.caches_balances()) {
            known.insert(item, encoded);
        }
    }
}

fn opposite(effect: MovementEffect) -> MovementEffect {
    let MovementEffect { quantity, value, adjustment, off_sales, .. } = effect;
    MovementEffect { quantity: -quantity, value: -value, adjustment: -adjustment, off_sales: -off_sales, ..effect }
}

/// Sorts by store, item and key. Of movements with the same key, only the last stays.
fn in_posting_order(movements: &[StockMovement]) -> Vec<&StockMovement> {
    // They usually come in the order of their stores, so this leaves only short lists to sort.
    let mut sorted = Vec::from_iter(movements);
    sorted.sort_by_key(|movement| &movement.store);
    for of_store in sorted.chunk_by_mut(|one, other| one.store == other.store) {
        of_store.reverse();
        of_store.sort_by_key(|movement| (&movement.item, movement.key));
    }
    sorted.dedup_by_key(|movement| (movement.key, &movement.store, &movement.item));
    sorted
}

/// The new movements of one item in one store. They are in the order of their keys, and there is at least one.
struct ItemMovements<'a> {
    new: &'a [&'a StockMovement],
    /// The fold takes this stored balance, unless it must begin further back.
    balance: StockBalance,
    recent_sales: SalesPack,
    before: BalanceColumns,
    /// The first new movement precedes the last stored one by this much. It is `None` if it follows that.
    late_by_ms: Option<i64>,
    /// It is set if it was read in advance.
    tail: Option<Box<MovementTail>>,
}

impl<'a> ItemMovements<'a> {
    fn new(new: &'a [&'a StockMovement], stored: Option<&EncodedBalance>) -> Result<ItemMovements<'a>, DbErr> {
        let balance = stored.map(EncodedBalance::decode).transpose()?.unwrap_or_default();
        let before = BalanceColumns::of(&balance, stored.map(|stored| stored.last_sales).unwrap_or_default());
        let late_by_ms =
            Some(balance.last_ms - new[0].key.at_ms).filter(|late_ms| balance.movements > 0 && *late_ms >= 0);
        let recent_sales = stored.map(|stored| stored.recent_sales.copy_with_room()).unwrap_or_default();
        Ok(ItemMovements { new, balance, recent_sales, before, late_by_ms, tail: None })
    }

    fn tail_start(&self) -> TailStart<'_> {
        let StockMovement { store, item, key, .. } = self.new[0];
        TailStart { stocked: ItemInStore { store, item }, at_ms: key.at_ms, recent_sales: &self.recent_sales }
    }
}

#[derive(Clone, Copy)]
struct MergedMovement<'a> {
    movement: &'a StockMovement,
    /// This stored one has its key.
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
