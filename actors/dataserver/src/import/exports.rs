//! Translates the habits of other programs' rows: archived goods, variants under their product, and their own words.

use std::collections::HashMap;

use domain::money::MONEY_SCALE;
use domain::validation::ValidationError;
use rust_decimal::{Decimal, RoundingStrategy};
use sheets::{DecimalMark, Row, cell};

use super::drafts::{PARENTS_MAX, code_from};
use super::fiscal::FiscalCells;
use super::item_draft::ItemDraft;
use super::layout::ImportLayout;
use super::systems::{CLOVER, ERPNEXT, LIGHTSPEED, LOYVERSE, MOYSKLAD, PRESTASHOP, SUMUP, VEND, WIX};

/// A variant that leaves one of these cells empty gets its product's.
const INHERITED_COLUMNS: [&str; 5] = ["name", "price", "group", "unit", "vat"];
/// A product with longer cells is not kept for variants further down, which bounds the memory.
const PRODUCT_BYTES_MAX: usize = 1024;

/// The row of a product, as its variants need it.
struct ProductRow {
    line: u64,
    /// The row names an option itself, so it is the first variant too.
    is_variant: bool,
    cells: Vec<(&'static str, String)>,
    fiscal: FiscalCells,
}

impl ProductRow {
    fn of(draft: &ItemDraft, is_variant: bool) -> ProductRow {
        let cells = draft.cells.iter().filter(|(column, _)| INHERITED_COLUMNS.contains(column)).cloned().collect();
        ProductRow { line: draft.line, is_variant, cells, fiscal: draft.fiscal.clone() }
    }

    fn has_name(&self, name: &str) -> bool {
        self.cells.iter().any(|(column, text)| *column == "name" && text == name)
    }

    fn fill_gaps(&self, variant: &mut ItemDraft) {
        variant.fiscal.fill_gaps(&self.fiscal);
        for (column, shared) in &self.cells {
            if let Some(own) = variant.cell_mut(column).filter(|own| own.is_empty()) {
                own.clone_from(shared);
            }
        }
    }
}

/// Whether the row is no item for sale: an inactive one, a template of variants, or a part of the bundle above.
pub(super) fn is_not_for_sale(layout: &ImportLayout, row: &Row) -> bool {
    let flag = |field| layout.cell(row, field).and_then(|text| cell::flag(text).ok());
    let is_component = !layout.text(row, "component").is_empty() && layout.text(row, "price").is_empty();
    // Vend keeps receipt discounts as a product.
    let is_discount = layout.system == Some(VEND) && layout.text(row, "handle") == "vend-discount";
    flag("active") == Some(false) || flag("has_variants") == Some(true) || is_component || is_discount
}

/// Whether ERPNext wrote the row for a further barcode, unit or tax of the item above.
pub(super) fn is_child_row(layout: &ImportLayout, row: &Row) -> bool {
    let fields = ["code", "spare_code", "name", "price"];
    layout.system == Some(ERPNEXT) && fields.iter().all(|field| layout.text(row, field).is_empty())
}

/// Whether the row's barcode is that of a box or another unit than the item's `unit`. It must not ring up one piece.
pub(super) fn has_pack_barcode(layout: &ImportLayout, row: &Row, unit: &str) -> bool {
    let of_barcode = layout.text(row, "barcode_unit");
    !of_barcode.is_empty() && !unit.is_empty() && erpnext_unit(of_barcode) != erpnext_unit(unit)
}

fn erpnext_unit(unit: &str) -> &str {
    if unit.eq_ignore_ascii_case("nos") { "pc" } else { unit }
}

/// Returns the value of an option as its cell has it. It is empty if the row is no variant.
pub(super) fn option_value<'r>(layout: &ImportLayout, row: &'r Row, column: usize) -> &'r str {
    match row.cell(column) {
        "Default Title" | "Default" | "Regular" => "",
        // The row of a product lists all its choices.
        _ if layout.system == Some(WIX) && !is_wix_variant(layout, row) => "",
        value if layout.system == Some(WIX) => without_colour_code(value),
        value => value,
    }
}

/// Returns what is added to the name of a variant, such as "Red / L". It is empty for a plain item.
pub(super) fn variant_options(layout: &ImportLayout, row: &Row) -> String {
    let places = layout.places.iter().filter(|(field, _)| ["option", "variant"].contains(field));
    let mut options = Vec::from_iter(places.map(|(_, at)| option_value(layout, row, *at)));
    options.retain(|option| !option.is_empty());
    let name = layout.text(row, "name");
    match layout.system {
        // The name of a variation sums up its options.
        Some(SUMUP) if !layout.text(row, "option").is_empty() => options.truncate(1),
        Some(CLOVER) => options.retain(|option| !name.contains(option)),
        Some(MOYSKLAD) if name.ends_with(')') && options.iter().all(|option| name.contains(option)) => options.clear(),
        _ => (),
    }
    options.join(" / ")
}

fn is_wix_variant(layout: &ImportLayout, row: &Row) -> bool {
    layout.text(row, "row_type").eq_ignore_ascii_case("variant")
}

/// Wix writes a colour as `#000000:Black` or `rgb(0,0,0):Black`.
fn without_colour_code(option: &str) -> &str {
    let parts = option.split_once(':').filter(|(code, _)| code.starts_with('#') || code.starts_with("rgb"));
    parts.map_or(option, |(_, name)| name)
}

/// Joins the columns for different kinds of barcodes. An EAN that is the UPC with a zero before it is left out.
fn join_barcodes(layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
    let Some(barcodes) = draft.cell_mut("barcodes") else { return };
    for (_, at) in layout.places.iter().filter(|(field, _)| *field == "more_barcodes") {
        let more = row.cell(*at);
        let is_known = |known: &str| known.trim_start_matches('0') == more.trim_start_matches('0');
        if !more.is_empty() && !barcodes.split('|').any(is_known) {
            let separator = if barcodes.is_empty() { "" } else { "|" };
            barcodes.extend([separator, more]);
        }
    }
}

/// An item that no shop of the other till sells, such as an ingredient or a draft, keeps its stock and is not for sale.
fn read_offer(layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
    let cells = layout.places.iter().filter(|(field, _)| *field == "offered").map(|(_, at)| row.cell(*at));
    let is_hidden = |text: &str| {
        cell::flag(text) == Ok(false) || ["draft", "archived"].iter().any(|word| text.eq_ignore_ascii_case(word))
    };
    let hidden = cells.filter(|text| !text.is_empty()).map(is_hidden).reduce(|all, one| all && one);
    if let Some(is_hidden) = hidden {
        draft.set_cell("not_for_sale", if is_hidden { "yes" } else { "no" }.to_owned());
    }
}

/// Replaces the draft's cell, if it has one, by what `change` makes of it.
fn rewrite(draft: &mut ItemDraft, column: &str, change: impl FnOnce(&str) -> &str) {
    if let Some(text) = draft.cell_mut(column) {
        *text = change(text).to_owned();
    }
}

fn clear(draft: &mut ItemDraft, column: &str) {
    rewrite(draft, column, |_| "");
}

fn first_of(list: &str, separator: char) -> &str {
    list.split(separator).next().unwrap_or_default().trim()
}

/// Rewrites the drafts of one file in our own terms.
pub(super) struct ExportTranslator {
    decimals: DecimalMark,
    /// Wix and SumUp put the variants right below their product.
    product: Option<ProductRow>,
    /// MoySklad's variants name the code of their product.
    products_by_code: HashMap<String, ProductRow>,
}

impl ExportTranslator {
    pub(super) fn new(decimals: DecimalMark) -> ExportTranslator {
        ExportTranslator { decimals, product: None, products_by_code: HashMap::new() }
    }

    /// Call this after a bad row, so that its variants do not join the product before it.
    pub(super) fn forget_product(&mut self) {
        self.product = None;
    }

    /// Fails if a number that it has to compute with is unreadable.
    pub(super) fn translate(
        &mut self,
        layout: &ImportLayout,
        row: &Row,
        draft: &mut ItemDraft,
    ) -> Result<(), ValidationError> {
        join_barcodes(layout, row, draft);
        read_offer(layout, row, draft);
        match layout.system {
            Some(LOYVERSE) => take_other_shops_price(layout, row, draft),
            Some(LIGHTSPEED) => translate_lightspeed(draft),
            Some(VEND) => self.translate_vend(layout, row, draft)?,
            Some(CLOVER) => {
                translate_clover(layout, row, draft);
                self.join_clover_variant(layout, row, draft);
            }
            Some(WIX) => self.translate_wix(layout, row, draft)?,
            Some(PRESTASHOP) => self.translate_prestashop(draft),
            Some(SUMUP) => {
                self.translate_sumup(layout, row, draft);
                // An item whose price the cashier enters is exported with a placeholder.
                if cell::flag(layout.text(row, "price_type")) == Ok(true) {
                    clear(draft, "price");
                }
            }
            Some(ERPNEXT) => self.translate_erpnext(layout, row, draft),
            Some(MOYSKLAD) => self.translate_moysklad(layout, row, draft),
            _ => (),
        }
        Ok(())
    }

    fn price_of(&self, draft: &ItemDraft) -> Option<Decimal> {
        cell::figure(draft.cell("price")?, self.decimals).ok()
    }

    fn clear_zero_price(&self, draft: &mut ItemDraft) {
        if self.price_of(draft).is_some_and(|price| price.is_zero()) {
            clear(draft, "price");
        }
    }

    /// Vend gives a tax's name, and its rate as a fraction: 0.15. The outlet's default tax may have no rate.
    fn translate_vend(&self, layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) -> Result<(), ValidationError> {
        rewrite(draft, "vat", |name| match name.to_lowercase().as_str() {
            "default tax" => "yes",
            lower if lower.starts_with("no ") && lower.ends_with(" tax") => "none",
            _ => name,
        });
        let text = layout.text(row, "tax_fraction");
        if text.is_empty() {
            return Ok(());
        }

        let number = cell::figure(text.trim_end_matches('%'), self.decimals).map_err(|bad| bad.within("vat", ""))?;
        let is_fraction = (Decimal::ZERO..Decimal::ONE).contains(&number) && !text.ends_with('%');
        let percent = if is_fraction { number * Decimal::ONE_HUNDRED } else { number };
        let is_told_by_name = draft.cell("vat").is_some_and(|name| name == "yes" || cell::vat(name).is_ok());
        if !percent.is_zero() || !is_told_by_name {
            draft.set_cell("vat", format!("{}%", percent.normalize()));
        }
        Ok(())
    }

    /// A variant has a price of its own, or else a surcharge on its product's.
    fn translate_wix(
        &mut self,
        layout: &ImportLayout,
        row: &Row,
        draft: &mut ItemDraft,
    ) -> Result<(), ValidationError> {
        rewrite(draft, "group", |collections| first_of(collections, ';'));
        if !is_wix_variant(layout, row) {
            self.product = Some(ProductRow::of(draft, false));
            return Ok(());
        }

        self.join_product_above(draft);
        let surcharge = layout.text(row, "surcharge");
        if !surcharge.is_empty() && layout.text(row, "price").is_empty() {
            let money =
                |text: &str, column: &str| cell::money(text, self.decimals).map_err(|bad| bad.within(column, ""));
            let base = money(draft.cell("price").unwrap_or_default(), "price")?;
            let price = base.to_decimal() + money(surcharge, "surcharge")?.to_decimal();
            draft.set_cell("price", price.to_string());
        }
        Ok(())
    }

    fn join_product_above(&self, variant: &mut ItemDraft) {
        if let Some(product) = &self.product {
            product.fill_gaps(variant);
            variant.product_line = (!product.is_variant).then_some(product.line);
        }
    }

    /// A product names an attribute and has no price. Its variants follow it, and have its group and taxes.
    fn join_clover_variant(&mut self, layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
        if !layout.text(row, "option").is_empty() {
            self.join_product_above(draft);
        } else {
            let is_product = !layout.text(row, "option_name").is_empty() && layout.text(row, "price").is_empty();
            self.product = is_product.then(|| ProductRow::of(draft, false));
        }
    }

    /// Clover's variants have names of their own, and only the row above them has their product's.
    pub(super) fn clover_product(&self, layout: &ImportLayout) -> Option<String> {
        let cells = &self.product.as_ref().filter(|_| layout.system == Some(CLOVER))?.cells;
        cells.iter().find(|(column, _)| *column == "name").map(|(_, name)| name.clone())
    }

    /// PrestaShop stores prices with six decimals and shows them rounded.
    fn translate_prestashop(&self, draft: &mut ItemDraft) {
        rewrite(draft, "group", |categories| first_of(categories, ','));
        let has_only_digits = |text: &str| text.chars().all(|sign| sign.is_ascii_digit() || ".,".contains(sign));
        if let Some(price) = self.price_of(draft).filter(|_| draft.cell("price").is_some_and(has_only_digits)) {
            let rounded = price.round_dp_with_strategy(MONEY_SCALE, RoundingStrategy::MidpointAwayFromZero);
            draft.set_cell("price", rounded.to_string());
        }
    }

    /// A variation leaves the name empty or repeats it. A unit may follow its kind: "each.each".
    fn translate_sumup(&mut self, layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
        rewrite(draft, "unit", |unit| unit.trim_end_matches('.').rsplit('.').next().unwrap_or(unit));
        let name = layout.text(row, "name");
        let has_option = layout.places.iter().any(|(field, at)| *field == "option" && !row.cell(*at).is_empty());
        let is_same_product = self.product.as_ref().is_some_and(|product| product.has_name(name));
        if name.is_empty() || has_option && is_same_product {
            self.join_product_above(draft);
            return;
        }

        let mut product = ProductRow::of(draft, has_option);
        // A variation without a price is priced at the till.
        product.cells.retain(|(column, _)| *column != "price");
        self.product = Some(product);
    }

    /// An item whose price is only in a price list has a selling rate of zero.
    fn translate_erpnext(&self, layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
        self.clear_zero_price(draft);
        rewrite(draft, "unit", erpnext_unit);
        if has_pack_barcode(layout, row, layout.text(row, "unit")) {
            draft.pack_barcode = Some(layout.text(row, "barcodes").to_owned()).filter(|code| !code.is_empty());
            clear(draft, "barcodes");
        }
    }

    /// A product stays an item beside its variants, because MoySklad sells and stocks both.
    fn translate_moysklad(&mut self, layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
        let parent = layout.text(row, "parent");
        if !parent.is_empty() {
            self.clear_zero_price(draft);
            if let Some(product) = self.products_by_code.get(&code_from(parent)) {
                product.fill_gaps(draft);
            }
        } else if layout.has("parent") && self.products_by_code.len() < PARENTS_MAX {
            let product = ProductRow::of(draft, false);
            if product.cells.iter().map(|(_, text)| text.len()).sum::<usize>() <= PRODUCT_BYTES_MAX {
                self.products_by_code.insert(code_from(&draft.code), product);
            }
        }
    }
}

/// Loyverse has a column such as "Price [Main St]" for each shop, and the chosen shop may not sell the item.
fn take_other_shops_price(layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
    let chosen = layout.columns.iter().find(|column| column.field == Some("price"));
    let Some((word, _)) = chosen.and_then(|column| column.name.split_once('[')) else { return };
    let of_shops = layout.columns.iter().zip(row.cells()).filter(|(column, _)| column.name.starts_with(word));
    let other = of_shops.map(|(_, text)| text).find(|text| text.contains(char::is_numeric));
    if let Some((price, other)) = draft.cell_mut("price").filter(|price| price.is_empty()).zip(other) {
        other.clone_into(price);
    }
}

/// Every account has the classes "Item" and "Labor", which say nothing about the rate. An untaxed item has a class too.
fn translate_lightspeed(draft: &mut ItemDraft) {
    let is_untaxed = draft.cell("vat").is_some_and(|text| cell::flag(text) == Ok(false));
    if is_untaxed || matches!(draft.cell("tax_class"), Some("Item" | "Labor")) {
        clear(draft, "tax_class");
    }
}

fn translate_clover(layout: &ImportLayout, row: &Row, draft: &mut ItemDraft) {
    rewrite(draft, "vat", |name| match name {
        "NO_TAX_APPLIED" => "none",
        _ if name.eq_ignore_ascii_case("default") => "yes",
        _ => name,
    });
    let price_type = layout.text(row, "price_type");
    if price_type.eq_ignore_ascii_case("variable") {
        clear(draft, "price");
    }
    // An item keeps the unit that it had before its price was fixed.
    if price_type.eq_ignore_ascii_case("fixed") {
        clear(draft, "unit");
    }
}
