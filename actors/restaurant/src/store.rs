//! The database of a restaurant server or a desk. What is live is a record with a kind and an id.

use std::fmt::Display;
use std::sync::Arc;

use db::database::Database;
use messages::codec::to_body;
use messages::v1::kitchen::{KitchenTicket, KitchenTicketId};
use sea_orm::{ConnectionTrait, DbBackend, DbErr, QueryResult, Statement, Value};
use serde::Serialize;
use serde::de::DeserializeOwned;
use uuid::Uuid;

use crate::command::OrderResult;
use crate::floor::Floor;
use crate::order::Order;

/// How long a command's id is remembered: longer than any till stays away.
const COMMANDS_KEPT_MS: i64 = 35 * 24 * 3_600_000;
/// The id of a record that is the only one of its kind.
pub(crate) const ONLY: &str = "";

#[derive(Clone, Copy, Debug, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum RowKind {
    Order,
    Counts,
    /// For the print server.
    Ticket,
    /// At the server.
    Setup,
    /// The rest are a till's.
    Menu,
    Seen,
    Fact,
    Hold,
    Payment,
}

impl From<RowKind> for Value {
    fn from(kind: RowKind) -> Value {
        <&str>::from(kind).into()
    }
}

pub(crate) fn sql(text: &str, values: impl IntoIterator<Item = Value>) -> Statement {
    Statement::from_sql_and_values(DbBackend::Sqlite, text, values)
}

fn body<T: DeserializeOwned>(row: &QueryResult) -> Result<T, DbErr> {
    messages::codec::from_body(&row.try_get_by_index::<Vec<u8>>(0)?).map_err(|error| DbErr::Custom(error.to_string()))
}

/// The statements of one transaction.
#[derive(Debug, Default)]
pub(crate) struct WriteBatch(pub(crate) Vec<Statement>);

impl WriteBatch {
    pub(crate) fn put(&mut self, kind: RowKind, id: impl Display, record: &impl Serialize) {
        let text = "INSERT INTO record (kind, id, body) VALUES (?, ?, ?) ON CONFLICT (kind, id) DO UPDATE SET body = excluded.body";
        self.0.push(sql(text, [kind.into(), id.to_string().into(), to_body(record).into()]));
    }

    pub(crate) fn delete(&mut self, kind: RowKind, id: impl Display) {
        self.0.push(sql("DELETE FROM record WHERE kind = ? AND id = ?", [kind.into(), id.to_string().into()]));
    }

    /// Stores what differs between two floors. With a `version`, the changed orders get it.
    pub(crate) fn floor(&mut self, before: &Floor, after: &mut Floor, version: Option<Uuid>) {
        before.orders.keys().filter(|id| !after.orders.contains_key(id)).for_each(|id| self.delete(RowKind::Order, id));
        for (id, order) in &mut after.orders {
            if !before.orders.get(id).is_some_and(|old| Arc::ptr_eq(old, order)) {
                version.into_iter().for_each(|version| Arc::make_mut(order).version = version);
                self.put(RowKind::Order, id, order);
            }
        }
        if before.counts != after.counts {
            self.put(RowKind::Counts, ONLY, &after.counts);
        }
    }

    pub(crate) fn tickets(&mut self, delivered: &[KitchenTicketId], new: &[KitchenTicket]) {
        delivered.iter().for_each(|id| self.delete(RowKind::Ticket, id));
        new.iter().for_each(|ticket| self.put(RowKind::Ticket, ticket.id, ticket));
    }

    /// A refused command has no `sequence`.
    pub(crate) fn command(&mut self, id: Uuid, sequence: Option<u64>, at_ms: i64, outcome: &OrderResult) {
        let row = [id.to_string().into(), sequence.map(|it| it as i64).into(), at_ms.into(), to_body(outcome).into()];
        self.0.push(sql("INSERT OR REPLACE INTO command VALUES (?, ?, ?, ?)", row));
    }
}

#[derive(Clone, Debug)]
pub(crate) struct OrderStore(pub(crate) Database);

impl OrderStore {
    /// The oldest records of a kind; all if `limit` is `None`.
    pub(crate) async fn records<T: DeserializeOwned>(
        &self,
        kind: RowKind,
        limit: Option<i64>,
    ) -> Result<Vec<T>, DbErr> {
        // The plus keeps SQLite on the order of positions, so that it stops at the limit instead of sorting a backlog.
        let select = sql(
            "SELECT body FROM record WHERE +kind = ? ORDER BY position LIMIT ?",
            [kind.into(), limit.unwrap_or(-1).into()],
        );
        self.0.reader.query_all_raw(select).await?.iter().map(body).collect()
    }

    pub(crate) async fn only<T: DeserializeOwned + Default>(&self, kind: RowKind) -> Result<T, DbErr> {
        Ok(self.records(kind, Some(1)).await?.pop().unwrap_or_default())
    }

    pub(crate) async fn floor(&self) -> Result<Floor, DbErr> {
        let orders = self.records::<Order>(RowKind::Order, None).await?;
        let orders = orders.into_iter().map(|order| (order.head.id, Arc::new(order))).collect();
        Ok(Floor { orders, counts: self.only(RowKind::Counts).await? })
    }

    async fn number(&self, select: Statement) -> Result<u64, DbErr> {
        let row = self.0.reader.query_one_raw(select).await?;
        Ok(row.map(|row| row.try_get_by_index::<Option<i64>>(0)).transpose()?.flatten().unwrap_or(0).unsigned_abs())
    }

    pub(crate) async fn count(&self, kind: RowKind) -> Result<u64, DbErr> {
        self.number(sql("SELECT COUNT(*) FROM record WHERE kind = ?", [kind.into()])).await
    }

    pub(crate) async fn last_sequence(&self) -> Result<u64, DbErr> {
        self.number(sql("SELECT MAX(sequence) FROM command", [])).await
    }

    /// How the command with this id ended, if it is known.
    pub(crate) async fn outcome(&self, id: Uuid) -> Result<Option<OrderResult>, DbErr> {
        let select = sql("SELECT outcome FROM command WHERE id = ?", [id.to_string().into()]);
        self.0.reader.query_one_raw(select).await?.as_ref().map(body).transpose()
    }

    /// The last command stays, so that sequence numbers never begin again.
    pub(crate) async fn forget_old(&self, now_ms: i64) -> Result<(), DbErr> {
        let text = "DELETE FROM command WHERE at_ms < ? AND sequence IS NOT (SELECT MAX(sequence) FROM command)";
        self.0.writer.execute_raw(sql(text, [(now_ms - COMMANDS_KEPT_MS).into()])).await.map(drop)
    }

    /// After an error nothing was stored.
    ///
    /// # Panics
    /// If that is not certain: the actor is then rebuilt from what the database really holds.
    pub(crate) async fn commit(&self, batch: WriteBatch) -> Result<(), DbErr> {
        if batch.0.is_empty() {
            return Ok(());
        }
        let transaction = self.0.begin().await?;
        for statement in batch.0 {
            transaction.execute_raw(statement).await?;
        }
        transaction.commit().await.expect("I-R7: it is known whether a commit was stored");
        Ok(())
    }
}
