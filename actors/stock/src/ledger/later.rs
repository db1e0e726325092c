//! Adds up the movements that follow a moment. An item's stock at that moment is its balance without them, so the work
//! grows with the time since then, and not with the item's history.
//!
//! Callers read both in one snapshot or under the store's lock, because a sale between the two reads would count in only one.

use std::collections::BTreeMap;

use db::filter::SqlFilter;
use db::{Executor, QueryExt, bulk};
use domain::quantity::Quantity;
use sea_orm::DbErr;

use super::sales_pack::SalesPack;
use super::stored;
use crate::reports::CostMethod;
use crate::rows::{KEYS_MAX, sum, values};
use crate::rules::{MovementEffect, StockBalance};

/// Quantities are in thousandths, and the value is in minor units.
#[derive(Clone, Copy, Default)]
pub(crate) struct LaterMovements {
    pub(crate) movements: i64,
    pub(crate) quantity: i64,
    pub(crate) in_place: i64,
    /// Tills made this part of `in_place`.
    pub(crate) by_tills: i64,
    /// Documents that stay brought this much into the place.
    pub(crate) brought: i64,
    pub(crate) value: i64,
}

db::positional_row! {
    /// It has either the sums of an item's rows, or one of its packs.
    struct LaterRow {
        item: String,
        movements: i64,
        quantity: i64,
        in_place: i64,
        by_tills: i64,
        brought: i64,
        value: i64,
        pack: Option<Vec<u8>>,
    }
}

impl LaterMovements {
    /// Returns what was in the query's `place` before these movements, if `balance` has them all.
    pub(crate) fn stock_before(&self, balance: &StockBalance, place: &str) -> Quantity {
        balance.places.get(place).copied().unwrap_or_default() - Quantity::from_thousandths(self.in_place)
    }

    fn add_row(&mut self, row: &LaterRow) {
        self.movements += row.movements;
        self.quantity += row.quantity;
        self.in_place += row.in_place;
        self.by_tills += row.by_tills;
        self.brought += row.brought;
        self.value += row.value;
    }
}

#[derive(Clone, Copy, Default)]
pub(crate) struct LaterQuery<'a> {
    pub(crate) store: &'a str,
    /// It is empty for the sales floor.
    pub(crate) place: &'a str,
    pub(crate) method: CostMethod,
    /// A document of exactly the item's moment counts only if its id is at least this.
    pub(crate) first_document: i64,
    /// A correction takes back the document with this id, so all its movements count. It is 0 if there is none.
    pub(crate) replaced: i64,
}

impl LaterQuery<'_> {
    /// Counts what came after `at_ms`. An item without such movements may be left out.
    pub(crate) async fn after(
        &self,
        db: &dyn Executor,
        items: &[&str],
        at_ms: i64,
    ) -> Result<BTreeMap<String, LaterMovements>, DbErr> {
        self.since(db, &items.iter().map(|item| (*item, at_ms.saturating_add(1))).collect()).await
    }

    /// Counts what came at or after each item's moment.
    pub(crate) async fn since(
        &self,
        db: &dyn Executor,
        moments_ms: &BTreeMap<&str, i64>,
    ) -> Result<BTreeMap<String, LaterMovements>, DbErr> {
        let mut sums = BTreeMap::<String, LaterMovements>::new();
        for items in Vec::from_iter(moments_ms.iter().map(|(item, at_ms)| (*item, *at_ms))).chunks(KEYS_MAX) {
            for row in self.rows(db, items).await? {
                let Some(since_ms) = moments_ms.get(row.item.as_str()) else { continue };
                let later = sums.entry(row.item.clone()).or_default();
                later.add_row(&row);
                for sale in SalesPack::from_column(row.pack).sales()?.iter().filter(|sale| sale.key.at_ms >= *since_ms)
                {
                    later.by_tills += self.add_effect(later, "", sale.effect());
                }
            }
        }

        if self.replaced != 0 && !moments_ms.is_empty() {
            for row in stored::of_document(db, self.replaced).await? {
                let movement = row.movement;
                if movement.store == self.store && moments_ms.contains_key(movement.item.as_str()) {
                    self.add_effect(sums.entry(movement.item).or_default(), &movement.place, row.effect);
                }
            }
        }
        Ok(sums)
    }

    /// Returns what it has added to `in_place`.
    fn add_effect(&self, later: &mut LaterMovements, place: &str, effect: MovementEffect) -> i64 {
        let in_place = if place == self.place { effect.quantity.thousandths() } else { 0 };
        later.movements += 1;
        later.quantity += effect.quantity.thousandths();
        later.in_place += in_place;
        later.value += self.method.of(effect.total()).minor();
        in_place
    }

    /// It is one statement, because a posting moves sales from a balance to a row. No sale is later than `idle_since_ms`.
    async fn rows(&self, db: &dyn Executor, items: &[(&str, i64)]) -> Result<Vec<LaterRow>, DbErr> {
        let mut moments = String::new();
        bulk::places(&mut moments, db.backend(), items.len(), 2);
        let values = items.iter().flat_map(|(item, at_ms)| values![*item, *at_ms]).collect();
        let mut bound = SqlFilter { values, ..SqlFilter::default() };
        let place = bound.bind(self.place);
        let store = bound.bind(self.store);
        let first_document = bound.bind(self.first_document);
        let replaced = bound.bind(self.replaced);

        let quantity = sum("m.quantity");
        let in_place_if = |condition| sum(&format!("CASE WHEN m.place = {place} AND {condition} THEN m.quantity END"));
        let in_place = in_place_if("TRUE");
        let by_tills = in_place_if("m.till > 0");
        let brought = in_place_if("m.till = 0 AND m.quantity > 0");
        let value = sum(&format!("m.{0} + m.shortfall_{0}", self.method));
        // A cross join makes SQLite look up the movements of each item, and not the other way round.
        let later =
            format!("w CROSS JOIN stock_movement m WHERE m.store = {store} AND m.item = w.item AND m.at_ms >= w.at_ms");
        let text = format!(
            "WITH w (item, at_ms) AS ({moments}), found ({columns}) AS ( \
                 SELECT w.item, COUNT(*), {quantity}, {in_place}, {by_tills}, {brought}, {value}, NULL FROM {later} \
                 AND (m.till > 0 OR ((m.at_ms > w.at_ms OR m.number >= {first_document}) AND m.number <> {replaced})) \
                 GROUP BY w.item \
                 UNION ALL SELECT w.item, 0, 0, 0, 0, 0, 0, m.earlier_sales FROM {later} AND m.earlier_sales IS NOT NULL \
                 UNION ALL SELECT w.item, 0, 0, 0, 0, 0, 0, b.recent_sales FROM w CROSS JOIN stock_balance b \
                 WHERE b.store = {store} AND b.item = w.item AND b.idle_since_ms >= w.at_ms \
             ) SELECT * FROM found",
            columns = LaterRow::COLUMNS
        );
        db::sql(text, bound.values).fetch_rows(db).await
    }
}
