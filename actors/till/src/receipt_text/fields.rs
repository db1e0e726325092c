//! The fields of receipt templates. A field without a value is an empty string.

use devices::fiscal::is_test_storage;
use domain::fiscal_code::FiscalCode;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::{PaymentProof, PriceVat, ReceiptKind};
use domain::tax::{TaxSum, TaxSummary};
use messages::v1::receipt::{
    ApprovedAction, FiscalProof, ManualDiscount, Receipt, ReceiptLine, ReceiptPoints, ReceiptTender, VatSum,
};
use messages::v1::settings::ReceiptText;

use super::PrintContext;
use super::words::{SlipLocalizer, TRAINING, VOIDED, masked};

/// One printout of a receipt.
pub(super) struct SlipData<'a> {
    pub(super) receipt: &'a Receipt,
    pub(super) tax: TaxSummary,
    pub(super) settings: &'a ReceiptText,
    pub(super) paper: &'a PrintContext,
    pub(super) l10n: SlipLocalizer,
}

/// A list that a template can repeat over. `AllLines` includes voided lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TemplateList {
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
pub(super) enum ListItem<'a> {
    Line(&'a ReceiptLine),
    Discount(&'a ManualDiscount),
    Tax(&'a TaxSum),
    Vat(&'a VatSum),
    Tender(&'a ReceiptTender),
    Approval(&'a ApprovedAction),
}

pub(super) enum TemplateField {
    Receipt(fn(&SlipData<'_>) -> String),
    Line(fn(&SlipData<'_>, &ReceiptLine) -> String),
    Discount(fn(&SlipData<'_>, &ManualDiscount) -> String),
    Tax(fn(&SlipData<'_>, &TaxSum) -> String),
    Vat(fn(&SlipData<'_>, &VatSum) -> String),
    Tender(fn(&SlipData<'_>, &ReceiptTender) -> String),
    Approval(fn(&SlipData<'_>, &ApprovedAction) -> String),
}

impl TemplateList {
    pub(super) const ALL: [(&'static str, TemplateList); 7] = [
        ("lines", TemplateList::Lines),
        ("all_lines", TemplateList::AllLines),
        ("discounts", TemplateList::Discounts),
        ("taxes", TemplateList::Taxes),
        ("vat", TemplateList::Vat),
        ("tenders", TemplateList::Tenders),
        ("approvals", TemplateList::Approvals),
    ];
}

impl SlipData<'_> {
    pub(super) fn items(&self, list: TemplateList) -> Vec<ListItem<'_>> {
        let Receipt { lines, discounts, vat, tenders, approvals, .. } = self.receipt;
        match list {
            TemplateList::Lines => lines.iter().filter(|line| !line.voided).map(ListItem::Line).collect(),
            TemplateList::AllLines => lines.iter().map(ListItem::Line).collect(),
            TemplateList::Discounts => discounts.iter().map(ListItem::Discount).collect(),
            TemplateList::Taxes => self.tax.taxes.iter().map(ListItem::Tax).collect(),
            TemplateList::Vat => vat.iter().map(ListItem::Vat).collect(),
            TemplateList::Tenders => tenders.iter().map(ListItem::Tender).collect(),
            TemplateList::Approvals => approvals.iter().map(ListItem::Approval).collect(),
        }
    }

    /// The receipt's fiscal document, unless an emulator or a test storage has made it up.
    pub(super) fn fiscal(&self) -> Option<&FiscalProof> {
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

impl TemplateField {
    /// The lists inside which the field may be used; empty if it may be used anywhere.
    pub(super) fn lists(&self) -> &'static [TemplateList] {
        match self {
            TemplateField::Receipt(_) => &[],
            TemplateField::Line(_) => &[TemplateList::Lines, TemplateList::AllLines],
            TemplateField::Discount(_) => &[TemplateList::Discounts],
            TemplateField::Tax(_) => &[TemplateList::Taxes],
            TemplateField::Vat(_) => &[TemplateList::Vat],
            TemplateField::Tender(_) => &[TemplateList::Tenders],
            TemplateField::Approval(_) => &[TemplateList::Approvals],
        }
    }

    pub(super) fn read(&self, slip: &SlipData<'_>, item: Option<ListItem<'_>>) -> String {
        match (self, item) {
            (TemplateField::Receipt(read), _) => read(slip),
            (TemplateField::Line(read), Some(ListItem::Line(line))) => read(slip, line),
            (TemplateField::Discount(read), Some(ListItem::Discount(discount))) => read(slip, discount),
            (TemplateField::Tax(read), Some(ListItem::Tax(tax))) => read(slip, tax),
            (TemplateField::Vat(read), Some(ListItem::Vat(vat))) => read(slip, vat),
            (TemplateField::Tender(read), Some(ListItem::Tender(tender))) => read(slip, tender),
            (TemplateField::Approval(read), Some(ListItem::Approval(approval))) => read(slip, approval),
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
fn points(slip: &SlipData<'_>, read: fn(&ReceiptPoints) -> Money) -> String {
    let points = slip.receipt.points.as_deref().map(read).unwrap_or_default();
    slip.l10n.points_if_any(points)
}

fn proof(tender: &ReceiptTender, part: fn(&PaymentProof) -> String) -> String {
    tender.proof.as_ref().map(part).unwrap_or_default()
}

/// Every field, as listed in `docs/reference/receipt-template.md`.
pub(super) static FIELDS: &[(&str, TemplateField)] = &[
    ("store", TemplateField::Receipt(|s| s.receipt.store.to_string())),
    ("business", TemplateField::Receipt(|s| s.paper.business_name(&s.receipt.store))),
    ("branch", TemplateField::Receipt(|s| s.paper.branch_name(&s.receipt.store))),
    ("store.name", TemplateField::Receipt(|s| s.paper.store_name(&s.receipt.store))),
    ("store.address", TemplateField::Receipt(|s| s.paper.of_store(|store| &store.address))),
    ("store.phone", TemplateField::Receipt(|s| s.paper.of_store(|store| &store.phone))),
    ("tax_number", TemplateField::Receipt(|s| s.paper.tax_number())),
    ("footer", TemplateField::Receipt(|s| s.settings.footer.trim().to_owned())),
    ("till", TemplateField::Receipt(|s| s.receipt.till.to_string())),
    ("till.name", TemplateField::Receipt(|s| s.paper.till_called(s.l10n, s.receipt.till))),
    ("number.full", TemplateField::Receipt(|s| s.receipt.full_number())),
    ("number", TemplateField::Receipt(|s| s.receipt.sequence.to_string())),
    ("uid", TemplateField::Receipt(|s| s.receipt.uid.to_string())),
    ("shift", TemplateField::Receipt(|s| s.receipt.shift.to_string())),
    (
        "operator",
        TemplateField::Receipt(|s| match s.paper.copy {
            None if !s.paper.operator.is_empty() => s.paper.operator.clone(),
            _ => s.receipt.operator.to_string(),
        }),
    ),
    ("operator.number", TemplateField::Receipt(|s| s.receipt.operator.to_string())),
    ("printed_by", TemplateField::Receipt(|s| word_if(s.paper.copy.is_some(), &s.paper.operator))),
    ("at", TemplateField::Receipt(|s| s.l10n.date_and_time(s.receipt.at))),
    ("date", TemplateField::Receipt(|s| s.l10n.date(s.receipt.at.date_naive()))),
    ("time", TemplateField::Receipt(|s| s.l10n.time(s.receipt.at))),
    ("day", TemplateField::Receipt(|s| s.l10n.date(s.receipt.business_day))),
    ("kind", TemplateField::Receipt(|s| s.l10n.kind(s.receipt.kind).to_owned())),
    ("sale", TemplateField::Receipt(|s| word_if(s.receipt.kind == ReceiptKind::Sale, s.l10n.kind(ReceiptKind::Sale)))),
    (
        "return",
        TemplateField::Receipt(|s| word_if(s.receipt.kind == ReceiptKind::Return, s.l10n.kind(ReceiptKind::Return))),
    ),
    ("copy", TemplateField::Receipt(|s| s.paper.copy.map(|copy| copy.to_string()).unwrap_or_default())),
    ("training", TemplateField::Receipt(|s| word_if(s.paper.training, s.l10n.tr(TRAINING)))),
    ("count", TemplateField::Receipt(|s| s.receipt.lines.iter().filter(|line| !line.voided).count().to_string())),
    (
        "cost",
        TemplateField::Receipt(|s| {
            let cost = s.receipt.total + s.receipt.discount;
            word_if(cost != s.receipt.total || !s.receipt.rounding.is_zero(), &s.l10n.figure(cost))
        }),
    ),
    // Line discounts include rounding, which a template shows separately.
    ("discount", TemplateField::Receipt(|s| s.l10n.money_if_any(s.receipt.discount + s.receipt.rounding))),
    ("rounding", TemplateField::Receipt(|s| s.l10n.money_if_any(s.receipt.rounding))),
    ("subtotal", TemplateField::Receipt(|s| s.l10n.figure(s.tax.subtotal))),
    ("subtotal.rounding", TemplateField::Receipt(|s| s.l10n.money_if_any(s.tax.rounding))),
    ("tax_added", TemplateField::Receipt(|s| word_if(s.tax.prices == PriceVat::Added, "1"))),
    ("untaxed", TemplateField::Receipt(|s| s.l10n.money_if_any(s.tax.untaxed))),
    (
        "exemption",
        TemplateField::Receipt(|s| {
            s.tax.exemption.as_ref().map(|exemption| exemption.reason.clone()).unwrap_or_default()
        }),
    ),
    ("waived", TemplateField::Receipt(|s| s.l10n.money_if_any(s.tax.waived))),
    (
        "saving",
        TemplateField::Receipt(|s| {
            s.l10n.money_if_any(s.receipt.lines.iter().filter(|line| !line.voided).map(saving).sum())
        }),
    ),
    ("total", TemplateField::Receipt(|s| s.l10n.figure(s.receipt.total))),
    ("total.currency", TemplateField::Receipt(|s| s.paper.with_currency(s.l10n, s.receipt.total))),
    ("vat", TemplateField::Receipt(|s| s.l10n.money_if_any(s.receipt.vat.iter().map(|vat| vat.amount).sum()))),
    ("change", TemplateField::Receipt(|s| s.l10n.money_if_any(s.receipt.change))),
    ("customer", TemplateField::Receipt(|s| s.receipt.customer.as_deref().map(masked).unwrap_or_default())),
    ("points.earned", TemplateField::Receipt(|s| points(s, |points| points.earned))),
    ("points.burned", TemplateField::Receipt(|s| points(s, |points| points.burned))),
    (
        "points.kept",
        TemplateField::Receipt(|s| {
            s.l10n.money_if_any(s.receipt.points.as_deref().map(|points| points.kept).unwrap_or_default())
        }),
    ),
    ("points.balance", TemplateField::Receipt(|s| points(s, |points| points.balance.unwrap_or_default()))),
    ("fiscal.device", TemplateField::Receipt(|s| s.fiscal().map(|f| f.device.clone()).unwrap_or_default())),
    ("fiscal.number", TemplateField::Receipt(|s| s.fiscal().map(|f| f.number.to_string()).unwrap_or_default())),
    ("fiscal.sign", TemplateField::Receipt(|s| s.fiscal().map(|f| f.sign.clone()).unwrap_or_default())),
    ("of", TemplateField::Receipt(|s| s.receipt.of.map(|of| of.to_string()).unwrap_or_default())),
    ("of.receipt", TemplateField::Receipt(|s| s.sale_number().unwrap_or_default())),
    ("of.device", TemplateField::Receipt(|s| s.of_fiscal().map(|of| of.device.clone()).unwrap_or_default())),
    ("of.number", TemplateField::Receipt(|s| s.of_fiscal().map(|of| of.number.to_string()).unwrap_or_default())),
    ("of.sign", TemplateField::Receipt(|s| s.of_fiscal().map(|of| of.sign.clone()).unwrap_or_default())),
    ("line.number", TemplateField::Line(|_, line| line.line.to_string())),
    ("line.code", TemplateField::Line(|_, line| line.code.to_string())),
    ("line.name", TemplateField::Line(|_, line| line.name.clone())),
    ("line.mark", TemplateField::Line(|_, line| word_if(line.mark.is_some(), "[M]"))),
    ("line.quantity", TemplateField::Line(|s, line| s.l10n.quantity(line.quantity, line.unit))),
    (
        "line.is_simple",
        TemplateField::Line(|_, line| {
            let is_one_piece = line.quantity == Quantity::ONE && line.unit.is_piece();
            word_if(is_one_piece && saving(line).is_zero() && !line.voided && line.deposit_of.is_none(), "1")
        }),
    ),
    ("line.price", TemplateField::Line(|s, line| s.l10n.figure(line.unit_price))),
    ("line.cost", TemplateField::Line(|s, line| s.l10n.figure(line.shelf_amount(s.tax.prices) + line.discount))),
    ("line.discount", TemplateField::Line(|s, line| s.l10n.money_if_any(line.discount))),
    (
        "line.promotions",
        TemplateField::Line(|s, line| {
            let considered = || s.receipt.promotions.iter().flat_map(|report| &report.considered);
            let names =
                line.promotions().filter_map(|(id, _)| considered().find(|promotion| promotion.promotion == id));
            names
                .map(|promotion| promotion.name.as_str())
                .filter(|name| !name.is_empty())
                .collect::<Vec<_>>()
                .join(", ")
        }),
    ),
    ("line.points", TemplateField::Line(|s, line| s.l10n.money_if_any(line.points))),
    ("line.saving", TemplateField::Line(|s, line| s.l10n.money_if_any(saving(line)))),
    (
        "line.subtotal",
        TemplateField::Line(|s, line| s.l10n.figure(line.shelf_amount(s.tax.prices) + rounded_off(line))),
    ),
    ("line.amount", TemplateField::Line(|s, line| s.l10n.figure(line.amount))),
    ("line.rate", TemplateField::Line(|s, line| s.l10n.rate(line.vat_rate))),
    ("line.vat", TemplateField::Line(|s, line| s.l10n.money_if_any(line.vat))),
    ("line.voided", TemplateField::Line(|s, line| word_if(line.voided, s.l10n.tr(VOIDED)))),
    ("line.deposit", TemplateField::Line(|_, line| line.deposit_of.map(|goods| goods.to_string()).unwrap_or_default())),
    (
        "discount.value",
        TemplateField::Discount(|s, discount| match (&discount.percent, discount.amount) {
            (Some(percent), _) => s.l10n.percent(percent),
            (None, amount) => s.l10n.money_if_any(amount.unwrap_or_default()),
        }),
    ),
    (
        "discount.line",
        TemplateField::Discount(|_, discount| discount.line.map(|line| line.to_string()).unwrap_or_default()),
    ),
    ("discount.reason", TemplateField::Discount(|_, discount| discount.reason.clone())),
    ("tax.name", TemplateField::Tax(|s, tax| s.l10n.tax_name(&tax.name).to_owned())),
    ("tax.rate", TemplateField::Tax(|s, tax| s.l10n.rate(tax.rate))),
    ("tax.base", TemplateField::Tax(|s, tax| s.l10n.money_if_any(tax.base))),
    ("tax.amount", TemplateField::Tax(|s, tax| s.l10n.figure(tax.amount))),
    ("tax.exempt", TemplateField::Tax(|s, tax| s.l10n.money_if_any(tax.exempt))),
    ("vat.rate", TemplateField::Vat(|s, vat| s.l10n.rate(vat.rate))),
    ("vat.amount", TemplateField::Vat(|s, vat| s.l10n.figure(vat.amount))),
    (
        "vat.turnover",
        TemplateField::Vat(|s, vat| {
            let lines = s.receipt.lines.iter().filter(|line| !line.voided && line.vat_rate == vat.rate);
            s.l10n.figure(lines.map(|line| line.amount).sum::<Money>())
        }),
    ),
    ("tender.name", TemplateField::Tender(|s, tender| s.l10n.tender(tender.tender).to_owned())),
    ("tender.amount", TemplateField::Tender(|s, tender| s.l10n.figure(tender.amount))),
    ("tender.card", TemplateField::Tender(|_, tender| proof(tender, |proof| masked(&proof.card)))),
    ("tender.reference", TemplateField::Tender(|_, tender| proof(tender, |proof| proof.reference.clone()))),
    ("tender.authorisation", TemplateField::Tender(|_, tender| proof(tender, |proof| proof.authorisation.clone()))),
    ("approval.right", TemplateField::Approval(|_, approval| approval.right.clone())),
    ("approval.requester", TemplateField::Approval(|_, approval| approval.requester.to_string())),
    ("approval.approver", TemplateField::Approval(|_, approval| approval.approver.to_string())),
    ("approval.reason", TemplateField::Approval(|_, approval| approval.reason.clone())),
];
