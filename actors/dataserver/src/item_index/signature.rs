//! Small Bloom filters that stand within an entry of the index, so that a search need not fetch the texts of most items.

/// It is 2^64 divided by the golden ratio, which spreads similar inputs over the high bits.
const MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

fn hash(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0, |hash: u64, byte| (hash.rotate_left(5) ^ u64::from(*byte)).wrapping_mul(MULTIPLIER))
}

/// Sets a bit for each three bytes in a row, so a text has all the bits of any part of it.
pub(super) fn of_text(text: &str) -> u128 {
    text.as_bytes().windows(3).fold(0, |bits, part| bits | (1 << (hash(part) >> 57)))
}

/// Sets one bit for a whole code.
pub(super) fn of_code(code: &str) -> u64 {
    1 << (hash(code.as_bytes()) >> 58)
}
