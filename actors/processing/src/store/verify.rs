//! Verifies an account book by replaying it from the first block and comparing the result.
//!
//! Checked: the chain of blocks; that each transfer was posted once; double entry in every asset; that nothing is below
//! its limit; that every page of accounts has the sums, lots and holds of its block; that every row is the last one
//! written. Limits and flags of accounts are not in blocks: they are taken from the pages.

use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use super::index::each_posting;
use super::{Block, BookHead, BookStore, SavedPage, StateRow, StoreError};
use crate::rules::ledger::{Account, AccountId, AccountKind, Ledger, OVER_LIMIT, Posting, ResultCode};

/// Duplicate ids are detected within a window of one to two times this size, which keeps memory bounded.
const IDS_REMEMBERED: usize = 1_000_000;
/// Blocks, pages and rows that are read at once.
const BLOCKS_AT_ONCE: usize = 256;
const PAGES_AT_ONCE: usize = 256;
const ROWS_AT_ONCE: usize = 4096;
/// Every key sorts before this many bytes of 0xFF.
const KEY_BYTES_MAX: usize = 256;

/// The first inconsistency found.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{sentence}")]
pub struct BookFault {
    /// The block that is wrong, or the one as of which something is wrong.
    pub block: u64,
    /// The affected account, row or page, if any.
    pub place: Option<String>,
    pub sentence: String,
}

#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    #[error(transparent)]
    Fault(#[from] BookFault),
    #[error("the account book could not be read to its end")]
    Store(#[source] StoreError),
}

/// A summary of the verified book.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerifiedBook {
    pub head: BookHead,
    pub postings: u64,
    pub accounts: u64,
    pub pages: u64,
    pub rows: u64,
    /// Credits less debits of each kind of account in each asset, in minor units.
    pub balances: BTreeMap<(u32, AccountKind), i128>,
}

/// Replays the book, block by block.
#[derive(Debug, Default)]
pub struct Verifier {
    ledger: Ledger,
    head: BookHead,
    postings: u64,
    pages: u64,
    rows: u64,
    /// Postings since the ledger last forgot old ids.
    remembered: usize,
    /// A short hash of the last value of each key.
    last_values: FxHashMap<(u16, Vec<u8>), [u8; 16]>,
}

impl Verifier {
    pub fn new() -> Verifier {
        Verifier::default()
    }

    /// The last block that was replayed.
    pub fn head(&self) -> BookHead {
        self.head
    }

    /// Replay the next block.
    pub fn block(&mut self, block: &Block) -> Result<(), BookFault> {
        let number = block.number;
        block.check_follows(self.head).map_err(|error| fault(self.head.number + 1, None, error.to_string()))?;
        let mut first_fault = None;
        each_posting(block, |posting| {
            if first_fault.is_none() {
                first_fault = self.post(number, block.elapsed_ms, &posting).err();
            }
        })
        .map_err(|error| fault(number, None, error.to_string()))?;
        if let Some(first_fault) = first_fault {
            return Err(first_fault);
        }

        for row in &block.rows {
            let key = (row.space, row.key.clone());
            match &row.value {
                Some(value) => self.last_values.insert(key, short_hash(value)),
                None => self.last_values.remove(&key),
            };
        }

        self.postings += u64::from(block.posting_count);
        self.head = block.head();
        if self.remembered >= IDS_REMEMBERED {
            self.ledger.forget_old();
            self.ledger.begin_age();
            self.remembered = 0;
        }
        Ok(())
    }

    fn post(&mut self, block: u64, elapsed_ms: u64, posting: &Posting) -> Result<(), BookFault> {
        let transfer = &posting.transfer;
        let name = format_args!("{:032x}", transfer.id.0).to_string();
        let wrong = |what: &str| Err(fault(block, Some(&name), format!("block {block}: transfer {name} {what}")));
        let before = self.ledger.known_transfer(transfer.id);
        if posting.code == ResultCode::Created && before.is_some_and(|known| known.is_posted()) {
            return wrong("is posted a second time");
        }
        let amounts =
            [transfer.amount, posting.held].into_iter().chain(transfer.slices.iter().map(|slice| slice.amount));
        if posting.code == ResultCode::Created && amounts.clone().any(|amount| amount < 0) {
            return wrong("has an amount below zero");
        }
        if !self.sums_fit(transfer.debit, posting) || !self.sums_fit(transfer.credit, posting) {
            return wrong("makes a sum that cannot be counted");
        }

        self.ledger.apply(posting, elapsed_ms);
        self.remembered += 1;
        Ok(())
    }

    /// Whether the posting can be applied to the account without an overflow.
    fn sums_fit(&self, id: AccountId, posting: &Posting) -> bool {
        let Some(account) = self.ledger.account(id) else { return true };
        let fits =
            |sum: i64| sum.checked_add(posting.transfer.amount).is_some() && sum.checked_sub(posting.held).is_some();
        sums(Some(account)).into_iter().all(fits)
    }

    /// Compare a page as of the block that was replayed last.
    pub fn page(&mut self, saved: &SavedPage) -> Result<(), BookFault> {
        let number = saved.page.number;
        let as_of = saved.as_of;
        let name = format!("page {number}");
        let mut page = Ledger::new();
        page.load_page(0, &saved.page.bytes, as_of)
            .map_err(|error| fault(as_of, Some(&name), format!("page {number} of the accounts: {error}")))?;

        let empty = Ledger::new();
        for (_, account) in page.accounts() {
            let id = account.id;
            let replayed = if self.ledger.account(id).is_some() { &self.ledger } else { &empty };
            let same_holds = page.holds(id).eq(replayed.holds(id));
            if sums(Some(account)) != sums(replayed.account(id)) || !page.lots(id).eq(replayed.lots(id)) || !same_holds
            {
                let sentence = format!("page {number} does not have account {id} as the blocks up to {as_of} make it");
                return Err(fault(as_of, Some(&id.to_string()), sentence));
            }

            let free = i128::from(account.limit) + i128::from(account.balance()) - i128::from(account.debits_pending);
            if account.is_guarded() && !account.has_lots() && account.flags & OVER_LIMIT == 0 && free < 0 {
                let sentence = format!("account {id} was {} below its limit after block {as_of}", -free);
                return Err(fault(as_of, Some(&id.to_string()), sentence));
            }
        }
        self.pages += 1;
        Ok(())
    }

    /// Compare a row. Call after the last block.
    pub fn row(&mut self, row: &StateRow) -> Result<(), BookFault> {
        let space = row.space;
        let block = self.head.number;
        let name = row_name(space, &row.key);
        let written = self.last_values.remove(&(space, row.key.clone()));
        let stored = row.value.as_deref().map(short_hash);
        if written.is_none() || written != stored {
            return Err(fault(block, Some(&name), format!("{name} is not what was last written to it")));
        }
        self.rows += 1;
        Ok(())
    }

    /// Call after the last row, to detect missing ones.
    pub fn rows_end(&self) -> Result<(), BookFault> {
        match self.last_values.keys().min() {
            Some((space, key)) => {
                let name = row_name(*space, key);
                Err(fault(self.head.number, Some(&name), format!("{name} was written and is missing")))
            }
            None => Ok(()),
        }
    }

    /// Call after the last block.
    pub fn finish(mut self) -> Result<VerifiedBook, BookFault> {
        let mut balances = BTreeMap::new();
        let ids: Vec<AccountId> = self.ledger.accounts().map(|(_, account)| account.id).collect();
        for id in &ids {
            // Limits were already checked with the pages.
            self.ledger.open(*id, i64::MAX);
            let kind = id.kind().ok_or_else(|| {
                fault(self.head.number, Some(&id.to_string()), format!("account {id} is of an unknown kind"))
            })?;
            let account = self.ledger.account(*id);
            *balances.entry((id.asset(), kind)).or_insert(0) +=
                account.map_or(0, |account| i128::from(account.credits_posted) - i128::from(account.debits_posted));
        }
        self.ledger.check().map_err(|sentence| fault(self.head.number, None, sentence))?;
        Ok(VerifiedBook {
            head: self.head,
            postings: self.postings,
            accounts: ids.len() as u64,
            pages: self.pages,
            rows: self.rows,
            balances,
        })
    }
}

/// Verify a whole book, block by block, with little memory. `done` gets the number of each valid block.
pub async fn verify(store: &dyn BookStore, mut done: impl FnMut(u64) + Send) -> Result<VerifiedBook, VerifyError> {
    let mut verifier = Verifier::new();
    let head = store.head().await.map_err(|error| unreadable(error, 0))?;
    let order = pages_by_block(store).await?;
    let mut order = order.into_iter().peekable();

    while verifier.head().number < head.number {
        let next = verifier.head().number + 1;
        let blocks = store.blocks(next, BLOCKS_AT_ONCE).await.map_err(|error| unreadable(error, next))?;
        if blocks.is_empty() {
            return Err(fault(next, None, format!("block {next} is missing")).into());
        }
        for block in &blocks {
            verifier.block(block)?;
            while let Some((as_of, number)) = order.next_if(|(as_of, _)| *as_of <= block.number) {
                let saved = store.pages(number, 1).await.map_err(|error| unreadable(error, as_of))?;
                for page in saved.iter().filter(|saved| saved.page.number == number) {
                    verifier.page(page)?;
                }
            }
            done(block.number);
        }
    }

    if verifier.head() != head {
        return Err(fault(head.number, None, "the last block has another hash than the book says".to_owned()).into());
    }
    if let Some((as_of, number)) = order.next() {
        let sentence = format!("page {number} of the accounts is as of block {as_of}, which is not there");
        return Err(fault(as_of, Some(&format!("page {number}")), sentence).into());
    }
    verify_rows(store, &mut verifier).await?;
    Ok(verifier.finish()?)
}

/// Block and number of every page, the oldest first.
async fn pages_by_block(store: &dyn BookStore) -> Result<Vec<(u64, u32)>, VerifyError> {
    let mut order = Vec::new();
    let mut from = Some(0);
    while let Some(number) = from {
        let pages = store.pages(number, PAGES_AT_ONCE).await.map_err(|error| unreadable(error, 0))?;
        from = pages.last().and_then(|last| last.page.number.checked_add(1));
        order.extend(pages.iter().map(|saved| (saved.as_of, saved.page.number)));
    }
    order.sort_unstable();
    Ok(order)
}

async fn verify_rows(store: &dyn BookStore, verifier: &mut Verifier) -> Result<(), VerifyError> {
    let to = [0xFF; KEY_BYTES_MAX];
    let number = verifier.head().number;
    let mut spaces = store.spaces().await.map_err(|error| unreadable(error, number))?;
    spaces.retain(|space| *space != crate::machine::book::space::CONTACT);
    spaces.sort_unstable();
    for space in spaces {
        let mut from = Vec::new();
        loop {
            let rows = store.rows(space, &from, &to, ROWS_AT_ONCE).await.map_err(|error| unreadable(error, number))?;
            let Some(last) = rows.last() else { break };
            // The next key after the last.
            from = last.key.clone();
            from.push(0);
            for row in &rows {
                verifier.row(row)?;
            }
        }
    }
    Ok(verifier.rows_end()?)
}

fn fault(block: u64, place: Option<&str>, sentence: String) -> BookFault {
    BookFault { block, place: place.map(str::to_owned), sentence }
}

/// Corruption is a fault of the book; other read errors are not.
fn unreadable(error: StoreError, block: u64) -> VerifyError {
    match error {
        StoreError::Damaged { .. } | StoreError::HashWrong { .. } | StoreError::OtherBook { .. } => {
            fault(block, None, error.to_string()).into()
        }
        error => VerifyError::Store(error),
    }
}

fn sums(account: Option<&Account>) -> [i64; 4] {
    account.map_or([0; 4], |account| {
        [account.debits_pending, account.debits_posted, account.credits_pending, account.credits_posted]
    })
}

fn short_hash(value: &[u8]) -> [u8; 16] {
    let hash = blake3::hash(value);
    *hash.as_bytes().first_chunk().expect("a hash has 32 bytes")
}

fn row_name(space: u16, key: &[u8]) -> String {
    let key: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("row {key} of space {space}")
}
