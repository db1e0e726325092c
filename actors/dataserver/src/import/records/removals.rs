//! What a file removes without naming the items. A removal spares whatever a later record gives.

use std::collections::HashMap;

use domain::barcode;

use super::stage::Staged;
use crate::import::hash;

/// Barcodes and products of one file; each takes about 30 bytes of memory.
pub(super) const REMOVALS_MAX: usize = 1_000_000;

/// The position of each removal, as in [`Staged`].
#[derive(Default)]
pub(super) struct Removals {
    pub(super) all_items: u64,
    pub(super) all_barcodes: u64,
    prefixes: HashMap<u64, u64>,
    barcodes: HashMap<u64, u64>,
}

impl Removals {
    pub(super) fn prefix(&mut self, prefix: &str, position: u64) {
        self.prefixes.insert(hash(prefix), position);
    }

    pub(super) fn barcode(&mut self, text: &str, position: u64) {
        self.barcodes.insert(hash(barcode::key(text.trim())), position);
    }

    pub(super) fn count(&self) -> usize {
        self.prefixes.len() + self.barcodes.len() + usize::from(self.all_items + self.all_barcodes > 0)
    }

    pub(super) fn apply(&self, code: &str, staged: &mut Staged) {
        if self.count() == 0 {
            return;
        }
        let prefixes = (1..=code.len()).filter(|_| !self.prefixes.is_empty()).filter_map(|end| code.get(..end));
        let removals = prefixes.filter_map(|prefix| self.prefixes.get(&hash(prefix)));
        if removals.chain([&self.all_items]).any(|at| *at > staged.named_at) {
            staged.item = None;
        }
        if let Some(item) = &mut staged.item {
            item.barcodes.retain(|text| {
                let removed_at = self.barcodes.get(&hash(barcode::key(text))).copied().unwrap_or(0);
                staged.given_at.get(text).copied().unwrap_or(0) >= removed_at.max(self.all_barcodes)
            });
        }
    }
}
