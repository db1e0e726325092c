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
    /// Set while the import runs.
    percent: Option<u64>,
    notes: Vec<&'a ImportNote>,
    forms: Vec<Form>,
    /// Each with the number of rows that it stands for.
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
    let count = |name, count: u64| (name, l10n.count(count).into());
    let say = |key: &str| {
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
    };
    let (tone, key) = match view.phase {
        ImportPhase::None => ("quiet", "import-none"),
        ImportPhase::Checking => ("", "import-checking"),
        ImportPhase::Applying | ImportPhase::Undoing => ("", "import-saving"),
        ImportPhase::Previewed => ("", "import-previewed"),
        ImportPhase::Refused => ("refusal", "import-refused"),
        ImportPhase::Failed if view.changed > 0 => ("refusal", "import-stopped"),
        ImportPhase::Failed => ("refusal", "import-failed"),
        ImportPhase::Done => ("done", "import-done"),
        ImportPhase::Undone => ("done", "import-undone"),
    };
    let is_taken = matches!(view.phase, ImportPhase::Previewed | ImportPhase::Done);
    let mut sentences = vec![say(key)];
    sentences.extend(view.failure.as_ref().map(|failure| failure.message(l10n)));
    sentences.extend((is_taken && view.bad_rows > 0).then(|| say("import-left-out")));
    let percent = match view.phase {
        ImportPhase::Checking => (view.bytes_done * 100).checked_div(view.bytes_total),
        ImportPhase::Applying => (view.changed * 100).checked_div(view.new + view.updated),
        _ => None,
    };
    let mut notes: Vec<&ImportNote> = view.notes.iter().collect();
    notes.sort_by_key(|note| !note.is_warning());
    let tables = [(false, view.updated), (true, view.new)].into_iter().filter(|(_, count)| is_taken && *count > 0);
    let tables = tables.map(|(is_new, count)| (table(l10n, view, is_new), count)).collect();
    let forms = forms(l10n, view, last, action);
    let report =
        ImportReportTemplate { l10n, view, tone, sentence: sentences.join(" "), percent, notes, forms, tables };
    report.render().unwrap_or_default()
}

fn forms(l10n: &Localizer, view: &ImportView, last: Option<&BlockId>, action: &str) -> Vec<Form> {
    if let Some(options) = &view.options {
        let mut apply = button("apply", l10n.tr("import-apply"));
        if view.notes.iter().any(ImportNote::is_warning) {
            apply = apply.asks(l10n.tr("import-apply-sure"));
        }
        let apply = (view.phase == ImportPhase::Previewed).then_some(apply);
        let buttons = apply.into_iter().chain([button("discard", l10n.tr("import-discard"))]).collect();
        let recheck = Form::post(l10n.tr("import-options"), action, vec![button("check", l10n.tr("import-recheck"))]);
        let recheck = recheck.note(l10n.tr("import-options-note")).fields(option_fields(l10n, view, options));
        return [Form::post("", action, buttons), recheck].map(|form| form.hidden("id", &view.id)).into();
    }
    let (id, name) = match last {
        _ if view.phase == ImportPhase::Undone || view.phase.is_running() => return Vec::new(),
        _ if view.changed > 0 => (&view.id, &view.name),
        Some(last) => (&last.import, &last.file),
        None => return Vec::new(),
    };
    let undo = button("undo", l10n.tr_with("import-undo", [("name", name.as_str().into())]));
    vec![Form::post("", action, vec![undo.asks(l10n.tr("import-undo-sure"))]).hidden("id", id)]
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
    fields.extend((view.subject == ImportSubject::Items).then(|| text("vat", l10n.tr("import-vat"), &options.vat)));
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

/// Add the columns that the user has chosen in this form or an earlier one. Another sheet or encoding has other columns.
pub(super) fn with_chosen_columns(mut options: ImportOptions, view: &ImportView, sent: &FormData) -> ImportOptions {
    let same = view.options.as_ref().filter(|old| (&old.sheet, &old.encoding) == (&options.sheet, &options.encoding));
    let Some(earlier) = same else { return options };
    for (name, field) in sent {
        let column = name.strip_prefix("column-").and_then(|at| view.columns.get(at.parse::<usize>().ok()?));
        let Some(column) = column else { continue };
        let pair = format!("{}={field}", column.name);
        if column.field.unwrap_or_default() != field || earlier.map.contains(&pair) {
            options.map.push(pair);
        }
    }
    options
}

fn table(l10n: &Localizer, view: &ImportView, is_new: bool) -> Table {
    let shown = |field: &str, value: &str| match (field, value) {
        (_, "") => NOTHING.to_owned(),
        ("name" | "group" | "ingredients", _) => value.to_owned(),
        ("unit" | "role", _) => l10n.word(value),
        (_, "yes" | "no" | "none") => l10n.tr(value),
        ("open_price", _) => value.replace('|', " … "),
        _ => value.replace('|', ", "),
    };
    let others = |row: &&RowChange| {
        let fields =
            row.fields.iter().filter(|change| change.field != "price").map(|FieldChange { field, old, new }| {
                let old = if is_new { String::new() } else { shown(field, old) + " → " };
                format!("{}: {old}{}", label(l10n, field), shown(field, new))
            });
        Cell::text(fields.collect::<Vec<_>>().join("; ")).tone("wide")
    };
    let price = |row: &RowChange, side: fn(&FieldChange) -> &str| {
        let change = row.fields.iter().find(|change| change.field == "price");
        change.map(|change| l10n.number(side(change))).unwrap_or_default()
    };
    let is_items = view.subject == ImportSubject::Items;
    let [code, name] = if is_items { ["item-code", "item-name"] } else { ["person-number", "person-name"] };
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
    table.text(l10n.tr("import-other-fields"), others).or(String::new())
}
