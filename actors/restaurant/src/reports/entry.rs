//! An entry is one row for the reports. It never changes, and is the same at the store, on the link and above.

use chrono::NaiveDate;
use sea_orm::{FromQueryResult, Value};
use serde::{Deserialize, Serialize};

// These are the kinds of entry besides incidents.
/// Its amount includes its modifiers. The parts of a combo are dishes too.
pub(super) const DISH: &str = "dish";
/// Its code is its group, and its amount is the surcharge for one portion.
pub(super) const MODIFIER: &str = "modifier";
pub(super) const SERVICE: &str = "service";
pub(super) const CASH_TIP: &str = "cash_tip";
pub(super) const CARD_TIP: &str = "card_tip";
/// Its code is the tender's name, and its amount is without change and tip.
pub(super) const TENDER: &str = "tender";

pub const TIME_FORMAT: &str = "%Y-%m-%d %H:%M:%S";

/// These follow `id` in [`ReportEntry::values`].
pub const COLUMNS: &[&str] = &[
    "business_day",
    "hour",
    "time",
    "at_ms",
    "till",
    "is_incident",
    "kind",
    "order_id",
    "waiter",
    "table_waiter",
    "place",
    "guests",
    "code",
    "name",
    "dish",
    "quantity",
    "amount",
    "reason",
    "goods",
    "is_redone",
];

#[derive(Clone, Debug, Default, Serialize, Deserialize, FromQueryResult)]
#[serde(default)]
pub struct ReportEntry {
    /// It follows from the command, so an entry that a restored store makes again has the same.
    pub id: String,
    pub business_day: NaiveDate,
    /// A sale has the hour in which its order was opened.
    pub hour: i64,
    /// This is the local date and time. Sales that an earlier release logged have none.
    pub time: String,
    /// It is 0 if an earlier release logged the entry.
    pub at_ms: i64,
    /// It is 0 for a phone, and where the till is not known.
    pub till: i64,
    /// The kind of an incident is the word of its `IncidentKind`.
    pub is_incident: bool,
    pub kind: String,
    /// Only what a payment leaves has one.
    pub order_id: String,
    /// This is who caused an incident or took a tender, and otherwise the table's waiter.
    pub waiter: String,
    pub(super) table_waiter: String,
    pub place: String,
    pub(super) guests: i64,
    pub code: String,
    pub name: String,
    /// This is the plain name of the dish, or of the dish that a modifier is in. Earlier releases did not know it.
    pub(super) dish: String,
    /// In thousandths.
    pub quantity: i64,
    /// In minor units.
    pub amount: i64,
    pub reason: String,
    /// This JSON list has the `IncidentGoods` that must be written off. Without any it is empty.
    pub goods: String,
    /// The entry was made again from the trail, after a restore.
    pub is_redone: bool,
}

impl ReportEntry {
    pub fn values(self) -> Vec<Value> {
        vec![
            self.id.into(),
            self.business_day.into(),
            self.hour.into(),
            self.time.into(),
            self.at_ms.into(),
            self.till.into(),
            self.is_incident.into(),
            self.kind.into(),
            self.order_id.into(),
            self.waiter.into(),
            self.table_waiter.into(),
            self.place.into(),
            self.guests.into(),
            self.code.into(),
            self.name.into(),
            self.dish.into(),
            self.quantity.into(),
            self.amount.into(),
            self.reason.into(),
            self.goods.into(),
            self.is_redone.into(),
        ]
    }
}
