//! What the index needs of a receipt. The ledger notes it while it has the receipt decoded anyway.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::writes::Writes;
use domain::money::Money;
use domain::receipt::ReceiptKind;
use messages::codec::decode_each;
use messages::codec::stored::compress;
use messages::v1::receipt::{DepositItems, Receipt, ReceiptLine};
use sea_orm::{DbErr, Value};
use serde::{Deserialize, Serialize};
use trade::receipts::StoredReceiptKind;
use trade::search::ReceiptPointer;
use uuid::Uuid;

use crate::storage::{IndexError, IndexSize, append};
use crate::terms::{IndexField, IndexTerm, SearchClause, terms_of};

/// A row takes no further receipt once it has this many plain bytes.
const ROW_BYTES_ENOUGH: usize = 1 << 20;
const RECEIPT_DIGEST: UpsertSpec =
    UpsertSpec::new("receipt_digest", &["business_day", "id", "receipts", "closed", "bytes", "body"]);

#[derive(Serialize, Deserialize)]
pub(crate) struct DigestLine<'a> {
    pub(crate) code: &'a str,
    pub(crate) name: &'a str,
    /// It is `None` for a line that counts in no sum.
    pub(crate) amount: Option<i64>,
    pub(crate) vat: i64,
    /// This much of the amount is no sale although it is no tax. The digests of earlier releases do not say.
    #[serde(default)]
    pub(crate) unsold: i64,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct ReceiptDigest<'a> {
    pub(crate) pointer: ReceiptPointer,
    pub(crate) is_closed: bool,
    pub(crate) is_return: bool,
    #[serde(borrow)]
    pub(crate) terms: Vec<IndexTerm<'a>>,
    pub(crate) lines: Vec<DigestLine<'a>>,
}

impl<'a> ReceiptDigest<'a> {
    fn of(receipt: &'a Receipt, kind: StoredReceiptKind, deposit_items: &DepositItems) -> ReceiptDigest<'a> {
        let is_revenue = kind.is_closed() && !receipt.moves_only_money();
        let mut booked = receipt.booked(deposit_items).lines.into_iter();
        let digest_line = |line: &'a ReceiptLine| {
            let booked = if line.voided { None } else { booked.next() };
            let sold = booked.map_or(Money::ZERO, |booked| booked.net_sales(ReceiptKind::Sale));
            DigestLine {
                code: &line.code.0,
                name: &line.name,
                amount: (is_revenue && !line.voided).then_some(line.amount.minor()),
                vat: line.vat.minor(),
                unsold: (line.amount - line.vat - sold).minor(),
            }
        };
        ReceiptDigest {
            pointer: ReceiptPointer { at_ms: receipt.at.timestamp_millis(), uid: receipt.uid.0 },
            is_closed: kind.is_closed(),
            is_return: kind == StoredReceiptKind::Return,
            terms: terms_of(receipt, kind),
            lines: receipt.lines.iter().map(digest_line).collect(),
        }
    }

    pub(crate) fn meets(&self, clause: &SearchClause) -> bool {
        match clause.field {
            IndexField::Item => self.lines.iter().any(|line| clause.accepts_line(line.code, line.name)),
            field => self.terms.iter().any(|term| term.field == field as usize && clause.accepts(&term.text)),
        }
    }
}

/// Encoded digests, one after the other.
#[derive(Default)]
pub(crate) struct DigestRun {
    pub(crate) size: IndexSize,
    pub(crate) plain: Vec<u8>,
}

impl DigestRun {
    pub(crate) fn add(&mut self, receipt: &Receipt, kind: StoredReceiptKind, deposit_items: &DepositItems) {
        append(&mut self.plain, &ReceiptDigest::of(receipt, kind, deposit_items));
        self.size.receipts += 1;
        self.size.closed += i64::from(kind.is_closed());
        self.size.bytes = self.plain.len() as i64;
    }

    pub(crate) fn digests(&self) -> Result<Vec<ReceiptDigest<'_>>, IndexError> {
        Ok(decode_each(&self.plain, self.size.receipts as usize)?)
    }
}

/// The digests of the receipts that one transaction stores. They usually make one row for each business day.
#[derive(Default)]
pub struct DigestBatch {
    days: BTreeMap<NaiveDate, Vec<DigestRun>>,
}

impl DigestBatch {
    pub fn add(&mut self, receipt: &Receipt, kind: StoredReceiptKind, deposit_items: &DepositItems) {
        let runs = self.days.entry(receipt.business_day).or_default();
        let mut run = runs.pop_if(|run| run.plain.len() < ROW_BYTES_ENOUGH).unwrap_or_default();
        run.add(receipt, kind, deposit_items);
        runs.push(run);
    }

    pub fn into_rows(self) -> DigestRows {
        let mut rows = Vec::<Value>::new();
        for (day, runs) in self.days {
            for DigestRun { size, plain } in runs {
                rows.extend([day.into(), Uuid::now_v7().as_bytes().to_vec().into()]);
                rows.extend([size.receipts, size.closed, size.bytes].map(Value::from));
                rows.push(compress(&plain).into());
            }
        }
        DigestRows(rows)
    }
}

/// These digests are compressed and ready to be stored.
pub struct DigestRows(Vec<Value>);

impl DigestRows {
    /// Call it in the transaction that stores the receipts.
    pub async fn write(self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        bulk::add(writes, &RECEIPT_DIGEST, self.0).await
    }
}
