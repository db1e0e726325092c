//! Imports through the REST API. Each step answers with the report when it has ended, or with 202 if it takes longer.

use std::time::Duration;

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use serde::Deserialize;
use serde_json::json;
use tokio::sync::oneshot;
use web::forms::FormData;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;

use super::{CatalogueState, ImportRight, ask, begin, step_named, visible};
use crate::invalid::english;
use crate::requests::{ImportPhase, ImportView};

/// How long a request waits for its import. After that the import continues in the background.
const IMPORT_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ImportSelector {
    id: Option<String>,
}

pub(super) async fn upload<R: ImportRight>(
    page: Page<R, CatalogueState>,
    sent: (HttpRequest, Query<FormData>, Payload),
) -> HttpResult {
    answer(&page, begin(&page, &english(), sent).await.map_err(HttpError::as_json)?).await
}

pub(super) async fn step<R: ImportRight>(
    page: Page<R, CatalogueState>,
    name: Path<String>,
    which: Query<ImportSelector>,
) -> HttpResult {
    let step =
        step_named(&name).ok_or_else(|| HttpError::not_found("The steps are apply, discard and undo.").as_json())?;
    answer(&page, ask(&page, &english(), which.into_inner().id, step).await.map_err(HttpError::as_json)?).await
}

pub(super) async fn state<R: ImportRight>(page: Page<R, CatalogueState>) -> HttpResult {
    Ok(HttpResponse::Ok().json(visible::<R>(&page.imports.borrow())))
}

async fn answer<R: ImportRight>(page: &Page<R, CatalogueState>, outcome: oneshot::Receiver<ImportView>) -> HttpResult {
    let Ok(ended) = tokio::time::timeout(IMPORT_TIMEOUT, outcome).await else {
        return Ok(HttpResponse::Accepted().json(visible::<R>(&page.imports.borrow())));
    };
    let view = ended.map_err(|_| HttpError::busy(english().tr("bad-import-restarted")).as_json())?;
    let refusal = HttpError::against_rules(match &view.failure {
        Some(failure) => failure.to_string(),
        None if view.phase == ImportPhase::Refused => {
            format!("{} of {} rows cannot be used; nothing was changed.", view.bad_rows, view.rows)
        }
        None => return Ok(HttpResponse::Ok().json(view)),
    });
    let body = json!({ "code": refusal.code(), "text": refusal.text(), "import": view });
    Ok(HttpResponse::build(refusal.status()).json(body))
}
