//! Dialogs for the till's prompts.

use domain::quantity::Unit;
use domain::rights::{OrderAction, RightRequest};
use messages::v1::till::TillPrompt;
use messages::v1::view::{ApprovalShown, TillView};
use tui::model::{Dialog, DialogRow};

use super::lists::digit;
use super::{fields, warning_dialog};
use crate::screen::{ItemQuestion, ItemQuestionRow, PromptDialog, Screen};
use crate::texts::ScreenTexts;

pub(super) fn asking(screen: &Screen, asking: &PromptDialog, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let of_item = |title, name: &String, what| {
        (texts.tr(title), vec![DialogRow::Text(name.clone()), DialogRow::Text(what)], "foot-answer")
    };
    let (title, mut rows, foot) = match &asking.ask {
        TillPrompt::Age { years, name } => {
            let question = texts.tr_with("asks-age", [("years", u32::from(*years).into())]);
            let title = texts.tr_with("asks-age-title", [("years", u32::from(*years).into())]);
            (title, vec![DialogRow::Text(name.clone()), DialogRow::Blank, DialogRow::Text(question)], "foot-age")
        }
        TillPrompt::Clock { till, other, is_set_back } => {
            let line = |key, time: &str| DialogRow::Text(texts.tr_with(key, [("time", time.to_owned().into())]));
            let rows = vec![
                line("asks-clock-till", till),
                line(if *is_set_back { "asks-clock-last" } else { "asks-clock-store" }, other),
                DialogRow::Blank,
                DialogRow::Text(texts.tr("asks-clock-harm")),
                DialogRow::Text(texts.tr("asks-clock")),
            ];
            (texts.tr("asks-clock-title"), rows, "foot-age")
        }
        TillPrompt::Mark { name } => of_item("asks-mark-title", name, texts.tr("asks-mark")),
        TillPrompt::Stamp { name } => of_item("asks-stamp-title", name, texts.tr("asks-stamp")),
        TillPrompt::Serial { name } => of_item("asks-serial-title", name, texts.tr("asks-serial")),
        TillPrompt::Debt { name, owed } => {
            let owes = texts.tr_with("asks-debt", [("amount", texts.money(*owed).into())]);
            (texts.tr("menu-pay-debt"), vec![DialogRow::Text(name.clone()), DialogRow::Text(owes)], "foot-form")
        }
        TillPrompt::Price { name, from, to } => {
            let range = [("from", texts.money(*from).into()), ("to", texts.money(*to).into())];
            of_item("asks-price-title", name, texts.tr_with("asks-price", range))
        }
        TillPrompt::Quantity { name, unit: Unit::Kilogram } => {
            of_item("asks-quantity-title", name, texts.tr("asks-quantity"))
        }
        TillPrompt::Quantity { name, unit } if unit.is_weight() => {
            of_item("asks-quantity-title", name, texts.tr("asks-weight"))
        }
        TillPrompt::Quantity { name, .. } => of_item("asks-measure-title", name, texts.tr("asks-measure")),
        TillPrompt::Gift { name } if screen.prompt.offers_voucher() => {
            of_item("asks-gift-title", name, texts.tr("lead-store-credit"))
        }
        TillPrompt::Gift { name } => of_item("asks-gift-title", name, texts.tr("lead-gift")),
        TillPrompt::Pin { name } => of_item("asks-pin-title", name, texts.tr("asks-pin")),
        TillPrompt::Item { code, items } => {
            let question = ItemQuestion::after(items, &asking.option_values);
            let rows = question.rows.iter().enumerate().map(|(index, row)| DialogRow::Choice {
                key: digit(index),
                left: row.label.to_owned(),
                right: code_and_price(row, texts),
                chosen: asking.at == Some(index),
            });
            let foot = if asking.option_values.is_empty() { "foot-item" } else { "foot-variant" };
            (item_title(&question, code, &asking.option_values, texts), rows.collect(), foot)
        }
        TillPrompt::Approval { right } => {
            (texts.tr("asks-approval-title"), approval(right, view.approval.as_deref(), texts), "foot-approval")
        }
    };
    if let Some(form) = &asking.form {
        rows.push(DialogRow::Blank);
        rows.extend(fields(form, texts));
    }
    warning_dialog(title, rows, texts.tr(foot))
}

fn item_title(question: &ItemQuestion<'_>, code: &str, option_values: &[String], texts: &ScreenTexts) -> String {
    let Some(product) = question.product_name else { return texts.tr_with("asks-item-title", [("code", code.into())]) };
    let name = Vec::from_iter([product].into_iter().chain(option_values.iter().map(String::as_str))).join(", ");
    match question.option_name {
        Some(option) => format!("{name}: {option}?"),
        None => texts.tr_with("asks-variant-title", [("name", name.into())]),
    }
}

/// A row of several variants has no code, and shows the range of their prices.
fn code_and_price(row: &ItemQuestionRow<'_>, texts: &ScreenTexts) -> String {
    let code = if let [only] = row.items[..] { only.code.0.as_str() } else { "" };
    let lowest = row.items.iter().map(|item| item.price).min().unwrap_or_default();
    let highest = row.items.iter().map(|item| item.price).max().unwrap_or_default();
    let mut price = texts.money(lowest);
    if highest != lowest {
        price = format!("{price} – {}", texts.money(highest));
    }
    format!("{code:>14} {price:>12}")
}

/// Says why a supervisor is needed, and for what item and amount.
fn approval(right: &str, details: Option<&ApprovalShown>, texts: &ScreenTexts) -> Vec<DialogRow> {
    if details.is_some_and(|details| details.asked == RightRequest::ShiftInGrace) {
        return ["asks-licence", "asks-licence-confirm"].map(|key| DialogRow::Text(texts.tr(key))).into();
    }
    if let Some(RightRequest::Order { action, sum }) = details.map(|details| details.asked) {
        let key = match action {
            OrderAction::Comp => "asks-comp",
            OrderAction::WalkOut => "asks-walk-out",
            OrderAction::OthersTable => "asks-others-table",
            OrderAction::TakeOver => "asks-take-over",
            OrderAction::Reopen => "asks-reopen",
            OrderAction::WaiveService => "asks-waive-service",
        };
        return vec![DialogRow::Text(texts.tr_with(key, [("amount", texts.money(sum).into())]))];
    }
    if details.is_some_and(|details| details.asked == RightRequest::FullRefund) {
        return vec![DialogRow::Text(texts.tr("asks-full-refund"))];
    }
    if let Some(ApprovalShown { asked: RightRequest::ExpiredGoods, item, .. }) = details {
        return item.iter().cloned().chain([texts.tr("asks-expired")]).map(DialogRow::Text).collect();
    }

    let mut rows = Vec::new();
    if let Some(limit) = details.and_then(|details| request_size(details.limit?, texts)) {
        rows.push(DialogRow::Text(texts.tr_with("asks-over-limit", [("limit", limit.into())])));
    }
    let is_payout = details.is_some_and(|details| matches!(details.asked, RightRequest::Payout { .. }));
    let right = if is_payout { "payout" } else { right };
    let right = texts.find(&format!("right-{}", right.replace('_', "-"))).unwrap_or_else(|| right.to_owned());
    let what = match details.and_then(|details| request_size(details.asked, texts)) {
        Some(size) if details.is_some_and(has_earlier_sums) => {
            format!("{right}, {}", texts.tr_with("asks-in-all", [("sum", size.into())]))
        }
        Some(size) => format!("{right}, {size}"),
        None => right,
    };
    rows.push(DialogRow::Text(texts.tr_with("asks-approval", [("right", what.into())])));
    if let Some(ApprovalShown { item, amount, .. }) = details
        && (item.is_some() || amount.is_some())
    {
        let left = item.clone().unwrap_or_else(|| texts.tr("field-amount"));
        rows.push(DialogRow::Sum { left, right: amount.map(|amount| texts.money(amount)).unwrap_or_default() });
    }
    rows
}

/// Tells whether the request adds what was voided or refunded before to the amount that is at stake now.
fn has_earlier_sums(details: &ApprovalShown) -> bool {
    let (RightRequest::Voids { sum } | RightRequest::ReturnsWithoutReceipt { sum } | RightRequest::Payout { sum }) =
        details.asked
    else {
        return false;
    };
    details.amount.is_some_and(|amount| sum > amount)
}

/// Formats the percentage or the sum that a request is about, if it has one.
fn request_size(request: RightRequest, texts: &ScreenTexts) -> Option<String> {
    match request {
        RightRequest::Discount { hundredths } => Some(format!("{} %", texts.percent(hundredths.into()))),
        RightRequest::Voids { sum } | RightRequest::ReturnsWithoutReceipt { sum } | RightRequest::Payout { sum } => {
            Some(texts.money(sum))
        }
        _ => None,
    }
}
