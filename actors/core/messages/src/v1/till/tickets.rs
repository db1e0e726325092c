//! What a box office asks its till to sell.

use serde::{Deserialize, Serialize};

/// Sessions, seats and reservations are named by the numbers that the venue has given them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TicketOrder {
    /// Each seat with its tariff; an empty one is the zone's first.
    Seats {
        session: u32,
        seats: Vec<(u32, String)>,
    },
    Season {
        name: String,
        sessions: Vec<u32>,
        seats: Vec<u32>,
    },
    Pass(String),
    Booking(u32),
}
