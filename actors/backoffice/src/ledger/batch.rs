//! The writes for a batch of receipts: rows, totals, voids, returns, marked units, serial numbers and parked receipts.

use std::collections::BTreeSet;

use chrono::Timelike;
use db::bulk::{self, UpsertSpec};
use db::writes::Writes;
use domain::receipt::ReceiptKind;
use domain::serial_number::serial_number;
use link::incoming::IncomingDocument;
use messages::codec::stored::compress;
use messages::codec::to_body;
use messages::v1::document::ReceiptParked;
use messages::v1::receipt::{DepositItems, Receipt};
use receipt_index::{DigestBatch, DigestRows};
use sea_orm::{DatabaseTransaction, DbErr, Value};
use trade::receipts::StoredReceiptKind;

use super::marks::MarkChanges;
use super::parked::ParkedChanges;
use super::returned::ReturnChanges;
use super::stored_sequence;
use super::tills::TillStates;
use crate::cash::drawers::DrawerId;
use crate::misdated::doubted;
use crate::totals::{DayTotals, deposit_items};
use crate::voids::{self, VOIDED_LINE};

/// This many digests take about as long as the database takes for one insert.
const DIGESTS_AT_ONCE: usize = 16;
/// Another thread compresses this many digests, or the database would wait for its next insert meanwhile.
const LARGE_BATCH_RECEIPTS: usize = 256;

/// Says where the stored body of a receipt comes from.
pub(super) enum ReceiptBody<'a> {
    /// The document is the receipt. Its bytes are kept, with any fields that only a newer till knows.
    AsReceived(&'a IncomingDocument),
    Encoded,
}

struct NewReceipt<'a> {
    receipt: &'a Receipt,
    kind: StoredReceiptKind,
    body: ReceiptBody<'a>,
}

#[derive(Default)]
pub(super) struct LedgerBatch<'a> {
    receipts: Vec<NewReceipt<'a>>,
    voids: Vec<Value>,
    serials: Vec<Value>,
    returned: ReturnChanges<'a>,
    marks: MarkChanges,
    parked: ParkedChanges,
    /// The batch has the closing of these drawers, or something that may come after it.
    pub(super) drawers_to_check: BTreeSet<DrawerId>,
}

impl<'a> LedgerBatch<'a> {
    pub(super) fn closed(&mut self, receipt: &'a Receipt, body: ReceiptBody<'a>) {
        let kind = StoredReceiptKind::of_closed(receipt.kind);
        self.add_row(receipt, kind, body);
        self.marks.closed(receipt);
        self.add_serials(receipt);
        self.returned.add(receipt);
    }

    pub(super) fn cancelled(&mut self, receipt: &'a Receipt) {
        self.add_row(receipt, StoredReceiptKind::Cancelled, ReceiptBody::Encoded);
        self.marks.ended(receipt);
    }

    pub(super) fn parked(&mut self, parked: &'a ReceiptParked) {
        self.add_row(&parked.receipt, StoredReceiptKind::Parked, ReceiptBody::Encoded);
        self.marks.ended(&parked.receipt);
        self.parked.add(parked, to_body(&parked.receipt));
    }

    fn add_serials(&mut self, receipt: &Receipt) {
        let sold = receipt.lines.iter().filter(|line| !line.voided && receipt.kind == ReceiptKind::Sale);
        let serials = sold.filter_map(|line| serial_number(line.fiscal.serial_number.as_deref()?).ok());
        for serial in BTreeSet::from_iter(serials) {
            self.serials.extend([serial.into(), receipt.uid.to_string().into(), receipt.at.timestamp_millis().into()]);
        }
    }

    fn add_row(&mut self, receipt: &'a Receipt, kind: StoredReceiptKind, body: ReceiptBody<'a>) {
        voids::add_rows(&mut self.voids, receipt, kind.as_str());
        self.receipts.push(NewReceipt { receipt, kind, body });
    }

    pub(super) async fn write(self, transaction: &DatabaseTransaction, tills: TillStates) -> Result<(), DbErr> {
        let closed = Vec::from_iter(self.receipts.iter().filter(|new| new.kind.is_closed()).map(|new| new.receipt));
        let deposit_items = deposit_items::learn(transaction, &closed).await?;
        let mut totals = DayTotals::default();
        for receipt in closed {
            totals.add(receipt, receipt.business_day, &deposit_items);
        }

        let mut writes = Writes::new(transaction);
        let storing = async {
            // The sums come first, because the bodies of a large batch are being compressed on another thread.
            totals.write(&mut writes).await?;
            let rows = self.receipts.iter().flat_map(receipt_row).collect();
            bulk::add(&mut writes, &RECEIPT, rows).await
        };
        // The digests are made while the database works.
        let (stored, digests) = tokio::join!(biased; storing, digests_of(&self.receipts, &deposit_items));
        stored?;
        digests?.write(&mut writes).await?;
        bulk::add(&mut writes, &VOIDED_LINE, self.voids).await?;
        bulk::add(&mut writes, &SOLD_SERIAL, self.serials).await?;
        self.marks.release_claims(&mut writes).await?;
        tills.write(&mut writes).await?;
        writes.flush().await?;

        doubted::record(transaction, &Vec::from_iter(self.receipts.iter().map(|new| new.receipt))).await?;
        self.returned.write(transaction).await?;
        self.marks.write(transaction).await?;
        self.parked.write(transaction).await
    }
}

async fn digests_of(receipts: &[NewReceipt<'_>], deposit_items: &DepositItems) -> Result<DigestRows, DbErr> {
    let mut digests = DigestBatch::default();
    for (nth, new) in (1..).zip(receipts) {
        digests.add(new.receipt, new.kind, deposit_items);
        if nth % DIGESTS_AT_ONCE == 0 {
            tokio::task::yield_now().await;
        }
    }
    if receipts.len() < LARGE_BATCH_RECEIPTS {
        return Ok(digests.into_rows());
    }
    let compressing = tokio::task::spawn_blocking(|| digests.into_rows());
    compressing.await.map_err(|error| DbErr::Custom(format!("the digests were not compressed: {error}")))
}

fn receipt_row(NewReceipt { receipt, kind, body }: &NewReceipt<'_>) -> [Value; 13] {
    let body = match body {
        ReceiptBody::AsReceived(document) => document.stored_body().to_vec(),
        ReceiptBody::Encoded => compress(&to_body(receipt)),
    };
    let fiscal = receipt.fiscal.as_ref();
    [
        Value::from(receipt.uid.0),
        receipt.store.as_str().into(),
        i64::from(receipt.till.0).into(),
        stored_sequence(receipt.sequence).into(),
        receipt.business_day.into(),
        i64::from(receipt.at.hour()).into(),
        kind.as_str().into(),
        receipt.total.minor().into(),
        receipt.at.timestamp_millis().into(),
        body.into(),
        i64::from(receipt.shift).into(),
        fiscal.map(|fiscal| fiscal.device.clone()).into(),
        fiscal.map(|fiscal| i64::from(fiscal.number)).into(),
    ]
}

const SOLD_SERIAL: UpsertSpec =
    UpsertSpec { key: &["serial", "receipt"], ..UpsertSpec::new("sold_serial", &["at_ms"]) };

const RECEIPT: UpsertSpec = UpsertSpec::new(
    "receipt",
    &[
        "uid",
        "store",
        "till",
        "sequence",
        "business_day",
        "hour",
        "kind",
        "total",
        "at_ms",
        "body",
        "shift",
        "fiscal_device",
        "fiscal_number",
    ],
);
