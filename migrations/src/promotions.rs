//! Promotions and price documents, with their counters and results.

pub(crate) mod m20261226_promotions;

pub mod pricing_change;
pub mod pricing_record;
pub mod promotion_counter;
pub mod promotion_use;
