//! Finds receipts that count for a day on which they cannot have been made, and proposes another.

pub mod doubted;

use std::collections::BTreeMap;

use chrono::{Days, NaiveDate, NaiveDateTime, TimeDelta, Timelike};
use db::{Executor, QueryExt};
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::shift::CLOCKS_DIFFER_MAX;
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use runtime::clock::Clock;
use schemars::JsonSchema;
use sea_orm::{DbErr, FromQueryResult, Value};
use serde::Serialize;

use self::doubted::IS_TRUSTED;
use crate::day_corrections::{self, DayCorrection};

/// The search ends after so many runs. The others show once these are moved.
pub const RUNS_MAX: usize = 100;
/// A server that doubts its own clock cannot say that a day has not come.
const ANY_DAY: NaiveDate = NaiveDate::from_ymd_opt(9999, 12, 31).expect("it is a date");
const NET: &str = "CASE kind WHEN 'sale' THEN total WHEN 'return' THEN -total ELSE 0 END";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum MisdatingCause {
    /// Their day has not come yet, or the clock was changed afterwards. The proposal goes by the till's next receipt.
    WrongClock,
    /// The till's clock has leapt, and no receipt has told yet whether it is right.
    ClockInDoubt,
    /// Their own time belongs to the proposed day.
    OtherTime,
}

/// Receipts of one till that follow one another, and count for the same wrong day.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct MisdatedRun {
    pub counts_for: NaiveDate,
    pub cause: MisdatingCause,
    pub proposal: DayCorrection,
    /// It is sales less returns.
    #[schemars(with = "String")]
    pub total: Money,
}

impl MisdatedRun {
    /// The others leave the list by themselves if their clock is confirmed.
    pub fn needs_decision(&self) -> bool {
        self.cause != MisdatingCause::ClockInDoubt
    }
}

#[derive(FromQueryResult)]
struct DaySpan {
    business_day: NaiveDate,
    first_ms: Option<i64>,
    last_ms: Option<i64>,
}

#[derive(FromQueryResult)]
struct DatedReceipt {
    till: i64,
    sequence: i64,
    hour: i64,
    at_ms: i64,
    net: i64,
}

/// Lists the stores that have sales on a day that has not come in any time zone.
pub async fn stores_ahead(db: &dyn Executor, clock: &Clock) -> Result<Vec<String>, DbErr> {
    let select = "SELECT DISTINCT store FROM sales_store WHERE business_day > $1 ORDER BY store LIMIT 100";
    db::sql(select, [latest_day(clock).max(clock.now().date_naive() + Days::new(1)).into()]).fetch_column(db).await
}

/// `clock` is the store's. Without a recorded zone, its tills may be in tomorrow already.
fn latest_day(clock: &Clock) -> NaiveDate {
    if clock.is_in_doubt() {
        return ANY_DAY;
    }
    let margin = if clock.zone().is_some() { CLOCKS_DIFFER_MAX } else { TimeDelta::days(1) };
    (clock.now() + margin).date_naive()
}

/// Searches one store, the latest day first. Receipts that somebody has corrected are taken to be right, and
/// [`doubted`] ones are left out.
pub async fn find(db: &dyn Executor, store: &StoreId, clock: &Clock) -> Result<Vec<MisdatedRun>, DbErr> {
    let mut corrected: BTreeMap<TillId, Vec<DayCorrection>> = BTreeMap::new();
    for stored in day_corrections::all(db).await?.into_iter().filter(|stored| stored.correction.store == *store) {
        corrected.entry(stored.correction.till).or_default().push(stored.correction);
    }
    let search = StoreSearch { db, store, clock: clock.of_store(store.as_str()), corrected };

    let of_day = "FROM receipt r WHERE r.business_day = s.business_day AND r.store = s.store";
    let select = format!(
        "SELECT business_day, (SELECT MIN(at_ms) {of_day}) AS first_ms, (SELECT MAX(at_ms) {of_day}) AS last_ms \
         FROM sales_store s WHERE store = $1 ORDER BY business_day DESC"
    );
    let rule = search.clock.day_rule();
    let mut runs = Vec::new();
    for span in db::sql(select, [store.as_str().into()]).fetch_rows::<DaySpan>(db).await? {
        let day = span.business_day;
        let fits = |at_ms: i64| rule.allows(day, search.clock.local(at_ms).naive_local());
        if day > latest_day(&search.clock) || !span.first_ms.into_iter().chain(span.last_ms).all(fits) {
            runs.extend(search.runs_of(day).await?);
        }
        if runs.len() >= RUNS_MAX {
            break;
        }
    }
    runs.truncate(RUNS_MAX);
    Ok(runs)
}

struct StoreSearch<'a> {
    db: &'a dyn Executor,
    store: &'a StoreId,
    clock: Clock,
    corrected: BTreeMap<TillId, Vec<DayCorrection>>,
}

impl StoreSearch<'_> {
    /// Imported receipts are left out, because another system has decided their days.
    async fn runs_of(&self, day: NaiveDate) -> Result<Vec<MisdatedRun>, DbErr> {
        let select = format!(
            "SELECT till, sequence, hour, at_ms, {NET} AS net FROM receipt r \
             WHERE business_day = $1 AND store = $2 AND till < $3 AND {IS_TRUSTED} ORDER BY till, sequence"
        );
        let values = [Value::from(day), self.store.as_str().into(), i64::from(FIRST_FOREIGN_TILL.0).into()];
        let rule = self.clock.day_rule();
        let mut runs: Vec<MisdatedRun> = Vec::new();
        for receipt in db::sql(select, values).fetch_rows::<DatedReceipt>(self.db).await? {
            let Ok(till) = receipt.till.try_into().map(TillId) else { continue };
            let wall = self.wall_of(&receipt);
            let is_ahead = day > latest_day(&self.clock);
            if self.is_corrected(till, receipt.sequence) || (!is_ahead && rule.allows(day, wall)) {
                continue;
            }
            let own_day = rule.day_of(wall, None);
            let is_clock_wrong = own_day > latest_day(&self.clock);
            // Its store has given it a possible day in spite of its clock.
            if is_clock_wrong && !is_ahead {
                continue;
            }

            let cause = if is_clock_wrong { MisdatingCause::WrongClock } else { MisdatingCause::OtherTime };
            let continues = |run: &&mut MisdatedRun| {
                let DayCorrection { till: of_run, last, day, .. } = run.proposal;
                of_run == till
                    && last + 1 == receipt.sequence
                    && run.cause == cause
                    && (is_clock_wrong || day == own_day)
            };
            if let Some(run) = runs.last_mut().filter(continues) {
                run.proposal.last = receipt.sequence;
                run.total += Money::from_minor(receipt.net);
                continue;
            }
            if !is_ahead && own_day > day && self.is_clock_set_back(&receipt, day).await? {
                continue;
            }
            let proposed = if is_clock_wrong { self.day_of_next(&receipt).await? } else { own_day };
            let number = receipt.sequence;
            let proposal =
                DayCorrection { store: self.store.clone(), till, first: number, last: number, day: proposed };
            runs.push(MisdatedRun { counts_for: day, cause, proposal, total: Money::from_minor(receipt.net) });
        }
        Ok(runs)
    }

    fn is_corrected(&self, till: TillId, number: i64) -> bool {
        let mut of_till = self.corrected.get(&till).into_iter().flatten();
        of_till.any(|correction| (correction.first..=correction.last).contains(&number))
    }

    /// A receipt keeps the offset that it was written with, and the store's zone may have been another then.
    fn wall_of(&self, receipt: &DatedReceipt) -> NaiveDateTime {
        let in_zone = self.clock.local(receipt.at_ms).naive_local();
        let hours_ahead = (receipt.hour - i64::from(in_zone.hour()) + 12).rem_euclid(24) - 12;
        in_zone + TimeDelta::hours(hours_ahead)
    }

    /// Whether a later receipt of its till has an earlier time since `day` began. Its own time was then the wrong one.
    async fn is_clock_set_back(&self, receipt: &DatedReceipt, day: NaiveDate) -> Result<bool, DbErr> {
        let select = "SELECT sequence FROM receipt WHERE store = $1 AND till = $2 AND sequence BETWEEN $3 AND $3 + 2000 \
                      AND at_ms + 0 BETWEEN $4 AND $5 LIMIT 1";
        let earliest_ms = self.clock.start_of(day).timestamp_millis();
        let latest_ms = receipt.at_ms - CLOCKS_DIFFER_MAX.num_milliseconds();
        let numbers = [receipt.till, receipt.sequence, earliest_ms, latest_ms].map(Value::from);
        let values = [Value::from(self.store.as_str())].into_iter().chain(numbers);
        Ok(db::sql(select, values).fetch_value::<i64>(self.db).await?.is_some())
    }

    async fn day_of_next(&self, receipt: &DatedReceipt) -> Result<NaiveDate, DbErr> {
        let select = "SELECT business_day FROM receipt WHERE store = $1 AND till = $2 AND sequence > $3 \
                      AND business_day <= $4 ORDER BY sequence LIMIT 1";
        let latest = latest_day(&self.clock);
        let values = [Value::from(self.store.as_str()), receipt.till.into(), receipt.sequence.into(), latest.into()];
        Ok(db::sql(select, values).fetch_value(self.db).await?.unwrap_or_else(|| self.clock.today()))
    }
}
