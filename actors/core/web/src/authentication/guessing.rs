//! Counts attempts to sign in by address and by name, and raises a concern when somebody seems to be guessing.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use runtime::concerns::{Concern, Concerns};

use crate::http_error::HttpError;
use crate::throttle::{FORGET_AFTER, Throttle};

/// Wrong attempts at one name from all addresses together that cost nothing.
const FREE_TRIES_BY_NAME: u32 = 10;
/// More wrong attempts in a row than a person makes.
const ALARM_FROM: u32 = 10;
const FAMILIAR_MAX: usize = 100_000;

pub(super) struct SignInAttempt {
    pub(super) name: String,
    pub(super) address: String,
}

impl SignInAttempt {
    fn pair(&self) -> String {
        format!("{}@{}", self.name, self.address)
    }
}

pub(super) struct GuessGuard {
    by_address: Throttle,
    by_name: Throttle,
    codes: Throttle,
    /// It never refuses. Unlike the others it also counts the attempts that had to wait.
    all_attempts: Throttle,
    /// Names with the addresses from which they have signed in. Strangers who guess a name cannot lock these out.
    familiar: Mutex<HashSet<String>>,
    concerns: Concerns,
}

impl GuessGuard {
    pub(super) fn new(concerns: Concerns) -> GuessGuard {
        GuessGuard {
            by_address: Throttle::default(),
            by_name: Throttle::allowing(FREE_TRIES_BY_NAME),
            codes: Throttle::default(),
            all_attempts: Throttle::allowing(u32::MAX),
            familiar: Mutex::default(),
            concerns,
        }
    }

    /// Call it before the password is checked.
    pub(super) fn begin(&self, attempt: &SignInAttempt) -> Result<(), HttpError> {
        let pair = attempt.pair();
        self.by_address.attempt(&[&pair, &attempt.address])?;
        if !self.familiar().contains(&pair) {
            self.by_name.attempt(&[&attempt.name])?;
        }
        Ok(())
    }

    pub(super) fn password_was_right(&self, attempt: &SignInAttempt) {
        let pair = attempt.pair();
        self.by_address.forgive(&[&pair, &attempt.address]);
        let mut familiar = self.familiar();
        if !familiar.contains(&pair) {
            self.by_name.forgive(&[&attempt.name]);
        }
        if familiar.len() < FAMILIAR_MAX {
            familiar.insert(pair);
        }
    }

    /// With the password, one could guess codes from many addresses, so these attempts count by name.
    pub(super) fn begin_code(&self, attempt: &SignInAttempt) -> Result<(), HttpError> {
        self.codes.attempt(&[&attempt.name])?;
        Ok(())
    }

    pub(super) fn succeeded(&self, attempt: &SignInAttempt) {
        self.codes.forgive(&[&attempt.name]);
        self.all_attempts.forgive(&[&attempt.name, &attempt.address]);
    }

    /// The concern leaves out the name, because people sometimes type their password there.
    pub(super) fn failed(&self, attempt: &SignInAttempt) {
        if self.all_attempts.attempt(&[&attempt.name, &attempt.address]).is_ok_and(|count| count >= ALARM_FROM) {
            self.concerns.raise_for(Concern::PasswordGuessing, attempt.address.clone(), FORGET_AFTER);
        }
    }

    fn familiar(&self) -> MutexGuard<'_, HashSet<String>> {
        self.familiar.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
