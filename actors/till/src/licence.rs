//! The licence check when a shift opens. Nothing else in the till asks about the licence, so no licence trouble can
//! stop an open shift.

use std::time::Duration;

use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use messages::v1::licence::{CheckLicence, NextShift};
use messages::v1::till::TillError;
use runtime::reference::ActorRef;

use crate::store::TillChanges;
use crate::till_state::{TillState, refused};
use crate::till_status::{JournalRecord, SignedOn};

/// Long enough for a till without a seat to ask its store for one.
const CHECK_TIMEOUT: Duration = Duration::from_secs(6);

pub(crate) struct Licensing {
    keeper: Option<ActorRef<CheckLicence>>,
    /// The last attempt was refused, and the cashier was told that another one opens a shift for returns.
    returns_offered: bool,
}

impl Licensing {
    pub(crate) fn new(keeper: Option<ActorRef<CheckLicence>>) -> Licensing {
        Licensing { keeper, returns_offered: false }
    }

    /// Whether the shift that `operator` opens may sell. If not, it is for returns only.
    pub(crate) async fn may_sell(
        &mut self,
        till_state: &mut TillState,
        operator: &SignedOn,
    ) -> Result<bool, TillError> {
        let Some(keeper) = &self.keeper else { return Ok(true) };
        let returns_offered = std::mem::take(&mut self.returns_offered);
        let answer = keeper.ask_within(CHECK_TIMEOUT, CheckLicence { journal_ms: till_state.latest_ms() }).await;
        let Ok(Some(notice)) = answer else { return Ok(true) };
        match notice.next_shift {
            NextShift::Opens | NextShift::Marked => Ok(true),
            NextShift::NeedsSupervisor => {
                // A grant goes to whoever is signed on.
                if till_state.status().operator.as_ref() != Some(operator) {
                    till_state.commit(TillChanges::of(vec![JournalRecord::SignedOn(operator.clone())])).await?;
                }
                till_state.require(RightRequest::ShiftInGrace).await?;
                Ok(true)
            }
            NextShift::Refused if returns_offered => Ok(false),
            NextShift::Refused => {
                self.returns_offered = true;
                Err(refused(SaleError::NotLicensed(notice.code)))
            }
        }
    }
}
