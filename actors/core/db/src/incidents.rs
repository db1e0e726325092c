//! Records incidents, each only once even if its document is delivered again.

use sea_orm::{DatabaseTransaction, DbErr, Value};
use uuid::Uuid;

use crate::QueryExt;
use crate::bulk::{self, UpsertSpec};

/// An incident's row. The id is derived from the kind, subject and cause, which makes the insert idempotent. Store,
/// till and `at_ms` are those of the cause, such as a receipt.
pub fn row(
    kind: &'static str,
    cause: Uuid,
    (store, till): (String, i64),
    at_ms: i64,
    about: &str,
    text: String,
) -> [Value; 6] {
    [id_of(kind, cause, about).into(), at_ms.into(), store.into(), till.into(), kind.into(), text.into()]
}

fn id_of(kind: &str, cause: Uuid, about: &str) -> Uuid {
    Uuid::new_v5(&cause, format!("{kind} {about}").as_bytes())
}

/// Takes back an incident that has turned out to be none.
pub async fn withdraw(transaction: &DatabaseTransaction, kind: &str, cause: Uuid, about: &str) -> Result<(), DbErr> {
    let delete = crate::sql("DELETE FROM incident WHERE id = $1", [id_of(kind, cause, about).into()]);
    delete.execute(transaction).await.map(drop)
}

pub async fn write(transaction: &DatabaseTransaction, rows: Vec<Value>) -> Result<(), DbErr> {
    bulk::write(transaction, &INCIDENT, rows).await
}

const INCIDENT: UpsertSpec =
    UpsertSpec { key: &["id"], ..UpsertSpec::new("incident", &["at_ms", "store", "till", "kind", "text"]) };
