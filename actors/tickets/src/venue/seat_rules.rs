//! Seats that are kept in every session of a hall: a broken one, an agent's, or those that a till sells offline.
//!
//! The rules are applied to a session once, so a seat that the manager releases there stays free.

use std::collections::{BTreeMap, BTreeSet};

use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

use super::Venue;
use super::recovery::VenueChange;
use crate::VenueTime;
use crate::ids::SessionId;
use crate::plan::{HallId, SeatNo};
use crate::seats::{SeatMark, SeatRef, SeatSlot};
use crate::tables::{NamedTable, RecordTable};

/// A till gets its seats this long before the start. That covers a server that is down for a weekend.
const ALLOTMENT_LEAD: TimeDelta = TimeDelta::days(3);

/// Says which rules a session has had.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum RuleStage {
    BlocksAndQuotas,
    Allotments,
}

impl RuleStage {
    fn of(mark: &SeatMark) -> RuleStage {
        if matches!(mark, SeatMark::Allotted(_)) { RuleStage::Allotments } else { RuleStage::BlocksAndQuotas }
    }
}

#[derive(Debug, Default)]
pub struct SeatRules {
    marks: RecordTable<(HallId, SeatNo), SeatMark>,
    stages: RecordTable<SessionId, RuleStage>,
}

impl SeatRules {
    pub(super) fn tables(&mut self) -> Vec<NamedTable<'_>> {
        vec![("seat_rule", &mut self.marks), ("rule_stage", &mut self.stages)]
    }

    pub fn of_hall(&self, hall: HallId) -> BTreeMap<SeatMark, BTreeSet<SeatNo>> {
        let mut rules: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for ((_, seat), mark) in self.marks.range((hall, 0)..=(hall, SeatNo::MAX)) {
            rules.entry(mark.clone()).or_default().insert(*seat);
        }
        rules
    }

    pub(crate) fn allot_again_later(&mut self, id: SessionId) {
        if let Some(stage) = self.stages.get_mut(id) {
            *stage = RuleStage::BlocksAndQuotas;
        }
    }

    pub(super) fn is_blocked(&self, hall: HallId, seat: SeatNo) -> bool {
        self.marks.get(&(hall, seat)) == Some(&SeatMark::Blocked)
    }

    pub(super) fn keep_seats(&mut self, hall: HallId, has_seat: impl Fn(SeatNo) -> bool) {
        self.marks.retain(|(of_hall, seat), _| of_hall != hall || has_seat(seat));
    }

    /// If the session stays, it gets the rules anew.
    pub(super) fn forget_session(&mut self, id: SessionId) {
        self.stages.remove(id);
    }
}

impl Venue {
    pub fn seat_rules(&self) -> &SeatRules {
        &self.seat_rules
    }

    /// Without a mark, the seats' rules end. Coming sessions follow, except where a seat is taken.
    pub fn put_seat_rule(
        &mut self,
        hall: HallId,
        seats: &BTreeSet<SeatNo>,
        mark: Option<&SeatMark>,
        by: &str,
        now: VenueTime,
    ) {
        let mut ended = BTreeMap::new();
        for seat in seats {
            let before = match mark {
                Some(mark) => self.seat_rules.marks.insert((hall, *seat), mark.clone()),
                None => self.seat_rules.marks.remove((hall, *seat)),
            };
            ended.extend(before.filter(|before| Some(before) != mark).map(|before| (*seat, before)));
        }
        self.add_to_trail(VenueChange::SeatRule { hall, seats: seats.clone(), mark: mark.cloned() });
        if self.is_redoing {
            return;
        }

        let coming =
            self.timetable.sessions().iter().filter(|(_, session)| session.hall == hall && session.is_coming(now));
        for id in Vec::from_iter(coming.map(|(id, _)| *id)) {
            let kept = ended.iter().filter(|(seat, mark)| self.seats.slot((id, **seat)).mark.as_ref() == Some(mark));
            let kept: BTreeSet<SeatNo> = kept.map(|(seat, _)| *seat).collect();
            if !kept.is_empty() {
                self.unmark(id, &kept, by, now);
            }
            if let Some(mark) = mark.filter(|mark| self.seat_rules.stages.get(&id) >= Some(&RuleStage::of(mark))) {
                self.mark_free_seats(id, seats, mark, now);
            }
        }
        self.apply_seat_rules(now);
    }

    pub(super) fn apply_seat_rules(&mut self, now: VenueTime) {
        if self.seat_rules.marks.is_empty() || self.is_redoing || self.machines.require_reports().is_err() {
            return;
        }
        for (id, session) in self.programme().sessions.iter().filter(|(_, session)| session.is_coming(now)) {
            let is_near = session.is_on_sale(now) && session.starts - ALLOTMENT_LEAD <= now.naive_local();
            // Seats that are on their way back from a till cannot be allotted yet.
            let is_recalled = || {
                self.machines.all().values().any(|till| till.recalled.range((*id, 0)..(*id + 1, 0)).next().is_some())
            };
            let due = if is_near && !is_recalled() { RuleStage::Allotments } else { RuleStage::BlocksAndQuotas };
            let done = self.seat_rules.stages.get(id).copied();
            if done >= Some(due) {
                continue;
            }
            for (mark, seats) in self.seat_rules.of_hall(session.hall) {
                let stage = RuleStage::of(&mark);
                if done < Some(stage) && stage <= due {
                    self.mark_free_seats(*id, &seats, &mark, now);
                }
            }
            self.seat_rules.stages.insert(*id, due);
        }
    }

    /// A seat that is refunded or given back stays off sale if it has been blocked for good since.
    pub(super) fn vacated_slot(&self, (session, seat): SeatRef) -> SeatSlot {
        let is_blocked = self
            .timetable
            .sessions()
            .get(&session)
            .is_some_and(|session| self.seat_rules.is_blocked(session.hall, seat));
        SeatSlot { mark: is_blocked.then_some(SeatMark::Blocked), taker: None }
    }

    fn mark_free_seats(&mut self, id: SessionId, seats: &BTreeSet<SeatNo>, mark: &SeatMark, now: VenueTime) {
        let is_free = |seat: &SeatNo| self.check_seat((id, *seat), |slot| slot == SeatSlot::default()).is_ok();
        let free: BTreeSet<SeatNo> = seats.iter().copied().filter(is_free).collect();
        if !free.is_empty()
            && let Err(refusal) = self.mark(id, &free, mark, "", now)
        {
            tracing::warn!(session = id, refusal = refusal.code(), "a standing rule cannot keep its seats");
        }
    }
}
