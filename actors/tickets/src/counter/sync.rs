//! What a till reports to its server, and what it does with the answer. One report is under way at a time.

use std::sync::Arc;

use super::Counter;
use crate::Now;
use crate::code::Signer;
use crate::plan::{HallId, Plan};
use crate::ticket::Ticket;
use crate::wire::{Fact, News, Report, fitting};

impl Counter {
    pub fn report(&self) -> Report {
        let facts = fitting(self.facts.values());
        Report {
            key: Signer::new(&self.own.seed).key(),
            has_more: facts.len() < self.facts.len(),
            facts,
            programme: self.programme.version,
            allotment: self.own.allotment,
            usages: self.own.usages,
            busy: self.busy(),
            gate: self.own.gate,
            watching: self.watching,
        }
    }

    pub fn lost_line(&mut self) {
        (self.is_online, self.map) = (false, None);
    }

    /// The server has taken the first `reported` facts. Returns whether to report again at once.
    pub fn heard(&mut self, reported: usize, news: News, now: Now) -> bool {
        for key in Vec::from_iter(self.facts.keys().take(reported).copied()) {
            self.facts.remove(key);
        }
        if let Some(programme) = news.programme {
            self.allotted.retain(|session, _| programme.sessions.contains_key(session));
            self.usages.retain(|_, usage| usage.grant.until.date() >= now.date_naive());
            *self.programme = programme;
            return true;
        }
        let mut own = self.own.clone();
        let is_urgent = news.allotment.is_some() || !news.usages.is_empty() || !self.facts.is_empty();
        if let Some((version, mut seats)) = news.allotment {
            // The server does not know of these sales yet.
            let sold =
                self.facts.values().flat_map(|fact| if let Fact::Ended { sold, .. } = fact { &sold[..] } else { &[] });
            for (session, seat) in sold.map(|(ticket, _)| ticket).filter_map(Ticket::place) {
                seats.entry(session).or_default().remove(&seat);
            }
            (own.allotment, *self.allotted) = (version, seats);
        }
        for mut usage in news.usages {
            self.usages.get(&usage.grant.id).into_iter().flat_map(|it| &it.scans).for_each(|it| usage.add(it.clone()));
            self.usages.insert(usage.grant.id, usage);
        }
        (own.usages, own.last_number) = (news.usages_to, own.last_number.max(news.last_number));
        if news.gate.0 >= own.gate.0 && news.gate != own.gate {
            // It was written off, or has lost its database.
            (own.gate.0, own.is_open) = (news.gate.0 + 1, false);
        }
        own.is_open |= own.gate.1 && news.gate == own.gate && !news.has_more;
        if own != *self.own {
            *self.own = own;
        }
        (self.is_online, self.map, self.taken) = (true, news.map, news.taken);
        is_urgent
    }

    /// A hall whose plan is missing or out of date.
    pub fn lacks_plan(&self) -> Option<HallId> {
        let mut halls = self.programme.halls.iter();
        halls
            .find(|(id, head)| self.plans.get(id).is_none_or(|(version, _)| *version != head.version))
            .map(|(id, _)| *id)
    }

    pub fn put_plan(&mut self, hall: HallId, version: u64, plan: Plan) {
        self.plans.insert(hall, (version, Arc::new(plan)));
    }
}
