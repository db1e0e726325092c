//! The chain's menu as a table with a row for each entry and each modifier. A file adds and changes; it removes nothing.

use domain::validation::{ValidationError, check_count};
use domain::{require, validation_error};
use imports::{
    ChangedField, ChangedRow, FlowError, ImportFlow, ImportKind, ImportReport, ImportTable, Importer, UploadedFile,
};
use messages::codec::{from_body, to_body};
use messages::v1::settings::TaxRules;
use program::taxes::read_tax_rules;
use restaurant::chain::menus::{CHAIN_KEY, read_row};
use restaurant::setup::cells::overlaid;
use restaurant::setup::{MenuContent, MenuEntry, Modifier, ModifierGroup, ROWS_MAX, entry_mut, is_same_name};
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sheets::Row;
use web::forms::{as_sentence, cell};
use web::http_error::HttpError;
use web::report::{ReportBuilder, ReportTable};

use crate::book::{MenuBook, MenuBookError};
use crate::catalogue::MenuCatalogue;

pub(crate) static MENU_FILE: ImportKind = ImportKind::new("menu", &restaurant::TEXTS, include_str!("menu-columns.txt"));

pub(crate) struct MenuImporter<'a> {
    book: &'a MenuBook,
    who: &'a str,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct MenuReplacement {
    before: MenuContent,
    after: MenuContent,
}

struct FileRow {
    number: u64,
    /// It has only the columns of the file, so the others keep their values.
    cells: Value,
}

/// The cells of an entry or a modifier. Those `before` are null if it is new.
struct RowOutcome {
    before: Value,
    after: Value,
}

impl From<MenuBookError> for FlowError {
    fn from(error: MenuBookError) -> FlowError {
        match error {
            MenuBookError::Invalid(invalid) => invalid.into(),
            MenuBookError::Database(error) => error.into(),
        }
    }
}

impl MenuBook {
    pub(crate) fn import<'a>(&'a self, who: &'a str) -> ImportFlow<'a, MenuImporter<'a>> {
        ImportFlow {
            database: &self.database,
            importer: MenuImporter { book: self, who },
            who,
            now_ms: self.clock.now_ms(),
        }
    }

    pub(crate) async fn export(&self) -> Result<ReportTable, DbErr> {
        let reader = &self.database.reader;
        let content: MenuContent = read_row(reader, CHAIN_KEY).await?;
        let rules = read_tax_rules(reader, None).await?;
        let catalogue = MenuCatalogue::named(reader, content.entries.iter().map(|entry| entry.what.as_str())).await?;
        let entries = content.entries.iter().map(|entry| entry.cells(&rules));
        let mut table = ReportBuilder::new(entries.chain(content.groups.iter().flat_map(ModifierGroup::modifier_rows)))
            .text("dish_name", |row| dish_name(&catalogue, row).unwrap_or_default());
        for &field in MENU_FILE.fields() {
            let heading = match field {
                "what" => "dish",
                "groups" => "modifier_groups",
                "group" => "modifier_group",
                "name" => "modifier",
                "apart" => "own_station",
                other => other,
            };
            table = table.text(heading, |row| cell(row, field).unwrap_or_default());
        }
        Ok(table.table())
    }
}

fn dish_name(catalogue: &MenuCatalogue, row: &Value) -> Option<String> {
    Some(catalogue.items.get(row["what"].as_str()?)?.name.clone())
}

/// The mistakes of a menu are whole sentences, which need no second full stop.
fn refuse(report: &mut ImportReport, line: u64, invalid: ValidationError) {
    let invalid = invalid.within(&line.to_string(), ".");
    report.refuse_as(line, |words| as_sentence(&words.explain(&invalid)));
}

fn parse_rows(mut table: ImportTable, report: &mut ImportReport) -> Result<Vec<FileRow>, ValidationError> {
    let free = Vec::from_iter((0..report.columns.all.len()).filter(|at| report.columns.is_free(*at)));
    report.require_column(if report.columns.has("group") { "name" } else { "what" }, &free)?;
    let columns = report.columns.clone();
    let parse = |row: &Row| {
        row.check_width()?;
        let mut cells = json!({});
        for &field in MENU_FILE.fields() {
            if let Some(at) = columns.of(field) {
                cells[field] = sheets::cell::text(row.cell(at)).map_err(|invalid| invalid.within(field, "."))?.into();
            }
        }
        require!(cell(&cells, "what").is_some() != cell(&cells, "group").is_some(), "", "bad-menu-row");
        Ok(FileRow { number: row.number(), cells })
    };

    let mut rows = Vec::new();
    let mut row = Row::default();
    while !report.has_open_questions() && table.sheet.next_row(&mut row)? {
        if row.is_total() {
            continue;
        }
        report.rows += 1;
        check_count("", usize::try_from(report.rows).unwrap_or(usize::MAX), 2 * ROWS_MAX)?;
        match parse(&row) {
            Ok(parsed) => rows.push(parsed),
            Err(invalid) => refuse(report, row.number(), invalid),
        }
    }
    Ok(rows)
}

struct MenuDraft {
    content: MenuContent,
    catalogue: MenuCatalogue,
    rules: TaxRules,
}

impl MenuDraft {
    fn put_entry(&mut self, typed: &str, cells: &Value) -> Result<RowOutcome, ValidationError> {
        let what = match self.content.entry(typed) {
            Some(known) => known.what.clone(),
            None => self.catalogue.what(typed)?,
        };
        let before = self.content.entry(&what).map(|entry| entry.cells(&self.rules)).unwrap_or_default();
        let mut entry = MenuEntry::of_cells(&overlaid(before.clone(), cells), &self.rules)?;
        entry.what.clone_from(&what);
        for name in &mut entry.groups {
            if let Some(group) = self.content.group(name) {
                name.clone_from(&group.name);
            }
        }
        self.content.check_entry(&entry)?;

        let after = entry.cells(&self.rules);
        *entry_mut(&mut self.content.entries, &what) = entry;
        Ok(RowOutcome { before, after })
    }

    fn put_modifier(&mut self, cells: &Value) -> Result<RowOutcome, ValidationError> {
        let group_name = cell(cells, "group").unwrap_or_default();
        let name = cell(cells, "name").ok_or_else(|| validation_error!("name", "bad-empty"))?;
        let known = self.content.group(&group_name);
        let mut modifiers = known.map(|group| group.modifiers.clone()).unwrap_or_default();
        let index = modifiers.iter().position(|modifier| is_same_name(&modifier.name, &name));
        let before = known.zip(index).and_then(|(group, index)| group.modifier_rows().nth(index)).unwrap_or_default();

        let mut modifier = Modifier::of_cells(&overlaid(before.clone(), cells))?;
        if let Some(item) = modifier.item.as_mut().filter(|item| before["item"] != item.0) {
            item.0 = self.catalogue.code(&item.0)?;
        }
        modifier.name = cell(&before, "name").unwrap_or(name);
        let modifier_cells = modifier.cells();
        match index {
            Some(index) => modifiers[index] = modifier,
            None => modifiers.push(modifier),
        }

        // One row of a group is enough to state its rule.
        let mut rule = known.map_or_else(|| json!({ "group": group_name }), ModifierGroup::cells);
        for column in ["least", "most", "free"] {
            if let Some(text) = cell(cells, column) {
                rule[column] = text.into();
            }
        }
        let group = ModifierGroup::of_cells(&rule, modifiers)?;
        let after = overlaid(group.cells(), &modifier_cells);
        match self.content.groups.iter_mut().find(|known| known.name == group.name) {
            Some(known) => *known = group,
            None => self.content.groups.push(group),
        }
        Ok(RowOutcome { before, after })
    }

    fn describe(&self, line: u64, RowOutcome { before, after }: &RowOutcome) -> ChangedRow {
        let mut fields = Vec::new();
        for field in MENU_FILE.fields().iter().filter(|field| !["what", "group", "name"].contains(field)) {
            let old = cell(before, field).unwrap_or_default();
            let new = cell(after, field).unwrap_or_default();
            if old != new {
                fields.push(ChangedField::text(field, old, new));
            }
        }
        let code = cell(after, "what").or(cell(after, "group")).unwrap_or_default();
        let name = dish_name(&self.catalogue, after).or(cell(after, "name")).unwrap_or_default();
        ChangedRow { line, code, name, is_new: before.is_null(), fields }
    }
}

impl MenuImporter<'_> {
    /// Returns the number of things that have changed. It is refused if the menu is no longer `from`.
    async fn replace(&self, from: &MenuContent, to: &MenuContent) -> Result<u64, FlowError> {
        let mut edit = self.book.edit().await?;
        if edit.menus.chain != *from {
            return Err(validation_error!("", "bad-menu-edited").into());
        }
        edit.menus.chain = to.clone();
        edit.commit(self.who).await?;
        Ok(rows_missing(from, to).max(rows_missing(to, from)) as u64)
    }
}

/// Counts the rows of `menu` that `other` does not have in the same form.
fn rows_missing(menu: &MenuContent, other: &MenuContent) -> usize {
    let other_rows = Vec::from_iter(other.groups.iter().flat_map(ModifierGroup::modifier_rows));
    let modifiers = menu.groups.iter().flat_map(ModifierGroup::modifier_rows).filter(|row| !other_rows.contains(row));
    modifiers.count() + menu.entries.iter().filter(|entry| !other.entries.contains(entry)).count()
}

impl Importer for MenuImporter<'_> {
    type Plan = MenuReplacement;

    fn kind(&self) -> &'static ImportKind {
        &MENU_FILE
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<MenuReplacement, FlowError> {
        let reader = &self.book.database.reader;
        let mut rows = file.read(report, parse_rows).await?;
        // Dishes name groups of modifiers, so these go first.
        rows.sort_by_key(|row| cell(&row.cells, "what").is_some());
        let typed = rows.iter().flat_map(|row| [&row.cells["what"], &row.cells["item"]]).filter_map(Value::as_str);
        let catalogue = MenuCatalogue::named(reader, typed).await?;
        let before: MenuContent = read_row(reader, CHAIN_KEY).await?;
        let mut draft = MenuDraft { content: before.clone(), catalogue, rules: read_tax_rules(reader, None).await? };

        for FileRow { number, cells } in &rows {
            let outcome = match cell(cells, "what") {
                Some(typed) => draft.put_entry(&typed, cells),
                None => draft.put_modifier(cells),
            };
            match outcome {
                Ok(outcome) if outcome.before == outcome.after => report.unchanged += 1,
                Ok(outcome) => report.change(outcome.before.is_null(), || draft.describe(*number, &outcome)),
                Err(invalid) => refuse(report, *number, invalid),
            }
        }
        draft.content.unify_spelling();
        draft.content.check()?;
        draft.content.check_new_parts(&before, &draft.catalogue.items)?;
        Ok(MenuReplacement { before, after: draft.content })
    }

    async fn apply(&self, plan: MenuReplacement, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        report.changed = self.replace(&plan.before, &plan.after).await?;
        Ok(to_body(&plan))
    }

    async fn undo(&self, record: &[u8], report: &mut ImportReport) -> Result<(), FlowError> {
        let plan: MenuReplacement = from_body(record).map_err(HttpError::internal)?;
        report.changed = self.replace(&plan.after, &plan.before).await?;
        Ok(())
    }
}
