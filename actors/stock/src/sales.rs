//! Posts receipts, after the head office has applied them: a cursor for each till, as the exchange has.

use std::collections::{BTreeSet, VecDeque};

use chrono::{DateTime, NaiveDate, NaiveTime};
use db::QueryExt;
use db::bulk::{self, UpsertSpec};
use domain::numbers::NumberSet;
use domain::receipt::ReceiptKind;
use domain::stock::recipe::Recipes;
use domain::stock::{MovementKey, MovementType, PER_LINE, StockMovement};
use messages::v1::receipt::Receipt;
use sea_orm::DbErr;
use tokio::time::{Duration, Instant, sleep};

use crate::ledger::{PostingCause, StorePosting};
use crate::rows::{self, from_json, sum, to_json, unreadable, values};
use crate::{Stock, StockTransaction, documents, setup};

/// Of one transaction. Incoming receipts wait for it if the database is a file.
const STEP_RECEIPTS: usize = 500;
const STEP_STORES: usize = 50;
/// A till's clock may be this far ahead of the head office's.
const AHEAD_MAX_MS: i64 = 15 * 60_000;
/// Of each till in a step, however many tills the store has.
const TILL_RECEIPTS_MIN: usize = 25;
/// More receipts a second than this are a backlog coming in. Posting then rests [`REST`] times as long as it works.
const BACKLOG_PER_SECOND: u128 = 1_000;
const REST: u32 = 40;
/// The inflow is measured over at least this long: several batches of the link.
const WATCH: Duration = Duration::from_millis(300);
const REST_MAX: Duration = Duration::from_secs(60);
/// Of one run; the next run goes on.
pub(crate) const STEPS_MAX: usize = 10_000_000;
/// A cursor's version before its till was looked at, or while it has more to post.
pub(crate) const FRESH: i64 = -2;
const BEHIND: i64 = -1;

/// Tills of stores that keep stock, from which something has come since their cursor was written.
const CHANGED: &str = "SELECT t.store, t.till, t.since_ms, t.last_sequence, t.version, c.version, c.seen, c.posted FROM \
    (SELECT s.store, s.till, k.since_ms, s.last_sequence, \
     COALESCE(h.sequence, s.last_sequence) - COALESCE(p.parked, 0) AS version \
     FROM stock_store k JOIN till_state s ON s.store = k.store \
     LEFT JOIN origin_head h ON h.store = s.store AND h.till = s.till \
     LEFT JOIN (SELECT store, till, COUNT(*) AS parked FROM parked GROUP BY store, till) p \
     ON p.store = s.store AND p.till = s.till WHERE k.since_ms IS NOT NULL) t \
    LEFT JOIN stock_cursor c ON c.store = t.store AND c.till = t.till \
    WHERE (c.version IS NULL OR c.version <> t.version)";
const CURSOR: UpsertSpec = UpsertSpec {
    key: &["store", "till"],
    replace: &["version", "seen", "posted"],
    ..UpsertSpec::new("stock_cursor", &[])
};

type ChangedTillRow = (String, i64, i64, i64, i64, Option<i64>, Option<String>, Option<String>);

struct TillCursor {
    number: i64,
    version: i64,
    /// Posted, or from before the store kept stock.
    seen: NumberSet,
    posted: NumberSet,
    /// Number, moment, kind and body.
    receipts: Vec<(i64, i64, String, Vec<u8>)>,
    has_more: bool,
}

impl Stock {
    /// Posts all receipts that have arrived.
    pub async fn catch_up(&self) -> Result<(), DbErr> {
        self.post_receipts(false).await
    }

    /// The same in the background: it gives way while a backlog of receipts comes in.
    pub async fn follow(&self) -> Result<(), DbErr> {
        self.post_receipts(true).await
    }

    async fn post_receipts(&self, gives_way: bool) -> Result<(), DbErr> {
        let text = format!("SELECT DISTINCT store FROM ({CHANGED}) changed");
        let mut stores = VecDeque::from(rows::all::<String>(&self.database.reader, &text, values![]).await?);
        if !stores.is_empty() {
            // So that no visitor waits for it after a large import.
            self.index_catalogue().await?;
        }
        let mut inflow = None;
        for _ in 0..STEPS_MAX {
            if stores.is_empty() {
                break;
            }
            if gives_way {
                inflow = Some(self.give_way(inflow).await?);
            }
            let change = self.begin().await?;
            let mut receipts = 0;
            for _ in 0..STEP_STORES {
                let Some(store) = stores.pop_front_if(|_| receipts < STEP_RECEIPTS) else { break };
                let progress = post_store(&change, &store, PostingCause::Receipts).await?;
                receipts += progress.receipts;
                stores.extend(progress.reached_ms.map(|_| store));
            }
            change.transaction.commit().await?;
        }
        Ok(())
    }

    /// Rests while receipts pour in. Takes and returns when they were last counted, and their count.
    async fn give_way(&self, last: Option<(Instant, i64)>) -> Result<(Instant, i64), DbErr> {
        let text = format!("SELECT {} FROM till_state", sum("last_sequence"));
        let count = async || {
            let arrived = rows::one::<i64>(&self.database.reader, &text, values![]).await?;
            Ok::<_, DbErr>((Instant::now(), arrived.unwrap_or_default()))
        };
        let is_first = last.is_none();
        let mut last = if let Some(last) = last { last } else { count().await? };
        if is_first {
            sleep(WATCH).await;
        }
        let rest_until = Instant::now() + (last.0.elapsed() * REST).min(REST_MAX);
        while last.0.elapsed() >= WATCH {
            let before = std::mem::replace(&mut last, count().await?);
            let came = u128::from((last.1 - before.1).unsigned_abs());
            if came * 1_000 <= BACKLOG_PER_SECOND * (last.0 - before.0).as_millis() || last.0 >= rest_until {
                break;
            }
            sleep(WATCH).await;
        }
        Ok(last)
    }
}

#[derive(Default)]
pub(crate) struct PostingProgress {
    /// This many receipts were read.
    receipts: usize,
    /// Receipts are posted up to this moment. It is `None` once all are.
    pub(crate) reached_ms: Option<i64>,
}

/// Posts the next receipts of a store.
pub(crate) async fn post_store(
    change: &StockTransaction,
    store: &str,
    cause: PostingCause,
) -> Result<PostingProgress, DbErr> {
    let changed: Vec<ChangedTillRow> =
        rows::all(&change.transaction, &format!("{CHANGED} AND t.store = ?"), values![store]).await?;
    let Some(since_ms) = changed.first().map(|till| till.2) else { return Ok(PostingProgress::default()) };
    let limit = (STEP_RECEIPTS / changed.len()).max(TILL_RECEIPTS_MIN);
    let mut tills = Vec::new();
    for till in changed {
        tills.push(read_till(change, till, limit).await?);
    }
    // All tills advance together. One that ran ahead would make every receipt of the others a late one.
    let ends = tills.iter().filter(|till| till.has_more).filter_map(|till| till.receipts.iter().map(|it| it.1).max());
    let until_ms = ends.min().unwrap_or(i64::MAX);
    let mut receipts = Vec::new();
    let mut cursors = Vec::new();
    let mut count = 0;
    let mut has_more = false;
    for mut till in tills {
        for (sequence, at_ms, kind, body) in till.receipts {
            till.has_more |= at_ms > until_ms;
            if at_ms > until_ms {
                continue;
            }
            count += 1;
            till.seen.insert(sequence);
            if at_ms >= since_ms {
                till.posted.insert(sequence);
                let is_closed = matches!(kind.as_str(), "sale" | "return");
                let receipt = is_closed.then(|| Receipt::from_stored(&body)).transpose().map_err(unreadable)?;
                receipts.extend(receipt.map(|receipt| dated(receipt, at_ms)));
            }
        }
        has_more |= till.has_more;
        let version = if till.has_more { BEHIND } else { till.version };
        cursors.extend(values![store, till.number, version, to_json(&till.seen), to_json(&till.posted)]);
    }
    let codes: BTreeSet<&str> =
        receipts.iter().flat_map(|receipt| &receipt.lines).map(|line| line.code.0.as_str()).collect();
    let recipes = setup::recipes_of(&change.transaction, codes).await?;
    let mut booking = StorePosting::new(change, store, cause);
    let mut movements = Vec::new();
    for receipt in &receipts {
        add_receipt(receipt, &recipes, &mut booking, &mut movements);
    }
    let sources = booking.write(movements).await?;
    documents::posting::follow_sources(change, sources, cause).await?;
    bulk::write(&change.transaction, &CURSOR, cursors).await?;
    Ok(PostingProgress { receipts: count, reached_ms: has_more.then_some(until_ms) })
}

/// A receipt cannot be from the future, or from long before its business day. One that says so has the time of a wrong
/// clock, and counts from its arrival: otherwise it would come off every later stocktake, or never.
fn corrected_ms(at_ms: i64, business_day: NaiveDate, now_ms: i64) -> Option<i64> {
    const DAY_MS: i64 = 86_400_000;
    let day_ms = business_day.and_time(NaiveTime::MIN).and_utc().timestamp_millis();
    let is_wrong = at_ms > now_ms + AHEAD_MAX_MS || at_ms < day_ms - 2 * DAY_MS;
    is_wrong.then(|| now_ms.min(day_ms + 2 * DAY_MS))
}

async fn read_till(change: &StockTransaction, changed: ChangedTillRow, limit: usize) -> Result<TillCursor, DbErr> {
    let db = &change.transaction;
    let now_ms = change.now.timestamp_millis();
    let (store, number, since_ms, last, version, known, seen, posted) = changed;
    let numbers = |text: Option<String>| text.map_or_else(|| Ok(NumberSet::default()), |text| from_json(&text));
    let mut till = TillCursor {
        number,
        version,
        seen: numbers(seen)?,
        posted: numbers(posted)?,
        receipts: Vec::new(),
        has_more: false,
    };
    if known.is_none_or(|known| known == FRESH) {
        // No index has a till's receipts by time, so the shifts say where to begin.
        let text = "SELECT MAX(sequence + 0) FROM receipt WHERE store = ? AND till = ? AND shift = \
            (SELECT MAX(shift) FROM shift WHERE store = ? AND till = ? AND shift < (SELECT COALESCE(MIN(shift), ?) \
            FROM shift WHERE store = ? AND till = ? AND (closed_ms IS NULL OR closed_ms >= ?)))";
        let values = values![&store, number, &store, number, i64::MAX, &store, number, since_ms];
        let before = rows::one::<Option<i64>>(db, text, values).await?.flatten();
        before.into_iter().for_each(|before| till.seen.insert_all(1, before));
    }
    for (first, last) in till.seen.gaps(last) {
        let text = "SELECT sequence, r.at_ms, d.at_ms, business_day, kind, body FROM receipt r \
                    LEFT JOIN stock_redated d USING (store, till, sequence) WHERE store = ? AND till = ? \
                    AND sequence BETWEEN ? AND ? ORDER BY sequence LIMIT ?";
        let room = i64::try_from(limit - till.receipts.len()).unwrap_or_default();
        let found: Vec<(i64, i64, Option<i64>, _, _, _)> =
            rows::all(db, text, values![&store, number, first, last, room]).await?;
        for (sequence, at_ms, redated_ms, business_day, kind, body) in found {
            // A head office whose own clock is before its first document is no judge of time.
            let corrected =
                corrected_ms(at_ms, business_day, now_ms).filter(|_| redated_ms.is_none() && now_ms >= since_ms);
            if let Some(at_ms) = corrected {
                let row = values![&store, number, sequence, at_ms];
                db::sql("INSERT INTO stock_redated VALUES ($1, $2, $3, $4)", row).execute(db).await?;
            }
            till.receipts.push((sequence, redated_ms.or(corrected).unwrap_or(at_ms), kind, body));
        }
        till.has_more = till.receipts.len() == limit;
        if till.has_more {
            break;
        }
    }
    Ok(till)
}

fn dated(receipt: Receipt, at_ms: i64) -> Receipt {
    if receipt.at.timestamp_millis() == at_ms {
        return receipt;
    }
    let at = DateTime::from_timestamp_millis(at_ms).map_or(receipt.at, |at| at.with_timezone(receipt.at.offset()));
    Receipt { at, business_day: receipt.business_day.min(at.date_naive()), ..receipt }
}

fn add_receipt(
    receipt: &Receipt,
    recipes: &Recipes,
    booking: &mut StorePosting<'_>,
    movements: &mut Vec<StockMovement>,
) {
    let at_ms = receipt.at.timestamp_millis();
    let day = receipt.business_day;
    let is_sale = receipt.kind == ReceiptKind::Sale;
    let kind = if is_sale { MovementType::Sale } else { MovementType::Return };
    let till = i64::from(receipt.till.0) + 1;
    let number = i64::try_from(receipt.sequence).unwrap_or(i64::MAX);
    for line in receipt.lines.iter().filter(|line| !line.voided && !line.load && line.ticket.is_none()) {
        let code = line.code.0.as_str();
        let revenue = line.amount - line.vat;
        let (sold, revenue) = if is_sale { (line.quantity, revenue) } else { (-line.quantity, -revenue) };
        booking.sold(day, kind, code, sold, revenue);
        let (parts, about) = match recipes.is_made_to_order(code, at_ms) {
            true => (recipes.parts(code, sold, at_ms), code),
            false => (vec![(code.to_owned(), sold)], ""),
        };
        movements.extend(parts.into_iter().zip(0..).map(|((item, quantity), part)| StockMovement {
            store: receipt.store.to_string(),
            item,
            key: MovementKey { at_ms, till, number, line: i64::from(line.line) * PER_LINE + part },
            kind,
            day,
            place: String::new(),
            quantity: -quantity,
            cost: None,
            expires: line.facts.expires.filter(|_| about.is_empty()),
            about: about.to_owned(),
        }));
    }
}
