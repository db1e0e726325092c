//! A till's requests to the nodes above, and their answers.

use chrono::{DateTime, FixedOffset, NaiveDate};
use domain::ids::{ReceiptId, TillId};
use domain::money::Money;
use serde::{Deserialize, Serialize};

use super::receipt::{FiscalCode, Receipt};

/// How people find a sale.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SaleBy {
    Uid(ReceiptId),
    /// Store code, till and receipt number. The store defaults to the requesting one.
    Number {
        store: Option<String>,
        till: TillId,
        sequence: u64,
    },
    Fiscal(FiscalCode),
    /// It means the last sale of a piece with this serial number.
    Serial(String),
}

/// A parked receipt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParkedReceipt {
    pub uid: ReceiptId,
    pub till: TillId,
    pub sequence: u64,
    pub name: String,
    pub at: DateTime<FixedOffset>,
    pub total: Money,
    pub lines: u32,
    /// It is the customer's id or card.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub customer: Option<String>,
}

/// List the store's parked receipts, and which of the sender's own have been recalled. Repeat: yes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListParked {
    /// These receipts are parked at the asking till, as far as it knows.
    pub own: Vec<ReceiptId>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParkedList {
    pub parked: Vec<ParkedReceipt>,
    /// The sender's own receipts that have been recalled.
    pub gone: Vec<ReceiptId>,
}

/// Reserve this parked receipt for the sender, until it recalls the receipt or gives it back. Repeat by the same till:
/// yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakeParked {
    pub uid: ReceiptId,
    /// False from the tills of earlier releases, which know neither named taxes nor more units than two.
    #[serde(default)]
    pub has_named_taxes: bool,
    /// False from the tills that know neither makers' coupons nor the terms of taxes.
    #[serde(default)]
    pub has_tax_terms: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RecallOutcome {
    Yes(Box<Receipt>),
    /// Another till has it, or had it.
    Gone {
        till: TillId,
    },
    Unknown,
}

/// Reserve this marked unit for the receipt, if it may be sold (or returned). Repeat: yes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimMark {
    pub identity: String,
    pub receipt: ReceiptId,
    /// The unit is being returned.
    pub returns: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MarkClaimed {
    Yes,
    /// Sold by, or reserved for, this receipt.
    Taken {
        receipt: ReceiptId,
    },
}

/// Which receipts of this till's shift has the store taken from another disk?
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskSalvaged {
    pub shift: u32,
    /// The answer has the next few with higher numbers than this.
    pub after: u64,
}

/// The sums of the cash movements that a store has of one shift. Neither is below zero.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MovedCash {
    pub cash_in: Money,
    pub cash_out: Money,
}

/// Which business day is it in the store for a shift that opens now?
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskBusinessDay {
    pub at: DateTime<FixedOffset>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BusinessDay {
    pub day: NaiveDate,
}

/// A till asks the head office to mail one of its receipts. Each request sends one mail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailReceiptRequest {
    pub till: TillId,
    pub sequence: u64,
    pub to: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailReceiptOutcome {
    Queued,
    NoMailServer,
    BadAddress,
}

pub type StaffAttendance = std::collections::BTreeMap<domain::ids::OperatorNumber, domain::time_clock::Attendance>;
