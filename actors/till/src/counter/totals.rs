//! What the fiscal device and the terminals have counted by the close of a shift, for its reconciliation.

use std::time::Duration;

use devices::fiscal::{FiscalDocumentKind, FiscalPayments, FiscalTotals};
use domain::money::Money;
use domain::receipt::FiscalBaseline;
use domain::tender::TenderKind;
use messages::v1::document::DeviceTotals;

use super::Devices;
use crate::storage::store;
use crate::till_state::TillState;

/// A terminal may have to ask its bank.
const TOTALS_TIMEOUT: Duration = Duration::from_secs(20);
/// At most this many documents that the till does not know are taken from the device.
const STRAYS_MAX: usize = 20;
/// The search goes back over at most this many document numbers.
const DOCUMENTS_MAX: usize = 10_000;

fn sum(payments: FiscalPayments) -> Money {
    payments.cash + payments.electronic + payments.prepaid + payments.credit
}

impl Devices {
    pub(crate) async fn totals(
        &mut self,
        till_state: &TillState,
        baseline: &FiscalBaseline,
        counted: &FiscalTotals,
    ) -> DeviceTotals {
        let fiscal = sum(counted.sales) - sum(counted.returns);
        let differs = till_state.shift().is_ok_and(|shift| shift.turnover.sales - shift.turnover.returns != fiscal);
        let strays = if differs { self.strays(till_state, baseline).await } else { Vec::new() };
        DeviceTotals { fiscal: Some(fiscal), strays, ..self.terminal_totals(till_state).await }
    }

    pub(crate) async fn terminal_totals(&mut self, till_state: &TillState) -> DeviceTotals {
        let status = till_state.status();
        let began_settled = status.has_ever_settled && !status.is_settlement_due;
        let mut totals = DeviceTotals { began_settled, ..DeviceTotals::default() };
        for (kind, terminal) in [(TenderKind::Card, &mut self.card_terminal), (TenderKind::Qr, &mut self.qr_terminal)] {
            if let Some(terminal) = terminal {
                let counted = terminal.ask_within(TOTALS_TIMEOUT, async |driver| driver.totals().await).await;
                let net = counted.ok().map(|totals| totals.sales - totals.refunds);
                totals.terminals.push((kind, net));
            }
        }
        totals
    }

    /// Lists the numbers and sums of receipts that only the device has, from its last one back to the shift's opening.
    async fn strays(&mut self, till_state: &TillState, baseline: &FiscalBaseline) -> Vec<(u32, Money)> {
        let mut strays = Vec::new();
        let mut read = 0;
        for number in (1..=baseline.last_document).rev().take(DOCUMENTS_MAX) {
            let own = store::receipt_by_fiscal(&till_state.database.reader, &baseline.device, number).await;
            if matches!(own, Ok(Some(_))) {
                continue;
            }
            read += 1;
            let Ok(Some(found)) = self.fiscal.find_document(number).await else { break };
            if read > STRAYS_MAX {
                break;
            }
            match found.kind {
                FiscalDocumentKind::Sale => strays.push((number, found.total)),
                FiscalDocumentKind::Return => strays.push((number, -found.total)),
                FiscalDocumentKind::Other => {}
                FiscalDocumentKind::OpenShift | FiscalDocumentKind::CloseShift => break,
            }
        }
        strays
    }
}
