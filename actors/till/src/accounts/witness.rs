//! Reports the account operations of closed receipts to the store, on connecting and every few seconds after that. This
//! is how a store restored from an old backup recovers what it lost.

use std::time::Duration;

use actix::Message;
use chrono::NaiveDate;
use domain::receipt::OpenReceipt;
use link::requests::TillOperationsRpc;
use messages::v1::accounts::{OperationsTaken, ReceiptSettlement, TillOperations};
use messages::v1::receipt::Receipt as Closed;
use tokio::time::Instant;

use super::{BACKGROUND_DEADLINE, LookAtAccounts, TillAccounts};
use crate::store::{self, TillChanges};
use crate::till_state::TillState;
use crate::till_status::JournalRecord;
use crate::upstream::ask;

/// The interval while connected. A restarted store lets nobody spend points until all its tills have reported, even
/// idle ones.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);
/// Most receipts read for one message; the majority have no operations.
const RECEIPTS_READ_MAX: u64 = 500;
/// A message is full at this many operations: about 300 kB, far below the body limit.
const OPERATIONS_TOLD_MAX: usize = 1_000;

/// Most receipts read while a customer waits.
const RECENT_MAX: u64 = 64;

/// Progress of the reports to the store.
#[derive(Debug, Default)]
pub(super) struct OperationReporter {
    asking: bool,
    /// When the store last answered. `None`: the next report is due at once, as after a lost connection.
    heard: Option<Instant>,
    /// The last receipt reported; `None`: start from the first one the store needs.
    pub(super) told: Option<u64>,
    /// The store has asked for everything from this day on, overriding what it asked for earlier.
    wanted_from: Option<NaiveDate>,
    /// The highest mark of the store's book seen since start-up.
    mark: u64,
}

impl OperationReporter {
    pub(super) fn saw(&mut self, mark: u64) {
        self.mark = self.mark.max(mark);
    }
}

/// The store's answer to a report.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Told {
    /// None: it did not answer.
    taken: Option<OperationsTaken>,
    up_to: u64,
    more: bool,
}

impl TillAccounts {
    pub(super) async fn report_operations(&mut self, till_state: &TillState) {
        let witness = &self.witness;
        if witness.asking || witness.heard.is_some_and(|heard| heard.elapsed() < REPORT_INTERVAL) {
            return;
        }
        let Some((scope, upstream)) = self.background_link(till_state) else { return };
        let (operations, up_to) = match self.operations_to_tell(till_state).await {
            Ok(operations) => operations,
            Err(error) => {
                tracing::warn!(%error, "cannot read the account operations of closed receipts");
                return;
            }
        };
        let more = operations.more;
        self.witness.asking = true;
        let me = scope.me::<Told>();
        scope.spawn(async move {
            let taken = ask::<TillOperationsRpc>(Some(&upstream), &operations, BACKGROUND_DEADLINE).await;
            me.ask(Told { taken, up_to, more }).await.ok();
        });
    }

    /// Starts the report over at once, in case the store has lost something.
    pub(super) fn restart_report(&mut self) {
        let witness = &mut self.witness;
        if !witness.asking {
            (witness.heard, witness.told) = (None, None);
            if let Some(scope) = &self.scope {
                scope.me::<LookAtAccounts>().tell_lossy(LookAtAccounts);
            }
        }
    }

    /// The next report, and the number of the last receipt it covers.
    async fn operations_to_tell(&self, till_state: &TillState) -> Result<(TillOperations, u64), sea_orm::DbErr> {
        let witness = &self.witness;
        let database = &till_state.database.reader;
        let from = witness.wanted_from.or(till_state.status().operations_from);
        let after = match witness.told {
            Some(told) => told,
            None => match from {
                Some(from) => store::last_before(database, from).await?,
                None => 0,
            },
        };
        let receipts = store::closed_after(database, after, RECEIPTS_READ_MAX).await?;
        let mut more = u64::try_from(receipts.len()).is_ok_and(|read| read == RECEIPTS_READ_MAX);
        let mut up_to = after;
        let mut settled = Vec::new();
        let mut operations = 0;
        for receipt in receipts {
            if operations >= OPERATIONS_TOLD_MAX {
                more = true;
                break;
            }
            up_to = receipt.sequence;
            if let Some(receipt) = settled_since(receipt, from) {
                operations += receipt.operations.len();
                settled.push(receipt);
            }
        }
        let open = till_state.receipt().map(OpenReceipt::account_holds).unwrap_or_default();
        let mark = witness.mark.max(till_state.status().store_mark);
        Ok((TillOperations { settled, open, more, mark }, up_to))
    }

    pub(crate) async fn on_reported(&mut self, till_state: &mut TillState, told: Told) {
        let Told { taken, up_to, more } = told;
        let witness = &mut self.witness;
        witness.asking = false;
        let Some(OperationsTaken { keep_from, tell_from, mark }) = taken else {
            // After reconnecting, report everything again: the store may have lost some of it.
            (witness.heard, witness.told) = (None, None);
            return;
        };
        witness.saw(mark);
        (witness.told, witness.heard) = (Some(up_to), Some(Instant::now()));
        if tell_from.is_some() && witness.wanted_from != tell_from {
            (witness.wanted_from, witness.told, witness.heard) = (tell_from, None, None);
        } else if more {
            witness.heard = None;
        } else {
            witness.wanted_from = None;
        }
        let again = witness.heard.is_none();
        let status = till_state.status();
        let from = keep_from.or(status.operations_from);
        let mark = witness.mark.max(status.store_mark);
        if (from, mark) != (status.operations_from, status.store_mark) {
            let kept = JournalRecord::OperationsKept { from, mark };
            if let Err(error) = till_state.commit(TillChanges::of(vec![kept])).await {
                tracing::warn!(%error, "cannot store the progress of account reports");
            }
        }
        if again && let Some(scope) = &self.scope {
            scope.me::<LookAtAccounts>().tell_lossy(LookAtAccounts);
        }
    }
}

/// The operations of the till's last receipts, after the one numbered `told`. Empty if they cannot be read.
pub(super) fn recent(
    till_state: &TillState,
    told: Option<u64>,
) -> impl Future<Output = Vec<ReceiptSettlement>> + use<> {
    let database = till_state.database.reader.clone();
    let from = till_state.status().operations_from;
    let after = till_state.status().next_sequence.saturating_sub(RECENT_MAX).max(told.unwrap_or(0));
    async move {
        let receipts = Box::pin(store::closed_after(&database, after, RECENT_MAX)).await;
        let receipts = receipts.inspect_err(|error| tracing::warn!(%error, "cannot read the last receipts"));
        receipts.into_iter().flatten().filter_map(|receipt| settled_since(receipt, from)).collect()
    }
}

/// `None` if the receipt has no operations, or is from before the business day `from`.
fn settled_since(receipt: Closed, from: Option<NaiveDate>) -> Option<ReceiptSettlement> {
    let Closed { uid, operator, business_day, accounts: operations, .. } = receipt;
    let counts = !operations.is_empty() && from.is_none_or(|from| business_day >= from);
    counts.then_some(ReceiptSettlement { receipt: uid, operator, business_day, operations })
}
