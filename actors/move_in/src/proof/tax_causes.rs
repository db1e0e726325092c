//! Finds the items that the earlier till taxed at another rate, and whether a class, a group or each item is at fault.

use std::collections::{BTreeMap, BTreeSet};

use domain::item::Item;
use domain::money::Money;
use domain::receipt::{TaxableAmount, taxes_on};
use domain::tax::{self, TaxClassId};
use domain::vat::VatRate;
use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive;
use serde::{Deserialize, Serialize};
use trade::past::TaxDetail;

use super::causes::{CauseKind, ItemSales};
use super::ringing::ChargedLine;
use super::{ProofRules, TaxSection};

/// A rate is tried as a multiple of each of these millionths, the roundest first.
const RATE_STEPS: [u32; 8] = [10_000, 5_000, 2_500, 1_250, 1_000, 500, 250, 10];

/// It is the tax that an item is to get: a class, or a bare rate if no class has that.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ItemTax {
    pub rate: VatRate,
    pub class: Option<TaxClassId>,
}

impl ItemTax {
    pub(super) fn at(rate: VatRate, rules: &ProofRules<'_>) -> ItemTax {
        let class = rules.taxes.offered_classes().find(|class| class.rate().millionths() == rate.millionths());
        let bare = if rate.millionths() == 0 { VatRate::None } else { rate };
        ItemTax { rate: class.map_or(bare, |class| class.rate()), class: class.map(|class| class.id.clone()) }
    }
}

/// It has the cause for each item that is taxed otherwise, by its code.
#[derive(Default)]
pub(super) struct TaxFindings {
    pub(super) by_item: BTreeMap<String, CauseKind>,
    /// The taxes of these items are known.
    judged: BTreeSet<String>,
}

fn is_near(tax: Money, line: &ChargedLine<'_>, roundings: usize) -> bool {
    (tax - line.past.tax).abs().minor() <= roundings.div_ceil(2).max(1) as i64 * Money::smallest().minor()
}

fn tax_at(rate: VatRate, line: &ChargedLine<'_>) -> Money {
    if line.receipt.is_tax_in_prices { rate.contained_in(line.past.total) } else { rate.added_to(line.past.net()) }
}

fn fits_rate(rate: VatRate, line: &ChargedLine<'_>) -> bool {
    is_near(tax_at(rate, line), line, 3) && (rate.millionths() > 0 || line.past.tax.is_zero())
}

fn has_our_tax(line: &ChargedLine<'_>, rules: &ProofRules<'_>) -> bool {
    let taxes = line.our_taxes(rules);
    let roundings = taxes.len();
    let amount = TaxableAmount { amount: line.paid(rules.taxes.price_vat), quantity: line.past.quantity, taxes };
    let ours = taxes_on(vec![amount], rules.taxes.price_vat, rules.taxes.vat_rounding).into_iter().flatten().sum();
    is_near(ours, line, roundings)
}

/// Returns the rate that these lines were charged: that of a class, or else the roundest one that explains them.
pub(super) fn charged_rate(lines: &[ChargedLine<'_>], rules: &ProofRules<'_>) -> VatRate {
    let taxed = Vec::from_iter(lines.iter().filter(|line| !line.past.tax.is_zero()));
    if taxed.len() * 2 <= lines.len() {
        return VatRate::None;
    }
    let sum = |part: fn(&ChargedLine<'_>) -> Money| taxed.iter().map(|line| part(line)).sum::<Money>().to_decimal();
    let share = sum(|line| line.past.tax).checked_div(sum(|line| line.past.net())).unwrap_or_default();
    let millionths = (share.min(Decimal::ONE) * Decimal::from(1_000_000)).round().to_u32().unwrap_or_default();
    let rounded = RATE_STEPS.map(|step| VatRate::Percent { millionths: (millionths + step / 2) / step * step });
    let candidates = Vec::from_iter(rules.taxes.offered_classes().map(|class| class.rate()).chain(rounded));

    let error =
        |rate: &VatRate| taxed.iter().map(|line| (tax_at(*rate, line) - line.past.tax).abs().minor()).sum::<i64>();
    let least = candidates.iter().map(error).min().unwrap_or_default();
    let cent = Money::smallest().minor();
    // Rounding makes a wrong rate look a little better by chance.
    let is_as_good =
        |rate: &&VatRate| error(rate) <= least + least / 4 + cent && taxed.iter().any(|line| fits_rate(**rate, line));
    let of_classes = rules.taxes.offered_classes().map(|class| class.rate());
    let of_class = of_classes.filter(|rate| taxed.iter().all(|line| fits_rate(*rate, line))).min_by_key(error);
    of_class.or(candidates.iter().find(is_as_good).copied()).unwrap_or(rounded[0])
}

/// Returns the stores that have not charged our rate on the commonest kind of goods, if the stores differ in that.
pub(super) fn odd_stores<'a>(lines: &[ChargedLine<'a>], rules: &ProofRules<'_>) -> BTreeSet<&'a str> {
    let mut by_rate = BTreeMap::<VatRate, BTreeMap<&str, Vec<ChargedLine<'_>>>>::new();
    for line in lines.iter().filter(|line| line.receipt.tax_detail == TaxDetail::OfLines && !line.past.tax.is_zero()) {
        if let Some(item) = line.item {
            let of_rate = by_rate.entry(item.rate_among(&rules.taxes.classes)).or_default();
            of_rate.entry(&line.receipt.store).or_default().push(*line);
        }
    }
    let commonest = by_rate.into_iter().max_by_key(|(_, stores)| stores.values().map(Vec::len).sum::<usize>());
    let Some((ours, stores)) = commonest else { return BTreeSet::new() };
    let all = Vec::from_iter(stores.values().flatten().copied());
    let fits =
        |rate, lines: &[ChargedLine<'_>]| lines.iter().filter(|line| fits_rate(rate, line)).count() * 2 > lines.len();
    let common = charged_rate(&all, rules);
    if stores.values().all(|lines| fits(common, lines)) {
        return BTreeSet::new();
    }
    stores.into_iter().filter(|(_, lines)| !fits(ours, lines)).map(|(store, _)| store).collect()
}

/// The lines of one item whose own tax is known.
struct TaxedSales<'a> {
    sales: &'a ItemSales<'a>,
    lines: Vec<ChargedLine<'a>>,
    ours: VatRate,
    is_wrong: bool,
}

impl TaxedSales<'_> {
    fn mostly_fits(&self, rate: VatRate) -> bool {
        self.lines.iter().filter(|line| fits_rate(rate, line)).count() * 2 > self.lines.len()
    }
}

/// Returns the rate of all these items, if at least `wrong_min` are taxed wrongly and one rate explains nearly all.
fn common_rate(items: &[&TaxedSales<'_>], wrong_min: usize, rules: &ProofRules<'_>) -> Option<VatRate> {
    let wrong = items.iter().filter(|item| item.is_wrong);
    let rate = charged_rate(&Vec::from_iter(wrong.clone().flat_map(|item| item.lines.iter().copied())), rules);
    let fitting = items.iter().filter(|item| item.mostly_fits(rate)).count();
    (wrong.count() >= wrong_min && fitting * 10 >= items.len() * 8).then_some(rate)
}

impl TaxFindings {
    pub(super) fn of<'a>(sold: &'a [ItemSales<'a>], rules: &ProofRules<'_>) -> TaxFindings {
        let judge = |sales: &'a ItemSales<'a>| {
            let is_known =
                |line: &ChargedLine<'_>| line.receipt.tax_detail == TaxDetail::OfLines && line.past.net().is_positive();
            let lines = Vec::from_iter(sales.lines.iter().copied().filter(is_known));
            let ours = tax::rate_of(&lines.last()?.our_taxes(rules));
            let is_wrong = lines.iter().filter(|line| !has_our_tax(line, rules)).count() * 2 > lines.len();
            Some(TaxedSales { sales, lines, ours, is_wrong })
        };
        let all = Vec::from_iter(sold.iter().filter_map(judge));
        let judged = all.iter().map(|item| item.sales.item.code.0.clone()).collect();
        let mut findings = TaxFindings { judged, ..TaxFindings::default() };
        if all.iter().flat_map(|item| &item.lines).all(|line| line.past.tax.is_zero()) {
            let taxed = sold.iter().filter(|sales| sales.lines.iter().any(|line| !line.our_taxes(rules).is_empty()));
            let has_no_tax = sold.iter().flat_map(|sales| &sales.lines).all(|line| line.past.tax.is_zero());
            if has_no_tax && taxed.clone().count() > 1 {
                findings.by_item.extend(taxed.map(|sales| (sales.item.code.0.clone(), CauseKind::NoTaxAtAll)));
                return findings;
            }
        }

        let store = match &rules.section {
            TaxSection::Chain => None,
            TaxSection::Own(store) | TaxSection::Odd(store) => Some(store.clone()),
        };
        // One item shows a store's rate, since other stores have charged it otherwise.
        let wrong_min = if store.is_some() { 1 } else { 2 };
        for class in &rules.taxes.classes {
            let items = Vec::from_iter(all.iter().filter(|it| it.sales.item.tax_class.as_ref() == Some(&class.id)));
            // If another class has that rate, the items are in the wrong class.
            let is_new = |rate: &VatRate| rate.millionths() > 0 && ItemTax::at(*rate, rules).class.is_none();
            if let Some(old) = common_rate(&items, wrong_min, rules).filter(is_new).filter(|_| !class.has_conditions())
            {
                let cause = CauseKind::ClassRate {
                    store: store.clone(),
                    class: class.id.clone(),
                    name: class.name.clone(),
                    ours: class.rate(),
                    old,
                };
                let odd = items.iter().filter(|it| it.is_wrong && !it.mostly_fits(old));
                let odd = BTreeSet::from_iter(odd.map(|it| &it.sales.item.code));
                let is_explained = |sales: &&ItemSales<'_>| {
                    sales.item.tax_class.as_ref() == Some(&class.id) && !odd.contains(&sales.item.code)
                };
                findings
                    .by_item
                    .extend(sold.iter().filter(is_explained).map(|it| (it.item.code.0.clone(), cause.clone())));
            }
        }

        let mut groups = BTreeMap::<(&String, VatRate), Vec<&TaxedSales<'_>>>::new();
        for item in all.iter().filter(|it| !findings.by_item.contains_key(&it.sales.item.code.0)) {
            if let Some(group) = &item.sales.item.group {
                groups.entry((group, item.ours)).or_default().push(item);
            }
        }
        for ((group, ours), items) in groups {
            let Some(old) = common_rate(&items, 2, rules).filter(|old| items.iter().all(|it| it.mostly_fits(*old)))
            else {
                continue;
            };
            let cause = CauseKind::GroupTax { group: group.clone(), ours, old: ItemTax::at(old, rules) };
            findings.by_item.extend(items.iter().map(|it| (it.sales.item.code.0.clone(), cause.clone())));
        }
        for item in all.iter().filter(|item| item.is_wrong) {
            let old = charged_rate(&item.lines, rules);
            if old.millionths() != item.ours.millionths() && item.mostly_fits(old) {
                let cause = || CauseKind::ItemTax { ours: item.ours, old: ItemTax::at(old, rules) };
                findings.by_item.entry(item.sales.item.code.0.clone()).or_insert_with(cause);
            }
        }
        findings
    }

    /// Returns the codes that a fix changes. It takes unsold items along that are taxed alike: those of the group, the
    /// other variants, and all with a bare rate that no receipt bears out.
    pub(super) fn items_of(&self, kind: &CauseKind, rules: &ProofRules<'_>) -> BTreeSet<String> {
        let sold = self.by_item.iter().filter(|(_, cause)| *cause == kind).map(|(code, _)| code.clone());
        let mut codes = BTreeSet::from_iter(sold);
        let (CauseKind::GroupTax { ours, .. } | CauseKind::ItemTax { ours, .. }) = kind else { return codes };
        let has_our_rate = |item: &&Item| item.rate_among(&rules.taxes.classes).millionths() == ours.millionths();
        let judged = self.judged.iter().filter_map(|code| rules.items.get(code));
        let mut bare = judged.filter(|item| item.tax_class.is_none()).filter(has_our_rate).peekable();
        let old_rate = |cause: &CauseKind| match cause {
            CauseKind::GroupTax { old, .. } | CauseKind::ItemTax { old, .. } => Some(old.rate),
            _ => None,
        };
        let is_bare_wrong = bare.peek().is_some()
            && bare.all(|item| self.by_item.get(&item.code.0).and_then(old_rate) == old_rate(kind));
        let products = BTreeSet::from_iter(codes.iter().filter_map(|code| rules.items.get(code)?.variant_of.clone()));
        let is_alike = |item: &&Item| {
            let is_of_group = matches!(kind, CauseKind::GroupTax { group, .. } if item.group.as_ref() == Some(group));
            let is_related = item.variant_of.as_ref().is_some_and(|product| products.contains(product))
                || is_bare_wrong && item.tax_class.is_none() && !item.gift_card;
            is_of_group || is_related && !self.judged.contains(&item.code.0)
        };
        codes.extend(rules.items.all().iter().filter(has_our_rate).filter(is_alike).map(|item| item.code.0.clone()));
        codes
    }
}
