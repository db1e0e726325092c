//! XLSX and XLS: the choice of a worksheet, typed cells, and limits.

use std::io::{Cursor, Write};

use rust_xlsxwriter::{Format, Formula, Workbook};
use sheets::{ROW_BYTES_MAX, SheetOptions};
use zip::write::{SimpleFileOptions, ZipWriter};

use super::{open, open_with, table};

#[test]
fn xlsx_cells_are_read_as_they_are_shown() {
    let mut book = Workbook::new();
    book.add_worksheet().set_name("Notes").unwrap().write(0, 0, "Read me").unwrap();
    book.add_worksheet().set_hidden(true).write_row(0, 0, ["code", "price"]).unwrap();
    let sheet = book.add_worksheet().set_name("Goods").unwrap();
    sheet.write(0, 0, "Price list").unwrap().write_row(2, 1, ["code", "name"]).unwrap();
    let numbers = [
        (123.0, "00000"),
        (0.1 + 0.2, "0.00"),
        (0.055, "0.0%"),
        (0.2, "0%"),
        (20.0, "0\"%\""),
        (4_600_000_000_015.0, "0.00E+00"),
        (46_053.0, "dd.mm.yyyy"),
        (1.234e17, "0"),
        (0.0, "General"),
    ];
    for (column, (number, format)) in (1..).zip(numbers) {
        sheet.write_with_format(4, column, number, &Format::new().set_num_format(format)).unwrap();
    }
    sheet.write(5, 1, true).unwrap().write(5, 2, Formula::new("=1+1").set_result("2")).unwrap();
    let bytes = book.save_to_buffer().unwrap();
    assert_eq!(
        table(&bytes),
        "|code|name 5:|00123|0.3|5.5%|20%|20|4600000000015|2026-01-31|1.23400000000000e17|0 6:|true|2"
    );
    assert_eq!(open(&bytes).unwrap().source().to_string(), "XLSX, \"Goods\"");
    assert_eq!(open(&bytes).unwrap().other_worksheets(), ["Notes"]);
    let named = |name: &str| open_with(&bytes, &SheetOptions { encoding: None, sheet: Some(name.into()) });
    assert_eq!(named("notes").unwrap().header(), ["Read me"]);
    assert_eq!(named("Other").err().unwrap().key, "bad-sheet-name");
}

fn record(kind: u16, body: &[u8]) -> Vec<u8> {
    [&kind.to_le_bytes(), &(body.len() as u16).to_le_bytes(), body].concat()
}

/// `version` is 5 for Excel 95 and 6 for later ones.
fn xls_of(version: u8, styles: &[Vec<u8>], cells: &[Vec<u8>]) -> Vec<u8> {
    let begin = |kind: u8| record(0x809, &[&[0, version, kind, 0][..], &[0; 12]].concat());
    let name: &[u8] = if version == 5 { b"\x01A" } else { b"\x01\0A" };
    let globals = |sheet_at: u8| {
        [begin(5), styles.concat(), record(0x85, &[&[sheet_at, 0, 0, 0, 0, 0], name].concat()), record(0x0A, &[])]
            .concat()
    };
    let stream = [globals(globals(0).len() as u8), begin(0x10), cells.concat(), record(0x0A, &[])];
    let mut container = cfb::CompoundFile::create(Cursor::new(Vec::new())).unwrap();
    container.create_stream("Workbook").unwrap().write_all(&stream.concat()).unwrap();
    container.into_inner().into_inner()
}

/// A BIFF8 workbook with a header in row 2, and 89.9 in the given cell.
fn xls(row: u16, column: u16) -> Vec<u8> {
    let label = |column: u16, text: &str| {
        let head = [1, column, 0, text.chars().count() as u16].map(u16::to_le_bytes).concat();
        record(0x204, &[head, vec![1], text.encode_utf16().flat_map(u16::to_le_bytes).collect()].concat())
    };
    let number =
        record(0x203, &[&[row, column, 0].map(u16::to_le_bytes).concat()[..], &89.9_f64.to_le_bytes()].concat());
    xls_of(6, &[], &[label(1, "Код"), label(2, "Цена"), number])
}

#[test]
fn xls_numbers_keep_their_zeros_and_percent_signs() {
    let style = |format: u8| record(0xE0, &[&[0, 0, format][..], &[0; 17]].concat());
    let styles = [record(0x41E, b"\xa4\0\x05\0\x0000000"), style(0), style(0xA4), style(9)];
    // One record with the whole number 7 in style 1, and 20 hundredths in style 2.
    let numbers = [0, 0, 1, 7 * 4 + 2, 0, 2, 20 * 4 + 3, 0, 1].map(u16::to_le_bytes).concat();
    assert_eq!(table(xls_of(6, &styles, &[record(0xBD, &numbers)])), "00007|20%");
}

#[test]
fn an_old_xls_without_a_code_page_is_cyrillic() {
    let cells = [record(0x204, b"\0\0\0\0\0\0\x03\0\xca\xee\xe4")];
    assert_eq!(table(xls_of(5, &[], &cells)), "Код");
    assert_eq!(table(xls_of(5, &[record(0x42, &1252_u16.to_le_bytes())], &cells)), "Êîä");
}

#[test]
fn xls_is_read() {
    assert_eq!(table(xls(3, 2)), "|Код|Цена 4:||89.9");
}

#[test]
fn a_small_workbook_that_would_fill_the_memory_is_refused() {
    let zipped = |name: &str, text: String| {
        let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
        zip.start_file(name, SimpleFileOptions::default()).unwrap();
        zip.write_all(text.as_bytes()).unwrap();
        zip.finish().unwrap().into_inner()
    };
    assert_eq!(table(zipped("xl/styles.xml", "<xf/>".repeat(500_001))), "bad-sheet-unpacked");
    assert_eq!(table(zipped("xl/worksheets/sheet1.xml", "x".repeat(2 * ROW_BYTES_MAX))), "bad-sheet-line-length");
    assert_eq!(table(xls(u16::MAX, 255)), "bad-sheet-unpacked");
}
