//! Closing a store's business day, once all reachable tills have reported.
//!
//! An offline till must not hold up the shop: its part of the day is marked "not reported". Its late documents are
//! posted to their own day as usual. The closing figures stay, and the difference is shown as a correction.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::database::Database;
use db::{Executor, QueryExt, SelectExt};
use domain::ids::StoreId;
use migrations::trade::{closed_day, closed_day_till, sales_hour, shift, till_state};
use runtime::clock::Clock;
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, DatabaseConnection, DbErr, EntityTrait, ExprTrait, FromQueryResult, IntoActiveModel, QueryFilter,
    QueryOrder, QuerySelect, Select,
};

/// A till as its store server sees it now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TillNow {
    pub till: i64,
    /// It is online, so its shift can be closed.
    pub is_online: bool,
    /// It is online and all its documents have arrived.
    pub is_synced: bool,
}

/// The takings of one till on one day, with tax. Amounts are in minor units.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize, FromQueryResult)]
pub struct TillDaySales {
    pub receipts: i64,
    pub sales: i64,
    pub returns: i64,
}

impl TillDaySales {
    pub fn net(self) -> i64 {
        self.sales - self.returns
    }
}

/// Sums the hourly totals that match `condition`. A row has the two columns of `by` and those of [`TillDaySales`].
fn select_sales(by: [sales_hour::Column; 2], condition: Expr) -> Select<sales_hour::Entity> {
    use sales_hour::Column;
    sales_hour::Entity::find()
        .select_only()
        .columns(by)
        .column_as(Column::Receipts.sum().cast_as("BIGINT"), "receipts")
        .column_as(Column::Sales.sum().cast_as("BIGINT"), "sales")
        .column_as(Column::Returns.sum().cast_as("BIGINT"), "returns")
        .filter(condition)
        .group_by(by[0])
        .group_by(by[1])
}

#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct TillOfDay {
    pub till: i64,
    pub reported: bool,
    /// It had not reported at closing, and has sent all of the day since.
    #[serde(skip)]
    pub has_caught_up: bool,
    pub at_closing: TillDaySales,
    pub now: TillDaySales,
}

impl TillOfDay {
    pub fn is_corrected(&self) -> bool {
        self.at_closing != self.now
    }
}

#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct ClosedDay {
    pub day: NaiveDate,
    pub closed_ms: i64,
    pub closed_by: String,
    pub tills: Vec<TillOfDay>,
}

#[derive(Debug, thiserror::Error)]
pub enum CloseError {
    #[error("business day {0} is closed already")]
    Closed(NaiveDate),
    #[error("business day {0} has not begun")]
    NotBegun(NaiveDate),
    #[error("till {till} has a shift of {day} open: close it there first, or switch the till off")]
    ShiftOpen { till: i64, day: NaiveDate },
    #[error("till {till} is still sending what it sold: try again in a moment")]
    Sending { till: i64 },
    #[error("the database write failed: {0}")]
    Database(#[from] DbErr),
}

/// Closes `day`. `tills` are those that the store knows now. Once the day is over, their shifts may stay open.
pub async fn close(
    database: &Database,
    store: &StoreId,
    day: NaiveDate,
    tills: &[TillNow],
    by: &str,
    clock: &Clock,
) -> Result<ClosedDay, CloseError> {
    if day > clock.today() {
        return Err(CloseError::NotBegun(day));
    }
    let is_over = clock.day_rule().day_of(clock.now().naive_local(), Some(day)) > day;
    let transaction = database.begin().await?;
    let key = (store.to_string(), day);
    if closed_day::Entity::find_by_id(key).fetch_optional(&transaction).await?.is_some() {
        return Err(CloseError::Closed(day));
    }

    if !is_over {
        require_shifts_closed(&transaction, store, day, tills).await?;
    }
    let tills = closing_figures(&transaction, store, day, tills).await?;
    let closed = ClosedDay { day, closed_ms: clock.now_ms(), closed_by: by.to_owned(), tills };
    insert_closed_day(&transaction, store, &closed).await?;
    transaction.commit().await?;
    Ok(closed)
}

/// A shift that has begun on an earlier day still sells on this one.
async fn require_shifts_closed(
    db: &dyn Executor,
    store: &StoreId,
    day: NaiveDate,
    tills: &[TillNow],
) -> Result<(), CloseError> {
    let select = "SELECT t.till FROM till_state t JOIN shift s ON s.store = t.store AND s.till = t.till \
        AND s.shift = t.shift WHERE t.store = $1 AND s.closed_ms IS NULL AND s.business_day <= $2 ORDER BY t.till";
    let open: Vec<i64> = db::sql(select, [store.as_str().into(), day.into()]).fetch_column(db).await?;
    match open.into_iter().find(|open| tills.iter().any(|now| now.till == *open && now.is_online)) {
        Some(till) => Err(CloseError::ShiftOpen { till, day }),
        None => Ok(()),
    }
}

/// Returns what each till has sold, unless one that is online is still sending.
async fn closing_figures(
    db: &dyn Executor,
    store: &StoreId,
    day: NaiveDate,
    tills: &[TillNow],
) -> Result<Vec<TillOfDay>, CloseError> {
    let shifts = shifts_of(db, store, day).await?;
    let sold = sales_by_day_and_till(db, store, day, day).await?;

    let mut rows = Vec::new();
    for TillNow { till, is_online, is_synced } in all_tills(db, store, tills).await? {
        let TillShifts { has_open, has_closed } = shifts.get(&till).copied().unwrap_or_default();
        if is_online && !is_synced {
            return Err(CloseError::Sending { till });
        }
        let at_closing = sold.get(&(day, till)).copied().unwrap_or_default();
        let reported = is_synced || (has_closed && !has_open);
        rows.push(TillOfDay { till, reported, has_caught_up: false, at_closing, now: at_closing });
    }
    Ok(rows)
}

async fn insert_closed_day(db: &dyn Executor, store: &StoreId, closed: &ClosedDay) -> Result<(), DbErr> {
    let ClosedDay { day, closed_ms, .. } = *closed;
    let head = closed_day::Model { store: store.to_string(), day, closed_ms, closed_by: closed.closed_by.clone() };
    closed_day::Entity::insert(head.into_active_model()).execute(db).await?;

    for &TillOfDay { till, reported, at_closing, .. } in &closed.tills {
        let TillDaySales { receipts, sales, returns } = at_closing;
        let row = closed_day_till::Model { store: store.to_string(), day, till, reported, receipts, sales, returns };
        closed_day_till::Entity::insert(row.into_active_model()).execute(db).await?;
    }
    Ok(())
}

/// Closed days, newest first, with any changes since closing.
pub async fn newest(
    database: &DatabaseConnection,
    store: &StoreId,
    today: NaiveDate,
    limit: u64,
) -> Result<Vec<ClosedDay>, DbErr> {
    let days = closed_day::Entity::find()
        .filter(closed_day::Column::Store.eq(store.as_str()))
        .order_by_desc(closed_day::Column::Day)
        .limit(limit)
        .fetch_all(database)
        .await?;
    let (Some(last), Some(first)) = (days.first(), days.last()) else { return Ok(Vec::new()) };
    let sold = sales_by_day_and_till(database, store, first.day, last.day).await?;
    let rows = closed_day_till::Entity::find()
        .filter(closed_day_till::Column::Store.eq(store.as_str()))
        .filter(closed_day_till::Column::Day.between(first.day, last.day))
        .fetch_all(database)
        .await?;

    // A till that was unknown at closing counts as not reported.
    let mut tills = BTreeMap::new();
    for (&(day, till), &now) in &sold {
        let at_closing = TillDaySales::default();
        tills.insert((day, till), TillOfDay { till, reported: false, has_caught_up: false, at_closing, now });
    }
    for closed_day_till::Model { day, till, reported, receipts, sales, returns, .. } in rows {
        let at_closing = TillDaySales { receipts, sales, returns };
        let now = sold.get(&(day, till)).copied().unwrap_or_default();
        tills.insert((day, till), TillOfDay { till, reported, has_caught_up: false, at_closing, now });
    }
    for (&(day, till), of_day) in tills.iter_mut().filter(|(_, of_day)| !of_day.reported) {
        of_day.has_caught_up = has_passed(database, store, till, day, today).await?;
    }

    let closed = days.into_iter().map(|closed_day::Model { day, closed_ms, closed_by, .. }| {
        let of_day = tills.range((day, i64::MIN)..=(day, i64::MAX));
        ClosedDay { day, closed_ms, closed_by, tills: of_day.map(|(_, till)| till.clone()).collect() }
    });
    Ok(closed.collect())
}

/// Documents arrive in order, so a till has sent all of a day once it has closed that day's shifts or sold on a later one.
/// A receipt of a day after `today` proves nothing, because its clock was wrong.
async fn has_passed(
    db: &dyn Executor,
    store: &StoreId,
    till: i64,
    day: NaiveDate,
    today: NaiveDate,
) -> Result<bool, DbErr> {
    let of_day = shifts_of(db, store, day).await?.get(&till).copied().unwrap_or_default();
    let select = "SELECT r.business_day FROM till_state t JOIN receipt r \
                  ON r.store = t.store AND r.till = t.till AND r.sequence = t.last_sequence WHERE t.store = $1 AND t.till = $2";
    let last_day: Option<NaiveDate> = db::sql(select, [store.as_str().into(), till.into()]).fetch_value(db).await?;
    Ok((of_day.has_closed && !of_day.has_open) || last_day.is_some_and(|last_day| last_day > day && last_day <= today))
}

/// Lists the tills whose last known shift is open.
pub async fn tills_in_shift(db: &dyn Executor, store: &StoreId) -> Result<Vec<i64>, DbErr> {
    let select = "SELECT till FROM till_state WHERE store = $1 AND shift_open ORDER BY till";
    db::sql(select, [store.as_str().into()]).fetch_column(db).await
}

/// The first business day with a shift or a sale after the last closed day, or else the last one that was left open
/// before it.
pub async fn first_open(database: &DatabaseConnection, store: &StoreId) -> Result<Option<NaiveDate>, DbErr> {
    let last: Option<NaiveDate> = closed_day::Entity::find()
        .select_only()
        .column(closed_day::Column::Day)
        .filter(closed_day::Column::Store.eq(store.as_str()))
        .order_by_desc(closed_day::Column::Day)
        .limit(1)
        .fetch_value(database)
        .await?;

    let first_shift = shift::Entity::find()
        .select_only()
        .column(shift::Column::BusinessDay)
        .filter(shift::Column::Store.eq(store.as_str()))
        .order_by_asc(shift::Column::BusinessDay)
        .limit(1);
    let first_shift = match last {
        Some(last) => first_shift.filter(shift::Column::BusinessDay.gt(last)),
        None => first_shift,
    };
    let first_shift: Option<NaiveDate> = first_shift.fetch_value(database).await?;

    // A long shift sells on days on which none begins.
    let Some(last) = last else { return Ok(first_shift) };
    let select =
        "SELECT business_day FROM sales_hour WHERE business_day > $1 AND store = $2 ORDER BY business_day LIMIT 1";
    let first_sale = db::sql(select, [last.into(), store.as_str().into()]).fetch_value(database).await?;
    if let Some(day) = first_shift.into_iter().chain(first_sale).min() {
        return Ok(Some(day));
    }
    let select = "SELECT business_day FROM sales_store s WHERE store = $1 AND NOT EXISTS \
                  (SELECT 1 FROM closed_day c WHERE c.store = s.store AND c.day = s.business_day) \
                  ORDER BY business_day DESC LIMIT 1";
    db::sql(select, [store.as_str().into()]).fetch_value(database).await
}

/// The tills in `seen`, plus any that ever sold in this store.
async fn all_tills(db: &dyn Executor, store: &StoreId, seen: &[TillNow]) -> Result<Vec<TillNow>, DbErr> {
    let sold: Vec<i64> = till_state::Entity::find()
        .select_only()
        .column(till_state::Column::Till)
        .filter(till_state::Column::Store.eq(store.as_str()))
        .fetch_column(db)
        .await?;
    let offline = sold.into_iter().map(|till| (till, TillNow { till, is_online: false, is_synced: false }));
    let all: BTreeMap<i64, TillNow> = offline.chain(seen.iter().map(|now| (now.till, *now))).collect();
    Ok(all.into_values().collect())
}

#[derive(FromQueryResult)]
struct ShiftClosing {
    till: i64,
    closed_ms: Option<i64>,
}

#[derive(Clone, Copy, Default)]
struct TillShifts {
    has_open: bool,
    has_closed: bool,
}

/// The shifts of this day, by till.
async fn shifts_of(db: &dyn Executor, store: &StoreId, day: NaiveDate) -> Result<BTreeMap<i64, TillShifts>, DbErr> {
    let rows: Vec<ShiftClosing> = shift::Entity::find()
        .select_only()
        .columns([shift::Column::Till, shift::Column::ClosedMs])
        .filter(shift::Column::Store.eq(store.as_str()))
        .filter(shift::Column::BusinessDay.eq(day))
        .fetch_rows(db)
        .await?;

    let mut shifts: BTreeMap<i64, TillShifts> = BTreeMap::new();
    for ShiftClosing { till, closed_ms } in rows {
        let of_till = shifts.entry(till).or_default();
        match closed_ms {
            None => of_till.has_open = true,
            Some(_) => of_till.has_closed = true,
        }
    }
    Ok(shifts)
}

#[derive(FromQueryResult)]
struct TillDayRow {
    business_day: NaiveDate,
    till: i64,
    #[sea_orm(nested)]
    sold: TillDaySales,
}

async fn sales_by_day_and_till(
    db: &dyn Executor,
    store: &StoreId,
    from: NaiveDate,
    to: NaiveDate,
) -> Result<BTreeMap<(NaiveDate, i64), TillDaySales>, DbErr> {
    use sales_hour::Column;
    let condition = Column::Store.eq(store.as_str()).and(Column::BusinessDay.between(from, to));
    let rows: Vec<TillDayRow> = select_sales([Column::BusinessDay, Column::Till], condition).fetch_rows(db).await?;
    Ok(rows.into_iter().map(|row| ((row.business_day, row.till), row.sold)).collect())
}
