//! Files as people and spreadsheets save them.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

mod cells;
mod delimited;
mod workbooks;

use std::io::Write;

use domain::validation::ValidationError;
use sheets::{Row, Sheet, SheetOptions};

fn open_with(bytes: &[u8], options: &SheetOptions) -> Result<Sheet, ValidationError> {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    Sheet::read(file, options, &|cell| sheets::is_named(cell, &["code", "name", "price", "код", "цена"]))
}

fn open(bytes: impl AsRef<[u8]>) -> Result<Sheet, ValidationError> {
    open_with(bytes.as_ref(), &SheetOptions::default())
}

fn rows(sheet: &mut Sheet) -> Result<Vec<Row>, ValidationError> {
    let mut row = Row::default();
    let mut all = Vec::new();
    while sheet.next_row(&mut row)? {
        all.push(row.clone());
    }
    Ok(all)
}

/// The header and the numbered rows on one line, or the key of the mistake. Reads twice, as an import does.
fn table(bytes: impl AsRef<[u8]>) -> String {
    let read = open(bytes).and_then(|mut sheet| {
        let first = rows(&mut sheet)?.len();
        assert_eq!(sheet.bytes_done(), sheet.bytes_total());
        sheet.rewind()?;
        let rows = rows(&mut sheet)?;
        assert_eq!(rows.len(), first);
        let shown = rows.iter().map(|row| format!(" {}:{}", row.number(), row.cells().collect::<Vec<_>>().join("|")));
        Ok(sheet.header().join("|") + &shown.collect::<String>())
    });
    read.unwrap_or_else(|invalid| invalid.key.to_owned())
}
