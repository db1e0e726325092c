//! Values as people and spreadsheets spell them in English, Russian and Ukrainian.
//!
//! A [`ValidationError`] from here names no field: the caller adds the column, and decides what an empty cell means.

mod currency;
mod date;
mod number;
mod quantity;

use std::borrow::Cow;

use domain::country::Country;
use domain::money::{Money, Price};
use domain::require;
use domain::validation::ValidationError;
use domain::vat::VatRate;
use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive;
use unicode_normalization::{UnicodeNormalization, is_nfc};

use crate::excerpt;
pub use currency::require_currency;
pub use date::{DateOrder, LEAP_YEAR, date, day_of_year, moment};
pub use number::DecimalMark;
use number::{ParsedNumber, is_digits, unsigned};
pub use quantity::{StatedQuantity, quantity, unit};

// Spellings in lower case, separated by `|`.
const CURRENCIES: &str = "$|us$|€|£|¥|₽|₴|₸|₹|usd|eur|gbp|rub|rur|uah|kzt|byn|chf|pln|zł|р|руб|рубль|рубля|рублей|грн|гривня|гривні|гривень|тг";
/// A spreadsheet writes TRUE and FALSE in the language of its user, so both lists have those of European languages.
const YES: &str = "1|1.0|yes|y|true|t|on|+|✓|✔|да|д|истина|есть|так|істина|\
                   wahr|vrai|verdadero|vero|verdadeiro|waar|sant|sand|sann|tosi|prawda|pravda|igaz|adevărat|adevarat|\
                   doğru|αληθές|αληθης|αληθής|tõene|patiess|tiesa|točno|istina|tačno|вярно|cert|\
                   ja|j|oui|sí|si|sì|sim|tak|ano|áno|igen|da|kyllä|evet|ναι|jah|jā|taip";
const NO: &str = "0|0.0|no|n|false|f|off|-|–|—|нет|н|ложь|ні|немає|хибність|\
                  falsch|faux|falso|onwaar|falskt|falsk|usann|epätosi|fałsz|nepravda|hamis|fals|\
                  yanlış|yanliş|ψευδές|ψευδης|ψευδής|väär|aplams|netiesa|netočno|laž|netačno|невярно|\
                  nein|non|não|nao|nee|nej|nei|nie|ne|nem|nu|ei|hayır|όχι|не|nē";
const VAT_LABELS: &str = "%|vat|gst|tax|ндс|пдв|% vat|% gst|% tax|% ндс|% пдв";
const NO_VAT: &str = "none|no|no vat|no gst|no tax|without vat|exempt|vat exempt|tax exempt|tax free|нет|без ндс|безндс|\
                      без налога|без налога (ндс)|не облагается|ндс не облагается|ні|без пдв|безпдв|не оподатковується|звільнено";
const COUNT_LABELS: &str = "+|day|days|дн|день|дня|дней|сут|суток|дні|днів|діб";
const FORMULA_ERRORS: &str =
    "#n/a|#ref!|#value!|#div/0!|#name?|#num!|#null!|#н/д|#ссылка!|#знач!|#дел/0!|#имя?|#число!";
/// A bare rate up to this may be a percent cell that lost its format: 0.2 for 20 %.
const FRACTION_MILLIONTHS_MAX: u32 = 3_000;
/// No number, date or keyword is longer.
const VALUE_BYTES_MAX: usize = 100;
const EAN_DIGITS_MIN: usize = 8;

fn refused(key: &'static str, cell: &str) -> ValidationError {
    ValidationError { field: String::new(), key, args: vec![("given", excerpt(cell))] }
}

fn is_one_of(word: &str, spellings: &str) -> bool {
    let word = word.trim_end_matches('.');
    spellings.split('|').any(|spelling| spelling == word)
}

/// Returns the cell in lower case, with plain digits and single plain spaces, or empty if it is too long for a value.
fn folded(cell: &str) -> Cow<'_, str> {
    if cell.len() > VALUE_BYTES_MAX {
        return "".into();
    }
    if cell.bytes().all(|byte| byte.is_ascii_graphic() && !byte.is_ascii_uppercase()) {
        return cell.into();
    }
    single_spaced(&cell.nfkc().flat_map(char::to_lowercase).collect::<String>()).into()
}

/// Trimmed, with one plain space between words.
pub fn single_spaced(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A number with one of the `labels` before or after it.
fn labelled(text: &str, labels: &str) -> Option<ParsedNumber> {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let first = text.find(is_digit)?;
    let end = text.rfind(is_digit)? + 1;
    // The point of "$.50" belongs to the number, that of "руб.50" to the label.
    let before_mark = text[..first].strip_suffix(['.', ',']).filter(|label| !label.ends_with(char::is_alphabetic));
    let start = before_mark.map_or(first, str::len);
    let fits = |label: &str| label.trim().is_empty() || label == "." || is_one_of(label.trim(), labels);
    if fits(&text[..start]) && fits(&text[end..]) { unsigned(&text[start..end]) } else { None }
}

fn signed(cell: &str, labels: &str) -> Option<ParsedNumber> {
    let text = folded(cell);
    let bracketed = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    match text.strip_prefix(['-', '−']).or(bracketed) {
        Some(rest) => labelled(rest, labels).map(|number| ParsedNumber { value: -number.value, ..number }),
        None => labelled(text.strip_prefix('+').unwrap_or(&text), labels),
    }
}

fn amount(cell: &str) -> Option<ParsedNumber> {
    // Lightspeed writes the minus behind the symbol: "$-7.60".
    let with_late_minus = || {
        let (symbol, digits) = cell.split_once('-').filter(|(symbol, _)| ["$", "£", "€"].contains(symbol))?;
        signed(&format!("-{symbol}{digits}"), CURRENCIES)
    };
    signed(cell, CURRENCIES).or_else(|| signed(currency::bare_amount(cell)?, CURRENCIES)).or_else(with_late_minus)
}

/// Reads an amount with any symbol that the product writes. Files do without this: there "R12" may be an item's code.
fn shown_amount(typed: &str) -> Option<ParsedNumber> {
    let unsigned = typed.trim().trim_start_matches(['-', '−']);
    let sign = typed.trim().strip_suffix(unsigned)?;
    let mut currencies = Country::all().iter().flat_map(|country| &country.currencies);
    currencies.find_map(|currency| {
        let symbol = currency.symbol.as_str();
        let bare = unsigned.strip_prefix(symbol).or_else(|| unsigned.strip_suffix(symbol))?;
        signed(&format!("{sign}{}", bare.trim()), CURRENCIES)
    })
}

/// Tells whether the cell is a number, with or without a currency.
pub fn is_number(cell: &str) -> bool {
    amount(cell).is_some()
}

/// Text on one line, with single plain spaces and composed accents. Broken bytes and formula errors are refused.
pub fn text(cell: &str) -> Result<Cow<'_, str>, ValidationError> {
    if cell.starts_with('#') && is_one_of(&folded(cell), FORMULA_ERRORS) {
        return Err(refused("bad-cell-error", cell));
    }
    let cell = cell.trim();
    require!(!cell.contains(char::REPLACEMENT_CHARACTER), "", "bad-encoding");
    let is_invisible =
        |letter| matches!(letter, '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{202a}'..='\u{202e}' | '\u{feff}');
    let is_odd = |letter: char| is_invisible(letter) || (letter != ' ' && letter.is_whitespace());
    if !cell.contains(is_odd) && !cell.contains("  ") && (cell.is_ascii() || is_nfc(cell)) {
        return Ok(cell.into());
    }
    Ok(single_spaced(&cell.nfc().filter(|letter| !is_invisible(*letter)).collect::<String>()).into())
}

/// Whether it is like `4,6E+12` or `5E+12`. `12E3` is an ordinary article number.
fn is_exponent(cell: &str) -> bool {
    let Some((mantissa, exponent)) = cell.split_once(['e', 'E']) else { return false };
    match (mantissa.split_once(['.', ',']), exponent.strip_prefix('+')) {
        (Some((whole, fraction)), signed) => [whole, fraction, signed.unwrap_or(exponent)].into_iter().all(is_digits),
        (None, signed) => is_digits(mantissa) && signed.is_some_and(is_digits),
    }
}

/// An article or card number, without the apostrophe that marks digits as text. One that a spreadsheet has turned into
/// a number, such as `4,6E+12` or `1001.0`, is refused: digits or leading zeros may be lost.
pub fn code(cell: &str) -> Result<Cow<'_, str>, ValidationError> {
    let cell = cell.strip_prefix('\'').filter(|rest| is_digits(rest)).unwrap_or(cell);
    if is_exponent(cell) || cell.strip_suffix(".0").is_some_and(is_digits) {
        return Err(refused("bad-cell-code", cell));
    }
    text(cell)
}

/// Returns the digits of a barcode whose cell has a number format: 4,600,000,000,015 or 4600000000015,00.
fn formatted_ean(text: &str) -> Option<String> {
    if text.starts_with('0') || !text.contains([' ', ',', '.', '\u{a0}', '\u{202f}']) {
        return None;
    }
    let value = unsigned(&folded(text))?.value;
    if !value.is_integer() || value.scale() > 3 {
        return None;
    }
    let digits = value.normalize().to_string();
    (digits.len() >= EAN_DIGITS_MIN).then_some(digits)
}

/// Codes separated by `|`, `;`, `,` or line breaks, or whole EANs separated by spaces.
pub fn barcodes(cell: &str) -> Result<Vec<String>, ValidationError> {
    let mut codes = Vec::new();
    for part in cell.split(['|', ';', '\n', '\r']).map(str::trim) {
        if is_exponent(part) {
            return Err(refused("bad-cell-code", part));
        }
        if let Some(digits) = formatted_ean(part) {
            codes.push(digits);
            continue;
        }
        for piece in part.split(',').map(str::trim).filter(|piece| !piece.is_empty()) {
            let piece = code(piece)?;
            if piece.split(' ').all(|word| word.len() >= EAN_DIGITS_MIN && is_digits(word)) {
                codes.extend(piece.split(' ').map(str::to_owned));
            } else if piece.split(' ').all(is_digits) {
                // As printed under the bars: 4 600000 000015.
                codes.push(piece.replace(' ', ""));
            } else {
                codes.push(piece.into_owned());
            }
        }
    }
    Ok(codes)
}

/// `$1,234.50` or `1 234,50 руб.`; the currency is left to [`require_currency`]. Nothing is rounded to cents. `1,234` and `1.234` are
/// refused unless the file's decimal mark settles them.
pub fn money(cell: &str, decimals: DecimalMark) -> Result<Money, ValidationError> {
    let number = amount(cell).ok_or_else(|| refused("bad-amount", cell))?;
    let value = match decimals {
        _ if !number.may_be_thousands || number.mark == decimals => number.value,
        DecimalMark::Point => number.value * Decimal::ONE_THOUSAND,
        // People who write a decimal comma type a decimal point too.
        DecimalMark::Comma | DecimalMark::Unknown => return Err(refused("bad-cell-thousands", cell)),
    };
    Money::from_decimal_exact(value).ok_or_else(|| refused("bad-amount", cell))
}

/// A unit price for which three decimals are expected, so `1.459` is not taken for thousands. `1,459` is refused in a
/// file with decimal points.
pub fn price(cell: &str, decimals: DecimalMark) -> Result<Price, ValidationError> {
    let number = amount(cell).ok_or_else(|| refused("bad-amount", cell))?;
    if number.may_be_thousands && ![number.mark, DecimalMark::Unknown].contains(&decimals) {
        return Err(refused("bad-cell-thousands", cell));
    }
    Price::from_decimal_exact(number.value).ok_or_else(|| refused("bad-amount", cell))
}

/// A figure with any number of decimals, such as a supplier's price. `1,234` is refused unless the file's decimal mark
/// settles it, and so is `1.234` in a file with decimal commas.
pub fn figure(cell: &str, decimals: DecimalMark) -> Result<Decimal, ValidationError> {
    let number = amount(cell).ok_or_else(|| refused("bad-amount", cell))?;
    match (number.mark, decimals) {
        _ if !number.may_be_thousands || number.mark == decimals => Ok(number.value),
        (DecimalMark::Comma, DecimalMark::Point) => Ok(number.value * Decimal::ONE_THOUSAND),
        (DecimalMark::Point, DecimalMark::Unknown) => Ok(number.value),
        _ => Err(refused("bad-cell-thousands", cell)),
    }
}

/// Rewrites an amount that was typed at a till or into a form as a plain decimal: "£1,300.00" is "1300.00".
///
/// "1,300" is thirteen hundred in Toronto and one thirty in Kyiv. Unless `decimals` is the point, it is returned unchanged,
/// like a text that is no amount, so that parsing it fails. "1,459" becomes a price with three decimals.
pub fn plain_amount(typed: &str, decimals: DecimalMark) -> String {
    // Spreadsheets write exponents, and people do not.
    let Some(number) = amount(typed).or_else(|| shown_amount(typed)).filter(|number| !number.has_exponent) else {
        return typed.to_owned();
    };
    let is_ambiguous =
        number.may_be_thousands && number.mark == DecimalMark::Comma && number.value.mantissa() % 10 == 0;
    match decimals {
        _ if !is_ambiguous => number.value.to_string(),
        DecimalMark::Point => (number.value * Decimal::ONE_THOUSAND).normalize().to_string(),
        DecimalMark::Comma | DecimalMark::Unknown => typed.to_owned(),
    }
}

/// Reads a field that may be left empty. An error names the field.
pub fn optional<T>(
    field: &str,
    text: &str,
    read: impl FnOnce(&str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    (!text.is_empty()).then(|| read(text)).transpose().map_err(|invalid| invalid.within(field, "."))
}

/// Returns the number before the only per cent sign of a text such as "Tax 15% S".
pub fn percent_in(text: &str) -> Option<Decimal> {
    let (before, _) = text.split_once('%').filter(|(_, after)| !after.contains('%'))?;
    let number = before.trim_end().rsplit(|c: char| !c.is_ascii_digit() && !".,-".contains(c)).next()?;
    number.replace(',', ".").parse().ok().filter(|rate| (Decimal::ZERO..=Decimal::ONE_HUNDRED).contains(rate))
}

/// Returns the rate in a label such as "VAT 20%".
pub fn rate_in(label: &str) -> Option<VatRate> {
    vat(&format!("{}%", percent_in(label)?)).ok()
}

/// `10`, `5,5 %`, `НДС 20%`, `20/120` or `Без НДС`. A bare `0.2` is refused: it may mean 20 %.
pub fn vat(cell: &str) -> Result<VatRate, ValidationError> {
    let text = folded(cell);
    let percent = |text: &str| labelled(text, VAT_LABELS).map(|number| number.value);
    let rate = match text.split_once('/') {
        Some((rate, gross)) => percent(rate).filter(|rate| percent(gross) == Some(rate + Decimal::ONE_HUNDRED)),
        None => percent(&text),
    };
    match rate.and_then(|rate| rate.to_string().parse().ok()) {
        Some(VatRate::Percent { millionths: 1..=FRACTION_MILLIONTHS_MAX }) if !text.contains('%') => {
            Err(refused("bad-cell-fraction", cell))
        }
        Some(rate) => Ok(rate),
        None if is_one_of(&text, NO_VAT) => Ok(VatRate::None),
        None => Err(refused("bad-vat", cell)),
    }
}

/// Yes or no.
pub fn flag(cell: &str) -> Result<bool, ValidationError> {
    match folded(cell) {
        word if is_one_of(&word, YES) => Ok(true),
        word if is_one_of(&word, NO) => Ok(false),
        _ => Err(refused("bad-flag", cell)),
    }
}

/// From 0 to `max`: `12`, `12.0`, `1 200`, `18+` or `30 days`.
pub fn whole(cell: &str, max: u32) -> Result<u32, ValidationError> {
    let number = labelled(&folded(cell), COUNT_LABELS).ok_or_else(|| refused("bad-whole", cell))?;
    if number.may_be_thousands && number.value * Decimal::ONE_THOUSAND <= Decimal::from(max) {
        return Err(refused("bad-cell-thousands", cell));
    }
    number
        .value
        .to_u32()
        .filter(|whole| number.value.is_integer() && *whole <= max)
        .ok_or_else(|| refused("bad-whole", cell))
}
