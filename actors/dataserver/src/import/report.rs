//! Fills the report of an import of items or cashiers: its bad rows, its changes and its progress.

use std::fmt::Display;

use domain::validation::ValidationError;
use imports::{ChangedField, ChangedRow, ImportReport};
use serde::Serialize;
use serde_json::{Value, json};
use tokio::sync::watch;

use super::plan::field_names;
use crate::invalid::InvalidRecord;

/// These remarks on a row are about its data rather than about how it was read.
const ROW_WARNINGS: [&str; 13] = [
    "gift-card",
    "left-out",
    "not-offered",
    "unknown-tax",
    "cleared",
    "zero-price",
    "numeric-name",
    "no-tax-class",
    "tax-class-wins",
    "unknown-rate",
    "unread-value",
    "zero-restored",
    "service-excise",
];
const DECIMAL_FIELDS: [&str; 3] = ["price", "least_price", "tare"];

/// Counts a remark that reading a row has given, as a warning or as an assumption.
pub(super) fn remark(report: &mut ImportReport, kind: &'static str, about: &str, example: impl Display) {
    if ROW_WARNINGS.contains(&kind) {
        report.warn(kind, about, example);
    } else {
        report.note(kind, about, example);
    }
}

/// Programs read bad rows as `file:line field: why`, so they keep this form.
pub(super) fn refuse(report: &mut ImportReport, line: u64, invalid: ValidationError) {
    let row = InvalidRecord::Row { file: report.name.clone(), line, invalid };
    report.refuse_as(line, |words| row.message(&words.l10n));
}

/// Tells those who watch the import how much of the file has been read.
pub(super) fn send_progress(report: &ImportReport, progress: &watch::Sender<ImportReport>) {
    progress.send_modify(|watched| {
        watched.rows = report.rows;
        watched.bytes_done = report.bytes_done;
    });
}

/// Lists the fields in which an item or a cashier differs from the stored one.
pub(super) fn changed_row<T: Serialize>(line: u64, code: &str, old: Option<&T>, new: &T) -> ChangedRow {
    let is_new = old.is_none();
    let old = json!(old);
    let new = json!(new);
    let is_shown = |name: &&str| match *name {
        "code" | "number" | "name" => !is_new,
        "past_prices" => false,
        "discountable" if is_new => new[name] == false,
        _ => !is_new || new[name] != false,
    };
    let names = field_names([&old, &new]).into_iter().filter(is_shown);
    let fields = names.filter_map(|name| changed_field(name, &old[name], &new[name])).collect();
    ChangedRow { line, code: code.to_owned(), name: plain(&new["name"]), is_new, fields }
}

/// Returns `None` if both values read the same. The hash of a PIN or a card is masked.
fn changed_field(field: &str, old: &Value, new: &Value) -> Option<ChangedField> {
    let old = plain(old);
    let new = plain(new);
    if old == new {
        return None;
    }
    Some(match field.strip_suffix("_hash") {
        Some(secret) => ChangedField::text(secret, masked(old), masked(new)),
        None if DECIMAL_FIELDS.contains(&field) => ChangedField::number(field, Some(old), new),
        None => ChangedField::text(field, old, new),
    })
}

fn masked(secret: String) -> String {
    if secret.is_empty() { secret } else { "••••".to_owned() }
}

/// Returns a JSON value as the text of a cell.
pub(crate) fn plain(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Bool(true) => "yes".to_owned(),
        Value::Bool(false) => "no".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(plain).collect::<Vec<_>>().join("|"),
        other => other.to_string(),
    }
}
