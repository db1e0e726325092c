//! Answers the picker of stores and zones.

use actix_web::HttpResponse;
use actix_web::web::Query;
use web::forms::FormData;
use web::forms::picker::{PickerOption, options_for};
use web::http_error::HttpResult;

use super::{EditorPage, refusal};

pub(super) async fn options(page: EditorPage, query: Query<FormData>) -> HttpResult {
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
