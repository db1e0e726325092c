//! Keeps the receipts that were made while their till's clock was in doubt. Their day may look possible and be wrong.
//!
//! A receipt leaves the list when a later one says that this clock was right, or when a person decides its day.

use std::collections::BTreeMap;
use std::time::Duration;

use chrono::{Days, NaiveDate, TimeDelta};
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::writes::Writes;
use db::{Executor, QueryExt};
use domain::ids::{StoreId, TillAddress, TillId};
use domain::money::Money;
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use messages::v1::receipt::{ClockNote, Receipt};
use runtime::clock::{Clock, ClockGuard, WallTime};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult, Value};
use trade::receipts::ReceiptKey;

use super::{ANY_DAY, MisdatedRun, MisdatingCause, NET, RUNS_MAX};
use crate::day_corrections::{DayCorrection, IN_RANGE};
use crate::ledger::stored_sequence;

const FUTURE_CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// The head office's own clock may be behind by less without anybody knowing.
const AHEAD_MAX: TimeDelta = TimeDelta::hours(2);
/// A machine takes a clock that is so far behind for lost.
const LOST_FROM: TimeDelta = TimeDelta::days(30);
const DOUBTED: UpsertSpec =
    UpsertSpec { key: &["store", "till", "sequence"], ..UpsertSpec::new("doubted_receipt", &["leap"]) };
/// This is a condition on the receipt `r`.
pub(super) const IS_TRUSTED: &str = "NOT EXISTS (SELECT 1 FROM doubted_receipt d \
    WHERE d.store = r.store AND d.till = r.till AND d.sequence = r.sequence)";

/// Receipts of one till, one leap and one day.
#[derive(FromQueryResult)]
struct DoubtedRun {
    till: i64,
    /// The clock has leapt to this Unix millisecond. If it is negated, the receipts were made before that time.
    leap: i64,
    business_day: NaiveDate,
    /// It numbers the days of the wrong clock. A shift may have kept its business day through several of them.
    clock_day: i64,
    first_number: i64,
    last_number: i64,
    net: i64,
}

pub(crate) async fn record(transaction: &DatabaseTransaction, receipts: &[&Receipt]) -> Result<(), DbErr> {
    let mut rows = Vec::new();
    let mut confirmed = BTreeMap::new();
    for receipt @ Receipt { store, till, sequence, clock, .. } in receipts {
        match *clock {
            Some(ClockNote::Doubted(leap)) => {
                rows.push(Value::from(store.as_str()));
                rows.extend([i64::from(till.0), stored_sequence(*sequence), leap].map(Value::from));
            }
            Some(ClockNote::Confirmed(leap)) => {
                confirmed.entry((store, till, leap)).or_insert(receipt);
            }
            None => {}
        }
    }
    let mut writes = Writes::new(transaction);
    bulk::add(&mut writes, &DOUBTED, rows).await?;
    writes.flush().await?;
    for ((.., leap), first) in confirmed {
        confirm(transaction, first, leap).await?;
    }
    Ok(())
}

/// The first receipt that a till has made under a clock.
#[derive(FromQueryResult)]
struct FirstOfLeap {
    till: i64,
    sequence: i64,
}

async fn confirm(transaction: &DatabaseTransaction, receipt: &Receipt, leap: i64) -> Result<(), DbErr> {
    let of_leap = [Value::from(receipt.store.as_str()), leap.into()];
    // The tills of one machine share its leaps.
    let select =
        "SELECT till, MIN(sequence) AS sequence FROM doubted_receipt WHERE store = $1 AND leap = $2 GROUP BY till";
    let mut firsts: Vec<FirstOfLeap> = db::sql(select, of_leap.clone()).fetch_rows(transaction).await?;
    db::sql("DELETE FROM doubted_receipt WHERE store = $1 AND leap = $2", of_leap).execute(transaction).await?;

    let own = FirstOfLeap { till: receipt.till.0.into(), sequence: stored_sequence(receipt.sequence) };
    if firsts.iter().all(|first| first.till != own.till) && !follows_same_leap(transaction, receipt, leap).await? {
        firsts.push(own);
    }

    // A clock that was rightly set back had been ahead unnoticed. The `+ 0` keeps SQLite on the index of days.
    let insert = "INSERT INTO doubted_receipt (store, till, sequence, leap) SELECT store, till, sequence, $5 \
                  FROM receipt WHERE store = $1 AND till + 0 = $3 AND sequence < $4 AND business_day IN \
                  (SELECT business_day FROM sales_store WHERE store = $1 AND business_day > $2) ON CONFLICT DO NOTHING";
    let right_day = receipt.at.offset().local(leap).date_naive().min(receipt.business_day);
    for FirstOfLeap { till, sequence } in firsts {
        let numbers = [till, sequence, leap.saturating_neg()].map(Value::from);
        let values = [receipt.store.as_str().into(), right_day.into()].into_iter().chain(numbers);
        db::sql(insert, values).execute(transaction).await?;
    }
    Ok(())
}

/// Whether an earlier receipt has confirmed this clock already. That is assumed if the one before it cannot be read.
async fn follows_same_leap(db: &dyn Executor, receipt: &Receipt, leap: i64) -> Result<bool, DbErr> {
    let till = TillAddress { store: receipt.store.clone(), till: receipt.till };
    let key = ReceiptKey::Number { till, sequence: stored_sequence(receipt.sequence) - 1 };
    let before = trade::receipts::find(db, &key).await?.and_then(|stored| stored.decode().ok());
    let notes = [Some(ClockNote::Confirmed(leap)), Some(ClockNote::Doubted(leap))];
    Ok(before.is_none_or(|before| notes.contains(&before.clock)))
}

/// Receipts from the future would look right once their day has come, so the head office notes them while it can tell.
pub fn watcher(database: Database, clock: Clock) -> ChildSpec<PeriodicTask> {
    let note = async move || {
        if let Some(leap) = ClockGuard::confirmed_leap_ms() {
            confirm_own_leap(&database, leap).await?;
        }
        note_future(&database, &clock).await
    };
    PeriodicTask::spec("trade/future-receipts", Duration::ZERO, FUTURE_CHECK_INTERVAL, note)
}

/// The tills on the head office's own machine may make no receipt that tells of a confirmation.
async fn confirm_own_leap(database: &Database, leap: i64) -> Result<(), DbErr> {
    let select = "SELECT store, till, sequence FROM doubted_receipt WHERE leap = $1 LIMIT 1";
    let Some(doubted) = db::sql(select, [leap.into()]).fetch_rows::<DoubtedReceipt>(&database.reader).await?.pop()
    else {
        return Ok(());
    };
    let (Ok(store), Ok(till)) = (StoreId::new(&doubted.store), doubted.till.try_into().map(TillId)) else {
        return Ok(());
    };
    let transaction = database.begin().await?;
    let key = ReceiptKey::Number { till: TillAddress { store, till }, sequence: doubted.sequence };
    if let Some(receipt) = trade::receipts::find(&transaction, &key).await?.and_then(|stored| stored.decode().ok()) {
        confirm(&transaction, &receipt, leap).await?;
    }
    transaction.commit().await
}

#[derive(FromQueryResult)]
struct DoubtedReceipt {
    store: String,
    till: i64,
    sequence: i64,
}

pub async fn note_future(database: &Database, clock: &Clock) -> Result<(), DbErr> {
    let Some(earliest_day) = clock.of_every_zone().iter().map(Clock::today).min().filter(|_| !clock.is_in_doubt())
    else {
        return Ok(());
    };
    let select = "SELECT DISTINCT store FROM sales_store WHERE business_day > $1";
    for store in db::sql(select, [earliest_day.into()]).fetch_column::<String>(&database.reader).await? {
        let clock = clock.of_store(&store);
        let future = format!(
            "FROM receipt r WHERE business_day IN \
             (SELECT business_day FROM sales_store WHERE store = $1 AND business_day > $2) \
             AND store = $1 AND at_ms > $3 AND till + 0 < $4 AND {IS_TRUSTED}"
        );
        let future_ms = clock.now_ms() + AHEAD_MAX.num_milliseconds();
        let values = [store.into(), clock.today().into(), future_ms.into(), i64::from(FIRST_FOREIGN_TILL.0).into()];
        let any = db::sql(format!("SELECT sequence {future} LIMIT 1"), values.clone());
        if any.fetch_value::<i64>(&database.reader).await?.is_some() {
            // One time stands for the whole day, so that its receipts make one run.
            let noon_ms = (clock.start_of(clock.today()) + TimeDelta::hours(12)).timestamp_millis();
            let insert = format!(
                "INSERT INTO doubted_receipt (store, till, sequence, leap) SELECT store, till, sequence, $5 {future} \
                 ON CONFLICT DO NOTHING"
            );
            db::sql(insert, values.into_iter().chain([Value::from(-noon_ms)])).execute(&database.writer).await?;
        }
    }
    Ok(())
}

pub(crate) async fn any_among(db: &dyn Executor, correction: &DayCorrection) -> Result<bool, DbErr> {
    let select = format!("SELECT leap FROM doubted_receipt WHERE {IN_RANGE} LIMIT 1");
    Ok(db::sql(select, correction.range()).fetch_value::<i64>(db).await?.is_some())
}

pub(crate) async fn settle(db: &dyn Executor, correction: &DayCorrection) -> Result<(), DbErr> {
    db::sql(format!("DELETE FROM doubted_receipt WHERE {IN_RANGE}"), correction.range()).execute(db).await.map(drop)
}

pub async fn stores(db: &dyn Executor) -> Result<Vec<String>, DbErr> {
    db::sql("SELECT DISTINCT store FROM doubted_receipt ORDER BY store", []).fetch_column(db).await
}

/// Lists up to [`RUNS_MAX`] runs of one store, each till's latest first.
pub async fn find(db: &dyn Executor, store: &StoreId, clock: &Clock) -> Result<Vec<MisdatedRun>, DbErr> {
    let clock = clock.of_store(store.as_str());
    let day_ms = TimeDelta::days(1).num_milliseconds();
    let day_start_ms = clock.start_of(clock.today()).timestamp_millis().rem_euclid(day_ms);
    let select = format!(
        "SELECT till, leap, business_day, (at_ms - {day_start_ms}) / {day_ms} AS clock_day, \
         MIN(sequence) AS first_number, MAX(sequence) AS last_number, CAST(SUM({NET}) AS BIGINT) AS net \
         FROM doubted_receipt JOIN receipt USING (store, till, sequence) \
         WHERE store = $1 GROUP BY 1, 2, 3, 4 ORDER BY till, last_number DESC"
    );
    let doubted: Vec<DoubtedRun> = db::sql(select, [store.as_str().into()]).fetch_rows(db).await?;
    let today = if clock.is_in_doubt() { ANY_DAY } else { clock.today() };
    let mut runs = Vec::new();
    for of_leap in doubted.chunk_by(|one, other| one.till == other.till && one.leap == other.leap) {
        let latest = &of_leap[0];
        let Ok(till) = latest.till.try_into().map(TillId) else { continue };
        let day_before = trusted_day(db, store, latest, "sequence < $3 ORDER BY sequence DESC").await?;
        let day_after = trusted_day(db, store, latest, "sequence > $3 ORDER BY sequence").await?;
        let leapt_to = clock.day_of(clock.local(latest.leap.saturating_abs()));
        // After a holiday that nobody has confirmed, the days are right although the next receipt says nothing of it.
        let possible_days = day_after.and(day_before).unwrap_or_default()..=day_after.unwrap_or(today);
        let is_possible = of_leap.iter().all(|run| possible_days.contains(&run.business_day));
        // A lost clock gives possible days too, but they lack the time for which its machine was off.
        let is_lost = latest.leap >= 0 && day_before.is_some_and(|day| day - leapt_to > LOST_FROM);
        let next_day = day_after.or((today != ANY_DAY).then_some(today)).filter(|_| is_lost || !is_possible);
        let right_day = next_day.into_iter().chain((latest.leap < 0).then_some(leapt_to)).min();
        let cause = if right_day.is_some() { MisdatingCause::WrongClock } else { MisdatingCause::ClockInDoubt };

        // Between two trusted receipts of its own day, a receipt has the right day whatever its time.
        for run in of_leap.iter().filter(|run| [day_before, day_after] != [Some(run.business_day); 2]) {
            let days_earlier = Days::new((latest.clock_day - run.clock_day).max(0).unsigned_abs());
            let day = right_day.and_then(|day| day.checked_sub_days(days_earlier)).unwrap_or(run.business_day);
            let day = day.max(day_before.unwrap_or_default()).min(today);
            let proposal =
                DayCorrection { store: store.clone(), till, first: run.first_number, last: run.last_number, day };
            runs.push(MisdatedRun { counts_for: run.business_day, cause, proposal, total: Money::from_minor(run.net) });
        }
        if runs.len() >= RUNS_MAX {
            break;
        }
    }
    runs.truncate(RUNS_MAX);
    Ok(runs)
}

async fn trusted_day(
    db: &dyn Executor,
    store: &StoreId,
    run: &DoubtedRun,
    nearest: &str,
) -> Result<Option<NaiveDate>, DbErr> {
    let select = format!(
        "SELECT business_day FROM receipt r WHERE store = $1 AND till = $2 AND {IS_TRUSTED} AND {nearest} LIMIT 1"
    );
    db::sql(select, [store.as_str().into(), run.till.into(), run.last_number.into()]).fetch_value(db).await
}
