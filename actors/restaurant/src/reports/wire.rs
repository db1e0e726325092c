//! The request by which a store hands in its entries.
//!
//! The link's documents come only from tills, and are committed in another database than orders are. So the store
//! keeps no queue and no acknowledgements: the head office says how far it has read the store's table, and takes each
//! id once. Whichever of the two was restored, sending again is always right.

use link::requests::LinkRequest;
use sea_orm::FromQueryResult;
use serde::{Deserialize, Serialize};

use super::entry::ReportEntry;

/// One request is one transaction at the head office.
pub(super) const ENTRIES_MAX: usize = 500;

pub(super) struct HandInEntriesRpc;

impl LinkRequest for HandInEntriesRpc {
    const ID: u32 = 35;
    type Params = HandInEntries;
    /// The head office has committed all entries up to this one.
    type Response = EntryCursor;
}

/// Names a row of the store's table. The default is before the first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, FromQueryResult)]
pub(super) struct EntryCursor {
    pub(super) position: i64,
    /// This random number differs if a restored store has given the position to another row.
    pub(super) mark: i64,
}

/// Without entries it only asks for the cursor.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct HandInEntries {
    /// The entries are taken only if this is the head office's cursor, or the very beginning.
    pub(super) after: EntryCursor,
    pub(super) entries: Vec<ReportEntry>,
    pub(super) last: EntryCursor,
}
