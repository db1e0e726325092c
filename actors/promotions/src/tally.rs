//! What receipts with promotions do at the head office, in the transaction that applies them: they settle their claims,
//! and add to each promotion's results. That transaction has checked the leases of its stores, and results are kept by
//! store, so no two processes add new receipts to the same row.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::lookup::LookupSpec;
use db::{QueryExt, incidents};
use domain::promotion::PromotionUse;
use domain::receipt::ReceiptKind;
use futures_util::future::BoxFuture;
use link::apply::DocumentHook;
use link::incoming::IncomingDocument;
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use migrations::promotions::promotion_use;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect, Value};

use crate::counters;

/// An incident names at most this many receipts.
const NAMED_MAX: u64 = 5;
/// No line of a real receipt is larger, in minor units; sums of millions of such still fit.
const AMOUNT_MAX: i64 = domain::limits::AMOUNT_MAX.minor();

const HELD_USES: LookupSpec = LookupSpec::new("promotion_use", &["receipt"], "receipt, key").for_update();
const USE_PLACES: UpsertSpec =
    UpsertSpec { table: "promotion_use", key: &["receipt", "key"], new: &[], add: &[], replace: &["place"] };
const RESULTS: UpsertSpec =
    UpsertSpec::sums("sales_promotion", &["promotion", "business_day", "store"], &["receipts", "sales", "given"]);

pub(crate) struct Tally;

#[derive(PartialEq, Eq, PartialOrd, Ord, FromQueryResult)]
struct HeldUse {
    receipt: String,
    key: String,
}

struct EndedReceipt<'a> {
    receipt: &'a Receipt,
    is_paid: bool,
}

#[derive(Default)]
struct DaySums {
    receipts: i64,
    sales: i64,
    given: i64,
}

/// Returns the receipt that a document ends.
fn ended(received: &IncomingDocument) -> Option<EndedReceipt<'_>> {
    match received.decoded().ok()? {
        Document::ReceiptClosed(receipt) => Some(EndedReceipt { receipt, is_paid: true }),
        Document::ReceiptCancelled(cancelled) => Some(EndedReceipt { receipt: &cancelled.receipt, is_paid: false }),
        Document::ReceiptParked(parked) => Some(EndedReceipt { receipt: &parked.receipt, is_paid: false }),
        _ => None,
    }
}

fn paid<'a>(receipts: &[EndedReceipt<'a>]) -> impl Iterator<Item = &'a Receipt> {
    receipts.iter().filter(|ended| ended.is_paid).map(|ended| ended.receipt)
}

/// A counter moves only where a receipt differs from what it had claimed.
enum CounterMove<'a> {
    Take { receipt: &'a Receipt, usage: &'a PromotionUse },
    Release(HeldUse),
}

impl CounterMove<'_> {
    fn key(&self) -> &str {
        match self {
            CounterMove::Take { usage, .. } => &usage.key,
            CounterMove::Release(held) => &held.key,
        }
    }
}

/// Confirms the uses of paid receipts, and releases all others that these receipts have claimed. A return uses up the
/// coupons of a sale that it empties.
async fn settle_claims(transaction: &DatabaseTransaction, receipts: &[EndedReceipt<'_>]) -> Result<(), DbErr> {
    let reported = receipts.iter().filter(|ended| ended.receipt.promotions.is_some());
    let uids = reported.map(|ended| ended.receipt.uid.to_string().into()).collect();
    let mut held = BTreeSet::from_iter(HELD_USES.fetch::<HeldUse>(transaction, uids).await?);

    let mut confirmed = Vec::new();
    let mut moves = Vec::new();
    for receipt in paid(receipts) {
        let Some(report) = &receipt.promotions else { continue };
        for usage in report.uses.iter().filter(|usage| counters::is_well_formed(usage)) {
            if held.remove(&HeldUse { receipt: receipt.uid.to_string(), key: usage.key.clone() }) {
                confirmed.extend(place_row(receipt, usage));
            } else {
                moves.push(CounterMove::Take { receipt, usage });
            }
        }
    }
    bulk::write(transaction, &USE_PLACES, confirmed).await?;

    // Counters are locked in the same order everywhere, or two processes could wait for each other.
    moves.extend(held.into_iter().map(CounterMove::Release));
    moves.sort_by(|one, other| one.key().cmp(other.key()));
    for counter_move in moves {
        match counter_move {
            CounterMove::Take { receipt, usage } => take_unclaimed(transaction, receipt, usage).await?,
            CounterMove::Release(held) => counters::release(transaction, &held.receipt, &held.key).await?,
        }
    }
    Ok(())
}

fn place_row(receipt: &Receipt, usage: &PromotionUse) -> [Value; 3] {
    [receipt.uid.to_string().into(), usage.key.as_str().into(), receipt.full_number().into()]
}

async fn take_unclaimed(
    transaction: &DatabaseTransaction,
    receipt: &Receipt,
    usage: &PromotionUse,
) -> Result<(), DbErr> {
    let is_within_limit = counters::take(transaction, &receipt.uid.to_string(), usage).await?;
    bulk::write(transaction, &USE_PLACES, place_row(receipt, usage).into()).await?;
    if !is_within_limit {
        report_overuse(transaction, receipt, usage, &receipt.full_number()).await?;
    }
    Ok(())
}

async fn report_overuse(
    transaction: &DatabaseTransaction,
    receipt: &Receipt,
    usage: &PromotionUse,
    place: &str,
) -> Result<(), DbErr> {
    let key = usage.key.as_str();
    let others: Vec<String> = promotion_use::Entity::find()
        .select_only()
        .column(promotion_use::Column::Place)
        .filter(promotion_use::Column::Key.eq(key))
        .filter(promotion_use::Column::Place.is_not_in(["", place]))
        .limit(NAMED_MAX)
        .fetch_column(transaction)
        .await?;
    let others = if others.is_empty() { "a receipt that is still open".to_owned() } else { others.join(", ") };

    let text = match receipt.kind {
        ReceiptKind::Sale => format!(
            "Receipt {place} took {key} without the head office, past its limit of {}. It was also taken by {others}.",
            usage.max
        ),
        ReceiptKind::Return => {
            format!("Receipt {place} returned the sale that printed {key}, but {others} had used that coupon already.")
        }
    };
    let till = (receipt.store.to_string(), receipt.till.0.into());
    let at_ms = receipt.at.timestamp_millis();
    let incident = incidents::row("promotion_overused", receipt.uid.0, till, at_ms, key, text);
    incidents::write(transaction, incident.into()).await
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ResultsKey<'a> {
    promotion: u32,
    day: NaiveDate,
    store: &'a str,
}

/// What some paid receipts change in the results.
#[derive(Default)]
struct ResultsChange<'a>(BTreeMap<ResultsKey<'a>, DaySums>);

impl<'a> ResultsChange<'a> {
    /// `times` is 1, or -1 for a receipt that leaves the day.
    fn count(&mut self, receipt: &'a Receipt, day: NaiveDate, times: i64) {
        let is_sale = receipt.kind == ReceiptKind::Sale;
        let sign = if is_sale { times } else { -times };
        let mut counted = BTreeSet::new();
        for line in receipt.lines.iter().filter(|line| !line.voided) {
            for (promotion, given) in line.promotions() {
                let sum = self.0.entry(ResultsKey { promotion, day, store: receipt.store.as_str() }).or_default();
                sum.receipts += times * i64::from(counted.insert(promotion) && is_sale);
                sum.sales += sign * line.amount.minor();
                sum.given += sign * given.minor().clamp(-AMOUNT_MAX, AMOUNT_MAX);
            }
        }
    }

    async fn write(self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let mut values = Vec::new();
        for (ResultsKey { promotion, day, store }, DaySums { receipts, sales, given }) in self.0 {
            values.extend([Value::from(i64::from(promotion)), day.into(), store.into()]);
            values.extend([receipts, sales, given].map(Value::from));
        }
        bulk::write(transaction, &RESULTS, values).await
    }
}

async fn add_to_results(transaction: &DatabaseTransaction, receipts: &[EndedReceipt<'_>]) -> Result<(), DbErr> {
    let mut change = ResultsChange::default();
    for receipt in paid(receipts) {
        change.count(receipt, receipt.business_day, 1);
    }
    change.write(transaction).await
}

/// Follows a correction that moves paid receipts to another business day.
pub fn move_results<'a>(
    transaction: &'a DatabaseTransaction,
    receipts: Vec<&'a Receipt>,
    from: NaiveDate,
    to: NaiveDate,
) -> BoxFuture<'a, Result<(), DbErr>> {
    Box::pin(async move {
        let mut change = ResultsChange::default();
        for receipt in receipts {
            change.count(receipt, from, -1);
            change.count(receipt, to, 1);
        }
        change.write(transaction).await?;
        let delete = "DELETE FROM sales_promotion WHERE business_day = $1 AND receipts = 0 AND sales = 0 AND given = 0";
        db::sql(delete, [from.into()]).execute(transaction).await.map(drop)
    })
}

impl DocumentHook for Tally {
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        Box::pin(async move {
            let receipts = Vec::from_iter(documents.iter().copied().filter_map(ended));
            settle_claims(transaction, &receipts).await?;
            add_to_results(transaction, &receipts).await
        })
    }
}
