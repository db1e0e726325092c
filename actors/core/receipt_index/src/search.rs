//! Finds the newest receipts of a day that may meet all clauses. Segments and blocks are opened only when they
//! could hold the next one. Most of the time goes into waiting for statements, so each reads from several segments.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use chrono::NaiveDate;
use messages::codec::decode;
use sea_orm::{DatabaseConnection, DatabaseTransaction, DbErr};
use trade::search::ReceiptPointer;

use crate::segment::{BLOCK_ENTRIES, BlockSpan, PackedPostings, SegmentPart};
use crate::storage::{CoveredDay, IndexError, PartKey, SegmentHead, read_parts, unless_damaged};
use crate::terms::{IndexField, SearchClause};

const SEGMENTS_AT_ONCE: usize = 5;
/// Up to this many blocks with hits are read at once, without a look at their spans.
const BLOCKS_AT_ONCE: usize = 32;

#[derive(Debug, Default)]
pub struct IndexHits {
    /// The newest comes first.
    pub pointers: Vec<ReceiptPointer>,
    /// Further hits may lie before this moment. It is `None` if the day has no more.
    pub more_before_ms: Option<i64>,
    /// This many rows of segments were read.
    pub parts_read: u64,
}

/// Returns `enough` hits from before `before_ms`, and more if they share a moment with the last. The answer is `None`
/// if the index does not cover the day.
///
/// No receipt that meets the clauses is missed. A hit may still fail a clause on lines, a card or a customer, so the
/// caller checks these on the receipt itself.
pub async fn find(
    reader: &DatabaseConnection,
    day: NaiveDate,
    before_ms: i64,
    clauses: &[SearchClause],
    enough: usize,
) -> Result<Option<IndexHits>, DbErr> {
    // The first fields rule out the most, and items have the longest postings.
    let mut clauses = Vec::from_iter(clauses);
    clauses.sort_by_key(|clause| clause.field);
    let snapshot = db::database::snapshot(reader).await?;
    let search = DaySearch {
        snapshot: &snapshot,
        clauses: &clauses,
        before_ms,
        leads: BTreeMap::new(),
        hits: IndexHits::default(),
    };
    let hits = unless_damaged(day, search.run(day, enough).await)?;
    snapshot.commit().await?;
    Ok(hits)
}

enum SearchLead {
    Segments(Vec<SegmentHead>),
    Block(SelectedBlock),
    Receipt(ReceiptPointer),
}

struct SelectedSegment {
    head: SegmentHead,
    /// It has an entry for each receipt.
    selected: Vec<bool>,
}

impl SelectedSegment {
    fn blocks(&self) -> impl Iterator<Item = SelectedBlock> {
        blocks_with_any(&self.selected).map(|(block, selected)| SelectedBlock {
            head: self.head,
            block,
            selected: selected.to_vec(),
        })
    }
}

struct SelectedBlock {
    head: SegmentHead,
    block: usize,
    selected: Vec<bool>,
}

/// A clause accepts some terms of this block of postings.
struct AcceptedTerms {
    segment_index: usize,
    key: PartKey,
    accepted: Vec<bool>,
}

fn blocks_with_any(entries: &[bool]) -> impl Iterator<Item = (usize, &[bool])> {
    entries.chunks(BLOCK_ENTRIES).enumerate().filter(|(_, block)| block.contains(&true))
}

struct DaySearch<'a> {
    snapshot: &'a DatabaseTransaction,
    clauses: &'a [&'a SearchClause],
    before_ms: i64,
    /// The key is the newest moment that a lead can yield.
    leads: BTreeMap<i64, Vec<SearchLead>>,
    hits: IndexHits,
}

impl DaySearch<'_> {
    async fn run(mut self, day: NaiveDate, enough: usize) -> Result<Option<IndexHits>, IndexError> {
        let Some(mut covered) = CoveredDay::load(self.snapshot, day).await? else { return Ok(None) };
        covered.segments.retain(|head| head.oldest_ms < self.before_ms);
        covered.segments.sort_by_key(|head| Reverse(head.newest_ms));
        for heads in covered.segments.chunks(SEGMENTS_AT_ONCE) {
            self.leads.entry(heads[0].newest_ms).or_default().push(SearchLead::Segments(heads.to_vec()));
        }
        for stored in covered.waiting {
            for digest in stored.unpack()?.digests()? {
                if self.clauses.iter().all(|clause| digest.meets(clause)) {
                    self.note_receipt(digest.pointer);
                }
            }
        }

        while let Some((newest_ms, leads)) = self.leads.pop_last() {
            let last_ms = self.hits.pointers.last().map(|pointer| pointer.at_ms);
            if self.hits.pointers.len() >= enough && last_ms > Some(newest_ms) {
                self.hits.more_before_ms = last_ms;
                break;
            }
            for lead in leads {
                match lead {
                    SearchLead::Segments(heads) => self.open_segments(heads).await?,
                    SearchLead::Block(block) => self.open_blocks(vec![block]).await?,
                    SearchLead::Receipt(pointer) => self.hits.pointers.push(pointer),
                }
            }
        }
        Ok(Some(self.hits))
    }

    fn note(&mut self, span: BlockSpan, lead: SearchLead) {
        if span.oldest_ms < self.before_ms {
            self.leads.entry(span.newest_ms).or_default().push(lead);
        }
    }

    fn note_receipt(&mut self, pointer: ReceiptPointer) {
        self.note(BlockSpan { newest_ms: pointer.at_ms, oldest_ms: pointer.at_ms }, SearchLead::Receipt(pointer));
    }

    async fn read(&mut self, keys: Vec<PartKey>) -> Result<Vec<Vec<u8>>, IndexError> {
        self.hits.parts_read += keys.len() as u64;
        read_parts(self.snapshot, &keys).await
    }

    async fn open_segments(&mut self, heads: Vec<SegmentHead>) -> Result<(), IndexError> {
        let whole = |head: SegmentHead| SelectedSegment { head, selected: vec![true; head.size.receipts as usize] };
        let mut segments = Vec::from_iter(heads.into_iter().map(whole));
        for clause in self.clauses {
            self.narrow(&mut segments, clause).await?;
            segments.retain(|segment| segment.selected.contains(&true));
        }

        let blocks = Vec::from_iter(segments.iter().flat_map(SelectedSegment::blocks).take(BLOCKS_AT_ONCE + 1));
        if blocks.len() <= BLOCKS_AT_ONCE {
            return self.open_blocks(blocks).await;
        }
        let keys = segments.iter().map(|segment| segment.head.key_of(SegmentPart::Spans)).collect();
        for (segment, spans) in segments.iter().zip(self.read(keys).await?) {
            let spans: Vec<BlockSpan> = decode(&spans)?;
            for block in segment.blocks() {
                self.note(*spans.get(block.block).ok_or(IndexError::MissingPart)?, SearchLead::Block(block));
            }
        }
        Ok(())
    }

    async fn narrow(&mut self, segments: &mut [SelectedSegment], clause: &SearchClause) -> Result<(), IndexError> {
        let field = clause.field as usize;
        let keys = segments.iter().map(|segment| segment.head.key_of(SegmentPart::Dictionary { field })).collect();
        let dictionaries = self.read(keys).await?;
        let before = Vec::from_iter(segments.iter().map(|segment| segment.selected.clone()));

        let mut wanted = Vec::new();
        for (segment_index, segment) in segments.iter_mut().enumerate() {
            let terms: Vec<&str> = decode(&dictionaries[segment_index])?;
            let accepted = Vec::from_iter(terms.iter().map(|term| clause.accepts(term)));
            let selected_count = segment.selected.iter().filter(|is_selected| **is_selected).count();
            // A word may be in most names. A few receipts are then quicker to read than its postings.
            if clause.field == IndexField::Item && selected_count < blocks_with_any(&accepted).count() {
                continue;
            }
            segment.selected.fill(false);
            for (block, accepted) in blocks_with_any(&accepted) {
                let key = segment.head.key_of(SegmentPart::Postings { field, block });
                wanted.push(AcceptedTerms { segment_index, key, accepted: accepted.to_vec() });
            }
        }

        let blocks = self.read(wanted.iter().map(|terms| terms.key).collect()).await?;
        for (AcceptedTerms { segment_index, accepted, .. }, block) in wanted.into_iter().zip(blocks) {
            let selected = &mut segments[segment_index].selected;
            let lists: Vec<PackedPostings<'_>> = decode(&block)?;
            for (postings, _) in lists.iter().zip(accepted).filter(|(_, is_accepted)| *is_accepted) {
                for position in postings.unpack()? {
                    selected[position as usize] = before[segment_index][position as usize];
                }
            }
        }
        Ok(())
    }

    async fn open_blocks(&mut self, blocks: Vec<SelectedBlock>) -> Result<(), IndexError> {
        let keys = blocks.iter().map(|it| it.head.key_of(SegmentPart::Pointers { block: it.block })).collect();
        for (block, pointers) in blocks.into_iter().zip(self.read(keys).await?) {
            let pointers: Vec<ReceiptPointer> = decode(&pointers)?;
            for (pointer, is_selected) in pointers.into_iter().zip(block.selected) {
                if is_selected {
                    self.note_receipt(pointer);
                }
            }
        }
        Ok(())
    }
}
