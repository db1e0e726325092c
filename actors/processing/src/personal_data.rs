//! What the head office's own database has about a customer, beside the account book.

use std::collections::BTreeSet;

use db::database::Database;
use db::trail::Redo;
use db::{Executor, QueryExt};
use domain::loyalty::phone;
use messages::codec::{BodyError, from_body};
use messages::v1::receipt::Receipt;
use migrations::shared::{change_log, trail_action};
use sea_orm::{ColumnTrait, Condition, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect};
use serde_json::{Value, json};
use trade::sales;
use trade::search::{self, ScannedReceipt};
use uuid::Uuid;

use crate::desk::import::{CUSTOMERS, record_without};
use crate::machine::customer::Customer;
use crate::recovery::{AREA, BLOCKS, DESK, DeskChange, contact_key};

/// An export has so many for one card or phone. That is two visits a day for thirteen years.
pub(crate) const RECEIPTS_MAX: usize = 10_000;

#[derive(Default)]
pub(crate) struct Purchases {
    /// Newest first.
    pub(crate) found: Vec<Value>,
    /// The ids of unreadable receipts of the same days and stores. They may be the customer's or anybody else's.
    pub(crate) damaged: BTreeSet<Uuid>,
}

/// Returns the purchases with this card or phone, however it was typed.
pub(crate) async fn purchases(db: &dyn Executor, number: &str) -> Result<Purchases, DbErr> {
    let mut purchases = Purchases::default();
    for spelling in phone::spellings(number) {
        let Purchases { found, damaged } = purchases_as_typed(db, &spelling).await?;
        purchases.found.extend(found);
        purchases.damaged.extend(damaged);
    }
    purchases.found.sort_by(|one, other| other["at"].as_str().cmp(&one["at"].as_str()));
    purchases.found.truncate(RECEIPTS_MAX);
    Ok(purchases)
}

/// The day's sums say where the customer has been. The staff are left out, because they are other people.
async fn purchases_as_typed(db: &dyn Executor, number: &str) -> Result<Purchases, DbErr> {
    let mut purchases = Purchases::default();
    for visit in sales::visits(db, number).await? {
        if purchases.found.len() >= RECEIPTS_MAX {
            break;
        }
        for stored in search::store_day(db, &visit.store, visit.day).await?.into_iter().filter(|it| it.kind.is_closed())
        {
            match purchase_with(number, &stored) {
                Ok(purchase) => purchases.found.extend(purchase),
                Err(_) => purchases.damaged.extend([stored.uid]),
            }
        }
    }
    Ok(purchases)
}

/// `None` if the stored receipt is not one with this card or phone.
fn purchase_with(number: &str, stored: &ScannedReceipt) -> Result<Option<Value>, BodyError> {
    let Some(body) = stored.body_containing(&[number])? else { return Ok(None) };
    let receipt: Receipt = from_body(&body)?;
    Ok((receipt.customer.as_deref() == Some(number)).then(|| purchase(&receipt)))
}

fn purchase(receipt: &Receipt) -> Value {
    let lines = receipt.lines.iter().filter(|line| !line.voided);
    let lines = lines.map(|line| json!({ "name": line.name, "quantity": line.quantity, "amount": line.amount }));
    json!({
        "receipt": receipt.full_number(), "at": receipt.at, "kind": receipt.kind, "card": receipt.customer,
        "total": receipt.total, "lines": Value::from_iter(lines),
    })
}

#[derive(FromQueryResult)]
struct ChangeRow {
    at_ms: i64,
    action: String,
    fields: String,
}

fn changes_of(owner: u64) -> Condition {
    Condition::all().add(change_log::Column::Area.eq(AREA)).add(change_log::Column::Subject.eq(owner.to_string()))
}

/// The customer's entries in the log of changes, which have their earlier names and numbers.
pub(crate) async fn changes(db: &dyn Executor, owner: u64) -> Result<Vec<Value>, DbErr> {
    let logged = change_log::Entity::find()
        .select_only()
        .columns([change_log::Column::AtMs, change_log::Column::Action, change_log::Column::Fields])
        .filter(changes_of(owner))
        .order_by_asc(change_log::Column::Id)
        .fetch_rows(db)
        .await?;
    let entry = |ChangeRow { at_ms, action, fields }| {
        let fields: Value = serde_json::from_str(&fields).unwrap_or_default();
        json!({ "at": chrono::DateTime::from_timestamp_millis(at_ms), "action": action, "fields": fields })
    };
    Ok(logged.into_iter().map(entry).collect())
}

/// Removes these records' names and numbers from the log of changes, the trail and the stored imports, and deletes their
/// sums of purchases.
/// The trail of `others` may have these contacts too, and gets what they are today in place of what they were.
pub(crate) async fn forget(database: &Database, records: &[Customer], others: &[Customer]) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let owners = Vec::from_iter(records.iter().map(|record| record.owner));
    imports::redact_runs(&transaction, &CUSTOMERS, |record| record_without(record, &owners)).await?;
    for record in records {
        let owner = record.owner.to_string();
        // After a restore, the customer's payments still need their wallets.
        let nameless = Customer { owner: record.owner, wallets: record.wallets.clone(), ..Customer::default() };
        let redact_redo = |redo: &mut Redo| {
            if redo.key.is_some() {
                redo.state = DeskChange::Edited(nameless.clone()).redo().state;
            }
        };
        db::changes::redact(&transaction, AREA, &owner, redact_redo).await?;
        for number in record.numbers().flat_map(|number| phone::spellings(number)) {
            sales::forget_customer(&transaction, &number).await?;
        }
        for body in trail_bodies(&transaction, &owner).await? {
            db::trail::redact(&transaction, &body, &owner, redact_redo).await?;
        }
    }
    for other in others {
        let owner = other.owner.to_string();
        let as_today = |redo: &mut Redo| {
            let named = DeskChange::Named(other.clone()).redo();
            redo.state =
                if redo.key == named.key { named.state } else { DeskChange::Edited(other.clone()).redo().state };
        };
        for body in trail_bodies(&transaction, &owner).await? {
            db::trail::redact(&transaction, &body, &owner, as_today).await?;
        }
    }
    transaction.commit().await?;
    database.wipe_log().await;
    Ok(())
}

/// Returns the JSON of each action in the trail that would give this customer back after a restore.
async fn trail_bodies(db: &dyn Executor, owner: &str) -> Result<Vec<String>, DbErr> {
    use trail_action::{Column, Entity};
    let by_key = Condition::all()
        .add(Column::RedoKind.is_in([DESK, BLOCKS]))
        .add(Column::RedoKey.is_in([owner.to_owned(), contact_key(owner)]));
    Entity::find().select_only().column(Column::Body).filter(by_key).fetch_column(db).await
}
