//! Corrects the moments that a till's wrong clock gave. A correction is stored, so that a rebuild comes to the same.

use std::borrow::Cow;
use std::collections::BTreeSet;

use chrono::{DateTime, Days, FixedOffset, NaiveDate, NaiveTime};
use db::Executor;
use db::bulk::{self, UpsertSpec};
use db::lookup::KeyedSelect;
use messages::v1::receipt::Receipt;
use runtime::clock::DAY_MS;
use sea_orm::{DbErr, FromQueryResult};
use trade::receipts::{LateReceipts, NumberRun, ReceiptMoment};

use super::NextReceipts;
use crate::StockTransaction;
use crate::rows::values;

/// A till's clock may be this far ahead of the head office's.
pub(crate) const AHEAD_MAX_MS: i64 = 15 * 60_000;
const SHIFT_DAYS_MAX: u64 = 35;
const PINNED_AT_ONCE: u16 = 1_000;
const REDATED: UpsertSpec = UpsertSpec::new("stock_redated", &["store", "till", "sequence", "at_ms"]);
const CORRECTIONS: KeyedSelect = KeyedSelect {
    columns: "sequence, at_ms",
    from: "stock_redated",
    filter: "store = $1 AND till = $2 AND sequence BETWEEN $3 AND $4",
};

/// A receipt cannot be from the future, or from long before its business day. One that says so has the time of a wrong
/// clock, and counts from its arrival: otherwise it would come off every later stocktake, or never.
fn corrected_ms(at_ms: i64, business_day: NaiveDate, now_ms: i64) -> Option<i64> {
    let day_ms = business_day.and_time(NaiveTime::MIN).and_utc().timestamp_millis();
    let is_wrong = at_ms > now_ms + AHEAD_MAX_MS || at_ms < day_ms - 2 * DAY_MS;
    is_wrong.then(|| now_ms.min(day_ms + 2 * DAY_MS))
}

#[derive(FromQueryResult)]
struct RedatedReceipt {
    sequence: i64,
    at_ms: i64,
}

pub(super) async fn redate(change: &StockTransaction, pages: &mut [NextReceipts<'_>]) -> Result<(), DbErr> {
    let mut keys = Vec::new();
    for NextReceipts { till, receipts, .. } in &*pages {
        let first = receipts.first().map_or(0, |receipt| receipt.sequence);
        let last = receipts.last().map_or(0, |receipt| receipt.sequence);
        keys.push(values![till.store(), till.number(), first, last]);
    }
    let corrections = CORRECTIONS.fetch_each::<RedatedReceipt>(&change.transaction, keys).await?;

    let now_ms = change.now.timestamp_millis();
    let mut rows = Vec::new();
    for (NextReceipts { till, receipts, .. }, redated) in pages.iter_mut().zip(corrections) {
        // A head office whose own clock is before its first document is no judge of time.
        let may_judge = now_ms >= till.since_ms;
        for receipt in receipts {
            if let Some(known) = redated.iter().find(|known| known.sequence == receipt.sequence) {
                receipt.at_ms = known.at_ms;
            } else if may_judge && let Some(at_ms) = corrected_ms(receipt.at_ms, receipt.business_day, now_ms) {
                rows.extend(values![till.store(), till.number(), receipt.sequence, at_ms]);
                receipt.at_ms = at_ms;
            }
        }
    }
    bulk::write(&change.transaction, &REDATED, rows).await
}

/// Returns the moment at which each of these receipts was posted, in Unix milliseconds.
pub(super) async fn posted_moments(change: &StockTransaction, receipts: &[&Receipt]) -> Result<Vec<i64>, DbErr> {
    let key = |receipt: &&Receipt| {
        let number = receipt.sequence.cast_signed();
        values![receipt.store.as_str(), i64::from(receipt.till.0), number, number]
    };
    let found =
        CORRECTIONS.fetch_each::<RedatedReceipt>(&change.transaction, receipts.iter().map(key).collect()).await?;
    let pairs = receipts.iter().zip(found);
    Ok(pairs.map(|(receipt, found)| found.first().map_or(receipt.at.timestamp_millis(), |known| known.at_ms)).collect())
}

/// Gives a receipt the moment at which it is posted. `counts_for` is the day of its row, which a person may have chosen.
pub(super) fn dated(receipt: Cow<'_, Receipt>, at_ms: i64, counts_for: NaiveDate) -> Cow<'_, Receipt> {
    let is_moved = counts_for != receipt.business_day;
    if receipt.at.timestamp_millis() == at_ms && !is_moved {
        return receipt;
    }
    let at = DateTime::from_timestamp_millis(at_ms).map_or(receipt.at, |at| at.with_timezone(receipt.at.offset()));
    let business_day = if is_moved { counts_for } else { counts_for.min(at.date_naive()) };
    Cow::Owned(Receipt { at, business_day, ..receipt.into_owned() })
}

/// Lists the tills with receipts that say that they are from after `now`.
pub(crate) async fn tills_ahead(db: &dyn Executor, now: DateTime<FixedOffset>) -> Result<Vec<LateReceipts>, DbErr> {
    // A shift keeps its day when its till's clock leaps.
    let from = now.date_naive() - Days::new(SHIFT_DAYS_MAX);
    trade::receipts::dated_after(db, now.timestamp_millis() + AHEAD_MAX_MS, from).await
}

/// Stores a moment for each of these receipts that is from the future and has none yet: its own, or `at_most_ms`.
pub(crate) async fn pin(change: &StockTransaction, ahead: &LateReceipts, at_most_ms: i64) -> Result<(), DbErr> {
    let LateReceipts { till, numbers } = ahead;
    let latest_ms = change.now.timestamp_millis() + AHEAD_MAX_MS;
    for first in (numbers.first..=numbers.last).step_by(PINNED_AT_ONCE.into()) {
        let page = NumberRun { first, last: first + i64::from(PINNED_AT_ONCE) - 1 };
        let key = values![till.store.as_str(), i64::from(till.till.0), page.first, page.last];
        let pinned = CORRECTIONS.fetch_each::<RedatedReceipt>(&change.transaction, vec![key]).await?;
        let pinned = BTreeSet::from_iter(pinned.iter().flatten().map(|known| known.sequence));

        let mut rows = Vec::new();
        for ReceiptMoment { sequence, at_ms } in trade::receipts::moments(&change.transaction, till, page).await? {
            if at_ms > latest_ms && !pinned.contains(&sequence) {
                rows.extend(values![till.store.as_str(), i64::from(till.till.0), sequence, at_ms.min(at_most_ms)]);
            }
        }
        bulk::write(&change.transaction, &REDATED, rows).await?;
    }
    Ok(())
}
