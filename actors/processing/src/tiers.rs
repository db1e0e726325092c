//! Works out the tiers of customers from their purchases, and records them at the root.
//!
//! The sums of purchases belong to another feature, so the head office reads them and passes them in.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use domain::loyalty::phone;
use domain::money::Money;

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::customer::Customer;
use crate::machine::day_of;
use crate::machine::root::Root;
use crate::rules::tiers::{TierNow, TiersToday, tier};

/// Collects what some customers bought under any of their cards and phone numbers.
pub struct PurchaseHistories {
    /// Each number leads to the positions of its customers in `histories`.
    positions: BTreeMap<String, BTreeSet<usize>>,
    histories: Vec<Vec<(NaiveDate, Money)>>,
}

impl PurchaseHistories {
    pub fn new(customers: &[Customer]) -> PurchaseHistories {
        let mut positions: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
        for (position, customer) in customers.iter().enumerate() {
            // Receipts carry a phone number as the cashier typed it.
            for number in customer.numbers().flat_map(|number| phone::spellings(number)) {
                positions.entry(number).or_default().insert(position);
            }
        }
        PurchaseHistories { positions, histories: vec![Vec::new(); customers.len()] }
    }

    /// Returns the numbers whose sums are needed.
    pub fn numbers(&self) -> Vec<String> {
        self.positions.keys().cloned().collect()
    }

    pub fn add(&mut self, number: &str, day: NaiveDate, sum: Money) {
        for position in self.positions.get(number).into_iter().flatten() {
            self.histories[*position].push((day, sum));
        }
    }

    /// Returns the tiers in the order of the customers.
    pub fn tiers(&self, today: &TiersToday) -> Vec<TierNow> {
        self.histories.iter().map(|history| tier(&today.tiers, history, today.day, None)).collect()
    }
}

/// Returns the customers who have these numbers, each once.
pub async fn owners_of(
    accounts: &LedgerHandle<Root>,
    numbers: Vec<String>,
) -> Result<Vec<Customer>, LedgerUnavailable> {
    let find_owners = move |root: &mut Root, _| {
        let known = numbers.iter().filter_map(|number| root.owner_of_number(number));
        known.map(|customer| (customer.owner, customer.clone())).collect::<BTreeMap<_, _>>()
    };
    let owners = accounts.ask(Vec::new(), find_owners).await?;
    Ok(owners.into_values().collect())
}

/// Gives each customer the tier at the same position. Returns how many customers moved up or down.
pub async fn record_tiers(
    accounts: &LedgerHandle<Root>,
    customers: &[Customer],
    tiers: Vec<TierNow>,
    day: NaiveDate,
) -> Result<u64, LedgerUnavailable> {
    let mut changes = Vec::new();
    for (customer, tier) in customers.iter().zip(tiers) {
        let name = tier.current.unwrap_or_default();
        if customer.tier != name {
            changes.push((customer.owner, name));
        }
    }
    if changes.is_empty() {
        return Ok(0);
    }
    let day = day_of(day);
    let set_tiers = move |root: &mut Root, _| {
        let mut moved = 0;
        for (owner, name) in &changes {
            if root.set_tier(*owner, name, day) {
                moved += 1;
            }
        }
        moved
    };
    accounts.ask(Vec::new(), set_tiers).await
}
