//! What stored sales would have cost under other promotions. It reads a page at a time and keeps only sums.
//!
//! Both sides are before manual discounts, points and returns. Customers are assumed to have bought the same.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use chrono::NaiveDate;
use domain::item::Item;
use domain::money::Money;
use domain::promotion::{Basket, Promotion, PromotionOutcome, PromotionRules, PromotionVerdict};
use messages::v1::catalogue::ITEMS;
use messages::v1::receipt::Receipt;
use sea_orm::DatabaseConnection;
use web::report::{ReportBuilder, ReportTable};
use web::texts::Localizer;

use crate::catalogue;
use crate::explain::name_of;

const PAGE_RECEIPTS: i64 = 500;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplaySums {
    pub name: String,
    /// For a promotion, it counts the receipts that would have got it.
    pub receipts: u64,
    pub regular: Money,
    /// These two say what promotions took off, and what they would have.
    pub given: Money,
    pub would_give: Money,
}

#[derive(Debug, Default)]
pub struct ReplayResults {
    pub all: ReplaySums,
    /// Receipts on which some line would have cost something else.
    pub changed: u64,
    /// The key is the id and the name, since a file may give an old id to a new promotion.
    pub promotions: BTreeMap<(u32, String), ReplaySums>,
    pub items: BTreeMap<String, ReplaySums>,
    pub stores: BTreeMap<String, ReplaySums>,
}

struct Replay<'a> {
    rules: &'a PromotionRules,
    l10n: &'a Localizer,
    /// The uses of these promotions are counted.
    limited: Vec<&'a Promotion>,
    used: BTreeMap<String, u32>,
    /// It says whether each item takes discounts now, for receipts that do not record that.
    discountable: BTreeMap<String, bool>,
    out: ReplayResults,
}

/// `progress` is told the receipts that are done and how many there may be.
pub async fn run(
    reader: &DatabaseConnection,
    rules: &PromotionRules,
    l10n: &Localizer,
    days: RangeInclusive<NaiveDate>,
    mut progress: impl FnMut(u64, u64),
) -> anyhow::Result<ReplayResults> {
    let limited =
        rules.promotions.iter().filter(|promotion| !promotion.uses(Default::default(), "").is_empty()).collect();
    let mut replay = Replay {
        rules,
        l10n,
        limited,
        used: BTreeMap::new(),
        discountable: BTreeMap::new(),
        out: ReplayResults::default(),
    };
    let shifts = trade::shifts::with_receipts(reader, &days).await?;
    let mut done = 0;
    let all = shifts.iter().map(|shift| shift.last.abs_diff(shift.first) + 1).sum();
    for shift in shifts {
        for from in (shift.first..=shift.last).step_by(PAGE_RECEIPTS as usize) {
            let to = shift.last.min(from.saturating_add(PAGE_RECEIPTS - 1));
            let receipts: Vec<Receipt> = shift.sales(reader, from..=to).await?.collect::<Result<_, _>>()?;
            replay.look_up(reader, &receipts).await?;
            receipts.iter().for_each(|receipt| replay.add(receipt));
            done += to.abs_diff(from) + 1;
            progress(done, all);
        }
    }
    Ok(replay.out)
}

impl Replay<'_> {
    async fn look_up(&mut self, reader: &DatabaseConnection, receipts: &[Receipt]) -> anyhow::Result<()> {
        let lines = receipts.iter().filter(|receipt| receipt.promotions.is_none()).flat_map(|receipt| &receipt.lines);
        let codes: BTreeSet<&str> =
            lines.map(|line| line.code.0.as_str()).filter(|code| !self.discountable.contains_key(*code)).collect();
        let items: BTreeMap<String, Item> = catalogue::by_keys(reader, ITEMS, codes.iter().copied()).await?;
        let known =
            codes.into_iter().map(|code| (code.to_owned(), items.get(code).is_none_or(|item| item.discountable)));
        self.discountable.extend(known);
        Ok(())
    }

    /// Limits are counted day by day, and within a day till by till.
    fn outcome(&mut self, receipt: &Receipt) -> (Basket, PromotionOutcome) {
        let mut basket = receipt.basket();
        let number = receipt.customer.as_deref().unwrap_or_default();
        for article in basket.articles.iter_mut().filter(|_| receipt.promotions.is_none()) {
            article.is_discountable &= self.discountable.get(&article.code.0).copied().unwrap_or(true);
        }
        let occasion = &mut basket.occasion;
        occasion
            .customer
            .iter_mut()
            .for_each(|customer| customer.groups.extend(self.rules.groups.of_customer(number).cloned()));
        let at = occasion.at;
        let is_used_up = |promotion: &&&Promotion| {
            promotion.uses(at, number).iter().any(|usage| self.used.get(&usage.key) >= Some(&usage.max))
        };
        occasion.barred.retain(|(_, why)| *why == PromotionVerdict::Unchecked);
        occasion
            .barred
            .extend(self.limited.iter().filter(is_used_up).map(|promotion| (promotion.id, PromotionVerdict::UsedUp)));
        let outcome = self.rules.apply(&receipt.store, &basket);
        for used in self
            .limited
            .iter()
            .filter(|promotion| outcome.takes(promotion.id))
            .flat_map(|promotion| promotion.uses(at, number))
        {
            *self.used.entry(used.key).or_default() += 1;
        }
        (basket, outcome)
    }

    fn add(&mut self, receipt: &Receipt) {
        let (basket, outcome) = self.outcome(receipt);
        let out = &mut self.out;
        let l10n = self.l10n;
        let then = receipt.promotions.as_deref().map_or(&[][..], |report| &report.considered);
        let key = |id: u32, all: &[domain::promotion::ConsideredPromotion]| {
            (
                id,
                name_of(
                    l10n,
                    id,
                    all.iter().find(|promotion| promotion.promotion == id).map(|promotion| promotion.name.as_str()),
                ),
            )
        };
        let mut whole = ReplaySums { receipts: 1, ..ReplaySums::default() };
        let mut is_changed = false;
        let mut items = BTreeSet::new();
        let mut promotions = BTreeSet::new();
        let mut shares = outcome.shares.iter().peekable();
        for article in &basket.articles {
            let Some(line) = receipt.lines.iter().find(|line| line.line == article.line) else { continue };
            let mut own = ReplaySums { regular: article.regular, ..ReplaySums::default() };
            for (id, given) in line.promotions() {
                own.given += given;
                out.promotions.entry(key(id, then)).or_default().given += given;
            }
            while let Some(share) = shares.next_if(|share| share.line == article.line) {
                own.would_give += share.amount;
                let receipts = promotions.insert(share.promotion).into();
                let sums = ReplaySums {
                    receipts,
                    regular: article.regular,
                    would_give: share.amount,
                    ..ReplaySums::default()
                };
                out.promotions.entry(key(share.promotion, &outcome.considered)).or_default().add(&sums);
            }
            is_changed |= own.given != own.would_give;
            whole.add(&own);
            own.receipts = items.insert(&article.code).into();
            let new = || ReplaySums { name: line.name.clone(), ..ReplaySums::default() };
            out.items.entry(article.code.0.clone()).or_insert_with(new).add(&own);
        }
        out.changed += u64::from(is_changed);
        out.all.add(&whole);
        out.stores.entry(receipt.store.to_string()).or_default().add(&whole);
    }
}

impl ReplaySums {
    fn add(&mut self, other: &ReplaySums) {
        self.receipts += other.receipts;
        self.regular += other.regular;
        self.given += other.given;
        self.would_give += other.would_give;
    }
}

impl ReplayResults {
    pub fn by_promotion(&self) -> ReportTable {
        ReportBuilder::new(&self.promotions)
            .count("promotion", |((id, _), _)| *id)
            .text("name", |((_, name), _)| name)
            .count("receipts", |(_, sums)| sums.receipts)
            .money("gave", |(_, sums)| sums.given.minor())
            .summed()
            .money("would_give", |(_, sums)| sums.would_give.minor())
            .summed()
            .table()
    }

    /// Lists the items that would have cost something else, the largest difference first.
    pub fn by_item(&self) -> ReportTable {
        let mut items: Vec<_> = self.items.iter().filter(|(_, sums)| sums.given != sums.would_give).collect();
        items.sort_by_key(|(_, sums)| std::cmp::Reverse((sums.given - sums.would_give).abs()));
        costs(ReportBuilder::new(items).text("item", |(code, _)| *code).text("name", |(_, sums)| &sums.name))
    }

    pub fn by_store(&self) -> ReportTable {
        costs(ReportBuilder::new(&self.stores).text("store", |(code, _)| *code))
    }
}

fn costs(rows: ReportBuilder<(&String, &ReplaySums)>) -> ReportTable {
    rows.count("receipts", |(_, sums)| sums.receipts)
        .money("regular", |(_, sums)| sums.regular.minor())
        .summed()
        .money("cost", |(_, sums)| (sums.regular - sums.given).minor())
        .summed()
        .money("would_cost", |(_, sums)| (sums.regular - sums.would_give).minor())
        .summed()
        .money("difference", |(_, sums)| (sums.given - sums.would_give).minor())
        .summed()
        .table()
}
