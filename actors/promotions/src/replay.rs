//! What stored sales would have cost under other promotions. It reads a page at a time and keeps only sums.
//!
//! Both sides are before manual discounts, points and returns. Customers are assumed to have bought the same.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use chrono::NaiveDate;
use domain::item::Item;
use domain::item::merge::Successors;
use domain::money::Money;
use domain::promotion::{Basket, Promotion, PromotionOutcome, PromotionRules, PromotionVerdict};
use messages::v1::catalogue::ITEMS;
use messages::v1::receipt::Receipt;
use sea_orm::DatabaseConnection;
use web::report::{ReportBuilder, ReportTable};
use web::texts::Localizer;

use crate::catalogue;
use crate::explain::name_among;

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
    /// These are the items as they are today, for what a receipt does not record about them.
    items: BTreeMap<String, Option<Item>>,
    successors: Successors,
    results: ReplayResults,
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
        items: BTreeMap::new(),
        successors: program::items::successors(reader).await?,
        results: ReplayResults::default(),
    };

    let shifts = trade::shifts::with_receipts(reader, &days).await?;
    let mut done = 0;
    let all = shifts.iter().map(|shift| shift.last.abs_diff(shift.first) + 1).sum();
    for shift in shifts {
        for from in (shift.first..=shift.last).step_by(PAGE_RECEIPTS as usize) {
            let to = shift.last.min(from.saturating_add(PAGE_RECEIPTS - 1));
            let receipts: Vec<Receipt> = shift.sales(reader, from..=to).await?.collect::<Result<_, _>>()?;
            replay.load_items(reader, &receipts).await?;
            for receipt in &receipts {
                replay.add(receipt);
            }
            done += to.abs_diff(from) + 1;
            progress(done, all);
        }
    }
    Ok(replay.results)
}

impl Replay<'_> {
    async fn load_items(&mut self, reader: &DatabaseConnection, receipts: &[Receipt]) -> anyhow::Result<()> {
        let lines = receipts.iter().flat_map(|receipt| &receipt.lines);
        let codes: BTreeSet<&str> =
            lines.map(|line| line.code.0.as_str()).filter(|code| !self.items.contains_key(*code)).collect();
        let current = codes.iter().map(|code| self.successors.current(code));
        let found: BTreeMap<String, Item> = catalogue::by_keys(reader, ITEMS, current).await?;
        for code in codes {
            self.items.insert(code.to_owned(), found.get(self.successors.current(code)).cloned());
        }
        Ok(())
    }

    /// Rebuilds a receipt's basket, with the replay's customer groups and used-up limits.
    fn basket_of(&self, receipt: &Receipt) -> Basket {
        let mut basket = receipt.basket();
        // A new promotion names the goods as they are today, and a receipt keeps only the tags that one has named.
        for article in &mut basket.articles {
            let Some(Some(item)) = self.items.get(&article.code.0) else { continue };
            article.is_discountable &= receipt.promotions.is_some() || (item.discountable && !item.gift_card);
            article.code = item.code.clone();
            article.group.clone_from(&item.group);
            article.facts.facets.extend(item.facets());
        }

        let number = receipt.customer.as_deref().unwrap_or_default();
        let occasion = &mut basket.occasion;
        if let Some(customer) = &mut occasion.customer {
            customer.groups.extend(self.rules.groups.of_customer(number).cloned());
        }

        occasion.barred.retain(|(_, why)| *why == PromotionVerdict::Unchecked);
        for promotion in &self.limited {
            let uses = promotion.uses(occasion.at, number);
            if uses.iter().any(|usage| self.used.get(&usage.key) >= Some(&usage.max)) {
                occasion.barred.push((promotion.id, PromotionVerdict::UsedUp));
            }
        }
        basket
    }

    /// Limits are counted day by day, and within a day till by till.
    fn count_uses(&mut self, receipt: &Receipt, basket: &Basket, outcome: &PromotionOutcome) {
        let number = receipt.customer.as_deref().unwrap_or_default();
        for promotion in self.limited.iter().filter(|promotion| outcome.takes(promotion.id)) {
            for usage in promotion.uses(basket.occasion.at, number) {
                *self.used.entry(usage.key).or_default() += 1;
            }
        }
    }

    fn add(&mut self, receipt: &Receipt) {
        let basket = self.basket_of(receipt);
        let outcome = self.rules.apply(&receipt.store, &basket);
        self.count_uses(receipt, &basket, &outcome);
        self.add_sums(receipt, &basket, &outcome);
    }

    fn add_sums(&mut self, receipt: &Receipt, basket: &Basket, outcome: &PromotionOutcome) {
        let results = &mut self.results;
        let considered_at_till = receipt.promotions.as_deref().map_or(&[][..], |report| &report.considered);

        let mut receipt_sums = ReplaySums { receipts: 1, ..ReplaySums::default() };
        let mut is_changed = false;
        let mut counted_items = BTreeSet::new();
        let mut counted_promotions = BTreeSet::new();
        let mut shares = outcome.shares.iter().peekable();

        for article in &basket.articles {
            let Some(line) = receipt.lines.iter().find(|line| line.line == article.line) else { continue };
            let mut line_sums = ReplaySums { regular: article.regular, ..ReplaySums::default() };
            for (id, given) in line.promotions() {
                line_sums.given += given;
                let name = name_among(self.l10n, id, considered_at_till);
                results.promotions.entry((id, name)).or_default().given += given;
            }
            while let Some(share) = shares.next_if(|share| share.line == article.line) {
                line_sums.would_give += share.amount;
                let receipts = counted_promotions.insert(share.promotion).into();
                let sums = ReplaySums {
                    receipts,
                    regular: article.regular,
                    would_give: share.amount,
                    ..ReplaySums::default()
                };
                let name = name_among(self.l10n, share.promotion, &outcome.considered);
                results.promotions.entry((share.promotion, name)).or_default().add(&sums);
            }

            is_changed |= line_sums.given != line_sums.would_give;
            receipt_sums.add(&line_sums);
            line_sums.receipts = counted_items.insert(&article.code).into();
            let new = || ReplaySums { name: line.name.clone(), ..ReplaySums::default() };
            results.items.entry(article.code.0.clone()).or_insert_with(new).add(&line_sums);
        }

        results.changed += u64::from(is_changed);
        results.all.add(&receipt_sums);
        results.stores.entry(receipt.store.to_string()).or_default().add(&receipt_sums);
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
