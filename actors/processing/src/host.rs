//! Connects a state machine to its storage: seals its changes into blocks, and rebuilds it from a stored book.
//!
//! Pages of accounts are saved with the blocks, a few at a time in rotation, so that startup replays only the blocks
//! since the last full round. A round is spread over enough postings to add little to their cost.
//!
//! Must never: answer before the block is durable. The caller of [`BlockSealer::seal`] must ensure this.

use crate::machine::book::space;
use crate::machine::{BookChanges, InputTime, LedgerMachine};
use crate::rules::ledger::{Posting, decode, encode};
use crate::store::rounds::Rounds;
use crate::store::{AccountPage, Block, BookHead, BookSink, SavedPage, StateRow, StoreError};

/// Every page is saved once in this many postings. A start replays two rounds at most: about two seconds.
const ROUND_POSTINGS: u64 = 1_000_000;
/// Most pages saved with one block: 128 of about 4 KiB.
const PAGES_PER_BLOCK_MAX: u32 = 128;
/// Approximate size of a posting without lots.
const POSTING_BYTES_USUAL: usize = 192;
/// The space of the writer's own row, which records where the last complete round of pages began.
const OWN_SPACE: u16 = 0;

/// A block to be written.
#[derive(Clone, Debug)]
pub struct SealedBlock {
    pub block: Block,
    pub pages: Vec<AccountPage>,
    /// The block's decoded postings, for the transfer index.
    pub postings: Vec<Posting>,
}

/// Seals a machine's changes into blocks.
#[derive(Clone, Debug, Default)]
pub struct BlockSealer {
    head: BookHead,
    rounds: Rounds,
    /// Postings not yet matched by saved pages, multiplied by the page count.
    owed: u64,
    /// The node's elapsed time at the last block: the next start continues from there.
    elapsed_ms: u64,
}

impl BlockSealer {
    pub fn head(&self) -> BookHead {
        self.head
    }

    pub fn elapsed_ms(&self) -> u64 {
        self.elapsed_ms
    }

    /// Seal the machine's changes into the next block; `None` if there are none. The sealer assumes that the block gets
    /// written: if that fails, discard both sealer and machine and load them again.
    pub fn seal<M: LedgerMachine>(&mut self, machine: &mut M, now: InputTime) -> Option<SealedBlock> {
        let BookChanges { postings, mut rows } = machine.book_mut().take();
        if postings.is_empty() && rows.is_empty() {
            return None;
        }

        let count = u32::try_from(postings.len()).expect("a batch is bounded by its mailbox");
        let pages = self.pages(machine, u64::from(count), &mut rows);
        let mut bytes = Vec::with_capacity(postings.len() * POSTING_BYTES_USUAL);
        for posting in &postings {
            encode(posting, &mut bytes);
        }

        let elapsed_ms = now.moment.elapsed_ms;
        let day = now.moment.day;
        let erasable_rows = rows.extract_if(.., |row| row.space == space::CONTACT).collect();
        let block = Block { erasable_rows, ..Block::seal(self.head, elapsed_ms, day, bytes, count, rows) };
        self.head = block.head();
        self.elapsed_ms = elapsed_ms;
        Some(SealedBlock { block, pages, postings })
    }

    fn pages<M: LedgerMachine>(&mut self, machine: &M, postings: u64, rows: &mut Vec<StateRow>) -> Vec<AccountPage> {
        let page_count = machine.book().ledger.pages();
        self.owed += postings * u64::from(page_count);
        let due =
            u32::try_from(self.owed / ROUND_POSTINGS).unwrap_or(u32::MAX).min(PAGES_PER_BLOCK_MAX).min(page_count);
        if due == 0 {
            return Vec::new();
        }

        self.owed -= u64::from(due) * ROUND_POSTINGS;
        let before = self.rounds.replay_from();
        let turn = self.rounds.turn(self.head.number + 1, page_count, due);
        if self.rounds.replay_from() != before {
            let value = self.rounds.to_bytes().to_vec();
            rows.push(StateRow { space: OWN_SPACE, key: b"pages".to_vec(), value: Some(value) });
        }

        let page = |number| {
            let mut bytes = Vec::with_capacity(4096);
            machine.book().ledger.page(number, &mut bytes);
            AccountPage { number, bytes }
        };
        turn.map(page).collect()
    }
}

/// Loads a book from a store into a machine.
pub struct BookLoader<'m, M> {
    machine: &'m mut M,
    sealer: BlockSealer,
    replayed: u64,
}

impl<'m, M: LedgerMachine> BookLoader<'m, M> {
    pub fn new(machine: &'m mut M) -> BookLoader<'m, M> {
        BookLoader { machine, sealer: BlockSealer::default(), replayed: 0 }
    }

    /// The sealer that continues after the last block.
    pub fn finish(mut self, head: BookHead) -> BlockSealer {
        self.machine.loaded();
        self.sealer.head = head;
        self.sealer.rounds.restart(head.number);
        // Catch up on pages that the previous run did not save. Otherwise a node that is switched off every night would
        // replay its whole history.
        self.sealer.owed = self.replayed * u64::from(self.machine.book().ledger.pages());
        self.sealer
    }
}

impl<M: LedgerMachine + Send> BookSink for BookLoader<'_, M> {
    fn leaves_out(&self) -> &'static [u16] {
        self.machine.unloaded()
    }

    fn page(&mut self, saved: SavedPage) -> Result<(), StoreError> {
        let loaded = self.machine.book_mut().ledger.load_page(saved.page.number, &saved.page.bytes, saved.as_of);
        loaded.map_err(|error| StoreError::damaged(format!("page {}: {error}", saved.page.number)))
    }

    fn row(&mut self, row: StateRow) -> Result<(), StoreError> {
        if row.space != OWN_SPACE {
            return self.machine.load_row(&row);
        }
        let rounds = row.value.as_deref().and_then(Rounds::of_bytes);
        self.sealer.rounds = rounds.ok_or_else(|| StoreError::damaged("the row of saved pages cannot be read"))?;
        Ok(())
    }

    fn replay_from(&mut self, _: Option<u64>) -> u64 {
        self.sealer.rounds.replay_from()
    }

    fn block(&mut self, block: Block) -> Result<(), StoreError> {
        let mut rest = block.postings.as_slice();
        while !rest.is_empty() {
            let (posting, after) =
                decode(rest).map_err(|error| StoreError::damaged(format!("block {}: {error}", block.number)))?;
            self.machine.book_mut().ledger.replay(&posting, block.number, block.elapsed_ms);
            self.replayed += 1;
            rest = after;
        }
        self.sealer.elapsed_ms = self.sealer.elapsed_ms.max(block.elapsed_ms);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use crate::rules::ledger::transfer::LedgerTime;

    use super::*;
    use crate::machine::root::{Root, RootPolicy};

    #[test]
    fn what_short_lives_did_not_save_is_saved_by_the_next_one() {
        let mut root = Root::new(RootPolicy::default());
        root.set_budget(1, 1, Some(0));
        root.book_mut().take();
        let head = BookHead { number: 9, ..BookHead::default() };
        let mut writer = BookLoader { replayed: 2 * ROUND_POSTINGS, ..BookLoader::new(&mut root) }.finish(head);
        let now = InputTime { moment: LedgerTime { elapsed_ms: 1, day: 20_000 }, shown_day: 20_000, wall_ms: 0 };
        for budget in 1..=2 {
            root.set_budget(1, 1, Some(budget));
            writer.seal(&mut root, now).expect("something was written");
        }
        assert_eq!(writer.rounds.replay_from(), head.number + 1);
    }
}
