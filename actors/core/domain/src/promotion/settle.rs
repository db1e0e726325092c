//! The conflicts: which promotion gets each piece, and what comes off each line in pennies.
//!
//! 1. Promotions that do not stack compete, one priority after another. A piece goes where it costs least in the end.
//! 2. Percentages and sums per piece that stack come off what is left. All this is exact, and then rounded once.
//! 3. Sums off the goods together that stack come last.

use std::collections::BTreeMap;

use super::deal::{Deal, DealSet, PENNY, PreciseAmount, PriceReduction, precise};
use super::pieces::{ActivePromotion, PieceTable};
use super::search::{self, SetShape, SetSlot};
use super::{CARD_PRICE, CombineMode};
use crate::allocation::spread;
use crate::money::Money;
use crate::quantity::Quantity;
use crate::rounding;

/// Percentages and sums per piece on one piece. With more, the longest receipt would not fit its document.
const STACKS_MAX: usize = 8;

pub(super) struct Allocation {
    /// What each promotion takes off each article, by their indexes; never zero.
    pub(super) discounts: BTreeMap<(usize, usize), Money>,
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
#[derive(Clone, Copy)]
struct StackedPromotion {
    index: usize,
    quantity: Quantity,
}

/// The amount that a competing promotion would take off one piece.
#[derive(Clone, Copy)]
struct PieceOffer {
    index: usize,
    off: PreciseAmount,
}

/// The highest offers for one piece. The exclusive one is held apart, because nothing stacks on it.
#[derive(Clone, Copy, Default)]
struct BestOffers {
    open: Option<PieceOffer>,
    exclusive: Option<PieceOffer>,
}

struct Allocator<'t, 'a> {
    table: &'t PieceTable<'a>,
    allocation: Allocation,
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
    let mut allocator = Allocator::new(table);
    let mut competing = Vec::new();
    let mut stacking = Vec::new();
    let mut late = Vec::new();
    for (index, active) in table.active.iter().enumerate() {
        match (active.promotion.combine, &active.deal) {
            (CombineMode::Stack, Deal::Together(percent, max)) if percent.of(table.sum_of(active)) > precise(*max) => {
                late.push(index);
            }
            (CombineMode::Stack, _) => {
                for &(piece, quantity) in &active.reach {
                    let has_room = allocator.stacks[piece].len() < STACKS_MAX;
                    if has_room {
                        allocator.stacks[piece].push(StackedPromotion { index, quantity });
                    }
                    allocator.allocation.is_cheapest &= has_room;
                }
                stacking.push(index);
            }
            _ if admitted(active) => competing.push(index),
            _ => {}
        }
    }

    for rivals in competing.chunk_by(|a, b| table.active[*a].promotion.priority == table.active[*b].promotion.priority)
    {
        allocator.compete(rivals);
    }
    allocator.stack();
    allocator.round(competing.into_iter().chain(stacking));

    allocator.allocation.has_late_sums = !late.is_empty();
    for index in late {
        allocator.take_sum(index);
    }
    allocator.allocation
}

impl PieceTable<'_> {
    fn sum_of(&self, active: &ActivePromotion<'_>) -> PreciseAmount {
        active.reach.iter().map(|(piece, _)| precise(self.pieces[*piece].regular)).sum()
    }

    fn singles<'s>(&'s self, active: &'s ActivePromotion<'_>) -> impl Iterator<Item = usize> + 's {
        active.reach.iter().map(|(piece, _)| *piece).filter(|piece| self.pieces[*piece].is_single)
    }

    /// Lists the stacking promotions that go on top of a set. A set is one thing, so they must be for all its goods.
    fn stacking_on_set(&self, set: &ActivePromotion<'_>) -> Vec<usize> {
        let mut covering = Vec::new();
        for (index, other) in self.active.iter().enumerate() {
            let reaches = |piece| other.reach.binary_search(&(piece, Quantity::ONE)).is_ok();
            if other.promotion.combine == CombineMode::Stack && self.singles(set).all(reaches) {
                covering.push(index);
            }
        }
        covering
    }

    /// Whether the basket has the pieces for one set, if no other promotion takes any.
    pub(super) fn has_enough(&self, active: &ActivePromotion<'_>, set: &DealSet<'_>) -> bool {
        let has = |goods: &super::PromotionGoods, piece: &usize| goods.has(self.articles[self.pieces[*piece].article]);
        self.singles(active).count() >= set.parts.iter().map(|part| part.count as usize).sum()
            && set
                .parts
                .iter()
                .all(|part| self.singles(active).filter(|piece| has(part.goods, piece)).count() >= part.count as usize)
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
        for (part, more) in parts.iter_mut().zip(more) {
            *part += more;
        }
    }
    parts
}

impl<'t, 'a> Allocator<'t, 'a> {
    fn new(table: &'t PieceTable<'a>) -> Self {
        let pieces = &table.pieces;
        let room =
            table.pieces_of.iter().map(|own| pieces[own.clone()].iter().map(|piece| piece.regular - piece.floor).sum());
        let discounts = BTreeMap::new();
        let sets = BTreeMap::new();
        let winners = vec![None; pieces.len()];
        Allocator {
            table,
            allocation: Allocation {
                discounts,
                winners,
                sets,
                room: room.collect(),
                has_late_sums: false,
                is_cheapest: true,
            },
            stacks: vec![Vec::new(); pieces.len()],
            stacks_of_sets: BTreeMap::new(),
            net: pieces.iter().map(|piece| precise(piece.regular)).collect(),
            exact: vec![Vec::new(); table.active.len()],
        }
    }

    /// The amount that a stacking promotion would take off a piece that costs `net` so far.
    fn stacked_discount(&self, stacked: StackedPromotion, piece: usize, net: PreciseAmount) -> PreciseAmount {
        let StackedPromotion { index, quantity } = stacked;
        match self.table.active[index].deal {
            Deal::Each(PriceReduction::Percent(percent)) | Deal::Together(percent, _) => {
                part_of(percent.of(net), quantity, self.table.pieces[piece].quantity)
            }
            Deal::Each(PriceReduction::Amount(amount)) => part_of(precise(amount), quantity, Quantity::ONE),
            // `Promotion::check` does not let these stack.
            Deal::Each(PriceReduction::Price(_)) | Deal::Sets(_) => 0,
        }
    }

    /// The cost of a piece after `off`, with nothing on top.
    fn cost_after(&self, piece: usize, off: PreciseAmount) -> PreciseAmount {
        (self.net[piece] - off).max(precise(self.table.pieces[piece].floor))
    }

    /// The final cost of a piece outside any set, after `off` and all promotions that stack.
    fn stacked_cost_after(&self, piece: usize, off: PreciseAmount) -> PreciseAmount {
        let floor = precise(self.table.pieces[piece].floor);
        let mut net = self.cost_after(piece, off);
        for &stacked in &self.stacks[piece] {
            net = (net - self.stacked_discount(stacked, piece, net)).max(floor);
        }
        net
    }

    /// Whether a stacking promotion goes on top of what the piece has got.
    fn is_open_to(&self, piece: usize, stacking: usize) -> bool {
        self.allocation.winners[piece].is_none_or(|winner| {
            self.table.active[winner].promotion.combine != CombineMode::Exclusive
                && self.stacks_of_sets.get(&winner).is_none_or(|all| all.contains(&stacking))
        })
    }

    /// Finds the most that one of the `rivals` takes off each piece.
    fn best_offers(&self, rivals: &[usize]) -> Vec<BestOffers> {
        let table = self.table;
        let mut best = vec![BestOffers::default(); table.pieces.len()];
        for &index in rivals {
            let active = &table.active[index];
            let sum = if matches!(active.deal, Deal::Together(..)) { table.sum_of(active) } else { 0 };
            for &(piece, quantity) in active.reach.iter().filter(|(piece, _)| self.allocation.winners[*piece].is_none())
            {
                let own = &table.pieces[piece];
                let article = table.articles[table.pieces[piece].article];
                let each = |by: PriceReduction| {
                    part_of(precise(by.off(article, own.quantity, own.regular)), quantity, own.quantity)
                };
                let off = match active.deal {
                    Deal::Each(_) if active.promotion.id == CARD_PRICE => {
                        table.basket.card_price(article).map_or(0, |price| each(PriceReduction::Price(price)))
                    }
                    Deal::Each(by) => each(by),
                    Deal::Together(percent, max) if percent.of(sum) > precise(max) => {
                        precise(max) * PreciseAmount::from(own.regular.minor()) / (sum / PENNY)
                    }
                    Deal::Together(percent, _) => percent.of(precise(own.regular)),
                    Deal::Sets(_) => break,
                };

                let highest = if active.is_exclusive() { &mut best[piece].exclusive } else { &mut best[piece].open };
                if off > highest.map_or(0, |offer| offer.off) {
                    *highest = Some(PieceOffer { index, off });
                }
            }
        }
        best
    }

    /// Returns the least that a piece costs outside any set, and the offer that makes it so.
    fn cheapest_alone(&self, piece: usize, offers: BestOffers) -> (PreciseAmount, Option<PieceOffer>) {
        let mut least = self.stacked_cost_after(piece, 0);
        let mut winner = None;
        if let Some(offer) = offers.open {
            let cost = self.stacked_cost_after(piece, offer.off);
            if cost < least {
                least = cost;
                winner = Some(offer);
            }
        }
        if let Some(offer) = offers.exclusive {
            let cost = self.cost_after(piece, offer.off);
            if cost < least {
                least = cost;
                winner = Some(offer);
            }
        }
        (least, winner)
    }

    /// Shares out the free pieces among promotions of one priority: sets first, then offers for single pieces.
    fn compete(&mut self, rivals: &[usize]) {
        let best_offers = self.best_offers(rivals).into_iter().enumerate();
        let (costs, offers): (Vec<_>, Vec<_>) =
            best_offers.map(|(piece, offers)| self.cheapest_alone(piece, offers)).unzip();
        self.make_sets(rivals, &costs);

        for (piece, offer) in offers.into_iter().enumerate() {
            if let Some(offer) = offer
                && self.allocation.winners[piece].is_none()
            {
                self.allocation.winners[piece] = Some(offer.index);
                self.take(offer.index, piece, offer.off);
            }
        }
    }

    /// Returns whether all of `off` could be taken.
    fn take(&mut self, index: usize, piece: usize, off: PreciseAmount) -> bool {
        let taken = off.min(self.net[piece] - precise(self.table.pieces[piece].floor));
        self.net[piece] -= taken;
        self.exact[index].push((piece, taken));
        taken == off
    }

    fn make_sets(&mut self, rivals: &[usize], costs_alone: &[PreciseAmount]) {
        let table = self.table;
        let mut kinds: Vec<(usize, &DealSet<'_>)> = Vec::new();
        let mut fits: Vec<Vec<SetSlot>> = vec![Vec::new(); table.pieces.len()];
        for &index in rivals {
            let active = &table.active[index];
            let Deal::Sets(set) = &active.deal else { continue };
            if !table.has_enough(active, set) {
                continue;
            }
            for piece in table.singles(active).filter(|piece| self.allocation.winners[*piece].is_none()) {
                let parts = set.parts.iter().enumerate();
                let parts = parts.filter(|(_, part)| part.goods.has(table.articles[table.pieces[piece].article]));
                fits[piece].extend(parts.map(|(part, _)| SetSlot { shape: kinds.len(), part }));
            }
            self.stacks_of_sets.insert(index, table.stacking_on_set(active));
            kinds.push((index, set));
        }

        let shape = |(index, set): &(usize, &DealSet<'_>)| SetShape {
            counts: set.parts.iter().map(|part| part.count).collect(),
            sets_max: table.active[*index].promotion.limits.receipt,
        };
        let shapes: Vec<SetShape> = kinds.iter().map(shape).collect();
        let (chosen, is_exact) = search::best(&shapes, &fits, |piece, SetSlot { shape, part }, place| {
            let (index, set) = kinds[shape];
            let regular = table.pieces[piece].regular;
            // Each piece bears an equal share of the charge, so that sets that are still open compare fairly.
            let charge = precise(set.charge) / PreciseAmount::from(shapes[shape].counts.iter().sum::<u32>());
            let net = precise(regular - set.parts[part].off(place, regular)) + charge;

            // A set that gains nothing but the rounding of those shares is not made.
            costs_alone[piece] - self.stacked_cost_in_set(index, piece, net) - PENNY / 1_000_000_000
        });
        self.allocation.is_cheapest &= is_exact;
        self.make_chosen_sets(kinds, chosen);
    }

    /// The final cost of a piece that costs `net` in a set of the promotion `index`.
    fn stacked_cost_in_set(&self, index: usize, piece: usize, mut net: PreciseAmount) -> PreciseAmount {
        if self.table.active[index].is_exclusive() {
            return net;
        }
        for &stacked in &self.stacks[piece] {
            if self.stacks_of_sets[&index].contains(&stacked.index) {
                net -= self.stacked_discount(stacked, piece, net);
            }
        }
        net
    }

    /// Groups the pieces into sets. `chosen` has the slot that the search found for each piece.
    fn make_chosen_sets(&mut self, kinds: Vec<(usize, &DealSet<'_>)>, chosen: Vec<Option<SetSlot>>) {
        let mut members: BTreeMap<SetSlot, Vec<usize>> = BTreeMap::new();
        for (piece, slot) in chosen.into_iter().enumerate() {
            if let Some(slot) = slot {
                members.entry(slot).or_default().push(piece);
            }
        }

        for (shape, (index, set)) in kinds.into_iter().enumerate() {
            let sets = members.get(&SetSlot { shape, part: 0 }).map_or(0, Vec::len) / set.parts[0].count as usize;
            for nth in 0..sets {
                let of_part =
                    |(part, count): (usize, usize)| &members[&SetSlot { shape, part }][nth * count..][..count];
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
            self.allocation.is_cheapest = false;
            return;
        }

        let weights: Vec<Money> = all.iter().map(|piece| pieces[*piece].regular).collect();
        let rooms: Vec<Money> = all.iter().map(|piece| pieces[*piece].regular - pieces[*piece].floor).collect();
        self.allocation.is_cheapest &= off <= rooms.iter().copied().sum();
        for (piece, part) in all.into_iter().zip(share_out(off, &weights, &rooms)) {
            self.allocation.winners[piece] = Some(index);
            self.take(index, piece, precise(part));
        }
        *self.allocation.sets.entry(index).or_default() += 1;
    }

    fn stack(&mut self) {
        for (piece, stacks) in std::mem::take(&mut self.stacks).into_iter().enumerate() {
            let is_in_set =
                self.allocation.winners[piece].is_some_and(|winner| self.allocation.sets.contains_key(&winner));
            for stacked in stacks {
                if self.is_open_to(piece, stacked.index) {
                    let is_whole =
                        self.take(stacked.index, piece, self.stacked_discount(stacked, piece, self.net[piece]));
                    self.allocation.is_cheapest &= is_whole || !is_in_set;
                }
            }
        }
    }

    /// Adds up what a promotion takes off the pieces of each article.
    fn sums_by_article(&self, index: usize) -> BTreeMap<usize, PreciseAmount> {
        let mut sums: BTreeMap<usize, PreciseAmount> = BTreeMap::new();
        for &(piece, off) in &self.exact[index] {
            if off > 0 {
                *sums.entry(self.table.pieces[piece].article).or_default() += off;
            }
        }
        sums
    }

    /// Whole pennies first; then the running sum of the rest is rounded, so that the total is rounded only once.
    fn round(&mut self, promotions: impl Iterator<Item = usize>) {
        let by_article = |index| (index, self.sums_by_article(index));
        let (whole, others): (Vec<_>, Vec<_>) =
            promotions.map(by_article).partition(|(_, sums)| sums.values().all(|sum| sum % PENNY == 0));
        for (index, sums) in whole {
            for (article, sum) in sums {
                self.grant(index, article, rounding::half_down(sum, PENNY));
            }
        }

        let mut exact = 0;
        let mut granted = Money::ZERO;
        for (index, sums) in others {
            exact += sums.values().sum::<PreciseAmount>();
            let weights = sums.iter().map(|(article, sum)| (*article, rounding::half_down(*sum, PENNY / 10_000)));
            granted +=
                self.grant_spread(index, rounding::half_down(exact, PENNY) - granted, &weights.collect::<Vec<_>>());
        }
        self.allocation.is_cheapest &= granted == rounding::half_down(exact, PENNY);
    }

    fn grant(&mut self, index: usize, article: usize, amount: Money) {
        if amount.is_positive() {
            self.allocation.room[article] -= amount;
            self.allocation.discounts.insert((index, article), amount);
        }
    }

    /// Spreads `total` over articles by their weights. Returns how much of it they had room for.
    fn grant_spread(&mut self, index: usize, total: Money, weights: &[(usize, Money)]) -> Money {
        let rooms: Vec<Money> = weights.iter().map(|(article, _)| self.allocation.room[*article]).collect();
        let parts = share_out(total, &weights.iter().map(|(_, weight)| *weight).collect::<Vec<_>>(), &rooms);
        for ((article, _), part) in weights.iter().zip(&parts) {
            self.grant(index, *article, *part);
        }
        parts.into_iter().sum()
    }

    /// A sum comes off whatever has no exclusive promotion, in sets too.
    fn take_sum(&mut self, index: usize) {
        let table = self.table;
        let active = &self.table.active[index];
        let Deal::Together(percent, max) = active.deal else { return };
        let is_exclusive = |winner: usize| table.active[winner].is_exclusive();
        let mut left: BTreeMap<usize, PreciseAmount> = BTreeMap::new();
        for &(piece, _) in
            active.reach.iter().filter(|(piece, _)| !self.allocation.winners[*piece].is_some_and(is_exclusive))
        {
            *left.entry(table.pieces[piece].article).or_default() += self.net[piece];
        }

        let wanted = rounding::half_down(percent.of(left.values().sum()), PENNY).min(max);
        let weights: Vec<_> =
            left.into_iter().map(|(article, net)| (article, rounding::half_down(net, PENNY))).collect();
        self.allocation.is_cheapest &= self.grant_spread(index, wanted, &weights) == max;
    }
}
