//! Says which tills have something new, and which receipts.
//!
//! A consumer keeps a cursor for each till, and commits it with its own work: the numbers that it has taken, and the
//! version at which it had them all. It asks for the [`changed`] tills, and then for the [`receipts`] of each. One that
//! polls a whole chain looks at the [`totals`] first, so that an idle poll reads no row for each till. One that knows
//! where to look asks for the [`heads_of`] those stores, and for the [`receipts_of`] all their tills at once.

use std::collections::HashMap;

use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use domain::ids::TillAddress;
use domain::numbers::NumberSet;
use sea_orm::{DbErr, FromQueryResult};

use crate::columns::{invalid, till_address, till_sql, till_values};
use crate::receipts::{COLUMNS, StoredReceipt};

/// One statement sees the tills' states and the heads of their links at the same moment. It reads no documents.
const HEADS: &str = "SELECT s.store, s.till, s.last_sequence, s.shift, s.shift_open, \
    h.sequence IS NOT NULL AS is_linked, COALESCE(p.parked, 0) AS parked, \
    COALESCE(h.sequence + h.copies, s.last_sequence) AS received \
    FROM till_state s LEFT JOIN origin_head h ON h.store = s.store AND h.till = s.till \
    LEFT JOIN (SELECT store, till, COUNT(*) AS parked FROM parked GROUP BY store, till) p \
    ON p.store = s.store AND p.till = s.till";

const IN_GAP: &str = "store = $1 AND till = $2 AND sequence BETWEEN $3 AND $4";

/// A till as the ledger had it at one moment.
#[derive(Clone, Debug)]
pub struct TillHead {
    pub address: TillAddress,
    /// It grows whenever a document of the till is applied, and is never negative.
    pub version: i64,
    pub last_sequence: i64,
    pub shift: i64,
    pub shift_open: bool,
    /// This many of its documents wait to be applied.
    pub parked: i64,
    /// Its documents came over a link, and not from an import.
    pub is_linked: bool,
}

db::positional_row! {
    struct HeadRow {
        store: String,
        till: i64,
        last_sequence: i64,
        shift: i64,
        shift_open: bool,
        is_linked: bool,
        parked: i64,
        received: i64,
    }
}

/// The version at which a consumer had everything of a till. A negative one says that it has more to take.
#[derive(Debug, FromQueryResult)]
pub struct CursorVersion {
    pub store: String,
    pub till: i64,
    pub version: i64,
}

/// The number of tills and the sum of their versions. Versions only grow, so equal totals mean that nothing is new.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, FromQueryResult)]
pub struct FeedTotals {
    pub tills: i64,
    pub versions: i64,
}

pub async fn totals(db: &dyn Executor) -> Result<FeedTotals, DbErr> {
    let sums = "COUNT(*) AS tills, CAST(COALESCE(SUM(received - parked), 0) AS BIGINT) AS versions";
    Ok(db::sql(format!("SELECT {sums} FROM ({HEADS}) heads"), []).fetch_row(db).await?.unwrap_or_default())
}

/// Returns the tills of one store or of all, in the order of their addresses.
pub async fn heads(db: &dyn Executor, store: Option<&str>) -> Result<Vec<TillHead>, DbErr> {
    match store {
        Some(store) => heads_of(db, &[store]).await,
        None => {
            let select = format!("SELECT {} FROM ({HEADS}) heads", HeadRow::COLUMNS);
            sorted_heads(db::sql(select, []).fetch_rows(db).await?)
        }
    }
}

/// Returns the tills of any number of different stores in the order of their addresses, and reads no others.
pub async fn heads_of(db: &dyn Executor, stores: &[&str]) -> Result<Vec<TillHead>, DbErr> {
    // Nearly always nothing is parked, which is found out once for all tills.
    let parked = "CASE WHEN EXISTS (SELECT 1 FROM parked) \
                  THEN (SELECT COUNT(*) FROM parked p WHERE p.store = s.store AND p.till = s.till) ELSE 0 END";
    let columns = format!(
        "s.store, s.till, s.last_sequence, s.shift, s.shift_open, h.sequence IS NOT NULL AS is_linked, \
         {parked} AS parked, COALESCE(h.sequence + h.copies, s.last_sequence) AS received"
    );
    let from = "till_state s LEFT JOIN origin_head h ON h.store = s.store AND h.till = s.till";
    let select = KeyedSelect { columns: &columns, from, filter: "s.store = $1" };
    let keys = stores.iter().map(|store| vec![(*store).into()]).collect();
    sorted_heads(select.fetch_each(db, keys).await?.into_iter().flatten().collect())
}

fn sorted_heads(rows: Vec<HeadRow>) -> Result<Vec<TillHead>, DbErr> {
    let mut heads = Vec::new();
    for row in rows {
        let HeadRow { store, till, received, last_sequence, shift, shift_open, parked, is_linked } = row;
        let address = till_address(&store, till)?;
        let version = received - parked;
        heads.push(TillHead { address, version, last_sequence, shift, shift_open, parked, is_linked });
    }
    // They are sorted here, because databases collate differently.
    heads.sort_by(|one, other| one.address.cmp(&other.address));
    Ok(heads)
}

/// Returns the [`heads`] that have no cursor, or one of another version.
pub async fn changed(db: &dyn Executor, cursors: &[CursorVersion]) -> Result<Vec<TillHead>, DbErr> {
    let mut heads = heads(db, None).await?;
    let cursor_versions: HashMap<_, _> =
        cursors.iter().map(|cursor| ((cursor.store.as_str(), cursor.till), cursor.version)).collect();
    heads.retain(|head| {
        let key = (head.address.store.as_str(), i64::from(head.address.till.0));
        cursor_versions.get(&key) != Some(&head.version)
    });
    Ok(heads)
}

/// Selects the next receipts or shifts of a till, in the order of their numbers. A full page means that more may follow.
#[derive(Clone, Copy)]
pub struct FeedPage<'a> {
    pub till: &'a TillAddress,
    /// These numbers are skipped.
    pub taken: &'a NumberSet,
    /// Reading stops after this number, which comes from the till's head.
    pub last: i64,
    pub limit: usize,
}

impl FeedPage<'_> {
    /// The page has at most this many rows. It has fewer if some numbers have not arrived.
    pub fn length_max(self) -> usize {
        let missing: i64 = self.taken.gaps(self.last).iter().map(|(first, last)| last - first + 1).sum();
        usize::try_from(missing).unwrap_or(usize::MAX).min(self.limit)
    }

    /// Runs `select` for each gap, which is from `$3` to `$4`, until the page is full.
    pub(crate) async fn fetch<R: FromQueryResult + 'static>(
        self,
        db: &dyn Executor,
        select: &str,
    ) -> Result<Vec<R>, DbErr> {
        let select = format!("{select} LIMIT $5");
        let mut rows = Vec::new();
        for (first, last) in self.taken.gaps(self.last) {
            let rows_left = i64::try_from(self.limit - rows.len()).map_err(invalid)?;
            let gap = till_sql(&select, self.till, &[first.into(), last.into(), rows_left.into()]);
            rows.extend(gap.fetch_rows::<R>(db).await?);
            if rows.len() == self.limit {
                break;
            }
        }
        Ok(rows)
    }
}

/// Reads receipts of every kind, since each has used up a number.
pub async fn receipts(db: &dyn Executor, page: FeedPage<'_>) -> Result<Vec<StoredReceipt>, DbErr> {
    page.fetch(db, &format!("SELECT {COLUMNS} FROM receipt WHERE {IN_GAP} ORDER BY sequence")).await
}

/// Returns the [`receipts`] of each page. All pages that cannot be full share a statement.
pub async fn receipts_of(db: &dyn Executor, pages: &[FeedPage<'_>]) -> Result<Vec<Vec<StoredReceipt>>, DbErr> {
    let mut found = Vec::with_capacity(pages.len());
    let mut gaps = Vec::new();
    let mut pages_of_gaps = Vec::new();
    for (position, page) in pages.iter().enumerate() {
        if page.length_max() == page.limit {
            found.push(receipts(db, *page).await?);
            continue;
        }
        found.push(Vec::new());
        for (first, last) in page.taken.gaps(page.last) {
            gaps.push(till_values(page.till, &[first.into(), last.into()]));
            pages_of_gaps.push(position);
        }
    }

    let select = KeyedSelect { columns: COLUMNS, from: "receipt", filter: IN_GAP };
    for (position, mut rows) in pages_of_gaps.into_iter().zip(select.fetch_each::<StoredReceipt>(db, gaps).await?) {
        rows.sort_unstable_by_key(|receipt| receipt.sequence);
        found[position].append(&mut rows);
    }
    Ok(found)
}
