//! Rows of Excel workbooks.

mod limits;
mod xls;

use std::borrow::Cow;
use std::fs::File;
use std::io::{BufReader, Seek};

use calamine::{Data, Range, Reader, SheetType, SheetVisible, Xls, XlsOptions, Xlsx, XlsxCellReader};
use domain::validation::ValidationError;
use domain::validation_error;
use rust_decimal::Decimal;
use self_cell::{MutBorrow, self_cell};

use crate::source::{RowSource, SheetSource};
use crate::{Row, unreadable};

type Input = BufReader<File>;
type Cells<'a> = Option<XlsxCellReader<'a, Input>>;

self_cell!(
    struct Cursor {
        owner: MutBorrow<Xlsx<Input>>,
        #[not_covariant]
        dependent: Cells,
    }
);

fn damaged<E>(_: E) -> ValidationError {
    validation_error!("", "bad-sheet-format")
}

fn visible_names(sheets: &[calamine::Sheet]) -> Vec<String> {
    let worksheets =
        sheets.iter().filter(|sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible);
    worksheets.map(|sheet| sheet.name.clone()).collect()
}

fn sources(format: &'static str, names: &[String]) -> Vec<SheetSource> {
    names.iter().map(|name| SheetSource::Workbook { format, sheet: name.clone() }).collect()
}

/// A cell as text. `format` is Excel's number format.
fn cell_text<'a>(value: &'a Data, format: &str) -> Cow<'a, str> {
    match value {
        Data::String(text) => text.into(),
        Data::Float(number) => number_text(*number, format).into(),
        Data::Int(number) => number_text(*number as f64, format).into(),
        Data::DateTime(moment) => {
            let (year, month, day, hour, minute, second, _) = moment.to_ymd_hms_milli();
            let date = format!("{year:04}-{month:02}-{day:02}");
            let time = format!("{hour:02}:{minute:02}:{second:02}");
            match moment.as_f64() {
                // A time of day is a fraction of a day before the first date.
                0.0..1.0 => time.into(),
                _ if time == "00:00:00" => date.into(),
                _ => format!("{date} {time}").into(),
            }
        }
        other => other.to_string().into(),
    }
}

fn number_text(number: f64, format: &str) -> String {
    // Excel keeps 15 digits. Further ones are binary noise in a price, and lost in a code: the exponent shows that.
    let scientific = format!("{number:.14e}");
    let Some(exact) = Decimal::from_scientific(&scientific).ok().filter(|_| number.abs() < 1e15) else {
        return scientific;
    };
    // Further sections are for negative numbers, zero and text.
    let format = format.split(';').next().unwrap_or_default();
    // A quoted or escaped sign is only a label.
    if format.split('"').step_by(2).any(|part| part.contains('%') && !part.contains("\\%")) {
        return format!("{}%", (exact * Decimal::ONE_HUNDRED).normalize());
    }
    let pads = exact.is_integer() && number >= 0.0 && format.bytes().all(|byte| byte == b'0');
    let digits = exact.normalize().to_string();
    if pads { "0".repeat(format.len().saturating_sub(digits.len())) + &digits } else { digits }
}

pub(crate) struct XlsxBook {
    /// `None` after a worksheet failed to open.
    cursor: Option<Cursor>,
    names: Vec<String>,
    /// A row ends when a cell of another is read, so that one is kept here.
    ahead: Row,
    /// The worksheet declares this number, but not all programs write it.
    rows_total: u64,
}

impl XlsxBook {
    pub(crate) fn open(mut file: File) -> Result<XlsxBook, ValidationError> {
        limits::check_xlsx(&file)?;
        file.rewind().map_err(unreadable)?;
        let book = Xlsx::new(BufReader::new(file)).map_err(damaged)?;
        let names = visible_names(book.sheets_metadata());
        let cursor = Some(Cursor::new(MutBorrow::new(book), |_| None));
        Ok(XlsxBook { cursor, names, ahead: Row::default(), rows_total: 1 })
    }
}

impl RowSource for XlsxBook {
    fn sources(&self) -> Vec<SheetSource> {
        sources("XLSX", &self.names)
    }

    fn start(&mut self, source: usize) -> Result<(), ValidationError> {
        let book = self.cursor.take().ok_or_else(|| damaged(()))?.into_owner().into_inner();
        let cursor = Cursor::try_new(MutBorrow::new(book), |book| {
            let cells = book.borrow_mut().worksheet_cells_reader(&self.names[source]).map_err(damaged)?;
            self.rows_total = u64::from(cells.dimensions().end.0) + 1;
            Ok::<_, ValidationError>(Some(cells))
        })?;
        self.cursor = Some(cursor);
        self.ahead.begin(1);
        Ok(())
    }

    fn next(&mut self, row: &mut Row) -> Result<bool, ValidationError> {
        std::mem::swap(row, &mut self.ahead);
        self.cursor.as_mut().ok_or_else(|| damaged(()))?.with_dependent_mut(|_, open| {
            let Some(cells) = open else { return Ok(false) };
            while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)? {
                let format = cells.styles().get(style).and_then(|style| style.number_format.as_ref());
                let value = Data::from(cell.get_value().clone());
                let text = cell_text(&value, format.map_or("", |format| &format.format_code));
                let (index, column) = cell.get_position();
                let number = u64::from(index) + 1;
                if number != row.number() {
                    self.ahead.begin(number);
                    self.ahead.set(column as usize, &text)?;
                    return Ok(true);
                }
                row.set(column as usize, &text)?;
            }
            *open = None;
            Ok(true)
        })
    }

    fn bytes_done(&self, bytes_total: u64) -> u64 {
        bytes_total * self.ahead.number() / self.rows_total
    }
}

pub(crate) struct XlsBook {
    book: Xls<Input>,
    names: Vec<String>,
    survey: xls::Survey,
    /// The index of the current worksheet among all, hidden ones too.
    sheet: usize,
    cells: Range<Data>,
    rows_read: usize,
}

impl XlsBook {
    pub(crate) fn open(mut file: File, bytes: u64) -> Result<XlsBook, ValidationError> {
        let survey = xls::Survey::of(&file, bytes)?;
        file.rewind().map_err(unreadable)?;
        let mut options = XlsOptions::default();
        // 1C writes the format of Excel 95 without naming its code page.
        options.force_codepage = (!survey.has_code_page).then_some(1251);
        let book = Xls::new_with_options(BufReader::new(file), options).map_err(damaged)?;
        Ok(XlsBook {
            names: visible_names(book.sheets_metadata()),
            book,
            survey,
            sheet: 0,
            cells: Range::empty(),
            rows_read: 0,
        })
    }
}

impl RowSource for XlsBook {
    fn sources(&self) -> Vec<SheetSource> {
        sources("XLS", &self.names)
    }

    fn start(&mut self, source: usize) -> Result<(), ValidationError> {
        // The library hands out a copy: free the previous one first.
        self.cells = Range::empty();
        self.rows_read = 0;
        self.sheet = self.book.sheet_names().iter().position(|name| *name == self.names[source]).unwrap_or(0);
        self.cells = self.book.worksheet_range(&self.names[source]).map_err(damaged)?;
        Ok(())
    }

    fn next(&mut self, row: &mut Row) -> Result<bool, ValidationError> {
        let Some((top, left)) = self.cells.start().filter(|_| self.rows_read < self.cells.height()) else {
            return Ok(false);
        };
        let index = top as usize + self.rows_read;
        row.begin(index as u64 + 1);
        for (column, value) in (left as usize..).zip(&self.cells[self.rows_read]) {
            row.set(column, &cell_text(value, self.survey.format(self.sheet, index, column)))?;
        }
        self.rows_read += 1;
        Ok(true)
    }

    fn bytes_done(&self, bytes_total: u64) -> u64 {
        bytes_total * self.rows_read as u64 / self.cells.height().max(1) as u64
    }
}
