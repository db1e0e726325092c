//! Works out what each line of another till's receipt was charged, from whichever amounts its file has.

use domain::allocation::spread;
use domain::item::AMOUNT_CODE_PREFIX;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::to_money;
use imports::{heading_key, matches_pattern, names_gift_card};
use rust_decimal::Decimal;
use trade::past::{PastLine, PastLineKind, PastReceipt, TaxDetail};

use super::rows::SaleAmount::{self, Discount, GiftCards, Gross, Net, Price, Refunded, Shipping, Tax, Tip, Total};
use super::rows::{RawLine, RawReceipt, RowAmounts, RowMeaning};
use super::scan::FileHabits;

const DISCOUNT_LINES: &str = "*discount*|*coupon*|*скидк*|*знижк*|*descuento*|remise*|rabatt*";
const AMOUNT_LINES: &str = "custom amount*|custom sale|custom item|importe personalizado|montant personnalisé";

pub(super) struct SettledReceipt {
    pub(super) sale: PastReceipt,
    /// The file says that this part of the sale went back, but not when.
    pub(super) refund: Option<PastReceipt>,
    /// The file states this for both together, without tips and gift cards.
    pub(super) stated: Money,
    /// The stated total has this much beyond its lines, which became a line of its own.
    pub(super) unexplained: Money,
    /// A line's amount before the discount, its discount and its amount after that do not fit together.
    pub(super) has_odd_amounts: bool,
    pub(super) tips: Money,
    pub(super) gift_cards: Money,
}

/// The amounts of a line before they are rounded.
struct ExactLine<'a> {
    raw: &'a RawLine,
    quantity: Decimal,
    /// These two are as the file's prices are, with or without tax.
    regular: Option<Decimal>,
    discounted: Option<Decimal>,
    tax: Option<Decimal>,
    /// It is there if the file states it.
    paid: Option<Decimal>,
}

fn extras_in_total(amounts: &RowAmounts) -> Decimal {
    [Shipping, Tip, GiftCards].into_iter().filter_map(|amount| amounts.get(amount)).sum()
}

impl ExactLine<'_> {
    fn of(raw: &RawLine) -> ExactLine<'_> {
        let amounts = &raw.amounts;
        let quantity = raw.quantity.unwrap_or(Decimal::ONE);
        let listed = amounts.get(Gross).or(amounts.get(Price).map(|price| price * quantity.abs()));
        let paid = amounts.get(Total).map(|total| total - extras_in_total(amounts));
        // Tills mark a refund by its type, its quantity or its amounts, or by several of them.
        let has_minus = [listed, amounts.get(Net), paid].into_iter().flatten().any(|amount| amount < Decimal::ZERO);
        let is_back = raw.is_refund || quantity < Decimal::ZERO || has_minus;
        let signed = |amount: Decimal| if is_back { -amount.abs() } else { amount };
        let listed = listed.map(signed);

        let by_rate = raw.discount_rate.zip(listed).map(|(rate, listed)| listed * rate);
        let discount = amounts.get(Discount).map(|discount| signed(discount.abs())).or(by_rate).unwrap_or_default();
        // A subtotal may stand before the discount.
        let is_before_discount =
            |net: &Decimal| !discount.is_zero() && Some(*net) == listed && discount.abs() <= net.abs();
        let net = amounts.get(Net).map(signed).filter(|net| !is_before_discount(net));
        ExactLine {
            raw,
            quantity: signed(quantity),
            regular: listed.or(net.map(|net| net + discount)),
            discounted: net.or(listed.map(|listed| listed - discount)),
            tax: amounts.get(Tax).map(signed),
            paid: paid.map(signed),
        }
    }

    fn has_odd_amounts(&self) -> bool {
        let [Some(gross), Some(discount), Some(net)] = [Gross, Discount, Net].map(|it| self.raw.amounts.get(it)) else {
            return false;
        };
        gross != net && !to_money(gross.abs() - discount.abs() - net.abs()).is_zero()
    }

    fn has_amounts(&self) -> bool {
        self.discounted.is_some() || self.paid.is_some()
    }

    fn rounded(&self, is_tax_in_prices: bool) -> PastLine {
        let by_rate = |rate: Decimal| match self.paid.or(self.discounted.filter(|_| is_tax_in_prices)) {
            Some(with_tax) => with_tax * rate / (Decimal::ONE + rate),
            None => self.discounted.unwrap_or_default() * rate,
        };
        let tax = to_money(self.tax.or(self.raw.tax_rate.map(by_rate)).unwrap_or_default());
        let added = if is_tax_in_prices { Money::ZERO } else { tax };
        let total = self.paid.map_or_else(|| to_money(self.discounted.unwrap_or_default()) + added, to_money);
        let discounted = self.discounted.map_or(total - added, to_money);
        // Without a column of discounts, a total below the price shows one.
        let is_told = self.raw.amounts.get(Net).is_some() || self.regular != self.discounted;
        let regular = self.regular.map_or(discounted, to_money);
        let discount = regular - if is_told { discounted } else { total - added };
        let is_real = discount.abs() > Money::smallest() || is_told;
        let name_key = if self.raw.code.is_empty() { heading_key(&self.raw.name) } else { String::new() };
        let is_entered = self.raw.has_modifiers
            || self.raw.code.is_empty() && (name_key.is_empty() || matches_pattern(&name_key, AMOUNT_LINES));
        PastLine {
            kind: if is_entered { PastLineKind::Entered } else { PastLineKind::Item },
            code: self.raw.code.clone(),
            name: self.raw.name.clone(),
            quantity: Quantity::from_decimal_exact(self.quantity.round_dp(3)).unwrap_or(Quantity::ONE),
            regular,
            discount: if is_real && discount.is_negative() == regular.is_negative() { discount } else { Money::ZERO },
            total,
            tax,
        }
    }
}

fn plain_line(kind: PastLineKind, total: Money, tax: Money) -> PastLine {
    PastLine {
        kind,
        code: AMOUNT_CODE_PREFIX.to_owned(),
        name: String::new(),
        quantity: if total.is_negative() { -Quantity::ONE } else { Quantity::ONE },
        regular: total,
        discount: Money::ZERO,
        total,
        tax,
    }
}

fn shares(amount: Money, lines: &[PastLine], takes_part: impl Fn(usize) -> bool) -> Vec<Money> {
    let weight = |(at, line): (usize, &PastLine)| match line.total.is_negative() == amount.is_negative() {
        true if takes_part(at) => line.total.abs(),
        _ => Money::ZERO,
    };
    spread(amount, &Vec::from_iter(lines.iter().enumerate().map(weight)))
}

fn take_off(lines: &mut [PastLine], total: Money, tax: Money, is_tax_in_prices: bool) {
    let totals = shares(total, lines, |_| true);
    let taxes = shares(tax, lines, |at| !lines[at].tax.is_zero());
    for ((line, total), tax) in lines.iter_mut().zip(totals).zip(taxes) {
        line.total -= total;
        line.tax -= tax;
        line.discount += if is_tax_in_prices { total } else { total - tax };
    }
}

/// Some tills write a discount on the whole receipt as an item with a negative amount.
fn spread_discount_lines(lines: &mut Vec<PastLine>, is_tax_in_prices: bool) {
    let is_discount = |line: &PastLine| {
        line.total.is_negative()
            && [&line.code, &line.name].iter().any(|it| matches_pattern(&heading_key(it), DISCOUNT_LINES))
    };
    let has_goods = lines.iter().any(|line| line.total.is_positive());
    if !has_goods || lines.iter().map(|line| line.total).sum::<Money>().is_negative() {
        return;
    }
    for discount in Vec::from_iter(lines.extract_if(.., |line| is_discount(line))) {
        take_off(lines, -discount.total, -discount.tax, is_tax_in_prices);
    }
}

fn is_gift_card(line: &PastLine) -> bool {
    line.tax.is_zero() && (names_gift_card(&line.code) || names_gift_card(&line.name))
}

/// Tells by the stated total whether the prices have the tax in them. Returns `None` if it cannot.
fn shows_tax_in_prices(lines: &[ExactLine<'_>], head: &ExactLine<'_>, off: Decimal) -> Option<bool> {
    let sum = |part: fn(&ExactLine<'_>) -> Option<Decimal>| lines.iter().map(part).sum::<Option<Decimal>>();
    let discounted = sum(|line| line.discounted)? - off;
    let by_rates = || sum(|line| Some(line.discounted? * line.raw.tax_rate?));
    let tax = head.tax.or_else(|| sum(|line| line.tax)).or_else(by_rates).filter(|tax| !tax.is_zero())?;
    let paid = head.paid.or_else(|| sum(|line| line.paid))?;
    Some((paid - discounted).abs() < (paid - discounted - tax).abs())
}

pub(super) fn settle(raw: &RawReceipt, habits: &FileHabits, store: &str) -> SettledReceipt {
    let whole = RawLine { amounts: raw.head, is_refund: raw.meaning == RowMeaning::Refund, ..RawLine::default() };
    let head = ExactLine::of(&whole);
    let mut exact = Vec::from_iter(raw.lines.iter().map(ExactLine::of));
    let has_line_amounts = exact.iter().any(ExactLine::has_amounts);
    if !has_line_amounts {
        exact = vec![ExactLine::of(&whole)];
    }
    exact.retain(ExactLine::has_amounts);

    // A discount that only the receipt states is shared among lines that have none of their own.
    let is_priced = |line: &ExactLine<'_>| line.paid.is_none() && line.raw.amounts.get(Net).is_none();
    let priced: Decimal = exact.iter().filter_map(|line| line.discounted).sum();
    let off = match raw.head.get(Net).filter(|net| *net <= priced && !net.is_sign_negative()) {
        _ if !has_line_amounts || !exact.iter().all(is_priced) => Decimal::ZERO,
        Some(net) if net < priced || head.paid.is_some() && raw.head.get(Shipping).is_some() => priced - net,
        _ => raw.head.get(Discount).unwrap_or_default().abs().min(priced.max(Decimal::ZERO)),
    };
    let is_tax_in_prices = shows_tax_in_prices(&exact, &head, off).unwrap_or(habits.is_tax_in_prices);
    let mut lines = Vec::from_iter(exact.iter().map(|line| line.rounded(is_tax_in_prices)));
    take_off(&mut lines, to_money(off), Money::ZERO, is_tax_in_prices);

    let has_line_taxes = exact.iter().any(|line| line.tax.is_some() || line.raw.tax_rate.is_some());
    if let Some(tax) = head.tax.map(to_money) {
        let missing = tax - lines.iter().map(|line| line.tax).sum::<Money>();
        let parts = shares(missing.abs(), &lines, |at| {
            !exact[at].raw.is_untaxed && (!has_line_taxes || !lines[at].tax.is_zero())
        });
        for ((line, part), exact) in lines.iter_mut().zip(parts).zip(&exact) {
            let part = if missing.is_negative() { -part } else { part };
            line.tax += part;
            line.total += if is_tax_in_prices || exact.paid.is_some() { Money::ZERO } else { part };
        }
    }
    spread_discount_lines(&mut lines, is_tax_in_prices);
    for line in lines.iter_mut().filter(|line| is_tax_in_prices && !line.discount.is_zero() && !line.total.is_zero()) {
        line.discount = to_money(line.discount.to_decimal() * line.net().to_decimal() / line.total.to_decimal());
    }
    if !habits.has_items || !has_line_amounts {
        for line in &mut lines {
            *line = PastLine {
                regular: line.regular,
                discount: line.discount,
                ..plain_line(PastLineKind::Lump, line.total, line.tax)
            };
        }
    }

    let of_all_rows = |amount: SaleAmount| -> Money {
        to_money(raw.lines.iter().map(|line| &line.amounts).chain([&raw.head]).filter_map(|it| it.get(amount)).sum())
    };
    let of_lines: Money = lines.iter().map(|line| line.total).sum();
    let stated = head.paid.map_or(of_lines, to_money);
    let mut unexplained = stated - of_lines;
    let has_fine_amounts =
        exact.iter().filter_map(|line| line.paid.or(line.discounted)).any(|it| it.normalize().scale() > 2);
    let is_rounding = has_fine_amounts && unexplained.abs().minor() <= exact.len() as i64 * Money::smallest().minor();
    if let Some(largest) = lines.iter_mut().max_by_key(|line| line.total.abs()).filter(|_| is_rounding) {
        largest.total += std::mem::take(&mut unexplained);
    }
    let card_lines: Money = lines.extract_if(.., |line| is_gift_card(line)).map(|line| line.total).sum();
    let shipping = of_all_rows(Shipping);
    let charges = [shipping, unexplained].into_iter().filter(|charge| !charge.is_zero());
    lines.extend(charges.map(|charge| plain_line(PastLineKind::Charge, charge, Money::ZERO)));

    let sale = PastReceipt {
        number: raw.number.clone(),
        place: raw.origin.clone(),
        at: raw.at,
        store: store.to_owned(),
        day: raw.day,
        tax_detail: match habits.names_tax {
            false => TaxDetail::Unknown,
            true if has_line_taxes || exact.len() == 1 => TaxDetail::OfLines,
            true => TaxDetail::OfReceipt,
        },
        is_tax_in_prices: is_tax_in_prices || habits.usual_rate.is_some(),
        lines,
    };
    let refunded = of_all_rows(Refunded).abs().min(sale.charged().max(Money::ZERO));
    let refund = refunded.is_positive().then(|| {
        let tax = to_money(sale.tax().to_decimal() * refunded.to_decimal() / sale.charged().to_decimal());
        PastReceipt { lines: vec![plain_line(PastLineKind::Lump, -refunded, -tax)], ..sale.clone() }
    });
    let stated = stated + shipping - refunded - card_lines;
    let gift_cards = of_all_rows(GiftCards) + card_lines;
    let has_odd_amounts = exact.iter().any(ExactLine::has_odd_amounts);
    SettledReceipt { sale, refund, stated, unexplained, has_odd_amounts, tips: of_all_rows(Tip), gift_cards }
}
