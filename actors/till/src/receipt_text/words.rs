//! What depends on the language and the country of the paper: words that are not in templates, figures and times.

use chrono::{DateTime, FixedOffset, NaiveDate};
use domain::country::{Country, LocalFormats};
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use domain::vat::VatRate;

/// How many digits of a card or customer number are shown.
const DIGITS_SHOWN: usize = 4;
/// Groups of digits stay on one line.
const NO_BREAK: char = '\u{A0}';

/// In English, Russian and Ukrainian.
pub(super) type Translations = [&'static str; 3];

/// The built-in templates.
pub(super) const TEMPLATE: Translations = [include_str!("en.txt"), include_str!("ru.txt"), include_str!("uk.txt")];
const DAY: Translations = ["%d %b %Y", "%d.%m.%Y", "%d.%m.%Y"];
const TIME: &str = "%H:%M";
pub(super) const TILL: Translations = ["Till", "Касса", "Каса"];
pub(super) const VOIDED: Translations = ["VOID", "СТОРНО", "СТОРНО"];
pub(super) const COPY: Translations = ["COPY", "КОПИЯ", "КОПІЯ"];
pub(super) const TRAINING: Translations = ["TRAINING", "УЧЕБНЫЙ", "НАВЧАЛЬНИЙ"];
pub(super) const TEST: Translations = ["TEST PRINT", "ТЕСТ ПЕЧАТИ", "ТЕСТ ДРУКУ"];
pub(super) const NOT_FISCAL: Translations = ["NOT A FISCAL RECEIPT", "НЕФИСКАЛЬНЫЙ ЧЕК", "НЕФІСКАЛЬНИЙ ЧЕК"];
pub(super) const NO_RECEIPT: Translations = ["NOT A RECEIPT", "НЕ ЯВЛЯЕТСЯ ЧЕКОМ", "НЕ Є ЧЕКОМ"];
pub(super) const DEPOSIT: Translations = ["Deposit", "Аванс", "Аванс"];
/// Name of the line that sells points for change.
pub(super) const CHANGE_IN_POINTS: Translations = ["Change in points", "Сдача баллами", "Решта балами"];

#[derive(Clone, Copy)]
pub(super) struct SlipLocalizer {
    /// An index into each [`Translations`].
    language: usize,
    /// `None`: as usual in the language.
    formats: Option<&'static LocalFormats>,
}

impl SlipLocalizer {
    /// Unknown languages fall back to English.
    pub(super) fn of(language: &str) -> SlipLocalizer {
        let language = match language {
            "ru" => 1,
            "uk" => 2,
            _ => 0,
        };
        SlipLocalizer { language, formats: None }
    }

    pub(super) fn in_country(self, country: Option<&'static Country>) -> SlipLocalizer {
        SlipLocalizer { formats: country.map(|country| &country.formats), ..self }
    }

    pub(super) fn date(self, day: NaiveDate) -> String {
        self.formats.map_or_else(|| day.format(self.tr(DAY)).to_string(), |formats| formats.date(day))
    }

    pub(super) fn time(self, at: DateTime<FixedOffset>) -> String {
        self.formats.map_or_else(|| at.format(TIME).to_string(), |formats| formats.time(at.time()))
    }

    pub(super) fn date_and_time(self, at: DateTime<FixedOffset>) -> String {
        format!("{} {}", self.date(at.date_naive()), self.time(at))
    }

    pub(super) fn tr(self, text: Translations) -> &'static str {
        text[self.language]
    }

    pub(super) fn kind(self, kind: ReceiptKind) -> &'static str {
        self.tr(match kind {
            ReceiptKind::Sale => ["SALE", "ПРОДАЖА", "ПРОДАЖ"],
            ReceiptKind::Return => ["RETURN", "ВОЗВРАТ", "ПОВЕРНЕННЯ"],
        })
    }

    pub(super) fn tender(self, tender: TenderKind) -> &'static str {
        self.tr(match tender {
            TenderKind::Cash => ["Cash", "Наличные", "Готівка"],
            TenderKind::Card => ["Card", "Карта", "Картка"],
            TenderKind::Gift => ["Gift card", "Подарочная карта", "Подарункова картка"],
            TenderKind::Exchange => ["Exchange", "Зачёт при обмене", "Залік при обміні"],
            TenderKind::Credit => ["Credit", "В кредит", "У кредит"],
            TenderKind::Points => ["Points", "Баллы", "Бали"],
            TenderKind::Qr => ["QR payment", "Оплата по QR", "Оплата за QR"],
            TenderKind::Prepaid => ["Prepaid", "С лицевого счёта", "З особового рахунку"],
        })
    }

    /// "1.25 lb"; pieces are a bare number.
    pub(super) fn quantity(self, quantity: Quantity, unit: Unit) -> String {
        let symbol = match unit {
            Unit::Piece => return self.figure(quantity),
            Unit::Kilogram => ["kg", "кг", "кг"],
            Unit::Gram => ["g", "г", "г"],
            Unit::Pound => ["lb", "фнт", "фнт"],
            Unit::Ounce => ["oz", "унц", "унц"],
            Unit::Litre => ["l", "л", "л"],
            Unit::Metre => ["m", "м", "м"],
        };
        format!("{} {}", self.figure(quantity), self.tr(symbol))
    }

    /// The rate of goods without a tax class has no name of its own.
    pub(super) fn tax_name(self, name: &str) -> &str {
        if name.is_empty() { self.tr(["VAT", "НДС", "ПДВ"]) } else { name }
    }

    /// Empty for zero.
    pub(super) fn money_if_any(self, money: Money) -> String {
        if money.is_zero() { String::new() } else { self.figure(money) }
    }

    pub(super) fn points_if_any(self, points: Money) -> String {
        let text = points.to_string();
        if points.is_zero() { String::new() } else { self.figure(text.strip_suffix(".00").unwrap_or(&text)) }
    }

    /// "22%"; nothing for goods without VAT.
    pub(super) fn rate(self, rate: VatRate) -> String {
        match rate {
            VatRate::None => String::new(),
            VatRate::Percent { .. } => self.percent(&rate.to_string()),
        }
    }

    pub(super) fn percent(self, plain: &str) -> String {
        self.figure(plain) + "%"
    }

    /// 1,234.56 or 1 234,56.
    pub(super) fn figure(self, plain: impl ToString) -> String {
        let plain = plain.to_string();
        if let Some(formats) = self.formats {
            return formats.number(&plain).replace(' ', &NO_BREAK.to_string());
        }

        let (group, point) = if self.language == 0 { (',', '.') } else { (NO_BREAK, ',') };
        let (sign, digits) = plain.strip_prefix('-').map_or(("", &*plain), |digits| ("-", digits));
        let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
        let mut text = sign.to_owned();
        for (index, digit) in whole.chars().enumerate() {
            if index > 0 && (whole.len() - index).is_multiple_of(3) {
                text.push(group);
            }
            text.push(digit);
        }
        if !part.is_empty() {
            text.push(point);
            text.push_str(part);
        }
        text
    }
}

/// Hides all but the end of a number, and all of a short one. Digits that a terminal has hidden count for its length.
pub(super) fn masked(number: &str) -> String {
    let letters: Vec<char> = number.chars().filter(|letter| letter.is_alphanumeric() || *letter == '*').collect();
    let visible = if letters.len() > DIGITS_SHOWN { &letters[letters.len() - DIGITS_SHOWN..] } else { &[] };
    let stars = if number.is_empty() { "" } else { "****" };
    stars.chars().chain(visible.iter().copied()).collect()
}
