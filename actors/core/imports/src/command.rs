//! Imports from the command line: reads the file, and prints the report.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

use domain::validation_error;
use web::texts::Language;

use crate::{ChangedField, FileOptions, FilePhase, FlowError, ImportFlow, ImportReport, ImportWords, Importer};

#[derive(Debug, thiserror::Error)]
pub enum ImportCommandError {
    #[error("{0}")]
    NotImported(String),
    #[error(transparent)]
    Database(sea_orm::DbErr),
    #[error(transparent)]
    Io(#[from] io::Error),
}

impl<I: Importer> ImportFlow<'_, I> {
    /// Imports or previews a file of at most `bytes_max` bytes, and prints the report.
    pub async fn run_file(&self, path: &Path, bytes_max: u64, options: FileOptions) -> Result<(), ImportCommandError> {
        let mut bytes = Vec::new();
        let read = File::open(path).and_then(|file| file.take(bytes_max + 1).read_to_end(&mut bytes));
        read.map_err(|error| ImportCommandError::NotImported(format!("{}: {error}", path.display())))?;
        if bytes.len() as u64 > bytes_max {
            return self.print(Err(validation_error!("", "bad-sheet-size", max = bytes_max >> 20).into()));
        }

        let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy();
        let outcome = self.begin(&name, bytes, options).await;
        // A command is run again to apply its file, so its preview need not be kept.
        if let Ok(report) = &outcome
            && report.is_waiting
            && let Err(error) = self.discard(Some(&report.id)).await
        {
            return self.print(Err(error));
        }
        self.print(outcome)
    }

    /// Undoes the latest import that can be undone, and prints the report.
    pub async fn run_undo(&self) -> Result<(), ImportCommandError> {
        self.print(self.undo(None).await)
    }

    fn print(&self, outcome: Result<ImportReport, FlowError>) -> Result<(), ImportCommandError> {
        let words = self.importer.kind().words(Language::En);
        let report = outcome.map_err(|error| match error {
            FlowError::Invalid(invalid) => ImportCommandError::NotImported(words.explain(&invalid)),
            FlowError::Stopped(phrase) => ImportCommandError::NotImported(phrase.to_string()),
            FlowError::Refused(refusal) => ImportCommandError::NotImported(refusal.to_string()),
            FlowError::Database(error) => ImportCommandError::Database(error),
        })?;
        print_diagnostics(&report)?;
        if report.obstacle(&words).is_some() {
            return Err(ImportCommandError::NotImported(report.summary(&words)));
        }
        if report.phase == FilePhase::Previewed {
            print_changes(&report)?;
        }
        let document = report.document.map(|id| format!(" Document {id}.")).unwrap_or_default();
        Ok(writeln!(io::stdout(), "{}{document}", report.summary(&words))?)
    }
}

/// Prints on standard error how the file was read, its notes, questions and bad rows.
pub fn print_diagnostics(report: &ImportReport) -> io::Result<()> {
    let words = report.kind.words(Language::En);
    let mut out = io::stderr();
    // A nightly job with a plain file has nothing on standard error.
    let has_own_names = report.columns.all.iter().all(|column| column.field == Some(column.name.as_str()));
    if !(report.source.contains("UTF-8") && has_own_names) {
        print_reading(&mut out, report, &words)?;
    }
    for note in &report.notes {
        let more = if note.count > note.examples.len() as u64 { "; …" } else { "" };
        writeln!(out, "{}: {}{more}", note.message(&words), note.examples.join("; "))?;
    }
    if let Some(total) = &report.total {
        let in_file = total.in_file.map_or_else(|| "none".to_owned(), |sum| sum.to_string());
        writeln!(out, "Total in the file: {in_file}; ours: {} ({})", total.ours, total.note)?;
    }

    for question in report.questions.iter().filter(|question| question.is_open()) {
        writeln!(out, "{}", question.text)?;
        for choice in &question.choices {
            writeln!(out, "  --answer '{}={}'  {}", question.key, choice.value, choice.label)?;
        }
    }
    for row in &report.bad {
        writeln!(out, "{row}")?;
    }
    let unlisted = report.bad_rows.saturating_sub(report.bad.len() as u64);
    if unlisted > 0 && !report.bad.is_empty() {
        writeln!(out, "and {unlisted} more bad rows")?;
    }
    if report.phase == FilePhase::Refused && report.rows > report.bad_rows {
        writeln!(out, "To import the other rows, add --skip-bad.")?;
    }
    Ok(())
}

fn print_reading(out: &mut impl Write, report: &ImportReport, words: &ImportWords) -> io::Result<()> {
    let used = report.columns.all.iter().filter_map(|column| match column.field? {
        field if field == column.name => Some(field.to_owned()),
        field => Some(format!("{} → {}", column.name, words.label(field))),
    });
    let facts = [
        (words.tr("import-source"), report.source.clone()),
        (words.tr("import-system"), report.system.unwrap_or_default().to_owned()),
        (words.tr("import-used"), Vec::from_iter(used).join("; ")),
        (words.tr("import-ignored"), report.ignored_columns().join("; ")),
    ];
    for (label, value) in facts.iter().filter(|(_, value)| !value.is_empty()) {
        writeln!(out, "{label}: {value}")?;
    }
    Ok(())
}

/// Prints the listed rows of a preview on standard output.
pub fn print_changes(report: &ImportReport) -> io::Result<()> {
    for row in &report.changes {
        let kind = if row.is_new { "new" } else { "changed" };
        let fields = Vec::from_iter(row.fields.iter().map(describe_field));
        writeln!(io::stdout(), "{kind} {} {}: {}", row.code, row.name, fields.join("; "))?;
    }
    Ok(())
}

fn describe_field(ChangedField { field, old, new, .. }: &ChangedField) -> String {
    if old.is_empty() {
        format!("{field} {new}")
    } else if new.is_empty() {
        format!("{field} {old} → (cleared)")
    } else {
        format!("{field} {old} → {new}")
    }
}
