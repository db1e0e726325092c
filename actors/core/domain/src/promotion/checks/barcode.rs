//! What the scanned code says: expiry date, batch, the beginning of the barcode.

use super::*;

/// The goods expire in this many days at most; 0 is today. Expired goods are not marked down.
pub(super) fn expires(arguments: &[String]) -> Option<Predicate> {
    let days = 0..=i64::from(parse_one::<u16>(arguments)?);
    predicate(move |context| {
        context.article.facts.expires.is_some_and(|day| days.contains(&(day - context.at.date()).num_days()))
    })
}

pub(super) fn batch(arguments: &[String]) -> Option<Predicate> {
    let batches: Vec<String> = parse_list(arguments)?;
    predicate(move |context| context.article.facts.batch.as_ref().is_some_and(|batch| batches.contains(batch)))
}

pub(super) fn prefix(arguments: &[String]) -> Option<Predicate> {
    let prefixes: Vec<String> = parse_list(arguments)?;
    predicate(move |context| {
        context.article.facts.barcode.iter().any(|code| prefixes.iter().any(|prefix| code.starts_with(prefix)))
    })
}
