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
pub(super) type Slot = (usize, usize);

/// The way before a piece, and where the piece went.
type SearchStep = (usize, Option<Slot>);

struct Assignment {
    /// For each part, the pieces that it has got. Without a limit, whole sets are not counted.
    form_data: Vec<u32>,
    /// The [`digest`] of `filled`.
    key: u64,
    gain: PreciseAmount,
}

/// Of counts that begin at `first`. Digests of stretches add up, so a step need not read or copy the whole of a way. If
/// two ways ever had the same one, a combination would be missed, alike on every node.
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
    fits: &[Vec<Slot>],
    gain: impl Fn(usize, Slot, u32) -> PreciseAmount,
) -> (Vec<Option<Slot>>, bool) {
    let choices: usize = fits.iter().filter(|slots| !slots.is_empty()).map(|slots| slots.len() + 1).sum();
    let ways_max = (TRIES_MAX / choices.max(1)).clamp(*WAYS_AT_ONCE.start(), *WAYS_AT_ONCE.end());
    // Shapes that share no piece, not even through others, are searched apart.
    let mut family: Vec<usize> = (0..shapes.len()).collect();
    for slots in fits {
        for pair in slots.windows(2) {
            let one = family[pair[0].0];
            let other = family[pair[1].0];
            if one != other {
                family.iter_mut().filter(|member| **member == other).for_each(|member| *member = one);
            }
        }
    }
    let mut pieces: Vec<usize> = (0..fits.len()).filter(|piece| !fits[*piece].is_empty()).collect();
    pieces.sort_by_key(|piece| family[fits[*piece][0].0]);
    let mut chosen = vec![None; fits.len()];
    let mut is_exact = true;
    for pieces in pieces.chunk_by(|a, b| family[fits[*a][0].0] == family[fits[*b][0].0]) {
        let mut search = SetSearch::new(shapes, pieces.iter().map(|piece| &fits[*piece]));
        for &piece in pieces {
            is_exact &= search.take(&fits[piece], |slot, place| gain(piece, slot, place), ways_max);
        }
        // No set can be completed any more, so one way is left.
        let mut way = 0;
        for (&piece, steps) in pieces.iter().zip(&search.steps).rev() {
            (way, chosen[piece]) = steps[way];
        }
    }
    (chosen, is_exact)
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
    fn new<'b>(shapes: &'a [SetShape], fits: impl Iterator<Item = &'b Vec<Slot>>) -> SetSearch<'a> {
        let mut first = vec![usize::MAX; shapes.len()];
        let mut left = Vec::new();
        for &(shape, part) in fits.flatten() {
            if first[shape] == usize::MAX {
                first[shape] = left.len();
                left.resize(left.len() + shapes[shape].counts.len(), 0);
            }
            left[first[shape] + part] += 1;
        }
        let ways = vec![Assignment { form_data: vec![0; left.len()], key: 0, gain: 0 }];
        SetSearch { shapes, first, left, ways, steps: Vec::new() }
    }

    /// Returns whether all ways were kept.
    fn take(&mut self, slots: &[Slot], gain: impl Fn(Slot, u32) -> PreciseAmount, ways_max: usize) -> bool {
        slots.iter().for_each(|(shape, part)| self.left[self.first[*shape] + part] -= 1);
        let mut shapes: Vec<usize> = slots.iter().map(|(shape, _)| *shape).collect();
        shapes.dedup();
        let mut next = self.tries(slots, &shapes, gain);
        // Of equal ways the first is kept, so one more piece leaves the sets of the earlier ones as they are.
        next.sort_unstable_by_key(|&(key, gain, (way, slot))| (key, Reverse(gain), slot, way));
        next.dedup_by_key(|(key, ..)| *key);
        let is_exact = next.len() <= ways_max;
        if !is_exact {
            // The first has no open set, so that there is always a way to end.
            next[1..].sort_unstable_by_key(|&(key, gain, _)| (Reverse(gain), key));
            next.truncate(ways_max);
        }
        let made = |&(key, gain, (before, slot)): &(u64, PreciseAmount, SearchStep)| {
            let mut form_data = self.ways[before].form_data.clone();
            slot.into_iter().for_each(|(shape, part)| form_data[self.first[shape] + part] += 1);
            for &shape in &shapes {
                self.can_end(shape, &mut form_data[self.parts(shape)]);
            }
            Assignment { form_data, key, gain }
        };
        self.ways = next.iter().map(made).collect();
        self.steps.push(next.iter().map(|(.., step)| *step).collect());
        is_exact
    }

    /// The key and the gain of each step after which the open sets of `shapes`, those of the slots, can still end.
    fn tries(
        &self,
        slots: &[Slot],
        shapes: &[usize],
        gain: impl Fn(Slot, u32) -> PreciseAmount,
    ) -> Vec<(u64, PreciseAmount, SearchStep)> {
        let mut tries = Vec::new();
        let mut own = Vec::new();
        let mut gains = BTreeMap::new();
        for (index, way) in self.ways.iter().enumerate() {
            // What the piece changes of the key in one shape, if it goes into this part or into none.
            let mut change = |shape: usize, part: Option<usize>| {
                let first = self.first[shape];
                let before = &way.form_data[self.parts(shape)];
                before.clone_into(&mut own);
                part.into_iter().for_each(|part| own[part] += 1);
                self.can_end(shape, &mut own).then(|| digest(first, &own).wrapping_sub(digest(first, before)))
            };
            let outside: Vec<(usize, Option<u64>)> = shapes.iter().map(|&shape| (shape, change(shape, None))).collect();
            let key_without = |skipped: Option<usize>| {
                let mut others = outside.iter().filter(|(shape, _)| Some(*shape) != skipped);
                others.try_fold(way.key, |key, (_, change)| Some(key.wrapping_add((*change)?)))
            };
            tries.extend(key_without(None).map(|key| (key, way.gain, (index, None))));
            for &slot @ (shape, part) in slots {
                let Some((key, change)) = key_without(Some(shape)).zip(change(shape, Some(part))) else { continue };
                let place = way.form_data[self.first[shape] + part] % self.shapes[shape].counts[part];
                let more = *gains.entry((slot, place)).or_insert_with(|| gain(slot, place));
                tries.push((key.wrapping_add(change), way.gain + more, (index, Some(slot))));
            }
        }
        tries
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
            filled.iter_mut().zip(counts).for_each(|(filled, count)| *filled -= whole * count);
        }
        can_end && sets_max.is_none_or(|max| begun <= max)
    }
}
