//! Checks and stores what the office enters about cash. A wrong entry is voided, and never changed.

use std::ops::RangeInclusive;

use chrono::{DateTime, FixedOffset, NaiveDate, TimeDelta};
use db::changes::{self, LoggedChange};
use db::database::Database;
use db::trail::Redo;
use db::{Executor, QueryExt, SelectExt};
use domain::books::{ExpenseCategory, MoveKind};
use domain::expect_that;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::validation::{ValidationError, ValidationErrors, check_amount, check_text};
use domain::vat::VatRate;
use domain::word::{from_word, word_of};
use migrations::trade::cash_entry::{ActiveModel, Column, Entity, Model};
use program::books;
use program::feature::NodeContext;
use program::records::Author;
use runtime::clock::Clock;
use schemars::JsonSchema;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sheets::cell::{self, DateOrder};
use strum::VariantArray;
use uuid::Uuid;

use super::drawers::{self, DrawerId};
use super::postings;

/// No country has a higher rate.
const TAX_PERCENT_MAX: u32 = 27;
/// Its entries in the log of changes have this area.
pub(crate) const AREA: &str = "cash";
const REDO: &str = "cash_entry";
const NOTE_CHARS_MAX: usize = 200;
/// An earlier time has most likely a mistyped month or year.
const BACKDATED_MAX: TimeDelta = TimeDelta::days(31);
/// One query reads no more.
const ENTRIES_MAX: u64 = 20_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, VariantArray)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub(crate) enum CashEntryKind {
    /// The safe holds this amount.
    Count,
    /// It has left the safe for the bank.
    Banking,
    /// The bank has credited this amount for the banking whose id is `about`.
    Arrival,
    FromBank,
    /// The owner has put it into the safe from their own money.
    FromOwner,
    /// It was paid out of the safe. The note says what for.
    PaidOut,
    /// The team got it from the safe, for tips that were paid by card.
    Tips,
    /// It gives a till's paid-out, which is `about`, its category and its tax. It replaces an earlier one.
    Expense,
    /// It has a note on the count, the arrival or the drawer `about`, or what a second count has found in that drawer.
    /// It replaces an earlier one.
    Explanation,
}

impl CashEntryKind {
    pub(crate) fn safe_move(self) -> Option<MoveKind> {
        match self {
            CashEntryKind::Banking => Some(MoveKind::Banking),
            CashEntryKind::FromBank => Some(MoveKind::FromBank),
            CashEntryKind::FromOwner => Some(MoveKind::FromOwner),
            CashEntryKind::PaidOut => Some(MoveKind::SafePaidOut),
            CashEntryKind::Tips => Some(MoveKind::SafeTips),
            CashEntryKind::Count | CashEntryKind::Arrival | CashEntryKind::Expense | CashEntryKind::Explanation => None,
        }
    }
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(crate) struct NewCashEntry {
    pub(crate) store: String,
    pub(crate) kind: CashEntryKind,
    /// An explanation may lack it, and leaves out a float that stayed in the drawer. An expense has that of its paid-out.
    #[serde(default)]
    pub(crate) amount: Option<Money>,
    /// It is by the store's clock, as in "2027-01-31T18:30", and at most 31 days ago. The default is now.
    #[serde(default)]
    pub(crate) at: Option<String>,
    #[serde(default)]
    pub(crate) note: String,
    /// It is the id of another entry, a drawer as "TILL/SHIFT", or a till's paid-out as "TILL/SHIFT/AT_MS".
    #[serde(default)]
    pub(crate) about: String,
    /// Only what was paid out has it.
    #[serde(default)]
    pub(crate) category: Option<ExpenseCategory>,
    /// The amount includes this tax, which the business reclaims. It needs a category.
    #[serde(default)]
    pub(crate) tax: Option<Money>,
}

#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CashEntry {
    pub(crate) id: String,
    pub(crate) store: String,
    pub(crate) kind: CashEntryKind,
    pub(crate) at_ms: i64,
    /// It is the business day of `at_ms`.
    pub(crate) day: NaiveDate,
    pub(crate) amount: Option<Money>,
    pub(crate) note: String,
    pub(crate) about: String,
    pub(crate) who: String,
    /// A count or an arrival was this much above the books, or the office's count of a drawer that no till had closed.
    pub(crate) difference: Option<Money>,
    pub(crate) is_void: bool,
    pub(crate) category: Option<ExpenseCategory>,
    pub(crate) tax: Option<Money>,
}

#[derive(Debug, derive_more::From)]
pub(crate) enum CashEntryError {
    Invalid(Vec<ValidationError>),
    Database(DbErr),
}

impl CashEntry {
    /// The office counts all of a drawer that it takes for lost, and only the bag of one that is closed.
    pub(crate) fn is_of_whole_drawer(&self) -> bool {
        self.kind == CashEntryKind::Explanation && self.difference.is_some()
    }

    fn of_row(row: Model) -> Result<CashEntry, DbErr> {
        let Model { id, store, at_ms, kind, amount, note, about, who, difference, is_void, day, category, tax } = row;
        let kind = from_word(&kind)
            .ok_or_else(|| DbErr::Custom(format!("the cash entry {id} has the unknown kind {kind}")))?;
        let amount = amount.map(Money::from_minor);
        let difference = difference.map(Money::from_minor);
        let category = category.as_deref().and_then(from_word);
        let tax = tax.map(Money::from_minor);
        Ok(CashEntry { id, store, kind, at_ms, amount, note, about, who, difference, is_void, day, category, tax })
    }

    async fn put(&self, db: &DatabaseTransaction) -> Result<(), DbErr> {
        let CashEntry { id, store, kind, at_ms, amount, note, about, who, difference, is_void, day, category, tax } =
            self.clone();
        let category = category.map(|category| word_of(&category).to_owned());
        let tax = tax.map(Money::minor);
        let kind = word_of(&kind).to_owned();
        let amount = amount.map(Money::minor);
        let difference = difference.map(Money::minor);
        let row = ActiveModel::from(Model {
            id,
            store,
            at_ms,
            kind,
            amount,
            note,
            about,
            who,
            difference,
            is_void,
            day,
            category,
            tax,
        });
        let voiding = OnConflict::column(Column::Id).update_column(Column::IsVoid).to_owned();
        Entity::insert(row).on_conflict(voiding).execute(db).await?;
        postings::post_entry(db, self).await
    }

    async fn write(&self, transaction: &DatabaseTransaction, author: Author<'_>) -> Result<(), DbErr> {
        let kind = word_of(&self.kind);
        let expense = self.category.map(|category| format!("expense_{}", word_of(&category)));
        let fields =
            json!({ "kind": kind, "amount": self.amount, "note": self.note, "expense": expense, "tax": self.tax });
        let change = if self.is_void {
            LoggedChange::between(AREA, &self.store, &fields, &Value::Null)
        } else {
            LoggedChange::between(AREA, &self.store, &Value::Null, &fields)
        };
        let change = LoggedChange { store: self.store.clone(), name: self.note.clone(), ..change };
        self.put(transaction).await?;
        let redo = Redo::of_record(REDO, &self.id, self);
        changes::write(transaction, author.who, author.at_ms, [change.redone_by(redo)]).await
    }
}

/// Selects the entries that are not void, in the order of their times.
pub(crate) fn live() -> Select<Entity> {
    Entity::find().filter(Column::IsVoid.eq(false)).order_by_asc(Column::AtMs).order_by_asc(Column::Id)
}

pub(crate) fn of_kind(kind: CashEntryKind) -> Select<Entity> {
    live().filter(Column::Kind.eq(word_of(&kind)))
}

pub(crate) async fn read(db: &dyn Executor, select: Select<Entity>) -> Result<Vec<CashEntry>, DbErr> {
    select.limit(ENTRIES_MAX).fetch_all(db).await?.into_iter().map(CashEntry::of_row).collect()
}

pub(crate) async fn find(db: &dyn Executor, id: &str) -> Result<Option<CashEntry>, DbErr> {
    Entity::find_by_id(id).fetch_optional(db).await?.map(CashEntry::of_row).transpose()
}

/// Matches the entries that no other entry is about.
pub(crate) fn is_unanswered() -> Expr {
    Expr::cust(
        "NOT EXISTS (SELECT 1 FROM cash_entry a WHERE a.store = cash_entry.store AND a.about = cash_entry.id \
         AND NOT a.is_void)",
    )
}

/// Lists the bankings of these times that nobody has confirmed, the oldest first.
pub(crate) async fn in_transit(
    db: &dyn Executor,
    store: Option<&str>,
    times: RangeInclusive<i64>,
) -> Result<Vec<CashEntry>, DbErr> {
    let select = of_kind(CashEntryKind::Banking)
        .filter(Column::AtMs.between(*times.start(), *times.end()))
        .filter(is_unanswered());
    read(db, store.into_iter().fold(select, |select, store| select.filter(Column::Store.eq(store)))).await
}

/// `clock` is the store's. Whoever calls it has checked that the store exists and is the visitor's.
pub(crate) async fn add(
    database: &Database,
    clock: &Clock,
    author: Author<'_>,
    new: NewCashEntry,
) -> Result<CashEntry, CashEntryError> {
    let reader = &database.reader;
    let NewCashEntry { store, kind, amount, at, note, about, category, tax } = new;
    let paid_out = if kind == CashEntryKind::Expense { drawers::paid_out(reader, &store, &about).await? } else { None };
    let amount = paid_out.as_ref().map(|paid| paid.amount).or(amount);
    let note = note.trim().to_owned();
    let mut errors = ValidationErrors::default();
    let moment = errors.note(moment_of(clock, at.as_deref()));
    let at_ms = moment.timestamp_millis();
    match amount {
        Some(amount) => errors.note(check_amount("amount", amount, AMOUNT_MAX)),
        None => expect_that!(errors, kind == CashEntryKind::Explanation, "amount", "bad-empty"),
    }
    expect_that!(errors, kind.safe_move().is_none() || amount != Some(Money::ZERO), "amount", "bad-cash-zero");
    let needs_note = kind == CashEntryKind::PaidOut || (kind == CashEntryKind::Explanation && amount.is_none());
    if needs_note || !note.is_empty() {
        errors.note(check_text("note", &note, NOTE_CHARS_MAX));
    }

    let is_spent = matches!(kind, CashEntryKind::PaidOut | CashEntryKind::Expense);
    expect_that!(errors, is_spent || category.is_none(), "category", "bad-cash-category");
    expect_that!(
        errors,
        category.is_some() || (kind != CashEntryKind::Expense && tax.is_none()),
        "category",
        "bad-empty"
    );
    let is_taxed = category.is_none_or(ExpenseCategory::is_purchase);
    let tax_max = VatRate::percent(TAX_PERCENT_MAX).contained_in(amount.unwrap_or_default());
    let is_within = |tax: Money| tax.is_zero() || (is_taxed && tax.is_positive() && tax <= tax_max);
    expect_that!(errors, tax.is_none_or(is_within), "tax", "bad-cash-tax");

    let mut expected = None;
    match kind {
        CashEntryKind::Expense => expect_that!(errors, paid_out.is_some(), "about", "bad-cash-paid-out"),
        CashEntryKind::Arrival => {
            let banking = find(reader, &about).await?;
            let is_banking = |it: &CashEntry| it.kind == CashEntryKind::Banking && it.store == store && !it.is_void;
            expected = banking.filter(is_banking).and_then(|banking| banking.amount);
            expect_that!(errors, expected.is_some(), "about", "bad-cash-banking");
        }
        CashEntryKind::Explanation
            if find(reader, &about).await?.is_some_and(|it| it.store == store && it.difference.is_some()) =>
        {
            expect_that!(errors, amount.is_none(), "amount", "bad-cash-about");
        }
        CashEntryKind::Explanation => {
            let id = DrawerId::with_key(&store, &about);
            let shift = match &id {
                Some(id) => id.shift(reader).await?,
                None => None,
            };
            let is_closed = shift.is_some_and(|shift| shift.closed_ms.is_some());
            let mut is_overdue = false;
            if let Some(id) = id.filter(|_| !is_closed)
                && let Some(drawer) = drawers::one(reader, &id).await?
            {
                expected = Some(drawer.expected());
                is_overdue = drawer.is_overdue(at_ms);
            }
            expect_that!(errors, is_closed || is_overdue, "about", "bad-cash-drawer");
            expect_that!(errors, is_closed || !is_overdue || amount.is_some(), "amount", "bad-empty");
            expect_that!(errors, at.is_none(), "at", "bad-cash-now");
        }
        _ => expect_that!(errors, about.is_empty(), "about", "bad-cash-about"),
    }
    errors.or(())?;

    let difference = amount.zip(expected).map(|(amount, expected)| amount - expected);
    let id = Uuid::now_v7().to_string();
    let who = author.who.to_owned();
    let day = clock.day_of(paid_out.as_ref().map_or(moment, |paid| clock.local(paid.at_ms)));
    // The log of changes then says which paid-out it is.
    let note = paid_out.filter(|_| note.is_empty()).map_or(note, |paid| paid.reason);
    let entry =
        CashEntry { id, store, kind, at_ms, amount, note, about, who, difference, is_void: false, day, category, tax };
    let transaction = database.begin().await?;
    if kind == CashEntryKind::Expense {
        let earlier = of_kind(kind).filter(Column::Store.eq(&entry.store)).filter(Column::About.eq(&entry.about));
        for replaced in read(&transaction, earlier).await? {
            CashEntry { is_void: true, ..replaced }.write(&transaction, author).await?;
        }
    }
    entry.write(&transaction, author).await?;
    // Posting a count has worked out its difference.
    let stored = find(&transaction, &entry.id).await?.unwrap_or(entry);
    transaction.commit().await?;
    Ok(stored)
}

fn moment_of(clock: &Clock, typed: Option<&str>) -> Result<DateTime<FixedOffset>, ValidationError> {
    let now = clock.now();
    let typed = cell::optional("at", typed.unwrap_or_default(), |text| cell::moment(text, DateOrder::Unknown))?;
    let Some(typed) = typed else { return Ok(now) };
    let is_recent = (now.naive_local() - BACKDATED_MAX..=now.naive_local()).contains(&typed);
    domain::require!(is_recent, "at", "bad-cash-time", max = BACKDATED_MAX.num_days());
    clock.instant_of(typed).map_err(|skipped| skipped.for_field("at"))
}

/// What is about an entry is voided with it. Voiding it again changes nothing.
pub(crate) async fn void(database: &Database, author: Author<'_>, entry: CashEntry) -> Result<(), DbErr> {
    let transaction = database.begin().await?;
    let about_it = live().filter(Column::Store.eq(&entry.store)).filter(Column::About.eq(&entry.id));
    for live in read(&transaction, about_it).await?.into_iter().chain([entry]).filter(|it| !it.is_void) {
        CashEntry { is_void: true, ..live }.write(&transaction, author).await?;
    }
    transaction.commit().await
}

pub(crate) fn redo_after_restores(context: &NodeContext) {
    books::redo_after_closings(context, REDO, CashEntry::put);
}
