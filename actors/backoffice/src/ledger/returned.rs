//! Tracks returns per sold line, and raises an incident when more is returned than was sold (BO-4).
//!
//! A sale and its return may come from different tills in either order, so each is checked against the other on
//! arrival. A return that refers to a fiscal document is counted once that sale has arrived ([`fiscal`]).

mod excess;
mod fiscal;

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use db::SelectExt;
use db::bulk::{self, UpsertSpec, VARIABLES_MAX};
use domain::receipt::ReceiptKind;
use messages::v1::receipt::Receipt;
use migrations::trade::returned_line;
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, Value};
use uuid::Uuid;

use super::incident;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct ReturnedTotal {
    quantity: i64,
    amount: i64,
}

impl std::ops::AddAssign for ReturnedTotal {
    fn add_assign(&mut self, other: ReturnedTotal) {
        self.quantity += other.quantity;
        self.amount += other.amount;
    }
}

#[derive(Default)]
pub(super) struct ReturnChanges {
    /// The sales in this batch, and those that its returns refer to.
    sales: HashMap<Uuid, Receipt>,
    /// Keyed by sale, line and return.
    back: BTreeMap<(Uuid, i64, Uuid), ReturnedTotal>,
    /// The latest return of each sale.
    brought_by: HashMap<Uuid, Receipt>,
    /// Returns that name their sale by its fiscal document.
    by_fiscal: Vec<Receipt>,
}

impl ReturnChanges {
    pub(super) fn add(&mut self, receipt: Receipt) {
        match (receipt.kind, receipt.of) {
            (ReceiptKind::Sale, _) => {
                self.sales.insert(receipt.uid.0, receipt);
            }
            (ReceiptKind::Return, None) if receipt.of_fiscal.is_some() => self.by_fiscal.push(receipt),
            (ReceiptKind::Return, None) => {}
            (ReceiptKind::Return, Some(of)) => {
                let mut rounding = receipt.rounding;
                for line in receipt.lines.iter().filter(|line| !line.voided) {
                    let Some(of_line) = line.of_line else { continue };
                    // The first line with an amount has the rounding of the refund, which is not for its goods.
                    let amount = if line.amount.is_positive() {
                        line.amount - std::mem::take(&mut rounding)
                    } else {
                        line.amount
                    };
                    let back = ReturnedTotal { quantity: line.quantity.thousandths(), amount: amount.minor() };
                    *self.back.entry((of.0, i64::from(of_line), receipt.uid.0)).or_default() += back;
                }
                self.brought_by.insert(of.0, receipt);
            }
        }
    }

    /// Call after the batch's receipts have been written.
    pub(super) async fn write(mut self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let arrived: HashSet<Uuid> = self.sales.keys().copied().collect();
        let pairs = fiscal::pairs(transaction, &self.sales, &self.by_fiscal).await?;
        let wanted = self.brought_by.keys().copied().chain(pairs.keys().map(|(sale, _)| *sale));
        let missing: BTreeSet<Uuid> = wanted.filter(|uid| !self.sales.contains_key(uid)).collect();
        self.sales.extend(load(transaction, missing.into_iter().collect()).await?);
        self.allocate_to_lines(transaction, pairs).await?;
        let mut rows: Vec<Value> = Vec::new();
        for ((uid, line, by), back) in &self.back {
            rows.extend([Value::from(*uid), (*line).into(), (*by).into(), back.quantity.into(), back.amount.into()]);
        }
        bulk::write(transaction, &RETURNED_LINE, rows).await?;
        self.look_for_too_much(transaction, &arrived).await
    }

    /// Allocate returns by fiscal document to the lines of their sales.
    async fn allocate_to_lines(
        &mut self,
        transaction: &DatabaseTransaction,
        pairs: BTreeMap<(Uuid, Uuid), Receipt>,
    ) -> Result<(), DbErr> {
        if pairs.is_empty() {
            return Ok(());
        }
        let sales: BTreeSet<Uuid> = pairs.keys().map(|(sale, _)| *sale).collect();
        let mut already: BTreeMap<(Uuid, i64), ReturnedTotal> = BTreeMap::new();
        for row in rows_of(transaction, sales.into_iter().collect()).await? {
            *already.entry((row.receipt, row.line)).or_default() +=
                ReturnedTotal { quantity: row.quantity, amount: row.amount };
        }
        for ((sale, line, _), back) in &self.back {
            *already.entry((*sale, *line)).or_default() += *back;
        }
        for ((uid, by), receipt) in pairs {
            let Some(sale) = self.sales.get(&uid) else { continue };
            for (line, back) in fiscal::spread(sale, &receipt, |line| already.get(&(uid, line)).copied()) {
                *already.entry((uid, line)).or_default() += back;
                *self.back.entry((uid, line, by)).or_default() += back;
            }
            self.brought_by.insert(uid, receipt);
        }
        Ok(())
    }

    async fn look_for_too_much(&self, transaction: &DatabaseTransaction, arrived: &HashSet<Uuid>) -> Result<(), DbErr> {
        let touched: HashSet<(Uuid, i64)> = self.back.keys().map(|(sale, line, _)| (*sale, *line)).collect();
        let mut all: BTreeMap<(Uuid, i64), Vec<returned_line::Model>> = BTreeMap::new();
        for row in rows_of(transaction, self.sales.keys().copied().collect()).await? {
            if arrived.contains(&row.receipt) || touched.contains(&(row.receipt, row.line)) {
                all.entry((row.receipt, row.line)).or_default().push(row);
            }
        }
        let mut incidents: Vec<Value> = Vec::new();
        for ((uid, line), back) in all {
            let Some(sale) = self.sales.get(&uid) else { continue };
            // Attribute it to the return that exceeded the sale, or to the sale if that arrived last.
            let cause = self.brought_by.get(&uid).unwrap_or(sale);
            if let Some(row) = excess::incident(transaction, sale, line, &back, cause).await? {
                incidents.extend(row);
            }
        }
        incident::write(transaction, incidents).await
    }
}

/// All returned lines of these sales so far.
async fn rows_of(transaction: &DatabaseTransaction, sales: Vec<Uuid>) -> Result<Vec<returned_line::Model>, DbErr> {
    let mut rows = Vec::new();
    for some in sales.chunks(VARIABLES_MAX) {
        let of = returned_line::Column::Receipt.is_in(some.to_vec());
        rows.extend(returned_line::Entity::find().filter(of).fetch_all(transaction).await?);
    }
    Ok(rows)
}

/// Load the closed receipts among `uids`.
async fn load(transaction: &DatabaseTransaction, uids: Vec<Uuid>) -> Result<HashMap<Uuid, Receipt>, DbErr> {
    let mut receipts = HashMap::new();
    for some in uids.chunks(VARIABLES_MAX) {
        let found = crate::find_receipt::by_uids(transaction, some).await?;
        for row in found.into_iter().filter(|row| crate::find_receipt::is_closed(&row.kind)) {
            match Receipt::from_stored(&row.body) {
                Ok(receipt) => {
                    receipts.insert(row.uid, receipt);
                }
                Err(error) => tracing::error!(uid = %row.uid, error = %error, "stored receipt is unreadable"),
            }
        }
    }
    Ok(receipts)
}

const RETURNED_LINE: UpsertSpec =
    UpsertSpec::new("returned_line", &["receipt", "line", "by_receipt", "quantity", "amount"]);
