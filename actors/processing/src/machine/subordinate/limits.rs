//! A card's daily limit and its PIN: each store keeps them for itself, so that both work offline.

use domain::ledger::transfer::Day;
use messages::v1::accounts::DeclineCode;

use super::Subordinate;
use crate::machine::Now;
use crate::machine::book::space;
use crate::machine::customer::Customer;

/// Wrong PINs before a card is locked.
const PIN_TRIES_MAX: i64 = 5;

impl Subordinate {
    /// After a few wrong PINs the card is locked here, even while the root cannot be asked.
    pub(super) fn right_pin(
        &mut self,
        customer: &Customer,
        number: &str,
        pin: Option<&str>,
    ) -> Result<(), DeclineCode> {
        let Some(kept) = customer.card(number).and_then(|card| card.pin.as_deref()) else { return Ok(()) };
        let key = [b"pin:", number.as_bytes()].concat();
        let wrong = self.limits.get(&key).copied().unwrap_or(0);
        if wrong >= PIN_TRIES_MAX {
            return Err(DeclineCode::PinLocked);
        }
        // A replacement card keeps the hash that was made with the number of the card before it.
        if pin.is_some_and(|pin| customer.cards.iter().any(|card| pin_of(&card.number, pin) == kept)) {
            if wrong > 0 {
                self.book.remove(space::LIMIT, &key);
                self.limits.remove(&key);
            }
            return Ok(());
        }
        // A request without a PIN does not count as an attempt.
        if pin.is_some() {
            self.book.put(space::LIMIT, &key, &(wrong + 1));
            self.limits.insert(key, wrong + 1);
        }
        Err(DeclineCode::WrongPin)
    }

    pub(super) fn within_day(
        &self,
        customer: &Customer,
        number: &str,
        amount: i64,
        now: Now,
    ) -> Result<(), DeclineCode> {
        let Some(max) = customer.card(number).and_then(|card| card.day_max) else { return Ok(()) };
        let used = self.limits.get(&day_key(number, now.moment.day)).copied().unwrap_or(0);
        if used.saturating_add(amount) > max { Err(DeclineCode::CardLimit) } else { Ok(()) }
    }

    pub(super) fn use_day(&mut self, customer: &Customer, number: &str, amount: i64, now: Now) {
        if customer.card(number).is_some_and(|card| card.day_max.is_some()) {
            let key = day_key(number, now.moment.day);
            let used = self.limits.get(&key).copied().unwrap_or(0).saturating_add(amount);
            self.book.put(space::LIMIT, &key, &used);
            self.limits.insert(key, used);
        }
    }
}

/// The stored hash of a card's PIN. Anyone with the book can brute-force four digits: the only protection is the limit
/// on attempts.
pub fn pin_of(number: &str, pin: &str) -> String {
    let mut hasher = blake3::Hasher::new_derive_key("openstore card pin 1");
    hasher.update(&(number.len() as u64).to_le_bytes());
    hasher.update(number.as_bytes());
    hasher.update(pin.as_bytes());
    hasher.finalize().to_hex().to_string()
}

fn day_key(number: &str, day: Day) -> Vec<u8> {
    [b"card:", number.as_bytes(), b":", &day.to_be_bytes()].concat()
}
