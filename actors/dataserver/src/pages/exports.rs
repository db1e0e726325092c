//! The catalogue as a download.

use std::io::Seek;

use actix_web::HttpResponse;
use actix_web::web::Query;
use bytes::BytesMut;
use serde::Deserialize;
use sheets::write::SheetFormat;
use tokio::io::AsyncReadExt;
use tokio::sync::Semaphore;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::report::export::attachment;
use web::rights::ViewCatalogue;
use web::texts::Localizer;

use super::CatalogueState;
use super::changes::http_result;
use crate::export;

/// Each export holds a copy of the catalogue on disk until it is downloaded.
static EXPORTS: Semaphore = Semaphore::const_new(4);
const CHUNK_BYTES: usize = 64 * 1024;

#[derive(Debug, Deserialize)]
pub(super) struct ExportQuery {
    format: Option<String>,
}

pub(super) async fn page(page: Page<ViewCatalogue, CatalogueState>, query: Query<ExportQuery>) -> HttpResult {
    download(&page, &page.l10n, query.format.as_deref().unwrap_or("csv")).await
}

/// The file is complete before its first byte is sent, so that a failure cannot pass for a shorter catalogue.
pub(super) async fn download(catalogue: &CatalogueState, l10n: &Localizer, extension: &str) -> HttpResult {
    let format =
        SheetFormat::of_extension(extension).ok_or_else(|| HttpError::bad_request(l10n.tr("export-formats")))?;
    let permit = EXPORTS.try_acquire().map_err(|_| HttpError::busy(l10n.tr("export-busy")))?;

    let file = tempfile::tempfile_in(&*catalogue.data).map_err(HttpError::internal)?;
    let mut file = http_result(l10n, Ok(export::items(&catalogue.reader, format, file).await))?.file;
    file.rewind().map_err(HttpError::internal)?;

    // The stream holds the permit until the download ends.
    let file = tokio::fs::File::from_std(file);
    let chunks = futures_util::stream::try_unfold((file, permit), async |(mut file, permit)| {
        let mut chunk = BytesMut::with_capacity(CHUNK_BYTES);
        let bytes = file.read_buf(&mut chunk).await?;
        std::io::Result::Ok((bytes > 0).then(|| (chunk.freeze(), (file, permit))))
    });
    let name = attachment(&format!("items.{extension}"));
    Ok(HttpResponse::Ok().content_type(format.content_type()).insert_header(name).streaming(chunks))
}
