//! Adds what was taken off restaurants' orders to the voided lines. No receipt has it.

use chrono::{DateTime, FixedOffset, NaiveDate};
use db::bulk;
use db::database::Database;
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use link::datasets::read::scan;
use messages::v1::catalogue::{OPERATORS, Operator};
use sea_orm::{DbErr, Value};
use uuid::Uuid;

use super::VOIDED_LINE;

/// Such a line has this in place of a receipt's number. Tills count from 1.
pub(crate) const NO_RECEIPT: i64 = 0;

pub struct OrderVoid {
    /// It is unique in its store.
    pub id: String,
    pub business_day: NaiveDate,
    pub at: DateTime<FixedOffset>,
    /// It is 0 for a phone, and where the till is not known.
    pub till: i64,
    /// Reports show the text `word-KIND`.
    pub kind: String,
    pub waiter: String,
    pub code: String,
    pub name: String,
    pub quantity: Quantity,
    pub amount: Money,
}

/// A void that is there already is not added again.
pub async fn add(database: &Database, store: &StoreId, voids: Vec<OrderVoid>) -> Result<(), DbErr> {
    let mut staff = Vec::new();
    let keep = |_, operator: Operator| {
        if operator.works_in(store) && voids.iter().any(|void| is_named(&operator, &void.waiter)) {
            staff.push(operator);
        }
    };
    scan(&database.reader, OPERATORS, keep).await?;

    let mut rows = Vec::new();
    for void in voids {
        let (line, _) = Uuid::new_v5(&Uuid::nil(), void.id.as_bytes()).as_u64_pair();
        let is_partial = false;
        let approver = "";
        rows.extend([
            Value::from(void.business_day),
            store.as_str().into(),
            void.till.into(),
            NO_RECEIPT.into(),
            line.cast_signed().into(),
            is_partial.into(),
            void.at.timestamp_millis().into(),
            i64::from(void.at.offset().local_minus_utc()).into(),
            void.kind.into(),
            operator_of(&staff, &void.waiter).into(),
            approver.into(),
            void.code.into(),
            void.name.into(),
            void.quantity.thousandths().into(),
            void.amount.minor().into(),
        ]);
    }
    let transaction = database.begin().await?;
    bulk::write(&transaction, &VOIDED_LINE, rows).await?;
    transaction.commit().await
}

fn is_named(operator: &Operator, waiter: &str) -> bool {
    operator.name.to_lowercase() == waiter.to_lowercase()
}

/// Orders know people by name, and receipts by number. A name that is not exactly one operator's stands for itself,
/// so that nobody is blamed for a namesake.
fn operator_of<'a>(staff: &'a [Operator], waiter: &'a str) -> &'a str {
    match Vec::from_iter(staff.iter().filter(|operator| is_named(operator, waiter)))[..] {
        [operator] => &operator.number.0,
        _ => waiter,
    }
}
