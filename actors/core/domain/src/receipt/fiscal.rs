//! What a fiscal document says beyond names, quantities and sums.

use chrono::NaiveDate;
use serde::{Deserialize, Serialize};

use super::UnitMark;
use crate::item::Item;
use crate::sale_error::SaleError;
use crate::vat::VatRate;

/// Tag 1008 of the Russian format holds this many characters.
const CONTACT_CHARS_MAX: usize = 64;
const NAME_CHARS_MAX: usize = 128;
const ORDER_CHARS_MAX: usize = 32;
/// A number of E.164 has this many digits after its plus.
const PHONE_DIGITS: std::ops::RangeInclusive<usize> = 8..=15;

/// Most lines are plain goods, and have none of these.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FiscalTraits {
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_service: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_excise: bool,
    /// It is UKT ZED in Ukraine.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub customs_code: Option<String>,
    /// Only goods with a customs code or an excise have it here, since the law wants it on their receipts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub barcode: Option<String>,
    /// It is the number on the paper stamp of this bottle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub excise_stamp: Option<String>,
    /// It is the maker's number of this piece, in capitals.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub serial_number: Option<String>,
    /// A line that loads an account has no tax in our books, but its advance is reported at this rate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advance_vat: Option<VatRate>,
    /// The line is drawn from a marked unit such as a keg, whose code is sold many times.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_part_of_unit: bool,
    /// The law sets the price of this marked unit, so the line keeps it when it is parked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_lawful_price: bool,
    /// A stored line keeps its whole code and its permit here. An open line has them in its own traits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kept_mark: Option<Box<UnitMark>>,
}

impl FiscalTraits {
    pub fn of(item: &Item) -> FiscalTraits {
        let is_excise = item.excise || item.excise_stamp;
        let needs_barcode = is_excise || item.customs_code.is_some();
        FiscalTraits {
            is_service: item.service,
            is_excise,
            customs_code: item.customs_code.clone(),
            barcode: item.barcodes.first().filter(|_| needs_barcode).cloned(),
            ..FiscalTraits::default()
        }
    }

    pub fn service() -> FiscalTraits {
        FiscalTraits { is_service: true, ..FiscalTraits::default() }
    }

    /// Returns the traits of a stored line as an open line has them.
    #[must_use]
    pub fn reopened(&self) -> FiscalTraits {
        FiscalTraits { kept_mark: None, ..self.clone() }
    }

    pub fn are_plain(&self) -> bool {
        *self == FiscalTraits::default()
    }
}

/// The marking system's permit to sell a unit, which the fiscal document must quote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalePermit {
    /// The system gave this id to the query.
    pub request: String,
    /// It is the system's own time of the answer, in milliseconds since 1970.
    pub timestamp: i64,
    /// It is set if the shop's copy of the system answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<OfflineModule>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfflineModule {
    pub instance: String,
    /// It is the version of its list of blocked codes.
    pub version: String,
}

/// The fiscal document names this buyer. A text that is empty is left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Buyer {
    /// The electronic receipt goes to this mail address, or to this phone with a plus and its country's code.
    pub contact: String,
    /// A company or a sole trader gives its name and its tax number.
    pub name: String,
    pub tax_number: String,
}

impl Buyer {
    pub fn is_empty(&self) -> bool {
        *self == Buyer::default()
    }

    pub fn is_by_mail(&self) -> bool {
        self.contact.contains('@')
    }

    /// A device would refuse a wrong value only after the customer has paid.
    pub fn check(&self) -> Result<(), SaleError> {
        if !self.contact.is_empty() && !is_contact(&self.contact) {
            return Err(SaleError::NotAContact);
        }
        let is_named = !self.name.is_empty() && is_plain_text(&self.name, NAME_CHARS_MAX);
        let is_company = is_named && is_tax_number(&self.tax_number);
        if is_company || self.name.is_empty() && self.tax_number.is_empty() {
            Ok(())
        } else {
            Err(SaleError::NotACompany)
        }
    }
}

fn is_plain_text(text: &str, chars_max: usize) -> bool {
    text.chars().count() <= chars_max && !text.contains(char::is_control)
}

fn is_contact(text: &str) -> bool {
    if text.len() > CONTACT_CHARS_MAX || !text.bytes().all(|byte| byte.is_ascii_graphic()) {
        return false;
    }
    let is_phone =
        |digits: &str| PHONE_DIGITS.contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_digit());
    crate::mail::is_address(text) || text.strip_prefix('+').is_some_and(is_phone)
}

/// Tells whether the text is a Russian INN with its check digits: ten digits of a company, or twelve of a person.
pub fn is_tax_number(text: &str) -> bool {
    const WEIGHTS: [u32; 11] = [3, 7, 2, 4, 10, 3, 5, 9, 4, 6, 8];
    let Some(digits) = text.chars().map(|digit| digit.to_digit(10)).collect::<Option<Vec<u32>>>() else { return false };
    let is_check_digit = |at: usize| {
        let sum: u32 =
            digits[..at].iter().zip(&WEIGHTS[WEIGHTS.len() - at..]).map(|(digit, weight)| digit * weight).sum();
        sum % 11 % 10 == digits[at]
    };
    match digits.len() {
        10 => is_check_digit(9),
        12 => is_check_digit(10) && is_check_digit(11),
        _ => false,
    }
}

/// No device sent receipts to the tax office before this day, so an earlier date is a slip of the finger.
const FIRST_CORRECTED_DAY: NaiveDate = NaiveDate::from_ymd_opt(2016, 7, 15).expect("a date");

/// A correction receipt reports trade of an earlier day that the fiscal device never got, or got wrongly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectionBasis {
    /// The trade took place on this day.
    pub date: NaiveDate,
    /// It is the number of the tax office's order, or empty if the seller corrects unasked.
    #[serde(default)]
    pub order: String,
}

impl CorrectionBasis {
    pub fn check(&self, today: NaiveDate) -> Result<(), SaleError> {
        let is_valid =
            (FIRST_CORRECTED_DAY..=today).contains(&self.date) && is_plain_text(&self.order, ORDER_CHARS_MAX);
        if is_valid { Ok(()) } else { Err(SaleError::NotACorrection) }
    }
}
