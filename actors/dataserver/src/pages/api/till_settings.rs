//! The REST API for till settings, by section, for the chain or one store.

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use domain::ids::StoreId;
use serde::Deserialize;
use serde_json::json;
use web::body::{self, BodyFormat, JsonLimits};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::{ChangeCatalogue, ViewCatalogue};

use super::{CatalogueState, NoQuery, PagingQuery, failed, published};
use crate::browse;
use crate::pages::till_settings::{for_programs, is_visible};
use crate::publisher::edits::RowEdit;
use crate::requests::{PutTillSettings, SettingsKey};
use crate::sections::{SectionKind, find};

/// Path parameters. No store means the whole chain.
#[derive(Debug, Deserialize)]
pub struct SectionPath {
    section: String,
    #[serde(default)]
    store: Option<String>,
}

fn parsed(place: &SectionPath) -> Result<(SectionKind, Option<StoreId>), HttpError> {
    let kind = find(&place.section).map_err(|error| HttpError::not_found(format!("{error}.")).as_json())?;
    let store = place.store.as_deref().map(StoreId::new).transpose();
    Ok((kind, store.map_err(|error| HttpError::bad_request(format!("{error}.")).as_json())?))
}

fn key(place: &SectionPath) -> Result<SettingsKey, HttpError> {
    parsed(place).map(|(kind, store)| SettingsKey { section: kind.name.to_owned(), store })
}

/// The keys of published sections.
pub async fn list(page: Page<ViewCatalogue, CatalogueState>, query: Query<PagingQuery>) -> HttpResult {
    let after = Some(query.after.as_str()).filter(|after| !after.is_empty());
    let mut keys = browse::till_settings(&page.reader, after, browse::PAGE_ROWS_MAX).await.map_err(failed)?;
    let next = keys.last().filter(|_| keys.len() == browse::PAGE_ROWS_MAX).cloned();
    keys.retain(|key| is_visible(&page.principal.stores, key));
    Ok(HttpResponse::Ok().json(json!({ "keys": keys, "next_after": next })))
}

/// The effective section: the store's, else the chain's, else the built-in one. It can be PUT back unchanged.
pub async fn show(page: Page<ViewCatalogue, CatalogueState>, place: Path<SectionPath>) -> HttpResult {
    let (kind, store) = parsed(&place)?;
    if let Some(store) = &store {
        page.principal.require_store(store.as_str()).map_err(HttpError::as_json)?;
    }
    let value = for_programs(&page.reader, kind, store.as_ref()).await.map_err(failed)?;
    Ok(HttpResponse::Ok().json(value))
}

pub async fn put(
    page: Page<ChangeCatalogue, CatalogueState>,
    place: Path<SectionPath>,
    request: HttpRequest,
    payload: Payload,
    _: NoQuery,
) -> HttpResult {
    const BYTES_MAX: usize = 256 * 1024;
    let body = body::read(&request, payload.into_inner(), BYTES_MAX, BodyFormat::Json(JsonLimits::USUAL)).await;
    let body = body.map_err(|error| HttpError::too_large(error.refusal().text()).as_json())?;
    let json =
        sheets::text::decode(&body[..]).map_err(|error| HttpError::bad_request(format!("{error}.")).as_json())?;
    let put = PutTillSettings { key: key(&place)?, json };
    published(&page, RowEdit::PutSettings(put)).await
}

pub async fn remove(page: Page<ChangeCatalogue, CatalogueState>, place: Path<SectionPath>, _: NoQuery) -> HttpResult {
    published(&page, RowEdit::RemoveSettings(key(&place)?)).await
}
