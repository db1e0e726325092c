//! The grace ladder: who is told about licence trouble as the days pass, and what happens when they run out.

use std::cmp::Reverse;

use serde::{Deserialize, Serialize};

use crate::documents::{AfterGrace, Licence};
use crate::reason::LicenceReason;
use crate::time::{DAY_MS, start_ms};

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
    /// Including today: of grace, or for [`LicenceReason::Expiring`] of the licence.
    pub days_left: Option<u32>,
}

impl LicenceFault {
    /// Trouble with no days to count.
    pub fn new(reason: LicenceReason, stage: GraceStage) -> LicenceFault {
        LicenceFault { reason, stage, days_left: None }
    }

    /// The ladder on `day` of a grace that lasts through day `days`.
    pub fn on_day(reason: LicenceReason, day: i64, days: u16, after: AfterGrace) -> LicenceFault {
        let days = i64::from(days);
        let stage = match after {
            AfterGrace::Sell if day > days => return LicenceFault::new(reason, GraceStage::Marked),
            AfterGrace::Refuse if day > days => return LicenceFault::new(reason, GraceStage::Refused),
            _ if day * 30 >= days * 24 => GraceStage::Supervisor,
            _ if day * 30 >= days * 8 => GraceStage::Cashier,
            _ => GraceStage::Administrator,
        };
        LicenceFault { reason, stage, days_left: u32::try_from(days - day + 1).ok() }
    }

    /// The most severe; among equals, the first in the list of reasons.
    pub fn worst(troubles: impl IntoIterator<Item = LicenceFault>) -> Option<LicenceFault> {
        troubles.into_iter().min_by_key(|trouble| (Reverse(trouble.stage), trouble.reason))
    }
}

/// Finds the fault of `licence` at the trusted time `now_ms`, if the head office last confirmed it at `confirmed_ms`.
pub fn fault(licence: &Licence, removed_ms: Option<i64>, confirmed_ms: i64, now_ms: i64) -> Option<LicenceFault> {
    let day = |since_ms: i64| now_ms.saturating_sub(since_ms).div_euclid(DAY_MS);
    let ladder = |reason, day, days| LicenceFault::on_day(reason, day, days, licence.after_grace);
    let removed = removed_ms.map(|at_ms| ladder(LicenceReason::Removed, day(at_ms).max(0), licence.grace_days));
    let overdue =
        (day(confirmed_ms) > 0).then(|| ladder(LicenceReason::Overdue, day(confirmed_ms), licence.offline_days()));
    let expiry = licence.expires.and_then(|last_day| match day(start_ms(last_day)) {
        day @ 1.. => Some(ladder(LicenceReason::Expired, day, licence.grace_days)),
        day => (-day < EXPIRY_NOTICE_DAYS).then(|| LicenceFault {
            days_left: u32::try_from(1 - day).ok(),
            ..LicenceFault::new(LicenceReason::Expiring, GraceStage::Administrator)
        }),
    });
    LicenceFault::worst([removed, expiry, overdue].into_iter().flatten())
}

/// The ladder for a module that has been in use without a licence from `since_ms`.
pub(crate) fn of_module(licence: &Licence, since_ms: Option<i64>, now_ms: i64) -> Option<LicenceFault> {
    let day = now_ms.saturating_sub(since_ms?).max(0) / DAY_MS;
    Some(LicenceFault::on_day(LicenceReason::NoModule, day, licence.grace_days, licence.after_grace))
}
