//! From a basket to an outcome: which promotions may apply to which pieces, and what became of each. Who wins a piece
//! is decided in `settle`.

use std::cmp::Reverse;
use std::ops::Range;

use super::checks::LineContext;
use super::condition::{CachedChecks, UnmetCondition};
use super::deal::Deal;
use super::offers::BasketView;
use super::settle::{Allocation, settle};
use super::{
    Basket, BasketLine, CARD_PRICE, CombineMode, ConsideredPromotion, Offer, Promotion, PromotionOutcome,
    PromotionShare, PromotionVerdict,
};
use crate::money::Money;
use crate::quantity::Quantity;
use crate::rounding::line_amount;

/// Pieces of a receipt that are looked at one by one. The rest takes no part in sets.
const PIECES_MAX: i64 = 10_000;

/// A single piece, or a line that nothing needs to take apart.
pub(super) struct Piece {
    pub(super) article: usize,
    pub(super) quantity: Quantity,
    pub(super) regular: Money,
    /// What it must still cost.
    pub(super) floor: Money,
    /// It can fill a place in a set.
    pub(super) is_single: bool,
}

/// A promotion whose condition is met.
pub(super) struct ActivePromotion<'a> {
    pub(super) promotion: &'a Promotion,
    pub(super) deal: Deal<'a>,
    articles: Vec<usize>,
    /// The pieces that it is for, dearest first, each with as much of it as its limit allows.
    pub(super) reach: Vec<(usize, Quantity)>,
}

pub(super) struct PieceTable<'a> {
    pub(super) basket: &'a Basket,
    /// Dearest first, in an order that does not depend on the order of the lines (PR-2).
    pub(super) articles: Vec<&'a BasketLine>,
    pub(super) pieces: Vec<Piece>,
    /// The pieces of each article.
    pub(super) pieces_of: Vec<Range<usize>>,
    /// By priority, then by id.
    pub(super) live: Vec<ActivePromotion<'a>>,
}

pub(super) fn apply<'a>(promotions: impl Iterator<Item = &'a Promotion>, basket: &Basket) -> PromotionOutcome {
    let card_price = Promotion::new(CARD_PRICE, "", Offer::card_price());
    let mut articles: Vec<&BasketLine> = basket.articles.iter().collect();
    articles.sort_by_key(|line| {
        let each = line.pieces().map_or(line.regular, |(_, each)| each);
        (Reverse(each), &line.code, &line.group, line.is_discountable, &line.facts, Reverse(line.quantity), line.line)
    });
    let times = articles.iter().flat_map(|line| [basket.time_of(line, true), basket.time_of(line, false)]);
    let first = times.clone().min();
    let last = times.max();
    let mut running: Vec<&Promotion> = Vec::new();
    for promotion in
        promotions.filter(|promotion| promotion.from <= last && promotion.until.is_none_or(|until| Some(until) > first))
    {
        running.push(promotion);
    }
    running.push(&card_price);
    running.sort_by_key(|promotion| (Reverse(promotion.priority), promotion.id));

    let mut table = PieceTable { basket, articles, pieces: Vec::new(), pieces_of: Vec::new(), live: Vec::new() };
    let mut considered = Vec::new();
    let sum = basket.sum();
    for promotion in running {
        let live = table.consider(promotion, sum, &mut considered);
        table.live.extend(live);
    }
    let is_whole = table.take_apart();
    let settled = table.cheapest();
    table.judge(&settled, &mut considered);
    considered.sort_by_key(|promotion| (promotion.verdict != PromotionVerdict::Taken, promotion.promotion));
    let share = |(&(live, article), &amount): (&(usize, usize), &Money)| PromotionShare {
        line: table.articles[article].line,
        promotion: table.live[live].promotion.id,
        amount,
    };
    let mut shares: Vec<PromotionShare> = settled.given.iter().map(share).collect();
    shares.sort_unstable();
    PromotionOutcome { shares, considered, is_cheapest: is_whole && settled.is_cheapest }
}

/// Adds a line to the entries of one promotion, which begin at `from`.
fn note(
    considered: &mut Vec<ConsideredPromotion>,
    from: usize,
    promotion: &Promotion,
    verdict: &PromotionVerdict,
    line: u32,
) {
    match considered[from..].iter_mut().find(|known| known.verdict == *verdict) {
        Some(known) => known.lines.insert(known.lines.partition_point(|other| *other < line), line),
        None => {
            let name = promotion.name.clone();
            let verdict = verdict.clone();
            considered.push(ConsideredPromotion { promotion: promotion.id, name, verdict, lines: vec![line] });
        }
    }
}

impl<'a> PieceTable<'a> {
    fn consider(
        &self,
        promotion: &'a Promotion,
        sum: Money,
        considered: &mut Vec<ConsideredPromotion>,
    ) -> Option<ActivePromotion<'a>> {
        let basket = self.basket;
        let from = considered.len();
        let limits = promotion.limits;
        let is_personal = limits.customer.or(limits.customer_day).is_some();
        let nobody = is_personal && basket.occasion.customer.is_none();
        let barred = basket.occasion.barred.iter().find(|(id, _)| *id == promotion.id).map(|(_, why)| why.clone());
        let barred =
            barred.or(nobody.then(|| PromotionVerdict::Unmet { check: "member".to_owned(), given: String::new() }));
        let mut articles = Vec::new();
        let mut known = CachedChecks::default();
        let mut last_unmet = None::<(UnmetCondition<'_>, PromotionVerdict)>;
        for (index, &article) in self.articles.iter().enumerate() {
            let is_card_price = promotion.id == CARD_PRICE;
            if !(if is_card_price { basket.card_price(article).is_some() } else { promotion.is_for(article) }) {
                continue;
            }
            let at = basket.time_of(article, promotion.line_time);
            let case = LineContext { promotion, basket, article, at };
            let refusal = match promotion.when.as_ref().and_then(|when| when.unmet(&case, &mut known)) {
                _ if !promotion.runs_at(at) => Some(&PromotionVerdict::OutOfPeriod),
                _ if !article.is_discountable => Some(&PromotionVerdict::NotDiscountable),
                Some(unmet) => {
                    last_unmet.take_if(|(last, _)| *last != unmet);
                    Some(&last_unmet.get_or_insert_with(|| (unmet, unmet.verdict())).1)
                }
                None => barred.as_ref(),
            };
            match refusal {
                Some(verdict) => note(considered, from, promotion, verdict, article.line),
                None => articles.push(index),
            }
        }
        let lines: Vec<&BasketLine> = articles.iter().map(|index| self.articles[*index]).collect();
        lines.first()?;
        match promotion.offer.deal(&BasketView { goods: &promotion.goods, lines: &lines, sum }) {
            Ok(deal) => return Some(ActivePromotion { promotion, deal, articles, reach: Vec::new() }),
            Err(verdict) => lines.iter().for_each(|line| note(considered, from, promotion, &verdict, line.line)),
        }
        None
    }

    /// Makes the pieces. Returns false if there were too many.
    fn take_apart(&mut self) -> bool {
        let mut is_counted = vec![false; self.articles.len()];
        let counts = |active: &&ActivePromotion<'_>| {
            matches!(active.deal, Deal::Sets(_)) || active.promotion.limits.receipt.is_some()
        };
        self.live
            .iter()
            .filter(counts)
            .flat_map(|promotion| &promotion.articles)
            .for_each(|article| is_counted[*article] = true);
        let mut room = PIECES_MAX;
        let mut is_whole = true;
        for (index, article) in self.articles.iter().enumerate() {
            let (count, each) = article.pieces().filter(|_| is_counted[index]).unwrap_or_default();
            let singles = count.min(room);
            let first = self.pieces.len();
            (room, is_whole) = (room - singles, is_whole && singles == count);
            let piece = |quantity: Quantity, regular: Money, is_single| {
                let least = article.facts.least_price.unwrap_or_default();
                let least = if article.pieces().is_some() { least.rounded().into() } else { least };
                Piece { article: index, quantity, regular, floor: line_amount(least, quantity).min(regular), is_single }
            };
            self.pieces.extend((0..singles).map(|_| piece(Quantity::ONE, each, true)));
            let rest = article.quantity - Quantity::from_thousandths(singles * 1_000);
            let regular = article.regular - Money::from_minor(each.minor() * singles);
            self.pieces.extend(rest.is_positive().then(|| piece(rest, regular, false)));
            self.pieces_of.push(first..self.pieces.len());
        }
        for live in &mut self.live {
            // The limit of a set counts sets, which the search does.
            let limit = live.promotion.limits.receipt.filter(|_| !matches!(live.deal, Deal::Sets(_)));
            let mut left = Quantity::from_thousandths(limit.map_or(i64::MAX, |limit| i64::from(limit) * 1_000));
            for piece in live.articles.iter().flat_map(|article| self.pieces_of[*article].clone()) {
                let quantity = self.pieces[piece].quantity.min(left);
                left = left - quantity;
                live.reach.extend(quantity.is_positive().then_some((piece, quantity)));
            }
        }
        is_whole
    }

    /// A sum that stacks comes last, so the search does not know what an exclusive promotion costs of it.
    fn cheapest(&self) -> Allocation {
        let all = settle(self, |_| true);
        let is_exclusive = |live: &ActivePromotion<'_>| live.promotion.combine == CombineMode::Exclusive;
        if !all.has_late_sums || !all.winners.iter().flatten().any(|live| is_exclusive(&self.live[*live])) {
            return all;
        }
        let others = settle(self, |live| !is_exclusive(live) || live.promotion.priority > 0);
        let saved = |settled: &Allocation| settled.given.values().copied().sum::<Money>();
        if saved(&others) > saved(&all) { Allocation { is_cheapest: false, ..others } } else { all }
    }

    fn judge(&self, settled: &Allocation, considered: &mut Vec<ConsideredPromotion>) {
        let mut first_given = vec![None; self.articles.len()];
        settled.given.keys().rev().for_each(|&(live, article)| first_given[article] = Some(live));
        for (index, live) in self.live.iter().enumerate() {
            let from = considered.len();
            let is_short = matches!(&live.deal, Deal::Sets(set) if !self.has_enough(live, set));
            for &article in &live.articles {
                let verdict = match first_given[article] {
                    Some(_) if settled.given.contains_key(&(index, article)) => PromotionVerdict::Taken,
                    _ if is_short => PromotionVerdict::TooFew,
                    other => self.why_not(settled, index, article, other),
                };
                note(considered, from, live.promotion, &verdict, self.articles[article].line);
            }
        }
    }

    /// `other` is a promotion that the article has got.
    fn why_not(&self, settled: &Allocation, index: usize, article: usize, other: Option<usize>) -> PromotionVerdict {
        let live = &self.live[index];
        let pieces = self.pieces_of[article].clone();
        let own = live.promotion;
        let first = &self.pieces[pieces.start];
        let winner = pieces.clone().filter_map(|piece| settled.winners[piece]).find(|winner| *winner != index);
        let sets = settled.sets.get(&index).copied();
        let is_past_limit = match live.deal {
            Deal::Sets(_) => sets.is_some() && sets == own.limits.receipt,
            _ => live.reach.last().is_none_or(|(last, _)| *last < pieces.start),
        };
        let is_stacked = own.combine == CombineMode::Stack;
        let is_set = matches!(live.deal, Deal::Sets(_));
        match winner.map(|winner| &self.live[winner]) {
            _ if is_past_limit => PromotionVerdict::ReceiptLimit,
            Some(winner) if is_stacked && winner.promotion.combine == CombineMode::Exclusive => {
                PromotionVerdict::Excluded { by: winner.promotion.id }
            }
            Some(winner) if is_stacked && matches!(winner.deal, Deal::Sets(_)) => {
                PromotionVerdict::InSet { of: winner.promotion.id }
            }
            Some(winner) if !is_stacked && winner.promotion.priority > own.priority => {
                PromotionVerdict::Outranked { by: winner.promotion.id }
            }
            Some(winner) if !is_stacked => PromotionVerdict::Worse { than: winner.promotion.id },
            _ if is_set && (sets.is_some() || !first.is_single) => PromotionVerdict::TooFew,
            _ if first.floor.is_positive() && settled.room[article].is_zero() => PromotionVerdict::LeastPrice,
            _ => {
                // A set may have lost its other pieces.
                let rival = live.reach.iter().filter(|_| is_set).find_map(|(piece, _)| settled.winners[*piece]);
                let rival = rival.or(other.filter(|_| is_set || own.combine == CombineMode::Exclusive));
                rival.map_or(PromotionVerdict::NoSaving, |rival| PromotionVerdict::Worse {
                    than: self.live[rival].promotion.id,
                })
            }
        }
    }
}
