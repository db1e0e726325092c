//! The VAT of a receipt: contained in its lines or added to them, rounded by line or by rate.

use super::{Line, LineSource, PriceVat, Receipt, VatRounding};
use crate::allocation;
use crate::money::Money;
use crate::vat::VatRate;

impl Receipt {
    /// Each line's share of the VAT that will be added, by the line's index. Empty if prices include VAT.
    pub(super) fn tax_to_add(&self) -> Vec<(usize, Money)> {
        if self.opening.price_vat == PriceVat::Included || self.taxed {
            return Vec::new();
        }
        match self.opening.vat_rounding {
            VatRounding::Line => (0..self.lines.len())
                .filter(|index| !self.lines[*index].voided)
                .map(|index| (index, self.lines[index].vat_rate.added_to(self.lines[index].amount)))
                .collect(),
            VatRounding::Group => self.vat_by_rate(|line| !line.voided, VatRate::added_to),
        }
    }

    /// The VAT of these lines, rounded once per rate, as each line's share by the line's index.
    fn vat_by_rate(&self, has: impl Fn(&Line) -> bool, vat: impl Fn(VatRate, Money) -> Money) -> Vec<(usize, Money)> {
        let mut shares = Vec::new();
        for (rate, _) in self.turnover() {
            let group: Vec<usize> = (0..self.lines.len())
                .filter(|&index| has(&self.lines[index]) && self.lines[index].vat_rate == rate)
                .collect();
            let amounts: Vec<Money> = group.iter().map(|&index| self.lines[index].amount).collect();
            let vat = vat(rate, amounts.iter().copied().sum());
            shares.extend(group.into_iter().zip(allocation::spread(vat, &amounts)));
        }
        shares
    }

    /// VAT by rate, ascending.
    pub fn vat(&self) -> Vec<(VatRate, Money)> {
        by_rate(self.live_lines().map(|line| (line.vat_rate, line.vat)))
    }

    /// Turnover by rate, ascending.
    pub fn turnover(&self) -> Vec<(VatRate, Money)> {
        by_rate(self.live_lines().map(|line| (line.vat_rate, line.amount)))
    }

    /// Each line's share of the VAT that is rounded once per rate; a voided or returned line keeps its own.
    pub(super) fn grouped_vats(&self) -> Vec<Money> {
        let mut vats: Vec<Money> = self.lines.iter().map(|line| line.vat).collect();
        let shares = |line: &Line| !line.voided && line.source != LineSource::Returned;
        for (index, share) in self.vat_by_rate(shares, VatRate::contained_in) {
            vats[index] = share;
        }
        vats
    }
}

fn by_rate(sums: impl Iterator<Item = (VatRate, Money)>) -> Vec<(VatRate, Money)> {
    let mut rates = std::collections::BTreeMap::new();
    for (rate, sum) in sums {
        *rates.entry(rate).or_insert(Money::ZERO) += sum;
    }
    rates.into_iter().collect()
}
