//! A gate's own decisions. It admits the tickets whose home it is without asking, with or without a line.

use domain::ids::TillId;

use super::{FACTS_MAX, TicketReplica, push};
use crate::VenueTime;
use crate::admission::{self, CodeReader, GateLight, GateScan, GateVerdict, TicketUsage};
use crate::code::TicketGrant;
use crate::ticket::read_number;
use crate::wire::TicketFact;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GateDecision {
    Here(GateVerdict),
    /// The server must decide. If it does not answer, this is the verdict.
    Elsewhere(GateVerdict),
}

impl TicketReplica {
    pub fn judge(&mut self, till: TillId, code: &str, scan: &GateScan, now: VenueTime) -> GateDecision {
        let grant = match admission::read(code, &self.programme, CodeReader::Gate, now) {
            Ok(grant) => grant,
            Err(_) if read_number(code).is_some() => return GateDecision::Elsewhere(GateVerdict::NoLine),
            Err(verdict) => return GateDecision::Elsewhere(verdict),
        };
        let usage = self.usages.get(&grant.id).cloned().unwrap_or_else(|| TicketUsage::new(grant));
        let needs_seat = grant.is_pass() && self.programme.left_today(&grant, scan.at).next().is_some();
        let may_decide_alone = grant.home == Some(till) && self.own.is_open && usage.recalled.is_none() && !needs_seat;
        let gate = self.programme.setup.gate_at(till).cloned().unwrap_or_default();
        let verdict = match admission::check(&usage, &self.programme, &gate, scan) {
            Ok(()) => usage.allows(scan),
            Err(refusal) => refusal,
        };

        if may_decide_alone && self.facts.len() < FACTS_MAX {
            if verdict.light() == GateLight::Green {
                self.record_passage(grant, scan.clone());
            }
            return GateDecision::Here(verdict);
        }

        let home = grant.home.filter(|home| *home != till).and_then(|home| self.programme.setup.gate_at(home));
        GateDecision::Elsewhere(match verdict {
            GateVerdict::Admitted(_) | GateVerdict::Left | GateVerdict::NotInside => {
                home.map_or(GateVerdict::NoLine, |gate| GateVerdict::HomeAway(gate.name.clone()))
            }
            refused => refused,
        })
    }

    /// The usher lets a guest pass on amber.
    pub fn wave_through(&mut self, code: &str, scan: GateScan, now: VenueTime) -> GateVerdict {
        let verdict = if scan.is_exit { GateVerdict::Left } else { GateVerdict::Admitted(None) };
        if let Ok(grant) = admission::read(code, &self.programme, CodeReader::Gate, now)
            && self.facts.len() < FACTS_MAX
        {
            self.record_passage(grant, scan);
        }
        verdict
    }

    /// Remembers what the server has allowed, so that the ticket is refused here even if the line fails next.
    pub fn remember(&mut self, code: &str, scan: GateScan, now: VenueTime) {
        if let Ok(grant) = admission::read(code, &self.programme, CodeReader::Gate, now) {
            let usage = self.usages.or_insert(grant.id, || TicketUsage::new(grant));
            usage.recalled.get_or_insert(0);
            usage.add(scan);
        }
    }

    fn record_passage(&mut self, grant: TicketGrant, scan: GateScan) {
        self.usages.or_insert(grant.id, || TicketUsage::new(grant)).add(scan.clone());
        push(&mut self.facts, TicketFact::Scanned(grant, scan));
    }

    /// A gate that stops in order closes, so that the others admit its tickets without it.
    pub fn open_gate(&mut self, is_open: bool) {
        let (epoch, was_open) = self.own.gate;
        if was_open != is_open {
            self.own.gate = (epoch + 1, is_open);
            self.own.is_open = false;
        }
    }
}
