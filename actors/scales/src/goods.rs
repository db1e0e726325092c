//! A snapshot of the goods that scales may sell, at one version of the store's catalogue.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use domain::barcode::in_store::InStoreRules;
use domain::ids::ItemCode;
use messages::v1::catalogue::{BARCODE_RULES, ITEMS, Item};
use messages::v1::scales::{ScaleDepartment, Scales};
use messages::v1::settings::TILL_SETTINGS;

/// These datasets concern scales. The items must come last.
pub(crate) const DATASETS: [&str; 3] = [TILL_SETTINGS, BARCODE_RULES, ITEMS];

#[derive(Clone, Debug, Default)]
pub struct ScaleGoods {
    /// The version of the items dataset.
    pub version: u64,
    /// The versions of all datasets that it was made from.
    pub read: [u64; DATASETS.len()],
    /// Only items that have a scale number.
    pub items: BTreeMap<ItemCode, Arc<Item>>,
    /// Scale numbers that several items share.
    pub shared_numbers: BTreeSet<u32>,
    /// How the tills read labels.
    pub rules: InStoreRules,
    pub plan: Scales,
}

impl ScaleGoods {
    /// Look for numbers that several items share; call it when items have changed.
    pub fn find_shared_numbers(&mut self) {
        let mut seen = BTreeSet::new();
        let numbers = self.items.values().filter_map(|item| item.plu);
        self.shared_numbers = numbers.filter(|number| !seen.insert(*number)).collect();
    }

    /// Returns the plan for this department's scales. Without one they stay as they are.
    pub fn department(&self, name: &str) -> Option<ScaleDepartment> {
        if name.is_empty() && self.plan.departments.is_empty() {
            return Some(ScaleDepartment::default());
        }
        self.plan.departments.iter().find(|department| department.name == name).cloned()
    }
}
