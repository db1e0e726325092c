//! A movement as a row: its facts, its effect, and now and then the balance after it.

use std::collections::BTreeSet;

use db::bulk::UpsertSpec;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::{MovementEffect, MovementKey, MovementType, StockBalance, StockMovement, StockValue};
use messages::codec::from_body;
use sea_orm::{ConnectionTrait, DbErr, QueryResult};

use crate::rows::{self, statement, unreadable, values};

pub(super) const SHAPE: UpsertSpec = UpsertSpec {
    key: &["store", "item", "at_ms", "till", "number", "line"],
    replace: &[
        "cost_average",
        "cost_fifo",
        "quantity",
        "average",
        "fifo",
        "shortfall_average",
        "shortfall_fifo",
        "balance",
    ],
    ..UpsertSpec::new("stock_movement", &["kind", "day", "place", "given", "expires", "about"])
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StoredMovement {
    pub(crate) movement: StockMovement,
    pub(crate) effect: MovementEffect,
    pub(super) checkpoint: Option<Vec<u8>>,
}

impl StoredMovement {
    pub(super) fn add_to(self, row: &mut Vec<sea_orm::Value>) {
        let StockMovement { store, item, key, kind, day, place, quantity, cost, expires, about } = self.movement;
        let MovementEffect { value, shortfall, .. } = self.effect;
        row.extend(values![store, item, key.at_ms, key.till, key.number, key.line]);
        row.extend(values![<&str>::from(kind), day, place, quantity.thousandths(), expires, about]);
        row.extend(values![cost.map(|it| it.average.minor()), cost.map(|it| it.fifo.minor())]);
        row.push(self.effect.quantity.thousandths().into());
        row.extend([value.average, value.fifo, shortfall.average, shortfall.fifo].map(|amount| amount.minor().into()));
        row.push(self.checkpoint.into());
    }

    /// The columns are in the order of the table.
    fn of(row: &QueryResult) -> Result<StoredMovement, DbErr> {
        let whole = |at: usize| row.try_get_by_index::<i64>(at);
        let value = |at: usize| {
            Ok::<_, DbErr>(StockValue {
                average: Money::from_minor(whole(at)?),
                fifo: Money::from_minor(whole(at + 1)?),
            })
        };
        let movement = StockMovement {
            store: row.try_get_by_index(0)?,
            item: row.try_get_by_index(1)?,
            key: MovementKey { at_ms: whole(2)?, till: whole(3)?, number: whole(4)?, line: whole(5)? },
            kind: row.try_get_by_index::<String>(6)?.parse().map_err(unreadable)?,
            day: row.try_get_by_index(7)?,
            place: row.try_get_by_index(8)?,
            quantity: Quantity::from_thousandths(whole(9)?),
            expires: row.try_get_by_index(10)?,
            about: row.try_get_by_index(11)?,
            cost: row.try_get_by_index::<Option<i64>>(12)?.map(|_| value(12)).transpose()?,
        };
        let effect = MovementEffect {
            quantity: Quantity::from_thousandths(whole(14)?),
            value: value(15)?,
            shortfall: value(17)?,
        };
        Ok(StoredMovement { movement, effect, checkpoint: row.try_get_by_index(19)? })
    }
}

/// `filter` follows `WHERE`.
pub(crate) async fn read(
    db: &impl ConnectionTrait,
    filter: &str,
    values: Vec<sea_orm::Value>,
) -> Result<Vec<StoredMovement>, DbErr> {
    let text = format!("SELECT * FROM stock_movement WHERE {filter}");
    db.query_all_raw(statement(db, &text, values)).await?.iter().map(StoredMovement::of).collect()
}

pub(crate) async fn of_document(db: &impl ConnectionTrait, id: i64) -> Result<Vec<StoredMovement>, DbErr> {
    read(db, "till = 0 AND number = ?", values![id]).await
}

#[derive(Default)]
pub(super) struct MovementTail {
    pub(super) rows: Vec<StoredMovement>,
    /// Ids of documents. A reversal has the moment of what it reverses, but may be on the other side of the checkpoint.
    pub(super) reversed: BTreeSet<i64>,
}

/// The last balance that was kept before `at_ms`, and the movements after it.
pub(super) async fn since_checkpoint(
    db: &impl ConnectionTrait,
    store: &str,
    item: &str,
    at_ms: i64,
) -> Result<(StockBalance, MovementTail), DbErr> {
    let last = "SELECT at_ms FROM stock_movement WHERE store = ? AND item = ? AND at_ms < ? AND balance IS NOT NULL \
                ORDER BY at_ms DESC LIMIT 1";
    let last: Option<i64> = rows::one(db, last, values![store, item, at_ms]).await?;
    let filter = "store = ? AND item = ? AND at_ms >= ? ORDER BY at_ms, till, number, line";
    let mut rows = read(db, filter, values![store, item, last.unwrap_or(i64::MIN)]).await?;
    let reversed = rows
        .iter()
        .filter(|row| row.movement.kind == MovementType::Reversal)
        .map(|row| row.movement.key.number)
        .collect();
    let checkpoint = rows.iter().rposition(|row| row.checkpoint.is_some() && row.movement.key.at_ms < at_ms);
    let checkpoint = checkpoint.and_then(|nth| rows.drain(..=nth).next_back()?.checkpoint);
    let balance = checkpoint.map(|body| from_body(&body)).transpose().map_err(unreadable)?;
    Ok((balance.unwrap_or_default(), MovementTail { rows, reversed }))
}
