//! Which numbered documents were taken. A set rather than a high-water mark, so that a late one still counts as new.

use serde::{Deserialize, Serialize};

/// A set of numbers from 1, as sorted inclusive ranges that do not touch.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct NumberSet(Vec<(i64, i64)>);

impl NumberSet {
    pub fn below(first: i64) -> NumberSet {
        NumberSet(if first > 1 { vec![(1, first - 1)] } else { Vec::new() })
    }

    pub fn insert(&mut self, number: i64) {
        self.insert_all(number, number);
    }

    pub fn insert_all(&mut self, first: i64, last: i64) {
        self.0.insert(self.0.partition_point(|range| range.0 < first), (first, last));
        self.0.dedup_by(|next, kept| {
            let touches = next.0 - 1 <= kept.1;
            if touches {
                kept.1 = kept.1.max(next.1);
            }
            touches
        });
    }

    /// The inclusive ranges of the numbers in the set.
    pub fn ranges(&self) -> impl Iterator<Item = (i64, i64)> {
        self.0.iter().copied()
    }

    /// The inclusive ranges of numbers up to `last` that are not in the set.
    pub fn gaps(&self, last: i64) -> Vec<(i64, i64)> {
        let before = [0].into_iter().chain(self.0.iter().map(|range| range.1));
        let ends = self.0.iter().map(|range| last.min(range.0 - 1)).chain([last]);
        before.zip(ends).filter(|(before, end)| before < end).map(|(before, end)| (before + 1, end)).collect()
    }
}
