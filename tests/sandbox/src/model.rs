//! Stock and cost by the manual, in decimals: one pass over all events of all stores in the order of time. It shares no
//! code with the ledger, and knows nothing of arrival, reversal or revaluation.

use std::collections::BTreeMap;

use messages::v1::receipt::Receipt;
use rust_decimal::{Decimal, RoundingStrategy};

use crate::books::{History, add_step};

#[derive(Clone, Debug)]
pub enum EventKind {
    /// Positive: it comes in at the current cost. Negative: it leaves.
    Change(Decimal),
    Buy {
        quantity: Decimal,
        amount: Decimal,
    },
    Count(Decimal),
    /// The cost of the goods is put aside under a key.
    Send {
        key: i64,
        quantity: Decimal,
    },
    /// `quantity` of the `of` units that are left under the key.
    Get {
        key: i64,
        quantity: Decimal,
        of: Decimal,
    },
}

#[derive(Clone, Debug)]
pub struct Event {
    /// Milliseconds, then 0 and the id of a document, or the till and number of a receipt. Equal ones keep their order.
    pub order: (i64, u32, i64),
    pub store: String,
    pub item: String,
    pub what: EventKind,
}

/// One event for each line.
pub fn sold(receipt: &Receipt) -> impl Iterator<Item = Event> {
    let sign = Decimal::from(if receipt.kind == domain::receipt::ReceiptKind::Sale { -1 } else { 1 });
    receipt.lines.iter().map(move |line| Event {
        order: (receipt.at.timestamp_millis(), receipt.till.0, i64::try_from(receipt.sequence).expect("small")),
        store: receipt.store.to_string(),
        item: line.code.0.clone(),
        what: EventKind::Change(sign * line.quantity.to_decimal()),
    })
}

fn part(amount: Decimal, quantity: Decimal, of: Decimal) -> Decimal {
    (amount * quantity)
        .checked_div(of)
        .unwrap_or_default()
        .round_dp_with_strategy(2, RoundingStrategy::MidpointAwayFromZero)
}

#[derive(Default)]
struct Shelf {
    /// Quantity and amount, oldest first. A shortfall is a single negative lot.
    lots: Vec<(Decimal, Decimal)>,
    latest: (Decimal, Decimal),
}

impl Shelf {
    fn total(&self) -> (Decimal, Decimal) {
        (self.lots.iter().map(|lot| lot.0).sum(), self.lots.iter().map(|lot| lot.1).sum())
    }

    fn add(&mut self, quantity: Decimal, amount: Decimal, is_average: bool) {
        let (had, value) = self.total();
        self.latest = (quantity, amount);
        if had < Decimal::ZERO {
            let left = had + quantity;
            let value = if left < Decimal::ZERO {
                value - part(value, quantity, -had)
            } else {
                amount - part(amount, -had, quantity)
            };
            self.lots = vec![(left, value)];
        } else if is_average {
            self.latest = (had + quantity, value + amount);
            self.lots = vec![self.latest];
        } else {
            self.lots.push(self.latest);
        }
    }

    fn remove(&mut self, mut quantity: Decimal) -> Decimal {
        let before = self.total().1;
        for lot in self.lots.iter_mut().filter(|lot| lot.0 > Decimal::ZERO) {
            let taken = quantity.min(lot.0);
            (*lot, quantity) = ((lot.0 - taken, lot.1 - part(lot.1, taken, lot.0)), quantity - taken);
        }
        self.lots.retain(|lot| !lot.0.is_zero());
        if !quantity.is_zero() {
            let (had, value) = self.total();
            self.lots = vec![(had - quantity, value - part(self.latest.1, quantity, self.latest.0))];
        }
        before - self.total().1
    }

    fn change(&mut self, by: Decimal, is_average: bool) {
        if by > Decimal::ZERO {
            self.add(by, part(self.latest.1, by, self.latest.0), is_average);
        } else {
            self.remove(-by);
        }
    }
}

pub fn history(mut events: Vec<Event>) -> History {
    events.sort_by_key(|event| event.order);
    let mut shelves = BTreeMap::<_, [Shelf; 2]>::new();
    let mut aside = BTreeMap::<(i64, bool), Decimal>::new();
    let mut history = History::new();
    for Event { order, store, item, what } in events {
        let both = shelves.entry((store.clone(), item.clone())).or_default();
        for (shelf, is_average) in both.iter_mut().zip([true, false]) {
            match what {
                EventKind::Change(by) => shelf.change(by, is_average),
                EventKind::Buy { quantity, amount } => shelf.add(quantity, amount, is_average),
                EventKind::Count(found) => shelf.change(found - shelf.total().0, is_average),
                EventKind::Send { key, quantity } => {
                    *aside.entry((key, is_average)).or_default() += shelf.remove(quantity)
                }
                EventKind::Get { key, quantity, of } => {
                    let left = aside.entry((key, is_average)).or_default();
                    let amount = part(*left, quantity, of);
                    *left -= amount;
                    shelf.add(quantity, amount, is_average);
                }
            }
        }
        let whole = |number: Decimal, scale: i64| i64::try_from(number * Decimal::from(scale)).expect("it fits");
        let held = [whole(both[0].total().0, 1_000), whole(both[0].total().1, 100), whole(both[1].total().1, 100)];
        add_step(history.entry((store, item)).or_default(), order.0, held);
    }
    history.retain(|_, steps| !steps.is_empty());
    history
}
