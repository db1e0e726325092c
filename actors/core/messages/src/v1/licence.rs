//! All that a till knows about licensing: one question when a shift opens, and a notice for its screen.

use actix::Message;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// May a shift be opened?
///
/// Sender: the till, which opens the shift if no answer comes. Answer: what is wrong, if anything. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Option<LicenceNotice>")]
pub struct CheckLicence {
    /// The latest time in the till's journal, which records every fiscal document.
    pub journal_ms: Option<i64>,
}

/// Licence trouble that the cashier should know about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenceNotice {
    /// For example `no-seat`.
    pub reason: String,
    /// Names the reason's page in `docs/reference/errors`.
    pub code: String,
    /// This many days of grace are left, including today.
    pub days_left: Option<u32>,
    pub next_shift: NextShift,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NextShift {
    Opens,
    /// It opens, and the screen says "unlicensed".
    Marked,
    NeedsSupervisor,
    /// It opens only for returns.
    Refused,
}

/// What a store's machines run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum Product {
    /// Retail.
    #[default]
    Store,
    /// Catering: all of retail, with orders and a kitchen.
    Service,
    /// Ticketed venues: all of retail, with seats and gates.
    Show,
}

impl Product {
    /// Its name in settings and licences.
    pub fn name(self) -> &'static str {
        domain::word::word_of(&self)
    }
}
