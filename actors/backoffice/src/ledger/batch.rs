//! The writes for a batch of receipts: rows, totals, voids, returns, marked units, serial numbers and parked receipts.

use std::collections::BTreeSet;

use chrono::Timelike;
use db::bulk::{self, UpsertSpec};
use db::writes::Writes;
use domain::receipt::ReceiptKind;
use domain::serial_number::serial_number;
use domain::word::word_of;
use messages::codec::stored::compress;
use messages::codec::to_body;
use messages::v1::document::ReceiptParked;
use messages::v1::receipt::Receipt;
use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::marks::MarkChanges;
use super::parked::ParkedChanges;
use super::returned::ReturnChanges;
use super::stored_sequence;
use super::tills::TillStates;
use crate::totals::DayTotals;
use crate::voids::{self, VOIDED_LINE};

/// From this many receipts on, compressing them takes longer than handing them to another thread.
const LARGE_BATCH_RECEIPTS: usize = 64;

#[derive(Default)]
pub(super) struct LedgerBatch {
    /// The bodies are still plain.
    rows: Vec<Value>,
    voids: Vec<Value>,
    serials: Vec<Value>,
    totals: DayTotals,
    returned: ReturnChanges,
    marks: MarkChanges,
    parked: ParkedChanges,
}

impl LedgerBatch {
    pub(super) fn closed(&mut self, receipt: Receipt, body: &[u8]) {
        self.add_row(&receipt, word_of(&receipt.kind), body);
        self.totals.add(&receipt);
        self.marks.closed(&receipt);
        self.add_serials(&receipt);
        self.returned.add(receipt);
    }

    pub(super) fn cancelled(&mut self, receipt: &Receipt) {
        self.add_row(receipt, "cancelled", &to_body(receipt));
        self.marks.ended(receipt);
    }

    pub(super) fn parked(&mut self, parked: &ReceiptParked) {
        let body = to_body(&parked.receipt);
        self.add_row(&parked.receipt, "parked", &body);
        self.marks.ended(&parked.receipt);
        self.parked.add(parked, body);
    }

    fn add_serials(&mut self, receipt: &Receipt) {
        let sold = receipt.lines.iter().filter(|line| !line.voided && receipt.kind == ReceiptKind::Sale);
        let serials = sold.filter_map(|line| serial_number(line.fiscal.serial_number.as_deref()?).ok());
        for serial in BTreeSet::from_iter(serials) {
            self.serials.extend([serial.into(), receipt.uid.to_string().into(), receipt.at.timestamp_millis().into()]);
        }
    }

    fn add_row(&mut self, receipt: &Receipt, kind: &str, body: &[u8]) {
        voids::add_rows(&mut self.voids, receipt, kind);
        let fiscal = receipt.fiscal.as_ref();
        self.rows.extend([
            Value::from(receipt.uid.0),
            receipt.store.as_str().into(),
            i64::from(receipt.till.0).into(),
            stored_sequence(receipt.sequence).into(),
            receipt.business_day.into(),
            i64::from(receipt.at.hour()).into(),
            kind.into(),
            receipt.total.minor().into(),
            receipt.at.timestamp_millis().into(),
            body.into(),
            i64::from(receipt.shift).into(),
            fiscal.map(|fiscal| fiscal.device.clone()).into(),
            fiscal.map(|fiscal| i64::from(fiscal.number)).into(),
        ]);
    }

    pub(super) async fn write(self, transaction: &DatabaseTransaction, tills: TillStates) -> Result<(), DbErr> {
        let mut writes = Writes::new(transaction);
        let (rows, ()) = tokio::try_join!(biased; with_compressed_bodies(self.rows), self.totals.write(&mut writes))?;
        bulk::add(&mut writes, &RECEIPT, rows).await?;
        bulk::add(&mut writes, &VOIDED_LINE, self.voids).await?;
        bulk::add(&mut writes, &SOLD_SERIAL, self.serials).await?;
        self.marks.release_claims(&mut writes).await?;
        tills.write(&mut writes).await?;
        writes.flush().await?;

        self.returned.write(transaction).await?;
        self.marks.write(transaction).await?;
        self.parked.write(transaction).await
    }
}

/// A large batch is compressed on another thread, so that the database can work meanwhile.
async fn with_compressed_bodies(mut rows: Vec<Value>) -> Result<Vec<Value>, DbErr> {
    let is_large = rows.len() >= LARGE_BATCH_RECEIPTS * RECEIPT.width();
    let compress_all = move || {
        for value in &mut rows {
            if let Value::Bytes(Some(body)) = value {
                *body = compress(body);
            }
        }
        rows
    };
    if !is_large {
        return Ok(compress_all());
    }
    tokio::task::spawn_blocking(compress_all).await.map_err(|error| DbErr::Custom(error.to_string()))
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
