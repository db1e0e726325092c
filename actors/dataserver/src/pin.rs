//! PINs and cards are hashed at the head office and verified at the tills. They are never stored in clear.

use argon2::Argon2;
use argon2::password_hash::{PasswordHasher, PasswordVerifier};
use sha2::{Digest, Sha256};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the PIN cannot be hashed: {0}")]
pub struct NotHashed(String);

/// An Argon2id PHC string. Hashing takes about 50 ms, so do not call this on an actor's thread.
pub fn hash(pin: &str) -> Result<String, NotHashed> {
    Argon2::default()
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
