//! A receipt that a till is given in one command.

use domain::ids::{ItemCode, OperatorNumber, ReceiptId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::ReceiptKind;
use domain::vat::VatRate;
use serde::{Deserialize, Serialize};

use crate::v1::receipt::ReceiptTender;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WholeReceipt {
    pub kind: ReceiptKind,
    pub lines: Vec<WholeLine>,
    pub tenders: Vec<ReceiptTender>,
    pub of: Option<ReceiptId>,
    pub operator: Option<OperatorNumber>,
    /// The card or the phone by which the customer is known.
    #[serde(default)]
    pub customer: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WholeLine {
    pub code: ItemCode,
    pub name: Option<String>,
    pub quantity: Quantity,
    pub price: Option<Money>,
    pub vat: Option<VatRate>,
}
