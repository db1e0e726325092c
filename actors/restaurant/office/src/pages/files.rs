//! The page that imports and exports the chain's menu.

use actix_web::HttpRequest;
use actix_web::web::{Payload, Query};
use imports::page::{ImportPageParts, ImportStepForm, UploadQuery};
use imports::{FileOptions, FilePhase};
use serde::Deserialize;
use web::body::{self, BodyFormat, FormBody};
use web::forms::FormData;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::export;

use super::{EXPORT, EditorPage, FILES, MenuScope, UPLOAD};
use crate::import::MENU_FILE;

const FILE_BYTES_MAX: usize = 4 << 20;

pub(super) async fn read_file(request: &HttpRequest, payload: Payload) -> Result<Vec<u8>, HttpError> {
    let file = body::read(request, payload.into_inner(), FILE_BYTES_MAX, BodyFormat::File).await;
    file.map_err(|error| error.refusal().as_json())
}

async fn render(page: EditorPage, flash: Flash) -> HttpResult {
    let scope = MenuScope::open(page.erase_right(), "").await?;
    let page = &scope.page;
    let report = page.import(&page.principal.name).report(None).await;
    let report = report.map_err(|error| error.refusal(&MENU_FILE, page.principal.language))?;
    let mut cards = String::new();
    if report.phase != FilePhase::None || report.undoable.is_some() {
        let parts = ImportPageParts {
            action: FILES,
            apply_label: page.tr("chain-import-apply"),
            currency: page.site.directory().currency(),
        };
        cards = imports::page::html(&page.l10n, &report, &parts).map_err(HttpError::internal)?;
    }

    let mut import = Section::new(page.tr("chain-import")).note(page.tr("chain-import-note"));
    import.upload = Some(format!("{UPLOAD}?preview=true"));
    let sections = vec![import, Section::new(page.tr("chain-export")).files(EXPORT)];
    scope.render(&page.tr("menu-title"), FILES, PageLayout { flash, cards, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: EditorPage) -> HttpResult {
    render(page, Flash::default()).await
}

pub(super) async fn submit(page: EditorPage, FormBody(form): FormBody<Lenient<ImportStepForm>>) -> HttpResult {
    let Err(error) = page.import(&page.principal.name).submit(&form).await else { return Ok(redirect(FILES)) };
    let refusal = error.refusal(&MENU_FILE, page.principal.language);
    render(page, Flash::refused(refusal, FormData::new())).await
}

pub(super) async fn upload(
    page: EditorPage,
    query: Query<Lenient<UploadQuery>>,
    request: HttpRequest,
    payload: Payload,
) -> HttpResult {
    let file = read_file(&request, payload).await?;
    let options = FileOptions { preview: true, ..FileOptions::default() };
    let begun = page.import(&page.principal.name).begin(&query.name, file, options).await;
    begun.map_err(|error| error.refusal(&MENU_FILE, page.principal.language).as_json())?;
    Ok(redirect(FILES))
}

#[derive(Deserialize)]
pub(super) struct MenuExportQuery {
    format: String,
}

pub(super) async fn export(page: EditorPage, query: Query<Lenient<MenuExportQuery>>) -> HttpResult {
    export::respond("menu", &query.format, &page.export().await.map_err(HttpError::internal)?)
}
