//! Passwords: Argon2id in PHC form. Slow on purpose, so it runs beside the server's threads, not on them.

#[cfg(feature = "cheap-hashes")]
pub mod cheap;

use std::time::Duration;

use argon2::Argon2;
use argon2::password_hash::phc::PasswordHash;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};
use rand::RngExt as _;
use tokio::sync::{Semaphore, SemaphorePermit};

use crate::http_error::HttpError;

/// Shorter passwords are easy to guess.
pub const PASSWORD_CHARS_MIN: usize = 10;
/// Longer ones only cost time.
pub const PASSWORD_CHARS_MAX: usize = 200;
/// Without characters that look alike.
const ALPHABET: &[u8] = b"abcdefghjkmnpqrstuvwxyz23456789";
const RANDOM_CHARS: usize = 16;
/// It is below the free tries of the throttle, so that right passwords which are sent together all pass.
const HASHES_AT_ONCE: usize = 2;
const TURN_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordError {
    #[error("a password has from {PASSWORD_CHARS_MIN} to {PASSWORD_CHARS_MAX} characters")]
    Length,
    #[error("the password could not be hashed: {0}")]
    Hash(String),
}

/// Leave to compute hashes. Each takes 19 MB, so a process gives only a few turns at a time.
pub struct HashingTurn(SemaphorePermit<'static>);

impl HashingTurn {
    /// Refuses if no turn comes within 20 seconds.
    pub async fn wait() -> Result<HashingTurn, HttpError> {
        static TURNS: Semaphore = Semaphore::const_new(HASHES_AT_ONCE);
        let permit = tokio::time::timeout(TURN_TIMEOUT, TURNS.acquire()).await.ok().and_then(Result::ok);
        permit.map(HashingTurn).ok_or_else(|| HttpError::too_many_tries(TURN_TIMEOUT.as_secs()))
    }

    /// The turn lasts until `work` has ended, even if the visitor has gone.
    pub async fn run<T: Send + 'static>(self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, HttpError> {
        let done = tokio::task::spawn_blocking(move || {
            let done = work();
            drop(self.0);
            done
        });
        done.await.map_err(HttpError::internal)
    }
}

/// Makes the hashes of passwords and PINs. A hash states its own cost, so checking it needs no settings.
pub fn hasher() -> Argon2<'static> {
    #[cfg(feature = "cheap-hashes")]
    if let Some(cheap) = cheap::hasher() {
        return cheap;
    }
    Argon2::default()
}

pub fn hash(password: &str) -> Result<String, PasswordError> {
    if !(PASSWORD_CHARS_MIN..=PASSWORD_CHARS_MAX).contains(&password.chars().count()) {
        return Err(PasswordError::Length);
    }
    let hash = hasher().hash_password(password.as_bytes());
    hash.map(|hash| hash.to_string()).map_err(|error| PasswordError::Hash(error.to_string()))
}

/// Whether the password is right. Without a stored hash it takes just as long and returns false.
pub fn is_right(password: &str, stored: Option<&str>) -> bool {
    if password.chars().count() > PASSWORD_CHARS_MAX {
        return false;
    }
    match stored.map(PasswordHash::new) {
        Some(Ok(stored)) => Argon2::default().verify_password(password.as_bytes(), &stored).is_ok(),
        _ => {
            // The same work as for a name that exists, so that the time reveals nothing.
            hasher().hash_password(password.as_bytes()).is_err()
        }
    }
}

/// A password for the first start: 79 bits.
pub fn random() -> String {
    let mut random = rand::rng();
    (0..RANDOM_CHARS).map(|_| char::from(ALPHABET[random.random_range(0..ALPHABET.len())])).collect()
}
