//! Receipts that wait in the till's status until they can be opened.

use domain::money::Money;
use domain::receipt::account::{Lot, MovementKind};
use domain::receipt::fiscal::Buyer;
use domain::receipt::{ReceiptEvent, ReceiptOpening};
use domain::tender::TenderKind;
use messages::v1::requests::ParkedReceipt;
use messages::v1::view::TerminalWork;
use serde::{Deserialize, Serialize};

/// A receipt that must follow the open one. The module `linked` makes and opens it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkedReceipt {
    pub(crate) opening: ReceiptOpening,
    /// These events follow the opening.
    pub(crate) events: Vec<ReceiptEvent>,
    /// This tender pays what is still due.
    pub(crate) tender: TenderKind,
    /// It is the id of a named tender's way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) way: Option<String>,
    /// Set when the first receipt closes: how much of that one was paid in exchanged goods.
    pub(crate) offset: Option<Money>,
    /// The open sale was exempt from tax before the goods came back, so it stays so without them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) was_sale_exempt: bool,
}

impl LinkedReceipt {
    /// Makes a return put back fewer points, because the new goods have taken these along.
    pub(crate) fn keep_points(&mut self, carried: Money) {
        for event in self.events.iter_mut().filter(|_| carried.is_positive()) {
            let ReceiptEvent::AccountsSettled { movements } = event else { continue };
            for put_back in movements.iter_mut().filter(|moved| moved.kind == MovementKind::PutBack) {
                put_back.amount -= carried;
                put_back.lots = Lot::last(&put_back.lots, Money::ZERO, put_back.amount);
            }
            movements.retain(|moved| moved.amount.is_positive());
        }
    }
}

/// A sale whose terminal answer was lost, or whose shift has expired. The module `unsettled` parks and recalls it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsettledWork {
    pub(crate) parked: ParkedReceipt,
    /// It is `None` if the sale only waits for the next shift.
    pub(crate) payment: Option<TerminalWork>,
    /// The journal entries that hold the receipt, both inclusive.
    pub(crate) first_entry: u64,
    pub(crate) last_entry: u64,
    #[serde(default, skip_serializing_if = "Buyer::is_empty")]
    pub(crate) buyer: Buyer,
}
