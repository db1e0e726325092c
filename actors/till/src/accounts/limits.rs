//! A cashier's daily limits on credits to accounts: points put back by returns, and gift card loads.
//!
//! The totals cover the receipts closed at this till and are stored in the desk, so neither a restart nor a new shift
//! on the same business day resets them. Beyond a limit a supervisor must approve each receipt before any money moves.

use domain::loyalty::limits;
use domain::receipt::account::Movement;
use domain::receipt::{Receipt, State};
use domain::rights::Asked;
use messages::v1::settings::Loyalty;
use messages::v1::till::TillError;

use super::gift::check_loads;
use crate::books::Books;
use crate::store::Changes;

/// Checks the open receipt, with the movements `settles`, against the limits and the rules of gift cards as payment
/// begins. Its lines cannot change after that.
pub(crate) async fn permit_given(books: &mut Books, settles: &[Movement]) -> Result<Changes, TillError> {
    match books.receipt().filter(|receipt| *receipt.state() == State::Open).cloned() {
        Some(receipt) => permit_given_by(books, &receipt, settles).await,
        None => Ok(Changes::default()),
    }
}

/// The same check for a receipt that is not stored yet.
pub(crate) async fn permit_given_by(
    books: &mut Books,
    receipt: &Receipt,
    settles: &[Movement],
) -> Result<Changes, TillError> {
    let (operator, given) = (&receipt.opening().operator, limits::given_by(receipt, settles));
    if given.is_empty() {
        return Ok(Changes::default());
    }
    check_loads(books, receipt).await?;
    let day = books.shift()?.business_day;
    let loyalty = books.section::<Loyalty>();
    let (mut so_far, mut reached) = (books.desk().given_on(day, operator), None);
    for operation in given {
        reached = reached.or(limits::within(&loyalty.cashier, &so_far, operation).err());
        so_far = so_far.and(operation);
    }
    let Some(reached) = reached else { return Ok(Changes::default()) };
    tracing::info!(till = %books.settings.till, %operator, %reached, "a daily limit on account credits is exceeded");
    let limits::SoFar { put_back, gift_load, operations } = so_far;
    books.permit(Asked::Given { put_back, gift_load, operations }).await
}
