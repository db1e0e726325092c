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
        if is_recalled && usage.recalled.is_none() {
            usage.recalled = Some(version);
        }

        let before = std::mem::replace(&mut usage.version, version);
        if let Some(home) = grant.home {
            self.changes.remove(&(home, before));
            self.changes.insert((home, version), grant.id);
        }
    }

    /// Returns whether the ticket's home gate may still admit it, or may have without saying so yet.
    pub(super) fn is_at_home_gate(&self, grant: &TicketGrant) -> bool {
        let Some(home) = grant.home else { return false };
        if let Some(recalled) = self.usages.get(&grant.id).and_then(|usage| usage.recalled)
            && self.acknowledged.get(&home).is_some_and(|stored| *stored >= recalled)
        {
            // The gate has given the ticket up.
            return false;
        }
        self.machines.get(&home).is_some_and(VenueMachine::is_open_gate)
    }

    /// A gate that is not in the set-up admits to every hall.
    pub fn scan(&mut self, code: &str, scan: GateScan, now: VenueTime) -> GateVerdict {
        let grant = match admission::read(code, &self.programme, CodeReader::Server, now) {
            Ok(grant) => grant,
            Err(verdict) => return verdict,
        };
        let scan = GateScan { at: now.naive_local(), ..scan };
        let unlisted_gate = Gate::default();
        let gate = self.setup.gates.iter().find(|gate| gate.name == scan.gate).unwrap_or(&unlisted_gate);
        let usage = self.usages.get(&grant.id).cloned().unwrap_or_else(|| TicketUsage::new(grant));
        if let Err(verdict) = admission::check(&usage, &self.programme, gate, &scan) {
            return verdict;
        }

        let verdict = usage.allows(&scan);
        if self.is_at_home_gate(&grant) {
            if usage.recalled.is_none() {
                self.change_usage(grant, true, |_| {});
            }
            // The home gate may have let the guest out since, but red is the safer answer.
            if matches!(verdict, GateVerdict::Used(..)) {
                return verdict;
            }
            let home = grant.home.and_then(|till| self.setup.gate_at(till));
            return GateVerdict::HomeAway(home.map(|gate| gate.name.clone()).unwrap_or_default());
        }

        if verdict.light() == GateLight::Green && !usage.has(&scan) {
            self.add_to_trail(VenueChange::Scanned { grant, scan: scan.clone(), is_recalled: true });
            self.change_usage(grant, true, |usage| usage.add(scan));
        }
        verdict
    }

    /// An usher has let a guest in on amber.
    pub fn wave_through(&mut self, code: &str, scan: GateScan, now: VenueTime) -> GateVerdict {
        let verdict = self.scan(code, scan.clone(), now);
        if !matches!(verdict, GateVerdict::HomeAway(_)) {
            return verdict;
        }
        let Ok(grant) = admission::read(code, &self.programme, CodeReader::Server, now) else { return verdict };

        let is_exit = scan.is_exit;
        self.record_passage(grant, GateScan { at: now.naive_local(), ..scan }, now);
        if is_exit { GateVerdict::Left } else { GateVerdict::Admitted(None) }
    }

    /// A guest has passed already. If that should not have been, it is an incident.
    pub(super) fn record_passage(&mut self, grant: TicketGrant, scan: GateScan, now: VenueTime) {
        let usage = self.usages.get(&grant.id);
        if usage.is_some_and(|usage| usage.has(&scan)) {
            return;
        }

        // A refund that is only under way will now be refused.
        let sold = self.tickets.get(&grant.id);
        let incident = if scan.is_exit {
            None
        } else if sold.is_some_and(|sold| sold.refunded_by.is_some() || sold.bar.is_some()) {
            Some(TicketIncident::AdmittedRevoked)
        } else if usage.is_some_and(|usage| usage.allows(&scan).light() == GateLight::Red) {
            Some(TicketIncident::AdmittedTwice)
        } else {
            None
        };
        if let Some(incident) = incident {
            let ticket_name = sold.map(|sold| sold.ticket.logged_name()).unwrap_or_default();
            self.log.incident(now, incident, &scan.gate, ticket_name);
        }

        self.add_to_trail(VenueChange::Scanned { grant, scan: scan.clone(), is_recalled: false });
        self.change_usage(grant, false, |usage| usage.add(scan));
    }
}
