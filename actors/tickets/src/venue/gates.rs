//! Admission at the server: tickets that come to another gate than their home, and what the gates have done alone.

use super::recovery::VenueChange;
use super::{Venue, VenueMachine};
use crate::VenueTime;
use crate::admission::{self, CodeReader, GateLight, GateScan, GateVerdict, TicketUsage};
use crate::code::TicketGrant;
use crate::reports::TicketIncident;
use crate::setup::Gate;

impl Venue {
    /// Every change of a usage goes through here, so that its home gate learns of it.
    pub(super) fn change_usage(
        &mut self,
        grant: TicketGrant,
        is_recalled: bool,
        change: impl FnOnce(&mut TicketUsage),
    ) {
        let version = self.next_version();
        let usage = self.usages.or_insert(grant.id, || TicketUsage::new(grant));
        change(usage);
        usage.recalled = usage.recalled.or(is_recalled.then_some(version));
        let before = std::mem::replace(&mut usage.version, version);
        if let Some(home) = grant.home {
            self.changes.remove(&(home, before));
            self.changes.insert((home, version), grant.id);
        }
    }

    /// Whether its home gate may still admit it, or may have without saying so yet.
    pub(super) fn is_at_home_gate(&self, grant: &TicketGrant) -> bool {
        let recalled = self.usages.get(&grant.id).and_then(|usage| usage.recalled);
        grant.home.is_some_and(|home| {
            let has_given_up =
                recalled.zip(self.acknowledged.get(&home)).is_some_and(|(asked, stored)| *stored >= asked);
            self.machines.get(&home).is_some_and(VenueMachine::is_open_gate) && !has_given_up
        })
    }

    /// A gate that is not in the set-up admits to every hall.
    pub fn scan(&mut self, code: &str, scan: GateScan, now: VenueTime) -> GateVerdict {
        let grant = match admission::read(code, &self.programme, CodeReader::Server, now) {
            Ok(grant) => grant,
            Err(verdict) => return verdict,
        };
        let scan = GateScan { at: now.naive_local(), ..scan };
        let any = Gate::default();
        let gate = self.setup.gates.iter().find(|gate| gate.name == scan.gate).unwrap_or(&any);
        let usage = self.usages.get(&grant.id).cloned().unwrap_or_else(|| TicketUsage::new(grant));
        if let Err(verdict) = admission::check(&usage, &self.programme, gate, &scan) {
            return verdict;
        }
        let verdict = usage.allows(&scan);
        if self.is_at_home_gate(&grant) {
            if usage.recalled.is_none() {
                self.change_usage(grant, true, |_| {});
            }
            let home = grant.home.and_then(|till| self.setup.gate_at(till)).map(|gate| gate.name.clone());
            // The home gate may have let the guest out since, but red is the safer answer.
            return if matches!(verdict, GateVerdict::Used(..)) {
                verdict
            } else {
                GateVerdict::HomeAway(home.unwrap_or_default())
            };
        }
        if verdict.light() == GateLight::Green && !usage.has(&scan) {
            self.note(VenueChange::Scanned { grant, scan: scan.clone(), is_recalled: true });
            self.change_usage(grant, true, |usage| usage.add(scan));
        }
        verdict
    }

    /// An usher has let a guest in on amber.
    pub fn wave_through(&mut self, code: &str, scan: GateScan, now: VenueTime) -> GateVerdict {
        match (self.scan(code, scan.clone(), now), admission::read(code, &self.programme, CodeReader::Server, now)) {
            (GateVerdict::HomeAway(_), Ok(grant)) => {
                let verdict = if scan.is_exit { GateVerdict::Left } else { GateVerdict::Admitted(None) };
                self.scanned(grant, GateScan { at: now.naive_local(), ..scan }, now);
                verdict
            }
            (verdict, _) => verdict,
        }
    }

    /// A guest has passed already. If that should not have been, it is an incident.
    pub(super) fn scanned(&mut self, grant: TicketGrant, scan: GateScan, now: VenueTime) {
        let usage = self.usages.get(&grant.id);
        if usage.is_some_and(|usage| usage.has(&scan)) {
            return;
        }
        // A refund that is only under way will now be refused.
        let sold = self.tickets.get(&grant.id);
        let incident = match usage {
            _ if scan.is_exit => None,
            _ if sold.is_some_and(|sold| sold.refunded_by.is_some() || sold.bar.is_some()) => {
                Some(TicketIncident::AdmittedRevoked)
            }
            usage => usage
                .filter(|usage| usage.allows(&scan).light() == GateLight::Red)
                .map(|_| TicketIncident::AdmittedTwice),
        };
        if let Some(incident) = incident {
            self.log.incident(
                now,
                incident,
                &scan.gate,
                sold.map(|sold| sold.ticket.logged_name()).unwrap_or_default(),
            );
        }
        self.note(VenueChange::Scanned { grant, scan: scan.clone(), is_recalled: false });
        self.change_usage(grant, false, |usage| usage.add(scan));
    }
}
