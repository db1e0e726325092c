//! Builds the JSON tasks for ATOL's web server. Pure.
//!
//! Money and quantities are JSON numbers in roubles and units. They are written from and read into their decimal text,
//! so no sum is ever computed with a float.
//!
//! Not confirmed on a device: that a sum may differ from price x quantity, which then makes two lines.

use data_encoding::BASE64;
use domain::money::Money;
use domain::quantity::Unit;
use domain::receipt::fiscal::{Buyer, CorrectionBasis};
use domain::vat::VatRate;
use serde_json::{Number, Value, json};
use uuid::Uuid;

use super::answers::Storage;
use crate::fiscal::marks::{self, PERMIT_AGENCY, PERMIT_DECREE, PERMIT_DECREE_DATE, PlannedState};
use crate::fiscal::{
    FiscalError, FiscalKind, FiscalLine, FiscalPayments, FiscalReceipt, FiscalSubject, LineMark, MarkedUnit,
    PaymentMethod, TaxSystem, measure, prices,
};

/// Requests are posted to this path; results are polled at `PATH/ID`.
pub const REQUESTS: &str = "/api/v2/requests";
/// The largest sum of the tax format, in kopecks. Its decimal text survives a conversion to a float and back.
const MONEY_MAX: i64 = 0xFF_FFFF_FFFF;
/// Likewise, in thousandths.
const QUANTITY_THOUSANDTHS_MAX: i64 = 0xFF_FFFF_FFFF;
/// The longest name that the tax format allows, in characters.
const ITEM_NAME_MAX: usize = 128;
const OPERATOR_MAX: usize = 64;
const DATE: &str = "%Y.%m.%d";
/// A cashier waits this long for the marking system, where the server would wait for a minute.
const CHECK_TIMEOUT_MS: u32 = 5_000;

/// The body of a request.
pub(super) fn request(id: Uuid, tasks: &[Value]) -> Vec<u8> {
    json!({ "uuid": id, "request": tasks }).to_string().into_bytes()
}

/// The idempotency key of a task that makes a document. It stays the same, even across restarts, until the storage has
/// a new document. `attempt` increases only after a definite refusal.
pub(super) fn document_id(storage: &Storage, attempt: u32, task: &Value) -> Uuid {
    let name = format!("{} {} {attempt} {task}", storage.device, storage.last_document);
    Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes())
}

pub(super) fn simple(task_type: &str) -> Value {
    json!({ "type": task_type })
}

/// Open or close the shift.
pub(super) fn shift(task_type: &str, operator: &str) -> Value {
    let mut task = simple(task_type);
    put_operator(operator, &mut task);
    task
}

/// Put cash into the drawer or take it out.
pub(super) fn cash(task_type: &str, amount: Money) -> Result<Value, FiscalError> {
    check_money(amount)?;
    Ok(json!({ "type": task_type, "cashSum": number(amount) }))
}

pub(super) fn text(lines: &[String]) -> Value {
    let items: Vec<Value> = lines.iter().map(|line| json!({ "type": "text", "text": line })).collect();
    json!({ "type": "nonFiscal", "items": items })
}

/// The tasks that describe the storage, in the order in which their results are read.
pub(super) fn about_storage() -> Vec<Value> {
    ["getFnInfo", "getFnStatus", "getShiftStatus"].map(simple).to_vec()
}

/// The tasks that describe the whole device, in the order in which their results are read.
pub(super) fn about_state() -> Vec<Value> {
    [about_storage(), vec![simple("getDeviceStatus")]].concat()
}

/// The tasks that describe a document: whether the storage has reached it, and the document itself.
pub(super) fn about_document(number: u32) -> Vec<Value> {
    let document = json!({ "type": "getFnDocument", "fiscalDocumentNumber": number, "withRawData": false });
    vec![simple("getFnStatus"), document]
}

/// The tasks that check a code. The second forgets the result, because the receipt's own task checks it again.
pub(super) fn check_mark(kind: FiscalKind, unit: &MarkedUnit) -> Vec<Value> {
    let mut params = marking_params(kind, unit.unit, &unit.code);
    if !unit.unit.is_piece() {
        params["itemQuantity"] = number(unit.quantity);
        params["itemUnits"] = json!(measure::code_of(unit.unit));
    }
    let check = json!({ "type": "validateMarks", "timeout": CHECK_TIMEOUT_MS, "params": [params] });
    vec![check, simple("clearMarkingCodeValidationResult")]
}

/// A whole receipt, refused before anything is sent if the protocol cannot express it.
pub(super) fn receipt(
    receipt: &FiscalReceipt,
    tax_system: TaxSystem,
    time_zone: Option<u8>,
) -> Result<Value, FiscalError> {
    if receipt.lines.is_empty() {
        return Err(FiscalError::Protocol { what: "a receipt without lines".into() });
    }
    marks::check_lines(receipt)?;

    let mut items = receipt.lines.iter().map(position).collect::<Result<Vec<Value>, FiscalError>>()?;
    for mark in &receipt.marks {
        put_mark(receipt.kind, &receipt.lines[mark.line], mark, &mut items[mark.line]);
    }
    let payments = payment_list(receipt.payments)?;
    let total = receipt.total();
    check_money(total)?;

    let kind = match receipt.kind {
        FiscalKind::Sale if receipt.correction.is_some() => "sellCorrection",
        FiscalKind::Return if receipt.correction.is_some() => "sellReturnCorrection",
        FiscalKind::Sale => "sell",
        FiscalKind::Return => "sellReturn",
    };
    // Nobody would take the paper of an online sale, which the fiscal data operator mails to the buyer.
    let is_paperless = !receipt.buyer.contact.is_empty() && receipt.cards.iter().any(|card| card.proof.is_online());
    let mut task = json!({
        "type": kind, "taxationType": taxation(tax_system), "electronically": is_paperless, "items": items,
        "payments": payments, "total": number(total),
    });
    if !receipt.marks.is_empty() {
        task["validateMarkingCodes"] = json!(true);
        if let Some(zone) = time_zone {
            task["salesNotice"] = json!({ "timeZone": zone });
        }
    }
    put_operator(&receipt.operator, &mut task);
    if let Some(number) = measure::cashier_tax_number(receipt) {
        task["operator"]["vatin"] = json!(number);
    }
    put_buyer(&receipt.buyer, &mut task);
    if let Some(basis) = &receipt.correction {
        put_correction(basis, &mut task);
    }
    Ok(task)
}

fn put_buyer(buyer: &Buyer, task: &mut Value) {
    for (field, value) in [("emailOrPhone", &buyer.contact), ("name", &buyer.name), ("vatin", &buyer.tax_number)] {
        if !value.is_empty() {
            task["clientInfo"][field] = json!(value);
        }
    }
}

fn put_correction(basis: &CorrectionBasis, task: &mut Value) {
    task["correctionBaseDate"] = json!(basis.date.format(DATE).to_string());
    if basis.order.is_empty() {
        task["correctionType"] = json!("self");
    } else {
        task["correctionType"] = json!("instruction");
        task["correctionBaseNumber"] = json!(basis.order);
    }
}

fn put_mark(kind: FiscalKind, line: &FiscalLine, mark: &LineMark, item: &mut Value) {
    let is_excise = line.details.subject == FiscalSubject::ExciseGoods;
    item["paymentObject"] = json!(if is_excise { "exciseWithMarking" } else { "commodityWithMarking" });
    item["imcParams"] = marking_params(kind, line.unit, &mark.code);
    if let Some(permit) = &mark.permission {
        item["industryInfo"] = json!([{
            "fois": PERMIT_AGENCY, "date": PERMIT_DECREE_DATE.format(DATE).to_string(), "number": PERMIT_DECREE,
            "industryAttribute": marks::permit_value(permit),
        }]);
    }
}

/// Lists the kinds of payment that were used. A receipt that costs nothing is paid with no cash.
fn payment_list(paid: FiscalPayments) -> Result<Vec<Value>, FiscalError> {
    let FiscalPayments { cash, electronic, prepaid, credit } = paid;
    let mut payments = Vec::new();
    for (kind, sum) in [("cash", cash), ("electronically", electronic), ("prepaid", prepaid), ("credit", credit)] {
        if !sum.is_zero() {
            check_money(sum)?;
            payments.push(json!({ "type": kind, "sum": number(sum) }));
        }
    }
    if payments.is_empty() {
        payments.push(json!({ "type": "cash", "sum": 0 }));
    }
    Ok(payments)
}

/// The marking parameters of a unit.
fn marking_params(kind: FiscalKind, unit: Unit, code: &str) -> Value {
    let planned = match PlannedState::of(kind, unit) {
        PlannedState::PieceSold => "itemPieceSold",
        PlannedState::MeasureSold => "itemDryForSale",
        PlannedState::PieceReturned => "itemPieceReturn",
        PlannedState::MeasureReturned => "itemDryReturn",
    };
    json!({
        "imcType": "auto", "imc": BASE64.encode(code.as_bytes()), "itemEstimatedStatus": planned, "imcModeProcessing": 0,
    })
}

fn position(line: &FiscalLine) -> Result<Value, FiscalError> {
    if !(1..=QUANTITY_THOUSANDTHS_MAX).contains(&line.quantity.thousandths()) {
        return Err(FiscalError::Protocol { what: format!("the quantity of \"{}\" is {}", line.name, line.quantity) });
    }
    check_money(line.amount)?;
    check_money(line.price)?;

    let unit = measure::code_of(line.unit);
    let method = match line.details.method {
        PaymentMethod::Advance => "advance",
        PaymentMethod::Full => "fullPayment",
        PaymentMethod::PartlyOnCredit => "partialPayment",
        PaymentMethod::OnCredit => "credit",
        PaymentMethod::CreditPayment => "creditPayment",
    };
    let subject = match line.details.subject {
        FiscalSubject::Goods => "commodity",
        FiscalSubject::ExciseGoods => "excise",
        FiscalSubject::Service => "service",
        FiscalSubject::Payment => "payment",
    };
    Ok(json!({
        "type": "position", "name": truncate(&line.name, ITEM_NAME_MAX), "price": number(prices::paid_price(line)),
        "quantity": number(line.quantity), "amount": number(line.amount), "measurementUnit": unit,
        "paymentMethod": method, "paymentObject": subject,
        "tax": { "type": tax_name(line)?, "sum": number(line.vat.contained_in(line.amount)) },
    }))
}

pub fn taxation(system: TaxSystem) -> &'static str {
    match system {
        TaxSystem::General => "osn",
        TaxSystem::SimplifiedIncome => "usnIncome",
        TaxSystem::SimplifiedProfit => "usnIncomeOutcome",
        TaxSystem::Agricultural => "esn",
        TaxSystem::Patent => "patent",
    }
}

/// A VAT rate, its name in a task, and the name of the calculated rate that an advance has.
pub(super) struct TaxNames {
    pub(super) rate: VatRate,
    goods: &'static str,
    advance: &'static str,
}

pub(super) const TAXES: [TaxNames; 7] = [
    TaxNames { rate: VatRate::None, goods: "none", advance: "none" },
    TaxNames { rate: VatRate::percent(0), goods: "vat0", advance: "vat0" },
    TaxNames { rate: VatRate::percent(5), goods: "vat5", advance: "vat105" },
    TaxNames { rate: VatRate::percent(7), goods: "vat7", advance: "vat107" },
    TaxNames { rate: VatRate::percent(10), goods: "vat10", advance: "vat110" },
    TaxNames { rate: VatRate::percent(20), goods: "vat20", advance: "vat120" },
    TaxNames { rate: VatRate::percent(22), goods: "vat22", advance: "vat122" },
];

fn tax_name(line: &FiscalLine) -> Result<&'static str, FiscalError> {
    let Some(names) = TAXES.iter().find(|names| names.rate == line.vat) else {
        return Err(FiscalError::Protocol { what: format!("the device has no tax of {} %", line.vat) });
    };
    Ok(if line.details.method == PaymentMethod::Advance { names.advance } else { names.goods })
}

fn put_operator(operator: &str, task: &mut Value) {
    if !operator.is_empty() {
        task["operator"] = json!({ "name": truncate(operator, OPERATOR_MAX) });
    }
}

fn truncate(text: &str, characters_max: usize) -> &str {
    text.char_indices().nth(characters_max).map_or(text, |(end, _)| &text[..end])
}

fn check_money(amount: Money) -> Result<(), FiscalError> {
    if (0..=MONEY_MAX).contains(&amount.minor()) {
        Ok(())
    } else {
        Err(FiscalError::Protocol { what: format!("an amount of {amount} does not fit the protocol") })
    }
}

/// A JSON number from a value's decimal text.
pub fn number(value: impl ToString) -> Value {
    value.to_string().parse::<Number>().map_or(Value::Null, Value::Number)
}

#[cfg(test)]
mod tests {
    use domain::quantity::Quantity;

    use super::super::answers::{AtolShift, JsonAmount, ShiftState};
    use super::*;

    fn line(quantity: i64, price: i64, amount: i64, vat: VatRate) -> FiscalLine {
        FiscalLine {
            name: "Сыр".into(),
            quantity: Quantity::from_thousandths(quantity),
            unit: Unit::Kilogram,
            price: Money::from_minor(price),
            amount: Money::from_minor(amount),
            vat,
            details: Default::default(),
        }
    }

    fn sale(lines: Vec<FiscalLine>) -> FiscalReceipt {
        let payments = FiscalPayments { cash: Money::from_minor(30_000), ..FiscalPayments::default() };
        FiscalReceipt {
            kind: FiscalKind::Sale,
            operator: "Иванова А.".into(),
            lines,
            payments,
            ..FiscalReceipt::default()
        }
    }

    #[test]
    fn a_receipt_is_written_as_the_protocol_shows() {
        let cheese = line(535, 49_900, 26_697, VatRate::percent(10));
        let task = receipt(&sale(vec![cheese.clone()]), TaxSystem::General, None).expect("a receipt");
        let expected = json!({
            "type": "sell", "taxationType": "osn", "electronically": false, "operator": { "name": "Иванова А." },
            "items": [{
                "type": "position", "name": "Сыр", "price": 499.0, "quantity": 0.535, "amount": 266.97,
                "measurementUnit": 11, "paymentMethod": "fullPayment", "paymentObject": "commodity",
                "tax": { "type": "vat10", "sum": 24.27 },
            }],
            "payments": [{ "type": "cash", "sum": 300.0 }], "total": 266.97,
        });
        assert_eq!(task, expected);
        let cheaper = FiscalLine { amount: Money::from_minor(24_000), ..cheese };
        let marks = vec![LineMark { line: 0, code: "01\u{1d}93".into(), permission: None }];
        let task =
            receipt(&FiscalReceipt { marks, ..sale(vec![cheaper]) }, TaxSystem::Patent, None).expect("a receipt");
        assert_eq!(
            (&task["items"][0]["imcParams"]["imc"], &task["validateMarkingCodes"]),
            (&"MDEdOTM=".into(), &true.into())
        );
        assert_eq!((&task["taxationType"], &task["items"][0]["price"]), (&"patent".into(), &448.6.into()));
    }

    #[test]
    fn every_sum_survives_its_way_through_a_number() {
        for minor in (0..=MONEY_MAX).step_by(7_919_111).chain([1, 99, 100, 10_001, MONEY_MAX]) {
            let amount = Money::from_minor(minor);
            let text = number(amount).to_string();
            assert_eq!(serde_json::from_str::<JsonAmount>(&text).expect("a sum"), JsonAmount(amount), "{text}");
        }
    }

    #[test]
    fn a_receipt_that_cannot_be_told_is_refused() {
        for lines in [
            vec![],
            vec![line(1000, 100, -1, VatRate::None)],
            vec![line(0, 100, 100, VatRate::None)],
            vec![line(1000, -1, 100, VatRate::None)],
            vec![line(1000, 100, MONEY_MAX + 1, VatRate::None)],
            vec![line(1000, 100, MONEY_MAX, VatRate::None), line(1000, 1, 1, VatRate::None)],
            vec![line(1000, 100, 100, VatRate::percent(13))],
        ] {
            assert!(matches!(receipt(&sale(lines), TaxSystem::General, None), Err(FiscalError::Protocol { .. })));
        }
    }

    #[test]
    fn the_key_of_a_document_changes_with_whatever_makes_another_document() {
        let before = AtolShift { state: ShiftState::Opened, number: 1 };
        let storage = Storage { device: "9999078900001234".into(), last_document: 7, shift: before };
        let task = shift("openShift", "Иванова");
        let key = document_id(&storage, 0, &task);
        assert_eq!(key, document_id(&storage.clone(), 0, &task.clone()));
        assert_ne!(key, document_id(&storage, 1, &task));
        assert_ne!(key, document_id(&storage, 0, &shift("openShift", "Петрова")));
        assert_ne!(key, document_id(&Storage { last_document: 8, ..storage.clone() }, 0, &task));
        assert_ne!(key, document_id(&Storage { device: "9999078900001235".into(), ..storage }, 0, &task));
    }
}
