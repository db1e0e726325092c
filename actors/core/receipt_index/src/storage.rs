//! Reads the tables of the index, and tells whether they cover a day.

use std::ops::Add;

use chrono::NaiveDate;
use db::lookup::KeyedSelect;
use db::{Executor, QueryExt};
use messages::codec::stored::decompress;
use messages::codec::{BodyError, DecodeError};
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use serde::Serialize;
use trade::sales::closed_counts;

use crate::digest::DigestRun;
use crate::segment::SegmentPart;

/// A reader does without the index rather than hold more digests than this. They pile up only if folding has stopped.
const WAITING_BYTES_MAX: i64 = 64 << 20;

#[derive(Debug, thiserror::Error)]
pub(crate) enum IndexError {
    #[error(transparent)]
    Database(#[from] DbErr),
    #[error(transparent)]
    Compression(#[from] BodyError),
    #[error(transparent)]
    Encoding(#[from] DecodeError),
    #[error("a part of a segment is missing")]
    MissingPart,
}

/// A damaged index makes a reader slow, but never wrong.
pub(crate) fn unless_damaged<T>(day: NaiveDate, read: Result<Option<T>, IndexError>) -> Result<Option<T>, DbErr> {
    match read {
        Ok(found) => Ok(found),
        Err(IndexError::Database(error)) => Err(error),
        Err(error) => {
            tracing::error!(%day, %error, "the index of receipts is damaged; a rebuild makes it again");
            Ok(None)
        }
    }
}

/// Writes fields by position, which takes half the bytes of a message with names.
pub(crate) fn append(plain: &mut Vec<u8>, value: &impl Serialize) {
    rmp_serde::encode::write(plain, value).expect("writing to memory cannot fail");
}

#[derive(Clone, Copy, Default, FromQueryResult)]
pub(crate) struct IndexSize {
    pub(crate) receipts: i64,
    /// The sales and returns among them.
    pub(crate) closed: i64,
    /// The length of their plain digests, which bounds the memory that indexing them takes.
    pub(crate) bytes: i64,
}

impl Add for IndexSize {
    type Output = IndexSize;

    fn add(self, other: IndexSize) -> IndexSize {
        IndexSize {
            receipts: self.receipts + other.receipts,
            closed: self.closed + other.closed,
            bytes: self.bytes + other.bytes,
        }
    }
}

/// The columns of an [`IndexSize`] of many rows.
const SIZE_SUMS: &str = "CAST(COALESCE(SUM(receipts), 0) AS BIGINT) AS receipts, \
    CAST(COALESCE(SUM(closed), 0) AS BIGINT) AS closed, CAST(COALESCE(SUM(bytes), 0) AS BIGINT) AS bytes";

#[derive(Clone, Copy, Default, FromQueryResult)]
pub(crate) struct IndexDay {
    /// Every change of the day's segments raises it.
    pub(crate) version: i64,
    /// The receipts before this moment still have to be read. `i64::MAX` also makes the day's segments void.
    pub(crate) unread_before_ms: Option<i64>,
    /// This many receipts could not be decoded. Only a scan can name them.
    pub(crate) damaged: i64,
}

impl IndexDay {
    pub(crate) async fn load(db: &dyn Executor, day: NaiveDate) -> Result<IndexDay, DbErr> {
        let select = "SELECT version, unread_before_ms, damaged FROM receipt_index_day WHERE business_day = $1";
        Ok(db::sql(select, [day.into()]).fetch_row(db).await?.unwrap_or_default())
    }
}

#[derive(Clone, Copy, FromQueryResult)]
pub(crate) struct SegmentHead {
    pub(crate) business_day: NaiveDate,
    pub(crate) segment: i64,
    #[sea_orm(nested)]
    pub(crate) size: IndexSize,
    pub(crate) newest_ms: i64,
    pub(crate) oldest_ms: i64,
}

#[derive(FromQueryResult)]
pub(crate) struct StoredPart {
    pub(crate) part: i64,
    pub(crate) body: Vec<u8>,
}

#[derive(Clone, Copy)]
pub(crate) struct PartKey {
    business_day: NaiveDate,
    segment: i64,
    part: SegmentPart,
}

/// Returns the plain bytes of each part.
pub(crate) async fn read_parts(db: &dyn Executor, keys: &[PartKey]) -> Result<Vec<Vec<u8>>, IndexError> {
    let filter = "business_day = $1 AND segment = $2 AND part = $3";
    let select = KeyedSelect { columns: "part, body", from: "receipt_segment_part", filter };
    let keys =
        keys.iter().map(|key| vec![key.business_day.into(), key.segment.into(), key.part.number().into()]).collect();
    let mut parts = Vec::new();
    for rows in select.fetch_each::<StoredPart>(db, keys).await? {
        parts.push(decompress(&rows.first().ok_or(IndexError::MissingPart)?.body)?.into_owned());
    }
    Ok(parts)
}

impl SegmentHead {
    /// The smallest comes first.
    pub(crate) async fn of_day(db: &dyn Executor, day: NaiveDate) -> Result<Vec<SegmentHead>, DbErr> {
        let select = "SELECT business_day, segment, receipts, closed, bytes, newest_ms, oldest_ms FROM receipt_segment \
                      WHERE business_day = $1 ORDER BY receipts, segment";
        db::sql(select, [day.into()]).fetch_rows(db).await
    }

    pub(crate) fn key_of(&self, part: SegmentPart) -> PartKey {
        PartKey { business_day: self.business_day, segment: self.segment, part }
    }

    /// The parts come in the order of their numbers.
    pub(crate) async fn read_all(&self, db: &dyn Executor) -> Result<Vec<StoredPart>, DbErr> {
        let select =
            "SELECT part, body FROM receipt_segment_part WHERE business_day = $1 AND segment = $2 ORDER BY part";
        db::sql(select, [self.business_day.into(), self.segment.into()]).fetch_rows(db).await
    }
}

#[derive(FromQueryResult)]
pub(crate) struct StoredDigests {
    #[sea_orm(nested)]
    size: IndexSize,
    body: Vec<u8>,
}

impl StoredDigests {
    /// Reads the first `rows` rows of a day.
    pub(crate) async fn load(db: &dyn Executor, day: NaiveDate, rows: i64) -> Result<Vec<StoredDigests>, DbErr> {
        if rows == 0 {
            return Ok(Vec::new());
        }
        let select =
            "SELECT receipts, closed, bytes, body FROM receipt_digest WHERE business_day = $1 ORDER BY id LIMIT $2";
        db::sql(select, [day.into(), rows.into()]).fetch_rows(db).await
    }

    pub(crate) fn unpack(&self) -> Result<DigestRun, IndexError> {
        Ok(DigestRun { size: self.size, plain: decompress(&self.body)?.into_owned() })
    }
}

/// All receipts of a day.
pub(crate) struct CoveredDay {
    pub(crate) segments: Vec<SegmentHead>,
    pub(crate) waiting: Vec<StoredDigests>,
}

impl CoveredDay {
    /// Returns `None` unless the index has read the day, and has as many closed receipts as the ledger has counted.
    pub(crate) async fn load(snapshot: &DatabaseTransaction, day: NaiveDate) -> Result<Option<CoveredDay>, DbErr> {
        let state = IndexDay::load(snapshot, day).await?;
        if state.unread_before_ms.is_some() || state.damaged > 0 {
            return Ok(None);
        }
        let segments = SegmentHead::of_day(snapshot, day).await?;
        let select = format!("SELECT {SIZE_SUMS} FROM receipt_digest WHERE business_day = $1");
        let waiting: IndexSize = db::sql(select, [day.into()]).fetch_row(snapshot).await?.unwrap_or_default();
        let indexed = segments.iter().fold(waiting, |size, head| size + head.size);
        let counted = closed_counts(snapshot, Some(day)).await?.pop().map_or(0, |count| count.closed);
        if indexed.closed != counted || waiting.bytes > WAITING_BYTES_MAX {
            return Ok(None);
        }
        // A row has at least one receipt.
        let waiting = StoredDigests::load(snapshot, day, waiting.receipts).await?;
        Ok(Some(CoveredDay { segments, waiting }))
    }
}
