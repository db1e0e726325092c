//! A Z report lacks the receipts that were salvaged from another disk, but its drawer and its card terminal had them.

use chrono::NaiveDate;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::document::{ShiftClosed, ShiftTotals};
use sea_orm::{DbErr, FromQueryResult};
use trade::receipts::{COLUMNS, StoredReceipt};

use super::drawers::DrawerId;

/// No till makes this many in a shift.
const RECEIPTS_MAX: u64 = 100_000;

#[derive(FromQueryResult)]
struct StoredTakings {
    receipts: i64,
    cash: i64,
    first_day: NaiveDate,
    last_day: NaiveDate,
}

/// Returns what the stored receipts of a shift add up to, if they are more than its Z report counts.
async fn beyond_report(
    db: &dyn Executor,
    drawer: &DrawerId,
    reported: &ShiftTotals,
) -> Result<Option<StoredTakings>, DbErr> {
    let select = "SELECT CAST(SUM(receipts) AS BIGINT) AS receipts, CAST(SUM(cash) AS BIGINT) AS cash, \
                  MIN(business_day) AS first_day, MAX(business_day) AS last_day \
                  FROM sales_shift WHERE store = $1 AND till = $2 AND shift = $3 GROUP BY shift";
    let stored = db::sql(select, drawer.values()).fetch_rows::<StoredTakings>(db).await?.pop();
    Ok(stored.filter(|stored| stored.receipts > (reported.sales_count + reported.returns_count).cast_signed()))
}

/// Returns how much more cash the drawer should hold than its Z report expects.
pub(crate) async fn cash(db: &dyn Executor, drawer: &DrawerId, reported: &ShiftTotals) -> Result<Money, DbErr> {
    let ShiftTotals { cash_expected, float, cash_in, cash_out, .. } = *reported;
    let reported_takings = cash_expected - float - cash_in + cash_out;
    let stored = beyond_report(db, drawer, reported).await?;
    let of_receipts = stored.map_or(Money::ZERO, |stored| Money::from_minor(stored.cash) - reported_takings);
    let moved = drawer.moved_cash(db).await?;
    Ok(of_receipts + (moved.cash_in - cash_in).max(Money::ZERO) - (moved.cash_out - cash_out).max(Money::ZERO))
}

/// Returns how much more the card terminal's slip had than all receipts of the shift, if its total was keyed.
pub(super) async fn card_difference(db: &dyn Executor, closed: &ShiftClosed) -> Result<Option<Money>, DbErr> {
    let Some(on_slip) = closed.cards else { return Ok(None) };
    let drawer = DrawerId::of(&closed.store, closed.till, closed.totals.shift);
    let Some(stored) = beyond_report(db, &drawer, &closed.totals).await? else { return Ok(closed.card_difference()) };
    let select = format!(
        "SELECT {COLUMNS} FROM receipt WHERE store = $1 AND till = $2 AND shift = $3 \
         AND business_day BETWEEN $4 AND $5 LIMIT {RECEIPTS_MAX}"
    );
    let values = drawer.values().into_iter().chain([stored.first_day.into(), stored.last_day.into()]);
    let receipts: Vec<StoredReceipt> = db::sql(select, values).fetch_rows(db).await?;
    let mut difference = on_slip;
    for stored in receipts.iter().filter(|stored| stored.kind.is_closed()) {
        // A damaged receipt must not take the page Cash with it.
        let Ok(receipt) = stored.decode() else { return Ok(closed.card_difference()) };
        let by_card = receipt.tenders.iter().filter(|tender| tender.tender == TenderKind::Card);
        let charged: Money = by_card.map(|tender| tender.charged()).sum();
        difference -= if receipt.kind == ReceiptKind::Return { -charged } else { charged };
    }
    Ok(Some(difference))
}
