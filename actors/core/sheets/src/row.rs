//! One row of a table, as text.

use std::ops::Range;

use domain::require;
use domain::validation::ValidationError;

use crate::{COLUMNS_MAX, ROW_BYTES_MAX, cell, key, row_too_long, write};

const TOTALS: [&str; 9] = ["total", "totals", "subtotal", "grandtotal", "итог", "итого", "всего", "разом", "всього"];

/// Reuse one for all rows of a sheet: it keeps its memory.
#[derive(Clone, Debug, Default)]
pub struct Row {
    number: u64,
    text: String,
    /// The place of each cell in `text`, up to the last one that is not empty.
    spans: Vec<Range<usize>>,
    /// Cells including the empty ones on the right.
    pub(crate) width: usize,
    /// A CSV row knows the header's width without and with its unnamed columns on the right.
    pub(crate) header_widths: Option<(usize, usize)>,
}

impl Row {
    /// Rows are numbered as in a spreadsheet: from 1, counting empty rows but not line breaks inside cells.
    pub fn number(&self) -> u64 {
        self.number
    }

    /// Trimmed; empty past the end of the row.
    pub fn cell(&self, column: usize) -> &str {
        self.spans.get(column).map_or("", |span| &self.text[span.clone()])
    }

    /// All cells up to the last one that is not empty.
    pub fn cells(&self) -> impl Iterator<Item = &str> {
        self.spans.iter().map(|span| &self.text[span.clone()])
    }

    /// How many cells are not empty.
    pub fn filled_cells(&self) -> usize {
        self.spans.iter().filter(|span| span.start < span.end).count()
    }

    /// Whether the row is a word such as "Total" followed only by numbers.
    pub fn is_total(&self) -> bool {
        let mut filled = self.cells().filter(|cell| !cell.is_empty());
        let label = filled.next().filter(|label| !label.contains(|letter: char| letter.is_ascii_digit()));
        label.is_some_and(|label| TOTALS.contains(&key(label).as_str())) && filled.all(cell::is_number)
    }

    /// Refuse a CSV row whose cells may have shifted, as after an unquoted `12,50`.
    pub fn check_width(&self) -> Result<(), ValidationError> {
        let Some((named, all)) = self.header_widths else { return Ok(()) };
        require!((named..=all).contains(&self.width), "row", "bad-width", given = self.width, expected = all);
        Ok(())
    }

    /// Tells whether a CSV row has fewer cells than the header has names.
    pub fn is_narrow(&self) -> bool {
        self.header_widths.is_some_and(|(named, _)| self.width < named)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.spans.is_empty()
    }

    pub(crate) fn begin(&mut self, number: u64) {
        self.text.clear();
        self.spans.clear();
        self.number = number;
        self.width = 0;
    }

    pub(crate) fn set(&mut self, column: usize, text: &str) -> Result<(), ValidationError> {
        self.width = column + 1;
        // Old programs pad with NUL and end the file with Ctrl+Z.
        let text =
            text.trim_matches(|letter: char| letter.is_whitespace() || matches!(letter, '\0' | '\x1a' | '\u{feff}'));
        if text.is_empty() {
            return Ok(());
        }
        require!(column < COLUMNS_MAX, "", "bad-sheet-columns", row = self.number, max = COLUMNS_MAX);
        let start = self.text.len();
        if start + text.len() > ROW_BYTES_MAX {
            return Err(row_too_long(self.number));
        }
        self.text.push_str(write::unguard(text));
        self.spans.resize(self.spans.len().max(column + 1), 0..0);
        self.spans[column] = start..self.text.len();
        Ok(())
    }
}
