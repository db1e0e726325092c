//! Reads what the books have for some days: by account and cause, and as balances.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::QueryExt;
use domain::books::{AccountClass, BookAccount, BookMove, MoveKind, PostingSide};
use domain::money::Money;
use domain::word::from_word;
use futures_util::try_join;
use program::books::{self, DatedMove, MOVES_MAX, StockBooks};
use sea_orm::sea_query::Query;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{ReportArguments, ReportError, not_too_many};

use super::{AccountKey, range_of};
use crate::reports::rows::within;
use crate::reports::summary::MoneySummary;

#[derive(Clone, Copy)]
pub(crate) struct BookReader<'a> {
    pub(crate) db: &'a DatabaseConnection,
    pub(crate) stock: &'a dyn StockBooks,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PostingSource {
    Receipts(PostingSide),
    Move(MoveKind),
}

pub(crate) struct AccountChange {
    pub(crate) key: AccountKey,
    pub(crate) cause: PostingSource,
    /// A credit is below zero.
    pub(crate) debit: Money,
}

impl AccountChange {
    fn of_move(moved: &BookMove) -> [AccountChange; 2] {
        // The tax in a paid-out is found with its category, and not among the stock documents.
        let cause =
            PostingSource::Move(if moved.credit == BookAccount::PaidOut { MoveKind::Expense } else { moved.kind });
        let side = |account, debit| AccountChange { key: AccountKey::new(account, &moved.name), cause, debit };
        [side(moved.debit, moved.amount), side(moved.credit, -moved.amount)]
    }

    fn of_receipts(side: &str, account: &str, name: &str, minor: i64) -> Option<AccountChange> {
        let key = AccountKey::new(from_word(account)?, name);
        Some(AccountChange { key, cause: PostingSource::Receipts(from_word(side)?), debit: Money::from_minor(minor) })
    }
}

pub(crate) struct DailyChange {
    pub(crate) day: NaiveDate,
    pub(crate) store: String,
    pub(crate) change: AccountChange,
}

/// Its amounts are above zero for what the business has, and also for what it owes.
#[derive(Default)]
pub(crate) struct AccountBalance {
    pub(crate) opening: Money,
    pub(crate) added: Money,
    /// It is below zero.
    pub(crate) cleared: Money,
}

impl AccountBalance {
    pub(crate) fn closing(&self) -> Money {
        self.opening + self.added + self.cleared
    }
}

pub(crate) type Balances = BTreeMap<AccountKey, AccountBalance>;

/// Turns a debit into what the account has more, or back.
pub(crate) fn as_balance(account: BookAccount, debit: Money) -> Money {
    if matches!(account.class(), AccountClass::Assets | AccountClass::Expenses) { debit } else { -debit }
}

fn changes_of<'a>(receipts: &'a MoneySummary, moves: &'a [BookMove]) -> impl Iterator<Item = AccountChange> + 'a {
    let rows = receipts.rows.iter();
    let of_receipts = rows
        .filter_map(|row| AccountChange::of_receipts(&row.key.side, &row.key.account, &row.key.name, row.sums.amount));
    of_receipts.chain(moves.iter().flat_map(AccountChange::of_move))
}

#[derive(FromQueryResult)]
struct DailyRow {
    business_day: NaiveDate,
    store: String,
    side: String,
    account: String,
    name: String,
    amount: i64,
}

impl BookReader<'_> {
    /// Returns all that is no receipt's. Several may be of one kind.
    pub(crate) async fn moves(self, period: &ReportArguments) -> Result<Vec<BookMove>, DbErr> {
        let range = range_of(period);
        let (mut moves, of_stock) = try_join!(books::summed_moves(self.db, &range), self.stock.moves(&range))?;
        moves.extend(of_stock.into_iter().map(|dated| dated.moved));
        Ok(moves)
    }

    /// Returns what each account had when `from` began. Only the whole business has balances, because a gift card of
    /// one store is spent in another.
    pub(crate) async fn opening_balances(self, from: NaiveDate) -> Result<Balances, DbErr> {
        let before = ReportArguments { to: from.pred_opt(), ..ReportArguments::default() };
        let range = range_of(&before);
        let (sold, mut moved, of_stock) = try_join!(
            MoneySummary::read(self.db, &before),
            books::summed_moves(self.db, &range),
            self.stock.opening(from)
        )?;
        moved.extend(of_stock);

        let mut balances = Balances::new();
        for AccountChange { key, debit, .. } in changes_of(&sold, &moved) {
            let amount = as_balance(key.account, debit);
            balances.entry(key).or_default().opening += amount;
        }
        Ok(balances)
    }

    /// `receipts` and `moves` are those of the whole business, in the period that begins on `from`.
    pub(crate) async fn balances(
        self,
        from: NaiveDate,
        receipts: &MoneySummary,
        moves: &[BookMove],
    ) -> Result<Balances, DbErr> {
        Ok(BookReader::with_period(self.opening_balances(from).await?, receipts, moves))
    }

    /// Adds a period to its opening `balances`. `receipts` and `moves` are those of the whole business.
    pub(crate) fn with_period(mut balances: Balances, receipts: &MoneySummary, moves: &[BookMove]) -> Balances {
        let mut by_cause: BTreeMap<(AccountKey, PostingSource), Money> = BTreeMap::new();
        for AccountChange { key, cause, debit } in changes_of(receipts, moves) {
            let amount = as_balance(key.account, debit);
            *by_cause.entry((key, cause)).or_default() += amount;
        }
        for ((key, _), amount) in by_cause {
            let balance = balances.entry(key).or_default();
            balance.added += amount.max(Money::ZERO);
            balance.cleared += amount.min(Money::ZERO);
        }
        balances.retain(|key, it| key.account.has_balance() && [it.opening, it.added, it.cleared] != [Money::ZERO; 3]);
        balances
    }

    /// Returns the changes of each day and store, in no order. Several may be of one account and cause.
    pub(crate) async fn daily(self, period: &ReportArguments) -> Result<Vec<DailyChange>, ReportError> {
        let mut select = Query::select();
        select.columns(["business_day", "store", "side", "account", "name", "amount"]).from("posting_sum");
        select.cond_where(within(period)).limit(MOVES_MAX as u64 + 1);
        let rows: Vec<DailyRow> = not_too_many(select.fetch_rows(self.db).await?, MOVES_MAX)?;
        let of_receipts = |row: DailyRow| {
            let change = AccountChange::of_receipts(&row.side, &row.account, &row.name, row.amount)?;
            Some(DailyChange { day: row.business_day, store: row.store, change })
        };
        let mut changes = Vec::from_iter(rows.into_iter().filter_map(of_receipts));

        let range = range_of(period);
        let (posted, of_stock) = try_join!(books::daily_moves(self.db, &range), self.stock.moves(&range))?;
        for DatedMove { day, store, moved } in posted.into_iter().chain(of_stock) {
            changes.extend(AccountChange::of_move(&moved).map(|change| DailyChange {
                day,
                store: store.clone(),
                change,
            }));
        }
        Ok(changes)
    }
}
