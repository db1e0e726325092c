//! The routes and the queue of a print server.

pub(crate) mod m20261225_print;

pub mod job;
pub mod routing;
