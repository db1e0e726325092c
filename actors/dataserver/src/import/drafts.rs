//! Turns the rows of a file into one draft for each item: joins variants to their products, skips headings and totals.

use std::collections::HashMap;

use domain::item::{CODE_CHARS_MAX, FIELDS, GROUP_CHARS_MAX};
use domain::require;
use domain::validation::ValidationError;
use rust_decimal::Decimal;
use sheets::{Row, Sheet, cell};

use super::BLOCK_ROWS;
use super::layout::{ImportLayout, SHOPIFY, WOOCOMMERCE, digest};

/// No field takes a longer cell: the longest is a full list of barcodes.
const CELL_BYTES_MAX: usize = 16 * 1024;
/// A batch of long rows ends early.
const BATCH_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Parent products whose groups are kept for their variations.
const PARENTS_MAX: usize = 100_000;

/// The columns whose names and cells may mention a currency.
pub(super) const MONEY_COLUMNS: [&str; 4] = ["price", "open_price_from", "open_price_to", "currency"];
/// Stands in the cell of the unit if the file says that goods are weighed, but not in what.
pub(super) const BY_WEIGHT: &str = "by weight";

/// An item as a file describes it, still as text.
#[derive(Debug, Default)]
pub(super) struct ItemDraft {
    pub(super) line: u64,
    /// May be empty.
    pub(super) code: String,
    /// The other program's own key of the row, for an item without a code.
    pub(super) spare_code: String,
    /// Columns of the item's fields, and their cells.
    pub(super) cells: Vec<(&'static str, String)>,
    /// The same, but only inferred: used for a new item where `cells` says nothing.
    pub(super) guesses: Vec<(&'static str, String)>,
    pub(super) invalid: Option<ValidationError>,
}

impl ItemDraft {
    pub(super) fn cell(&self, column: &str) -> Option<&str> {
        self.cells.iter().find(|(known, _)| *known == column).map(|(_, text)| text.as_str())
    }

    fn cell_mut(&mut self, column: &str) -> Option<&mut String> {
        self.cells.iter_mut().find(|(known, _)| *known == column).map(|(_, text)| text)
    }

    /// 1C lists an item once for each of its barcodes. Returns whether `next` is such a row and was taken in.
    fn absorb(&mut self, next: &ItemDraft) -> bool {
        let is_same = !self.code.is_empty()
            && (&self.code, &None) == (&next.code, &next.invalid)
            && self.cells.iter().zip(&next.cells).all(|(a, b)| a == b || a.0 == "barcodes");
        let Some((own, more)) = self.cell_mut("barcodes").zip(next.cell("barcodes")) else { return false };
        let is_more = is_same && own.len() < CELL_BYTES_MAX && own != more;
        if is_more {
            own.extend(["|", more]);
        }
        is_more
    }
}

#[derive(Default)]
pub(super) struct DraftBatch {
    pub(super) drafts: Vec<ItemDraft>,
    /// The reason and the line number of each skipped row.
    pub(super) skipped: Vec<(&'static str, u64)>,
    pub(super) bytes_done: u64,
    pub(super) is_last: bool,
}

/// The variations of a product inherit these values from it.
#[derive(Clone)]
struct ParentProduct {
    group: String,
    tax_class: String,
}

pub(super) struct DraftReader {
    sheet: Sheet,
    layout: ImportLayout,
    /// The columns that hold an item's fields, without the code.
    columns: Vec<(&'static str, usize)>,
    /// Yes/no columns of taxes, with their rates in per cent.
    taxes: Vec<(usize, Decimal)>,
    /// The chain's, once the business is set up. A row in another one is refused.
    currency: Option<&'static str>,
    /// The header says so, as in "Tare, kg". Otherwise a tare is in the item's unit.
    has_tare_in_kilograms: bool,
    /// The last heading of a price list.
    heading: Option<String>,
    /// The handle and the cells of the product whose variants follow.
    product: (String, Vec<(&'static str, String)>),
    parents: HashMap<String, ParentProduct>,
    /// Held back, since the next row may continue it.
    last: Option<ItemDraft>,
}

/// The number before the only per cent sign of a text such as "Tax 15% S".
pub(super) fn percent_in(text: &str) -> Option<Decimal> {
    let (before, _) = text.split_once('%').filter(|(_, after)| !after.contains('%'))?;
    let number = before.trim_end().rsplit(|c: char| !c.is_ascii_digit() && !".,-".contains(c)).next()?;
    number.replace(',', ".").parse().ok().filter(|rate| (Decimal::ZERO..=Decimal::ONE_HUNDRED).contains(rate))
}

/// The rate of a column such as `Tax - "GST" (8%)` of Square and Loyverse. A service charge is no tax on goods.
pub(super) fn tax_of_column(name: &str) -> Option<Decimal> {
    let name = name.to_lowercase();
    let is_tax = ["tax -", "налог -", "податок -", "impuesto -", "steuer -", "taxe -"]
        .iter()
        .any(|start| name.starts_with(start));
    percent_in(name.rsplit_once('(')?.1).filter(|_| is_tax && !name.contains("service charge"))
}

/// A code from a text of any length; the same text always gives the same code.
pub(super) fn code_from(text: &str) -> String {
    let text = cell::single_spaced(text);
    if text.chars().count() <= CODE_CHARS_MAX { text } else { format!("{text:.40}~{}", digest(&text)) }
}

fn is_yes(text: &str) -> bool {
    !text.is_empty() && cell::flag(text) == Ok(true)
}

impl DraftReader {
    pub(super) fn new(sheet: Sheet, layout: ImportLayout, currency: Option<&'static str>) -> DraftReader {
        let names = FIELDS.iter().flat_map(|field| field.columns()).filter(|name| **name != "code");
        let columns = names.filter_map(|name| layout.places.iter().find(|(field, _)| field == name)).copied().collect();
        let taxes = layout.places.iter().filter(|(field, _)| *field == "tax");
        let taxes = taxes.filter_map(|(_, at)| Some((*at, tax_of_column(&sheet.header()[*at])?))).collect();
        let tare = layout.places.iter().find(|(field, _)| *field == "tare");
        let tare_header = tare.map(|(_, at)| sheet.header()[*at].to_lowercase()).unwrap_or_default();
        let has_tare_in_kilograms = tare_header.contains("kg") || tare_header.contains("кг");
        let (product, parents) = Default::default();
        DraftReader {
            sheet,
            layout,
            columns,
            taxes,
            currency,
            has_tare_in_kilograms,
            heading: None,
            product,
            parents,
            last: None,
        }
    }

    /// Blocks on the file. An error means that the rest of it is unreadable.
    pub(super) fn next_batch(&mut self) -> Result<DraftBatch, ValidationError> {
        let mut batch = DraftBatch::default();
        let mut row = Row::default();
        let mut bytes = 0;
        while batch.drafts.len().max(batch.skipped.len()) < BLOCK_ROWS && bytes < BATCH_BYTES_MAX {
            if !self.sheet.next_row(&mut row)? {
                batch.drafts.extend(self.last.take());
                batch.is_last = true;
                break;
            }
            let line = row.number();
            if self.skips(&row) {
                batch.skipped.push(("skipped", line));
                continue;
            }
            if self.has_only_code(&row) {
                batch.skipped.push(("only-code", line));
                continue;
            }
            bytes += self.layout.places.iter().map(|(_, at)| row.cell(*at).len()).sum::<usize>();
            let draft =
                self.draft(&row).unwrap_or_else(|bad| ItemDraft { line, invalid: Some(bad), ..ItemDraft::default() });
            if self.last.as_mut().is_some_and(|last| last.absorb(&draft)) {
                batch.skipped.push(("repeated", line));
            } else {
                batch.drafts.extend(self.last.replace(draft));
            }
        }
        batch.bytes_done = self.sheet.bytes_done();
        Ok(batch)
    }

    /// 1C exports entries that were created and never filled in. A row that was cut off is not one of them.
    fn has_only_code(&self, row: &Row) -> bool {
        !self.layout.is_native
            && self.layout.cell(row, "name") == Some("")
            && self.layout.cell(row, "code").is_some_and(|code| !code.is_empty())
            && row.filled_cells() == 1
            && row.check_width().is_ok()
    }

    /// Whether to skip the row. A heading or parent product is remembered for the items below it.
    fn skips(&mut self, row: &Row) -> bool {
        let layout = &self.layout;
        let cell = |field| layout.cell(row, field).unwrap_or_default();
        let all_empty = |fields: &[&'static str]| fields.iter().all(|field| cell(field).is_empty());
        let group = |text: &str| format!("{text:.GROUP_CHARS_MAX$}");
        if ["variable", "grouped"].iter().any(|kind| cell("row_type").starts_with(kind)) {
            if self.parents.len() < PARENTS_MAX {
                let keys = [cell("code"), &format!("id:{}", cell("spare_code"))].map(code_from);
                let parent = ParentProduct { group: group(cell("group")), tax_class: group(cell("tax_class")) };
                self.parents.extend(keys.map(|key| (key, parent.clone())));
            }
            return true;
        }
        // A ruled line, or the signs of units under the header.
        let is_filler = row.cells().flat_map(str::chars).all(|sign| "-–—_= %$€£₽₴".contains(sign));
        if is_filler || row.is_total() {
            return true;
        }
        let is_folder = is_yes(cell("skip_row"));
        if is_folder || layout.has("price") && cell("price").is_empty() {
            let text = [cell("name")].into_iter().chain(row.cells()).find(|text| !text.is_empty()).unwrap_or_default();
            // A lone code is more likely a row that was cut off.
            let is_code =
                text == cell("code") && !text.contains(' ') && (layout.is_native || text.contains(char::is_numeric));
            let is_lone = row.filled_cells() == 1 && !is_code && text.chars().any(char::is_alphabetic);
            let has_headings = !layout.is_native && layout.system.is_none_or(|name| name == "1C");
            let lacks_unit = layout.cell(row, "unit") == Some("");
            if is_folder || is_lone || has_headings && lacks_unit && row.filled_cells() == 2 {
                if has_headings && !layout.has("group") {
                    self.heading = Some(group(text));
                }
                return true;
            }
        }
        // Further images, components or taxes of the product above, or a remark under the header of prices.
        let has_price = layout.has("price") || layout.has("handle");
        !layout.is_native
            && has_price
            && !cell("price").contains(char::is_numeric)
            && all_empty(&["code", "spare_code", "name", "barcodes", "option"])
    }

    fn draft(&mut self, row: &Row) -> Result<ItemDraft, ValidationError> {
        let layout = &self.layout;
        // WooCommerce exports page by page, and earlier rows lack the columns that later pages add on the right.
        let is_narrower = |width| width < self.sheet.header().len() && layout.places.iter().all(|(_, at)| *at < width);
        if layout.system != Some(WOOCOMMERCE) || !is_narrower(row.cells().count()) {
            row.check_width()?;
        }
        for (field, at) in &layout.places {
            require!(row.cell(*at).len() <= CELL_BYTES_MAX, field, "bad-length", max = CELL_BYTES_MAX / 4);
        }
        let cell = |field| layout.cell(row, field).unwrap_or_default();
        let cells = self.columns.iter().map(|(column, at)| (*column, row.cell(*at).to_owned())).collect();
        let mut draft = ItemDraft { line: row.number(), code: cell("code").to_owned(), cells, ..ItemDraft::default() };
        for column in MONEY_COLUMNS {
            cell::require_currency(cell(column), self.currency).map_err(|bad| bad.within(column, ""))?;
        }
        if !cell("by_weight").is_empty() {
            let by_weight = cell::flag(cell("by_weight")).map_err(|bad| bad.within("by_weight", ""))?;
            match draft.cell_mut("unit") {
                Some(unit) if by_weight && cell::unit(unit).unwrap_or_default().is_piece() => {
                    BY_WEIGHT.clone_into(unit)
                }
                Some(_) => (),
                None => draft.cells.push(("unit", if by_weight { BY_WEIGHT } else { "pc" }.to_owned())),
            }
        }
        if self.has_tare_in_kilograms
            && let Some(tare) = draft.cell_mut("tare").filter(|tare| tare.ends_with(|last: char| last.is_ascii_digit()))
        {
            tare.push_str(" kg");
        }
        if self.taxes.iter().any(|(at, _)| !row.cell(*at).is_empty()) {
            for (at, _) in self.taxes.iter().filter(|(at, _)| !row.cell(*at).is_empty()) {
                cell::flag(row.cell(*at)).map_err(|bad| bad.within(&layout.columns[*at].name, ""))?;
            }
            let marked = self.taxes.iter().filter(|(at, _)| is_yes(row.cell(*at)));
            let rates: Vec<Decimal> = marked.map(|(_, rate)| rate.normalize()).collect();
            let sum = rates.iter().copied().reduce(|a, b| a + b).map(|rate| format!("{rate}%"));
            draft.cells.push(("vat", sum.unwrap_or_else(|| "none".to_owned())));
            draft.cells.push(("tax", rates.iter().map(Decimal::to_string).collect::<Vec<_>>().join("|")));
        }
        let taxable = cell("taxable");
        let says_no = !taxable.is_empty() && cell::flag(taxable) == Ok(false);
        if says_no || ["none", "shipping"].iter().any(|word| taxable.eq_ignore_ascii_case(word)) {
            draft.guesses.push(("vat", "none".to_owned()));
        }
        if let Some(class) = draft.cell_mut("tax_class").filter(|class| *class == "parent") {
            *class = self
                .parents
                .get(&code_from(cell("parent")))
                .map(|product| product.tax_class.clone())
                .unwrap_or_default();
        }
        match (layout.cell(row, "spare_name"), draft.cell_mut("name")) {
            (Some(spare), Some(name)) if name.is_empty() => name.push_str(spare),
            (Some(spare), None) => draft.guesses.push(("name", spare.to_owned())),
            _ => (),
        }
        draft.guesses.extend(self.heading.clone().map(|heading| ("group", heading)));
        if let Some(group) = draft.cell_mut("group") {
            if group.is_empty() && !cell("parent").is_empty() {
                *group = self
                    .parents
                    .get(&code_from(cell("parent")))
                    .map(|product| product.group.clone())
                    .unwrap_or_default();
            }
            if layout.system == Some(WOOCOMMERCE) {
                // Several categories; a comma within one is escaped.
                *group = group.replace("\\,", "\n").split(',').next().unwrap_or_default().replace('\n', ",");
            } else if layout.system == Some(SHOPIFY) {
                *group = group.rsplit(" > ").next().unwrap_or_default().to_owned();
            }
        }
        self.join_variant(row, &mut draft);
        Ok(draft)
    }

    /// A variant takes what its product's first row says, and adds its options to the name.
    fn join_variant(&mut self, row: &Row, draft: &mut ItemDraft) {
        let cell = |field| self.layout.cell(row, field).unwrap_or_default();
        let handle = cell("handle");
        if !handle.is_empty() && handle != self.product.0 {
            let is_shared =
                |column: &str| ["name", "group", "unit", "vat", "tax", "tax_class", "gift_card"].contains(&column);
            self.product = (handle.to_owned(), draft.cells.iter().filter(|cell| is_shared(cell.0)).cloned().collect());
        }
        for (column, shared) in self.product.1.iter().filter(|_| !handle.is_empty()) {
            match draft.cell_mut(column) {
                Some(own) if own.is_empty() => own.clone_from(shared),
                Some(_) => (),
                None => draft.cells.push((column, shared.clone())),
            }
        }
        let options = self.layout.places.iter().filter(|(field, _)| ["option", "variant"].contains(field));
        let is_real = |option: &&str| !["", "Default Title", "Default", "Regular"].contains(option);
        let options = options.map(|(_, at)| row.cell(*at)).filter(is_real).collect::<Vec<_>>().join(" / ");
        if let Some(name) = draft.cell_mut("name").filter(|name| !name.is_empty() && !options.is_empty()) {
            name.extend([", ", &options]);
        }
        // In 1C all variants of a product have its code.
        if !cell("variant").is_empty() && !draft.code.is_empty() {
            draft.code = code_from(&format!("{} {options}", draft.code));
        }
        draft.spare_code =
            if handle.is_empty() { code_from(cell("spare_code")) } else { code_from(&format!("{handle} {options}")) };
    }
}
