//! How the receipt is paid: wholly by one tender, or partly with points.

use super::*;
use crate::money::Money;
use crate::tender::TenderKind;

pub(super) fn tender(given: &[String]) -> Option<Predicate> {
    let pays = |kind: &&TenderKind| !matches!(kind, TenderKind::Points | TenderKind::Exchange);
    let named = |name: &String| TenderKind::ALL.iter().filter(pays).find(|kind| kind.name().eq_ignore_ascii_case(name));
    let kinds: Vec<&TenderKind> = all::<String>(given)?.iter().map(named).collect::<Option<_>>()?;
    test(move |case| case.basket.occasion.tender.is_some_and(|tender| kinds.contains(&&tender)))
}

/// At least this many are spent.
pub(super) fn points(given: &[String]) -> Option<Predicate> {
    let least = one::<Money>(given).filter(|least| least.is_positive())?;
    test(move |case| case.basket.occasion.points >= least)
}
