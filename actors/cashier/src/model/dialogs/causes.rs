//! The rows that list the likely causes of a drawer's difference.

use domain::drawer::{DrawerCause, DrawerCorrection};
use domain::tender::TenderKind;
use tui::model::DialogRow;

use super::lists::digit;
use crate::model::figures::tender_key;
use crate::texts::ScreenTexts;
use crate::texts::causes::{cause_receipts, cause_sentence};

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
        rows.push(DialogRow::Choice { key: digit(index), left: cause_sentence(cause, texts), right, chosen: false });
        rows.extend(cause_receipts(cause, texts).map(|receipts| DialogRow::Text(format!("    {receipts}"))));
    }
    rows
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
