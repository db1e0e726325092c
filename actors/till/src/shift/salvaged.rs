//! Adds to the open shift the receipts and cash movements that an earlier machine of this till has made in it. The store
//! has taken them from that machine's disk, and the drawer has their cash.

use std::time::Duration;

use db::writes::Writes;
use link::requests::{MovedCashRpc, SalvagedReceiptsRpc};
use messages::v1::receipt::Receipt;
use messages::v1::requests::{AskSalvaged, MovedCash};
use sea_orm::DbErr;

use crate::storage::recovery::add_to_shift;
use crate::storage::store::{self, ReceiptEnd, ReceiptOutcome};
use crate::till_state::TillState;
use crate::upstream::ask;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const PAGES_MAX: usize = 2_000;

impl TillState {
    /// No failure here keeps a shift open. The report Reconcile then shows what its Z report lacks.
    pub(crate) async fn take_salvaged(&mut self) {
        let is_idle = self.receipt().is_none() && !self.has_unfinished_work() && !self.settings.training;
        let Some(shift) = self.status().shift.as_ref().filter(|_| is_idle) else { return };
        let mut question = AskSalvaged { shift: shift.number, after: 0 };
        let Some(moved) = ask::<MovedCashRpc>(self.upstream.as_ref(), &shift.number, ANSWER_TIMEOUT).await else {
            return;
        };
        if (moved.cash_in > shift.cash_in || moved.cash_out > shift.cash_out)
            && let Err(error) = self.add_moved_cash(moved).await
        {
            return tracing::warn!(%error, "salvaged cash movements cannot be added to the shift");
        }
        for _ in 0..PAGES_MAX {
            let answer = ask::<SalvagedReceiptsRpc>(self.upstream.as_ref(), &question, ANSWER_TIMEOUT).await;
            let receipts = answer.unwrap_or_default();
            let Some(last) = receipts.last() else { break };
            question.after = last.sequence;
            if let Err(error) = self.add_salvaged(receipts).await {
                return tracing::warn!(%error, "salvaged receipts cannot be added to the shift");
            }
        }
    }

    async fn add_moved_cash(&mut self, at_store: MovedCash) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        let mut state = store::load(&transaction).await?.state;
        if let Some(shift) = &mut state.status.shift {
            shift.cash_in = shift.cash_in.max(at_store.cash_in);
            shift.cash_out = shift.cash_out.max(at_store.cash_out);
        }
        let mut writes = Writes::new(&transaction);
        store::write_state(&mut writes, &state).await?;
        writes.flush().await?;
        transaction.commit().await?;
        self.reload().await
    }

    async fn add_salvaged(&mut self, receipts: Vec<Receipt>) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        let mut state = store::load(&transaction).await?.state;
        let mut writes = Writes::new(&transaction);
        for receipt in receipts {
            let next = store::ended_after(&transaction, receipt.sequence.saturating_sub(1), 1).await?;
            if next.first().is_some_and(|known| known.receipt.sequence == receipt.sequence) {
                continue;
            }
            add_to_shift(&mut state.status, &receipt)?;
            state.status.next_sequence = state.status.next_sequence.max(receipt.sequence + 1);
            store::write_ended(&mut writes, &ReceiptOutcome { receipt, how: ReceiptEnd::Closed }).await?;
        }
        store::write_state(&mut writes, &state).await?;
        writes.flush().await?;
        transaction.commit().await?;
        self.reload().await
    }
}
