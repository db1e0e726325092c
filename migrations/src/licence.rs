//! The licence, and the seats of each store.

pub(crate) mod m20261225_licence;

pub mod licence_state;
pub mod licence_store;
