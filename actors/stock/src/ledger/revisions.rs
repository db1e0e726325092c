//! Notes which items each change of a store has touched, so that the store's copy can ask for just those.
//!
//! One row for a change is much cheaper than an index of the balances, which every line of a receipt would move.

use std::collections::BTreeSet;

use db::bulk::UpsertSpec;
use db::json::{from_json, to_json};
use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use sea_orm::{DbErr, FromQueryResult, Value};

use crate::rows::values;

/// A store keeps this many revisions, and a new one takes the row of the oldest.
const KEPT_REVISIONS: i64 = 256;
const REVISIONS_AT_ONCE: usize = 32;
/// A larger change makes several revisions.
pub(crate) const REVISION_ITEMS_MAX: usize = 1_000;

pub(super) const REVISION: UpsertSpec =
    UpsertSpec { key: &["store", "slot"], replace: &["revision", "items"], ..UpsertSpec::new("stock_revision", &[]) };

pub(super) fn row(store: &str, revision: i64, items: &[String]) -> Vec<Value> {
    values![store, revision % KEPT_REVISIONS, revision, to_json(&items)]
}

/// A store's revisions rise in the order of their commits, because each change holds the store's lock.
pub(crate) async fn last(db: &dyn Executor, store: &str) -> Result<i64, DbErr> {
    let select = db::sql("SELECT revision FROM stock_store WHERE store = $1", values![store]);
    Ok(select.fetch_value(db).await?.unwrap_or(0))
}

/// Two states of a store's balances are the same if they have the same version.
#[derive(Clone, Copy, Default, PartialEq, Eq, FromQueryResult)]
pub(super) struct StoreVersion {
    pub(super) revision: i64,
    rebuilds: i64,
    /// It is random, because after a rollback or a restore another change gets the same revision.
    pub(super) change_id: i64,
}

pub(super) async fn versions_of(db: &dyn Executor, stores: &BTreeSet<&str>) -> Result<Vec<StoreVersion>, DbErr> {
    let select = KeyedSelect { columns: "revision, rebuilds, change_id", from: "stock_store", filter: "store = $1" };
    let keys = stores.iter().map(|store| values![*store]).collect();
    let found = select.fetch_each::<StoreVersion>(db, keys).await?;
    Ok(found.iter().map(|rows| rows.first().copied().unwrap_or_default()).collect())
}

#[derive(FromQueryResult)]
struct RevisionRow {
    items: String,
}

pub(crate) struct RevisedItems {
    /// There are at most [`REVISION_ITEMS_MAX`].
    pub(crate) items: BTreeSet<String>,
    /// The items are those of all revisions up to this one.
    pub(crate) reached: i64,
}

/// Returns the items of the next revisions after `known`, or `None` if those are no longer kept.
pub(crate) async fn after(
    db: &dyn Executor,
    store: &str,
    known: i64,
    last: i64,
) -> Result<Option<RevisedItems>, DbErr> {
    let filter = "store = $1 AND slot = $2 AND revision = $3";
    let select = KeyedSelect { columns: "items", from: "stock_revision", filter };
    let wanted = (known..=last).skip(1).take(REVISIONS_AT_ONCE);
    let keys = wanted.map(|revision| values![store, revision % KEPT_REVISIONS, revision]).collect();

    let mut revised = RevisedItems { items: BTreeSet::new(), reached: known };
    for rows in select.fetch_each::<RevisionRow>(db, keys).await? {
        let Some(row) = rows.first() else { return Ok(None) };
        let items: Vec<String> = from_json(&row.items)?;
        if revised.items.len() + items.len() > REVISION_ITEMS_MAX {
            break;
        }
        revised.items.extend(items);
        revised.reached += 1;
    }
    Ok(Some(revised))
}
