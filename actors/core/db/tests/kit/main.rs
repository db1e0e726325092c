//! The kit on a real database: a SQLite file, or PostgreSQL where one is given.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

mod counters;
mod failover;
mod files;
mod frozen;
mod leases;
mod months;
mod queries;
mod upgrades;
