//! Reads the drawers of a store: what went into each during its shift, and what was counted at the end.

use std::collections::BTreeMap;

use db::{Executor, QueryExt, SelectExt};
use domain::books::BookAccount;
use domain::books::cash::{CashMove, CashMoveKind};
use domain::money::Money;
use domain::shift::{CLOCKS_DIFFER_MAX, SHIFT_MAX};
use domain::word::word_of;
use messages::codec::from_body;
use messages::v1::document::CashKind;
use migrations::trade::{cash_entry, cash_movement, shift};
use sea_orm::{ColumnTrait, Condition, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect};
use serde::Deserialize;

use super::entries::{self, CashEntry, CashEntryKind};

/// It is more than a store with a hundred tills makes in a year. The newest are read.
const ROWS_MAX: u64 = 200_000;
/// Pages show this many. The next ones follow when those are explained.
const DIFFERENCES_MAX: i64 = 5;
/// An explanation that is this much older than a closing was made while the shift was taken for lost.
const CLOCKS_DIFFER_MS: i64 = CLOCKS_DIFFER_MAX.num_milliseconds();

pub(crate) struct DrawerMove {
    pub(crate) at_ms: i64,
    pub(crate) moved: CashMove,
    pub(crate) operator: String,
    pub(crate) reason: String,
}

pub(crate) struct DrawerClosing {
    pub(crate) at_ms: i64,
    pub(crate) expected: Money,
    /// It is that of a recount, if there was one.
    pub(crate) counted: Money,
    /// Otherwise the till has taken the expected amount for the count.
    pub(crate) is_counted: bool,
    pub(crate) explanation: Option<CashEntry>,
}

pub(crate) struct Drawer {
    pub(crate) till: i64,
    pub(crate) shift: i64,
    pub(crate) operator: String,
    pub(crate) opened_ms: i64,
    pub(crate) float: Money,
    pub(crate) moves: Vec<DrawerMove>,
    /// Receipts have left this in it.
    takings: Money,
    pub(crate) closing: Option<DrawerClosing>,
}

impl Drawer {
    /// Returns its name in [`CashEntry::about`].
    pub(crate) fn key(&self) -> String {
        drawer_key(self.till, self.shift)
    }

    /// A lost till never closes its shift, so the office counts its drawer.
    fn closed_by_office(mut self, explanation: Option<CashEntry>) -> Drawer {
        if self.closing.is_none()
            && let Some(CashEntry { at_ms, amount: Some(counted), .. }) = explanation
        {
            self.closing =
                Some(DrawerClosing { at_ms, expected: self.expected(), counted, is_counted: true, explanation });
        }
        self
    }

    fn changes(&self) -> impl Iterator<Item = Money> {
        self.moves.iter().map(|step| step.moved.change_of(BookAccount::Cash))
    }

    pub(crate) fn expected(&self) -> Money {
        let so_far = || self.float + self.takings + self.changes().sum::<Money>();
        self.closing.as_ref().map_or_else(so_far, |closing| closing.expected)
    }

    /// It is below zero.
    pub(crate) fn cash_out(&self) -> Money {
        self.changes().filter(|change| change.is_negative()).sum()
    }

    /// It has the takings less refunds, and what was put in.
    pub(crate) fn cash_in(&self) -> Money {
        self.expected() - self.float - self.cash_out()
    }
}

fn drawer_key(till: i64, shift: i64) -> String {
    format!("{till}/{shift}")
}

/// The first release called every movement a loan, and its sign told the direction.
fn move_of(row: &cash_movement::Model) -> CashMove {
    let is_outside = [CashKind::PaidIn, CashKind::PaidOut].iter().any(|kind| word_of(kind) == row.kind);
    let kind = match (is_outside, row.amount < 0) {
        (false, false) => CashMoveKind::Loan,
        (false, true) => CashMoveKind::Pickup,
        (true, false) => CashMoveKind::PaidIn,
        (true, true) => CashMoveKind::PaidOut,
    };
    CashMove { kind, amount: Money::from_minor(row.amount).abs() }
}

fn closing_of(row: &shift::Model, explanation: Option<CashEntry>) -> Option<DrawerClosing> {
    #[derive(Deserialize)]
    struct Counting {
        #[serde(default)]
        not_counted: bool,
    }
    let counting = row.closing.as_deref().and_then(|body| from_body::<Counting>(body).ok());
    let at_ms = row.closed_ms?;
    let explanation = explanation.filter(|entry| entry.at_ms >= at_ms - CLOCKS_DIFFER_MS);
    let recounted = explanation.as_ref().and_then(|entry| entry.amount);
    Some(DrawerClosing {
        at_ms,
        expected: Money::from_minor(row.counted? - row.over_short?),
        counted: recounted.or(row.counted.map(Money::from_minor))?,
        is_counted: recounted.is_some() || counting.is_none_or(|counting| !counting.not_counted),
        explanation,
    })
}

#[derive(FromQueryResult)]
struct OpenTakings {
    till: i64,
    shift: i64,
    cash: i64,
}

/// Reads the drawers that are open, or were at some time after `since_ms`. The newest comes first.
pub(crate) async fn since(db: &dyn Executor, store: &str, since_ms: i64) -> Result<Vec<Drawer>, DbErr> {
    let was_open = Condition::any().add(shift::Column::ClosedMs.is_null()).add(shift::Column::ClosedMs.gte(since_ms));
    let shifts = shift::Entity::find().filter(shift::Column::Store.eq(store)).filter(was_open);
    let shifts = shifts.order_by_desc(shift::Column::OpenedMs).limit(ROWS_MAX).fetch_all(db).await?;
    let first_ms = shifts.iter().filter_map(|row| row.opened_ms).min().unwrap_or(since_ms);

    let movements = cash_movement::Entity::find()
        .filter(cash_movement::Column::Store.eq(store))
        .filter(cash_movement::Column::AtMs.gte(first_ms))
        .order_by_desc(cash_movement::Column::AtMs);
    let mut moves: BTreeMap<String, Vec<DrawerMove>> = BTreeMap::new();
    for row in movements.limit(ROWS_MAX).fetch_all(db).await?.into_iter().rev() {
        let step = DrawerMove { at_ms: row.at_ms, moved: move_of(&row), operator: row.operator, reason: row.reason };
        moves.entry(drawer_key(row.till, row.shift)).or_default().push(step);
    }

    let select = "SELECT s.till, s.shift, CAST(SUM(t.cash) AS BIGINT) AS cash FROM shift s CROSS JOIN sales_shift t \
                  WHERE s.store = $1 AND s.closed_ms IS NULL AND t.store = s.store AND t.till = s.till \
                  AND t.shift = s.shift GROUP BY s.till, s.shift";
    let takings: Vec<OpenTakings> = db::sql(select, [store.into()]).fetch_rows(db).await?;
    let explained = entries::of_kind(CashEntryKind::Explanation)
        .filter(cash_entry::Column::Store.eq(store))
        .filter(cash_entry::Column::AtMs.gte(first_ms));
    let explained = entries::read(db, explained).await?.into_iter().map(|entry| (entry.about.clone(), entry));
    let mut explanations = BTreeMap::from_iter(explained);

    let drawer = |row: shift::Model| {
        let key = drawer_key(row.till, row.shift);
        let taken = takings.iter().find(|taken| taken.till == row.till && taken.shift == row.shift);
        let explanation = explanations.remove(&key);
        let drawer = Drawer {
            till: row.till,
            shift: row.shift,
            opened_ms: row.opened_ms.unwrap_or_default(),
            float: Money::from_minor(row.drawer_float),
            moves: moves.remove(&key).unwrap_or_default(),
            takings: Money::from_minor(taken.map_or(0, |taken| taken.cash)),
            closing: closing_of(&row, explanation.clone()),
            operator: row.operator,
        };
        drawer.closed_by_office(explanation)
    };
    Ok(shifts.into_iter().map(drawer).collect())
}

/// `key` is as [`Drawer::key`] gives it.
pub(crate) async fn find_shift(db: &dyn Executor, store: &str, key: &str) -> Result<Option<shift::Model>, DbErr> {
    let numbers = key.split_once('/').and_then(|(till, shift)| till.parse().ok().zip(shift.parse().ok()));
    let Some((till, shift)) = numbers.filter(|(till, shift)| drawer_key(*till, *shift) == key) else { return Ok(None) };
    shift::Entity::find_by_id((store.to_owned(), till, shift)).fetch_optional(db).await
}

/// Tells whether a shift has been open for so long that the office may count its drawer.
pub(crate) fn is_overdue(opened_ms: i64, now_ms: i64) -> bool {
    now_ms - opened_ms > SHIFT_MAX.num_milliseconds()
}

/// Its count was far from the books, and nobody has said why.
#[derive(FromQueryResult)]
pub(crate) struct UnexplainedDrawer {
    pub(crate) store: String,
    pub(crate) till: i64,
    shift: i64,
    pub(crate) operator: String,
    pub(crate) closed_ms: i64,
    /// It is in minor units, and below zero if cash is missing.
    pub(crate) over_short: i64,
}

impl UnexplainedDrawer {
    pub(crate) fn key(&self) -> String {
        drawer_key(self.till, self.shift)
    }
}

/// Lists up to five of them, the largest difference first. Without `stores` it looks at all.
pub(crate) async fn unexplained(
    db: &dyn Executor,
    stores: Option<Vec<&str>>,
    difference_max: Money,
    since_ms: i64,
) -> Result<Vec<UnexplainedDrawer>, DbErr> {
    let mut values = vec![difference_max.minor().into(), since_ms.into(), DIFFERENCES_MAX.into()];
    let of_stores = stores.map_or_else(String::new, |stores| {
        let places = Vec::from_iter((values.len() + 1..).take(stores.len()).map(|place| format!("${place}")));
        values.extend(stores.into_iter().map(sea_orm::Value::from));
        format!("AND store IN ({})", places.join(", "))
    });
    let select = format!(
        "SELECT store, till, shift, operator, closed_ms, over_short FROM shift s WHERE ABS(over_short) > $1 \
         AND closed_ms > $2 {of_stores} AND NOT EXISTS (SELECT 1 FROM cash_entry e WHERE e.store = s.store \
         AND e.about = CAST(s.till AS TEXT) || '/' || CAST(s.shift AS TEXT) AND NOT e.is_void \
         AND e.at_ms >= s.closed_ms - {CLOCKS_DIFFER_MS}) ORDER BY ABS(over_short) DESC LIMIT $3"
    );
    db::sql(select, values).fetch_rows(db).await
}
