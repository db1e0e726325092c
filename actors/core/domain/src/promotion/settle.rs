//! The conflicts: which promotion gets each piece, and what comes off each line in pennies.
//!
//! 1. Promotions that do not stack compete, one priority after another. A piece goes where it costs least in the end.
//! 2. Percentages and sums per piece that stack come off what is left. All this is exact, and then rounded once.
//! 3. Sums off the goods together that stack come last.

use std::collections::BTreeMap;

use super::deal::{Deal, DealSet, PENNY, PreciseAmount, PriceReduction, fine};
use super::engine::{ActivePromotion, PieceTable};
use super::search::{self, SetShape, Slot};
use super::{CARD_PRICE, CombineMode};
use crate::allocation::spread;
use crate::money::Money;
use crate::quantity::Quantity;
use crate::rounding;

/// Percentages and sums per piece on one piece. With more, the longest receipt would not fit its document.
const STACKS_MAX: usize = 8;

pub(super) struct Allocation {
    /// What each promotion takes off each article, by their indexes; never zero.
    pub(super) given: BTreeMap<(usize, usize), Money>,
    /// For each piece, the promotion that won it.
    pub(super) winners: Vec<Option<usize>>,
    /// How many sets each promotion has made.
    pub(super) sets: BTreeMap<usize, u32>,
    /// What could still come off each article.
    pub(super) room: Vec<Money>,
    pub(super) has_late_sums: bool,
    pub(super) is_cheapest: bool,
}

/// A promotion that stacks, and how much of a piece it is for.
type StackedPromotion = (usize, Quantity);

struct Allocator<'t, 'a> {
    table: &'t PieceTable<'a>,
    out: Allocation,
    /// For each piece, in the order in which they apply; without the sums that come last.
    stacks: Vec<Vec<StackedPromotion>>,
    /// For each kind of set, the stacking promotions that are for all its pieces.
    stacks_of_sets: BTreeMap<usize, Vec<usize>>,
    /// What each piece costs so far.
    net: Vec<PreciseAmount>,
    /// What each promotion takes off pieces, before rounding.
    exact: Vec<Vec<(usize, PreciseAmount)>>,
}

/// Leaves out the competing promotions that are not `admitted`.
pub(super) fn settle(table: &PieceTable<'_>, admitted: impl Fn(&ActivePromotion<'_>) -> bool) -> Allocation {
    let pieces = &table.pieces;
    let room =
        table.pieces_of.iter().map(|own| pieces[own.clone()].iter().map(|piece| piece.regular - piece.floor).sum());
    let given = BTreeMap::new();
    let sets = BTreeMap::new();
    let winners = vec![None; pieces.len()];
    let mut allocator = Allocator {
        table,
        out: Allocation { given, winners, sets, room: room.collect(), has_late_sums: false, is_cheapest: true },
        stacks: vec![Vec::new(); pieces.len()],
        stacks_of_sets: BTreeMap::new(),
        net: pieces.iter().map(|piece| fine(piece.regular)).collect(),
        exact: vec![Vec::new(); table.live.len()],
    };
    let mut competing = Vec::new();
    let mut stacking = Vec::new();
    let mut late = Vec::new();
    for (index, live) in table.live.iter().enumerate() {
        match (live.promotion.combine, &live.deal) {
            (CombineMode::Stack, Deal::Together(percent, max)) if percent.of(table.sum_of(live)) > fine(*max) => {
                late.push(index);
            }
            (CombineMode::Stack, _) => {
                for &(piece, quantity) in &live.reach {
                    let has_room = allocator.stacks[piece].len() < STACKS_MAX;
                    allocator.stacks[piece].extend(has_room.then_some((index, quantity)));
                    allocator.out.is_cheapest &= has_room;
                }
                stacking.push(index);
            }
            _ => competing.extend(admitted(live).then_some(index)),
        }
    }
    for rivals in competing.chunk_by(|a, b| table.live[*a].promotion.priority == table.live[*b].promotion.priority) {
        allocator.compete(rivals);
    }
    allocator.stack();
    allocator.round(competing.into_iter().chain(stacking));
    allocator.out.has_late_sums = !late.is_empty();
    late.into_iter().for_each(|index| allocator.take_sum(index));
    allocator.out
}

impl PieceTable<'_> {
    fn sum_of(&self, live: &ActivePromotion<'_>) -> PreciseAmount {
        live.reach.iter().map(|(piece, _)| fine(self.pieces[*piece].regular)).sum()
    }

    fn singles<'s>(&'s self, live: &'s ActivePromotion<'_>) -> impl Iterator<Item = usize> + 's {
        live.reach.iter().map(|(piece, _)| *piece).filter(|piece| self.pieces[*piece].is_single)
    }

    /// Whether the basket has the pieces for one set, if no other promotion takes any.
    pub(super) fn has_enough(&self, live: &ActivePromotion<'_>, set: &DealSet<'_>) -> bool {
        let has = |goods: &super::PromotionGoods, piece: &usize| goods.has(self.articles[self.pieces[*piece].article]);
        self.singles(live).count() >= set.parts.iter().map(|part| part.count as usize).sum()
            && set
                .parts
                .iter()
                .all(|part| self.singles(live).filter(|piece| has(part.goods, piece)).count() >= part.count as usize)
    }
}

fn part_of(amount: PreciseAmount, quantity: Quantity, of: Quantity) -> PreciseAmount {
    if quantity == of {
        amount
    } else {
        amount * PreciseAmount::from(quantity.thousandths()) / PreciseAmount::from(of.thousandths())
    }
}

/// `total` in proportion to `weights`, but no part above its room. The parts add up to it if the rooms allow.
fn share_out(total: Money, weights: &[Money], rooms: &[Money]) -> Vec<Money> {
    let mut parts: Vec<Money> =
        spread(total, weights).into_iter().zip(rooms).map(|(part, room)| part.min(*room)).collect();
    let over = total - parts.iter().copied().sum();
    if over.is_positive() {
        let rooms: Vec<Money> = rooms.iter().zip(&parts).map(|(room, part)| *room - *part).collect();
        let more = spread(over.min(rooms.iter().copied().sum()), &rooms);
        parts.iter_mut().zip(more).for_each(|(part, more)| *part += more);
    }
    parts
}

impl Allocator<'_, '_> {
    /// What a stacking promotion wants off a piece that costs `net` so far.
    fn wants(&self, (live, quantity): StackedPromotion, piece: usize, net: PreciseAmount) -> PreciseAmount {
        match self.table.live[live].deal {
            Deal::Each(PriceReduction::Percent(percent)) | Deal::Together(percent, _) => {
                part_of(percent.of(net), quantity, self.table.pieces[piece].quantity)
            }
            Deal::Each(PriceReduction::Amount(amount)) => part_of(fine(amount), quantity, Quantity::ONE),
            // `Promotion::check` does not let these stack.
            Deal::Each(PriceReduction::Price(_)) | Deal::Sets(_) => 0,
        }
    }

    /// What a piece outside any set costs in the end, after `off`.
    fn cost(&self, piece: usize, off: PreciseAmount, is_exclusive: bool) -> PreciseAmount {
        let floor = fine(self.table.pieces[piece].floor);
        let stacks = self.stacks[piece].iter().filter(|_| !is_exclusive);
        stacks.fold((self.net[piece] - off).max(floor), |net, stack| (net - self.wants(*stack, piece, net)).max(floor))
    }

    /// Whether a stacking promotion goes on top of what the piece has got.
    fn is_open_to(&self, piece: usize, stacking: usize) -> bool {
        self.out.winners[piece].is_none_or(|winner| {
            self.table.live[winner].promotion.combine != CombineMode::Exclusive
                && self.stacks_of_sets.get(&winner).is_none_or(|all| all.contains(&stacking))
        })
    }

    /// For each piece, the most that one of the `rivals` takes off it: without and with being exclusive.
    fn best_offers(&self, rivals: &[usize]) -> Vec<[Option<(usize, PreciseAmount)>; 2]> {
        let table = self.table;
        let mut best = vec![[None; 2]; table.pieces.len()];
        for &index in rivals {
            let live = &table.live[index];
            let sum = if matches!(live.deal, Deal::Together(..)) { table.sum_of(live) } else { 0 };
            for &(piece, quantity) in live.reach.iter().filter(|(piece, _)| self.out.winners[*piece].is_none()) {
                let own = &table.pieces[piece];
                let article = table.articles[table.pieces[piece].article];
                let each = |by: PriceReduction| {
                    part_of(fine(by.off(article, own.quantity, own.regular)), quantity, own.quantity)
                };
                let off = match live.deal {
                    Deal::Each(_) if live.promotion.id == CARD_PRICE => {
                        table.basket.card_price(article).map_or(0, |price| each(PriceReduction::Price(price)))
                    }
                    Deal::Each(by) => each(by),
                    Deal::Together(percent, max) if percent.of(sum) > fine(max) => {
                        fine(max) * PreciseAmount::from(own.regular.minor()) / (sum / PENNY)
                    }
                    Deal::Together(percent, _) => percent.of(fine(own.regular)),
                    Deal::Sets(_) => break,
                };
                let known = &mut best[piece][usize::from(live.promotion.combine == CombineMode::Exclusive)];
                if off > known.map_or(0, |(_, off)| off) {
                    *known = Some((index, off));
                }
            }
        }
        best
    }

    fn compete(&mut self, rivals: &[usize]) {
        // What each piece costs if it is in no set, and the offer that makes it so.
        let alone = |(piece, offers): (usize, [Option<(usize, PreciseAmount)>; 2])| {
            let offers = offers.into_iter().zip([false, true]);
            let costs =
                offers.filter_map(|(offer, is_exclusive)| Some((self.cost(piece, offer?.1, is_exclusive), offer)));
            std::iter::once((self.cost(piece, 0, false), None))
                .chain(costs)
                .min_by_key(|(cost, _)| *cost)
                .unwrap_or_default()
        };
        let alone: Vec<(PreciseAmount, Option<(usize, PreciseAmount)>)> =
            self.best_offers(rivals).into_iter().enumerate().map(alone).collect();
        self.make_sets(rivals, &alone.iter().map(|(cost, _)| *cost).collect::<Vec<_>>());
        for (piece, (_, offer)) in alone.into_iter().enumerate() {
            if let Some((index, off)) = offer.filter(|_| self.out.winners[piece].is_none()) {
                self.out.winners[piece] = Some(index);
                self.take(index, piece, off);
            }
        }
    }

    /// Returns whether all of `off` could be taken.
    fn take(&mut self, index: usize, piece: usize, off: PreciseAmount) -> bool {
        let taken = off.min(self.net[piece] - fine(self.table.pieces[piece].floor));
        self.net[piece] -= taken;
        self.exact[index].push((piece, taken));
        taken == off
    }

    fn make_sets(&mut self, rivals: &[usize], alone: &[PreciseAmount]) {
        let table = self.table;
        let mut kinds: Vec<(usize, &DealSet<'_>)> = Vec::new();
        let mut fits: Vec<Vec<Slot>> = vec![Vec::new(); table.pieces.len()];
        for (index, live) in rivals.iter().map(|index| (*index, &table.live[*index])) {
            let Deal::Sets(set) = &live.deal else { continue };
            if !table.has_enough(live, set) {
                continue;
            }
            for piece in table.singles(live).filter(|piece| self.out.winners[*piece].is_none()) {
                let parts = set.parts.iter().enumerate();
                let parts = parts.filter(|(_, part)| part.goods.has(table.articles[table.pieces[piece].article]));
                fits[piece].extend(parts.map(|(part, _)| (kinds.len(), part)));
            }
            // A set is one thing: only what is for all its goods goes on top of it.
            let stacks = |(_, active): &(usize, &ActivePromotion<'_>)| active.promotion.combine == CombineMode::Stack;
            let has = |other: &ActivePromotion<'_>, piece| other.reach.binary_search(&(piece, Quantity::ONE)).is_ok();
            let others = table.live.iter().enumerate().filter(stacks);
            let covering = others.filter(|(_, other)| table.singles(live).all(|piece| has(other, piece)));
            self.stacks_of_sets.insert(index, covering.map(|(other, _)| other).collect());
            kinds.push((index, set));
        }
        let shape = |(index, set): &(usize, &DealSet<'_>)| SetShape {
            counts: set.parts.iter().map(|part| part.count).collect(),
            sets_max: table.live[*index].promotion.limits.receipt,
        };
        let shapes: Vec<SetShape> = kinds.iter().map(shape).collect();
        let (chosen, is_exact) = search::best(&shapes, &fits, |piece, (shape, part), place| {
            let (index, set) = kinds[shape];
            let regular = table.pieces[piece].regular;
            // Each piece bears an equal share of the charge, so that sets that are still open compare fairly.
            let charge = fine(set.charge) / PreciseAmount::from(shapes[shape].counts.iter().sum::<u32>());
            let net = fine(regular - set.parts[part].off(place, regular)) + charge;
            let is_open = table.live[index].promotion.combine != CombineMode::Exclusive;
            let stacks = self.stacks[piece]
                .iter()
                .filter(|(stacked, _)| is_open && self.stacks_of_sets[&index].contains(stacked));
            // A set that gains nothing but the rounding of those shares is not made.
            alone[piece] - stacks.fold(net, |net, stack| net - self.wants(*stack, piece, net)) - PENNY / 1_000_000_000
        });
        self.out.is_cheapest &= is_exact;
        let mut members: BTreeMap<Slot, Vec<usize>> = BTreeMap::new();
        for (piece, slot) in chosen.into_iter().enumerate() {
            slot.into_iter().for_each(|slot| members.entry(slot).or_default().push(piece));
        }
        for (shape, (index, set)) in kinds.into_iter().enumerate() {
            let sets = members.get(&(shape, 0)).map_or(0, Vec::len) / set.parts[0].count as usize;
            for nth in 0..sets {
                let of_part = |(part, count): (usize, usize)| &members[&(shape, part)][nth * count..][..count];
                let counts = set.parts.iter().map(|part| part.count as usize);
                self.make_set(index, set, &counts.enumerate().map(of_part).collect::<Vec<_>>());
            }
        }
    }

    fn make_set(&mut self, index: usize, set: &DealSet<'_>, parts: &[&[usize]]) {
        let pieces = &self.table.pieces;
        let offs = set
            .parts
            .iter()
            .zip(parts)
            .flat_map(|(part, own)| (0..).zip(*own).map(|(place, piece)| part.off(place, pieces[*piece].regular)));
        let off = offs.sum::<Money>() - set.charge;
        let all = parts.concat();
        if !off.is_positive() {
            self.out.is_cheapest = false;
            return;
        }
        let weights: Vec<Money> = all.iter().map(|piece| pieces[*piece].regular).collect();
        let rooms: Vec<Money> = all.iter().map(|piece| pieces[*piece].regular - pieces[*piece].floor).collect();
        self.out.is_cheapest &= off <= rooms.iter().copied().sum();
        for (piece, part) in all.into_iter().zip(share_out(off, &weights, &rooms)) {
            self.out.winners[piece] = Some(index);
            self.take(index, piece, fine(part));
        }
        *self.out.sets.entry(index).or_default() += 1;
    }

    fn stack(&mut self) {
        for (piece, stacks) in std::mem::take(&mut self.stacks).into_iter().enumerate() {
            let is_in_set = self.out.winners[piece].is_some_and(|winner| self.out.sets.contains_key(&winner));
            for stacked in stacks {
                if self.is_open_to(piece, stacked.0) {
                    let is_whole = self.take(stacked.0, piece, self.wants(stacked, piece, self.net[piece]));
                    self.out.is_cheapest &= is_whole || !is_in_set;
                }
            }
        }
    }

    /// Whole pennies first; then the running sum of the rest is rounded, so that the total is rounded only once.
    fn round(&mut self, promotions: impl Iterator<Item = usize>) {
        let by_article = |index: usize| {
            let mut sums: BTreeMap<usize, PreciseAmount> = BTreeMap::new();
            let offs = self.exact[index].iter().filter(|(_, off)| *off > 0);
            offs.for_each(|(piece, off)| *sums.entry(self.table.pieces[*piece].article).or_default() += off);
            (index, sums)
        };
        let (whole, others): (Vec<_>, Vec<_>) =
            promotions.map(by_article).partition(|(_, sums)| sums.values().all(|sum| sum % PENNY == 0));
        for (index, sums) in whole {
            sums.into_iter().for_each(|(article, sum)| self.give(index, article, rounding::half_down(sum, PENNY)));
        }
        let mut exact = 0;
        let mut given = Money::ZERO;
        for (index, sums) in others {
            exact += sums.values().sum::<PreciseAmount>();
            let weights = sums.iter().map(|(article, sum)| (*article, rounding::half_down(*sum, PENNY / 10_000)));
            given += self.give_out(index, rounding::half_down(exact, PENNY) - given, &weights.collect::<Vec<_>>());
        }
        self.out.is_cheapest &= given == rounding::half_down(exact, PENNY);
    }

    fn give(&mut self, index: usize, article: usize, amount: Money) {
        if amount.is_positive() {
            self.out.room[article] -= amount;
            self.out.given.insert((index, article), amount);
        }
    }

    /// Spreads `total` over articles by their weights. Returns how much of it they had room for.
    fn give_out(&mut self, index: usize, total: Money, weights: &[(usize, Money)]) -> Money {
        let rooms: Vec<Money> = weights.iter().map(|(article, _)| self.out.room[*article]).collect();
        let parts = share_out(total, &weights.iter().map(|(_, weight)| *weight).collect::<Vec<_>>(), &rooms);
        weights.iter().zip(&parts).for_each(|((article, _), part)| self.give(index, *article, *part));
        parts.into_iter().sum()
    }

    /// A sum comes off whatever has no exclusive promotion, in sets too.
    fn take_sum(&mut self, index: usize) {
        let table = self.table;
        let live = &self.table.live[index];
        let Deal::Together(percent, max) = live.deal else { return };
        let is_exclusive = |winner: usize| table.live[winner].promotion.combine == CombineMode::Exclusive;
        let mut left: BTreeMap<usize, PreciseAmount> = BTreeMap::new();
        for &(piece, _) in live.reach.iter().filter(|(piece, _)| !self.out.winners[*piece].is_some_and(is_exclusive)) {
            *left.entry(table.pieces[piece].article).or_default() += self.net[piece];
        }
        let wanted = rounding::half_down(percent.of(left.values().sum()), PENNY).min(max);
        let weights: Vec<_> =
            left.into_iter().map(|(article, net)| (article, rounding::half_down(net, PENNY))).collect();
        self.out.is_cheapest &= self.give_out(index, wanted, &weights) == max;
    }
}
