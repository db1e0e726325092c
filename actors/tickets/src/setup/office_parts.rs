//! The parts of a venue's set-up that the head office keeps.

use std::collections::{BTreeMap, BTreeSet};

use domain::require;
use domain::validation::ValidationError;
use serde::{Deserialize, Serialize};

use super::{RefundRule, Show, ShowId, TicketPrice, VenueSetup};

/// Each is the time of the last save in Unix milliseconds, so it also grows across a restore.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChainRevisions {
    /// It is 0 for a venue that follows nothing.
    pub programme: i64,
    pub membership: i64,
}

impl ChainRevisions {
    pub(crate) fn is_ahead_of(self, other: ChainRevisions) -> bool {
        self.programme > other.programme || self.membership > other.membership
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OfficeParts {
    pub(crate) revisions: ChainRevisions,
    /// These two have the head office's ids by name. The venue keeps ids of its own, which its reports go by.
    pub shows: BTreeMap<String, ShowId>,
    pub scales: BTreeMap<String, u32>,
    /// Without it only the names of those scales are the head office's.
    pub(crate) has_prices: bool,
    pub(crate) refunds: BTreeSet<String>,
    pub(crate) tariffs: BTreeSet<String>,
}

pub(crate) fn name_with_id(ids: &BTreeMap<String, u32>, id: u32) -> Option<&String> {
    ids.iter().find(|(_, known)| **known == id).map(|(name, _)| name)
}

impl OfficeParts {
    pub(crate) fn sets_prices_of(&self, scale: &str) -> bool {
        self.has_prices && self.scales.contains_key(scale)
    }
}

impl VenueSetup {
    pub(crate) fn prices_in(&self, scale: &str) -> Vec<&TicketPrice> {
        self.prices.iter().filter(|price| price.scale == scale).collect()
    }

    pub(crate) fn refunds_in(&self, rules: &str) -> Vec<&RefundRule> {
        self.refunds.iter().filter(|rule| rule.rules == rules).collect()
    }

    /// Removes the head office's shows, refund rules and prices, and returns them.
    pub(crate) fn take_office_rows(&mut self) -> VenueSetup {
        let parts = &self.from_office;
        VenueSetup {
            shows: self.shows.extract_if(.., |show| parts.shows.contains_key(&show.name)).collect(),
            refunds: self.refunds.extract_if(.., |rule| parts.refunds.contains(&rule.rules)).collect(),
            prices: self.prices.extract_if(.., |price| parts.sets_prices_of(&price.scale)).collect(),
            ..VenueSetup::default()
        }
    }

    pub(crate) fn prepend_rows(&mut self, rows: VenueSetup) {
        self.shows.splice(..0, rows.shows);
        self.refunds.splice(..0, rows.refunds);
        self.prices.splice(..0, rows.prices);
    }

    /// Refuses an edit of anything that the head office keeps (I-T14).
    pub(crate) fn check_office_parts(&self, edited: &VenueSetup) -> Result<(), ValidationError> {
        let parts = &self.from_office;
        for name in parts.shows.keys() {
            let is_named = |show: &&Show| show.name == *name;
            require!(edited.shows.iter().filter(is_named).eq(self.show(name)), "", "bad-from-office", name = name);
        }
        for name in parts.scales.keys().filter(|name| self.has_scale(name)) {
            let has_same_prices = self.prices_in(name) == edited.prices_in(name);
            let is_kept = if parts.has_prices { has_same_prices } else { edited.has_scale(name) };
            require!(is_kept, "", "bad-from-office", name = name);
        }
        for name in &parts.refunds {
            require!(self.refunds_in(name) == edited.refunds_in(name), "", "bad-from-office", name = name);
        }
        for name in &parts.tariffs {
            require!(self.tariff_rules.get(name) == edited.tariff_rules.get(name), "", "bad-from-office", name = name);
        }
        Ok(())
    }
}
