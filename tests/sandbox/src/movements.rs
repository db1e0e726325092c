//! Reads all movements of the stock ledger, from rows and from packs.

use chrono::NaiveDate;
use db::QueryExt;
use db::database::Database;
use futures_util::TryStreamExt;
use sea_orm::FromQueryResult;
use stock::{PlainSale, SalesPack};

/// The quantity is in thousandths, and the values are the whole change of the stock's, in minor units.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, FromQueryResult)]
pub struct BookedMovement {
    pub at_ms: i64,
    pub till: i64,
    pub number: i64,
    pub line: i64,
    pub store: String,
    pub item: String,
    pub kind: String,
    pub day: NaiveDate,
    pub quantity: i64,
    pub average: i64,
    pub fifo: i64,
}

#[derive(FromQueryResult)]
struct PackOfItem {
    store: String,
    item: String,
    pack: Option<Vec<u8>>,
}

async fn for_each(database: &Database, mut visit: impl FnMut(BookedMovement)) {
    let text = "SELECT store, item, at_ms, till, number, line, kind, day, quantity, \
                average + shortfall_average AS average, fifo + shortfall_fifo AS fifo FROM stock_movement";
    let mut rows = db::sql(text, []).fetch_stream(&database.reader);
    while let Some(row) = rows.try_next().await.expect("a movement") {
        visit(row);
    }
    drop(rows);

    let text = "SELECT store, item, earlier_sales AS pack FROM stock_movement \
                UNION ALL SELECT store, item, recent_sales FROM stock_balance";
    let mut packs = db::sql(text, []).fetch_stream(&database.reader);
    while let Some(PackOfItem { store, item, pack }) = packs.try_next().await.expect("a pack") {
        for PlainSale { key, day, quantity, value, .. } in SalesPack::from_column(pack).sales().expect("its sales") {
            visit(BookedMovement {
                at_ms: key.at_ms,
                till: key.till,
                number: key.number,
                line: key.line,
                store: store.clone(),
                item: item.clone(),
                kind: "sale".to_owned(),
                day,
                quantity: quantity.thousandths(),
                average: value.average.minor(),
                fifo: value.fifo.minor(),
            });
        }
    }
}

/// The oldest is first.
pub async fn all(database: &Database) -> Vec<BookedMovement> {
    let mut all = Vec::new();
    for_each(database, |movement| all.push(movement)).await;
    all.sort_unstable();
    all
}

/// Counts the movements of receipts. During a posting the count may be too low.
pub async fn count_by_tills(database: &Database) -> u64 {
    let mut count = 0;
    for_each(database, |movement| count += u64::from(movement.till > 0)).await;
    count
}
