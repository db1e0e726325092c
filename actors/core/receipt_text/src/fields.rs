//! The fields of receipt templates. A field without a value is an empty string.

use devices::fiscal::is_test_storage;
use domain::customer::is_id;
use domain::dish::{DishRole, ReceiptCheck};
use domain::fiscal_code::FiscalCode;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::account::MovementKind;
use domain::receipt::{PaymentProof, ReceiptKind, SEEN_ON_SLIP};
use domain::tax::{TaxSum, TaxSummary};
use domain::tender::Wallet;
use messages::v1::orders::ReceiptOrder;
use messages::v1::receipt::{
    ApprovedAction, FiscalProof, ManualDiscount, Receipt, ReceiptLine, ReceiptPoints, ReceiptTender, VatSum,
};
use messages::v1::settings::ReceiptText;

use super::PrintContext;
use super::words::{SlipLocalizer, masked};

/// One printout of a receipt.
pub(crate) struct SlipData<'a> {
    pub(crate) receipt: &'a Receipt,
    pub(crate) tax: TaxSummary,
    pub(crate) settings: &'a ReceiptText,
    pub(crate) paper: &'a PrintContext,
    pub(crate) l10n: SlipLocalizer,
    /// The most letters of taxes that a line has. It is `None` if lines are not marked.
    pub(crate) mark_width: Option<usize>,
}

/// A list that a template can repeat over. `AllLines` includes voided lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TemplateList {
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
pub(crate) enum ListItem<'a> {
    Line(&'a ReceiptLine),
    Discount(&'a ManualDiscount),
    Tax(&'a TaxSum),
    Vat(&'a VatSum),
    Tender(&'a ReceiptTender),
    Approval(&'a ApprovedAction),
}

pub(crate) enum TemplateField {
    Receipt(fn(&SlipData<'_>) -> String),
    Line(fn(&SlipData<'_>, &ReceiptLine) -> String),
    Discount(fn(&SlipData<'_>, &ManualDiscount) -> String),
    Tax(fn(&SlipData<'_>, &TaxSum) -> String),
    Vat(fn(&SlipData<'_>, &VatSum) -> String),
    Tender(fn(&SlipData<'_>, &ReceiptTender) -> String),
    Approval(fn(&SlipData<'_>, &ApprovedAction) -> String),
}

impl TemplateList {
    pub(crate) const ALL: [(&'static str, TemplateList); 7] = [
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
    pub(crate) fn items(&self, list: TemplateList) -> Vec<ListItem<'_>> {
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

    /// Returns the receipt's fiscal document, unless an emulator or a test storage has made it up.
    pub(crate) fn fiscal(&self) -> Option<&FiscalProof> {
        self.receipt.fiscal.as_ref().filter(|fiscal| !is_test_storage(&fiscal.device))
    }

    /// Returns the same for the sale whose goods are returned.
    fn of_fiscal(&self) -> Option<&FiscalCode> {
        self.receipt.of_fiscal.as_ref().filter(|sale| !is_test_storage(&sale.device))
    }

    /// Returns the number of a return's sale, or its id if the return does not have the number.
    fn sale_number(&self) -> Option<String> {
        self.receipt.of_number.clone().or_else(|| Some(self.receipt.of?.to_string()))
    }

    /// Returns the content of the fiscal document's QR code. There is none in training.
    pub(crate) fn qr(&self) -> Option<String> {
        let fiscal = self.fiscal().filter(|fiscal| !fiscal.sign.is_empty() && !self.paper.training)?;
        if fiscal.url.is_some() {
            return fiscal.url.clone();
        }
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
    /// Returns the lists inside which the field may be used; empty if it may be used anywhere.
    pub(crate) fn lists(&self) -> &'static [TemplateList] {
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

    pub(crate) fn read(&self, slip: &SlipData<'_>, item: Option<ListItem<'_>>) -> String {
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

/// Returns what cash rounding took off a line; negative if it added.
fn rounded_off(line: &ReceiptLine) -> Money {
    -line.taxed().rounding()
}

fn saving(line: &ReceiptLine) -> Money {
    line.discount - rounded_off(line)
}

fn word_if(condition: bool, word: &str) -> String {
    if condition { word.to_owned() } else { String::new() }
}

/// Names `kind` if the receipt is of that kind.
fn kind_if(slip: &SlipData<'_>, kind: ReceiptKind) -> String {
    word_if(slip.receipt.kind == kind, slip.l10n.kind(kind))
}

/// Formats points: whole numbers without decimals, zero as an empty string.
fn points(slip: &SlipData<'_>, read: fn(&ReceiptPoints) -> Money) -> String {
    let points = slip.receipt.points.as_deref().map(read).unwrap_or_default();
    slip.l10n.points_if_any(points)
}

fn credited_gift_cards(slip: &SlipData<'_>) -> String {
    let is_credit = |kind| matches!(kind, MovementKind::Load | MovementKind::PutBack);
    let cards = slip.receipt.accounts.iter().filter(|card| card.wallet == Wallet::Gift && is_credit(card.kind));
    cards.map(|card| masked(&card.number)).collect::<Vec<_>>().join(", ")
}

fn left_on_gift_cards(slip: &SlipData<'_>) -> String {
    let cards = slip.receipt.accounts.iter();
    let balances = cards.filter_map(|card| Some(format!("{} {}", masked(&card.number), slip.l10n.figure(card.left?))));
    balances.collect::<Vec<_>>().join(", ")
}

fn of_order(slip: &SlipData<'_>, read: impl Fn(&ReceiptOrder) -> String) -> String {
    slip.receipt.order.as_deref().map(read).unwrap_or_default()
}

fn tender_surcharge(slip: &SlipData<'_>, tender: &ReceiptTender) -> String {
    word_if(tender.surcharge().is_positive(), &slip.l10n.figure(tender.surcharge()))
}

fn tender_tip(slip: &SlipData<'_>, tender: &ReceiptTender) -> String {
    word_if(tender.tip().is_positive(), &slip.l10n.figure(tender.tip()))
}

fn tender_name(slip: &SlipData<'_>, tender: &ReceiptTender) -> String {
    if let Some(way) = &tender.way {
        return way.name.clone();
    }
    let name = if slip.receipt.is_deposit(tender) { slip.l10n.tr("deposit") } else { slip.l10n.tender(tender.tender) };
    name.to_owned()
}

/// The note of a supervisor is not for the customer.
fn bank_reference(proof: &PaymentProof) -> String {
    if proof.reference.starts_with(SEEN_ON_SLIP) { String::new() } else { proof.reference.clone() }
}

fn proof(tender: &ReceiptTender, part: fn(&PaymentProof) -> String) -> String {
    tender.proof.as_ref().map(part).unwrap_or_default()
}

/// A copy names the cashier by number, because whoever prints it may not have made the sale.
fn operator(slip: &SlipData<'_>) -> String {
    match slip.paper.copy {
        None if !slip.paper.operator.is_empty() => slip.paper.operator.clone(),
        _ => slip.receipt.operator.to_string(),
    }
}

fn cost_before_discounts(slip: &SlipData<'_>) -> String {
    let cost = slip.receipt.total + slip.receipt.discount;
    word_if(cost != slip.receipt.total || !slip.receipt.rounding.is_zero(), &slip.l10n.figure(cost))
}

fn exemption_reason(slip: &SlipData<'_>) -> String {
    slip.tax.exemption.as_ref().map(|exemption| exemption.reason.clone()).unwrap_or_default()
}

fn total_saving(slip: &SlipData<'_>) -> String {
    slip.l10n.money_if_any(slip.receipt.lines.iter().filter(|line| !line.voided).map(saving).sum())
}

fn withheld_for_points(slip: &SlipData<'_>) -> String {
    slip.l10n.money_if_any(slip.receipt.points.as_deref().map(|points| points.kept).unwrap_or_default())
}

fn is_simple(line: &ReceiptLine) -> bool {
    // The quantity of a refunded service charge only says how far it has come back.
    let is_service = line.facts.dish.is_some_and(|dish| dish.role == DishRole::ServiceCharge);
    let is_one_piece = is_service || (line.quantity == Quantity::ONE && line.unit.is_piece());
    is_one_piece && saving(line).is_zero() && !line.voided && line.deposit_of.is_none()
}

fn promotion_names(slip: &SlipData<'_>, line: &ReceiptLine) -> String {
    let Some(report) = &slip.receipt.promotions else { return String::new() };
    let mut names = Vec::new();
    for (id, _) in line.promotions() {
        if let Some(promotion) = report.considered.iter().find(|considered| considered.promotion == id)
            && !promotion.name.is_empty()
        {
            names.push(promotion.name.as_str());
        }
    }
    names.join(", ")
}

fn discount_value(slip: &SlipData<'_>, discount: &ManualDiscount) -> String {
    match &discount.percent {
        // Its line names it.
        _ if discount.is_maker_coupon => String::new(),
        Some(percent) => slip.l10n.percent(percent),
        None => slip.l10n.money_if_any(discount.amount.unwrap_or_default()),
    }
}

/// It is empty unless the receipt pays a restaurant's order.
fn of_check(slip: &SlipData<'_>, text: impl FnOnce(&ReceiptCheck) -> String) -> String {
    slip.receipt.check.as_ref().filter(|check| check.number.is_some()).map(|check| text(check)).unwrap_or_default()
}

fn place_of(slip: &SlipData<'_>, check: &ReceiptCheck) -> String {
    match check.place.as_str() {
        "counter" => slip.l10n.tr("check-eat-in").to_owned(),
        "takeaway" => slip.l10n.tr("check-takeaway").to_owned(),
        table => format!("{} {table}", slip.l10n.tr("check-table")),
    }
}

fn vat_turnover(slip: &SlipData<'_>, vat: &VatSum) -> String {
    let lines = slip.receipt.lines.iter().filter(|line| !line.voided && line.vat_rate == vat.rate);
    slip.l10n.figure(lines.map(|line| line.amount).sum::<Money>())
}

/// Every field, as listed in `docs/reference/receipt-template.md`.
pub(crate) static FIELDS: &[(&str, TemplateField)] = &[
    ("store", TemplateField::Receipt(|slip| slip.receipt.store.to_string())),
    ("business", TemplateField::Receipt(|slip| slip.paper.business_name(&slip.receipt.store))),
    ("branch", TemplateField::Receipt(|slip| slip.paper.branch_name(&slip.receipt.store))),
    ("store.name", TemplateField::Receipt(|slip| slip.paper.store_name(&slip.receipt.store))),
    ("store.address", TemplateField::Receipt(|slip| slip.paper.of_store(|store| &store.address))),
    ("store.phone", TemplateField::Receipt(|slip| slip.paper.of_store(|store| &store.phone))),
    ("tax_number", TemplateField::Receipt(|slip| slip.paper.tax_number())),
    ("footer", TemplateField::Receipt(|slip| slip.settings.footer.trim().to_owned())),
    ("till", TemplateField::Receipt(|slip| slip.receipt.till.to_string())),
    ("till.name", TemplateField::Receipt(|slip| slip.paper.till_label(slip.l10n, slip.receipt.till))),
    ("number.full", TemplateField::Receipt(|slip| slip.receipt.full_number())),
    ("number", TemplateField::Receipt(|slip| slip.receipt.sequence.to_string())),
    ("uid", TemplateField::Receipt(|slip| slip.receipt.uid.to_string())),
    ("shift", TemplateField::Receipt(|slip| slip.receipt.shift.to_string())),
    ("operator", TemplateField::Receipt(operator)),
    ("operator.number", TemplateField::Receipt(|slip| slip.receipt.operator.to_string())),
    ("printed_by", TemplateField::Receipt(|slip| word_if(slip.paper.copy.is_some(), &slip.paper.operator))),
    ("at", TemplateField::Receipt(|slip| slip.l10n.date_and_time(slip.receipt.at))),
    ("date", TemplateField::Receipt(|slip| slip.l10n.date(slip.receipt.at.date_naive()))),
    ("time", TemplateField::Receipt(|slip| slip.l10n.time(slip.receipt.at))),
    ("day", TemplateField::Receipt(|slip| slip.l10n.date(slip.receipt.business_day))),
    ("kind", TemplateField::Receipt(|slip| slip.l10n.kind(slip.receipt.kind).to_owned())),
    ("title", TemplateField::Receipt(|slip| slip.lawful_title())),
    ("sale", TemplateField::Receipt(|slip| kind_if(slip, ReceiptKind::Sale))),
    ("return", TemplateField::Receipt(|slip| kind_if(slip, ReceiptKind::Return))),
    ("copy", TemplateField::Receipt(|slip| slip.paper.copy.map(|copy| copy.to_string()).unwrap_or_default())),
    ("training", TemplateField::Receipt(|slip| word_if(slip.paper.training, slip.l10n.tr("training")))),
    ("count", TemplateField::Receipt(|slip| slip.receipt.lines.iter().filter(|line| !line.voided).count().to_string())),
    ("cost", TemplateField::Receipt(cost_before_discounts)),
    // Line discounts include rounding, which a template shows separately.
    ("discount", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.receipt.discount + slip.receipt.rounding))),
    ("rounding", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.receipt.rounding))),
    ("subtotal", TemplateField::Receipt(|slip| slip.l10n.figure(slip.tax.subtotal))),
    ("subtotal.rounding", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.tax.rounding))),
    ("tax_added", TemplateField::Receipt(|slip| word_if(slip.is_tax_added(), "1"))),
    ("untaxed", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.tax.untaxed))),
    ("exemption", TemplateField::Receipt(exemption_reason)),
    ("waived", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.tax.waived))),
    ("saving", TemplateField::Receipt(total_saving)),
    ("total", TemplateField::Receipt(|slip| slip.l10n.figure(slip.receipt.total))),
    ("total.currency", TemplateField::Receipt(|slip| slip.paper.with_currency(slip.l10n, slip.receipt.total))),
    ("vat", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.receipt.vat.iter().map(|vat| vat.amount).sum()))),
    ("change", TemplateField::Receipt(|slip| slip.l10n.money_if_any(slip.receipt.change))),
    (
        "customer",
        TemplateField::Receipt(|slip| match slip.receipt.customer.as_deref() {
            Some(number) if !is_id(number) => masked(number),
            _ => slip.paper.customer.clone(),
        }),
    ),
    ("check.place", TemplateField::Receipt(|slip| of_check(slip, |check| place_of(slip, check)))),
    ("check.number", TemplateField::Receipt(|slip| of_check(slip, |check| check.number.unwrap_or(0).to_string()))),
    (
        "check.waiter",
        TemplateField::Receipt(|slip| of_check(slip, |check| word_if(!check.is_unattended, &check.waiter))),
    ),
    ("order", TemplateField::Receipt(|slip| of_order(slip, |order| order.number.clone()))),
    ("order.deposit", TemplateField::Receipt(|slip| of_order(slip, |order| slip.l10n.money_if_any(order.deposit)))),
    ("order.balance", TemplateField::Receipt(|slip| of_order(slip, |order| slip.l10n.money_if_any(order.balance)))),
    ("points.earned", TemplateField::Receipt(|slip| points(slip, |points| points.earned))),
    ("points.burned", TemplateField::Receipt(|slip| points(slip, |points| points.burned))),
    ("points.kept", TemplateField::Receipt(withheld_for_points)),
    ("gift.cards", TemplateField::Receipt(credited_gift_cards)),
    ("gift.left", TemplateField::Receipt(left_on_gift_cards)),
    ("points.balance", TemplateField::Receipt(|slip| points(slip, |points| points.balance.unwrap_or_default()))),
    (
        "fiscal.device",
        TemplateField::Receipt(|slip| slip.fiscal().map(|proof| proof.device.clone()).unwrap_or_default()),
    ),
    (
        "fiscal.number",
        TemplateField::Receipt(|slip| slip.fiscal().map(|proof| proof.number.to_string()).unwrap_or_default()),
    ),
    ("fiscal.sign", TemplateField::Receipt(|slip| slip.fiscal().map(|proof| proof.sign.clone()).unwrap_or_default())),
    ("of", TemplateField::Receipt(|slip| slip.receipt.of.map(|of| of.to_string()).unwrap_or_default())),
    ("of.receipt", TemplateField::Receipt(|slip| slip.sale_number().unwrap_or_default())),
    ("of.device", TemplateField::Receipt(|slip| slip.of_fiscal().map(|of| of.device.clone()).unwrap_or_default())),
    ("of.number", TemplateField::Receipt(|slip| slip.of_fiscal().map(|of| of.number.to_string()).unwrap_or_default())),
    ("of.sign", TemplateField::Receipt(|slip| slip.of_fiscal().map(|of| of.sign.clone()).unwrap_or_default())),
    ("line.number", TemplateField::Line(|_, line| line.line.to_string())),
    ("line.code", TemplateField::Line(|_, line| line.code.to_string())),
    ("line.name", TemplateField::Line(|_, line| line.name.clone())),
    ("line.mark", TemplateField::Line(|_, line| word_if(line.mark.is_some() || line.fiscal.is_part_of_unit, "[M]"))),
    ("line.serial", TemplateField::Line(|_, line| line.fiscal.serial_number.clone().unwrap_or_default())),
    (
        "line.quantity",
        TemplateField::Line(|slip, line| {
            let share = line.facts.dish.and_then(|_| domain::dish::as_fraction(line.quantity));
            share.unwrap_or_else(|| slip.l10n.quantity(line.quantity, line.unit))
        }),
    ),
    ("line.is_simple", TemplateField::Line(|_, line| word_if(is_simple(line), "1"))),
    ("line.price", TemplateField::Line(|slip, line| slip.l10n.figure(line.unit_price))),
    (
        "line.cost",
        TemplateField::Line(|slip, line| slip.l10n.figure(line.shelf_amount(slip.tax.prices) + line.discount)),
    ),
    ("line.discount", TemplateField::Line(|slip, line| slip.l10n.money_if_any(line.discount))),
    ("line.promotions", TemplateField::Line(promotion_names)),
    ("line.points", TemplateField::Line(|slip, line| slip.l10n.money_if_any(line.points))),
    ("line.saving", TemplateField::Line(|slip, line| slip.l10n.money_if_any(saving(line)))),
    (
        "line.subtotal",
        TemplateField::Line(|slip, line| slip.l10n.figure(line.shelf_amount(slip.tax.prices) + rounded_off(line))),
    ),
    ("line.amount", TemplateField::Line(|slip, line| slip.l10n.figure(line.amount))),
    ("line.rate", TemplateField::Line(|slip, line| slip.l10n.rate(line.vat_rate))),
    ("line.vat", TemplateField::Line(|slip, line| slip.l10n.money_if_any(line.vat))),
    ("line.tax_mark", TemplateField::Line(|slip, line| slip.line_mark(line))),
    ("line.coupons", TemplateField::Line(|slip, line| slip.l10n.money_if_any(line.taxed().coupons()))),
    ("line.validity", TemplateField::Line(|slip, line| slip.gift_card_life(line))),
    ("line.voided", TemplateField::Line(|slip, line| word_if(line.voided, slip.l10n.tr("voided")))),
    ("line.deposit", TemplateField::Line(|_, line| line.deposit_of.map(|goods| goods.to_string()).unwrap_or_default())),
    ("discount.value", TemplateField::Discount(discount_value)),
    (
        "discount.line",
        TemplateField::Discount(|_, discount| discount.line.map(|line| line.to_string()).unwrap_or_default()),
    ),
    ("discount.reason", TemplateField::Discount(|_, discount| discount.reason.clone())),
    ("tax.name", TemplateField::Tax(|slip, tax| slip.l10n.tax_name(&tax.name).to_owned())),
    ("tax.rate", TemplateField::Tax(|slip, tax| slip.l10n.rate(tax.rate))),
    ("tax.base", TemplateField::Tax(|slip, tax| slip.l10n.money_if_any(tax.base))),
    ("tax.amount", TemplateField::Tax(|slip, tax| slip.l10n.figure(tax.amount))),
    ("tax.exempt", TemplateField::Tax(|slip, tax| slip.l10n.money_if_any(tax.exempt))),
    ("tax.gross", TemplateField::Tax(|slip, tax| slip.gross_at(tax))),
    ("tax.mark", TemplateField::Tax(|slip, tax| slip.tax_mark(tax))),
    ("tax.is_per_unit", TemplateField::Tax(|_, tax| word_if(tax.is_per_unit(), "1"))),
    ("vat.rate", TemplateField::Vat(|slip, vat| slip.l10n.rate(vat.rate))),
    ("vat.amount", TemplateField::Vat(|slip, vat| slip.l10n.figure(vat.amount))),
    ("vat.turnover", TemplateField::Vat(vat_turnover)),
    ("tender.name", TemplateField::Tender(tender_name)),
    ("tender.amount", TemplateField::Tender(|slip, tender| slip.l10n.figure(tender.amount))),
    ("tender.tip", TemplateField::Tender(tender_tip)),
    ("tender.surcharge", TemplateField::Tender(tender_surcharge)),
    ("tender.card", TemplateField::Tender(|_, tender| proof(tender, |proof| masked(&proof.card)))),
    ("tender.reference", TemplateField::Tender(|_, tender| proof(tender, bank_reference))),
    ("tender.authorisation", TemplateField::Tender(|_, tender| proof(tender, |proof| proof.authorisation.clone()))),
    ("approval.right", TemplateField::Approval(|_, approval| approval.right.clone())),
    ("approval.requester", TemplateField::Approval(|_, approval| approval.requester.to_string())),
    ("approval.approver", TemplateField::Approval(|_, approval| approval.approver.to_string())),
    ("approval.reason", TemplateField::Approval(|_, approval| approval.reason.clone())),
];
