//! The import of a price list on the page of price documents, and by REST.

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload};
use imports::page::{ImportPageParts, ImportStepForm};
use imports::rest::ImportQuery;
use imports::rest::{self, ImportStepPath};
use imports::{FilePhase, FlowError, ImportFlow, ImportReport};
use web::body::{self, BodyFormat, FormBody};
use web::forms::lenient::Lenient;
use web::forms::{Form, FormData};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, Section, redirect};
use web::rights::ChangeCatalogue;
use web::routes::api::{self, JsonResult};
use web::routes::{GuardedRoute, post};
use web::texts::Localizer;

use super::lines::PRICE_LIST;
use super::{FILE_BYTES_MAX, PriceListImporter};
use crate::book::PromotionBook;
use crate::pages::record::RecordListQuery;
use crate::pages::{EditorPage, PRICES, prices};

const STEPS: &str = "/price-documents/import";
const UPLOAD: &str = "/price-documents/import/file";

/// They must stand before the routes of one document, whose id would match "import".
pub(in crate::pages) fn all() -> [GuardedRoute; 4] {
    let change = Some(ChangeCatalogue);
    [
        post(STEPS, change, |route| route.to(submit)),
        post(UPLOAD, change, |route| route.to(upload)),
        api::post("/api/v1/price-documents/import", change, api_upload, "Read a price list into a draft.")
            .documented(rest::document_upload),
        api::post("/api/v1/price-documents/import/{step}", change, api_step, "Go on with the import of a price list.")
            .documented(rest::document_step),
    ]
}

fn flow<R>(page: &Page<R, PromotionBook>) -> ImportFlow<'_, PriceListImporter<'_>> {
    let who = page.principal.name.as_str();
    let importer = PriceListImporter { book: page, who };
    ImportFlow { database: &page.database, importer, who, now_ms: page.visited_at().timestamp_millis() }
}

fn refusal(l10n: &Localizer, error: FlowError) -> HttpError {
    error.refusal(&PRICE_LIST, l10n.language())
}

pub(in crate::pages) fn upload_section(l10n: &Localizer) -> Section {
    let mut section = Section::new(l10n.tr("price-list-import")).note(l10n.tr("price-list-note"));
    section.upload = Some(format!("{UPLOAD}?preview=true"));
    section
}

/// Draws the visitor's waiting import, or one that was interrupted. It is empty if there is none.
pub(in crate::pages) async fn preview<R>(page: &Page<R, PromotionBook>) -> Result<String, HttpError> {
    let l10n = &page.l10n;
    let report = flow(page).report(None).await.map_err(|error| refusal(l10n, error))?;
    if !report.is_waiting && !report.is_interrupted {
        return Ok(String::new());
    }
    let parts = ImportPageParts { action: STEPS, apply_label: l10n.tr("save-draft"), currency: None };
    imports::page::html(l10n, &report, &parts).map_err(HttpError::internal)
}

/// Returns the form that undoes the latest import that can be undone, if that has made the document `id`.
pub(in crate::pages) async fn undo_form<R>(page: &Page<R, PromotionBook>, id: u32) -> Result<Option<Form>, HttpError> {
    let report = flow(page).undoable().await.map_err(|error| refusal(&page.l10n, error))?;
    let report = report.filter(|report| report.document == Some(id.into()));
    Ok(report.and_then(|report| imports::page::undo_form(&page.l10n, &report, STEPS)))
}

async fn file_of(request: &HttpRequest, payload: Payload) -> Result<Vec<u8>, HttpError> {
    body::read(request, payload.into_inner(), FILE_BYTES_MAX, BodyFormat::File).await.map_err(|error| error.refusal())
}

/// The page's script shows a refusal, and loads the page again after a redirect.
async fn upload(
    page: EditorPage,
    ImportQuery(query): ImportQuery,
    request: HttpRequest,
    payload: Payload,
) -> HttpResult {
    let file = file_of(&request, payload).await.map_err(|refusal| refusal.as_json())?;
    let begun = flow(&page).upload(&query, &[], file).await;
    let report = begun.map_err(|error| refusal(&page.l10n, error).as_json())?;
    match report.obstacle(&PRICE_LIST.words(page.l10n.language())).filter(|_| !report.is_waiting) {
        Some(obstacle) => Err(HttpError::against_rules(obstacle).as_json()),
        None => Ok(redirect(PRICES)),
    }
}

async fn submit(page: EditorPage, FormBody(form): FormBody<Lenient<ImportStepForm>>) -> HttpResult {
    let flash = match flow(&page).submit(&form).await {
        Ok(ImportReport { phase: FilePhase::Done, document: Some(id), .. }) => {
            return Ok(redirect(&format!("{PRICES}/{id}?done=save")));
        }
        Ok(report) if report.phase == FilePhase::Undone => {
            Flash::done(Some(report.summary(&PRICE_LIST.words(page.l10n.language()))))
        }
        Ok(_) => return Ok(redirect(PRICES)),
        Err(error) => Flash::refused(refusal(&page.l10n, error), FormData::new()),
    };
    prices::render_list(&page, &RecordListQuery::default(), flash).await
}

async fn api_upload(
    page: EditorPage,
    ImportQuery(query): ImportQuery,
    request: HttpRequest,
    payload: Payload,
) -> JsonResult<ImportReport> {
    let file = file_of(&request, payload).await?;
    flow(&page).answer_upload(&query, &[], file).await
}

async fn api_step(
    page: EditorPage,
    path: Path<ImportStepPath>,
    ImportQuery(query): ImportQuery,
) -> JsonResult<ImportReport> {
    flow(&page).answer_step(&path.step, &query, &[]).await
}
