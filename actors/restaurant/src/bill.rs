//! Computes what a check costs, whole or in equal parts, and its pre-bill. Pure.

mod taxes;

use chrono::NaiveDateTime;
use domain::allocation::spread;
use domain::ids::ItemCode;
use domain::money::Money;
use domain::promotion::{BasketLine, LineFacts};
use domain::quantity::Quantity;
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::till::{Slip, TillCommand};
use rust_decimal::Decimal;
use web::texts::Localizer;

use crate::menu::Menu;
use crate::order::{Check, CheckId, LineSums, OrderHead, OrderLine, grouped, share_of};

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
    /// The discount is already taken off.
    pub amount: Money,
    pub vat_rate: VatRate,
    pub vat: Money,
    /// Only a dish has one; see [`BillRow::tax_class`].
    dish_tax_class: Option<TaxClassId>,
    /// The row's first portion was ordered at this time.
    pub ordered: Option<NaiveDateTime>,
}

/// Returns whether two lines are one row of the bill.
fn is_same_row(a: &OrderLine, b: &OrderLine) -> bool {
    a.portion.price == b.portion.price
        && a.portion.vat == b.portion.vat
        && a.portion.is_half == b.portion.is_half
        && has_same_discount(a, b)
        && a.portion.code == b.portion.code
        && a.portion.tax_class == b.portion.tax_class
        && a.portion.modifiers == b.portion.modifiers
}

fn has_same_discount(a: &OrderLine, b: &OrderLine) -> bool {
    a.terms.discount_hundredths == b.terms.discount_hundredths
}

fn has_same_service(a: &OrderLine, b: &OrderLine) -> bool {
    a.terms.service == b.terms.service
}

/// Rounds a sum once for each group of lines, and spreads it over their `field` in proportion to their `base`.
/// `group_sum` computes it from the group's first line and the total of the bases.
fn share_out(
    lines: &mut [OrderLine],
    is_same_group: impl Fn(&OrderLine, &OrderLine) -> bool,
    base: impl Fn(&OrderLine) -> Money,
    group_sum: impl Fn(&OrderLine, Money) -> Money,
    field: impl Fn(&mut LineSums) -> &mut Money,
) {
    for group in grouped(lines.iter_mut(), |a, b| is_same_group(a, b)) {
        let bases: Vec<Money> = group.iter().map(|line| base(line)).collect();
        let shares = spread(group_sum(group[0], bases.iter().copied().sum()), &bases);
        for (line, share) in group.into_iter().zip(shares) {
            *field(&mut line.sums) = share;
        }
    }
}

/// Computes the sums of a check's lines anew: when what it holds has changed, but not when lines were only moved.
pub(crate) fn reprice(lines: &mut [OrderLine]) {
    let discounted = |line: &OrderLine, regular| share_of(regular, 10_000 - line.terms.discount_hundredths);
    share_out(lines, has_same_discount, OrderLine::regular, discounted, |sums| &mut sums.amount);

    let amount = |line: &OrderLine| line.sums.amount;
    share_out(lines, is_same_row, amount, |line, sum| line.portion.vat.contained_in(sum), |sums| &mut sums.vat);

    let service =
        |line: &OrderLine, sum| line.terms.service.map_or(Money::ZERO, |charge| share_of(sum, charge.hundredths));
    share_out(lines, has_same_service, amount, service, |sums| &mut sums.service);

    let vat = |line: &OrderLine, sum| line.terms.service.map_or(Money::ZERO, |charge| charge.vat.contained_in(sum));
    share_out(lines, has_same_service, |line| line.sums.service, vat, |sums| &mut sums.service_vat);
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

/// Returns the rows of the whole check, the service charge last.
pub fn rows(check: &Check, l10n: &Localizer) -> Vec<BillRow> {
    rows_by(check, l10n, false)
}

fn rows_by(check: &Check, l10n: &Localizer, by_time: bool) -> Vec<BillRow> {
    let billed_lines = || check.lines.iter().filter(|line| line.count > 0);
    let dishes = grouped(billed_lines(), |a, b| is_same_row(a, b) && (!by_time || a.ordered == b.ordered));
    let charges = grouped(billed_lines(), |a, b| has_same_service(a, b));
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

/// Returns "12.5" for 1250.
pub fn percent(hundredths: u32) -> String {
    Decimal::new(hundredths.into(), 2).normalize().to_string()
}

/// The rows of each of the check's equal parts. Each row's odd pennies go to the parts that have had the fewest, so the
/// totals differ by one penny at most. `by_time` keeps portions apart that were ordered at different times.
pub fn parts(check: &Check, l10n: &Localizer, by_time: bool) -> Vec<Vec<BillRow>> {
    let count = check.parts.len().max(1);
    let equal_weights = vec![Money::from_minor(1); count];
    let mut parts = vec![Vec::new(); count];
    let mut odd_pennies = 0;
    for row in rows_by(check, l10n, by_time) {
        let mut amounts = spread(row.amount, &equal_weights);
        amounts.rotate_right(odd_pennies % count);
        odd_pennies += row.amount.minor().unsigned_abs() as usize % count;

        let vats = spread(row.vat, &amounts);
        let discounts = spread(row.discount, &equal_weights);
        let thousandths = spread(Money::from_minor(row.quantity.thousandths()), &equal_weights);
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

/// Returns a row as promotions see it. They do not go on top of the check's own discount.
pub fn article(line: u32, row: &BillRow) -> BasketLine {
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
        articles: (1..).zip(rows).map(|(line, row)| article(line, row)).collect(),
        total: total(rows),
        label,
        language,
    }
}

pub fn total(rows: &[BillRow]) -> Money {
    rows.iter().map(|row| row.amount).sum()
}

fn total_with_tax(rows: &[BillRow], menu: &Menu) -> Money {
    total(rows) + taxes::added_to(rows, menu).map(|tax| tax.added()).unwrap_or_default()
}

/// Returns the code that a till scans to take the payment of a check, or of its next equal part.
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
    let all_rows = rows(check, l10n);
    let parts = parts(check, l10n, false);
    let (charges, dishes): (Vec<_>, Vec<_>) = all_rows.iter().partition(|row| row.code.0 == SERVICE_CODE);
    let discount: Money = dishes.iter().map(|row| row.discount).sum();

    let mut slip = vec![text(l10n.tr("bill-title")), (place(head, l10n), head.waiter.clone()), text(String::new())];
    for row in &dishes {
        slip.push((format!("{} x {}", row.quantity, row.name), money(row.amount + row.discount)));
    }
    if discount.is_positive() {
        slip.push((l10n.tr("bill-discount"), money(-discount)));
    }
    for row in &charges {
        slip.push((row.name.clone(), money(row.amount)));
    }

    slip.push(text(String::new()));
    if let Some(summary) = taxes::added_to(&all_rows, menu) {
        slip.push((l10n.tr("bill-subtotal"), money(summary.subtotal)));
        slip.extend(summary.taxes.iter().map(|tax| (taxes::label(tax, l10n), money(tax.amount))));
    }
    slip.push((l10n.tr("bill-total"), money(total_with_tax(&all_rows, menu))));
    if parts.len() > 1 {
        for (number, part) in (1_u32..).zip(&parts) {
            slip.push((l10n.tr_with("bill-part", [("number", number.into())]), money(total_with_tax(part, menu))));
        }
    }
    if !charges.is_empty() {
        slip.push(text(l10n.tr("bill-service-voluntary")));
    }
    Slip { rows: slip, code: code(check.id) }
}

/// Returns a text such as "Table 5" or "Takeaway 112".
pub fn place(head: &OrderHead, l10n: &Localizer) -> String {
    l10n.tr_with(&format!("place-{}", head.kind.name()), [("place", head.place().into())])
}
