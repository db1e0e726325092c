//! A table as an HTTP response: a download, or JSON for a program.

use actix_web::HttpResponse;
use actix_web::http::header;

use super::{Table, render};
use crate::refusal::Refusal;

/// In the requested format: "csv", "xlsx", or "json", which is also the default.
pub fn answer(name: &str, format: &str, made: &Table) -> Result<HttpResponse, Refusal> {
    Ok(respond(name, written(name, format, made)?))
}

/// The same on a blocking thread, because a year's workbook takes seconds.
pub async fn answer_beside(name: &'static str, format: String, made: Table) -> Result<HttpResponse, Refusal> {
    let written = actix_web::web::block(move || written(name, &format, &made)).await;
    Ok(respond(name, written.map_err(Refusal::failed)??))
}

/// Content type, file extension for a download, and body.
type Written = (&'static str, Option<&'static str>, Vec<u8>);

fn respond(name: &str, (kind, end, body): Written) -> HttpResponse {
    let mut response = HttpResponse::Ok();
    response.insert_header((header::CONTENT_TYPE, kind)).insert_header((header::CACHE_CONTROL, "no-store"));
    if let Some(end) = end {
        response.insert_header((header::CONTENT_DISPOSITION, format!("attachment; filename=\"{name}.{end}\"")));
    }
    response.body(body)
}

fn written(name: &str, format: &str, made: &Table) -> Result<Written, Refusal> {
    Ok(match format {
        "csv" => ("text/csv; charset=utf-8", Some("csv"), render::csv(made)),
        "xlsx" => (
            "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
            Some("xlsx"),
            render::xlsx(name, made).map_err(Refusal::failed)?,
        ),
        "" | "json" => ("application/json", None, serde_json::to_vec(&render::json(made)).map_err(Refusal::failed)?),
        other => {
            return Err(Refusal::bad_request(format!("\"{other}\" is not a format: choose csv, json or xlsx.")));
        }
    })
}
