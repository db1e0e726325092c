//! The movements of a posted document.
//!
//! Goods that a transfer or a production brings in cost what its outgoing movements took. These get that value from the
//! caller, and are made again whenever it changes.

use std::collections::BTreeMap;

use domain::quantity::Quantity;
use domain::stock::document::{StockDocument, StockDocumentKind, WriteOffReason};
use domain::word::word_of;

use super::{MovementKey, MovementType, PER_LINE, StockMovement, StockValue};

fn line_movement(
    document: &StockDocument,
    index: usize,
    part: i64,
    kind: MovementType,
    quantity: Quantity,
) -> StockMovement {
    let line = &document.lines[index];
    let number = i64::try_from(index + 1).unwrap_or_default();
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
    let mut movements = Vec::with_capacity(document.lines.len());
    for (index, line) in document.lines.iter().enumerate() {
        let outgoing = |kind| line_movement(document, index, 0, kind, -line.quantity);
        match document.kind {
            StockDocumentKind::Order | StockDocumentKind::Arrival | StockDocumentKind::Count => {}
            StockDocumentKind::Delivery => {
                let delivery = line_movement(document, index, 0, MovementType::Delivery, line.accepted());
                movements.push(StockMovement { cost: Some(StockValue::both(line.amount())), ..delivery });
            }
            StockDocumentKind::SupplierReturn => movements.push(outgoing(MovementType::SupplierReturn)),
            StockDocumentKind::Transfer => movements.push(outgoing(MovementType::Dispatch)),
            StockDocumentKind::WriteOff => {
                let about = word_of(&document.reason).to_owned();
                movements.push(StockMovement { about, ..outgoing(MovementType::WriteOff) });
            }
            StockDocumentKind::Move => {
                let incoming = line_movement(document, index, 1, MovementType::Move, line.quantity);
                movements.push(outgoing(MovementType::Move));
                movements.push(StockMovement { place: document.party.clone(), ..incoming });
            }
            StockDocumentKind::Production => {
                for ((item, quantity), part) in line.parts.iter().zip(0..) {
                    let ingredient = line_movement(document, index, part, MovementType::Ingredient, -*quantity);
                    movements.push(StockMovement { item: item.clone(), expires: None, ..ingredient });
                }
            }
        }
    }
    movements.retain(|movement| !movement.quantity.is_zero());
    movements
}

/// An item on several lines was counted on several shelves: its moment is the last one.
fn of_count(document: &StockDocument) -> Vec<StockMovement> {
    let mut items = BTreeMap::<&str, StockMovement>::new();
    for (index, line) in document.lines.iter().enumerate() {
        let mut count = line_movement(document, index, 0, MovementType::Count, line.quantity);
        count.cost = line.price.map(|_| StockValue::both(line.amount()));
        if let Some(before) = items.remove(line.item.as_str()) {
            count = merge_counts(before, count);
        }
        items.insert(&line.item, count);
    }
    items.into_values().collect()
}

/// If only one of the two has a cost, all the goods are valued like its own.
fn merge_counts(first: StockMovement, second: StockMovement) -> StockMovement {
    let quantity = second.quantity + first.quantity;
    let cost = match (first.cost, second.cost) {
        (Some(first_cost), Some(second_cost)) => Some(second_cost + first_cost),
        (Some(cost), None) if first.quantity.is_positive() => Some(cost.share(quantity, first.quantity)),
        (None, Some(cost)) if second.quantity.is_positive() => Some(cost.share(quantity, second.quantity)),
        _ => None,
    };
    let latest = if first.key > second.key { first } else { second };
    StockMovement { quantity, cost, ..latest }
}

/// Brings in the goods that a production makes. `taken` has the value of each line's ingredients, by its number from 1.
pub(crate) fn of_products(document: &StockDocument, taken: &BTreeMap<i64, StockValue>) -> Vec<StockMovement> {
    let mut movements = Vec::with_capacity(document.lines.len());
    for (index, line) in document.lines.iter().enumerate() {
        let product = line_movement(document, index, PER_LINE - 1, MovementType::Production, line.quantity);
        let cost = taken.get(&(product.key.line / PER_LINE)).copied().unwrap_or_default();
        movements.push(StockMovement { cost: Some(cost), ..product });
    }
    movements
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

    let mut movements = Vec::new();
    for arrival in arrivals {
        for (index, line) in arrival.lines.iter().enumerate().filter(|(_, line)| line.quantity.is_positive()) {
            let Some((quantity, value)) = on_the_way.get_mut(line.item.as_str()) else { continue };
            let cost = value.share(line.quantity, line.quantity.max(*quantity));
            *quantity = *quantity - line.quantity;
            *value = *value - cost;

            movements.push(StockMovement {
                cost: Some(cost),
                ..line_movement(arrival, index, 0, MovementType::Arrival, line.quantity)
            });
            if line.damaged.is_positive() {
                let lost = line_movement(arrival, index, 1, MovementType::WriteOff, -line.damaged);
                movements.push(StockMovement { about: word_of(&WriteOffReason::InTransit).to_owned(), ..lost });
            }
        }
    }
    movements
}
