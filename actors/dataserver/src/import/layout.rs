//! Decides which column of a file holds which field, and finds the cells of a row by their fields.

use domain::require;
use domain::validation::ValidationError;
use imports::mappings::SavedMapping;
use imports::{ImportColumn, ImportReport};
use rust_decimal::Decimal;
use sheets::{Row, cell, key};

use super::fiscal::{FISCAL_COLUMNS, is_type_heading};
use super::headings::ColumnClaims;
use super::systems::{ForeignSystem, is_cost_column, is_offer_column, is_option_column, is_stock_column};
use super::unread::UnreadColumn;
use super::variants::{OptionColumn, VARIANT_COLUMNS, is_option_heading};
use crate::requests::ImportSubject;

/// Whether a key is that of "Option 1 value", in one of the languages of Loyverse.
fn is_option_value(key: &str) -> bool {
    let contains_any = |words: &str| words.split('|').any(|word| key.contains(word));
    contains_any("option|opción|опци|опці|параметр")
        && contains_any("1|2|3")
        && contains_any("value|valor|valeur|wert|значен")
}

/// Earlier releases ignored these columns, so they have no say in whether a file is taken, or in how the rest is read.
pub(super) fn is_side_column(field: &str) -> bool {
    FISCAL_COLUMNS.contains(&field) || VARIANT_COLUMNS.contains(&field)
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ImportLayout {
    pub(super) columns: Vec<ImportColumn>,
    /// The fields that the file has, with their column indexes.
    pub(super) places: Vec<(&'static str, usize)>,
    pub(super) system: Option<&'static str>,
    /// The file uses our own names only, so a gap in it is a mistake and not another program's habit.
    pub(super) is_native: bool,
    /// Unlike `is_native`, this counts the side columns too.
    pub(super) has_only_own_names: bool,
    /// The report warns of each of these columns once it has a value.
    pub(super) unread: Vec<UnreadColumn>,
    pub(super) options: Vec<OptionColumn>,
    /// A price of 7799 means 77.99.
    pub(super) has_minor_prices: bool,
}

impl ImportLayout {
    /// The columns are listed in `report` even if they cannot be used. While it has a question, no row is to be read.
    pub(crate) fn of(
        subject: ImportSubject,
        header: &[String],
        telling_rows: &[Row],
        saved: &[SavedMapping],
        report: &mut ImportReport,
    ) -> Result<ImportLayout, ValidationError> {
        report.choose_columns(header, saved)?;
        let keys: Vec<String> = header.iter().map(|name| key(name)).collect();
        let system = ForeignSystem::of(subject, header);
        report.system = system.map(|system| system.name);
        recognise(system, header, telling_rows, report);

        let places = report.columns.all.iter().enumerate().filter_map(|(at, column)| Some((column.field?, at)));
        let mut layout = ImportLayout { places: places.collect(), system: report.system, ..ImportLayout::default() };
        if report.has_open_questions() {
            return Ok(layout);
        }
        if subject == ImportSubject::Items {
            layout.recognise_by_context(header, &keys, report);
            layout.options = OptionColumn::all(&layout, header, &keys, report);
            note_stock_columns(header, report);
            layout.unread = UnreadColumn::all(report, system, header);
        }
        layout.require_columns(subject)?;
        layout.columns.clone_from(&report.columns.all);
        let has_own_name = |(field, at): &(&str, usize)| key(field) == keys[*at];
        let is_native = |place: &(&str, usize)| has_own_name(place) || is_side_column(place.0);
        layout.is_native = layout.has("code") && layout.places.iter().all(is_native);
        layout.has_only_own_names = layout.places.iter().all(has_own_name);
        Ok(layout)
    }

    fn require_columns(&self, subject: ImportSubject) -> Result<(), ValidationError> {
        let keys: &[&str] = match subject {
            ImportSubject::Items => &["code", "barcodes", "name", "handle", "spare_code"],
            ImportSubject::Cashiers => &["number"],
        };
        require!(keys.iter().any(|field| self.has(field)), keys[0], "bad-no-key-column");
        let (first_field, _) = self.places[0];
        require!(self.places.len() > 1, first_field, "bad-only-column");
        Ok(())
    }

    pub(super) fn has(&self, field: &str) -> bool {
        self.places.iter().any(|(known, _)| *known == field)
    }

    /// The field's cell; `None` if the file has no such column.
    pub(super) fn cell<'r>(&self, row: &'r Row, field: &str) -> Option<&'r str> {
        self.places.iter().find(|(known, _)| *known == field).map(|(_, at)| row.cell(*at))
    }

    /// Returns the field's cell, which is empty if the file has no such column.
    pub(super) fn text<'r>(&self, row: &'r Row, field: &str) -> &'r str {
        self.cell(row, field).unwrap_or_default()
    }

    /// Returns the cell of a code or an ID. One that a spreadsheet has damaged names nothing, so it is empty.
    pub(super) fn intact_key<'r>(&self, row: &'r Row, field: &str) -> &'r str {
        let text = self.text(row, field);
        if text.is_empty() || cell::code(text).is_ok() { text } else { "" }
    }

    /// Assigns the columns of items whose meaning depends on which other columns the file has.
    fn recognise_by_context(&mut self, header: &[String], keys: &[String], report: &mut ImportReport) {
        let system = self.system;
        for (at, key) in keys.iter().enumerate() {
            let field = match key.as_str() {
                _ if !report.columns.is_free(at) || report.columns.all[at].is_doubtful => continue,
                _ if is_option_column(system, key) => "option",
                _ if is_offer_column(system, key) => "offered",
                _ if self.has("handle") && is_option_value(key) => "option",
                _ if self.has("variant_of") && !self.has("variant_options") && is_option_heading(key) => "option",
                "id" if system.is_none() && !self.has("code") && !self.has("barcodes") => "code",
                "description" | "itemdescription" | "itemdesc" if system.is_none() && !self.has("name") => "spare_name",
                "наименованиеполное" | "полноенаименование" | "повненайменування" => {
                    "spare_name"
                }
                _ if is_type_heading(key) => "item_type",
                _ if !self.has("vat") && tax_of_column(&header[at]).is_some() => "tax",
                _ => continue,
            };
            report.columns.all[at].field = Some(field);
            self.places.push((field, at));
        }
    }
}

fn recognise(system: Option<&ForeignSystem>, header: &[String], telling_rows: &[Row], report: &mut ImportReport) {
    let claims = ColumnClaims::of(report.kind, system, header);
    // An export may have a column for each kind of barcode. All are read, unless the user chose one.
    if system.is_some() && !report.columns.has("barcodes") {
        let columns = &mut report.columns;
        let is_free = |at: &usize| columns.is_free(*at);
        for at in Vec::from_iter(claims.barcode_columns().into_iter().filter(is_free).skip(1)) {
            columns.all[at].field = Some("more_barcodes");
        }
    }
    report.assign_meanings(&claims.meanings(), telling_rows);
}

/// The catalogue holds neither stock nor cost, so the report says where these columns can be entered.
fn note_stock_columns(header: &[String], report: &mut ImportReport) {
    let ignored = header.iter().zip(&report.columns.all).filter(|(_, column)| column.field.is_none());
    let unused = Vec::from_iter(ignored.map(|(name, _)| name));
    let kind = if unused.iter().any(|name| is_stock_column(name)) { "stock-columns" } else { "cost-columns" };
    let system = report.system;
    for name in unused.into_iter().filter(|name| is_stock_column(name) || is_cost_column(system, name)) {
        report.note(kind, "", name);
    }
}

/// The rate of a column such as `Tax - "GST" (8%)` of Square and Loyverse. A service charge is no tax on goods.
pub(super) fn tax_of_column(name: &str) -> Option<Decimal> {
    let name = name.to_lowercase();
    let is_tax = ["tax -", "налог -", "податок -", "impuesto -", "steuer -", "taxe -"]
        .iter()
        .any(|start| name.starts_with(start));
    if !is_tax || name.contains("service charge") {
        return None;
    }
    let (_, remark) = name.rsplit_once('(')?;
    cell::percent_in(remark)
}
