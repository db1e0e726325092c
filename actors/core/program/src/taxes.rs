//! Reads the tax rules that are in force, for features that price things outside the till.

use db::Executor;
use link::datasets::read::by_keys;
use messages::v1::settings::{SettingsSection, TILL_SETTINGS, TaxRules};
use sea_orm::DbErr;

/// The rules in force at `store`, or those of the chain. `db` is a server's database.
pub async fn read_tax_rules(db: &dyn Executor, store: Option<&str>) -> Result<TaxRules, DbErr> {
    let own_key = store.map(|store| format!("{}/{store}", TaxRules::NAME));
    let keys: Vec<&str> = own_key.as_deref().into_iter().chain([TaxRules::NAME]).collect();
    let mut sections = by_keys::<TaxRules>(db, TILL_SETTINGS, keys).await?;
    let chain = sections.remove(TaxRules::NAME).unwrap_or_default();
    Ok(rules_at_store(chain, sections.into_values().next()))
}

/// A store's `own` rules, completed from the chain's. The classes are the chain's in their order and with their names,
/// each with the taxes that the store gives it, and then those that only the store has.
pub fn rules_at_store(chain: TaxRules, own: Option<TaxRules>) -> TaxRules {
    let Some(own) = own else { return chain };
    let mut classes = chain.classes;
    for own_class in &own.classes {
        match classes.iter_mut().find(|class| class.id == own_class.id) {
            Some(class) => class.taxes.clone_from(&own_class.taxes),
            None => classes.push(own_class.clone()),
        }
    }
    TaxRules { classes, ..own }
}
