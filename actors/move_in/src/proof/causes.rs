//! Finds what is set up otherwise than at the earlier till, and which of it each difference comes from.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::StoreId;
use domain::item::{CODE_CHARS_MAX, Item};
use domain::money::{Money, Price};
use domain::receipt::{PriceVat, VatRounding};
use domain::tax::TaxClassId;
use domain::vat::VatRate;
use rust_decimal::Decimal;
use trade::past::{PastReceipt, TaxDetail};

use super::fixes::{ItemCorrection, ItemFix, ProofFix, TaxChange};
use super::price_causes::PriceFindings;
use super::ringing::{ChargedLine, RungLine, RungReceipt};
use super::tax_causes::{self, ItemTax, TaxFindings};
use super::{ProofRules, TaxSection};

/// A discount on at least so many lines of an item, and on all of them, is no cashier's.
const STANDING_LINES_MIN: usize = 5;

#[derive(Clone, Debug, PartialEq)]
pub enum CauseKind {
    /// The earlier till had its prices like this.
    TaxInPrices(PriceVat),
    NoTaxAtAll,
    ClassRate {
        /// Only this store has charged the other rate.
        store: Option<StoreId>,
        class: TaxClassId,
        name: String,
        ours: VatRate,
        old: VatRate,
    },
    GroupTax {
        group: String,
        ours: VatRate,
        old: ItemTax,
    },
    ItemTax {
        ours: VatRate,
        old: ItemTax,
    },
    Price {
        code: String,
        name: String,
        /// Only this store has sold at the other price.
        store: Option<String>,
        ours: Price,
        old: Price,
    },
    ManyPrices,
    ManyStorePrices,
    MissingItems,
    SoldByWeight,
    NoDiscountsAllowed,
    StandingDiscount {
        percent: Decimal,
    },
    Promotion {
        name: String,
    },
    /// The earlier till rounded its taxes like this.
    RoundingRule(VatRounding),
    HalfCents,
    TaxFreeSales,
    Other,
}

/// This much of a receipt's difference comes from one cause.
pub(super) struct CauseShare {
    pub(super) kind: CauseKind,
    pub(super) difference: Money,
    pub(super) tax_difference: Money,
    pub(super) item_name: Option<String>,
}

/// The keys of its maps are codes of items.
pub(super) struct Diagnosis<'a> {
    prices: PriceVat,
    other_prices: Option<PriceVat>,
    old_prices: &'a PriceFindings,
    standing_discounts: BTreeMap<String, Decimal>,
    weighed: BTreeSet<String>,
    discounted: BTreeSet<String>,
    missing: Vec<ItemFix>,
    taxes: TaxFindings,
}

pub(super) struct ItemSales<'a> {
    pub(super) item: &'a Item,
    /// They have the oldest first.
    pub(super) lines: Vec<ChargedLine<'a>>,
}

/// Returns the other way to write prices, if most taxed lines have our prices only when they are read that way.
fn other_prices(sold: &[ItemSales<'_>], own: PriceVat) -> Option<PriceVat> {
    let other = if own == PriceVat::Added { PriceVat::Included } else { PriceVat::Added };
    let taxed = sold.iter().flat_map(|sales| &sales.lines).filter(|line| !line.past.tax.is_zero());
    let fitting =
        |prices| taxed.clone().filter(|line| line.priced_item().is_some() && line.has_our_price(prices)).count();
    (fitting(other) > 2 * fitting(own)).then_some(other)
}

impl ItemSales<'_> {
    fn standing_discount(&self, prices: PriceVat) -> Option<Decimal> {
        let percent = |line: &ChargedLine<'_>| {
            let kept = line.paid(prices).to_decimal().checked_div(line.regular(prices).to_decimal())?;
            (!line.past.discount.is_zero()).then(|| ((Decimal::ONE - kept) * Decimal::ONE_HUNDRED).round())
        };
        let first = percent(self.lines.first()?).filter(|_| self.lines.len() >= STANDING_LINES_MIN)?;
        self.lines.iter().all(|line| percent(line) == Some(first)).then_some(first)
    }
}

fn new_item(lines: &[ChargedLine<'_>], rules: &ProofRules<'_>) -> Option<ItemFix> {
    let latest = lines.last()?;
    let name = if latest.past.name.is_empty() { &latest.past.code } else { &latest.past.name };
    let code = if latest.past.code.is_empty() { name } else { &latest.past.code };
    let taxed = Vec::from_iter(lines.iter().copied().filter(|line| line.receipt.tax_detail != TaxDetail::Unknown));
    let rate = if taxed.is_empty() {
        rules.items.usual_rate(rules.taxes).unwrap_or(VatRate::None)
    } else {
        tax_causes::charged_rate(&taxed, rules)
    };
    let change = ItemCorrection::Add {
        name: name.clone(),
        price: latest.unit_price(rules.taxes.price_vat),
        tax: ItemTax::at(rate, rules),
        unit: if lines.iter().all(|line| line.past.quantity.is_whole()) {
            Default::default()
        } else {
            rules.weight_unit
        },
    };
    Some(ItemFix { code: format!("{code:.CODE_CHARS_MAX$}").trim().to_owned(), change })
}

impl<'a> Diagnosis<'a> {
    pub(super) fn of(
        receipts: &[&PastReceipt],
        old_prices: &'a PriceFindings,
        rules: &ProofRules<'_>,
    ) -> Diagnosis<'a> {
        let prices = rules.taxes.price_vat;
        let mut by_code = BTreeMap::<&str, ItemSales<'_>>::new();
        let mut unknown = BTreeMap::<String, Vec<ChargedLine<'_>>>::new();
        for line in receipts.iter().flat_map(|receipt| ChargedLine::all(receipt, rules)) {
            match line.item {
                Some(item) => {
                    by_code.entry(&item.code.0).or_insert(ItemSales { item, lines: Vec::new() }).lines.push(line)
                }
                None if line.is_missing() => {
                    let known_as = if line.past.code.is_empty() { &line.past.name } else { &line.past.code };
                    unknown.entry(sheets::key(known_as)).or_default().push(line);
                }
                None => {}
            }
        }

        let sold = Vec::from_iter(by_code.into_values());
        let code = |sales: &ItemSales<'_>| sales.item.code.0.clone();
        let having = |test: fn(&ChargedLine<'_>) -> bool| {
            sold.iter().filter(|sales| sales.lines.iter().any(test)).map(code).collect()
        };
        Diagnosis {
            prices,
            other_prices: other_prices(&sold, prices),
            old_prices,
            standing_discounts: sold.iter().filter_map(|it| Some((code(it), it.standing_discount(prices)?))).collect(),
            weighed: having(|line| line.is_fraction_of_piece()),
            discounted: having(|line| {
                line.item.is_some_and(|item| !item.discountable) && !line.past.discount.is_zero()
            }),
            missing: unknown.values().filter_map(|lines| new_item(lines, rules)).collect(),
            taxes: TaxFindings::of(&sold, rules),
        }
    }

    pub(super) fn has_wrong_price(&self, line: &ChargedLine<'_>) -> bool {
        self.old_prices.cause(line).is_some()
    }

    pub(super) fn has_standing_discount(&self, item: &Item) -> bool {
        self.standing_discounts.contains_key(&item.code.0)
    }

    /// The first of them gets the line's difference.
    fn line_causes(&self, line: &RungLine<'_>) -> Vec<CauseKind> {
        let sold = line.sold;
        let Some(item) = sold.item else { return Vec::from_iter(sold.is_missing().then_some(CauseKind::MissingItems)) };
        let mut causes = Vec::from_iter(sold.is_fraction_of_piece().then_some(CauseKind::SoldByWeight));
        if line.amount != sold.paid(self.prices) {
            let standing = self
                .standing_discounts
                .get(&item.code.0)
                .map(|percent| CauseKind::StandingDiscount { percent: *percent });
            let is_barred = !item.discountable && !sold.past.discount.is_zero();
            let price = self.old_prices.cause(&sold).filter(|_| !sold.has_our_price(self.prices));
            let promotion = line.promotion.clone().map(|name| CauseKind::Promotion { name });
            causes.extend(price.or(promotion).or(is_barred.then_some(CauseKind::NoDiscountsAllowed)).or(standing));
        }
        let is_comparable = sold.receipt.tax_detail != TaxDetail::Unknown;
        let may_differ = line.tax != sold.past.tax || sold.receipt.tax_detail == TaxDetail::OfReceipt;
        causes.extend(self.taxes.by_item.get(&item.code.0).filter(|_| is_comparable && may_differ).cloned());
        causes
    }

    pub(super) fn blame(&self, receipt: &RungReceipt<'_>, better_rounding: Option<VatRounding>) -> Vec<CauseShare> {
        let difference = receipt.comparable_total() - receipt.past.charged();
        let tax_difference = receipt.tax_difference();
        let whole = |kind| vec![CauseShare { kind, difference, tax_difference, item_name: None }];
        if let Some(prices) = self.other_prices {
            return whole(CauseKind::TaxInPrices(prices));
        }

        let mut shares = Vec::new();
        for line in &receipt.lines {
            let past = line.sold.past;
            let mut difference = if receipt.names_tax() { line.total } else { line.amount } - past.total;
            let mut tax_difference = if receipt.names_tax() { line.tax - past.tax } else { Money::ZERO };
            for kind in self.line_causes(line) {
                let name = line.sold.item.map_or(&past.name, |item| &item.name);
                let item_name = Some(if name.is_empty() { &past.code } else { name }.clone());
                let difference = std::mem::take(&mut difference);
                shares.push(CauseShare {
                    kind,
                    difference,
                    tax_difference: std::mem::take(&mut tax_difference),
                    item_name,
                });
            }
        }
        // The rounding of the other lines goes with the first cause, so that the causes add up to the whole difference.
        let rest = difference - shares.iter().map(|share| share.difference).sum();
        let tax_rest = tax_difference - shares.iter().map(|share| share.tax_difference).sum();
        let Some(first) = shares.first_mut() else {
            return whole(match better_rounding {
                _ if receipt.past.tax().is_zero() && tax_difference > Money::smallest() => CauseKind::TaxFreeSales,
                _ if !is_rounding(receipt) => CauseKind::Other,
                Some(rule) => CauseKind::RoundingRule(rule),
                None => CauseKind::HalfCents,
            });
        };
        first.difference += rest;
        first.tax_difference += tax_rest;
        shares
    }

    pub(super) fn fix_for(&self, kind: &CauseKind, rules: &ProofRules<'_>) -> Option<ProofFix> {
        let store = if let TaxSection::Own(store) = &rules.section { Some(store.clone()) } else { None };
        let of_taxes = |change| ProofFix::Taxes { store: store.clone(), change };
        let fix = |code: &String, change: ItemCorrection| ItemFix { code: code.clone(), change };
        let each = |codes: &BTreeSet<String>, change: ItemCorrection| {
            ProofFix::Items(codes.iter().map(|code| fix(code, change.clone())).collect())
        };
        Some(match kind {
            CauseKind::TaxInPrices(prices) => of_taxes(TaxChange::Prices(*prices)),
            CauseKind::RoundingRule(rule) => of_taxes(TaxChange::Rounding(*rule)),
            CauseKind::ClassRate { store, class, old, .. } => ProofFix::Taxes {
                store: store.clone(),
                change: TaxChange::ClassRate { class: class.clone(), rate: *old },
            },
            // A bare rate holds in all stores, and only this one has charged it.
            CauseKind::GroupTax { old, .. } | CauseKind::ItemTax { old, .. }
                if old.class.is_none() && old.rate != VatRate::None && rules.section != TaxSection::Chain =>
            {
                return None;
            }
            CauseKind::GroupTax { old, .. } | CauseKind::ItemTax { old, .. } => {
                each(&self.taxes.items_of(kind, rules), ItemCorrection::Tax(old.clone()))
            }
            CauseKind::MissingItems => ProofFix::Items(self.missing.clone()),
            CauseKind::SoldByWeight => each(&self.weighed, ItemCorrection::Unit(rules.weight_unit)),
            CauseKind::NoDiscountsAllowed => each(&self.discounted, ItemCorrection::AllowDiscounts),
            _ => return self.old_prices.fix_for(kind),
        })
    }
}

/// Each tax of each line may be rounded by half a cent.
fn is_rounding(receipt: &RungReceipt<'_>) -> bool {
    let roundings: usize = receipt.lines.iter().map(|line| line.taxes.len().max(1)).sum();
    let difference = (receipt.comparable_total() - receipt.past.charged()).abs().max(receipt.tax_difference().abs());
    difference.minor() <= roundings as i64 * Money::smallest().minor()
}

/// Returns another rule of rounding if at least half of the receipts that differ only by cents would agree by it.
pub(super) fn better_rounding<'a>(
    rung: &[RungReceipt<'a>],
    diagnosis: &Diagnosis<'_>,
    ring: impl Fn(VatRounding) -> Vec<RungReceipt<'a>>,
) -> Option<VatRounding> {
    let off_by_cents = |all: &[RungReceipt<'_>]| {
        let has_no_cause =
            |receipt: &&RungReceipt<'_>| receipt.lines.iter().all(|line| diagnosis.line_causes(line).is_empty());
        all.iter().filter(|receipt| !receipt.agrees() && is_rounding(receipt)).filter(has_no_cause).count()
    };
    let now = Some(off_by_cents(rung)).filter(|count| *count > 1)?;
    let counts =
        [VatRounding::Line, VatRounding::Group, VatRounding::Combined].map(|rule| (off_by_cents(&ring(rule)), rule));
    counts.into_iter().min_by_key(|(count, _)| *count).filter(|(count, _)| count * 2 <= now).map(|(_, rule)| rule)
}
