//! The likely causes of a drawer's difference, in a cashier's words.

use domain::drawer::{DrawerCause, DrawerCorrection, DrawerMistake};
use domain::money::Money;
use domain::tender::TenderKind;
use tui::model::DialogRow;

use super::lists::digit;
use crate::model::figures::tender_key;
use crate::texts::ScreenTexts;

pub(super) fn rows(causes: &[DrawerCause], texts: &ScreenTexts) -> Vec<DialogRow> {
    if causes.is_empty() {
        return Vec::new();
    }
    let mut rows = vec![DialogRow::Blank, DialogRow::Text(texts.tr("causes-title"))];
    for (index, cause) in causes.iter().enumerate() {
        let right = match cause.correction {
            Some(DrawerCorrection::Recount) => texts.tr("key-recount"),
            Some(_) => texts.tr("cause-correct"),
            None => String::new(),
        };
        rows.push(DialogRow::Choice { key: digit(index), left: sentence(cause, texts), right, chosen: false });
        if !cause.receipts.is_empty() {
            let numbers = Vec::from_iter(cause.receipts.iter().map(u64::to_string)).join(", ");
            let arguments = [("n", cause.receipts.len().into()), ("numbers", numbers.into())];
            rows.push(DialogRow::Text(format!("    {}", texts.tr_with("cause-receipts", arguments))));
        }
    }
    rows
}

fn sentence(cause: &DrawerCause, texts: &ScreenTexts) -> String {
    let say = |key, amount: Money, other: Money| {
        texts.tr_with(key, [("amount", texts.money(amount.abs()).into()), ("other", texts.money(other.abs()).into())])
    };
    let of_amount = |key| say(key, cause.amount, Money::ZERO);
    match cause.mistake {
        DrawerMistake::CashWasCard => of_amount("cause-cash-was-card"),
        DrawerMistake::CardWasCash => of_amount("cause-card-was-cash"),
        DrawerMistake::WrongNote { keyed, given } => say("cause-wrong-note", keyed, given),
        DrawerMistake::ChangeKept => of_amount("cause-change-kept"),
        DrawerMistake::RefundKept => of_amount("cause-refund-kept"),
        DrawerMistake::SaleTwice => of_amount("cause-sale-twice"),
        DrawerMistake::CancelledButPaid => of_amount("cause-cancelled-paid"),
        DrawerMistake::MovedTwice { keyed } if keyed.is_negative() => of_amount("cause-pickup-twice"),
        DrawerMistake::MovedTwice { .. } => of_amount("cause-loan-twice"),
        DrawerMistake::MovedWrongWay { keyed } if keyed.is_negative() => say("cause-in-as-out", keyed, keyed),
        DrawerMistake::MovedWrongWay { keyed } => say("cause-out-as-in", keyed, keyed),
        DrawerMistake::MoveMistyped { keyed, meant } => say("cause-move-mistyped", keyed, meant),
        DrawerMistake::FloatMistyped { keyed, meant } => say("cause-float-mistyped", keyed, meant),
        DrawerMistake::MoveNotKeyed if cause.amount.is_negative() => of_amount("cause-out-not-keyed"),
        DrawerMistake::MoveNotKeyed => of_amount("cause-in-not-keyed"),
        DrawerMistake::PiecesMiscounted { worth } => say("cause-miscounted", worth, worth),
        DrawerMistake::CountMistyped { meant } => say("cause-count-mistyped", meant, meant),
    }
}

pub(super) fn retender_rows(receipt: u64, tender: TenderKind, others: &[u64], texts: &ScreenTexts) -> Vec<DialogRow> {
    let arguments = [("n", receipt.to_string().into()), ("tender", texts.tr(&tender_key(tender)).into())];
    let mut rows = vec![DialogRow::Text(texts.tr_with("ask-retender", arguments))];
    rows.extend(others.iter().enumerate().map(|(index, other)| DialogRow::Choice {
        key: digit(index),
        left: texts.tr_with("ask-retender-other", [("n", other.to_string().into())]),
        right: String::new(),
        chosen: false,
    }));
    rows
}
