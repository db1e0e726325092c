//! The suppliers of the chain, with their addresses and their terms.

use domain::expect_that;
use domain::text::is_same_name;
use domain::validation::ValidationErrors;
use std::collections::BTreeMap;

use db::bulk::{self, UpsertSpec};
use db::{Executor, QueryExt, SelectExt};
use domain::require;
use domain::stock::document::StockDocument;
use domain::validation::{ValidationError, check_count, check_range, check_text};
use migrations::stock::stock_supplier;
use program::records::{Author, RecordChange, RecordList, RecordState};
use program::recovery::RedoOutcome;
use schemars::JsonSchema;
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, FromQueryResult};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::rows::values;
use crate::rules::document::{TEXT_CHARS_MAX, check_optional_text};
use crate::{Stock, StockError, StockTransaction};

pub(crate) const LIST: RecordList = RecordList::new("suppliers");
const SUPPLIERS_MAX: usize = 10_000;
const NAME_CHARS_MAX: usize = 200;
const DAYS_MAX: u32 = 365;
/// RFC 5321 sets this limit.
const EMAIL_CHARS_MAX: usize = 254;

const SUPPLIER: UpsertSpec = UpsertSpec {
    key: &["id"],
    replace: &[
        "name",
        "tax_number",
        "contact",
        "lead_days",
        "interval_days",
        "email",
        "address",
        "payment_days",
        "archived",
    ],
    ..UpsertSpec::new("stock_supplier", &[])
};

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub struct Supplier {
    /// It is empty for a new supplier.
    pub id: String,
    pub name: String,
    pub tax_number: String,
    pub contact: String,
    /// Orders are mailed to this address.
    pub email: String,
    pub address: String,
    /// This many days pass from an order to its delivery.
    pub lead_days: u32,
    /// This many days pass from one order to the next.
    pub interval_days: u32,
    /// An invoice is due this many days after its date. Without this it is due at once, and no reminder is shown.
    pub payment_days: Option<u32>,
    /// An archived supplier is no longer offered, but its documents and debts stay.
    #[serde(rename = "archived", skip_serializing_if = "std::ops::Not::not")]
    pub is_archived: bool,
}

impl Default for Supplier {
    fn default() -> Supplier {
        Supplier {
            id: String::new(),
            name: String::new(),
            tax_number: String::new(),
            contact: String::new(),
            email: String::new(),
            address: String::new(),
            lead_days: 2,
            interval_days: 7,
            payment_days: None,
            is_archived: false,
        }
    }
}

impl Supplier {
    fn for_log(&self) -> Value {
        let mut fields = json!(self);
        fields["id"] = Value::Null;
        fields
    }

    /// Notes what is wrong with its own fields.
    pub(crate) fn check_fields(&self, errors: &mut ValidationErrors) {
        errors.note(check_text("name", &self.name, NAME_CHARS_MAX));
        errors.note(check_optional_text("tax_number", &self.tax_number, TEXT_CHARS_MAX));
        errors.note(check_optional_text("contact", &self.contact, TEXT_CHARS_MAX));
        errors.note(check_optional_text("address", &self.address, TEXT_CHARS_MAX));
        errors.note(check_optional_text("email", &self.email, EMAIL_CHARS_MAX));
        let is_address = self.email.is_empty() || domain::mail::is_address(&self.email);
        expect_that!(errors, is_address, "email", "bad-email", given = self.email);
        errors.note(check_range("lead_days", self.lead_days, 0..=DAYS_MAX));
        errors.note(check_range("interval_days", self.interval_days, 1..=DAYS_MAX));
        errors.note(check_range("payment_days", self.payment_days.unwrap_or(0), 0..=DAYS_MAX));
    }

    fn check(&self, all: &BTreeMap<String, Supplier>) -> Result<(), ValidationError> {
        let mut errors = ValidationErrors::default();
        self.check_fields(&mut errors);
        errors.or(()).map_err(|mut errors| errors.swap_remove(0))?;

        require!(self.id.is_empty() || all.contains_key(&self.id), "", "bad-supplier", given = self.id);
        // An earlier release has told apart some names that now count as the same.
        let is_name_kept = all.get(&self.id).is_some_and(|stored| stored.name == self.name);
        let is_namesake = |other: &Supplier| other.id != self.id && is_same_name(&other.name, &self.name);
        let is_taken = !is_name_kept && all.values().any(is_namesake);
        require!(!is_taken, "name", "bad-part-twice", given = self.name);
        check_count("name", all.len() + usize::from(self.id.is_empty()), SUPPLIERS_MAX)
    }
}

impl From<stock_supplier::Model> for Supplier {
    fn from(row: stock_supplier::Model) -> Supplier {
        let days = |stored: i64| u32::try_from(stored).unwrap_or_default();
        Supplier {
            id: row.id,
            name: row.name,
            tax_number: row.tax_number,
            contact: row.contact,
            email: row.email,
            address: row.address,
            lead_days: days(row.lead_days),
            interval_days: days(row.interval_days),
            payment_days: row.payment_days.map(days),
            is_archived: row.archived != 0,
        }
    }
}

/// Returns the suppliers by their ids.
pub(crate) async fn all(db: &dyn Executor) -> Result<BTreeMap<String, Supplier>, DbErr> {
    let rows = stock_supplier::Entity::find().fetch_all(db).await?;
    Ok(rows.into_iter().map(|row| (row.id.clone(), row.into())).collect())
}

/// Returns the names of the suppliers in use by their ids. Every store asks for them often, so nothing else is read.
pub(crate) async fn names(db: &dyn Executor) -> Result<BTreeMap<String, String>, DbErr> {
    let rows: Vec<SupplierName> =
        db::sql("SELECT id, name FROM stock_supplier WHERE archived = 0", []).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| (row.id, row.name)).collect())
}

#[derive(FromQueryResult)]
struct SupplierName {
    id: String,
    name: String,
}

async fn find(db: &dyn Executor, id: &str) -> Result<Option<Supplier>, DbErr> {
    let row = stock_supplier::Entity::find_by_id(id.replace('\0', "")).fetch_optional(db).await?;
    Ok(row.map(Supplier::from))
}

pub(crate) async fn get(db: &dyn Executor, id: &str) -> Result<Supplier, StockError> {
    find(db, id).await?.ok_or(StockError::Unknown)
}

/// Returns `None` if the document's kind has no supplier, or its party is none.
pub(crate) async fn of_document(db: &dyn Executor, document: &StockDocument) -> Result<Option<Supplier>, DbErr> {
    if document.kind.has_supplier() { find(db, &document.party).await } else { Ok(None) }
}

async fn write(transaction: &DatabaseTransaction, supplier: Supplier) -> Result<(), DbErr> {
    let Supplier { id, name, tax_number, contact, email, address, lead_days, interval_days, payment_days, is_archived } =
        supplier;
    let mut row = values![id, name, tax_number, contact, i64::from(lead_days)];
    row.extend(values![i64::from(interval_days), email, address, payment_days.map(i64::from), i64::from(is_archived)]);
    bulk::write(transaction, &SUPPLIER, row).await
}

impl StockTransaction {
    /// Returns the supplier's id, which is a number.
    pub(crate) async fn put_supplier(&self, who: &str, supplier: Supplier) -> Result<i64, StockError> {
        let transaction = &self.transaction;
        let all = all(transaction).await?;
        supplier.check(&all)?;

        let before = all.get(&supplier.id).map_or(Value::Null, Supplier::for_log);
        let highest = all.keys().filter_map(|id| id.parse().ok()).max().unwrap_or(0);
        let id = match supplier.id.parse() {
            Ok(id) => id,
            Err(_) => db::counters::next(transaction, "supplier", highest).await?,
        };
        let supplier = Supplier { id: id.to_string(), ..supplier };
        let after = supplier.for_log();
        let state = RecordState { id: id.to_string(), stored: json!(supplier) };
        write(transaction, supplier).await?;

        let author = Author { who, at_ms: self.clock.now_ms() };
        LIST.announce(transaction, &self.events, RecordChange { author, before: &before, after: &after, state })
            .await?;
        Ok(id)
    }
}

impl Stock {
    /// Returns its id.
    pub async fn put_supplier(&self, supplier: Supplier) -> Result<String, StockError> {
        let change = self.begin().await?;
        let id = change.put_supplier(&self.author, supplier).await?;
        change.transaction.commit().await?;
        Ok(id.to_string())
    }

    /// Puts back a supplier that was added or changed after the backup.
    pub(crate) async fn redo_supplier(&self, state: RecordState) -> Result<RedoOutcome, DbErr> {
        let Ok(supplier) = serde_json::from_value(state.stored) else { return Ok(RedoOutcome::Lost) };
        let change = self.begin().await?;
        write(&change.transaction, supplier).await?;
        change.transaction.commit().await.map(|()| RedoOutcome::Done)
    }
}
