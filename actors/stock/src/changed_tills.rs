//! Finds the tills of stores that keep stock from which something has come since their cursor was written.

use std::collections::{BTreeMap, BTreeSet};

use db::{Executor, QueryExt};
use migrations::stock::{stock_cursor, stock_store};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect};
use trade::feed::{self, CursorVersion, FeedTotals, TillHead};

use crate::Stock;
use crate::rows::{sum, values};

/// A cursor has this version until its till is first read.
pub(crate) const FRESH: i64 = -2;
/// A cursor has this version while its till has more to post.
pub(crate) const BEHIND: i64 = -1;

/// While these sums stay the same, so does the list of changed tills.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct PollTotals {
    feed: FeedTotals,
    own: CursorTotals,
}

#[derive(Clone, Copy, PartialEq, Eq, FromQueryResult)]
struct CursorTotals {
    stores: i64,
    cursors: i64,
    versions: i64,
}

impl Stock {
    /// Returns the stores that have a changed till. An idle poll reads two rows, however many tills there are.
    pub(crate) async fn changed_stores(&self) -> Result<BTreeSet<String>, DbErr> {
        let reader = &self.database.reader;
        let select = format!(
            "SELECT (SELECT COUNT(since_ms) FROM stock_store) AS stores, COUNT(*) AS cursors, {} AS versions \
             FROM stock_cursor",
            sum("version")
        );
        let own: Option<CursorTotals> = db::sql(select, []).fetch_row(reader).await?;
        let Some(own) = own.filter(|own| own.stores > 0) else { return Ok(BTreeSet::new()) };

        // The totals are read before the tills, so that the next poll notices whatever arrives in between.
        let totals = PollTotals { feed: feed::totals(reader).await?, own };
        if *self.idle_at.lock().await == Some(totals) {
            return Ok(BTreeSet::new());
        }

        let columns = [stock_cursor::Column::Store, stock_cursor::Column::Till, stock_cursor::Column::Version];
        let cursors: Vec<CursorVersion> =
            stock_cursor::Entity::find().select_only().columns(columns).fetch_rows(reader).await?;
        let heads = feed::changed(reader, &cursors).await?;
        let changed: BTreeSet<&str> = heads.iter().map(|head| head.address.store.as_str()).collect();

        let keeping = stock_store::Entity::find().filter(stock_store::Column::SinceMs.is_not_null());
        let mut stores: Vec<String> =
            keeping.select_only().column(stock_store::Column::Store).fetch_column(reader).await?;
        stores.retain(|store| changed.contains(store.as_str()));
        *self.idle_at.lock().await = stores.is_empty().then_some(totals);
        Ok(stores.into_iter().collect())
    }
}

/// The optional fields are `None` for a till that has no cursor yet.
#[derive(Default, FromQueryResult)]
pub(crate) struct PostingCursor {
    /// The store has kept stock since then.
    pub(crate) since_ms: i64,
    till: Option<i64>,
    pub(crate) version: Option<i64>,
    pub(crate) seen: Option<String>,
    pub(crate) posted: Option<String>,
    /// No receipt with a higher number was given another time. This spares most tills a query.
    pub(crate) last_redated: Option<i64>,
}

pub(crate) struct ChangedTill {
    pub(crate) head: TillHead,
    pub(crate) cursor: PostingCursor,
}

pub(crate) async fn of_store(db: &dyn Executor, store: &str) -> Result<Vec<ChangedTill>, DbErr> {
    let select = "SELECT k.since_ms, c.till, c.version, c.seen, c.posted, COALESCE(\
        (SELECT MAX(d.sequence) FROM stock_redated d WHERE d.store = c.store AND d.till = c.till), 0) AS last_redated \
        FROM stock_store k LEFT JOIN stock_cursor c ON c.store = k.store WHERE k.store = $1 AND k.since_ms IS NOT NULL";
    let cursors: Vec<PostingCursor> = db::sql(select, values![store]).fetch_rows(db).await?;
    let Some(since_ms) = cursors.first().map(|cursor| cursor.since_ms) else { return Ok(Vec::new()) };
    let mut cursors: BTreeMap<i64, _> = cursors.into_iter().filter_map(|cursor| Some((cursor.till?, cursor))).collect();

    let mut changed = Vec::new();
    for head in feed::heads(db, Some(store)).await? {
        let cursor = cursors.remove(&i64::from(head.address.till.0));
        let cursor = cursor.unwrap_or(PostingCursor { since_ms, ..PostingCursor::default() });
        if cursor.version != Some(head.version) {
            changed.push(ChangedTill { head, cursor });
        }
    }
    Ok(changed)
}
