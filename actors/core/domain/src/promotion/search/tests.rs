//! Both methods of search against an exhaustive one, and against each other.

use std::collections::BTreeMap;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::packing::{PackingOption, pack};
use super::*;

/// A promotion that makes sets. Its amounts are in pennies, and small so that ties are common.
#[derive(Clone, Debug)]
struct RandomOffer {
    counts: Vec<u32>,
    /// This many pieces of the first part keep their price.
    paid: u32,
    charge: i128,
    sets_max: Option<u32>,
}

#[derive(Clone, Debug)]
struct RandomPiece {
    price: i128,
    saved_alone: i128,
    slots: Vec<SetSlot>,
}

#[derive(Debug)]
struct RandomSale {
    offers: Vec<RandomOffer>,
    pieces: Vec<RandomPiece>,
}

impl RandomOffer {
    fn shape(&self) -> SetShape {
        let may_lack = if self.counts.len() == 1 && self.paid > 0 { self.counts[0] - self.paid - 1 } else { 0 };
        SetShape { counts: self.counts.clone(), may_lack, sets_max: self.sets_max }
    }
}

fn random_sale(offer_count: usize, piece_count: usize) -> impl Strategy<Value = RandomSale> {
    let offer = (vec(1..4_u32, 1..3), 0..3_u32, -3..12_i128, proptest::option::weighted(0.3, 1..3_u32))
        .prop_map(|(counts, paid, charge, sets_max)| RandomOffer { paid: paid % counts[0], counts, charge, sets_max });
    let slot = (0..offer_count, 0..2_usize).prop_map(|(shape, part)| SetSlot { shape, part });
    let piece = (1..20_i128, 0..6_i128, vec(slot, 1..4)).prop_map(|(price, saved_alone, slots)| RandomPiece {
        price,
        saved_alone,
        slots,
    });
    (vec(offer, offer_count), vec((piece, 1..4_usize), piece_count)).prop_map(move |(offers, lines)| {
        let mut pieces: Vec<_> = lines.into_iter().flat_map(|(piece, count)| vec![piece; count]).collect();
        pieces.truncate(piece_count);
        pieces.sort_by_key(|piece| -piece.price);
        for piece in &mut pieces {
            for slot in &mut piece.slots {
                slot.part %= offers[slot.shape].counts.len();
            }
            piece.slots.sort();
            piece.slots.dedup();
        }
        RandomSale { offers, pieces }
    })
}

impl RandomSale {
    fn gain(&self, piece: usize, slot: SetSlot, place: u32) -> PreciseAmount {
        let offer = &self.offers[slot.shape];
        let piece = &self.pieces[piece];
        let off = if slot.part == 0 && place < offer.paid { 0 } else { piece.price };
        (off - piece.saved_alone) * PENNY - offer.charge * PENNY / i128::from(offer.shape().size())
    }

    /// The gain in thousandths of a penny, or `None` if the slots do not make allowed sets.
    fn value(&self, slots: &[Option<SetSlot>]) -> Option<i128> {
        let mut filled: BTreeMap<SetSlot, u32> = BTreeMap::new();
        let mut gain = 0;
        for (piece, slot) in slots.iter().enumerate() {
            let Some(slot) = *slot else { continue };
            assert!(self.pieces[piece].slots.contains(&slot));
            let count = filled.entry(slot).or_default();
            gain += self.gain(piece, slot, *count % self.offers[slot.shape].counts[slot.part]);
            *count += 1;
        }
        let is_allowed = self.offers.iter().enumerate().all(|(shape, offer)| {
            let got = |part: usize| filled.get(&SetSlot { shape, part }).copied().unwrap_or(0);
            let sets = got(0).div_ceil(offer.counts[0]);
            let is_full =
                |part| (got(part)..=got(part) + offer.shape().may_lack).contains(&(sets * offer.counts[part]));
            offer.sets_max.is_none_or(|max| sets <= max) && (0..offer.counts.len()).all(is_full)
        });
        is_allowed.then_some((gain + PENNY / 2_000) / (PENNY / 1_000))
    }

    /// Tries every slot for every piece that follows those `placed`.
    fn exhaustive(&self, placed: &[Option<SetSlot>]) -> Option<i128> {
        let Some(piece) = self.pieces.get(placed.len()) else { return self.value(placed) };
        let slots = piece.slots.iter().copied().map(Some).chain([None]);
        slots.filter_map(|slot| self.exhaustive(&[placed, &[slot]].concat())).max()
    }

    fn search(&self, method: impl Fn(&SetProblem<'_>, &[usize]) -> Option<SlotChoice>) -> Option<SlotChoice> {
        let shapes: Vec<_> = self.offers.iter().map(RandomOffer::shape).collect();
        let slots: Vec<_> = self.pieces.iter().map(|piece| piece.slots.clone()).collect();
        let gain = |piece, slot, place| self.gain(piece, slot, place);
        let pieces: Vec<usize> = (0..slots.len()).collect();
        method(&SetProblem { shapes: &shapes, slots_by_piece: &slots, gain: &gain }, &pieces)
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    #[ignore = "slow"]
    fn both_methods_find_what_an_exhaustive_search_finds(sale in random_sale(4, 8)) {
        let most = sale.exhaustive(&[]);
        let swept = sale.search(|problem, pieces| sweep::exact(problem, pieces, usize::MAX)).unwrap();
        prop_assert_eq!(sale.value(&swept.slots), most);

        let packed = sale.search(listing::list_and_pack).unwrap();
        if packed.is_exact {
            prop_assert_eq!(sale.value(&packed.slots), most);
        } else {
            prop_assert!(sale.value(&packed.slots).is_some());
            prop_assert!(sale.offers.iter().any(|offer| offer.shape().may_lack > 0));
        }
    }

    #[test]
    #[ignore = "slow"]
    fn a_proved_packing_of_a_longer_sale_gains_what_an_unlimited_sweep_does(sale in random_sale(9, 26)) {
        let packed = sale.search(listing::list_and_pack).filter(|packed| packed.is_exact);
        prop_assume!(packed.is_some());
        let swept = sale.search(|problem, pieces| sweep::exact(problem, pieces, usize::MAX)).unwrap();
        prop_assert_eq!(sale.value(&packed.unwrap().slots).unwrap(), sale.value(&swept.slots).unwrap());
    }
}

#[test]
fn a_packing_at_its_limit_keeps_the_best_so_far_and_says_so() {
    let option = |id: usize, gain: i128| PackingOption { id, needs: vec![id, id + 1], gain };
    let options = [option(0, 2_000), option(1, 3_000), option(2, 2_000)];

    let stopped = pack(&options, vec![1; 4], 0);
    assert_eq!(stopped.ids, [1]);
    assert!(!stopped.is_exact);

    let mut finished = pack(&options, vec![1; 4], 10_000);
    finished.ids.sort_unstable();
    assert_eq!(finished.ids, [0, 2]);
    assert!(finished.is_exact);
}
