//! A store hands in the rows of a feature's own table to the head office.
//!
//! The link's documents come only from tills, and are committed in another database than these rows are. So the store
//! keeps no queue and no acknowledgements: the head office says how far it has read the store's table, and takes each
//! id once. Whichever of the two was restored, sending again is always right.

mod receiving;
mod sending;

use sea_orm::FromQueryResult;
use serde::{Deserialize, Serialize};

pub use receiving::HandInTables;
pub use sending::sender;

/// One request is one transaction at the head office.
const ENTRIES_MAX: usize = 500;

/// Names a row of the store's table. The default is before the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, FromQueryResult)]
pub struct EntryCursor {
    position: i64,
    /// This random number differs if a restored store has given the position to another row.
    mark: i64,
}

/// Without entries it only asks for the cursor, up to which the head office has committed all entries.
#[derive(Debug, Serialize, Deserialize)]
pub struct HandInEntries<E> {
    /// The entries are taken only if this is the head office's cursor, or the very beginning.
    after: EntryCursor,
    entries: Vec<E>,
    last: EntryCursor,
}
