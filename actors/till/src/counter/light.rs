//! The lights of the view. The fiscal one is green only for a real device that answered when it was last asked.

use domain::reason::{Reason, ReasonKind};
use messages::v1::view::{PrinterShown, StatusLight};

use super::paper::no_printer;
use super::terminal::pending_request;
use super::{DeviceFault, Devices};
use crate::till_state::TillState;

/// What the fiscal light goes by, besides a document that waits for the device.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FiscalLight {
    /// Nothing else: the device gets no request that a command did not cause.
    #[default]
    Unchecked,
    /// The device is asked for its state at the start, and now and then while the till is idle.
    Checked,
    /// The till has no device, or only an emulated one.
    NoDevice,
}

impl Devices {
    /// Asks the device for its state. Returns whether the light or a warning has changed.
    pub(crate) async fn check_fiscal(&mut self, till_state: &TillState) -> bool {
        let since = self.silent.as_ref().map_or_else(|| till_state.now(), |silent| silent.since);
        let state = self.fiscal.state().await;
        let was_expired = self.has_reported_expiry(till_state);
        let is_expired = state.as_ref().map_or(was_expired, |state| state.shift_expired);
        self.expired_shift = till_state.status().shift.as_ref().filter(|_| is_expired).map(|shift| shift.number);
        let error = state.err();
        let silent = error.map(|error| DeviceFault { reason: error.into(), conflict: false, since });
        let has_changed = self.silent != silent || is_expired != was_expired;
        self.silent = silent;
        let has_other_warnings =
            self.silent.is_none() && self.upkeep.refresh(&mut *self.fiscal, till_state.now()).await;
        has_changed || has_other_warnings
    }

    /// A device whose clock is ahead of the till's would refuse a receipt after the customer has paid.
    pub(crate) fn is_shift_expired(&self, till_state: &TillState) -> bool {
        till_state.is_shift_expired() || self.has_reported_expiry(till_state)
    }

    fn has_reported_expiry(&self, till_state: &TillState) -> bool {
        till_state.status().shift.as_ref().is_some_and(|shift| Some(shift.number) == self.expired_shift)
    }

    /// The printer has a light only where no fiscal device prints.
    pub(crate) fn printer_view(&self, till_state: &TillState) -> Option<Box<PrinterShown>> {
        if till_state.has_fiscal_printer() {
            return None;
        }
        let has_registrar = till_state.is_fiscal();
        let Some(printer) = &self.printer else {
            let light = StatusLight { works: true, since: None, reason: Some(no_printer()) };
            return Some(Box::new(PrinterShown { light, unprinted: None, has_registrar }));
        };
        let state = printer.state();
        let light = match state.fault {
            Some(fault) => StatusLight { works: false, since: Some(fault.since), reason: Some(fault.reason) },
            None => StatusLight { works: true, since: None, reason: None },
        };
        Some(Box::new(PrinterShown { light, unprinted: state.unprinted, has_registrar }))
    }

    pub(crate) fn fiscal_light(&self, till_state: &TillState) -> StatusLight {
        // While a terminal is asked, the light is the terminal's.
        let is_for_fiscal = pending_request(till_state).is_none();
        let failed_check = if is_for_fiscal && till_state.is_fiscal() { self.silent.as_ref() } else { None };
        if let Some(fault) = self.trouble.as_ref().or(failed_check) {
            return StatusLight { works: false, since: Some(fault.since), reason: Some(fault.reason.clone()) };
        }

        let has_no_device = till_state.settings.fiscal_light == FiscalLight::NoDevice || !till_state.is_fiscal();
        let reason = (is_for_fiscal && has_no_device)
            .then(|| Reason::new(ReasonKind::NoneHere, "this till has no fiscal device"));
        StatusLight { works: true, since: None, reason }
    }
}
