//! Detects receipts that are already stored, by uid and by number (BO-1).

use std::collections::BTreeSet;

use chrono::NaiveDate;
use db::lookup::LookupSpec;
use db::{Executor, QueryExt};
use hashbrown::HashMap;
use link::incoming::IncomingDocument;
use messages::v1::receipt::Receipt;
use sea_orm::{DatabaseTransaction, DbBackend, DbErr, Value};
use uuid::Uuid;

use super::check::InvalidDocument;
use super::stored_sequence;
use super::tills::TillStates;
use crate::find_receipt::ReceiptNumberRow;

const NUMBER_COLUMNS: &str = "uid, store, till, sequence";
const BY_UID: LookupSpec = LookupSpec::new("receipt", &["uid"], NUMBER_COLUMNS);
const BY_NUMBER: LookupSpec = LookupSpec::new("receipt", &["store", "till", "sequence"], NUMBER_COLUMNS);

#[derive(Clone, PartialEq, Eq, Hash)]
struct ReceiptKey {
    store: String,
    till: i64,
    sequence: i64,
}

pub(super) enum ReceiptArrival {
    First,
    Duplicate,
}

pub(super) struct KnownReceipts {
    uids: HashMap<Uuid, ReceiptKey>,
    numbers: HashMap<ReceiptKey, Uuid>,
}

fn key_of(receipt: &Receipt) -> ReceiptKey {
    ReceiptKey {
        store: receipt.store.as_str().to_owned(),
        till: i64::from(receipt.till.0),
        sequence: stored_sequence(receipt.sequence),
    }
}

impl KnownReceipts {
    pub(super) async fn load(
        transaction: &DatabaseTransaction,
        batch: &[IncomingDocument],
        tills: &TillStates,
    ) -> Result<KnownReceipts, DbErr> {
        let mut known =
            KnownReceipts { uids: HashMap::with_capacity(batch.len()), numbers: HashMap::with_capacity(batch.len()) };
        let mut uids = Vec::new();
        let mut days = BTreeSet::new();
        let mut numbers: Vec<Value> = Vec::new();
        for receipt in batch.iter().filter_map(|document| document.decoded().ok()?.receipt()) {
            let ReceiptKey { store, till, sequence } = key_of(receipt);
            uids.push(receipt.uid.0);
            days.insert(receipt.business_day);
            // Skip numbers above the highest known one: on a large table these lookups would dominate the batch.
            if sequence <= tills.last_sequence(&store, till) {
                numbers.extend([store.into(), till.into(), sequence.into()]);
            }
        }

        known.add_stored(stored_with_uids(transaction, uids, days).await?);
        known.add_stored(BY_NUMBER.fetch(transaction, numbers).await?);
        Ok(known)
    }

    fn add_stored(&mut self, rows: Vec<ReceiptNumberRow>) {
        for ReceiptNumberRow { uid, store, till, sequence } in rows {
            let key = ReceiptKey { store, till, sequence };
            self.numbers.insert(key.clone(), uid);
            self.uids.insert(uid, key);
        }
    }

    /// Remembers the receipt, unless its uid or its number is known already.
    pub(super) fn register(&mut self, receipt: &Receipt) -> Result<ReceiptArrival, InvalidDocument> {
        let number = key_of(receipt);
        if let Some(before) = self.uids.get(&receipt.uid.0) {
            return if *before == number {
                Ok(ReceiptArrival::Duplicate)
            } else {
                Err(InvalidDocument::NumberChanged { uid: receipt.uid.to_string() })
            };
        }
        if let Some(uid) = self.numbers.get(&number) {
            return Err(InvalidDocument::NumberTaken {
                sequence: receipt.sequence,
                place: format!("{}/{}", receipt.store, receipt.till),
                uid: uid.to_string(),
            });
        }
        self.uids.insert(receipt.uid.0, number.clone());
        self.numbers.insert(number, receipt.uid.0);
        Ok(ReceiptArrival::First)
    }
}

async fn stored_with_uids(
    transaction: &DatabaseTransaction,
    uids: Vec<Uuid>,
    days: BTreeSet<NaiveDate>,
) -> Result<Vec<ReceiptNumberRow>, DbErr> {
    if transaction.backend() != DbBackend::Postgres || uids.is_empty() {
        return BY_UID.fetch(transaction, uids.into_iter().map(Value::from).collect()).await;
    }

    // A redelivered receipt has the same day, so only those days' monthly partitions need searching. But the statistics
    // seldom know the running day, and the planner would read all its receipts by an index of days. An order that it
    // may not sort for leaves it only the index of uids. Planning takes longer than searching, so the plan is kept.
    let text = format!(
        "SELECT {NUMBER_COLUMNS} FROM receipt WHERE uid = ANY($1) AND business_day BETWEEN $2 AND $3 ORDER BY uid"
    );
    let values = [uids.into(), days.first().copied().into(), days.last().copied().into()];
    let set = "SELECT set_config('enable_sort', $1, true), set_config('plan_cache_mode', $2, true)";
    db::sql(set, ["off".into(), "force_generic_plan".into()]).execute(transaction).await?;
    let rows = db::sql(text, values).fetch_rows(transaction).await?;
    db::sql(set, ["on".into(), "auto".into()]).execute(transaction).await?;
    Ok(rows)
}
