//! A venue's records, sales and history.

pub(crate) mod m20261226_tickets;
pub(crate) mod m20270101_chain_tickets;
pub(crate) mod m20270101_ticket_channels;
pub(crate) mod m20270101_ticket_entries;
pub(crate) mod m20270101_ticket_shop;
pub(crate) mod m20270107_purchase_customers;

pub mod record;

pub use m20270101_ticket_entries::{EARLIER_ENTRIES, EARLIER_SESSIONS};
