//! Answers the picker of stores and zones.

use actix_web::HttpResponse;
use actix_web::web::Query;
use web::contributions::SearchText;
use web::forms::picker::{OPTIONS_MAX, PickerOption, VALUES_MAX};
use web::forms::{FormData, text, texts};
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
    let stores = directory.stores.values().filter(|store| !store.is_closed).map(|store| PickerOption {
        value: store.code.to_string(),
        label: store.name.clone(),
        note: store.address.clone(),
    });

    let all = zones.chain(stores);
    let values = Vec::from_iter(texts(&query, "value").take(VALUES_MAX));
    let typed = SearchText::new(text(&query, "find"));
    let options: Vec<PickerOption> = if values.is_empty() {
        all.filter(|option| typed.matches(&option.label) || typed.matches(&option.value)).take(OPTIONS_MAX).collect()
    } else {
        all.filter(|option| values.contains(&option.value.as_str())).collect()
    };
    Ok(HttpResponse::Ok().json(options))
}
