//! The lines of a check's receipts: a row for each dish, part and modifier, whole or in equal parts.

use domain::allocation::spread;
use domain::dish::{DishFacts, DishRole, SERVICE_CODE};
use domain::ids::ItemCode;
use domain::money::Money;
use domain::promotion::LineFacts;
use domain::quantity::Quantity;
use domain::receipt::fiscal::FiscalTraits;
use domain::receipt::off::{Deduction, OffBy};
use domain::receipt::{CheckPrice, LineSource, LineTraits, NewLine, PriceVat};
use domain::tax::{LineTax, TaxClassId};
use domain::vat::VatRate;
use web::texts::Localizer;

use super::{equal_shares, percent};
use crate::command::SoldDish;
use crate::menu::Menu;
use crate::order::{Check, OrderLine, grouped};
use crate::portion::PortionItem;
use crate::pricing::{ItemCost, PromotionSaving};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BillRow<'a> {
    /// Its price is that of a whole unit.
    pub item: PortionItem,
    pub quantity: Quantity,
    /// Other shares or parts have this much of the same portions.
    pub quantity_before: Quantity,
    pub cost: ItemCost,
    /// This is the first of the order's lines that make the row.
    source: &'a OrderLine,
}

impl OrderLine {
    /// Half a portion has its modifiers whole.
    fn portions_in_unit(&self, item: &PortionItem) -> i64 {
        if self.portion.is_half && item.role != DishRole::Modifier { 2 } else { 1 }
    }

    pub(crate) fn unit_price(&self, item: &PortionItem, of_portion: Money) -> Money {
        Money::from_minor(of_portion.minor() * self.portions_in_unit(item))
    }

    /// Of a shared portion it returns all shares together.
    pub(crate) fn whole_quantity(&self, item: &PortionItem) -> Quantity {
        Quantity::from_thousandths(i64::from(self.count) * 1_000 / self.portions_in_unit(item))
    }

    pub(crate) fn facts(&self, item: &PortionItem) -> LineFacts {
        let is_dish = matches!(item.role, DishRole::Dish | DishRole::Combo);
        let extras = if is_dish { self.unit_price(item, self.portion.extras()) } else { Money::ZERO };
        LineFacts {
            ordered: self.ordered,
            dish: Some(DishFacts { role: item.role, is_prepared: item.is_prepared, extras, ..DishFacts::default() }),
            ..item.traits.as_ref().map(|traits| traits.facts.clone()).unwrap_or_default()
        }
    }
}

impl BillRow<'_> {
    fn is_service(&self) -> bool {
        self.item.role == DishRole::ServiceCharge
    }

    /// Returns whether it is a part of a set menu whose course was not fired yet.
    pub(crate) fn is_held(&self) -> bool {
        !self.source.sent_up_to.includes(self.item.course)
    }

    /// A dish has the class that it had when it was ordered; the service charge has that of the menu.
    pub fn tax_class<'a>(&'a self, menu: &'a Menu) -> Option<&'a TaxClassId> {
        if self.is_service() { menu.service_tax_class.as_ref() } else { self.item.tax_class.as_ref() }
    }

    /// Returns the row's line on a receipt, before it is given the taxes of its class.
    pub fn line(&self) -> NewLine {
        let BillRow { item, cost, source, .. } = self;
        let promotions =
            cost.promotions.iter().map(|saving| Deduction { by: OffBy::Promotion(saving.id), amount: saving.amount });
        let discount = cost.discount.is_positive().then_some(Deduction { by: OffBy::Hand, amount: cost.discount });
        let off: Vec<Deduction> = promotions.chain(discount).collect();
        let follows_discounts =
            self.is_service() && source.terms.service.is_some_and(|charge| !charge.is_before_discounts);
        let check = source.cost().prices.map(|prices| {
            Box::new(CheckPrice {
                off: off.clone(),
                amount: cost.amount,
                taxes: cost.taxes.clone(),
                prices,
                follows_discounts,
            })
        });
        // Without the check's price, the till would replace the waiter's discount with its own.
        let no_discount = !item.is_discountable || source.terms.is_free || (check.is_none() && !off.is_empty());

        let mut facts = source.facts(item);
        facts.dish = facts.dish.map(|dish| DishFacts { quantity_before: self.quantity_before, ..dish });
        let fiscal = match &item.traits {
            Some(traits) => traits.fiscal.clone(),
            None => FiscalTraits { is_service: self.is_service(), ..FiscalTraits::default() },
        };
        NewLine {
            code: item.code.clone(),
            name: item.full_name(),
            price: item.price.into(),
            quantity: self.quantity,
            off,
            amount: Some(cost.amount),
            vat_rate: match &cost.taxes[..] {
                [] => item.vat,
                taxes => VatRate::sum(taxes.iter().map(|tax| tax.rate)),
            },
            vat: Some(cost.tax()),
            taxes: Vec::new(),
            source: LineSource::Ordered,
            of_line: None,
            traits: LineTraits {
                no_discount,
                group: item.section.clone(),
                check,
                facts,
                fiscal,
                ..LineTraits::default()
            },
        }
    }

    pub(crate) fn sold(&self) -> SoldDish {
        let portion = &self.source.portion;
        let sold = SoldDish {
            code: self.item.code.clone(),
            name: self.item.name.clone(),
            quantity: self.quantity,
            amount: self.cost.amount,
            role: self.item.role,
            dish: None,
            modifiers: Vec::new(),
        };
        match self.item.role {
            DishRole::Dish | DishRole::Combo => {
                SoldDish { name: portion.plain_name().to_owned(), modifiers: portion.chosen.clone(), ..sold }
            }
            DishRole::ComboPart | DishRole::Modifier => SoldDish { dish: Some(portion.code.clone()), ..sold },
            DishRole::ServiceCharge => sold,
        }
    }
}

fn equal_quantities(whole: Quantity, count: usize) -> Vec<Quantity> {
    let shares = equal_shares(Money::from_minor(whole.thousandths()), count);
    shares.into_iter().map(|share| Quantity::from_thousandths(share.minor())).collect()
}

/// `lines` must be billed alike.
pub(crate) fn dish_rows<'a>(lines: &[&'a OrderLine]) -> Vec<BillRow<'a>> {
    let source = lines[0];
    let costs: Vec<_> = lines.iter().map(|line| line.cost()).collect();
    let mut rows: Vec<BillRow<'a>> = Vec::new();
    for (index, item) in source.portion.items().into_iter().enumerate() {
        let mut quantity = lines.iter().map(|line| line.whole_quantity(&item)).sum();
        let mut quantity_before = Quantity::ZERO;
        if let Some(share) = source.share {
            let shares = equal_quantities(quantity, share.of);
            quantity = shares[share.index];
            quantity_before = shares[..share.index].iter().copied().sum();
        }
        let cost = ItemCost::sum(costs.iter().filter_map(|cost| cost.items.get(index)));
        let item = PortionItem { price: source.unit_price(&item, item.price), ..item };
        match rows.last_mut() {
            Some(last) if last.item == item && item.role == DishRole::Modifier && source.share.is_none() => {
                last.quantity = last.quantity + quantity;
                last.cost = ItemCost::sum([&last.cost, &cost]);
            }
            _ => rows.push(BillRow { item, quantity, quantity_before, cost, source }),
        }
    }
    rows
}

pub(super) fn service_rows<'a>(check: &'a Check, l10n: &Localizer) -> Vec<BillRow<'a>> {
    let mut rows = Vec::new();
    let charged = check.billed_lines().filter(|line| line.sums.service.is_positive());
    for lines in grouped(charged, |a, b| a.terms.service == b.terms.service) {
        let Some(charge) = lines[0].terms.service else { continue };
        let costs: Vec<_> = lines.iter().map(|line| line.cost()).collect();
        let cost = ItemCost::sum(costs.iter().map(|cost| &cost.service));
        let item = PortionItem {
            code: ItemCode(SERVICE_CODE.to_owned()),
            name: l10n.tr_with("bill-service", [("percent", percent(charge.hundredths).into())]),
            modifiers: Vec::new(),
            role: DishRole::ServiceCharge,
            price: cost.amount,
            vat: charge.vat,
            tax_class: None,
            section: None,
            is_discountable: false,
            is_prepared: false,
            course: None,
            traits: None,
        };
        rows.push(BillRow { item, quantity: Quantity::ONE, quantity_before: Quantity::ZERO, cost, source: lines[0] });
    }
    rows
}

/// Divides sums into `count` equal parts, which take the odd pennies in turn.
struct PennyTurns {
    count: usize,
    handed_out: usize,
}

impl PennyTurns {
    fn divide(&mut self, sum: Money) -> Vec<Money> {
        let mut shares = equal_shares(sum, self.count);
        shares.rotate_right(self.handed_out % self.count);
        self.handed_out += sum.minor().unsigned_abs() as usize % self.count;
        shares
    }
}

/// The rows of each of the check's equal parts, the service charge last. Odd pennies go to the parts that have had the
/// fewest, so the totals are those of [`super::part_totals`]. `by_time` keeps portions apart that were ordered at
/// different times.
pub fn parts<'a>(check: &'a Check, l10n: &Localizer, by_time: bool) -> Vec<Vec<BillRow<'a>>> {
    let count = check.parts.len().max(1);
    let mut owed = PennyTurns { count, handed_out: 0 };
    let mut contained_tax = PennyTurns { count, handed_out: 0 };

    let dishes = grouped(check.billed_lines(), |a, b| a.is_billed_like(b) && (!by_time || a.ordered == b.ordered));
    let mut parts = vec![Vec::new(); count];
    for row in dishes.iter().flat_map(|lines| dish_rows(lines)).chain(service_rows(check, l10n)) {
        let amounts = owed.divide(row.cost.amount);
        let mut costs: Vec<ItemCost> = amounts.iter().copied().map(ItemCost::of).collect();
        for (cost, discount) in costs.iter_mut().zip(equal_shares(row.cost.discount, count)) {
            cost.discount = discount;
        }
        for saving in &row.cost.promotions {
            for (cost, amount) in costs.iter_mut().zip(equal_shares(saving.amount, count)) {
                cost.note_saving(PromotionSaving { amount, ..saving.clone() });
            }
        }
        let is_tax_added = row.source.cost().prices == Some(PriceVat::Added);
        for tax in &row.cost.taxes {
            let shares = if is_tax_added {
                owed.divide(tax.amount)
            } else if amounts.iter().all(|amount| amount.is_positive()) {
                contained_tax.divide(tax.amount)
            } else {
                spread(tax.amount, &amounts)
            };
            for (cost, amount) in costs.iter_mut().zip(shares) {
                cost.taxes.push(LineTax { amount, ..tax.clone() });
            }
        }

        let quantities = equal_quantities(row.quantity, count);
        for (index, cost) in costs.into_iter().enumerate() {
            let quantity_before = row.quantity_before + quantities[..index].iter().copied().sum();
            parts[index].push(BillRow { quantity: quantities[index], quantity_before, cost, ..row.clone() });
        }
    }
    parts
}
