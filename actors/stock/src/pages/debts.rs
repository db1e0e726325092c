//! What the chain owes its suppliers, and the account of one: its unpaid invoices, its statement and its payments.

use actix_web::web::Query;
use chrono::{Days, NaiveDate};
use db::Executor;
use domain::money::Money;
use domain::validation_error;
use serde::Deserialize;
use sheets::cell;
use web::address::with_query;
use web::body::FormBody;
use web::components::dotted;
use web::forms::lenient::Lenient;
use web::forms::{Choice, Field, FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section, redirect};
use web::report::{ReportBuilder, ReportTable};

use super::context::{StockContext, ViewQuery, parse_day};
use super::listing::address_of;
use super::{DEBTS, PageResult, SUPPLIERS, StockBackend, label};
use crate::debts::NewDebtEntry;
use crate::debts::reading::{self, DebtEntry, SupplierAccount, SupplierStatement};
use crate::documents::claims;
use crate::rights::{ManageStock, ViewDebts};
use crate::rules::debts::{DebtKind, is_far_above};
use crate::{StockError, reports, suppliers};

/// A statement covers this many days unless others are chosen.
const STATEMENT_DAYS: Days = Days::new(90);
/// These refusals are questions, which a ticked box answers.
const QUESTIONS: [&str; 2] = ["bad-overpaid", "bad-credit-claimed"];

#[derive(Deserialize)]
pub(super) struct DebtsQuery {
    supplier: String,
    from: String,
    to: String,
}

/// The forms that make an entry and take one back are sent to the same address.
#[derive(Deserialize)]
pub(super) struct DebtEntryForm {
    #[serde(rename = "do")]
    action: String,
    /// Each drawing of the form has its own, so that a second click does not pay again.
    form_id: String,
    entry_kind: String,
    amount: String,
    day: String,
    pay_by: String,
    settles: String,
    paper: String,
    note: String,
    entry: String,
    is_amount_right: bool,
}

pub(super) fn address(supplier: &str) -> String {
    with_query(DEBTS, [("supplier", supplier)])
}

pub(super) async fn page(
    page: Page<ViewDebts, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<DebtsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DEBTS, view);
    if query.supplier.is_empty() { draw_ageing(context, &query).await } else { draw_account(context, &query).await }
}

async fn draw_ageing(context: &StockContext, query: &DebtsQuery) -> PageResult {
    let day = parse_day("to", &query.to)?.unwrap_or(context.today());
    let rows = reports::debts::ageing(context.db(), day, None).await?;
    let table = reports::debts::table(&rows);
    if context.wants_file() {
        return context.file("debts", table).await;
    }

    let link = |row: usize| Some(address(&rows[row].supplier.id));
    let section = Section::new(context.tr("tab-debts")).note(context.tr("about-stock-debts"));
    let section = section.table_of(&context.l10n, &table, usize::MAX, &context.tr("debts-none"), link);
    let mut section = section.totals(&context.l10n, &table).files(&context.current_address());
    let day_field = Field::new("to", context.tr("debts-on-day"), FieldKind::Day).with(day.to_string());
    section.filter = Some(Form::get(DEBTS, vec![day_field], context.tr("show")));
    section.links.push((context.tr("tab-suppliers"), SUPPLIERS.to_owned()));

    let owed: Money = rows.iter().flat_map(|row| row.ages.0).sum();
    let overdue: Money = rows.iter().map(|row| row.ages.overdue()).sum();
    let advance: Money = rows.iter().map(|row| row.advance).sum();
    let mut figures = vec![("unpaid", context.page.amount(owed)), ("overdue", context.page.amount(overdue))];
    figures.extend(advance.is_positive().then(|| ("advance", context.page.amount(advance))));
    context.render_with(context.tr("tab-debts"), DEBTS, figures, vec![section])
}

async fn draw_account(context: &StockContext, query: &DebtsQuery) -> PageResult {
    let supplier = suppliers::get(context.db(), &query.supplier).await?;
    let today = context.today();
    let to = parse_day("to", &query.to)?.unwrap_or(today);
    let from = parse_day("from", &query.from)?.unwrap_or(to - STATEMENT_DAYS).min(to);
    let snapshot = db::database::snapshot(context.db()).await?;
    let statement = reading::statement(&snapshot, &supplier.id, from..=to).await?;
    // A store further east may have posted tomorrow's delivery already.
    let account = reading::account(&snapshot, &supplier.id, today + Days::new(1)).await?;
    let voided = reading::voided(&snapshot, &supplier.id).await?;
    snapshot.commit().await?;
    if context.wants_file() {
        return context.file("statement", statement_table(&statement, from)).await;
    }

    let mut sections = vec![unpaid_section(context, &account)];
    if context.principal.may(ManageStock) {
        sections.push(entry_section(context, &account, &statement));
    }
    sections.push(statement_section(context, &statement, &supplier.id, [from, to]));
    if !voided.is_empty() {
        let table = entry_columns(&voided, |entry| entry).money("amount", |entry| entry.amount.abs());
        let table = table.text("voided_by", |entry| entry.voided_by.as_deref().unwrap_or_default()).table();
        sections.push(context.table(context.tr("debts-voided"), &table, |_| None).folded());
    }

    let balance = if account.balance.is_negative() { "advance" } else { "owed" };
    let overdue = context.page.amount(account.ages(today).overdue());
    let figures = vec![(balance, context.page.amount(account.balance.abs())), ("overdue", overdue)];
    context.render_with(supplier.name, DEBTS, figures, sections)
}

fn entry_columns<T>(rows: &[T], entry: impl Fn(&T) -> &DebtEntry) -> ReportBuilder<&T> {
    ReportBuilder::new(rows)
        .word("entry", |row| &entry(row).kind)
        .text("day", |row| entry(row).day)
        .text("number", |row| entry(row).document_number())
        .text("paper", |row| entry(row).reference.clone())
}

fn document_link(entry: &DebtEntry) -> Option<String> {
    entry.document.map(|id| address_of(id, ""))
}

fn unpaid_section(context: &StockContext, account: &SupplierAccount) -> Section {
    let days_overdue = |pay_by: NaiveDate| Some((context.today() - pay_by).num_days()).filter(|days| *days > 0);
    let table = entry_columns(&account.unpaid, |invoice| &invoice.entry)
        .text("pay_by", |invoice| context.l10n.day(invoice.entry.pay_by))
        .text("days_overdue", |invoice| {
            days_overdue(invoice.entry.pay_by).map_or(String::new(), |days| days.to_string())
        })
        .money("amount", |invoice| invoice.entry.amount)
        .money("unpaid", |invoice| invoice.unpaid.minor())
        .summed()
        .table();
    context.table(context.tr("debts-unpaid"), &table, |row| document_link(&account.unpaid[row].entry))
}

/// The first row has the balance with which the period began.
fn statement_table(statement: &SupplierStatement, from: NaiveDate) -> ReportTable {
    let rows = [None].into_iter().chain(statement.lines.iter().map(Some));
    let part = |amount: i64| Some(amount).filter(|amount| *amount > 0);
    ReportBuilder::new(rows)
        .word("entry", |line| line.map_or("opening_balance", |line| &line.entry.kind))
        .text("day", |line| line.map_or(from, |line| line.entry.day))
        .text("number", |line| line.map(|line| line.entry.document_number()).unwrap_or_default())
        .text("paper", |line| line.map_or("", |line| &line.entry.reference))
        .text("note", |line| line.map_or("", |line| &line.entry.note))
        .money("charged", |line| line.and_then(|line| part(line.entry.amount)))
        .summed()
        .money("paid_or_credited", |line| line.and_then(|line| part(-line.entry.amount)))
        .summed()
        .money("owed", |line| line.map_or(statement.opening, |line| line.balance).minor())
        .table()
}

fn statement_section(
    context: &StockContext,
    statement: &SupplierStatement,
    supplier: &str,
    [from, to]: [NaiveDate; 2],
) -> Section {
    let link = |row: usize| document_link(&statement.lines.get(row.checked_sub(1)?)?.entry);
    let table = statement_table(statement, from);
    let mut section = context.table(context.tr("debts-statement"), &table, link).files(&context.current_address());
    section.facts.push((context.tr("debts-closing"), context.page.amount(statement.closing)));
    let day_field = |name, day: NaiveDate| context.filter(name, FieldKind::Day).with(day.to_string());
    let filter = Form::get(DEBTS, vec![day_field("from", from), day_field("to", to)], context.tr("show"));
    section.filter = Some(filter.hidden("supplier", supplier));
    section.links.push((context.tr("debts-supplier"), with_query(SUPPLIERS, [("id", supplier)])));
    section
}

fn entry_choice(context: &StockContext, entry: &DebtEntry, amount: Money) -> Choice {
    let name = format!("{} {}", context.l10n.word(&entry.kind), entry.document_number());
    let day = context.l10n.day(entry.day);
    choice(entry.id.to_string(), dotted(&[name.trim(), &entry.reference, &day, &context.page.amount(amount)]))
}

fn entry_section(context: &StockContext, account: &SupplierAccount, statement: &SupplierStatement) -> Section {
    let mut invoices = vec![choice("", context.tr("settles-oldest"))];
    let unpaid = account.unpaid.iter().take(ROWS_SHOWN);
    invoices.extend(unpaid.map(|invoice| entry_choice(context, &invoice.entry, invoice.unpaid)));
    let kinds = context.word_choices(DebtKind::ENTERED.map(<&str>::from));
    let mut fields = vec![
        context.field("entry_kind", FieldKind::Choice(kinds)).heading(context.tr("about")),
        context.field("amount", FieldKind::Amount),
        context.field("day", FieldKind::Day).with(context.today().to_string()),
        context.field("settles", FieldKind::Choice(invoices)),
        context.field("paper", FieldKind::Text),
        context.field("note", FieldKind::Text),
        Field::new("pay_by", label(&context.l10n, "pay_by"), FieldKind::Day)
            .optional()
            .help(context.tr("debts-pay-by-help")),
    ];
    if context.errors().iter().any(|invalid| QUESTIONS.contains(&invalid.key)) {
        fields.insert(2, context.field("is_amount_right", FieldKind::Flag));
    }
    let form = Form::post("", context.current_address(), vec![button("enter", context.tr("save"))]);
    let form = form.fields(fields);
    let mut section = Section::new(context.tr("debts-enter")).note(context.tr("debts-enter-note"));
    section.forms.push(form.main_action(context.tr("debts-enter")));

    let entered = statement.lines.iter().rev().filter(|line| line.entry.document.is_none()).take(ROWS_SHOWN);
    let entered = entered.map(|line| entry_choice(context, &line.entry, Money::from_minor(line.entry.amount).abs()));
    let entered = Vec::from_iter(entered);
    if !entered.is_empty() {
        let void = button("void", context.tr("debts-void")).asks(context.tr("debts-void-sure"));
        let form = Form::post(context.tr("debts-void"), context.current_address(), vec![void]);
        section.forms.push(form.fields(vec![context.field("entry", FieldKind::Choice(entered))]));
    }
    section
}

pub(super) async fn act(
    page: Page<ManageStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<DebtsQuery>>,
    FormBody(form): FormBody<Lenient<DebtEntryForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DEBTS, view);
    match save(context, &query.supplier, &form).await {
        Ok(()) => Ok(redirect(&context.address_with("done", "saved"))),
        // The account is shown only to those who may see it.
        Err(error) if !context.principal.may(ViewDebts) => Err(error.into()),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw_account(context, &query).await
        }
    }
}

async fn save(context: &StockContext, supplier: &str, form: &Lenient<DebtEntryForm>) -> Result<(), StockError> {
    let stock = context.stock();
    let who = &context.principal.name;
    if form.action == "void" {
        let id = form.entry.parse().map_err(|_| validation_error!("entry", "bad-empty"))?;
        return stock.void_debt(who, supplier, id).await;
    }

    let amount = cell::optional("amount", &form.amount, |text| cell::money(text, context.decimals()))?;
    let entry = NewDebtEntry {
        kind: form.entry_kind.parse().map_err(|_| validation_error!("entry_kind", "bad-empty"))?,
        amount: amount.ok_or_else(|| validation_error!("amount", "bad-empty"))?,
        day: Some(parse_day("day", &form.day)?.unwrap_or(context.today())),
        pay_by: parse_day("pay_by", &form.pay_by)?,
        settles: cell::optional("settles", &form.settles, |id| {
            id.parse().map_err(|_| validation_error!("", "bad-no-invoice"))
        })?,
        reference: form.paper.clone(),
        note: form.note.clone(),
    };
    // Only the page can ask, and only its form has an id.
    let is_questioned = !form.form_id.is_empty() && !form.is_amount_right && context.principal.may(ViewDebts);
    let change = stock.begin().await?;
    if is_questioned {
        question(context, &change.transaction, supplier, &entry).await?;
    }
    change.enter_debt(who, supplier, entry).await?;
    Ok(change.transaction.commit().await?)
}

/// Refuses an amount that is more likely a slip than meant.
async fn question(
    context: &StockContext,
    db: &dyn Executor,
    supplier: &str,
    entry: &NewDebtEntry,
) -> Result<(), StockError> {
    match entry.kind {
        DebtKind::Payment => {
            let owed = reading::account(db, supplier, context.today() + Days::new(1)).await?.balance.max(Money::ZERO);
            if is_far_above(entry.amount, owed) {
                return Err(validation_error!("amount", "bad-overpaid", owed = context.page.amount(owed)).into());
            }
        }
        DebtKind::OtherCredit if !claims::of_amount(db, supplier, entry.amount).await?.is_empty() => {
            return Err(validation_error!("amount", "bad-credit-claimed").into());
        }
        _ => {}
    }
    Ok(())
}
