//! Goods in layers of cost, which leave oldest first. With one layer this is the moving average.

use std::collections::VecDeque;

use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::worth;
use serde::{Deserialize, Serialize};

/// Thousandths, and their value in minor units. Unit costs are never stored, so the last piece takes the last penny.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct CostLayer(i64, i64);

impl CostLayer {
    fn new(quantity: Quantity, value: Money) -> CostLayer {
        CostLayer(quantity.thousandths(), value.minor())
    }

    fn thousandths(self) -> i64 {
        self.0
    }

    fn value(self) -> i64 {
        self.1
    }

    /// Values a quantity at this layer's unit cost.
    fn worth(self, thousandths: i64) -> i64 {
        if self.thousandths() <= 0 {
            return 0;
        }
        let part = Quantity::from_thousandths(thousandths);
        let whole = Quantity::from_thousandths(self.thousandths());
        worth(Money::from_minor(self.value()), part, whole).minor()
    }

    /// Splits off at most `thousandths`.
    fn split(&mut self, thousandths: i64) -> CostLayer {
        let thousandths = thousandths.min(self.thousandths());
        let value = self.worth(thousandths);
        *self = CostLayer(self.thousandths() - thousandths, self.value() - value);
        CostLayer(thousandths, value)
    }

    fn join(&mut self, other: CostLayer) {
        *self = CostLayer(self.thousandths() + other.thousandths(), self.value() + other.value());
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct CostPool {
    layers: VecDeque<CostLayer>,
    /// These goods left although they were not there.
    owed: CostLayer,
    /// The newest layer, as it was when goods last came in.
    last: CostLayer,
}

impl CostPool {
    pub(super) fn value(&self) -> Money {
        let in_stock: i64 = self.layers.iter().map(|layer| layer.value()).sum();
        Money::from_minor(in_stock - self.owed.value())
    }

    pub(super) fn cost_of(&self, quantity: Quantity) -> Money {
        Money::from_minor(self.last.worth(quantity.thousandths()))
    }

    /// Returns by how much the goods that were owed had been costed too high.
    pub(super) fn put(&mut self, quantity: Quantity, cost: Money, layers_max: usize) -> Money {
        let mut new = CostLayer::new(quantity, cost);
        self.last = new;
        let assumed = self.owed.split(new.thousandths());
        let actual = new.split(assumed.thousandths());

        if new.thousandths() > 0 {
            let is_full = self.layers.len() >= layers_max;
            if is_full && let Some(newest) = self.layers.back_mut() {
                newest.join(new);
                self.last = *newest;
            } else {
                self.layers.push_back(new);
            }
        }
        Money::from_minor(assumed.value() - actual.value())
    }

    /// Returns the cost of what was taken.
    pub(super) fn take(&mut self, quantity: Quantity) -> Money {
        let wanted = quantity.thousandths();
        let mut taken = CostLayer::default();
        while taken.thousandths() < wanted
            && let Some(oldest) = self.layers.front_mut()
        {
            taken.join(oldest.split(wanted - taken.thousandths()));
            if oldest.thousandths() == 0 {
                self.layers.pop_front();
            }
        }

        let shortfall = wanted - taken.thousandths();
        let missing = CostLayer(shortfall, self.last.worth(shortfall));
        self.owed.join(missing);
        Money::from_minor(taken.value() + missing.value())
    }
}
