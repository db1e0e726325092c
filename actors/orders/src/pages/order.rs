//! One order: its customer, goods and history, and what can be done with it.

use actix_web::web::{Path, Query};
use chrono::{DateTime, FixedOffset};
use domain::customer_order::{CustomerOrder, CustomerOrderKind, CustomerOrderStatus, OrderEntry, OrderEntryKind};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::validation_error;
use program::staff::{Staff, WorkTime};
use sea_orm::DbErr;
use serde::Deserialize;
use sheets::cell;
use web::address::with_query;
use web::body::FormBody;
use web::components::{KeyFigure, PageLink, dotted};
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::table::{Cell, TableOf};

use super::editor::{self, CustomerOrderForm};
use super::{
    ORDERS, OrdersPage, PDF, address, chosen_store, kind_name, label, pdf_response, refusal, status_word, visible_order,
};
use crate::book::{OrderBook, OrderBookError, stored_kind};
use crate::changes::OutsidePayment;
use crate::holds::{self, OrderHold};
use crate::papers::CustomerPapers;
use crate::rights::{KeepOrders, RefundOrders, ViewOrders};

#[derive(Deserialize)]
pub(super) struct OrderPageQuery {
    format: String,
    /// This names the action that has just succeeded.
    done: String,
}

pub(super) async fn page(
    page: Page<ViewOrders, OrderBook>,
    id: Path<String>,
    query: Query<Lenient<OrderPageQuery>>,
) -> HttpResult {
    let page = &page.erase_right();
    let order = visible_order(page, &id).await.map_err(|error| refusal(page, error))?;
    if query.format == PDF {
        return download(page, &order).await;
    }
    let is_action = ["place", "change", "cancel", "deposit", "refund", "free"].contains(&query.done.as_str());
    draw(page, &order, Flash::done(is_action.then(|| page.tr(&format!("done-{}", query.done))))).await
}

pub(super) async fn download(page: &OrdersPage, order: &CustomerOrder) -> HttpResult {
    let papers = CustomerPapers::of_store(&page.site.directory(), &order.terms.store, page.l10n.language());
    pdf_response(&page.l10n, &format!("order-{}", order.number), papers.order(order)).await
}

pub(super) async fn act(
    page: Page<KeepOrders, OrderBook>,
    id: Path<String>,
    FormBody(form): FormBody<Lenient<CustomerOrderForm>>,
) -> HttpResult {
    let page = &page.erase_right();
    let order = visible_order(page, &id).await.map_err(|error| refusal(page, error))?;
    if ["refund", "free"].contains(&form.action.as_str()) && !page.may(RefundOrders) {
        return Err(HttpError::right_missing(&page.principal, RefundOrders));
    }
    match carry_out(page, &order, &form).await {
        Ok(()) => Ok(redirect(&with_query(&address(order.id), [("done", form.action.as_str())]))),
        Err(error) if !page.may(ViewOrders) => Err(refusal(page, error)),
        Err(error) => draw(page, &order, Flash::refused(refusal(page, error), form.pairs)).await,
    }
}

async fn carry_out(
    page: &OrdersPage,
    order: &CustomerOrder,
    form: &Lenient<CustomerOrderForm>,
) -> Result<(), OrderBookError> {
    let who = &page.principal.name;
    let kind = match form.action.as_str() {
        "deposit" => OrderEntryKind::Deposit,
        "refund" => OrderEntryKind::Refund,
        "cancel" => return page.cancel(who, order.id).await.map(drop),
        "free" => return Ok(page.free(who, order, &form.receipt).await?),
        "change" => {
            let request = form.to_request(page)?;
            let store =
                if request.store.is_empty() { order.terms.store.clone() } else { chosen_store(page, &request.store)? };
            return page.change(who, order.id, form.revision.parse().ok(), store, &request).await.map(drop);
        }
        _ => return Err(OrderBookError::Unknown),
    };
    let amount = cell::optional("amount", &form.amount, |text| cell::money(text, page.l10n.decimal_mark()))?;
    let amount = amount.ok_or_else(|| validation_error!("amount", "bad-empty"))?;
    let day = cell::optional("day", &form.day, |text| cell::date(text, cell::DateOrder::Unknown))?;
    let payment = OutsidePayment { amount, reference: form.reference.clone(), allow_backorder: true, day };
    page.enter_payment(who, order.id, editor::id_of(page, form), kind, payment).await.map(drop)
}

async fn draw(page: &OrdersPage, order: &CustomerOrder, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut figures = vec![KeyFigure::new(label(l10n, "total"), page.amount(order.terms.total()))];
    let collected = order.terms.total() - order.balance() - order.deposit() + order.surplus();
    if order.status() == CustomerOrderStatus::Open && collected.is_positive() {
        figures.push(KeyFigure::new(label(l10n, "collected"), page.amount(collected)));
    }
    figures.push(KeyFigure::new(label(l10n, "deposit"), page.amount(order.deposit())));
    figures.push(match order.surplus() {
        owed if owed.is_positive() => KeyFigure::new(l10n.tr("stage-to-refund"), page.amount(owed)),
        _ => KeyFigure::new(label(l10n, "balance"), page.amount(order.balance())),
    });
    let layout = PageLayout {
        flash,
        actions: vec![PageLink::new(l10n.tr("paper-download"), with_query(&address(order.id), [("format", PDF)]))],
        figures,
        sections: sections(page, order).await.map_err(HttpError::internal)?,
        ..PageLayout::default()
    };
    page.render_sheet(&format!("{} {}", kind_name(l10n, order.kind()), order.number), ORDERS, &layout)
}

async fn sections(page: &OrdersPage, order: &CustomerOrder) -> Result<Vec<Section>, DbErr> {
    let reader = &page.database.reader;
    let people = order.entries.iter().map(|entry| entry.who.as_str()).chain([order.placed_by.as_str()]);
    let staff = Staff::with_numbers(reader, people).await?;
    let name_of =
        |who: &str, at: DateTime<FixedOffset>| staff.member(who, WorkTime::At(at.timestamp_millis())).name_or_number();

    let hold = holds::of_order(reader, order.id).await?;
    let mut sections = Vec::from_iter(hold.map(|hold| hold_section(page, order, &hold)));
    sections.push(about_section(page, order, name_of(&order.placed_by, order.placed_at)));
    sections.push(goods_section(page, order).await?);
    sections.push(history_section(page, order, name_of));
    Ok(sections)
}

fn hold_section(page: &OrdersPage, order: &CustomerOrder, hold: &OrderHold) -> Section {
    let since = page.l10n.time(hold.at_ms, &page.clock.of_store(order.terms.store.as_str()));
    let note = page.l10n.tr_with("hold-note", [("receipt", hold.place.as_str().into()), ("since", since.into())]);
    let mut section = Section::new(page.tr("hold-title")).note(note);
    if page.may(KeepOrders) && page.may(RefundOrders) {
        let free = button("free", page.tr("hold-free")).asks(page.tr("hold-free-sure"));
        section.forms.push(Form::post("", address(order.id), vec![free]).hidden("receipt", &hold.receipt));
    }
    section
}

fn about_section(page: &OrdersPage, order: &CustomerOrder, placed_by: String) -> Section {
    let l10n = &page.l10n;
    let terms = &order.terms;
    let customer = terms.customer.clone();
    let today = page.now_at(terms.store.as_str()).date_naive();
    let status = l10n.word(status_word(&order.summary(), today));
    let due = if order.kind() == CustomerOrderKind::Quote { "valid_until" } else { "collect_by" };
    let facts = [
        ("status", dotted(&[&status, order.cancelled_by.as_deref().unwrap_or_default()])),
        ("customer", customer.name),
        ("phone", customer.phone),
        ("email", customer.email),
        ("address", customer.address),
        ("tax_number", customer.tax_number),
        ("store", page.site.directory().store_name(terms.store.as_str()).to_owned()),
        ("placed_on", dotted(&[&l10n.moment(order.placed_at.naive_local()), &placed_by])),
        (due, terms.due.map(|day| l10n.day(day)).unwrap_or_default()),
        ("exemption", terms.exemption.as_ref().map(|exemption| exemption.reason.clone()).unwrap_or_default()),
        ("reference", terms.reference.clone()),
        ("note", terms.note.clone()),
    ];
    let mut section = Section::new(l10n.tr("order-about"));
    section.facts = facts
        .into_iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| (label(l10n, name), value))
        .collect();
    if order.revision == 0 {
        section.note = l10n.tr("order-terms-lost");
    }
    if page.may(KeepOrders) && order.status() == CustomerOrderStatus::Open {
        let cancel = button("cancel", l10n.tr("order-cancel")).asks(l10n.tr("order-cancel-sure"));
        section.forms.push(Form::post("", address(order.id), vec![cancel]));
    }
    section
}

async fn goods_section(page: &OrdersPage, order: &CustomerOrder) -> Result<Section, DbErr> {
    let l10n = &page.l10n;
    let reader = &page.database.reader;
    let codes = Vec::from_iter(order.terms.lines.iter().map(|line| line.code.0.clone()));
    let available = page.available(reader, order.terms.store.as_str(), &codes).await?;
    let lines = order.view().lines;
    let table = TableOf::new(l10n.tr("order-goods"), order.terms.lines.iter().zip(&lines))
        .text(label(l10n, "item"), |(line, _)| Cell::text(&line.name).note(&line.code.0).tone("wide"))
        .number(label(l10n, "quantity"), |(line, _)| l10n.quantity(line.quantity, line.unit))
        .number(label(l10n, "price"), |(line, _)| l10n.money(line.price()))
        .number(label(l10n, "amount"), |(line, _)| l10n.money(line.amount))
        .number(label(l10n, "collected"), |(line, shown)| l10n.quantity(shown.collected, line.unit))
        .number(label(l10n, "reserved"), |(line, shown)| {
            let cell = Cell::text(l10n.quantity(shown.reserved, line.unit));
            let lacking = Quantity::ZERO - available.get(&line.code.0).copied().unwrap_or_default();
            if !shown.reserved.is_positive() || !lacking.is_positive() {
                return cell;
            }
            cell.note(l10n.tr_with("order-lacking", [("quantity", l10n.quantity(lacking, line.unit).into())]))
        });

    let mut section = Section::of(table.or(l10n.tr("order-terms-lost")));
    let is_open = order.status() == CustomerOrderStatus::Open;
    if is_open {
        section.note = l10n.tr("order-goods-note");
    }
    if page.may(KeepOrders) && (is_open || order.revision == 0) {
        section.forms.push(editor::change_form(page, order));
    }
    Ok(section)
}

fn history_section(
    page: &OrdersPage,
    order: &CustomerOrder,
    name_of: impl Fn(&str, DateTime<FixedOffset>) -> String,
) -> Section {
    let l10n = &page.l10n;
    let paper = |entry: &&OrderEntry| match &entry.receipt {
        Some(number) if page.leads_to("/receipts") => {
            Cell::link(number, with_query("/receipts", [("number", number.as_str())]))
        }
        Some(number) => Cell::text(number),
        None => Cell::text(&entry.reference),
    };
    let table = TableOf::new(l10n.tr("order-history"), &order.entries)
        .text(label(l10n, "at"), |entry| l10n.moment(entry.at.naive_local()))
        .text(label(l10n, "entry"), |entry| l10n.word(stored_kind(entry)))
        .text(label(l10n, "paper"), paper)
        .text(label(l10n, "who"), |entry| name_of(&entry.who, entry.at))
        .number(label(l10n, "deposit"), |entry| l10n.money(entry.change_of_deposit()));

    let mut section = Section::of(table.or(l10n.tr("order-history-none")));
    if page.may(KeepOrders) && order.balance().is_positive() {
        section.forms.push(payment_form(page, order, "deposit", order.balance()));
    }
    if page.may(KeepOrders) && page.may(RefundOrders) && order.deposit().is_positive() {
        let usual = if order.surplus().is_positive() { order.surplus() } else { order.deposit() };
        section.forms.push(payment_form(page, order, "refund", usual));
    }
    section
}

fn payment_form(page: &OrdersPage, order: &CustomerOrder, action: &'static str, usual: Money) -> Form {
    let l10n = &page.l10n;
    let fields = vec![
        Field::new("amount", label(l10n, "amount"), FieldKind::Amount).with(usual.to_string()),
        Field::new("reference", label(l10n, "reference"), FieldKind::Text).help(l10n.tr("help-payment-reference")),
        Field::new("day", l10n.tr("payment-day"), FieldKind::Day).optional(),
    ];
    Form::post(l10n.tr(&format!("enter-{action}")), address(order.id), vec![button(action, l10n.tr("save"))])
        .note(l10n.tr("enter-note"))
        .fields(fields)
}
