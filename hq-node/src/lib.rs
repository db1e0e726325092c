//! The head office: knows every receipt of the chain, and tells every till what to sell.
//!
//! One process, one database (`hq.sqlite`), one tree of supervised actors ([`tree`]), one port for people, machines and
//! the stores' links; or several processes that share a PostgreSQL database, each with some of the roles (`cluster`).
//! [`node::HqNode`] starts it within the current process, so a demo, a replay or a test can have a head office on its
//! own thread.
//!
//! Invariants:
//! - HQ-1 Settings are read whole and checked before a port is opened; an unknown key is refused.
//! - HQ-2 Every route has a guard, or is named as open in its feature's routes.
//! - HQ-3 A page reads sums, never receipts.
//!
//! Must never: dial a store, or keep any state outside its database.

pub mod cluster;
pub mod commands;
mod drivers;
pub mod estate;
pub mod features;
mod front;
pub mod intake;
mod items_in_use;
mod known_nodes;
mod managing;
mod moving_in;
pub mod node;
mod owner_pages;
pub mod pools;
pub mod reports;
mod restaurant_losses;
pub mod rights;
pub mod settings;
mod ticket_pricing;
pub mod tiers;
pub mod tree;

/// From now on this process reaches no other node, no service and no device.
pub fn begin_rehearsal() {
    runtime::rehearsal::begin();
    devices::port::bar_all();
}

/// Writes a line for the person who starts a node. Unlike the standard macro, it survives a log on a full disk.
#[macro_export]
macro_rules! tell_operator {
    ($($words:tt)*) => {{
        use std::io::Write;
        writeln!(std::io::stderr(), $($words)*).ok();
    }};
}
