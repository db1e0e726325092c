//! The database kit: connections, queries, bulk writes and leases, and the logs that every feature writes to.
//!
//! Every statement runs through [`QueryExt`]. Build it from an entity of `migrations`; write it out with [`sql`] only
//! for a report, a measured hot path, or what the query builder cannot say.
//!
//! Must never: know a feature's tables, or hold a rule of the shop.

pub mod backup;
pub mod bulk;
pub mod changes;
pub mod counters;
pub mod database;
pub mod filter;
pub mod frozen;
pub mod incidents;
pub mod json;
pub mod lease;
pub mod lookup;
pub mod months;
pub mod node_settings;
pub mod partitions;
mod positional_row;
pub mod postgres;
mod query;
pub mod records;
mod schema;
#[cfg(feature = "scratch")]
pub mod scratch;
pub mod secrets;
pub mod sqlite_error;
mod sqlite_options;
pub mod trail;
pub mod writes;

pub use query::{Executor, QueryExt, RawSql, SelectExt, insert_all, keep_existing, sql};
pub use schema::NodeSchema;
