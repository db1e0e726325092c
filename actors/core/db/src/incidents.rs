//! Records incidents, each only once even if its document is delivered again.

use sea_orm::{DatabaseTransaction, DbErr, Value};
use uuid::Uuid;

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
    let id = Uuid::new_v5(&cause, format!("{kind} {about}").as_bytes());
    [id.into(), at_ms.into(), store.into(), till.into(), kind.into(), text.into()]
}

pub async fn write(transaction: &DatabaseTransaction, rows: Vec<Value>) -> Result<(), DbErr> {
    bulk::write(transaction, &INCIDENT, rows).await
}

const INCIDENT: UpsertSpec =
    UpsertSpec { key: &["id"], ..UpsertSpec::new("incident", &["at_ms", "store", "till", "kind", "text"]) };
