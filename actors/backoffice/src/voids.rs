//! Keeps voided lines in a table of their own, so that their reports decode no receipts. A receipt without voids
//! causes no write.

pub mod of_orders;

use std::collections::BTreeSet;
use std::time::Duration;

use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::{QueryExt, SelectExt};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rights::TillRight;
use messages::v1::receipt::{Receipt, ReceiptLine};
use migrations::trade::{receipt, void_backlog};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, Value};

/// Older receipts per transaction: a few milliseconds of the node's thread.
const BACKFILL_ROWS: u64 = 200;
/// Leaves most of the time to new receipts.
const BACKFILL_PAUSE: Duration = Duration::from_millis(20);
/// The wait after an error, or after finding nothing to do.
const BACKFILL_RETRY: Duration = Duration::from_secs(600);

pub(crate) const VOIDED_LINE: UpsertSpec = UpsertSpec {
    key: &["business_day", "store", "till", "sequence", "line", "partial"],
    ..UpsertSpec::new(
        "voided_line",
        &["at_ms", "offset_s", "kind", "operator", "approver", "code", "name", "quantity", "amount"],
    )
};

/// Append the rows of [`VOIDED_LINE`] for a receipt that is stored as `kind`.
pub(crate) fn add_rows(rows: &mut Vec<Value>, receipt: &Receipt, kind: &str) {
    for line in receipt.lines.iter().filter(|line| line.voided) {
        let voided = VoidedGoods { line, is_partial: false, quantity: line.quantity, amount: line.amount };
        add_row(rows, receipt, kind, voided);
    }
    for reduction in &receipt.reductions {
        let Some(line) = receipt.lines.iter().find(|line| line.line == reduction.line) else { continue };
        let voided = VoidedGoods { line, is_partial: true, quantity: reduction.quantity, amount: reduction.amount };
        add_row(rows, receipt, kind, voided);
    }
}

struct VoidedGoods<'a> {
    line: &'a ReceiptLine,
    /// The quantity was only lowered.
    is_partial: bool,
    quantity: Quantity,
    amount: Money,
}

fn add_row(rows: &mut Vec<Value>, receipt: &Receipt, kind: &str, voided: VoidedGoods<'_>) {
    let VoidedGoods { line, is_partial, quantity, amount } = voided;
    let approvals = receipt.approvals.iter().filter(|approved| approved.right == TillRight::VoidLines.name());
    let approvers: BTreeSet<&str> = approvals.map(|approved| approved.approver.0.as_str()).collect();
    rows.extend([
        Value::from(receipt.business_day),
        receipt.store.as_str().into(),
        i64::from(receipt.till.0).into(),
        i64::try_from(receipt.sequence).unwrap_or(i64::MAX).into(),
        i64::from(line.line).into(),
        is_partial.into(),
        receipt.at.timestamp_millis().into(),
        i64::from(receipt.at.offset().local_minus_utc()).into(),
        kind.into(),
        receipt.operator.0.as_str().into(),
        Vec::from_iter(approvers).join(", ").into(),
        line.code.0.as_str().into(),
        line.name.as_str().into(),
        quantity.thousandths().into(),
        amount.minor().into(),
    ]);
}

/// A child that finds the voided lines of receipts that an earlier version stored.
pub fn backfill(database: Database) -> ChildSpec<PeriodicTask> {
    PeriodicTask::spec("trade/old-voids", Duration::ZERO, BACKFILL_RETRY, async move || read_backlog(&database).await)
}

/// Work through the backlog, each till in turn and its newest receipts first. Safe to interrupt and to run twice.
pub async fn read_backlog(database: &Database) -> Result<(), DbErr> {
    loop {
        let tills = void_backlog::Entity::find().fetch_all(&database.reader).await?;
        if tills.is_empty() {
            return Ok(());
        }
        for till in tills {
            read_page(database, &till).await?;
            tokio::time::sleep(BACKFILL_PAUSE).await;
        }
    }
}

async fn read_page(database: &Database, backlog: &void_backlog::Model) -> Result<(), DbErr> {
    use void_backlog::{Column, Entity};
    let page = receipt::Entity::find()
        .filter(receipt::Column::Store.eq(&backlog.store))
        .filter(receipt::Column::Till.eq(backlog.till))
        .filter(receipt::Column::Sequence.lte(backlog.sequence))
        .order_by_desc(receipt::Column::Sequence)
        .limit(BACKFILL_ROWS)
        .fetch_all(&database.reader)
        .await?;

    let mut rows = Vec::new();
    for row in &page {
        match Receipt::from_stored(&row.body) {
            Ok(receipt) => add_rows(&mut rows, &receipt, &row.kind),
            Err(error) => tracing::warn!(uid = %row.uid, %error, "a receipt cannot be searched for voided lines"),
        }
    }

    let transaction = database.begin().await?;
    bulk::write(&transaction, &VOIDED_LINE, rows).await?;
    let of_till = Column::Store.eq(&backlog.store).and(Column::Till.eq(backlog.till));
    if let Some(oldest) = page.last() {
        let rest = Entity::update_many().col_expr(Column::Sequence, (oldest.sequence - 1).into());
        rest.filter(of_till).filter(Column::Sequence.eq(backlog.sequence)).execute(&transaction).await?;
    } else {
        Entity::delete_many().filter(of_till).execute(&transaction).await?;
    }
    transaction.commit().await
}
