//! Answers the pickers of stores and zones, and of customer groups and tiers.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::HttpResponse;
use actix_web::web::Query;
use messages::v1::settings::{Loyalty, SettingsSection, TILL_SETTINGS};
use web::forms::lenient::Lenient;
use web::forms::picker::{PickerOption, PickerQuery, options_for};
use web::http_error::HttpResult;

use super::{EditorPage, refusal};
use crate::book::{BookError, PromotionBook};
use crate::catalogue;

pub(super) async fn options(page: EditorPage, query: Query<Lenient<PickerQuery>>) -> HttpResult {
    let zones = page.groups().await.map_err(|error| refusal(&page.l10n, error))?.zones;
    let zones = zones.into_iter().map(|(name, stores)| PickerOption {
        value: name.clone(),
        label: name,
        note: page.l10n.tr_with("price-stores", [("count", stores.len().into())]),
    });
    let directory = page.directory();
    let stores = directory.stores.values().filter(|store| !store.is_closed).map(PickerOption::of_store);
    Ok(HttpResponse::Ok().json(options_for(&query, zones.chain(stores))))
}

/// Lists the groups of customers, and the tiers of the chain and of its stores.
pub(super) async fn audiences(book: &PromotionBook) -> Result<BTreeSet<String>, BookError> {
    let of_stores = Vec::from_iter(book.directory().store_codes().map(|store| format!("{}/{store}", Loyalty::NAME)));
    let keys = of_stores.iter().map(String::as_str).chain([Loyalty::NAME]);
    let sections: BTreeMap<String, Loyalty> = catalogue::by_keys(&book.database.reader, TILL_SETTINGS, keys).await?;
    let tiers =
        sections.into_values().flat_map(|section| section.programmes).flat_map(|programme| programme.tiers.levels);
    Ok(book.groups().await?.customers.into_keys().chain(tiers.map(|tier| tier.name)).collect())
}

pub(super) async fn audience_options(page: EditorPage, query: Query<Lenient<PickerQuery>>) -> HttpResult {
    let names = audiences(&page).await.map_err(|error| refusal(&page.l10n, error))?;
    let options = names.into_iter().map(|name| PickerOption { value: name.clone(), label: name, note: String::new() });
    Ok(HttpResponse::Ok().json(options_for(&query, options)))
}
