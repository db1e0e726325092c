//! 1C's "exchange with a site": it calls one address, and reads the first line of each answer.

use std::time::Duration;

use actix_web::web::{Payload, Query, block};
use actix_web::{HttpRequest, HttpResponse};
use anyhow::{Context, anyhow, bail, ensure};
use serde::Deserialize;
use sheets::excerpt;
use web::routes::{GuardedRoute, get, post};

use super::uploads::{TakenUpload, UploadFolder};
use super::{KIND, STREAM, has_extension};
use crate::batch::ExportBatch;
use crate::journal::ExchangeState;
use crate::partner::Partner;
use crate::serve;

const PATH: &str = "/exchange/commerceml";
/// A chunk stays below the default body limit of common reverse proxies.
const CHUNK_BYTES: u64 = 1_000_000;
/// 1C asks again at once after `progress`, so that answer comes only after this many polls.
const POLLS: u32 = 20;
const POLL_PAUSE: Duration = Duration::from_millis(50);

pub(super) fn routes() -> Vec<GuardedRoute> {
    vec![get(PATH, None, |route| route.to(call)), post(PATH, None, |route| route.to(call))]
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct SiteQuery {
    r#type: String,
    mode: String,
    filename: String,
}

async fn call(request: HttpRequest, body: Payload) -> HttpResponse {
    match serve::caller(&request, KIND.name) {
        Ok(partner) => {
            let answered = answer(&partner, request.query_string(), body).await;
            answered.unwrap_or_else(|error| text_response(&format!("failure\n{error:#}")))
        }
        Err(refusal) => refusal.error_response().set_body(format!("failure\n{refusal}")).map_into_boxed_body(),
    }
}

async fn answer(partner: &Partner, query: &str, body: Payload) -> anyhow::Result<HttpResponse> {
    let SiteQuery { r#type, mode, filename } = Query::<SiteQuery>::from_query(query)?.into_inner();
    let uploads = UploadFolder::of(partner);
    let text = match (r#type.as_str(), mode.as_str()) {
        (_, "checkauth") => format!("success\n{}\n{}", serve::COOKIE, serve::session(partner)),
        ("catalog", "init") => {
            block(move || uploads.clear()).await??;
            format!("zip=yes\nfile_limit={CHUNK_BYTES}")
        }
        ("sale", "init") => format!("zip=no\nfile_limit={CHUNK_BYTES}"),
        ("catalog" | "sale", "file") => {
            ensure!(!filename.is_empty(), "filename is missing");
            // Appended only when whole, so that a chunk can be sent again after a broken connection.
            let mut chunk = partner.temp_file()?;
            serve::receive(partner, body, &mut chunk).await.map_err(|error| anyhow!("{error}"))?;
            // Pictures and the states of orders are of no use here, but a refusal would end the session.
            if r#type == "catalog" && (has_extension(&filename, "xml") || has_extension(&filename, "zip")) {
                block(move || uploads.append(&filename, chunk)).await??;
            }
            "success".to_owned()
        }
        ("catalog", "import") => import(partner, uploads, filename).await?,
        ("catalog", "deactivate" | "complete") | ("sale", "import") => "success".to_owned(),
        ("sale", "query") => {
            let batch = match partner.next_batch(STREAM).await? {
                Some(batch) => batch,
                None => ExportBatch::of(STREAM, [])?,
            };
            let file = partner.render(&batch).await?;
            return Ok(HttpResponse::Ok().content_type(partner.format.content_type()).body(serve::body(file)));
        }
        ("sale", "success") => {
            partner.confirm(STREAM).await?;
            "success".to_owned()
        }
        _ => bail!("type={}&mode={} is not supported", excerpt(&r#type), excerpt(&mode)),
    };
    Ok(text_response(&text))
}

async fn import(partner: &Partner, uploads: UploadFolder, filename: String) -> anyhow::Result<String> {
    let name = excerpt(&filename);
    let TakenUpload { key, file } = block(move || uploads.take(&filename)).await?.context(name.clone())?;
    if let Some(file) = file {
        partner.submit(&name, &key, file).await?;
    }
    for _ in 0..POLLS {
        let entry = partner.import_state(&key).await?.context("the import was interrupted: send the file again")?;
        match entry.state {
            ExchangeState::Waiting | ExchangeState::Working => tokio::time::sleep(POLL_PAUSE).await,
            ExchangeState::Done | ExchangeState::Repeated => {
                return Ok(format!("success\n{}; oddities: {}", entry.answer, entry.oddity_count));
            }
            ExchangeState::Failed => bail!("{name}: {}", entry.answer),
        }
    }
    Ok(format!("progress\nimporting {name}"))
}

/// 1C reads these answers in the code page of Russian Windows.
fn text_response(text: &str) -> HttpResponse {
    let (bytes, ..) = encoding_rs::WINDOWS_1251.encode(text);
    HttpResponse::Ok().content_type("text/plain; charset=windows-1251").body(bytes.into_owned())
}
