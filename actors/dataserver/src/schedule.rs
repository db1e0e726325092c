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
            (self.regular, self.price) = (published, published);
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
        (self.regular, self.price) = (Price::ZERO, Price::ZERO);
        self.cancel(|entry| entry.from <= Some(now));
    }

    /// Cancel the prices that have not started: those of one `start`, or all.
    pub(crate) fn cancel_future(&mut self, start: Option<NaiveDateTime>, now: NaiveDateTime) {
        self.cancel(|entry| entry.from > Some(now) && (start.is_none() || entry.from == start));
    }

    fn cancel(&mut self, is_meant: impl Fn(&ScheduledPrice) -> bool) -> bool {
        self.entries.iter_mut().filter(|entry| is_meant(entry)).for_each(|entry| entry.price = None);
        self.entries.iter().any(is_meant)
    }

    pub(crate) fn change(&mut self, change: PriceChange, now: NaiveDateTime) -> Result<(), PriceChangeError> {
        let end = |until: Option<NaiveDateTime>, from: Option<NaiveDateTime>| match (until, from.unwrap_or(now)) {
            (Some(until), _) if until <= now => Err(PriceChangeError::Ended(until.date())),
            (Some(until), from) if until <= from => Err(PriceChangeError::EndsBeforeStart),
            (until, from) => Ok(until.filter(|until| *until - from.max(now) < LONGEST_TERM)),
        };
        match change {
            PriceChange::Set { price, from, until } => {
                let until = end(until, from)?;
                self.entries.retain(|entry| (entry.from, entry.until.is_some()) != (from, until.is_some()));
                if self.entries.len() >= ENTRIES_MAX {
                    let oldest = self.entries.iter().position(|entry| entry.price.is_none() || entry.from <= Some(now));
                    self.entries.remove(oldest.ok_or(PriceChangeError::TooMany)?);
                }
                self.entries.push(ScheduledPrice { price: Some(price), from, until });
                self.entries.sort_by_key(|entry| entry.from);
            }
            PriceChange::Delete { from, until } => {
                let has_end = end(until, from)?.is_some();
                let is_future = from > Some(now);
                match self.cancel(|entry| entry.from == from && (entry.until.is_some() || is_future && !has_end)) {
                    true => self.price = self.regular,
                    false if is_future => return Err(PriceChangeError::UnknownPrice),
                    false => self.withdraw(now),
                }
            }
            PriceChange::Cancel { from } => self.cancel_future(from, now),
        }
        Ok(())
    }

    /// Work out the price in force.
    pub(crate) fn resolve(&mut self, now: NaiveDateTime) {
        self.entries.retain(|entry| entry.until.is_none_or(|until| until > now));
        let latest = |entries: &[ScheduledPrice], has_end: bool| {
            let started = entries.iter().filter(|entry| entry.from <= Some(now) && entry.until.is_some() == has_end);
            started.rev().find_map(|entry| Some((entry.price?, entry.from)))
        };
        if let Some((price, from)) = latest(&self.entries, false) {
            self.regular = price;
            self.cancel(|entry| entry.from.is_some() && entry.from < from);
        }
        let otherwise = if self.regular.is_zero() { self.price } else { self.regular };
        self.price = latest(&self.entries, true).map_or(otherwise, |(price, _)| price);
    }

    /// At the end of a file: forget when the regular price started, so that the next file's replaces it.
    pub(crate) fn finish(&mut self, now: NaiveDateTime) {
        self.resolve(now);
        self.set_regular(self.regular, now);
        let times = self.entries.iter().flat_map(|entry| [entry.from, entry.until]).flatten();
        self.due = times.filter(|time| *time > now).min();
    }
}
