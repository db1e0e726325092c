//! Online orders and table reservations.
//!
//! The internet meets only the head office, so the [`office`] takes both, and each restaurant fetches them from there.
//! The office prices an order with the menu that the restaurant has last reported, by the restaurant's own rules.
//!
//! Invariants:
//! - I-R10 An online order is cooked at most once. From the moment that it may have reached its restaurant, only the
//!   restaurant decides how it ends.
//! - I-R11 No two reservations hold one table at the same time.

pub mod inbox;
pub mod office;
pub mod order;
pub(crate) mod pages;
pub mod reservation;
pub(crate) mod sync;
mod wire;
