//! A gate's own decisions. It admits the tickets whose home it is without asking, with or without a line.

use domain::ids::TillId;

use super::{Counter, FACTS_MAX, push};
use crate::Now;
use crate::admission::{self, Light, Scan, Usage, Verdict};
use crate::code::Grant;
use crate::wire::Fact;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Judged {
    Here(Verdict),
    /// The server must decide. If it does not answer, this is the verdict.
    Elsewhere(Verdict),
}

impl Counter {
    pub fn judge(&mut self, till: TillId, code: &str, scan: &Scan, now: Now) -> Judged {
        let grant = match admission::read(code, &self.programme, true, now) {
            Ok(grant) => grant,
            Err(verdict) => return Judged::Elsewhere(verdict),
        };
        let usage = self.usages.get(&grant.id).cloned().unwrap_or_else(|| Usage::new(grant));
        let is_mine = grant.home == Some(till) && self.own.is_open && usage.recalled.is_none();
        let gate = self.programme.setup.gate_at(till).cloned().unwrap_or_default();
        let verdict =
            admission::check(&usage, &self.programme, &gate, scan).err().unwrap_or_else(|| usage.allows(scan));
        if is_mine && self.facts.len() < FACTS_MAX {
            if verdict.light() == Light::Green {
                self.pass(grant, scan.clone());
            }
            return Judged::Here(verdict);
        }
        let home = grant.home.filter(|home| *home != till).and_then(|home| self.programme.setup.gate_at(home));
        Judged::Elsewhere(match verdict {
            Verdict::Admitted(_) | Verdict::Left | Verdict::NotInside => {
                home.map_or(Verdict::NoLine, |gate| Verdict::HomeAway(gate.name.clone()))
            }
            refused => refused,
        })
    }

    /// The usher lets a guest pass on amber.
    pub fn wave_through(&mut self, code: &str, scan: Scan, now: Now) -> Verdict {
        let verdict = if scan.is_exit { Verdict::Left } else { Verdict::Admitted(None) };
        match admission::read(code, &self.programme, true, now) {
            Ok(grant) if self.facts.len() < FACTS_MAX => self.pass(grant, scan),
            _ => {}
        }
        verdict
    }

    /// Remembers what the server has allowed, so that the ticket is refused here even if the line fails next.
    pub fn remember(&mut self, code: &str, scan: Scan, now: Now) {
        if let Ok(grant) = admission::read(code, &self.programme, true, now) {
            let usage = self.usages.or_insert(grant.id, || Usage::new(grant));
            usage.recalled.get_or_insert(0);
            usage.add(scan);
        }
    }

    fn pass(&mut self, grant: Grant, scan: Scan) {
        self.usages.or_insert(grant.id, || Usage::new(grant)).add(scan.clone());
        push(&mut self.facts, Fact::Scanned(grant, scan));
    }

    /// A gate that stops in order closes, so that the others admit its tickets without it.
    pub fn open_gate(&mut self, is_open: bool) {
        if self.own.gate.1 != is_open {
            (self.own.gate, self.own.is_open) = ((self.own.gate.0 + 1, is_open), false);
        }
    }
}
