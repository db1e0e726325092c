//! Checks, before an article is sent, that the tills can read the label that the scale would print.

use devices::label_scale::picture::barcode;
use devices::label_scale::{BarcodeValue, ItemUnit, ScaleItem};
use domain::barcode::in_store::{InStoreLabel, InStoreRules};
use domain::quantity::Quantity;
use domain::rounding::line_amount;

/// Test quantities in grams or pieces: the smallest, one with five different digits, and the largest.
const SAMPLE_QUANTITIES: [i64; 3] = [1, 12_345, 99_999];
const THOUSANDTHS_IN_PIECE: i64 = 1_000;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnreadableLabel {
    #[error("the tills have no barcode rule for labels that begin with {prefix:02}")]
    NoRule { prefix: u8 },
    #[error("the tills take labels that begin with {prefix:02} for {kind}")]
    OtherKind { prefix: u8, kind: &'static str },
    #[error("the tills read the item's number {read} where {printed} is printed")]
    OtherItem { read: String, printed: u32 },
    #[error("even the smallest quantity costs more than a label has digits for")]
    TooMuch,
    #[error("the tills read {read} from a label {label}")]
    OtherValue { label: String, read: String },
}

/// Generate test labels for this article and parse them with the tills' rules.
pub(crate) fn check(item: &ScaleItem, value: BarcodeValue, rules: &InStoreRules) -> Result<(), UnreadableLabel> {
    let mut has_label = false;
    for sample in SAMPLE_QUANTITIES {
        let quantity = match item.unit {
            ItemUnit::Weight => Quantity::from_thousandths(sample),
            ItemUnit::Piece => Quantity::from_thousandths(sample * THOUSANDTHS_IN_PIECE),
        };
        // The scale itself refuses a sum that does not fit the barcode.
        let Some(label) = barcode(item, quantity, value) else { continue };
        check_label(label, item, quantity, value, rules)?;
        has_label = true;
    }
    if has_label { Ok(()) } else { Err(UnreadableLabel::TooMuch) }
}

/// Checks that the tills read from the label what the scale has put into it.
fn check_label(
    label: String,
    item: &ScaleItem,
    quantity: Quantity,
    value: BarcodeValue,
    rules: &InStoreRules,
) -> Result<(), UnreadableLabel> {
    let prefix = item.barcode_prefix;
    let Some(Ok(parsed)) = rules.read(&label) else { return Err(UnreadableLabel::NoRule { prefix }) };
    let (code, has_right_value) = match (&parsed, value, item.unit) {
        (InStoreLabel::Weight { item: code, quantity: read }, BarcodeValue::Amount, ItemUnit::Weight)
        | (InStoreLabel::Pieces { item: code, quantity: read }, BarcodeValue::Amount, ItemUnit::Piece) => {
            (code, *read == quantity)
        }
        (InStoreLabel::Price { item: code, amount }, BarcodeValue::Sum, _) => {
            (code, *amount == line_amount(item.price, quantity))
        }
        _ => return Err(UnreadableLabel::OtherKind { prefix, kind: kind(&parsed) }),
    };

    if code.parse() != Ok(item.code) {
        return Err(UnreadableLabel::OtherItem { read: code.clone(), printed: item.code });
    }
    if !has_right_value {
        return Err(UnreadableLabel::OtherValue { label, read: value_of(&parsed) });
    }
    Ok(())
}

fn value_of(label: &InStoreLabel) -> String {
    match label {
        InStoreLabel::Weight { quantity, .. } | InStoreLabel::Pieces { quantity, .. } => quantity.to_string(),
        InStoreLabel::Price { amount, .. } => amount.to_string(),
        InStoreLabel::Number { number, .. } => number.clone(),
    }
}

fn kind(label: &InStoreLabel) -> &'static str {
    match label {
        InStoreLabel::Weight { .. } => "weighed goods",
        InStoreLabel::Price { .. } => "goods with their sum",
        InStoreLabel::Pieces { .. } => "pieces",
        InStoreLabel::Number { .. } => "coupons or cards",
    }
}
