//! Limits of one receipt. Other limits are defined next to what they limit.

use crate::money::Money;
use crate::quantity::Quantity;

/// Most lines of one receipt: enough for a wholesale customer, and what a fiscal device prints in a minute.
pub const LINES_MAX: usize = 2_000;
/// Largest amount of a line, a tender or a receipt: what fits a fiscal device's five bytes.
pub const AMOUNT_MAX: Money = Money::from_minor(999_999_999_999);
/// Largest quantity of a line, in units: what fits a fiscal device.
pub const QUANTITY_MAX: Quantity = Quantity::from_thousandths(99_999_999);
/// Most manual discounts of one receipt: more than any real sale has.
pub const DISCOUNTS_MAX: usize = 100;
/// Most tenders of one receipt: what a fiscal receipt can list.
pub const TENDERS_MAX: usize = 16;
