//! What an edit would do to sessions and their guests, and whether the planner must be asked first.

use std::collections::BTreeSet;

use crate::VenueTime;
use crate::ids::SessionId;
use crate::programme::Session;
use crate::schedule::SessionCard;
use crate::venue::planning::SessionEdit;

/// A session gets another time, hall or show.
pub(crate) struct SessionMove {
    pub(crate) before: Session,
    pub(crate) after: Session,
    /// This many seats are sold or reserved.
    pub(crate) guests: usize,
}

/// Leaves out the sessions that are over or cancelled, because the venue does not change those.
pub(crate) fn moves_of(
    cards: Vec<SessionCard>,
    ids: &BTreeSet<SessionId>,
    edit: &SessionEdit,
    now: VenueTime,
) -> Vec<SessionMove> {
    let mut moves = Vec::new();
    for card in cards.into_iter().filter(|card| ids.contains(&card.id) && card.session.is_coming(now)) {
        let before = card.session;
        let after = edit.applied_to(&before);
        if after.starts != before.starts || after.hall != before.hall || after.show != before.show {
            moves.push(SessionMove { before, after, guests: card.sold });
        }
    }
    moves
}

/// Only a single session that is known to be empty moves at once, since that is as easily moved back.
pub(crate) fn needs_question(moves: &[SessionMove], has_live_counts: bool) -> bool {
    match moves {
        [] => false,
        [only] => only.guests > 0 || !has_live_counts,
        _ => true,
    }
}
