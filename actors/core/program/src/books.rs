//! What every feature needs of the head office's books: the one closing, and a place for moves that no receipt carries.
//!
//! Invariants:
//! - BK-5 The sums of a closed day never change. What comes late is posted to the first open day, and goes back to its
//!   own when that is opened again.
//! - BK-6 [`post`] says what a document means now, so posting it again changes nothing.

mod period_parts;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::changes::{self, LoggedChange};
use db::database::Database;
use db::filter::SqlFilter;
use db::trail::Redo;
use db::{Executor, QueryExt, node_settings};
use domain::books::{BookAccount, BookMove, MoveKind};
use domain::money::Money;
use domain::vat::VatRate;
use domain::word::{from_word, word_of};
use futures_util::future::{BoxFuture, LocalBoxFuture};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseTransaction, DbBackend, DbErr, FromQueryResult, Value};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;
use web::http_error::HttpError;
use web::texts::Language;

use self::period_parts::{PeriodPart, PeriodPartKind, first_of_month, period_parts};
use crate::feature::NodeContext;
use crate::records::Author;
use crate::recovery::{self, RedoOutcome};

/// Closings have this area in the log of changes.
pub const AREA: &str = "books";
/// The trail has each [`PeriodClosing`] under this kind.
pub const CLOSING_REDO: &str = "books_closing";
/// A reopening has this verb in the log and in the trail.
pub const REOPENED: &str = "reopened";
const CLOSED: &str = "books_closed";
const HISTORY_RETRY: Duration = Duration::from_secs(600);
/// It leaves time to new receipts.
const HISTORY_PAUSE: Duration = Duration::from_millis(50);
const BOOK_MOVE: UpsertSpec = UpsertSpec::sums(
    "book_move",
    &["source", "own_day", "day", "store", "kind", "debit", "credit", "name", "rate"],
    &["amount", "base"],
);
const BOOK_MONTH: UpsertSpec =
    UpsertSpec::sums("book_month", &["day", "store", "kind", "debit", "credit", "name", "rate"], &["amount", "base"]);
const SUMS: &str =
    "kind, debit, credit, name, rate, CAST(SUM(amount) AS BIGINT) AS amount, CAST(SUM(base) AS BIGINT) AS base";
/// One query reads no more rows.
pub const MOVES_MAX: usize = 1_000_000;

/// Returns the last day of the closed periods.
pub async fn closed_until(db: &dyn Executor) -> Result<Option<NaiveDate>, DbErr> {
    node_settings::read(db, CLOSED).await
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct PeriodClosing {
    pub until: NaiveDate,
    /// It opens the days after `until` again.
    pub is_reopening: bool,
    /// A restore closes the days again when they have these once more.
    pub contents: PeriodContents,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct PeriodContents {
    pub receipts: i64,
    /// It is the sum of all moves, without their signs.
    pub moved: Money,
}

/// Has a restore `put` each undone document of this kind back, after the closings that came before it. What came late
/// must come late again.
pub fn redo_after_closings<S: DeserializeOwned + 'static>(
    context: &NodeContext,
    kind: &'static str,
    put: impl AsyncFn(&S, &DatabaseTransaction) -> Result<(), DbErr> + 'static,
) {
    let database = context.database.clone();
    context.restore_steps.redo_dated(kind, async move |state: S, at_ms| {
        let closings = recovery::waiting(&database.reader, CLOSING_REDO).await?;
        if closings.first().is_some_and(|closing| closing.at_ms < at_ms) {
            return Ok(RedoOutcome::NotYet);
        }
        let transaction = database.begin().await?;
        put(&state, &transaction).await?;
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });
}

impl PeriodClosing {
    /// Only [`StockBooks::close`] calls it, before [`PeriodClosing::apply`].
    pub async fn log(&self, transaction: &DatabaseTransaction, author: Author<'_>) -> Result<(), DbErr> {
        let before = json!({ "until": closed_until(transaction).await? });
        let change = LoggedChange::between(AREA, "closing", &before, &json!({ "until": self.until }));
        let action = if self.is_reopening { REOPENED } else { "closed" };
        let change = LoggedChange { action, ..change }.redone_by(Redo::step(CLOSING_REDO, self));
        changes::write(transaction, author.who, author.at_ms, [change]).await
    }

    pub async fn apply(&self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        node_settings::write(transaction, CLOSED, &self.until).await?;
        let select = "SELECT * FROM book_move WHERE own_day <> day AND own_day > $1";
        let reopened: Vec<LateRow> = db::sql(select, [self.until.into()]).fetch_rows(transaction).await?;
        for LateRow { source, own_day, posted } in reopened {
            let posted = posted.read()?;
            let moves = merged([DatedMove { day: own_day, ..posted.clone() }, negated(posted)]);
            let rows = moves.into_iter().map(|(key, sums)| NewRow { own_day, key, sums });
            write_rows(transaction, &source, rows.collect()).await?;
            drop_empty_rows(transaction, &source).await?;
        }
        Ok(())
    }
}

#[derive(Clone, Debug)]
pub struct DatedMove {
    pub day: NaiveDate,
    /// It is empty for what the office has done for the whole business.
    pub store: String,
    pub moved: BookMove,
}

#[derive(Clone, Debug)]
pub struct BookRange {
    pub days: RangeInclusive<NaiveDate>,
    /// `None` stands for the whole business.
    pub stores: Option<Vec<String>>,
}

impl BookRange {
    /// Matches rows by their columns `day` and `store`.
    pub fn filter(&self) -> SqlFilter {
        SqlFilter::of_stores("day", self.days.clone(), self.stores.as_deref())
    }
}

/// The stock ledger revalues its open days with every late document, so it is asked for its moves instead of posting them.
pub trait StockBooks: Send + Sync {
    fn moves<'a>(&'a self, range: &'a BookRange) -> BoxFuture<'a, Result<Vec<DatedMove>, DbErr>>;

    /// Returns what the whole business had in stock and owed to suppliers when `day` began.
    fn opening(&self, day: NaiveDate) -> BoxFuture<'_, Result<Vec<BookMove>, DbErr>>;

    /// Returns the net sales of goods whose cost is not known. They make the gross profit too high.
    fn sales_without_cost<'a>(&'a self, range: &'a BookRange) -> BoxFuture<'a, Result<Money, DbErr>>;

    fn count_drafts(&self) -> BoxFuture<'_, Result<u64, DbErr>>;

    /// Settles its costs, and applies the [`PeriodClosing`] in the same transaction.
    fn close<'a>(
        &'a self,
        who: &'a str,
        day: NaiveDate,
        language: Language,
    ) -> LocalBoxFuture<'a, Result<(), HttpError>>;
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PostingAge {
    New,
    /// The document is older than these books, so it goes to its own day even if that is closed.
    History,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct MoveKey {
    day: NaiveDate,
    store: String,
    kind: MoveKind,
    debit: BookAccount,
    credit: BookAccount,
    name: String,
    rate: VatRate,
}

impl MoveKey {
    fn values(&self, sums: &MoveSums) -> [Value; 9] {
        [
            self.day.into(),
            self.store.as_str().into(),
            word_of(&self.kind).into(),
            self.debit.name().into(),
            self.credit.name().into(),
            self.name.as_str().into(),
            self.rate.number().into(),
            sums.amount.minor().into(),
            sums.base.minor().into(),
        ]
    }
}

#[derive(Default)]
struct MoveSums {
    amount: Money,
    base: Money,
}

impl MoveSums {
    fn add(&mut self, other: &MoveSums) {
        self.amount += other.amount;
        self.base += other.base;
    }
}

fn negated(dated: DatedMove) -> DatedMove {
    DatedMove { moved: dated.moved.reversed(), ..dated }
}

/// Adds up the moves that have one key, and leaves out what comes to nothing.
fn merged(moves: impl IntoIterator<Item = DatedMove>) -> BTreeMap<MoveKey, MoveSums> {
    let mut all: BTreeMap<MoveKey, MoveSums> = BTreeMap::new();
    for DatedMove { day, store, moved } in moves {
        let BookMove { kind, debit, credit, name, rate, amount, base } = moved;
        all.entry(MoveKey { day, store, kind, debit, credit, name, rate }).or_default().add(&MoveSums { amount, base });
    }
    all.retain(|_, sums| !sums.amount.is_zero() || !sums.base.is_zero());
    all
}

#[derive(FromQueryResult)]
struct MoveRow {
    day: NaiveDate,
    store: String,
    kind: String,
    debit: String,
    credit: String,
    name: String,
    rate: i64,
    amount: i64,
    base: i64,
}

#[derive(FromQueryResult)]
struct LateRow {
    source: String,
    own_day: NaiveDate,
    #[sea_orm(nested)]
    posted: MoveRow,
}

impl MoveRow {
    fn read(self) -> Result<DatedMove, DbErr> {
        let unknown = |word: &str| DbErr::Custom(format!("a move in the books has the unknown word {word}"));
        let account = |word: &str| from_word(word).ok_or_else(|| unknown(word));
        let moved = BookMove {
            kind: from_word(&self.kind).ok_or_else(|| unknown(&self.kind))?,
            debit: account(&self.debit)?,
            credit: account(&self.credit)?,
            name: self.name,
            rate: VatRate::from_number(self.rate),
            amount: Money::from_minor(self.amount),
            base: Money::from_minor(self.base),
        };
        Ok(DatedMove { day: self.day, store: self.store, moved })
    }
}

/// It says which rows are read, and how they are added up.
struct MoveSelection {
    table: &'static str,
    /// These are the expressions of a row's day and store.
    columns: &'static str,
    /// It has those of them that tell rows apart.
    group: &'static str,
}

const BY_DAY: MoveSelection = MoveSelection { table: "book_move", columns: "day, store", group: "day, store," };
const BY_OWN_DAY: MoveSelection =
    MoveSelection { columns: "own_day AS day, store", group: "own_day, store,", ..BY_DAY };
const OF_DAYS: MoveSelection = MoveSelection { columns: "MAX(day) AS day, '' AS store", group: "", ..BY_DAY };
const OF_MONTHS: MoveSelection = MoveSelection { table: "book_month", ..OF_DAYS };

async fn read_sums(db: &dyn Executor, selection: MoveSelection, filter: SqlFilter) -> Result<Vec<DatedMove>, DbErr> {
    let MoveSelection { table, columns, group } = selection;
    let select = format!(
        "SELECT {columns}, {SUMS} FROM {table} WHERE {} GROUP BY {group} kind, debit, credit, name, rate LIMIT {}",
        filter.sql,
        MOVES_MAX + 1
    );
    let rows: Vec<MoveRow> = db::sql(select, filter.values).fetch_rows(db).await?;
    if rows.len() > MOVES_MAX {
        return Err(DbErr::Custom(format!("these days have more than {MOVES_MAX} moves")));
    }
    rows.into_iter().map(MoveRow::read).collect()
}

/// Makes `moves` all that the document `source` has in the books, by posting what differs.
pub async fn post(db: &DatabaseTransaction, source: &str, moves: Vec<DatedMove>, age: PostingAge) -> Result<(), DbErr> {
    if db.backend() == DbBackend::Postgres {
        // Two processes that post one document at once would each add the same difference.
        db::sql("SELECT pg_advisory_xact_lock(hashtext($1))", [source.into()]).execute(db).await?;
    }
    let mut of_source = SqlFilter::default();
    of_source.and("source = ?", source);
    let posted = read_sums(db, BY_OWN_DAY, of_source).await?;
    let has_posted = !posted.is_empty();
    let undone = posted.into_iter().map(negated);

    let differences = merged(undone.chain(moves));
    if differences.is_empty() {
        return Ok(());
    }

    let closed = if age == PostingAge::New { closed_until(db).await? } else { None };
    let first_open = closed.and_then(|closed| closed.succ_opt()).unwrap_or(NaiveDate::MIN);
    let row = |(key, sums): (MoveKey, MoveSums)| NewRow {
        own_day: key.day,
        key: MoveKey { day: key.day.max(first_open), ..key },
        sums,
    };
    write_rows(db, source, differences.into_iter().map(row).collect()).await?;
    if has_posted { drop_empty_rows(db, source).await } else { Ok(()) }
}

/// Tells whether the document `source` was posted to a later day than its own, because that was closed.
pub async fn came_late(db: &dyn Executor, source: &str) -> Result<bool, DbErr> {
    let select = "SELECT source FROM book_move WHERE source = $1 AND own_day <> day LIMIT 1";
    Ok(db::sql(select, [source.into()]).fetch_value::<String>(db).await?.is_some())
}

/// Returns what moves of the days up to `day` have added to `account` on later days, because they came late.
pub async fn late_change(db: &dyn Executor, account: BookAccount, day: NaiveDate) -> Result<Money, DbErr> {
    let mut late = SqlFilter::default();
    late.and("own_day <> day AND own_day <= ?", day);
    late.and("day > ?", day);
    Ok(read_sums(db, OF_DAYS, late).await?.iter().map(|dated| dated.moved.change_of(account)).sum())
}

/// Its sums are added to those that are stored under its key.
struct NewRow {
    own_day: NaiveDate,
    key: MoveKey,
    sums: MoveSums,
}

async fn write_rows(db: &DatabaseTransaction, source: &str, rows: Vec<NewRow>) -> Result<(), DbErr> {
    let mut values: Vec<Value> = Vec::new();
    let mut months: BTreeMap<MoveKey, MoveSums> = BTreeMap::new();
    for NewRow { own_day, key, sums } in rows {
        values.extend([source.into(), own_day.into()]);
        values.extend(key.values(&sums));
        months.entry(MoveKey { day: first_of_month(key.day), ..key }).or_default().add(&sums);
    }
    bulk::write(db, &BOOK_MOVE, values).await?;
    bulk::write(db, &BOOK_MONTH, months.iter().flat_map(|(key, sums)| key.values(sums)).collect()).await
}

async fn drop_empty_rows(db: &DatabaseTransaction, source: &str) -> Result<(), DbErr> {
    let delete = "DELETE FROM book_move WHERE source = $1 AND amount = 0 AND base = 0";
    db::sql(delete, [source.into()]).execute(db).await.map(drop)
}

#[derive(Default, Serialize, Deserialize)]
struct PostedHistory<K> {
    until: K,
    is_done: bool,
}

/// Posts the documents from before an upgrade, once. `post_next` posts some of those after a key, and returns the last
/// one's key, or `None` at the end. The node keeps that key under the task's `path`.
pub fn history_task<K: Default + Serialize + DeserializeOwned>(
    path: &'static str,
    database: Database,
    post_next: impl AsyncFn(&DatabaseTransaction, K) -> Result<Option<K>, DbErr> + 'static,
) -> ChildSpec<PeriodicTask> {
    PeriodicTask::spec(path, Duration::ZERO, HISTORY_RETRY, async move || {
        while !node_settings::read::<PostedHistory<K>>(&database.reader, path).await?.is_done {
            let transaction = database.begin().await?;
            let PostedHistory { until, .. } = node_settings::read(&transaction, path).await?;
            let last = post_next(&transaction, until).await?;
            let posted = PostedHistory { is_done: last.is_none(), until: last.unwrap_or_default() };
            node_settings::write(&transaction, path, &posted).await?;
            transaction.commit().await?;
            tokio::time::sleep(HISTORY_PAUSE).await;
        }
        Ok::<(), DbErr>(())
    })
}

pub async fn is_posted(db: &dyn Executor, source: &str) -> Result<bool, DbErr> {
    let select = db::sql("SELECT source FROM book_move WHERE source = $1 LIMIT 1", [source.into()]);
    Ok(select.fetch_value::<String>(db).await?.is_some())
}

/// Returns the sums of each day and store.
pub async fn daily_moves(db: &dyn Executor, range: &BookRange) -> Result<Vec<DatedMove>, DbErr> {
    read_sums(db, BY_DAY, range.filter()).await
}

pub async fn daily_moves_of(db: &dyn Executor, range: &BookRange, kind: MoveKind) -> Result<Vec<DatedMove>, DbErr> {
    let mut filter = range.filter();
    filter.and("kind = ?", word_of(&kind));
    read_sums(db, BY_DAY, filter).await
}

/// Returns the sums of all these days and stores together.
pub async fn summed_moves(db: &dyn Executor, range: &BookRange) -> Result<Vec<BookMove>, DbErr> {
    let first = *range.days.start();
    let later = db::sql("SELECT store FROM book_move WHERE day > $1 LIMIT 1", [(*range.days.end()).into()]);
    let has_later_moves = later.fetch_value::<String>(db).await?.is_some();
    let mut moves = Vec::new();
    for PeriodPart { kind, days } in period_parts(range.days.clone(), has_later_moves) {
        let selection = if kind == PeriodPartKind::Months { OF_MONTHS } else { OF_DAYS };
        let sums = read_sums(db, selection, BookRange { days, stores: range.stores.clone() }.filter()).await?;
        moves.extend(sums.into_iter().map(|sum| if kind == PeriodPartKind::DaysTakenOff { negated(sum) } else { sum }));
    }
    let summed = merged(moves.into_iter().map(|dated| DatedMove { day: first, ..dated }));
    let book_move = |(MoveKey { kind, debit, credit, name, rate, .. }, MoveSums { amount, base })| BookMove {
        kind,
        debit,
        credit,
        name,
        rate,
        amount,
        base,
    };
    Ok(summed.into_iter().map(book_move).collect())
}

/// Returns what was posted to these days although it belongs to closed ones, each under its own day.
pub async fn late_moves(db: &dyn Executor, range: &BookRange) -> Result<Vec<DatedMove>, DbErr> {
    let mut filter = range.filter();
    filter.sql += " AND own_day <> day";
    read_sums(db, BY_OWN_DAY, filter).await
}
