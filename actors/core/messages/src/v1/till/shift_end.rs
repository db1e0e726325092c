//! What the end of a shift takes stock of: the drawer, and a restaurant's unpaid checks.

use domain::money::Money;
use serde::{Deserialize, Serialize};

use crate::v1::document::{DenominationCount, DrawerHandover};

/// What a person counted in the drawer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CountedCash {
    pub amount: Money,
    /// Banknotes and coins that make up `amount`; empty if only the sum was entered.
    pub pieces: Vec<DenominationCount>,
    /// It is the total after refunds on the slip of a card terminal that the till does not drive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cards: Option<Money>,
    /// Only a closing has it.
    #[serde(default, skip_serializing_if = "DrawerHandover::is_empty")]
    pub handover: DrawerHandover,
}

impl From<Money> for CountedCash {
    fn from(amount: Money) -> CountedCash {
        CountedCash { amount, ..CountedCash::default() }
    }
}

/// Guests have ordered this and not paid yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenCheck {
    /// It is shown as it is, such as "Table 5".
    pub place: String,
    pub waiter: String,
    /// This much is still to pay.
    pub amount: Money,
}
