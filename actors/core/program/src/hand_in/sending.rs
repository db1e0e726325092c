//! The store's side: it hands in the entries that the head office lacks.

use std::cell::Cell;
use std::time::Duration;

use db::QueryExt;
use link::requests::{self, LinkRequest, Question};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep};

use super::{ENTRIES_MAX, EntryCursor, HandInEntries};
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
struct StoredEntry<E: FromQueryResult> {
    #[sea_orm(nested)]
    cursor: EntryCursor,
    #[sea_orm(nested)]
    entry: E,
}

struct EntrySender {
    source: &'static str,
    reader: DatabaseConnection,
    upstream: ActorRef<Question>,
    /// It is `None` until the head office has answered, and after a request has failed.
    confirmed: Cell<Option<Confirmed>>,
}

/// `source` is a table or a subquery with the columns `position` and `mark` and those of `E`. Its rows are never
/// deleted. While this child is down, the head office's reports only lag.
pub fn sender<R, E>(
    path: &str,
    source: &'static str,
    reader: DatabaseConnection,
    upstream: ActorRef<Question>,
) -> ChildSpec<PeriodicTask>
where
    R: LinkRequest<Params = HandInEntries<E>, Response = EntryCursor>,
    E: FromQueryResult + Serialize + DeserializeOwned + Send + 'static,
{
    let sender = EntrySender { source, reader, upstream, confirmed: Cell::default() };
    PeriodicTask::spec(path, Duration::ZERO, LOOK_INTERVAL, async move || sender.send::<R, E>().await)
}

impl EntrySender {
    async fn send<R, E>(&self) -> anyhow::Result<()>
    where
        R: LinkRequest<Params = HandInEntries<E>, Response = EntryCursor>,
        E: FromQueryResult + Serialize + DeserializeOwned + Send + 'static,
    {
        for _ in 0..REQUESTS_PER_RUN {
            let Some(request) = self.next_request::<E>().await? else { break };
            let answer = requests::ask::<R>(&self.upstream, &request, ANSWER_TIMEOUT).await;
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

    async fn next_request<E>(&self) -> Result<Option<HandInEntries<E>>, DbErr>
    where
        E: FromQueryResult + Serialize + Send + 'static,
    {
        let Some(confirmed) = self.confirmed.get() else {
            let start = EntryCursor::default();
            return Ok(Some(HandInEntries { after: start, entries: Vec::new(), last: start }));
        };
        let request = self.entries_after::<E>(confirmed.cursor).await?;
        let is_due = !request.entries.is_empty() || confirmed.at.elapsed() >= CONFIRM_INTERVAL;
        Ok(is_due.then_some(request))
    }

    /// A cursor that names no row here is from before a restore of this store, which then offers everything again.
    async fn entries_after<E>(&self, cursor: EntryCursor) -> Result<HandInEntries<E>, DbErr>
    where
        E: FromQueryResult + Serialize + Send + 'static,
    {
        let source = self.source;
        let mark = db::sql(format!("SELECT mark FROM {source} WHERE position = $1"), [cursor.position.into()]);
        let is_known = mark.fetch_value::<i64>(&self.reader).await? == Some(cursor.mark);
        let after = if is_known { cursor } else { EntryCursor::default() };

        let select = format!("SELECT * FROM {source} WHERE position > $1 ORDER BY position LIMIT {ENTRIES_MAX}");
        let rows: Vec<StoredEntry<E>> = db::sql(select, [after.position.into()]).fetch_rows(&self.reader).await?;
        let count = fitting(rows.iter().map(|row| &row.entry)).len();
        let last = rows[..count].last().map_or(after, |row| row.cursor);
        let entries = rows.into_iter().take(count).map(|row| row.entry).collect();
        Ok(HandInEntries { after, entries, last })
    }
}
