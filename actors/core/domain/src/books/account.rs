//! The accounts that postings go to. Their names are stored and sent: never rename them.

use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::tender::{TenderKind, Wallet};
use crate::word::word_of;

/// A summary lists them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum BookAccount {
    /// It has goods and services before their discounts, without tax.
    Sales,
    Discounts,
    Returns,
    Tax,
    /// This tax was charged on money held, before anything was sold.
    TaxOnAdvances,
    Tips,
    Card,
    Cash,
    Qr,
    /// A provider of online payments has taken it.
    Online,
    GiftCards,
    /// Customers have paid this into their accounts.
    Prepaid,
    /// It has the deposits for customers' orders.
    Deposits,
    /// It has the deposits on bottles and other packaging.
    Bottles,
    /// Customers owe this for sales on credit.
    Customers,
    /// It has change that became points, and refunds that were withheld for points already spent.
    Points,
    /// The two receipts of an exchange leave nothing in it.
    Exchange,
    Rounding,
    Safe,
    /// This cash has left for the bank.
    InTransit,
    Bank,
    PaidIn,
    PaidOut,
    OverShort,
}

/// Both sides of a receipt have the same total.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum PostingSide {
    Charged,
    Paid,
    /// Cash has changed its place without a receipt.
    Moved,
}

impl BookAccount {
    pub fn name(self) -> &'static str {
        word_of(&self)
    }

    pub fn of_wallet(wallet: Wallet) -> BookAccount {
        match wallet {
            Wallet::Gift => BookAccount::GiftCards,
            Wallet::Prepaid => BookAccount::Prepaid,
            Wallet::Credit => BookAccount::Customers,
            Wallet::Points | Wallet::Stamps => BookAccount::Points,
        }
    }

    pub fn of_tender(tender: TenderKind) -> BookAccount {
        match tender {
            TenderKind::Cash => BookAccount::Cash,
            TenderKind::Card => BookAccount::Card,
            TenderKind::Qr => BookAccount::Qr,
            TenderKind::Gift => BookAccount::GiftCards,
            TenderKind::Prepaid => BookAccount::Prepaid,
            TenderKind::Credit => BookAccount::Customers,
            TenderKind::Points => BookAccount::Points,
            TenderKind::Exchange => BookAccount::Exchange,
        }
    }

    /// Tells whether a payment to it brings in money now.
    pub fn is_money(self) -> bool {
        matches!(self, BookAccount::Card | BookAccount::Cash | BookAccount::Qr | BookAccount::Online)
    }

    pub fn is_net_sales(self) -> bool {
        matches!(self, BookAccount::Sales | BookAccount::Discounts | BookAccount::Returns)
    }
}
