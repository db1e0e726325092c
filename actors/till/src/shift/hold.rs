//! Keeps a till between two shifts while its machine changes to another version.
//!
//! The machine first sets [`TillSettings::is_held`], and then asks [`IsBetweenShifts`]. The question waits behind a shift
//! that is being opened, and every later opening sees the hold, so a yes stays true.

use std::sync::atomic::Ordering;

use actix::Message;
use messages::v1::till::TillError;
use runtime::actor::{Handle, Scope};

use crate::settings::TillSettings;
use crate::till::Till;

/// Sender: the machine. Answer: whether the till has no shift and no work of any kind. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "bool")]
pub struct IsBetweenShifts;

impl Handle<IsBetweenShifts> for Till {
    async fn handle(&mut self, _: IsBetweenShifts, _: &Scope<Till>) -> bool {
        self.till_state.status().shift.is_none() && self.is_between_receipts()
    }
}

impl TillSettings {
    pub(crate) fn require_not_held(&self) -> Result<(), TillError> {
        if !self.is_held.load(Ordering::SeqCst) {
            return Ok(());
        }
        let text = "the till is being upgraded: try again in a minute".to_owned();
        Err(TillError::Refused { code: "upgrading".to_owned(), text, facts: Box::default() })
    }
}
