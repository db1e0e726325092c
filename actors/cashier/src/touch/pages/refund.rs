//! The page on which the lines of a sale come back. Their refund stands where the open sale usually does.

use askama::Template;
use domain::dish::DishRole;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::returns::ReturnReason;
use domain::rounding::worth;
use domain::tender::TenderKind;
use messages::v1::receipt::{ReceiptLine, ReceiptTender};
use tui::tap::ScreenTap;

use super::button::{key_tap, tap_json};
use super::keyboard::TouchKeyboard;
use super::receipts::{tender_name, title};
use super::sale::QuantityStepper;
use super::{PageSource, TouchButton, TouchMessage, html, icon};
use crate::screen::{RefundWay, ReturnDialog};

struct SoldRow {
    /// A line that has come back already has none.
    tap: Option<String>,
    is_taken: bool,
    name: String,
    note: String,
    paid: String,
    stepper: Option<QuantityStepper>,
    reasons: Vec<TouchButton>,
}

#[derive(Template)]
#[template(path = "touch/refund.html")]
struct RefundWork {
    back: TouchButton,
    title: String,
    subtitle: String,
    all: TouchButton,
    hint: String,
    refunded: String,
    rows: Vec<SoldRow>,
    /// A part of what was weighed is keyed.
    typed: Option<String>,
    keyboard: Option<TouchKeyboard>,
    done: TouchButton,
    exchange_hint: String,
    exchange: TouchButton,
}

struct TakenRow {
    quantity: String,
    name: String,
    note: String,
    sum: String,
}

#[derive(Template)]
#[template(path = "touch/refund_side.html")]
struct RefundSide {
    title: String,
    lines: Vec<TakenRow>,
    message: Option<TouchMessage>,
    withheld: Option<String>,
    ways_label: String,
    ways: Vec<TouchButton>,
    go: TouchButton,
}

fn sold_row(source: &PageSource<'_>, dialog: &ReturnDialog, sold: &ReceiptLine) -> SoldRow {
    let texts = &source.texts;
    let is_reduced = !sold.discount.is_zero() && sold.quantity.is_positive();
    let each = if is_reduced { worth(sold.amount, Quantity::ONE, sold.quantity).into() } else { sold.unit_price };
    let facts = [("sold", texts.measure(sold.quantity, sold.unit).into()), ("price", source.price(each).into())];
    let mut shown = SoldRow {
        tap: None,
        is_taken: false,
        name: sold.name_with_serial(),
        note: texts.tr_with("refund-bought", facts),
        paid: source.price(sold.amount),
        stepper: None,
        reasons: Vec::new(),
    };
    if sold.facts.dish.is_some_and(|dish| dish.role == DishRole::ServiceCharge) {
        shown.note = texts.tr("refund-service");
    }
    let Some(row) = dialog.lines.iter().find(|row| row.line == sold.line) else { return shown };
    let take = |quantity| ScreenTap::TakeBack { line: row.line, quantity };
    let step = if sold.unit.is_piece() { Quantity::ONE.min(row.left) } else { row.left };
    shown.is_taken = row.taken.is_positive();
    shown.tap = Some(tap_json(&take(if shown.is_taken { Quantity::ZERO } else { step })));
    if !shown.is_taken {
        return shown;
    }
    let part = dialog.found.sold_line(sold).part(row.taken).ok();
    shown.paid = source.price(part.and_then(|part| part.amount).unwrap_or_default());
    if row.left > Quantity::ONE || !sold.unit.is_piece() {
        let taps = [Some(take(row.taken - step)), (row.taken < row.left).then(|| take(row.taken + step))];
        shown.stepper = Some(QuantityStepper::new(texts, &sold.name, texts.quantity(row.taken), taps));
    }
    let reason_button = |reason| {
        let button = TouchButton::new(texts.return_reason(reason), &ScreenTap::ReturnReason { line: row.line, reason });
        button.class("choice").current_if(row.reason == Some(reason))
    };
    if !sold.load && sold.ticket.is_none() {
        let suits = |reason: &ReturnReason| sold.facts.dish.is_none() || *reason != ReturnReason::DoesNotFit;
        shown.reasons = ReturnReason::ALL.into_iter().filter(suits).map(reason_button).collect();
    }
    shown
}

pub(super) fn work(source: &PageSource<'_>, dialog: &ReturnDialog) -> String {
    let texts = &source.texts;
    let sale = &dialog.found.receipt;
    let has_none = dialog.lines.iter().all(|line| !line.taken.is_positive());
    let current = dialog.lines.get(dialog.at).filter(|row| row.taken.is_positive());
    let is_weighed =
        current.is_some_and(|row| sale.lines.iter().any(|sold| sold.line == row.line && !sold.unit.is_piece()));
    let is_limited = dialog.refund.iter().flatten().any(ReceiptTender::is_limited);
    let is_keyed = is_weighed || !dialog.entry.is_empty();
    html(&RefundWork {
        back: source.button("tap-back", &ScreenTap::Back).icon("left"),
        title: texts.tr("refund-question"),
        subtitle: format!("{} · {}", title(texts, sale), texts.date_and_time(sale.at)),
        all: source.button("tap-all", &key_tap("*")).icon("tick"),
        hint: texts.tr("refund-hint"),
        refunded: texts.tr("tap-refunded"),
        rows: sale.lines.iter().filter(|sold| !sold.voided).map(|sold| sold_row(source, dialog, sold)).collect(),
        typed: Some(dialog.entry.as_str().to_owned()).filter(|typed| !typed.is_empty()),
        keyboard: is_keyed.then(|| TouchKeyboard::for_number(source)),
        done: source.button("tap-done", &ScreenTap::Next).dark(),
        exchange_hint: texts.tr("refund-exchange"),
        exchange: source.button("tap-exchange", &key_tap("F8")).disabled_if(has_none || is_limited),
    })
}

/// Returns the ways in which these parts can be refunded. One that was paid in cash goes back so.
fn ways(parts: &[&ReceiptTender]) -> Vec<RefundWay> {
    let is_offered = |way: &RefundWay| match way {
        RefundWay::AsPaid => true,
        // What was bought on credit or with a benefit goes back there alone.
        _ if parts.iter().any(|part| part.tender == TenderKind::Credit || part.is_limited()) => false,
        RefundWay::StoreCredit => true,
        RefundWay::Cash => parts.iter().any(|part| part.tender != TenderKind::Cash),
    };
    RefundWay::ALL.into_iter().filter(is_offered).collect()
}

pub(super) fn side(source: &PageSource<'_>, dialog: &ReturnDialog, message: Option<TouchMessage>) -> String {
    let texts = &source.texts;
    let sale = &dialog.found.receipt;
    let taken = dialog.lines.iter().filter(|row| row.taken.is_positive()).filter_map(|row| {
        let sold = sale.lines.iter().find(|sold| sold.line == row.line)?;
        let note = row.reason.map(|reason| match reason {
            ReturnReason::Faulty => texts.tr("refund-faulty"),
            other => texts.return_reason(other),
        });
        Some(TakenRow {
            quantity: texts.measure(row.taken, sold.unit),
            name: sold.name.clone(),
            note: note.unwrap_or_default(),
            sum: sold_row(source, dialog, sold).paid,
        })
    });

    let (withheld, parts): (Vec<_>, Vec<_>) =
        dialog.refund.iter().flatten().partition(|part| part.tender == TenderKind::Points);
    let is_cash = parts.iter().all(|part| part.tender == TenderKind::Cash);
    let is_card = !is_cash && parts.iter().all(|part| part.tender == TenderKind::Card);
    let ways = ways(&parts);
    let chosen = Some(dialog.way).filter(|way| ways.contains(way)).unwrap_or_default();
    let paid =
        Vec::from_iter(parts.iter().map(|part| format!("{} {}", tender_name(texts, part), source.price(part.amount))));
    let way_button = |way: RefundWay| {
        let (key, note) = match way {
            RefundWay::AsPaid => ("tap-as-paid", paid.join(" · ")),
            RefundWay::StoreCredit => ("tap-store-credit", texts.tr("refund-credit-note")),
            RefundWay::Cash => ("tap-in-cash", texts.tr("refund-cash-note")),
        };
        source.button(key, &ScreenTap::Field(way as usize)).note(note).class("choice tall").current_if(way == chosen)
    };
    let (label, key) = match chosen {
        RefundWay::StoreCredit => ("tap-store-credit", "F6"),
        RefundWay::AsPaid if is_card => ("refund-to-card", "F2"),
        RefundWay::AsPaid if !is_cash => ("tap-refund", "F2"),
        _ => ("refund-in-cash", "+"),
    };
    let total: Money = parts.iter().map(|part| part.amount).sum();
    let lines: Vec<TakenRow> = taken.collect();
    let go = match dialog.refund {
        Some(_) => source.button(label, &key_tap(key)).sum(source.price(total)),
        None => source.button("tap-refund", &key_tap("+")).disabled_if(lines.is_empty()),
    };
    html(&RefundSide {
        title: texts.tr("tap-refund"),
        lines,
        message,
        withheld: withheld
            .first()
            .map(|part| format!("{}: {}", texts.tr("back-withheld"), source.price(part.amount)))
            .or_else(|| parts.iter().any(|part| part.is_limited()).then(|| texts.tr("back-on-own-terminal"))),
        ways_label: texts.tr("refund-ways"),
        ways: ways.into_iter().filter(|_| dialog.refund.is_some()).map(way_button).collect(),
        go: go.class("go"),
    })
}
