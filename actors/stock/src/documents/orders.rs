//! Keeps the decision whether the rest of an order follows or is closed.
//!
//! Decisions are lines of the order's history. One that came with a delivery names it, and holds only while that
//! delivery is posted, so that a reversal takes it back.

use db::Executor;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::validation_error;
use sea_orm::DbErr;

use super::{answers, get, list_in_trail, note, queries, store};
use crate::recovery::{self, StockStep};
use crate::reports::number;
use crate::rules::document::orders::OrderRest;
use crate::rules::document::outstanding;
use crate::{Stock, StockError, StockTransaction};

/// This many of the newest lines of a history are searched.
const HISTORY_MAX: usize = 1_000;

fn action_of(rest: OrderRest) -> &'static str {
    match rest {
        OrderRest::Follows => "rest_follows",
        OrderRest::Closed => "rest_closed",
    }
}

async fn decision(db: &dyn Executor, order: i64, deliveries: &[StockDocument]) -> Result<Option<OrderRest>, DbErr> {
    let history = queries::history(db, order, HISTORY_MAX).await?;
    let holds = |delivery: &str| delivery.is_empty() || deliveries.iter().any(|posted| number(posted) == delivery);
    let rest_of =
        |action: &str| [OrderRest::Follows, OrderRest::Closed].into_iter().find(|it| action_of(*it) == action);
    Ok(history.iter().find_map(|change| rest_of(&change.action).filter(|_| holds(&change.detail))))
}

/// `deliveries` are the order's posted ones. Earlier releases noted no decision, and closed it with the first.
pub(crate) async fn rest_of(db: &dyn Executor, order: i64, deliveries: &[StockDocument]) -> Result<OrderRest, DbErr> {
    let undecided = if deliveries.is_empty() { OrderRest::Follows } else { OrderRest::Closed };
    Ok(decision(db, order, deliveries).await?.unwrap_or(undecided))
}

fn answers_order(document: &StockDocument) -> bool {
    document.kind == StockDocumentKind::Delivery && document.basis != 0
}

/// Returns the decision to note with a delivery that brings none. The rest follows the first one. A correction repeats
/// the decision, because it reverses the delivery that may have brought it.
pub(super) async fn usual_rest(db: &dyn Executor, draft: &StockDocument) -> Result<Option<OrderRest>, DbErr> {
    if !answers_order(draft) {
        return Ok(None);
    }
    let deliveries = answers(db, draft.basis).await?;
    let decided = decision(db, draft.basis, &deliveries).await?;
    if draft.replaces != 0 {
        return Ok(decided);
    }
    Ok((decided.is_none() && deliveries.is_empty()).then_some(OrderRest::Follows))
}

/// Returns the oldest open order of the delivery's store and supplier that waits for any of its goods.
pub(crate) async fn answered_by(db: &dyn Executor, delivery: &StockDocument) -> Result<Option<i64>, DbErr> {
    let open = queries::incoming(db, &delivery.store).await?;
    for order in open.iter().rev().filter(|it| it.kind == StockDocumentKind::Order && it.party == delivery.party) {
        let awaited = outstanding(order, &answers(db, order.id).await?);
        let is_earlier = order.at <= delivery.at;
        if is_earlier && awaited.iter().any(|awaited| delivery.lines.iter().any(|line| line.item == awaited.item)) {
            return Ok(Some(order.id));
        }
    }
    Ok(None)
}

/// Notes what was decided with a delivery that has just been posted, if its order has a rest.
pub(super) async fn decide_with(
    change: &StockTransaction,
    who: &str,
    delivery: &StockDocument,
    rest: OrderRest,
) -> Result<(), StockError> {
    if !answers_order(delivery) {
        return Ok(());
    }
    let mut order = get(&change.transaction, delivery.basis).await?;
    let deliveries = answers(&change.transaction, order.id).await?;
    if !outstanding(&order, &deliveries).is_empty() {
        note_rest(change, who, &mut order, rest, number(delivery)).await?;
    }
    Ok(())
}

/// `delivery` is the number of the one with which it was decided, or else empty.
pub(crate) async fn note_rest(
    change: &StockTransaction,
    who: &str,
    order: &mut StockDocument,
    rest: OrderRest,
    delivery: String,
) -> Result<(), DbErr> {
    note(change, order.id, who, action_of(rest), delivery.clone()).await?;
    store(change, order).await?;
    let redo = recovery::redo_with_time(change, who, StockStep::RestDecided { order: order.id, rest, delivery });
    list_in_trail(change, who, "saved", order, redo).await
}

impl Stock {
    /// Decides about the rest of a posted order, also before its first delivery. Returns the lines of that rest.
    pub(crate) async fn decide_rest(
        &self,
        who: &str,
        id: i64,
        rest: OrderRest,
    ) -> Result<Vec<DocumentLine>, StockError> {
        let change = self.begin().await?;
        let mut order = get(&change.transaction, id).await?;
        if order.kind != StockDocumentKind::Order || order.state != DocumentState::Posted {
            return Err(validation_error!("", "bad-not-order").into());
        }

        note_rest(&change, who, &mut order, rest, String::new()).await?;
        let deliveries = answers(&change.transaction, id).await?;
        change.transaction.commit().await?;
        Ok(outstanding(&order, &deliveries))
    }

    /// Notes in the history of an order that it was mailed to this address.
    pub(crate) async fn note_mailed(&self, who: &str, id: i64, address: &str) -> Result<(), StockError> {
        let change = self.begin().await?;
        note(&change, id, who, "mailed", address.to_owned()).await?;
        Ok(change.transaction.commit().await?)
    }
}
