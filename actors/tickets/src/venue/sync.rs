//! Answers the requests of tills and gates.

use domain::ids::TillId;
use messages::codec::to_body;

use super::bookings::Channel;
use super::recovery::VenueChange;
use super::{Machine, Venue};
use crate::Now;
use crate::code::PublicKey;
use crate::plan::{HallId, Plan, SeatNo};
use crate::refusal::Refusal;
use crate::wire::{Allotment, Fact, News, Report, Request, fitting};

/// Of one machine. Tickets that were signed with an older key no longer admit.
const KEYS_MAX: usize = 8;
/// A till whose database is lost cannot say which of its seats it has sold, so it never gives them back.
const NEVER: u64 = u64::MAX;

impl Venue {
    /// Returns the body of the answer.
    pub fn answer(&mut self, till: TillId, request: Request, now: Now) -> Vec<u8> {
        match request {
            Request::Sync(report) => to_body(&self.sync(till, *report, now)),
            Request::Plan { hall, from } => to_body(&self.part_of_plan(hall, from)),
            Request::Claim(declared) => to_body(&self.claim(till, declared, now)),
            Request::Quote(ids) => to_body(&ids.iter().map(|id| self.quote(*id, now)).collect::<Result<Vec<_>, _>>()),
            Request::Scan { code, scan } => to_body(&Ok::<_, Refusal>(self.scan(&code, scan, now))),
            Request::Find(text) => to_body(&self.find(&text, now)),
            Request::Excuse { ticket, by } => to_body(&self.excuse(ticket, &by, now)),
            Request::Book(wish) => to_body(&self.book(wish, Channel::Till, now)),
            Request::Bookings(text) => to_body(&Ok::<_, Refusal>(self.find_bookings(&text))),
        }
    }

    fn part_of_plan(&self, hall: HallId, from: SeatNo) -> Result<(u64, usize, Plan), Refusal> {
        let hall = self.halls.get(&hall).ok_or(Refusal::NoSession)?;
        let Plan { sections, zones, seats, runs, .. } = &*hall.plan;
        let mut part = Plan { seats: fitting(seats.iter().skip(from as usize)), ..Plan::default() };
        if from == 0 {
            (part.sections, part.zones, part.runs) = (sections.clone(), zones.clone(), runs.clone());
        }
        Ok((hall.version, seats.len(), part))
    }

    pub(super) fn recognise(&mut self, till: TillId, key: PublicKey, now: Now) {
        let keys = self.machines.get(&till).map_or(&[][..], |machine| &machine.keys);
        if keys.last() == Some(&key) {
            return;
        }
        let lost: Vec<_> = self.allotted(till).filter(|_| !keys.is_empty()).map(|seat| (seat, NEVER)).collect();
        let (version, machine) = (self.next_version(), self.machines.or_insert(till, Machine::default));
        machine.keys.retain(|it| *it != key);
        machine.keys.drain(..machine.keys.len().saturating_sub(KEYS_MAX - 1));
        machine.keys.push(key);
        machine.recalled.extend(lost);
        machine.allotment = version;
        self.acknowledged.remove(&till);
        self.note(VenueChange::MachineRecognised { till, key });
        self.publish(now);
    }

    pub(super) fn take_fact(&mut self, till: TillId, fact: Fact, now: Now) {
        match fact {
            Fact::Ended { claim, sold, refunded } => self.end(till, claim, sold, refunded, now),
            Fact::Scanned(grant, scan) => self.scanned(grant, scan, now),
        }
    }

    pub fn sync(&mut self, till: TillId, report: Report, now: Now) -> Result<News, Refusal> {
        self.recognise(till, report.key, now);
        for fact in report.facts {
            self.take_fact(till, fact, now);
        }
        // A version from the future is that of a database which has since been replaced by a backup.
        let known = |version: u64| if version > self.counters.version { 0 } else { version };
        let (usages_from, allotment) = (known(report.usages), known(report.allotment));
        if !report.has_more {
            // A till reports its sales again when it hears of a new run.
            if report.run.map_or(self.informed.contains(&till), |run| run == self.run) {
                self.stop_awaiting(till);
            }
            let acknowledged = self.acknowledged.entry(till).or_default();
            *acknowledged = usages_from.max(*acknowledged);
            self.take_back(till, allotment, &report.busy, now);
            if report.gate.0 > self.machines[&till].gate.0 {
                self.machines.or_insert(till, Machine::default).gate = report.gate;
            }
        }
        let programme = if report.has_named_taxes { &self.programme } else { &self.earlier_programme };
        if report.programme != programme.version {
            return Ok(News { programme: Some(programme.clone()), ..News::default() });
        }
        self.informed.insert(till);
        let machine = &self.machines[&till];
        let changes = self.changes.range((till, usages_from + 1)..=(till, u64::MAX));
        let usages = fitting(changes.clone().map(|(_, id)| &self.usages[id]));
        let seats = || {
            let mut seats = Allotment::new();
            let kept = self.allotted(till).filter(|seat| !machine.recalled.contains_key(seat));
            kept.for_each(|(session, seat)| seats.entry(session).or_default().extend([seat]));
            (machine.allotment, seats)
        };
        Ok(News {
            programme: None,
            run: self.run,
            allotment: (report.allotment != machine.allotment).then(seats),
            has_more: changes.clone().nth(usages.len()).is_some(),
            usages_to: usages.last().map_or(usages_from, |usage| usage.version),
            usages,
            gate: machine.gate,
            last_number: self.counters.numbers.get(&till).copied().unwrap_or(0),
            map: report.watching.and_then(|session| Some((session, self.map(session).ok()?))),
            taken: self
                .taken
                .iter()
                .filter(|(id, _)| self.programme.sessions.contains_key(id))
                .map(|(id, it)| (*id, *it))
                .collect(),
        })
    }
}
