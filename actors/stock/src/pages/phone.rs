//! The page for a phone with a scanner or a camera. Its script keeps every scan until the server has taken it.

use actix_web::HttpResponse;
use askama::Template;
use domain::mistake;
use domain::validation::check_count;
use serde_json::json;
use web::rights::Right;
use web::routes::{Guarded, get};
use web::texts::Words;

use super::listing::address_of;
use super::visit::{Reply, Visit};
use super::{Answer, document, list, said};
use crate::Error;
use crate::catalogue::Names;
use crate::rows::{self, values};
use crate::scans::{BATCH_MAX, Scan, Taken};

/// Of the catalogue, in one answer; fewer if they are long.
const PAGE_ITEMS: i64 = 5_000;
const PAGE_BYTES: usize = 400_000;
const SUGGESTED: usize = 20;

pub(super) fn assets() -> [Guarded; 5] {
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
    words: &'a Words,
    id: i64,
    back: String,
    receives: bool,
}

pub(super) async fn page(visit: &Visit) -> Answer {
    let document = document::asked(visit).await?;
    let (id, receives) = (document.id, document.kind.receives());
    let html =
        ScanPage { words: &visit.words, id, back: address_of(id, ""), receives }.render().map_err(rows::unreadable)?;
    Ok(Reply::Page { title: document::title(visit, &document), status: 200, html })
}

/// Code, name and barcodes of the items after `after`, so that the phone can name them without a line; or of the
/// first that match `q`.
pub(super) async fn items(visit: &Visit) -> Answer {
    if !visit.given("q").is_empty() {
        let (condition, values) = list::searched(visit).await?;
        let text =
            format!("SELECT code, name, barcodes FROM stock_item i WHERE {condition} ORDER BY code LIMIT {SUGGESTED}");
        return Ok(Reply::json(&rows::all::<(String, String, String)>(visit.db(), &text, values).await?));
    }
    let text = "SELECT code, name, barcodes FROM stock_item WHERE code > ? ORDER BY code LIMIT ?";
    let mut found: Vec<(String, String, String)> =
        rows::all(visit.db(), text, values![visit.given("after"), PAGE_ITEMS]).await?;
    let mut bytes = 0;
    found.retain(|(code, name, barcodes)| {
        bytes += code.len() + name.len() + barcodes.len();
        bytes < PAGE_BYTES
    });
    Ok(Reply::json(&found))
}

pub(super) async fn scans(visit: &Visit) -> Answer {
    let scans: Vec<Scan> =
        serde_json::from_slice(&visit.take_body()).map_err(|error| mistake!("", "bad-json", why = error))?;
    check_count("lines", scans.len(), BATCH_MAX)?;
    let results = visit.stock().take_scans(&visit.visitor.name, &visit.visitor.stores, visit.asked.now, &scans).await?;
    let names = Names::of(visit.db(), results.iter().flatten().map(|taken| taken.item.as_str()).collect()).await?;
    let answer = |(scan, result): (&Scan, &Result<Taken, Error>)| match result {
        Ok(Taken { item, total, is_late }) => {
            let total = visit.words.number(&total.to_string());
            json!({ "id": scan.id, "name": names.get(item), "total": total, "is_late": is_late })
        }
        Err(Error::Invalid(mistake)) => json!({ "id": scan.id, "refused": said(&visit.words, mistake) }),
        Err(_) => json!({ "id": scan.id, "refused": visit.say("refusal-no-such-page") }),
    };
    Ok(Reply::json(&scans.iter().zip(&results).map(answer).collect::<Vec<_>>()))
}
