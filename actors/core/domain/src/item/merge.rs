//! An item's code is its id, and documents never change. So an item gets another code, or joins its duplicate, by
//! handing all that it has to a successor. Reports read the old code as the new one.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::group::GroupRename;
use super::{BARCODES_MAX, Item, check_barcode};
use crate::ids::ItemCode;
use crate::require;
use crate::validation::{ValidationError, check_count};

/// The catalogue announces these changes, and every feature that names goods follows them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum GoodsChange {
    Item(ItemMerge),
    Group(GroupRename),
    Product(ProductRecode),
}

/// Gives a product with variants another code. The variants keep their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ProductRecode {
    /// It is the code that the product has now.
    pub product: String,
    pub code: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemMerge {
    pub from: ItemCode,
    pub into: ItemCode,
    pub kind: MergeKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MergeKind {
    /// The item that stays keeps its own name, prices and settings.
    Duplicate,
    /// No item has had the code, so the old item's prices go along.
    NewCode,
}

impl ItemMerge {
    /// Returns the item that stays. It is found by the old item's barcodes and code too. `kept` is `None` for a new code.
    pub fn successor(&self, old: &Item, kept: Option<Item>) -> Result<Item, ValidationError> {
        require!(self.from != self.into, "into", "bad-merge-itself");
        let mut kept = kept.unwrap_or_else(|| Item { code: self.into.clone(), ..old.clone() });
        require!(kept.unit == old.unit, "into", "bad-merge-unit");
        require!(kept.gift_card == old.gift_card && kept.service == old.service, "into", "bad-merge-kind");
        require!(kept.deposit.as_ref() != Some(&self.from), "into", "bad-own-deposit");

        let old_code = Some(&old.code.0).filter(|code| check_barcode("", code).is_ok());
        for barcode in old.barcodes.iter().chain(old_code) {
            if !kept.all_barcodes().any(|own| own == barcode) {
                kept.barcodes.push(barcode.clone());
            }
        }
        check_count("into", kept.barcodes.len(), BARCODES_MAX)?;
        for pack in &old.pack_barcodes {
            if !kept.all_barcodes().any(|own| *own == pack.barcode) {
                kept.pack_barcodes.push(pack.clone());
            }
        }
        kept.plu = kept.plu.or(old.plu);
        Ok(kept)
    }

    pub fn follow(&self, code: &mut String) {
        if *code == self.from.0 {
            code.clone_from(&self.into.0);
        }
    }

    /// Follows in a list that has one row for each item. If both items have one, that of the item that stays is kept.
    pub fn follow_rows<T>(&self, rows: &mut Vec<T>, code_of: impl Fn(&mut T) -> Option<&mut String>) {
        if rows.iter_mut().any(|row| code_of(row).is_some_and(|code| *code == self.into.0)) {
            rows.retain_mut(|row| code_of(row).is_none_or(|code| *code != self.from.0));
        }
        rows.iter_mut().filter_map(code_of).for_each(|code| self.follow(code));
    }
}

/// It knows which item stands today for each code that was given up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Successors(BTreeMap<String, String>);

impl Successors {
    /// `merges` has, by each old code, the code into which it went. That one may have been given up since.
    pub fn new(merges: &BTreeMap<String, String>) -> Successors {
        let last = |first: &String| {
            let chain = std::iter::successors(Some(first), |code| merges.get(*code));
            chain.take(merges.len() + 1).last().unwrap_or(first).clone()
        };
        Successors(merges.keys().map(|old| (old.clone(), last(old))).collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Lists each old code with today's.
    pub fn iter(&self) -> impl Iterator<Item = (&String, &String)> {
        self.0.iter()
    }

    pub fn current<'a>(&'a self, code: &'a str) -> &'a str {
        self.0.get(code).map_or(code, String::as_str)
    }

    /// Returns `code` and then the codes that went into it.
    pub fn codes_of<'a>(&'a self, code: &'a str) -> Vec<&'a str> {
        let former = self.0.iter().filter(|(_, current)| *current == code).map(|(old, _)| old.as_str());
        [code].into_iter().chain(former).collect()
    }

    /// Adds the figures of old codes to those of today's.
    pub fn fold<T: Default>(&self, by_code: &mut BTreeMap<String, T>, add: impl Fn(&mut T, T)) {
        for (old, current) in &self.0 {
            if let Some(figures) = by_code.remove(old) {
                add(by_code.entry(current.clone()).or_default(), figures);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::money::Money;
    use crate::quantity::Unit;
    use crate::vat::VatRate;

    fn item(code: &str, barcodes: &[&str]) -> Item {
        let item = Item::new(ItemCode(code.to_owned()), code.to_owned(), Money::ZERO, VatRate::None);
        Item { barcodes: barcodes.iter().map(|barcode| (*barcode).to_owned()).collect(), ..item }
    }

    #[test]
    fn whatever_found_either_item_finds_the_one_that_stays() {
        let merge = ItemMerge { from: ItemCode("A".into()), into: ItemCode("B".into()), kind: MergeKind::Duplicate };
        let old = Item { plu: Some(7), ..item("A", &["1", "2"]) };
        let kept = merge.successor(&old, Some(item("B", &["2", "3"]))).unwrap();
        assert_eq!(kept, Item { plu: Some(7), ..item("B", &["2", "3", "1", "A"]) });
        let weighed = Item { unit: Unit::Kilogram, ..item("B", &[]) };
        assert_eq!(merge.successor(&old, Some(weighed)).unwrap_err().key, "bad-merge-unit");
        let full = Item { barcodes: (0..BARCODES_MAX).map(|number| format!("B{number}")).collect(), ..item("B", &[]) };
        assert!(merge.successor(&old, Some(full)).is_err());
    }

    #[test]
    fn figures_follow_a_code_through_several_merges() {
        let successors = Successors::new(&[("A", "B"), ("B", "C")].map(|(a, b)| (a.to_owned(), b.to_owned())).into());
        let mut sold = BTreeMap::from([("A", 1), ("B", 2), ("D", 4)].map(|(code, sum)| (code.to_owned(), sum)));
        successors.fold(&mut sold, |sum, more| *sum += more);
        assert_eq!(Vec::from_iter(sold), [("C".to_owned(), 3), ("D".to_owned(), 4)]);
        assert_eq!(successors.codes_of("C"), ["C", "A", "B"]);
    }
}
