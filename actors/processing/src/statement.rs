//! Statements: the movements of a wallet, read back from the book, newest first, each with the balance after it.
//!
//! Reading starts at a block with a known balance and goes backwards. Granting or returning a store's right does not
//! change the wallet's balance. Blocks carry no wall-clock time: it comes from time marks and from ids that the root
//! generated, and in between from the node's elapsed time. A movement that has reached the book late, from a cut-off
//! store or after a restore, keeps its place there and shows its own time.
//!
//! Must never: block the writer. It reads only committed blocks, and a large book in parts.

use std::collections::BTreeMap;

use chrono::DateTime;
use messages::codec::from_body;
use runtime::clock::MINUTE_MS;

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::book::{self, space};
use crate::machine::customer::pending_of;
use crate::machine::log::{LogEntry, StoreDocument};
use crate::machine::root::Root;
use crate::machine::root::views::time_key;
use crate::machine::{InputTime, day_of};
use crate::rules::ledger::transfer::{Day, PENDING, POST_PENDING, Transfer, TransferCode, VOID_PENDING};
use crate::rules::ledger::{AccountId, AccountKind, OperationId, Posting, ResultCode, TransferId};
use crate::store::index::each_posting;
use crate::store::{Block, BookStore, StateRow, StoreError};

/// Blocks that are read at once.
const BLOCKS_AT_ONCE: u64 = 256;
/// One read scans at most this many postings (about half a second), then returns a cursor.
const POSTINGS_MAX: u64 = 400_000;
/// Attempts to read a balance with no concurrent write to the wallet.
const TRIES: usize = 8;
/// A smaller delay may be a difference between two clocks.
const LATE_FROM_MS: i64 = 5 * MINUTE_MS;

#[derive(Debug, thiserror::Error)]
pub enum StatementError {
    #[error(transparent)]
    Ledger(#[from] LedgerUnavailable),
    #[error("the account book could not be read")]
    Store(#[from] StoreError),
    #[error("the wallet is changing too often to be read: try again")]
    Restless,
}

/// A cursor from which a statement is read backwards.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StatementCursor {
    /// The newest block to read.
    pub block: u64,
    /// The balance after that block.
    pub balance: i64,
    /// The turnover up to that block. When it reaches zero there are no older movements.
    pub turnover: i128,
}

#[derive(Clone, Copy, Debug)]
pub struct StatementQuery {
    pub wallet: AccountId,
    /// Omit later movements. The business day is used for blocks whose time is unknown.
    pub as_of: Option<(i64, Day)>,
    /// Approximately this many; a block is not split.
    pub lines_max: usize,
    /// Include grants and returns of store rights.
    pub with_rights: bool,
}

impl StatementQuery {
    /// Whether this is later than `as_of`.
    fn excludes(&self, date: MovementDate) -> bool {
        let Some((as_of_ms, as_of_day)) = self.as_of else { return false };
        date.at_ms.map_or(date.day > as_of_day, |at_ms| at_ms > as_of_ms)
    }
}

#[derive(Clone, Copy)]
struct MovementDate {
    at_ms: Option<i64>,
    day: Day,
}

impl MovementDate {
    /// The date of a movement that was posted at `self`, and made at `made_ms` on the business day `made_on`.
    fn of_origin(self, made_ms: i64, made_on: Option<Day>) -> MovementDate {
        let made_on = made_on.or_else(|| calendar_day(made_ms)).unwrap_or(self.day);
        let is_late = self.at_ms.is_some_and(|at_ms| made_ms + LATE_FROM_MS < at_ms) || made_on + 1 < self.day;
        if !is_late || made_on > self.day {
            return self;
        }
        MovementDate { at_ms: Some(made_ms).filter(|made_ms| fits_day(made_on, *made_ms)), day: made_on }
    }
}

/// The own dates of the operations in a block that was written at `posted`.
fn origins(block: &Block, posted: MovementDate) -> BTreeMap<OperationId, MovementDate> {
    let origin_of = |row: &StateRow| match row.space {
        space::UP => {
            let StoreDocument { operation, stamp, .. } = book::read::<LogEntry>(row).ok()?.read().ok()?;
            Some((operation, posted.of_origin(stamp.wall_ms, Some(stamp.day))))
        }
        space::ORIGIN => {
            let operation = OperationId(u128::from_be_bytes(row.key.as_slice().try_into().ok()?));
            Some((operation, posted.of_origin(book::read(row).ok()?, None)))
        }
        _ => None,
    };
    block.rows.iter().filter_map(origin_of).collect()
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatementLine {
    pub block: u64,
    /// When it was made, in Unix milliseconds; `None` if only the day is known.
    pub at_ms: Option<i64>,
    /// Its business day.
    pub day: Day,
    pub id: TransferId,
    pub code: TransferCode,
    /// The changes to the balance, the pending points and the held amount.
    pub amount: i64,
    pub pending: i64,
    pub held: i64,
    /// The balance after this movement.
    pub balance: i64,
    /// The counter account; for a grant or return, the right's account.
    pub other: AccountId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The balance at the cursor, or at `as_of`. `None` if this read did not reach back that far.
    pub balance: Option<i64>,
    /// Newest first.
    pub lines: Vec<StatementLine>,
    /// The cursor for older movements, if there are any.
    pub next: Option<StatementCursor>,
}

/// A cursor at the end of the book.
pub async fn newest(handle: &LedgerHandle<Root>, wallet: AccountId) -> Result<StatementCursor, StatementError> {
    for _ in 0..TRIES {
        let before = handle.blocks()?.last();
        let read_totals = move |root: &mut Root, _: InputTime| (root.total(wallet), root.turnover(wallet));
        let (balance, turnover) = handle.ask(Vec::new(), read_totals).await?;
        let block = handle.blocks()?.last();
        if !has_moved(handle.store()?.as_ref(), wallet, before + 1, block).await? {
            return Ok(StatementCursor { block, balance, turnover });
        }
    }
    Err(StatementError::Restless)
}

async fn has_moved(store: &dyn BookStore, wallet: AccountId, first: u64, last: u64) -> Result<bool, StoreError> {
    let mut moved = false;
    for block in read_blocks(store, first, last).await? {
        each_posting(&block, |posting| moved |= PostingEffect::of(&posting, wallet).is_some())?;
    }
    Ok(moved)
}

async fn read_blocks(store: &dyn BookStore, first: u64, last: u64) -> Result<Vec<Block>, StoreError> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut next = first;
    while next <= last {
        let limit = usize::try_from(last - next + 1).unwrap_or(usize::MAX).min(BLOCKS_AT_ONCE as usize);
        let read = store.blocks(next, limit).await?;
        let Some(end) = read.last().map(|block| block.number) else {
            return Err(StoreError::damaged(format!("block {next} is missing")));
        };
        blocks.extend(read.into_iter().filter(|block| block.number <= last));
        next = end + 1;
    }
    Ok(blocks)
}

/// Read back from `cursor`.
pub async fn read(
    store: &dyn BookStore,
    cursor: StatementCursor,
    query: &StatementQuery,
) -> Result<Statement, StoreError> {
    let mut cursor = cursor;
    let mut clock_offset = None;
    let mut balance_then = None;
    let mut lines = Vec::new();
    let mut scanned = 0;

    while cursor.block > 0 && cursor.turnover > 0 {
        let first = cursor.block.saturating_sub(BLOCKS_AT_ONCE - 1).max(1);
        let blocks = read_blocks(store, first, cursor.block).await?;
        let times = wall_times(&blocks, &mut clock_offset)?;
        for (block, at_ms) in blocks.iter().zip(times).rev() {
            let posted = MovementDate { at_ms, day: block.day };
            if !query.excludes(posted) && balance_then.is_none() {
                balance_then = Some(add_late_lines(&mut lines, cursor.balance));
            }

            let mut effects = Vec::new();
            each_posting(block, |posting| {
                effects.extend(PostingEffect::of(&posting, query.wallet).map(|effect| (effect, posting)));
            })?;
            let origins = if effects.is_empty() { BTreeMap::new() } else { origins(block, posted) };
            for (effect, posting) in effects.iter().rev() {
                let date = origins.get(&posting.transfer.id.operation()).copied().unwrap_or(posted);
                if !query.excludes(date) && (query.with_rights || effect.changes_wallet()) {
                    lines.push(effect.line(posting, block, date, cursor.balance));
                }
                cursor.balance -= effect.amount;
                cursor.turnover -= effect.turnover;
            }

            cursor.block = block.number - 1;
            scanned += u64::from(block.posting_count);
            if cursor.turnover <= 0 {
                break;
            }
            // Late lines get their balances only where the read reaches `as_of`.
            let can_stop = balance_then.is_some() || lines.is_empty();
            if can_stop && (lines.len() >= query.lines_max || scanned >= POSTINGS_MAX) {
                let next = (cursor.block > 0).then_some(cursor);
                return Ok(Statement { balance: balance_then, lines, next });
            }
        }
    }
    let balance = balance_then.unwrap_or_else(|| add_late_lines(&mut lines, cursor.balance));
    Ok(Statement { balance: Some(balance), lines, next: None })
}

/// `late` were made before `as_of` and posted after it, when the book had `balance`. Returns the balance with them.
fn add_late_lines(late: &mut [StatementLine], mut balance: i64) -> i64 {
    for line in late.iter_mut().rev() {
        balance += line.amount;
        line.balance = balance;
    }
    balance
}

/// The write-offs of lots that last beyond `today`, which only a confirmed date in the future can have made.
pub(crate) async fn early_write_offs(store: &dyn BookStore, today: Day) -> Result<Vec<Transfer>, StoreError> {
    let mut write_offs = Vec::new();
    let mut last = store.head().await?.number;
    // It counts the postings of right days, among which the wrong ones are sought.
    let mut scanned = 0;
    while last > 0 && scanned < POSTINGS_MAX {
        let first = last.saturating_sub(BLOCKS_AT_ONCE - 1).max(1);
        for block in read_blocks(store, first, last).await? {
            if block.day <= today {
                scanned += u64::from(block.posting_count.max(1));
                continue;
            }
            each_posting(&block, |Posting { mut transfer, code, .. }| {
                transfer.slices.retain(|slice| (today..block.day).contains(&slice.expires_on));
                let is_write_off = code == ResultCode::Created && transfer.code == TransferCode::LotExpire;
                if is_write_off && !transfer.slices.is_empty() {
                    write_offs.push(transfer);
                }
            })?;
        }
        last = first - 1;
    }
    Ok(write_offs)
}

/// When these transfers were posted. Only recent blocks are searched, which is enough for holds.
pub async fn posted_at(store: &dyn BookStore, ids: &[TransferId]) -> Result<Vec<(TransferId, i64)>, StoreError> {
    let mut found = Vec::new();
    let mut block = store.head().await?.number;
    let mut clock_offset = None;
    let mut scanned = 0;
    while block > 0 && found.len() < ids.len() && scanned < POSTINGS_MAX {
        let first = block.saturating_sub(BLOCKS_AT_ONCE - 1).max(1);
        let blocks = read_blocks(store, first, block).await?;
        for (block, at_ms) in blocks.iter().zip(wall_times(&blocks, &mut clock_offset)?) {
            let mut collect = |posting: Posting| {
                if let Some(at_ms) = at_ms
                    && ids.contains(&posting.transfer.id)
                {
                    found.push((posting.transfer.id, at_ms));
                }
            };
            each_posting(block, &mut collect)?;
            scanned += u64::from(block.posting_count);
        }
        block = first - 1;
    }
    Ok(found)
}

/// The wall time of each block. If none has a mark, `clock_offset` is used: the wall time less the elapsed time of a
/// later block.
fn wall_times(blocks: &[Block], clock_offset: &mut Option<i64>) -> Result<Vec<Option<i64>>, StoreError> {
    let elapsed = |block: &Block| i64::try_from(block.elapsed_ms).unwrap_or(i64::MAX);
    let mut marks = Vec::with_capacity(blocks.len());
    let mut last_marked = (Day::MIN, i64::MIN);
    for block in blocks {
        // Rights that are granted again after a restore have old ids. The days go back only with a clock that was wrong.
        let (last_day, last_ms) = last_marked;
        let mark = mark_of(block)?
            .filter(|wall_ms| fits_day(block.day, *wall_ms) && (*wall_ms >= last_ms || block.day < last_day));
        last_marked = mark.map_or(last_marked, |wall_ms| (block.day, wall_ms));
        marks.push(mark.map(|wall_ms| wall_ms - elapsed(block)));
    }

    let first = marks.iter().flatten().next().copied().or(*clock_offset);
    let mut now = first;
    let mut times = Vec::with_capacity(blocks.len());
    for (block, mark) in blocks.iter().zip(marks) {
        now = mark.or(now);
        times.push(now.map(|offset| offset + elapsed(block)).filter(|wall_ms| fits_day(block.day, *wall_ms)));
    }
    *clock_offset = first;
    Ok(times)
}

/// A block's day is the trusted one. Zones and the end of a business day move a time by at most one day from it.
fn fits_day(day: Day, wall_ms: i64) -> bool {
    calendar_day(wall_ms).is_some_and(|in_utc| in_utc.abs_diff(day) <= 1)
}

fn calendar_day(wall_ms: i64) -> Option<Day> {
    DateTime::from_timestamp_millis(wall_ms).map(|at| day_of(at.date_naive()))
}

fn mark_of(block: &Block) -> Result<Option<i64>, StoreError> {
    let marked = block.rows.iter().find(|row| row.space == space::UP && row.key == time_key());
    if let Some(wall_ms) = marked.and_then(|row| from_body::<i64>(row.value.as_deref()?).ok()) {
        return Ok(Some(wall_ms));
    }
    let mut newest = None;
    each_posting(block, |posting| {
        if has_timestamp_id(posting.transfer.code) {
            newest = newest.max(i64::try_from(posting.transfer.id.0 >> 80).ok());
        }
    })?;
    Ok(newest)
}

/// Whether the root generates such transfers' ids at posting time, so that they start with a timestamp.
fn has_timestamp_id(code: TransferCode) -> bool {
    use TransferCode::{Activate, LeaseGrant, LotExpire, MergeMove, Settle, UnmergeMove};
    matches!(code, LeaseGrant | Activate | LotExpire | Settle | MergeMove | UnmergeMove)
}

/// What a posting does to a wallet.
struct PostingEffect {
    amount: i64,
    pending: i64,
    held: i64,
    turnover: i128,
    other: AccountId,
}

impl PostingEffect {
    /// `None` if the posting does not affect the wallet.
    fn of(posting: &Posting, wallet: AccountId) -> Option<PostingEffect> {
        let transfer = &posting.transfer;
        let pending_account = pending_of(wallet);
        let is_whole = |id: AccountId| {
            let is_right = matches!(id.kind(), Some(AccountKind::Escrow | AccountKind::Quarantine));
            id == wallet || (is_right && id.underlying() == Some(wallet))
        };
        let is_pending = |id: AccountId| Some(id) == pending_account;
        let debit = transfer.debit;
        let credit = transfer.credit;
        let ours = |id: AccountId| is_whole(id) || is_pending(id);
        if posting.code != ResultCode::Created || !(ours(debit) || ours(credit)) {
            return None;
        }

        let held = match transfer.flags & (PENDING | POST_PENDING | VOID_PENDING) {
            0 => 0,
            PENDING => transfer.amount,
            _ => -posting.held,
        };
        let posted = if transfer.flags & (PENDING | VOID_PENDING) == 0 { transfer.amount } else { 0 };
        let net_change = |is: &dyn Fn(AccountId) -> bool| posted * (i64::from(is(credit)) - i64::from(is(debit)));
        Some(PostingEffect {
            amount: net_change(&is_whole),
            pending: net_change(&is_pending),
            held: if is_whole(debit) { held } else { 0 },
            turnover: i128::from(posted) * (i128::from(ours(debit)) + i128::from(ours(credit))),
            other: if ours(debit) && (!ours(credit) || credit != wallet) { credit } else { debit },
        })
    }

    fn changes_wallet(&self) -> bool {
        self.amount != 0 || self.pending != 0 || self.held != 0
    }

    fn line(&self, posting: &Posting, block: &Block, date: MovementDate, balance: i64) -> StatementLine {
        StatementLine {
            block: block.number,
            at_ms: date.at_ms,
            day: date.day,
            id: posting.transfer.id,
            code: posting.transfer.code,
            amount: self.amount,
            pending: self.pending,
            held: self.held,
            balance,
            other: self.other,
        }
    }
}
