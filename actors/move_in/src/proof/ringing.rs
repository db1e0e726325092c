//! Rings one old receipt up with our prices, promotions and taxes.

use domain::item::Item;
use domain::money::{Money, Price};
use domain::promotion::{Basket, BasketLine, LineFacts, SaleContext, apply_promotions};
use domain::receipt::{PriceVat, TaxableAmount, VatRounding, taxes_on};
use domain::rounding::{line_amount, to_money};
use domain::tax::LineTax;
use domain::vat::VatRate;
use trade::past::{PastLine, PastLineKind, PastReceipt, TaxDetail};

use super::causes::Diagnosis;
use super::{ComparedLine, ComparedReceipt, ProofRules};

/// A line of the earlier till, with the item that it means here.
#[derive(Clone, Copy)]
pub(super) struct ChargedLine<'a> {
    pub(super) receipt: &'a PastReceipt,
    pub(super) past: &'a PastLine,
    pub(super) item: Option<&'a Item>,
    /// The item has it in the receipt's store.
    pub(super) price: Price,
}

impl<'a> ChargedLine<'a> {
    pub(super) fn all(
        receipt: &'a PastReceipt,
        rules: &ProofRules<'a>,
    ) -> impl Iterator<Item = ChargedLine<'a>> + use<'a> {
        let items = rules.items;
        let own_prices = rules.prices.get(&receipt.store);
        receipt.lines.iter().map(move |past| {
            let item = items.sold_as(&past.code, &past.name);
            let price =
                item.map(|item| own_prices.and_then(|all| all.get(&item.code.0)).copied().unwrap_or(item.price));
            ChargedLine { receipt, past, item, price: price.unwrap_or_default() }
        })
    }

    pub(super) fn has_store_price(&self) -> bool {
        self.item.is_some_and(|item| item.price != self.price)
    }

    pub(super) fn is_missing(&self) -> bool {
        self.item.is_none() && self.past.kind == PastLineKind::Item
    }

    pub(super) fn is_fraction_of_piece(&self) -> bool {
        self.item.is_some_and(|item| item.unit.is_piece()) && !self.past.quantity.is_whole()
    }

    /// Returns the item if the line has to have its price.
    pub(super) fn priced_item(&self) -> Option<&'a Item> {
        self.item.filter(|item| self.past.kind == PastLineKind::Item && item.open_price.is_none())
    }

    /// Returns what was paid, as shelves with these `prices` show it.
    pub(super) fn paid(&self, prices: PriceVat) -> Money {
        if prices == PriceVat::Included { self.past.total } else { self.past.net() }
    }

    fn is_converted(&self, prices: PriceVat) -> bool {
        self.receipt.is_tax_in_prices != (prices == PriceVat::Included) && !self.past.tax.is_zero()
    }

    /// Returns the same before any discount.
    pub(super) fn regular(&self, prices: PriceVat) -> Money {
        if !self.is_converted(prices) {
            return self.past.regular;
        }
        let in_file = if self.receipt.is_tax_in_prices { self.past.total } else { self.past.net() };
        let scaled =
            (self.past.regular.to_decimal() * self.paid(prices).to_decimal()).checked_div(in_file.to_decimal());
        scaled.map_or(self.past.regular, to_money)
    }

    pub(super) fn unit_price(&self, prices: PriceVat) -> Price {
        to_money(self.regular(prices).to_decimal() / self.past.quantity.to_decimal()).into()
    }

    /// Tells whether the line was sold at the item's price. A file's rounding may hide one cent.
    pub(super) fn has_our_price(&self, prices: PriceVat) -> bool {
        let Some(item) = self.item else { return false };
        let ours = line_amount(self.price, self.past.quantity);
        let is_inexact = !self.past.quantity.is_whole() || self.is_converted(prices) && !self.past.discount.is_zero();
        let slack = if is_inexact { Money::smallest() } else { Money::ZERO };
        let with_tax = || ours + item.vat.added_to(ours);
        (ours - self.regular(prices)).abs() <= slack
            || self.receipt.tax_detail == TaxDetail::Unknown
                && prices == PriceVat::Added
                && with_tax() == self.past.total
    }

    pub(super) fn our_taxes(&self, rules: &ProofRules<'_>) -> Vec<LineTax> {
        let Some(item) = self.item else { return Vec::new() };
        match item.tax_class.as_ref().and_then(|id| rules.taxes.class(id)) {
            Some(class) => class.line_taxes(self.receipt.day),
            None if item.vat == VatRate::None => Vec::new(),
            None => vec![LineTax::new(String::new(), item.vat)],
        }
    }
}

pub(super) struct RungLine<'a> {
    pub(super) sold: ChargedLine<'a>,
    /// It is as on our shelves, less discounts.
    pub(super) amount: Money,
    pub(super) taxes: Vec<LineTax>,
    pub(super) tax: Money,
    pub(super) total: Money,
    pub(super) promotion: Option<String>,
    pub(super) is_as_entered: bool,
}

pub(super) struct RungReceipt<'a> {
    pub(super) past: &'a PastReceipt,
    pub(super) lines: Vec<RungLine<'a>>,
    prices: PriceVat,
}

impl<'a> RungReceipt<'a> {
    pub(super) fn of(
        past: &'a PastReceipt,
        diagnosis: &Diagnosis<'_>,
        rules: &ProofRules<'a>,
        rounding: VatRounding,
    ) -> RungReceipt<'a> {
        let prices = rules.taxes.price_vat;
        let at_regular_price = |sold: ChargedLine<'a>| {
            let listed = sold.priced_item().filter(|_| sold.has_our_price(prices) || diagnosis.has_wrong_price(&sold));
            let amount = listed.map_or(sold.regular(prices), |_| line_amount(sold.price, sold.past.quantity));
            let is_as_entered = listed.is_none() && sold.priced_item().is_some();
            let zero = Money::ZERO;
            RungLine {
                sold,
                amount,
                taxes: sold.our_taxes(rules),
                tax: zero,
                total: zero,
                promotion: None,
                is_as_entered,
            }
        };
        let mut receipt =
            RungReceipt { past, lines: ChargedLine::all(past, rules).map(at_regular_price).collect(), prices };
        receipt.promote(rules);
        for line in receipt.lines.iter_mut().filter(|line| line.promotion.is_none()) {
            let sold = line.sold;
            let is_by_hand = sold.item.is_none_or(|item| item.discountable && !diagnosis.has_standing_discount(item));
            if is_by_hand && !sold.past.discount.is_zero() {
                let is_same_price = sold.priced_item().is_none() || !diagnosis.has_wrong_price(&sold);
                let off = sold.regular(prices) - sold.paid(prices);
                line.amount = if is_same_price { sold.paid(prices) } else { (line.amount - off).max(Money::ZERO) };
                line.is_as_entered = true;
            }
        }
        receipt.add_taxes(rounding);
        receipt
    }

    fn promote(&mut self, rules: &ProofRules<'_>) {
        let Some(promotions) = rules.promotions.get(&self.past.store).filter(|all| !all.is_empty()) else { return };
        let article = |(number, line): (u32, &RungLine<'_>)| {
            let item = line.sold.item.filter(|item| !item.gift_card)?;
            Some(BasketLine {
                line: number,
                code: item.code.clone(),
                group: item.group.clone(),
                quantity: line.sold.past.quantity,
                unit: item.unit,
                price: if line.is_as_entered || item.open_price.is_some() {
                    line.sold.unit_price(self.prices)
                } else {
                    line.sold.price
                },
                regular: line.amount,
                is_discountable: item.discountable && !line.is_as_entered,
                facts: LineFacts { facets: item.facets(), least_price: item.least_price, ..LineFacts::default() },
            })
        };
        let articles = (1..).zip(&self.lines).filter_map(article).collect();
        let basket = Basket { occasion: SaleContext { at: self.past.at, ..SaleContext::default() }, articles };
        for share in apply_promotions(promotions.iter(), &basket).shares {
            let line = &mut self.lines[share.line as usize - 1];
            line.amount -= share.amount;
            line.promotion = promotions.iter().find(|it| it.id == share.promotion).map(|it| it.name.clone());
        }
    }

    /// A line without an item keeps the tax that it had.
    fn add_taxes(&mut self, rounding: VatRounding) {
        let taxable = |line: &RungLine<'_>| TaxableAmount {
            amount: line.amount,
            quantity: line.sold.past.quantity,
            taxes: line.taxes.clone(),
        };
        let charged = taxes_on(self.lines.iter().map(taxable).collect(), self.prices, rounding);
        for (line, amounts) in self.lines.iter_mut().zip(charged) {
            line.taxes.iter_mut().zip(amounts).for_each(|(tax, amount)| tax.amount = amount);
            if line.sold.item.is_none() && !line.sold.past.tax.is_zero() {
                line.taxes = vec![LineTax { amount: line.sold.past.tax, ..LineTax::new(String::new(), VatRate::None) }];
            }
            line.tax = line.taxes.iter().map(|tax| tax.amount).sum();
            line.total = line.amount + if self.prices == PriceVat::Added { line.tax } else { Money::ZERO };
        }
    }

    pub(super) fn names_tax(&self) -> bool {
        self.past.tax_detail != TaxDetail::Unknown
    }

    pub(super) fn tax_difference(&self) -> Money {
        if self.names_tax() {
            self.lines.iter().map(|line| line.tax).sum::<Money>() - self.past.tax()
        } else {
            Money::ZERO
        }
    }

    /// A file that names no tax may have amounts without it, and then ours is left out too.
    pub(super) fn comparable_total(&self) -> Money {
        let total: Money = self.lines.iter().map(|line| line.total).sum();
        if self.names_tax() || total == self.past.charged() {
            total
        } else {
            self.lines.iter().map(|line| line.amount).sum()
        }
    }

    pub(super) fn agrees(&self) -> bool {
        let can_be_sold = self.lines.iter().all(|line| !line.sold.is_missing() && !line.sold.is_fraction_of_piece());
        can_be_sold && self.comparable_total() == self.past.charged() && self.tax_difference().is_zero()
    }

    pub(super) fn compared(&self) -> ComparedReceipt {
        let mut our_taxes = Vec::<LineTax>::new();
        for tax in self.lines.iter().flat_map(|line| &line.taxes) {
            match our_taxes.iter_mut().find(|known| known.name == tax.name && known.rate == tax.rate) {
                Some(known) => known.amount += tax.amount,
                None => our_taxes.push(tax.clone()),
            }
        }
        let compare = |line: &RungLine<'_>| ComparedLine {
            name: line.sold.item.map_or(&line.sold.past.name, |item| &item.name).clone(),
            quantity: line.sold.past.quantity,
            old: line.sold.paid(self.prices),
            ours: (!line.sold.is_missing() && !line.sold.is_fraction_of_piece()).then_some(line.amount),
        };
        ComparedReceipt {
            number: self.past.number.clone(),
            day: self.past.day,
            store: self.past.store.clone(),
            lines: self.lines.iter().map(compare).collect(),
            old_tax: self.names_tax().then(|| self.past.tax()),
            our_taxes,
            old_total: self.past.charged(),
            our_total: self.comparable_total(),
        }
    }
}
