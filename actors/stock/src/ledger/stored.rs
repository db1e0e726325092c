//! A movement as a row: its facts, its effect, the plain sales before it, and now and then the balance after it.

use std::collections::BTreeSet;

use chrono::NaiveDate;
use db::bulk::{BulkStatement, RowBuffer, UpsertSpec};
use db::json::{from_json, to_json};
use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use messages::codec::from_body;
use sea_orm::{DbErr, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::sales_pack::{PlainSale, SalesPack};
use crate::rows::{unreadable, values};
use crate::rules::{
    ExpiryLots, MovementEffect, MovementKey, MovementLink, MovementType, StockBalance, StockMovement, StockValue,
};

const MOVEMENT: UpsertSpec = UpsertSpec {
    key: &["store", "item", "at_ms", "till", "number", "line"],
    replace: &[
        "day",
        "cost_average",
        "cost_fifo",
        "quantity",
        "average",
        "fifo",
        "shortfall_average",
        "shortfall_fifo",
        "balance",
        "details",
        "earlier_sales",
    ],
    ..UpsertSpec::new("stock_movement", &["kind", "place", "given", "about", "expires"])
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StoredMovement {
    pub(crate) movement: StockMovement,
    pub(crate) effect: MovementEffect,
    /// It is `None` for a sale in a pack.
    pub(super) row: Option<RowExtras>,
}

/// The row of a movement carries these besides.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RowExtras {
    /// This is the balance after the movement.
    pub(super) checkpoint: Option<Vec<u8>>,
    pub(super) earlier_sales: SalesPack,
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
        earlier_sales: Option<Vec<u8>>,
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
    pub(super) rows: RowBuffer,
}

impl Default for MovementWrites {
    fn default() -> MovementWrites {
        MovementWrites { rows: RowBuffer::new(BulkStatement::Upsert(&MOVEMENT)) }
    }
}

impl MovementWrites {
    /// The row replaces one with the same key.
    pub(super) fn add(&mut self, movement: &StockMovement, effect: MovementEffect, extras: RowExtras) {
        let StockMovement { store, item, key, kind, day, place, quantity, about, expires, cost, .. } = movement;
        let MovementEffect { value, adjustment, .. } = effect;
        let rows = &mut self.rows;
        rows.text(store).text(item).integers(&[key.at_ms, key.till, key.number, key.line]);
        rows.text(kind.into()).text(place).integers(&[quantity.thousandths()]).text(about).value(*expires);
        rows.value(*day).value(cost.map(|cost| cost.average.minor())).value(cost.map(|cost| cost.fifo.minor()));
        rows.integers(&[effect.quantity.thousandths(), value.average.minor(), value.fifo.minor()]);
        rows.integers(&[adjustment.average.minor(), adjustment.fifo.minor()]);
        rows.value(extras.checkpoint).value(details_of(movement, effect)).value(extras.earlier_sales.into_column());
    }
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
        let extras = RowExtras { checkpoint: row.balance, earlier_sales: SalesPack::from_column(row.earlier_sales) };
        Ok(StoredMovement { movement, effect, row: Some(extras) })
    }
}

#[derive(Clone, Copy)]
pub(super) struct ItemInStore<'a> {
    pub(super) store: &'a str,
    pub(super) item: &'a str,
}

impl ItemInStore<'_> {
    /// `rest` follows the conditions on store and item, and its `values` begin with `$3`.
    async fn rows(self, db: &dyn Executor, rest: &str, values: Vec<Value>) -> Result<Vec<MovementRow>, DbErr> {
        let text = format!("SELECT {COLUMNS} FROM stock_movement WHERE store = $1 AND item = $2 {rest}");
        db::sql(text, values![self.store, self.item].into_iter().chain(values)).fetch_rows(db).await
    }

    async fn recent_sales(self, db: &dyn Executor) -> Result<SalesPack, DbErr> {
        let text = "SELECT recent_sales FROM stock_balance WHERE store = $1 AND item = $2";
        Ok(SalesPack::from_column(db::sql(text, values![self.store, self.item]).fetch_value(db).await?))
    }

    fn unpack(self, pack: &SalesPack) -> Result<Vec<StoredMovement>, DbErr> {
        let ItemInStore { store, item } = self;
        let stored = |sale: &PlainSale<'_>| StoredMovement {
            movement: sale.movement(store, item),
            effect: sale.effect(),
            row: None,
        };
        Ok(pack.sales()?.iter().map(stored).collect())
    }

    /// Returns the movements of the rows, of their packs and of `recent_sales`, in the order of their keys. It takes no
    /// further row once those before have given `enough`.
    fn movements(
        self,
        rows: Vec<MovementRow>,
        recent_sales: &SalesPack,
        enough: usize,
    ) -> Result<Vec<StoredMovement>, DbErr> {
        let mut all = Vec::new();
        for row in rows {
            let stored = StoredMovement::from_row(self.store.to_owned(), self.item.to_owned(), row)?;
            if let Some(extras) = &stored.row {
                all.extend(self.unpack(&extras.earlier_sales)?);
            }
            all.push(stored);
            if all.len() >= enough {
                break;
            }
        }
        all.extend(self.unpack(recent_sales)?);
        all.sort_by_key(|stored| stored.movement.key);
        Ok(all)
    }
}

/// Returns the movements of one item that the receipt with this `key` has made, on any of its lines. The store must be
/// locked.
pub(crate) async fn of_receipt(
    db: &dyn Executor,
    store: &str,
    item: &str,
    key: MovementKey,
) -> Result<Vec<StoredMovement>, DbErr> {
    let stocked = ItemInStore { store, item };
    let up_to_next_row = "AND at_ms BETWEEN $3 AND COALESCE(( \
        SELECT MIN(n.at_ms) FROM stock_movement n WHERE n.store = $1 AND n.item = $2 AND n.at_ms > $3), $3)";
    let rows = stocked.rows(db, up_to_next_row, values![key.at_ms]).await?;
    let mut found = stocked.movements(rows, &stocked.recent_sales(db).await?, usize::MAX)?;
    found.retain(|stored| MovementKey { line: key.line, ..stored.movement.key } == key);
    Ok(found)
}

/// Tells whether a receipt from before `at_ms` has moved any of the store's goods.
pub(crate) async fn has_receipts_before(db: &dyn Executor, store: &str, at_ms: i64) -> Result<bool, DbErr> {
    let in_row = "SELECT number FROM stock_movement WHERE store = $1 AND till > 0 AND at_ms < $2 LIMIT 1";
    if db::sql(in_row, values![store, at_ms]).fetch_value::<i64>(db).await?.is_some() {
        return Ok(true);
    }
    let first_packs = "SELECT COALESCE(( \
            SELECT m.earlier_sales FROM stock_movement m \
            WHERE m.store = b.store AND m.item = b.item AND m.earlier_sales IS NOT NULL \
            ORDER BY m.at_ms, m.till, m.number, m.line LIMIT 1 \
        ), b.recent_sales) FROM stock_balance b WHERE b.store = $1";
    for column in db::sql(first_packs, values![store]).fetch_column(db).await? {
        if SalesPack::from_column(column).sales()?.iter().any(|sale| sale.key.at_ms < at_ms) {
            return Ok(true);
        }
    }
    Ok(false)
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

/// By such a movement a credit note or a landed cost makes up the purchases of its delivery's day.
fn only_mends_purchases(movement: &StockMovement) -> bool {
    let is_positive = movement.cost.is_some_and(|cost| cost.average > Money::ZERO);
    movement.kind == if is_positive { MovementType::CreditNote } else { MovementType::LandedCost }
}

/// Leaves out the movements that only mend purchases, which tell people nothing.
pub(crate) async fn newest_of_item(
    db: &dyn Executor,
    store: &str,
    item: &str,
    limit: usize,
) -> Result<Vec<StoredMovement>, DbErr> {
    let stocked = ItemInStore { store, item };
    // A movement that is left out has a later one that is not.
    let needed = 2 * limit;
    // The balance is read first, so a sale that a posting moves to a row meanwhile is found twice, and not missed.
    let recent_sales = stocked.recent_sales(db).await?;
    let order = format!("ORDER BY at_ms DESC, till DESC, number DESC, line DESC LIMIT {needed}");
    let mut found = stocked.movements(stocked.rows(db, &order, Vec::new()).await?, &recent_sales, needed)?;
    found.dedup_by_key(|stored| stored.movement.key);
    found.retain(|stored| !only_mends_purchases(&stored.movement));
    found.reverse();
    found.truncate(limit);
    Ok(found)
}

#[derive(Default)]
pub(super) struct MovementTail {
    /// The rows follow this balance.
    pub(super) balance: StockBalance,
    /// That balance counts these sales, and no row carries them yet.
    pub(super) recent_sales: SalesPack,
    pub(super) rows: Vec<StoredMovement>,
    /// Ids of documents. A reversal has the moment of what it reverses, but may be on the other side of the checkpoint.
    pub(super) reversed: BTreeSet<i64>,
}

#[derive(Clone, Copy)]
pub(super) struct TailStart<'a> {
    pub(super) stocked: ItemInStore<'a>,
    pub(super) at_ms: i64,
    /// The item's stored balance carries these.
    pub(super) recent_sales: &'a SalesPack,
}

const SINCE_CHECKPOINT: &str = "AND at_ms >= COALESCE(( \
        SELECT c.at_ms FROM stock_movement c \
        WHERE c.store = $1 AND c.item = $2 AND c.at_ms < $3 AND c.balance IS NOT NULL ORDER BY c.at_ms DESC LIMIT 1 \
    ), $4)";

/// Returns the last balance that was kept before `start`, and the movements after it.
pub(super) async fn since_checkpoint(db: &dyn Executor, start: TailStart<'_>) -> Result<MovementTail, DbErr> {
    tail_of(start.stocked.rows(db, SINCE_CHECKPOINT, values![start.at_ms, i64::MIN]).await?, start)
}

/// Does the same for many items at once.
pub(super) async fn since_checkpoints(db: &dyn Executor, starts: &[TailStart<'_>]) -> Result<Vec<MovementTail>, DbErr> {
    let filter = format!("store = $1 AND item = $2 {SINCE_CHECKPOINT}");
    let select = KeyedSelect { columns: COLUMNS, from: "stock_movement", filter: &filter };
    let keys =
        starts.iter().map(|start| values![start.stocked.store, start.stocked.item, start.at_ms, i64::MIN]).collect();
    let found = select.fetch_each(db, keys).await?;
    starts.iter().zip(found).map(|(start, rows)| tail_of(rows, *start)).collect()
}

fn tail_of(rows: Vec<MovementRow>, start: TailStart<'_>) -> Result<MovementTail, DbErr> {
    let mut rows = start.stocked.movements(rows, start.recent_sales, usize::MAX)?;
    let reversed = rows
        .iter()
        .filter(|row| row.movement.kind == MovementType::Reversal)
        .map(|row| row.movement.key.number)
        .collect();
    let has_checkpoint = |stored: &StoredMovement| stored.row.as_ref().is_some_and(|row| row.checkpoint.is_some());
    let checkpoint = rows.iter().rposition(|stored| has_checkpoint(stored) && stored.movement.key.at_ms < start.at_ms);
    let checkpoint = checkpoint.and_then(|nth| rows.drain(..=nth).next_back()?.row?.checkpoint);
    let balance = checkpoint.map(|body| from_body(&body)).transpose().map_err(unreadable)?;
    Ok(MovementTail { balance: balance.unwrap_or_default(), recent_sales: SalesPack::default(), rows, reversed })
}
