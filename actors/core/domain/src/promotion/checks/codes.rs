//! Coupons, which are taken once, and promo codes, which everybody may know.

use super::*;
use crate::promotion::coupon;
use crate::promotion::goods::is_same;

/// A coupon of this promotion was entered. The till has checked its digits.
pub(super) fn coupon(arguments: &[String]) -> Option<Predicate> {
    let is_own = |context: &LineContext<'_>, code: &str| coupon::promotion_of(code) == Some(context.promotion.id);
    if !arguments.is_empty() {
        return None;
    }
    predicate(move |context| context.basket.occasion.codes.iter().any(|code| is_own(context, code)))
}

pub(super) fn code(arguments: &[String]) -> Option<Predicate> {
    let codes: Vec<String> = parse_list(arguments)?;
    predicate(move |context| {
        context.basket.occasion.codes.iter().any(|entered| codes.iter().any(|code| is_same(code, entered)))
    })
}
