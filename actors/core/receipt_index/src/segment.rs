//! The layout of a segment, and how one is made from digests and smaller segments.
//!
//! A segment never changes. Its receipts have positions from the newest to the oldest, and the postings of a term are
//! the positions of the receipts that have it. Each part is a row, so that a search reads only what it needs.

use std::cmp::Reverse;

use bytes::Bytes;
use hashbrown::HashMap;
use messages::codec::decode;
use messages::codec::stored::{compress, decompress};
use serde::{Deserialize, Serialize};
use trade::search::ReceiptPointer;

use crate::digest::ReceiptDigest;
use crate::item_sales::ItemTally;
use crate::storage::{IndexError, StoredPart, append};
use crate::terms::{FIELD_COUNT, IndexField, item_term};

/// A block has the pointers of this many receipts, or the postings of this many terms.
pub(crate) const BLOCK_ENTRIES: usize = 512;

#[derive(Clone, Copy)]
pub(crate) enum SegmentPart {
    ItemSales,
    /// A [`BlockSpan`] for each block of pointers.
    Spans,
    Pointers {
        block: usize,
    },
    /// The terms of a field, sorted.
    Dictionary {
        field: usize,
    },
    Postings {
        field: usize,
        block: usize,
    },
}

impl SegmentPart {
    pub(crate) fn number(self) -> i64 {
        let in_section = |section: usize, place: usize| ((section as i64) << 32) + place as i64;
        match self {
            SegmentPart::ItemSales => in_section(0, 0),
            SegmentPart::Spans => in_section(0, 1),
            SegmentPart::Pointers { block } => in_section(0, 2 + block),
            SegmentPart::Dictionary { field } => in_section(1 + field, 0),
            SegmentPart::Postings { field, block } => in_section(1 + field, 1 + block),
        }
    }

    fn holding(self, value: &impl Serialize) -> StoredPart {
        let mut plain = Vec::new();
        append(&mut plain, value);
        StoredPart { part: self.number(), body: compress(&plain) }
    }
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct BlockSpan {
    pub(crate) newest_ms: i64,
    pub(crate) oldest_ms: i64,
}

impl BlockSpan {
    fn of(sorted: &[ReceiptPointer]) -> Option<BlockSpan> {
        Some(BlockSpan { newest_ms: sorted.first()?.at_ms, oldest_ms: sorted.last()?.at_ms })
    }
}

pub(crate) type Postings = Vec<u32>;

/// A stored list is a string of bytes, so that a search can step over it. It holds the gaps between the positions.
#[derive(Deserialize)]
pub(crate) struct PackedPostings<'a>(&'a [u8]);

impl PackedPostings<'_> {
    fn pack(mut postings: Postings) -> Bytes {
        postings.sort();
        let mut last = 0;
        for position in &mut postings {
            *position -= std::mem::replace(&mut last, *position);
        }
        let mut packed = Vec::new();
        append(&mut packed, &postings);
        packed.into()
    }

    pub(crate) fn unpack(&self) -> Result<Postings, IndexError> {
        let mut postings: Postings = decode(self.0)?;
        let mut last = 0;
        for gap in &mut postings {
            last += *gap;
            *gap = last;
        }
        Ok(postings)
    }
}

pub(crate) struct BuiltSegment {
    pub(crate) span: BlockSpan,
    pub(crate) parts: Vec<StoredPart>,
}

/// Until it is finished, positions are in the order in which receipts were added.
#[derive(Default)]
pub(crate) struct SegmentBuilder {
    pointers: Vec<ReceiptPointer>,
    fields: [HashMap<String, Postings>; FIELD_COUNT],
    sales: ItemTally,
}

impl SegmentBuilder {
    pub(crate) fn add_digests(&mut self, digests: &[ReceiptDigest<'_>]) {
        // An item's term takes long to make, so it is made once for all its lines.
        let mut items = HashMap::<_, Postings>::new();
        for digest in digests {
            let position = self.pointers.len() as u32;
            self.pointers.push(digest.pointer);
            self.sales.add_receipt(digest);
            for term in &digest.terms {
                self.fields[term.field].entry_ref(&*term.text).or_default().push(position);
            }
            for line in &digest.lines {
                items.entry((line.code, line.name)).or_default().push(position);
            }
        }
        for ((code, name), postings) in items {
            self.fields[IndexField::Item as usize].entry(item_term(code, name)).or_default().extend(postings);
        }
    }

    /// `parts` are in the order of their numbers.
    pub(crate) fn add_segment(&mut self, parts: &[StoredPart]) -> Result<(), IndexError> {
        let read = |part: SegmentPart| -> Result<_, IndexError> {
            let place = parts.binary_search_by_key(&part.number(), |stored| stored.part);
            Ok(decompress(&parts[place.map_err(|_| IndexError::MissingPart)?].body)?)
        };
        let offset = self.pointers.len() as u32;
        self.sales.add_part(&read(SegmentPart::ItemSales)?)?;
        let spans: Vec<BlockSpan> = decode(&read(SegmentPart::Spans)?)?;
        for block in 0..spans.len() {
            self.pointers.append(&mut decode(&read(SegmentPart::Pointers { block })?)?);
        }
        for (field, by_term) in self.fields.iter_mut().enumerate() {
            let dictionary = read(SegmentPart::Dictionary { field })?;
            let terms: Vec<&str> = decode(&dictionary)?;
            for (block, terms) in terms.chunks(BLOCK_ENTRIES).enumerate() {
                let plain = read(SegmentPart::Postings { field, block })?;
                let lists: Vec<PackedPostings<'_>> = decode(&plain)?;
                for (term, postings) in terms.iter().zip(lists) {
                    by_term
                        .entry_ref(*term)
                        .or_default()
                        .extend(postings.unpack()?.iter().map(|position| offset + position));
                }
            }
        }
        Ok(())
    }

    /// Returns `None` if there is no receipt.
    pub(crate) fn finish(self) -> Option<BuiltSegment> {
        let mut newest_first = Vec::from_iter(0..self.pointers.len());
        newest_first.sort_by_key(|added| Reverse(self.pointers[*added].at_ms));
        let mut final_positions = vec![0; newest_first.len()];
        for (position, added) in (0..).zip(&newest_first) {
            final_positions[*added] = position;
        }
        let pointers = Vec::from_iter(newest_first.into_iter().map(|added| self.pointers[added]));
        let span = BlockSpan::of(&pointers)?;

        let blocks = pointers.chunks(BLOCK_ENTRIES);
        let mut parts = vec![
            SegmentPart::ItemSales.holding(&Vec::from_iter(self.sales.by_code)),
            SegmentPart::Spans.holding(&Vec::from_iter(blocks.clone().filter_map(BlockSpan::of))),
        ];
        parts.extend(blocks.enumerate().map(|(block, pointers)| SegmentPart::Pointers { block }.holding(&pointers)));
        for (field, by_term) in self.fields.into_iter().enumerate() {
            let mut entries = Vec::from_iter(by_term);
            entries.sort_unstable();
            let (terms, mut lists): (Vec<String>, Vec<Postings>) = entries.into_iter().unzip();
            for position in lists.iter_mut().flatten() {
                *position = final_positions[*position as usize];
            }
            parts.push(SegmentPart::Dictionary { field }.holding(&terms));
            let lists = Vec::from_iter(lists.into_iter().map(PackedPostings::pack));
            let blocks = lists.chunks(BLOCK_ENTRIES).enumerate();
            parts.extend(blocks.map(|(block, lists)| SegmentPart::Postings { field, block }.holding(&lists)));
        }
        Some(BuiltSegment { span, parts })
    }
}
