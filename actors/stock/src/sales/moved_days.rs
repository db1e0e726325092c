//! Takes the revenue and the cost of receipts along when a correction moves them to another business day.

use std::borrow::Cow;
use std::sync::Arc;

use chrono::NaiveDate;
use futures_util::future::BoxFuture;
use messages::v1::receipt::Receipt;
use program::events::EventPublisher;
use runtime::clock::Clock;
use sea_orm::{DatabaseTransaction, DbErr, TransactionTrait};
use tokio::sync::OnceCell;

use super::{cursors, lines, wrong_clocks};
use crate::ledger::PostingCause;
use crate::{StockTransaction, closing, locks, rebuild};

/// The receipts are of one till, and their rows must still have the day `from`.
pub fn move_sales<'a>(
    transaction: &'a DatabaseTransaction,
    mut receipts: Vec<&'a Receipt>,
    from: NaiveDate,
    to: NaiveDate,
) -> BoxFuture<'a, Result<(), DbErr>> {
    Box::pin(async move {
        let Some(&first) = receipts.first() else { return Ok(()) };
        let store = first.store.as_str();
        let change = change_within(transaction, store).await?;
        // A receipt that still waits in memory would be posted later for the day that it states.
        rebuild::post_receipts_until(&change, store, PostingCause::Receipts, &mut Some(i64::MIN), i64::MAX).await?;

        let kept = cursors::kept_stores(&change.transaction, &[store]).await?;
        let tills = cursors::of_stores(&change.transaction, &kept).await?;
        let till = tills.values().flatten().find(|till| till.head.address.till == first.till);
        receipts.retain(|receipt| till.is_some_and(|till| till.has_posted(receipt.sequence.cast_signed())));
        if !receipts.is_empty() {
            let mut moved = Vec::new();
            let mut days_before = Vec::new();
            for (&receipt, at_ms) in receipts.iter().zip(wrong_clocks::posted_moments(&change, &receipts).await?) {
                let on = |business_day| wrong_clocks::dated(Cow::Borrowed(receipt), at_ms, business_day);
                days_before.push(on(from).business_day);
                moved.push(on(to));
            }
            lines::move_days(&change, &moved, &days_before).await?;
        }
        change.transaction.commit().await
    })
}

async fn change_within(outer: &DatabaseTransaction, store: &str) -> Result<StockTransaction, DbErr> {
    let transaction = outer.begin().await?;
    let clock = Clock::system();
    Ok(StockTransaction {
        scope: locks::lock_stores(&transaction, &[store]).await?,
        closed: closing::closed(&transaction).await?,
        transaction,
        now: clock.now(),
        clock,
        deposits: OnceCell::new(),
        balance_cache: Arc::default(),
        events: EventPublisher::default(),
        lists_in_trail: false,
        origin: Default::default(),
    })
}
