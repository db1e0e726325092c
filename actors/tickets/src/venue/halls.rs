//! Adds and removes halls, and gives them new plans.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use domain::require;
use domain::validation::ValidationError;

use super::Venue;
use super::recovery::VenueChange;
use super::timetable::Hall;
use crate::VenueTime;
use crate::plan::{HallDesign, HallId, SeatAddress, SeatNo, SeatingPlan};
use crate::seats::{SeatMark, SeatSlot};
use crate::setup::check_name;

const HALLS_MAX: usize = 100;
/// A removed hall keeps its id.
const HALL_ID_MAX: HallId = 1_000;
/// A refusal names at most this many seats.
const NAMED_MAX: usize = 10;

fn count_addresses(plan: &SeatingPlan) -> HashMap<SeatAddress<'_>, usize> {
    let mut counts = HashMap::new();
    for seat in plan.seats.iter().filter(|seat| seat.is_drawn()) {
        *counts.entry(seat.address()).or_default() += 1;
    }
    counts
}

/// Each of the `needed` seats must stay, and its ticket must lead to it and to no other.
fn check_needed_seats(needed: &BTreeSet<SeatNo>, old: &SeatingPlan, new: &SeatingPlan) -> Result<(), ValidationError> {
    if needed.is_empty() {
        return Ok(());
    }
    let old_counts = count_addresses(old);
    let new_counts = count_addresses(new);
    let mut dropped = Vec::new();
    let mut relabelled = Vec::new();
    for &number in needed {
        let Some(before) = old.seat(number) else { continue };
        let Some(after) = new.seat(number) else {
            dropped.push(number);
            continue;
        };
        // Row "3" may become "Table 3", and a section that tickets do not name may get another name.
        let keeps_row = [after.row_name(), &after.row].contains(&before.row_name());
        let keeps_number = [after.seat_name(), &after.number].contains(&before.seat_name());
        let keeps_section = before.section == after.section || old.section_of(before).is_empty();
        let gets_namesake = new_counts.get(&after.address()) > old_counts.get(&before.address());
        if !keeps_row || !keeps_number || !keeps_section || gets_namesake {
            relabelled.push(number);
        }
    }

    let names = |seats: &[SeatNo]| Vec::from_iter(seats.iter().take(NAMED_MAX).map(|it| old.name_of(*it))).join(", ");
    require!(dropped.is_empty(), "", "bad-seat-needed", name = names(&dropped), count = dropped.len());
    require!(relabelled.is_empty(), "", "bad-seat-relabelled", name = names(&relabelled), count = relabelled.len());
    Ok(())
}

impl Venue {
    /// Adds a hall, removes one, or gives one a new plan, which all its sessions then use (I-T10).
    pub fn put_hall(
        &mut self,
        id: Option<HallId>,
        design: HallDesign,
        now: VenueTime,
    ) -> Result<HallId, ValidationError> {
        check_name(&design.name)?;
        let id = id
            .filter(|id| self.timetable.halls().contains_key(id))
            .unwrap_or(self.timetable.halls().len() as HallId + 1);
        require!(id <= HALL_ID_MAX, "", "bad-many-rows", max = HALL_ID_MAX);
        require!(self.timetable.other_halls(id).count() < HALLS_MAX, "", "bad-many-rows", max = HALLS_MAX);
        let is_name_free = self.timetable.other_halls(id).all(|other| other.design.name != design.name);
        require!(is_name_free, "", "bad-twice", name = design.name);

        let before = self.timetable.halls().get(&id).cloned().unwrap_or_default();
        require!(!before.design.is_removed || design.is_removed, "", "bad-hall-changed");
        let plan = before.plan.redesigned(&design)?;
        let hall = Hall { design, version: crate::digest(&plan), plan: Arc::new(plan) };
        let setup = if hall.design.is_removed {
            self.check_hall_unused(id, now)?;
            self.timetable.setup_without_hall(id, &before, now)?
        } else {
            self.timetable.setup_with_new_names(id, &before, &hall, now)?
        };
        if !self.is_redoing && !hall.design.is_removed {
            self.timetable.setup().check_office_parts(&setup)?;
        }
        self.release_dropped_seats(id, &before.plan, &hall.plan, now)?;
        let has_seat = |seat| !hall.design.is_removed && hall.plan.seat(seat).is_some();
        self.seat_rules.keep_seats(id, has_seat);

        self.add_to_trail(VenueChange::Hall { id, design: Box::new(hall.design.clone()) });
        self.timetable.put_setup(Arc::new(setup));
        self.timetable.put_hall(id, hall);
        self.publish(now);
        Ok(id)
    }

    fn check_hall_unused(&self, hall: HallId, now: VenueTime) -> Result<(), ValidationError> {
        let sessions =
            self.timetable.sessions().values().filter(|session| session.hall == hall && session.is_coming(now)).count();
        require!(sessions == 0, "", "bad-hall-has-sessions", count = sessions);

        let kept = self.tickets.values().filter(|sold| sold.refunded_by.is_none());
        let passes = kept.map(|sold| &sold.ticket).filter(|ticket| ticket.place().is_none());
        let valid = passes.filter(|pass| pass.grant.hall == hall && now.naive_local() < pass.grant.until).count();
        require!(valid == 0, "", "bad-hall-has-passes", count = valid);
        Ok(())
    }

    /// Unblocks the seats that the new plan lacks. Refuses if it drops or relabels one that is taken in any other way.
    fn release_dropped_seats(
        &mut self,
        hall: HallId,
        old_plan: &SeatingPlan,
        new_plan: &SeatingPlan,
        now: VenueTime,
    ) -> Result<(), ValidationError> {
        let mut blocked = Vec::new();
        let mut needed = BTreeSet::new();
        let sessions =
            self.timetable.sessions().iter().filter(|(_, session)| session.hall == hall && session.is_coming(now));
        for (&(session, seat), slot) in sessions.flat_map(|(id, _)| self.seats.of_session(*id)) {
            if slot.mark != Some(SeatMark::Blocked) || slot.taker.is_some() {
                needed.insert(seat);
            } else if new_plan.seat(seat).is_none() {
                blocked.push((session, seat));
            }
        }

        check_needed_seats(&needed, old_plan, new_plan)?;
        for seat in blocked {
            self.put_slot(seat, SeatSlot::default(), "", now);
        }
        Ok(())
    }
}
