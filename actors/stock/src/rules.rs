//! The stock of one item in one store: a fold over its movements in the order of their time.
//!
//! A movement states only facts. What it does to quantity and value follows from those before it, so a late one is put
//! in its place and the rest is folded again.
//!
//! Must never, here or in a submodule: use a float, read the time, wait, log, or use the rest of this crate.

pub(crate) mod document;
pub(crate) mod movements;
mod pool;
pub mod recipe;
pub mod supply;

use std::collections::BTreeMap;
use std::ops::{Add, Neg, Sub};

use chrono::NaiveDate;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use serde::{Deserialize, Serialize};

use pool::CostPool;

/// FIFO layers and expiry dates that are kept apart. Further layers join the newest one.
const LAYERS_MAX: usize = 1_000;
/// Movements of one line of a receipt or a document are numbered from the line's number times this.
pub const PER_LINE: i64 = 1_000;

/// A value by both methods, without VAT.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StockValue {
    pub average: Money,
    pub fifo: Money,
}

impl StockValue {
    pub const fn both(amount: Money) -> StockValue {
        StockValue { average: amount, fifo: amount }
    }

    /// The value of `quantity`, if this is the value of `of`.
    #[must_use]
    pub fn share(self, quantity: Quantity, of: Quantity) -> StockValue {
        StockValue { average: worth(self.average, quantity, of), fifo: worth(self.fifo, quantity, of) }
    }
}

impl Add for StockValue {
    type Output = StockValue;
    fn add(self, other: StockValue) -> StockValue {
        StockValue { average: self.average + other.average, fifo: self.fifo + other.fifo }
    }
}

impl Neg for StockValue {
    type Output = StockValue;
    fn neg(self) -> StockValue {
        StockValue { average: -self.average, fifo: -self.fifo }
    }
}

impl Sub for StockValue {
    type Output = StockValue;
    fn sub(self, other: StockValue) -> StockValue {
        StockValue { average: self.average - other.average, fifo: self.fifo - other.fifo }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum MovementType {
    Sale,
    Return,
    Delivery,
    SupplierReturn,
    Dispatch,
    Arrival,
    /// Between places of a store: the value stays.
    Move,
    /// States what is there, not a change.
    Count,
    WriteOff,
    Ingredient,
    Production,
    /// Cancels the movements of its document, as if they had never been.
    Reversal,
}

/// The order of movements. At the same moment documents come before receipts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MovementKey {
    pub at_ms: i64,
    /// 0 for a document; else the till's number plus one.
    pub till: i64,
    /// The id of the document, or the number of the receipt.
    pub number: i64,
    pub line: i64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StockMovement {
    pub store: String,
    pub item: String,
    pub key: MovementKey,
    pub kind: MovementType,
    /// The business day to which reports count it.
    pub day: NaiveDate,
    /// Empty: the sales floor.
    pub place: String,
    /// It is negative for goods that leave. A count gives the quantity that was found.
    pub quantity: Quantity,
    /// The cost of the whole quantity. Goods that come in without a cost get the current one.
    pub cost: Option<StockValue>,
    pub expires: Option<NaiveDate>,
    /// The dish that an ingredient was sold in, or the reason of a write-off.
    pub about: String,
}

/// What a movement did.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MovementEffect {
    pub quantity: Quantity,
    pub value: StockValue,
    /// Goods that left a negative stock got the last known cost. When they come in after all, this is added to the
    /// stock's value and taken off the cost of sales.
    pub shortfall: StockValue,
}

impl MovementEffect {
    pub fn total(&self) -> StockValue {
        self.value + self.shortfall
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StockBalance {
    /// Places without goods are left out.
    pub places: BTreeMap<String, Quantity>,
    /// Goods without a date are taken to leave first, then those with the earliest one.
    pub lots: BTreeMap<NaiveDate, Quantity>,
    average: CostPool,
    fifo: CostPool,
    pub movements: u64,
    pub last_ms: i64,
    /// When it was last sold or used, or else first came in.
    pub idle_since_ms: i64,
}

impl StockBalance {
    pub fn quantity(&self) -> Quantity {
        self.places.values().copied().sum()
    }

    pub fn value(&self) -> StockValue {
        StockValue { average: self.average.value(), fifo: self.fifo.value() }
    }

    /// What `quantity` costs now: by the average, or by the newest layer.
    pub fn cost_of(&self, quantity: Quantity) -> StockValue {
        StockValue { average: self.average.cost_of(quantity), fifo: self.fifo.cost_of(quantity) }
    }

    /// Count a movement that has no effect, because it is a reversal or was reversed.
    pub fn skip(&mut self, movement: &StockMovement) -> MovementEffect {
        if self.movements == 0 {
            self.idle_since_ms = movement.key.at_ms;
        }
        self.movements += 1;
        self.last_ms = movement.key.at_ms;
        MovementEffect::default()
    }

    /// `movement` must not be earlier than the last one.
    pub fn apply(&mut self, movement: &StockMovement) -> MovementEffect {
        let mut effect = self.skip(movement);
        let before = self.places.remove(&movement.place).unwrap_or_default();
        let change = if movement.kind == MovementType::Count { movement.quantity - before } else { movement.quantity };
        if !(before + change).is_zero() {
            self.places.insert(movement.place.clone(), before + change);
        }
        effect.quantity = change;

        if matches!(movement.kind, MovementType::Sale | MovementType::Ingredient) {
            self.idle_since_ms = movement.key.at_ms;
        }
        if movement.kind == MovementType::Move || change.is_zero() {
            return effect;
        }

        if change.is_positive() {
            let cost = match movement.cost {
                Some(cost) if movement.quantity.is_positive() => cost.share(change, movement.quantity),
                _ => self.cost_of(change),
            };
            effect.value = cost;
            effect.shortfall.average = self.average.put(change, cost.average, 1);
            effect.shortfall.fifo = self.fifo.put(change, cost.fifo, LAYERS_MAX);
        } else {
            effect.value = -StockValue { average: self.average.take(-change), fifo: self.fifo.take(-change) };
        }
        self.track_lots(movement.expires, change);
        effect
    }

    fn track_lots(&mut self, expires: Option<NaiveDate>, change: Quantity) {
        if let Some(expires) = expires {
            let lot = self.lots.remove(&expires).unwrap_or_default() + change;
            if lot.is_positive() && self.lots.len() < LAYERS_MAX {
                self.lots.insert(expires, lot);
            }
        }

        let mut excess = self.lots.values().copied().sum::<Quantity>() - self.quantity();
        while excess.is_positive()
            && let Some((expires, lot)) = self.lots.pop_first()
        {
            if lot > excess {
                self.lots.insert(expires, lot - excess);
            }
            excess = excess - lot;
        }
    }
}
