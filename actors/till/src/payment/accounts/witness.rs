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
use crate::storage::store::{self, TillChanges};
use crate::till_state::TillState;
use crate::till_status::JournalRecord;
use crate::upstream::ask;

/// The interval while connected. A restarted store lets nobody spend points until all its tills have reported, even
/// idle ones.
const REPORT_INTERVAL: Duration = Duration::from_secs(5);
/// Most receipts read for one message; the majority have no operations.
const RECEIPTS_READ_MAX: u64 = 500;
/// A message is full at this many operations: about 300 kB, far below the body limit.
const REPORTED_OPERATIONS_MAX: usize = 1_000;

/// Most receipts read while a customer waits.
const RECENT_MAX: u64 = 64;

/// Progress of the reports to the store.
#[derive(Debug, Default)]
pub(super) struct OperationReporter {
    is_in_flight: bool,
    /// When the store last answered. `None`: the next report is due at once, as after a lost connection.
    answered_at: Option<Instant>,
    /// The last receipt reported; `None`: start from the first one the store needs.
    pub(super) last_reported: Option<u64>,
    /// The store has asked for everything from this day on, overriding what it asked for earlier.
    wanted_from: Option<NaiveDate>,
    /// The highest mark of the store's book seen since start-up.
    mark: u64,
}

impl OperationReporter {
    pub(super) fn note_mark(&mut self, mark: u64) {
        self.mark = self.mark.max(mark);
    }
}

/// The store's answer to a report.
///
/// Sender: the till's own task. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub(crate) struct Told {
    /// This is `None` if the store did not answer.
    taken: Option<OperationsTaken>,
    up_to: u64,
    more: bool,
}

impl TillAccounts {
    pub(super) async fn report_operations(&mut self, till_state: &TillState) {
        let reporter = &self.reporter;
        if reporter.is_in_flight || reporter.answered_at.is_some_and(|at| at.elapsed() < REPORT_INTERVAL) {
            return;
        }
        let Some((scope, upstream)) = self.background_link(till_state) else { return };
        let (operations, up_to) = match self.next_report(till_state).await {
            Ok(operations) => operations,
            Err(error) => {
                tracing::warn!(%error, "cannot read the account operations of closed receipts");
                return;
            }
        };

        let more = operations.more;
        self.reporter.is_in_flight = true;
        let me = scope.me::<Told>();
        scope.spawn(async move {
            let taken = ask::<TillOperationsRpc>(Some(&upstream), &operations, BACKGROUND_DEADLINE).await;
            me.ask(Told { taken, up_to, more }).await.ok();
        });
    }

    /// Starts the report over at once, in case the store has lost something.
    pub(super) fn restart_report(&mut self) {
        let reporter = &mut self.reporter;
        if !reporter.is_in_flight {
            reporter.answered_at = None;
            reporter.last_reported = None;
            if let Some(scope) = &self.scope {
                scope.me::<LookAtAccounts>().tell_lossy(LookAtAccounts);
            }
        }
    }

    /// Returns the next report, and the number of the last receipt it covers.
    async fn next_report(&self, till_state: &TillState) -> Result<(TillOperations, u64), sea_orm::DbErr> {
        let reporter = &self.reporter;
        let database = &till_state.database.reader;
        let from = reporter.wanted_from.or(till_state.status().operations_from);
        let after = match reporter.last_reported {
            Some(last_reported) => last_reported,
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
            if operations >= REPORTED_OPERATIONS_MAX {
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
        let mark = reporter.mark.max(till_state.status().store_mark);
        Ok((TillOperations { settled, open, more, mark }, up_to))
    }

    pub(crate) async fn on_reported(&mut self, till_state: &mut TillState, answer: Told) {
        let Told { taken, up_to, more } = answer;
        let reporter = &mut self.reporter;
        reporter.is_in_flight = false;
        let Some(OperationsTaken { keep_from, tell_from, mark }) = taken else {
            // After reconnecting, report everything again: the store may have lost some of it.
            reporter.answered_at = None;
            reporter.last_reported = None;
            return;
        };

        reporter.note_mark(mark);
        reporter.last_reported = Some(up_to);
        reporter.answered_at = Some(Instant::now());
        if tell_from.is_some() && reporter.wanted_from != tell_from {
            reporter.wanted_from = tell_from;
            reporter.last_reported = None;
            reporter.answered_at = None;
        } else if more {
            reporter.answered_at = None;
        } else {
            reporter.wanted_from = None;
        }
        let is_due_again = reporter.answered_at.is_none();

        let status = till_state.status();
        let from = keep_from.or(status.operations_from);
        let mark = reporter.mark.max(status.store_mark);
        if (from, mark) != (status.operations_from, status.store_mark) {
            let progress = JournalRecord::OperationsKept { from, mark };
            if let Err(error) = till_state.commit(TillChanges::of(vec![progress])).await {
                tracing::warn!(%error, "cannot store the progress of account reports");
            }
        }
        if is_due_again && let Some(scope) = &self.scope {
            scope.me::<LookAtAccounts>().tell_lossy(LookAtAccounts);
        }
    }
}

/// Reads the operations of the till's last receipts after `last_reported`. Returns none if they cannot be read.
pub(super) fn recent(
    till_state: &TillState,
    last_reported: Option<u64>,
) -> impl Future<Output = Vec<ReceiptSettlement>> + use<> {
    let database = till_state.database.reader.clone();
    let from = till_state.status().operations_from;
    let after = till_state.status().next_sequence.saturating_sub(RECENT_MAX).max(last_reported.unwrap_or(0));
    async move {
        let receipts = Box::pin(store::closed_after(&database, after, RECENT_MAX)).await;
        let receipts = receipts.inspect_err(|error| tracing::warn!(%error, "cannot read the last receipts"));
        receipts.into_iter().flatten().filter_map(|receipt| settled_since(receipt, from)).collect()
    }
}

/// Returns `None` if the receipt has no operations, or is from before the business day `from`.
fn settled_since(receipt: Closed, from: Option<NaiveDate>) -> Option<ReceiptSettlement> {
    let Closed { uid, operator, business_day, at, accounts: operations, .. } = receipt;
    let at_ms = Some(at.timestamp_millis());
    let counts = !operations.is_empty() && from.is_none_or(|from| business_day >= from);
    counts.then_some(ReceiptSettlement { receipt: uid, operator, business_day, at_ms, operations })
}
