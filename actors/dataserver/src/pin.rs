//! What operators sign on with. PINs and cards are hashed at the head office, verified at the tills, and never stored
//! in clear.

use argon2::Argon2;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};
use domain::require;
use domain::validation::{ValidationError, check_count};
use sha2::{Digest, Sha256};

use crate::requests::NewOperator;

const PIN_DIGITS_MIN: usize = 4;
/// Somebody who works in more stores than this works in all of them.
const STORES_MAX: usize = 1_000;

/// Checks an operator entered on a page, by REST, by command or in a file. A number that `is_stored` is accepted as it
/// is, so that its holder can still be edited. The publisher does not check this: till scripts may use any PIN.
pub fn check(operator: &NewOperator, is_stored: bool) -> Result<(), ValidationError> {
    let is_word = |part: &str| !part.is_empty() && part.chars().all(char::is_alphanumeric);
    require!(is_stored || operator.number.0.split(['-', '_', '.']).all(is_word), "number", "bad-operator-number");
    let is_pin = |pin: &str| pin.len() >= PIN_DIGITS_MIN && pin.bytes().all(|byte| byte.is_ascii_digit());
    require!(operator.pin.as_deref().is_none_or(is_pin), "PIN", "bad-pin", min = PIN_DIGITS_MIN);
    check_count("stores", operator.stores.as_ref().map_or(0, Vec::len), STORES_MAX)
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the PIN cannot be hashed: {0}")]
pub struct NotHashed(String);

/// An Argon2id PHC string. Hashing takes about 50 ms, so do not call this on an actor's thread.
pub fn hash(pin: &str) -> Result<String, NotHashed> {
    web::password::hasher()
        .hash_password(pin.as_bytes())
        .map(|hash| hash.to_string())
        .map_err(|error| NotHashed(error.to_string()))
}

pub fn verify(pin: &str, pin_hash: &str) -> bool {
    Argon2::default().verify_password(pin.as_bytes(), pin_hash).is_ok()
}

/// The hex SHA-256 of a card's code. Unlike a PIN, the code is long and random, so a fast hash is safe and lets tills
/// look the card up by it.
pub fn card_hash(card: &str) -> String {
    Sha256::digest(card.as_bytes()).iter().map(|byte| format!("{byte:02x}")).collect()
}
