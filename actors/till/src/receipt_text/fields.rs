//! The fields of receipt templates. A field without a value is an empty string.

use devices::fiscal::is_test_storage;
use domain::fiscal_code::FiscalCode;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::{PriceVat, Proof, ReceiptKind};
use domain::tax::{TaxSum, TaxSummary};
use messages::v1::receipt::{Approved, Fiscal, ManualDiscount, Receipt, ReceiptLine, ReceiptPoints, Tender, VatSum};
use messages::v1::settings::ReceiptText;

use super::Paper;
use super::words::{TRAINING, VOIDED, Words, masked};

/// One printout of a receipt.
pub(super) struct Slip<'a> {
    pub(super) receipt: &'a Receipt,
    pub(super) tax: TaxSummary,
    pub(super) settings: &'a ReceiptText,
    pub(super) paper: &'a Paper,
    pub(super) words: Words,
}

/// A list that a template can repeat over. `AllLines` includes voided lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum List {
    Lines,
    AllLines,
    Discounts,
    Taxes,
    Vat,
    Tenders,
    Approvals,
}

/// An element of a list.
#[derive(Clone, Copy)]
pub(super) enum Item<'a> {
    Line(&'a ReceiptLine),
    Discount(&'a ManualDiscount),
    Tax(&'a TaxSum),
    Vat(&'a VatSum),
    Tender(&'a Tender),
    Approval(&'a Approved),
}

pub(super) enum Field {
    Receipt(fn(&Slip<'_>) -> String),
    Line(fn(&Slip<'_>, &ReceiptLine) -> String),
    Discount(fn(&Slip<'_>, &ManualDiscount) -> String),
    Tax(fn(&Slip<'_>, &TaxSum) -> String),
    Vat(fn(&Slip<'_>, &VatSum) -> String),
    Tender(fn(&Slip<'_>, &Tender) -> String),
    Approval(fn(&Slip<'_>, &Approved) -> String),
}

impl List {
    pub(super) const ALL: [(&'static str, List); 7] = [
        ("lines", List::Lines),
        ("all_lines", List::AllLines),
        ("discounts", List::Discounts),
        ("taxes", List::Taxes),
        ("vat", List::Vat),
        ("tenders", List::Tenders),
        ("approvals", List::Approvals),
    ];
}

impl Slip<'_> {
    pub(super) fn items(&self, list: List) -> Vec<Item<'_>> {
        let Receipt { lines, discounts, vat, tenders, approvals, .. } = self.receipt;
        match list {
            List::Lines => lines.iter().filter(|line| !line.voided).map(Item::Line).collect(),
            List::AllLines => lines.iter().map(Item::Line).collect(),
            List::Discounts => discounts.iter().map(Item::Discount).collect(),
            List::Taxes => self.tax.taxes.iter().map(Item::Tax).collect(),
            List::Vat => vat.iter().map(Item::Vat).collect(),
            List::Tenders => tenders.iter().map(Item::Tender).collect(),
            List::Approvals => approvals.iter().map(Item::Approval).collect(),
        }
    }

    /// The receipt's fiscal document, unless an emulator or a test storage has made it up.
    pub(super) fn fiscal(&self) -> Option<&Fiscal> {
        self.receipt.fiscal.as_ref().filter(|fiscal| !is_test_storage(&fiscal.device))
    }

    /// The same for the sale whose goods are returned.
    fn of_fiscal(&self) -> Option<&FiscalCode> {
        self.receipt.of_fiscal.as_ref().filter(|sale| !is_test_storage(&sale.device))
    }

    /// The number of a return's sale, or its id if the return does not have the number.
    fn sale_number(&self) -> Option<String> {
        self.receipt.of_number.clone().or_else(|| Some(self.receipt.of?.to_string()))
    }

    /// The content of the fiscal document's QR code. There is none in training.
    pub(super) fn qr(&self) -> Option<String> {
        let fiscal = self.fiscal().filter(|fiscal| !fiscal.sign.is_empty() && !self.paper.training)?;
        let code = FiscalCode {
            device: fiscal.device.clone(),
            number: fiscal.number,
            sign: fiscal.sign.clone(),
            total: self.receipt.total,
            day: None,
        };
        let kind = match self.receipt.kind {
            ReceiptKind::Sale => 1,
            ReceiptKind::Return => 2,
        };
        Some(format!("t={}&{code}&n={kind}", self.receipt.at.format("%Y%m%dT%H%M")))
    }
}

impl Field {
    /// The lists inside which the field may be used; empty if it may be used anywhere.
    pub(super) fn lists(&self) -> &'static [List] {
        match self {
            Field::Receipt(_) => &[],
            Field::Line(_) => &[List::Lines, List::AllLines],
            Field::Discount(_) => &[List::Discounts],
            Field::Tax(_) => &[List::Taxes],
            Field::Vat(_) => &[List::Vat],
            Field::Tender(_) => &[List::Tenders],
            Field::Approval(_) => &[List::Approvals],
        }
    }

    pub(super) fn read(&self, slip: &Slip<'_>, item: Option<Item<'_>>) -> String {
        match (self, item) {
            (Field::Receipt(read), _) => read(slip),
            (Field::Line(read), Some(Item::Line(line))) => read(slip, line),
            (Field::Discount(read), Some(Item::Discount(discount))) => read(slip, discount),
            (Field::Tax(read), Some(Item::Tax(tax))) => read(slip, tax),
            (Field::Vat(read), Some(Item::Vat(vat))) => read(slip, vat),
            (Field::Tender(read), Some(Item::Tender(tender))) => read(slip, tender),
            (Field::Approval(read), Some(Item::Approval(approval))) => read(slip, approval),
            _ => String::new(),
        }
    }
}

/// What cash rounding took off a line; negative if it added.
fn rounded_off(line: &ReceiptLine) -> Money {
    -line.taxed().rounding()
}

fn saving(line: &ReceiptLine) -> Money {
    line.discount - rounded_off(line)
}

fn word_if(is_so: bool, word: &str) -> String {
    if is_so { word.to_owned() } else { String::new() }
}

/// Formats points: whole numbers without decimals, zero as an empty string.
fn points(slip: &Slip<'_>, read: fn(&ReceiptPoints) -> Money) -> String {
    let points = slip.receipt.points.as_deref().map(read).unwrap_or_default();
    slip.words.points_if_any(points)
}

fn proof(tender: &Tender, part: fn(&Proof) -> String) -> String {
    tender.proof.as_ref().map(part).unwrap_or_default()
}

/// Every field, as listed in `docs/reference/receipt-template.md`.
pub(super) static FIELDS: &[(&str, Field)] = &[
    ("store", Field::Receipt(|s| s.receipt.store.to_string())),
    ("business", Field::Receipt(|s| s.paper.business_name(&s.receipt.store))),
    ("branch", Field::Receipt(|s| s.paper.branch_name(&s.receipt.store))),
    ("store.name", Field::Receipt(|s| s.paper.store_name(&s.receipt.store))),
    ("store.address", Field::Receipt(|s| s.paper.of_store(|store| &store.address))),
    ("store.phone", Field::Receipt(|s| s.paper.of_store(|store| &store.phone))),
    ("tax_number", Field::Receipt(|s| s.paper.tax_number())),
    ("footer", Field::Receipt(|s| s.settings.footer.trim().to_owned())),
    ("till", Field::Receipt(|s| s.receipt.till.to_string())),
    ("till.name", Field::Receipt(|s| s.paper.till_called(s.words, s.receipt.till))),
    ("number.full", Field::Receipt(|s| s.receipt.full_number())),
    ("number", Field::Receipt(|s| s.receipt.sequence.to_string())),
    ("uid", Field::Receipt(|s| s.receipt.uid.to_string())),
    ("shift", Field::Receipt(|s| s.receipt.shift.to_string())),
    (
        "operator",
        Field::Receipt(|s| match s.paper.copy {
            None if !s.paper.operator.is_empty() => s.paper.operator.clone(),
            _ => s.receipt.operator.to_string(),
        }),
    ),
    ("operator.number", Field::Receipt(|s| s.receipt.operator.to_string())),
    ("printed_by", Field::Receipt(|s| word_if(s.paper.copy.is_some(), &s.paper.operator))),
    ("at", Field::Receipt(|s| s.words.date_and_time(s.receipt.at))),
    ("date", Field::Receipt(|s| s.words.date(s.receipt.at.date_naive()))),
    ("time", Field::Receipt(|s| s.words.time(s.receipt.at))),
    ("day", Field::Receipt(|s| s.words.date(s.receipt.business_day))),
    ("kind", Field::Receipt(|s| s.words.kind(s.receipt.kind).to_owned())),
    ("sale", Field::Receipt(|s| word_if(s.receipt.kind == ReceiptKind::Sale, s.words.kind(ReceiptKind::Sale)))),
    ("return", Field::Receipt(|s| word_if(s.receipt.kind == ReceiptKind::Return, s.words.kind(ReceiptKind::Return)))),
    ("copy", Field::Receipt(|s| s.paper.copy.map(|copy| copy.to_string()).unwrap_or_default())),
    ("training", Field::Receipt(|s| word_if(s.paper.training, s.words.say(TRAINING)))),
    ("count", Field::Receipt(|s| s.receipt.lines.iter().filter(|line| !line.voided).count().to_string())),
    (
        "cost",
        Field::Receipt(|s| {
            let cost = s.receipt.total + s.receipt.discount;
            word_if(cost != s.receipt.total || !s.receipt.rounding.is_zero(), &s.words.figure(cost))
        }),
    ),
    // Line discounts include rounding, which a template shows separately.
    ("discount", Field::Receipt(|s| s.words.money_if_any(s.receipt.discount + s.receipt.rounding))),
    ("rounding", Field::Receipt(|s| s.words.money_if_any(s.receipt.rounding))),
    ("subtotal", Field::Receipt(|s| s.words.figure(s.tax.subtotal))),
    ("subtotal.rounding", Field::Receipt(|s| s.words.money_if_any(s.tax.rounding))),
    ("tax_added", Field::Receipt(|s| word_if(s.tax.prices == PriceVat::Added, "1"))),
    ("untaxed", Field::Receipt(|s| s.words.money_if_any(s.tax.untaxed))),
    ("exemption", Field::Receipt(|s| s.tax.exemption.as_ref().map(|it| it.reason.clone()).unwrap_or_default())),
    ("waived", Field::Receipt(|s| s.words.money_if_any(s.tax.waived))),
    (
        "saving",
        Field::Receipt(|s| s.words.money_if_any(s.receipt.lines.iter().filter(|line| !line.voided).map(saving).sum())),
    ),
    ("total", Field::Receipt(|s| s.words.figure(s.receipt.total))),
    ("total.currency", Field::Receipt(|s| s.paper.with_currency(s.words, s.receipt.total))),
    ("vat", Field::Receipt(|s| s.words.money_if_any(s.receipt.vat.iter().map(|vat| vat.amount).sum()))),
    ("change", Field::Receipt(|s| s.words.money_if_any(s.receipt.change))),
    ("customer", Field::Receipt(|s| s.receipt.customer.as_deref().map(masked).unwrap_or_default())),
    ("points.earned", Field::Receipt(|s| points(s, |points| points.earned))),
    ("points.burned", Field::Receipt(|s| points(s, |points| points.burned))),
    (
        "points.kept",
        Field::Receipt(|s| {
            s.words.money_if_any(s.receipt.points.as_deref().map(|points| points.kept).unwrap_or_default())
        }),
    ),
    ("points.balance", Field::Receipt(|s| points(s, |points| points.balance.unwrap_or_default()))),
    ("fiscal.device", Field::Receipt(|s| s.fiscal().map(|f| f.device.clone()).unwrap_or_default())),
    ("fiscal.number", Field::Receipt(|s| s.fiscal().map(|f| f.number.to_string()).unwrap_or_default())),
    ("fiscal.sign", Field::Receipt(|s| s.fiscal().map(|f| f.sign.clone()).unwrap_or_default())),
    ("of", Field::Receipt(|s| s.receipt.of.map(|of| of.to_string()).unwrap_or_default())),
    ("of.receipt", Field::Receipt(|s| s.sale_number().unwrap_or_default())),
    ("of.device", Field::Receipt(|s| s.of_fiscal().map(|of| of.device.clone()).unwrap_or_default())),
    ("of.number", Field::Receipt(|s| s.of_fiscal().map(|of| of.number.to_string()).unwrap_or_default())),
    ("of.sign", Field::Receipt(|s| s.of_fiscal().map(|of| of.sign.clone()).unwrap_or_default())),
    ("line.number", Field::Line(|_, line| line.line.to_string())),
    ("line.code", Field::Line(|_, line| line.code.to_string())),
    ("line.name", Field::Line(|_, line| line.name.clone())),
    ("line.mark", Field::Line(|_, line| word_if(line.mark.is_some(), "[M]"))),
    ("line.quantity", Field::Line(|s, line| s.words.quantity(line.quantity, line.unit))),
    (
        "line.is_simple",
        Field::Line(|_, line| {
            let is_one_piece = line.quantity == Quantity::ONE && line.unit.is_piece();
            word_if(is_one_piece && saving(line).is_zero() && !line.voided && line.deposit_of.is_none(), "1")
        }),
    ),
    ("line.price", Field::Line(|s, line| s.words.figure(line.unit_price))),
    ("line.cost", Field::Line(|s, line| s.words.figure(line.shelf_amount(s.tax.prices) + line.discount))),
    ("line.discount", Field::Line(|s, line| s.words.money_if_any(line.discount))),
    (
        "line.promotions",
        Field::Line(|s, line| {
            let considered = || s.receipt.promotions.iter().flat_map(|report| &report.considered);
            let names = line.promotions().filter_map(|(id, _)| considered().find(|it| it.promotion == id));
            names.map(|it| it.name.as_str()).filter(|name| !name.is_empty()).collect::<Vec<_>>().join(", ")
        }),
    ),
    ("line.points", Field::Line(|s, line| s.words.money_if_any(line.points))),
    ("line.saving", Field::Line(|s, line| s.words.money_if_any(saving(line)))),
    ("line.subtotal", Field::Line(|s, line| s.words.figure(line.shelf_amount(s.tax.prices) + rounded_off(line)))),
    ("line.amount", Field::Line(|s, line| s.words.figure(line.amount))),
    ("line.rate", Field::Line(|s, line| s.words.rate(line.vat_rate))),
    ("line.vat", Field::Line(|s, line| s.words.money_if_any(line.vat))),
    ("line.voided", Field::Line(|s, line| word_if(line.voided, s.words.say(VOIDED)))),
    ("line.deposit", Field::Line(|_, line| line.deposit_of.map(|goods| goods.to_string()).unwrap_or_default())),
    (
        "discount.value",
        Field::Discount(|s, discount| match (&discount.percent, discount.amount) {
            (Some(percent), _) => s.words.percent(percent),
            (None, amount) => s.words.money_if_any(amount.unwrap_or_default()),
        }),
    ),
    ("discount.line", Field::Discount(|_, discount| discount.line.map(|line| line.to_string()).unwrap_or_default())),
    ("discount.reason", Field::Discount(|_, discount| discount.reason.clone())),
    ("tax.name", Field::Tax(|s, tax| s.words.tax_name(&tax.name).to_owned())),
    ("tax.rate", Field::Tax(|s, tax| s.words.rate(tax.rate))),
    ("tax.base", Field::Tax(|s, tax| s.words.money_if_any(tax.base))),
    ("tax.amount", Field::Tax(|s, tax| s.words.figure(tax.amount))),
    ("tax.exempt", Field::Tax(|s, tax| s.words.money_if_any(tax.exempt))),
    ("vat.rate", Field::Vat(|s, vat| s.words.rate(vat.rate))),
    ("vat.amount", Field::Vat(|s, vat| s.words.figure(vat.amount))),
    (
        "vat.turnover",
        Field::Vat(|s, vat| {
            let lines = s.receipt.lines.iter().filter(|line| !line.voided && line.vat_rate == vat.rate);
            s.words.figure(lines.map(|line| line.amount).sum::<Money>())
        }),
    ),
    ("tender.name", Field::Tender(|s, tender| s.words.tender(tender.tender).to_owned())),
    ("tender.amount", Field::Tender(|s, tender| s.words.figure(tender.amount))),
    ("tender.card", Field::Tender(|_, tender| proof(tender, |proof| masked(&proof.card)))),
    ("tender.reference", Field::Tender(|_, tender| proof(tender, |proof| proof.reference.clone()))),
    ("tender.authorisation", Field::Tender(|_, tender| proof(tender, |proof| proof.authorisation.clone()))),
    ("approval.right", Field::Approval(|_, approval| approval.right.clone())),
    ("approval.requester", Field::Approval(|_, approval| approval.requester.to_string())),
    ("approval.approver", Field::Approval(|_, approval| approval.approver.to_string())),
    ("approval.reason", Field::Approval(|_, approval| approval.reason.clone())),
];
