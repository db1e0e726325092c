//! Numbers, currencies and VAT as POSLog and CommerceML state them.

use anyhow::{Context, ensure};
use derive_more::Display;
use domain::receipt::PriceVat;
use messages::v1::receipt::{Receipt, ReceiptLine};
use rust_decimal::Decimal;
use serde::Deserialize;
use sheets::excerpt;

use crate::values;
use crate::xml::Element;

/// A three-letter code of ISO 4217.
#[derive(Clone, Debug, Display, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct CurrencyCode(pub(crate) String);

impl TryFrom<String> for CurrencyCode {
    type Error = anyhow::Error;

    fn try_from(code: String) -> anyhow::Result<CurrencyCode> {
        let is_code = code.len() == 3 && code.bytes().all(|letter| letter.is_ascii_alphabetic());
        ensure!(is_code, "currency must be a three-letter code such as EUR, not \"{}\"", excerpt(&code));
        Ok(CurrencyCode(code.to_uppercase()))
    }
}

impl CurrencyCode {
    /// Whether `name` means this currency. 1C writes whatever its user called it.
    pub(crate) fn is(&self, name: &str) -> bool {
        let name = name.trim_start_matches("ISO:").trim_end_matches('.').to_uppercase();
        let other_names: &[&str] = match self.0.as_str() {
            "RUB" => &["RUR", "643", "810", "РУБ", "РУБЛЬ", "Р", "₽"],
            "BYN" => &["933", "РУБ"],
            "UAH" => &["980", "ГРН"],
            "KZT" => &["398", "ТГ", "ТЕНГЕ"],
            "EUR" => &["978", "€", "ЕВРО"],
            "USD" => &["840", "$"],
            "GBP" => &["826", "£"],
            "CAD" => &["124", "$"],
            "AUD" => &["036", "$"],
            _ => &[],
        };
        name == self.0 || other_names.contains(&name.as_str())
    }
}

/// Accepts spaces between digits and a decimal comma, but not "1,299", which may mean either.
pub(crate) fn number(element: &Element) -> anyhow::Result<Decimal> {
    let text: String = element.text.split_whitespace().collect();
    let is_ambiguous = text.split_once(',').is_some_and(|(whole, part)| part.len() == 3 && whole != "0");
    let quoted = || format!("{} \"{}\"", element.name, excerpt(&element.text));
    ensure!(!is_ambiguous, "{} is ambiguous: the comma may separate thousands", quoted());
    values::number(&text).with_context(|| format!("{} is not a number, or too large", quoted()))
}

/// The number at `path`; `None` if the element is missing or empty.
pub(crate) fn number_at(parent: &Element, path: &str) -> anyhow::Result<Option<Decimal>> {
    parent.child(path).filter(|element| !element.text.is_empty()).map(number).transpose()
}

/// Whether the till added VAT to its prices. Receipts of earlier versions show this only by their sums.
pub(crate) fn is_vat_on_top(receipt: &Receipt) -> bool {
    if receipt.tax.is_some() {
        return receipt.price_vat() == PriceVat::Added;
    }
    let adds_vat = |line: &ReceiptLine| {
        let net = (line.amount - line.vat).to_decimal() + line.discount.to_decimal();
        (line.unit_price.to_decimal() * line.quantity.to_decimal() - net).abs() * Decimal::TWO < line.vat.to_decimal()
    };
    let mut taxed = receipt.lines.iter().filter(|line| !line.voided && line.vat.is_positive()).peekable();
    taxed.peek().is_some() && taxed.all(adds_vat)
}
