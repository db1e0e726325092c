//! The table of the waiting lists. A guest is their body, and the other columns serve to find them.

use db::{Executor, QueryExt};
use domain::word::word_of;
use messages::codec::to_body;
use sea_orm::{DbErr, FromQueryResult, Value};
use tickets::ids::SessionId;
use uuid::Uuid;

use super::line::WaitingGuest;
use crate::rows::read;

/// The index begins with the status.
const OF_STORE: &str = "status IN ('waiting', 'offered', 'left') AND store = $1";

#[derive(FromQueryResult)]
pub(crate) struct WaitingLineSize {
    session: i64,
    pub(crate) waiting: i64,
    pub(crate) joined: i64,
}

impl WaitingLineSize {
    pub(crate) fn session(&self) -> SessionId {
        self.session as SessionId
    }
}

pub(crate) async fn line_sizes(db: &dyn Executor, store: &str) -> Result<Vec<WaitingLineSize>, DbErr> {
    let select = format!(
        "SELECT session, COUNT(*) FILTER (WHERE status = 'waiting') AS waiting, COUNT(*) AS joined
        FROM ticket_waiting WHERE {OF_STORE} GROUP BY session"
    );
    db::sql(select, [store.into()]).fetch_rows(db).await
}

async fn guests(db: &dyn Executor, condition: &str, values: Vec<Value>) -> Result<Vec<WaitingGuest>, DbErr> {
    let select = db::sql(format!("SELECT body FROM ticket_waiting WHERE {condition} ORDER BY joined_ms, id"), values);
    select.fetch_column::<Vec<u8>>(db).await?.iter().map(|body| read(body)).collect()
}

pub(crate) async fn guest(db: &dyn Executor, id: Uuid) -> Result<Option<WaitingGuest>, DbErr> {
    Ok(guests(db, "id = $1", vec![id.to_string().into()]).await?.pop())
}

/// Lists all who have joined, in their order.
pub(crate) async fn line(db: &dyn Executor, store: &str, session: SessionId) -> Result<Vec<WaitingGuest>, DbErr> {
    guests(db, &format!("{OF_STORE} AND session = $2"), vec![store.into(), i64::from(session).into()]).await
}

pub(super) async fn with_address_of(db: &dyn Executor, guest: &WaitingGuest) -> Result<Vec<WaitingGuest>, DbErr> {
    let values = vec![guest.store.as_str().into(), guest.buyer.email.to_lowercase().into()];
    guests(db, &format!("{OF_STORE} AND email = $2"), values).await
}

/// The first in line has place 1.
pub(crate) async fn place_of(db: &dyn Executor, guest: &WaitingGuest) -> Result<i64, DbErr> {
    let select = "SELECT COUNT(*) FROM ticket_waiting
        WHERE status = 'waiting' AND store = $1 AND session = $2 AND joined_ms <= $3";
    let values = [guest.store.as_str().into(), i64::from(guest.wish.session).into(), guest.joined_ms.into()];
    Ok(db::sql(select, values).fetch_value(db).await?.unwrap_or_default())
}

/// Changes nothing, and returns false, if the guest has stopped waiting.
pub(super) async fn put(db: &dyn Executor, guest: &WaitingGuest) -> Result<bool, DbErr> {
    let upsert = "INSERT INTO ticket_waiting VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (id)
        DO UPDATE SET status = excluded.status, body = excluded.body WHERE ticket_waiting.status = 'waiting'";
    let values = [
        guest.id.to_string().into(),
        guest.store.as_str().into(),
        i64::from(guest.wish.session).into(),
        guest.buyer.email.to_lowercase().into(),
        guest.joined_ms.into(),
        word_of(&guest.status).into(),
        to_body(guest).into(),
    ];
    Ok(db::sql(upsert, values).execute(db).await? > 0)
}

pub(super) async fn remove_line(db: &dyn Executor, store: &str, session: SessionId) -> Result<(), DbErr> {
    let delete = format!("DELETE FROM ticket_waiting WHERE {OF_STORE} AND session = $2");
    db::sql(delete, [store.into(), i64::from(session).into()]).execute(db).await.map(drop)
}
