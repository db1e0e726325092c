//! Ends the day of the payment terminals, which is what hands their payments to the bank.

use devices::terminal::Settlement;
use domain::ids::OperatorNumber;
use messages::v1::document::{AuditKind, AuditNoted, Document};
use std::time::Duration;

use domain::tender::TenderKind;
use messages::v1::till::TerminalNotice;

use super::Devices;
use super::terminal::PATIENCE;
use crate::storage::store::TillChanges;
use crate::till_state::TillState;
use crate::till_status::JournalRecord;

/// A terminal uploads its whole day, perhaps over a mobile network.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(90);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SettlementTime {
    AtClosing,
    /// The shift's Z report has gone already, perhaps without the terminal's totals.
    BeforeNextShift,
}

/// Returns what the head office must hear of a settlement, under the shift that was closed last.
fn notes_of(till_state: &TillState, kind: TenderKind, settlement: &Settlement, time: SettlementTime) -> Vec<Document> {
    let note = |audit_kind, subject: &str, reason: &str, amount| {
        Document::AuditNoted(Box::new(AuditNoted {
            store: till_state.settings.store.clone(),
            till: till_state.settings.till,
            shift: till_state.status().last_shift,
            at: till_state.now(),
            kind: audit_kind,
            operator: OperatorNumber(String::new()),
            subject: subject.to_owned(),
            reason: reason.to_owned(),
            item: None,
            approver: None,
            amount: Some(amount),
            receipt: None,
            business_day: None,
        }))
    };
    let net = settlement.totals.sales - settlement.totals.refunds;
    let late = (time == SettlementTime::BeforeNextShift).then(|| note(AuditKind::SettledLate, kind.name(), "", net));
    let failed = settlement.failed_refunds.iter();
    failed.map(|it| note(AuditKind::RefundFailed, &it.reference, &it.payment, it.amount)).chain(late).collect()
}

impl Devices {
    /// Settles if a shift has ended since the last settlement. A failure stops nothing: it stays due.
    pub(crate) async fn settle_terminals(&mut self, till_state: &mut TillState, time: SettlementTime) {
        if !till_state.status().is_settlement_due {
            return;
        }
        // After a settlement a terminal could no longer tell what became of a parked payment.
        let mut is_settled = till_state.status().parked_payment().is_none();
        if is_settled {
            for kind in [TenderKind::Card, TenderKind::Qr] {
                is_settled &= self.settle_terminal(till_state, kind, time).await;
            }
        }
        if !is_settled || till_state.commit(TillChanges::of(vec![JournalRecord::TerminalsSettled])).await.is_err() {
            self.notices.push(TerminalNotice::NotSettled);
        }
        self.print_slips(till_state).await;
    }

    /// Returns whether nothing is left to settle there.
    async fn settle_terminal(&mut self, till_state: &mut TillState, kind: TenderKind, time: SettlementTime) -> bool {
        let Some(terminal) = self.terminal(kind) else { return true };
        // Only a terminal that answers at all is worth the long wait.
        let settled = match terminal.ask_within(PATIENCE, async |driver| driver.mark().await).await {
            Ok(_) => terminal.ask_within(SETTLE_TIMEOUT, async |driver| driver.settle().await).await,
            Err(error) => Err(error),
        };
        match settled {
            Ok(settlement) => {
                let documents = notes_of(till_state, kind, &settlement, time);
                if !documents.is_empty()
                    && let Err(error) = till_state.commit(TillChanges { documents, ..TillChanges::default() }).await
                {
                    tracing::error!(%error, ?settlement.failed_refunds, "the head office does not hear of a settlement");
                }
                self.slips.push(settlement.slip);
                true
            }
            Err(error) => {
                tracing::warn!(till = %till_state.settings.till, %error, "a payment terminal did not settle its day");
                false
            }
        }
    }
}
