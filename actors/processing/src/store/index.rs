//! The index of old transfers: maps an id to the block that holds its posting.
//!
//! The ledger has recent ids in memory; all others are found here. Older ids are in runs, which are sorted, never
//! changed, and kept beside the book. A run is searched only for ids between its first and its last, and only when its
//! filter says maybe. Ids grow with time, so a new id costs one comparison per run.
//!
//! Runs are derived from blocks, and are rebuilt if they are missing or damaged.

use std::collections::BTreeSet;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::run::{self, BuiltRun, IndexRun, RunHead};
use super::{Block, BookStore, StoreError};
use crate::rules::ledger::transfer::{POST_PENDING, VOID_PENDING};
use crate::rules::ledger::{Posting, ResultCode, TransferId, decode};

/// Ids of a run: about 20 MB on disk and 1.3 MB in memory.
pub const RUN_IDS: usize = 1_000_000;
/// Blocks that are scanned at once.
const SCAN_BLOCKS: usize = 256;

#[derive(Debug)]
pub struct TransferIndex {
    runs: Vec<IndexRun>,
    /// Ids of the run being built. Lookups use them until it is written.
    sealing: Option<Arc<IndexTail>>,
    tail: IndexTail,
    run_ids: usize,
}

/// Ids of the blocks since the last run.
#[derive(Debug)]
pub(super) struct IndexTail {
    pub(super) first_block: u64,
    pub(super) last_block: u64,
    /// Ids read from blocks, and ended holds. The ledger may not have these in memory.
    ids: FxHashMap<TransferId, BlockOffsets>,
    /// Ids that the ledger has in memory, with their blocks. They are collected only to build the run.
    fresh: Vec<(TransferId, u32)>,
}

/// Offsets from the tail's first block: where a transfer was posted, and where its hold ended.
#[derive(Clone, Copy, Debug)]
struct BlockOffsets {
    posted: u32,
    ended: u32,
}

const NOWHERE: u32 = u32::MAX;

impl BlockOffsets {
    fn offsets(self) -> impl Iterator<Item = u32> {
        [self.posted, self.ended].into_iter().filter(|offset| *offset != NOWHERE)
    }
}

impl IndexTail {
    fn after(block: u64) -> IndexTail {
        IndexTail { first_block: block + 1, last_block: block, ids: FxHashMap::default(), fresh: Vec::new() }
    }

    fn offset(&self, block: u64) -> u32 {
        u32::try_from(block - self.first_block).expect("a run has fewer blocks than a u32 counts")
    }

    fn places(&mut self, id: TransferId) -> &mut BlockOffsets {
        self.ids.entry(id).or_insert(BlockOffsets { posted: NOWHERE, ended: NOWHERE })
    }

    fn read(&mut self, block: u64, posting: &Posting) {
        let offset = self.offset(block);
        self.places(posting.transfer.id).posted = offset;
        self.end_hold(offset, posting);
    }

    fn end_hold(&mut self, offset: u32, posting: &Posting) {
        if let Some(hold) = ended_hold(posting) {
            self.places(hold).ended = offset;
        }
    }

    fn len(&self) -> usize {
        self.ids.len() + self.fresh.len()
    }

    /// All ids with their block offsets, sorted.
    pub(super) fn sorted(&self) -> Vec<(TransferId, u32)> {
        let mut ids = Vec::with_capacity(self.len());
        ids.extend_from_slice(&self.fresh);
        ids.extend(self.ids.iter().flat_map(|(id, places)| places.offsets().map(|offset| (*id, offset))));
        ids.sort_unstable();
        ids
    }

    fn blocks(&self, id: TransferId) -> impl Iterator<Item = u64> {
        self.ids
            .get(&id)
            .into_iter()
            .flat_map(|places| places.offsets())
            .map(|offset| self.first_block + u64::from(offset))
    }
}

/// The hold that a capture or a void ended.
fn ended_hold(posting: &Posting) -> Option<TransferId> {
    let ended = posting.code == ResultCode::Created && posting.transfer.flags & (POST_PENDING | VOID_PENDING) != 0;
    ended.then_some(posting.transfer.pending)
}

/// Ids to be built into a run on another thread.
#[derive(Debug)]
pub struct PendingRun {
    number: u32,
    tail: Arc<IndexTail>,
}

impl PendingRun {
    /// Sorting takes about 0.1 s, so do not call this on a thread that serves requests.
    pub fn build(self) -> BuiltRun {
        BuiltRun::of(self.number, &self.tail)
    }
}

/// Where an id may be. It borrows nothing from the index, so it can be followed while the index changes.
#[derive(Debug)]
pub struct Lookup {
    id: TransferId,
    blocks: BTreeSet<u64>,
    pages: Vec<PageAddress>,
}

#[derive(Debug)]
struct PageAddress {
    run: u32,
    page: u32,
    /// The offsets on the page count from this block.
    first_block: u64,
}

/// The book's record of an id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IndexedTransfer {
    pub posting: Posting,
    /// The block that has it.
    pub block: u64,
    /// For a hold: the capture or void that ended it.
    pub end: Option<Posting>,
}

impl Lookup {
    /// Read the id's record from the book.
    pub async fn follow(mut self, store: &dyn BookStore) -> Result<Option<IndexedTransfer>, StoreError> {
        for PageAddress { run, page, first_block } in self.pages {
            let bytes = store.run_page(run, page).await?;
            let bytes = bytes
                .ok_or_else(|| StoreError::damaged(format!("page {page} of run {run} of the index is missing")))?;
            self.blocks.extend(run::find(run, page, &bytes, self.id)?.map(|offset| first_block + u64::from(offset)));
        }

        let mut found = None;
        let mut end = None;
        for number in &self.blocks {
            let blocks = store.blocks(*number, 1).await?;
            let block = blocks.first().filter(|block| block.number == *number);
            let block = block.ok_or_else(|| StoreError::damaged(format!("block {number} is missing")))?;
            each_posting(block, |posting| {
                if ended_hold(&posting) == Some(self.id) {
                    end = Some(posting);
                } else if posting.transfer.id == self.id {
                    found = Some((posting, *number));
                }
            })?;
        }

        match found {
            Some((posting, block)) => Ok(Some(IndexedTransfer { posting, block, end })),
            None if self.blocks.is_empty() => Ok(None),
            None => Err(StoreError::damaged("the index of transfers names a block that does not have the transfer")),
        }
    }
}

impl TransferIndex {
    /// Load the runs, and scan the blocks after the last. `run_ids`: how many ids make a run.
    pub async fn open_with(store: &dyn BookStore, run_ids: usize) -> Result<TransferIndex, StoreError> {
        let head = store.head().await?;
        let heads = store.runs().await?;
        let runs = match read_runs(&heads, head.number) {
            Some(runs) => runs,
            None => {
                tracing::warn!(runs = heads.len(), "the transfer index does not match the account book: rebuilding it");
                store.forget_runs().await?;
                Vec::new()
            }
        };

        let after = runs.last().map_or(0, |run| run.last_block);
        let mut index = TransferIndex { runs, sealing: None, tail: IndexTail::after(after), run_ids };
        loop {
            let blocks = store.blocks(index.tail.last_block + 1, SCAN_BLOCKS).await?;
            if blocks.is_empty() {
                return Ok(index);
            }
            for block in &blocks {
                index.add_block(block)?;
                if let Some(sealing) = index.seal() {
                    let run = sealing.build().write(store).await?;
                    index.sealed(run);
                }
            }
        }
    }

    /// Add a block's postings, including refusals. Every block must be added, in order. The ledger must keep these ids
    /// until their run is written, because only then does the index find them.
    pub fn add(&mut self, block: u64, postings: &[Posting]) {
        self.tail.last_block = block;
        let offset = self.tail.offset(block);
        self.tail.fresh.extend(postings.iter().map(|posting| (posting.transfer.id, offset)));
        for posting in postings {
            self.tail.end_hold(offset, posting);
        }
    }

    /// Whether a run can be made once this many more postings are added.
    pub fn is_due(&self, more: usize) -> bool {
        self.sealing.is_none() && self.tail.len() + more >= self.run_ids
    }

    pub fn add_block(&mut self, block: &Block) -> Result<(), StoreError> {
        self.tail.last_block = block.number;
        each_posting(block, |posting| self.tail.read(block.number, &posting))
    }

    /// Start a run if there are enough ids, or retry one that was not written. Build one at a time, and pass the
    /// written run to [`TransferIndex::sealed`].
    pub fn seal(&mut self) -> Option<PendingRun> {
        if self.is_due(0) {
            let next = IndexTail::after(self.tail.last_block);
            self.sealing = Some(Arc::new(std::mem::replace(&mut self.tail, next)));
        }
        let tail = self.sealing.clone()?;
        Some(PendingRun { number: self.runs.len() as u32, tail })
    }

    /// The run is written.
    pub fn sealed(&mut self, run: IndexRun) {
        assert_eq!(run.number as usize, self.runs.len(), "runs are written one at a time");
        self.sealing = None;
        self.runs.push(run);
    }

    /// Whether the id may be on disk. There are no false negatives.
    pub fn may_contain(&self, id: TransferId) -> bool {
        self.tails().any(|tail| tail.ids.contains_key(&id)) || self.runs.iter().any(|run| run.may_contain(id))
    }

    pub fn lookup(&self, id: TransferId) -> Lookup {
        let address =
            |run: &IndexRun| Some(PageAddress { run: run.number, page: run.page(id)?, first_block: run.first_block });
        Lookup {
            id,
            blocks: self.tails().flat_map(|tail| tail.blocks(id)).collect(),
            pages: self.runs.iter().filter_map(address).collect(),
        }
    }

    pub async fn find(&self, store: &dyn BookStore, id: TransferId) -> Result<Option<IndexedTransfer>, StoreError> {
        self.lookup(id).follow(store).await
    }

    /// How many ids are in memory, and how many runs there are.
    pub fn size(&self) -> (usize, usize) {
        (self.tails().map(IndexTail::len).sum(), self.runs.len())
    }

    fn tails(&self) -> impl Iterator<Item = &IndexTail> {
        self.sealing.as_deref().into_iter().chain([&self.tail])
    }
}

/// Returns `None` if the runs are damaged, have gaps, or belong to another book.
fn read_runs(heads: &[RunHead], last_block: u64) -> Option<Vec<IndexRun>> {
    let mut runs: Vec<IndexRun> = Vec::with_capacity(heads.len());
    for head in heads {
        let run = IndexRun::read(head)?;
        let after = runs.last().map_or(0, |run| run.last_block);
        if run.number as usize != runs.len() || run.first_block != after + 1 || run.last_block > last_block {
            return None;
        }
        runs.push(run);
    }
    Some(runs)
}

/// What a block posted and refused, in order.
pub fn each_posting(block: &Block, mut take: impl FnMut(Posting)) -> Result<(), StoreError> {
    let wrong = |what: String| StoreError::damaged(format!("the postings of block {}: {what}", block.number));
    let mut rest = &block.postings[..];
    let mut count = 0;
    while !rest.is_empty() {
        let (posting, after) = decode(rest).map_err(|error| wrong(error.to_string()))?;
        rest = after;
        count += 1;
        take(posting);
    }
    if count != block.posting_count {
        return Err(wrong(format!("{count} are there, {} should be", block.posting_count)));
    }
    Ok(())
}
