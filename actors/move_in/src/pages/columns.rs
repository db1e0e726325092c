//! The page of one file's columns, questions and warnings. It is the page that every import has.

use actix_web::web::Query;
use imports::page::{ImportAction, ImportPageParts, ImportStepForm};
use imports::{FileOptions, FlowError, ImportReport};
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{PageLayout, redirect};

use super::{COLUMNS, MoveNow, MovePage, PATH, overview, refusal};
use crate::state::MoveState;
use crate::survey::FilePart;

pub(super) const STOCK_PART: &str = "stock";

#[derive(Deserialize)]
pub(super) struct PartQuery {
    file: String,
    part: String,
}

pub(super) fn address(part: &FilePart) -> String {
    with_query(COLUMNS, [("file", part.file.as_str()), ("part", if part.is_stock_of_items { STOCK_PART } else { "" })])
}

fn find<'a>(now: &'a MoveNow, query: &PartQuery) -> Option<(&'a FilePart, &'a ImportReport)> {
    let is_meant = |part: &&FilePart| part.file == query.file && part.is_stock_of_items == (query.part == STOCK_PART);
    let part = now.survey.as_ref()?.parts.iter().find(is_meant)?;
    Some((part, part.report.as_ref()?))
}

pub(super) async fn page(page: MovePage, query: Query<Lenient<PartQuery>>) -> HttpResult {
    let now = MoveNow::read(&page).await?;
    if now.is_working() {
        return overview::draw_progress(&page);
    }
    let Some((part, report)) = find(&now, &query) else { return Ok(redirect(PATH)) };
    let mut report = report.clone();
    report.is_waiting = true;
    let action = address(part);
    let currency = page.site.directory().currency();
    let parts = ImportPageParts { action: &action, apply_label: page.tr("move-columns-done"), currency };
    let cards = imports::page::html(&page.l10n, &report, &parts).map_err(HttpError::internal)?;
    let title = page.l10n.tr_with("move-columns-title", [("name", report.name.as_str().into())]);
    page.render_sheet(&title, PATH, &PageLayout { cards, ..PageLayout::default() })
}

pub(super) async fn submit(
    page: MovePage,
    query: Query<Lenient<PartQuery>>,
    FormBody(form): FormBody<Lenient<ImportStepForm>>,
) -> HttpResult {
    let now = MoveNow::read(&page).await?;
    let Some((part, shown)) = find(&now, &query).filter(|_| form.action != ImportAction::Discard) else {
        return Ok(redirect(PATH));
    };
    let options = FileOptions { preview: false, ..imports::page::options_of(shown, &form) };
    save_options(&page, &query.file, &query.part, options).await.map_err(|error| refusal(&page, error))?;
    Ok(redirect(&if form.action == ImportAction::Apply { PATH.to_owned() } else { address(part) }))
}

pub(super) async fn save_options(page: &MovePage, id: &str, part: &str, options: FileOptions) -> Result<(), FlowError> {
    options.check()?;
    let save = |state: &mut MoveState| {
        let file = state.waiting_file_mut(id)?;
        *if part == STOCK_PART { &mut file.stock_options } else { &mut file.options } = options.clone();
        Ok(())
    };
    MoveState::change_at_rest(&page.database, save).await.map(drop)
}
