//! Reads the form of the page back into options.

use std::collections::BTreeMap;

use web::forms::FormData;
use web::forms::lenient::Lenient;

use super::ImportStepForm;
use crate::options::{COLUMN_QUESTION, NO_COLUMN};
use crate::{FileOptions, ImportReport};

/// Returns the options of `shown` with what the visitor has changed in its form.
pub fn options_of(shown: &ImportReport, form: &Lenient<ImportStepForm>) -> FileOptions {
    let mut options = FileOptions {
        skip_bad: form.skip_bad,
        encoding: form.encoding.clone(),
        sheet: form.sheet.clone(),
        ..shown.options.clone()
    };
    if options.sheet_options() != shown.options.sheet_options() {
        // Another worksheet or encoding has other columns and rows.
        return FileOptions { map: Vec::new(), answer: Vec::new(), ..options };
    }

    let mut new_fields = changed_columns(shown, &form.pairs);
    for (key, value) in changed_answers(shown, form) {
        let column = key.strip_prefix(COLUMN_QUESTION).filter(|_| value != NO_COLUMN).zip(shown.columns.place(value));
        match column {
            Some((field, at)) => drop(new_fields.insert(at, field)),
            None => options.set_answer(key, value),
        }
    }
    if !new_fields.is_empty() {
        options.map = merged_map(shown, &new_fields);
        options.answer.retain(|pair| !pair.starts_with(COLUMN_QUESTION) || pair.ends_with(NO_COLUMN));
    }
    options
}

fn changed_columns<'a>(shown: &ImportReport, form: &'a FormData) -> BTreeMap<usize, &'a str> {
    let mut changed = BTreeMap::new();
    for (name, field) in form {
        let at = name.strip_prefix("column-").and_then(|at| at.parse::<usize>().ok());
        if let Some(at) = at
            && shown.columns.all.get(at).is_some_and(|column| column.field.unwrap_or_default() != field)
        {
            changed.insert(at, field.as_str());
        }
    }
    changed
}

/// The button that was pressed comes last, so it wins.
fn changed_answers<'a>(shown: &ImportReport, form: &'a Lenient<ImportStepForm>) -> Vec<(&'a str, &'a str)> {
    let mut current = BTreeMap::new();
    for question in &shown.questions {
        current.insert(question.key.as_str(), question.answer.as_deref().unwrap_or_default());
        current.extend(question.inputs.iter().map(|input| (input.key.as_str(), input.value.as_str())));
    }
    current.extend(shown.inputs.iter().map(|input| (input.key.as_str(), input.value.as_str())));
    let sent = form.pairs.iter().filter_map(|(name, value)| Some((name.strip_prefix("answer.")?, value.trim())));
    let changed = sent.filter(|(key, value)| current.get(key).is_some_and(|shown| shown != value));
    changed.chain(form.answer.split_once('=')).collect()
}

/// A field that moves to another column leaves the one that had it.
fn merged_map(shown: &ImportReport, new_fields: &BTreeMap<usize, &str>) -> Vec<String> {
    let mut map = Vec::new();
    for (at, column) in shown.columns.all.iter().enumerate() {
        let has_moved =
            |field: &&str| !shown.kind.headings().may_repeat(field) && new_fields.values().any(|moved| moved == field);
        let earlier = column.is_chosen.then(|| column.field.filter(|field| !has_moved(field)).unwrap_or_default());
        if let Some(field) = new_fields.get(&at).copied().or(earlier) {
            map.push(format!("{}={field}", column.name));
        }
    }
    map
}
