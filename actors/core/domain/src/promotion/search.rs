//! Which pieces go into which sets, so that the customer gains most.
//!
//! Pieces are taken from the dearest down. Each stays out or fills the next place of one set, and what that gains does
//! not depend on the set's other pieces. So of all ways that leave the sets equally full only the best matters, and the
//! search is exact while few sets compete for the same pieces. Past its budget it keeps the most promising ways.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use super::deal::PreciseAmount;

/// Ways that are tried, over all pieces: a few milliseconds.
const TRIES_MAX: usize = 100_000;
const WAYS_AT_ONCE: std::ops::RangeInclusive<usize> = 4..=2_048;

/// A kind of set.
pub(super) struct SetShape {
    /// The pieces of each part.
    pub(super) counts: Vec<u32>,
    pub(super) sets_max: Option<u32>,
}

/// A part of a shape, by their indexes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SetSlot {
    pub(super) shape: usize,
    pub(super) part: usize,
}

/// Where one piece went.
#[derive(Clone, Copy)]
struct SearchStep {
    /// The index of the way that this step continues.
    previous_way: usize,
    /// `None` if the piece stays out of all sets.
    slot: Option<SetSlot>,
}

/// A possible step, with the key and the gain of the way to which it leads.
struct Candidate {
    key: u64,
    gain: PreciseAmount,
    step: SearchStep,
}

/// One way to place the pieces so far.
struct Assignment {
    /// For each part, the pieces that it has got. Without a limit, whole sets are not counted.
    filled: Vec<u32>,
    /// The [`digest`] of `filled`.
    key: u64,
    gain: PreciseAmount,
}

/// Hashes the counts that begin at `first`. Digests of stretches add up, so a step need not read or copy the whole of a
/// way. If two ways ever had the same one, a combination would be missed, alike on every node.
fn digest(first: usize, filled: &[u32]) -> u64 {
    let weight = |at: usize| {
        let mixed = (at as u64 + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let mixed = (mixed ^ mixed >> 30).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        (mixed ^ mixed >> 27).wrapping_mul(0x94D0_49BB_1331_11EB) ^ mixed >> 31
    };
    (first..).zip(filled).fold(0, |sum: u64, (at, count)| sum.wrapping_add(weight(at).wrapping_mul((*count).into())))
}

/// `fits` has the slots into which each piece may go. `gain` is asked with a piece, its slot and its place in the part.
/// Returns the slot of each piece, and whether no way was left out. All sets are whole.
pub(super) fn best(
    shapes: &[SetShape],
    fits: &[Vec<SetSlot>],
    gain: impl Fn(usize, SetSlot, u32) -> PreciseAmount,
) -> (Vec<Option<SetSlot>>, bool) {
    let choices: usize = fits.iter().filter(|slots| !slots.is_empty()).map(|slots| slots.len() + 1).sum();
    let ways_max = (TRIES_MAX / choices.max(1)).clamp(*WAYS_AT_ONCE.start(), *WAYS_AT_ONCE.end());

    let families = families(shapes.len(), fits);
    let family_of = |piece: &usize| families[fits[*piece][0].shape];
    let mut pieces: Vec<usize> = (0..fits.len()).filter(|piece| !fits[*piece].is_empty()).collect();
    pieces.sort_by_key(family_of);

    let mut chosen = vec![None; fits.len()];
    let mut is_exact = true;
    for pieces in pieces.chunk_by(|a, b| family_of(a) == family_of(b)) {
        let mut search = SetSearch::new(shapes, pieces.iter().map(|piece| &fits[*piece]));
        for &piece in pieces {
            is_exact &= search.add_piece(&fits[piece], |slot, place| gain(piece, slot, place), ways_max);
        }
        // No set can be completed any more, so one way is left.
        let mut way = 0;
        for (&piece, steps) in pieces.iter().zip(&search.steps).rev() {
            chosen[piece] = steps[way].slot;
            way = steps[way].previous_way;
        }
    }
    (chosen, is_exact)
}

/// Returns the family of each shape. Shapes that share no piece, not even through others, are searched apart.
fn families(shape_count: usize, fits: &[Vec<SetSlot>]) -> Vec<usize> {
    let mut families: Vec<usize> = (0..shape_count).collect();
    for slots in fits {
        for pair in slots.windows(2) {
            let one = families[pair[0].shape];
            let other = families[pair[1].shape];
            if one != other {
                for family in families.iter_mut().filter(|family| **family == other) {
                    *family = one;
                }
            }
        }
    }
    families
}

struct SetSearch<'a> {
    shapes: &'a [SetShape],
    /// Where the parts of each shape begin in `filled` and `left`.
    first: Vec<usize>,
    /// For each part, the pieces that are still to come.
    left: Vec<u32>,
    ways: Vec<Assignment>,
    steps: Vec<Vec<SearchStep>>,
}

impl<'a> SetSearch<'a> {
    fn new<'b>(shapes: &'a [SetShape], fits: impl Iterator<Item = &'b Vec<SetSlot>>) -> SetSearch<'a> {
        let mut first = vec![usize::MAX; shapes.len()];
        let mut left = Vec::new();
        for &SetSlot { shape, part } in fits.flatten() {
            if first[shape] == usize::MAX {
                first[shape] = left.len();
                left.resize(left.len() + shapes[shape].counts.len(), 0);
            }
            left[first[shape] + part] += 1;
        }
        let ways = vec![Assignment { filled: vec![0; left.len()], key: 0, gain: 0 }];
        SetSearch { shapes, first, left, ways, steps: Vec::new() }
    }

    /// Continues every way with one more piece. Returns whether all ways were kept.
    fn add_piece(&mut self, slots: &[SetSlot], gain: impl Fn(SetSlot, u32) -> PreciseAmount, ways_max: usize) -> bool {
        for slot in slots {
            self.left[self.first[slot.shape] + slot.part] -= 1;
        }
        let mut shapes: Vec<usize> = slots.iter().map(|slot| slot.shape).collect();
        shapes.dedup();

        let mut candidates = self.candidates(slots, &shapes, gain);
        // Of equal ways the first is kept, so one more piece leaves the sets of the earlier ones as they are.
        candidates
            .sort_unstable_by_key(|&Candidate { key, gain, step }| (key, Reverse(gain), step.slot, step.previous_way));
        candidates.dedup_by_key(|candidate| candidate.key);
        let is_exact = candidates.len() <= ways_max;
        if !is_exact {
            // The first has no open set, so that there is always a way to end.
            candidates[1..].sort_unstable_by_key(|candidate| (Reverse(candidate.gain), candidate.key));
            candidates.truncate(ways_max);
        }

        self.ways = candidates.iter().map(|candidate| self.way_after(candidate, &shapes)).collect();
        self.steps.push(candidates.iter().map(|candidate| candidate.step).collect());
        is_exact
    }

    fn way_after(&self, candidate: &Candidate, shapes: &[usize]) -> Assignment {
        let mut filled = self.ways[candidate.step.previous_way].filled.clone();
        if let Some(slot) = candidate.step.slot {
            filled[self.first[slot.shape] + slot.part] += 1;
        }
        for &shape in shapes {
            self.can_end(shape, &mut filled[self.parts(shape)]);
        }
        Assignment { filled, key: candidate.key, gain: candidate.gain }
    }

    /// Lists the steps after which the open sets of `shapes`, those of the slots, can still end.
    fn candidates(
        &self,
        slots: &[SetSlot],
        shapes: &[usize],
        gain: impl Fn(SetSlot, u32) -> PreciseAmount,
    ) -> Vec<Candidate> {
        let mut candidates = Vec::new();
        let mut after = Vec::new();
        let mut gains = BTreeMap::new();
        for (index, way) in self.ways.iter().enumerate() {
            // What the piece changes of the key in one shape, if it goes into this part or into none.
            let mut change = |shape: usize, part: Option<usize>| {
                let first = self.first[shape];
                let before = &way.filled[self.parts(shape)];
                before.clone_into(&mut after);
                if let Some(part) = part {
                    after[part] += 1;
                }
                self.can_end(shape, &mut after).then(|| digest(first, &after).wrapping_sub(digest(first, before)))
            };
            let outside: Vec<(usize, Option<u64>)> = shapes.iter().map(|&shape| (shape, change(shape, None))).collect();
            let key_without = |skipped: Option<usize>| {
                let mut others = outside.iter().filter(|(shape, _)| Some(*shape) != skipped);
                others.try_fold(way.key, |key, (_, change)| Some(key.wrapping_add((*change)?)))
            };

            if let Some(key) = key_without(None) {
                let step = SearchStep { previous_way: index, slot: None };
                candidates.push(Candidate { key, gain: way.gain, step });
            }
            for &slot in slots {
                let SetSlot { shape, part } = slot;
                let Some((key, change)) = key_without(Some(shape)).zip(change(shape, Some(part))) else { continue };
                let place = way.filled[self.first[shape] + part] % self.shapes[shape].counts[part];
                let more = *gains.entry((slot, place)).or_insert_with(|| gain(slot, place));
                let step = SearchStep { previous_way: index, slot: Some(slot) };
                candidates.push(Candidate { key: key.wrapping_add(change), gain: way.gain + more, step });
            }
        }
        candidates
    }

    fn parts(&self, shape: usize) -> Range<usize> {
        self.first[shape]..self.first[shape] + self.shapes[shape].counts.len()
    }

    /// Whether the open sets of a shape, whose parts have `filled`, can still be completed. Forgets what no longer
    /// matters about it.
    fn can_end(&self, shape: usize, filled: &mut [u32]) -> bool {
        if filled.iter().all(|count| *count == 0) {
            return true;
        }
        let SetShape { counts, sets_max } = &self.shapes[shape];
        let left = &self.left[self.parts(shape)];
        let begun = filled.iter().zip(counts).map(|(filled, count)| filled.div_ceil(*count)).max().unwrap_or(0);
        let can_end = (0..counts.len()).all(|part| begun * counts[part] <= filled[part] + left[part]);
        if sets_max.is_none() || left.iter().all(|left| *left == 0) {
            let whole = filled.iter().zip(counts).map(|(filled, count)| filled / count).min().unwrap_or(0);
            for (filled, count) in filled.iter_mut().zip(counts) {
                *filled -= whole * count;
            }
        }
        can_end && sets_max.is_none_or(|max| begun <= max)
    }
}
