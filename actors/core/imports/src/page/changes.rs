//! The tables of the rows that an import adds and changes.

use sheets::cell::{DateOrder, day_of_year};
use web::table::{Cell, Table, TableOf};
use web::texts::NOTHING;

use super::ListedChanges;
use crate::{ChangedField, ChangedRow, ChangedValueKind, ImportReport, ImportWords};

/// This many fields get a column each. The rest share the last one.
const FIELD_COLUMNS_MAX: usize = 6;

pub(super) fn tables(words: &ImportWords, report: &ImportReport) -> Vec<ListedChanges> {
    let mut tables = Vec::new();
    for (is_new, count, key) in [(false, report.updated, "import-updated"), (true, report.new, "import-new")] {
        let rows = Vec::from_iter(report.changes.iter().filter(|row| row.is_new == is_new));
        if !rows.is_empty() {
            let caption = words.l10n.find(&format!("{key}-{}", report.kind.name)).unwrap_or_else(|| words.tr(key));
            let unlisted = count.saturating_sub(rows.len() as u64);
            tables.push(ListedChanges { table: table(words, caption, rows), unlisted });
        }
    }
    tables
}

fn table(words: &ImportWords, caption: String, rows: Vec<&ChangedRow>) -> Table {
    let mut columns: Vec<&ChangedField> = Vec::new();
    for change in rows.iter().flat_map(|row| &row.fields) {
        if columns.iter().all(|column| column.field != change.field) {
            columns.push(change);
        }
    }
    let has_others = columns.len() > FIELD_COLUMNS_MAX;
    columns.truncate(FIELD_COLUMNS_MAX);

    let mut table = TableOf::new(caption, rows).text(words.tr("import-row"), |row| {
        if row.name.is_empty() { Cell::text(&row.code) } else { Cell::text(&row.name).note(&row.code) }
    });
    for column in &columns {
        let cell = |row: &&ChangedRow| {
            let change = row.fields.iter().find(|change| change.field == column.field);
            change.map(|change| change_text(words, change)).unwrap_or_default()
        };
        let title = words.label(&column.field);
        table =
            if column.kind == ChangedValueKind::Number { table.number(title, cell) } else { table.text(title, cell) };
    }
    if has_others {
        table = table.text(words.tr("import-other-fields"), |row| {
            let others = row.fields.iter().filter(|change| columns.iter().all(|column| column.field != change.field));
            let texts = others.map(|change| format!("{}: {}", words.label(&change.field), change_text(words, change)));
            Cell::text(Vec::from_iter(texts).join("; ")).tone("wide")
        });
    }
    table.or(String::new())
}

fn change_text(words: &ImportWords, change: &ChangedField) -> String {
    let value = |text: &str| match text {
        "" => NOTHING.to_owned(),
        "yes" | "no" | "none" => words.tr(text),
        _ => match change.kind {
            ChangedValueKind::Text => text.to_owned(),
            ChangedValueKind::Number => words.l10n.number(text),
            ChangedValueKind::DayOfYear => {
                day_of_year(text, DateOrder::Unknown).map_or_else(|_| text.to_owned(), |day| words.l10n.short_day(day))
            }
        },
    };
    if change.old.is_empty() {
        value(&change.new)
    } else {
        format!("{} → {}", value(&change.old), value(&change.new))
    }
}
