//! Imports through the REST API. A request waits for its step and returns the import's report. If the step takes
//! too long, the answer is 202, and the caller polls the state of the import.

use std::time::Duration;

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::sync::oneshot;
use web::forms::FormData;
use web::http_error::{HttpError, ProblemBody};
use web::openapi::operation::OperationDoc;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post};

use super::{CatalogueState, ImportRight, start_import, start_step, step_named, visible_report};
use crate::import::view::{ImportPhase, ImportView};
use crate::invalid::english;
use crate::requests::ImportOptions;

/// A request waits this long for its import. After that the import continues in the background.
const IMPORT_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) fn routes<R: ImportRight>() -> [GuardedRoute; 3] {
    let right = Some(R::RIGHT);
    [
        post(R::API_UPLOAD, right, upload::<R>, "Import a table.")
            .documented(document_upload)
            .documented(document_timeout),
        post(R::API_STEP, right, step::<R>, "Go on with the import.").documented(document_timeout),
        get(R::API_STATE, right, state::<R>, "The last import."),
    ]
}

fn document_upload(operation: &mut OperationDoc<'_>) {
    operation.note("The body is a CSV, XLSX or XLS file as it is.");
    operation.query_parameter("name", json!({ "type": "string", "description": "The file's name." }));
    operation.query::<ImportOptions>();
    operation.file_body("text/csv");
}

fn document_timeout(operation: &mut OperationDoc<'_>) {
    operation.response::<ImportView>("202", "It goes on in the background.");
}

#[derive(Deserialize, JsonSchema)]
struct StepPath {
    #[schemars(extend("enum" = ["apply", "discard", "undo"]))]
    step: String,
}

/// The error carries the report, so that the caller learns which rows are wrong.
#[derive(Serialize)]
struct RefusedImport<'a> {
    #[serde(flatten)]
    problem: ProblemBody<'a>,
    import: ImportView,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ImportSelector {
    /// This is the `id` from an import's report. If it is given, the step is refused once another import has begun.
    id: Option<String>,
}

async fn upload<R: ImportRight>(
    page: Page<R, CatalogueState>,
    request: HttpRequest,
    query: Query<FormData>,
    body: Payload,
) -> JsonResult<ImportView> {
    let outcome = start_import(&page, &english(), request, query, body).await?;
    await_report(&page, outcome).await
}

async fn step<R: ImportRight>(
    page: Page<R, CatalogueState>,
    path: Path<StepPath>,
    selector: Query<ImportSelector>,
) -> JsonResult<ImportView> {
    let step = step_named(&path.step).ok_or_else(|| HttpError::not_found("The steps are apply, discard and undo."))?;
    let outcome = start_step(&page, &english(), selector.into_inner().id, step).await?;
    await_report(&page, outcome).await
}

async fn state<R: ImportRight>(page: Page<R, CatalogueState>) -> JsonResult<ImportView> {
    Ok(JsonResponse::ok(&visible_report::<R>(&page.imports.borrow())))
}

/// Waits for the step to end. An import that failed or was refused for its bad rows is answered as an error.
async fn await_report<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    outcome: oneshot::Receiver<ImportView>,
) -> JsonResult<ImportView> {
    let Ok(ended) = tokio::time::timeout(IMPORT_TIMEOUT, outcome).await else {
        return Ok(JsonResponse::with(&mut HttpResponse::Accepted(), &visible_report::<R>(&page.imports.borrow())));
    };
    // The channel closes without a report if the publisher restarts during the step.
    let view = ended.map_err(|_| HttpError::busy(english().tr("bad-import-restarted")))?;
    let refusal = HttpError::against_rules(match &view.failure {
        Some(failure) => failure.to_string(),
        None if view.phase == ImportPhase::Refused => {
            format!("{} of {} rows cannot be used; nothing was changed.", view.bad_rows, view.rows)
        }
        None => return Ok(JsonResponse::ok(&view)),
    });
    let body = RefusedImport { problem: refusal.problem(), import: view };
    Ok(JsonResponse::unchecked(HttpResponse::build(refusal.status()).json(body)))
}
