//! The import pages of items and of cashiers: upload, preview, apply and undo.

mod report;
mod rest;

use std::time::Duration;

use actix_web::web::{Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::validation::ValidationError;
use imports::page::{ImportAction, ImportStepForm, UploadQuery};
use imports::{FileOptions, FlowError, ImportReport, ImportStep, SentFile};
use serde::Deserialize;
use tokio::task::JoinHandle;
use web::body::FormBody;
use web::forms::FormData;
use web::forms::lenient::{self, Lenient};
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::page::Page;
use web::page_layout::redirect;
use web::rights::{ChangeCatalogue, ChangePeople, RequiredRight};
use web::routes::{GuardedRoute, get, post};
use web::texts::Localizer;

use super::{CatalogueState, catalogue, failed, people};
use crate::import::history::{BlockId, UndoShelf};
use crate::import::importer::StepRequest;
use crate::requests::{DEFAULT_TAX, ImportSubject};

pub const PATH: &str = "/catalogue/import";
pub const PEOPLE: &str = "/tills/import";
/// Opening a large workbook takes seconds.
const OPENING_TIMEOUT: Duration = Duration::from_secs(60);
/// A step that ends within this time is shown as ended; a longer one is followed live.
const PAGE_TIMEOUT: Duration = Duration::from_secs(2);

/// The right that an import needs also chooses what is imported, and at which addresses.
pub(super) trait ImportRight: RequiredRight + 'static {
    const SUBJECT: ImportSubject;
    const MENU: &str;
    const PAGE: &str;
    const STEP: &str;
    const LIVE: &str;
    const API_UPLOAD: &str;
    const API_STEP: &str;
    const API_STATE: &str;
}

impl ImportRight for ChangeCatalogue {
    const SUBJECT: ImportSubject = ImportSubject::Items;
    const MENU: &str = catalogue::PATH;
    const PAGE: &str = PATH;
    const STEP: &str = "/catalogue/import/step";
    const LIVE: &str = "/live/import";
    const API_UPLOAD: &str = "/api/v1/items/import";
    const API_STEP: &str = "/api/v1/items/import/{step}";
    const API_STATE: &str = "/api/v1/imports/items";
}

impl ImportRight for ChangePeople {
    const SUBJECT: ImportSubject = ImportSubject::Cashiers;
    const MENU: &str = people::PATH;
    const PAGE: &str = PEOPLE;
    const STEP: &str = "/tills/import/step";
    const LIVE: &str = "/live/import-cashiers";
    const API_UPLOAD: &str = "/api/v1/operators/import";
    const API_STEP: &str = "/api/v1/operators/import/{step}";
    const API_STATE: &str = "/api/v1/imports/operators";
}

pub(super) fn routes<R: ImportRight>() -> Vec<GuardedRoute> {
    let right = Some(R::RIGHT);
    let pages = [
        get(R::PAGE, right, |route| route.to(page::<R>)),
        post(R::PAGE, right, |route| route.to(upload::<R>)),
        post(R::STEP, right, |route| route.to(step::<R>)),
        get(R::LIVE, right, |route| route.to(live::<R>)),
    ];
    pages.into_iter().chain(rest::routes::<R>()).collect()
}

/// Imports of items and of cashiers need different rights, so the report of the other kind is shown as empty.
fn visible_report<R: ImportRight>(page: &Page<R, CatalogueState>) -> ImportReport {
    page.importer.ports.desk.report(R::SUBJECT.kind())
}

async fn last_block<R: ImportRight>(page: &Page<R, CatalogueState>) -> Result<Option<BlockId>, HttpError> {
    UndoShelf::Last(R::SUBJECT.dataset()).last_block(&page.reader).await.map_err(failed)
}

/// Reads the options of a request, which may also have the parameters in `others`.
fn parse_options<R: ImportRight>(
    l10n: &Localizer,
    query: &FormData,
    others: &[&str],
) -> Result<FileOptions, HttpError> {
    let options = FileOptions::of_query(query, others).map_err(|invalid| refuse_options::<R>(l10n, invalid))?;
    with_default_tax::<R>(l10n, options, query)
}

/// Adds the rate that is given under its own name, and checks the options.
fn with_default_tax<R: ImportRight>(
    l10n: &Localizer,
    mut options: FileOptions,
    sent: &FormData,
) -> Result<FileOptions, HttpError> {
    if let Some((_, tax)) = sent.iter().rfind(|(name, _)| name == DEFAULT_TAX) {
        options.set_answer(DEFAULT_TAX, tax.trim());
    }
    options.check().map_err(|invalid| refuse_options::<R>(l10n, invalid))?;
    Ok(options)
}

fn refuse_options<R: ImportRight>(l10n: &Localizer, invalid: ValidationError) -> HttpError {
    FlowError::Invalid(invalid).refusal(R::SUBJECT.kind(), l10n.language())
}

async fn start_step<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    l10n: &Localizer,
    id: Option<String>,
    step: ImportStep,
) -> Result<JoinHandle<ImportReport>, HttpError> {
    let who = page.principal.name.clone();
    let request = StepRequest { subject: R::SUBJECT, who, scratch: page.data.to_path_buf(), id, step };
    page.importer.start_step(request).await.map_err(|error| error.refusal(R::SUBJECT.kind(), l10n.language()))
}

async fn start_import<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    l10n: &Localizer,
    request: HttpRequest,
    query: Query<FormData>,
    body: Payload,
) -> Result<JoinHandle<ImportReport>, HttpError> {
    let options = parse_options::<R>(l10n, &query, &[DEFAULT_TAX])?;
    let file = SentFile::receive(l10n, &page.data, &request, body).await?;
    let UploadQuery { name } = lenient::read(&query);
    let name = if name.is_empty() { format!("{}.csv", R::SUBJECT.dataset()) } else { name };
    start_step(page, l10n, None, ImportStep::Begin { name, file, options }).await
}

#[derive(Template)]
#[template(path = "import.html")]
struct ImportTemplate<'a> {
    l10n: &'a Localizer,
    refusal: Option<String>,
    subject: &'static str,
    action: &'static str,
    note: String,
    columns: String,
    skip_bad_label: String,
    report: String,
}

async fn render<R: ImportRight>(page: &Page<R, CatalogueState>, refusal: Option<HttpError>) -> HttpResult {
    let l10n = &page.l10n;
    let subject = R::SUBJECT.kind().name;
    let last = last_block(page).await?;
    let current = visible_report(page);
    let body = ImportTemplate {
        l10n,
        refusal: refusal.as_ref().map(|refusal| refusal.message(l10n)),
        subject,
        action: R::PAGE,
        note: l10n.tr(&format!("import-about-{subject}")),
        columns: R::SUBJECT.kind().fields().join(", "),
        skip_bad_label: R::SUBJECT.kind().words(l10n.language()).text("import-skip-bad", &[]),
        report: report::html(l10n, current, last.as_ref(), R::STEP).map_err(HttpError::internal)?,
    };
    let mut answer = page.render_live(&l10n.tr(&format!("import-title-{subject}")), R::MENU, R::LIVE, &body)?;
    if let Some(refusal) = refusal {
        *answer.status_mut() = refusal.status();
    }
    Ok(answer)
}

async fn page<R: ImportRight>(page: Page<R, CatalogueState>) -> HttpResult {
    render(&page, None).await
}

async fn upload<R: ImportRight>(
    page: Page<R, CatalogueState>,
    request: HttpRequest,
    query: Query<FormData>,
    body: Payload,
) -> HttpResult {
    // The page's script sends the file and shows the sentence.
    let outcome = start_import(&page, &page.l10n, request, query, body).await.map_err(HttpError::as_json)?;
    let mut progress = page.importer.progress().subscribe();
    let ended = tokio::select! {
        ended = outcome => ended.ok(),
        _ = progress.wait_for(|report| report.phase.is_running() && !report.source.is_empty()) => None,
        () = tokio::time::sleep(OPENING_TIMEOUT) => None,
    };
    // A preview goes on with columns that cannot be used, so that the visitor can map them.
    if let Some(report) = ended.filter(|report| report.rows == 0 && (!report.is_waiting || report.source.is_empty()))
        && let Some(failure) = &report.failure
    {
        page.importer.ports.desk.forget(&report.id);
        return Err(HttpError::against_rules(failure.in_language(page.l10n.language())).as_json());
    }
    Ok(HttpResponse::Accepted().finish())
}

#[derive(Deserialize)]
struct NamedImport {
    id: String,
}

async fn step<R: ImportRight>(page: Page<R, CatalogueState>, FormBody(mut form): FormBody<FormData>) -> HttpResult {
    // A browser leaves out a box that is not ticked, but a program may say "false".
    form.retain(|(name, value)| name != "skip_bad" || sheets::cell::flag(value) == Ok(true));
    let form = Lenient::<ImportStepForm>::from(form);
    let shown = visible_report(&page);
    let options = with_default_tax::<R>(&page.l10n, imports::page::options_of(&shown, &form), &form.pairs)?;
    // A program names the import as `id` and sends no options with "apply". The page sends all that it shows.
    let step = match form.action {
        ImportAction::Discard => ImportStep::Discard,
        ImportAction::Undo => ImportStep::Undo,
        ImportAction::Apply if form.import.is_none() || options == shown.options => ImportStep::Apply,
        _ => ImportStep::Recheck(options),
    };
    let NamedImport { id } = lenient::read(&form.pairs);
    match start_step(&page, &page.l10n, Some(form.value.import.unwrap_or(id)), step).await {
        Ok(outcome) => {
            tokio::time::timeout(PAGE_TIMEOUT, outcome).await.ok();
            Ok(redirect(R::PAGE))
        }
        Err(refusal) => render(&page, Some(refusal)).await,
    }
}

async fn live<R: ImportRight>(page: Page<R, CatalogueState>) -> HttpResult {
    let last = last_block(&page).await?;
    let kind = R::SUBJECT.kind();
    page.stream(page.importer.progress().subscribe(), move |l10n, current| {
        let visible = if current.kind.name == kind.name { current.clone() } else { ImportReport::new(kind) };
        let html = report::html(l10n, visible, last.as_ref(), R::STEP).unwrap_or_default();
        vec![Fragment { name: "import", html }]
    })
}
