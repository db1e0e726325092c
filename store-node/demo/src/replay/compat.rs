//! What only scripts that were written for earlier releases use.

use messages::v1::till::TicketOrder;

/// Up to 0.1 a box office sold tickets by scanning "tickets:" and the order as JSON.
pub(super) fn ticket_order(scanned: &str) -> Option<TicketOrder> {
    serde_json::from_str(scanned.strip_prefix("tickets:")?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scanned_order_of_tickets_is_still_understood() {
        let order = TicketOrder::Seats { session: 3, seats: vec![(7, "Adult".to_owned())] };
        assert_eq!(ticket_order(r#"tickets:{"seats":{"session":3,"seats":[[7,"Adult"]]}}"#), Some(order));
        assert_eq!(ticket_order("tickets:7"), None);
    }
}
