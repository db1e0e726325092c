//! Writes the commands of a receipt: its kind, its tags, its lines and its close. Pure.

use chrono::NaiveTime;
use domain::money::Money;
use domain::quantity::Unit;
use domain::receipt::fiscal::{Buyer, CorrectionBasis};
use domain::vat::VatRate;

use super::commands::{self, ShtrihCommand, check_money, put_money, put_tag, put_text_tag};
use crate::fiscal::{
    FiscalError, FiscalKind, FiscalLine, FiscalPayments, FiscalReceipt, FiscalSubject, PaymentMethod, TaxSystem,
    measure,
};
use crate::text;

/// The longest name of an item that the command takes.
const ITEM_NAME_MAX: usize = 128;
/// Six bytes of millionths.
const QUANTITY_THOUSANDTHS_MAX: i64 = 0xFFFF_FFFF_FFFF / 1000;
const DEPARTMENT: u8 = 1;
const NO_ROUNDING: u8 = 0;
const PAYMENT_TYPES: usize = 16;
/// With this bit in its kind, a receipt is a correction receipt.
const CORRECTION: u8 = 0x80;

const TAG_CONTACT: u16 = 1008;
const TAG_CORRECTION_TYPE: u16 = 1173;
const TAG_CORRECTION_BASIS: u16 = 1174;
const TAG_CORRECTED_DATE: u16 = 1178;
const TAG_ORDER: u16 = 1179;
const TAG_CASHIER_TAX_NUMBER: u16 = 1203;
const TAG_BUYER_NAME: u16 = 1227;
const TAG_BUYER_TAX_NUMBER: u16 = 1228;
const TAG_BUYER: u16 = 1256;
const TAG_MEASURE: u16 = 2108;
const CONTACT_MAX: usize = 64;
const ORDER_MAX: usize = 32;
/// The format allows 256 characters, which no frame can carry.
const BUYER_NAME_MAX: usize = 200;
/// A shorter tax number is filled up with spaces.
const TAX_NUMBER_CHARS: usize = 12;

/// The tax groups, in the order in which the closing command lists their sums. A device switches the base rate from 20
/// to 22 % by itself on the day the law takes effect, as long as its table 17 has 1 in field 71, which is the factory
/// setting.
#[derive(Clone, Copy, Debug)]
enum TaxGroup {
    Base,
    Ten,
    Zero,
    NoVat,
    CalculatedBase,
    CalculatedTen,
    Five,
    Seven,
    CalculatedFive,
    CalculatedSeven,
}

/// The code of each group in a line, as `getVatCodeShtrih` of the maker's JavaPOS driver has it.
const GROUP_CODES: [u8; 10] = [0x01, 0x02, 0x04, 0x08, 0x10, 0x20, 0x81, 0x82, 0x84, 0x88];
/// Devices that know 5 % and 7 % have a closing command of their own for the groups after these.
const OLDER_GROUPS: usize = 6;

/// A rate, the group of goods that have it, and the group of an advance that has it.
pub(super) struct RateGroups {
    pub(super) rate: VatRate,
    goods: TaxGroup,
    advance: TaxGroup,
}

pub(super) const RATES: [RateGroups; 7] = [
    RateGroups { rate: VatRate::None, goods: TaxGroup::NoVat, advance: TaxGroup::NoVat },
    RateGroups { rate: VatRate::percent(0), goods: TaxGroup::Zero, advance: TaxGroup::Zero },
    RateGroups { rate: VatRate::percent(5), goods: TaxGroup::Five, advance: TaxGroup::CalculatedFive },
    RateGroups { rate: VatRate::percent(7), goods: TaxGroup::Seven, advance: TaxGroup::CalculatedSeven },
    RateGroups { rate: VatRate::percent(10), goods: TaxGroup::Ten, advance: TaxGroup::CalculatedTen },
    RateGroups { rate: VatRate::percent(20), goods: TaxGroup::Base, advance: TaxGroup::CalculatedBase },
    RateGroups { rate: VatRate::percent(22), goods: TaxGroup::Base, advance: TaxGroup::CalculatedBase },
];

fn tax_group(line: &FiscalLine) -> Result<TaxGroup, FiscalError> {
    let Some(groups) = RATES.iter().find(|groups| groups.rate == line.vat) else {
        return Err(FiscalError::Protocol { what: format!("the device has no tax group of {} %", line.vat) });
    };
    Ok(if line.details.method == PaymentMethod::Advance { groups.advance } else { groups.goods })
}

/// Refuse a receipt that the wire cannot carry, before anything is sent.
pub(super) fn check(receipt: &FiscalReceipt) -> Result<(), FiscalError> {
    let refuse = |what: String| Err(FiscalError::Protocol { what });
    if receipt.lines.is_empty() {
        return refuse("a receipt without lines".into());
    }
    for line in &receipt.lines {
        check_money(line.amount)?;
        check_money(line.price)?;
        if !(1..=QUANTITY_THOUSANDTHS_MAX).contains(&line.quantity.thousandths()) {
            return refuse(format!("the quantity of \"{}\" is {}", line.name, line.quantity));
        }
        tax_group(line)?;
    }

    let payments = &receipt.payments;
    for amount in [payments.cash, payments.electronic, payments.prepaid, payments.credit, receipt.total()] {
        check_money(amount)?;
    }
    Ok(())
}

pub(super) fn put_kind(receipt: &FiscalReceipt, body: &mut Vec<u8>) {
    let kind = match receipt.kind {
        FiscalKind::Sale => 0,
        FiscalKind::Return => 2,
    };
    body.push(if receipt.correction.is_some() { kind | CORRECTION } else { kind });
}

/// The tags of the whole document. Each is sent in a command of its own.
pub(super) fn document_tags(receipt: &FiscalReceipt) -> Result<Vec<Vec<u8>>, FiscalError> {
    let mut tags = Vec::new();
    if !receipt.operator.is_empty() {
        tags.push(written(|tag| commands::put_cashier(&receipt.operator, tag)));
    }
    if let Some(number) = measure::cashier_tax_number(receipt) {
        tags.push(written(|tag| put_tax_number(TAG_CASHIER_TAX_NUMBER, number, tag)));
    }
    if let Some(basis) = &receipt.correction {
        let is_ordered = !basis.order.is_empty();
        tags.push(written(|tag| put_tag(TAG_CORRECTION_TYPE, tag, |value| value.push(is_ordered.into()))));
        tags.push(correction_basis(basis)?);
    }
    if !receipt.buyer.contact.is_empty() {
        tags.push(written(|tag| put_text_tag(TAG_CONTACT, &receipt.buyer.contact, CONTACT_MAX, tag)));
    }
    if !receipt.buyer.tax_number.is_empty() {
        tags.push(written(|tag| put_buyer(&receipt.buyer, tag)));
    }
    Ok(tags)
}

fn written(write: impl FnOnce(&mut Vec<u8>)) -> Vec<u8> {
    let mut bytes = Vec::new();
    write(&mut bytes);
    bytes
}

fn put_tax_number(tag: u16, number: &str, body: &mut Vec<u8>) {
    put_text_tag(tag, &format!("{number:TAX_NUMBER_CHARS$}"), TAX_NUMBER_CHARS, body);
}

fn put_buyer(buyer: &Buyer, body: &mut Vec<u8>) {
    put_tag(TAG_BUYER, body, |body| {
        put_text_tag(TAG_BUYER_NAME, &buyer.name, BUYER_NAME_MAX, body);
        put_tax_number(TAG_BUYER_TAX_NUMBER, &buyer.tax_number, body);
    });
}

/// The day is given as its midnight, in seconds since 1970 and without a zone.
fn correction_basis(basis: &CorrectionBasis) -> Result<Vec<u8>, FiscalError> {
    let Ok(seconds) = u32::try_from(basis.date.and_time(NaiveTime::MIN).and_utc().timestamp()) else {
        return Err(FiscalError::Protocol { what: format!("the day {} does not fit the command", basis.date) });
    };
    Ok(written(|tag| {
        put_tag(TAG_CORRECTION_BASIS, tag, |body| {
            put_tag(TAG_CORRECTED_DATE, body, |value| value.extend(seconds.to_le_bytes()));
            if !basis.order.is_empty() {
                put_text_tag(TAG_ORDER, &basis.order, ORDER_MAX, body);
            }
        });
    }))
}

/// The body of a line, after the password. The sum is always given, so that the device never rounds by itself.
pub(super) fn put_line(
    kind: FiscalKind,
    line: &FiscalLine,
    is_marked: bool,
    body: &mut Vec<u8>,
) -> Result<(), FiscalError> {
    body.push(match kind {
        FiscalKind::Sale => 1,
        FiscalKind::Return => 2,
    });
    let millionths = line.quantity.thousandths() * 1000;
    body.extend_from_slice(&millionths.to_le_bytes()[..6]);
    put_money(line.price, body);
    put_money(line.amount, body);
    put_money(line.vat.contained_in(line.amount), body);
    let group = GROUP_CODES[tax_group(line)? as usize];
    body.extend([group, DEPARTMENT, method_code(line.details.method), subject_code(line.details.subject, is_marked)]);
    text::put_printed(&line.name, ITEM_NAME_MAX, body);
    Ok(())
}

/// The value of tag 1214.
fn method_code(method: PaymentMethod) -> u8 {
    match method {
        PaymentMethod::Advance => 3,
        PaymentMethod::Full => 4,
        PaymentMethod::PartlyOnCredit => 5,
        PaymentMethod::OnCredit => 6,
        PaymentMethod::CreditPayment => 7,
    }
}

/// The value of tag 1212. It is never 30 or 32, because a till sells no marked goods without their code.
fn subject_code(subject: FiscalSubject, is_marked: bool) -> u8 {
    match subject {
        FiscalSubject::ExciseGoods if is_marked => 31,
        _ if is_marked => 33,
        FiscalSubject::Goods => 1,
        FiscalSubject::ExciseGoods => 2,
        FiscalSubject::Service => 4,
        FiscalSubject::Payment => 10,
    }
}

/// The unit of measure of the last line, as a tag of the line. Without it the device assumes pieces.
pub(super) fn put_measure(unit: Unit, body: &mut Vec<u8>) {
    put_tag(TAG_MEASURE, body, |body| body.push(measure::code_of(unit)));
}

/// The command that closes a receipt of these lines, with its whole `body`: payments, no rounding, taxes, the tax
/// system.
pub(super) fn put_close<'a>(
    paid: FiscalPayments,
    lines: impl Iterator<Item = &'a FiscalLine>,
    tax_system: TaxSystem,
    password: u32,
    body: &mut Vec<u8>,
) -> Result<&'static ShtrihCommand, FiscalError> {
    let taxes = tax_sums(lines)?;
    let (older, newer) = taxes.split_at(OLDER_GROUPS);
    let has_newer = newer.iter().any(|sum| !sum.is_zero());
    let command = if has_newer { &commands::CLOSE_WITH_NEWER_RATES } else { &commands::CLOSE_RECEIPT };

    commands::begin(command, password, body);
    put_payments(paid, body);
    body.push(NO_ROUNDING);
    for sum in if has_newer { &taxes[..] } else { older } {
        put_money(*sum, body);
    }
    body.push(tax_system.bit());
    Ok(command)
}

fn tax_sums<'a>(lines: impl Iterator<Item = &'a FiscalLine>) -> Result<[Money; GROUP_CODES.len()], FiscalError> {
    let mut sums = [Money::ZERO; GROUP_CODES.len()];
    for line in lines {
        let group = tax_group(line)?;
        sums[group as usize] += match group {
            // These two groups carry no tax; the tax format expects their turnover in the same place.
            TaxGroup::Zero | TaxGroup::NoVat => line.amount,
            _ => line.vat.contained_in(line.amount),
        };
    }
    Ok(sums)
}

/// Appends an amount for every payment type of the device. We use types 1, 2, 14 and 15.
fn put_payments(paid: FiscalPayments, body: &mut Vec<u8>) {
    let mut amounts = [Money::ZERO; PAYMENT_TYPES];
    amounts[0] = paid.cash;
    amounts[1] = paid.electronic;
    amounts[13] = paid.prepaid;
    amounts[14] = paid.credit;
    for amount in amounts {
        put_money(amount, body);
    }
}

#[cfg(test)]
mod tests {
    use domain::quantity::Quantity;

    use super::commands::{CLOSE_RECEIPT, MONEY_MAX, OPERATION, SEND_TAG, begin, put_cashier};
    use super::*;

    #[test]
    fn a_line_and_a_close_are_written_as_the_protocol_shows() {
        let line = FiscalLine {
            name: "Сыр".into(),
            quantity: Quantity::from_thousandths(535),
            unit: Unit::Kilogram,
            price: Money::from_minor(49_900),
            amount: Money::from_minor(26_697),
            vat: VatRate::percent(10),
            details: Default::default(),
        };
        let mut body = Vec::new();
        begin(&OPERATION, 30, &mut body);
        put_line(FiscalKind::Sale, &line, false, &mut body).expect("a line");
        // The checked vector does not give the tax; ours is 24.27 and stands where it has five FF.
        assert_eq!(
            body[..23],
            [0xFF, 0x46, 30, 0, 0, 0, 1, 0xD8, 0x29, 8, 0, 0, 0, 0xEC, 0xC2, 0, 0, 0, 0x49, 0x68, 0, 0, 0]
        );
        assert_eq!(body[23..], [0x7B, 0x09, 0, 0, 0, 2, 1, 4, 1, 0xD1, 0xFB, 0xF0]);

        let paid = FiscalPayments { cash: Money::from_minor(30_000), ..FiscalPayments::default() };
        for (system, bits) in [(TaxSystem::General, 1), (TaxSystem::SimplifiedIncome, 2), (TaxSystem::Patent, 32)] {
            let command = put_close(paid, std::iter::once(&line), system, 30, &mut body).expect("a receipt");
            assert_eq!(command.code, CLOSE_RECEIPT.code);
            assert_eq!(body.len(), 0x76);
            assert_eq!(body[..8], [0xFF, 0x45, 30, 0, 0, 0, 0x30, 0x75]);
            assert_eq!(body[body.len() - 1], bits);
        }
        for (rate, group) in [(5, 129), (7, 130)] {
            let line = FiscalLine { vat: VatRate::percent(rate), ..line.clone() };
            begin(&OPERATION, 30, &mut body);
            put_line(FiscalKind::Sale, &line, false, &mut body).expect("a line");
            assert_eq!(body[28], group);

            // The sums of these rates have a place in the newer command alone: after six older ones, 5 % before 7 %.
            put_close(paid, std::iter::once(&line), TaxSystem::General, 30, &mut body).expect("a receipt");
            assert_eq!((body.len(), &body[..6]), (0x76 + 20, [0xFF, 0x76, 30, 0, 0, 0].as_slice()));
            let mut taxes = [0; 50];
            let tax = line.vat.contained_in(line.amount).minor().to_le_bytes();
            let at = if group == 129 { 30 } else { 35 };
            taxes[at..at + 5].copy_from_slice(&tax[..5]);
            assert_eq!(body[87..137], taxes);
        }

        begin(&SEND_TAG, 30, &mut body);
        put_cashier("Ann", &mut body);
        assert_eq!(body[6..], [0xFD, 3, 3, 0, b'A', b'n', b'n']);
    }

    #[test]
    fn a_receipt_that_the_wire_cannot_carry_is_refused() {
        let line = |amount, vat| FiscalLine {
            name: "x".into(),
            quantity: Quantity::ONE,
            unit: Unit::Piece,
            price: Money::from_minor(100),
            amount: Money::from_minor(amount),
            vat,
            details: Default::default(),
        };
        let receipt = |lines| FiscalReceipt {
            kind: FiscalKind::Sale,
            operator: String::new(),
            lines,
            payments: FiscalPayments::default(),
            ..FiscalReceipt::default()
        };
        assert!(check(&receipt(vec![line(100, VatRate::None)])).is_ok());
        for lines in [
            vec![],
            vec![line(-1, VatRate::None)],
            vec![line(MONEY_MAX + 1, VatRate::None)],
            vec![line(MONEY_MAX, VatRate::None), line(1, VatRate::None)],
            vec![line(100, VatRate::percent(13))],
        ] {
            assert!(matches!(check(&receipt(lines)), Err(FiscalError::Protocol { .. })));
        }
    }
}
