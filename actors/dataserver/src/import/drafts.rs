//! Turns the rows of a file into one draft for each item: joins variants to their products, skips headings and totals.

use std::collections::HashMap;

use domain::item::{CODE_CHARS_MAX, FIELDS, GROUP_CHARS_MAX};
use domain::require;
use domain::validation::ValidationError;
use imports::digest;
use rust_decimal::Decimal;
use sheets::{Row, Sheet, cell};

use super::BLOCK_ROWS;
use super::exports::{ExportTranslator, has_pack_barcode, is_child_row, is_not_for_sale, variant_options};
use super::fiscal::FiscalCells;
use super::item_draft::{CELL_BYTES_MAX, ItemDraft};
use super::layout::{ImportLayout, is_side_column, tax_of_column};
use super::systems::{SHOPIFY, SUMUP, WOOCOMMERCE};
use super::unread::UnreadColumn;
use super::variants::VariantReader;

/// A batch of long rows ends early.
pub(super) const BATCH_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Parent products whose groups are kept for their variations.
pub(super) const PARENTS_MAX: usize = 100_000;

/// The columns whose names and cells may mention a currency.
pub(super) const MONEY_COLUMNS: [&str; 5] = ["price", "least_price", "open_price_from", "open_price_to", "currency"];
/// Stands in the cell of the unit if the file says that goods are weighed, but not in what.
pub(super) const BY_WEIGHT: &str = "by weight";

#[derive(Default)]
pub(super) struct DraftBatch {
    pub(super) drafts: Vec<ItemDraft>,
    /// The reason and the line number of each skipped row.
    pub(super) skipped: Vec<(&'static str, u64)>,
    /// These ignored columns have their first value in this batch.
    pub(super) unread: Vec<UnreadColumn>,
    pub(super) bytes_done: u64,
    pub(super) is_last: bool,
}

/// The variations of a product inherit these values from it.
#[derive(Clone)]
struct ParentProduct {
    name: String,
    group: String,
    tax_class: String,
}

/// The rows with the same handle are variants of this product.
#[derive(Default)]
struct CurrentProduct {
    handle: String,
    shared_cells: Vec<(&'static str, String)>,
}

pub(super) struct DraftReader {
    sheet: Sheet,
    layout: ImportLayout,
    /// The columns that hold an item's fields, without the code and the side columns.
    columns: Vec<(&'static str, usize)>,
    /// Yes/no columns of taxes, with their rates in per cent.
    taxes: Vec<(usize, Decimal)>,
    /// The chain has a currency once the business is set up. A row in another one is refused.
    currency: Option<&'static str>,
    /// The header says so, as in "Tare, kg". Otherwise a tare is in the item's unit.
    has_tare_in_kilograms: bool,
    /// The last heading of a price list.
    heading: Option<String>,
    product: CurrentProduct,
    parents: HashMap<String, ParentProduct>,
    exports: ExportTranslator,
    variants: VariantReader,
    /// The last row that was not a child row of ERPNext.
    item_line: u64,
    /// This draft is held back, since the next row may continue it.
    last: Option<ItemDraft>,
}

/// A code from a text of any length; the same text always gives the same code.
pub(super) fn code_from(text: &str) -> String {
    let text = cell::single_spaced(text);
    if text.chars().count() <= CODE_CHARS_MAX { text } else { format!("{text:.40}~{}", digest(&text)) }
}

fn is_yes(text: &str) -> bool {
    !text.is_empty() && cell::flag(text) == Ok(true)
}

/// Such a row is a ruled line, or has the signs of units under the header.
fn is_filler(row: &Row) -> bool {
    row.cells().flat_map(str::chars).all(|sign| "-–—_= %$€£₽₴".contains(sign))
}

/// A word for a missing price stays as it is.
fn in_major_units(minor: &str) -> Result<String, ValidationError> {
    require!(!cell::is_number(minor) || minor.parse::<i64>().is_ok(), "price", "bad-whole", given = minor);
    Ok(minor.parse().map_or_else(|_| minor.to_owned(), |minor| Decimal::new(minor, 2).to_string()))
}

fn group_name(text: &str) -> String {
    format!("{text:.GROUP_CHARS_MAX$}")
}

impl DraftReader {
    pub(super) fn new(sheet: Sheet, layout: ImportLayout, currency: Option<&'static str>) -> DraftReader {
        let names = FIELDS.iter().flat_map(|field| field.columns());
        let names = names.filter(|name| **name != "code" && !is_side_column(name));
        let columns = names.filter_map(|name| layout.places.iter().find(|(field, _)| field == name)).copied().collect();
        let taxes = layout.places.iter().filter(|(field, _)| *field == "tax");
        let taxes = taxes.filter_map(|(_, at)| Some((*at, tax_of_column(&sheet.header()[*at])?))).collect();
        let tare = layout.places.iter().find(|(field, _)| *field == "tare");
        let tare_header = tare.map(|(_, at)| sheet.header()[*at].to_lowercase()).unwrap_or_default();
        let has_tare_in_kilograms = tare_header.contains("kg") || tare_header.contains("кг");

        DraftReader {
            exports: ExportTranslator::new(sheet.decimals()),
            variants: VariantReader::new(&layout),
            item_line: 0,
            sheet,
            layout,
            columns,
            taxes,
            currency,
            has_tare_in_kilograms,
            heading: None,
            product: CurrentProduct::default(),
            parents: HashMap::new(),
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
            if is_child_row(&self.layout, &row) {
                let kind = if self.adds_barcode(&row) { "repeated" } else { "skipped" };
                batch.skipped.push((kind, line));
                continue;
            }
            self.item_line = line;
            if self.skips(&row) {
                batch.skipped.push(("skipped", line));
                continue;
            }
            if self.has_only_code(&row) {
                batch.skipped.push(("only-code", line));
                continue;
            }

            batch.unread.extend(self.layout.unread.extract_if(.., |column| column.has_value_in(&row)));
            bytes += self.layout.places.iter().map(|(_, at)| row.cell(*at).len()).sum::<usize>();
            let draft = self.draft(&row).unwrap_or_else(|bad| {
                if !self.layout.text(&row, "name").is_empty() {
                    self.exports.forget_product();
                }
                ItemDraft { line, invalid: Some(bad), ..ItemDraft::default() }
            });
            if let Some(product) = self.last.take_if(|last| Some(last.line) == draft.product_line) {
                batch.skipped.push(("skipped", product.line));
            }
            if self.last.as_mut().is_some_and(|last| last.absorb(&draft)) {
                batch.skipped.push(("repeated", line));
            } else {
                batch.drafts.extend(self.last.replace(draft));
            }
        }
        batch.bytes_done = self.sheet.bytes_done();
        Ok(batch)
    }

    /// Gives the barcode of a child row to its item, unless that was skipped. Returns whether it did.
    fn adds_barcode(&mut self, row: &Row) -> bool {
        let more = self.layout.text(row, "barcodes");
        let Some(item) = self.last.as_mut().filter(|last| last.line == self.item_line) else { return false };
        if more.is_empty() || has_pack_barcode(&self.layout, row, item.cell("unit").unwrap_or_default()) {
            return false;
        }
        let has_room = |own: &&mut String| own.len() + more.len() < CELL_BYTES_MAX;
        let Some(own) = item.cell_mut("barcodes").filter(has_room) else { return false };
        own.extend(["|", more]);
        true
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
        let row_type = self.layout.text(row, "row_type");
        if row_type.starts_with("variable") || row_type.starts_with("grouped") {
            self.remember_parent(row);
            return true;
        }
        if is_filler(row) || row.is_total() || is_not_for_sale(&self.layout, row) {
            return true;
        }
        // SumUp has no headings: a lone name is the product of the variations below it.
        if self.layout.system == Some(SUMUP) {
            return self.is_continuation(row);
        }
        if let Some(heading) = self.heading_in(row) {
            if self.has_headings() && !self.layout.has("group") {
                self.heading = Some(group_name(heading));
            }
            return true;
        }
        self.is_continuation(row)
    }

    fn remember_parent(&mut self, row: &Row) {
        if self.parents.len() >= PARENTS_MAX {
            return;
        }
        let cell = |field| self.layout.text(row, field);
        let parent = ParentProduct {
            name: group_name(cell("name")),
            group: group_name(cell("group")),
            tax_class: group_name(cell("tax_class")),
        };
        self.parents.insert(code_from(cell("code")), parent.clone());
        self.parents.insert(code_from(&format!("id:{}", cell("spare_code"))), parent);
    }

    fn parent_of(&self, row: &Row) -> Option<&ParentProduct> {
        self.parents.get(&code_from(self.layout.text(row, "parent")))
    }

    /// Price lists and exports of 1C group their items under headings.
    fn has_headings(&self) -> bool {
        !self.layout.is_native && self.layout.system.is_none_or(|name| name == "1C")
    }

    /// Returns the text of the row if it is a heading or a folder.
    fn heading_in<'r>(&self, row: &'r Row) -> Option<&'r str> {
        let layout = &self.layout;
        let cell = |field| layout.text(row, field);
        let is_folder = is_yes(cell("skip_row"));
        if !is_folder && layout.cell(row, "price") != Some("") {
            return None;
        }

        let text = [cell("name")].into_iter().chain(row.cells()).find(|text| !text.is_empty()).unwrap_or_default();
        // A lone code is more likely a row that was cut off.
        let is_code =
            text == cell("code") && !text.contains(' ') && (layout.is_native || text.contains(char::is_numeric));
        let is_lone = row.filled_cells() == 1 && !is_code && text.chars().any(char::is_alphabetic);
        let lacks_unit = layout.cell(row, "unit") == Some("");
        let is_heading = is_folder || is_lone || (self.has_headings() && lacks_unit && row.filled_cells() == 2);
        is_heading.then_some(text)
    }

    /// Such a row has further images, components or taxes of the product above, or a remark under the header of prices.
    fn is_continuation(&self, row: &Row) -> bool {
        let layout = &self.layout;
        let has_price = layout.has("price") || layout.has("handle");
        !layout.is_native
            && has_price
            && !layout.text(row, "price").contains(char::is_numeric)
            && ["code", "spare_code", "name", "barcodes", "option"]
                .iter()
                .all(|field| layout.text(row, field).is_empty())
    }

    fn draft(&mut self, row: &Row) -> Result<ItemDraft, ValidationError> {
        self.check_row(row)?;
        let code = self.layout.text(row, "code").to_owned();
        let cells = self.columns.iter().map(|(column, at)| (*column, row.cell(*at).to_owned())).collect();
        let fiscal = FiscalCells::of(&self.layout, row);
        let mut draft = ItemDraft { line: row.number(), code, cells, fiscal, ..ItemDraft::default() };

        if let Some(price) = draft.cell_mut("price").filter(|_| self.layout.has_minor_prices) {
            *price = in_major_units(price)?;
        }
        self.exports.translate(&self.layout, row, &mut draft)?;
        self.read_units(row, &mut draft)?;
        self.read_taxes(row, &mut draft)?;
        self.read_spare_name(row, &mut draft);
        self.read_group(row, &mut draft);
        self.join_variant(row, &mut draft);
        Ok(draft)
    }

    fn check_row(&self, row: &Row) -> Result<(), ValidationError> {
        let layout = &self.layout;
        // WooCommerce exports page by page, and earlier rows lack the columns that later pages add on the right.
        let is_narrower = |width| width < self.sheet.header().len() && layout.places.iter().all(|(_, at)| *at < width);
        if layout.system != Some(WOOCOMMERCE) || !is_narrower(row.cells().count()) {
            row.check_width()?;
        }
        for (field, at) in &layout.places {
            require!(row.cell(*at).len() <= CELL_BYTES_MAX, field, "bad-length", max = CELL_BYTES_MAX / 4);
        }
        for column in MONEY_COLUMNS {
            sheets::cell::require_currency(layout.text(row, column), self.currency)
                .map_err(|bad| bad.within(column, ""))?;
        }
        Ok(())
    }

    fn read_units(&self, row: &Row, draft: &mut ItemDraft) -> Result<(), ValidationError> {
        let by_weight = self.layout.text(row, "by_weight");
        if !by_weight.is_empty() {
            let by_weight = cell::flag(by_weight).map_err(|bad| bad.within("by_weight", ""))?;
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
        Ok(())
    }

    fn read_taxes(&self, row: &Row, draft: &mut ItemDraft) -> Result<(), ValidationError> {
        let layout = &self.layout;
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

        let taxable = layout.text(row, "taxable");
        let says_no = !taxable.is_empty() && cell::flag(taxable) == Ok(false);
        if says_no || ["none", "shipping"].iter().any(|word| taxable.eq_ignore_ascii_case(word)) {
            draft.guesses.push(("vat", "none".to_owned()));
        }
        // The money for a gift card is owed to its holder, and is taxed when it is spent.
        let is_untaxed = draft.cell("vat").is_none_or(|rate| ["", "none"].contains(&rate));
        if layout.system.is_some() && is_untaxed && draft.cell("name").is_some_and(imports::names_gift_card) {
            draft.guesses.extend([("gift_card", "yes".to_owned()), ("vat", "none".to_owned())]);
        }
        if let Some(class) = draft.cell_mut("tax_class").filter(|class| *class == "parent") {
            *class = self.parent_of(row).map(|product| product.tax_class.clone()).unwrap_or_default();
        }
        Ok(())
    }

    fn read_spare_name(&self, row: &Row, draft: &mut ItemDraft) {
        match (self.layout.cell(row, "spare_name"), draft.cell_mut("name")) {
            (Some(spare), Some(name)) if name.is_empty() => name.push_str(spare),
            (Some(spare), None) => draft.guesses.push(("name", spare.to_owned())),
            _ => (),
        }
    }

    fn read_group(&self, row: &Row, draft: &mut ItemDraft) {
        let layout = &self.layout;
        if let Some(heading) = &self.heading {
            draft.guesses.push(("group", heading.clone()));
        }
        if let Some(group) = draft.cell_mut("group") {
            if group.is_empty() && !layout.text(row, "parent").is_empty() {
                *group = self.parent_of(row).map(|product| product.group.clone()).unwrap_or_default();
            }
            if layout.system == Some(WOOCOMMERCE) {
                // The cell lists several categories; a comma within one is escaped.
                *group = group.replace("\\,", "\n").split(',').next().unwrap_or_default().replace('\n', ",");
            } else if layout.system == Some(SHOPIFY) {
                *group = group.rsplit(" > ").next().unwrap_or_default().to_owned();
            }
        }
    }

    /// A variant takes what its product's first row says, and adds its options to the name.
    fn join_variant(&mut self, row: &Row, draft: &mut ItemDraft) {
        let handle = self.layout.intact_key(row, "handle");
        let spare_code = self.layout.intact_key(row, "spare_code");
        draft.has_damaged_key =
            handle != self.layout.text(row, "handle") || spare_code != self.layout.text(row, "spare_code");
        if !handle.is_empty() {
            self.share_product_cells(handle, draft);
        }

        let parent_name = self.parent_of(row).map(|product| product.name.clone());
        let parent_name = parent_name.or_else(|| self.exports.clover_product(&self.layout));
        draft.variant = self.variants.read(&self.layout, row, parent_name.as_deref().or(draft.cell("name")));

        let options = variant_options(&self.layout, row);
        if let Some(name) = draft.cell_mut("name").filter(|name| !name.is_empty() && !options.is_empty()) {
            name.extend([", ", &options]);
        }

        // In 1C all variants of a product have its code. A damaged one stays as it is, and is refused later.
        if !self.layout.text(row, "variant").is_empty() && !self.layout.intact_key(row, "code").is_empty() {
            draft.code = code_from(&format!("{} {options}", draft.code));
        }
        draft.spare_code =
            if handle.is_empty() { code_from(spare_code) } else { code_from(&format!("{handle} {options}")) };
    }

    fn share_product_cells(&mut self, handle: &str, draft: &mut ItemDraft) {
        const SHARED_COLUMNS: [&str; 8] =
            ["name", "group", "unit", "vat", "tax", "tax_class", "gift_card", "not_for_sale"];
        if handle != self.product.handle {
            let shared_cells =
                draft.cells.iter().filter(|(column, _)| SHARED_COLUMNS.contains(column)).cloned().collect();
            self.product = CurrentProduct { handle: handle.to_owned(), shared_cells };
        }
        for (column, shared) in &self.product.shared_cells {
            match draft.cell_mut(column) {
                Some(own) if own.is_empty() => own.clone_from(shared),
                Some(_) => (),
                None => draft.cells.push((column, shared.clone())),
            }
        }
    }
}
