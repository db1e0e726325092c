//! Says a paid receipt in the terms of a fiscal document. Pure.

use devices::fiscal::{
    CardPayment, FiscalKind, FiscalLine, FiscalPayments, FiscalReceipt, FiscalSubject, LineDetails, LineMark,
    PaymentMethod,
};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::off::OffBy;
use domain::receipt::{Line, LineTraits, OpenReceipt, ReceiptKind, SEEN_ON_SLIP};
use domain::tender::FiscalForm;
use domain::vat::VatRate;

use crate::till_state::TillState;
use crate::till_status::SignedOn;

/// Returns `None` if the till works without a fiscal device, or if the receipt has neither an amount nor a marked unit.
pub(crate) fn of_receipt(
    till_state: &TillState,
    receipt: &OpenReceipt,
    operator: Option<&SignedOn>,
) -> Option<FiscalReceipt> {
    let is_reportable = |line: &Line| line.amount.is_positive() || line.traits.mark.is_some();
    if !till_state.is_fiscal() || !receipt.live_lines().any(is_reportable) {
        return None;
    }

    let payments = payments(receipt);
    let method = match payments.credit {
        Money::ZERO => PaymentMethod::Full,
        credit if credit < receipt.total() => PaymentMethod::PartlyOnCredit,
        _ => PaymentMethod::OnCredit,
    };
    let approved = receipt.tenders().iter().filter(|tender| tender.amount.is_positive());
    let cards = approved.filter_map(|tender| Some(CardPayment { amount: tender.amount, proof: tender.proof.clone()? }));
    let cards = cards.filter(|card| !card.proof.reference.starts_with(SEEN_ON_SLIP));
    let status = till_state.status();
    let opening = receipt.opening();
    let operator = operator.filter(|_| !receipt.is_paid_online());
    Some(FiscalReceipt {
        uid: opening.uid.0,
        kind: kind(opening.kind),
        operator: operator.map(|operator| operator.name.clone()).unwrap_or_default(),
        operator_tax_number: operator.and_then(|operator| operator.tax_number.clone()),
        lines: receipt.live_lines().map(|line| fiscal_line(till_state, line, method)).collect(),
        marks: marks(receipt),
        payments,
        cards: cards.collect(),
        buyer: status.buyer.clone(),
        original: opening.of.map(|sale| sale.0),
        correction: status.correction.clone(),
    })
}

fn fiscal_line(till_state: &TillState, line: &Line, method: PaymentMethod) -> FiscalLine {
    let traits = &line.traits.fiscal;
    let is_advance = line.traits.is_money();
    let method = match is_advance {
        true if line.traits.pays_debt() => PaymentMethod::CreditPayment,
        true => PaymentMethod::Advance,
        false => method,
    };
    let subject = if is_advance {
        FiscalSubject::Payment
    } else if traits.is_service {
        FiscalSubject::Service
    } else if traits.is_excise {
        FiscalSubject::ExciseGoods
    } else {
        FiscalSubject::Goods
    };
    let advance_vat = traits.advance_vat.filter(|rate| till_state.has_vat_rate(*rate)).unwrap_or(VatRate::None);
    let rounded_off: Money = line.off().iter().filter(|off| off.by == OffBy::Rounding).map(|off| off.amount).sum();
    let quantity = reported_quantity(&line.traits, line.quantity);
    let price = if quantity == line.quantity { line.price.rounded() } else { line.amount + line.discount() };

    FiscalLine {
        name: line.name.clone(),
        quantity,
        unit: line.traits.unit,
        // Devices take two decimals. The amount is exact, and drivers fit the price to it.
        price,
        amount: line.amount,
        vat: if is_advance { advance_vat } else { line.vat_rate },
        details: LineDetails {
            code: line.code.0.clone(),
            barcode: traits.barcode.clone(),
            subject,
            method,
            taxes: line.taxes.clone(),
            rounding: -rounded_off,
            customs_code: traits.customs_code.clone(),
            excise_stamp: traits.excise_stamp.clone(),
        },
    }
}

/// One code is one piece to the tax office, although the stock counts the ten packs in a carton.
pub(super) fn reported_quantity(traits: &LineTraits, quantity: Quantity) -> Quantity {
    if traits.mark.is_some() && traits.unit.is_piece() { Quantity::ONE } else { quantity }
}

fn payments(receipt: &OpenReceipt) -> FiscalPayments {
    let mut payments = FiscalPayments::default();
    for tender in receipt.tenders() {
        match tender.kind.traits().fiscal {
            FiscalForm::Cash => payments.cash += tender.amount,
            FiscalForm::Electronic => payments.electronic += tender.amount,
            FiscalForm::Prepaid => payments.prepaid += tender.amount,
            FiscalForm::Credit => payments.credit += tender.amount,
        }
    }
    payments
}

fn marks(receipt: &OpenReceipt) -> Vec<LineMark> {
    let marked = receipt.live_lines().enumerate().filter_map(|(place, line)| Some((place, line.traits.mark.as_ref()?)));
    marked
        .map(|(line, mark)| LineMark { line, code: mark.code.clone(), permission: mark.permit.as_deref().cloned() })
        .collect()
}

pub(crate) fn kind(kind: ReceiptKind) -> FiscalKind {
    match kind {
        ReceiptKind::Sale => FiscalKind::Sale,
        ReceiptKind::Return => FiscalKind::Return,
    }
}
