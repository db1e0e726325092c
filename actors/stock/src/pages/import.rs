//! Files for drafts and of recipes, on their pages and through the REST API.
//!
//! A draft's preview uses the routes of its document, because a store server of an earlier release passes on no others.

use actix_web::web::{Path, Query};
use domain::stock::document::{StockDocument, StockDocumentKind};
use imports::page::{ImportPageParts, ImportStepForm, UploadQuery};
use imports::rest::ImportStepPath;
use imports::{FilePhase, FlowError, ImportFlow, ImportReport, ImportWords};
use serde::Deserialize;
use web::address::with_query;
use web::body::{BufferedBody, FormBody};
use web::forms::lenient::{self, Lenient, parsed};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ChangeCatalogue;
use web::routes::api::{JsonResponse, JsonResult};

use super::context::{StockContext, ViewQuery};
use super::document::{self, StockDocumentQuery};
use super::listing::address_of;
use super::{API_IMPORT, DOCUMENTS, LINES_FILE, PageResult, RECIPES, RECIPES_FILE, StockBackend, StockPageError};
use crate::StockError;
use crate::invoice::{CatalogueAccess, DraftImporter};
use crate::rights::{KeepStock, ManageStock};

fn flow<'a>(context: &'a StockContext, draft: &'a StockDocument) -> ImportFlow<'a, DraftImporter<'a>> {
    let principal = &context.principal;
    let mut flow = context.stock().draft_import(&principal.name, &principal.stores, draft);
    if context.page.may(ChangeCatalogue) {
        flow.importer.catalogue = Some(CatalogueAccess { add_items: &context.page.ports.add_items, principal });
    }
    flow
}

fn refusal(context: &StockContext, error: FlowError) -> HttpError {
    error.refusal_in(&ImportWords::of(context.l10n))
}

fn report_html(context: &StockContext, report: &ImportReport, action: &str, apply: &str) -> Result<String, HttpError> {
    let directory = context.directory();
    let parts = ImportPageParts { action, apply_label: context.tr(apply), currency: directory.currency() };
    imports::page::html(&context.l10n, report, &parts).map_err(HttpError::internal)
}

/// Returns the import that the visitor has left waiting for the draft, or else its last one.
pub(super) async fn latest(context: &StockContext, draft: &StockDocument) -> PageResult<ImportReport> {
    Ok(flow(context, draft).report(None).await.map_err(|error| refusal(context, error))?)
}

pub(super) fn file_section(context: &StockContext, draft: &StockDocument, last: &ImportReport) -> Section {
    let mut file = Section::new(context.tr("lines-file")).note(context.tr("lines-file-note"));
    file.upload = Some(with_query(LINES_FILE, [("id", draft.id.to_string().as_str()), ("preview", "true")]));
    if last.is_interrupted {
        file = file.note(last.summary(&ImportWords::of(context.l10n)));
    }
    file.forms.extend(imports::page::undo_form(&context.l10n, last, &address_of(draft.id, "")));
    file
}

pub(super) async fn draw_preview(
    context: &StockContext,
    draft: &StockDocument,
    report: &ImportReport,
    flash: Flash,
) -> PageResult {
    let supplier = crate::suppliers::of_document(context.db(), draft).await?;
    let title = match supplier.filter(|_| draft.kind == StockDocumentKind::Delivery) {
        Some(supplier) => context.l10n.tr_with("import-title-invoice", [("supplier", supplier.name.into())]),
        None => context.l10n.tr_with("import-title-draft", [("draft", document::title(context, draft).await?.into())]),
    };
    let cards = report_html(context, report, &address_of(draft.id, ""), "import-apply-lines")?;
    Ok(context.page.render_sheet(&title, DOCUMENTS, &PageLayout { flash, cards, ..PageLayout::default() })?)
}

async fn own_document(context: &StockContext, id: Option<i64>) -> PageResult<StockDocument> {
    let document = document::visible(context, id.ok_or(StockError::Unknown)?).await?;
    if context.principal.stores.has(&document.store) { Ok(document) } else { Err(context.other_stores()) }
}

pub(super) async fn upload(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
    file: BufferedBody,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), LINES_FILE, view);
    let draft = own_document(context, query.id).await?;
    // This route has always let a parameter pass that it does not know, and programs may rely on that.
    let own_parameters = Vec::from_iter(query.pairs.iter().map(|(name, _)| name.as_str()));
    let uploaded = flow(context, &draft).upload(&query.pairs, &own_parameters, file.bytes).await;
    let report = uploaded.map_err(|error| refusal(context, error))?;
    match report.obstacle(&report.kind.words(context.l10n.language())) {
        _ if report.is_waiting => Ok(redirect(&address_of(draft.id, ""))),
        Some(obstacle) => Err(HttpError::against_rules(obstacle).into()),
        None => Ok(redirect(&address_of(draft.id, "saved"))),
    }
}

/// Takes the step that a form of the preview, or the button that undoes an import, has sent to a document.
pub(super) async fn submit(
    context: &StockContext,
    query: &StockDocumentQuery,
    form: &Lenient<ImportStepForm>,
) -> PageResult {
    let draft = own_document(context, query.id).await?;
    let error = match flow(context, &draft).submit(form).await {
        Ok(report) if matches!(report.phase, FilePhase::Done | FilePhase::Undone) => {
            return Ok(redirect(&address_of(draft.id, "saved")));
        }
        Ok(_) => return Ok(redirect(&address_of(draft.id, ""))),
        Err(error) => error,
    };
    match (latest(context, &draft).await?, error) {
        (report, error) if report.is_waiting => {
            draw_preview(context, &draft, &report, Flash::refused(refusal(context, error), Vec::new())).await
        }
        (_, error) => Err(refusal(context, error).into()),
    }
}

#[derive(Deserialize)]
struct ImportTarget {
    #[serde(deserialize_with = "parsed")]
    document: Option<i64>,
}

pub(super) async fn api_upload(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    file: BufferedBody,
) -> PageResult<JsonResponse<ImportReport>> {
    let context = &StockContext::new(page.erase_right(), API_IMPORT, view);
    let query = &context.view.pairs;
    let draft = own_document(context, lenient::read::<ImportTarget>(query).document).await?;
    Ok(as_response(flow(context, &draft).answer_upload(query, &["document"], file.bytes).await))
}

pub(super) async fn api_step(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    path: Path<ImportStepPath>,
) -> PageResult<JsonResponse<ImportReport>> {
    let context = &StockContext::new(page.erase_right(), API_IMPORT, view);
    let query = &context.view.pairs;
    let draft = own_document(context, lenient::read::<ImportTarget>(query).document).await?;
    Ok(as_response(flow(context, &draft).answer_step(&path.step, query, &["document"]).await))
}

fn as_response(answer: JsonResult<ImportReport>) -> JsonResponse<ImportReport> {
    answer.unwrap_or_else(|error| JsonResponse::unchecked(actix_web::Error::from(error).error_response()))
}

pub(super) fn document_parameter(operation: &mut web::openapi::operation::OperationDoc<'_>) {
    let schema = serde_json::json!({ "type": "integer", "description": "The id of the draft. It is required." });
    operation.query_parameter("document", schema);
}

async fn draw_recipes(context: &StockContext, flash: Flash) -> PageResult {
    let report = context.stock().recipe_import(&context.principal.name).report(None).await;
    let report = report.map_err(|error| refusal(context, error))?;
    let mut file = Section::new(context.tr("lines-file")).note(context.tr("import-recipes-note"));
    file.upload = Some(with_query(RECIPES_FILE, [("preview", "true")]));
    let is_empty = report.phase == FilePhase::None && report.undoable.is_none();
    let cards = if is_empty { String::new() } else { report_html(context, &report, RECIPES, "import-apply-recipes")? };
    let layout = PageLayout { flash, cards, sections: vec![file], ..PageLayout::default() };
    Ok(context.page.render_sheet(&context.tr("tab-recipes"), RECIPES, &layout)?)
}

pub(super) async fn recipes(page: Page<ManageStock, StockBackend>, view: Query<Lenient<ViewQuery>>) -> PageResult {
    draw_recipes(&StockContext::new(page.erase_right(), RECIPES, view), Flash::default()).await
}

pub(super) async fn submit_recipes(
    page: Page<ManageStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    FormBody(form): FormBody<Lenient<ImportStepForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), RECIPES, view);
    match context.stock().recipe_import(&context.principal.name).submit(&form).await {
        Ok(_) => Ok(redirect(RECIPES)),
        Err(error) => draw_recipes(context, Flash::refused(refusal(context, error), Vec::new())).await,
    }
}

pub(super) async fn upload_recipes(
    page: Page<ManageStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    file: BufferedBody,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), RECIPES_FILE, view);
    let options = imports::FileOptions { preview: true, ..imports::FileOptions::default() };
    let flow = context.stock().recipe_import(&context.principal.name);
    let begun = flow.begin(&lenient::read::<UploadQuery>(&context.view.pairs).name, file.bytes, options).await;
    begun.map_err(|error| StockPageError::from(refusal(context, error)))?;
    Ok(redirect(RECIPES))
}

pub(super) async fn api_upload_recipes(
    page: Page<ManageStock, StockBackend>,
    query: Query<Lenient<ViewQuery>>,
    file: BufferedBody,
) -> JsonResult<ImportReport> {
    page.stock.recipe_import(&page.principal.name).answer_upload(&query.pairs, &[], file.bytes).await
}

pub(super) async fn api_step_recipes(
    page: Page<ManageStock, StockBackend>,
    query: Query<Lenient<ViewQuery>>,
    path: Path<ImportStepPath>,
) -> JsonResult<ImportReport> {
    page.stock.recipe_import(&page.principal.name).answer_step(&path.step, &query.pairs, &[]).await
}
