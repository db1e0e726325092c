//! Licensing: documents, time, the head office's pool and a store's leases.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

mod chain;
mod documents;
mod leases;
mod pool;
mod registry;
mod restore;
mod time;
