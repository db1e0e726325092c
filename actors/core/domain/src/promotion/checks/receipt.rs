//! The receipt itself: its sums at regular prices, what else is on it, its number, its till, the position of a line.

use std::num::NonZeroU64;

use super::*;
use crate::money::Money;
use crate::quantity::Quantity;

pub(super) fn sum(given: &[String]) -> Option<Predicate> {
    let least: Money = one(given)?;
    test(move |case| case.basket.sum() >= least)
}

fn goods<'a>(case: &LineContext<'a>) -> impl Iterator<Item = &'a BasketLine> {
    let goods = &case.promotion.goods;
    case.basket.articles.iter().filter(|article| goods.has(article))
}

pub(super) fn goods_sum(given: &[String]) -> Option<Predicate> {
    let least: Money = one(given)?;
    test(move |case| goods(case).map(|article| article.regular).sum::<Money>() >= least)
}

pub(super) fn goods_quantity(given: &[String]) -> Option<Predicate> {
    let least: Quantity = one(given)?;
    test(move |case| goods(case).map(|article| article.quantity).sum::<Quantity>() >= least)
}

/// Any of these items or groups.
pub(super) fn with(given: &[String]) -> Option<Predicate> {
    let names: Vec<String> = all(given)?;
    test(move |case| {
        case.basket.articles.iter().any(|line| names.iter().any(|name| line.code.0 == *name || line.is_in(name)))
    })
}

/// Every n-th receipt of a till.
pub(super) fn every(given: &[String]) -> Option<Predicate> {
    let every: NonZeroU64 = one(given)?;
    test(move |case| case.basket.occasion.sequence % every == 0)
}

pub(super) fn till(given: &[String]) -> Option<Predicate> {
    let tills: Vec<u32> = all(given)?;
    test(move |case| tills.contains(&case.basket.occasion.till))
}

/// From 1, without voided lines.
pub(super) fn position(given: &[String]) -> Option<Predicate> {
    let positions: Vec<usize> = all(given)?;
    test(move |case| {
        positions.contains(&case.basket.articles.iter().filter(|line| line.line <= case.article.line).count())
    })
}
