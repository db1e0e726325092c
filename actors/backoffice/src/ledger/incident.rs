//! Records incidents, each only once even if its document is delivered again.

use sea_orm::{DatabaseTransaction, DbErr, Value};
use uuid::Uuid;

use crate::bulk::{self, Shape};

pub(crate) const RETURNED_MORE_THAN_SOLD: &str = "returned_more_than_sold";
pub(crate) const PARKED_RECALLED_TWICE: &str = "parked_recalled_twice";
pub(crate) const MARK_SOLD_TWICE: &str = "mark_sold_twice";
pub(crate) const CLOCK_WRONG: &str = "clock_wrong";
pub(crate) const VAT_RATE_MISSING: &str = "vat_rate_missing";

/// An incident's row. The id is derived from the kind, subject and receipt, which makes the insert idempotent. Store,
/// till and `at_ms` are those of the receipt that caused it.
pub(super) fn row(
    kind: &'static str,
    receipt: Uuid,
    (store, till): (String, i64),
    at_ms: i64,
    about: &str,
    text: String,
) -> [Value; 6] {
    let id = Uuid::new_v5(&receipt, format!("{kind} {about}").as_bytes());
    [id.into(), at_ms.into(), store.into(), till.into(), kind.into(), text.into()]
}

pub(super) async fn write(transaction: &DatabaseTransaction, rows: Vec<Value>) -> Result<(), DbErr> {
    bulk::write(transaction, &INCIDENT, rows).await
}

const INCIDENT: Shape = Shape { key: &["id"], ..Shape::new("incident", &["at_ms", "store", "till", "kind", "text"]) };
