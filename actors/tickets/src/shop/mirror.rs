//! The shop's copy of a venue: its programme, plans and seat maps. Pages are drawn from it, and the venue decides.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::ids::SessionId;
use crate::plan::{HallId, SeatingPlan};
use crate::programme::Programme;
use crate::seats::{SeatMap, SeatState};
use crate::venue::receipts::ReceiptBacklog;
use crate::wire::SeatAllotment;

/// A large plan travels in several of these.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PlanPart {
    pub(crate) hall: HallId,
    pub(crate) version: u64,
    pub(crate) first_seat: usize,
    pub(crate) seat_count: usize,
    pub(crate) plan: SeatingPlan,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SessionSeats {
    pub(crate) session: SessionId,
    pub(crate) map: SeatMap,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MirrorPart {
    Programme(Arc<Programme>),
    Plan(Arc<PlanPart>),
    Seats(Arc<SessionSeats>),
}

impl MirrorPart {
    /// A part replaces the stored one of the same name.
    pub fn name(&self) -> String {
        match self {
            MirrorPart::Programme(_) => "programme".to_owned(),
            MirrorPart::Plan(part) => format!("plan/{}/{:07}", part.hall, part.first_seat),
            MirrorPart::Seats(seats) => format!("seats/{}", seats.session),
        }
    }

    pub fn is_outdated(&self, programme: &Programme) -> bool {
        match self {
            MirrorPart::Programme(_) => false,
            MirrorPart::Plan(part) => programme.halls.get(&part.hall).is_none_or(|hall| hall.version != part.version),
            MirrorPart::Seats(seats) => !programme.sessions.contains_key(&seats.session),
        }
    }
}

#[derive(Clone, Debug)]
struct MirroredPlan {
    version: u64,
    seat_count: usize,
    plan: Arc<SeatingPlan>,
}

#[derive(Clone, Debug, Default)]
pub struct VenueMirror {
    pub programme: Arc<Programme>,
    pub is_reachable: bool,
    pub backlog: ReceiptBacklog,
    plans: BTreeMap<HallId, MirroredPlan>,
    seats: BTreeMap<SessionId, Arc<SessionSeats>>,
    /// These allotted seats are in no purchase.
    pub allotted: SeatAllotment,
    pub version: i64,
}

impl VenueMirror {
    /// Parts must come in the order in which the venue has sent them.
    pub fn take(&mut self, part: MirrorPart) {
        match part {
            MirrorPart::Programme(programme) => {
                self.seats.retain(|id, _| programme.sessions.contains_key(id));
                self.programme = programme;
            }
            MirrorPart::Plan(part) if part.first_seat == 0 => {
                let PlanPart { hall, version, seat_count, plan, .. } = Arc::unwrap_or_clone(part);
                self.plans.insert(hall, MirroredPlan { version, seat_count, plan: Arc::new(plan) });
            }
            MirrorPart::Plan(part) => {
                if let Some(known) = self.plans.get_mut(&part.hall)
                    && known.version == part.version
                    && known.plan.seats.len() == part.first_seat
                {
                    Arc::make_mut(&mut known.plan).seats.extend_from_slice(&part.plan.seats);
                }
            }
            MirrorPart::Seats(seats) => drop(self.seats.insert(seats.session, seats)),
        }
    }

    /// Returns `None` until all of the present plan has arrived.
    pub fn plan(&self, session: SessionId) -> Option<&Arc<SeatingPlan>> {
        let hall = self.programme.sessions.get(&session)?.hall;
        let MirroredPlan { version, seat_count, plan } = self.plans.get(&hall)?;
        (self.programme.halls.get(&hall)?.version == *version && plan.seats.len() == *seat_count).then_some(plan)
    }

    /// The seats that the shop can sell now are free in it. Without the venue those are only the allotted ones.
    pub fn map(&self, session: SessionId) -> Option<SeatMap> {
        let seat_count = self.plan(session)?.seats.len();
        let mut map = self.seats.get(&session).filter(|seats| seats.map.0.len() == seat_count)?.map.clone();
        if !self.is_reachable {
            map.0 = map.0.replace(SeatState::Free.letter(), &SeatState::Held.letter().to_string());
        }
        for seat in self.allotted.get(&session).into_iter().flatten().filter(|seat| (**seat as usize) < seat_count) {
            map.set(*seat, SeatState::Free);
        }
        Some(map)
    }

    pub fn has_allotted(&self, session: SessionId) -> bool {
        self.allotted.get(&session).is_some_and(|seats| !seats.is_empty())
    }
}
