//! One pass over the records of an XLS file, for what the library does not tell: the size, the number formats of cells,
//! and whether the file names its code page.

use std::collections::HashMap;
use std::fs::File;
use std::io::{BufReader, Read};

use domain::require;
use domain::validation::ValidationError;

use super::damaged;
use crate::too_large;

const BYTES_MAX: u64 = 32 << 20;
/// Rows times columns over all worksheets, where an empty cell takes memory too.
const CELLS_MAX: usize = 2_000_000;

// Kinds of records, from [MS-XLS].
const BEGIN: u16 = 0x809;
const END: u16 = 0x0A;
const CODE_PAGE: u16 = 0x42;
const WORKSHEET: u16 = 0x85;
const FORMAT: u16 = 0x41E;
const STYLE: u16 = 0xE0;
/// These begin with a row, a column and a style: Formula, RString, LabelSst, Number, Label, BoolErr, RK.
const CELLS: [u16; 7] = [0x06, 0xD6, 0xFD, 0x203, 0x204, 0x205, 0x27E];
/// MulRk: a row, the first column, a style and a value for each cell, and the last column.
const NUMBERS: u16 = 0xBD;
/// The version of Excel 97 and later.
const BIFF8: u16 = 0x600;
/// Formats that a file uses without defining them.
const BUILT_IN: [(u16, &str); 4] = [(2, "0.00"), (4, "#,##0.00"), (9, "0%"), (10, "0.00%")];

pub(super) struct Survey {
    pub(super) has_code_page: bool,
    formats: HashMap<u16, String>,
    /// The worksheet, row and column of each formatted cell, sorted, with its key in `formats`.
    cells: Vec<([u16; 3], u16)>,
}

fn u16_at(bytes: &[u8], offset: usize) -> u16 {
    bytes.get(offset..offset + 2).map_or(0, |pair| u16::from_le_bytes([pair[0], pair[1]]))
}

/// Only its ASCII signs matter, so the code page does not.
fn format_code(body: &[u8], is_biff8: bool) -> String {
    let width = if is_biff8 && u16_at(body, 4) & 1 == 1 { 2 } else { 1 };
    let letters = body.get(if is_biff8 { 5 } else { 3 }..).unwrap_or_default().chunks(width);
    letters.map(|letter| if let [byte] | [byte, 0] = letter { char::from(*byte) } else { '?' }).collect()
}

fn read_records(file: &File, bytes: u64) -> Result<Vec<u8>, ValidationError> {
    if bytes > BYTES_MAX {
        return Err(too_large(BYTES_MAX));
    }
    let mut container = cfb::CompoundFile::open(BufReader::new(file)).map_err(damaged)?;
    let stream = container.open_stream("Workbook").or_else(|_| container.open_stream("Book")).map_err(damaged)?;
    let mut records = Vec::new();
    stream.take(BYTES_MAX).read_to_end(&mut records).map_err(damaged)?;
    Ok(records)
}

impl Survey {
    pub(super) fn of(file: &File, bytes: u64) -> Result<Survey, ValidationError> {
        let records = read_records(file, bytes)?;
        let formats = BUILT_IN.map(|(key, code)| (key, code.to_owned())).into();
        let mut survey = Survey { has_code_page: false, formats, cells: Vec::new() };
        let mut sheets_by_offset = HashMap::<usize, u16>::new();
        let mut style_formats = Vec::<u16>::new();
        let mut offset = 0;
        let mut sheet = 0;
        let mut cells_before = 0;
        let mut rows = 0_usize;
        let mut columns = 0_usize;

        while let Some(body) = records.get(offset + 4..offset + 4 + usize::from(u16_at(&records, offset + 2))) {
            let first = u16_at(body, 0);
            let second = u16_at(body, 2);
            match u16_at(&records, offset) {
                CODE_PAGE => survey.has_code_page = true,
                FORMAT => {
                    let is_biff8 = u16_at(&records, 4) == BIFF8;
                    survey.formats.insert(first, format_code(body, is_biff8));
                }
                STYLE => style_formats.push(second),
                WORKSHEET => {
                    let index = u16::try_from(sheets_by_offset.len()).map_err(damaged)?;
                    sheets_by_offset.insert(usize::from(first) + (usize::from(second) << 16), index);
                }
                BEGIN => sheet = sheets_by_offset.get(&offset).copied().unwrap_or(sheet),
                END => {
                    cells_before += rows * columns;
                    rows = 0;
                    columns = 0;
                }
                kind if kind == NUMBERS || CELLS.contains(&kind) => {
                    let last = if kind == NUMBERS { u16_at(body, body.len().saturating_sub(2)) } else { second };
                    rows = rows.max(usize::from(first) + 1);
                    columns = columns.max(usize::from(last) + 1);
                    require!(cells_before + rows * columns <= CELLS_MAX, "", "bad-sheet-unpacked");
                    for (column, style_at) in (second..=last).zip((4..body.len()).step_by(6)) {
                        let format = style_formats.get(usize::from(u16_at(body, style_at))).filter(|key| **key != 0);
                        survey.cells.extend(format.map(|key| ([sheet, first, column], *key)));
                    }
                }
                _ => (),
            }
            offset += 4 + body.len();
        }

        survey.cells.sort_unstable();
        Ok(survey)
    }

    /// The number format at a worksheet, row and column; empty if there is none. Hidden worksheets count.
    pub(super) fn format(&self, sheet: usize, row: usize, column: usize) -> &str {
        let found = self.cells.binary_search_by_key(&[sheet, row, column], |(place, _)| place.map(usize::from));
        let Ok(index) = found else { return "" };
        let (_, key) = self.cells[index];
        self.formats.get(&key).map_or("", String::as_str)
    }
}
