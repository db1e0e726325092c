//! A table as an HTTP response: a download, or data for a program.

use actix_web::HttpResponse;
use actix_web::http::header::{self, HeaderName};
use sheets::write::{SheetFormat, UTF8_MARK};

use super::{ReportTable, render};
use crate::address::escaped;
use crate::http_error::{HttpError, HttpResult};

/// Answers in the requested format: "csv", "xlsx", or "json", which is also the default.
pub fn respond(name: &str, format: &str, made: &ReportTable) -> HttpResult {
    Ok(file_response(name, written(name, format, made, UTF8_MARK)?))
}

/// The same on a blocking thread, because a year's workbook takes seconds.
pub async fn respond_off_thread(name: &'static str, format: String, made: ReportTable) -> HttpResult {
    in_thread(name, format, made, UTF8_MARK).await
}

/// The same for the REST API. CSV has no byte order mark, which a program would take for part of the first name.
pub async fn respond_to_api(name: &'static str, format: String, made: ReportTable) -> HttpResult {
    in_thread(name, format, made, b"").await
}

async fn in_thread(name: &'static str, format: String, made: ReportTable, mark: &'static [u8]) -> HttpResult {
    let written = actix_web::web::block(move || written(name, &format, &made, mark)).await;
    Ok(file_response(name, written.map_err(HttpError::internal)??))
}

/// The header that makes a browser save the response under this name, which may be any text.
pub fn attachment(file_name: &str) -> (HeaderName, String) {
    let plain = file_name.replace(|letter: char| !letter.is_ascii_alphanumeric() && !"-_. ".contains(letter), "_");
    let exact = if plain == file_name { String::new() } else { format!("; filename*=UTF-8''{}", escaped(file_name)) };
    (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{plain}\"{exact}"))
}

/// The format of a download (`None` for JSON), and the body.
type ExportedFile = (Option<SheetFormat>, Vec<u8>);

fn file_response(name: &str, (format, body): ExportedFile) -> HttpResponse {
    let mut response = HttpResponse::Ok();
    response.content_type(format.map_or("application/json", SheetFormat::content_type));
    response.insert_header((header::CACHE_CONTROL, "no-store"));
    if let Some(format) = format {
        response.insert_header(attachment(&format!("{name}.{}", format.extension())));
    }
    response.body(body)
}

/// The same as a content type, a file name and bytes, for a response that is made elsewhere. It blocks.
pub fn file(
    name: &str,
    format: &str,
    made: &ReportTable,
) -> Result<(&'static str, Option<String>, Vec<u8>), HttpError> {
    let (format, body) = written(name, format, made, UTF8_MARK)?;
    let file_name = format.map(|format| format!("{name}.{}", format.extension()));
    Ok((format.map_or("application/json", SheetFormat::content_type), file_name, body))
}

fn written(name: &str, format: &str, made: &ReportTable, csv_mark: &[u8]) -> Result<ExportedFile, HttpError> {
    Ok(match format {
        "csv" => (Some(SheetFormat::Csv), [csv_mark, &render::csv(made)].concat()),
        "xlsx" => (Some(SheetFormat::Xlsx), render::xlsx(name, made).map_err(HttpError::internal)?),
        "" | "json" => (None, serde_json::to_vec(&render::json(made)).map_err(HttpError::internal)?),
        other => {
            return Err(HttpError::bad_request(format!("\"{other}\" is not a format: choose csv, json or xlsx.")));
        }
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_file_name_stays_text_in_its_header() {
        assert_eq!(super::attachment("sales.csv").1, "attachment; filename=\"sales.csv\"");
        assert_eq!(
            super::attachment("я\";\r\n.csv").1,
            "attachment; filename=\"_____.csv\"; filename*=UTF-8''%D1%8F%22%3B%0D%0A.csv"
        );
    }
}
