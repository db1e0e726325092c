//! Posts and reverses documents.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, TimeDelta};
use db::{QueryExt, counters, incidents};
use domain::item::Item;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use domain::word::word_of;
use domain::{require, validation_error};
use migrations::stock::{stock_cursor, stock_store};
use program::directory::read_business;
use program::taxes::read_tax_rules;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, Condition, DbErr, EntityTrait, QueryFilter, UpdateMany};
use uuid::Uuid;

use super::booking::book;
use super::cost_changes::{check_credit, check_in_stock, drop_unpriced};
use super::{answers, get, note, note_in_trail, queries, review, store};
use crate::ledger::{self, ITEMS_AT_ONCE, PostingCause, StoredMovement};
use crate::rows::values;
use crate::rules::document::{check_arrival, check_open, check_posting, outstanding};
use crate::rules::{MovementKey, MovementType, StockMovement, invoice_number, movements};
use crate::sales::cursors::FRESH;
use crate::sales::wrong_clocks;
use crate::{StockError, StockTransaction, balances, catalogue, debts, merges, setup};

/// An incident names at most this many items.
const NAMED_MAX: usize = 10;
/// An older date is a mistyped year.
const AGE_MAX: TimeDelta = TimeDelta::days(5 * 366);

/// Only a document that is posted again after a restore has a number already.
pub(crate) async fn post(
    change: &StockTransaction,
    who: &str,
    mut document: StockDocument,
) -> Result<StockDocument, StockError> {
    let transaction = &change.transaction;
    change.fix_times(&mut document);
    // They are booked together with the new movements, so that what follows is revalued once.
    let mut reversals = cancel_replaced(change, who, &document).await?;

    keep_source_codes(change, &mut document).await?;
    drop_unpriced(&mut document);
    complete(change, &mut document).await?;
    check_posting(&document, change.now, change.closed)?;
    if document.at.is_some_and(|at| change.now - at > AGE_MAX) {
        return Err(validation_error!("at", "bad-years-ago").into());
    }
    check_references(change, &document).await?;

    if document.number == 0 {
        document.number = next_number(change, &document).await?;
    }
    document.state = DocumentState::Posted;
    store(change, &mut document).await?;
    note(change, document.id, who, "posted", String::new()).await?;
    debts::note_document(change, who, &document).await?;
    note_in_trail(change, who, "posted", &document).await?;

    if document.kind != StockDocumentKind::Order {
        start_keeping_stock(change, &document).await?;
    }
    let mut movements = movements::of_document(&document);
    movements.append(&mut reversals);
    book(change, &document, movements, PostingCause::Document(document.id)).await?;
    if document.replaces != 0 {
        let replaced = get(transaction, document.replaces).await?;
        postpone_stock_start(change, &replaced).await?;
        setup::unlearn(change, &replaced).await?;
    }

    for lines in document.lines.chunks(ITEMS_AT_ONCE) {
        setup::learn(change, &document, lines).await?;
    }
    update_basis(change, &document).await?;
    Ok(document)
}

/// Cancels the document that `document` corrects, if there is one. Returns the movements that must be booked for that.
async fn cancel_replaced(
    change: &StockTransaction,
    who: &str,
    document: &StockDocument,
) -> Result<Vec<StockMovement>, StockError> {
    if document.replaces == 0 {
        return Ok(Vec::new());
    }
    let transaction = &change.transaction;
    let old = get(transaction, document.replaces).await?;
    if old.kind != document.kind || old.store != document.store || old.basis != document.basis {
        return Err(validation_error!("", "bad-basis").into());
    }

    let reversals = if old.state == DocumentState::Reversed { Vec::new() } else { cancel(change, who, old).await? };
    if queries::correction_of(transaction, document.replaces, DocumentState::Posted).await?.is_some() {
        return Err(validation_error!("", "bad-not-posted").into());
    }
    Ok(reversals)
}

/// A return to the supplier takes today's goods, so it alone goes by today's codes.
pub(super) async fn keep_source_codes(
    change: &StockTransaction,
    document: &mut StockDocument,
) -> Result<(), StockError> {
    let basis = if document.kind == StockDocumentKind::SupplierReturn { 0 } else { document.basis };
    let source = if document.replaces == 0 { basis } else { document.replaces };
    if source == 0 || document.reference == movements::HANDOVER {
        return Ok(());
    }
    let successors = program::items::successors(&change.transaction).await?;
    match get(&change.transaction, source).await {
        Ok(source) => merges::keep_codes(&mut document.lines, &source, &successors),
        // The check of the basis says so in its own words.
        Err(StockError::Unknown) => {}
        Err(error) => return Err(error),
    }
    Ok(())
}

async fn next_number(change: &StockTransaction, document: &StockDocument) -> Result<i64, DbErr> {
    let transaction = &change.transaction;
    let last = "SELECT COALESCE(MAX(number), 0) FROM stock_document WHERE store = $1 AND kind = $2";
    let last = db::sql(last, values![&document.store, word_of(&document.kind)]).fetch_value(transaction).await?;
    let counter = format!("stock {} {}", word_of(&document.kind), document.store);
    counters::next(transaction, &counter, last.unwrap_or(0)).await
}

pub(crate) async fn reverse(change: &StockTransaction, who: &str, document: StockDocument) -> Result<(), StockError> {
    let reversals = cancel(change, who, document.clone()).await?;
    book(change, &document, reversals, PostingCause::Document(document.id)).await?;
    postpone_stock_start(change, &document).await?;
    setup::unlearn(change, &document).await?;
    update_basis(change, &StockDocument { state: DocumentState::Reversed, ..document }).await
}

/// Marks a document as reversed. Returns the movements that must be booked for that.
async fn cancel(
    change: &StockTransaction,
    who: &str,
    mut document: StockDocument,
) -> Result<Vec<StockMovement>, StockError> {
    check_reversal(&document, &answers(&change.transaction, document.id).await?)?;
    check_open(&document, change.closed)?;
    document.state = DocumentState::Reversed;
    store(change, &mut document).await?;
    note(change, document.id, who, "reversed", String::new()).await?;
    note_in_trail(change, who, "reversed", &document).await?;
    debts::void_document(change, who, document.id).await?;

    let reversal = |StoredMovement { movement, .. }| {
        let key = MovementKey { line: -movement.key.line, ..movement.key };
        StockMovement { key, quantity: -movement.quantity, kind: MovementType::Reversal, cost: None, ..movement }
    };
    Ok(ledger::of_document(&change.transaction, document.id).await?.into_iter().map(reversal).collect())
}

pub(super) fn check_reversal(document: &StockDocument, answers: &[StockDocument]) -> Result<(), ValidationError> {
    require!(document.state == DocumentState::Posted, "", "bad-not-posted");
    require!(answers.is_empty() || document.kind != StockDocumentKind::Delivery, "", "bad-credited");
    require!(answers.is_empty(), "", "bad-answered");
    Ok(())
}

/// Adds what follows from the catalogue and the recipes to the lines from the index `first` on, [`ITEMS_AT_ONCE`] of them.
async fn complete_lines(
    change: &StockTransaction,
    document: &mut StockDocument,
    first: usize,
) -> Result<(), StockError> {
    let transaction = &change.transaction;
    let at = document.at.unwrap_or(change.now);
    let codes = BTreeSet::from_iter(document.lines[first..].iter().take(ITEMS_AT_ONCE).map(|line| line.item.as_str()));
    let items: BTreeMap<String, Item> = catalogue::items(transaction, codes.iter().copied().collect()).await?;
    // Goods that have left the catalogue may still be in stock.
    let delisted = codes.iter().copied().filter(|code| !items.contains_key(*code)).collect();
    let stocked = ledger::balances(transaction, &document.store, delisted).await?;
    let successors = program::items::successors(transaction).await?;
    let may_hand_over = document.kind == StockDocumentKind::Production && document.reference == movements::HANDOVER;
    let recipes = setup::recipes_of(transaction, Vec::from_iter(codes)).await?;
    let tax = read_tax_rules(transaction, Some(&document.store)).await?;
    let country = read_business(transaction).await?.country();

    let kind = document.kind;
    for (line, number) in document.lines[first..].iter_mut().take(ITEMS_AT_ONCE).zip(first + 1..) {
        if may_hand_over && merges::is_handover(line, &successors) {
            continue;
        }
        let item = items.get(&line.item);
        let is_merged = successors.current(&line.item) != line.item;
        let field = format!("{number}.item");
        if item.is_none() && kind != StockDocumentKind::Arrival && !stocked.contains_key(&line.item) && !is_merged {
            return Err(validation_error!(field, "bad-item", given = line.item).into());
        }
        if recipes.is_made_to_order(&line.item, at.timestamp_millis())
            && matches!(kind, StockDocumentKind::Delivery | StockDocumentKind::Production)
        {
            return Err(validation_error!(field, "bad-not-stocked", given = line.item).into());
        }
        if kind.takes_item_rates() {
            line.vat = line.vat.or(item.map(|item| catalogue::purchase_rate(item, &tax, country)));
        }
        if kind == StockDocumentKind::Production {
            // A back-dated production may be older than the item's first recipe.
            let first_ms = recipes.0.get(&line.item).and_then(|all| all.keys().next().copied());
            line.parts = recipes.parts(&line.item, line.quantity, at.timestamp_millis().max(first_ms.unwrap_or(0)));
            if line.parts.is_empty() {
                return Err(validation_error!(field, "bad-no-recipe", given = line.item).into());
            }
            let shelf_life = item.and_then(|item| item.shelf_life_days);
            line.expires =
                line.expires.or(shelf_life.and_then(|days| at.date_naive().checked_add_days(Days::new(days.into()))));
        }
    }
    Ok(())
}

/// Adds what follows from the catalogue, the recipes and the stock.
async fn complete(change: &StockTransaction, document: &mut StockDocument) -> Result<(), StockError> {
    for first in (0..document.lines.len()).step_by(ITEMS_AT_ONCE) {
        complete_lines(change, document, first).await?;
    }
    if document.kind == StockDocumentKind::Count && document.is_full {
        let uncounted = review::uncounted(&change.transaction, document, change.now).await?;
        document.lines.extend(uncounted);
    }
    Ok(())
}

async fn check_references(change: &StockTransaction, document: &StockDocument) -> Result<(), StockError> {
    let transaction = &change.transaction;
    let party = &document.party;
    if document.kind.has_supplier() && crate::suppliers::of_document(transaction, document).await?.is_none() {
        return Err(validation_error!("supplier", "bad-supplier", given = party).into());
    }
    if document.kind == StockDocumentKind::Transfer
        && !setup::stores(transaction, &change.clock.directory()).await?.contains(party)
    {
        return Err(validation_error!("to_store", "bad-store", given = party).into());
    }
    if document.kind == StockDocumentKind::Delivery && !document.reference.is_empty() {
        check_invoice_is_new(change, document).await?;
    }
    if document.kind == StockDocumentKind::CostChange {
        check_in_stock(change, document).await?;
    }
    check_basis(change, document).await
}

async fn check_invoice_is_new(change: &StockTransaction, delivery: &StockDocument) -> Result<(), StockError> {
    let transaction = &change.transaction;
    let reference = delivery.reference.as_str();
    // Earlier releases posted numbers that differ only in spelling, and such deliveries can still be corrected.
    let replaced = if delivery.replaces == 0 { None } else { Some(get(transaction, delivery.replaces).await?) };
    let keeps_its_number = replaced.is_some_and(|old| old.reference == reference && old.party == delivery.party);
    let is_same =
        |other: &str| if keeps_its_number { other == reference } else { invoice_number::is_same(other, reference) };

    // Suppliers number their invoices from 1 again every year.
    let since = delivery.at.unwrap_or(change.now).date_naive() - Days::new(300);
    let posted = queries::posted_invoices(transaction, delivery, since).await?;
    let Some(same) = posted.iter().find(|invoice| is_same(&invoice.reference)) else { return Ok(()) };
    Err(validation_error!("reference", "bad-invoice-twice", given = format!("{}-{}", delivery.store, same.number))
        .into())
}

/// A delivery may answer an order of the same store and supplier. An arrival must answer a transfer to its store.
async fn check_basis(change: &StockTransaction, document: &StockDocument) -> Result<(), StockError> {
    let transaction = &change.transaction;
    let party = &document.party;
    if document.basis == 0 && document.kind != StockDocumentKind::Arrival {
        return Ok(());
    }
    let basis = queries::posted(transaction, document.basis).await?.unwrap_or_default();
    match (document.kind, basis.kind) {
        (StockDocumentKind::Delivery, StockDocumentKind::Order)
        | (StockDocumentKind::SupplierReturn, StockDocumentKind::Delivery)
            if basis.store == document.store && basis.party == *party =>
        {
            Ok(())
        }
        (StockDocumentKind::Arrival, StockDocumentKind::Transfer)
            if basis.party == document.store && basis.store == *party =>
        {
            Ok(check_arrival(document, &basis, &answers(transaction, basis.id).await?)?)
        }
        (StockDocumentKind::CreditNote, StockDocumentKind::Delivery)
            if basis.store == document.store && basis.party == *party =>
        {
            check_credit(change, document, &basis).await
        }
        (StockDocumentKind::LandedCost, StockDocumentKind::Delivery) if basis.store == document.store => {
            if document.at < basis.at { Err(validation_error!("at", "bad-before-delivery").into()) } else { Ok(()) }
        }
        _ => Err(validation_error!("", "bad-basis").into()),
    }
}

fn set_kept_since(store: &str, since_ms: Option<i64>) -> UpdateMany<stock_store::Entity> {
    stock_store::Entity::update_many()
        .col_expr(stock_store::Column::SinceMs, Expr::value(since_ms))
        .filter(stock_store::Column::Store.eq(store))
}

/// A store keeps stock from the moment of its earliest document.
async fn start_keeping_stock(change: &StockTransaction, document: &StockDocument) -> Result<(), DbErr> {
    let transaction = &change.transaction;
    let store = &document.store;
    let since_ms = first_moment_ms(document);
    if let Some(since_ms) = since_ms
        && balances::kept_since_ms(transaction, store).await?.is_none()
    {
        // Receipts that are here already were made before this document, whatever their clock has said.
        for ahead in wrong_clocks::tills_ahead(transaction, change.now).await? {
            if ahead.till.store.as_str() == store {
                wrong_clocks::pin(change, &ahead, since_ms - 1).await?;
            }
        }
    }
    ledger::add_store(transaction, store).await?;

    let begins_later =
        Condition::any().add(stock_store::Column::SinceMs.is_null()).add(stock_store::Column::SinceMs.gt(since_ms));
    if set_kept_since(store, since_ms).filter(begins_later).execute(transaction).await? > 0 {
        stock_cursor::Entity::update_many()
            .col_expr(stock_cursor::Column::Seen, Expr::col(stock_cursor::Column::Posted))
            .col_expr(stock_cursor::Column::Version, Expr::value(FRESH))
            .filter(stock_cursor::Column::Store.eq(store))
            .execute(transaction)
            .await?;
    }
    Ok(())
}

/// If the store kept stock from the moment of `reversed`, it now does from its next document, and earlier sales go.
async fn postpone_stock_start(change: &StockTransaction, reversed: &StockDocument) -> Result<(), StockError> {
    let transaction = &change.transaction;
    let store = &reversed.store;
    let since_ms = balances::kept_since_ms(transaction, store).await?;
    if reversed.kind == StockDocumentKind::Order || first_moment_ms(reversed) != since_ms {
        return Ok(());
    }

    let next = "SELECT MIN(m.at_ms) FROM stock_document d JOIN stock_movement m ON m.till = 0 AND m.number = d.id \
                WHERE d.store = $1 AND d.state = 'posted'";
    let next_ms: Option<i64> = db::sql(next, values![store]).fetch_value(transaction).await?;
    set_kept_since(store, next_ms).execute(transaction).await?;

    if ledger::has_receipts_before(transaction, store, next_ms.unwrap_or(i64::MAX)).await? {
        // A rebuild is rare, so its deeply nested future is kept out of that of every posting.
        Box::pin(crate::rebuild::compute(change, Some(store))).await?;
    }
    Ok(())
}

fn first_moment_ms(document: &StockDocument) -> Option<i64> {
    document.lines.iter().map(|line| document.moment_of(line).timestamp_millis()).min()
}

/// Opens or closes the order or the transfer. Goods that did not arrive are an incident.
async fn update_basis(change: &StockTransaction, document: &StockDocument) -> Result<(), StockError> {
    if document.basis == 0 {
        return Ok(());
    }
    let mut basis = get(&change.transaction, document.basis).await?;
    store(change, &mut basis).await?;
    let missing = outstanding(&basis, &answers(&change.transaction, basis.id).await?);
    if document.kind == StockDocumentKind::Arrival && document.state == DocumentState::Posted && !missing.is_empty() {
        report_short_transfer(change, &basis, document, &missing).await?;
    }
    Ok(())
}

async fn report_short_transfer(
    change: &StockTransaction,
    transfer: &StockDocument,
    arrival: &StockDocument,
    missing: &[DocumentLine],
) -> Result<(), DbErr> {
    let named: Vec<_> =
        missing.iter().take(NAMED_MAX).map(|line| format!("{} of {}", line.quantity, line.item)).collect();
    let more = if missing.len() > NAMED_MAX { " and more" } else { "" };
    let from = &transfer.store;
    let number = transfer.number;
    let to = &arrival.store;
    let text = format!(
        "Transfer {from}-{number} reached {to} without {}{more}. The rest is still on the way.",
        named.join(", ")
    );

    let about = arrival.id.to_string();
    let at_ms = change.now.timestamp_millis();
    let incident = incidents::row("transfer_short", Uuid::nil(), (to.clone(), 0), at_ms, &about, text);
    incidents::write(&change.transaction, incident.into()).await
}
