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
use super::page::whole;
use super::tills::TillStates;
use crate::find_receipt::{ReceiptNumberRow, select_numbers};

/// Leaves half of the bound values for days: a batch has at most one day per receipt.
const UIDS_MAX: usize = VARIABLES_MAX / 2;

type ReceiptKey = (String, i64, i64);

#[derive(Default)]
pub(super) struct KnownReceipts {
    uids: HashMap<Uuid, ReceiptKey>,
    numbers: HashMap<ReceiptKey, Uuid>,
}

fn number(receipt: &Receipt) -> ReceiptKey {
    (receipt.store.as_str().to_owned(), i64::from(receipt.till.0), whole(receipt.sequence))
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
            let (store, till, sequence) = number(receipt);
            uids.push(receipt.uid.0);
            days.insert(receipt.business_day);
            // Skip numbers above the highest known one: on a large table these lookups would dominate the batch.
            if sequence <= tills.last_sequence(&store, till) {
                sequences.entry((store, till)).or_default().push(sequence);
            }
        }
        // A redelivered receipt has the same day, so only those days' monthly partitions need searching.
        let is_in_months = transaction.backend() == DbBackend::Postgres;
        let theirs = Condition::all().add_option(is_in_months.then(|| Column::BusinessDay.is_in(days)));
        for some in uids.chunks(UIDS_MAX) {
            let by_uid = Column::Uid.is_in(some.to_vec());
            let found = select_numbers().filter(by_uid).filter(theirs.clone());
            known.learn(found.fetch_rows(transaction).await?);
        }
        for ((store, till), sequences) in sequences {
            // The store and the till take two variables.
            for some in sequences.chunks(VARIABLES_MAX - 2) {
                let found = select_numbers()
                    .filter(Column::Store.eq(&store))
                    .filter(Column::Till.eq(till))
                    .filter(Column::Sequence.is_in(some.to_vec()));
                known.learn(found.fetch_rows(transaction).await?);
            }
        }
        Ok(known)
    }

    fn learn(&mut self, rows: Vec<ReceiptNumberRow>) {
        for ReceiptNumberRow { uid, store, till, sequence } in rows {
            self.numbers.insert((store.clone(), till, sequence), uid);
            self.uids.insert(uid, (store, till, sequence));
        }
    }

    /// Remember the receipt. Returns false for a duplicate.
    pub(super) fn take(&mut self, receipt: &Receipt) -> Result<bool, InvalidDocument> {
        let number = number(receipt);
        if let Some(before) = self.uids.get(&receipt.uid.0) {
            return if *before == number {
                Ok(false)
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
        Ok(true)
    }
}
