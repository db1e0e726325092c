//! What only scripts that were written for earlier releases use.

use messages::v1::till::TicketOrder;

/// Up to 0.1 a box office sold tickets by scanning "tickets:" and the order as JSON.
pub(super) fn ticket_order(scanned: &str) -> Option<TicketOrder> {
    serde_json::from_str(scanned.strip_prefix("tickets:")?).ok()
}
