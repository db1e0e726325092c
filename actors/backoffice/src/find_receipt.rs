//! Finds a receipt in this node's database, with the returns made against it. Tills validate a return by this.

use std::collections::{BTreeMap, HashSet};

use chrono::{DateTime, Datelike, Days, NaiveDate};
use db::bulk::VARIABLES_MAX;
use db::{Executor, SelectExt};
use domain::ids::ReceiptId;
use domain::quantity::Quantity;
use link::requests::RequestRefusal;
use messages::v1::receipt::{FiscalCode, FoundReceipt, Receipt, ReturnedLine};
use messages::v1::requests::SaleBy;
use migrations::trade::receipt::{Column, Entity, Model};
use migrations::trade::returned_line;
use sea_orm::{
    ColumnTrait, DatabaseConnection, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, Select,
};
use uuid::Uuid;

#[derive(Debug, thiserror::Error)]
pub enum FindError {
    #[error("\"{text}\" is not the number of a receipt")]
    NotUid { text: String },
    #[error("{}", not_found(.what))]
    Unknown { what: String },
    #[error("receipt {uid} was cancelled: nothing was sold")]
    Cancelled { uid: Uuid },
    #[error("receipt {uid} was put aside: nothing was sold by it")]
    Parked { uid: Uuid },
    #[error("receipt {uid} cannot be read: {reason}")]
    Unreadable { uid: Uuid, reason: String },
    #[error("the database did not answer: {0}")]
    Database(#[from] DbErr),
}

/// Tills tell this refusal from all others.
pub(crate) fn not_found(what: &str) -> RequestRefusal {
    RequestRefusal::not_known(format_args!("there is no {what} here"))
}

#[derive(FromQueryResult)]
pub(crate) struct ReceiptNumberRow {
    pub(crate) uid: Uuid,
    pub(crate) store: String,
    pub(crate) till: i64,
    pub(crate) sequence: i64,
}

/// Selects the columns of a [`ReceiptNumberRow`].
pub(crate) fn select_numbers() -> Select<Entity> {
    Entity::find().select_only().columns([Column::Uid, Column::Store, Column::Till, Column::Sequence])
}

/// Whether this kind of receipt is a completed sale or return.
pub(crate) fn is_closed(kind: &str) -> bool {
    matches!(kind, "sale" | "return")
}

pub async fn find(database: &DatabaseConnection, uid: Uuid) -> Result<FoundReceipt, FindError> {
    let row = by_uids(database, &[uid]).await?.pop();
    with_returns(database, row.ok_or_else(|| FindError::Unknown { what: format!("receipt {uid}") })?).await
}

/// Search margin. A shift lasts a day at most, and a till's clock is close to its store's.
const DAYS_AROUND: Days = Days::new(3);

/// Receipts by uid; the uids must fit one statement. The months of the uids' timestamps are searched first, and all
/// months only as a fallback, because each month is more partitions for PostgreSQL to lock.
pub(crate) async fn by_uids(database: &dyn Executor, uids: &[Uuid]) -> Result<Vec<Model>, DbErr> {
    let mut months: BTreeMap<(i32, u32), Vec<Uuid>> = BTreeMap::new();
    for uid in uids {
        if let Some(day) = day_of(*uid) {
            months.entry((day.year(), day.month())).or_default().push(*uid);
        }
    }

    let mut found: Vec<Model> = Vec::new();
    // The date range takes two bound values.
    for uids in months.values().flat_map(|uids| uids.chunks(VARIABLES_MAX - 2)) {
        let days = || uids.iter().filter_map(|uid| day_of(*uid));
        let (Some(first), Some(last)) = (days().min(), days().max()) else { continue };
        let near = Column::BusinessDay.between(first - DAYS_AROUND, last + DAYS_AROUND);
        found.extend(Entity::find().filter(Column::Uid.is_in(uids.to_vec())).filter(near).fetch_all(database).await?);
    }

    let known: HashSet<Uuid> = found.iter().map(|row| row.uid).collect();
    let rest: Vec<Uuid> = uids.iter().copied().filter(|uid| !known.contains(uid)).collect();
    if !rest.is_empty() {
        found.extend(Entity::find().filter(Column::Uid.is_in(rest)).fetch_all(database).await?);
    }
    Ok(found)
}

/// The date of the uid's timestamp, if it has one.
fn day_of(uid: Uuid) -> Option<NaiveDate> {
    let (seconds, _) = uid.get_timestamp()?.to_unix();
    Some(DateTime::from_timestamp(i64::try_from(seconds).ok()?, 0)?.date_naive())
}

/// The sale with this fiscal document. Searches around its date first, if known, then all months.
pub(crate) async fn by_fiscal(database: &dyn Executor, code: &FiscalCode) -> Result<Option<Model>, DbErr> {
    let query = Entity::find()
        .filter(Column::FiscalDevice.eq(code.device.as_str()))
        .filter(Column::FiscalNumber.eq(i64::from(code.number)))
        // Prefer sales to returns, in case the device's numbering has restarted.
        .order_by_desc(Column::Kind)
        .order_by_asc(Column::AtMs);
    if let Some(day) = code.day {
        let near = query.clone().filter(Column::BusinessDay.between(day - DAYS_AROUND, day + DAYS_AROUND));
        if let Some(found) = near.fetch_optional(database).await?.filter(|found| found.kind == "sale") {
            return Ok(Some(found));
        }
    }
    query.fetch_optional(database).await
}

/// A number without a store is looked for in `own_store`, which is the caller's.
pub async fn find_sale(database: &DatabaseConnection, by: &SaleBy, own_store: &str) -> Result<FoundReceipt, FindError> {
    let row = match by {
        SaleBy::Uid(uid) => return find(database, uid.0).await,
        SaleBy::Number { store, till, sequence } => {
            let store = store.as_deref().unwrap_or(own_store);
            let query = Entity::find_by_number(store, till.0, i64::try_from(*sequence).unwrap_or(i64::MAX));
            let what = format!("receipt {sequence} of {store}/{till}");
            query.fetch_optional(database).await?.ok_or(FindError::Unknown { what })?
        }
        SaleBy::Serial(serial) => {
            let uid = trade::receipts::by_serial(database, serial, 1).await?.pop();
            let uid = uid.ok_or_else(|| FindError::Unknown { what: format!("sale of the serial number {serial}") })?;
            return find(database, uid.0).await;
        }
        SaleBy::Fiscal(code) => {
            let what = format!("fiscal document {} of {}", code.number, code.device);
            by_fiscal(database, code).await?.ok_or(FindError::Unknown { what })?
        }
    };
    with_returns(database, row).await
}

async fn with_returns(database: &DatabaseConnection, row: Model) -> Result<FoundReceipt, FindError> {
    let uid = row.uid;
    match row.kind.as_str() {
        "cancelled" => return Err(FindError::Cancelled { uid }),
        "parked" => return Err(FindError::Parked { uid }),
        _ => {}
    }
    let receipt =
        Receipt::from_stored(&row.body).map_err(|error| FindError::Unreadable { uid, reason: error.to_string() })?;
    Ok(FoundReceipt { receipt, returned: returned_of(database, uid).await? })
}

/// The locally known returns against a receipt, even if the receipt itself is not stored here.
pub(crate) async fn returned_of(database: &DatabaseConnection, uid: Uuid) -> Result<Vec<ReturnedLine>, DbErr> {
    let rows = returned_line::Entity::find()
        .filter(returned_line::Column::Receipt.eq(uid))
        .order_by_asc(returned_line::Column::Line)
        .order_by_asc(returned_line::Column::ByReceipt)
        .fetch_all(database)
        .await?;
    let returned = rows.into_iter().map(|row| ReturnedLine {
        line: u32::try_from(row.line).unwrap_or(0),
        quantity: Quantity::from_thousandths(row.quantity),
        by: ReceiptId(row.by_receipt),
    });
    Ok(returned.collect())
}
