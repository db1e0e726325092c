//! Opens an uploaded file as a table whose columns have their fields.

mod header;

use domain::validation::ValidationError;
use domain::validation_error;
use sheets::{Row, Sheet, SheetSource};
use web::http_error::HttpError;

use crate::mappings::SavedMapping;
use crate::options::SHEET_QUESTION;
use crate::{FlowError, ImportQuestion, ImportReport, Phrase, SentFile};

/// The meaning of columns is judged by this many rows.
const FIRST_ROWS_MAX: usize = 200;
const FIRST_BYTES_MAX: usize = 1 << 20;

/// A file as it was sent, with what people chose for the earlier files of its source.
pub struct UploadedFile {
    pub file: SentFile,
    pub saved: Vec<SavedMapping>,
}

/// The fields of its columns are in the report.
pub struct ImportTable {
    /// It stands before its first row.
    pub sheet: Sheet,
    pub first_rows: Vec<Row>,
}

fn unreadable(error: std::io::Error) -> ValidationError {
    validation_error!("", "bad-sheet-unreadable", why = error)
}

impl ImportTable {
    fn open(file: UploadedFile, report: &mut ImportReport) -> Result<ImportTable, ValidationError> {
        let UploadedFile { file, saved } = file;
        let on_disk = file.open().map_err(unreadable)?;
        drop(file);

        let is_heading = report.heading_test(&saved);
        let sheet_options = report.options.sheet_options();
        let mut sheet = Sheet::read(on_disk, &sheet_options, &is_heading)?;
        if sheet_options.sheet.is_none() {
            let likelier = sheet.likelier_worksheets(&is_heading)?;
            ask_for_worksheet(likelier, sheet.source(), report);
        }
        sheet.allow_no_header();
        report.source = sheet.source().to_string();
        report.bytes_total = sheet.bytes_total();
        report.bytes_done = sheet.bytes_total();
        for name in sheet.other_worksheets() {
            report.note("other-sheets", "", name);
        }

        let first_rows = first_rows(&mut sheet)?;
        report.show_rows(&first_rows);
        let headings = header::headings(&sheet, &first_rows);
        report.choose_columns(&headings, &saved)?;
        report.recognise_columns(&headings, &first_rows);
        Ok(ImportTable { sheet, first_rows })
    }

    /// Opens what was pasted into a form, for which no choices are remembered. It blocks.
    pub fn of_text(text: String, report: &mut ImportReport) -> Result<ImportTable, ValidationError> {
        ImportTable::open(UploadedFile { file: SentFile::InMemory(text.into_bytes()), saved: Vec::new() }, report)
    }

    /// Tells whether the file names its columns. A scanner's does not.
    pub fn has_header(&self) -> bool {
        self.sheet.full_header().iter().any(|name| !name.is_empty())
    }
}

/// Reads the rows by which columns are judged, and goes back to the first.
pub fn first_rows(sheet: &mut Sheet) -> Result<Vec<Row>, ValidationError> {
    let mut rows = Vec::new();
    let mut row = Row::default();
    let mut bytes = 0;
    while rows.len() < FIRST_ROWS_MAX && bytes < FIRST_BYTES_MAX && sheet.next_row(&mut row)? {
        bytes += row.cells().map(str::len).sum::<usize>();
        rows.push(row.clone());
    }
    sheet.rewind()?;
    Ok(rows)
}

/// The first worksheet with a table may only be a summary or a list of remarks.
fn ask_for_worksheet(likelier: Vec<String>, first: &SheetSource, report: &mut ImportReport) {
    let SheetSource::Workbook { sheet: first, .. } = first else { return };
    if likelier.is_empty() {
        return;
    }
    let mut question = ImportQuestion::new(SHEET_QUESTION, report.kind.text("import-which-sheet"));
    for name in likelier.iter().chain([first]) {
        question = question.choice(name, Phrase::verbatim(name));
    }
    report.ask(question);
}

impl UploadedFile {
    /// Lets `convert` make a table of a file that may be none, on a thread that may block.
    pub async fn converted(
        self,
        convert: impl FnOnce(Vec<u8>) -> Result<Vec<u8>, ValidationError> + Send + 'static,
    ) -> Result<UploadedFile, FlowError> {
        let UploadedFile { file, saved } = self;
        let work = move || convert(file.into_bytes().map_err(unreadable)?);
        let bytes = tokio::task::spawn_blocking(work).await.map_err(HttpError::internal)??;
        Ok(UploadedFile { file: SentFile::InMemory(bytes), saved })
    }

    /// Opens the file and lets `parse` read its rows, on a thread that may block.
    pub async fn read<T: Send + 'static>(
        self,
        report: &mut ImportReport,
        parse: impl FnOnce(ImportTable, &mut ImportReport) -> Result<T, ValidationError> + Send + 'static,
    ) -> Result<T, FlowError> {
        let mut own_report = report.clone();
        let work = move || {
            let parsed = ImportTable::open(self, &mut own_report).and_then(|table| parse(table, &mut own_report));
            (parsed, own_report)
        };
        let (parsed, filled_report) = tokio::task::spawn_blocking(work).await.map_err(HttpError::internal)?;
        *report = filled_report;
        Ok(parsed?)
    }
}
