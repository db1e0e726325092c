//! The supervised children of a store's machines, in starting order. Those of features come from [`crate::features`].
//!
//! Till and server are two nodes, each with its own database and tree, even if one process runs both: a store server
//! that fails must not stop the till next to it.

pub mod screen_options;
mod server_node;
mod tiles;
mod till_node;

pub use till_node::till_peer;

pub use crate::store_deps::StoreDeps;
