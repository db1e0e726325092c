//! A movement as a row: its facts, its effect, and now and then the balance after it.

use std::collections::BTreeSet;

use chrono::NaiveDate;
use db::bulk::{BulkStatement, RowBuffer, UpsertSpec};
use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use messages::codec::from_body;
use sea_orm::{DbErr, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::rows::{from_json, to_json, unreadable, values};
use crate::rules::{
    ExpiryLots, MovementEffect, MovementKey, MovementLink, MovementType, StockBalance, StockMovement, StockValue,
};

/// Nearly all movements are such. They need no check for a conflict, and few values.
const PLAIN_SALE: BulkStatement = BulkStatement::Custom {
    text: "INSERT INTO stock_movement (store, item, at_ms, till, number, line, day, about, quantity, average, fifo, \
           given, kind, place, shortfall_average, shortfall_fifo) \
           SELECT sale.*, column9, 'sale', '', 0, 0 FROM ({rows}) AS sale",
    width: 11,
};
const MOVEMENT: UpsertSpec = UpsertSpec {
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
        "details",
    ],
    ..UpsertSpec::new("stock_movement", &["kind", "day", "place", "given", "about", "expires"])
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StoredMovement {
    pub(crate) movement: StockMovement,
    pub(crate) effect: MovementEffect,
    pub(super) checkpoint: Option<Vec<u8>>,
}

/// Few movements have any of these, so they share one column of JSON, which is NULL for all others.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct MovementDetails {
    #[serde(skip_serializing_if = "Option::is_none")]
    rank: Option<i64>,
    #[serde(skip_serializing_if = "ExpiryLots::is_empty")]
    lots: ExpiryLots,
    #[serde(skip_serializing_if = "Option::is_none")]
    link: Option<MovementLink>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_opening: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    off_sales: Option<StockValue>,
}

const COLUMNS: &str = MovementRow::COLUMNS;

db::positional_row! {
    /// Late receipts read so many of these rows that finding columns by name would slow posting down.
    struct MovementRow {
        at_ms: i64,
        till: i64,
        number: i64,
        line: i64,
        kind: String,
        day: NaiveDate,
        place: String,
        given: i64,
        expires: Option<NaiveDate>,
        about: String,
        cost_average: Option<i64>,
        cost_fifo: Option<i64>,
        quantity: i64,
        average: i64,
        fifo: i64,
        shortfall_average: i64,
        shortfall_fifo: i64,
        balance: Option<Vec<u8>>,
        details: Option<String>,
    }
}

#[derive(FromQueryResult)]
struct DocumentMovementRow {
    #[sea_orm(nested)]
    movement: MovementRow,
    store: String,
    item: String,
}

/// These rows wait to be written.
pub(super) struct MovementWrites {
    pub(super) plain_sales: RowBuffer,
    pub(super) others: RowBuffer,
}

impl Default for MovementWrites {
    fn default() -> MovementWrites {
        MovementWrites {
            plain_sales: RowBuffer::new(PLAIN_SALE),
            others: RowBuffer::new(BulkStatement::Upsert(&MOVEMENT)),
        }
    }
}

impl MovementWrites {
    /// Adds a movement that the ledger does not have yet.
    pub(super) fn add(&mut self, movement: &StockMovement, effect: MovementEffect, checkpoint: Option<Vec<u8>>) {
        if checkpoint.is_some() || !is_plain_sale(movement, effect) {
            return self.replace(movement, effect, checkpoint);
        }
        let StockMovement { store, item, key, day, quantity, about, .. } = movement;
        let rows = &mut self.plain_sales;
        rows.text(store).text(item).integers(&[key.at_ms, key.till, key.number, key.line]).value(*day).text(about);
        rows.integers(&[quantity.thousandths(), effect.value.average.minor(), effect.value.fifo.minor()]);
    }

    pub(super) fn replace(&mut self, movement: &StockMovement, effect: MovementEffect, checkpoint: Option<Vec<u8>>) {
        let StockMovement { store, item, key, kind, day, place, quantity, about, expires, cost, .. } = movement;
        let MovementEffect { value, adjustment, .. } = effect;
        let rows = &mut self.others;
        rows.text(store).text(item).integers(&[key.at_ms, key.till, key.number, key.line]);
        rows.text(kind.into()).value(*day).text(place).integers(&[quantity.thousandths()]).text(about).value(*expires);
        rows.value(cost.map(|cost| cost.average.minor())).value(cost.map(|cost| cost.fifo.minor()));
        rows.integers(&[effect.quantity.thousandths(), value.average.minor(), value.fifo.minor()]);
        rows.integers(&[adjustment.average.minor(), adjustment.fifo.minor()]);
        rows.value(checkpoint).value(details_of(movement, effect));
    }
}

fn is_plain_sale(movement: &StockMovement, effect: MovementEffect) -> bool {
    movement.kind == MovementType::Sale
        && movement.place.is_empty()
        && movement.cost.is_none()
        && movement.expires.is_none()
        && effect.quantity == movement.quantity
        && effect.adjustment == StockValue::default()
        && details_of(movement, effect).is_none()
}

fn details_of(movement: &StockMovement, effect: MovementEffect) -> Option<String> {
    let details = MovementDetails {
        rank: Some(movement.key.rank).filter(|rank| *rank != movement.key.number),
        lots: movement.lots.clone(),
        link: movement.link,
        is_opening: effect.is_opening,
        off_sales: Some(effect.off_sales).filter(|value| *value != StockValue::default()),
    };
    (details != MovementDetails::default()).then(|| to_json(&details))
}

impl StoredMovement {
    fn from_row(store: String, item: String, row: MovementRow) -> Result<StoredMovement, DbErr> {
        let value = |average, fifo| StockValue { average: Money::from_minor(average), fifo: Money::from_minor(fifo) };
        let details: MovementDetails = row.details.as_deref().map(from_json).transpose()?.unwrap_or_default();
        let rank = details.rank.unwrap_or(row.number);
        let movement = StockMovement {
            store,
            item,
            key: MovementKey { at_ms: row.at_ms, till: row.till, rank, number: row.number, line: row.line },
            kind: row.kind.parse().map_err(unreadable)?,
            day: row.day,
            place: row.place,
            quantity: Quantity::from_thousandths(row.given),
            expires: row.expires,
            about: row.about,
            cost: row.cost_average.zip(row.cost_fifo).map(|(average, fifo)| value(average, fifo)),
            lots: details.lots,
            link: details.link,
        };
        let effect = MovementEffect {
            quantity: Quantity::from_thousandths(row.quantity),
            value: value(row.average, row.fifo),
            adjustment: value(row.shortfall_average, row.shortfall_fifo),
            off_sales: details.off_sales.unwrap_or_default(),
            is_opening: details.is_opening,
        };
        Ok(StoredMovement { movement, effect, checkpoint: row.balance })
    }
}

/// Returns rows in the order of their keys. `rest` follows the conditions on store and item, and its `values` begin
/// with `$3`.
async fn of_item(
    db: &dyn Executor,
    store: &str,
    item: &str,
    rest: &str,
    values: Vec<Value>,
) -> Result<Vec<StoredMovement>, DbErr> {
    let text = format!("SELECT {COLUMNS} FROM stock_movement WHERE store = $1 AND item = $2 {rest}");
    let rows = db::sql(text, values![store, item].into_iter().chain(values)).fetch_rows(db).await?;
    in_order(store, item, rows)
}

fn in_order(store: &str, item: &str, rows: Vec<MovementRow>) -> Result<Vec<StoredMovement>, DbErr> {
    let rows = rows.into_iter().map(|row| StoredMovement::from_row(store.to_owned(), item.to_owned(), row));
    let mut rows = rows.collect::<Result<Vec<_>, _>>()?;
    rows.sort_unstable_by_key(|row| row.movement.key);
    Ok(rows)
}

/// Returns the movements of one item that the receipt with this `key` has made, on any of its lines.
pub(crate) async fn of_receipt(
    db: &dyn Executor,
    store: &str,
    item: &str,
    key: MovementKey,
) -> Result<Vec<StoredMovement>, DbErr> {
    let filter = "AND at_ms = $3 AND till = $4 AND number = $5";
    of_item(db, store, item, filter, values![key.at_ms, key.till, key.number]).await
}

/// Returns the rank of a document's movements, if it has any.
pub(crate) async fn booked_rank(db: &dyn Executor, id: i64) -> Result<Option<i64>, DbErr> {
    let text = format!("SELECT {COLUMNS}, store, item FROM stock_movement WHERE till = 0 AND number = $1 LIMIT 1");
    let row: Option<DocumentMovementRow> = db::sql(text, values![id]).fetch_row(db).await?;
    row.map(|row| Ok(StoredMovement::from_row(row.store, row.item, row.movement)?.movement.key.rank)).transpose()
}

/// Returns the ids of the store's sales of which something has come back. It reads all movements of the store.
pub(crate) async fn returned_sales(db: &dyn Executor, store: &str) -> Result<BTreeSet<Uuid>, DbErr> {
    let text = "SELECT DISTINCT details FROM stock_movement WHERE store = $1 AND till > 0 AND details IS NOT NULL";
    let mut sales = BTreeSet::new();
    for details in db::sql(text, values![store]).fetch_column::<String>(db).await? {
        if let Some(MovementLink::Returned(sale)) = from_json::<MovementDetails>(&details)?.link {
            sales.insert(sale);
        }
    }
    Ok(sales)
}

pub(crate) async fn of_document(db: &dyn Executor, id: i64) -> Result<Vec<StoredMovement>, DbErr> {
    let text = format!("SELECT {COLUMNS}, store, item FROM stock_movement WHERE till = 0 AND number = $1");
    let rows: Vec<DocumentMovementRow> = db::sql(text, values![id]).fetch_rows(db).await?;
    rows.into_iter().map(|row| StoredMovement::from_row(row.store, row.item, row.movement)).collect()
}

/// Leaves out the movement by which a credit note or a landed cost makes up the purchases of its delivery's day, which
/// tells people nothing.
pub(crate) async fn newest_of_item(
    db: &dyn Executor,
    store: &str,
    item: &str,
    limit: usize,
) -> Result<Vec<StoredMovement>, DbErr> {
    let order = format!(
        "AND NOT (kind = 'credit_note' AND cost_average > 0) AND NOT (kind = 'landed_cost' AND cost_average <= 0) \
         ORDER BY at_ms DESC, till DESC, number DESC, line DESC LIMIT {limit}"
    );
    let mut rows = of_item(db, store, item, &order, Vec::new()).await?;
    rows.reverse();
    Ok(rows)
}

pub(super) struct MovementTail {
    /// The rows follow this balance.
    pub(super) balance: StockBalance,
    pub(super) rows: Vec<StoredMovement>,
    /// Ids of documents. A reversal has the moment of what it reverses, but may be on the other side of the checkpoint.
    pub(super) reversed: BTreeSet<i64>,
}

#[derive(Clone, Copy)]
pub(super) struct TailStart<'a> {
    pub(super) store: &'a str,
    pub(super) item: &'a str,
    pub(super) at_ms: i64,
}

impl TailStart<'_> {
    pub(super) fn of(movement: &StockMovement) -> TailStart<'_> {
        TailStart { store: &movement.store, item: &movement.item, at_ms: movement.key.at_ms }
    }
}

const SINCE_CHECKPOINT: &str = "AND at_ms >= COALESCE(( \
        SELECT c.at_ms FROM stock_movement c \
        WHERE c.store = $1 AND c.item = $2 AND c.at_ms < $3 AND c.balance IS NOT NULL ORDER BY c.at_ms DESC LIMIT 1 \
    ), $4)";

/// Returns the last balance that was kept before `start`, and the movements after it.
pub(super) async fn since_checkpoint(db: &dyn Executor, start: TailStart<'_>) -> Result<MovementTail, DbErr> {
    let rows = of_item(db, start.store, start.item, SINCE_CHECKPOINT, values![start.at_ms, i64::MIN]).await?;
    tail_of(rows, start.at_ms)
}

/// Does the same for many items at once.
pub(super) async fn since_checkpoints(db: &dyn Executor, starts: &[TailStart<'_>]) -> Result<Vec<MovementTail>, DbErr> {
    let filter = format!("store = $1 AND item = $2 {SINCE_CHECKPOINT}");
    let select = KeyedSelect { columns: COLUMNS, from: "stock_movement", filter: &filter };
    let keys = starts.iter().map(|start| values![start.store, start.item, start.at_ms, i64::MIN]).collect();
    let found = select.fetch_each(db, keys).await?;
    starts
        .iter()
        .zip(found)
        .map(|(start, rows)| tail_of(in_order(start.store, start.item, rows)?, start.at_ms))
        .collect()
}

fn tail_of(mut rows: Vec<StoredMovement>, at_ms: i64) -> Result<MovementTail, DbErr> {
    let reversed = rows
        .iter()
        .filter(|row| row.movement.kind == MovementType::Reversal)
        .map(|row| row.movement.key.number)
        .collect();
    let checkpoint = rows.iter().rposition(|row| row.checkpoint.is_some() && row.movement.key.at_ms < at_ms);
    let checkpoint = checkpoint.and_then(|nth| rows.drain(..=nth).next_back()?.checkpoint);
    let balance = checkpoint.map(|body| from_body(&body)).transpose().map_err(unreadable)?;
    Ok(MovementTail { balance: balance.unwrap_or_default(), rows, reversed })
}
