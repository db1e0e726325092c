//! Adds halls and gives them new plans.

use std::collections::BTreeSet;
use std::sync::Arc;

use domain::require;
use domain::validation::ValidationError;

use super::recovery::VenueChange;
use super::{Hall, Venue};
use crate::VenueTime;
use crate::plan::{HallDesign, HallId, SeatingPlan};
use crate::seats::{SeatMark, SeatSlot};
use crate::setup::check_name;

const HALLS_MAX: usize = 100;
/// A refusal names at most this many seats.
const NAMED_MAX: usize = 10;

#[derive(Clone, Copy)]
struct Renaming<'a> {
    old: &'a str,
    new: &'a str,
}

fn rename(name: &mut String, renamings: &[Renaming]) {
    if let Some(renaming) = renamings.iter().find(|renaming| renaming.old == name) {
        renaming.new.clone_into(name);
    }
}

impl Venue {
    /// Adds a hall, or gives one a new plan, which all its sessions then use (I-T10).
    pub fn put_hall(
        &mut self,
        id: Option<HallId>,
        design: HallDesign,
        now: VenueTime,
    ) -> Result<HallId, ValidationError> {
        check_name(&design.name)?;
        let id = id.filter(|id| self.halls.contains_key(id)).unwrap_or(self.halls.len() as HallId + 1);
        require!(usize::from(id) <= HALLS_MAX, "", "bad-many-rows", max = HALLS_MAX);
        let is_name_free = self.programme.hall_named(&design.name).is_none_or(|named| named == id);
        require!(is_name_free, "", "bad-twice", name = design.name);

        let before = self.halls.get(&id).cloned().unwrap_or_default();
        let plan = before.plan.redesigned(&design)?;
        self.release_dropped_seats(id, &before.plan, &plan, now)?;

        self.add_to_trail(VenueChange::Hall { id, design: Box::new(design.clone()) });
        let hall = Hall { design, version: crate::digest(&plan), plan: Arc::new(plan) };
        self.follow_names(&before, &hall);
        self.halls.insert(id, Arc::new(hall));
        self.publish(now);
        Ok(id)
    }

    /// Unblocks the seats that the new plan lacks. Refuses if one of them is taken in any other way.
    fn release_dropped_seats(
        &mut self,
        hall: HallId,
        old_plan: &SeatingPlan,
        new_plan: &SeatingPlan,
        now: VenueTime,
    ) -> Result<(), ValidationError> {
        let mut blocked = Vec::new();
        let mut needed = BTreeSet::new();
        let sessions = self.sessions.iter().filter(|(_, session)| session.hall == hall && session.is_on_sale(now));
        for (&(session, seat), slot) in sessions.flat_map(|(id, _)| self.slots(*id)) {
            if new_plan.seat(seat).is_some() {
                continue;
            }
            if slot.mark == Some(SeatMark::Blocked) {
                blocked.push((session, seat));
            } else {
                needed.insert(seat);
            }
        }

        let names: Vec<String> = needed.iter().take(NAMED_MAX).map(|seat| old_plan.name_of(*seat)).collect();
        require!(needed.is_empty(), "", "bad-seat-needed", name = names.join(", "), count = needed.len());
        for seat in blocked {
            self.put_slot(seat, SeatSlot::default(), "", now);
        }
        Ok(())
    }

    /// Prices, passes and gates follow a hall or a zone that is renamed, unless another hall still has the old name.
    fn follow_names(&mut self, before: &Hall, after: &Hall) {
        let hall = [Renaming { old: &before.design.name, new: &after.design.name }];
        let mut zones = Vec::new();
        for (old, new) in before.plan.zones.iter().zip(&after.plan.zones) {
            let is_shared = self.programme.halls.values().filter(|head| head.zones.contains(&old.name)).count() > 1;
            if !is_shared {
                zones.push(Renaming { old: &old.name, new: &new.name });
            }
        }
        let hall_and_zones = [&hall[..], &zones].concat();

        let setup = Arc::make_mut(&mut self.setup);
        for price in &mut setup.prices {
            rename(&mut price.zone, &zones);
        }
        for season in &mut setup.seasons {
            rename(&mut season.zone, &zones);
        }
        for pass in &mut setup.passes {
            rename(&mut pass.hall, &hall);
        }
        for event in &mut setup.pretix {
            rename(&mut event.hall, &hall);
        }
        for name in setup.gates.iter_mut().flat_map(|gate| &mut gate.admits) {
            rename(name, &hall_and_zones);
        }
    }
}
