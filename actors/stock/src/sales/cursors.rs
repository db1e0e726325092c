//! Says how far the receipts of each till are posted.

use std::collections::{BTreeMap, HashMap};

use db::bulk::UpsertSpec;
use db::json::{from_json, to_json};
use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use domain::numbers::NumberSet;
use sea_orm::{DbErr, FromQueryResult, Value};
use trade::feed::{self, FeedPage, TillHead};

use crate::rows::values;

/// A cursor has this version until its till is first read.
pub(crate) const FRESH: i64 = -2;
/// A cursor has this version while its till has more to post.
pub(super) const BEHIND: i64 = -1;

pub(super) const CURSOR: UpsertSpec = UpsertSpec {
    key: &["store", "till"],
    replace: &["version", "seen", "posted"],
    ..UpsertSpec::new("stock_cursor", &[])
};

#[derive(FromQueryResult)]
pub(crate) struct KeptStore {
    pub(super) store: String,
    /// The store has kept stock since then.
    since_ms: i64,
}

/// Returns those of the stores that keep stock.
pub(crate) async fn kept_stores(db: &dyn Executor, stores: &[&str]) -> Result<Vec<KeptStore>, DbErr> {
    let filter = "store = $1 AND since_ms IS NOT NULL";
    let select = KeyedSelect { columns: "store, since_ms", from: "stock_store", filter };
    let keys = stores.iter().map(|store| values![*store]).collect();
    Ok(select.fetch_each(db, keys).await?.into_iter().flatten().collect())
}

/// Returns the next stores that keep stock, in the order of their codes.
pub(super) async fn kept_stores_after(db: &dyn Executor, after: &str, limit: usize) -> Result<Vec<KeptStore>, DbErr> {
    let select = format!(
        "SELECT store, since_ms FROM stock_store WHERE store > $1 AND since_ms IS NOT NULL ORDER BY store LIMIT {limit}"
    );
    db::sql(select, values![after]).fetch_rows(db).await
}

pub(super) struct TillCursor {
    pub(super) head: TillHead,
    /// The till's store has kept stock since then.
    pub(super) since_ms: i64,
    pub(super) version: i64,
    /// These receipts are posted, or from before the store kept stock.
    pub(super) seen: NumberSet,
    pub(super) posted: NumberSet,
}

impl TillCursor {
    pub(super) fn store(&self) -> &str {
        self.head.address.store.as_str()
    }

    pub(super) fn number(&self) -> i64 {
        self.head.address.till.0.into()
    }

    pub(super) fn is_changed(&self) -> bool {
        self.version != self.head.version
    }

    pub(super) fn has_seen(&self, sequence: i64) -> bool {
        self.seen.gaps(sequence).last().is_none_or(|(_, last)| *last < sequence)
    }

    pub(super) fn has_posted(&self, sequence: i64) -> bool {
        self.posted.ranges().any(|(first, last)| (first..=last).contains(&sequence))
    }

    pub(super) fn page(&self, limit: usize) -> FeedPage<'_> {
        FeedPage { till: &self.head.address, taken: &self.seen, last: self.head.last_sequence, limit }
    }

    pub(super) fn row(&self) -> Vec<Value> {
        values![self.store(), self.number(), self.version, to_json(&self.seen), to_json(&self.posted)]
    }
}

/// Returns how many receipts of these tills wait at most, or `None` if none of the tills has changed.
pub(super) fn count_waiting(tills: &[TillCursor]) -> Option<usize> {
    let changed = tills.iter().filter(|till| till.is_changed());
    changed.map(|till| till.page(usize::MAX).length_max()).reduce(usize::saturating_add)
}

db::positional_row! {
    struct StoredTillCursor {
        till: i64,
        version: i64,
        seen: String,
        posted: String,
    }
}

/// Returns the tills of each store that has any.
pub(super) async fn of_stores(
    db: &dyn Executor,
    stores: &[KeptStore],
) -> Result<BTreeMap<String, Vec<TillCursor>>, DbErr> {
    let codes = Vec::from_iter(stores.iter().map(|kept| kept.store.as_str()));
    let select = KeyedSelect { columns: StoredTillCursor::COLUMNS, from: "stock_cursor", filter: "store = $1" };
    let keys = codes.iter().map(|store| values![*store]).collect();
    let stored = select.fetch_each::<StoredTillCursor>(db, keys).await?;
    let positions: HashMap<&str, usize> = codes.iter().copied().zip(0..).collect();

    let mut tills = BTreeMap::<String, Vec<TillCursor>>::new();
    for head in feed::heads_of(db, &codes).await? {
        let position = positions[head.address.store.as_str()];
        let KeptStore { store, since_ms } = &stores[position];
        let row = stored[position].iter().find(|row| row.till == i64::from(head.address.till.0));
        tills.entry(store.clone()).or_default().push(TillCursor {
            head,
            since_ms: *since_ms,
            version: row.map_or(FRESH, |row| row.version),
            seen: row.map(|row| from_json(&row.seen)).transpose()?.unwrap_or_default(),
            posted: row.map(|row| from_json(&row.posted)).transpose()?.unwrap_or_default(),
        });
    }
    Ok(tills)
}

/// Moves fresh cursors past the shifts that had ended before their store kept stock.
pub(super) async fn skip_earlier_shifts(db: &dyn Executor, mut tills: Vec<&mut TillCursor>) -> Result<(), DbErr> {
    tills.retain(|till| till.version == FRESH);
    let starts = Vec::from_iter(tills.iter().map(|till| (&till.head.address, till.since_ms)));
    let last_skipped = trade::shifts::last_receipts_before(db, &starts).await?;
    for (till, last) in tills.into_iter().zip(last_skipped) {
        if let Some(last) = last {
            till.seen.insert_all(1, last);
        }
    }
    Ok(())
}
