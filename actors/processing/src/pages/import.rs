//! The page that imports customers and gift cards.

mod short_form;

use std::cell::RefCell;

use actix_web::HttpRequest;
use actix_web::web::{Payload, Query};
use db::trail::TrailAction;
use imports::page::{ImportPageParts, ImportStepForm, UploadQuery};
use imports::{FileOptions, FilePhase, FlowError, ImportFlow, ImportReport};
use web::body::{self, BodyFormat, FormBody};
use web::forms::FormData;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};

use super::{AccountsState, change, operator_of, query_root, render};
use crate::customer_import::{CustomerImporter, ImportedInto};
use crate::desk::changes::ChangeError;
use crate::desk::import::{CUSTOMERS, FILE_BYTES_MAX, FileSender};
use crate::desk::notation::Notation;
use crate::machine::root::Root;
use crate::machine::{InputTime, day_of};
use crate::recovery::AREA;
use crate::rights::ChangeAccounts;

pub(super) const PATH: &str = "/accounts/import";
pub(super) const UPLOAD: &str = "/accounts/import/file";
/// So many rows take the writer a few milliseconds.
const ROWS_PER_TURN: usize = 250;

pub(super) type ImportPage = Page<ChangeAccounts, AccountsState>;

impl ImportedInto for &ImportPage {
    const ROWS_PER_LOOK: usize = ROWS_PER_TURN;
    const ROWS_PER_CHANGE: usize = ROWS_PER_TURN;

    async fn look<T: Send + 'static>(&self, work: impl FnOnce(&Root) -> T + Send + 'static) -> Result<T, HttpError> {
        query_root(*self, |root, _| work(root)).await
    }

    async fn change<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Root, InputTime) -> Result<T, ChangeError> + Send + 'static,
    ) -> Result<T, HttpError> {
        change(*self, Vec::new(), work).await
    }

    fn note_step(&self, action: &str, details: &str) {
        self.trail.note(TrailAction::new(AREA, action, PATH).by(&self.principal.name).with_details(details));
    }
}

pub(super) fn flow(page: &ImportPage, sender: FileSender) -> ImportFlow<'_, CustomerImporter<&ImportPage>> {
    let importer = CustomerImporter {
        book: page,
        by: operator_of(page),
        sender,
        notation: Notation::of(&page.site.directory()),
        today: day_of(page.clock.today()),
        last_tally: RefCell::default(),
    };
    ImportFlow { database: &page.log, importer, who: &page.principal.name, now_ms: page.clock.now_ms() }
}

pub(super) fn refusal(page: &ImportPage, error: FlowError) -> HttpError {
    error.refusal(&CUSTOMERS, page.l10n.language())
}

pub(super) async fn file_of(request: &HttpRequest, payload: Payload) -> Result<Vec<u8>, HttpError> {
    body::read(request, payload.into_inner(), FILE_BYTES_MAX, BodyFormat::File).await.map_err(|error| error.refusal())
}

pub(super) async fn page(page: ImportPage) -> HttpResult {
    draw_latest(&page, Flash::default()).await
}

async fn draw_latest(page: &ImportPage, flash: Flash) -> HttpResult {
    let report = flow(page, FileSender::Person).report(None).await;
    draw(page, &report.map_err(|error| refusal(page, error))?, flash)
}

fn draw(page: &ImportPage, report: &ImportReport, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut sections = Vec::new();
    if report.is_waiting {
        sections.push(short_form::section(l10n, report));
    }
    let mut file = Section::new(l10n.tr("import-file")).note(l10n.tr("import-note"));
    file.upload = Some(UPLOAD.to_owned());
    sections.push(file);

    let currency = page.site.directory().currency();
    let parts = ImportPageParts { action: PATH, apply_label: l10n.tr("import-apply"), currency };
    let cards = match report.phase {
        FilePhase::None if report.undoable.is_none() => String::new(),
        _ => imports::page::html(l10n, report, &parts).map_err(HttpError::internal)?,
    };
    render(page, &l10n.tr("import-title"), PageLayout { flash, tab: PATH, cards, sections, ..PageLayout::default() })
}

/// The page's script sends the file, and shows a refusal or follows the redirect.
pub(super) async fn upload(
    page: ImportPage,
    query: Query<Lenient<UploadQuery>>,
    request: HttpRequest,
    payload: Payload,
) -> HttpResult {
    let file = file_of(&request, payload).await.map_err(HttpError::as_json)?;
    let options = FileOptions { preview: true, ..FileOptions::default() };
    let begun = flow(&page, FileSender::Person).begin(&query.name, file, options).await;
    begun.map_err(|error| refusal(&page, error).as_json())?;
    Ok(redirect(PATH))
}

pub(super) async fn submit(page: ImportPage, FormBody(form): FormBody<Lenient<ImportStepForm>>) -> HttpResult {
    let outcome = if form.import.is_none() {
        short_form::submit(&page, &form).await
    } else {
        flow(&page, FileSender::Person).submit(&form).await
    };
    match outcome {
        // Only this report names the customers who were left as they are.
        Ok(report) if report.phase == FilePhase::Undone => draw(&page, &report, Flash::default()),
        Ok(_) => Ok(redirect(PATH)),
        Err(error) => draw_latest(&page, Flash::refused(refusal(&page, error), FormData::new())).await,
    }
}
