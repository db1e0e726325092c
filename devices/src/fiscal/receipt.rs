//! What a till tells a fiscal device about a receipt. A driver takes the parts that its country's law asks for.

use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::PaymentProof;
use domain::receipt::fiscal::{Buyer, CorrectionBasis};
use domain::tax::LineTax;
use domain::vat::VatRate;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::LineMark;

/// One line of a fiscal receipt. `price` is the shelf price; `amount` is authoritative, and after discounts may differ
/// from price x quantity.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FiscalLine {
    pub name: String,
    pub quantity: Quantity,
    #[serde(default)]
    pub unit: Unit,
    pub price: Money,
    pub amount: Money,
    /// It is the sum of the rates of `details.taxes`, if there are any. An advance has it as a calculated rate: 22/122.
    pub vat: VatRate,
    #[serde(default)]
    pub details: LineDetails,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LineDetails {
    /// It is the item's code in the catalogue.
    pub code: String,
    pub barcode: Option<String>,
    pub subject: FiscalSubject,
    pub method: PaymentMethod,
    /// It is empty for a line with one unnamed rate.
    pub taxes: Vec<LineTax>,
    /// Rounding to whole cash changed `amount` by this much. It is below zero in the customer's favour.
    pub rounding: Money,
    pub customs_code: Option<String>,
    pub excise_stamp: Option<String>,
}

/// What is paid for. With the line's mark it gives tag 1212 of the Russian format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FiscalSubject {
    #[default]
    Goods,
    ExciseGoods,
    Service,
    /// It is money for a gift card or an account.
    Payment,
}

/// How a line is paid, which is tag 1214 of the Russian format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaymentMethod {
    #[default]
    Full,
    /// The goods are not chosen yet.
    Advance,
    PartlyOnCredit,
    OnCredit,
    /// The customer pays for goods that were sold on credit earlier.
    CreditPayment,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FiscalKind {
    #[default]
    Sale,
    Return,
}

/// What was paid, by kind. Cash is what the customer gave, so it may be more than is due.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FiscalPayments {
    pub cash: Money,
    pub electronic: Money,
    pub prepaid: Money,
    pub credit: Money,
}

impl FiscalPayments {
    pub fn total(&self) -> Money {
        self.cash + self.electronic + self.prepaid + self.credit
    }
}

/// A part of [`FiscalPayments::electronic`] that a terminal approved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CardPayment {
    pub amount: Money,
    pub proof: PaymentProof,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct FiscalReceipt {
    /// It is the receipt's own id, and the same in every attempt to register it.
    pub uid: Uuid,
    pub kind: FiscalKind,
    /// The cashier as printed on the receipt; empty means that the device's own setting is used.
    pub operator: String,
    pub operator_tax_number: Option<String>,
    /// A line may cost nothing.
    pub lines: Vec<FiscalLine>,
    /// The codes of marked units were checked before, unless the device was offline then.
    pub marks: Vec<LineMark>,
    pub payments: FiscalPayments,
    pub cards: Vec<CardPayment>,
    pub buyer: Buyer,
    /// It is the `uid` of the sale whose goods are returned.
    pub original: Option<Uuid>,
    /// With it the document is a correction receipt, which [`super::FiscalDevice::find_document`] still calls a sale
    /// or a return.
    pub correction: Option<CorrectionBasis>,
}

impl FiscalReceipt {
    pub fn total(&self) -> Money {
        self.lines.iter().map(|line| line.amount).sum()
    }
}
