//! The retail modules that a chain's servers use. One that was not bought is never switched off: it starts a grace.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{SeatPool, StoreShare};
use crate::documents::{Licence, RETAIL};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Modules {
    /// These serve every store.
    of_head_office: Vec<String>,
    /// Since when the chain has been using one that it did not buy.
    pub(super) grace_ms: Option<i64>,
}

impl SeatPool {
    /// Records the modules that the head office's own settings switch on.
    pub fn set_modules(&mut self, modules: &[String]) {
        self.modules.of_head_office = modules.to_vec();
        self.review_modules();
    }

    pub(crate) fn modules_in_use(&self) -> BTreeSet<&String> {
        self.totals.modules.keys().chain(&self.modules.of_head_office).collect()
    }

    /// Starts or ends the grace. Call after a change of the licence or the totals.
    pub(super) fn review_modules(&mut self) {
        let since_ms = self.modules.grace_ms.unwrap_or(self.now_ms());
        self.modules.grace_ms = self.lacks(self.modules_in_use()).then_some(since_ms);
    }

    /// Other stores' modules do not affect a store.
    pub(super) fn module_grace_ms(&self, share: &StoreShare) -> Option<i64> {
        self.modules.grace_ms.filter(|_| self.lacks(share.modules.iter().chain(&self.modules.of_head_office)))
    }

    fn lacks<'a>(&self, modules: impl IntoIterator<Item = &'a String>) -> bool {
        let Some(Licence { products, .. }) = self.terms() else { return false };
        // A chain without shops has bought its modules with another product.
        let with_others = |module: &String| products.values().any(|bought| bought.includes([module]));
        match products.get(RETAIL) {
            Some(bought) => !bought.includes(modules),
            None => !products.is_empty() && !modules.into_iter().all(with_others),
        }
    }
}
