//! Lists the moves of a safe and the office's entries, and voids a wrong one.

use actix_web::web::Query;
use chrono::{Days, NaiveDate};
use domain::money::Money;
use domain::word::word_of;
use migrations::trade::cash_entry::{Column, Entity};
use program::staff::WorkTime;
use runtime::clock::DAY_MS;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder};
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::components::dotted;
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewSales;
use web::table::{Cell, TableOf};

use super::entry_form::{category_name, dialog_address, entry_name};
use super::{
    CashPage, CashState, HISTORY, PATH, find_entry, inbox, over_or_short, read_staff, require_store, till_name,
    void_entry,
};
use crate::cash::drawers::{self, TillPaidOut};
use crate::cash::entries::{self, CashEntry, CashEntryKind};
use crate::cash::safe::{SafeBook, SafeLine};
use crate::rights::KeepCash;

pub(super) const SHOWN_DAYS: i64 = 100;
const LINES_MAX: usize = 2_000;

#[derive(Default, Deserialize)]
pub(super) struct HistoryForm {
    store: String,
    /// The visitor is asked whether to void this one.
    entry: String,
    voided: bool,
    /// Without it, the page has the last hundred days.
    day: Option<NaiveDate>,
}

pub(super) async fn page(page: Page<ViewSales, CashState>, query: Query<Lenient<HistoryForm>>) -> HttpResult {
    let page = page.erase_right();
    let store = query.store.as_str();
    if store.is_empty() {
        return Ok(redirect(PATH));
    }
    require_store(&page, store)?;
    let reader = &page.database.reader;
    let clock = page.clock.of_store(store);
    let start_ms = |day| clock.instant_from(clock.day_rule().start_of(day)).timestamp_millis();
    let day = query.day.filter(|day| (NaiveDate::default()..=clock.today()).contains(day));
    let since_ms = day.map_or(page.clock.now_ms() - SHOWN_DAYS * DAY_MS, start_ms);
    let times = since_ms..=day.map_or(i64::MAX, |day| start_ms(day + Days::new(1)) - 1);
    let mut book = SafeBook::read(reader, store, since_ms).await.map_err(HttpError::internal)?;
    book.lines.retain(|line| day.is_none() || times.contains(&line.at_ms));
    let entered = entries::live().filter(Column::Store.eq(store)).filter(Column::AtMs.gte(since_ms));
    let mut remarks = entries::read(reader, entered).await.map_err(HttpError::internal)?;
    let expenses = Vec::from_iter(remarks.extract_if(.., |entry| entry.kind == CashEntryKind::Expense));
    let paid_outs = drawers::paid_outs(reader, store, times.clone()).await.map_err(HttpError::internal)?;
    remarks.retain(|entry| matches!(entry.kind, CashEntryKind::Arrival | CashEntryKind::Explanation));
    remarks.retain(|entry| times.contains(&entry.at_ms));

    let mut sections = Vec::new();
    if !query.entry.is_empty() && page.may(KeepCash) {
        sections.push(voiding_section(&page, &find_entry(&page, &query.entry).await?));
    }
    sections.extend((!paid_outs.is_empty()).then(|| paid_out_section(&page, store, &paid_outs, &expenses)));
    sections.push(safe_section(&page, store, &book.lines).await?);
    sections.extend((!remarks.is_empty()).then(|| entries_section(&page, "cash-remarks", &remarks)));
    let voided = Entity::find()
        .filter(Column::Store.eq(store))
        .filter(Column::AtMs.between(*times.start(), *times.end()))
        .filter(Column::IsVoid.eq(true));
    let voided = entries::read(reader, voided.order_by_asc(Column::AtMs)).await.map_err(HttpError::internal)?;
    sections.extend((!voided.is_empty()).then(|| entries_section(&page, "cash-voided-entries", &voided).folded()));
    let flash = Flash::done(query.voided.then(|| page.tr("cash-voided")));
    let chosen_day = day.map(|day| page.l10n.day(day)).unwrap_or_default();
    let title = dotted(&[&page.tr("cash-safe"), page.site.directory().store_name(store), &chosen_day]);
    page.render_sheet(&title, PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

fn amount_text(page: &CashPage, amount: Option<Money>) -> String {
    amount.map(|amount| page.amount(amount)).unwrap_or_default()
}

fn void_link(page: &CashPage, store: &str, entry: Option<&str>) -> Cell {
    let link = |entry| Cell::link(page.tr("cash-void"), with_query(HISTORY, [("store", store), ("entry", entry)]));
    entry.filter(|_| page.may(KeepCash)).map(link).unwrap_or_default()
}

async fn safe_section(page: &CashPage, store: &str, lines: &[SafeLine]) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let clock = page.clock.of_store(store);
    let of_tills = lines.iter().filter(|line| line.till.is_some());
    let staff = read_staff(page, of_tills.map(|line| line.who.as_str()).collect()).await?;
    let who = |line: &SafeLine| match line.till {
        Some(till) => dotted(&[
            &till_name(page, store, till),
            &staff.member(&line.who, WorkTime::At(line.at_ms)).name_or_number(),
        ]),
        None => line.who.clone(),
    };
    let change = |line: &SafeLine| match line.change {
        Some(Money::ZERO) => page.tr("cash-exact"),
        Some(difference) if line.is_count() => over_or_short(page, difference),
        change => amount_text(page, change),
    };
    let table = TableOf::new(l10n.tr("cash-history"), lines.iter().rev().take(LINES_MAX))
        .text(l10n.tr("incidents-when"), |line| l10n.time(line.at_ms, &clock))
        .text(l10n.tr("cash-what"), |line| Cell::text(entry_name(l10n, line.kind)).note(&line.note))
        .text(l10n.tr("cash-who"), |line| who(line))
        .number(l10n.tr("column-amount"), |line| change(line))
        .number(l10n.tr("cash-in-safe"), |line| amount_text(page, line.balance))
        .text(l10n.tr("cash-if-wrong"), |line| void_link(page, store, line.entry.as_deref()))
        .or(l10n.tr("cash-count-first"));
    let is_cut = lines.len() > LINES_MAX;
    let note = is_cut.then(|| l10n.tr_with("rows-cut", [("rows", LINES_MAX.into())]));
    Ok(Section::of(table).note(note.unwrap_or_default()))
}

fn paid_out_section(page: &CashPage, store: &str, paid_outs: &[TillPaidOut], expenses: &[CashEntry]) -> Section {
    let l10n = &page.l10n;
    let expense = |paid: &TillPaidOut| expenses.iter().rfind(|entry| entry.about == paid.key);
    let category = |paid: &TillPaidOut| {
        let chosen = expense(paid).and_then(|entry| entry.category).map(|category| category_name(l10n, category));
        if !page.may(KeepCash) {
            return Cell::text(chosen.unwrap_or_default());
        }
        let dialog = dialog_address(store, CashEntryKind::Expense, &paid.key);
        Cell::link(chosen.unwrap_or_else(|| l10n.tr("cash-choose-category")), dialog)
    };
    let table = TableOf::new(l10n.tr("cash-paid-outs"), paid_outs.iter().take(LINES_MAX))
        .text(l10n.tr("incidents-when"), |paid| l10n.time(paid.at_ms, &page.clock.of_store(store)))
        .text(l10n.tr("cash-what"), |paid| Cell::text(&paid.reason).note(till_name(page, store, paid.till)))
        .number(l10n.tr("column-amount"), |paid| page.amount(paid.amount))
        .text(l10n.tr("cash-category"), |paid| category(paid))
        .number(l10n.tr("cash-tax"), |paid| amount_text(page, expense(paid).and_then(|entry| entry.tax)));
    Section::of(table.or(String::new()))
}

fn entries_section(page: &CashPage, title: &str, entries: &[CashEntry]) -> Section {
    let l10n = &page.l10n;
    let what = |entry: &CashEntry| {
        let till = entry.about.split_once('/').and_then(|(till, _)| till.parse().ok());
        let subject =
            till.map(|till| till_name(page, &entry.store, till)).or_else(|| inbox::difference_title(page, entry));
        Cell::text(entry_name(l10n, word_of(&entry.kind))).note(dotted(&[&subject.unwrap_or_default(), &entry.note]))
    };
    let table = TableOf::new(l10n.tr(title), entries.iter().rev().take(LINES_MAX))
        .text(l10n.tr("incidents-when"), |entry| l10n.time(entry.at_ms, &page.clock.of_store(&entry.store)))
        .text(l10n.tr("cash-what"), |entry| what(entry))
        .text(l10n.tr("cash-who"), |entry| entry.who.clone())
        .number(l10n.tr("column-amount"), |entry| amount_text(page, entry.amount))
        .text(l10n.tr("cash-if-wrong"), |entry| void_link(page, &entry.store, (!entry.is_void).then_some(&entry.id)));
    Section::of(table.or(String::new()))
}

fn voiding_section(page: &CashPage, entry: &CashEntry) -> Section {
    let moment = page.l10n.time(entry.at_ms, &page.clock.of_store(&entry.store));
    let name = entry_name(&page.l10n, word_of(&entry.kind));
    let about = dotted(&[&name, &amount_text(page, entry.amount), &moment, &entry.note]);
    let form = Form::post("", HISTORY, vec![button("void", page.tr("cash-void"))]);
    let mut section = Section::new(page.tr("cash-void-sure")).note(about);
    section.forms.push(form.hidden("store", &entry.store).hidden("entry", &entry.id));
    section
}

pub(super) async fn void(
    page: Page<KeepCash, CashState>,
    FormBody(form): FormBody<Lenient<HistoryForm>>,
) -> HttpResult {
    void_entry(&page.erase_right(), &form.entry).await?;
    Ok(redirect(&with_query(HISTORY, [("store", form.store.as_str()), ("voided", "true")])))
}
