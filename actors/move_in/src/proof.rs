//! The proof: the earlier till's recent receipts are rung up by our rules, and the differences are grouped by cause.
//!
//! It is pure. What a cashier decides is taken as it was: a discount by hand, a typed amount, an earlier day's price.

mod causes;
pub mod fixes;
mod price_causes;
mod ringing;
mod tax_causes;

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, NaiveDate};
use domain::ids::StoreId;
use domain::money::Money;
use domain::promotion::Promotion;
use domain::quantity::{Quantity, Unit};
use domain::tax::LineTax;
use messages::v1::settings::TaxRules;
use program::items::StorePrices;
use program::taxes::{TaxSections, rules_at_store};
use trade::past::{PastLineKind, PastReceipt};

pub use self::causes::CauseKind;
use self::causes::Diagnosis;
use self::fixes::ProofFix;
use self::price_causes::PriceFindings;
use self::ringing::{ChargedLine, RungReceipt};
use crate::catalogue::ItemLookup;

const DAYS_MAX: Days = Days::new(90);
const RECEIPTS_MAX: usize = 20_000;
const LINES_MAX: usize = 100_000;

/// It keeps the latest receipts that can be rung up: sales of items, without shipping or other charges.
#[derive(Clone, Default)]
pub struct ProofSample {
    by_reference: BTreeMap<String, PastReceipt>,
    lines: usize,
}

impl ProofSample {
    pub fn add(&mut self, receipt: PastReceipt) {
        let is_sold = |line: &trade::past::PastLine| {
            let is_goods = matches!(line.kind, PastLineKind::Item | PastLineKind::Entered);
            is_goods && line.quantity.is_positive() && !line.total.is_negative() && !line.net().is_negative()
        };
        if receipt.lines.is_empty() || !receipt.lines.iter().all(is_sold) || self.is_too_old(&receipt) {
            return;
        }
        self.lines += receipt.lines.len();
        self.lines -= self.by_reference.insert(receipt.reference(), receipt).map_or(0, |same| same.lines.len());
        while self.is_over_its_limits()
            && let Some((_, oldest)) = self.by_reference.pop_first()
        {
            self.lines -= oldest.lines.len();
        }
    }

    fn is_over_its_limits(&self) -> bool {
        let has_old = self.by_reference.values().next().is_some_and(|oldest| self.is_out_of_period(oldest));
        has_old || self.by_reference.len() > RECEIPTS_MAX || self.lines > LINES_MAX
    }

    fn is_out_of_period(&self, receipt: &PastReceipt) -> bool {
        self.by_reference.values().next_back().is_some_and(|newest| receipt.day + DAYS_MAX <= newest.day)
    }

    /// Tells whether no receipt of this time or before it would be kept.
    pub(crate) fn is_too_old(&self, receipt: &PastReceipt) -> bool {
        let is_full = self.by_reference.len() == RECEIPTS_MAX || self.lines + receipt.lines.len() > LINES_MAX;
        let is_oldest = self.by_reference.values().next().is_some_and(|oldest| receipt.at < oldest.at);
        self.is_out_of_period(receipt) || is_full && is_oldest
    }

    /// Returns the oldest first.
    pub fn receipts(&self) -> impl Iterator<Item = &PastReceipt> {
        self.by_reference.values()
    }
}

pub struct ChainRules<'a> {
    pub items: &'a ItemLookup,
    pub taxes: &'a TaxSections,
    pub prices: &'a StorePrices,
    /// It has the promotions that run today in each store, without their first and last day.
    pub promotions: &'a BTreeMap<String, Vec<Promotion>>,
    pub weight_unit: Unit,
}

/// They are the rules of all stores that have the same taxes.
struct ProofRules<'a> {
    items: &'a ItemLookup,
    taxes: &'a TaxRules,
    section: TaxSection,
    prices: &'a StorePrices,
    promotions: &'a BTreeMap<String, Vec<Promotion>>,
    weight_unit: Unit,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum TaxSection {
    Chain,
    /// The store has taxes of its own.
    Own(StoreId),
    /// The store has the chain's taxes, but has charged another rate than other stores.
    Odd(StoreId),
}

impl<'a> ChainRules<'a> {
    fn with(&self, taxes: &'a TaxRules, section: TaxSection) -> ProofRules<'a> {
        let ChainRules { items, prices, promotions, weight_unit, .. } = *self;
        ProofRules { items, taxes, section, prices, promotions, weight_unit }
    }
}

#[derive(Debug, Default)]
pub struct Proof {
    pub receipts: usize,
    pub first_day: Option<NaiveDate>,
    pub last_day: Option<NaiveDate>,
    pub old_total: Money,
    pub our_total: Money,
    /// So many receipts have a discount or a price that was taken as the cashier had entered it.
    pub as_entered: usize,
    /// So many items for sale are on none of the receipts.
    pub unsold_items: usize,
    pub differing: Vec<ComparedReceipt>,
    /// Those with a fix come first, and then those with more receipts.
    pub causes: Vec<Cause>,
}

#[derive(Debug)]
pub struct Cause {
    pub kind: CauseKind,
    /// These are indexes of [`Proof::differing`].
    pub receipts: Vec<usize>,
    /// We would charge this much more, and this much more tax.
    pub difference: Money,
    pub tax_difference: Money,
    pub item_names: BTreeSet<String>,
    pub fix: Option<ProofFix>,
}

#[derive(Debug)]
pub struct ComparedReceipt {
    pub number: String,
    pub day: NaiveDate,
    pub store: String,
    /// Their amounts are as on our shelves: with or without tax.
    pub lines: Vec<ComparedLine>,
    /// It is `None` if the earlier till has not told it.
    pub old_tax: Option<Money>,
    pub our_taxes: Vec<LineTax>,
    pub old_total: Money,
    pub our_total: Money,
}

#[derive(Debug)]
pub struct ComparedLine {
    pub name: String,
    pub quantity: Quantity,
    pub old: Money,
    /// It is `None` if our till could not sell it.
    pub ours: Option<Money>,
}

impl ComparedReceipt {
    pub fn our_tax(&self) -> Money {
        self.our_taxes.iter().map(|tax| tax.amount).sum()
    }
}

impl Proof {
    /// `receipts` have the oldest first.
    pub fn of(receipts: &[&PastReceipt], chain: &ChainRules<'_>) -> Proof {
        let of_chain = chain.taxes.get(&None).cloned().unwrap_or_default();
        let rules = chain.with(&of_chain, TaxSection::Chain);
        let lines = Vec::from_iter(receipts.iter().flat_map(|receipt| ChargedLine::all(receipt, &rules)));
        let prices = PriceFindings::of(&lines, of_chain.price_vat);
        let has_own_taxes = |store: &str| store.parse().is_ok_and(|id| chain.taxes.contains_key(&Some(id)));
        let with_chain_taxes = Vec::from_iter(lines.iter().copied().filter(|line| !has_own_taxes(&line.receipt.store)));
        let odd_stores = tax_causes::odd_stores(&with_chain_taxes, &rules);

        let mut by_section = BTreeMap::<TaxSection, Vec<&PastReceipt>>::new();
        for receipt in receipts {
            let section = match receipt.store.parse() {
                Ok(store) if has_own_taxes(&receipt.store) => TaxSection::Own(store),
                Ok(store) if odd_stores.contains(receipt.store.as_str()) => TaxSection::Odd(store),
                _ => TaxSection::Chain,
            };
            by_section.entry(section).or_default().push(receipt);
        }
        let sold = BTreeSet::from_iter(lines.iter().filter_map(|line| Some(&line.item?.code)));
        let unsold = chain.items.all().iter().filter(|item| !item.not_for_sale && !sold.contains(&item.code));
        let mut proof = Proof { unsold_items: unsold.count(), ..Proof::default() };
        for (section, receipts) in by_section {
            let own = if let TaxSection::Own(store) = &section { chain.taxes.get(&Some(store.clone())) } else { None };
            let taxes = rules_at_store(of_chain.clone(), own.cloned());
            proof.add(&receipts, &prices, &chain.with(&taxes, section));
        }
        proof.causes.sort_by_key(|cause| (cause.fix.is_none(), std::cmp::Reverse(cause.receipts.len())));
        proof
    }

    fn add(&mut self, receipts: &[&PastReceipt], prices: &PriceFindings, rules: &ProofRules<'_>) {
        let diagnosis = Diagnosis::of(receipts, prices, rules);
        let ring =
            |rounding| receipts.iter().map(|receipt| RungReceipt::of(receipt, &diagnosis, rules, rounding)).collect();
        let rung: Vec<RungReceipt<'_>> = ring(rules.taxes.vat_rounding);
        let better_rounding = causes::better_rounding(&rung, &diagnosis, ring);

        let mut causes = Vec::<Cause>::new();
        for receipt in &rung {
            self.receipts += 1;
            self.first_day = Some(self.first_day.unwrap_or(receipt.past.day).min(receipt.past.day));
            self.last_day = self.last_day.max(Some(receipt.past.day));
            self.old_total += receipt.past.charged();
            self.our_total += receipt.comparable_total();
            self.as_entered += usize::from(receipt.lines.iter().any(|line| line.is_as_entered));
            if receipt.agrees() {
                continue;
            }
            for blame in diagnosis.blame(receipt, better_rounding) {
                let known = causes.iter().position(|cause| cause.kind == blame.kind);
                let at = known.unwrap_or_else(|| {
                    causes.push(Cause::new(blame.kind.clone(), diagnosis.fix_for(&blame.kind, rules)));
                    causes.len() - 1
                });
                let cause = &mut causes[at];
                if cause.receipts.last() != Some(&self.differing.len()) {
                    cause.receipts.push(self.differing.len());
                }
                cause.difference += blame.difference;
                cause.tax_difference += blame.tax_difference;
                cause.item_names.extend(blame.item_name);
            }
            self.differing.push(receipt.compared());
        }
        for cause in causes {
            match self.causes.iter_mut().find(|known| known.is_like(&cause)) {
                Some(known) => known.absorb(cause),
                None => self.causes.push(cause),
            }
        }
    }
}

impl Cause {
    fn new(kind: CauseKind, fix: Option<ProofFix>) -> Cause {
        let zero = Money::ZERO;
        Cause { kind, receipts: Vec::new(), difference: zero, tax_difference: zero, item_names: BTreeSet::new(), fix }
    }

    fn is_like(&self, other: &Cause) -> bool {
        let are_of_items = matches!([&self.fix, &other.fix], [Some(ProofFix::Items(_)), Some(ProofFix::Items(_))]);
        self.kind == other.kind && (self.fix == other.fix || are_of_items)
    }

    fn absorb(&mut self, other: Cause) {
        self.receipts.extend(other.receipts);
        self.difference += other.difference;
        self.tax_difference += other.tax_difference;
        self.item_names.extend(other.item_names);
        if let (Some(ProofFix::Items(own)), Some(ProofFix::Items(more))) = (&mut self.fix, other.fix) {
            let known = BTreeSet::from_iter(own.iter().map(|fix| fix.code.clone()));
            own.extend(more.into_iter().filter(|fix| !known.contains(&fix.code)));
        }
    }

    /// A form names the cause by it.
    pub(crate) fn key(&self) -> String {
        imports::digest(&format!("{:?} {:?}", self.kind, self.fix))
    }
}
