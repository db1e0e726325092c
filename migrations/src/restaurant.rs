//! A restaurant's orders and sales.

pub(crate) mod m20261225_restaurant;

pub mod record;
