//! Follows the blocks of the root's book, and sums by day what the accountant needs of them: the money that moved without
//! a receipt, which goes to the books, and each customer's debt.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::{Executor, QueryExt, node_settings};
use domain::books::{BookAccount, BookMove, MoveKind};
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::word::{from_word, word_of};
use program::books::{self, DatedMove, PostingAge};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::desk::gift::GIVEN_AWAY_TENDER;
use crate::desk::import::IMPORTED_TENDER;
use crate::desk::words::{MONEY_ASSET, day_paid};
use crate::ledger_writer::LedgerHandle;
use crate::machine::date_of;
use crate::machine::root::Root;
use crate::rules::ledger::transfer::{PENDING, Transfer, TransferCode, VOID_PENDING};
use crate::rules::ledger::{AccountId, AccountKind, ResultCode};
use crate::store::Block;
use crate::store::index::each_posting;

const CURSOR: &str = "summed_block";
const POLL_INTERVAL: Duration = Duration::from_secs(2);
const BLOCKS_AT_ONCE: usize = 256;
const ACCOUNT_DAY: UpsertSpec = UpsertSpec::sums("account_day", &["day", "kind", "wallet"], &["amount"]);
const ACCOUNT_DEBT: UpsertSpec = UpsertSpec::sums("account_debt", &["owner", "day"], &["bought", "paid"]);
const ACCOUNT_PURCHASE: UpsertSpec =
    UpsertSpec { key: &["owner", "block", "place"], ..UpsertSpec::new("account_purchase", &["receipt", "amount"]) };

#[derive(Default, Serialize, Deserialize)]
struct SummedBlocks {
    number: u64,
    hash: [u8; 32],
    /// The sums of these days are posted once the last block is reached, so that reading a book again posts no detour.
    unposted: BTreeSet<NaiveDate>,
    /// The books have had the history of the accounts.
    has_posted: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct DayKind {
    day: NaiveDate,
    kind: MoveKind,
    wallet: BookAccount,
}

#[derive(Default)]
struct DebtChange {
    bought: i64,
    paid: i64,
}

#[derive(Default)]
struct BlockSums {
    moves: BTreeMap<DayKind, i64>,
    debts: BTreeMap<(u64, NaiveDate), DebtChange>,
    purchases: Vec<CreditPurchase>,
}

/// It has raised a customer's debt. Its block, and its place among those of the block, give its order.
struct CreditPurchase {
    owner: u64,
    block: u64,
    place: i64,
    receipt: Uuid,
    amount: i64,
}

/// A wallet's money may be with a store, set aside or overdrawn, and is still the wallet's.
fn wallet_account(account: AccountId) -> Option<BookAccount> {
    match account.underlying().unwrap_or(account).kind()? {
        AccountKind::Gift => Some(BookAccount::GiftCards),
        AccountKind::Prepaid => Some(BookAccount::Prepaid),
        AccountKind::Credit => Some(BookAccount::Customers),
        _ => None,
    }
}

fn stays_in_wallet(Transfer { debit, credit, .. }: &Transfer) -> bool {
    wallet_account(*debit) == wallet_account(*credit) && debit.owner() == credit.owner()
}

impl BlockSums {
    fn add(&mut self, day: NaiveDate, transfer: &Transfer) {
        let Transfer { debit, credit, amount, .. } = *transfer;
        if stays_in_wallet(transfer) {
            return;
        }
        // A debt that moves in a merge is no purchase, and so keeps its age.
        let is_merge = matches!(transfer.code, TransferCode::MergeMove | TransferCode::UnmergeMove);
        if is_merge && wallet_account(debit) == Some(BookAccount::Customers) {
            self.debts.entry((credit.owner(), day)).or_default().paid += amount;
            self.debts.entry((debit.owner(), day)).or_default().paid -= amount;
            return;
        }
        self.add_side(day, credit, debit, amount);
        self.add_side(day, debit, credit, -amount);
    }

    /// `account` has got `gained` from `other`.
    fn add_side(&mut self, day: NaiveDate, account: AccountId, other: AccountId, gained: i64) {
        let Some(wallet) = wallet_account(account) else { return };
        if wallet == BookAccount::Customers {
            let change = self.debts.entry((account.owner(), day)).or_default();
            change.bought += (-gained).max(0);
            change.paid += gained.max(0);
        }
        // What a store has taken or paid has a receipt.
        let (kind, amount) = match other.kind() {
            Some(AccountKind::TenderIn) if other.node() == 0 && other.owner() == IMPORTED_TENDER => {
                (MoveKind::Opening, -gained)
            }
            Some(AccountKind::TenderIn) if other.node() == 0 && other.owner() == GIVEN_AWAY_TENDER => {
                (MoveKind::Correction, gained)
            }
            Some(AccountKind::TenderIn) if other.node() == 0 => (MoveKind::PaidOutside, gained),
            Some(AccountKind::Redeemed) if other.node() == 0 => (MoveKind::SpentOutside, -gained),
            Some(AccountKind::Adjustment | AccountKind::Expense) => (MoveKind::Correction, gained),
            Some(AccountKind::Breakage) => (MoveKind::Expiry, -gained),
            _ => return,
        };
        *self.moves.entry(DayKind { day, kind, wallet }).or_default() += amount;
    }

    fn of(blocks: &[Block]) -> anyhow::Result<BlockSums> {
        let mut sums = BlockSums::default();
        for block in blocks {
            let day = date_of(block.day).unwrap_or_default();
            let mut place = 0;
            each_posting(block, |posting| {
                let moves =
                    posting.code == ResultCode::Created && posting.transfer.flags & (PENDING | VOID_PENDING) == 0;
                if moves && posting.transfer.debit.asset() == MONEY_ASSET {
                    sums.add(day_paid(posting.transfer.debit).unwrap_or(day), &posting.transfer);
                    let Transfer { debit, amount, reference, .. } = posting.transfer;
                    if wallet_account(debit) == Some(BookAccount::Customers) && !stays_in_wallet(&posting.transfer) {
                        place += 1;
                        let receipt = Uuid::from_u128(reference);
                        sums.purchases.push(CreditPurchase {
                            owner: debit.owner(),
                            block: block.number,
                            place,
                            receipt,
                            amount,
                        });
                    }
                }
            })?;
        }
        Ok(sums)
    }

    async fn write(&self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let move_row = |(key, amount): (&DayKind, &i64)| -> [Value; 4] {
            [key.day.into(), word_of(&key.kind).into(), key.wallet.name().into(), (*amount).into()]
        };
        bulk::write(transaction, &ACCOUNT_DAY, self.moves.iter().flat_map(move_row).collect()).await?;
        let debt_row = |((owner, day), change): (&(u64, NaiveDate), &DebtChange)| -> [Value; 4] {
            [owner.cast_signed().into(), (*day).into(), change.bought.into(), change.paid.into()]
        };
        let purchase_row = |it: &CreditPurchase| -> [Value; 5] {
            let CreditPurchase { owner, block, place, receipt, amount } = *it;
            [
                owner.cast_signed().into(),
                block.cast_signed().into(),
                place.into(),
                receipt.to_string().into(),
                amount.into(),
            ]
        };
        bulk::write(transaction, &ACCOUNT_PURCHASE, self.purchases.iter().flat_map(purchase_row).collect()).await?;
        bulk::write(transaction, &ACCOUNT_DEBT, self.debts.iter().flat_map(debt_row).collect()).await
    }
}

pub fn task(database: Database, root: LedgerHandle<Root>) -> ChildSpec<PeriodicTask> {
    PeriodicTask::spec("accounts/day-sums", Duration::ZERO, POLL_INTERVAL, async move || {
        while sum_next(&database, &root).await? {}
        anyhow::Ok(())
    })
}

/// Returns false once the last block is summed.
async fn sum_next(database: &Database, root: &LedgerHandle<Root>) -> anyhow::Result<bool> {
    let (Ok(feed), Ok(book)) = (root.blocks(), root.store()) else { return Ok(false) };
    let head = feed.last();
    let mut summed: SummedBlocks = node_settings::read(&database.reader, CURSOR).await?;
    if summed.number == head {
        return Ok(false);
    }
    let blocks = book.blocks(summed.number + 1, BLOCKS_AT_ONCE).await?;
    let follows = blocks.first().is_some_and(|first| summed.number == 0 || first.previous == summed.hash);
    let sums = BlockSums::of(&blocks)?;

    let transaction = database.begin().await?;
    if let Some(last) = blocks.last().filter(|_| follows) {
        sums.write(&transaction).await?;
        summed.unposted.extend(sums.moves.keys().map(|key| key.day));
        summed = SummedBlocks { number: last.number, hash: last.hash, ..summed };
    } else {
        // The book was restored alone.
        summed
            .unposted
            .extend(db::sql("SELECT day FROM account_day", []).fetch_column::<NaiveDate>(&transaction).await?);
        for table in ["account_day", "account_debt", "account_purchase"] {
            db::sql(format!("DELETE FROM {table}"), []).execute(&transaction).await?;
        }
        summed.number = 0;
    }
    if summed.number >= head {
        let age = if std::mem::replace(&mut summed.has_posted, true) { PostingAge::New } else { PostingAge::History };
        for day in std::mem::take(&mut summed.unposted) {
            post_day(&transaction, day, age).await?;
        }
    }
    node_settings::write(&transaction, CURSOR, &summed).await?;
    transaction.commit().await?;
    Ok(summed.number < head)
}

#[derive(FromQueryResult)]
struct KindRow {
    kind: String,
    wallet: String,
    amount: i64,
}

async fn post_day(transaction: &DatabaseTransaction, day: NaiveDate, age: PostingAge) -> Result<(), DbErr> {
    let select = db::sql("SELECT kind, wallet, amount FROM account_day WHERE day = $1", [day.into()]);
    let rows: Vec<KindRow> = select.fetch_rows(transaction).await?;
    let dated = |row: &KindRow| {
        let moved = BookMove::of(from_word(&row.wallet)?, from_word(&row.kind)?, Money::from_minor(row.amount));
        Some(DatedMove { day, store: String::new(), moved })
    };
    books::post(transaction, &format!("accounts/{day}"), rows.iter().filter_map(dated).collect(), age).await
}

/// Returns what a customer still owes for this receipt and those before it, or `None` if it is not known yet.
pub async fn owed_until(db: &dyn Executor, owner: u64, receipt: ReceiptId) -> Result<Option<Money>, DbErr> {
    let select = "SELECT CAST((SELECT SUM(bought - paid) FROM account_debt WHERE owner = $1) \
                  - (SELECT COALESCE(SUM(amount), 0) FROM account_purchase l \
                  WHERE l.owner = $1 AND (l.block, l.place) > (p.block, p.place)) AS BIGINT) \
                  FROM account_purchase p WHERE owner = $1 AND receipt = $2 ORDER BY block DESC, place DESC LIMIT 1";
    let owed = db::sql(select, [owner.cast_signed().into(), receipt.0.to_string().into()]).fetch_value(db).await?;
    Ok(owed.map(Money::from_minor))
}
