//! The code of a coupon: "99", the promotion in five digits, a serial number in twelve, and five check digits.
//!
//! The check digits depend on the promotion's secret, so a till knows a real coupon without asking anybody, and one code
//! does not give away the next.

use sha2::{Digest, Sha256};

use super::{Promotion, PromotionUse};
use crate::ids::ReceiptId;

const PREFIX: &str = "99";
const DIGITS: usize = 24;
const SERIALS: u64 = 1_000_000_000_000;
/// Serial numbers up to this are for printed runs; tills take theirs from above it.
pub const PRINTED_MAX: u32 = 10_000_000;

fn hash_number(text: &str) -> u64 {
    Sha256::digest(text).iter().take(8).fold(0, |number, byte| number << 8 | u64::from(*byte))
}

pub fn code(promotion: &Promotion, serial: u64) -> String {
    let body = format!("{PREFIX}{:05}{:012}", promotion.id, serial % SERIALS);
    format!("{body}{:05}", hash_number(&format!("{} {body}", promotion.secret)) % 100_000)
}

/// The coupon that a receipt earns; always the same one.
pub fn of_receipt(promotion: &Promotion, receipt: ReceiptId) -> String {
    let first = u64::from(PRINTED_MAX) + 1;
    code(promotion, first + hash_number(&receipt.to_string()) % (SERIALS - first))
}

/// The promotion that `text` names, if it has the form of a coupon.
pub fn promotion_of(text: &str) -> Option<u32> {
    let is_coupon = text.len() == DIGITS && text.bytes().all(|byte| byte.is_ascii_digit());
    text.strip_prefix(PREFIX).filter(|_| is_coupon)?[..5].parse().ok()
}

pub fn is_genuine(promotion: &Promotion, text: &str) -> bool {
    promotion_of(text) == Some(promotion.id) && text[7..19].parse().is_ok_and(|serial| code(promotion, serial) == text)
}

/// The counter that lets it be taken once.
pub fn use_of(promotion: u32, text: &str) -> PromotionUse {
    PromotionUse { key: format!("{promotion}/coupon/{text}"), max: 1 }
}
