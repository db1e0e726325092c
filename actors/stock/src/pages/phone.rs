//! The page for a phone with a scanner or a camera. Its script keeps every scan until the server has taken it.

use std::collections::BTreeSet;

use actix_web::HttpResponse;
use actix_web::http::header::{HeaderName, HeaderValue};
use actix_web::web::Query;
use askama::Template;
use chrono::NaiveDate;
use db::Executor;
use domain::validation::check_count;
use schemars::JsonSchema;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use web::body::BufferedBody;
use web::forms::lenient::Lenient;
use web::forms::picker::{OPTIONS_MAX, PickerOption, PickerQuery};
use web::page::Page;
use web::routes::api::JsonResponse;
use web::routes::{GuardedRoute, get};
use web::texts::Localizer;

use super::context::{StockContext, ViewQuery};
use super::document::StockDocumentQuery;
use super::listing::address_of;
use super::{
    API_SCANS, PageResult, SCAN, SCAN_ITEMS, STOCK, StockBackend, document, error_message, json_response, parse_json,
};
use crate::StockError;
use crate::catalogue::{self, IndexedItem, ItemFinder, NamesByCode};
use crate::rights::HandleGoods;
use crate::scans::{BATCH_MAX, CountScan, ScanOutcome};

/// One answer has this many items of the catalogue, or fewer if they are long.
const PAGE_ITEMS: u64 = 5_000;
const PAGE_BYTES: usize = 400_000;
const SUGGESTIONS_MAX: usize = 20;

#[derive(Deserialize)]
pub(super) struct ScanItemsQuery {
    q: String,
    after: String,
    #[serde(rename = "picker")]
    is_picker: bool,
    picked: PickerQuery,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct ScanAnswer {
    id: String,
    #[serde(flatten)]
    taken: Option<TakenScan>,
    /// It says why the scan was not taken.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    refused: Option<String>,
}

#[derive(Serialize, JsonSchema)]
struct TakenScan {
    is_late: bool,
    name: String,
    total: String,
}

pub(super) fn assets() -> [GuardedRoute; 6] {
    macro_rules! asset {
        ($name:literal, $kind:literal) => {
            get(concat!("/stock/", $name), Some(HandleGoods), |route| {
                let text = || include_str!(concat!("../../assets/", $name));
                route.to(move || async move {
                    HttpResponse::Ok().content_type(concat!($kind, "; charset=utf-8")).body(text())
                })
            })
        };
    }
    [
        asset!("scan.js", "text/javascript"),
        asset!("bars.js", "text/javascript"),
        asset!("offline.js", "text/javascript"),
        asset!("scan.css", "text/css"),
        asset!("lines.css", "text/css"),
        asset!("lines.js", "text/javascript"),
    ]
}

#[derive(Template)]
#[template(path = "scan.html")]
struct ScanPage<'a> {
    l10n: &'a Localizer,
    id: i64,
    back: String,
    receives: bool,
}

pub(super) async fn page(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), SCAN, view);
    let document = document::requested_document(context, &query).await?;
    let id = document.id;
    let receives = document.kind.receives();
    let body = ScanPage { l10n: &context.l10n, id, back: address_of(id, ""), receives };
    Ok(allow_camera(context.page.render(&document::title(context, &document).await?, STOCK, &body)?))
}

pub(super) fn allow_camera(mut answer: HttpResponse) -> HttpResponse {
    let policy = HeaderValue::from_static("camera=(self), microphone=(), geolocation=()");
    answer.headers_mut().insert(HeaderName::from_static("permissions-policy"), policy);
    answer
}

/// Lists code, name and barcodes of the items after `after`, so that the phone can name them offline. With `q` it
/// lists the first that match.
pub(super) async fn items(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<ScanItemsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), SCAN_ITEMS, view);
    if let Some(answer) = query.search(context.db(), context.today()).await? {
        return Ok(answer);
    }

    let mut found = catalogue::items_after(context.db(), &query.after, PAGE_ITEMS).await?;
    let mut bytes = 0;
    found.retain(|IndexedItem { code, name, barcodes }| {
        bytes += code.len() + name.len() + barcodes.len();
        bytes < PAGE_BYTES
    });
    Ok(items_response(&found))
}

impl ScanItemsQuery {
    /// Returns `None` if it is neither a search nor a picker's question.
    pub(super) async fn search(&self, db: &dyn Executor, today: NaiveDate) -> Result<Option<HttpResponse>, DbErr> {
        if self.is_picker {
            return Ok(Some(HttpResponse::Ok().json(picker_options(db, today, &self.picked).await?)));
        }
        if self.q.is_empty() {
            return Ok(None);
        }
        let filter = catalogue::search_filter(db, today, &self.q).await?;
        Ok(Some(items_response(&catalogue::search(db, filter, SUGGESTIONS_MAX).await?)))
    }
}

/// A barcode stays as it was scanned, because it may stand for a pack or carry a weight.
async fn picker_options(db: &dyn Executor, today: NaiveDate, query: &PickerQuery) -> Result<Vec<PickerOption>, DbErr> {
    let finder = ItemFinder::new(db, today).await?;
    let mut options = Vec::new();
    for text in query.values().iter().map(String::as_str).chain([query.find()]).filter(|text| !text.is_empty()) {
        if let Some(found) = finder.find(text).await? {
            let label = NamesByCode::of(db, vec![&found.item]).await?.get(&found.item).to_owned();
            options.push(PickerOption { value: text.to_owned(), label, note: found.item });
        }
    }
    if query.values().is_empty() {
        let filter = catalogue::search_filter(db, today, query.find()).await?;
        let mut others = catalogue::search(db, filter, OPTIONS_MAX).await?;
        others.retain(|item| options.iter().all(|option| option.note != item.code));
        options.extend(others.into_iter().map(|item| PickerOption {
            value: item.code.clone(),
            label: item.name,
            note: item.code,
        }));
    }
    Ok(options)
}

/// The scripts read each item as an array.
fn items_response(items: &[IndexedItem]) -> HttpResponse {
    HttpResponse::Ok().json(Vec::from_iter(items.iter().map(|item| [&item.code, &item.name, &item.barcodes])))
}

pub(super) async fn scans(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    body: BufferedBody,
) -> PageResult<JsonResponse<Vec<ScanAnswer>>> {
    let context = &StockContext::new(page.erase_right(), API_SCANS, view);
    let scans: Vec<CountScan> = parse_json(body)?;
    check_count("lines", scans.len(), BATCH_MAX)?;
    if !context.may_buy() {
        for id in BTreeSet::from_iter(scans.iter().map(|scan| scan.document)) {
            match context.stock().document(id).await {
                Ok(document) if !context.may_write(document.kind) => return Err(context.not_buying()),
                Err(StockError::Database(error)) => return Err(error.into()),
                _ => {}
            }
        }
    }

    let results =
        context.stock().take_scans(&context.principal.name, &context.principal.stores, context.now, &scans).await?;
    let names =
        NamesByCode::of(context.db(), results.iter().flatten().map(|taken| taken.item.as_str()).collect()).await?;
    let answers = scans.iter().zip(&results).map(|(scan, result)| scan_answer(context, &names, scan, result));
    Ok(json_response(&answers.collect::<Vec<_>>()))
}

fn scan_answer(
    context: &StockContext,
    names: &NamesByCode,
    scan: &CountScan,
    result: &Result<ScanOutcome, StockError>,
) -> ScanAnswer {
    match result {
        Ok(ScanOutcome { item, total, is_late }) => {
            let total = context.l10n.number(&total.to_string());
            let taken = Some(TakenScan { is_late: *is_late, name: names.get(item).to_owned(), total });
            ScanAnswer { id: scan.id.clone(), taken, refused: None }
        }
        Err(StockError::Invalid(invalid)) => {
            let refused = Some(error_message(&context.l10n, &context.told(invalid.clone())));
            ScanAnswer { id: scan.id.clone(), taken: None, refused }
        }
        Err(_) => ScanAnswer { id: scan.id.clone(), taken: None, refused: Some(context.tr("refusal-no-such-page")) },
    }
}
