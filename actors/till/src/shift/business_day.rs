//! Says which business day it is at the till, and whether its shift has lasted too long.

use chrono::{DateTime, FixedOffset, NaiveDate};
use domain::business_day::DayRule;
use domain::ids::TillAddress;
use domain::receipt::{FiscalProof, OpenReceipt};
use messages::v1::receipt::{Receipt, ending};
use messages::v1::till::TillError;

use crate::till_state::TillState;

impl TillState {
    fn day_rule(&self) -> DayRule {
        self.catalogue.watch_directory().borrow().day_rule(Some(&self.settings.store))
    }

    /// Returns the business day of a shift that is opened now, by what the till knows alone.
    pub(crate) fn today(&self) -> NaiveDate {
        self.day_rule().day_of(self.now().naive_local(), None)
    }

    /// Returns the business day of a document that is made now in the open shift.
    pub(crate) fn business_day(&self) -> Result<NaiveDate, TillError> {
        self.business_day_at(self.now())
    }

    pub(crate) fn business_day_at(&self, at: DateTime<FixedOffset>) -> Result<NaiveDate, TillError> {
        let shift = self.shift()?;
        let day_so_far = self.status().day_so_far(shift);
        if self.clock.is_vouched_for_since(shift.opened_at.timestamp_millis()) {
            return Ok(self.day_rule().day_of(self.store_time(at).naive_local(), Some(day_so_far)));
        }
        Ok(shift.day_at(self.store_time(at), self.day_rule(), day_so_far))
    }

    /// Returns the receipt as it ends at `at`, with its business day and with any doubt about that time.
    pub(crate) fn dated_receipt(
        &self,
        receipt: &OpenReceipt,
        at: DateTime<FixedOffset>,
        sign: Option<&FiscalProof>,
    ) -> Result<Receipt, TillError> {
        let till = TillAddress { store: self.settings.store.clone(), till: self.settings.till };
        let ended = ending::receipt(&till, self.business_day_at(at)?, receipt, at, sign);
        Ok(Receipt { clock: self.clock.note(), ..ended })
    }

    pub(crate) fn is_shift_overdue(&self) -> bool {
        self.shift().is_ok_and(|shift| shift.is_overdue(self.now()))
    }

    /// SH-3: only a fiscal device stops an overdue shift.
    pub(crate) fn is_shift_expired(&self) -> bool {
        self.is_fiscal() && self.is_shift_overdue()
    }
}
