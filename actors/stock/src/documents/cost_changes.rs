//! Completes and checks the documents that change a cost without moving goods: credit notes, landed costs and
//! changes of cost.

use std::collections::BTreeMap;

use db::Executor;
use domain::money::Money;
use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::{require, validation_error};

use super::{answers, queries};
use crate::ledger;
use crate::ledger::later::LaterQuery;
use crate::rows::KEYS_MAX;
use crate::rules::landed_cost::ChargeableGoods;
use crate::{StockError, StockTransaction};

pub(super) async fn posted_delivery(db: &dyn Executor, id: i64) -> Result<StockDocument, StockError> {
    let delivery = queries::posted(db, id).await?.filter(|document| document.kind == StockDocumentKind::Delivery);
    Ok(delivery.ok_or_else(|| validation_error!("", "bad-basis"))?)
}

/// Gives a landed cost the goods of its delivery if it lists none, and spreads its charge over them.
pub(super) async fn spread_charge(change: &StockTransaction, document: &mut StockDocument) -> Result<(), StockError> {
    let delivery = posted_delivery(&change.transaction, document.basis).await?;
    if delivery.store != document.store {
        return Err(validation_error!("", "bad-basis").into());
    }
    let goods = ChargeableGoods::of(&delivery, change.deposits().await?);
    if document.lines.is_empty() {
        document.lines = goods.lines();
    }
    goods.check(&document.lines)?;
    if let Some(charge) = document.charge {
        goods.spread(charge, &mut document.lines);
    }
    Ok(())
}

/// The draft for a delivery lists all its goods, and only those that were given a price are credited or charged.
pub(super) fn drop_unpriced(document: &mut StockDocument) {
    let is_for_delivery = document.kind.changes_cost() && document.basis != 0;
    if is_for_delivery && document.lines.iter().any(|line| line.price.is_some()) {
        document.lines.retain(|line| line.price.is_some());
    }
}

/// All credit notes of a delivery together may bring the cost of its goods down to nothing, but not below.
pub(super) async fn check_credit(
    change: &StockTransaction,
    note: &StockDocument,
    delivery: &StockDocument,
) -> Result<(), StockError> {
    let mut earlier = answers(&change.transaction, delivery.id).await?;
    earlier.retain(|answer| answer.kind == StockDocumentKind::CreditNote);
    Ok(check_amounts(note, delivery, &earlier)?)
}

fn check_amounts(
    note: &StockDocument,
    delivery: &StockDocument,
    earlier: &[StockDocument],
) -> Result<(), ValidationError> {
    require!(note.at >= delivery.at, "at", "bad-before-delivery");
    let mut left = BTreeMap::<&str, Money>::new();
    for line in &delivery.lines {
        *left.entry(&line.item).or_default() += line.amount();
    }
    for line in earlier.iter().flat_map(|note| &note.lines) {
        *left.entry(&line.item).or_default() -= line.amount();
    }
    for line in &note.lines {
        let max = left.entry(&line.item).or_default();
        require!(line.amount() <= *max, "", "bad-credit-above-cost", given = line.item, max = *max);
        *max -= line.amount();
    }
    Ok(())
}

/// A change of cost for goods that the store does not have would do nothing, without a word.
pub(super) async fn check_in_stock(change: &StockTransaction, document: &StockDocument) -> Result<(), StockError> {
    let db = &change.transaction;
    let items = Vec::from_iter(document.quantities().into_keys());
    let at_ms = document.at.unwrap_or(change.now).timestamp_millis();
    let query = LaterQuery { store: &document.store, ..LaterQuery::default() };
    for items in items.chunks(KEYS_MAX) {
        let balances = ledger::balances(db, &document.store, items.to_vec()).await?;
        let later = query.after(db, items, at_ms).await?;
        for item in items {
            let on_hand = balances.get(*item).map_or(0, |balance| balance.quantity().thousandths());
            if on_hand <= later.get(*item).map_or(0, |later| later.quantity) {
                return Err(validation_error!("", "bad-none-in-stock", given = item).into());
            }
        }
    }
    Ok(())
}
