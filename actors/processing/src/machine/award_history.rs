//! A customer's recent awards, for limited rules such as a daily cap or a yearly birthday bonus.
//!
//! If the published programme has such a rule, the root tracks awards from documents and sends them with the balance. A
//! store also tracks its own awards and uses both. So a daily limit holds across all online stores, but two offline
//! stores may both award the same birthday bonus.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::book::{AccountBook, space};
use crate::rules::ledger::transfer::{Day, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind};

/// Campaigns tracked per customer. The one with the oldest award is dropped first.
pub const CAMPAIGNS_MAX: usize = 32;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AwardHistory {
    /// The business day to which `earned` belongs.
    pub day: Day,
    /// Points of that day less those taken back on it, in minor units.
    pub earned: i64,
    /// The day of each campaign's last award.
    pub campaigns: BTreeMap<u32, Day>,
}

/// Which rules of a published programme have a limit.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LimitedRules {
    pub day: bool,
    pub campaigns: BTreeSet<u32>,
}

impl LimitedRules {
    fn has(&self, transfer: &Transfer) -> bool {
        self.day || self.campaigns.contains(&transfer.lot.campaign)
    }
}

impl AwardHistory {
    pub fn is_empty(&self) -> bool {
        *self == AwardHistory::default()
    }

    /// Count a points movement, or return false if it is not tracked. With `limited` of `None`, all rules are.
    fn note(&mut self, transfer: &Transfer, day: Day, limited: Option<&LimitedRules>) -> bool {
        let (points, is_award) = match transfer.code {
            TransferCode::Accrue | TransferCode::AccruePending => (transfer.amount, true),
            TransferCode::Clawback => (-transfer.amount, false),
            _ => return false,
        };
        if limited.is_some_and(|limited| if is_award { !limited.has(transfer) } else { !limited.day }) {
            return false;
        }

        if day > self.day || self.is_empty() {
            self.day = day;
            self.earned = 0;
        }
        if day == self.day {
            self.earned = self.earned.saturating_add(points).max(0);
        }
        if is_award {
            self.note_campaign(transfer.lot.campaign, day);
        }
        true
    }

    /// Merge in another node's figures for the same customer. Both may have counted some of the same movements.
    pub(crate) fn merge(&mut self, other: &AwardHistory) {
        if other.day > self.day || self.is_empty() {
            self.day = other.day;
            self.earned = other.earned;
        } else if other.day == self.day {
            self.earned = self.earned.max(other.earned);
        }
        for (campaign, day) in &other.campaigns {
            self.note_campaign(*campaign, *day);
        }
    }

    /// Add the awards of a customer who was merged into this one.
    pub(crate) fn add(&mut self, other: &AwardHistory) {
        let both = if other.day == self.day { self.earned.saturating_add(other.earned) } else { 0 };
        self.merge(other);
        self.earned = self.earned.max(both);
    }

    fn note_campaign(&mut self, campaign: u32, day: Day) {
        let last = self.campaigns.entry(campaign).or_insert(day);
        *last = (*last).max(day);
        if self.campaigns.len() > CAMPAIGNS_MAX {
            let oldest = self.campaigns.iter().min_by_key(|(_, day)| **day).map(|(campaign, _)| *campaign);
            self.campaigns.remove(&oldest.expect("there are some"));
        }
    }
}

/// Recent awards by points account.
pub(crate) type AwardsByAccount = BTreeMap<AccountId, AwardHistory>;

/// Count a points movement, and persist the result if it is tracked.
pub(crate) fn note(
    all: &mut AwardsByAccount,
    book: &mut AccountBook,
    transfer: &Transfer,
    day: Day,
    limited: Option<&LimitedRules>,
) {
    let Some(points) = points_of(transfer) else { return };
    let mut history = all.get(&points).cloned().unwrap_or_default();
    if history.note(transfer, day, limited) {
        book.put(space::GIVEN, &points.0.to_be_bytes(), &history);
        all.insert(points, history);
    }
}

/// The points wallet that a transfer credits or claws back from, whether the points are pending or active.
pub(crate) fn points_of(transfer: &Transfer) -> Option<AccountId> {
    let side = if transfer.code == TransferCode::Clawback { transfer.debit } else { transfer.credit };
    matches!(side.kind(), Some(AccountKind::Bonus | AccountKind::BonusPending))
        .then(|| AccountId::wallet(AccountKind::Bonus, side.asset(), side.owner()))
}
