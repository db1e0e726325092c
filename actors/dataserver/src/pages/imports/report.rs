//! The live part of an import page: progress, the preview with its buttons, and the form that maps columns.

use askama::Template;
use web::forms::{Field, FieldKind, Form, FormData, button, choice};
use web::table::{Cell, Table, TableOf};
use web::texts::{Localizer, NOTHING};

use crate::import::history::BlockId;
use crate::import::layout;
use crate::import::view::{FieldChange, ImportNote, ImportPhase, ImportView, RowChange, label};
use crate::requests::{ImportOptions, ImportSubject};

#[derive(Template)]
#[template(path = "import_progress.html")]
struct ImportReportTemplate<'a> {
    l10n: &'a Localizer,
    view: &'a ImportView,
    /// The CSS class of the sentence.
    tone: &'static str,
    sentence: String,
    /// It is set while the import runs.
    percent: Option<u64>,
    notes: Vec<&'a ImportNote>,
    forms: Vec<Form>,
    /// Each table comes with the number of rows that it stands for.
    tables: Vec<(Table, u64)>,
}

impl ImportReportTemplate<'_> {
    /// The sentence after a list that shows only `listed` of `count`.
    fn more(&self, count: &u64, listed: usize) -> Option<String> {
        let more = count.saturating_sub(listed as u64);
        (more > 0).then(|| self.l10n.tr_with("import-more", [("n", self.l10n.count(more).into())]))
    }
}

/// `last` is the import that could be undone when the page was opened; forms are sent to `action`.
pub(super) fn html(l10n: &Localizer, view: &ImportView, last: Option<&BlockId>, action: &str) -> String {
    let tone = match view.phase {
        ImportPhase::None => "quiet",
        ImportPhase::Checking | ImportPhase::Previewed | ImportPhase::Applying | ImportPhase::Undoing => "",
        ImportPhase::Refused | ImportPhase::Failed => "refusal",
        ImportPhase::Done | ImportPhase::Undone => "done",
    };
    let percent = match view.phase {
        ImportPhase::Checking => (view.bytes_done * 100).checked_div(view.bytes_total),
        ImportPhase::Applying => (view.changed * 100).checked_div(view.new + view.updated),
        _ => None,
    };
    let mut notes: Vec<&ImportNote> = view.notes.iter().collect();
    notes.sort_by_key(|note| !note.is_warning());

    let mut tables = Vec::new();
    for (rows, count) in [(ListedRows::Updated, view.updated), (ListedRows::New, view.new)] {
        if is_accepted(view) && count > 0 {
            tables.push((table(l10n, view, rows), count));
        }
    }
    let forms = match &view.options {
        Some(options) => preview_forms(l10n, view, options, action),
        None => undo_form(l10n, view, last, action).into_iter().collect(),
    };

    let sentence = summary(l10n, view);
    ImportReportTemplate { l10n, view, tone, sentence, percent, notes, forms, tables }.render().unwrap_or_default()
}

fn is_accepted(view: &ImportView) -> bool {
    matches!(view.phase, ImportPhase::Previewed | ImportPhase::Done)
}

fn summary(l10n: &Localizer, view: &ImportView) -> String {
    let key = match view.phase {
        ImportPhase::None => "import-none",
        ImportPhase::Checking => "import-checking",
        ImportPhase::Applying | ImportPhase::Undoing => "import-saving",
        ImportPhase::Previewed => "import-previewed",
        ImportPhase::Refused => "import-refused",
        ImportPhase::Failed if view.changed > 0 => "import-stopped",
        ImportPhase::Failed => "import-failed",
        ImportPhase::Done => "import-done",
        ImportPhase::Undone => "import-undone",
    };
    let mut sentences = vec![text_with_counts(l10n, key, view)];
    if let Some(failure) = &view.failure {
        sentences.push(failure.message(l10n));
    }
    if is_accepted(view) && view.bad_rows > 0 {
        sentences.push(text_with_counts(l10n, "import-left-out", view));
    }
    sentences.join(" ")
}

fn text_with_counts(l10n: &Localizer, key: &str, view: &ImportView) -> String {
    let count = |name, count: u64| (name, l10n.count(count).into());
    let args = [
        ("name", view.name.as_str().into()),
        count("rows", view.rows),
        count("bad", view.bad_rows),
        count("new", view.new),
        count("updated", view.updated),
        count("changed", view.changed),
        count("unchanged", view.unchanged),
    ];
    l10n.tr_with(key, args)
}

fn preview_forms(l10n: &Localizer, view: &ImportView, options: &ImportOptions, action: &str) -> Vec<Form> {
    let mut buttons = Vec::new();
    if view.phase == ImportPhase::Previewed {
        let mut apply = button("apply", l10n.tr("import-apply"));
        if view.notes.iter().any(ImportNote::is_warning) {
            apply = apply.asks(l10n.tr("import-apply-sure"));
        }
        buttons.push(apply);
    }
    buttons.push(button("discard", l10n.tr("import-discard")));
    let decide = Form::post("", action, buttons).hidden("id", &view.id);

    let recheck = Form::post(l10n.tr("import-options"), action, vec![button("check", l10n.tr("import-recheck"))])
        .note(l10n.tr("import-options-note"))
        .fields(option_fields(l10n, view, options))
        .hidden("id", &view.id);
    vec![decide, recheck]
}

fn undo_form(l10n: &Localizer, view: &ImportView, last: Option<&BlockId>, action: &str) -> Option<Form> {
    if view.phase == ImportPhase::Undone || view.phase.is_running() {
        return None;
    }
    let id = if view.changed > 0 { &view.id } else { &last?.import };
    let name = if view.changed > 0 { &view.name } else { &last?.file };
    let undo = button("undo", l10n.tr_with("import-undo", [("name", name.as_str().into())]));
    Some(Form::post("", action, vec![undo.asks(l10n.tr("import-undo-sure"))]).hidden("id", id))
}

fn option_fields(l10n: &Localizer, view: &ImportView, options: &ImportOptions) -> Vec<Field> {
    let text = |name, label, value: &Option<String>| {
        Field::new(name, label, FieldKind::Text).optional().with(value.clone().unwrap_or_default())
    };
    let mut fields = vec![
        Field::new("skip_bad", l10n.tr("import-skip-bad"), FieldKind::Flag).with(options.skip_bad.to_string()),
        text("encoding", l10n.tr("import-encoding"), &options.encoding),
        text("sheet", l10n.tr("import-sheet"), &options.sheet),
    ];
    if view.subject == ImportSubject::Items {
        fields.push(text("vat", l10n.tr("import-vat"), &options.vat));
    }

    let known = layout::fields(view.subject);
    for (at, column) in view.columns.iter().enumerate() {
        let offered = known.iter().copied().chain(column.field.filter(|field| !known.contains(field)));
        let offered = offered.map(|field| choice(field, label(l10n, field)));
        let choices = FieldKind::Choice([choice("", l10n.tr("import-ignore"))].into_iter().chain(offered).collect());
        let field = Field::new(format!("column-{at}"), &column.name, choices);
        fields.push(field.optional().with(column.field.unwrap_or_default()));
    }
    fields
}

/// Adds the columns that the user has chosen in this form or an earlier one. They are dropped when the sheet or the
/// encoding changes, since the file then has other columns.
pub(super) fn with_chosen_columns(
    mut options: ImportOptions,
    view: &ImportView,
    form_data: &FormData,
) -> ImportOptions {
    let same = view.options.as_ref().filter(|old| old.sheet == options.sheet && old.encoding == options.encoding);
    let Some(earlier) = same else { return options };
    for (name, field) in form_data {
        let column = name.strip_prefix("column-").and_then(|at| view.columns.get(at.parse::<usize>().ok()?));
        let Some(column) = column else { continue };
        let pair = format!("{}={field}", column.name);
        if column.field.unwrap_or_default() != field || earlier.map.contains(&pair) {
            options.map.push(pair);
        }
    }
    options
}

fn value_text(l10n: &Localizer, field: &str, value: &str) -> String {
    match (field, value) {
        (_, "") => NOTHING.to_owned(),
        ("name" | "group" | "ingredients", _) => value.to_owned(),
        ("unit" | "role", _) => l10n.word(value),
        (_, "yes" | "no" | "none") => l10n.tr(value),
        ("open_price", _) => value.replace('|', " … "),
        _ => value.replace('|', ", "),
    }
}

/// Lists every change but that of the price, which has columns of its own.
fn other_changes(l10n: &Localizer, row: &RowChange) -> Cell {
    let mut texts = Vec::new();
    for FieldChange { field, old, new } in row.fields.iter().filter(|change| change.field != "price") {
        let old = if row.is_new { String::new() } else { value_text(l10n, field, old) + " → " };
        texts.push(format!("{}: {old}{}", label(l10n, field), value_text(l10n, field, new)));
    }
    Cell::text(texts.join("; ")).tone("wide")
}

#[derive(PartialEq)]
enum ListedRows {
    New,
    Updated,
}

fn table(l10n: &Localizer, view: &ImportView, rows: ListedRows) -> Table {
    let is_new = rows == ListedRows::New;
    let price = |row: &RowChange, side: fn(&FieldChange) -> &str| {
        let change = row.fields.iter().find(|change| change.field == "price");
        change.map(|change| l10n.number(side(change))).unwrap_or_default()
    };
    let is_items = view.subject == ImportSubject::Items;
    let code = if is_items { "item-code" } else { "person-number" };
    let name = if is_items { "item-name" } else { "person-name" };
    let caption = l10n.tr(if is_new { "import-new" } else { "import-updated" });

    let mut table = TableOf::new(caption, view.changes.iter().filter(|row| row.is_new == is_new))
        .text(l10n.tr(code), |row| row.code.clone())
        .text(l10n.tr(name), |row| Cell::text(&row.name).tone("wide"));
    if is_items && !is_new {
        table = table.number(l10n.tr("import-old-price"), |row| price(row, |change| &change.old));
    }
    if is_items {
        table = table.number(l10n.tr("import-new-price"), |row| price(row, |change| &change.new));
    }
    table.text(l10n.tr("import-other-fields"), |row| other_changes(l10n, row)).or(String::new())
}
