//! What the head office's own database has about a customer, beside the account book.

use std::collections::BTreeSet;

use chrono::NaiveDate;
use db::database::Database;
use db::scratch::{rows, run};
use db::trail::TrailAction;
use domain::loyalty::phone;
use messages::codec::stored::decompress_containing;
use messages::codec::{BodyError, from_body};
use messages::v1::receipt::Receipt;
use sea_orm::{ConnectionTrait, DbErr};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::machine::customer::Customer;
use crate::recovery::{AREA, BLOCKS, DESK, DeskChange};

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
pub(crate) async fn purchases(db: &impl ConnectionTrait, number: &str) -> Result<Purchases, DbErr> {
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
async fn purchases_as_typed(db: &impl ConnectionTrait, number: &str) -> Result<Purchases, DbErr> {
    let visits = "SELECT DISTINCT business_day, store FROM sales_customer WHERE number = $1 ORDER BY business_day DESC";
    let of_day = "SELECT uid, body FROM receipt WHERE business_day = $1 AND store = $2";
    let mut purchases = Purchases::default();
    for (day, store) in rows::<(NaiveDate, String)>(db, visits, [number.into()]).await? {
        if purchases.found.len() >= RECEIPTS_MAX {
            break;
        }
        for (uid, stored) in rows::<(Uuid, Vec<u8>)>(db, of_day, [day.into(), store.into()]).await? {
            match purchase_with(number, &stored) {
                Ok(purchase) => purchases.found.extend(purchase),
                Err(_) => purchases.damaged.extend([uid]),
            }
        }
    }
    Ok(purchases)
}

/// `None` if the stored receipt is not one with this card or phone.
fn purchase_with(number: &str, stored: &[u8]) -> Result<Option<Value>, BodyError> {
    let Some(body) = decompress_containing(stored, &[number])? else { return Ok(None) };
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

/// The customer's entries in the log of changes, which have their earlier names and numbers.
pub(crate) async fn changes(db: &impl ConnectionTrait, owner: u64) -> Result<Vec<Value>, DbErr> {
    let select = "SELECT at_ms, action, fields FROM change_log WHERE area = $1 AND subject = $2 ORDER BY id";
    let entry = |(at_ms, action, fields): (i64, String, String)| {
        let fields: Value = serde_json::from_str(&fields).unwrap_or_default();
        json!({ "at": chrono::DateTime::from_timestamp_millis(at_ms), "action": action, "fields": fields })
    };
    Ok(rows(db, select, [AREA.into(), owner.to_string().into()]).await?.into_iter().map(entry).collect())
}

/// Removes these records' names and numbers from the log of changes and the trail, and deletes their sums of purchases.
pub(crate) async fn forget(database: &Database, records: &[Customer]) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    for record in records {
        let owner = record.owner.to_string();
        let blank = "UPDATE change_log SET name = '', fields = '{}' WHERE area = $1 AND subject = $2";
        run(&transaction, blank, [AREA.into(), (&owner).into()]).await?;
        for number in record.cards.iter().flat_map(|card| phone::spellings(&card.number)) {
            run(&transaction, "DELETE FROM sales_customer WHERE number = $1", [number.into()]).await?;
        }
        let noted = "SELECT body FROM trail_action WHERE (redo_kind IN ($1, $2) AND redo_key = $3) OR (area = $4 AND body LIKE $5)";
        let values = [DESK, BLOCKS, &owner, AREA, &format!("%\"subject\":\"{owner} %")].map(Into::into);
        for body in rows::<String>(&transaction, noted, values).await? {
            let mut action: TrailAction =
                serde_json::from_str(&body).map_err(|error| DbErr::Custom(error.to_string()))?;
            action.subject.clone_from(&owner);
            action.details.clear();
            action.fields.clear();
            action.logged.iter_mut().for_each(|logged| logged.name.clear());
            // After a restore, the customer's payments still need their wallets.
            if let Some(redo) = action.redo.as_mut().filter(|redo| redo.key.is_some()) {
                let nameless = Customer { owner: record.owner, wallets: record.wallets.clone(), ..Customer::default() };
                redo.state = DeskChange::Edited(nameless).redo().state;
            }
            run(
                &transaction,
                "UPDATE trail_action SET body = $2 WHERE id = $1",
                [(&action.id).into(), action.to_json().into()],
            )
            .await?;
        }
    }
    transaction.commit().await
}
