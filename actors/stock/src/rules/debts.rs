//! What is owed to a supplier, and for which invoices.
//!
//! The balance is the sum of the entries. A payment or a credit goes to the invoice that it names, and whatever is left
//! of it to the invoices that are due first. No such allocation is stored, so no correction can leave one wrong.

use chrono::NaiveDate;
use domain::money::Money;
use domain::require;
use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::validation::ValidationError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::document::SupplierClaim;

/// Some suppliers round their total to whole units of the currency. Each line may add one minor unit to this.
const ROUNDING_MAX: Money = Money::from_minor(99);
/// Each column of the ageing report ends with this many days overdue, and one more has the rest.
const AGE_LIMITS: [i64; 4] = [0, 30, 60, 90];

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::EnumString, strum::IntoStaticStr,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(inline)]
pub enum DebtKind {
    Delivery,
    LandedCost,
    SupplierReturn,
    CreditNote,
    /// We have paid the supplier.
    Payment,
    /// The supplier has paid us back.
    Refund,
    /// We owe this without a stock document: a debt from before these books, or a fee.
    OtherDebt,
    /// The supplier owes or waives this without a stock document, such as a discount for paying early.
    OtherCredit,
}

impl DebtKind {
    /// People enter these themselves, while the others follow from stock documents.
    pub const ENTERED: [DebtKind; 4] =
        [DebtKind::Payment, DebtKind::Refund, DebtKind::OtherDebt, DebtKind::OtherCredit];

    pub fn of(kind: StockDocumentKind) -> Option<DebtKind> {
        match kind {
            StockDocumentKind::Delivery => Some(DebtKind::Delivery),
            StockDocumentKind::LandedCost => Some(DebtKind::LandedCost),
            StockDocumentKind::SupplierReturn => Some(DebtKind::SupplierReturn),
            StockDocumentKind::CreditNote => Some(DebtKind::CreditNote),
            _ => None,
        }
    }

    pub fn adds_to_debt(self) -> bool {
        matches!(self, DebtKind::Delivery | DebtKind::LandedCost | DebtKind::Refund | DebtKind::OtherDebt)
    }

    /// Returns by how much an entry of this kind and size changes what we owe.
    pub fn signed(self, amount: Money) -> Money {
        if self.adds_to_debt() { amount } else { -amount }
    }
}

/// Returns the sum with VAT that a document adds to the debt or takes off it. What was invoiced and not accepted is
/// claimed from the supplier, and is not owed.
pub(crate) fn owed_for(document: &StockDocument) -> Result<Money, ValidationError> {
    let accepted = document.gross_amount();
    let Some(stated) = document.invoice_total else { return Ok(accepted) };
    let claims = document.lines.iter().map(SupplierClaim::of);
    let invoiced = accepted + claims.map(|claim| claim.net + claim.vat).sum();
    let rounding = stated - invoiced;
    let rounding_max = ROUNDING_MAX + Money::from_minor(document.lines.len().try_into().unwrap_or_default());
    require!(rounding.abs() <= rounding_max, "invoice_total", "bad-invoice-total", given = stated, sum = invoiced);
    Ok((accepted + rounding).max(Money::ZERO))
}

/// Tells whether a payment is over a tenth more than what is owed. Less than that is somebody rounding up.
pub(crate) fn is_far_above(payment: Money, owed: Money) -> bool {
    (payment - owed).minor() > owed.minor() / 10
}

/// Finds the unpaid invoices by going through a supplier's, from the one that is due last.
pub(crate) struct UnpaidFinder {
    /// This much of the balance has not been found on an invoice yet.
    left: Money,
}

impl UnpaidFinder {
    pub(crate) fn new(balance: Money) -> UnpaidFinder {
        UnpaidFinder { left: balance.max(Money::ZERO) }
    }

    pub(crate) fn is_done(&self) -> bool {
        self.left.is_zero()
    }

    /// Returns what is unpaid of the next invoice. Payments and credits have named it with the sum `named`.
    pub(crate) fn next(&mut self, amount: Money, named: Money) -> Money {
        let unpaid = (amount - named).clamp(Money::ZERO, self.left);
        self.left -= unpaid;
        unpaid
    }
}

/// Unpaid sums by how long they are overdue: not at all, up to 30, 60 and 90 days, and longer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DebtAges(pub [Money; AGE_LIMITS.len() + 1]);

impl DebtAges {
    pub(crate) fn add(&mut self, unpaid: Money, pay_by: NaiveDate, today: NaiveDate) {
        let days_overdue = (today - pay_by).num_days();
        self.0[AGE_LIMITS.partition_point(|limit| *limit < days_overdue)] += unpaid;
    }

    pub fn overdue(&self) -> Money {
        self.0[1..].iter().copied().sum()
    }
}
