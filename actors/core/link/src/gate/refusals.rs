//! The log of refused connections: one log line and one row of table `link_refusal` per minute, peer and reason, with a
//! count. A flood fills neither memory nor disk.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use chrono::Utc;
use db::database::Database;
use db::{QueryExt, SelectExt};
use domain::text::shortened_line;
use migrations::link::link_refusal::{self, Column};
use runtime::clock::MINUTE_MS;
use sea_orm::sea_query::{Expr, ExprTrait, OnConflict};
use sea_orm::{ActiveValue::Set, ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

/// Pairs of peer and reason that have a row of their own in a minute; the rest share one.
const ROWS_A_MINUTE: usize = 64;
const OTHERS: &str = "others";
/// Rows that are kept. About 4 MB.
const ROWS_MAX: u64 = 20_000;
const NAME_CHARS_MAX: usize = 64;
const SENTENCE_CHARS_MAX: usize = 300;
const FLUSH_INTERVAL: Duration = Duration::from_millis(500);

/// Why a connection was refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{sentence}")]
pub struct ConnectionRefusal {
    /// One of a few fixed words, for rows and counters.
    pub reason: &'static str,
    /// Shown to operators on both sides, so it must not hint at valid credentials.
    pub sentence: String,
}

impl ConnectionRefusal {
    pub(crate) fn new(reason: &'static str, sentence: String) -> ConnectionRefusal {
        ConnectionRefusal { reason, sentence }
    }
}

/// Cheap to clone, usable on every thread.
#[derive(Clone, Debug)]
pub struct RefusalLog {
    database: Database,
    counts: Arc<Mutex<RefusalCounts>>,
}

#[derive(Debug, Default)]
struct RefusalCounts {
    total: u64,
    /// Counts for the current minute, and older ones that are not saved yet.
    counts: BTreeMap<RefusalKey, RefusalCount>,
}

/// Keys sort by their minute first, so the first one is the oldest.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct RefusalKey {
    minute_ms: i64,
    peer: String,
    reason: &'static str,
}

#[derive(Clone, Debug, Default)]
struct RefusalCount {
    sentence: String,
    unwritten: i64,
}

impl RefusalLog {
    pub fn new(database: Database) -> RefusalLog {
        RefusalLog { database, counts: Arc::default() }
    }

    /// Count a refusal under the peer's address and claimed name.
    pub(crate) fn record(&self, from: &str, name: Option<&str>, refusal: &ConnectionRefusal) {
        // The port differs with every attempt.
        let host = from.parse::<SocketAddr>().map_or_else(|_| from.to_owned(), |at| at.ip().to_string());
        let peer = match name {
            Some(name) => format!("{host} as {}", shortened_line(name, NAME_CHARS_MAX)),
            None => host,
        };

        let mut counts = self.lock();
        counts.total += 1;
        let key = RefusalKey { minute_ms: minute_ms(), peer: peer.clone(), reason: refusal.reason };
        if counts.add(key, &refusal.sentence, 1) {
            tracing::warn!(peer, reason = refusal.reason, sentence = refusal.sentence, "a node below is refused");
        }
    }

    /// Refusals since the start.
    pub fn total(&self) -> u64 {
        self.lock().total
    }

    /// The number of rows in memory, which stays bounded under any load.
    pub fn held(&self) -> usize {
        self.lock().counts.len()
    }

    /// Save the counts periodically. Never returns.
    pub(crate) async fn save_periodically(self) {
        let mut flushes = tokio::time::interval(FLUSH_INTERVAL);
        flushes.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut pruned_ms = 0;
        loop {
            flushes.tick().await;
            if self.flush().await && pruned_ms != minute_ms() {
                pruned_ms = minute_ms();
                if let Err(error) = self.prune().await {
                    tracing::error!(%error, "old refusals cannot be removed");
                }
            }
        }
    }

    /// Save the counts. True if there were any.
    pub(crate) async fn flush(&self) -> bool {
        let unwritten = self.lock().take_unwritten();
        let has_any = !unwritten.is_empty();
        for (key, count) in unwritten {
            if let Err(error) = self.write(&key, &count).await {
                tracing::error!(%error, "cannot save refusals");
                self.lock().add(key, &count.sentence, count.unwritten);
            }
        }
        has_any
    }

    async fn write(&self, key: &RefusalKey, count: &RefusalCount) -> Result<(), DbErr> {
        let sum = Expr::col((link_refusal::Entity, Column::Count)).add(count.unwritten);
        let add_to_count =
            OnConflict::columns([Column::MinuteMs, Column::Peer, Column::Reason]).value(Column::Count, sum).to_owned();
        let row = link_refusal::ActiveModel {
            minute_ms: Set(key.minute_ms),
            peer: Set(key.peer.clone()),
            reason: Set(key.reason.to_owned()),
            count: Set(count.unwritten),
            sentence: Set(count.sentence.clone()),
        };
        link_refusal::Entity::insert(row).on_conflict(add_to_count).execute(&self.database.writer).await?;
        Ok(())
    }

    async fn prune(&self) -> Result<(), DbErr> {
        let oldest: Option<i64> = link_refusal::Entity::find()
            .select_only()
            .column(Column::MinuteMs)
            .order_by_desc(Column::MinuteMs)
            .offset(ROWS_MAX)
            .limit(1)
            .fetch_value(&self.database.reader)
            .await?;
        if let Some(oldest) = oldest {
            let delete = link_refusal::Entity::delete_many().filter(Column::MinuteMs.lte(oldest));
            delete.execute(&self.database.writer).await?;
        }
        Ok(())
    }

    /// The newest rows, for operators.
    pub async fn newest(&self, rows: u64) -> Result<Vec<link_refusal::Model>, DbErr> {
        link_refusal::Entity::find().order_by_desc(Column::MinuteMs).limit(rows).fetch_all(&self.database.reader).await
    }

    fn lock(&self) -> MutexGuard<'_, RefusalCounts> {
        // The counts are consistent at every step: a panic elsewhere does not corrupt them.
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RefusalCounts {
    /// True if this peer and reason are new in this minute.
    fn add(&mut self, mut key: RefusalKey, sentence: &str, times: i64) -> bool {
        if self.counts.len() >= ROWS_A_MINUTE && !self.counts.contains_key(&key) {
            // The overflow shares one row, which may evict a row that could not be saved.
            key = RefusalKey { minute_ms: key.minute_ms, peer: OTHERS.to_owned(), reason: OTHERS };
            if self.counts.len() > ROWS_A_MINUTE && !self.counts.contains_key(&key) {
                self.counts.pop_first();
            }
        }

        let is_new = !self.counts.contains_key(&key);
        let count = self.counts.entry(key).or_default();
        if is_new {
            count.sentence = shortened_line(sentence, SENTENCE_CHARS_MAX);
        }
        count.unwritten += times;
        is_new
    }

    /// Take the unsaved counts and drop past minutes.
    fn take_unwritten(&mut self) -> Vec<(RefusalKey, RefusalCount)> {
        let unwritten = self.counts.iter().filter(|(_, count)| count.unwritten > 0);
        let taken = unwritten.map(|(key, count)| (key.clone(), count.clone())).collect();
        for count in self.counts.values_mut() {
            count.unwritten = 0;
        }
        self.counts.retain(|key, _| key.minute_ms == minute_ms());
        taken
    }
}

fn minute_ms() -> i64 {
    Utc::now().timestamp_millis() / MINUTE_MS * MINUTE_MS
}
