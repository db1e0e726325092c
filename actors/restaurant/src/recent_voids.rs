//! Remembers what was voided lately. A line that is gone may also have been paid, and must then not be cancelled.

use std::collections::VecDeque;

use crate::event::{OrderEvent, OrderFact};
use crate::order::{LineId, LinePick};

/// A busy restaurant voids fewer lines in a day.
const VOIDS_MAX: usize = 1_000;

/// It is in memory only. A dish that it has forgotten is still reported as cooked and on no check.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentVoids(VecDeque<LinePick>);

impl RecentVoids {
    pub(crate) fn note(&mut self, fact: &OrderFact) {
        for event in &fact.events {
            let OrderEvent::Voided(pick, _) = event else { continue };
            if self.0.len() == VOIDS_MAX {
                self.0.pop_front();
            }
            self.0.push_back(*pick);
        }
    }

    /// Counts the voided portions of all lines that have the origin of this one.
    pub(crate) fn portions_of(&self, line: LineId) -> u32 {
        self.0.iter().filter(|(voided, _)| voided.origin == line.origin).map(|(_, count)| count).sum()
    }
}
