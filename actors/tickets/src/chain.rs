//! A venue's side of the chain's programme. The crate `ticket_office` keeps that programme at the head office.

pub mod content;
pub mod follower;
pub mod merge;
pub mod wire;
