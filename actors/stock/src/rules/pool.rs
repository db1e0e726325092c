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

    fn worth(self, thousandths: i64) -> i64 {
        let [quantity, of] = [thousandths, self.0].map(Quantity::from_thousandths);
        if self.0 > 0 { worth(Money::from_minor(self.1), quantity, of).minor() } else { 0 }
    }

    /// Splits off at most `thousandths`.
    fn split(&mut self, thousandths: i64) -> CostLayer {
        let part = CostLayer(thousandths.min(self.0), self.worth(thousandths.min(self.0)));
        *self = CostLayer(self.0 - part.0, self.1 - part.1);
        part
    }

    fn join(&mut self, other: CostLayer) {
        *self = CostLayer(self.0 + other.0, self.1 + other.1);
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct CostPool {
    layers: VecDeque<CostLayer>,
    /// What left although it was not there.
    owed: CostLayer,
    /// The newest layer, as it was when goods last came in.
    last: CostLayer,
}

impl CostPool {
    pub(super) fn value(&self) -> Money {
        Money::from_minor(self.layers.iter().map(|layer| layer.1).sum::<i64>() - self.owed.1)
    }

    pub(super) fn cost_of(&self, quantity: Quantity) -> Money {
        Money::from_minor(self.last.worth(quantity.thousandths()))
    }

    /// Returns by how much the goods that were owed had been costed too high.
    pub(super) fn put(&mut self, quantity: Quantity, cost: Money, layers_max: usize) -> Money {
        let mut new = CostLayer::new(quantity, cost);
        self.last = new;
        let assumed = self.owed.split(new.0);
        let actual = new.split(assumed.0);
        if new.0 > 0 {
            let is_full = self.layers.len() >= layers_max;
            match self.layers.back_mut().filter(|_| is_full) {
                Some(newest) => {
                    newest.join(new);
                    self.last = *newest;
                }
                None => self.layers.push_back(new),
            }
        }
        Money::from_minor(assumed.1 - actual.1)
    }

    /// Returns the cost of what was taken.
    pub(super) fn take(&mut self, quantity: Quantity) -> Money {
        let wanted = quantity.thousandths();
        let mut taken = CostLayer::default();
        while taken.0 < wanted
            && let Some(oldest) = self.layers.front_mut()
        {
            taken.join(oldest.split(wanted - taken.0));
            if oldest.0 == 0 {
                self.layers.pop_front();
            }
        }
        let missing = CostLayer(wanted - taken.0, self.last.worth(wanted - taken.0));
        self.owed.join(missing);
        Money::from_minor(taken.1 + missing.1)
    }
}
