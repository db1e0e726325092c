//! The accounts that postings go to. Their names are stored and sent: never rename them.

use serde::{Deserialize, Serialize};
use strum::VariantArray;

use crate::tender::{TenderKind, Wallet};
use crate::word::word_of;

/// A summary lists them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum Account {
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
}

/// Both sides of a receipt have the same total.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum PostingSide {
    Charged,
    Paid,
}

impl Account {
    pub fn name(self) -> &'static str {
        word_of(&self)
    }

    pub fn of_wallet(wallet: Wallet) -> Account {
        match wallet {
            Wallet::Gift => Account::GiftCards,
            Wallet::Prepaid => Account::Prepaid,
            Wallet::Credit => Account::Customers,
            Wallet::Points | Wallet::Stamps => Account::Points,
        }
    }

    pub fn of_tender(tender: TenderKind) -> Account {
        match tender {
            TenderKind::Cash => Account::Cash,
            TenderKind::Card => Account::Card,
            TenderKind::Qr => Account::Qr,
            TenderKind::Gift => Account::GiftCards,
            TenderKind::Prepaid => Account::Prepaid,
            TenderKind::Credit => Account::Customers,
            TenderKind::Points => Account::Points,
            TenderKind::Exchange => Account::Exchange,
        }
    }

    /// Tells whether a payment to it brings in money now.
    pub fn is_money(self) -> bool {
        matches!(self, Account::Card | Account::Cash | Account::Qr | Account::Online)
    }

    pub fn is_net_sales(self) -> bool {
        matches!(self, Account::Sales | Account::Discounts | Account::Returns)
    }
}
