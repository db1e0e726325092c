//! A cashier's daily limits on credits to accounts: points put back by returns, and gift card loads.
//!
//! The totals cover the receipts closed at this till and are stored in its status, so neither a restart nor a new shift
//! on the same business day resets them. Beyond a limit a supervisor must approve each receipt before any money moves.

use domain::loyalty::limits;
use domain::receipt::account::AccountMovement;
use domain::receipt::{OpenReceipt, ReceiptState};
use domain::rights::RightRequest;
use messages::v1::settings::Loyalty;
use messages::v1::till::TillError;

use super::gift::check_loads;
use crate::storage::store::TillChanges;
use crate::till_state::TillState;

/// Checks the open receipt, with its `movements`, against the limits and the rules of gift cards as payment
/// begins. Its lines cannot change after that.
pub(crate) async fn check_cashier_limits(
    till_state: &mut TillState,
    movements: &[AccountMovement],
) -> Result<TillChanges, TillError> {
    match till_state.receipt().filter(|receipt| *receipt.state() == ReceiptState::Open).cloned() {
        Some(receipt) => check_cashier_limits_of(till_state, &receipt, movements).await,
        None => Ok(TillChanges::default()),
    }
}

/// Makes the same check for a receipt that is not stored yet.
pub(crate) async fn check_cashier_limits_of(
    till_state: &mut TillState,
    receipt: &OpenReceipt,
    movements: &[AccountMovement],
) -> Result<TillChanges, TillError> {
    let operator = &receipt.opening().operator;
    let credits = limits::cashier_operations(receipt, movements);
    if credits.is_empty() {
        return Ok(TillChanges::default());
    }
    check_loads(till_state, receipt).await?;

    let day = till_state.business_day()?;
    let loyalty = till_state.section::<Loyalty>();
    let before = till_state.status().credited_on(day, operator);
    let mut so_far = before;
    let mut reached = None;
    for operation in credits {
        reached = reached.or(limits::within(&loyalty.cashier, &so_far, operation).err());
        so_far = so_far.and(operation);
    }

    let Some(reached) = reached else { return Ok(TillChanges::default()) };
    tracing::info!(till = %till_state.settings.till, %operator, %reached, "a daily limit on account credits is exceeded");
    let limits::SoFar { put_back, gift_load, operations } = so_far;
    let at_stake = put_back + gift_load - before.put_back - before.gift_load;
    till_state.permit_for(RightRequest::Given { put_back, gift_load, operations }, at_stake).await
}
