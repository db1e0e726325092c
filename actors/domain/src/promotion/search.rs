//! Which pieces go into which sets, so that the customer gains most.
//!
//! Pieces are taken from the dearest down. Each stays out or fills the next place of one set, and what that gains does
//! not depend on the set's other pieces. So of all ways that leave the sets equally full only the best matters, and the
//! search is exact while few sets compete for the same pieces. Past its budget it keeps the most promising ways.

use std::cmp::Reverse;

use super::deal::Fine;

/// Ways that are kept, over all pieces: some tens of milliseconds.
const WAYS_MAX: usize = 60_000;
const WAYS_AT_ONCE: std::ops::RangeInclusive<usize> = 4..=2_048;

/// A kind of set.
pub(super) struct Shape {
    /// The pieces of each part.
    pub(super) counts: Vec<u32>,
    pub(super) sets_max: Option<u32>,
}

/// A part of a shape, by their indexes.
pub(super) type Slot = (usize, usize);

#[derive(Clone)]
struct Way {
    /// For each part, the pieces that it has got. Without a limit, whole sets are not counted.
    filled: Vec<u32>,
    gain: Fine,
    /// The way before the piece, and where the piece went.
    step: (usize, Option<Slot>),
}

/// `fits` has the slots into which each piece may go. `gain` is asked with a piece, its slot and its place in the part.
/// Returns the slot of each piece, and whether no way was left out. All sets are whole.
pub(super) fn best(
    shapes: &[Shape],
    fits: &[Vec<Slot>],
    gain: impl Fn(usize, Slot, u32) -> Fine,
) -> (Vec<Option<Slot>>, bool) {
    let ways_max = (WAYS_MAX / fits.iter().filter(|slots| !slots.is_empty()).count().max(1))
        .clamp(*WAYS_AT_ONCE.start(), *WAYS_AT_ONCE.end());
    // Shapes that share no piece, not even through others, are searched apart.
    let mut family: Vec<usize> = (0..shapes.len()).collect();
    for slots in fits {
        for pair in slots.windows(2) {
            let (one, other) = (family[pair[0].0], family[pair[1].0]);
            if one != other {
                family.iter_mut().filter(|it| **it == other).for_each(|it| *it = one);
            }
        }
    }
    let mut pieces: Vec<usize> = (0..fits.len()).filter(|piece| !fits[*piece].is_empty()).collect();
    pieces.sort_by_key(|piece| family[fits[*piece][0].0]);
    let (mut chosen, mut is_exact) = (vec![None; fits.len()], true);
    for pieces in pieces.chunk_by(|a, b| family[fits[*a][0].0] == family[fits[*b][0].0]) {
        let mut search = Search::new(shapes, pieces.iter().map(|piece| &fits[*piece]));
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

struct Search<'a> {
    shapes: &'a [Shape],
    /// Where the parts of each shape begin in `filled` and `left`.
    first: Vec<usize>,
    /// For each part, the pieces that are still to come.
    left: Vec<u32>,
    ways: Vec<Way>,
    steps: Vec<Vec<(usize, Option<Slot>)>>,
}

impl<'a> Search<'a> {
    fn new<'b>(shapes: &'a [Shape], fits: impl Iterator<Item = &'b Vec<Slot>>) -> Search<'a> {
        let (mut first, mut left) = (vec![usize::MAX; shapes.len()], Vec::new());
        for &(shape, part) in fits.flatten() {
            if first[shape] == usize::MAX {
                first[shape] = left.len();
                left.resize(left.len() + shapes[shape].counts.len(), 0);
            }
            left[first[shape] + part] += 1;
        }
        let ways = vec![Way { filled: vec![0; left.len()], gain: 0, step: (0, None) }];
        Search { shapes, first, left, ways, steps: Vec::new() }
    }

    /// Returns whether all ways were kept.
    fn take(&mut self, slots: &[Slot], gain: impl Fn(Slot, u32) -> Fine, ways_max: usize) -> bool {
        slots.iter().for_each(|(shape, part)| self.left[self.first[*shape] + part] -= 1);
        let mut next = Vec::new();
        // Of equal ways the first is kept, so one more piece leaves the sets of the earlier ones as they are.
        for slot in std::iter::once(None).chain(slots.iter().copied().map(Some)) {
            for (index, way) in self.ways.iter().enumerate() {
                let mut way = Way { step: (index, slot), ..way.clone() };
                if let Some((shape, part)) = slot {
                    let filled = &mut way.filled[self.first[shape] + part];
                    way.gain += gain((shape, part), *filled % self.shapes[shape].counts[part]);
                    *filled += 1;
                }
                if slots.iter().all(|(shape, _)| self.can_end(*shape, &mut way.filled)) {
                    next.push(way);
                }
            }
        }
        next.sort_by(|a, b| (&a.filled, Reverse(a.gain)).cmp(&(&b.filled, Reverse(b.gain))));
        next.dedup_by(|later, earlier| later.filled == earlier.filled);
        let is_exact = next.len() <= ways_max;
        if !is_exact {
            // The first has no open set, so that there is always a way to end.
            next[1..].sort_by_key(|way| Reverse(way.gain));
            next.truncate(ways_max);
        }
        self.steps.push(next.iter().map(|way| way.step).collect());
        self.ways = next;
        is_exact
    }

    /// Whether the open sets of a shape can still be completed. Forgets what no longer matters about it.
    fn can_end(&self, shape: usize, filled: &mut [u32]) -> bool {
        let Shape { counts, sets_max } = &self.shapes[shape];
        let parts = self.first[shape]..self.first[shape] + counts.len();
        let (filled, left) = (&mut filled[parts.clone()], &self.left[parts]);
        let begun = filled.iter().zip(counts).map(|(filled, count)| filled.div_ceil(*count)).max().unwrap_or(0);
        let can_end = (0..counts.len()).all(|part| begun * counts[part] <= filled[part] + left[part]);
        if sets_max.is_none() || left.iter().all(|left| *left == 0) {
            let whole = filled.iter().zip(counts).map(|(filled, count)| filled / count).min().unwrap_or(0);
            filled.iter_mut().zip(counts).for_each(|(filled, count)| *filled -= whole * count);
        }
        can_end && sets_max.is_none_or(|max| begun <= max)
    }
}
