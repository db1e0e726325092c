//! The form that names the programme of a waiting file.
//!
//! Programs that were written for a release post it too, with `columnN` to map a column and `do=apply` to import.

use imports::page::{ImportAction, ImportStepForm};
use imports::{FileOptions, FlowError, ImportReport};
use serde::Deserialize;
use web::forms::lenient::{self, Lenient};
use web::forms::{FieldKind, Form, button, text};
use web::http_error::HttpError;
use web::page_layout::Section;
use web::texts::Localizer;

use super::{ImportPage, PATH, flow};
use crate::desk::import::{CUSTOMERS, FileSender, PROGRAMME_QUESTION};
use crate::pages::field;

#[derive(Deserialize)]
struct ShortFormFields {
    /// It has the id of the import and the mark of its preview, with a dot between them.
    id: String,
    programme: Option<String>,
}

pub(super) fn section(l10n: &Localizer, report: &ImportReport) -> Section {
    let options = &report.options;
    let programme = field(l10n, "programme", "field-programme", FieldKind::Text).optional();
    let form = Form::post("", PATH, vec![button("preview", l10n.tr("import-again"))])
        .hidden("id", format!("{}.{}", report.id, report.digest()))
        .hidden("encoding", options.encoding.clone().unwrap_or_default())
        .hidden("sheet", options.sheet.clone().unwrap_or_default())
        .fields(vec![programme.with(options.answer_to(PROGRAMME_QUESTION).unwrap_or_default())]);
    let mut section = Section::new(l10n.tr("import-programme-title")).note(l10n.tr("import-programme-note"));
    section.forms.push(form);
    section.is_folded = !report.columns.has("points");
    section
}

pub(super) async fn submit(page: &ImportPage, form: &Lenient<ImportStepForm>) -> Result<ImportReport, FlowError> {
    let flow = flow(page, FileSender::Program);
    let own: ShortFormFields = lenient::read(&form.pairs);
    let (id, seen) = own.id.split_once('.').unwrap_or_default();
    let shown = flow.report(Some(id)).await?;
    if form.action != ImportAction::Apply {
        return flow.recheck(Some(id), options_of(&shown, form, own.programme)).await;
    }

    // This button has always left the bad rows out.
    flow.recheck(Some(id), FileOptions { skip_bad: true, ..shown.options }).await?;
    let report = flow.apply(Some(id), Some(seen)).await?;
    match report.obstacle(&CUSTOMERS.words(page.l10n.language())) {
        Some(obstacle) => Err(HttpError::against_rules(obstacle).into()),
        None => Ok(report),
    }
}

fn options_of(shown: &ImportReport, form: &Lenient<ImportStepForm>, programme: Option<String>) -> FileOptions {
    let mut options =
        FileOptions { encoding: form.encoding.clone(), sheet: form.sheet.clone(), ..shown.options.clone() };
    if options.sheet_options() != shown.options.sheet_options() {
        // Another encoding or worksheet has other names in its header.
        options.map.clear();
        options.answer.clear();
    } else if form.pairs.iter().any(|(name, _)| name.starts_with("column")) {
        options.map = chosen_columns(shown, form);
    }

    options.answer.retain(|pair| pair.split_once('=').is_none_or(|(key, _)| key != PROGRAMME_QUESTION));
    options.answer.extend(programme.map(|asset| format!("{PROGRAMME_QUESTION}={asset}")));
    options
}

/// The form counts only the columns that have a name.
fn chosen_columns(shown: &ImportReport, form: &Lenient<ImportStepForm>) -> Vec<String> {
    let numbers = (1..).map(|number: usize| format!("#{number}"));
    let named = shown.columns.all.iter().zip(numbers).filter(|(column, number)| column.name != *number);
    let pairs = named.enumerate().map(|(index, (_, number))| {
        let field = text(&form.pairs, &format!("column{index}"));
        format!("{number}={field}")
    });
    pairs.collect()
}
