//! Numbers with a decimal point or comma, and with any usual separator of thousands.

use rust_decimal::Decimal;

/// The decimal mark of a file, by its unambiguous numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DecimalMark {
    Point,
    Comma,
    /// The file has neither, or both.
    #[default]
    Unknown,
}

impl DecimalMark {
    pub(crate) fn of<'a>(cells: impl Iterator<Item = &'a str>) -> DecimalMark {
        let numbers = cells.filter(|cell| cell.contains(['.', ','])).filter_map(super::amount);
        let marks = numbers.filter(|number| !number.may_be_thousands).map(|number| number.mark);
        let mut marks = marks.filter(|mark| *mark != DecimalMark::Unknown);
        match marks.next() {
            Some(first) if marks.all(|mark| mark == first) => first,
            _ => DecimalMark::Unknown,
        }
    }
}

/// Further decimals are the noise of binary fractions, as in 89.89999999999999.
const DECIMALS_KEPT: u32 = 9;

pub(super) struct ParsedNumber {
    pub(super) value: Decimal,
    pub(super) mark: DecimalMark,
    /// Written like `1,234` or `1.234`: a thousand times `value` may be meant.
    pub(super) may_be_thousands: bool,
    pub(super) has_exponent: bool,
}

pub(super) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_first_group(text: &str) -> bool {
    is_digits(text) && text.len() <= 3 && !text.starts_with('0')
}

/// Whether it is digits in groups of three, with one kind of separator.
fn is_grouped(whole: &str) -> bool {
    [' ', ',', '.', '\'', '’'].into_iter().any(|separator| {
        let mut groups = whole.split(separator);
        groups.next().is_some_and(is_first_group) && groups.all(|group| group.len() == 3 && is_digits(group))
    })
}

/// Parse a number in lower case that has no sign and no unit.
pub(super) fn unsigned(text: &str) -> Option<ParsedNumber> {
    let (digits, exponent) = match text.split_once('e') {
        Some((digits, exponent)) => (digits, Some(exponent)),
        None => (text, None),
    };
    let (whole, mark, fraction) =
        match digits.rfind(['.', ',']).map(|at| (&digits[..at], &digits[at..=at], &digits[at + 1..])) {
            Some((whole, ".", fraction)) if !whole.contains('.') => (whole, DecimalMark::Point, fraction),
            Some((whole, ",", fraction)) if !whole.contains(',') => (whole, DecimalMark::Comma, fraction),
            _ => (digits, DecimalMark::Unknown, ""),
        };
    let whole_fits = is_digits(whole) || is_grouped(whole) || (whole.is_empty() && !fraction.is_empty());
    if !whole_fits || !(fraction.is_empty() || is_digits(fraction)) {
        return None;
    }

    let value = to_decimal(whole, fraction, exponent)?.round_dp(DECIMALS_KEPT);
    let may_be_thousands = exponent.is_none() && fraction.len() == 3 && is_first_group(whole);
    // The bound lets callers scale the value without overflow.
    (value <= Decimal::from(i64::MAX)).then_some(ParsedNumber {
        value,
        mark,
        may_be_thousands,
        has_exponent: exponent.is_some(),
    })
}

/// Skips the separators in `whole`. Returns `None` if the number does not fit.
fn to_decimal(whole: &str, fraction: &str, exponent: Option<&str>) -> Option<Decimal> {
    let mut mantissa = 0_i128;
    for digit in whole.bytes().chain(fraction.bytes()).filter(u8::is_ascii_digit) {
        mantissa = mantissa.checked_mul(10)?.checked_add(i128::from(digit - b'0'))?;
    }

    let exponent: i8 = match exponent {
        Some(text) => text.parse().ok()?,
        None => 0,
    };
    let scale = i32::try_from(fraction.len()).ok()? - i32::from(exponent);
    if scale < 0 {
        mantissa = mantissa.checked_mul(10_i128.checked_pow(scale.unsigned_abs())?)?;
    }
    Decimal::try_from_i128_with_scale(mantissa, scale.max(0).unsigned_abs()).ok()
}
