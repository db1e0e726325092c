//! The grace ladder: who is told about licence trouble as the days pass, and what happens when they run out.

use std::cmp::Reverse;

use runtime::clock::DAY_MS;
use serde::{Deserialize, Serialize};

use crate::documents::{AfterGrace, Licence};
use crate::reason::LicenceReason;
use crate::time::start_ms;

const EXPIRY_NOTICE_DAYS: i64 = 15;

/// From mild to severe; each shows the banners of those before. The days are for a grace of 30 and scale with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GraceStage {
    /// Up to day 7: a banner on the pages.
    Administrator,
    /// Days 8 to 23: a banner at the tills.
    Cashier,
    /// Days 24 to 30: a supervisor confirms each new shift.
    Supervisor,
    /// Tills sell without any confirmation, marked as unlicensed.
    Marked,
    /// New shifts are refused.
    Refused,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenceFault {
    pub reason: LicenceReason,
    pub stage: GraceStage,
    /// These are days of grace, or for [`LicenceReason::Expiring`] days of the licence. Today counts.
    pub days_left: Option<u32>,
}

impl LicenceFault {
    /// Makes a fault with no days to count.
    pub fn new(reason: LicenceReason, stage: GraceStage) -> LicenceFault {
        LicenceFault { reason, stage, days_left: None }
    }

    /// Returns the fault on `day` of a grace that lasts through day `days`.
    pub fn on_day(reason: LicenceReason, day: i64, days: u16, after: AfterGrace) -> LicenceFault {
        let days = i64::from(days);
        if day > days {
            let stage = match after {
                AfterGrace::Sell => GraceStage::Marked,
                AfterGrace::Refuse => GraceStage::Refused,
            };
            return LicenceFault::new(reason, stage);
        }

        let stage = if day * 30 >= days * 24 {
            GraceStage::Supervisor
        } else if day * 30 >= days * 8 {
            GraceStage::Cashier
        } else {
            GraceStage::Administrator
        };
        LicenceFault { reason, stage, days_left: u32::try_from(days - day + 1).ok() }
    }

    /// A severe fault keeps a cashier from opening a shift alone.
    pub(crate) fn is_severe(self) -> bool {
        matches!(self.stage, GraceStage::Supervisor | GraceStage::Refused)
    }

    /// Returns the most severe; among equals, the first in the list of reasons.
    pub fn worst(faults: impl IntoIterator<Item = LicenceFault>) -> Option<LicenceFault> {
        faults.into_iter().min_by_key(|fault| (Reverse(fault.stage), fault.reason))
    }
}

/// Finds the fault of `licence` at the trusted time `now_ms`, if the head office last confirmed it at `confirmed_ms`.
pub fn fault(licence: &Licence, removed_ms: Option<i64>, confirmed_ms: i64, now_ms: i64) -> Option<LicenceFault> {
    let removed = removed_ms.map(|removed_ms| in_grace(licence, LicenceReason::Removed, removed_ms, now_ms));
    let expiry = expiry_fault(licence, now_ms);
    let overdue = overdue_fault(licence, confirmed_ms, now_ms);
    LicenceFault::worst([removed, expiry, overdue].into_iter().flatten())
}

/// Returns the fault for a module that has been in use without a licence from `since_ms`.
pub(crate) fn module_fault(licence: &Licence, since_ms: Option<i64>, now_ms: i64) -> Option<LicenceFault> {
    Some(in_grace(licence, LicenceReason::NoModule, since_ms?, now_ms))
}

fn expiry_fault(licence: &Licence, now_ms: i64) -> Option<LicenceFault> {
    let last_day_ms = start_ms(licence.expires?);
    let days_left = 1 - whole_days(last_day_ms, now_ms);
    if days_left > EXPIRY_NOTICE_DAYS {
        return None;
    }
    if days_left <= 0 {
        return Some(in_grace(licence, LicenceReason::Expired, last_day_ms, now_ms));
    }
    Some(LicenceFault {
        reason: LicenceReason::Expiring,
        stage: GraceStage::Administrator,
        days_left: u32::try_from(days_left).ok(),
    })
}

fn overdue_fault(licence: &Licence, confirmed_ms: i64, now_ms: i64) -> Option<LicenceFault> {
    let day = whole_days(confirmed_ms, now_ms);
    (day > 0).then(|| LicenceFault::on_day(LicenceReason::Overdue, day, licence.offline_days(), licence.after_grace))
}

fn in_grace(licence: &Licence, reason: LicenceReason, since_ms: i64, now_ms: i64) -> LicenceFault {
    let day = whole_days(since_ms, now_ms).max(0);
    LicenceFault::on_day(reason, day, licence.grace_days, licence.after_grace)
}

/// The result is rounded down, and is negative if `from_ms` is the later time.
fn whole_days(from_ms: i64, to_ms: i64) -> i64 {
    to_ms.saturating_sub(from_ms).div_euclid(DAY_MS)
}
