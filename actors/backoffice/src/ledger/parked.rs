//! Parked receipts and their recalls. The two may come from different tills, in either order.

use db::bulk::{self, UpsertSpec, VARIABLES_MAX};
use db::{QueryExt, SelectExt};
use link::apply::ApplyOutcome;
use messages::v1::document::{ParkedRecalled, ReceiptParked};
use migrations::trade::{parked_recall, parked_receipt};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder, Set, Value};
use uuid::Uuid;

use super::incident::{self, PARKED_RECALLED_TWICE};
use super::stored_sequence;
use crate::parked::{PARKED, RECALLED};

#[derive(Default)]
pub(super) struct ParkedChanges {
    rows: Vec<Value>,
    uids: Vec<Uuid>,
}

impl ParkedChanges {
    pub(super) fn add(&mut self, parked: &ReceiptParked, body: Vec<u8>) {
        let receipt = &parked.receipt;
        let lines = receipt.lines.iter().filter(|line| !line.voided).count();
        self.uids.push(receipt.uid.0);
        self.rows.extend([
            Value::from(receipt.uid.0),
            receipt.store.as_str().into(),
            i64::from(receipt.till.0).into(),
            stored_sequence(receipt.sequence).into(),
            parked.name.as_str().into(),
            receipt.at.timestamp_millis().into(),
            receipt.total.minor().into(),
            i64::try_from(lines).unwrap_or(i64::MAX).into(),
            PARKED.into(),
            body.into(),
        ]);
    }

    pub(super) async fn write(self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        bulk::write(transaction, &PARKED_RECEIPT, self.rows).await?;
        for chunk in self.uids.chunks(VARIABLES_MAX) {
            let recalled = parked_recall::Entity::find()
                .filter(parked_recall::Column::Parked.is_in(chunk.to_vec()))
                .fetch_all(transaction)
                .await?;
            for recall in recalled {
                mark_recalled(transaction, recall.parked).await?;
            }
        }
        Ok(())
    }
}

async fn mark_recalled(transaction: &DatabaseTransaction, parked: Uuid) -> Result<(), DbErr> {
    use parked_receipt::Column;
    parked_receipt::Entity::update_many()
        .col_expr(Column::State, Expr::value(RECALLED))
        .filter(Column::Uid.eq(parked))
        .execute(transaction)
        .await?;
    Ok(())
}

/// Recalls are rare, so they are inserted one by one.
pub(super) async fn recalled(
    transaction: &DatabaseTransaction,
    recalled: ParkedRecalled,
) -> Result<ApplyOutcome, DbErr> {
    use parked_recall::Column;
    let earlier_recalls = parked_recall::Entity::find()
        .filter(Column::Parked.eq(recalled.parked.0))
        .order_by_asc(Column::AtMs)
        .order_by_asc(Column::ByReceipt)
        .fetch_all(transaction)
        .await?;
    // A sale that its till has set aside has recalled itself, and a copy of its next receipt recalls it once more.
    if earlier_recalls.iter().any(|known| known.by_receipt == recalled.by.0 || known.by_receipt == known.parked) {
        return Ok(ApplyOutcome::Duplicate);
    }

    let row = parked_recall::ActiveModel {
        parked: Set(recalled.parked.0),
        by_receipt: Set(recalled.by.0),
        store: Set(recalled.store.to_string()),
        till: Set(i64::from(recalled.till.0)),
        sequence: Set(stored_sequence(recalled.by_sequence)),
        at_ms: Set(recalled.at.timestamp_millis()),
    };
    parked_recall::Entity::insert(row).execute(transaction).await?;
    mark_recalled(transaction, recalled.parked.0).await?;
    if let Some(first) = earlier_recalls.first() {
        report_recalled_twice(transaction, &recalled, first).await?;
    }
    Ok(ApplyOutcome::Applied)
}

async fn report_recalled_twice(
    transaction: &DatabaseTransaction,
    recalled: &ParkedRecalled,
    first: &parked_recall::Model,
) -> Result<(), DbErr> {
    let parked = parked_receipt::Entity::find_by_id(recalled.parked.0).fetch_optional(transaction).await?;
    let name = match parked {
        Some(row) => format!("receipt {} of {}/{}", row.sequence, row.store, row.till),
        None => format!("receipt {}", recalled.parked),
    };
    let text = format!(
        "Parked {name} was taken up twice: by receipt {} of {}/{} and by receipt {} of {}/{}. Both are kept: see whose \
         goods they are.",
        first.sequence, first.store, first.till, recalled.by_sequence, recalled.store, recalled.till,
    );

    let place = (recalled.store.to_string(), i64::from(recalled.till.0));
    let at_ms = recalled.at.timestamp_millis();
    let about = recalled.parked.to_string();
    let row = incident::row(PARKED_RECALLED_TWICE, recalled.by.0, place, at_ms, &about, text);
    incident::write(transaction, row.to_vec()).await
}

const PARKED_RECEIPT: UpsertSpec = UpsertSpec::new(
    "parked_receipt",
    &["uid", "store", "till", "sequence", "name", "at_ms", "total", "lines", "state", "body"],
);
