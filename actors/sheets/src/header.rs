//! Finds the header among the first rows of a table, and columns by their names.

use std::cmp::Reverse;

use domain::require;
use domain::validation::Mistake;
use unicode_normalization::UnicodeNormalization;

use crate::{Row, cell, excerpt};

/// The header is among this many first rows that are not empty.
const HEADER_ROWS_MAX: usize = 50;
/// One known name may be a word of a title or an item's name.
const KNOWN_MIN: usize = 2;

/// A name for comparing: its letters and digits in lower case. "Variant SKU" is "variantsku".
pub fn key(name: &str) -> String {
    let letters = name.nfkc().filter(|letter| letter.is_alphanumeric() && *letter != 'ʼ');
    letters.flat_map(char::to_lowercase).map(|letter| if letter == 'ё' { 'е' } else { letter }).collect()
}

/// The [`key`] of a name without its unit or remark: "Price, USD" and "Price [Main]" are "price".
pub fn stem(name: &str) -> String {
    key(name.split([',', '(', '[', '（']).next().unwrap_or(name))
}

/// Whether the cell is one of the aliases, by [`key`] or [`stem`].
pub fn is_named(cell: &str, aliases: &[&str]) -> bool {
    let forms = [key(cell), stem(cell)];
    aliases.iter().map(|alias| key(alias)).any(|alias| !alias.is_empty() && forms.contains(&alias))
}

/// The column with the earliest alias, by [`key`] or else by [`stem`]. Two columns that match equally are an error.
pub fn find_column(header: &[String], aliases: &[&str]) -> Result<Option<usize>, Mistake> {
    for form in [key, stem] {
        let names: Vec<String> = header.iter().map(|name| form(name)).collect();
        for alias in aliases.iter().map(|alias| key(alias)).filter(|alias| !alias.is_empty()) {
            let mut columns = (0..names.len()).filter(|column| names[*column] == alias);
            if let Some(column) = columns.next() {
                require!(columns.next().is_none(), excerpt(&header[column]), "bad-column-twice");
                return Ok(Some(column));
            }
        }
    }
    Ok(None)
}

pub(crate) struct Header {
    pub(crate) row: Row,
    pub(crate) names: Vec<String>,
    /// The number of its last row; differs from that of `row` if a second row completes it.
    pub(crate) end: u64,
    /// How many names the caller knows; 0 if too few to tell.
    pub(crate) known: usize,
}

impl Header {
    /// The first row with the most known names, or else the first that spans most of the table.
    pub(crate) fn find(rows: &[Row], known: &dyn Fn(&str) -> bool) -> Option<Header> {
        let rows = &rows[..rows.len().min(HEADER_ROWS_MAX)];
        let is_known = |cell: &str| !cell.is_empty() && known(&excerpt(cell));
        let counts = rows.iter().map(|row| row.cells().filter(|cell| is_known(cell)).count());
        let (at, known) = match counts.enumerate().min_by_key(|(_, count)| Reverse(*count))? {
            (at, count) if count >= KNOWN_MIN => (at, count),
            _ => {
                let fullest = rows.iter().map(Row::filled).max()?;
                (rows.iter().position(|row| row.filled() * 2 > fullest)?, 0)
            }
        };
        let row = &rows[at];
        let mut names: Vec<String> = row.cells().map(excerpt).collect();
        let mut end = row.number();
        // In a header of two rows, a name that spans both leaves the cell above or below it empty.
        for other in rows.iter().filter(|other| other.number().abs_diff(row.number()) == 1) {
            let fits = |(column, cell): (usize, &str)| {
                let is_above = other.number() < row.number();
                cell.is_empty() || (!cell::is_number(cell) && (is_above || !is_known(row.cell(column))))
            };
            let is_title = other.filled() == 1 && (other.number() < row.number() || !other.cell(0).is_empty());
            if is_title || !other.cells().enumerate().all(fits) || !row.cells().any(is_known) {
                continue;
            }
            for (column, cell) in other.cells().enumerate().filter(|(_, cell)| is_known(cell)) {
                if row.cell(column).is_empty() || other.number() > row.number() {
                    names.resize(names.len().max(column + 1), String::new());
                    names[column] = excerpt(cell);
                    end = end.max(other.number());
                }
            }
        }
        Some(Header { row: row.clone(), names, end, known })
    }
}
