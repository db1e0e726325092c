//! Scarce things that a receipt reserves before it is paid: marked units, points, gift cards, customers' money,
//! coupons and restaurant checks.
//!
//! One protocol for all: `claim → extend → pin → confirm | release`. The owner of the thing grants a claim for a while;
//! the payment extends it; once the fiscal device is asked it is pinned and does not lapse; the closed receipt confirms
//! it, a voided line or a cancelled receipt releases it. Every step may be repeated.
//!
//! Invariants:
//! - CL-1 A receipt holds each thing only once.
//! - CL-2 A pinned claim is released only by a receipt that is certain to have no fiscal document.
//! - CL-3 At the end of its receipt every claim is confirmed or released.

use serde::{Deserialize, Serialize};

use crate::money::Money;
use crate::word::word_of;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClaimKind {
    /// A marked unit, by the identity of its code.
    Mark,
    /// A restaurant check, or an equal part of one.
    Check,
    /// A coupon, or one use of a limited promotion.
    Promotion,
    /// Points of a customer, by operation number, as are the kinds below.
    Points,
    Gift,
    Prepaid,
    Credit,
}

impl ClaimKind {
    /// It is held by the processing centre of customer accounts.
    pub fn is_of_account(self) -> bool {
        !matches!(self, ClaimKind::Mark | ClaimKind::Check | ClaimKind::Promotion)
    }

    /// Its name in tables and messages.
    pub fn name(self) -> &'static str {
        word_of(&self)
    }
}

/// A thing, and how much of it when it is divisible.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    pub kind: ClaimKind,
    pub key: String,
    #[serde(default)]
    pub amount: Option<Money>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClaimState {
    Claimed,
    Pinned,
    Confirmed,
    Released,
}

/// What one receipt holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Claims {
    held: Vec<(Claim, ClaimState)>,
}

impl Claims {
    pub fn all(&self) -> impl Iterator<Item = (&Claim, ClaimState)> {
        self.held.iter().map(|(claim, state)| (claim, *state))
    }

    /// Does the receipt hold it now?
    pub fn holds(&self, kind: ClaimKind, key: &str) -> bool {
        self.held.iter().any(|(claim, state)| {
            claim.kind == kind && claim.key == key && matches!(state, ClaimState::Claimed | ClaimState::Pinned)
        })
    }

    pub fn is_empty(&self) -> bool {
        self.held.iter().all(|(_, state)| *state == ClaimState::Released)
    }

    pub fn claim(&mut self, claim: Claim) {
        assert!(!self.holds(claim.kind, &claim.key), "CL-1: one thing is held once");
        self.held.retain(|(held, _)| held.kind != claim.kind || held.key != claim.key);
        self.held.push((claim, ClaimState::Claimed));
    }

    pub fn pin(&mut self) {
        self.change(|state| matches!(state, ClaimState::Claimed), ClaimState::Pinned);
    }

    pub fn confirm(&mut self) {
        self.change(|state| matches!(state, ClaimState::Claimed | ClaimState::Pinned), ClaimState::Confirmed);
    }

    /// Release one thing.
    pub fn release(&mut self, kind: ClaimKind, key: &str) {
        for (claim, state) in &mut self.held {
            if claim.kind == kind && claim.key == key {
                assert_ne!(*state, ClaimState::Confirmed, "CL-3: what is confirmed is not released");
                *state = ClaimState::Released;
            }
        }
    }

    /// Release everything. The receipt has no fiscal document and will have none.
    pub fn release_all(&mut self) {
        self.change(|state| matches!(state, ClaimState::Claimed | ClaimState::Pinned), ClaimState::Released);
    }

    fn change(&mut self, from: impl Fn(ClaimState) -> bool, to: ClaimState) {
        for (_, state) in self.held.iter_mut().filter(|(_, state)| from(*state)) {
            *state = to;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_ends_confirmed_or_released() {
        let claim = |key: &str| Claim { kind: ClaimKind::Mark, key: key.to_owned(), amount: None };
        let mut claims = Claims::default();
        claims.claim(claim("a"));
        claims.claim(claim("b"));
        claims.release(ClaimKind::Mark, "a");
        assert!(!claims.holds(ClaimKind::Mark, "a"));
        claims.claim(claim("a"));
        claims.pin();
        assert!(claims.holds(ClaimKind::Mark, "a") && claims.holds(ClaimKind::Mark, "b"));
        claims.confirm();
        let states: Vec<_> = claims.all().map(|(claim, state)| (claim.key.as_str(), state)).collect();
        assert_eq!(states, [("b", ClaimState::Confirmed), ("a", ClaimState::Confirmed)]);
    }
}
