//! Reads what ties a row to others: its product and options, its brand and its tags.
//!
//! Other programs each have their own way to list variants, so the product is worked out here from handles, parents
//! and names. What another program says in these cells is made to fit, and never refuses a row.

use domain::item::Item;
use domain::item::variant::{LABEL_CHARS_MAX, TAGS_MAX, VariantOption, fitted_options, read_tags, tidied_label};
use domain::validation::ValidationError;
use imports::ImportReport;
use serde::{Deserialize, Serialize};
use sheets::{Row, cell, excerpt};

use super::drafts::code_from;
use super::exports::option_value;
use super::fields::{CUT_NAME_CHARS, CellRemark};
use super::layout::ImportLayout;
use super::systems::{MOYSKLAD, SQUARE, SUMUP, WOOCOMMERCE};

pub(super) const VARIANT_COLUMNS: [&str; 5] = ["brand", "tags", "variant_of", "base_name", "variant_options"];

fn contains_any(key: &str, words: &str) -> bool {
    words.split('|').any(|word| key.contains(word))
}

/// Tells whether a heading, as a key, is itself the name of an option.
pub(super) fn is_option_heading(key: &str) -> bool {
    "size|colour|color|material|length|размер|цвет|материал|рост|розмір|колір|матеріал|зріст"
        .split('|')
        .any(|word| word == key)
}

/// Tells whether a heading, as a key, is like "Option1 Name".
fn is_name_heading(key: &str) -> bool {
    contains_any(key, "option|opción|опци|опці|параметр|attribut|атрибут")
        && contains_any(key, "name|nom|назв|наимен|имя|set")
}

/// A column with the values of an option.
#[derive(Clone, Debug)]
pub(super) struct OptionColumn {
    value_at: usize,
    /// The first row of a product names the option in this column.
    name_at: Option<usize>,
    /// It comes from the heading, until a row gives another.
    name: String,
}

impl OptionColumn {
    /// Finds these columns, and marks in `report` those that are read for this purpose alone.
    pub(super) fn all(
        layout: &ImportLayout,
        header: &[String],
        keys: &[String],
        report: &mut ImportReport,
    ) -> Vec<OptionColumn> {
        let mut columns = Vec::new();
        for (value_at, key) in keys.iter().enumerate() {
            let is_attribute = contains_any(key, "attribut|атрибут") && contains_any(key, "value|wert|значен");
            let is_of_square = layout.system == Some(SQUARE) && key.starts_with("optionvalue");
            if (layout.system == Some(WOOCOMMERCE) && is_attribute || is_of_square) && report.columns.is_free(value_at)
            {
                report.columns.all[value_at].field = Some("option_value");
            }
            if !matches!(report.columns.all[value_at].field, Some("option" | "variant" | "option_value")) {
                continue;
            }

            // Wix has the option's type between its name and its value.
            let mut before = (value_at.saturating_sub(2)..value_at).rev();
            let is_named = |at: usize| report.columns.all[at].field == Some("option_name") && at + 1 == value_at;
            let name_at = before.find(|at| is_named(*at) || report.columns.is_free(*at) && is_name_heading(&keys[*at]));
            if let Some(at) = name_at {
                report.columns.all[at].field = Some("option_name");
            }
            // MoySklad writes "Характеристика:Размер".
            let name = header[value_at].rsplit(':').next().unwrap_or_default().to_owned();
            columns.push(OptionColumn { value_at, name_at, name });
        }
        columns
    }

    /// Odoo writes all options into one cell: "Color: Red,Size: M".
    fn options_in(&self, value: &str) -> Vec<VariantOption> {
        let named = value.split(',').map(|part| part.split_once(": ").filter(|_| self.name_at.is_none()));
        let named = Option::<Vec<_>>::from_iter(named).unwrap_or_else(|| vec![(self.name.as_str(), value)]);
        named.into_iter().filter_map(|(name, value)| VariantOption::tidied(name, value)).collect()
    }
}

/// A field is `None` where the file says nothing of it. An empty text clears it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct VariantCells {
    brand: Option<String>,
    tags: Option<String>,
    product: Option<String>,
    base_name: Option<String>,
    /// They are written as in our own files: "Size: M|Colour: Red".
    options: Option<String>,
}

/// Reads the rows of one file in their order.
pub(super) struct VariantReader {
    options: Vec<OptionColumn>,
    /// Web shops give the brand and the tags only in the first row of a handle.
    handle: String,
    first_row: VariantCells,
}

impl VariantReader {
    pub(super) fn new(layout: &ImportLayout) -> VariantReader {
        VariantReader { options: layout.options.clone(), handle: String::new(), first_row: VariantCells::default() }
    }

    /// `name` is that of the row's product, before any options are added to it.
    pub(super) fn read(&mut self, layout: &ImportLayout, row: &Row, name: Option<&str>) -> VariantCells {
        let text = |field| layout.cell(row, field).map(str::to_owned);
        let mut cells = VariantCells {
            brand: text("brand"),
            tags: text("tags"),
            product: text("variant_of"),
            base_name: text("base_name"),
            options: text("variant_options"),
        };
        self.share_labels(layout.intact_key(row, "handle"), &mut cells);

        let options = self.read_options(layout, row);
        // A file without names only changes prices, and seldom names its options.
        let Some(name) = name.filter(|name| !name.is_empty() && !options.is_empty()) else { return cells };
        let name = match name.rsplit_once(" (") {
            Some((product, _)) if layout.system == Some(MOYSKLAD) && name.ends_with(')') => product,
            _ => name,
        };
        let stated = cells.product.get_or_insert_with(|| product_code(layout, row, name));
        if !stated.is_empty() {
            cells.base_name.get_or_insert_with(|| name.to_owned());
            cells.options.get_or_insert_with(|| Vec::from_iter(options.into_iter().map(String::from)).join("|"));
        }
        cells
    }

    fn share_labels(&mut self, handle: &str, cells: &mut VariantCells) {
        if handle != self.handle {
            handle.clone_into(&mut self.handle);
            self.first_row = cells.clone();
        } else if !handle.is_empty() {
            for (own, shared) in [(&mut cells.brand, &self.first_row.brand), (&mut cells.tags, &self.first_row.tags)] {
                if own.as_deref() == Some("") {
                    own.clone_from(shared);
                }
            }
        }
    }

    fn has_variation(&self, layout: &ImportLayout, row: &Row) -> bool {
        self.options.first().is_some_and(|first| !option_value(layout, row, first.value_at).is_empty())
            && !layout.text(row, "option").is_empty()
    }

    fn read_options(&mut self, layout: &ImportLayout, row: &Row) -> Vec<VariantOption> {
        let mut options = Vec::new();
        for column in &mut self.options {
            if let Some(name) = column.name_at.map(|at| row.cell(at)).filter(|name| !name.is_empty()) {
                name.clone_into(&mut column.name);
            }
            options.extend(column.options_in(option_value(layout, row, column.value_at)));
        }
        match layout.system {
            // A simple product lists its attributes in the same columns.
            Some(WOOCOMMERCE) if layout.text(row, "parent").is_empty() => options.clear(),
            // The name of a variation only sums up the options after it.
            Some(SUMUP | SQUARE) if options.len() > 1 && self.has_variation(layout, row) => drop(options.remove(0)),
            _ => (),
        }
        fitted_options(options)
    }
}

/// Returns what all rows of one product have in common.
fn product_code(layout: &ImportLayout, row: &Row, name: &str) -> String {
    // SumUp gives the ID only in a product's first row. In 1C all variants have the product's code.
    let handle = if layout.system == Some(SUMUP) { "" } else { layout.intact_key(row, "handle") };
    let shared_code = if layout.has("variant") { layout.intact_key(row, "code") } else { "" };
    let keys = [layout.intact_key(row, "parent"), handle, shared_code];
    keys.into_iter().find(|key| !key.is_empty()).unwrap_or(name).to_owned()
}

fn plain_line(text: &str) -> String {
    cell::single_spaced(&text.replace(char::is_control, " "))
}

/// Sets a field to what `read` makes of its cell. A stored text comes back from an export as it is.
fn set_text(field: &mut Option<String>, cell: Option<&str>, read: impl FnOnce(&str) -> Option<String>) {
    if let Some(text) = cell.filter(|text| field.as_deref() != Some(text)) {
        *field = read(text).filter(|text| !text.is_empty());
    }
}

impl VariantCells {
    /// Writes the cells into the item. Only our own column of options can be unreadable.
    pub(super) fn apply(&self, item: &mut Item, remarks: &mut Vec<CellRemark>) -> Result<(), ValidationError> {
        let had = [item.brand.is_some(), !item.tags.is_empty(), item.variant_of.is_some()];
        self.set_labels(item, remarks);

        set_text(&mut item.variant_of, self.product.as_deref(), |text| Some(code_from(&plain_line(text))));
        set_text(&mut item.base_name, self.base_name.as_deref(), |text| {
            Some(format!("{:.CUT_NAME_CHARS$}", plain_line(text)).trim_end().to_owned())
        });
        if let Some(text) = &self.options {
            let options = text.split(['|', '\n']).filter(|option| !option.trim().is_empty()).map(VariantOption::read);
            item.variant_options =
                options.collect::<Result<_, _>>().map_err(|bad| bad.within("variant_options", ""))?;
        }
        if item.variant_of.is_none() {
            item.base_name.take_if(|_| self.base_name.is_none());
            item.variant_options.retain(|_| self.options.is_some());
        }

        let has = [item.brand.is_some(), !item.tags.is_empty(), item.variant_of.is_some()];
        for ((field, had), has) in VARIANT_COLUMNS.into_iter().zip(had).zip(has) {
            if had && !has {
                remarks.push(CellRemark::cleared(field));
            }
        }
        Ok(())
    }

    fn set_labels(&self, item: &mut Item, remarks: &mut Vec<CellRemark>) {
        let mut shortened =
            |about, text: &str| remarks.push(CellRemark { kind: "label-cut", about, cell: excerpt(text) });
        set_text(&mut item.brand, self.brand.as_deref(), tidied_label);
        if let Some(brand) = self.brand.as_ref().filter(|brand| brand.chars().count() > LABEL_CHARS_MAX) {
            shortened("brand", brand);
        }
        if let Some(text) = self.tags.as_ref().filter(|text| **text != item.tags.join("|")) {
            item.tags = read_tags(text);
            if item.tags.len() > TAGS_MAX {
                item.tags.truncate(TAGS_MAX);
                shortened("tags", text);
            }
        }
    }
}
