//! Makes the lines of a return add up to a refund that is not the sum of their shares.

use std::collections::BTreeSet;

use crate::money::Money;
use crate::receipt::off::{Deduction, OffBy, maker_coupons};
use crate::receipt::{NewLine, PriceVat};
use crate::{allocation, rounding, tax};

/// What the lines of a return must add up to.
#[derive(Clone, Copy, Debug)]
pub(super) struct RefundTarget {
    pub(super) total: Money,
    /// The tax that was paid for the returned goods, if it is known.
    pub(super) tax: Option<Money>,
}

pub(super) struct RefundAdjustment {
    pub(super) prices: PriceVat,
    /// The difference stands under this, on a line that has no promotion of its own.
    pub(super) reason: OffBy,
    /// These sold lines bear a difference only if the others cannot.
    pub(super) deposits: BTreeSet<u32>,
    /// A tax that misses its target by no more than this is a matter of rounding. A larger gap belongs to another rate.
    pub(super) tax_slack: Money,
}

pub(super) fn total(lines: &[NewLine]) -> Money {
    lines.iter().map(amount_of).sum()
}

fn amount_of(line: &NewLine) -> Money {
    line.amount.unwrap_or_default()
}

impl RefundAdjustment {
    pub(super) fn apply(&self, lines: &mut [NewLine], target: RefundTarget) {
        let amounts = self.amounts(lines, target.total);
        let tax_in = |(line, amount): (&NewLine, &Money)| match line.vat {
            Some(vat) if *amount == amount_of(line) => vat,
            Some(vat) if amount_of(line).is_positive() && line.taxes.iter().any(|tax| tax.terms.is_some()) => {
                rounding::share(vat, amount.minor(), amount_of(line).minor())
            }
            // A maker's coupon pays a part of the price, and so of its tax.
            _ => line.vat_rate.contained_in(*amount + maker_coupons(&line.off)),
        };
        let mut taxes: Vec<Money> = lines.iter().zip(&amounts).map(tax_in).collect();

        let gap = target.tax.map_or(Money::ZERO, |tax| tax - taxes.iter().copied().sum());
        if gap.abs() <= self.tax_slack
            && let Some((tax, amount)) = taxes.iter_mut().zip(&amounts).max_by_key(|(tax, _)| **tax)
            && tax.is_positive()
        {
            *tax = (*tax + gap).clamp(Money::ZERO, *amount);
        }

        for ((line, amount), tax) in lines.iter_mut().zip(amounts).zip(taxes) {
            if amount != amount_of(line) || Some(tax) != line.vat {
                self.set(line, amount, tax);
            }
        }
    }

    fn amounts(&self, lines: &[NewLine], wanted: Money) -> Vec<Money> {
        let shares: Vec<Money> = lines.iter().map(amount_of).collect();
        let is_deposit = |line: &NewLine| line.of_line.is_some_and(|number| self.deposits.contains(&number));
        let mut weights: Vec<Money> =
            lines.iter().map(|line| if is_deposit(line) { Money::ZERO } else { amount_of(line) }).collect();
        let less = total(lines) - wanted;
        let of_goods: Money = weights.iter().copied().sum();
        let parts = if less > of_goods {
            let deposits: Vec<Money> = shares.iter().zip(&weights).map(|(share, weight)| *share - *weight).collect();
            for (weight, part) in weights.iter_mut().zip(allocation::spread(less - of_goods, &deposits)) {
                *weight += part;
            }
            weights
        } else {
            allocation::spread(less, &weights)
        };
        shares.into_iter().zip(parts).map(|(share, part)| share - part).collect()
    }

    /// Changes what the line refunds, and its deductions with it, so that they still explain its shelf price.
    fn set(&self, line: &mut NewLine, amount: Money, vat: Money) {
        let shelf_before = self.shelf_amount(line);
        let before = amount_of(line);
        for tax in line.taxes.iter_mut().filter(|_| before.is_positive()) {
            tax.waived = rounding::share(tax.waived, amount.minor(), before.minor());
            tax.base = tax.base.map(|base| rounding::share(base, amount.minor(), before.minor()));
        }
        line.amount = Some(amount);
        line.vat = Some(vat);
        tax::share_out(vat, &mut line.taxes);

        let less = shelf_before - self.shelf_amount(line);
        let own = line.off.iter().map(|off| off.by).find(|by| matches!(by, OffBy::Promotion(_)));
        let by = own.unwrap_or(self.reason);
        match line.off.iter_mut().find(|off| off.by == by) {
            Some(off) => off.amount += less,
            None => line.off.push(Deduction { by, amount: less }),
        }
        line.off.retain(|off| !off.amount.is_zero());
        line.off.sort_by_key(|off| off.by);
    }

    fn shelf_amount(&self, line: &NewLine) -> Money {
        match self.prices {
            PriceVat::Included => amount_of(line) + line.taxes.iter().map(|tax| tax.waived).sum(),
            PriceVat::Added => amount_of(line) - line.vat.unwrap_or_default(),
        }
    }
}
