//! Rows of CSV and similar text.
//!
//! The `csv` crate does not fit here: it drops empty lines, which row numbers must count, has no limit on a record, and
//! lets a stray quote swallow the rows after it without an error.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek};

use domain::validation::ValidationError;
use domain::{require, validation_error};
use encoding_rs::Encoding;

use crate::encoding::{self, Sample};
use crate::source::{RowSource, SheetSource};
use crate::{COLUMNS_MAX, FILE_BYTES_MAX, ROW_BYTES_MAX, Row, excerpt, row_too_long, unreadable};

const SEPARATORS: &[u8] = b",;\t|";
const CHUNK_BYTES: usize = 64 << 10;

#[derive(Clone, Copy, PartialEq, Eq)]
enum ParserState {
    BeforeCell,
    Unquoted,
    Quoted,
    /// After a quote that either ends the cell or is the first of a doubled one.
    AfterQuote,
}

pub(crate) struct DelimitedFile {
    file: File,
    encoding: &'static Encoding,
    separators: Vec<u8>,
    /// Whether the first line is like `sep=;`. Excel does not show it as a row.
    has_sep_line: bool,
    has_long_line: bool,
    input: BufReader<Box<dyn Read + Send>>,
    separator: u8,
    rows_read: u64,
    after_cr: bool,
    cell: Vec<u8>,
}

struct FileScan {
    encoding: &'static Encoding,
    /// A line may be long enough to have too many columns.
    has_long_line: bool,
}

/// Refuses binary data and overlong lines wherever they are, and detects the encoding.
fn scan(file: &File, chosen: Option<&'static Encoding>) -> Result<FileScan, ValidationError> {
    let mut input = BufReader::with_capacity(CHUNK_BYTES, file.take(FILE_BYTES_MAX));
    let start = input.fill_buf().map_err(unreadable)?;
    let known = encoding::evident(start).or(chosen);
    let controls = start.iter().filter(|byte| matches!(byte, 1..=8 | 14..=25)).count();
    require!(known.is_some() || controls * 50 <= start.len().max(100), "", "bad-sheet-format");

    let is_line_end = |byte: &u8| matches!(byte, b'\n' | b'\r');
    let mut sample = Sample::default();
    let mut line_bytes = 0;
    let mut has_long_line = false;
    loop {
        let chunk = input.fill_buf().map_err(unreadable)?;
        let length = chunk.len();
        if length == 0 {
            return Ok(FileScan { encoding: known.unwrap_or_else(|| sample.encoding()), has_long_line });
        }
        sample.add(chunk);
        has_long_line |= chunk.as_chunks::<{ COLUMNS_MAX / 2 }>().0.iter().any(|part| !part.iter().any(is_line_end));
        line_bytes += chunk.iter().position(is_line_end).unwrap_or(length);
        require!(line_bytes <= ROW_BYTES_MAX, "", "bad-sheet-line-length", max = ROW_BYTES_MAX >> 20);
        line_bytes = chunk.iter().rev().position(is_line_end).unwrap_or(line_bytes);
        input.consume(length);
    }
}

fn from_start(mut file: &File, encoding: &'static Encoding) -> io::Result<BufReader<Box<dyn Read + Send>>> {
    file.rewind()?;
    let input = BufReader::with_capacity(CHUNK_BYTES, file.try_clone()?.take(FILE_BYTES_MAX));
    Ok(BufReader::new(Box::new(encoding::decoded(input, encoding))))
}

impl DelimitedFile {
    pub(crate) fn open(file: File, label: Option<&str>) -> Result<DelimitedFile, ValidationError> {
        let named = |label: &str| {
            Encoding::for_label_no_replacement(label.as_bytes())
                .ok_or_else(|| validation_error!("", "bad-sheet-encoding", given = excerpt(label)))
        };
        let FileScan { encoding, has_long_line } = scan(&file, label.map(named).transpose()?)?;

        let mut input = from_start(&file, encoding).map_err(unreadable)?;
        let mut start = Vec::new();
        input.by_ref().take(8).read_to_end(&mut start).map_err(unreadable)?;
        start.make_ascii_lowercase();
        let declared = start.strip_prefix(b"sep=").or(start.strip_prefix(b"\"sep=")).and_then(|rest| rest.get(..1));
        Ok(DelimitedFile {
            file,
            encoding,
            separators: declared.unwrap_or(SEPARATORS).to_vec(),
            has_sep_line: declared.is_some(),
            has_long_line,
            input,
            separator: b',',
            rows_read: 0,
            after_cr: false,
            cell: Vec::new(),
        })
    }
}

/// Add a cell to the row, given as it is in the file, and clear it.
fn end_cell(cell: &mut Vec<u8>, row: &mut Row) -> Result<(), ValidationError> {
    let written = String::from_utf8_lossy(cell);
    let unquoted;
    let text = match written.trim_ascii().strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
        Some(inner) if !inner.contains('"') => inner,
        Some(inner) if inner.split("\"\"").all(|part| !part.contains('"')) => {
            unquoted = inner.replace("\"\"", "\"");
            &unquoted
        }
        // Quotes around a part of the text belong to it, unless they have run over the end of the line.
        _ => {
            require!(!cell.iter().any(|byte| matches!(byte, b'\n' | b'\r')), "", "bad-sheet-quote", row = row.number());
            written.trim_ascii()
        }
    };
    // Exports write ="00123" to make Excel keep the zeros.
    let formula = text.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    row.set(row.width, formula.filter(|inner| !inner.contains('"')).unwrap_or(text))?;
    cell.clear();
    Ok(())
}

impl RowSource for DelimitedFile {
    fn sources(&self) -> Vec<SheetSource> {
        let encoding = self.encoding.name();
        self.separators
            .iter()
            .map(|separator| SheetSource::Csv { encoding, separator: char::from(*separator) })
            .collect()
    }

    fn start(&mut self, source: usize) -> Result<(), ValidationError> {
        self.input = from_start(&self.file, self.encoding).map_err(unreadable)?;
        self.separator = self.separators[source];
        self.after_cr = false;
        if self.has_sep_line {
            self.next(&mut Row::default())?;
        }
        self.rows_read = 0;
        Ok(())
    }

    fn next(&mut self, row: &mut Row) -> Result<bool, ValidationError> {
        self.rows_read += 1;
        row.begin(self.rows_read);
        self.cell.clear();
        let mut state = ParserState::BeforeCell;
        let mut row_bytes = 0;
        loop {
            let chunk = self.input.fill_buf().map_err(unreadable)?;
            let length = chunk.len();
            if length == 0 || row_bytes > ROW_BYTES_MAX {
                require!(state != ParserState::Quoted, "", "bad-sheet-quote", row = row.number());
                if length > 0 {
                    return Err(row_too_long(row.number()));
                }
                end_cell(&mut self.cell, row)?;
                return Ok(row_bytes > 0);
            }
            if std::mem::take(&mut self.after_cr) && chunk[0] == b'\n' {
                self.input.consume(1);
                continue;
            }

            let mut cell_start = 0;
            for (at, &byte) in chunk.iter().enumerate() {
                state = match (state, byte) {
                    (ParserState::Quoted, b'"') => ParserState::AfterQuote,
                    (ParserState::Quoted, _) | (ParserState::BeforeCell | ParserState::AfterQuote, b'"') => {
                        ParserState::Quoted
                    }
                    _ if byte == self.separator || byte == b'\n' || byte == b'\r' => {
                        self.cell.extend_from_slice(&chunk[cell_start..at]);
                        end_cell(&mut self.cell, row)?;
                        cell_start = at + 1;
                        if byte != self.separator {
                            self.after_cr = byte == b'\r';
                            self.input.consume(cell_start);
                            return Ok(true);
                        }
                        ParserState::BeforeCell
                    }
                    (ParserState::BeforeCell, b' ') => ParserState::BeforeCell,
                    _ => ParserState::Unquoted,
                };
            }
            self.cell.extend_from_slice(&chunk[cell_start..]);
            self.input.consume(length);
            row_bytes += length;
        }
    }

    fn needs_width_check(&self) -> bool {
        self.has_long_line
    }

    fn bytes_done(&self, _: u64) -> u64 {
        // The clone that `input` reads shares this position.
        (&self.file).stream_position().unwrap_or(0)
    }
}
