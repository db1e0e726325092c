//! A store's copy of its quantities. A page and its cursor are committed together, so the copy goes on from where it
//! is after a restart, and after a restore of the store too.

use chrono::{DateTime, FixedOffset};
use db::bulk::{self, UpsertSpec};
use db::filter::SqlFilter;
use db::json::to_json;
use db::{Executor, QueryExt};
use domain::quantity::Quantity;
use link::requests;
use messages::v1::stock::{ItemStock, StoreStock};
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};

use super::wire::{AskStockCopy, StockCopyCursor, StockCopyLists, StockCopyPage, StockCopyRpc};
use super::{ANSWER_TIMEOUT, StockAtStore, StockSyncError};
use crate::rows::values;
use crate::settings;

const STATE: &str = "copy";
const LISTS: &str = "copied lists";
/// This is enough for ten million items. Any more come in the next round.
const PAGES_MAX: usize = 10_000;
const LEVEL: UpsertSpec =
    UpsertSpec { key: &["item"], replace: &["quantity", "pass"], ..UpsertSpec::new("stock_known_level", &[]) };

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct StockCopyState {
    cursor: StockCopyCursor,
    /// It rises whenever the head office starts over. Old figures serve until the new pass is complete.
    pass: i64,
    complete_pass: i64,
    lists_digest: String,
    /// No figure is older than this. It is `None` until the first pass is complete.
    pub(crate) as_of: Option<DateTime<FixedOffset>>,
    /// The store has a posted document.
    pub(crate) is_kept: bool,
}

#[derive(FromQueryResult)]
pub(crate) struct KnownLevel {
    pub(crate) item: String,
    /// It is empty if the item is not in the catalogue.
    pub(crate) name: String,
    /// It is in thousandths.
    pub(crate) quantity: i64,
}

pub(crate) async fn state(db: &dyn Executor) -> Result<StockCopyState, DbErr> {
    settings::read(db, STATE).await
}

pub(crate) async fn lists(db: &dyn Executor) -> Result<StockCopyLists, DbErr> {
    settings::read(db, LISTS).await
}

/// Lists the items behind the code `after`: those that a filter on `stock_item i` finds, or else all that are not zero.
pub(crate) async fn levels(
    db: &dyn Executor,
    search: Option<SqlFilter>,
    after: &str,
    limit: usize,
) -> Result<Vec<KnownLevel>, DbErr> {
    let Some(mut filter) = search else {
        let select = format!(
            "SELECT item, COALESCE((SELECT name FROM stock_item WHERE code = k.item), '') AS name, quantity \
             FROM stock_known_level k WHERE item > $1 AND quantity <> 0 ORDER BY item LIMIT {limit}"
        );
        return db::sql(select, values![after]).fetch_rows(db).await;
    };
    filter.and("i.code > ?", after);
    let select = format!(
        "SELECT i.code AS item, name, COALESCE(quantity, 0) AS quantity FROM stock_item i \
         LEFT JOIN stock_known_level k ON k.item = i.code WHERE {} ORDER BY i.code LIMIT {limit}",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await
}

impl StockAtStore {
    /// Returns `None` if there is no copy yet.
    pub(super) async fn last_known(&self, item: &str) -> Result<Option<ItemStock>, DbErr> {
        let db = self.db();
        let Some(as_of) = state(db).await?.as_of else { return Ok(None) };
        let select = db::sql("SELECT quantity FROM stock_known_level WHERE item = $1", values![item]);
        let own = StoreStock {
            store: self.store.to_string(),
            on_hand: Quantity::from_thousandths(select.fetch_value(db).await?.unwrap_or(0)),
            reserved: lists(db).await?.reserved.remove(item).unwrap_or_default(),
            name: self.stock.clock.directory().store_name(self.store.as_str()).to_owned(),
        };
        Ok(Some(ItemStock { as_of, is_last_known: true, stores: vec![own] }))
    }

    pub(super) async fn refresh_copy(&self) -> Result<StockCopyState, StockSyncError> {
        let mut known = state(self.db()).await?;
        for _ in 0..PAGES_MAX {
            let asked = AskStockCopy { cursor: known.cursor.clone(), lists_digest: known.lists_digest.clone() };
            let page = requests::ask::<StockCopyRpc>(&self.upstream, &asked, ANSWER_TIMEOUT).await?;
            let is_last = page.end.is_some();
            known = self.save_page(known, page).await?;
            if is_last {
                break;
            }
        }
        Ok(known)
    }

    async fn save_page(&self, mut known: StockCopyState, page: StockCopyPage) -> Result<StockCopyState, DbErr> {
        known.cursor = page.cursor;
        known.pass += i64::from(page.starts_over);
        let transaction = self.stock.database.begin().await?;
        let rows =
            page.levels.into_iter().flat_map(|(item, quantity)| values![item, quantity.thousandths(), known.pass]);
        bulk::write(&transaction, &LEVEL, rows.collect()).await?;

        if let Some(end) = page.end {
            if known.complete_pass != known.pass {
                let forgotten = "DELETE FROM stock_known_level WHERE pass <> $1";
                db::sql(forgotten, values![known.pass]).execute(&transaction).await?;
                known.complete_pass = known.pass;
            }
            if let Some(lists) = &end.lists {
                settings::write(&transaction, LISTS, to_json(lists)).await?;
            }
            known.lists_digest = end.lists_digest;
            known.as_of = Some(end.as_of);
            known.is_kept = end.is_kept;
        }
        settings::write(&transaction, STATE, to_json(&known)).await?;
        transaction.commit().await?;
        Ok(known)
    }
}
