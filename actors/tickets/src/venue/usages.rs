//! What each ticket has been used for, and how much of that its home gate knows.

use std::collections::BTreeMap;
use std::ops::Deref;

use domain::ids::TillId;

use super::sales::SoldTicket;
use crate::admission::{GateScan, TicketUsage};
use crate::code::TicketGrant;
use crate::ids::TicketId;
use crate::tables::{NamedTable, RecordTable};

#[derive(Debug, Default)]
pub(super) struct TicketUsages {
    usages: RecordTable<TicketId, TicketUsage>,
    /// Usages by their home gates and versions.
    changes: BTreeMap<(TillId, u64), TicketId>,
    /// The version up to which each gate has stored its usages, and has reported all that it did before.
    acknowledged: BTreeMap<TillId, u64>,
}

impl Deref for TicketUsages {
    type Target = BTreeMap<TicketId, TicketUsage>;

    fn deref(&self) -> &BTreeMap<TicketId, TicketUsage> {
        &self.usages
    }
}

impl TicketUsages {
    pub(super) fn tables(&mut self) -> Vec<NamedTable<'_>> {
        vec![("usage", &mut self.usages)]
    }

    pub(crate) fn usage_of(&self, grant: TicketGrant) -> TicketUsage {
        self.usages
            .get(&grant.id)
            .map_or_else(|| TicketUsage::new(grant), |usage| TicketUsage { grant, ..usage.clone() })
    }

    pub(super) fn scans_of(&self, sold: &SoldTicket) -> &[GateScan] {
        self.usages.get(&sold.grant().id).map_or(&[], |usage| &usage.scans)
    }

    /// Gives the usage a new version, by which its home gate gets it. Returns the entries that it had before.
    pub(super) fn change(
        &mut self,
        grant: TicketGrant,
        version: u64,
        is_recalled: bool,
        change: impl FnOnce(&mut TicketUsage),
    ) -> Vec<GateScan> {
        let usage = self.usages.or_insert(grant.id, || TicketUsage::new(grant));
        let entries_before = usage.entries().cloned().collect();
        change(usage);
        if is_recalled && usage.recalled.is_none() {
            usage.recalled = Some(version);
        }

        let before = std::mem::replace(&mut usage.version, version);
        if let Some(home) = grant.home {
            self.changes.remove(&(home, before));
            self.changes.insert((home, version), grant.id);
        }
        entries_before
    }

    /// A new code has no home gate, and takes over the scans of the old one.
    pub(super) fn add_new_code(&mut self, grant: TicketGrant, scans: Vec<GateScan>) {
        self.usages.insert(grant.id, TicketUsage { scans, ..TicketUsage::new(grant) });
    }

    /// Lists what a gate has not stored yet, oldest first.
    pub(super) fn changed_since(&self, gate: TillId, version: u64) -> impl Iterator<Item = &TicketUsage> {
        self.changes.range((gate, version + 1)..=(gate, u64::MAX)).map(|(_, id)| &self.usages[id])
    }

    pub(super) fn acknowledge(&mut self, gate: TillId, version: u64) {
        let acknowledged = self.acknowledged.entry(gate).or_default();
        *acknowledged = version.max(*acknowledged);
    }

    /// The gate has lost its database.
    pub(super) fn forget_acknowledged(&mut self, gate: TillId) {
        self.acknowledged.remove(&gate);
    }

    /// Tells whether this gate has stored that it must no longer admit the ticket by itself.
    pub(super) fn is_given_up(&self, id: TicketId, gate: TillId) -> bool {
        let recalled = self.usages.get(&id).and_then(|usage| usage.recalled);
        recalled.is_some_and(|recalled| self.acknowledged.get(&gate).is_some_and(|stored| *stored >= recalled))
    }

    pub(super) fn retain(&mut self, is_needed: impl Fn(&TicketGrant) -> bool) {
        self.usages.retain(|_, usage| is_needed(&usage.grant));
        self.index();
    }

    pub(super) fn index(&mut self) {
        let change = |usage: &TicketUsage| Some(((usage.grant.home?, usage.version), usage.grant.id));
        self.changes = self.usages.values().filter_map(change).collect();
    }
}
