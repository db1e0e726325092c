//! A table as an HTTP response: a download, or data for a program.

use actix_web::HttpResponse;
use actix_web::http::header::{self, HeaderName};
use sheets::write::{Format, UTF8_MARK};

use super::{Table, render};
use crate::address::escaped;
use crate::refusal::Refusal;

/// In the requested format: "csv", "xlsx", or "json", which is also the default.
pub fn answer(name: &str, format: &str, made: &Table) -> Result<HttpResponse, Refusal> {
    Ok(respond(name, written(name, format, made, UTF8_MARK)?))
}

/// The same on a blocking thread, because a year's workbook takes seconds.
pub async fn answer_beside(name: &'static str, format: String, made: Table) -> Result<HttpResponse, Refusal> {
    in_thread(name, format, made, UTF8_MARK).await
}

/// The same for the REST API. CSV has no byte order mark, which a program would take for part of the first name.
pub async fn answer_program(name: &'static str, format: String, made: Table) -> Result<HttpResponse, Refusal> {
    in_thread(name, format, made, b"").await
}

async fn in_thread(
    name: &'static str,
    format: String,
    made: Table,
    mark: &'static [u8],
) -> Result<HttpResponse, Refusal> {
    let written = actix_web::web::block(move || written(name, &format, &made, mark)).await;
    Ok(respond(name, written.map_err(Refusal::failed)??))
}

/// The header that makes a browser save the response under this name, which may be any text.
pub fn attachment(file_name: &str) -> (HeaderName, String) {
    let plain = file_name.replace(|letter: char| !letter.is_ascii_alphanumeric() && !"-_. ".contains(letter), "_");
    let exact = if plain == file_name { String::new() } else { format!("; filename*=UTF-8''{}", escaped(file_name)) };
    (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{plain}\"{exact}"))
}

/// The format of a download (`None` for JSON), and the body.
type Written = (Option<Format>, Vec<u8>);

fn respond(name: &str, (format, body): Written) -> HttpResponse {
    let mut response = HttpResponse::Ok();
    response.content_type(format.map_or("application/json", Format::content_type));
    response.insert_header((header::CACHE_CONTROL, "no-store"));
    if let Some(format) = format {
        response.insert_header(attachment(&format!("{name}.{}", format.extension())));
    }
    response.body(body)
}

/// The same as a content type, a file name and bytes, for a response that is made elsewhere. It blocks.
pub fn file(name: &str, format: &str, made: &Table) -> Result<(&'static str, Option<String>, Vec<u8>), Refusal> {
    let (format, body) = written(name, format, made, UTF8_MARK)?;
    let file_name = format.map(|format| format!("{name}.{}", format.extension()));
    Ok((format.map_or("application/json", Format::content_type), file_name, body))
}

fn written(name: &str, format: &str, made: &Table, csv_mark: &[u8]) -> Result<Written, Refusal> {
    Ok(match format {
        "csv" => (Some(Format::Csv), [csv_mark, &render::csv(made)].concat()),
        "xlsx" => (Some(Format::Xlsx), render::xlsx(name, made).map_err(Refusal::failed)?),
        "" | "json" => (None, serde_json::to_vec(&render::json(made)).map_err(Refusal::failed)?),
        other => {
            return Err(Refusal::bad_request(format!("\"{other}\" is not a format: choose csv, json or xlsx.")));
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
