//! Says which tills have something new, and which receipts.
//!
//! A consumer keeps a cursor for each till, and commits it with its own work: the numbers that it has taken, and the
//! version at which it had them all. It asks for the [`changed`] tills, and then for the [`receipts`] of each. One that
//! polls a whole chain looks at the [`totals`] first, so that an idle poll reads no row for each till.

use std::collections::HashMap;

use db::{Executor, QueryExt};
use domain::ids::TillAddress;
use domain::numbers::NumberSet;
use sea_orm::{DbErr, FromQueryResult};

use crate::columns::{invalid, till_address, till_sql};
use crate::receipts::{COLUMNS, StoredReceipt};

/// One statement sees the tills' states and the heads of their links at the same moment. It reads no documents.
const HEADS: &str = "SELECT s.store, s.till, s.last_sequence, s.shift, s.shift_open, \
    h.sequence IS NOT NULL AS is_linked, COALESCE(p.parked, 0) AS parked, \
    COALESCE(h.sequence, s.last_sequence) - COALESCE(p.parked, 0) AS version \
    FROM till_state s LEFT JOIN origin_head h ON h.store = s.store AND h.till = s.till \
    LEFT JOIN (SELECT store, till, COUNT(*) AS parked FROM parked GROUP BY store, till) p \
    ON p.store = s.store AND p.till = s.till";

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

#[derive(FromQueryResult)]
struct HeadRow {
    store: String,
    till: i64,
    version: i64,
    last_sequence: i64,
    shift: i64,
    shift_open: bool,
    parked: i64,
    is_linked: bool,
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
    let sums = "COUNT(*) AS tills, CAST(COALESCE(SUM(version), 0) AS BIGINT) AS versions";
    Ok(db::sql(format!("SELECT {sums} FROM ({HEADS}) heads"), []).fetch_row(db).await?.unwrap_or_default())
}

/// Counts the receipt numbers that all tills have used. Two counts tell how fast receipts come in.
pub async fn receipt_count(db: &dyn Executor) -> Result<i64, DbErr> {
    let select = "SELECT CAST(SUM(last_sequence) AS BIGINT) FROM till_state";
    Ok(db::sql(select, []).fetch_value(db).await?.unwrap_or(0))
}

/// Returns the tills of one store or of all, in the order of their addresses.
pub async fn heads(db: &dyn Executor, store: Option<&str>) -> Result<Vec<TillHead>, DbErr> {
    let select = match store {
        Some(store) => db::sql(format!("{HEADS} WHERE s.store = $1"), [store.into()]),
        None => db::sql(HEADS, []),
    };
    let mut heads = Vec::new();
    for row in select.fetch_rows(db).await? {
        let HeadRow { store, till, version, last_sequence, shift, shift_open, parked, is_linked } = row;
        let address = till_address(&store, till)?;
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
    let gap = "store = $1 AND till = $2 AND sequence BETWEEN $3 AND $4";
    page.fetch(db, &format!("SELECT {COLUMNS} FROM receipt WHERE {gap} ORDER BY sequence")).await
}
