//! Imports through the REST API. Each step answers with the report when it has ended, or with 202 if it takes longer.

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

use super::{CatalogueState, ImportRight, ask, begin, step_named, visible};
use crate::invalid::english;
use crate::requests::{ImportOptions, ImportPhase, ImportView};

/// How long a request waits for its import. After that the import continues in the background.
const IMPORT_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) fn routes<R: ImportRight>() -> [GuardedRoute; 3] {
    let right = Some(R::RIGHT);
    let [upload_path, step_path, state_path] = R::API;
    [
        post(upload_path, right, upload::<R>, "Import a table.").documented(takes_file).documented(may_go_on),
        post(step_path, right, step::<R>, "Go on with the import.").documented(may_go_on),
        get(state_path, right, state::<R>, "The last import."),
    ]
}

fn takes_file(operation: &mut OperationDoc<'_>) {
    operation.note("The body is a CSV, XLSX or XLS file as it is.");
    operation.query_parameter("name", json!({ "type": "string", "description": "The file's name." }));
    operation.query::<ImportOptions>();
    operation.file_body("text/csv");
}

fn may_go_on(operation: &mut OperationDoc<'_>) {
    operation.response::<ImportView>("202", "It goes on in the background.");
}

#[derive(Deserialize, JsonSchema)]
struct StepPath {
    #[schemars(extend("enum" = ["apply", "discard", "undo"]))]
    step: String,
}

#[derive(Serialize)]
struct RefusedImport<'a> {
    #[serde(flatten)]
    problem: ProblemBody<'a>,
    import: ImportView,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ImportSelector {
    /// With it, the step is refused if another import has begun since.
    id: Option<String>,
}

async fn upload<R: ImportRight>(
    page: Page<R, CatalogueState>,
    sent: (HttpRequest, Query<FormData>, Payload),
) -> JsonResult<ImportView> {
    answer(&page, begin(&page, &english(), sent).await?).await
}

async fn step<R: ImportRight>(
    page: Page<R, CatalogueState>,
    path: Path<StepPath>,
    which: Query<ImportSelector>,
) -> JsonResult<ImportView> {
    let step = step_named(&path.step).ok_or_else(|| HttpError::not_found("The steps are apply, discard and undo."))?;
    answer(&page, ask(&page, &english(), which.into_inner().id, step).await?).await
}

async fn state<R: ImportRight>(page: Page<R, CatalogueState>) -> JsonResult<ImportView> {
    Ok(JsonResponse::ok(&visible::<R>(&page.imports.borrow())))
}

async fn answer<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    outcome: oneshot::Receiver<ImportView>,
) -> JsonResult<ImportView> {
    let Ok(ended) = tokio::time::timeout(IMPORT_TIMEOUT, outcome).await else {
        return Ok(JsonResponse::with(&mut HttpResponse::Accepted(), &visible::<R>(&page.imports.borrow())));
    };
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
