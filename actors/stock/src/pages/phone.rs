//! The page for a phone with a scanner or a camera. Its script keeps every scan until the server has taken it.

use actix_web::HttpResponse;
use askama::Template;
use domain::validation::check_count;
use domain::validation_error;
use serde_json::json;
use web::rights::Right;
use web::routes::{GuardedRoute, get};
use web::texts::Localizer;

use super::listing::address_of;
use super::page_request::{PageRequest, PageResponse};
use super::{PageResult, document, error_message, list};
use crate::catalogue::{self, IndexedItem, NamesByCode};
use crate::scans::{BATCH_MAX, CountScan, ScanOutcome};
use crate::{StockError, rows};

/// Of the catalogue, in one answer; fewer if they are long.
const PAGE_ITEMS: u64 = 5_000;
const PAGE_BYTES: usize = 400_000;
const SUGGESTED: usize = 20;

pub(super) fn assets() -> [GuardedRoute; 5] {
    macro_rules! asset {
        ($name:literal, $kind:literal) => {
            get(concat!("/stock/", $name), Some(Right::KeepStock), |route| {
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
        asset!("lines.js", "text/javascript"),
        asset!("scan.css", "text/css"),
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

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let document = document::requested_document(request).await?;
    let id = document.id;
    let receives = document.kind.receives();
    let html =
        ScanPage { l10n: &request.l10n, id, back: address_of(id, ""), receives }.render().map_err(rows::unreadable)?;
    Ok(PageResponse::Page { title: document::title(request, &document), status: 200, html })
}

/// Code, name and barcodes of the items after `after`, so that the phone can name them without a line; or of the
/// first that match `q`.
pub(super) async fn items(request: &PageRequest) -> PageResult {
    if !request.param("q").is_empty() {
        let found = catalogue::search(request.db(), list::searched(request).await?, SUGGESTED).await?;
        return Ok(items_response(&found));
    }
    let mut found = catalogue::items_after(request.db(), request.param("after"), PAGE_ITEMS).await?;
    let mut bytes = 0;
    found.retain(|IndexedItem { code, name, barcodes }| {
        bytes += code.len() + name.len() + barcodes.len();
        bytes < PAGE_BYTES
    });
    Ok(items_response(&found))
}

/// The scripts read each item as an array.
fn items_response(items: &[IndexedItem]) -> PageResponse {
    PageResponse::json(&Vec::from_iter(items.iter().map(|item| [&item.code, &item.name, &item.barcodes])))
}

pub(super) async fn scans(request: &PageRequest) -> PageResult {
    let scans: Vec<CountScan> =
        serde_json::from_slice(&request.take_body()).map_err(|error| validation_error!("", "bad-json", why = error))?;
    check_count("lines", scans.len(), BATCH_MAX)?;
    let results = request
        .stock()
        .take_scans(&request.principal.name, &request.principal.stores, request.asked.now, &scans)
        .await?;
    let names =
        NamesByCode::of(request.db(), results.iter().flatten().map(|taken| taken.item.as_str()).collect()).await?;
    let answer = |(scan, result): (&CountScan, &Result<ScanOutcome, StockError>)| match result {
        Ok(ScanOutcome { item, total, is_late }) => {
            let total = request.l10n.number(&total.to_string());
            json!({ "id": scan.id, "name": names.get(item), "total": total, "is_late": is_late })
        }
        Err(StockError::Invalid(invalid)) => json!({ "id": scan.id, "refused": error_message(&request.l10n, invalid) }),
        Err(_) => json!({ "id": scan.id, "refused": request.tr("refusal-no-such-page") }),
    };
    Ok(PageResponse::json(&scans.iter().zip(&results).map(answer).collect::<Vec<_>>()))
}
