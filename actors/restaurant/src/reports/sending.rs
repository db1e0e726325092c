//! The store's side of [`super::wire`]: it hands in the entries that the head office lacks.

use std::cell::Cell;
use std::time::Duration;

use db::QueryExt;
use link::requests::{self, Question};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use tokio::time::{Instant, sleep};

use super::entry::ReportEntry;
use super::wire::{ENTRIES_MAX, EntryCursor, HandInEntries, HandInEntriesRpc};
use crate::size_limit::fitting;

/// A new entry waits at most this long while the line is up.
const LOOK_INTERVAL: Duration = Duration::from_millis(500);
/// The head office is asked this often even without new entries, because it may have been restored.
const CONFIRM_INTERVAL: Duration = Duration::from_secs(5);
const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// A longer backlog goes on in the next run.
const REQUESTS_PER_RUN: usize = 20;

#[derive(Clone, Copy)]
struct Confirmed {
    cursor: EntryCursor,
    at: Instant,
}

#[derive(FromQueryResult)]
struct StoredEntry {
    #[sea_orm(nested)]
    cursor: EntryCursor,
    #[sea_orm(nested)]
    entry: ReportEntry,
}

struct EntrySender {
    reader: DatabaseConnection,
    upstream: ActorRef<Question>,
    /// It is `None` until the head office has answered, and after a request has failed.
    confirmed: Cell<Option<Confirmed>>,
}

/// While this child is down, the head office's reports only lag.
pub(crate) fn spec(reader: DatabaseConnection, upstream: ActorRef<Question>) -> ChildSpec<PeriodicTask> {
    let sender = EntrySender { reader, upstream, confirmed: Cell::default() };
    PeriodicTask::spec("restaurant/reporting", Duration::ZERO, LOOK_INTERVAL, async move || sender.send().await)
}

impl EntrySender {
    async fn send(&self) -> anyhow::Result<()> {
        for _ in 0..REQUESTS_PER_RUN {
            let Some(request) = self.next_request().await? else { break };
            let answer = requests::ask::<HandInEntriesRpc>(&self.upstream, &request, ANSWER_TIMEOUT).await;
            self.confirmed.set(answer.as_ref().ok().map(|&cursor| Confirmed { cursor, at: Instant::now() }));
            match answer {
                Ok(_) => {}
                Err(error) if error.is_unreachable() => break,
                Err(error) => {
                    sleep(CONFIRM_INTERVAL).await;
                    // A head office of an earlier release refuses even the question, and gets all after its upgrade.
                    return if request.entries.is_empty() { Ok(()) } else { Err(error.into()) };
                }
            }
        }
        Ok(())
    }

    async fn next_request(&self) -> Result<Option<HandInEntries>, DbErr> {
        let Some(confirmed) = self.confirmed.get() else { return Ok(Some(HandInEntries::default())) };
        let request = self.entries_after(confirmed.cursor).await?;
        let is_due = !request.entries.is_empty() || confirmed.at.elapsed() >= CONFIRM_INTERVAL;
        Ok(is_due.then_some(request))
    }

    /// A cursor that names no row here is from before a restore of this store, which then offers everything again.
    async fn entries_after(&self, cursor: EntryCursor) -> Result<HandInEntries, DbErr> {
        let mark = db::sql("SELECT mark FROM restaurant_entry WHERE position = $1", [cursor.position.into()]);
        let is_known = mark.fetch_value::<i64>(&self.reader).await? == Some(cursor.mark);
        let after = if is_known { cursor } else { EntryCursor::default() };

        let select =
            format!("SELECT * FROM restaurant_entry WHERE position > $1 ORDER BY position LIMIT {ENTRIES_MAX}");
        let rows: Vec<StoredEntry> = db::sql(select, [after.position.into()]).fetch_rows(&self.reader).await?;
        let entries = fitting(rows.iter().map(|row| row.entry.clone()));
        let last = rows[..entries.len()].last().map_or(after, |row| row.cursor);
        Ok(HandInEntries { after, entries, last })
    }
}
