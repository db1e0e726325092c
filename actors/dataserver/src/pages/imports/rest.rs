//! Imports through the REST API. A request waits for its step and returns the import's report. If the step takes
//! too long, the answer is 202, and the caller polls the state of the import.

use std::time::Duration;

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use imports::rest::{self, ImportStepPath};
use imports::{ImportReport, ImportStep};
use serde_json::json;
use tokio::task::JoinHandle;
use web::forms::FormData;
use web::forms::lenient::Lenient;
use web::http_error::HttpError;
use web::openapi::operation::OperationDoc;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post};

use super::{CatalogueState, ImportRight, NamedImport, parse_options, start_import, start_step, visible_report};
use crate::invalid::english;
use crate::requests::DEFAULT_TAX;

/// A request waits this long for its import. After that the import continues in the background.
const IMPORT_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) fn routes<R: ImportRight>() -> [GuardedRoute; 3] {
    let right = Some(R::RIGHT);
    [
        post(R::API_UPLOAD, right, upload::<R>, "Import a table.")
            .documented(rest::document_upload)
            .documented(document_own_parts),
        post(R::API_STEP, right, step::<R>, "Go on with the import.")
            .documented(rest::document_step)
            .documented(document_own_parts),
        get(R::API_STATE, right, state::<R>, "The last import."),
    ]
}

fn document_own_parts(operation: &mut OperationDoc<'_>) {
    let about = "The VAT rate of new items that have none in the file.";
    operation.query_parameter(DEFAULT_TAX, json!({ "type": "string", "description": about }));
    operation.response::<ImportReport>("202", "It goes on in the background.");
}

async fn upload<R: ImportRight>(
    page: Page<R, CatalogueState>,
    request: HttpRequest,
    query: Query<FormData>,
    body: Payload,
) -> JsonResult<ImportReport> {
    let outcome = start_import(&page, &english(), request, query, body).await?;
    await_report(&page, outcome).await
}

async fn step<R: ImportRight>(
    page: Page<R, CatalogueState>,
    path: Path<ImportStepPath>,
    query: Query<FormData>,
) -> JsonResult<ImportReport> {
    let query = Lenient::<NamedImport>::from(query.into_inner());
    let options = parse_options::<R>(&english(), &query.pairs, &[DEFAULT_TAX, "id"])?;
    let step = ImportStep::named(&path.step, options)?;
    let id = query.has("id").then(|| query.id.clone());
    let outcome = start_step(&page, &english(), id, step).await?;
    await_report(&page, outcome).await
}

async fn state<R: ImportRight>(page: Page<R, CatalogueState>) -> JsonResult<ImportReport> {
    Ok(JsonResponse::ok(&visible_report(&page)))
}

/// Waits for the step to end. An import that failed, has bad rows or asks a question is answered as an error.
async fn await_report<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    outcome: JoinHandle<ImportReport>,
) -> JsonResult<ImportReport> {
    let Ok(ended) = tokio::time::timeout(IMPORT_TIMEOUT, outcome).await else {
        return Ok(JsonResponse::with(&mut HttpResponse::Accepted(), &visible_report(page)));
    };
    let report = ended.map_err(HttpError::internal)?;
    Ok(rest::answer(&report))
}
