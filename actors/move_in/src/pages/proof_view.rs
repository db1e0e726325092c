//! Words the proof: its figures, its causes, one receipt beside ours, and the file of all that differ.

use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::{PriceVat, VatRounding};
use domain::vat::VatRate;
use web::address::with_query;
use web::components::{KeyFigure, PageLink, dotted};
use web::http_error::HttpResult;
use web::page_layout::redirect;
use web::report::{ReportBuilder, export};
use web::texts::NOTHING;

use super::contents::counted;
use super::{MoveNow, MovePage, PATH};
use crate::proof::{Cause, CauseKind, ComparedReceipt, Proof};

const CAUSES_SHOWN_MAX: usize = 30;
const NAMES_SHOWN_MAX: usize = 4;

pub(super) struct ProofView {
    pub(super) headline: String,
    pub(super) note: String,
    pub(super) agreeing: usize,
    pub(super) receipts: usize,
    pub(super) figures: [KeyFigure; 3],
    pub(super) has_difference: bool,
    pub(super) causes_title: String,
    pub(super) causes: Vec<CauseView>,
    pub(super) receipt: Option<ReceiptView>,
}

pub(super) struct CauseView {
    pub(super) key: String,
    pub(super) icon: &'static str,
    pub(super) title: String,
    pub(super) note: String,
    pub(super) fix_label: Option<String>,
    /// Another page has the fix.
    pub(super) elsewhere: Option<PageLink>,
    pub(super) receipts_address: String,
}

pub(super) struct ReceiptView {
    pub(super) title: String,
    pub(super) badge: String,
    pub(super) rows: Vec<ComparedRowView>,
    pub(super) total: ComparedRowView,
    pub(super) position: String,
    pub(super) previous: Option<String>,
    pub(super) next: Option<String>,
}

pub(super) struct ComparedRowView {
    pub(super) name: String,
    pub(super) old: String,
    pub(super) ours: String,
    pub(super) differs: bool,
}

fn percent(page: &MovePage, rate: VatRate) -> String {
    match rate {
        VatRate::None => page.tr("proof-no-tax"),
        rate => page.l10n.tr_with("proof-percent", [("number", page.l10n.number(&rate.to_string()).into())]),
    }
}

struct CauseWords {
    /// The texts `proof-NAME` and `proof-NAME-fix` word the cause.
    name: &'static str,
    icon: &'static str,
    args: Vec<(&'static str, String)>,
    /// The cause holds only in the store with this name.
    store: Option<String>,
}

impl CauseWords {
    fn of(page: &MovePage, kind: &CauseKind) -> CauseWords {
        let words = |name, icon, args| CauseWords { name, icon, args, store: None };
        let rates = |name: &str, ours: VatRate, old: VatRate| {
            vec![("name", name.to_owned()), ("ours", percent(page, ours)), ("old", percent(page, old))]
        };
        match kind {
            CauseKind::TaxInPrices(PriceVat::Added) => words("tax-added", "percent", Vec::new()),
            CauseKind::TaxInPrices(PriceVat::Included) => words("tax-included", "percent", Vec::new()),
            CauseKind::NoTaxAtAll => words("untaxed", "percent", Vec::new()),
            CauseKind::ClassRate { store, name, ours, old, .. } => {
                words("class", "percent", rates(name, *ours, *old)).in_store(page, store.as_ref().map(StoreId::as_str))
            }
            CauseKind::GroupTax { group, ours, old } => words("group", "percent", rates(group, *ours, old.rate)),
            CauseKind::ItemTax { ours, old } => words("item-tax", "percent", rates("", *ours, old.rate)),
            CauseKind::Price { name, store, ours, old, .. } => words(
                "price",
                "tag",
                vec![("name", name.clone()), ("ours", page.amount(*ours)), ("old", page.amount(*old))],
            )
            .in_store(page, store.as_deref()),
            CauseKind::ManyStorePrices => words("store-prices", "tag", Vec::new()),
            CauseKind::ManyPrices => words("prices", "tag", Vec::new()),
            CauseKind::MissingItems => words("missing", "tag", Vec::new()),
            CauseKind::SoldByWeight => words("weighed", "tag", Vec::new()),
            CauseKind::NoDiscountsAllowed => words("no-discounts", "tag", Vec::new()),
            CauseKind::StandingDiscount { percent } => words("standing", "star", vec![("number", percent.to_string())]),
            CauseKind::Promotion { name } => words("promotion", "star", vec![("name", name.clone())]),
            CauseKind::RoundingRule(VatRounding::Line) => words("round-line", "receipt", Vec::new()),
            CauseKind::RoundingRule(VatRounding::Group) => words("round-group", "receipt", Vec::new()),
            CauseKind::RoundingRule(VatRounding::Combined) => words("round-combined", "receipt", Vec::new()),
            CauseKind::HalfCents => words("half-cents", "receipt", Vec::new()),
            CauseKind::TaxFreeSales => words("tax-free", "receipt", Vec::new()),
            CauseKind::Other => words("other", "info", Vec::new()),
        }
    }

    fn in_store(self, page: &MovePage, store: Option<&str>) -> CauseWords {
        CauseWords { store: store.map(|store| page.site.directory().store_name(store).to_owned()), ..self }
    }

    fn title(&self, page: &MovePage) -> String {
        let title = self.text(page, "").unwrap_or_default();
        self.store.as_ref().map_or(title.clone(), |store| format!("{store}: {title}"))
    }

    fn text(&self, page: &MovePage, ending: &str) -> Option<String> {
        page.l10n.find_with_args(&format!("proof-{}{ending}", self.name), &self.args)
    }
}

fn receipt_address(cause: &Cause, at: usize) -> String {
    with_query(PATH, [("cause", cause.key().as_str()), ("at", &at.to_string())]) + "#receipt"
}

impl CauseView {
    pub(super) fn of(page: &MovePage, cause: &Cause) -> CauseView {
        let words = CauseWords::of(page, &cause.kind);
        let mut note = counted(page, "proof-on-receipts", cause.receipts.len() as u64);
        if !cause.difference.is_zero() {
            note += &format!(", {}", page.amount(cause.difference));
        } else if !cause.tax_difference.is_zero() {
            note += &format!(
                ", {}",
                page.l10n.tr_with("proof-of-tax", [("sum", page.amount(cause.tax_difference).into())])
            );
        }
        let mut sentences = vec![format!("{note}.")];
        if !cause.item_names.is_empty() && !matches!(cause.kind, CauseKind::Price { .. }) {
            let names = Vec::from_iter(cause.item_names.iter().take(NAMES_SHOWN_MAX).map(String::as_str)).join("; ");
            let more = cause.item_names.len().saturating_sub(NAMES_SHOWN_MAX) as u64;
            sentences.push(if more > 0 {
                format!("{names} {}.", counted(page, "proof-and-more", more))
            } else {
                names + "."
            });
        }
        sentences.extend(words.text(page, "-note"));
        let elsewhere = match cause.kind {
            CauseKind::Promotion { .. } | CauseKind::StandingDiscount { .. } => {
                page.link("proof-to-promotions", "/promotions".to_owned())
            }
            CauseKind::NoTaxAtAll | CauseKind::GroupTax { .. } | CauseKind::ItemTax { .. } => {
                page.link("proof-to-taxes", "/settings/taxes".to_owned())
            }
            _ => None,
        };
        CauseView {
            key: cause.key(),
            icon: words.icon,
            title: words.title(page),
            note: sentences.join(" "),
            fix_label: words.text(page, "-fix").filter(|_| cause.fix.is_some()),
            elsewhere: elsewhere.map(|(label, href)| PageLink::new(label, href)),
            receipts_address: receipt_address(cause, 0),
        }
    }
}

impl ReceiptView {
    fn of(page: &MovePage, receipt: &ComparedReceipt, cause: &Cause, at: usize) -> ReceiptView {
        let row = |name: String, old: Option<Money>, ours: Option<Money>| ComparedRowView {
            name,
            old: old.map_or_else(|| NOTHING.to_owned(), |old| page.amount(old)),
            ours: ours.map_or_else(|| NOTHING.to_owned(), |ours| page.amount(ours)),
            differs: old.is_some() && old != ours,
        };
        let mut rows = Vec::from_iter(receipt.lines.iter().map(|line| {
            let times = format!("{} × ", page.l10n.quantity(line.quantity, Unit::Piece));
            row(
                format!("{}{}", if line.quantity == Quantity::ONE { "" } else { &times }, line.name),
                Some(line.old),
                line.ours,
            )
        }));
        let named = receipt.our_taxes.iter().filter(|tax| tax.rate != VatRate::None && receipt.our_taxes.len() > 1);
        rows.extend(named.map(|tax| row(format!("{} {}", tax.name, percent(page, tax.rate)), None, Some(tax.amount))));
        rows.push(row(page.tr("proof-tax"), receipt.old_tax, Some(receipt.our_tax())));

        let difference = receipt.our_total - receipt.old_total;
        let badge = match difference {
            _ if difference.is_zero() => "proof-same-total",
            _ if difference.is_negative() => "proof-less",
            _ => "proof-more",
        };
        let number = format!("{:.12}", receipt.number);
        let position =
            [("number", page.l10n.count(at + 1).into()), ("count", page.l10n.count(cause.receipts.len()).into())];
        ReceiptView {
            title: page.l10n.tr_with(
                "proof-receipt",
                [("number", number.into()), ("day", page.l10n.short_day(receipt.day).into())],
            ),
            badge: page.l10n.tr_with(badge, [("sum", page.amount(difference.abs()).into())]),
            rows,
            total: row(page.tr("proof-total"), Some(receipt.old_total), Some(receipt.our_total)),
            position: dotted(&[
                page.site.directory().store_name(&receipt.store),
                &page.l10n.tr_with("proof-position", position),
            ]),
            previous: at.checked_sub(1).map(|at| receipt_address(cause, at)),
            next: (at + 1 < cause.receipts.len()).then(|| receipt_address(cause, at + 1)),
        }
    }
}

impl ProofView {
    /// It shows the receipt `at` of the cause with this key, or else the first of all. The newest is number 0.
    pub(super) fn of(page: &MovePage, proof: &Proof, cause: &str, at: usize) -> Option<ProofView> {
        let l10n = &page.l10n;
        let days = [("from", l10n.short_day(proof.first_day?).into()), ("to", l10n.short_day(proof.last_day?).into())];
        let differing = proof.differing.len();
        let agreeing = proof.receipts - differing;
        let counts = [("agreeing", l10n.count(agreeing).into()), ("count", l10n.count(proof.receipts).into())];
        let mut note = page.tr("proof-note");
        if proof.as_entered > 0 {
            note += &format!(" {}", counted(page, "proof-as-entered", proof.as_entered as u64));
        }
        if proof.unsold_items > 0 {
            note += &format!(" {}", counted(page, "proof-unsold", proof.unsold_items as u64));
        }
        let difference = proof.our_total - proof.old_total;
        let shown = proof.causes.iter().find(|known| known.key() == cause).or(proof.causes.first());
        let receipt = shown.and_then(|cause| {
            let at = at.min(cause.receipts.len().checked_sub(1)?);
            Some(ReceiptView::of(page, &proof.differing[*cause.receipts.iter().rev().nth(at)?], cause, at))
        });
        Some(ProofView {
            headline: l10n.tr_with("proof-headline", counts),
            note,
            agreeing,
            receipts: proof.receipts,
            figures: [
                KeyFigure::new(page.tr("proof-old-total"), page.amount(proof.old_total))
                    .note(l10n.tr_with("proof-days", days)),
                KeyFigure::new(page.tr("proof-our-total"), page.amount(proof.our_total))
                    .note(page.tr("proof-same-baskets")),
                KeyFigure::new(page.tr("proof-difference"), page.amount(difference)).note(counted(
                    page,
                    "proof-differing",
                    differing as u64,
                )),
            ],
            has_difference: !difference.is_zero(),
            causes_title: counted(page, "proof-why", differing as u64),
            causes: proof.causes.iter().take(CAUSES_SHOWN_MAX).map(|cause| CauseView::of(page, cause)).collect(),
            receipt,
        })
    }
}

/// The file has a row for each cause of each receipt that differs.
pub(super) async fn download(page: MovePage) -> HttpResult {
    let Some(survey) = MoveNow::read(&page).await?.survey else { return Ok(redirect(PATH)) };
    let proof = &survey.proof;
    let mut rows = Vec::new();
    for cause in &proof.causes {
        let title = CauseWords::of(&page, &cause.kind).title(&page);
        rows.extend(cause.receipts.iter().map(|at| (title.clone(), &proof.differing[*at])));
    }
    let differing_lines = |receipt: &ComparedReceipt| {
        Vec::from_iter(receipt.lines.iter().filter(|line| line.ours != Some(line.old)).map(|line| line.name.as_str()))
            .join("; ")
    };
    let table = ReportBuilder::new(rows)
        .text("cause", |(cause, _)| cause.clone())
        .text("day", |(_, receipt)| receipt.day)
        .text("store", |(_, receipt)| receipt.store.clone())
        .text("receipt", |(_, receipt)| receipt.number.clone())
        .money("old_total", |(_, receipt)| receipt.old_total.minor())
        .money("our_total", |(_, receipt)| receipt.our_total.minor())
        .money("old_tax", |(_, receipt)| receipt.old_tax.map(Money::minor))
        .money("our_tax", |(_, receipt)| receipt.our_tax().minor())
        .text("differing_lines", |(_, receipt)| differing_lines(receipt));
    export::respond("move-in-proof", "csv", &table.table())
}
