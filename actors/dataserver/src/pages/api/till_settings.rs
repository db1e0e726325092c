//! The REST API for till settings, by section, for the chain or one store.

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload, Query};
use domain::ids::StoreId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use web::body::{self, BodyFormat, JsonLimits};
use web::http_error::HttpError;
use web::openapi::operation::OperationDoc;
use web::page::Page;
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get, put};

use super::{CatalogueState, NoQuery, PagingQuery, failed, published};
use crate::browse;
use crate::pages::till_settings::{for_programs, is_visible};
use crate::publisher::edits::RowEdit;
use crate::requests::{PublishSummary, PutTillSettings, SettingsKey};
use crate::sections::{SECTIONS, SectionKind, find};

pub(super) fn routes() -> [GuardedRoute; 7] {
    const OF_CHAIN: &str = "/api/v1/till-settings/{section}";
    const OF_STORE: &str = "/api/v1/till-settings/{section}/{store}";
    let view = Some(ViewCatalogue);
    let change = Some(ChangeCatalogue);
    [
        get("/api/v1/till-settings", view, list, "The sections that were published.").for_stores(),
        get(OF_CHAIN, view, show, "The section that is in force for the chain.").for_stores(),
        put(OF_CHAIN, change, publish, "Publish the section for the chain.").documented(takes_section),
        delete(OF_CHAIN, change, remove, "Withdraw the section of the chain."),
        get(OF_STORE, view, show, "The section that is in force for one store.").for_stores(),
        put(OF_STORE, change, publish, "Publish the section for one store.").documented(takes_section),
        delete(OF_STORE, change, remove, "Withdraw the section of one store."),
    ]
}

fn takes_section(operation: &mut OperationDoc<'_>) {
    operation.note("The body is the section as GET gives it.");
    operation.body::<Map<String, Value>>();
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct SectionKeys {
    keys: Vec<String>,
    next_after: Option<String>,
}

/// Each section has fields of its own.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, extend("type" = ["object", "array"]))]
struct SectionContent(Value);

/// Path parameters. No store means the whole chain.
#[derive(Debug, Deserialize, JsonSchema)]
struct SectionPath {
    #[schemars(extend("enum" = SECTIONS.map(|kind| kind.name)))]
    section: String,
    #[serde(default)]
    store: Option<String>,
}

impl SectionPath {
    fn kind(&self) -> Result<SectionKind, HttpError> {
        find(&self.section).map_err(|error| HttpError::not_found(format!("{error}.")))
    }

    fn store(&self) -> Result<Option<StoreId>, HttpError> {
        let store = self.store.as_deref().map(StoreId::new).transpose();
        store.map_err(|error| HttpError::bad_request(format!("{error}.")))
    }

    fn key(&self) -> Result<SettingsKey, HttpError> {
        Ok(SettingsKey { section: self.kind()?.name.to_owned(), store: self.store()? })
    }
}

/// The keys of published sections.
async fn list(page: Page<ViewCatalogue, CatalogueState>, query: Query<PagingQuery>) -> JsonResult<SectionKeys> {
    let after = Some(query.after.as_str()).filter(|after| !after.is_empty());
    let mut keys = browse::till_settings(&page.reader, after, browse::PAGE_ROWS_MAX).await.map_err(failed)?;
    let next = keys.last().filter(|_| keys.len() == browse::PAGE_ROWS_MAX).cloned();
    keys.retain(|key| is_visible(&page.principal.stores, key));
    Ok(JsonResponse::ok(&SectionKeys { keys, next_after: next }))
}

/// The effective section: the store's, else the chain's, else the built-in one. It can be PUT back unchanged.
async fn show(page: Page<ViewCatalogue, CatalogueState>, path: Path<SectionPath>) -> JsonResult<SectionContent> {
    let kind = path.kind()?;
    let store = path.store()?;
    if let Some(store) = &store {
        page.principal.require_store(store.as_str())?;
    }
    let value = for_programs(&page.reader, kind, store.as_ref()).await.map_err(failed)?;
    Ok(JsonResponse::ok(&SectionContent(value)))
}

async fn publish(
    page: Page<ChangeCatalogue, CatalogueState>,
    path: Path<SectionPath>,
    request: HttpRequest,
    payload: Payload,
    _: NoQuery,
) -> JsonResult<PublishSummary> {
    const BYTES_MAX: usize = 256 * 1024;
    let body = body::read(&request, payload.into_inner(), BYTES_MAX, BodyFormat::Json(JsonLimits::USUAL)).await;
    let body = body.map_err(|error| HttpError::too_large(error.refusal().text()))?;
    let json = sheets::text::decode(&body[..]).map_err(|error| HttpError::bad_request(format!("{error}.")))?;
    let put = PutTillSettings { key: path.key()?, json };
    published(&page, RowEdit::PutSettings(put)).await
}

async fn remove(
    page: Page<ChangeCatalogue, CatalogueState>,
    path: Path<SectionPath>,
    _: NoQuery,
) -> JsonResult<PublishSummary> {
    published(&page, RowEdit::RemoveSettings(path.key()?)).await
}
