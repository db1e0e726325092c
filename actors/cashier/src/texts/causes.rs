//! A likely cause of a drawer's difference, in a cashier's words.

use domain::drawer::{DrawerCause, DrawerMistake};
use domain::money::Money;

use super::ScreenTexts;

pub(crate) fn cause_sentence(cause: &DrawerCause, texts: &ScreenTexts) -> String {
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

/// Returns `None` for a cause that is in no receipt.
pub(crate) fn cause_receipts(cause: &DrawerCause, texts: &ScreenTexts) -> Option<String> {
    let numbers = Vec::from_iter(cause.receipts.iter().map(u64::to_string));
    let arguments = [("n", numbers.len().into()), ("numbers", numbers.join(", ").into())];
    (!numbers.is_empty()).then(|| texts.tr_with("cause-receipts", arguments))
}
