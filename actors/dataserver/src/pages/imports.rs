//! The import pages of items and of cashiers: upload, preview, apply and undo.

mod report;
mod rest;

use std::time::Duration;

use actix_web::web::{Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use futures_util::StreamExt;
use sheets::FILE_BYTES_MAX;
use tempfile::{NamedTempFile, TempPath};
use tokio::io::AsyncWriteExt;
use tokio::sync::oneshot;
use web::body::FormBody;
use web::forms::{self, FormData};
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::page::Page;
use web::page_layout::redirect;
use web::rights::{ChangeCatalogue, ChangePeople, RequiredRight};
use web::routes::announces_more_than;
use web::routes::{GuardedRoute, get, post};
use web::texts::Localizer;

use super::changes::http_result;
use super::{CatalogueState, catalogue, failed, people};
use crate::import::history::BlockId;
use crate::import::layout;
use crate::import::view::ImportView;
use crate::publisher::log::OnBehalfOf;
use crate::requests::{Import, ImportOptions, ImportStep, ImportSubject};

pub const PATH: &str = "/catalogue/import";
pub const PEOPLE: &str = "/tills/import";
/// File names are cut to this length in messages.
const NAME_CHARS_MAX: usize = 80;
/// An upload that sends nothing for this long is given up.
const SILENCE_MAX: Duration = Duration::from_secs(60);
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
fn visible_report<R: ImportRight>(view: &ImportView) -> ImportView {
    if view.subject == R::SUBJECT { view.clone() } else { ImportView { subject: R::SUBJECT, ..ImportView::default() } }
}

fn parse_options<'a>(
    l10n: &Localizer,
    pairs: impl Iterator<Item = &'a (String, String)>,
) -> Result<ImportOptions, HttpError> {
    let mut options = ImportOptions::default();
    for (name, value) in pairs {
        let refused = |key| HttpError::bad_request(l10n.tr_with(key, [("name", name.as_str().into())]));
        let flag =
            || sheets::cell::flag(value).ok().filter(|_| !value.is_empty()).ok_or_else(|| refused("import-not-flag"));
        let text = Some(value.trim().to_owned()).filter(|text| !text.is_empty());
        match name.as_str() {
            "name" => (),
            "preview" => options.preview = flag()?,
            "skip_bad" => options.skip_bad = flag()?,
            "map" => options.map.extend(text),
            "vat" => options.vat = text,
            "encoding" => options.encoding = text,
            "sheet" => options.sheet = text,
            _ => return Err(refused("import-unknown-parameter")),
        }
    }
    Ok(options)
}

async fn start_step<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    l10n: &Localizer,
    id: Option<String>,
    step: ImportStep,
) -> Result<oneshot::Receiver<ImportView>, HttpError> {
    let import = OnBehalfOf { author: page.principal.name.clone(), message: Import { subject: R::SUBJECT, id, step } };
    http_result(l10n, page.change.import_by.ask_within(Import::DEADLINE, import).await)
}

/// Saves the upload and starts importing it. The temporary file is unlinked on return; the import has it open by then.
async fn start_import<R: ImportRight>(
    page: &Page<R, CatalogueState>,
    l10n: &Localizer,
    request: HttpRequest,
    query: Query<FormData>,
    body: Payload,
) -> Result<oneshot::Receiver<ImportView>, HttpError> {
    let options = parse_options(l10n, query.iter())?;
    let path = save_upload(page, l10n, &request, body).await?;

    let name: String = forms::text(&query, "name").chars().filter(|c| !c.is_control()).take(NAME_CHARS_MAX).collect();
    let name = if name.is_empty() { format!("{}.csv", R::SUBJECT.dataset()) } else { name };
    let step = ImportStep::Begin { file: path.to_path_buf(), name, scratch: page.data.to_path_buf(), options };
    start_step(page, l10n, None, step).await
}

async fn save_upload(
    catalogue: &CatalogueState,
    l10n: &Localizer,
    request: &HttpRequest,
    mut body: Payload,
) -> Result<TempPath, HttpError> {
    let too_large =
        || HttpError::too_large(l10n.tr_with("import-too-large", [("limit", (FILE_BYTES_MAX >> 20).into())]));
    if announces_more_than(request, FILE_BYTES_MAX) {
        return Err(too_large());
    }

    let failed = |error: std::io::Error| HttpError::internal(format!("upload not stored: {error}"));
    let broken_off = |why: String| HttpError::bad_request(l10n.tr_with("import-broken-off", [("why", why.into())]));
    let (file, path) = NamedTempFile::with_prefix_in("import-", &*catalogue.data).map_err(failed)?.into_parts();
    let mut file = tokio::fs::File::from_std(file);
    let mut bytes = 0;
    while let Some(chunk) =
        tokio::time::timeout(SILENCE_MAX, body.next()).await.map_err(|error| broken_off(error.to_string()))?
    {
        let chunk = chunk.map_err(|error| broken_off(error.to_string()))?;
        bytes += chunk.len() as u64;
        if bytes > FILE_BYTES_MAX {
            return Err(too_large());
        }
        file.write_all(&chunk).await.map_err(failed)?;
    }
    file.flush().await.map_err(failed)?;
    if bytes == 0 {
        return Err(HttpError::bad_request(l10n.tr("import-empty")));
    }
    Ok(path)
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
    report: String,
}

async fn render<R: ImportRight>(page: &Page<R, CatalogueState>, refusal: Option<HttpError>) -> HttpResult {
    let l10n = &page.l10n;
    let subject = domain::word::word_of(&R::SUBJECT);
    let last = BlockId::last(&page.reader, R::SUBJECT.dataset()).await.map_err(failed)?;
    let view = visible_report::<R>(&page.imports.borrow());
    let body = ImportTemplate {
        l10n,
        refusal: refusal.as_ref().map(|refusal| refusal.message(l10n)),
        subject,
        action: R::PAGE,
        note: l10n.tr(&format!("import-about-{subject}")),
        columns: layout::fields(R::SUBJECT).join(", "),
        report: report::html(l10n, &view, last.as_ref(), R::STEP),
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
    start_import(&page, &page.l10n, request, query, body).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Accepted().finish())
}

fn step_named(name: &str) -> Option<ImportStep> {
    match name {
        "apply" => Some(ImportStep::Apply),
        "discard" => Some(ImportStep::Discard),
        "undo" => Some(ImportStep::Undo),
        _ => None,
    }
}

async fn step<R: ImportRight>(page: Page<R, CatalogueState>, FormBody(form_data): FormBody<FormData>) -> HttpResult {
    let step = match step_named(forms::text(&form_data, forms::ACTION)) {
        Some(step) => step,
        None => {
            let option_fields =
                form_data.iter().filter(|(name, _)| ["skip_bad", "vat", "encoding", "sheet"].contains(&name.as_str()));
            let options = ImportOptions { preview: true, ..parse_options(&page.l10n, option_fields)? };
            ImportStep::Recheck(report::with_chosen_columns(options, &page.imports.borrow(), &form_data))
        }
    };
    match start_step(&page, &page.l10n, Some(forms::text(&form_data, "id").to_owned()), step).await {
        Ok(outcome) => {
            tokio::time::timeout(PAGE_TIMEOUT, outcome).await.ok();
            Ok(redirect(R::PAGE))
        }
        Err(refusal) => render(&page, Some(refusal)).await,
    }
}

async fn live<R: ImportRight>(page: Page<R, CatalogueState>) -> HttpResult {
    let last = BlockId::last(&page.reader, R::SUBJECT.dataset()).await.map_err(failed)?;
    page.stream(page.imports.clone(), move |l10n, view| {
        vec![Fragment { name: "import", html: report::html(l10n, &visible_report::<R>(view), last.as_ref(), R::STEP) }]
    })
}
