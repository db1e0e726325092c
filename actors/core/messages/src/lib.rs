//! The types that cross a crate or node boundary: commands, requests, documents, datasets. Data only, no behaviour.
//!
//! Everything that is sent or stored is in [`v1`] and only grows: a field is added with a default, never renamed, moved
//! or reused. Bodies are MessagePack with field names, so that a week's backlog is still readable after an upgrade.

pub mod v1;

pub use codec;
