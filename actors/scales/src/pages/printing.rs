//! The page that prints labels: a list of items with their copies and previews.
//!
//! The list lives only in the page's form. A stock document starts one by posting `item` and `copies` for each line.

mod form;
mod outcome;
pub mod printers;
mod view;

use actix_web::HttpResponse;
use actix_web::http::header;
use actix_web::web::{Query, block};
use devices::label_printer::image::LabelImage;
use devices::label_printer::zpl::ZplJob;
use domain::ids::ItemCode;
use pdf::sheets::{LabelSheets, SheetLabel};
use web::body::FormBody;
use web::forms::FormData;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page_layout::Flash;
use web::report::export::attachment;

use self::form::{PrintAction, PrintFields, PrintForm};
use super::labels::{self, LabelSheet, LabelsPage, OutdatedItems, writer};
use crate::printing::content::ItemLabelKind;
use crate::printing::layout;
use crate::printing::list::{ITEMS_MAX, LABELS_MAX};
use crate::printing::search::{self, LabelSearchResult};

pub const PATH: &str = "/labels/print";
pub const PREVIEW: &str = "/labels/print/preview.svg";
pub const TITLE: &str = "print-menu";
/// This address fills the list with the shelf labels that are out of date.
pub const OUTDATED: &str = "/labels/print?kind=shelf&outdated=true";

/// No code, barcode or name of an item is longer.
const SEARCH_CHARS_MAX: usize = 256;

pub async fn page(page: LabelsPage, query: Query<Lenient<PrintFields>>) -> HttpResult {
    let mut form = PrintForm::read(&page, &query).await?;
    if query.outdated == Some(true) {
        let OutdatedItems { items, version } = labels::outdated_items(&page, ITEMS_MAX).await?;
        form.version = version;
        form.add_all(&page, items.into_iter().map(|item| item.code).collect())?;
    }
    view::render(&page, &form, Flash::default()).await
}

pub async fn preview(page: LabelsPage, query: Query<Lenient<PrintFields>>) -> HttpResult {
    let form = PrintForm::read(&page, &query).await?;
    let items = labels::load_items(&page, &[ItemCode(query.items.first().cloned().unwrap_or_default())]).await?;
    let item = items.first().ok_or_else(HttpError::no_such_page)?;
    let image = layout::draw(form.kind, &writer(&page).content(item), form.media());
    Ok(HttpResponse::Ok()
        .content_type("image/svg+xml")
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .body(image.svg()))
}

pub async fn act(page: LabelsPage, sent: FormBody<Lenient<PrintFields>>) -> HttpResult {
    let mut form = PrintForm::read(&page, &sent).await?;
    let result = match sent.action {
        _ if form.has_mistakes() => Err(HttpError::against_rules(page.tr("print-bad-copies"))),
        PrintAction::Print => print(&page, &form).await.map(Some),
        PrintAction::Replaced => mark_replaced(&page, &form).await.map(Some),
        PrintAction::Download => match download(&page, &form).await {
            Ok(file) => return Ok(file),
            Err(refusal) => Err(refusal),
        },
        PrintAction::AddFound => add_found(&page, &mut form).await.map(|()| None),
    };
    let flash = result.map_or_else(|refusal| Flash::refused(refusal, FormData::new()), Flash::done);
    view::render(&page, &form, flash).await
}

/// Adds what the search field finds, and empties the field.
async fn add_found(page: &LabelsPage, form: &mut PrintForm) -> Result<(), HttpError> {
    if form.search.is_empty() {
        return Ok(());
    }
    let typed = String::from_iter(form.search.chars().take(SEARCH_CHARS_MAX));
    let refusal = |key| HttpError::against_rules(page.l10n.tr_with(key, [("given", typed.as_str().into())]));
    match search::find(&page.database.reader, &typed).await.map_err(HttpError::internal)? {
        LabelSearchResult::TooMany => return Err(refusal("print-found-too-many")),
        LabelSearchResult::Codes(codes) if codes.is_empty() => return Err(refusal("print-found-none")),
        LabelSearchResult::Codes(codes) => form.add_all(page, codes)?,
    }
    form.search.clear();
    Ok(())
}

/// Draws the list with the prices that are in force now, and passes each label with its copies to `add`.
async fn draw<T: Default + Send + 'static>(
    page: &LabelsPage,
    form: &PrintForm,
    add: fn(&mut T, &LabelImage, u32),
) -> Result<T, HttpError> {
    match form.list.labels() {
        0 => return Err(HttpError::against_rules(page.tr("print-empty"))),
        1..=LABELS_MAX => {}
        _ => return Err(HttpError::against_rules(page.l10n.tr_with("print-too-many", [("max", LABELS_MAX.into())]))),
    }
    let items = labels::load_items(page, &form.list.codes()).await?;
    if items.len() < form.list.lines().len() {
        return Err(HttpError::against_rules(page.tr("print-unknown-items")));
    }

    let writer = writer(page);
    let list = form.list.clone();
    let kind = form.kind;
    let media = form.media();
    let draw = move || {
        let mut job = T::default();
        for (item, line) in items.iter().zip(list.lines()) {
            add(&mut job, &layout::draw(kind, &writer.content(item), media), line.copies);
        }
        job
    };
    block(draw).await.map_err(HttpError::internal)
}

fn file(job: &ZplJob) -> HttpResponse {
    let mut answer = HttpResponse::Ok();
    answer.content_type("application/octet-stream").insert_header(attachment("labels.zpl")).body(job.text().to_owned())
}

async fn download(page: &LabelsPage, form: &PrintForm) -> HttpResult {
    let Some(sheet) = form.sheet() else { return Ok(file(&draw(page, form, ZplJob::add).await?)) };
    let add = |labels: &mut Vec<SheetLabel>, image: &LabelImage, copies: u32| {
        labels.push(SheetLabel { width: image.width, dots: image.dots(), copies: copies as usize });
    };
    let labels = draw(page, form, add).await?;
    let dots_per_inch = sheet.media().resolution.dots_per_inch();
    let sheets = LabelSheets { grid: sheet.grid, dots_per_inch, skipped: form.used, labels };
    let pdf = block(move || sheets.to_pdf()).await.map_err(HttpError::internal)?;
    Ok(HttpResponse::Ok().content_type("application/pdf").insert_header(attachment("labels.pdf")).body(pdf))
}

async fn print(page: &LabelsPage, form: &PrintForm) -> Result<String, HttpError> {
    let printer = form.printers.get(&form.printer_id);
    let printer = printer.ok_or_else(|| HttpError::against_rules(page.tr("printer-unknown")))?;
    outcome::send(page, form.key, printer, draw(page, form, ZplJob::add).await?).await
}

async fn mark_replaced(page: &LabelsPage, form: &PrintForm) -> Result<String, HttpError> {
    if form.kind != ItemLabelKind::Shelf {
        return Err(HttpError::against_rules(page.tr("print-not-shelf")));
    }
    let sheet = LabelSheet { version: form.version, codes: form.list.codes() };
    if labels::mark_replaced(page, &sheet).await? {
        return Err(HttpError::conflict(page.tr("print-changed")));
    }
    Ok(page.tr("labels-hung"))
}
