//! How much to order, and what to charge.

use domain::money::Money;
use domain::prices::with_ending;
use domain::promotion::Percent;
use domain::quantity::Quantity;
use domain::rounding::share;
use domain::vat::VatRate;
use serde::{Deserialize, Serialize};

/// Demand is the average over this many days: whole weeks, so that every weekday counts alike.
pub const DEMAND_DAYS: i64 = 28;
/// Fewer days say too little about the others, so what they used counts as the use of a whole week.
pub const WEEK_DAYS: i64 = 7;

/// One item in one store.
#[derive(Clone, Copy, Debug, Default)]
pub struct ItemDemand {
    pub stock: Quantity,
    /// This much is ordered, or on the way from another store.
    pub coming: Quantity,
    /// Customers' open orders wait for this much.
    pub reserved: Quantity,
    /// This much was sold, used or sent to other stores in the last `days`.
    pub used: Quantity,
    /// This much of it was sent to other stores.
    pub sent: Quantity,
    pub days: i64,
    /// This many days pass from an order to its delivery.
    pub lead_days: i64,
    /// This many days pass from one order to the next.
    pub interval_days: i64,
    pub least: Quantity,
    /// Orders are multiples of it; zero counts as one.
    pub pack: Quantity,
}

impl ItemDemand {
    pub fn demand(&self, days: i64) -> Quantity {
        Quantity::from_thousandths(self.used.thousandths().max(0).saturating_mul(days) / self.days.max(1))
    }

    /// Transfers must be ordered for too, but they are no sales.
    pub fn sold_a_week(&self) -> Quantity {
        ItemDemand { used: self.used - self.sent, ..*self }.demand(WEEK_DAYS)
    }

    /// Orders enough to serve customers' orders, and to have the least stock left when the next order arrives.
    /// Negative stock counts as none.
    pub fn to_order(&self) -> Quantity {
        let wanted = self.demand(self.lead_days + self.interval_days) + self.least + self.reserved;
        let lacking = (wanted - self.stock.max(Quantity::ZERO) - self.coming).thousandths().max(0);
        let pack = if self.pack.is_positive() { self.pack } else { Quantity::ONE }.thousandths();
        Quantity::from_thousandths((lacking + pack - 1) / pack * pack)
    }

    /// Returns the whole days for which the stock lasts, or `None` if nothing is used.
    pub fn days_left(&self) -> Option<i64> {
        let stock = self.stock.thousandths().max(0).saturating_mul(self.days.max(1));
        self.used.is_positive().then(|| stock / self.used.thousandths())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MarginRule {
    /// It includes its subgroups. An empty one means all goods.
    pub group: String,
    /// The margin is a share of the price without VAT, from 0 to 99.
    pub margin: Percent,
    /// Prices are raised to end in it.
    pub ending: Option<Money>,
}

impl MarginRule {
    /// The rule of the narrowest group that the goods are in.
    pub fn find<'a>(rules: &'a [MarginRule], group: &str) -> Option<&'a MarginRule> {
        rules.iter().filter(|rule| rule.covers(group)).max_by_key(|rule| rule.group.len())
    }

    fn covers(&self, group: &str) -> bool {
        self.group.is_empty() || domain::item::group::is_within(group, &self.group)
    }

    /// The price of goods that cost `cost`, with `vat` in it.
    pub fn price(&self, cost: Money, vat: VatRate) -> Money {
        let net = share(cost, 10_000, (10_000 - self.margin.hundredths()).max(100));
        let gross = net + vat.added_to(net);
        self.ending.map_or(gross, |ending| with_ending(gross, ending))
    }
}
