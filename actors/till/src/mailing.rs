//! Asks the head office to mail a receipt.

use std::time::Duration;

use domain::ids::ReceiptId;
use domain::sale_error::SaleError;
use link::requests::MailReceiptRpc;
use messages::v1::receipt::Receipt;
use messages::v1::requests::{MailReceiptOutcome, MailReceiptRequest};
use messages::v1::till::{TillError, TillReply};

use crate::returns::finding;
use crate::storage::store;
use crate::till_state::{TillState, read_error, refused};
use crate::upstream::ask;

/// A customer at the counter waits this long; the store waits less for the head office.
const MAIL_DEADLINE: Duration = Duration::from_secs(5);

/// The address is kept neither in the journal nor on the receipt.
pub(crate) async fn mail_receipt(
    till_state: &TillState,
    sequence: Option<u64>,
    to: String,
) -> Result<TillReply, TillError> {
    till_state.signed_on()?;
    let receipt = store::closed_or_last(&till_state.database.reader, sequence).await.map_err(read_error)?;
    send(till_state, receipt.ok_or_else(|| refused(SaleError::NothingToPrint))?, &to).await
}

pub(crate) async fn mail_copy(till_state: &TillState, of: ReceiptId, to: String) -> Result<TillReply, TillError> {
    till_state.signed_on()?;
    let receipt = match store::receipt(&till_state.database.reader, of).await.map_err(read_error)? {
        Some(own) => own,
        None => finding::sale(till_state, of).await?.receipt,
    };
    send(till_state, receipt, &to).await
}

async fn send(till_state: &TillState, receipt: Receipt, to: &str) -> Result<TillReply, TillError> {
    if till_state.settings.training {
        return Err(refused(SaleError::Training));
    }
    let request = MailReceiptRequest { till: receipt.till, sequence: receipt.sequence, to: to.trim().to_owned() };
    match ask::<MailReceiptRpc>(till_state.upstream.as_ref(), &request, MAIL_DEADLINE).await {
        Some(MailReceiptOutcome::Queued) => Ok(TillReply { receipt: Some(Box::new(receipt)), ..TillReply::default() }),
        Some(MailReceiptOutcome::NoMailServer) => Err(refused(SaleError::MailNotSetUp)),
        Some(MailReceiptOutcome::BadAddress) => Err(refused(SaleError::BadMailAddress)),
        None => Err(refused(SaleError::MailUnreachable)),
    }
}
