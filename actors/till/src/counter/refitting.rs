//! Gives a running till other devices between two receipts.

use std::io;

use actix::Message;
use runtime::actor::{Handle, Scope};

use crate::counter::Devices;
use crate::participants::Participants;
use crate::settings::{TillPorts, TillSettings};
use crate::till::Till;
use crate::training::Training;

/// Work with these settings, devices and participants from now on. The database and the links must be the same.
///
/// Sender: the node. Answer: whether it was done; false while the till is busy. Repeat: yes.
#[derive(Message)]
#[rtype(result = "io::Result<bool>")]
pub struct Refit {
    pub settings: TillSettings,
    pub ports: TillPorts,
    /// Another fiscal device also waits for the end of the shift.
    pub changes_fiscal_device: bool,
    /// The same device gets a new driver when its keys have changed.
    pub renews_fiscal_driver: bool,
    /// A printer that stays keeps its queue, which may still hold a Z report.
    pub changes_printer: bool,
    /// Stores the change for the next start. It runs before any other command, and an error changes nothing.
    pub commit: Box<dyn FnOnce() -> io::Result<()> + Send>,
}

impl Till {
    pub(crate) fn is_between_receipts(&self) -> bool {
        let has_work = self.till_state.receipt().is_some()
            || self.till_state.has_unfinished_work()
            || self.till_state.status().unsettled.is_some();
        !has_work && self.dialogue.asks().is_none() && self.training.till().is_none()
    }

    /// The driver of a software registrar holds the documents that were made offline, and only it can send them.
    async fn has_queued_fiscal_documents(&mut self) -> bool {
        let device = &mut self.devices.fiscal;
        device.abilities().finds_by_id && device.details().await.is_ok_and(|details| details.unsent > 0)
    }
}

impl Handle<Refit> for Till {
    async fn handle(&mut self, refit: Refit, scope: &Scope<Till>) -> io::Result<bool> {
        let Refit { settings, ports, changes_fiscal_device, renews_fiscal_driver, changes_printer, commit } = refit;
        if !self.is_between_receipts() || (changes_fiscal_device && self.till_state.status().shift.is_some()) {
            return Ok(false);
        }
        if changes_fiscal_device && self.has_queued_fiscal_documents().await {
            return Ok(false);
        }
        commit()?;

        let previous = std::mem::replace(&mut self.devices, Devices::new(&ports));
        if !renews_fiscal_driver {
            self.devices.fiscal = previous.fiscal;
            self.devices.trouble = previous.trouble;
            self.devices.silent = previous.silent;
            self.devices.upkeep = previous.upkeep;
        }
        if !changes_printer {
            self.devices.printer = previous.printer;
        }

        self.till_state.settings = settings;
        self.till_state.fit_to(&*self.devices.fiscal);
        self.participants = Participants::new(&ports.participants);
        self.training = Training::new(ports.counter.training);
        if renews_fiscal_driver || changes_printer {
            self.probe_devices(scope);
        }
        self.show();
        Ok(true)
    }
}
