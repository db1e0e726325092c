//! The movements of a posted document.
//!
//! Goods that a transfer or a production brings in cost what its outgoing movements took. These get that value from the
//! caller, and are made again whenever it changes.

use std::collections::{BTreeMap, BTreeSet};

use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use domain::stock::document::{StockDocument, StockDocumentKind, WriteOffReason};
use domain::word::word_of;

use super::recipe::Recipes;
use super::{ExpiryLots, MovementKey, MovementLink, MovementType, PER_LINE, StockMovement, StockValue, lots};

/// A production with this reference hands goods from one code of an item to another, in either direction.
pub(crate) const HANDOVER: &str = "merge";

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
        key: MovementKey {
            at_ms: at.timestamp_millis(),
            till: 0,
            rank: document.id,
            number: document.id,
            line: number * PER_LINE + part,
        },
        kind,
        day: document.day_of(at),
        place: document.place.clone(),
        quantity,
        cost: None,
        expires: line.expires,
        about: String::new(),
        lots: ExpiryLots::new(),
        link: None,
    }
}

/// Returns all movements but those that [`of_products`], [`of_arrivals`] and [`of_late_costs`] make.
pub(crate) fn of_document(document: &StockDocument) -> Vec<StockMovement> {
    if document.kind == StockDocumentKind::Count {
        return of_count(document);
    }
    let mut movements = Vec::with_capacity(document.lines.len());
    for (index, line) in document.lines.iter().enumerate() {
        let outgoing = |kind| line_movement(document, index, 0, kind, -line.quantity);
        let priced = |kind, quantity, amount| StockMovement {
            cost: Some(StockValue::both(amount)),
            ..line_movement(document, index, 0, kind, quantity)
        };
        match document.kind {
            StockDocumentKind::Order | StockDocumentKind::Arrival | StockDocumentKind::Count => {}
            StockDocumentKind::Delivery => {
                movements.push(priced(MovementType::Delivery, line.accepted(), line.amount()));
            }
            StockDocumentKind::SupplierReturn => {
                movements.push(priced(MovementType::SupplierReturn, -line.quantity, line.amount()));
            }
            StockDocumentKind::CreditNote => {
                let kind = if document.basis == 0 { MovementType::Rebate } else { MovementType::CreditNote };
                movements.push(priced(kind, line.quantity, -line.amount()));
            }
            StockDocumentKind::LandedCost => {
                movements.push(priced(MovementType::LandedCost, line.quantity, line.amount()));
            }
            StockDocumentKind::CostChange => {
                movements.push(priced(MovementType::CostChange, line.quantity, line.amount()));
            }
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

/// Keeps what a supplier charges or credits for a deposit out of the stock. Other movements stay as they are.
pub(crate) fn set_deposits_apart(movements: &mut [StockMovement], deposits: &BTreeSet<String>) {
    for movement in movements.iter_mut().filter(|movement| deposits.contains(&movement.item)) {
        match movement.kind {
            MovementType::Delivery | MovementType::Rebate => {}
            MovementType::SupplierReturn => movement.cost = movement.cost.map(|credit| -credit),
            _ => continue,
        }
        movement.kind = MovementType::Deposit;
    }
}

/// An item on several lines was counted on several shelves: its moment is the last one.
fn of_count(document: &StockDocument) -> Vec<StockMovement> {
    let mut items = BTreeMap::<&str, StockMovement>::new();
    for (index, line) in document.lines.iter().enumerate() {
        let mut count = line_movement(document, index, 0, MovementType::Count, line.quantity);
        count.cost = line.price.map(|_| StockValue::both(line.amount()));
        if let Some(expires) = count.expires.take() {
            lots::add(&mut count.lots, expires, line.quantity);
        }
        if let Some(before) = items.remove(line.item.as_str()) {
            count = merge_counts(before, count);
        }
        items.insert(&line.item, count);
    }
    items.into_values().collect()
}

/// If only one of the two has a cost, all the goods are valued like its own.
fn merge_counts(mut first: StockMovement, second: StockMovement) -> StockMovement {
    let quantity = second.quantity + first.quantity;
    let cost = match (first.cost, second.cost) {
        (Some(first_cost), Some(second_cost)) => Some(second_cost + first_cost),
        (Some(cost), None) if first.quantity.is_positive() => Some(cost.share(quantity, first.quantity)),
        (None, Some(cost)) if second.quantity.is_positive() => Some(cost.share(quantity, second.quantity)),
        _ => None,
    };
    let mut found = std::mem::take(&mut first.lots);
    for (expires, lot) in &second.lots {
        lots::add(&mut found, *expires, *lot);
    }
    let latest = if first.key > second.key { first } else { second };
    StockMovement { quantity, cost, lots: found, ..latest }
}

/// Brings in the goods that a production makes. `taken` has the value of each line's ingredients, by its number from 1.
pub(crate) fn of_products(
    document: &StockDocument,
    taken: &BTreeMap<i64, StockValue>,
    recipes: &Recipes,
) -> Vec<StockMovement> {
    let mut movements = Vec::with_capacity(document.lines.len());
    for (index, line) in document.lines.iter().enumerate() {
        let product = line_movement(document, index, PER_LINE - 1, MovementType::Production, line.quantity);
        let cost = taken.get(&(product.key.line / PER_LINE)).copied().unwrap_or_default();
        let link = (document.reference != HANDOVER && !recipes.leads_back(&line.item)).then_some(MovementLink::Made);
        movements.push(StockMovement { cost: Some(cost), link, ..product });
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

    let sent_ms = document.at.unwrap_or_default().timestamp_millis();
    let mut movements = Vec::new();
    for arrival in arrivals {
        for (index, line) in arrival.lines.iter().enumerate().filter(|(_, line)| line.quantity.is_positive()) {
            let Some((quantity, value)) = on_the_way.get_mut(line.item.as_str()) else { continue };
            let cost = value.share(line.quantity, line.quantity.max(*quantity));
            *quantity = *quantity - line.quantity;
            *value = *value - cost;

            movements.push(StockMovement {
                cost: Some(cost),
                link: Some(MovementLink::SentAt(sent_ms)),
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

/// Lowers the cost of a delivery by its credit notes, and raises it by its landed costs; both are among `notes`. `booked`
/// has the movements that brought its goods in, in the order of their lines. Returns those whose cost changes.
///
/// Purchases still count on the days of their documents. So each note also gets a movement on the day of the delivery,
/// which makes up the invoice's amount there.
pub(crate) fn of_late_costs(
    delivery: &StockDocument,
    notes: &[StockDocument],
    booked: Vec<StockMovement>,
) -> Vec<StockMovement> {
    let invoiced = |movement: &StockMovement| {
        let index = usize::try_from(movement.key.line / PER_LINE - 1).ok();
        index.and_then(|index| delivery.lines.get(index)).map_or(Money::ZERO, |line| line.amount())
    };
    let mut credits = BTreeMap::<String, ItemCredit>::new();
    for movement in &booked {
        let credit = credits.entry(movement.item.clone()).or_default();
        credit.invoiced += invoiced(movement);
        credit.delivered = credit.delivered + movement.quantity;
    }

    let at = delivery.at.unwrap_or_default();
    let mut movements = Vec::new();
    for note in notes {
        let is_credit = note.kind == StockDocumentKind::CreditNote;
        for (item, quantity) in note.quantities() {
            let Some(credit) = credits.get_mut(item).filter(|_| is_credit) else { continue };
            credit.named = credit.named.max(quantity);
        }
        for (index, line) in note.lines.iter().enumerate() {
            let Some(credit) = credits.get_mut(&line.item) else { continue };
            let (kind, amount) = if is_credit {
                credit.credited += line.amount();
                (MovementType::CreditNote, line.amount())
            } else {
                credit.charged += line.amount();
                (MovementType::LandedCost, -line.amount())
            };
            let own = line_movement(note, index, 1, kind, line.quantity);
            let key = MovementKey { at_ms: at.timestamp_millis(), ..own.key };
            movements.push(StockMovement { key, day: delivery.day(), cost: Some(StockValue::both(amount)), ..own });
        }
    }

    for movement in booked {
        let amount = invoiced(&movement);
        let Some(credit) = credits.get_mut(&movement.item) else { continue };
        let share = credit.split(amount);
        let link = credit.link(movement.quantity, share);
        let cost = Some(StockValue::both(amount - share + credit.next_charge(movement.quantity)));
        if cost != movement.cost || link != movement.link {
            movements.push(StockMovement { cost, link, ..movement });
        }
    }
    movements
}

/// An item's amounts on the lines of a delivery that have not had their share of the credit yet.
#[derive(Default)]
struct ItemCredit {
    invoiced: Money,
    credited: Money,
    /// The quantities are those of all its lines.
    delivered: Quantity,
    /// One note names at most this many goods. Several notes are taken to be for the same ones.
    named: Quantity,
    /// Landed costs add this much to all its lines together.
    charged: Money,
    /// The lines with this quantity have had their share of it.
    charged_quantity: Quantity,
}

impl ItemCredit {
    /// Returns the next line's share of the landed costs. It goes by quantity, because a line may be free of charge.
    fn next_charge(&mut self, quantity: Quantity) -> Money {
        let before = worth(self.charged, self.charged_quantity, self.delivered);
        self.charged_quantity = self.charged_quantity + quantity;
        worth(self.charged, self.charged_quantity, self.delivered) - before
    }

    /// Marks a line that has this share of the credit, unless all goods are credited.
    fn link(&self, quantity: Quantity, credit: Money) -> Option<MovementLink> {
        let named = i128::from(quantity.thousandths()) * i128::from(self.named.thousandths());
        let thousandths = named.checked_div(self.delivered.thousandths().into())?;
        let credited = Quantity::from_thousandths(thousandths.try_into().ok()?);
        let is_partial = credit.is_positive() && credited.is_positive() && credited < quantity;
        is_partial.then_some(MovementLink::PartlyCredited { credited, credit })
    }

    /// Splits off the credit for a line of this amount.
    fn split(&mut self, amount: Money) -> Money {
        if !self.invoiced.is_positive() {
            return Money::ZERO;
        }
        let weight = |amount: Money| Quantity::from_thousandths(amount.minor());
        let share = worth(self.credited, weight(amount), weight(self.invoiced));
        self.invoiced -= amount;
        self.credited -= share;
        share
    }
}
