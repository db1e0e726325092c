//! Posts drawers and the office's entries to the books. Each function works out all that its document means now, so it
//! can be called after any change, and again.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use chrono::NaiveDate;
use db::QueryExt;
use db::database::Database;
use domain::books::{BookAccount, BookMove, MoveKind};
use domain::money::Money;
use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::incoming::IncomingDocument;
use messages::v1::document::Document;
use migrations::trade::cash_entry::{Column, Entity};
use program::books::{self, BookRange, DatedMove, PostingAge};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter};

use super::drawers::{self, DrawerId};
use super::entries::{self, CashEntry, CashEntryKind};
use super::safe::SafeBook;

const DRAWERS_AT_ONCE: i64 = 100;

/// A receipt that came late counts for the first open day, but its drawer goes by the receipt's own.
const OWN_DAY: &str = "COALESCE(l.own_day, r.business_day)";
const SHIFT_RECEIPTS: &str = "receipt r LEFT JOIN late_receipt l ON l.store = r.store AND l.till = r.till \
                              AND l.sequence = r.sequence WHERE r.store = $1 AND r.till = $2 AND r.shift = $3";

/// What a till does to its drawer counts for the day of the shift's last receipt before it.
async fn day_at(
    db: &DatabaseTransaction,
    id: &DrawerId,
    days: &RangeInclusive<NaiveDate>,
    at_ms: i64,
) -> Result<NaiveDate, DbErr> {
    let first_day = *days.start();
    if *days.end() <= first_day {
        return Ok(first_day);
    }
    let select = format!("SELECT MAX({OWN_DAY}) FROM {SHIFT_RECEIPTS} AND r.at_ms <= $4");
    let day: Option<Option<NaiveDate>> =
        db::sql(select, id.values().into_iter().chain([at_ms.into()])).fetch_value(db).await?;
    Ok(day.flatten().unwrap_or(first_day).clamp(first_day, *days.end()))
}

/// Returns the day on which a shift began, also if it has moved to `stated` with its late receipts.
async fn own_first_day(db: &DatabaseTransaction, id: &DrawerId, stated: NaiveDate) -> Result<NaiveDate, DbErr> {
    let select = "SELECT MIN(l.own_day) FROM late_receipt l CROSS JOIN receipt r WHERE l.store = $1 AND l.till = $2 \
                  AND r.store = l.store AND r.till = l.till AND r.sequence = l.sequence AND r.shift = $3";
    let own_day: Option<Option<NaiveDate>> = db::sql(select, id.values()).fetch_value(db).await?;
    Ok(own_day.flatten().map_or(stated, |day| day.min(stated)))
}

/// Returns `None` while the shift is not known.
pub(crate) async fn day_of_move(
    db: &DatabaseTransaction,
    id: &DrawerId,
    at_ms: i64,
) -> Result<Option<NaiveDate>, DbErr> {
    let Some(shift) = id.shift(db).await? else { return Ok(None) };
    let select = "SELECT MAX(business_day) FROM sales_shift WHERE store = $1 AND till = $2 AND shift = $3";
    let last_day: Option<Option<NaiveDate>> = db::sql(select, id.values()).fetch_value(db).await?;
    let days = shift.business_day..=last_day.flatten().unwrap_or(shift.business_day);
    day_at(db, id, &days, at_ms).await.map(Some)
}

async fn post_drawer_as(db: &DatabaseTransaction, id: &DrawerId, age: PostingAge) -> Result<(), DbErr> {
    let Some(drawer) = drawers::one(db, id).await? else { return Ok(()) };
    let dated = |day, kind, amount| DatedMove { day, store: id.store.clone(), moved: BookMove::new(kind, amount) };
    let first_day = own_first_day(db, id, drawer.first_day).await?;
    let days = first_day..=drawer.last_day;
    let mut moves = vec![
        dated(first_day, MoveKind::Float, drawer.float_from_safe()),
        dated(first_day, MoveKind::DrawerDifference, -drawer.float_short()),
    ];
    for step in &drawer.moves {
        moves.push(dated(day_at(db, id, &days, step.at_ms).await?, step.moved.kind, step.moved.amount));
    }
    if let Some(closing) = &drawer.closing {
        let day = day_at(db, id, &days, i64::MAX).await?;
        moves.push(dated(day, MoveKind::DrawerDifference, closing.counted - closing.expected));
        moves.push(dated(day, MoveKind::Closing, closing.to_safe()));
    }
    books::post(db, &id.source(), moves, age).await?;
    post_counts(db, &id.store, drawer.opened_ms).await
}

pub(super) async fn post_drawer(db: &DatabaseTransaction, id: &DrawerId) -> Result<(), DbErr> {
    post_drawer_as(db, id, PostingAge::New).await
}

/// A store server has no books, and a drawer that is not posted yet will get its days when it is.
pub(crate) async fn follow_moved_drawer(db: &DatabaseTransaction, id: &DrawerId) -> Result<(), DbErr> {
    if books::is_posted(db, &id.source()).await? { post_drawer(db, id).await } else { Ok(()) }
}

pub(super) async fn post_entry(db: &DatabaseTransaction, entry: &CashEntry) -> Result<(), DbErr> {
    let amount = entry.amount.unwrap_or_default();
    let difference = entry.difference.unwrap_or_default();
    let moves = match entry.kind {
        CashEntryKind::Count if !entry.is_void => return post_counts(db, &entry.store, entry.at_ms).await,
        CashEntryKind::Explanation => {
            let Some(drawer) = DrawerId::with_key(&entry.store, &entry.about) else { return Ok(()) };
            return post_drawer(db, &drawer).await;
        }
        _ if entry.is_void => Vec::new(),
        CashEntryKind::Arrival => {
            vec![
                BookMove::new(MoveKind::Arrival, amount - difference),
                BookMove::new(MoveKind::BankDifference, difference),
            ]
        }
        kind => {
            let spent = entry.category.map(|it| BookMove::of_expense(it, amount, entry.tax.unwrap_or_default()));
            kind.safe_move()
                .map(|kind| BookMove::new(kind, amount))
                .into_iter()
                .chain(spent.unwrap_or_default())
                .collect()
        }
    };
    post_moves(db, entry, moves).await?;
    post_counts(db, &entry.store, entry.at_ms).await
}

async fn post_moves(db: &DatabaseTransaction, entry: &CashEntry, moves: Vec<BookMove>) -> Result<(), DbErr> {
    let dated = moves.into_iter().map(|moved| DatedMove { day: entry.day, store: entry.store.clone(), moved });
    books::post(db, &format!("cash/{}", entry.id), dated.collect(), PostingAge::New).await
}

/// Works out and posts the differences of the safe's counts from `since_ms` on. Its first count gives it its balance.
async fn post_counts(db: &DatabaseTransaction, store: &str, since_ms: i64) -> Result<(), DbErr> {
    let counts =
        entries::of_kind(CashEntryKind::Count).filter(Column::Store.eq(store)).filter(Column::AtMs.gte(since_ms));
    let counts = entries::read(db, counts).await?;
    if counts.is_empty() {
        return Ok(());
    }
    let book = SafeBook::read(db, store, since_ms - 1).await?;
    let mut first_count = None;
    for count in &counts {
        let difference =
            book.lines.iter().find(|line| line.entry.as_ref() == Some(&count.id)).and_then(|line| line.change);
        let update = Entity::update_many().col_expr(Column::Difference, Expr::value(difference.map(Money::minor)));
        update.filter(Column::Id.eq(&count.id)).execute(db).await?;
        post_moves(db, count, Vec::from_iter(difference.map(|it| BookMove::new(MoveKind::SafeDifference, it)))).await?;
        first_count = first_count.or(difference.is_none().then_some(count));
    }

    let Some((first, balance)) = first_count.zip(book.balance()) else { return Ok(()) };
    let all_days = BookRange { days: NaiveDate::default()..=LAST_DAY, stores: Some(vec![store.to_owned()]) };
    let posted: Money =
        books::summed_moves(db, &all_days).await?.iter().map(|it| it.change_of(BookAccount::Safe)).sum();
    post_moves(db, first, vec![BookMove::new(MoveKind::Opening, balance - posted)]).await
}

const LAST_DAY: NaiveDate = NaiveDate::from_ymd_opt(9999, 12, 31).expect("a day");

/// Posts the drawers that the head office hears of.
pub(crate) struct DrawerPoster;

impl DocumentHook for DrawerPoster {
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        let drawer = |received: &&IncomingDocument| {
            let shift = match received.decoded().ok()? {
                Document::ShiftOpened(opened) => opened.shift,
                Document::ShiftClosed(closed) => closed.totals.shift,
                Document::CashMoved(moved) => moved.shift,
                _ => return None,
            };
            Some(DrawerId::of(&received.origin.store, received.origin.till, shift))
        };
        let drawers = BTreeSet::from_iter(documents.iter().filter_map(drawer));
        Box::pin(async move {
            for drawer in &drawers {
                post_drawer(transaction, drawer).await?;
            }
            Ok(())
        })
    }
}

pub(crate) fn history_task(database: Database) -> ChildSpec<PeriodicTask> {
    books::history_task("cash/history", database, async |transaction, after: DrawerId| {
        let select =
            "SELECT store, till, shift FROM shift WHERE (store, till, shift) > ($1, $2, $3) ORDER BY 1, 2, 3 LIMIT $4";
        let values = after.values().into_iter().chain([DRAWERS_AT_ONCE.into()]);
        let mut drawers: Vec<DrawerId> = db::sql(select, values).fetch_rows(transaction).await?;
        for drawer in &drawers {
            post_drawer_as(transaction, drawer, PostingAge::History).await?;
        }
        Ok(drawers.pop())
    })
}
