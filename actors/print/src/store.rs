//! The queue on disk. Jobs stay after their end, so that a ticket which is delivered again is recognised.

use db::database::Database;
use messages::codec::{from_body, to_body};
use messages::v1::kitchen::{KitchenTicketId, Routing};
use sea_orm::{ConnectionTrait, DbBackend, DbErr, QueryResult, Statement, Value};
use serde::de::DeserializeOwned;

use crate::queue::{PrintJob, TicketQueue};

/// Longer than any till stays away with tickets.
const KEPT_MS: i64 = 35 * 24 * 3_600_000;

#[derive(Clone)]
pub(crate) struct QueueStore(pub(crate) Database);

fn sql(text: &str, values: impl IntoIterator<Item = Value>) -> Statement {
    Statement::from_sql_and_values(DbBackend::Sqlite, text, values)
}

fn body<T: DeserializeOwned>(row: &QueryResult) -> Result<T, DbErr> {
    from_body(&row.try_get_by_index::<Vec<u8>>(0)?).map_err(|error| DbErr::Custom(error.to_string()))
}

fn listed(ids: &[KitchenTicketId]) -> Value {
    serde_json::json!(ids).to_string().into()
}

impl QueueStore {
    async fn all<T: DeserializeOwned>(&self, select: Statement) -> Result<Vec<T>, DbErr> {
        self.0.reader.query_all_raw(select).await?.iter().map(body).collect()
    }

    /// The queue, and the last position that is in use.
    pub(crate) async fn load(&self) -> Result<(TicketQueue, i64), DbErr> {
        let routing = self.all(sql("SELECT body FROM routing", [])).await?.pop().unwrap_or_default();
        let jobs = self.all(sql("SELECT body FROM job WHERE is_open = TRUE", [])).await?;
        let last = self.newest(1).await?.pop().map_or(0, |job| job.position);
        Ok((TicketQueue::restored(routing, jobs), last))
    }

    pub(crate) async fn find(&self, ids: &[KitchenTicketId]) -> Result<Vec<PrintJob>, DbErr> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        self.all(sql("SELECT body FROM job WHERE id IN (SELECT value FROM json_each(?))", [listed(ids)])).await
    }

    pub(crate) async fn newest(&self, count: u32) -> Result<Vec<PrintJob>, DbErr> {
        self.all(sql("SELECT body FROM job ORDER BY position DESC LIMIT ?", [count.into()])).await
    }

    pub(crate) async fn oldest(&self, count: u32) -> Result<Vec<PrintJob>, DbErr> {
        self.all(sql("SELECT body FROM job ORDER BY position LIMIT ?", [count.into()])).await
    }

    /// In one transaction.
    pub(crate) async fn put(&self, jobs: &[PrintJob], now_ms: i64) -> Result<(), DbErr> {
        let put = |job: &PrintJob| {
            let id = job.ticket.id.to_string();
            let is_open = job.is_open(now_ms);
            let row = [job.position.into(), id.into(), is_open.into(), now_ms.into(), to_body(job).into()];
            sql("INSERT OR REPLACE INTO job VALUES (?, ?, ?, ?, ?)", row)
        };
        if let [only] = jobs {
            return self.0.writer.execute_raw(put(only)).await.map(drop);
        }
        let transaction = self.0.begin().await?;
        for job in jobs {
            transaction.execute_raw(put(job)).await?;
        }
        transaction.commit().await
    }

    pub(crate) async fn put_routing(&self, routing: &Routing) -> Result<(), DbErr> {
        let put = sql("INSERT OR REPLACE INTO routing VALUES (1, ?)", [to_body(routing).into()]);
        self.0.writer.execute_raw(put).await.map(drop)
    }

    pub(crate) async fn forget(&self, ids: &[KitchenTicketId]) -> Result<(), DbErr> {
        let forget = sql("DELETE FROM job WHERE id IN (SELECT value FROM json_each(?))", [listed(ids)]);
        self.0.writer.execute_raw(forget).await.map(drop)
    }

    pub(crate) async fn forget_old(&self, now_ms: i64) -> Result<(), DbErr> {
        let forget = sql("DELETE FROM job WHERE is_open = FALSE AND at_ms < ?", [(now_ms - KEPT_MS).into()]);
        self.0.writer.execute_raw(forget).await.map(drop)
    }
}
