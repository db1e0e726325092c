//! Turns the table of a product's variants into items, and adds the combinations of new values to that table.

use std::collections::{BTreeMap, BTreeSet};

use domain::barcode::expected_check_digit;
use domain::ids::ItemCode;
use domain::item::variant::{OPTIONS_MAX, VARIANTS_MAX, VariantOption};
use domain::item::{CODE_CHARS_MAX, Item};
use domain::money::Price;
use domain::require;
use domain::validation::ValidationError;
use uuid::Uuid;

/// At most this many combinations are looked through for the new ones.
const COMBINATIONS_MAX: usize = 10 * VARIANTS_MAX;

/// GS1 keeps this prefix for use within a company. Those from 20 to 29 are left to the labels of scales.
const OWN_BARCODE_PREFIX: &str = "04";

/// There is a text for each option, which is empty if the product does not use it.
pub(crate) type OptionTexts = [String; OPTIONS_MAX];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct VariantRow {
    pub(crate) values: OptionTexts,
    /// An empty one is made from the product's code and the values.
    pub(crate) code: String,
    pub(crate) barcodes: Vec<String>,
    /// Without one, the variant has the product's price.
    pub(crate) price: Option<Price>,
}

#[derive(Clone, Debug)]
pub(crate) struct ProductMatrix {
    /// It has the product's code, name and price, and what its variants share.
    pub(crate) product: Item,
    pub(crate) option_names: OptionTexts,
    pub(crate) rows: Vec<VariantRow>,
}

/// Makes an EAN-13 for an item. It follows from the item's code, so it is the same on a second try.
pub(crate) fn own_barcode(code: &str) -> Option<String> {
    let serial = Uuid::new_v5(&Uuid::nil(), code.as_bytes()).as_u128() % 10_000_000_000;
    let payload = format!("{OWN_BARCODE_PREFIX}{serial:010}");
    expected_check_digit(&format!("{payload}0")).map(|digit| format!("{payload}{digit}"))
}

fn commonest_price(variants: &[Item]) -> Option<Price> {
    let mut prices = Vec::from_iter(variants.iter().map(|variant| variant.price));
    prices.sort_unstable();
    prices.chunk_by(PartialEq::eq).rev().max_by_key(|same| same.len()).map(|same| same[0])
}

impl ProductMatrix {
    /// Returns `None` if there are no variants.
    pub(crate) fn of(code: &str, variants: &[Item]) -> Option<ProductMatrix> {
        let first = variants.first()?;
        let price = commonest_price(variants)?;
        let mut product =
            Item { code: ItemCode(code.to_owned()), name: first.product_name().to_owned(), price, ..first.clone() };
        product.tags.retain(|tag| variants.iter().all(|variant| variant.tags.contains(tag)));

        let mut option_names = OptionTexts::default();
        for option in variants.iter().flat_map(|variant| &variant.variant_options) {
            if let Some(name) = option_names.iter_mut().find(|name| name.is_empty() || **name == option.name) {
                name.clone_from(&option.name);
            }
        }
        let row = |variant: &Item| VariantRow {
            values: option_names.each_ref().map(|name| {
                let option = variant.variant_options.iter().find(|option| option.name == *name);
                option.map(|option| option.value.clone()).unwrap_or_default()
            }),
            code: variant.code.0.clone(),
            barcodes: variant.barcodes.clone(),
            price: Some(variant.price).filter(|own| *own != price),
        };
        let rows = variants.iter().map(row).collect();
        Some(ProductMatrix { product, option_names, rows })
    }

    /// Adds a row for each combination that has one of the new values. A combination that was taken out of the table
    /// therefore stays out. The rows that are there get the first value of an option that is new.
    pub(crate) fn add_values(&mut self, new_values: &[Vec<String>; OPTIONS_MAX]) -> Result<(), ValidationError> {
        if new_values.iter().all(Vec::is_empty) {
            return Ok(());
        }
        let mut new_values = new_values.clone();
        for (option, new) in new_values.iter_mut().enumerate().filter(|(_, new)| !new.is_empty()) {
            if !self.rows.is_empty() && self.rows.iter().all(|row| row.values[option].is_empty()) {
                let first = new.remove(0);
                self.rows.iter_mut().for_each(|row| row.values[option].clone_from(&first));
            }
        }

        let mut combinations = vec![OptionTexts::default()];
        for (option, new) in new_values.iter().enumerate() {
            let mut values: Vec<&String> = Vec::new();
            for value in self.rows.iter().map(|row| &row.values[option]).chain(new) {
                if !value.is_empty() && values.iter().all(|known| known.to_lowercase() != value.to_lowercase()) {
                    values.push(value);
                }
                let count = values.len() * combinations.len();
                require!(count <= COMBINATIONS_MAX, "", "bad-many-variants", max = VARIANTS_MAX);
            }
            let with_values = |combination: &OptionTexts| {
                let mut longer = vec![combination.clone(); values.len().max(1)];
                longer.iter_mut().zip(&values).for_each(|(texts, value)| texts[option].clone_from(value));
                longer
            };
            combinations = combinations.iter().flat_map(with_values).collect();
        }

        let listed = BTreeSet::from_iter(self.rows.iter().map(|row| row.values.clone()));
        let is_new = |values: &OptionTexts| {
            let is_named = |(value, new): (&String, &Vec<String>)| {
                new.iter().any(|named| named.to_lowercase() == value.to_lowercase())
            };
            !listed.contains(values) && values.iter().zip(&new_values).any(is_named)
        };
        self.rows
            .extend(combinations.into_iter().filter(is_new).map(|values| VariantRow { values, ..Default::default() }));
        require!(self.rows.len() <= VARIANTS_MAX, "", "bad-many-variants", max = VARIANTS_MAX);
        Ok(())
    }

    /// Gives a code to each row that has none, such as "TEE-M-RED".
    pub(crate) fn fill_codes(&mut self) {
        let mut taken = BTreeSet::from_iter(self.rows.iter().map(|row| row.code.clone()));
        for row in self.rows.iter_mut().filter(|row| row.code.is_empty()) {
            let values = row.values.iter().flat_map(|value| value.split(|sign: char| !sign.is_alphanumeric()));
            let words = Vec::from_iter(values.filter(|word| !word.is_empty()).map(str::to_uppercase));
            let code = format!("{}-{}", self.product.code, words.join("-"));
            let room = CODE_CHARS_MAX - "-500".len();
            let numbered = (2..=VARIANTS_MAX + 1).map(|number| format!("{code:.room$}-{number}"));
            let mut candidates = [format!("{code:.CODE_CHARS_MAX$}")].into_iter().chain(numbered);
            row.code = candidates.find(|code| !taken.contains(code)).unwrap_or_default();
            taken.insert(row.code.clone());
        }
    }

    /// Gives a barcode to each row that has none.
    pub(crate) fn fill_barcodes(&mut self) {
        for row in self.rows.iter_mut().filter(|row| row.barcodes.is_empty()) {
            row.barcodes.extend(own_barcode(&row.code));
        }
    }

    /// Returns an item for each row. `stored` are the product's variants now. They keep what the table does not show,
    /// and of what they share, all that was not changed.
    pub(crate) fn items(&self, stored: &[Item]) -> Result<Vec<Item>, ValidationError> {
        self.check()?;
        let shown = ProductMatrix::of(&self.product.code.0, stored).map(|matrix| matrix.product);
        let by_code = BTreeMap::from_iter(stored.iter().map(|item| (item.code.0.as_str(), item)));
        let item = |row: &VariantRow| {
            let old = by_code.get(row.code.as_str()).copied();
            let mut item =
                old.cloned().unwrap_or_else(|| new_variant(&row.code, shown.as_ref().unwrap_or(&self.product)));
            if let Some(shown) = &shown {
                share_changes(&mut item, shown, &self.product);
            }
            self.describe(&mut item, row, old);
            item
        };
        Ok(self.rows.iter().map(item).collect())
    }

    fn describe(&self, item: &mut Item, row: &VariantRow, old: Option<&Item>) {
        let named = self.option_names.iter().zip(&row.values).filter(|(_, value)| !value.is_empty());
        item.variant_options =
            named.map(|(name, value)| VariantOption { name: name.clone(), value: value.clone() }).collect();
        item.variant_of = Some(self.product.code.0.clone());
        item.base_name = Some(self.product.name.clone());
        item.barcodes.clone_from(&row.barcodes);
        item.price = row.price.unwrap_or(self.product.price);

        // A name that somebody has given the variant stays until what it says is changed.
        let is_same = |old: &Item| old.base_name == item.base_name && old.variant_text() == item.variant_text();
        if !item.variant_options.is_empty() && !old.is_some_and(is_same) {
            item.name = format!("{}, {}", self.product.name, item.variant_text());
        }
    }

    fn check(&self) -> Result<(), ValidationError> {
        require!(!self.rows.is_empty(), "", "bad-no-variants");
        require!(self.rows.len() <= VARIANTS_MAX, "", "bad-many-variants", max = VARIANTS_MAX);
        let mut codes = BTreeSet::new();
        let mut combinations = BTreeSet::new();
        for (row, number) in self.rows.iter().zip(1..) {
            for (name, value) in self.option_names.iter().zip(&row.values) {
                require!(!name.is_empty() || value.is_empty(), "", "bad-unnamed-option", given = value);
                require!(name.is_empty() || !value.is_empty(), "", "bad-no-value", row = number, option = name);
            }
            require!(codes.insert(&row.code), "", "bad-variant-code-twice", row = number, given = row.code);
            // A partner's variants may have no options at all.
            let values = row.values.each_ref().map(|value| value.to_lowercase());
            let is_bare = values.iter().all(String::is_empty);
            require!(is_bare || combinations.insert(values), "", "bad-variant-twice", row = number);
        }
        Ok(())
    }
}

/// A new variant is taxed, grouped and sold like its product, but is found by codes of its own.
fn new_variant(code: &str, product: &Item) -> Item {
    let code = ItemCode(code.to_owned());
    Item { code, plu: None, pack_barcodes: Vec::new(), past_prices: Vec::new(), ..product.clone() }
}

fn share_changes(item: &mut Item, shown: &Item, entered: &Item) {
    let has_own_rate = entered.tax_class.is_none();
    if entered.tax_class != shown.tax_class || (has_own_rate && entered.vat != shown.vat) {
        item.tax_class.clone_from(&entered.tax_class);
        item.vat = entered.vat;
    }
    if entered.group != shown.group {
        item.group.clone_from(&entered.group);
    }
    if entered.brand != shown.brand {
        item.brand.clone_from(&entered.brand);
    }
    // A variant keeps the tags that the others do not have.
    item.tags.retain(|tag| entered.tags.contains(tag) || !shown.tags.contains(tag));
    let added = Vec::from_iter(entered.tags.iter().filter(|tag| !item.tags.contains(tag)).cloned());
    item.tags.extend(added);
}
