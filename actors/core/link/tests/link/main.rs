//! The link as its users meet it: real databases in files, real sockets, both ends in one process.

#![allow(
    unreachable_pub,
    clippy::unwrap_used,
    reason = "a test binary: nothing is exported, and a failed step is a failed test"
)]

#[path = "../../../../../tests/faultproxy.rs"]
mod faultproxy;

mod datasets;
mod documents;
mod faults;
mod faulty_dial;
mod golden;
mod hostile;
mod keys;
mod meeting;
mod mending;
mod office;
mod recovery;
mod requests;
mod rules;
mod script;
mod simulation;
mod skew;
mod slow;
mod storm;
mod strangers;
mod tables;
mod wire;
mod world;
