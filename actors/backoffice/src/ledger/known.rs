//! Detects receipts that are already stored, by uid and by number (BO-1).

use std::collections::{BTreeMap, BTreeSet, HashMap};

use db::bulk::VARIABLES_MAX;
use db::{Executor, QueryExt};
use messages::v1::document::{Document, DocumentError};
use messages::v1::receipt::Receipt;
use migrations::trade::receipt::Column;
use sea_orm::{ColumnTrait, Condition, DatabaseTransaction, DbBackend, DbErr, QueryFilter};
use uuid::Uuid;

use super::check::InvalidDocument;
use super::stored_sequence;
use super::tills::TillStates;
use crate::find_receipt::{ReceiptNumberRow, select_numbers};

/// Leaves half of the bound values for days: a batch has at most one day per receipt.
const UIDS_MAX: usize = VARIABLES_MAX / 2;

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

#[derive(Default)]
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

pub(super) fn receipt_of(document: &Document) -> Option<&Receipt> {
    match document {
        Document::ReceiptClosed(receipt) => Some(receipt),
        Document::ReceiptCancelled(cancelled) => Some(&cancelled.receipt),
        Document::ReceiptParked(parked) => Some(&parked.receipt),
        _ => None,
    }
}

impl KnownReceipts {
    pub(super) async fn load(
        transaction: &DatabaseTransaction,
        batch: &[Result<Document, DocumentError>],
        tills: &TillStates,
    ) -> Result<KnownReceipts, DbErr> {
        let mut known = KnownReceipts::default();
        let mut uids = Vec::new();
        let mut days = BTreeSet::new();
        let mut sequences: BTreeMap<(String, i64), Vec<i64>> = BTreeMap::new();
        for receipt in batch.iter().flatten().filter_map(receipt_of) {
            let ReceiptKey { store, till, sequence } = key_of(receipt);
            uids.push(receipt.uid.0);
            days.insert(receipt.business_day);
            // Skip numbers above the highest known one: on a large table these lookups would dominate the batch.
            if sequence <= tills.last_sequence(&store, till) {
                sequences.entry((store, till)).or_default().push(sequence);
            }
        }

        // A redelivered receipt has the same day, so only those days' monthly partitions need searching.
        let is_partitioned = transaction.backend() == DbBackend::Postgres;
        let on_their_days = Condition::all().add_option(is_partitioned.then(|| Column::BusinessDay.is_in(days)));
        for chunk in uids.chunks(UIDS_MAX) {
            let by_uid = Column::Uid.is_in(chunk.to_vec());
            let found = select_numbers().filter(by_uid).filter(on_their_days.clone());
            known.add_stored(found.fetch_rows(transaction).await?);
        }

        for ((store, till), sequences) in sequences {
            // The store and the till take two variables.
            for chunk in sequences.chunks(VARIABLES_MAX - 2) {
                let found = select_numbers()
                    .filter(Column::Store.eq(&store))
                    .filter(Column::Till.eq(till))
                    .filter(Column::Sequence.is_in(chunk.to_vec()));
                known.add_stored(found.fetch_rows(transaction).await?);
            }
        }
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
