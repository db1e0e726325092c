//! Posts receipts, after the head office has applied them, by a cursor for each till.
//!
//! A step is one transaction. It runs the same statements for one receipt in each of many stores as for many in one.

pub(crate) mod arrivals;
mod backlog;
pub(crate) mod cursors;
pub mod follower;
mod lines;
pub(crate) mod moved_days;
mod pending;
pub(crate) mod wrong_clocks;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::mem::take;

use db::bulk;
use db::lease::FenceError;
use db::partitions::PartitionShare;
use messages::v1::receipt::Receipt;
use sea_orm::DbErr;
use tokio::time::Instant;

use crate::ledger::PostingCause;
use crate::{Stock, StockTransaction, locks};
pub use backlog::PostingStatus;
use cursors::{BEHIND, CURSOR, KeptStore, TillCursor};
use pending::PendingReceipt;
pub(crate) use pending::RememberedReceipts;

/// One step posts about this many. Documents wait for it, and so do incoming receipts if the database is a file.
const STEP_RECEIPTS: usize = 500;
/// A round begins early when this many have arrived. In smaller rounds a store seldom has two receipts to share its rows.
const ROUND_RECEIPTS: usize = 7 * STEP_RECEIPTS;
/// A step reads at least this many from each till, however many tills the store has.
const TILL_RECEIPTS_MIN: usize = 25;
/// One run takes at most this many steps, and the next run goes on.
pub(crate) const STEPS_MAX: usize = 10_000_000;
/// One statement looks for receipts in this many stores.
const SWEEP_STORES: usize = 200;

/// A store that has something to post.
struct WaitingStore {
    store: String,
    /// This estimate decides how many stores share a step.
    receipts: usize,
}

/// Divides stores into steps. Each counts as at least one receipt, so a step has at most [`STEP_RECEIPTS`] stores.
fn into_steps(stores: Vec<WaitingStore>) -> Vec<Vec<String>> {
    let mut steps: Vec<Vec<String>> = Vec::new();
    let mut room = 0;
    for WaitingStore { store, receipts } in stores {
        let size = receipts.clamp(1, STEP_RECEIPTS);
        match steps.last_mut() {
            Some(step) if size <= room => step.push(store),
            _ => {
                steps.push(vec![store]);
                room = STEP_RECEIPTS;
            }
        }
        room -= size;
    }
    steps
}

struct SweptStores {
    waiting: Vec<WaitingStore>,
    /// The sweep goes on after this store. It is `None` at the end of the chain.
    last_store: Option<String>,
}

impl Stock {
    /// Posts all receipts that have arrived, of whichever partition. It may run beside their owners.
    pub async fn catch_up(&self) -> Result<(), DbErr> {
        self.catch_up_share(&PartitionShare::Whole).await.map_err(|error| match error {
            FenceError::Database(error) => error,
            FenceError::Fenced(lost) => DbErr::Custom(lost.to_string()),
        })?;
        self.settle_costs().await
    }

    /// Posts the receipts that have arrived in these partitions, and fails at the first step whose lease is lost. Costs
    /// that cross stores may stay pending.
    pub async fn catch_up_share(&self, share: &PartitionShare) -> Result<(), FenceError> {
        let waiting = self.sweep_all(share).await?;
        if !waiting.is_empty() {
            self.index_catalogue().await?;
        }
        for mut stores in into_steps(waiting) {
            for _ in 0..STEPS_MAX {
                let progress = self.post_step(share, &stores).await?;
                stores.retain(|store| progress.get(store).is_some_and(|progress| progress.reached_ms.is_some()));
                if stores.is_empty() {
                    break;
                }
            }
        }
        Ok(())
    }

    /// Compares the cursors of the next [`SWEEP_STORES`] stores with their tills, where `is_wanted` says so.
    async fn sweep(&self, after: &str, is_wanted: impl Fn(&str) -> bool) -> Result<SweptStores, DbErr> {
        let reader = &self.database.reader;
        let mut stores = cursors::kept_stores_after(reader, after, SWEEP_STORES).await?;
        let last_store = stores.get(SWEEP_STORES - 1).map(|kept| kept.store.clone());
        stores.retain(|kept| is_wanted(&kept.store));

        let mut waiting = Vec::new();
        for (store, tills) in cursors::of_stores(reader, &stores).await? {
            waiting.extend(cursors::count_waiting(&tills).map(|receipts| WaitingStore { store, receipts }));
        }
        Ok(SweptStores { waiting, last_store })
    }

    async fn sweep_all(&self, share: &PartitionShare) -> Result<Vec<WaitingStore>, DbErr> {
        let mut waiting = Vec::new();
        let mut last_store = Some(String::new());
        while let Some(after) = last_store {
            let swept = self.sweep(&after, |store| share.has(store)).await?;
            waiting.extend(swept.waiting);
            last_store = swept.last_store;
        }
        Ok(waiting)
    }

    async fn post_step(&self, share: &PartitionShare, stores: &[String]) -> Result<StepProgress, FenceError> {
        let stores = Vec::from_iter(stores.iter().map(String::as_str));
        let transaction = self.database.begin().await?;
        db::lookup::prefer_indexes(&transaction).await?;
        let scope = locks::lock_stores(&transaction, &stores).await?;
        // The check blocks a takeover, so it comes after the wait for the locks, which a rebuild can make long.
        share.check(&transaction, &stores).await?;

        let change = self.change_in(transaction, scope).await?;
        let kept = cursors::kept_stores(&change.transaction, &stores).await?;
        let remembered = self.backlog.lock().remembered(&stores, Instant::now());
        let progress = Box::pin(post_stores(&change, &kept, &remembered, PostingCause::Receipts)).await?;
        change.transaction.commit().await?;
        Ok(progress)
    }
}

#[derive(Default)]
pub(crate) struct PostingProgress {
    /// These are all the store's tills, as the step leaves them.
    tills: Vec<TillCursor>,
    /// The step has posted this many receipts.
    posted: usize,
    /// Receipts are posted up to this moment. It is `None` once all are.
    pub(crate) reached_ms: Option<i64>,
}

/// It has an entry for each store of the step that keeps stock.
type StepProgress = BTreeMap<String, PostingProgress>;

/// The next receipts of a till.
struct NextReceipts<'a> {
    till: &'a mut TillCursor,
    limit: usize,
    /// Their moments are corrected where the till's clock was wrong.
    receipts: Vec<PendingReceipt<'a>>,
}

/// Posts the next receipts of these stores, which `change` must have locked.
pub(crate) async fn post_stores(
    change: &StockTransaction,
    stores: &[KeptStore],
    remembered: &RememberedReceipts,
    cause: PostingCause,
) -> Result<StepProgress, DbErr> {
    let db = &change.transaction;
    let mut tills = cursors::of_stores(db, stores).await?;
    cursors::skip_earlier_shifts(db, tills.values_mut().flatten().collect()).await?;

    let mut pages = choose_pages(&mut tills);
    remembered.fill(db, &mut pages).await?;
    wrong_clocks::redate(change, &mut pages).await?;

    let mut step = StepProgress::new();
    let mut receipts = Vec::new();
    for pages in pages.chunk_by_mut(|one, other| one.till.store() == other.till.store()) {
        step.insert(pages[0].till.store().to_owned(), advance(pages, &mut receipts)?);
    }
    let cursors = pages.iter().flat_map(|page| page.till.row()).collect();
    if !receipts.is_empty() {
        lines::book(change, cause, &receipts).await?;
    }
    drop(receipts);
    bulk::write(db, &CURSOR, cursors).await?;

    for KeptStore { store, .. } in stores {
        let progress = step.entry(store.clone()).or_default();
        progress.tills = tills.remove(store).unwrap_or_default();
        if progress.tills.iter().any(TillCursor::is_changed) {
            progress.reached_ms.get_or_insert(i64::MIN);
        }
    }
    Ok(step)
}

/// Makes an empty page for each changed till. If far more has arrived than was expected, the last stores get none.
fn choose_pages(stores: &mut BTreeMap<String, Vec<TillCursor>>) -> Vec<NextReceipts<'_>> {
    let mut pages = Vec::new();
    let mut expected = 0;
    for tills in stores.values_mut() {
        let changed = Vec::from_iter(tills.iter_mut().filter(|till| till.is_changed()));
        let limit = (STEP_RECEIPTS / changed.len().max(1)).max(TILL_RECEIPTS_MIN);
        for till in changed {
            expected += till.page(limit).length_max();
            pages.push(NextReceipts { till, limit, receipts: Vec::new() });
        }
        if expected >= 2 * STEP_RECEIPTS {
            break;
        }
    }
    pages
}

/// Moves the cursors of one store's tills over their pages, and adds the receipts that must be booked to `receipts`.
fn advance<'a>(pages: &mut [NextReceipts<'a>], receipts: &mut Vec<Cow<'a, Receipt>>) -> Result<PostingProgress, DbErr> {
    // All tills advance together. One that ran ahead would make every receipt of the others a late one.
    let full_pages = pages.iter().filter(|page| page.receipts.len() == page.limit);
    let reached_ms = full_pages.filter_map(|page| page.receipts.iter().map(|pending| pending.at_ms).max()).min();

    let count_before = receipts.len();
    for page in pages {
        let till = &mut *page.till;
        till.version = if page.receipts.len() == page.limit { BEHIND } else { till.head.version };
        for pending in take(&mut page.receipts) {
            let PendingReceipt { sequence, at_ms, business_day, .. } = pending;
            if reached_ms.is_some_and(|reached_ms| at_ms > reached_ms) {
                till.version = BEHIND;
                continue;
            }
            till.seen.insert(sequence);
            if at_ms >= till.since_ms {
                till.posted.insert(sequence);
                receipts
                    .extend(pending.into_closed()?.map(|receipt| wrong_clocks::dated(receipt, at_ms, business_day)));
            }
        }
    }
    Ok(PostingProgress { tills: Vec::new(), posted: receipts.len() - count_before, reached_ms })
}
