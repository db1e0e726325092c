//! What a condition can check. A new check is a function that reads its arguments, and a line here.

use std::str::FromStr;
use std::sync::Arc;

use chrono::NaiveDateTime;

use super::{Article, Basket, Promotion};

mod barcode;
mod codes;
mod customer;
mod payment;
mod receipt;
mod time;

/// One line of a basket, as one promotion sees it.
pub(super) struct Case<'a> {
    pub(super) promotion: &'a Promotion,
    pub(super) basket: &'a Basket,
    pub(super) article: &'a Article,
    /// The line's time for this promotion.
    pub(super) at: NaiveDateTime,
}

pub(super) type Test = Arc<dyn Fn(&Case<'_>) -> bool + Send + Sync>;

/// Whether the answer can differ from line to line. If not, it is computed once.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Of {
    Receipt,
    Line,
}

/// `None` if the arguments are wrong.
type Reader = fn(&[String]) -> Option<Test>;

pub(super) const ALL: &[(&str, Of, Reader)] = &[
    ("hours", Of::Line, time::hours),
    ("weekdays", Of::Line, time::weekdays),
    ("dates", Of::Line, time::dates),
    ("member", Of::Receipt, customer::member),
    ("customers", Of::Receipt, customer::groups),
    ("birthday", Of::Receipt, customer::birthday),
    ("coupon", Of::Receipt, codes::coupon),
    ("code", Of::Receipt, codes::code),
    ("tender", Of::Receipt, payment::tender),
    ("points", Of::Receipt, payment::points),
    ("sum", Of::Receipt, receipt::sum),
    ("goods_sum", Of::Receipt, receipt::goods_sum),
    ("goods_quantity", Of::Receipt, receipt::goods_quantity),
    ("with", Of::Receipt, receipt::with),
    ("receipt", Of::Receipt, receipt::every),
    ("till", Of::Receipt, receipt::till),
    ("position", Of::Line, receipt::position),
    ("expires", Of::Line, barcode::expires),
    ("batch", Of::Line, barcode::batch),
    ("barcode", Of::Line, barcode::prefix),
];

fn test(holds: impl Fn(&Case<'_>) -> bool + Send + Sync + 'static) -> Option<Test> {
    Some(Arc::new(holds))
}

fn one<T: FromStr>(given: &[String]) -> Option<T> {
    if let [only] = given { only.parse().ok() } else { None }
}

/// One or more.
fn all<T: FromStr>(given: &[String]) -> Option<Vec<T>> {
    given.iter().map(|text| text.parse().ok()).collect::<Option<Vec<T>>>().filter(|all| !all.is_empty())
}
