//! Gift cards: the chain's rules for them, and their numbers.
//!
//! GIFT-1 Numbers cannot be guessed: with [`CARDS_MAX`] cards issued, fewer than one in 2^40 well-formed numbers is a
//! card.

use serde::{Deserialize, Serialize};

use crate::money::Money;

/// Most cards of a chain: more would need a longer number.
pub const CARDS_MAX: u64 = 10_000_000;
const _: () = assert!((CARDS_MAX as u128) << 40 <= 1 << 64, "GIFT-1");
/// As long as a bank card's issuer prefix. It lets a chain tell its own cards from others.
pub const PREFIX_DIGITS_MAX: usize = 8;
/// Enough decimal digits for 64 random bits.
const RANDOM_DIGITS: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct GiftRules {
    /// First digits of the chain's card numbers; empty: no cards are sold.
    pub prefix: String,
    /// Days after the sale during which a card can be redeemed; none: for ever.
    pub valid_days: Option<u32>,
    pub reload: bool,
    /// Loading makes a card valid for `valid_days` again.
    pub reload_renews: bool,
    /// Smallest amount that is sold or loaded.
    pub load_min: Money,
    pub balance_max: Money,
    /// A card can be redeemed only once: the remainder is lost.
    pub remainder_to_breakage: bool,
}

impl Default for GiftRules {
    fn default() -> GiftRules {
        GiftRules {
            prefix: String::new(),
            valid_days: None,
            reload: false,
            reload_renews: false,
            load_min: Money::from_minor(100),
            balance_max: Money::from_minor(1_500_000),
            remainder_to_breakage: false,
        }
    }
}

/// The number of a new card. `random` is 64 unpredictable bits.
pub fn gift_number(prefix: &str, random: u64) -> String {
    let payload = format!("{prefix}{random:0RANDOM_DIGITS$}");
    let check = luhn(&payload);
    format!("{payload}{check}")
}

/// Whether `number` has the form of a gift card's number. Only the accounts know whether the card exists.
pub fn number_is_well_formed(prefix: &str, number: &str) -> bool {
    let Some(rest) = number.strip_prefix(prefix).filter(|rest| rest.len() == RANDOM_DIGITS + 1) else { return false };
    let digits = number.bytes().all(|byte| byte.is_ascii_digit());
    let random = rest.get(..RANDOM_DIGITS).and_then(|random| random.parse().ok());
    digits && random.is_some_and(|random| gift_number(prefix, random) == number)
}

/// The Luhn check digit: with every second digit from the right doubled, the digits sum to a multiple of ten.
fn luhn(payload: &str) -> u32 {
    let digits = payload.bytes().rev().map(|byte| u32::from(byte.wrapping_sub(b'0')));
    let weighed = digits.enumerate().map(|(place, digit)| match digit * 2 {
        _ if place % 2 == 1 => digit,
        twice if twice > 9 => twice - 9,
        twice => twice,
    });
    (10 - weighed.sum::<u32>() % 10) % 10
}
