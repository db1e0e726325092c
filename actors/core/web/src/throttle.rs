//! Slows down guessing of passwords: after a few wrong attempts each further one must wait twice as long.
//!
//! An attempt counts as wrong from the moment it begins, so attempts that are sent together cannot overtake the count.

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use crate::http_error::HttpError;

/// Wrong attempts that cost nothing: people mistype.
const FREE_TRIES: u32 = 3;
/// Longest wait: a person who comes back after a coffee can sign in.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// After this long without an attempt everything is forgotten.
pub(crate) const FORGET_AFTER: Duration = Duration::from_secs(900);
/// Keys remembered, so that guessing with random names fills no memory; the oldest go first.
const KEYS_MAX: usize = 10_000;

#[derive(Debug)]
pub struct Throttle {
    free_tries: u32,
    tries: Mutex<HashMap<String, FailedAttempts>>,
}

#[derive(Clone, Copy, Debug)]
struct FailedAttempts {
    wrong: u32,
    last: Instant,
}

/// An attempt came too soon after wrong ones.
#[derive(Debug)]
pub struct MustWait {
    pub seconds: u64,
}

impl From<MustWait> for HttpError {
    fn from(wait: MustWait) -> HttpError {
        HttpError::too_many_tries(wait.seconds)
    }
}

impl Default for Throttle {
    fn default() -> Throttle {
        Throttle::allowing(FREE_TRIES)
    }
}

impl Throttle {
    pub fn allowing(free_tries: u32) -> Throttle {
        Throttle { free_tries, tries: Mutex::default() }
    }

    /// Counts an attempt against all the keys, or refuses it if one of them must still wait. Returns the highest count.
    pub fn attempt(&self, keys: &[&str]) -> Result<u32, MustWait> {
        let mut tries = self.tries();
        let waits = keys.iter().filter_map(|key| self.wait(*tries.get(*key)?));
        if let Some(wait) = waits.max() {
            return Err(MustWait { seconds: wait.as_secs() + 1 });
        }
        Ok(keys.iter().map(|key| count_failure(&mut tries, key)).max().unwrap_or_default())
    }

    /// Refuses while the key must wait, and counts nothing.
    pub fn check(&self, key: &str) -> Result<(), MustWait> {
        let wait = self.tries().get(key).and_then(|tries| self.wait(*tries));
        wait.map_or(Ok(()), |wait| Err(MustWait { seconds: wait.as_secs() + 1 }))
    }

    /// The attempt was right after all.
    pub fn forgive(&self, keys: &[&str]) {
        let mut tries = self.tries();
        for key in keys {
            tries.remove(*key);
        }
    }

    fn wait(&self, tries: FailedAttempts) -> Option<Duration> {
        let over = tries.wrong.checked_sub(self.free_tries)?;
        Duration::from_secs(1 << over.min(10)).min(WAIT_MAX).checked_sub(tries.last.elapsed())
    }

    fn tries(&self) -> MutexGuard<'_, HashMap<String, FailedAttempts>> {
        self.tries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn count_failure(tries: &mut HashMap<String, FailedAttempts>, key: &str) -> u32 {
    if tries.len() >= KEYS_MAX {
        tries.retain(|_, tries| tries.last.elapsed() < FORGET_AFTER);
    }
    if tries.len() >= KEYS_MAX
        && let Some(oldest) = tries.iter().min_by_key(|(_, tries)| tries.last).map(|(key, _)| key.clone())
    {
        tries.remove(&oldest);
    }
    let before = tries.get(key).filter(|tries| tries.last.elapsed() < FORGET_AFTER).map_or(0, |tries| tries.wrong);
    let wrong = before.saturating_add(1);
    tries.insert(key.to_owned(), FailedAttempts { wrong, last: Instant::now() });
    wrong
}
