//! The receipts that are about orders: those for which an order is held (OD-3), and those that have ended.

use db::trail::{self, Redo, TrailAction};
use db::{Executor, QueryExt};
use domain::customer_order::CustomerOrder;
use domain::ids::ReceiptId;
use domain::sale_error::SaleError;
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::book::{OrderBook, OrderBookError};
use crate::changes::logged;

const REDO: &str = "customer_order_hold";

/// The trail keeps this too.
#[derive(Clone, Serialize, Deserialize, FromQueryResult)]
pub(crate) struct OrderHold {
    pub(crate) receipt: String,
    pub(crate) order_id: String,
    /// It is the receipt's number.
    pub(crate) place: String,
    pub(crate) at_ms: i64,
    pub(crate) is_ended: bool,
}

impl OrderHold {
    /// A receipt that has ended never holds an order again, in whichever order the two are heard of.
    pub(crate) async fn write(&self, db: &dyn Executor) -> Result<(), DbErr> {
        let upsert = "INSERT INTO customer_order_receipt (receipt, order_id, place, at_ms, is_ended) \
            VALUES ($1, $2, $3, $4, $5) \
            ON CONFLICT (receipt) DO UPDATE SET is_ended = customer_order_receipt.is_ended OR excluded.is_ended";
        let OrderHold { receipt, order_id, place, at_ms, is_ended } = self.clone();
        let values = [receipt.into(), order_id.into(), place.into(), at_ms.into(), is_ended.into()];
        db::sql(upsert, values).execute(db).await.map(drop)
    }
}

pub(crate) fn take_part_in_restores(context: &NodeContext) {
    let database = context.database.clone();
    context.restore_steps.redo(REDO, async move |hold: OrderHold| {
        hold.write(&database.writer).await?;
        Ok(RedoOutcome::Done)
    });
}

pub(crate) async fn of_order(db: &dyn Executor, order: Uuid) -> Result<Option<OrderHold>, DbErr> {
    let select = "SELECT receipt, order_id, place, at_ms, is_ended FROM customer_order_receipt \
        WHERE is_ended = $1 AND order_id = $2 LIMIT 1";
    db::sql(select, [false.into(), order.to_string().into()]).fetch_row(db).await
}

pub(crate) async fn has_ended(db: &dyn Executor, receipt: ReceiptId) -> Result<bool, DbErr> {
    let select =
        db::sql("SELECT is_ended FROM customer_order_receipt WHERE receipt = $1", [receipt.to_string().into()]);
    Ok(select.fetch_value(db).await?.unwrap_or(false))
}

pub(crate) async fn require_free(transaction: &DatabaseTransaction, order: Uuid) -> Result<(), OrderBookError> {
    match of_order(transaction, order).await? {
        Some(hold) => Err(SaleError::OrderHeld(hold.place).into()),
        None => Ok(()),
    }
}

pub(crate) async fn take(transaction: &DatabaseTransaction, hold: &OrderHold) -> Result<(), DbErr> {
    hold.write(transaction).await?;
    trail::write(transaction, &TrailAction::unlisted(Redo::step(REDO, hold))).await.map(drop)
}

impl OrderBook {
    /// Frees an order from the receipt of a till that is lost. Should that receipt arrive after all, it still counts.
    pub(crate) async fn free(&self, who: &str, order: &CustomerOrder, receipt: &str) -> Result<(), DbErr> {
        let transaction = self.begin().await?;
        if let Some(hold) = of_order(&transaction, order.id).await?.filter(|hold| hold.receipt == receipt) {
            let ended = OrderHold { is_ended: true, ..hold };
            ended.write(&transaction).await?;
            let change = logged(order, "freed", [("receipt", ended.place.clone())]).redone_by(Redo::step(REDO, &ended));
            db::changes::write(&transaction, who, self.clock.now().timestamp_millis(), [change]).await?;
        }
        transaction.commit().await
    }
}
