//! Reads and writes users' files: tables in CSV, XLSX and XLS, the values in their cells, and text saved by an editor.
//!
//! All input and output blocks. Errors in tables are [`ValidationError`]s, explained by `sheets.ftl` in `actors/core/web/locales`.
//!
//! Must never: know what a column means (that is for `imports`), or silently pick one reading of an ambiguous value.

pub mod cell;
mod delimited;
mod encoding;
mod header;
mod row;
mod sheet;
mod source;
pub mod text;
mod workbook;
pub mod write;

use domain::validation::ValidationError;
use domain::validation_error;

pub use cell::DecimalMark;
pub use header::{find_column, is_named, key, stem};
pub use row::Row;
pub use sheet::{Sheet, SheetOptions};
pub use source::SheetSource;

/// Largest file: a million rows of about 250 bytes.
pub const FILE_BYTES_MAX: u64 = 256 << 20;
/// Most columns, not counting empty ones on the right.
pub const COLUMNS_MAX: usize = 1024;
/// Longest row. Web shops export whole product pages in one cell.
pub const ROW_BYTES_MAX: usize = 1 << 20;

/// Most characters of the input that a message repeats.
const EXCERPT_CHARS_MAX: usize = 80;

/// The start of a text, short enough for a message and without control characters.
pub fn excerpt(text: &str) -> String {
    domain::text::shortened_line(text, EXCERPT_CHARS_MAX)
}

fn unreadable(error: impl ToString) -> ValidationError {
    validation_error!("", "bad-sheet-unreadable", why = excerpt(&error.to_string()))
}

fn too_large(bytes_max: u64) -> ValidationError {
    validation_error!("", "bad-sheet-size", max = bytes_max >> 20)
}

fn row_too_long(row: u64) -> ValidationError {
    validation_error!("", "bad-sheet-row-length", row = row, max = ROW_BYTES_MAX >> 20)
}
