//! What the server knows of a till's report while it takes the facts one by one.
//!
//! A ticket is not corrected if a later fact of the till overrules it. The kitchen has had that fact's ticket already,
//! and would be told of a version that was never wanted.

use std::collections::BTreeSet;

use crate::event::{OrderEvent, OrderFact};
use crate::order::{LineId, LinePick};
use crate::recent_voids::RecentVoids;

pub(crate) struct TillBacklog<'a> {
    pub(crate) voids: &'a RecentVoids,
    /// These follow the fact that is being taken.
    pub(crate) later: &'a [OrderFact],
    /// The till has ordered these lines in another form than the server's, and that is not corrected.
    pub(super) in_other_form: BTreeSet<LineId>,
    /// The kitchen has heard of these lines only from the till.
    pub(super) unknown_to_kitchen: BTreeSet<LineId>,
    /// The till has ordered these lines for one table and the server for another, and that is not corrected.
    pub(super) at_two_tables: BTreeSet<LineId>,
}

impl<'a> TillBacklog<'a> {
    pub(crate) fn new(voids: &'a RecentVoids) -> TillBacklog<'a> {
        TillBacklog {
            voids,
            later: &[],
            in_other_form: BTreeSet::new(),
            unknown_to_kitchen: BTreeSet::new(),
            at_two_tables: BTreeSet::new(),
        }
    }

    pub(super) fn overrules_form(&self, wanted: LinePick) -> bool {
        self.later_events().any(|event| match event {
            OrderEvent::Changed { pick, .. } | OrderEvent::Voided(pick, _) => *pick == wanted,
            _ => false,
        })
    }

    pub(super) fn overrules_place(&self, wanted: LinePick) -> bool {
        self.later_events().any(|event| match event {
            OrderEvent::Moved { pick, .. } | OrderEvent::Voided(pick, _) => *pick == wanted,
            _ => false,
        })
    }

    fn later_events(&self) -> impl Iterator<Item = &OrderEvent> {
        self.later.iter().flat_map(|fact| &fact.events)
    }
}
