//! What a till asks before it carries out a command, and the answers.

use domain::ids::ItemCode;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use serde::{Deserialize, Serialize};

use super::ItemShown;

/// A prompt that must be answered before a command can run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display, strum::IntoStaticStr)]
#[strum(prefix = "asks_", serialize_all = "snake_case")]
#[serde(rename_all = "snake_case")]
pub enum TillPrompt {
    /// Is the buyer that old?
    #[display("{name}: is the buyer {years} or older?")]
    Age { years: u8, name: String },
    /// Which of the items that `code` means? They are up to nine, the likeliest first, or a product's variants.
    #[display("{code} means several items: choose one of {}", listed(items))]
    Item { code: String, items: Vec<ItemShown> },
    /// The code of this marked unit.
    #[display("{name}: scan the code of the unit itself")]
    Mark { name: String },
    #[display("{name}: scan its excise stamp")]
    Stamp { name: String },
    #[display("{name}: scan or enter its serial number")]
    Serial { name: String },
    /// How much of the debt is paid off? The answer is a price.
    #[display("{name} owes {owed}: enter the amount that is paid")]
    Debt { name: String, owed: Money },
    #[display("{name}: enter its price, from {from} to {to}")]
    Price { name: String, from: Money, to: Money },
    /// The quantity, in `unit`, of an item that is not sold by the piece.
    #[display("{name} is sold {}", how_to_measure(*unit))]
    Quantity { name: String, unit: Unit },
    /// The number of the gift card that is sold.
    #[display("{name}: scan or enter the number of the card")]
    Gift { name: String },
    /// The PIN of the paying card; `name` is the end of its number.
    #[display("card {name}: enter its PIN")]
    Pin { name: String },
    /// A supervisor's approval. `right` is the name of the right.
    #[display("a supervisor must allow this: {right}")]
    Approval { right: String },
    /// Is a shift to open although the clock seems wrong? `other` is the store's time or, if `is_set_back`, that of the
    /// till's last entry.
    #[display("this till's clock says {till}, but {} {other}", if *is_set_back { "its last entry is of" } else { "the store's says" })]
    Clock { till: String, other: String, is_set_back: bool },
}

fn how_to_measure(unit: Unit) -> String {
    match unit {
        Unit::Kilogram => "by weight: weigh it or enter its quantity".to_owned(),
        _ if unit.is_weight() => format!("by weight: weigh it or enter its quantity in {unit}"),
        _ => format!("by measure: enter its quantity in {unit}"),
    }
}

fn listed(items: &[ItemShown]) -> String {
    items.iter().map(|item| format!("{} ({}, {})", item.code, item.name, item.price)).collect::<Vec<_>>().join(", ")
}

impl TillPrompt {
    pub fn code(&self) -> &'static str {
        self.into()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PromptAnswer {
    OldEnough(bool),
    Item(ItemCode),
    Mark(String),
    Stamp(String),
    Serial(String),
    Price(Money),
    Quantity(Quantity),
    /// It is a card's number. Store credit also takes [`PromptAnswer::VOUCHER`].
    Gift(String),
    Pin(String),
    /// The shift is to open with the clock as it is.
    ClockAccepted,
}

impl PromptAnswer {
    /// In place of a gift card's number, this has the till make one up and print it.
    pub const VOUCHER: &str = "voucher";
}
