//! What the till keeps in its database, and how it gets it back.

pub(crate) mod copies;
pub mod records;
pub(crate) mod recovery;
pub mod retention;
pub(crate) mod store;
pub(crate) mod wire;
