//! Online orders and table reservations.
//!
//! The internet meets only the head office, so the [`office`] takes both, and each restaurant fetches them from there.
//! The office prices an order with the menu that the restaurant has last reported, by the restaurant's own rules.
//!
//! Invariants:
//! - I-R10 An online order is cooked at most once. From the moment that it may have reached its restaurant, only the
//!   restaurant decides how it ends.
//! - I-R11 No two reservations hold one table at the same time.
//!
//! Must never: cook an order, or know a till.

pub mod office;
mod pages;

pub use self::pages::relay::store_routes;
