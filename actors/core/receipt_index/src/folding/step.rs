//! One step of folding: read from a snapshot, build a segment, and commit it unless the day's version has changed.
//!
//! An unread day is read from its newest receipt backwards, while others may still arrive. A digest from before the
//! moment that reading has reached is dropped, since its receipt will be read. Reading moves on only in a step that
//! takes all digests of its snapshot, so no receipt is indexed twice.

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::database::{Database, snapshot};
use db::{Executor, QueryExt};
use messages::v1::receipt::DepositItems;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{DatabaseTransaction, DbErr, ExprTrait, FromQueryResult, Value};
use trade::receipts::StoredReceipt;
use trade::search::DayReceipts;

use crate::digest::DigestRun;
use crate::segment::{BuiltSegment, SegmentBuilder};
use crate::storage::{IndexDay, IndexError, IndexSize, SegmentHead, StoredDigests, StoredPart};

/// A step takes this many rows of digests, and no further one after this many plain bytes.
const STEP_ROWS_MAX: i64 = 5_000;
const STEP_BYTES_ENOUGH: i64 = 8 << 20;
/// Segments are not merged beyond this many bytes of digests, which is about 60,000 receipts of ten lines.
const SEGMENT_BYTES_MAX: i64 = 24 << 20;

const SEGMENT: UpsertSpec = UpsertSpec::new(
    "receipt_segment",
    &["business_day", "segment", "receipts", "closed", "bytes", "newest_ms", "oldest_ms"],
);
const SEGMENT_PART: UpsertSpec = UpsertSpec::new("receipt_segment_part", &["business_day", "segment", "part", "body"]);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FoldOutcome {
    Done,
    MoreLeft,
    /// Another process changed the day first, and nothing was written.
    Overtaken,
}

/// Folds a day's digests. If the day is unread, it also reads `read_limit` receipts, and those that share a moment with
/// the last. A day whose index turns out to be damaged becomes unread.
pub async fn fold_day(database: &Database, day: NaiveDate, read_limit: u64) -> Result<FoldOutcome, DbErr> {
    let snapshot = snapshot(&database.reader).await?;
    let input = FoldInput::load(&snapshot, day, read_limit).await?;
    snapshot.commit().await?;

    let state = input.change.state;
    let built =
        tokio::task::spawn_blocking(|| input.build()).await.map_err(|error| DbErr::Custom(error.to_string()))?;
    let change = built.unwrap_or_else(|error| {
        tracing::error!(%day, %error, "the index of receipts is damaged, and is made again");
        FoldChange { state: IndexDay { unread_before_ms: Some(i64::MAX), ..state }, ..FoldChange::default() }
    });
    change.commit(database, day).await
}

#[derive(FromQueryResult)]
struct DigestHead {
    id: Vec<u8>,
    #[sea_orm(nested)]
    size: IndexSize,
}

#[derive(Default)]
struct FoldInput {
    digests: Vec<StoredDigests>,
    /// Digests from before this moment are dropped.
    kept_from_ms: i64,
    receipts: Vec<StoredReceipt>,
    deposit_items: DepositItems,
    merged: Vec<Vec<StoredPart>>,
    change: FoldChange,
}

impl FoldInput {
    async fn load(snapshot: &DatabaseTransaction, day: NaiveDate, read_limit: u64) -> Result<FoldInput, DbErr> {
        let state = IndexDay::load(snapshot, day).await?;
        let mut input = FoldInput {
            kept_from_ms: state.unread_before_ms.unwrap_or(i64::MIN),
            change: FoldChange { state, ..FoldChange::default() },
            ..FoldInput::default()
        };
        let mut size = input.choose_digests(snapshot, day).await?;
        if let Some(before_ms) = state.unread_before_ms.filter(|_| !input.change.leaves_digests) {
            let unread = DayReceipts { day, before_ms, stores: None };
            let span = unread.newest(snapshot, read_limit).await?;
            let first_ms = span.first_ms.filter(|_| span.receipts.unsigned_abs() == read_limit);
            input.receipts = unread.since(snapshot, first_ms.unwrap_or(i64::MIN)).await?;
            input.deposit_items = trade::sales::deposit_items(snapshot).await?;
            input.change.state.unread_before_ms = first_ms;
            size.receipts += span.receipts;
        }

        let segments = SegmentHead::of_day(snapshot, day).await?;
        if state.unread_before_ms == Some(i64::MAX) {
            input.change.state.damaged = 0;
            input.change.replaced = segments;
            return Ok(input);
        }
        input.digests = StoredDigests::load(snapshot, day, input.change.digest_ids.len() as i64).await?;
        input.change.replaced = to_merge(segments, size);
        for head in &input.change.replaced {
            input.merged.push(head.read_all(snapshot).await?);
            input.change.size = input.change.size + head.size;
        }
        Ok(input)
    }

    async fn choose_digests(&mut self, db: &dyn Executor, day: NaiveDate) -> Result<IndexSize, DbErr> {
        let select =
            "SELECT id, receipts, closed, bytes FROM receipt_digest WHERE business_day = $1 ORDER BY id LIMIT $2";
        let heads: Vec<DigestHead> = db::sql(select, [day.into(), (STEP_ROWS_MAX + 1).into()]).fetch_rows(db).await?;
        let mut size = IndexSize::default();
        for (taken, head) in (0..).zip(heads) {
            if taken == STEP_ROWS_MAX || size.bytes >= STEP_BYTES_ENOUGH {
                self.change.leaves_digests = true;
                break;
            }
            size = size + head.size;
            self.change.digest_ids.push(head.id);
        }
        Ok(size)
    }

    fn build(self) -> Result<FoldChange, IndexError> {
        let mut change = self.change;
        let mut read = DigestRun::default();
        for stored in self.receipts {
            match stored.decode() {
                Ok(receipt) => read.add(&receipt, stored.kind, &self.deposit_items),
                Err(_) => change.state.damaged += 1,
            }
        }
        let runs: Vec<DigestRun> = self.digests.iter().map(StoredDigests::unpack).collect::<Result<_, _>>()?;
        let mut digests = read.digests()?;
        for run in &runs {
            digests.extend(run.digests()?.into_iter().filter(|digest| digest.pointer.at_ms >= self.kept_from_ms));
        }
        change.size.receipts += digests.len() as i64;
        change.size.closed += digests.iter().filter(|digest| digest.is_closed).count() as i64;
        change.size.bytes += runs.iter().chain([&read]).map(|run| run.size.bytes).sum::<i64>();

        let mut builder = SegmentBuilder::default();
        builder.add_digests(&digests);
        for parts in self.merged {
            builder.add_segment(&parts)?;
        }
        change.segment = builder.finish();
        Ok(change)
    }
}

/// A new segment takes in those that are less than twice as large as it has become. So a day has few segments, and a
/// receipt is rewritten a logarithmic number of times.
fn to_merge(smallest_first: Vec<SegmentHead>, mut size: IndexSize) -> Vec<SegmentHead> {
    let mut merged = Vec::new();
    for head in smallest_first {
        if head.size.receipts < 2 * size.receipts && head.size.bytes + size.bytes <= SEGMENT_BYTES_MAX {
            size = size + head.size;
            merged.push(head);
        }
    }
    merged
}

#[derive(Default)]
struct FoldChange {
    /// The day's new state, still with the version that was read.
    state: IndexDay,
    digest_ids: Vec<Vec<u8>>,
    leaves_digests: bool,
    replaced: Vec<SegmentHead>,
    segment: Option<BuiltSegment>,
    size: IndexSize,
}

impl FoldChange {
    async fn commit(self, database: &Database, day: NaiveDate) -> Result<FoldOutcome, DbErr> {
        let IndexDay { version, unread_before_ms, damaged } = self.state;
        let version = version + 1;
        let transaction = database.begin().await?;
        let advance = "INSERT INTO receipt_index_day AS d (business_day, version, unread_before_ms, damaged) \
                       VALUES ($1, $2, $3, $4) ON CONFLICT (business_day) \
                       DO UPDATE SET version = $2, unread_before_ms = $3, damaged = $4 WHERE d.version + 1 = $2";
        let values = [day.into(), version.into(), unread_before_ms.into(), damaged.into()];
        if db::sql(advance, values).execute(&transaction).await? == 0 {
            transaction.rollback().await?;
            return Ok(FoldOutcome::Overtaken);
        }

        let delete = |table: &'static str, rows: Expr| {
            Query::delete().from_table(table).and_where(Expr::col("business_day").eq(day)).and_where(rows).to_owned()
        };
        // A digest with a lower id may have been committed since the snapshot, so a range would take too much.
        delete("receipt_digest", Expr::col("id").is_in(self.digest_ids)).execute(&transaction).await?;
        for head in self.replaced {
            for table in [SEGMENT.table, SEGMENT_PART.table] {
                delete(table, Expr::col("segment").eq(head.segment)).execute(&transaction).await?;
            }
        }
        if let Some(BuiltSegment { span, parts }) = self.segment {
            let IndexSize { receipts, closed, bytes } = self.size;
            let mut head = vec![Value::from(day)];
            head.extend([version, receipts, closed, bytes, span.newest_ms, span.oldest_ms].map(Value::from));
            bulk::write(&transaction, &SEGMENT, head).await?;
            let row = |StoredPart { part, body }| [day.into(), version.into(), part.into(), body.into()];
            bulk::write(&transaction, &SEGMENT_PART, parts.into_iter().flat_map(row).collect()).await?;
        }
        transaction.commit().await?;
        Ok(if self.leaves_digests || unread_before_ms.is_some() { FoldOutcome::MoreLeft } else { FoldOutcome::Done })
    }
}
