//! Coupons, which are taken once, and promo codes, which everybody may know.

use super::*;
use crate::promotion::coupon;
use crate::promotion::goods::is_same;

/// The till has checked its digits.
pub(super) fn coupon(given: &[String]) -> Option<Predicate> {
    let is_own = |case: &LineContext<'_>, code: &str| coupon::promotion_of(code) == Some(case.promotion.id);
    test(move |case| case.basket.occasion.codes.iter().any(|code| is_own(case, code))).filter(|_| given.is_empty())
}

pub(super) fn code(given: &[String]) -> Option<Predicate> {
    let codes: Vec<String> = all(given)?;
    test(move |case| case.basket.occasion.codes.iter().any(|shown| codes.iter().any(|code| is_same(code, shown))))
}
