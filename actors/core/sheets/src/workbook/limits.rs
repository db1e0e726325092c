//! Measures an XLSX workbook before it is parsed: a small file can unpack to more than the memory holds.

use std::fs::File;
use std::io::{BufRead, BufReader, Read};

use domain::require;
use domain::validation::ValidationError;
use zip::ZipArchive;

use super::damaged;
use crate::ROW_BYTES_MAX;

/// All XML of a workbook: a million rows of a dozen cells.
const UNPACKED_BYTES_MAX: u64 = 512 << 20;
/// The shared texts, which stay in memory. A text has four tags.
const TEXTS_MAX: Size = Size { bytes: 128 << 20, tags: 16_000_000 };
/// Styles and the list of worksheets, which take much more memory than their XML.
const STRUCTURE_MAX: Size = Size { bytes: 32 << 20, tags: 500_000 };

struct Size {
    bytes: u64,
    tags: usize,
}

pub(super) fn check_xlsx(file: &File) -> Result<(), ValidationError> {
    let mut archive = ZipArchive::new(BufReader::new(file)).map_err(damaged)?;
    let mut unpacked = 0_u64;
    for index in 0..archive.len() {
        let part = archive.by_index(index).map_err(damaged)?;
        let name = part.name().map_err(damaged)?.to_lowercase();
        let max = match name.rsplit(['/', '\\']).next().unwrap_or_default() {
            "sharedstrings.xml" => TEXTS_MAX,
            "styles.xml" | "workbook.xml" | "workbook.xml.rels" => STRUCTURE_MAX,
            _ if name.contains("media/") => continue,
            _ => Size { bytes: UNPACKED_BYTES_MAX, tags: usize::MAX },
        };
        let bytes = part.size();
        unpacked = unpacked.saturating_add(bytes);
        require!(bytes <= max.bytes && unpacked <= UNPACKED_BYTES_MAX, "", "bad-sheet-unpacked");
        check_part(part, &Size { bytes, ..max })?;
    }
    Ok(())
}

/// Unpack a part without keeping it: its declared size may be wrong, and the parser holds each text whole.
fn check_part(part: impl Read, max: &Size) -> Result<(), ValidationError> {
    let mut input = BufReader::with_capacity(64 << 10, part);
    let mut seen = Size { bytes: 0, tags: 0 };
    let mut text_bytes = 0;
    loop {
        let chunk = input.fill_buf().map_err(damaged)?;
        let length = chunk.len();
        let tags = chunk.iter().filter(|byte| **byte == b'<').count();
        if length == 0 {
            return Ok(());
        }
        seen = Size { bytes: seen.bytes + length as u64, tags: seen.tags + tags };
        text_bytes = if tags == 0 { text_bytes + length } else { 0 };
        require!(seen.bytes <= max.bytes && seen.tags <= max.tags, "", "bad-sheet-unpacked");
        require!(text_bytes <= ROW_BYTES_MAX, "", "bad-sheet-line-length", max = ROW_BYTES_MAX >> 20);
        input.consume(length);
    }
}
