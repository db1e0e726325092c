//! The catalogue as a download.

use std::io::Seek;

use actix_web::HttpResponse;
use actix_web::web::Query;
use bytes::BytesMut;
use serde::Deserialize;
use sheets::write::Format;
use tokio::io::AsyncReadExt;
use tokio::sync::Semaphore;
use web::page::Page;
use web::refusal::Refusal;
use web::report::export::attachment;
use web::rights::ViewCatalogue;
use web::texts::Words;

use super::changes::answered;
use super::{Answer, Catalogue};
use crate::export;

/// Each export holds a copy of the catalogue on disk until it is downloaded.
static EXPORTS: Semaphore = Semaphore::const_new(4);
const CHUNK_BYTES: usize = 64 * 1024;

#[derive(Debug, Deserialize)]
pub(super) struct Asked {
    format: Option<String>,
}

pub(super) async fn page(page: Page<ViewCatalogue, Catalogue>, asked: Query<Asked>) -> Answer {
    download(&page, &page.words, asked.format.as_deref().unwrap_or("csv")).await
}

/// The file is complete before its first byte is sent, so that a failure cannot pass for a shorter catalogue.
pub(super) async fn download(catalogue: &Catalogue, words: &Words, extension: &str) -> Answer {
    let format = Format::of_extension(extension).ok_or_else(|| Refusal::bad_request(words.say("export-formats")))?;
    let permit = EXPORTS.try_acquire().map_err(|_| Refusal::busy(words.say("export-busy")))?;
    let file = tempfile::tempfile_in(&*catalogue.data).map_err(Refusal::failed)?;
    let (mut file, _) = answered(words, Ok(export::items(&catalogue.reader, format, file).await))?;
    file.rewind().map_err(Refusal::failed)?;
    let chunks = futures_util::stream::try_unfold((tokio::fs::File::from_std(file), permit), async |mut open| {
        let mut chunk = BytesMut::with_capacity(CHUNK_BYTES);
        let bytes = open.0.read_buf(&mut chunk).await?;
        std::io::Result::Ok((bytes > 0).then(|| (chunk.freeze(), open)))
    });
    let name = attachment(&format!("items.{extension}"));
    Ok(HttpResponse::Ok().content_type(format.content_type()).insert_header(name).streaming(chunks))
}
