//! Validation of programmes. Limits are generous: they catch mistakes and do not set policy.

use chrono::NaiveDate;

use super::burn::WHOLE_HUNDREDTHS;
use super::gift::{GiftRules, PREFIX_DIGITS_MAX};
use super::{BurnRule, EarnCondition, EarnFormula, EarnRule, Expiry, LoyaltyProgramme, POINTS_MAX, Tiers};
use crate::money::{MONEY_SCALE, Money};
use crate::validation::{ValidationError, check_amount, check_count, check_range, is_plain};
use crate::{require, validation_error};

/// Versions of all programmes, current and future. A longer list must contain obsolete ones.
const PROGRAMMES_MAX: usize = 50;
/// Most rules, campaigns or tiers of one programme: all of them are evaluated for every receipt.
const RULES_MAX: usize = 200;
const NAME_CHARS_MAX: usize = 100;
/// Most items and groups that one rule names; more should be a group of their own.
const GOODS_MAX: usize = 1_000;
/// 100 times. A higher value was probably meant as a number of points.
const MULTIPLIER_HUNDREDTHS_MAX: u32 = 10_000;
/// Ten years.
const DAYS_MAX: u32 = 3_650;
/// Ten years.
const MONTHS_MAX: u32 = 120;
/// On each side of the birthday. Twice this would cover the whole year.
const BIRTHDAY_DAYS_MAX: u32 = 90;

/// All versions of all programmes together.
pub fn check_all(programmes: &[LoyaltyProgramme]) -> Result<(), ValidationError> {
    check_count("programmes", programmes.len(), PROGRAMMES_MAX)?;
    for (index, programme) in programmes.iter().enumerate() {
        programme.check()?;
        let ends = |programme: &LoyaltyProgramme| programme.until.unwrap_or(NaiveDate::MAX);
        for other in programmes.iter().take(index).filter(|other| other.asset == programme.asset) {
            // An open-ended version ends when a later one begins; two with an end date must not overlap.
            let later_begins = programme.from != other.from && (programme.until.is_none() || other.until.is_none());
            let overlaps = !later_begins && programme.from <= ends(other) && other.from <= ends(programme);
            require!(!overlaps, programme.name, "bad-overlap", other = other.name, asset = programme.asset);
        }
    }
    Ok(())
}

impl LoyaltyProgramme {
    /// # Errors
    /// The first mistake found.
    pub fn check(&self) -> Result<(), ValidationError> {
        self.check_terms().map_err(|invalid| invalid.within(&self.name, ": "))?;
        for (index, rule) in self.earn.iter().enumerate() {
            let place = format!("{}, \"{}\"", self.name, rule.name);
            require!(self.earn.iter().take(index).all(|other| other.name != rule.name), place, "bad-rule-twice");
            let known = self.campaigns.iter().any(|campaign| campaign.id == rule.campaign);
            require!(known, place, "bad-campaign", given = rule.campaign);
            check_rule(rule, &self.tiers).map_err(|invalid| invalid.within(&place, ": "))?;
        }
        Ok(())
    }

    fn check_terms(&self) -> Result<(), ValidationError> {
        check_name("name", &self.name)?;
        require!(self.asset != 0, "asset", "bad-asset");
        check_dates(Some(self.from), self.until)?;
        require!(self.decimals <= MONEY_SCALE, "decimals", "bad-above", given = self.decimals, max = MONEY_SCALE);
        check_count("campaigns", self.campaigns.len(), RULES_MAX)?;
        check_count("earn", self.earn.len(), RULES_MAX)?;
        for (index, campaign) in self.campaigns.iter().enumerate() {
            check_name("campaigns", &campaign.name)?;
            let first = self.campaigns.iter().take(index).all(|other| other.id != campaign.id);
            require!(first, "campaigns", "bad-number-twice", given = campaign.id);
            check_limit("campaigns", campaign.budget)?;
        }
        check_limit("day_max", self.day_max)?;
        check_burn(&self.burn)?;
        check_tiers(&self.tiers)?;
        check_days("activation_days", self.activation_days)?;
        check_expiry(&self.expiry)?;
        check_sum("change_to_points_max", self.change_to_points_max)
    }
}

impl GiftRules {
    /// # Errors
    /// The first mistake found.
    pub fn check(&self) -> Result<(), ValidationError> {
        let digits = self.prefix.len() <= PREFIX_DIGITS_MAX && self.prefix.bytes().all(|byte| byte.is_ascii_digit());
        require!(digits, "prefix", "bad-gift-prefix", given = self.prefix, max = PREFIX_DIGITS_MAX);
        check_days("valid_days", self.valid_days.unwrap_or(0))?;
        require!(self.valid_days != Some(0), "valid_days", "bad-gift-days");
        check_sum("load_min", self.load_min)?;
        check_sum("balance_max", self.balance_max)?;
        let least = self.load_min;
        let most = self.balance_max;
        require!(least <= most, "load_min", "bad-gift-load", given = least, max = most);
        Ok(())
    }
}

fn check_rule(rule: &EarnRule, tiers: &Tiers) -> Result<(), ValidationError> {
    check_name("name", &rule.name)?;
    check_condition(&rule.when, tiers)?;
    for (field, named) in [
        ("goods.items", rule.goods.items.len()),
        ("goods.groups", rule.goods.groups.len()),
        ("goods.except_items", rule.goods.except_items.len()),
        ("goods.except_groups", rule.goods.except_groups.len()),
    ] {
        check_count(field, named, GOODS_MAX)?;
    }
    check_formula(rule)?;
    check_multiplier(rule.multiplier_hundredths)?;
    check_limit("receipt_max", rule.receipt_max)?;
    check_days("again_after_days", rule.again_after_days)?;
    check_days("activation_days", rule.activation_days.unwrap_or(0))?;
    rule.expiry.as_ref().map_or(Ok(()), check_expiry)
}

fn check_formula(rule: &EarnRule) -> Result<(), ValidationError> {
    match &rule.give {
        EarnFormula::PerStep { step, points } => {
            require!(step.is_positive(), "step", "bad-not-positive", given = step);
            check_award(*points)?;
        }
        EarnFormula::PerQuantity { every, points } => {
            require!(every.is_positive(), "every", "bad-not-positive", given = every);
            check_award(*points)?;
        }
        EarnFormula::Percent { hundredths } => check_range("hundredths", *hundredths, 1..=WHOLE_HUNDREDTHS)?,
        EarnFormula::Receipt { points } => check_award(*points)?,
        EarnFormula::Referral { points } => {
            check_award(*points)?;
            require!(rule.when.first_purchase, "when.first_purchase", "bad-referral");
        }
    }
    Ok(())
}

fn check_award(points: Money) -> Result<(), ValidationError> {
    require!(points.is_positive(), "points", "bad-not-positive", given = points);
    check_sum("points", points)
}

fn check_condition(when: &EarnCondition, tiers: &Tiers) -> Result<(), ValidationError> {
    check_dates(when.from, when.until)?;
    if let Some(tier) = when.tiers.iter().find(|name| tiers.levels.iter().all(|tier| tier.name != **name)) {
        return Err(validation_error!("when.tiers", "bad-tier", given = tier));
    }
    if let Some(window) = when.birthday {
        let most = window.days_before.max(window.days_after);
        require!(most <= BIRTHDAY_DAYS_MAX, "when.birthday", "bad-days", given = most, max = BIRTHDAY_DAYS_MAX);
    }
    check_sum("when.sum_min", when.sum_min)
}

fn check_burn(rule: &BurnRule) -> Result<(), ValidationError> {
    let share = rule.share_hundredths_max;
    require!(share <= WHOLE_HUNDREDTHS, "burn.share_hundredths_max", "bad-percent", given = share);
    check_sum("burn.sum_min", rule.sum_min)?;
    check_sum("burn.money_min", rule.money_min)?;
    check_sum("burn.line_money_min", rule.line_money_min)?;
    check_sum("burn.worth", rule.worth)?;
    require!(rule.worth.is_positive(), "burn.worth", "bad-worth");
    Ok(())
}

fn check_tiers(tiers: &Tiers) -> Result<(), ValidationError> {
    check_count("tiers.levels", tiers.levels.len(), RULES_MAX)?;
    check_range("tiers.period_days", tiers.period_days, 1..=DAYS_MAX)?;
    for (index, tier) in tiers.levels.iter().enumerate() {
        check_name("tiers.levels", &tier.name)?;
        check_sum("tiers.levels", tier.from)?;
        check_days("tiers.levels", tier.keep_days)?;
        check_multiplier(tier.multiplier_hundredths)?;
        for lower in tiers.levels.iter().take(index) {
            require!(lower.name != tier.name, "tiers.levels", "bad-name-twice", given = tier.name);
            require!(lower.from < tier.from, "tiers.levels", "bad-tier-order", given = tier.name, other = lower.name);
        }
    }
    Ok(())
}

fn check_expiry(expiry: &Expiry) -> Result<(), ValidationError> {
    match *expiry {
        Expiry::Never => (),
        Expiry::AfterDays(count) | Expiry::AfterActivityDays(count) => check_days("expiry", count)?,
        Expiry::EndOfMonthAfter(months) => {
            require!(months <= MONTHS_MAX, "expiry", "bad-months", given = months, max = MONTHS_MAX);
        }
        Expiry::EndOfYearAfter(years) => {
            require!(years <= MONTHS_MAX / 12, "expiry", "bad-years", given = years, max = MONTHS_MAX / 12);
        }
        // A leap year has every possible day.
        Expiry::CalendarDay { month, day } => {
            let exists = NaiveDate::from_ymd_opt(2024, month, day).is_some();
            require!(exists, "expiry", "bad-date", day = day, month = month);
        }
    }
    Ok(())
}

fn check_name(field: &str, name: &str) -> Result<(), ValidationError> {
    require!(is_plain(name, NAME_CHARS_MAX), field, "bad-name", given = name, max = NAME_CHARS_MAX);
    Ok(())
}

fn check_dates(from: Option<NaiveDate>, until: Option<NaiveDate>) -> Result<(), ValidationError> {
    match (from, until) {
        (Some(from), Some(until)) if until < from => {
            Err(validation_error!("until", "bad-until", until = until, from = from))
        }
        _ => Ok(()),
    }
}

fn check_sum(field: &str, amount: Money) -> Result<(), ValidationError> {
    check_amount(field, amount, POINTS_MAX)
}

fn check_limit(field: &str, most: Option<Money>) -> Result<(), ValidationError> {
    most.map_or(Ok(()), |most| check_sum(field, most))
}

fn check_days(field: &str, days: u32) -> Result<(), ValidationError> {
    require!(days <= DAYS_MAX, field, "bad-days", given = days, max = DAYS_MAX);
    Ok(())
}

fn check_multiplier(hundredths: u32) -> Result<(), ValidationError> {
    check_range("multiplier_hundredths", hundredths, 1..=MULTIPLIER_HUNDREDTHS_MAX)
}
