//! Rules out most ids without reading a run.
//!
//! A blocked Bloom filter: all bits of an id are in one cache line, so a lookup costs one cache miss.

/// Bits per id, for about 1 % false positives.
const BITS_PER_ID: usize = 10;
/// Bits set per id.
const BITS_SET: u32 = 6;
/// A cache line: 512 bits.
const WORDS_PER_LINE: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct IdFilter {
    words: Vec<u64>,
}

impl IdFilter {
    pub(super) fn for_ids(count: usize) -> IdFilter {
        let lines = (count * BITS_PER_ID).div_ceil(WORDS_PER_LINE * 64).max(1);
        IdFilter { words: vec![0; lines * WORDS_PER_LINE] }
    }

    pub(super) fn of_words(words: Vec<u64>) -> Option<IdFilter> {
        (!words.is_empty() && words.len().is_multiple_of(WORDS_PER_LINE)).then_some(IdFilter { words })
    }

    pub(super) fn words(&self) -> &[u64] {
        &self.words
    }

    pub(super) fn add(&mut self, id: u128) {
        let (line, bits) = self.place(id);
        for bit in bits {
            self.words[line + bit / 64] |= 1 << (bit % 64);
        }
    }

    pub(super) fn may_contain(&self, id: u128) -> bool {
        let (line, mut bits) = self.place(id);
        bits.all(|bit| self.words[line + bit / 64] & (1 << (bit % 64)) != 0)
    }

    /// The first word of the id's line, and its bits in the line.
    fn place(&self, id: u128) -> (usize, impl Iterator<Item = usize> + use<>) {
        let hash = mix(mix(id as u64) ^ (id >> 64) as u64);
        let lines = (self.words.len() / WORDS_PER_LINE) as u64;
        let line = ((u128::from(hash) * u128::from(lines)) >> 64) as usize * WORDS_PER_LINE;
        // The high bits choose the line; nine bits of another mix choose each bit in it.
        let within = mix(hash);
        (line, (0..BITS_SET).map(move |n| (within >> (9 * n)) as usize & 511))
    }
}

fn mix(value: u64) -> u64 {
    let product = u128::from(value ^ 0x9E37_79B9_7F4A_7C15) * 0xD6E8_FEB8_6659_FD93;
    product as u64 ^ (product >> 64) as u64
}
