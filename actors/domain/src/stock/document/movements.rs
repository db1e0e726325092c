//! The movements of a posted document.
//!
//! Goods that a transfer or a production brings in cost what its outgoing movements took. These get that value from the
//! caller, and are made again whenever it changes.

use std::collections::BTreeMap;

use super::{Document, Kind, Line, Reason};
use crate::quantity::Quantity;
use crate::stock::{self, Key, Movement, PER_LINE, Value};
use crate::word::word_of;

impl Document {
    fn movement(&self, nth: usize, part: i64, kind: stock::Kind, quantity: Quantity) -> Movement {
        let (line, number) = (&self.lines[nth], i64::try_from(nth + 1).unwrap_or_default());
        let at = self.moment_of(line);
        Movement {
            store: self.store.clone(),
            item: line.item.clone(),
            key: Key { at_ms: at.timestamp_millis(), till: 0, number: self.id, line: number * PER_LINE + part },
            kind,
            day: at.date_naive(),
            place: self.place.clone(),
            quantity,
            cost: None,
            expires: line.expires,
            about: String::new(),
        }
    }

    /// All but those of [`Document::products`] and [`Document::arrivals`].
    pub fn movements(&self) -> Vec<Movement> {
        use stock::Kind as By;
        if self.kind == Kind::Count {
            return self.counts();
        }
        let mut all = Vec::with_capacity(self.lines.len());
        for (nth, line) in self.lines.iter().enumerate() {
            let out = |kind| self.movement(nth, 0, kind, -line.quantity);
            match self.kind {
                Kind::Order | Kind::Arrival | Kind::Count => {}
                Kind::Delivery => {
                    let cost = Some(Value::both(line.amount()));
                    all.push(Movement { cost, ..self.movement(nth, 0, By::Delivery, line.accepted()) });
                }
                Kind::SupplierReturn => all.push(out(By::SupplierReturn)),
                Kind::Transfer => all.push(out(By::Dispatch)),
                Kind::WriteOff => all.push(Movement { about: word_of(&self.reason).to_owned(), ..out(By::WriteOff) }),
                Kind::Move => all.extend([
                    out(By::Move),
                    Movement { place: self.party.clone(), ..self.movement(nth, 1, By::Move, line.quantity) },
                ]),
                Kind::Production => all.extend(line.parts.iter().zip(0..).map(|((item, quantity), part)| Movement {
                    item: item.clone(),
                    expires: None,
                    ..self.movement(nth, part, By::Ingredient, -*quantity)
                })),
            }
        }
        all.retain(|movement| !movement.quantity.is_zero());
        all
    }

    /// An item on several lines was counted on several shelves: its moment is the last one.
    fn counts(&self) -> Vec<Movement> {
        let mut items = BTreeMap::<&str, Movement>::new();
        for (nth, line) in self.lines.iter().enumerate() {
            let mut count = self.movement(nth, 0, stock::Kind::Count, line.quantity);
            count.cost = line.price.map(|_| Value::both(line.amount()));
            if let Some(before) = items.remove(line.item.as_str()) {
                let priced = [&count, &before].into_iter().find(|it| it.cost.is_some() && it.quantity.is_positive());
                let (quantity, priced) = (count.quantity + before.quantity, priced.cloned());
                let cost = count.cost.zip(before.cost).map(|(one, other)| one + other);
                let cost = cost.or(priced.and_then(|it| Some(it.cost?.share(quantity, it.quantity))));
                count = Movement { quantity, cost, ..if before.key > count.key { before } else { count } };
            }
            items.insert(&line.item, count);
        }
        items.into_values().collect()
    }

    /// What a production makes. `taken`: the value of each line's ingredients, by its number from 1.
    pub fn products(&self, taken: &BTreeMap<i64, Value>) -> Vec<Movement> {
        let product = |(nth, line): (usize, &Line)| {
            let made = self.movement(nth, PER_LINE - 1, stock::Kind::Production, line.quantity);
            Movement { cost: Some(taken.get(&(made.key.line / PER_LINE)).copied().unwrap_or_default()), ..made }
        };
        self.lines.iter().enumerate().map(product).collect()
    }

    /// What the arrivals of a transfer bring. Their values add up to exactly what was sent, once all has arrived.
    pub fn arrivals(&self, arrivals: &[Document], taken: &BTreeMap<i64, Value>) -> Vec<Movement> {
        let mut on_the_way = BTreeMap::<&str, (Quantity, Value)>::new();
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
                all.push(Movement {
                    cost: Some(cost),
                    ..arrival.movement(nth, 0, stock::Kind::Arrival, line.quantity)
                });
                if line.damaged.is_positive() {
                    let lost = arrival.movement(nth, 1, stock::Kind::WriteOff, -line.damaged);
                    all.push(Movement { about: word_of(&Reason::InTransit).to_owned(), ..lost });
                }
            }
        }
        all
    }
}
