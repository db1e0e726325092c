//! The request by which a store hands in its entries, and the child that sends it.

use link::requests::{LinkRequest, Question};
use program::hand_in::{self, EntryCursor, HandInEntries};
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use sea_orm::DatabaseConnection;

use super::entry::ReportEntry;

pub struct HandInEntriesRpc;

impl LinkRequest for HandInEntriesRpc {
    const ID: u32 = 35;
    type Params = HandInEntries<ReportEntry>;
    type Response = EntryCursor;
}

pub(crate) fn sender(reader: DatabaseConnection, upstream: ActorRef<Question>) -> ChildSpec<PeriodicTask> {
    hand_in::sender::<HandInEntriesRpc, _>("restaurant/reporting", "restaurant_entry", reader, upstream)
}
