//! Keeps goods off a receipt if the fiscal device lacks their VAT rate, and tells the head office.
//!
//! Every commit that adds a line is checked, so no command or participant can add one unchecked. The receipt is checked
//! again before each payment, because the device or the settings may have changed since.

use std::collections::BTreeSet;

use domain::ids::ItemCode;
use domain::receipt::{Line, OpenReceipt, ReceiptEvent};
use domain::sale_error::SaleError;
use domain::tax::LineTax;
use domain::vat::VatRate;
use messages::v1::document::AuditKind;
use messages::v1::settings::TaxRules;
use messages::v1::till::TillError;

use crate::storage::store::TillChanges;
use crate::till_state::{TillState, refused};
use crate::till_status::JournalRecord;

/// How many reports are remembered. When the limit is reached, items are reported again.
const REPORTED_MAX: usize = 1_000;

#[derive(Default)]
pub(crate) struct VatRates {
    /// The rates that the device's protocol has; `None`: any.
    pub(crate) of_driver: Option<Vec<VatRate>>,
    /// The head office was told about these since the till started.
    reported: BTreeSet<MissingRateReport>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct MissingRateReport {
    shift: u32,
    item: ItemCode,
    rate: VatRate,
}

impl TillState {
    pub(crate) fn has_vat_rate(&self, rate: VatRate) -> bool {
        if !self.is_fiscal() {
            return true;
        }
        let tax = self.section::<TaxRules>();
        // Gift cards and change in points carry no VAT, and must not depend on somebody listing that.
        let listed = rate == VatRate::None || tax.device_rates.is_empty() || tax.device_rates.contains(&rate);
        listed && self.vat_rates.of_driver.as_ref().is_none_or(|rates| rates.contains(&rate))
    }

    /// Refuses with `vat_rate_missing` if the device lacks `rate`, and commits a record of the refusal.
    pub(crate) async fn require_vat_rate(
        &mut self,
        code: &ItemCode,
        name: &str,
        rate: VatRate,
    ) -> Result<(), TillError> {
        if self.has_vat_rate(rate) {
            return Ok(());
        }

        let refusal = SaleError::VatRateMissing { name: name.to_owned(), rate };
        let report = MissingRateReport { shift: self.status().last_shift, item: code.clone(), rate };
        let note = self.audit(AuditKind::VatRateMissing, code.0.clone(), rate.to_string());
        let note = note.filter(|_| !self.vat_rates.reported.contains(&report));
        let rejected = JournalRecord::InputRejected { data: code.0.clone(), code: refusal.code().to_owned() };
        // Boxed because every commit comes back here.
        Box::pin(self.commit(TillChanges::of(vec![rejected]).noting(note))).await?;

        if self.vat_rates.reported.len() >= REPORTED_MAX {
            self.vat_rates.reported.clear();
        }
        self.vat_rates.reported.insert(report);
        Err(refused(refusal))
    }

    /// Checks the lines that `records` add.
    pub(crate) async fn require_vat_rates_of(&mut self, records: &[JournalRecord]) -> Result<(), TillError> {
        let mut added = records.iter().flat_map(|record| match record.event() {
            Some(ReceiptEvent::LinesAdded { lines }) => lines.as_slice(),
            _ => &[],
        });
        let Some(line) = added.find(|line| self.cannot_register(line)) else { return Ok(()) };
        self.refuse_line(line).await
    }

    /// Checks the lines of the open receipt.
    pub(crate) async fn require_vat_rates_to_pay(&mut self) -> Result<(), TillError> {
        let line = self.receipt().into_iter().flat_map(OpenReceipt::live_lines).find(|line| self.cannot_register(line));
        let Some(line) = line.cloned() else { return Ok(()) };
        self.refuse_line(&line).await
    }

    async fn refuse_line(&mut self, line: &Line) -> Result<(), TillError> {
        self.require_one_tax(&line.name, &line.taxes)?;
        self.require_vat_rate(&line.code, &line.name, line.vat_rate).await
    }

    /// A device with fixed rates has one field for a line's tax. The sum of several would be registered as a tax that
    /// it is not.
    pub(crate) fn require_one_tax(&self, name: &str, taxes: &[LineTax]) -> Result<(), TillError> {
        if taxes.len() > 1 && self.vat_rates.of_driver.is_some() {
            return Err(refused(SaleError::SeveralTaxes { name: name.to_owned() }));
        }
        Ok(())
    }

    /// A line that costs nothing is never sent to the device.
    fn cannot_register(&self, line: &Line) -> bool {
        let has_taxes = self.has_vat_rate(line.vat_rate) && self.require_one_tax(&line.name, &line.taxes).is_ok();
        line.amount.is_positive() && !has_taxes
    }
}
