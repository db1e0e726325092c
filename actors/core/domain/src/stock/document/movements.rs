//! The movements of a posted document.
//!
//! Goods that a transfer or a production brings in cost what its outgoing movements took. These get that value from the
//! caller, and are made again whenever it changes.

use std::collections::BTreeMap;

use super::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use crate::quantity::Quantity;
use crate::stock::{self, MovementKey, PER_LINE, StockMovement, StockValue};
use crate::word::word_of;

impl StockDocument {
    fn movement(&self, nth: usize, part: i64, kind: stock::MovementType, quantity: Quantity) -> StockMovement {
        let line = &self.lines[nth];
        let number = i64::try_from(nth + 1).unwrap_or_default();
        let at = self.moment_of(line);
        StockMovement {
            store: self.store.clone(),
            item: line.item.clone(),
            key: MovementKey { at_ms: at.timestamp_millis(), till: 0, number: self.id, line: number * PER_LINE + part },
            kind,
            day: at.date_naive(),
            place: self.place.clone(),
            quantity,
            cost: None,
            expires: line.expires,
            about: String::new(),
        }
    }

    /// All but those of [`StockDocument::products`] and [`StockDocument::arrivals`].
    pub fn movements(&self) -> Vec<StockMovement> {
        use stock::MovementType;
        if self.kind == StockDocumentKind::Count {
            return self.counts();
        }
        let mut all = Vec::with_capacity(self.lines.len());
        for (nth, line) in self.lines.iter().enumerate() {
            let out = |kind| self.movement(nth, 0, kind, -line.quantity);
            match self.kind {
                StockDocumentKind::Order | StockDocumentKind::Arrival | StockDocumentKind::Count => {}
                StockDocumentKind::Delivery => {
                    let cost = Some(StockValue::both(line.amount()));
                    all.push(StockMovement { cost, ..self.movement(nth, 0, MovementType::Delivery, line.accepted()) });
                }
                StockDocumentKind::SupplierReturn => all.push(out(MovementType::SupplierReturn)),
                StockDocumentKind::Transfer => all.push(out(MovementType::Dispatch)),
                StockDocumentKind::WriteOff => {
                    all.push(StockMovement { about: word_of(&self.reason).to_owned(), ..out(MovementType::WriteOff) })
                }
                StockDocumentKind::Move => all.extend([
                    out(MovementType::Move),
                    StockMovement {
                        place: self.party.clone(),
                        ..self.movement(nth, 1, MovementType::Move, line.quantity)
                    },
                ]),
                StockDocumentKind::Production => {
                    all.extend(line.parts.iter().zip(0..).map(|((item, quantity), part)| StockMovement {
                        item: item.clone(),
                        expires: None,
                        ..self.movement(nth, part, MovementType::Ingredient, -*quantity)
                    }))
                }
            }
        }
        all.retain(|movement| !movement.quantity.is_zero());
        all
    }

    /// An item on several lines was counted on several shelves: its moment is the last one.
    fn counts(&self) -> Vec<StockMovement> {
        let mut items = BTreeMap::<&str, StockMovement>::new();
        for (nth, line) in self.lines.iter().enumerate() {
            let mut count = self.movement(nth, 0, stock::MovementType::Count, line.quantity);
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

    /// What a production makes. `taken`: the value of each line's ingredients, by its number from 1.
    pub fn products(&self, taken: &BTreeMap<i64, StockValue>) -> Vec<StockMovement> {
        let product = |(nth, line): (usize, &DocumentLine)| {
            let made = self.movement(nth, PER_LINE - 1, stock::MovementType::Production, line.quantity);
            StockMovement { cost: Some(taken.get(&(made.key.line / PER_LINE)).copied().unwrap_or_default()), ..made }
        };
        self.lines.iter().enumerate().map(product).collect()
    }

    /// What the arrivals of a transfer bring. Their values add up to exactly what was sent, once all has arrived.
    pub fn arrivals(&self, arrivals: &[StockDocument], taken: &BTreeMap<i64, StockValue>) -> Vec<StockMovement> {
        let mut on_the_way = BTreeMap::<&str, (Quantity, StockValue)>::new();
        for (line, number) in self.lines.iter().zip(1..) {
            let (quantity, value) = on_the_way.entry(&line.item).or_default();
            (*quantity, *value) = (*quantity + line.quantity, *value + taken.get(&number).copied().unwrap_or_default());
        }
        let mut all = Vec::new();
        for arrival in arrivals {
            for (nth, line) in arrival.lines.iter().enumerate().filter(|(_, line)| line.quantity.is_positive()) {
                let Some((quantity, value)) = on_the_way.get_mut(line.item.as_str()) else { continue };
                let cost = value.share(line.quantity, line.quantity.max(*quantity));
                (*quantity, *value) = (*quantity - line.quantity, *value - cost);
                all.push(StockMovement {
                    cost: Some(cost),
                    ..arrival.movement(nth, 0, stock::MovementType::Arrival, line.quantity)
                });
                if line.damaged.is_positive() {
                    let lost = arrival.movement(nth, 1, stock::MovementType::WriteOff, -line.damaged);
                    all.push(StockMovement { about: word_of(&WriteOffReason::InTransit).to_owned(), ..lost });
                }
            }
        }
        all
    }
}
