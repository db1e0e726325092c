//! Follows each store's cash from its drawers to its safe, and on to the bank.
//!
//! Balances are worked out from the documents in the order of their times, so a
//! pickup that a cut-off till sends late also corrects the count of the safe that came after it.

pub(crate) mod drawers;
pub(crate) mod entries;
pub(crate) mod postings;
pub(crate) mod safe;
pub(crate) mod unreported;

use db::Executor;
use domain::country::Country;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use link::datasets::read::by_keys;
use messages::v1::settings::{CashRules, SettingsSection, TILL_SETTINGS};
use sea_orm::DbErr;

/// Returns the largest difference of a count that needs no attention: the owner's limit, or else the country's.
pub(crate) async fn difference_max(db: &dyn Executor, country: Option<&Country>) -> Result<Money, DbErr> {
    let rules = by_keys::<CashRules>(db, TILL_SETTINGS, [CashRules::NAME]).await?.into_values().next();
    let own = rules.map(|rules| rules.difference_max).filter(|limit| *limit < AMOUNT_MAX);
    let usual = country.or(Country::with_code("other")).map(|country| country.cash.difference_max);
    Ok(own.or(usual).unwrap_or_default())
}
