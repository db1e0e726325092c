//! A venue's records, sales and history.

pub(crate) mod m20261226_tickets;

pub mod record;
