//! Writes the accounts of suppliers: an entry for each posted invoice, return and credit note, and for each payment.

pub mod reading;

use chrono::{Days, NaiveDate, TimeDelta};
use db::trail::{self, TrailAction};
use db::{Executor, QueryExt, SelectExt, counters};
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::stock::document::StockDocument;
use domain::validation::{ValidationError, check_amount, check_year};
use domain::{require, validation_error};
use migrations::stock::stock_debt::{Column, Entity, Model};
use schemars::JsonSchema;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter};
use serde::{Deserialize, Serialize};

use crate::recovery::{self, StockStep};
use crate::rows::values;
use crate::rules::debts::{DebtKind, owed_for};
use crate::rules::document::{TEXT_CHARS_MAX, check_day_open, check_optional_text};
use crate::{Stock, StockError, StockTransaction, suppliers};

const REFERENCE_CHARS_MAX: usize = 60;

/// A payment, or another entry that no stock document makes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct NewDebtEntry {
    #[schemars(with = "String", extend("enum" = ["payment", "refund", "other_debt", "other_credit"]))]
    pub kind: DebtKind,
    /// It is above zero, and includes VAT.
    pub amount: Money,
    /// Without it the entry is of today.
    pub day: Option<NaiveDate>,
    /// A debt must be paid by this day, or else on its own.
    pub pay_by: Option<NaiveDate>,
    /// It is the id of the entry that a payment or a credit is for. Without it, what is due first is paid first.
    pub settles: Option<i64>,
    /// It is the number of the bank transfer or of the supplier's paper.
    #[serde(default)]
    pub reference: String,
    #[serde(default)]
    pub note: String,
}

impl NewDebtEntry {
    fn check(&self, day: NaiveDate, change: &StockTransaction) -> Result<(), ValidationError> {
        require!(DebtKind::ENTERED.contains(&self.kind), "kind", "bad-from-document");
        require!(self.amount.is_positive(), "amount", "bad-not-above-zero");
        check_amount("amount", self.amount, AMOUNT_MAX)?;
        check_year("day", Some(day))?;
        check_year("pay_by", self.pay_by)?;
        // The head office may be a time zone behind the one who enters it.
        require!(day <= change.now.date_naive() + Days::new(1), "day", "bad-future");
        check_day_open(day, change.closed)?;
        require!(self.pay_by.is_none() || self.kind == DebtKind::OtherDebt, "pay_by", "bad-only-for-debts");
        require!(self.settles.is_none() || !self.kind.adds_to_debt(), "settles", "bad-only-for-payments");
        check_optional_text("reference", &self.reference, REFERENCE_CHARS_MAX)?;
        check_optional_text("note", &self.note, TEXT_CHARS_MAX)
    }
}

pub(crate) async fn of_document(db: &dyn Executor, document: i64) -> Result<Option<Model>, DbErr> {
    Entity::find().filter(Column::Document.eq(document)).fetch_optional(db).await
}

async fn add_to_balance(change: &StockTransaction, supplier: &str, minor: i64) -> Result<(), DbErr> {
    let update = "UPDATE stock_supplier SET balance = balance + $1 WHERE id = $2";
    db::sql(update, values![minor, supplier]).execute(&change.transaction).await.map(drop)
}

/// An entry with the id 0 gets the next one.
async fn insert(change: &StockTransaction, entry: Model) -> Result<i64, DbErr> {
    let transaction = &change.transaction;
    let highest = db::sql("SELECT MAX(id) FROM stock_debt", []).fetch_value(transaction).await?;
    let id = match entry.id {
        0 => counters::next(transaction, "supplier entry", highest.unwrap_or(0)).await?,
        kept => kept,
    };
    add_to_balance(change, &entry.supplier, entry.amount).await?;
    Entity::insert(Model { id, ..entry }.into_active_model()).execute(transaction).await?;
    Ok(id)
}

/// Enters what a document that is being posted adds to its supplier's account, or takes off it.
pub(crate) async fn note_document(
    change: &StockTransaction,
    who: &str,
    document: &StockDocument,
) -> Result<(), StockError> {
    let Some(kind) = DebtKind::of(document.kind) else { return Ok(()) };
    let transaction = &change.transaction;
    let amount = kind.signed(owed_for(document)?).minor();
    let replaced = of_document(transaction, document.replaces).await?;
    // The original is older than these accounts, so it was paid outside them.
    if document.replaces != 0 && replaced.is_none() {
        return Ok(());
    }

    let day = document.day();
    let payment_days = suppliers::get(transaction, &document.party).await?.payment_days.filter(|_| kind.adds_to_debt());
    let by_terms = document.invoice_day.unwrap_or(day) + Days::new(payment_days.unwrap_or(0).into());
    let credited = of_document(transaction, document.basis).await?.filter(|_| !kind.adds_to_debt());
    let entry = Model {
        id: change.origin.debt_entry.unwrap_or(0),
        supplier: document.party.clone(),
        store: document.store.clone(),
        kind: <&str>::from(kind).to_owned(),
        day,
        pay_by: document.pay_by.unwrap_or(by_terms),
        amount,
        document: Some(document.id),
        settles: credited.map(|delivery| delivery.id),
        reference: document.reference.clone(),
        note: String::new(),
        who: who.to_owned(),
        voided_by: None,
    };
    let id = insert(change, entry).await?;
    if let Some(replaced) = replaced.filter(|replaced| replaced.supplier == document.party) {
        let payments = Entity::update_many().filter(Column::Settles.eq(replaced.id));
        payments.col_expr(Column::Settles, Expr::value(id)).execute(transaction).await?;
    }
    Ok(())
}

/// Gives the entry of a document the day that the document has now. A term of payment that counts from it moves too.
pub(crate) async fn follow_day(change: &StockTransaction, document: &StockDocument) -> Result<(), DbErr> {
    let Some(entry) = of_document(&change.transaction, document.id).await? else { return Ok(()) };
    let is_fixed = document.pay_by.is_some() || document.invoice_day.is_some();
    let pay_by = if is_fixed { entry.pay_by } else { entry.pay_by - (entry.day - document.day()) };
    set_days(change, &entry, document.day(), pay_by).await
}

/// Moves payments and other entries without a document back by `days`, and at least to today, if their day has not come. Returns how many they were.
pub(crate) async fn bring_back_entries(
    change: &StockTransaction,
    today: NaiveDate,
    days: TimeDelta,
) -> Result<u64, DbErr> {
    let ahead = Entity::find().filter(Column::Document.is_null()).filter(Column::Day.gt(today + Days::new(1)));
    let entries = ahead.fetch_all(&change.transaction).await?;
    for entry in &entries {
        let day = today.min(entry.day - days);
        set_days(change, entry, day, entry.pay_by - (entry.day - day)).await?;
    }
    Ok(entries.len() as u64)
}

async fn set_days(change: &StockTransaction, entry: &Model, day: NaiveDate, pay_by: NaiveDate) -> Result<(), DbErr> {
    let update = Entity::update_many().filter(Column::Id.eq(entry.id));
    let update = update.col_expr(Column::Day, Expr::value(day)).col_expr(Column::PayBy, Expr::value(pay_by));
    update.execute(&change.transaction).await.map(drop)
}

async fn void(change: &StockTransaction, who: &str, entry: &Model) -> Result<(), DbErr> {
    add_to_balance(change, &entry.supplier, -entry.amount).await?;
    let update = Entity::update_many().filter(Column::Id.eq(entry.id)).col_expr(Column::VoidedBy, Expr::value(who));
    update.execute(&change.transaction).await.map(drop)
}

/// What was paid for the document then counts towards the supplier's other invoices.
pub(crate) async fn void_document(change: &StockTransaction, who: &str, document: i64) -> Result<(), DbErr> {
    match of_document(&change.transaction, document).await? {
        Some(entry) => void(change, who, &entry).await,
        None => Ok(()),
    }
}

/// The trail keeps this of an entry that no document has made.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct EnteredDebt {
    id: i64,
    supplier: String,
    kind: String,
    day: NaiveDate,
    pay_by: NaiveDate,
    amount: i64,
    settles: Option<i64>,
    reference: String,
    note: String,
}

impl EnteredDebt {
    fn into_entry(self, who: &str) -> Model {
        let EnteredDebt { id, supplier, kind, day, pay_by, amount, settles, reference, note } = self;
        let who = who.to_owned();
        let store = String::new();
        Model {
            id,
            supplier,
            store,
            kind,
            day,
            pay_by,
            amount,
            document: None,
            settles,
            reference,
            note,
            who,
            voided_by: None,
        }
    }
}

pub(crate) async fn enter_again(
    change: &StockTransaction,
    who: &str,
    mut entered: EnteredDebt,
) -> Result<(), StockError> {
    let transaction = &change.transaction;
    if Entity::find_by_id(entered.id).fetch_optional(transaction).await?.is_some() {
        return Ok(());
    }
    suppliers::get(transaction, &entered.supplier).await?;
    // Its invoice may not have come back.
    let invoice = Entity::find_by_id(entered.settles.unwrap_or(0)).fetch_optional(transaction).await?;
    entered.settles = invoice.map(|invoice| invoice.id);
    Ok(insert(change, entered.into_entry(who)).await.map(drop)?)
}

pub(crate) async fn void_again(change: &StockTransaction, who: &str, id: i64) -> Result<(), StockError> {
    let entry = Entity::find_by_id(id).fetch_optional(&change.transaction).await?.ok_or(StockError::Unknown)?;
    if entry.voided_by.is_none() {
        void(change, who, &entry).await?;
    }
    Ok(())
}

impl Stock {
    /// Enters a payment or another entry on a supplier's account, and returns its id.
    pub async fn enter_debt(&self, who: &str, supplier: &str, new: NewDebtEntry) -> Result<i64, StockError> {
        let change = self.begin().await?;
        let id = change.enter_debt(who, supplier, new).await?;
        change.transaction.commit().await?;
        Ok(id)
    }
}

impl StockTransaction {
    /// Returns the id of the entry.
    pub(crate) async fn enter_debt(&self, who: &str, supplier: &str, new: NewDebtEntry) -> Result<i64, StockError> {
        let day = new.day.unwrap_or(self.now.date_naive());
        new.check(day, self)?;
        let supplier = suppliers::get(&self.transaction, supplier).await?.id;
        if let Some(id) = new.settles {
            let invoice = Entity::find_by_id(id).fetch_optional(&self.transaction).await?;
            if !invoice.is_some_and(|it| it.supplier == supplier && it.amount > 0 && it.voided_by.is_none()) {
                return Err(validation_error!("settles", "bad-no-invoice").into());
            }
        }

        let mut entered = EnteredDebt {
            id: 0,
            supplier,
            kind: <&str>::from(new.kind).to_owned(),
            day,
            pay_by: new.pay_by.unwrap_or(day),
            amount: new.kind.signed(new.amount).minor(),
            settles: new.settles,
            reference: new.reference,
            note: new.note,
        };
        let entry = entered.clone().into_entry(who);
        let id = insert(self, entry.clone()).await?;
        entered.id = id;
        self.note_debt_in_trail(who, &entry, StockStep::DebtEntered(entered)).await?;
        Ok(id)
    }

    async fn note_debt_in_trail(&self, who: &str, entry: &Model, step: StockStep) -> Result<(), StockError> {
        let verb = if matches!(step, StockStep::DebtVoided(_)) { "reversed" } else { "posted" };
        let supplier = suppliers::get(&self.transaction, &entry.supplier).await?;
        let subject = format!("{}, {}", web::texts::humanise(&entry.kind), supplier.name);
        let amount = Money::from_minor(entry.amount).abs();
        let mut details = vec![entry.day.to_string(), amount.to_string(), entry.reference.clone(), entry.note.clone()];
        details.retain(|detail| !detail.is_empty());
        let action = TrailAction::new(crate::RECOVERY.area, verb, &subject).by(who).with_details(&details.join("; "));
        Ok(trail::write(&self.transaction, &action.redone_by(recovery::redo(who, step))).await.map(drop)?)
    }
}

impl Stock {
    /// Takes back an entry that somebody has made. That of a document goes when the document is reversed.
    pub(crate) async fn void_debt(&self, who: &str, supplier: &str, id: i64) -> Result<(), StockError> {
        let change = self.begin().await?;
        let entry = Entity::find_by_id(id).fetch_optional(&change.transaction).await?;
        let entry = entry.filter(|entry| entry.supplier == supplier).ok_or(StockError::Unknown)?;
        if entry.document.is_some() {
            return Err(validation_error!("", "bad-from-document").into());
        }
        if entry.voided_by.is_some() {
            return Ok(());
        }
        check_day_open(entry.day, change.closed)?;
        change.note_debt_in_trail(who, &entry, StockStep::DebtVoided(id)).await?;
        void(&change, who, &entry).await?;
        Ok(change.transaction.commit().await?)
    }
}
