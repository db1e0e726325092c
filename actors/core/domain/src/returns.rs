//! What may still be returned from a receipt, and for how much.
//!
//! A sold line keeps its amount and quantity; the price of a part of it is a function of those two, so partial returns
//! in any order add up exactly to what was paid, and their VAT to the VAT of the sale:
//! - RET-1 No more can be returned than was sold, less earlier returns.
//! - RET-2 The amounts of all parts of a line add up to the line's amount; the same holds for each tax and the discount.
//! - RET-3 A part keeps the price and the taxes of the sale, whatever they are now or in the store that takes it back.
//! - RET-4 A dish comes back with its share of the service charge.
//!
//! A shop may reprice returns instead, and an exchange prices the kept and the new goods together: see [`SoldBasket`].

mod exchange;
mod repricing;
mod service_charge;
mod withholding;

use rust_decimal::Decimal;

use self::service_charge::ChargedDishes;
use crate::dish::DishFacts;
use crate::ids::ItemCode;
use crate::money::{Money, Price};
use crate::promotion::LineFacts;
use crate::quantity::{Quantity, Unit};
use crate::receipt::fiscal::FiscalTraits;
use crate::receipt::off::{Deduction, OffBy};
use crate::receipt::{LineSource, LineTraits, NewLine, PriceVat, UnitMark};
use crate::rounding;
use crate::sale_error::SaleError;
use crate::tax::LineTax;
use crate::tender::WayShare;
use crate::vat::VatRate;

pub use exchange::{CarriedDiscount, ExchangePrice, NewGoods};
pub use repricing::{SaleTerms, SoldBasket};

/// It says why goods have come back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReturnReason {
    DoesNotFit,
    ChangedMind,
    /// The goods are written off.
    Faulty,
    OtherReason,
}

impl ReturnReason {
    pub const ALL: [ReturnReason; 4] =
        [ReturnReason::DoesNotFit, ReturnReason::ChangedMind, ReturnReason::Faulty, ReturnReason::OtherReason];
}

/// A line of a sale, with the quantity that was already returned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SoldLine {
    pub line: u32,
    pub code: ItemCode,
    pub name: String,
    pub quantity: Quantity,
    pub unit: Unit,
    pub price: Price,
    pub off: Vec<Deduction>,
    pub amount: Money,
    pub vat_rate: VatRate,
    pub vat: Money,
    /// Empty for a line with one unnamed rate.
    pub taxes: Vec<LineTax>,
    /// Whether its price included tax.
    pub prices: PriceVat,
    /// The marked unit, if the line is one.
    pub mark: Option<String>,
    pub fiscal: FiscalTraits,
    pub dish: Option<DishFacts>,
    /// It is a deposit on packaging.
    pub is_deposit: bool,
    pub way_shares: Vec<WayShare>,
    pub returned: Quantity,
}

impl SoldLine {
    /// What may still be returned.
    pub fn left(&self) -> Quantity {
        let left = self.quantity - self.returned;
        if left.is_positive() { left } else { Quantity::ZERO }
    }

    /// The return line for `quantity` of this line.
    pub fn part(&self, quantity: Quantity) -> Result<NewLine, SaleError> {
        if !quantity.is_positive() {
            return Err(SaleError::QuantityNotPositive);
        }
        if quantity > self.left() {
            return Err(SaleError::ReturnTooMuch { line: self.line, left: self.left() });
        }
        if self.mark.is_some() && quantity != self.left() {
            return Err(SaleError::WholeUnit(self.line));
        }
        let from = self.returned;
        let to = self.returned + quantity;
        let share_of_part = |share: &WayShare| WayShare {
            amount: self.up_to(to, share.amount) - self.up_to(from, share.amount),
            ..share.clone()
        };
        let way_shares = self.way_shares.iter().map(share_of_part).collect();
        Ok(NewLine {
            code: self.code.clone(),
            name: self.name.clone(),
            price: self.price,
            quantity,
            off: self.off_between(from, to),
            amount: Some(self.amount_up_to(to) - self.amount_up_to(from)),
            vat_rate: self.vat_rate,
            vat: Some(self.vat_up_to(to) - self.vat_up_to(from)),
            taxes: self.taxes.iter().map(|tax| self.tax_between(tax, from, to)).collect(),
            source: LineSource::Returned,
            of_line: Some(self.line),
            traits: LineTraits {
                mark: self.returned_mark(),
                fiscal: self.fiscal.reopened(),
                unit: self.unit,
                facts: LineFacts { dish: self.dish, is_deposit: self.is_deposit, way_shares, ..LineFacts::default() },
                ..LineTraits::default()
            },
        })
    }

    /// A return needs no permit. Earlier releases kept only the identity, which then has to stand for the code.
    fn returned_mark(&self) -> Option<UnitMark> {
        match self.fiscal.kept_mark.as_deref() {
            Some(kept) => Some(UnitMark { permit: None, ..kept.clone() }),
            None => self.mark.clone().map(|identity| UnitMark { code: identity.clone(), identity, permit: None }),
        }
    }

    /// What came off the units from `from` up to `to`. The running sums of the parts are split like money, so the parts
    /// add up to the discount, and those of points to the points.
    fn off_between(&self, from: Quantity, to: Quantity) -> Vec<Deduction> {
        let mut sum = Money::ZERO;
        let mut before = Money::ZERO;
        let mut parts = Vec::new();
        for (place, off) in self.off.iter().enumerate() {
            sum += off.amount;
            // The last part takes the odd pennies, so that the parts explain the shelf price exactly.
            let is_last = place + 1 == self.off.len() && off.by != OffBy::Points;
            let so_far = match off.by {
                by if by == OffBy::Rounding || is_last => self.all_off_up_to(to, sum) - self.all_off_up_to(from, sum),
                _ => self.up_to(to, sum) - self.up_to(from, sum),
            };
            if so_far != before {
                parts.push(Deduction { by: off.by, amount: so_far - before });
            }
            before = so_far;
        }
        parts
    }

    /// The share of all that `came_off` a line, ending with the rounding of cash. It follows the odd pennies of the
    /// refund, so that equal units show equal prices before rounding.
    fn all_off_up_to(&self, quantity: Quantity, came_off: Money) -> Money {
        let paid = if self.has_added_taxes() { self.amount - self.vat } else { self.amount };
        self.up_to(quantity, paid + came_off) - self.up_to(quantity, paid)
    }

    fn has_added_taxes(&self) -> bool {
        self.prices == PriceVat::Added && !self.taxes.is_empty()
    }

    /// The share of `sum` that belongs to the first `quantity` of the line.
    pub fn up_to(&self, quantity: Quantity, sum: Money) -> Money {
        if self.price.exact().is_none() && quantity < self.quantity {
            // Equal shares in whole pennies would refund the first screws of 0.035 at 0.03 and the last at 0.04.
            return rounding::to_money(sum.to_decimal() * quantity.to_decimal() / self.quantity.to_decimal());
        }
        up_to(self.quantity, quantity, sum)
    }

    /// What is refunded for the first `quantity`. Where named taxes were added, each unit comes back at its shelf price
    /// and the odd pennies are in the taxes.
    pub fn amount_up_to(&self, quantity: Quantity) -> Money {
        if self.has_added_taxes() {
            return self.up_to(quantity, self.amount - self.vat) + self.vat_up_to(quantity);
        }
        self.up_to(quantity, self.amount)
    }

    fn vat_up_to(&self, quantity: Quantity) -> Money {
        if self.taxes.is_empty() {
            return self.tax_up_to(quantity, self.vat);
        }
        self.taxes.iter().map(|tax| self.tax_up_to(quantity, tax.amount)).sum()
    }

    fn tax_between(&self, tax: &LineTax, from: Quantity, to: Quantity) -> LineTax {
        let part = |sum| self.tax_up_to(to, sum) - self.tax_up_to(from, sum);
        let base = tax.base.map(|base| self.up_to(to, base) - self.up_to(from, base));
        LineTax { amount: part(tax.amount), waived: part(tax.waived), base, ..tax.clone() }
    }

    fn tax_up_to(&self, quantity: Quantity, tax: Money) -> Money {
        let exact = (tax.to_decimal() * self.up_to(quantity, self.amount).to_decimal())
            .checked_div(self.amount.to_decimal())
            .unwrap_or(Decimal::ZERO);
        if quantity >= self.quantity { tax } else { rounding::to_money(exact) }
    }
}

/// The share of `sum` that belongs to the first `quantity` of a line of `sold`.
///
/// Whole units get equal shares; odd pennies go to the last units, one each, as when a discount is spread over
/// units and the earlier ones take its odd pennies. A fraction of a unit gets its proportion, rounded down.
pub(crate) fn up_to(sold: Quantity, quantity: Quantity, sum: Money) -> Money {
    if quantity >= sold {
        return sum;
    }
    let minor = i128::from(sum.minor() / sum.step());
    let all = i128::from(sold.thousandths());
    let part = i128::from(quantity.thousandths());
    let up_to = if sold.is_whole() {
        let units = all / 1000;
        let each = minor / units;
        let odd = minor % units;
        let before = |unit: i128| unit * each + (unit - (units - odd)).max(0);
        let whole = part / 1000;
        let thousandths = part % 1000;
        before(whole) + (before(whole + 1) - before(whole)) * thousandths / 1000
    } else {
        minor * part / all
    };
    Money::from_minor(i64::try_from(up_to).expect("a part is within its sum") * sum.step())
}

/// What promotions took off the first `quantity` of a line.
pub fn promoted_of(line: &SoldLine, quantity: Quantity) -> Money {
    let off = line.off_between(Quantity::ZERO, quantity).into_iter();
    off.filter(|off| matches!(off.by, OffBy::Promotion(_))).map(|off| off.amount).sum()
}

/// Everything that is left of a receipt, as return lines.
pub fn everything(sold: &[SoldLine]) -> Result<Vec<NewLine>, SaleError> {
    let before = ChargedDishes::of(sold);
    let left = sold.iter().filter(|line| line.left().is_positive());
    let parts: Vec<NewLine> = left.map(|line| before.part_of(line, line.left())).collect::<Result<_, _>>()?;
    if parts.is_empty() { Err(SaleError::NothingLeft) } else { Ok(parts) }
}

/// The requested quantities of the requested lines. A line may be requested more than once.
pub fn by_line(sold: &mut [SoldLine], requested: &[(u32, Quantity)]) -> Result<Vec<NewLine>, SaleError> {
    let before = ChargedDishes::of(sold);
    let mut parts = Vec::with_capacity(requested.len());
    for &(number, quantity) in requested {
        let line = sold.iter_mut().find(|line| line.line == number).ok_or(SaleError::NoSuchLine(number))?;
        parts.push(before.part_of(line, quantity)?);
        line.returned = line.returned + quantity;
    }
    parts.extend(before.service_of_dishes(sold)?);
    Ok(parts)
}

/// The requested quantities of the requested items, taken from the receipt's lines in order.
pub fn by_item(sold: &mut [SoldLine], requested: &[(ItemCode, Quantity)]) -> Result<Vec<NewLine>, SaleError> {
    let mut parts = Vec::new();
    for (code, quantity) in requested {
        if !quantity.is_positive() {
            return Err(SaleError::QuantityNotPositive);
        }
        let mut wanted = *quantity;
        for line in sold.iter_mut().filter(|line| line.code == *code && line.left().is_positive()) {
            let take = wanted.min(line.left());
            parts.push(line.part(take)?);
            line.returned = line.returned + take;
            wanted = wanted - take;
            if wanted.is_zero() {
                break;
            }
        }
        if wanted.is_positive() {
            return Err(SaleError::NotOnReceipt(code.clone()));
        }
    }
    Ok(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sold(quantity: &str, amount: &str) -> SoldLine {
        let amount: Money = amount.parse().expect("money");
        let vat_rate = VatRate::percent(22);
        SoldLine {
            line: 1,
            code: ItemCode("SHAMPOO".to_owned()),
            name: "Shampoo".to_owned(),
            quantity: quantity.parse().expect("quantity"),
            unit: Unit::Piece,
            price: Price::from_minor(3990),
            off: Vec::new(),
            amount,
            vat_rate,
            vat: vat_rate.contained_in(amount),
            taxes: Vec::new(),
            prices: PriceVat::Included,
            mark: None,
            returned: Quantity::ZERO,
            fiscal: Default::default(),
            dish: None,
            is_deposit: false,
            way_shares: Vec::new(),
        }
    }

    fn amounts(mut line: SoldLine, parts: &[&str]) -> Vec<String> {
        parts
            .iter()
            .map(|part| {
                let quantity: Quantity = part.parse().expect("quantity");
                let back = line.part(quantity).expect("a part");
                line.returned = line.returned + quantity;
                format!("{}/{}", back.amount.expect("fixed"), back.vat.expect("fixed"))
            })
            .collect()
    }

    #[test]
    fn three_for_a_hundred_comes_back_one_by_one() {
        assert_eq!(amounts(sold("3", "100.00"), &["1", "1", "1"]), ["33.33/6.01", "33.33/6.01", "33.34/6.01"]);
        assert_eq!(amounts(sold("3", "100.00"), &["2", "1"]), ["66.66/12.02", "33.34/6.01"]);
        assert_eq!(amounts(sold("1.25", "162.38"), &["0.625", "0.625"]), ["81.19/14.64", "81.19/14.64"]);
    }

    #[test]
    fn a_dish_takes_its_service_charge_along_and_all_parts_add_up() {
        use crate::dish::DishRole::{Dish, ServiceCharge};
        let of_check = |line, role, quantity, amount| SoldLine {
            line,
            dish: Some(DishFacts { role, ..DishFacts::default() }),
            ..sold(quantity, amount)
        };
        let check = [
            of_check(1, Dish, "4", "54.00"),
            of_check(2, Dish, "1", "128.00"),
            of_check(3, ServiceCharge, "1", "32.76"),
        ];
        let refund = |sold: &mut [SoldLine], line: u32| {
            let quantity = sold[line as usize - 1].left().min(Quantity::ONE);
            let parts = by_line(sold, &[(line, quantity)]).expect("it is left");
            Vec::from_iter(parts.iter().map(|part| part.amount.expect("fixed").to_string())).join(" ")
        };
        let mut sold = check.clone();
        assert_eq!([1, 2, 1].map(|line| refund(&mut sold, line)), ["13.50 2.43", "128.00 23.04", "13.50 2.43"]);
        let rest = everything(&sold).expect("two are left");
        assert_eq!(rest[1].amount.expect("fixed").to_string(), "4.86");

        let mut sold = check;
        assert_eq!([1, 3, 1].map(|line| refund(&mut sold, line)), ["13.50 2.43", "30.33", "13.50"]);
    }

    #[test]
    fn no_more_comes_back_than_is_left() {
        let mut line = sold("3", "100.00");
        line.returned = "2".parse().expect("quantity");
        let left = Quantity::ONE;
        assert_eq!(line.part("2".parse().expect("quantity")), Err(SaleError::ReturnTooMuch { line: 1, left }));
        line.returned = "3".parse().expect("quantity");
        assert_eq!(everything(&[line]), Err(SaleError::NothingLeft));
    }
}
