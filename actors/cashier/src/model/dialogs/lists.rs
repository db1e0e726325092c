//! Dialogs for choosing receipts, lines or goods.

use domain::tender::TenderKind;
use messages::v1::receipt::ReceiptTender;
use messages::v1::view::TillView;
use tui::model::{Dialog, DialogRow};

use super::{NARROW, WIDE, line_name, orders, sum, warning_dialog};
use crate::model::figures::{paid_by, signed_total};
use crate::screen::{
    ListChoices, ListDialog, ListPurpose, RECEIPT_SCOPES, ReceiptsDialog, ReturnDialog, Screen, SearchDialog,
};
use crate::texts::ScreenTexts;

/// Returns the digit of a row, if it has one.
pub(super) fn digit(index: usize) -> String {
    if index < 9 { (index + 1).to_string() } else { String::new() }
}

pub(super) fn list(list: &ListDialog, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let choice = |index: usize, left: String, right: String| DialogRow::Choice {
        key: digit(index),
        left,
        right,
        chosen: index == list.at,
    };
    let (title, foot, rows): (_, _, Vec<DialogRow>) = match &list.choices {
        ListChoices::Parked(parked) => {
            let rows = parked.iter().enumerate().map(|(index, parked)| {
                let till = texts.tr_with("till-number", [("n", parked.till.0.into())]);
                let left = format!("{}  {till}  {}", texts.time(parked.at.time()), parked.name);
                let lines = texts.tr_with("lines", [("n", u64::from(parked.lines).into())]);
                choice(index, left, format!("{lines}  {}", texts.money(parked.total)))
            });
            ("list-parked", "foot-list", rows.collect())
        }
        ListChoices::Receipts { receipts, purpose } => {
            let rows = receipts.iter().enumerate().map(|(index, receipt)| {
                let number = format!("{:08}", receipt.sequence);
                let tenders: Vec<String> = receipt.tenders.iter().map(|paid| paid_by(paid, texts)).collect();
                let left =
                    format!("{}  {number}  {}", texts.day_and_time(receipt.at.naive_local()), tenders.join(", "));
                choice(index, left, texts.money(signed_total(receipt)))
            });
            let title = match purpose {
                ListPurpose::Read => "menu-journal",
                ListPurpose::Print => "menu-reprint",
                ListPurpose::CorrectTender => "menu-correct",
            };
            (title, "foot-list", rows.collect())
        }
        ListChoices::Orders(found) => {
            let rows = found.iter().enumerate().map(|(index, order)| {
                let left = format!("{}  {}", order.number, order.customer.name);
                choice(index, left, format!("{}  {:>12}", orders::state(order, texts), texts.money(order.total)))
            });
            ("menu-orders", "foot-list", rows.collect())
        }
        ListChoices::Order(order) => return orders::order(order, list.at, texts),
        ListChoices::TakeOut => {
            let lines = view.lines.iter().filter(|line| !line.voided).enumerate();
            let rows = lines.map(|(index, line)| choice(index, line_name(line), texts.money(line.amount)));
            ("list-take-out", "foot-take-out", rows.collect())
        }
    };
    Dialog::new(texts.tr(title), rows, texts.tr(foot), WIDE)
}

pub(super) fn return_lines(dialog: &ReturnDialog, texts: &ScreenTexts) -> Dialog {
    let sale = &dialog.found.receipt;
    let title = texts.tr_with("back-title", [("n", format!("{:08}", sale.sequence).into())]);
    if let Some(refund) = &dialog.refund {
        return warning_dialog(title, refund_rows(refund, texts), texts.tr("foot-back-pay"));
    }

    let mut rows = vec![DialogRow::Choice {
        key: String::new(),
        left: texts.date_and_time(sale.at),
        right: texts.tr("back-heads"),
        chosen: false,
    }];
    rows.extend(dialog.lines.iter().enumerate().filter_map(|(index, row)| {
        let line = sale.lines.iter().find(|line| line.line == row.line)?;
        let counted = format!("{:>8} / {:<8}", texts.quantity(row.taken), texts.measure(row.left, line.unit));
        Some(DialogRow::Choice {
            key: line.line.to_string(),
            left: match row.reason {
                Some(reason) => format!("{} ({})", line.name_with_serial(), texts.return_reason(reason)),
                None => line.name_with_serial(),
            },
            right: format!("{counted} {:>12}", texts.money(line.amount)),
            chosen: index == dialog.at,
        })
    }));
    rows.push(DialogRow::Blank);
    rows.push(DialogRow::Field { label: texts.tr("field-quantity"), value: dialog.entry.as_str().into(), at: true });
    Dialog::new(title, rows, texts.tr("foot-back"), WIDE)
}

/// Shows the parts of a planned refund, and the keys that pay it out.
fn refund_rows(refund: &[ReceiptTender], texts: &ScreenTexts) -> Vec<DialogRow> {
    let (withheld, money): (Vec<_>, Vec<_>) = refund.iter().partition(|part| part.tender == TenderKind::Points);
    let mut rows = vec![sum(texts, "to-give-back", money.iter().map(|part| part.amount).sum())];
    for part in &money {
        let card = part.proof.as_ref().map_or("", |proof| &proof.card);
        let left = format!("  {} {card}", paid_by(part, texts));
        rows.push(DialogRow::Sum { left, right: texts.money(part.amount) });
    }
    rows.extend(withheld.iter().map(|part| sum(texts, "back-withheld", part.amount)));

    rows.extend([DialogRow::Blank, DialogRow::Text(texts.tr("back-how"))]);
    let key_row = |key: &str, text| DialogRow::Pair { left: key.to_owned(), right: texts.tr(text) };
    if money.iter().any(|part| part.tender != TenderKind::Cash) {
        rows.push(key_row("F2", "back-as-paid"));
    }
    if money.iter().any(|part| part.is_limited()) {
        rows.push(DialogRow::Text(texts.tr("back-on-own-terminal")));
        return rows;
    }
    rows.push(key_row("+", "back-in-cash"));
    // F5 is also the key of gift cards.
    let has_gift_card = money.iter().any(|part| part.tender == TenderKind::Gift);
    rows.push(key_row(if has_gift_card { "F6" } else { "F5" }, "back-store-credit"));
    rows.push(key_row("F8", "back-exchange"));
    rows
}

pub(super) fn search(search: &SearchDialog, texts: &ScreenTexts) -> Dialog {
    let mut rows = vec![DialogRow::Field {
        label: texts.tr("field-search"),
        value: search.entry.as_str().to_owned(),
        at: search.at.is_none(),
    }];
    rows.push(DialogRow::Blank);
    let in_list = search.at.is_some();
    rows.extend(search.items.iter().enumerate().map(|(index, item)| DialogRow::Choice {
        key: if in_list { digit(index) } else { "·".to_owned() },
        left: item.name.clone(),
        right: format!("{:>14} {:>12}", item.code.0, texts.money(item.price)),
        chosen: search.at == Some(index),
    }));
    if search.items.is_empty() && search.found_for.is_some() && !search.is_searching() {
        rows.push(DialogRow::Text(texts.tr("search-nothing")));
    }
    let foot = texts.tr(if in_list { "foot-search-list" } else { "foot-search" });
    Dialog::new(texts.tr("search-title"), rows, foot, WIDE)
}

pub(super) fn receipts(dialog: &ReceiptsDialog, texts: &ScreenTexts) -> Dialog {
    let label = texts.tr(RECEIPT_SCOPES[dialog.scope].1);
    let mut rows = vec![DialogRow::Field { label, value: dialog.entry.as_str().to_owned(), at: false }];
    rows.push(DialogRow::Text(texts.tr(if dialog.is_own_only { "receipts-own-only" } else { "receipts-hint" })));
    rows.extend(dialog.found.iter().enumerate().map(|(index, receipt)| DialogRow::Choice {
        key: "·".to_owned(),
        left: format!(
            "{}  {}-{}  {}",
            texts.day_and_time(receipt.at.naive_local()),
            receipt.till,
            receipt.sequence,
            Vec::from_iter(dialog.customer_of(receipt).into_iter().chain([receipt.item_names()])).join(": ")
        ),
        right: texts.money(signed_total(receipt)),
        chosen: index == dialog.at,
    }));
    rows.extend(dialog.found.is_empty().then(|| DialogRow::Text(texts.tr("search-nothing"))));
    let is_check = dialog.chosen().is_some_and(|receipt| receipt.check.as_ref().is_some_and(|it| it.number.is_some()));
    rows.extend(is_check.then(|| DialogRow::Text(format!("F3: {}", texts.tr("receipts-reopen")))));
    Dialog::new(texts.tr("receipts-title"), rows, texts.tr("foot-receipts"), WIDE)
}

pub(super) fn quick_keys(screen: &Screen, texts: &ScreenTexts) -> Dialog {
    let keys = screen.shop.quick_keys.keys.iter().enumerate();
    let rows = keys.map(|(index, key)| DialogRow::Pair {
        left: if index < 9 { digit(index) } else { format!(".{}", index + 1) },
        right: key.label.clone(),
    });
    Dialog::new(texts.tr("quick-title"), rows.collect(), texts.tr("foot-quick"), NARROW)
}
