//! The licence check when a shift opens. Nothing else in the till asks about the licence, so no licence trouble can
//! stop an open shift.

use std::time::Duration;

use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use messages::v1::licence::{CheckLicence, LicenceNotice, NextShift};
use messages::v1::till::TillError;
use runtime::reference::ActorRef;

use crate::storage::store::TillChanges;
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

    /// The days of grace need no supervisor here: nobody is at the till, and the buyers have paid.
    pub(crate) async fn may_sell_unattended(&self, till_state: &TillState) -> bool {
        !matches!(self.notice(till_state).await.map(|notice| notice.next_shift), Some(NextShift::Refused))
    }

    async fn notice(&self, till_state: &TillState) -> Option<LicenceNotice> {
        let question = CheckLicence { journal_ms: till_state.latest_ms() };
        self.keeper.as_ref()?.ask_within(CHECK_TIMEOUT, question).await.ok()?
    }

    /// Whether the shift that `operator` opens may sell. If not, it is for returns only.
    pub(crate) async fn may_sell(
        &mut self,
        till_state: &mut TillState,
        operator: &SignedOn,
    ) -> Result<bool, TillError> {
        let returns_offered = std::mem::take(&mut self.returns_offered);
        let Some(notice) = self.notice(till_state).await else { return Ok(true) };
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
