//! The items as they will be after the move, and the ways in which other tills' files name them.

use std::collections::{BTreeMap, HashMap};

use db::Executor;
use domain::barcode;
use domain::item::Item;
use domain::validation_error;
use domain::vat::VatRate;
use imports::FlowError;
use link::datasets;
use messages::v1::catalogue::ITEMS;
use messages::v1::settings::TaxRules;

use crate::ports::ItemOrigins;

/// So many items take about 300 MB.
const ITEMS_MAX: u64 = 250_000;
/// The commonest rate is taken from so many items.
const RATE_SAMPLE: usize = 2_000;

#[derive(Clone, Copy, PartialEq)]
enum IndexEntry {
    One(usize),
    /// Several items have the key, so it finds none.
    Shared,
}

#[derive(Default)]
struct ItemKeyIndex(HashMap<String, IndexEntry>);

impl ItemKeyIndex {
    fn add(&mut self, key: String, at: usize) {
        if !key.is_empty() {
            let entry = self.0.entry(key).or_insert(IndexEntry::One(at));
            *entry = if *entry == IndexEntry::One(at) { *entry } else { IndexEntry::Shared };
        }
    }

    fn find(&self, key: &str) -> Option<usize> {
        match self.0.get(key)? {
            IndexEntry::One(at) => Some(*at),
            IndexEntry::Shared => None,
        }
    }
}

#[derive(Default)]
pub struct ItemLookup {
    items: Vec<Item>,
    by_code: HashMap<String, usize>,
    /// Its keys have only the letters and digits of codes, in lower case.
    by_loose_code: ItemKeyIndex,
    by_barcode: ItemKeyIndex,
    /// Tills join a name and its variant with different signs, so its keys have none.
    by_name: ItemKeyIndex,
    /// The earlier till has another SKU than its code for each of these items.
    old_skus: HashMap<String, String>,
}

impl ItemLookup {
    pub(crate) async fn read(db: &dyn Executor) -> Result<ItemLookup, FlowError> {
        if datasets::read::count(db, ITEMS).await? > ITEMS_MAX {
            return Err(validation_error!("", "move-many-items", max = ITEMS_MAX).into());
        }
        let mut lookup = ItemLookup::default();
        datasets::read::scan(db, ITEMS, |_, item| lookup.put(item)).await?;
        Ok(lookup)
    }

    /// It replaces the item with the same code, which is then found by its earlier name too.
    pub fn put(&mut self, item: Item) {
        let at = *self.by_code.entry(item.code.0.clone()).or_insert(self.items.len());
        self.by_loose_code.add(sheets::key(&item.code.0), at);
        self.by_name.add(sheets::key(&item.name), at);
        for text in &item.barcodes {
            self.by_barcode.add(barcode::key(text), at);
        }
        match self.items.get_mut(at) {
            Some(stored) => *stored = item,
            None => self.items.push(item),
        }
    }

    pub(crate) fn learn_skus(&mut self, origins: &ItemOrigins) {
        let renamed = origins.values().filter(|origin| !origin.sku.is_empty() && origin.sku != origin.code);
        self.old_skus.extend(renamed.map(|origin| (origin.code.clone(), origin.sku.clone())));
    }

    /// Returns the rate for goods that are not among the items: that of the first class, or else the commonest one.
    pub(crate) fn usual_rate(&self, taxes: &TaxRules) -> Option<VatRate> {
        let commonest = || {
            let mut counts = BTreeMap::<VatRate, usize>::new();
            self.items.iter().take(RATE_SAMPLE).for_each(|item| *counts.entry(item.vat).or_default() += 1);
            counts.into_iter().max_by_key(|(_, count)| *count).map(|(rate, _)| rate)
        };
        taxes.classes.first().map(|class| class.rate()).or_else(commonest)
    }

    pub fn all(&self) -> &[Item] {
        &self.items
    }

    pub fn get(&self, code: &str) -> Option<&Item> {
        self.by_code.get(code).map(|at| &self.items[*at])
    }

    pub(crate) fn with_code(&self, code: &str) -> Option<&Item> {
        self.get(code).or_else(|| self.by_loose_code.find(&sheets::key(code)).map(|at| &self.items[at]))
    }

    pub(crate) fn with_barcode(&self, text: &str) -> Option<&Item> {
        self.by_barcode.find(&barcode::key(text)).map(|at| &self.items[at])
    }

    pub(crate) fn with_name(&self, name: &str) -> Option<&Item> {
        self.by_name.find(&sheets::key(name)).map(|at| &self.items[at])
    }

    /// Finds the item of a sold line. Variants and other items may share the code that the line has, so the name tells them apart.
    pub(crate) fn sold_as(&self, code: &str, name: &str) -> Option<&Item> {
        let by_code = self.with_code(code).or_else(|| self.with_barcode(code));
        let is_sibling = |named: &&Item| {
            by_code.is_none_or(|coded| coded.variant_of.is_some() && coded.variant_of == named.variant_of)
                || self.old_skus.get(&named.code.0).is_some_and(|sku| sku == code)
        };
        let may_differ = by_code.is_none_or(|coded| coded.variant_of.is_some() || coded.name != name);
        may_differ.then(|| self.with_name(name)).flatten().filter(is_sibling).or(by_code)
    }
}
