//! What a condition can check. A new check is a function that reads its arguments, and a line here.

use std::str::FromStr;
use std::sync::Arc;

use chrono::NaiveDateTime;

use super::{Basket, BasketLine, Promotion};

mod barcode;
mod codes;
mod customer;
mod payment;
mod receipt;
mod time;

/// One line of a basket, as one promotion sees it.
pub(super) struct LineContext<'a> {
    pub(super) promotion: &'a Promotion,
    pub(super) basket: &'a Basket,
    pub(super) article: &'a BasketLine,
    /// The line's time for this promotion.
    pub(super) at: NaiveDateTime,
}

pub(super) type Predicate = Arc<dyn Fn(&LineContext<'_>) -> bool + Send + Sync>;

/// Whether the answer can differ from line to line. If not, it is computed once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CheckScope {
    Receipt,
    Line,
}

/// `None` if the arguments are wrong.
type CheckParser = fn(&[String]) -> Option<Predicate>;

pub(super) const ALL: &[(&str, CheckScope, CheckParser)] = &[
    ("hours", CheckScope::Line, time::hours),
    ("weekdays", CheckScope::Line, time::weekdays),
    ("dates", CheckScope::Line, time::dates),
    ("member", CheckScope::Receipt, customer::member),
    ("customers", CheckScope::Receipt, customer::groups),
    ("birthday", CheckScope::Receipt, customer::birthday),
    ("coupon", CheckScope::Receipt, codes::coupon),
    ("code", CheckScope::Receipt, codes::code),
    ("tender", CheckScope::Receipt, payment::tender),
    ("points", CheckScope::Receipt, payment::points),
    ("sum", CheckScope::Receipt, receipt::sum),
    ("goods_sum", CheckScope::Receipt, receipt::goods_sum),
    ("goods_quantity", CheckScope::Receipt, receipt::goods_quantity),
    ("with", CheckScope::Receipt, receipt::with),
    ("receipt", CheckScope::Receipt, receipt::every),
    ("till", CheckScope::Receipt, receipt::till),
    ("position", CheckScope::Line, receipt::position),
    ("expires", CheckScope::Line, barcode::expires),
    ("batch", CheckScope::Line, barcode::batch),
    ("barcode", CheckScope::Line, barcode::prefix),
];

fn predicate(holds: impl Fn(&LineContext<'_>) -> bool + Send + Sync + 'static) -> Option<Predicate> {
    Some(Arc::new(holds))
}

fn parse_one<T: FromStr>(arguments: &[String]) -> Option<T> {
    if let [only] = arguments { only.parse().ok() } else { None }
}

/// Parses one or more arguments.
fn parse_list<T: FromStr>(arguments: &[String]) -> Option<Vec<T>> {
    arguments.iter().map(|text| text.parse().ok()).collect::<Option<Vec<T>>>().filter(|all| !all.is_empty())
}
