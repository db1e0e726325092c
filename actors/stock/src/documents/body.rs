//! A document as its row has it: JSON, or for a long one that JSON compressed with Zstandard, in Base64.
//!
//! A value is copied four times on its way into a database, which is too much for 16 MB.

use std::io::{BufReader, BufWriter};

use data_encoding::BASE64;
use db::json::{from_json, to_json};
use domain::stock::document::StockDocument;
use sea_orm::DbErr;

use crate::rows::unreadable;

const PLAIN_LINES_MAX: usize = 5_000;
/// This condition in SQL holds for every body that has a place, and for all compressed ones.
pub(super) const MAY_HAVE_PLACE: &str = r#"body NOT LIKE '%"place":"",%'"#;

pub(crate) fn encode(document: &StockDocument) -> Result<String, DbErr> {
    if document.lines.len() <= PLAIN_LINES_MAX {
        return Ok(to_json(document));
    }
    let bytes =
        compress(document).map_err(|error| DbErr::Custom(format!("a document cannot be compressed: {error}")))?;
    Ok(BASE64.encode(&bytes))
}

fn compress(document: &StockDocument) -> std::io::Result<Vec<u8>> {
    let mut writer = BufWriter::new(zstd::Encoder::new(Vec::new(), 1)?);
    serde_json::to_writer(&mut writer, document)?;
    writer.into_inner()?.finish()
}

pub(crate) fn decode(body: &str) -> Result<StockDocument, DbErr> {
    if body.starts_with('{') {
        return from_json(body);
    }
    let compressed = BASE64.decode(body.as_bytes()).map_err(unreadable)?;
    let json = zstd::Decoder::new(compressed.as_slice()).map_err(unreadable)?;
    serde_json::from_reader(BufReader::new(json)).map_err(unreadable)
}
