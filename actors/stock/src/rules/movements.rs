//! The movements of a posted document.
//!
//! Goods that a transfer or a production brings in cost what its outgoing movements took. These get that value from the
//! caller, and are made again whenever it changes.

use std::collections::BTreeMap;

use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use domain::word::word_of;

use super::{MovementKey, MovementType, PER_LINE, StockMovement, StockValue};

fn line_movement(
    document: &StockDocument,
    nth: usize,
    part: i64,
    kind: MovementType,
    quantity: Quantity,
) -> StockMovement {
    let line = &document.lines[nth];
    let number = i64::try_from(nth + 1).unwrap_or_default();
    let at = document.moment_of(line);
    StockMovement {
        store: document.store.clone(),
        item: line.item.clone(),
        key: MovementKey { at_ms: at.timestamp_millis(), till: 0, number: document.id, line: number * PER_LINE + part },
        kind,
        day: at.date_naive(),
        place: document.place.clone(),
        quantity,
        cost: None,
        expires: line.expires,
        about: String::new(),
    }
}

/// Returns all movements but those that [`of_products`] and [`of_arrivals`] make.
pub(crate) fn of_document(document: &StockDocument) -> Vec<StockMovement> {
    if document.kind == StockDocumentKind::Count {
        return of_count(document);
    }
    let mut all = Vec::with_capacity(document.lines.len());
    for (nth, line) in document.lines.iter().enumerate() {
        let out = |kind| line_movement(document, nth, 0, kind, -line.quantity);
        match document.kind {
            StockDocumentKind::Order | StockDocumentKind::Arrival | StockDocumentKind::Count => {}
            StockDocumentKind::Delivery => {
                let cost = Some(StockValue::both(line.amount()));
                all.push(StockMovement {
                    cost,
                    ..line_movement(document, nth, 0, MovementType::Delivery, line.accepted())
                });
            }
            StockDocumentKind::SupplierReturn => all.push(out(MovementType::SupplierReturn)),
            StockDocumentKind::Transfer => all.push(out(MovementType::Dispatch)),
            StockDocumentKind::WriteOff => {
                all.push(StockMovement { about: word_of(&document.reason).to_owned(), ..out(MovementType::WriteOff) })
            }
            StockDocumentKind::Move => all.extend([
                out(MovementType::Move),
                StockMovement {
                    place: document.party.clone(),
                    ..line_movement(document, nth, 1, MovementType::Move, line.quantity)
                },
            ]),
            StockDocumentKind::Production => {
                all.extend(line.parts.iter().zip(0..).map(|((item, quantity), part)| StockMovement {
                    item: item.clone(),
                    expires: None,
                    ..line_movement(document, nth, part, MovementType::Ingredient, -*quantity)
                }))
            }
        }
    }
    all.retain(|movement| !movement.quantity.is_zero());
    all
}

/// An item on several lines was counted on several shelves: its moment is the last one.
fn of_count(document: &StockDocument) -> Vec<StockMovement> {
    let mut items = BTreeMap::<&str, StockMovement>::new();
    for (nth, line) in document.lines.iter().enumerate() {
        let mut count = line_movement(document, nth, 0, MovementType::Count, line.quantity);
        count.cost = line.price.map(|_| StockValue::both(line.amount()));
        if let Some(before) = items.remove(line.item.as_str()) {
            let priced = [&count, &before]
                .into_iter()
                .find(|movement| movement.cost.is_some() && movement.quantity.is_positive());
            let quantity = count.quantity + before.quantity;
            let priced = priced.cloned();
            let cost = count.cost.zip(before.cost).map(|(one, other)| one + other);
            let cost = cost.or(priced.and_then(|movement| Some(movement.cost?.share(quantity, movement.quantity))));
            count = StockMovement { quantity, cost, ..if before.key > count.key { before } else { count } };
        }
        items.insert(&line.item, count);
    }
    items.into_values().collect()
}

/// Brings in the goods that a production makes. `taken` has the value of each line's ingredients, by its number from 1.
pub(crate) fn of_products(document: &StockDocument, taken: &BTreeMap<i64, StockValue>) -> Vec<StockMovement> {
    let product = |(nth, line): (usize, &DocumentLine)| {
        let made = line_movement(document, nth, PER_LINE - 1, MovementType::Production, line.quantity);
        StockMovement { cost: Some(taken.get(&(made.key.line / PER_LINE)).copied().unwrap_or_default()), ..made }
    };
    document.lines.iter().enumerate().map(product).collect()
}

/// Brings in the goods of a transfer. Their values add up to exactly what was sent, once all has arrived.
pub(crate) fn of_arrivals(
    document: &StockDocument,
    arrivals: &[StockDocument],
    taken: &BTreeMap<i64, StockValue>,
) -> Vec<StockMovement> {
    let mut on_the_way = BTreeMap::<&str, (Quantity, StockValue)>::new();
    for (line, number) in document.lines.iter().zip(1..) {
        let (quantity, value) = on_the_way.entry(&line.item).or_default();
        *quantity = *quantity + line.quantity;
        *value = *value + taken.get(&number).copied().unwrap_or_default();
    }
    let mut all = Vec::new();
    for arrival in arrivals {
        for (nth, line) in arrival.lines.iter().enumerate().filter(|(_, line)| line.quantity.is_positive()) {
            let Some((quantity, value)) = on_the_way.get_mut(line.item.as_str()) else { continue };
            let cost = value.share(line.quantity, line.quantity.max(*quantity));
            *quantity = *quantity - line.quantity;
            *value = *value - cost;
            all.push(StockMovement {
                cost: Some(cost),
                ..line_movement(arrival, nth, 0, MovementType::Arrival, line.quantity)
            });
            if line.damaged.is_positive() {
                let lost = line_movement(arrival, nth, 1, MovementType::WriteOff, -line.damaged);
                all.push(StockMovement { about: word_of(&WriteOffReason::InTransit).to_owned(), ..lost });
            }
        }
    }
    all
}
