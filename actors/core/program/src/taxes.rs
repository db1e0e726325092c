//! Reads the tax rules that are in force, for features that price things outside the till.

use std::collections::BTreeMap;
use std::sync::Arc;

use db::Executor;
use domain::ids::StoreId;
use domain::tax::Tax;
use link::datasets::encoded;
use link::datasets::read::by_keys;
use messages::codec::from_body;
use messages::v1::settings::{SettingsSection, TILL_SETTINGS, TaxRules};
use runtime::clock::Clock;
use sea_orm::DbErr;
use tokio::sync::watch;

use crate::directory::read_business;

/// Like [`read_tax_schedule`], with only today's taxes. It is for what is shown or suggested: a sale goes by its own day.
pub async fn read_tax_rules(db: &dyn Executor, store: Option<&str>) -> Result<TaxRules, DbErr> {
    let schedule = read_tax_schedule(db, store).await?;
    if !schedule.classes.iter().flat_map(|class| &class.taxes).any(Tax::has_days) {
        return Ok(schedule);
    }
    let (_, business) = watch::channel(Arc::new(read_business(db).await?));
    Ok(schedule.on(Clock::system().following(business).now().date_naive()))
}

/// The rules of `store`, or those of the chain, with the taxes of all days. `db` is a server's database.
pub async fn read_tax_schedule(db: &dyn Executor, store: Option<&str>) -> Result<TaxRules, DbErr> {
    let own_key = store.map(|store| format!("{}/{store}", TaxRules::NAME));
    let keys: Vec<&str> = own_key.as_deref().into_iter().chain([TaxRules::NAME]).collect();
    let mut sections = by_keys::<TaxRules>(db, TILL_SETTINGS, keys).await?;
    let chain = sections.remove(TaxRules::NAME).unwrap_or_default();
    Ok(rules_at_store(chain, sections.into_values().next()))
}

/// It has the taxes of the chain under `None`, and those that stores have of their own, as they are stored.
pub type TaxSections = BTreeMap<Option<StoreId>, TaxRules>;

pub async fn read_tax_sections(db: &dyn Executor) -> Result<TaxSections, DbErr> {
    let mut sections = BTreeMap::new();
    let mut after = None;
    loop {
        let page = encoded::page(db, TILL_SETTINGS, TaxRules::NAME, after.as_deref(), 1_000).await?;
        let Some(last) = page.last() else { return Ok(sections) };
        after = Some(last.key.clone());
        for row in page {
            let store = row.key.strip_prefix(TaxRules::NAME).and_then(|rest| rest.strip_prefix('/')?.parse().ok());
            if store.is_some() || row.key == TaxRules::NAME {
                sections.insert(store, from_body(&row.body).map_err(|error| DbErr::Custom(error.to_string()))?);
            }
        }
    }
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
