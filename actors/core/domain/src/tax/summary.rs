//! The figures below the lines of a receipt: the subtotal at shelf prices, and each tax with its base.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{BaseParts, Exemption, LineTax, is_zero};
use crate::money::Money;
use crate::receipt::PriceVat;
use crate::receipt::off::{Deduction, OffBy};
use crate::vat::VatRate;

/// What the summary needs to know about a line, whichever form the line has.
#[derive(Clone, Copy, Debug)]
pub struct TaxedLine<'a> {
    /// What the customer pays for it, with tax.
    pub amount: Money,
    pub rate: VatRate,
    /// All its taxes together.
    pub tax: Money,
    /// Empty for a line with one unnamed rate.
    pub taxes: &'a [LineTax],
    pub off: &'a [Deduction],
}

impl TaxedLine<'_> {
    /// What it costs at shelf prices, after discounts: without tax that was added, and with tax that was waived.
    pub fn shelf_amount(&self, prices: PriceVat) -> Money {
        match prices {
            PriceVat::Included => self.amount + self.waived(),
            PriceVat::Added => self.amount - self.tax,
        }
    }

    /// What the shop gets for it without tax, from the buyer and for makers' coupons. Added tax is computed before cash is
    /// rounded.
    pub fn base(&self, prices: PriceVat) -> Money {
        let without_tax = self.amount + self.coupons() - self.tax;
        match prices {
            PriceVat::Included => without_tax,
            PriceVat::Added => without_tax - self.rounding(),
        }
    }

    /// What makers' coupons have taken off it.
    pub fn coupons(&self) -> Money {
        crate::receipt::off::maker_coupons(self.off)
    }

    /// Its named taxes, or its one rate under an empty name. Empty for goods that are not taxed.
    pub fn each_tax(&self) -> Vec<LineTax> {
        if self.taxes.is_empty() && self.rate != VatRate::None {
            return vec![LineTax { amount: self.tax, ..LineTax::new(String::new(), self.rate) }];
        }
        self.taxes.to_vec()
    }

    fn waived(&self) -> Money {
        self.taxes.iter().map(|tax| tax.waived).sum()
    }

    /// Its share of the rounding of cash; below zero in the customer's favour.
    pub fn rounding(&self) -> Money {
        -self.off.iter().filter(|off| off.by == OffBy::Rounding).map(|off| off.amount).sum::<Money>()
    }
}

/// One tax over all lines of a receipt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct TaxSum {
    /// Empty for the rate of items without a class, which readers call "VAT" in their language.
    pub name: String,
    pub rate: VatRate,
    /// The taxable amount, without tax.
    pub base: Money,
    pub amount: Money,
    /// Goods that have this tax were not charged it on this much.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub exempt: Money,
}

impl TaxSum {
    /// Tells whether it is an amount for each unit, so that its rate and base say nothing.
    pub fn is_per_unit(&self) -> bool {
        self.rate.millionths() == 0 && !self.amount.is_zero()
    }
}

/// The total of a receipt is `subtotal + added() - waived + rounding`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(inline)]
pub struct TaxSummary {
    /// Whether the taxes are inside the subtotal or go on top of it.
    pub prices: PriceVat,
    /// The lines at shelf prices, after discounts and before the rounding of cash.
    pub subtotal: Money,
    /// Unnamed rates in ascending order, then named taxes in the order of the lines.
    pub taxes: Vec<TaxSum>,
    /// What was paid for goods that carry no tax.
    #[serde(skip_serializing_if = "is_zero")]
    pub untaxed: Money,
    /// The tax that an exemption took off prices that included it.
    #[serde(skip_serializing_if = "is_zero")]
    pub waived: Money,
    /// The rounding of cash that the lines carry; a return gives back that of its sale.
    #[serde(skip_serializing_if = "is_zero")]
    pub rounding: Money,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Exemption")]
    pub exemption: Option<Exemption>,
}

impl TaxSummary {
    /// Sums up `lines`, none of which is voided.
    pub fn of<'a>(prices: PriceVat, lines: impl IntoIterator<Item = TaxedLine<'a>>) -> TaxSummary {
        let mut summary = TaxSummary { prices, ..TaxSummary::default() };
        for line in lines {
            summary.subtotal += line.shelf_amount(prices) - line.rounding();
            summary.waived += line.waived();
            summary.rounding += line.rounding();
            let taxes = line.each_tax();
            if taxes.is_empty() {
                summary.untaxed += line.base(prices);
            }
            for tax in taxes {
                summary.count(tax, line.base(prices));
            }
        }
        summary.taxes.sort_by_key(|sum| (!sum.name.is_empty(), sum.name.is_empty().then_some(sum.rate)));
        summary
    }

    fn count(&mut self, tax: LineTax, line_base: Money) {
        let BaseParts { taxed: base, exempt } = tax.base_parts(line_base);
        match self.taxes.iter_mut().find(|sum| sum.rate == tax.rate && sum.name == tax.name) {
            Some(sum) => {
                sum.base += base;
                sum.amount += tax.amount;
                sum.exempt += exempt;
            }
            None => self.taxes.push(TaxSum { name: tax.name, rate: tax.rate, base, amount: tax.amount, exempt }),
        }
    }

    /// The tax that goes on top of the subtotal; zero if prices include it.
    pub fn added(&self) -> Money {
        match self.prices {
            PriceVat::Included => Money::ZERO,
            PriceVat::Added => self.taxes.iter().map(|sum| sum.amount).sum(),
        }
    }

    /// Whether sums by rate say all of this: prices include tax, no tax has a name, and nobody is exempt.
    pub fn is_plain(&self) -> bool {
        let is_unnamed = |sum: &TaxSum| sum.name.is_empty() && sum.exempt.is_zero();
        self.prices == PriceVat::Included && self.exemption.is_none() && self.taxes.iter().all(is_unnamed)
    }
}
