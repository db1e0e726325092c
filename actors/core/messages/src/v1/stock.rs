//! How much of an item the stores have, as a till asks for it.

use chrono::{DateTime, FixedOffset};
use domain::ids::ItemCode;
use domain::quantity::Quantity;
use serde::{Deserialize, Serialize};

/// An answer names at most this many stores.
pub const STORES_MAX: usize = 30;

/// Repeat: yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskStock {
    pub item: ItemCode,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemStock {
    /// The figures are those of the head office's books at this moment.
    pub as_of: DateTime<FixedOffset>,
    /// The head office did not answer, so these are the last figures that the store had.
    pub is_last_known: bool,
    /// The store that asks comes first. The others follow if they have any, those with the most first.
    pub stores: Vec<StoreStock>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreStock {
    pub store: String,
    pub name: String,
    pub on_hand: Quantity,
    /// This part of it is promised to customers' orders.
    pub reserved: Quantity,
}

/// Customers' open orders at a store still wait for this much of an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reservation {
    pub store: String,
    pub item: String,
    pub quantity: Quantity,
}

/// Selects reservations. A field that is `None` does not narrow them.
#[derive(Clone, Copy, Debug, Default)]
pub struct ReservationFilter<'a> {
    pub store: Option<&'a str>,
    /// It has at most 1,000 codes.
    pub items: Option<&'a [String]>,
}
