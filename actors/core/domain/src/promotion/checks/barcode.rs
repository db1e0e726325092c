//! What the scanned code says: expiry date, batch, the beginning of the barcode.

use super::*;

/// In this many days at most; 0 is today. Goods that have expired are not marked down.
pub(super) fn expires(given: &[String]) -> Option<Predicate> {
    let days = 0..=i64::from(one::<u16>(given)?);
    test(move |case| case.article.facts.expires.is_some_and(|day| days.contains(&(day - case.at.date()).num_days())))
}

pub(super) fn batch(given: &[String]) -> Option<Predicate> {
    let batches: Vec<String> = all(given)?;
    test(move |case| case.article.facts.batch.as_ref().is_some_and(|batch| batches.contains(batch)))
}

pub(super) fn prefix(given: &[String]) -> Option<Predicate> {
    let prefixes: Vec<String> = all(given)?;
    test(move |case| {
        case.article.facts.barcode.iter().any(|code| prefixes.iter().any(|prefix| code.starts_with(prefix)))
    })
}
