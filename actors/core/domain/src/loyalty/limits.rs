//! Daily limits on what a cashier may credit without a supervisor. They guard against points fraud at the till.

use serde::{Deserialize, Serialize};

use crate::money::Money;
use crate::receipt::account::{AccountMovement, MovementKind};
use crate::receipt::{OpenReceipt, ReceiptKind};
use crate::tender::Wallet;

/// `None` means no limit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CashierLimits {
    /// Points given without a receipt. Tills give none; the field stays so that existing settings are accepted.
    pub by_hand_day_max: Option<Money>,
    /// Points put back by returns.
    pub put_back_day_max: Option<Money>,
    /// Gift cards sold and loaded, and prepaid accounts topped up.
    pub gift_load_day_max: Option<Money>,
    /// Operations of all these kinds.
    pub operations_day_max: Option<u32>,
}

/// What a cashier gave on a business day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SoFar {
    pub put_back: Money,
    pub gift_load: Money,
    pub operations: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CashierOperation {
    PutBack(Money),
    GiftLoad(Money),
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LimitReached {
    #[error("this cashier may put back {left} more points today: call a supervisor")]
    PutBack { left: Money },
    #[error("this cashier may load {left} more on gift cards today: call a supervisor")]
    GiftLoad { left: Money },
    #[error(
        "this cashier has done {operations} operations with accounts today, and no more are allowed: call a supervisor"
    )]
    Operations { operations: u32 },
}

/// The operations of a receipt that count towards the cashier's limits.
pub fn cashier_operations(receipt: &OpenReceipt, movements: &[AccountMovement]) -> Vec<CashierOperation> {
    let mut operations = Vec::new();
    for movement in movements {
        if movement.kind == MovementKind::PutBack && movement.wallet == Wallet::Points {
            operations.push(CashierOperation::PutBack(movement.amount));
        }
    }

    if receipt.opening().kind == ReceiptKind::Sale {
        for line in receipt.live_lines() {
            // Change that is taken in points has its own limit, and a debt is limited by what is owed.
            let loads_money = line
                .traits
                .load
                .as_ref()
                .is_some_and(|load| !load.is_repeated && !matches!(load.wallet, Wallet::Points | Wallet::Credit));
            if loads_money && line.amount.is_positive() {
                operations.push(CashierOperation::GiftLoad(line.amount));
            }
        }
    }
    operations
}

impl SoFar {
    /// Add this operation, regardless of limits.
    pub fn and(&self, operation: CashierOperation) -> SoFar {
        within(&CashierLimits::default(), self, operation).expect("without limits everything is within them")
    }
}

/// The cashier's totals including this operation, or the limit that it exceeds.
pub fn within(limits: &CashierLimits, so_far: &SoFar, operation: CashierOperation) -> Result<SoFar, LimitReached> {
    if limits.operations_day_max.is_some_and(|limit| so_far.operations >= limit) {
        return Err(LimitReached::Operations { operations: so_far.operations });
    }

    let mut after = SoFar { operations: so_far.operations.saturating_add(1), ..*so_far };
    let (sum, amount, limit) = match operation {
        CashierOperation::PutBack(amount) => (&mut after.put_back, amount, limits.put_back_day_max),
        CashierOperation::GiftLoad(amount) => (&mut after.gift_load, amount, limits.gift_load_day_max),
    };

    // A negative amount does not free up any of the limit.
    let amount = amount.max(Money::ZERO);
    if let Some(left) = limit.map(|limit| (limit - *sum).max(Money::ZERO)).filter(|left| amount > *left) {
        return Err(match operation {
            CashierOperation::PutBack(_) => LimitReached::PutBack { left },
            CashierOperation::GiftLoad(_) => LimitReached::GiftLoad { left },
        });
    }
    *sum += amount;
    Ok(after)
}
