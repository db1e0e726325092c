//! Validation of each section. Limits are generous: they catch mistakes and do not set policy.

use domain::item::check_code;
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::validation::{ValidationError, check_amount, check_count, check_range, is_plain};
use domain::word::word_of;
use domain::{loyalty, require, validation_error};
use messages::codec::to_body;
use messages::v1::settings::{
    CashRules, EntryLimits, KeyBindings, Logo, LogoError, Loyalty, QuickKeys, ReceiptText, Roles, SaleRules, TaxRules,
};

/// Nobody rounds a receipt to more than a banknote.
const ROUND_TO_MAX: Money = Money::from_minor(10_000);
/// Kinds of banknotes and coins; no currency has more.
const DENOMINATIONS_MAX: usize = 30;
/// No fiscal device has more tax groups.
const RATES_MAX: usize = 32;
/// Keys of a till with a large keyboard.
const QUICK_KEYS_MAX: usize = 100;
/// Longest label that fits a key, in characters.
const LABEL_CHARS_MAX: usize = 40;
const BINDINGS_MAX: usize = 200;
const KEY_CHARS_MAX: usize = 40;
const ACTION_CHARS_MAX: usize = 64;
/// The range goes from the narrowest paper in use (57 mm) to the widest (80 mm in small letters).
const COLUMNS: std::ops::RangeInclusive<u32> = 24..=80;
/// Longest template, in bytes: hundreds of lines.
const TEMPLATE_BYTES_MAX: usize = 20_000;
const LANGUAGES: [&str; 3] = ["en", "ru", "uk"];
/// A year.
const HOURS_MAX: u32 = 8_760;
/// Ten years: longer than any guarantee on goods of a shop.
const DAYS_MAX: u32 = 3_650;
/// 100 %.
const HUNDREDTHS_MAX: u32 = 10_000;
/// All programmes share it. It is half the limit on a body, and enough to name thousands of items.
const LOYALTY_BYTES_MAX: usize = 500_000;

pub(super) trait SectionCheck {
    /// Return the first mistake found.
    fn check(&self) -> Result<(), ValidationError>;
}

impl SectionCheck for Roles {
    fn check(&self) -> Result<(), ValidationError> {
        for (role, permissions) in &self.roles {
            let path = |field| format!("{}.{field}", word_of(role));
            let hundredths = permissions.discount_hundredths_max;
            require!(hundredths <= HUNDREDTHS_MAX, path("discount_hundredths_max"), "bad-percent", given = hundredths);
            check_amount(&path("voids_max"), permissions.voids_max, AMOUNT_MAX)?;
            check_amount(&path("returns_without_receipt_max"), permissions.returns_without_receipt_max, AMOUNT_MAX)?;
        }
        Ok(())
    }
}

impl SectionCheck for CashRules {
    fn check(&self) -> Result<(), ValidationError> {
        check_amount("round_to", self.round_to, ROUND_TO_MAX)?;
        check_amount("difference_max", self.difference_max, AMOUNT_MAX)?;
        check_count("denominations", self.denominations.len(), DENOMINATIONS_MAX)?;
        for worth in &self.denominations {
            require!(worth.is_positive() && *worth <= AMOUNT_MAX, "denominations", "bad-denomination", given = worth);
        }
        for pair in self.denominations.windows(2) {
            require!(pair[0] > pair[1], "denominations", "bad-denomination-order", given = pair[0], other = pair[1]);
        }
        Ok(())
    }
}

impl SectionCheck for EntryLimits {
    fn check(&self) -> Result<(), ValidationError> {
        check_amount("change_max", self.change_max, AMOUNT_MAX)?;
        for (field, limit) in [("weight_max", self.weight_max), ("quantity_max", self.quantity_max)] {
            let fits = (Quantity::ZERO..=QUANTITY_MAX).contains(&limit);
            require!(fits, field, "bad-range", given = limit, min = 0, max = QUANTITY_MAX);
        }
        check_amount("price_max", self.price_max, AMOUNT_MAX)?;
        check_amount("cash_movement_max", self.cash_movement_max, AMOUNT_MAX)
    }
}

impl SectionCheck for QuickKeys {
    fn check(&self) -> Result<(), ValidationError> {
        check_count("keys", self.keys.len(), QUICK_KEYS_MAX)?;
        for key in &self.keys {
            check_code("keys", &key.item)?;
            let fits = is_plain(&key.label, LABEL_CHARS_MAX);
            require!(fits, "keys", "bad-label", given = key.label, item = key.item, max = LABEL_CHARS_MAX);
        }
        Ok(())
    }
}

impl SectionCheck for KeyBindings {
    fn check(&self) -> Result<(), ValidationError> {
        check_count("bindings", self.bindings.len(), BINDINGS_MAX)?;
        for (key, action) in &self.bindings {
            require!(is_plain(key, KEY_CHARS_MAX), "bindings", "bad-key", given = key, max = KEY_CHARS_MAX);
            let fits = is_plain(action, ACTION_CHARS_MAX);
            require!(fits, "bindings", "bad-action", given = action, key = key, max = ACTION_CHARS_MAX);
        }
        Ok(())
    }
}

impl SectionCheck for TaxRules {
    fn check(&self) -> Result<(), ValidationError> {
        check_count("device_rates", self.device_rates.len(), RATES_MAX)?;
        domain::tax::check_classes(&self.classes)
    }
}

impl SectionCheck for ReceiptText {
    fn check(&self) -> Result<(), ValidationError> {
        check_range("columns", self.columns, COLUMNS)?;
        let is_known = self.language.is_empty() || LANGUAGES.contains(&self.language.as_str());
        require!(is_known, "language", "bad-language", given = self.language);
        check_receipt_note("header", &self.header)?;
        check_receipt_note("footer", &self.footer)?;
        self.logo.as_ref().map_or(Ok(()), check_logo)?;

        let Some(template) = &self.template else { return Ok(()) };
        require!(!template.trim().is_empty(), "template", "bad-template-empty");
        let bytes = template.len();
        require!(bytes <= TEMPLATE_BYTES_MAX, "template", "bad-bytes", given = bytes, max = TEMPLATE_BYTES_MAX);
        require!(!has_control_characters(template), "template", "bad-template-control");
        Ok(())
    }
}

fn check_receipt_note(field: &str, text: &str) -> Result<(), ValidationError> {
    let lines = text.lines().count();
    let lines_max = ReceiptText::NOTE_LINES_MAX;
    require!(lines <= lines_max, field, "bad-note-lines", given = lines, max = lines_max);
    let chars = text.chars().count();
    let chars_max = ReceiptText::NOTE_CHARS_MAX;
    require!(chars <= chars_max, field, "bad-note-length", given = chars, max = chars_max);
    require!(!has_control_characters(text), field, "bad-template-control");
    Ok(())
}

/// A printer would execute control characters as commands.
fn has_control_characters(text: &str) -> bool {
    text.chars().any(|letter| letter.is_control() && !matches!(letter, '\n' | '\r' | '\t'))
}

fn check_logo(logo: &Logo) -> Result<(), ValidationError> {
    match logo.rows() {
        Ok(_) => Ok(()),
        Err(LogoError::Size) => {
            let given = format!("{} × {}", logo.width, logo.height);
            let max = format!("{} × {}", Logo::WIDTH_MAX, Logo::HEIGHT_MAX);
            Err(validation_error!("logo", "bad-logo-size", given = given, max = max))
        }
        Err(LogoError::Dots { bytes }) => Err(validation_error!("logo", "bad-logo-dots", max = bytes)),
    }
}

impl SectionCheck for SaleRules {
    fn check(&self) -> Result<(), ValidationError> {
        let hours = self.marks_unchecked_hours_max;
        let days = self.return_days_max;
        require!(hours <= HOURS_MAX, "marks_unchecked_hours_max", "bad-hours", given = hours, max = HOURS_MAX);
        require!(days <= DAYS_MAX, "return_days_max", "bad-days", given = days, max = DAYS_MAX);
        Ok(())
    }
}

impl SectionCheck for Loyalty {
    fn check(&self) -> Result<(), ValidationError> {
        let bytes = to_body(self).len();
        require!(bytes <= LOYALTY_BYTES_MAX, "programmes", "bad-loyalty-size", given = bytes, max = LOYALTY_BYTES_MAX);
        loyalty::check_all(&self.programmes).map_err(|invalid| invalid.within("programmes", ": "))?;
        self.gift.check().map_err(|invalid| invalid.within("gift", "."))?;

        let limits = &self.cashier;
        for (field, limit) in [
            ("cashier.by_hand_day_max", limits.by_hand_day_max),
            ("cashier.put_back_day_max", limits.put_back_day_max),
            ("cashier.gift_load_day_max", limits.gift_load_day_max),
        ] {
            check_amount(field, limit.unwrap_or(Money::ZERO), AMOUNT_MAX)?;
        }
        Ok(())
    }
}
