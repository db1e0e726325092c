//! The prices of an item that start or end later. Times are the node's local time.
//!
//! A price without an end becomes the regular price. One with an end applies instead of it until then, or until a
//! regular price starts after it. Of several that are running, the last to start applies.

use chrono::{NaiveDate, NaiveDateTime, TimeDelta};
use domain::money::Price;
use messages::v1::exchange::PriceChange;
use serde::{Deserialize, Serialize};

/// A dataset that no link carries: a [`PriceSchedule`] by item code.
pub(crate) const SCHEDULES: &str = "price_schedules";
const ENTRIES_MAX: usize = 100;
/// Back-offices write "no end" as a distant date.
const LONGEST_TERM: TimeDelta = TimeDelta::days(366);

/// The reason why a change of price is skipped.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PriceChangeError {
    #[error("the price ended on {0}")]
    Ended(NaiveDate),
    #[error("the price ends before it starts")]
    EndsBeforeStart,
    #[error("the limit of {ENTRIES_MAX} future prices is reached")]
    TooMany,
    #[error("the deleted future price is unknown")]
    UnknownPrice,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct ScheduledPrice {
    /// `None` once cancelled. The entry stays, so that deleting it again does not stop the sale.
    price: Option<Price>,
    from: Option<NaiveDateTime>,
    until: Option<NaiveDateTime>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct PriceSchedule {
    /// Zero if there is none: the last price then outlasts its end.
    pub(crate) regular: Price,
    /// The price in force.
    pub(crate) price: Price,
    /// The next start or end; `None` if nothing is left to do.
    pub(crate) due: Option<NaiveDateTime>,
    /// Ordered by start.
    entries: Vec<ScheduledPrice>,
}

impl PriceSchedule {
    pub(crate) fn has_prices(&self) -> bool {
        self.entries.iter().any(|entry| entry.price.is_some())
    }

    /// Carry out what is due. A `published` price that somebody entered becomes the regular one, and ends running ones.
    pub(crate) fn catch_up(&mut self, published: Price, now: NaiveDateTime) {
        let due = self.due;
        if published != self.price {
            self.regular = published;
            self.price = published;
            self.cancel(|entry| entry.from < due);
        }
        if due.is_some_and(|due| due <= now) {
            self.finish(now);
        }
    }

    /// Take a price that has no dates.
    pub(crate) fn set_regular(&mut self, price: Price, now: NaiveDateTime) {
        self.regular = price;
        self.entries.retain(|entry| entry.until.is_some() || entry.from > Some(now));
    }

    /// Leave no price until the next one starts.
    fn withdraw(&mut self, now: NaiveDateTime) {
        self.regular = Price::ZERO;
        self.price = Price::ZERO;
        self.cancel(|entry| entry.from <= Some(now));
    }

    /// Cancel the prices that have not started: those of one `start`, or all.
    pub(crate) fn cancel_future(&mut self, start: Option<NaiveDateTime>, now: NaiveDateTime) {
        self.cancel(|entry| entry.from > Some(now) && (start.is_none() || entry.from == start));
    }

    /// Cancels the matching prices, and returns whether there were any.
    fn cancel(&mut self, matches: impl Fn(&ScheduledPrice) -> bool) -> bool {
        let mut found = false;
        for entry in self.entries.iter_mut().filter(|entry| matches(entry)) {
            entry.price = None;
            found = true;
        }
        found
    }

    pub(crate) fn change(&mut self, change: PriceChange, now: NaiveDateTime) -> Result<(), PriceChangeError> {
        match change {
            PriceChange::Set { price, from, until } => {
                let until = effective_end(from, until, now)?;
                self.insert(ScheduledPrice { price: Some(price), from, until }, now)?;
            }
            PriceChange::Delete { from, until } => self.delete(from, until, now)?,
            PriceChange::Cancel { from } => self.cancel_future(from, now),
        }
        Ok(())
    }

    /// The new price replaces one with the same start, provided that both have an end or neither has.
    fn insert(&mut self, new: ScheduledPrice, now: NaiveDateTime) -> Result<(), PriceChangeError> {
        self.entries.retain(|entry| entry.from != new.from || entry.until.is_some() != new.until.is_some());
        if self.entries.len() >= ENTRIES_MAX {
            let oldest = self.entries.iter().position(|entry| entry.price.is_none() || entry.from <= Some(now));
            self.entries.remove(oldest.ok_or(PriceChangeError::TooMany)?);
        }
        self.entries.push(new);
        self.entries.sort_by_key(|entry| entry.from);
        Ok(())
    }

    fn delete(
        &mut self,
        from: Option<NaiveDateTime>,
        until: Option<NaiveDateTime>,
        now: NaiveDateTime,
    ) -> Result<(), PriceChangeError> {
        let has_end = effective_end(from, until, now)?.is_some();
        let is_future = from > Some(now);
        let was_scheduled =
            self.cancel(|entry| entry.from == from && (entry.until.is_some() || (is_future && !has_end)));
        if was_scheduled {
            self.price = self.regular;
        } else if is_future {
            return Err(PriceChangeError::UnknownPrice);
        } else {
            self.withdraw(now);
        }
        Ok(())
    }

    /// Returns the prices that have started and are not cancelled, the latest first.
    fn started(&self, now: NaiveDateTime) -> impl Iterator<Item = ScheduledPrice> {
        self.entries.iter().rev().copied().filter(move |entry| entry.price.is_some() && entry.from <= Some(now))
    }

    /// Work out the price in force.
    pub(crate) fn resolve(&mut self, now: NaiveDateTime) {
        self.entries.retain(|entry| entry.until.is_none_or(|until| until > now));

        let regular = self.started(now).find(|entry| entry.until.is_none());
        if let Some(ScheduledPrice { price: Some(price), from, .. }) = regular {
            self.regular = price;
            self.cancel(|entry| entry.from.is_some() && entry.from < from);
        }

        let temporary = self.started(now).find(|entry| entry.until.is_some());
        let otherwise = if self.regular.is_zero() { self.price } else { self.regular };
        self.price = temporary.and_then(|entry| entry.price).unwrap_or(otherwise);
    }

    /// At the end of a file: forget when the regular price started, so that the next file's replaces it.
    pub(crate) fn finish(&mut self, now: NaiveDateTime) {
        self.resolve(now);
        self.set_regular(self.regular, now);
        let times = self.entries.iter().flat_map(|entry| [entry.from, entry.until]).flatten();
        self.due = times.filter(|time| *time > now).min();
    }
}

/// Checks the end of a price. One that is too distant means that there is none.
fn effective_end(
    from: Option<NaiveDateTime>,
    until: Option<NaiveDateTime>,
    now: NaiveDateTime,
) -> Result<Option<NaiveDateTime>, PriceChangeError> {
    let Some(until) = until else { return Ok(None) };
    let from = from.unwrap_or(now);
    if until <= now {
        return Err(PriceChangeError::Ended(until.date()));
    }
    if until <= from {
        return Err(PriceChangeError::EndsBeforeStart);
    }
    Ok((until - from.max(now) < LONGEST_TERM).then_some(until))
}
