//! What a check costs, whole or in equal parts, and its pre-bill. Pure.

mod taxes;

use chrono::NaiveDateTime;
use domain::allocation::spread;
use domain::ids::ItemCode;
use domain::money::Money;
use domain::promotion::{BasketLine, LineFacts};
use domain::quantity::Quantity;
use domain::rounding;
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::till::{Slip, TillCommand};
use rust_decimal::Decimal;
use web::texts::Localizer;

use crate::menu::Menu;
use crate::order::{Check, CheckId, LineSums, OrderHead, OrderLine, grouped};

/// The item code of the service charge on receipts.
pub const SERVICE_CODE: &str = "SERVICE-CHARGE";
const CODE_PREFIX: &str = "CHECK-";

/// A line of a pre-bill and of its receipt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BillRow {
    pub code: ItemCode,
    pub name: String,
    pub section: Option<String>,
    pub is_discountable: bool,
    /// The quantity is counted in whole portions.
    pub quantity: Quantity,
    pub price: Money,
    pub discount: Money,
    /// After the discount.
    pub amount: Money,
    pub vat_rate: VatRate,
    pub vat: Money,
    /// Only a dish has one; see [`BillRow::tax_class`].
    dish_tax_class: Option<TaxClassId>,
    /// The row's first portion was ordered at this time.
    pub ordered: Option<NaiveDateTime>,
}

/// `hundredths` of a per cent of `sum`.
pub(crate) fn share_of(sum: Money, hundredths: u32) -> Money {
    rounding::to_money(sum.to_decimal() * Decimal::from(hundredths) / Decimal::from(10_000))
}

/// Lines that are one row of the bill.
fn is_same_row(a: &OrderLine, b: &OrderLine) -> bool {
    let key = |line: &'_ OrderLine| {
        (line.portion.price, line.portion.vat, line.portion.is_half, line.terms.discount_hundredths)
    };
    key(a) == key(b)
        && a.portion.code == b.portion.code
        && a.portion.tax_class == b.portion.tax_class
        && a.portion.modifiers == b.portion.modifiers
}

/// For each group of lines that are the `same`: a sum that is computed from the total of their `weight`, and spread.
fn share_out(
    lines: &mut [OrderLine],
    same: impl Fn(&OrderLine, &OrderLine) -> bool,
    weight: impl Fn(&OrderLine) -> Money,
    sum: impl Fn(&OrderLine, Money) -> Money,
    field: impl Fn(&mut LineSums) -> &mut Money,
) {
    for group in grouped(lines.iter_mut(), |a, b| same(a, b)) {
        let weights: Vec<Money> = group.iter().map(|line| weight(line)).collect();
        let shares = spread(sum(group[0], weights.iter().copied().sum()), &weights);
        group.into_iter().zip(shares).for_each(|(line, share)| *field(&mut line.sums) = share);
    }
}

/// Computes the sums of a check's lines anew: when what it holds has changed, but not when lines were only moved.
pub(crate) fn reprice(lines: &mut [OrderLine]) {
    let discount = |line: &OrderLine| line.terms.discount_hundredths;
    let left = |line: &OrderLine, regular| share_of(regular, 10_000 - discount(line));
    share_out(lines, |a, b| discount(a) == discount(b), OrderLine::regular, left, |sums| &mut sums.amount);

    let amount = |line: &OrderLine| line.sums.amount;
    share_out(lines, is_same_row, amount, |line, sum| line.portion.vat.contained_in(sum), |sums| &mut sums.vat);

    let same_service = |a: &OrderLine, b: &OrderLine| a.terms.service == b.terms.service;
    let service =
        |line: &OrderLine, sum| line.terms.service.map_or(Money::ZERO, |charge| share_of(sum, charge.hundredths));
    share_out(lines, same_service, amount, service, |sums| &mut sums.service);
    let vat = |line: &OrderLine, sum| line.terms.service.map_or(Money::ZERO, |charge| charge.vat.contained_in(sum));
    share_out(lines, same_service, |line| line.sums.service, vat, |sums| &mut sums.service_vat);
}

impl LineSums {
    /// Takes the share of `taken` portions away, beside `left` that stay.
    pub(crate) fn split_off(&mut self, taken: u32, left: u32) -> LineSums {
        let weights = [taken, left].map(|count| Money::from_minor(count.into()));
        let take = |sum: &mut Money| {
            let share = spread(*sum, &weights)[0];
            *sum -= share;
            share
        };
        LineSums {
            amount: take(&mut self.amount),
            vat: take(&mut self.vat),
            service: take(&mut self.service),
            service_vat: take(&mut self.service_vat),
        }
    }
}

/// The rows of the whole check, the service charge last.
pub fn rows(check: &Check, l10n: &Localizer) -> Vec<BillRow> {
    rows_by(check, l10n, false)
}

fn rows_by(check: &Check, l10n: &Localizer, by_time: bool) -> Vec<BillRow> {
    let wanted = || check.lines.iter().filter(|line| line.count > 0);
    let dishes = grouped(wanted(), |a, b| is_same_row(a, b) && (!by_time || a.ordered == b.ordered));
    let charges = grouped(wanted(), |a, b| a.terms.service == b.terms.service);
    let dish_rows = dishes.iter().map(|lines| dish_row(lines));
    let service_rows = charges.iter().filter_map(|lines| service_row(lines, l10n));
    dish_rows.chain(service_rows).collect()
}

fn sum(lines: &[&OrderLine], amount_of: fn(&OrderLine) -> Money) -> Money {
    lines.iter().map(|line| amount_of(line)).sum()
}

fn dish_row(lines: &[&OrderLine]) -> BillRow {
    let portion = &lines[0].portion;
    let amount = sum(lines, |line| line.sums.amount);
    let count = lines.iter().map(|line| i64::from(line.count)).sum::<i64>();
    let per_whole = if portion.is_half { 2 } else { 1 };
    BillRow {
        code: portion.code.clone(),
        name: portion.full_name(),
        section: portion.section.clone(),
        is_discountable: portion.is_discountable,
        quantity: Quantity::from_thousandths(count * 1_000 / per_whole),
        price: Money::from_minor(portion.price.minor() * per_whole),
        discount: sum(lines, OrderLine::regular) - amount,
        amount,
        vat_rate: portion.vat,
        vat: sum(lines, |line| line.sums.vat),
        dish_tax_class: portion.tax_class.clone(),
        ordered: lines[0].ordered,
    }
}

/// Returns `None` if no service is charged on these lines.
fn service_row(lines: &[&OrderLine], l10n: &Localizer) -> Option<BillRow> {
    let service = lines[0].terms.service?;
    let amount = sum(lines, |line| line.sums.service);
    amount.is_positive().then(|| BillRow {
        code: ItemCode(SERVICE_CODE.to_owned()),
        name: l10n.tr_with("bill-service", [("percent", percent(service.hundredths).into())]),
        section: None,
        is_discountable: false,
        quantity: Quantity::ONE,
        price: amount,
        discount: Money::ZERO,
        amount,
        vat_rate: service.vat,
        vat: sum(lines, |line| line.sums.service_vat),
        dish_tax_class: None,
        ordered: None,
    })
}

/// "12.5" for 1250.
pub fn percent(hundredths: u32) -> String {
    Decimal::new(hundredths.into(), 2).normalize().to_string()
}

/// The rows of each of the check's equal parts. Each row's odd pennies go to the parts that have had the fewest, so the
/// totals differ by one penny at most. `by_time` keeps portions apart that were ordered at different times.
pub fn parts(check: &Check, l10n: &Localizer, by_time: bool) -> Vec<Vec<BillRow>> {
    let count = check.parts.len().max(1);
    let equal = vec![Money::from_minor(1); count];
    let mut parts = vec![Vec::new(); count];
    let mut odd_pennies = 0;
    for row in rows_by(check, l10n, by_time) {
        let mut amounts = spread(row.amount, &equal);
        amounts.rotate_right(odd_pennies % count);
        odd_pennies += row.amount.minor().unsigned_abs() as usize % count;
        let vats = spread(row.vat, &amounts);
        let discounts = spread(row.discount, &equal);
        let thousandths = spread(Money::from_minor(row.quantity.thousandths()), &equal);
        for (index, part) in parts.iter_mut().enumerate() {
            let quantity = Quantity::from_thousandths(thousandths[index].minor());
            part.push(BillRow {
                quantity,
                discount: discounts[index],
                amount: amounts[index],
                vat: vats[index],
                ..row.clone()
            });
        }
    }
    parts
}

/// A row with its number, as promotions see it. They do not go on top of the check's own discount.
pub fn article((line, row): (u32, &BillRow)) -> BasketLine {
    BasketLine {
        group: row.section.clone(),
        regular: row.amount + row.discount,
        is_discountable: row.is_discountable && row.discount.is_zero(),
        facts: LineFacts { ordered: row.ordered, ..LineFacts::default() },
        ..BasketLine::new(line, row.code.clone(), row.price.into(), row.quantity)
    }
}

/// Makes a till print `slip`, and below it what promotions take off these rows.
pub fn with_promotions(slip: Slip, rows: &[BillRow], menu: &Menu, l10n: &Localizer) -> TillCommand {
    let key = if menu.added_tax.is_some() { "bill-promoted-before-tax" } else { "bill-promoted" };
    let label = l10n.tr(key);
    let language = l10n.language().code().to_owned();
    TillCommand::PrintBill {
        slip,
        articles: (1..).zip(rows).map(article).collect(),
        total: total(rows),
        label,
        language,
    }
}

pub fn total(rows: &[BillRow]) -> Money {
    rows.iter().map(|row| row.amount).sum()
}

/// What a till scans to take the payment of a check, or of its next equal part.
pub fn code(check: CheckId) -> String {
    format!("{CODE_PREFIX}{}", check.0.simple())
}

pub fn read_code(code: &str) -> Option<CheckId> {
    code.strip_prefix(CODE_PREFIX)?.parse().ok().map(CheckId)
}

pub fn pre_bill(head: &OrderHead, check: &Check, menu: &Menu, l10n: &Localizer) -> Slip {
    // Printers have no narrow spaces.
    let money = |amount: Money| l10n.money(amount).replace('\u{202f}', " ").replace('\u{2212}', "-");
    let text = |text: String| (text, String::new());
    let all = rows(check, l10n);
    let parts = parts(check, l10n, false);
    let (charges, dishes): (Vec<_>, Vec<_>) = all.iter().partition(|row| row.code.0 == SERVICE_CODE);
    let discount: Money = dishes.iter().map(|row| row.discount).sum();
    let mut slip = vec![text(l10n.tr("bill-title")), (place(head, l10n), head.waiter.clone()), text(String::new())];
    slip.extend(
        dishes.iter().map(|row| (format!("{} x {}", row.quantity, row.name), money(row.amount + row.discount))),
    );
    slip.extend(discount.is_positive().then(|| (l10n.tr("bill-discount"), money(-discount))));
    slip.extend(charges.iter().map(|row| (row.name.clone(), money(row.amount))));
    slip.push(text(String::new()));
    if let Some(summary) = taxes::added_to(&all, menu) {
        slip.push((l10n.tr("bill-subtotal"), money(summary.subtotal)));
        slip.extend(summary.taxes.iter().map(|tax| (taxes::label(tax, l10n), money(tax.amount))));
    }
    let to_pay =
        |rows: &[BillRow]| total(rows) + taxes::added_to(rows, menu).map(|tax| tax.added()).unwrap_or_default();
    slip.push((l10n.tr("bill-total"), money(to_pay(&all))));
    for (number, part) in (1_u32..).zip(&parts).filter(|_| parts.len() > 1) {
        slip.push((l10n.tr_with("bill-part", [("number", number.into())]), money(to_pay(part))));
    }
    slip.extend((!charges.is_empty()).then(|| text(l10n.tr("bill-service-voluntary"))));
    Slip { rows: slip, code: code(check.id) }
}

/// "Table 5" or "Takeaway 112".
pub fn place(head: &OrderHead, l10n: &Localizer) -> String {
    l10n.tr_with(&format!("place-{}", head.kind.name()), [("place", head.place().into())])
}
