//! The changes to items and taxes that make our rules agree with the earlier till's. Each can be made twice.

use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::money::{Money, Price};
use domain::quantity::Unit;
use domain::receipt::{PriceVat, VatRounding};
use domain::tax::{Tax, TaxClass, TaxClassId};
use domain::vat::VatRate;
use messages::v1::settings::TaxRules;
use program::items::StorePrices;
use program::taxes::TaxSections;
use serde::{Deserialize, Serialize};

pub use super::tax_causes::ItemTax;
use crate::catalogue::ItemLookup;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProofFix {
    /// Without a store, the taxes of the chain are changed.
    Taxes {
        store: Option<StoreId>,
        change: TaxChange,
    },
    Items(Vec<ItemFix>),
    StorePrices(StorePrices),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TaxChange {
    Prices(PriceVat),
    Rounding(VatRounding),
    ClassRate { class: TaxClassId, rate: VatRate },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ItemFix {
    pub code: String,
    pub change: ItemCorrection,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ItemCorrection {
    Price(Price),
    Tax(ItemTax),
    Unit(Unit),
    AllowDiscounts,
    Add { name: String, price: Price, tax: ItemTax, unit: Unit },
}

impl TaxChange {
    pub fn apply(&self, rules: &mut TaxRules) {
        match self {
            TaxChange::Prices(prices) => rules.price_vat = *prices,
            TaxChange::Rounding(rule) => rules.vat_rounding = *rule,
            TaxChange::ClassRate { class, rate } => {
                let known = Vec::from_iter(rules.classes.iter().flat_map(|class| class.taxes.clone()));
                rules
                    .classes
                    .iter_mut()
                    .filter(|known| known.id == *class)
                    .for_each(|class| set_rate(class, *rate, &known));
            }
        }
    }
}

/// Adds or removes the tax that makes the difference, if there is such a one among `known`. Otherwise the largest
/// tax takes the difference.
fn set_rate(class: &mut TaxClass, rate: VatRate, known: &[Tax]) {
    let now = class.rate().millionths();
    let gap = rate.millionths().abs_diff(now);
    let is_gap = |tax: &Tax| tax.rate.millionths() == gap && !tax.has_days();
    let is_new = |tax: &&Tax| class.taxes.iter().all(|own| !own.repeats(tax));
    if gap == 0 {
        return;
    }
    if rate.millionths() < now
        && let Some(extra) = class.taxes.iter().position(is_gap)
    {
        class.taxes.remove(extra);
    } else if let Some(missing) = known.iter().filter(is_new).find(|tax| is_gap(tax) && rate.millionths() > now) {
        class.taxes.push(missing.clone());
    } else if let Some(largest) = class.taxes.iter_mut().max_by_key(|tax| tax.rate)
        && let Some(millionths) = (largest.rate.millionths() + rate.millionths()).checked_sub(now)
    {
        largest.rate = VatRate::Percent { millionths };
    } else {
        class.taxes = vec![Tax::new(class.name.clone(), rate)];
    }
}

impl ItemFix {
    /// Returns `None` if the item is gone, or would not be valid.
    pub fn applied(&self, items: &ItemLookup) -> Option<Item> {
        let taxed = |tax: &ItemTax, item| Item { vat: tax.rate, tax_class: tax.class.clone(), ..item };
        let stored = items.get(&self.code).cloned();
        let item = match &self.change {
            ItemCorrection::Price(price) => Item { price: *price, ..stored? },
            ItemCorrection::Tax(tax) => taxed(tax, stored?),
            ItemCorrection::Unit(unit) => Item { unit: *unit, ..stored? },
            ItemCorrection::AllowDiscounts => Item { discountable: true, ..stored? },
            // The receipts spell one code in two ways.
            ItemCorrection::Add { .. } if stored.is_none() && items.with_code(&self.code).is_some() => return None,
            ItemCorrection::Add { name, price, tax, unit } => stored.unwrap_or_else(|| {
                let blank = Item::new(ItemCode(self.code.clone()), name.clone(), Money::ZERO, VatRate::None);
                taxed(tax, Item { price: *price, unit: *unit, ..blank })
            }),
        };
        domain::item::check(&item).is_ok().then_some(item)
    }
}

impl ProofFix {
    /// Makes the fix in memory. Returns the codes of the items that it has changed.
    pub fn apply_to_items(&self, items: &mut ItemLookup) -> Vec<String> {
        let ProofFix::Items(fixes) = self else { return Vec::new() };
        let mut codes = Vec::new();
        for fix in fixes {
            if let Some(item) = fix.applied(items) {
                codes.push(fix.code.clone());
                items.put(item);
            }
        }
        codes
    }

    /// A store that lacks taxes of its own gets them, with only the class that is changed.
    pub fn apply_to_taxes(&self, sections: &mut TaxSections) {
        let ProofFix::Taxes { store, change } = self else { return };
        let of_chain = sections.get(&None).cloned().unwrap_or_default();
        let rules = sections.entry(store.clone()).or_insert(TaxRules { classes: Vec::new(), ..of_chain.clone() });
        if let TaxChange::ClassRate { class, .. } = change
            && rules.class(class).is_none()
        {
            rules.classes.extend(of_chain.class(class).cloned());
        }
        change.apply(rules);
    }

    pub fn apply_to_prices(&self, prices: &mut StorePrices) {
        if let ProofFix::StorePrices(fixed) = self {
            add_prices(prices, fixed.clone());
        }
    }
}

pub(crate) fn add_prices(prices: &mut StorePrices, newer: StorePrices) {
    for (store, of_store) in newer {
        prices.entry(store).or_default().extend(of_store);
    }
}
