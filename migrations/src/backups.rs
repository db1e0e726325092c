//! The sealed batches of the trail.

pub(crate) mod m20261227_trail;

pub mod trail_batch;
pub mod trail_head;
