//! Reports the account operations of closed receipts to the store, on connecting and every few seconds after that. This
//! is how a store restored from an old backup recovers what it lost.

use std::time::Duration;

use actix::Message;
use chrono::NaiveDate;
use domain::receipt::Receipt;
use link::requests::TILL_OPERATIONS;
use messages::v1::accounts::{OperationsTaken, Settled, TillOperations};
use messages::v1::receipt::Receipt as Closed;
use tokio::time::Instant;

use super::{Accounts, BACKGROUND_DEADLINE, LookAtAccounts};
use crate::above::ask;
use crate::books::Books;
use crate::desk::Record;
use crate::store::{self, Changes};

/// The interval while connected. A restarted store lets nobody spend points until all its tills have reported, even
/// idle ones.
const TELL_EVERY: Duration = Duration::from_secs(5);
/// Most receipts read for one message; the majority have no operations.
const RECEIPTS_READ_MAX: u64 = 500;
/// A message is full at this many operations: about 300 kB, far below the body limit.
const OPERATIONS_TOLD_MAX: usize = 1_000;

/// Most receipts read while a customer waits.
const RECENT_MAX: u64 = 64;

/// Progress of the reports to the store.
#[derive(Debug, Default)]
pub(super) struct Witness {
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

impl Witness {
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

impl Accounts {
    pub(super) async fn tell_operations(&mut self, books: &Books) {
        let witness = &self.witness;
        if witness.asking || witness.heard.is_some_and(|heard| heard.elapsed() < TELL_EVERY) {
            return;
        }
        let Some((scope, above)) = self.beside(books) else { return };
        let (operations, up_to) = match self.operations_to_tell(books).await {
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
            let taken = ask(Some(&above), TILL_OPERATIONS, &operations, BACKGROUND_DEADLINE).await;
            me.ask(Told { taken, up_to, more }).await.ok();
        });
    }

    /// Starts the report over at once, in case the store has lost something.
    pub(super) fn tell_again(&mut self) {
        let witness = &mut self.witness;
        if !witness.asking {
            (witness.heard, witness.told) = (None, None);
            if let Some(scope) = &self.scope {
                scope.me::<LookAtAccounts>().nudge(LookAtAccounts);
            }
        }
    }

    /// The next report, and the number of the last receipt it covers.
    async fn operations_to_tell(&self, books: &Books) -> Result<(TillOperations, u64), sea_orm::DbErr> {
        let witness = &self.witness;
        let database = &books.database.reader;
        let from = witness.wanted_from.or(books.desk().operations_from);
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
        let open = books.receipt().map(Receipt::account_holds).unwrap_or_default();
        let mark = witness.mark.max(books.desk().store_mark);
        Ok((TillOperations { settled, open, more, mark }, up_to))
    }

    pub(crate) async fn told(&mut self, books: &mut Books, told: Told) {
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
        let desk = books.desk();
        let (from, mark) = (keep_from.or(desk.operations_from), witness.mark.max(desk.store_mark));
        if (from, mark) != (desk.operations_from, desk.store_mark) {
            let kept = Record::OperationsKept { from, mark };
            if let Err(error) = books.commit(Changes::of(vec![kept])).await {
                tracing::warn!(%error, "cannot store the progress of account reports");
            }
        }
        if again && let Some(scope) = &self.scope {
            scope.me::<LookAtAccounts>().nudge(LookAtAccounts);
        }
    }
}

/// The operations of the till's last receipts, after the one numbered `told`. Empty if they cannot be read.
pub(super) fn recent(books: &Books, told: Option<u64>) -> impl Future<Output = Vec<Settled>> + use<> {
    let (database, from) = (books.database.reader.clone(), books.desk().operations_from);
    let after = books.desk().next_sequence.saturating_sub(RECENT_MAX).max(told.unwrap_or(0));
    async move {
        let receipts = Box::pin(store::closed_after(&database, after, RECENT_MAX)).await;
        let receipts = receipts.inspect_err(|error| tracing::warn!(%error, "cannot read the last receipts"));
        receipts.into_iter().flatten().filter_map(|receipt| settled_since(receipt, from)).collect()
    }
}

/// `None` if the receipt has no operations, or is from before the business day `from`.
fn settled_since(receipt: Closed, from: Option<NaiveDate>) -> Option<Settled> {
    let Closed { uid, operator, business_day, accounts: operations, .. } = receipt;
    let counts = !operations.is_empty() && from.is_none_or(|from| business_day >= from);
    counts.then_some(Settled { receipt: uid, operator, business_day, operations })
}
