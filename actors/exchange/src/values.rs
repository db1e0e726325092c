//! Values that several formats spell alike. Units, VAT rates and what people type are in [`sheets::cell`].

use std::str::FromStr;

use chrono::{Datelike, NaiveDate};
use encoding_rs::Encoding;
use rust_decimal::Decimal;
use serde::Deserialize;

/// This is larger than any sale, and small enough that sums of such numbers cannot overflow.
const NUMBER_MAX: i64 = 10_000_000_000;

/// A number with a decimal comma or point, if `T` holds it exactly.
pub(crate) fn number<T: FromStr>(text: &str) -> Option<T> {
    if text.contains('_') {
        return None;
    }
    let value = Decimal::from_str_exact(&text.replace(',', ".")).ok()?;
    if value.abs() > Decimal::from(NUMBER_MAX) {
        return None;
    }
    value.normalize().to_string().parse().ok()
}

/// `31.01.2026` or `31.01.26`; a time after it is ignored.
pub(crate) fn date(text: &str) -> Option<NaiveDate> {
    let text = text.split_whitespace().next()?;
    let day = ["%d.%m.%y", "%d.%m.%Y"].into_iter().find_map(|form| NaiveDate::parse_from_str(text, form).ok());
    day.filter(|day| (1900..=9999).contains(&day.year()))
}

/// The option `encoding`: UTF-8, or one byte a letter.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct FileEncoding(pub(crate) &'static Encoding);

#[derive(Debug, thiserror::Error)]
#[error("encoding: expected a name such as windows-1251 or utf-8, found \"{label}\"")]
pub(crate) struct UnsupportedEncoding {
    label: String,
}

impl TryFrom<String> for FileEncoding {
    type Error = UnsupportedEncoding;

    fn try_from(label: String) -> Result<FileEncoding, UnsupportedEncoding> {
        match Encoding::for_label(label.as_bytes()) {
            Some(encoding) if encoding.is_single_byte() || encoding == encoding_rs::UTF_8 => Ok(FileEncoding(encoding)),
            _ => Err(UnsupportedEncoding { label }),
        }
    }
}
