//! What the fiscal device and the terminals have counted by the close of a shift, for its reconciliation.

use devices::fiscal::{FiscalDocumentKind, FiscalPayments, FiscalTotals};
use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::document::DeviceTotals;

use super::Devices;
use crate::store;
use crate::till_state::TillState;

/// Fiscal documents that are read from the device, and those that are looked at.
const STRAYS_MAX: usize = 20;
const DOCUMENTS_MAX: usize = 10_000;

fn sum(payments: FiscalPayments) -> Money {
    payments.cash + payments.electronic + payments.prepaid + payments.credit
}

impl Devices {
    pub(crate) async fn totals(
        &mut self,
        till_state: &TillState,
        device: (&str, u32),
        counted: &FiscalTotals,
    ) -> DeviceTotals {
        let fiscal = sum(counted.sales) - sum(counted.returns);
        let differs = till_state.shift().is_ok_and(|shift| shift.turnover.sales - shift.turnover.returns != fiscal);
        let strays = if differs { self.strays(till_state, device).await } else { Vec::new() };
        DeviceTotals { fiscal: Some(fiscal), strays, ..self.terminal_totals().await }
    }

    pub(crate) async fn terminal_totals(&mut self) -> DeviceTotals {
        let mut totals = DeviceTotals::default();
        for (kind, terminal) in [(TenderKind::Card, &mut self.card_terminal), (TenderKind::Qr, &mut self.qr_terminal)] {
            if let Some(terminal) = terminal {
                totals.terminals.push((kind, terminal.totals().await.ok().map(|totals| totals.sales - totals.refunds)));
            }
        }
        totals
    }

    /// Goes back from the last document to the opening of the shift.
    async fn strays(&mut self, till_state: &TillState, (device, last): (&str, u32)) -> Vec<(u32, Money)> {
        let mut strays = Vec::new();
        let mut read = 0;
        for number in (1..=last).rev().take(DOCUMENTS_MAX) {
            if matches!(store::receipt_by_fiscal(&till_state.database.reader, device, number).await, Ok(Some(_))) {
                continue;
            }
            read += 1;
            match self.fiscal.find_document(number).await.ok().flatten().filter(|_| read <= STRAYS_MAX) {
                Some(found) if found.kind == FiscalDocumentKind::Sale => strays.push((number, found.total)),
                Some(found) if found.kind == FiscalDocumentKind::Return => strays.push((number, -found.total)),
                Some(found) if found.kind == FiscalDocumentKind::Other => {}
                _ => break,
            }
        }
        strays
    }
}
