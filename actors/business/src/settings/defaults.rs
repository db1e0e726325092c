//! The sections of the till settings with which a business in a country starts.

use domain::country::Country;
use domain::money::Money;
use domain::rights::Permissions;
use messages::v1::catalogue::OperatorRole;
use messages::v1::settings::{CashRules, EntryLimits, Roles, SettingsSection, TaxRules};
use web::authentication::Principal;
use web::http_error::HttpError;

use super::BusinessSettings;

const SENIOR_LIMIT_TIMES: i64 = 5;

pub fn cash_rules(country: &Country) -> CashRules {
    CashRules {
        round_to: country.cash.round_to,
        round: country.cash.round,
        round_refunds: country.cash.round_to.is_positive(),
        denominations: country.cash.denominations.clone(),
        ..CashRules::default()
    }
}

/// A new business asks a supervisor about a drawer that is far from the books.
fn guarded_cash_rules(country: &Country) -> CashRules {
    CashRules { difference_max: country.cash.difference_max, ..cash_rules(country) }
}

pub fn limited_roles(country: &Country) -> Roles {
    let limit = country.limits.cashier_max;
    let cashier = Permissions { voids_max: limit, payout_max: limit, ..Permissions::cashier() };
    let returns_without_receipt_max = Money::from_minor(SENIOR_LIMIT_TIMES * limit.minor());
    let senior = Permissions { returns_without_receipt_max, ..Permissions::senior_cashier() };
    Roles { roles: [(OperatorRole::Cashier, cashier), (OperatorRole::SeniorCashier, senior)].into() }
}

pub fn entry_limits(country: &Country) -> EntryLimits {
    EntryLimits {
        change_max: country.limits.change_max,
        price_max: country.limits.price_max,
        cash_movement_max: country.limits.cash_movement_max,
        ..EntryLimits::default()
    }
}

pub fn tax_rules(country: &Country) -> TaxRules {
    TaxRules {
        price_vat: country.tax.prices,
        vat_rounding: country.tax.rounding,
        classes: country.tax.classes.clone(),
        ..TaxRules::default()
    }
}

impl BusinessSettings {
    /// Publishes the notes, coins and limits of `country`. A section that the owner has changed stays as it is.
    pub(crate) async fn adopt_country(
        &self,
        who: &Principal,
        previous: Option<&Country>,
        country: &Country,
    ) -> Result<(), HttpError> {
        // Tills that were selling before the business had a record keep their rules.
        let is_new = previous.is_none() && !self.tills.has_sales().await?;
        if is_new
            || self
                .own_section::<CashRules>(None)
                .await?
                .is_some_and(|own| Some(own) == previous.map(guarded_cash_rules))
        {
            self.replace_default(who, previous.map(guarded_cash_rules), guarded_cash_rules(country)).await?;
        } else {
            self.replace_default(who, previous.map(cash_rules), cash_rules(country)).await?;
        }
        if is_new || self.own_section::<Roles>(None).await?.is_some() {
            self.replace_default(who, previous.map(limited_roles), limited_roles(country)).await?;
        }
        self.replace_default(who, previous.map(entry_limits), entry_limits(country)).await
    }

    async fn replace_default<S: SettingsSection + PartialEq>(
        &self,
        who: &Principal,
        previous: Option<S>,
        next: S,
    ) -> Result<(), HttpError> {
        let published = self.own_section::<S>(None).await?;
        if published.is_none() || published == previous { self.put_section(who, None, &next).await } else { Ok(()) }
    }
}
