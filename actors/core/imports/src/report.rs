//! The report of an import: how the file was read, what it changes, and what was assumed. Page, REST and command show
//! the same.

use std::fmt::Display;

use domain::money::Money;
use domain::validation::ValidationError;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};
use serde_json::json;
use sheets::Row;
use web::texts::Language;

use crate::{FileOptions, ImportColumns, ImportKind, ImportQuestion, ImportWords, Phrase, QuestionInput};

/// This many bad rows, new rows, changed rows and cases of each warning are listed. The rest are only counted.
pub const LISTED_MAX: usize = 100;
/// This many examples are listed for each assumption.
const EXAMPLES_MAX: usize = 5;
/// The page shows this many rows of the file under its headings.
const SAMPLE_ROWS_MAX: usize = 50;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum FilePhase {
    /// No import has run, or its preview was dropped.
    #[default]
    None,
    Checking,
    /// A question must be answered first; nothing was changed.
    Asking,
    /// Checked, and waiting to be applied.
    Previewed,
    Applying,
    Done,
    /// Bad rows; nothing was changed.
    Refused,
    /// The file or the database failed; what was saved before stays.
    Failed,
    Undoing,
    Undone,
}

impl FilePhase {
    pub fn is_running(self) -> bool {
        matches!(self, FilePhase::Checking | FilePhase::Applying | FilePhase::Undoing)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ChangedRow {
    pub line: u64,
    pub code: String,
    pub name: String,
    pub is_new: bool,
    pub fields: Vec<ChangedField>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ChangedField {
    pub field: String,
    pub old: String,
    pub new: String,
    #[serde(skip)]
    pub kind: ChangedValueKind,
}

/// A page writes both values of a changed field in the reader's way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangedValueKind {
    Text,
    /// It is a plain decimal.
    Number,
    /// It is written as "02-29".
    DayOfYear,
}

impl ChangedField {
    pub fn number(field: &str, old: Option<impl Display>, new: impl Display) -> ChangedField {
        let old = old.map(|old| old.to_string()).unwrap_or_default();
        ChangedField { field: field.to_owned(), old, new: new.to_string(), kind: ChangedValueKind::Number }
    }

    pub fn text(field: &str, old: impl Into<String>, new: impl Into<String>) -> ChangedField {
        ChangedField { field: field.to_owned(), old: old.into(), new: new.into(), kind: ChangedValueKind::Text }
    }
}

/// A warning about the data, or an assumption about the file. The text `import-note-KIND` explains it.
#[derive(Clone, Debug)]
pub struct FileNote {
    pub kind: &'static str,
    /// The text names this column or value, or labels this field.
    pub about: String,
    pub count: u64,
    pub examples: Vec<String>,
    pub is_warning: bool,
    file_kind: &'static ImportKind,
}

impl FileNote {
    pub fn message(&self, words: &ImportWords) -> String {
        let args = [
            ("about", self.about.clone()),
            ("field", words.label(&self.about)),
            ("count", words.l10n.count(self.count)),
        ];
        words.text(&format!("import-note-{}", self.kind), &args)
    }
}

impl Serialize for FileNote {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let FileNote { kind, about, count, examples, .. } = self;
        let text = self.message(&self.file_kind.words(Language::En));
        json!({ "kind": kind, "about": about, "count": count, "examples": examples, "text": text }).serialize(to)
    }
}

/// The total that a file states, beside what its rows come to.
#[derive(Clone, Debug, Serialize)]
pub struct TotalCheck {
    /// It is `None` if the file has no total.
    pub in_file: Option<Money>,
    pub ours: Money,
    /// They may differ by the rounding of the rows and still agree.
    pub agrees: bool,
    /// It says what our total is made of.
    pub note: Phrase,
}

impl TotalCheck {
    /// The question that a difference raises has this key.
    pub const QUESTION: &str = "total";
}

#[derive(Clone, Debug)]
pub(crate) struct SampleCell {
    pub(crate) text: String,
    pub(crate) remark: Option<Phrase>,
}

#[derive(Clone, Debug)]
pub(crate) struct SampleRow {
    pub(crate) number: u64,
    pub(crate) cells: Vec<SampleCell>,
    pub(crate) is_flagged: bool,
}

#[derive(Clone, Debug)]
pub struct UndoableImport {
    pub id: String,
    pub name: String,
}

#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(rename = "TableImport")]
pub struct ImportReport {
    /// Names this import when it is applied or undone.
    pub id: String,
    #[serde(rename = "subject")]
    #[schemars(skip)]
    pub kind: &'static ImportKind,
    pub name: String,
    pub phase: FilePhase,
    /// The format, with the encoding and separator or the worksheet.
    pub source: String,
    /// The program whose export was recognised.
    pub system: Option<&'static str>,
    /// Each column's `name`, and the `field` that it is read as.
    #[schemars(with = "Vec<serde_json::Value>")]
    pub columns: ImportColumns,
    /// Rows read, without those that were skipped.
    pub rows: u64,
    pub bytes_done: u64,
    pub bytes_total: u64,
    /// What the check found: rows that are not stored yet, and stored rows that differ.
    pub new: u64,
    pub updated: u64,
    pub unchanged: u64,
    /// Rows saved so far, new ones included.
    pub changed: u64,
    /// The first of the new and of the updated rows.
    #[schemars(with = "Vec<serde_json::Value>")]
    pub changes: Vec<ChangedRow>,
    #[schemars(with = "Vec<serde_json::Value>")]
    pub notes: Vec<FileNote>,
    /// One whose `answer` is null stops the import, until `answer=KEY=VALUE` names one of its `choices`.
    #[schemars(with = "Vec<serde_json::Value>")]
    pub questions: Vec<ImportQuestion>,
    /// The total `in_file` beside `ours`, for files that have sums.
    #[schemars(with = "Option<serde_json::Value>")]
    pub total: Option<TotalCheck>,
    pub bad_rows: u64,
    /// Why the first of the bad rows cannot be used.
    #[schemars(with = "Vec<String>")]
    pub bad: Vec<Phrase>,
    #[schemars(with = "Option<String>")]
    pub failure: Option<Phrase>,
    /// The id of the document that the import has made or filled, if there is one.
    pub document: Option<i64>,
    #[serde(skip)]
    pub options: FileOptions,
    /// The page offers these among the options. Each is given like an answer, and none has to be.
    #[serde(skip)]
    pub inputs: Vec<QuestionInput>,
    /// The file is kept, and can be checked again or applied.
    #[serde(skip)]
    pub is_waiting: bool,
    /// A step began and never ended, so it may have made some of its changes.
    #[serde(skip)]
    pub is_interrupted: bool,
    /// The page offers to undo this import, if the one of the report has nothing to undo.
    #[serde(skip)]
    pub undoable: Option<UndoableImport>,
    /// The file was uploaded at this moment.
    #[serde(skip)]
    pub uploaded_ms: i64,
    #[serde(skip)]
    pub(crate) sample: Vec<SampleRow>,
}

impl ImportReport {
    pub fn new(kind: &'static ImportKind) -> ImportReport {
        ImportReport {
            id: String::new(),
            kind,
            name: String::new(),
            phase: FilePhase::None,
            source: String::new(),
            system: None,
            columns: ImportColumns::default(),
            rows: 0,
            bytes_done: 0,
            bytes_total: 0,
            new: 0,
            updated: 0,
            unchanged: 0,
            changed: 0,
            changes: Vec::new(),
            notes: Vec::new(),
            questions: Vec::new(),
            total: None,
            bad_rows: 0,
            bad: Vec::new(),
            failure: None,
            document: None,
            options: FileOptions::default(),
            inputs: Vec::new(),
            is_waiting: false,
            is_interrupted: false,
            undoable: None,
            uploaded_ms: 0,
            sample: Vec::new(),
        }
    }

    /// Counts one case of an assumption. `example` is formatted only if it is listed.
    pub fn note(&mut self, kind: &'static str, about: &str, example: impl Display) {
        self.add_note(kind, about, &example, false);
    }

    /// Counts one case of something that a person should look at. It stops nothing.
    pub fn warn(&mut self, kind: &'static str, about: &str, example: impl Display) {
        self.add_note(kind, about, &example, true);
    }

    fn add_note(&mut self, kind: &'static str, about: &str, example: &dyn Display, is_warning: bool) {
        let known = self.notes.iter().position(|note| note.kind == kind && note.about == about);
        let at = known.unwrap_or_else(|| {
            let about = about.to_owned();
            self.notes.push(FileNote { kind, about, count: 0, examples: Vec::new(), is_warning, file_kind: self.kind });
            self.notes.len() - 1
        });
        let note = &mut self.notes[at];
        note.count += 1;
        let examples_max = if is_warning { LISTED_MAX } else { EXAMPLES_MAX };
        if note.examples.len() < examples_max {
            note.examples.push(format!("{:.200}", example.to_string()));
        }
    }

    /// Counts a row that cannot be used. `line` is its number in a spreadsheet.
    pub fn refuse(&mut self, line: u64, invalid: ValidationError) {
        let invalid = invalid.within(&line.to_string(), ".");
        self.refuse_as(line, |words| words.explain(&invalid));
    }

    /// Does the same for a feature that words the reason itself.
    pub fn refuse_as(&mut self, line: u64, reason: impl Fn(&ImportWords) -> String) {
        self.bad_rows += 1;
        if self.bad.len() < LISTED_MAX {
            self.bad.push(self.kind.phrase(reason));
            self.flag(line);
        }
    }

    /// Counts a new or changed row. `describe` is called only if the row is among the first, which are listed.
    pub fn change(&mut self, is_new: bool, describe: impl FnOnce() -> ChangedRow) {
        let count = if is_new { &mut self.new } else { &mut self.updated };
        *count += 1;
        if *count <= LISTED_MAX as u64 {
            self.changes.push(describe());
        }
    }

    /// Keeps the first of these rows, for the page to show under the headings.
    pub fn show_rows<'a>(&mut self, rows: impl IntoIterator<Item = &'a Row>) {
        let cell = |text: &str| SampleCell { text: sheets::excerpt(text), remark: None };
        let sample =
            |row: &Row| SampleRow { number: row.number(), cells: row.cells().map(cell).collect(), is_flagged: false };
        self.sample = rows.into_iter().take(SAMPLE_ROWS_MAX).map(sample).collect();
    }

    /// Stops showing the rows after `line`, such as the signatures under an invoice.
    pub fn hide_rows_after(&mut self, line: u64) {
        self.sample.retain(|row| row.number <= line);
    }

    /// Writes a remark under a cell, if its row is shown.
    pub fn remark(&mut self, line: u64, column: Option<usize>, remark: impl Fn(&ImportWords) -> String) {
        let row = self.sample.iter_mut().find(|row| row.number == line);
        if let Some(cell) = row.and_then(|row| row.cells.get_mut(column?)) {
            cell.remark = Some(self.kind.phrase(remark));
        }
    }

    /// Marks a row as one to look at, if it is shown.
    pub fn flag(&mut self, line: u64) {
        if let Some(row) = self.sample.iter_mut().find(|row| row.number == line) {
            row.is_flagged = true;
        }
    }

    pub fn fail(&mut self, invalid: &ValidationError) {
        self.failure = Some(self.kind.phrase(|words| words.explain(invalid)));
        self.phase = FilePhase::Failed;
    }

    /// Returns the phase in which a check that has read the whole file ends.
    pub fn checked_phase(&self) -> FilePhase {
        if self.has_open_questions() {
            FilePhase::Asking
        } else if self.bad_rows > 0 && !self.options.skip_bad {
            FilePhase::Refused
        } else {
            FilePhase::Previewed
        }
    }

    /// It changes when what the preview shows does.
    pub fn digest(&self) -> String {
        let shown = json!([self.new, self.updated, self.unchanged, self.bad_rows, self.changes, self.total]);
        crate::digest(&shown.to_string())
    }

    /// Says in a sentence or two where the import stands.
    pub fn summary(&self, words: &ImportWords) -> String {
        let key = match self.phase {
            FilePhase::None => "import-none",
            FilePhase::Checking => "import-checking",
            FilePhase::Asking => "import-asking",
            FilePhase::Applying | FilePhase::Undoing => "import-saving",
            FilePhase::Previewed => "import-previewed",
            FilePhase::Refused => "import-refused",
            FilePhase::Failed if self.is_interrupted => "import-interrupted",
            FilePhase::Failed if self.changed > 0 => "import-stopped",
            FilePhase::Failed => "import-failed",
            FilePhase::Done => "import-done",
            FilePhase::Undone => "import-undone",
        };
        let count = |name, count: u64| (name, words.l10n.count(count));
        let args = [
            ("name", self.name.clone()),
            count("rows", self.rows),
            count("bad", self.bad_rows),
            count("new", self.new),
            count("updated", self.updated),
            count("changed", self.changed),
            count("unchanged", self.unchanged),
        ];
        // A kind may have words of its own, such as "import-done-invoice".
        let own = words.l10n.find_with_args(&format!("{key}-{}", self.kind.name), &args);
        let mut sentences = vec![own.unwrap_or_else(|| words.text(key, &args))];
        sentences.extend(self.failure.iter().map(|failure| failure.in_language(words.l10n.language()).to_owned()));
        if matches!(self.phase, FilePhase::Previewed | FilePhase::Done) && self.bad_rows > 0 {
            sentences.push(words.text("import-left-out", &args));
        }
        sentences.join(" ")
    }

    /// Says why the file was not applied, with its first open question or bad row. Returns `None` if nothing is wrong.
    pub fn obstacle(&self, words: &ImportWords) -> Option<String> {
        let first = match self.phase {
            FilePhase::Failed => None,
            FilePhase::Refused => self.bad.first(),
            FilePhase::Asking => self.questions.iter().find(|question| question.is_open()).map(|it| &it.text),
            _ => return None,
        };
        let first = first.map_or("", |phrase| phrase.in_language(words.l10n.language()));
        Some(format!("{} {first}", self.summary(words)).trim_end().to_owned())
    }

    /// Returns the names of the ignored columns that have a name or a value.
    pub fn ignored_columns(&self) -> Vec<&str> {
        let ignored = self.shown_columns().into_iter().map(|at| &self.columns.all[at]).filter(|it| it.field.is_none());
        ignored.map(|column| column.name.as_str()).collect()
    }

    /// Merged cells leave many columns without a name or a value, which are not worth showing.
    pub(crate) fn shown_columns(&self) -> Vec<usize> {
        let has_value =
            |at: usize| self.sample.iter().any(|row| row.cells.get(at).is_some_and(|it| !it.text.is_empty()));
        let is_shown = |at: &usize| {
            let column = &self.columns.all[*at];
            column.field.is_some() || column.name != format!("#{}", at + 1) || has_value(*at)
        };
        (0..self.columns.all.len()).filter(is_shown).collect()
    }
}
