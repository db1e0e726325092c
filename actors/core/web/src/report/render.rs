//! A table of a report as text for a terminal, as CSV, JSON and XLSX.

use std::fmt::Write as _;

use domain::money::Money;
use rust_decimal::prelude::ToPrimitive;
use rust_xlsxwriter::{Format, Workbook, XlsxError};
use serde_json::{Map, Value};
use sheets::write::guard;

use super::{ColumnKind, ReportCell, ReportTable};

/// Aligned columns with a line of totals, for a terminal.
pub fn text(table: &ReportTable) -> String {
    let names = table.columns.iter().map(|column| column.name.to_owned()).collect();
    let rows = table.rows.iter().map(|row| row.iter().map(ReportCell::to_string).collect());
    let totals = table.totals().into_iter().enumerate().map(|(index, cell)| match cell {
        Some(cell) => cell.to_string(),
        None if index == 0 => "total".to_owned(),
        None => String::new(),
    });
    let mut lines: Vec<Vec<String>> = std::iter::once(names).chain(rows).chain([totals.collect()]).collect();

    let width = |index: usize| lines.iter().map(|line| line[index].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..table.columns.len()).map(width).collect();
    let rule: Vec<String> = widths.iter().map(|width| "-".repeat(*width)).collect();
    lines.insert(lines.len() - 1, rule.clone());
    lines.insert(1, rule);

    let mut text = String::new();
    for line in lines {
        for (index, (cell, width)) in line.iter().zip(widths.iter().copied()).enumerate() {
            let gap = if index == 0 { "" } else { "  " };
            let written = if table.columns[index].kind.is_number() {
                write!(text, "{gap}{cell:>width$}")
            } else {
                write!(text, "{gap}{cell:<width$}")
            };
            written.expect("a string takes all that is written to it");
        }
        text.truncate(text.trim_end().len());
        text.push('\n');
    }
    text
}

/// No text can run as a formula when a spreadsheet opens it.
pub fn csv(table: &ReportTable) -> Vec<u8> {
    // A column that also holds words, such as "no limit", has its amounts as text.
    let is_amount = |text: &str| text.parse::<Money>().is_ok_and(|amount| amount.to_string() == text);
    let written = |cell: &ReportCell| match cell {
        ReportCell::Text(text) | ReportCell::Word(text) if !is_amount(text) => guard(text).into_owned(),
        other => other.to_string(),
    };
    let mut writer = csv::Writer::from_writer(Vec::new());
    let mut record = |cells: Vec<String>| writer.write_record(cells).expect("memory takes all that is written to it");
    record(table.columns.iter().map(|column| column.name.to_owned()).collect());
    for row in &table.rows {
        record(row.iter().map(written).collect());
    }
    writer.into_inner().expect("memory takes all that is written to it")
}

/// A list of objects with the columns of the CSV form. Counts are numbers; money and quantities decimal strings.
pub fn json(table: &ReportTable) -> Value {
    let row = |row: &Vec<ReportCell>| {
        let pairs = table.columns.iter().zip(row).map(|(column, cell)| {
            let value = match cell {
                ReportCell::Count(count) => Value::from(*count),
                other => Value::from(other.to_string()),
            };
            (column.name.to_owned(), value)
        });
        Value::Object(pairs.collect::<Map<_, _>>())
    };
    Value::Array(table.rows.iter().map(row).collect())
}

/// A workbook of one sheet: numbers are numbers, money shown with two decimals, the first row fixed, a row of totals.
///
/// Excel keeps numbers as binary doubles: an amount of up to 15 digits comes back as it was.
pub fn xlsx(title: &str, table: &ReportTable) -> Result<Vec<u8>, XlsxError> {
    let mut book = Workbook::new();
    let head = Format::new().set_bold().set_border_bottom(rust_xlsxwriter::FormatBorder::Thin);
    let money = Format::new().set_num_format("#,##0.00");
    let money_total = money.clone().set_bold();
    let bold = Format::new().set_bold();
    // Keeps a leading `=` text even after the cell is edited.
    let plain = Format::new().set_num_format("@");

    let sheet = book.add_worksheet();
    sheet.set_name(title)?.set_freeze_panes(1, 0)?;
    for (index, column) in (0u16..).zip(&table.columns) {
        sheet.write_with_format(0, index, column.name, &head)?;
        sheet.set_column_width(index, if column.kind == ColumnKind::Text { 22 } else { 15 })?;
    }

    let mut row_index = 0;
    for row in &table.rows {
        row_index += 1;
        for (index, cell) in (0u16..).zip(row) {
            match cell {
                ReportCell::Text(text) | ReportCell::Word(text) => {
                    sheet.write_string_with_format(row_index, index, text, &plain)?
                }
                ReportCell::Count(count) => sheet.write(row_index, index, *count)?,
                ReportCell::Quantity(quantity) => sheet.write(row_index, index, quantity.to_decimal().to_f64())?,
                ReportCell::Money(amount) => {
                    sheet.write_with_format(row_index, index, amount.to_decimal().to_f64(), &money)?
                }
            };
        }
    }
    row_index += 1;

    sheet.write_with_format(row_index, 0, "total", &bold)?;
    for (index, total) in (0u16..).zip(table.totals()) {
        match total {
            Some(ReportCell::Money(amount)) => {
                sheet.write_with_format(row_index, index, amount.to_decimal().to_f64(), &money_total)?;
            }
            Some(ReportCell::Count(count)) => {
                sheet.write_with_format(row_index, index, count, &bold)?;
            }
            Some(ReportCell::Quantity(quantity)) => {
                sheet.write_with_format(row_index, index, quantity.to_decimal().to_f64(), &bold)?;
            }
            Some(ReportCell::Text(_) | ReportCell::Word(_)) | None => {}
        }
    }
    book.save_to_buffer()
}
