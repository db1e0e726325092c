//! What a line of a restaurant's receipt says about its dish, for promotions, stock and reports.

use serde::{Deserialize, Serialize};

use crate::money::Money;
use crate::quantity::Quantity;

/// The line of a service charge has this code. Tills of earlier releases mark it in no other way.
pub const SERVICE_CODE: &str = "SERVICE-CHARGE";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default)]
pub struct DishFacts {
    pub role: DishRole,
    /// A station has made it, so its ingredients do not come back with a refund.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_prepared: bool,
    /// Other receipts have this much of the same portions. With it, what stock rounds adds up to the whole.
    pub quantity_before: Quantity,
    /// This much of the unit price pays for modifiers. A special price or a free piece does not cover it.
    pub extras: Money,
}

/// Parts and modifiers stand right after the line of their dish.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DishRole {
    #[default]
    Dish,
    /// It is nothing but its parts, which bear its price.
    Combo,
    /// The price of its dish or combo includes it.
    ComboPart,
    Modifier,
    ServiceCharge,
}
