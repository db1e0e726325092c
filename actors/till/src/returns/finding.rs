//! Finds a sale by what is printed on its receipt or by a serial number, at this till and in the nodes above.

use std::time::Duration;

use domain::fiscal_code::FiscalCode;
use domain::ids::{ItemCode, ReceiptId, TillId};
use domain::receipt::ReceiptKind;
use domain::sale_error::SaleError;
use domain::serial_number::serial_number;
use link::requests::{FindSaleRpc, RequestError, ask_above};
use messages::v1::receipt::{FoundReceipt, Receipt as Closed, ReturnedLine};
use messages::v1::requests::SaleBy;
use messages::v1::till::{ReturnLine, TillError, TillReply};

use crate::storage::store;
use crate::till_state::{TillState, read_error, refused};

/// A customer at the counter waits this long for the store's answer.
const FIND_DEADLINE: Duration = Duration::from_secs(5);

/// The nodes above gave no usable answer.
pub(crate) struct UpstreamUnreachable;

pub(crate) async fn find_sale(till_state: &TillState, text: String) -> Result<TillReply, TillError> {
    till_state.may_sell()?;
    let by_receipt = match sale_by(till_state, &text) {
        Ok(by) => load_sale(till_state, &by, &text).await,
        Err(error) => Err(error),
    };
    let (found, picked) = match (by_receipt, serial_number(&text)) {
        (Err(error), Ok(serial)) if matches!(error.code(), "sale_not_found" | "sale_unreachable") => {
            // Waiting a second time would not help a till that is cut off.
            let is_cut_off = error.code() == "sale_unreachable";
            let by = SaleBy::Serial(serial.clone());
            let found = match own_sale(till_state, &by).await.map_err(read_error)? {
                Some(own) if is_cut_off => with_own_returns(till_state, own, Vec::new()).await?,
                None if is_cut_off => return Err(error),
                _ => load_sale(till_state, &by, &text).await?,
            };
            let picked = numbered_piece(&found, &serial).map(|line| vec![line]);
            (found, picked)
        }
        (found, _) => (found?, None),
    };
    Ok(TillReply { found: Some(Box::new(found)), picked, ..TillReply::default() })
}

/// Finds the line of a sale that has this serial number.
pub(crate) fn numbered_piece(found: &FoundReceipt, serial: &str) -> Option<ReturnLine> {
    let mut lines = found.receipt.lines.iter().filter(|line| !line.voided);
    let line = lines.find(|line| line.fiscal.serial_number.as_deref() == Some(serial))?;
    Some(ReturnLine { line: line.line, quantity: line.quantity, reason: None })
}

/// Returns the number of the receipt that has sold this piece, unless it has come back. A till that is cut off knows only
/// its own sales.
pub(crate) async fn last_sale_of(till_state: &TillState, item: &ItemCode, serial: &str) -> Option<String> {
    let found = load_sale(till_state, &SaleBy::Serial(serial.to_owned()), serial).await.ok()?;
    let piece = numbered_piece(&found, serial)?.line;
    let is_same_item = found.receipt.lines.iter().any(|line| line.line == piece && line.code == *item);
    let is_back = found.returned.iter().any(|returned| returned.line == piece);
    (is_same_item && !is_back).then(|| found.receipt.full_number())
}

/// Parses a number of this till ("117"), of another one ("2-117", "S1/2-117"), a uid, or the text of a QR code.
fn sale_by(till_state: &TillState, text: &str) -> Result<SaleBy, TillError> {
    let text = text.trim();
    if text.contains("fn=") {
        return fiscal_code(text).map(SaleBy::Fiscal);
    }
    if let Ok(uid) = text.parse() {
        return Ok(SaleBy::Uid(ReceiptId(uid)));
    }

    let (store, rest) = match text.rsplit_once('/') {
        Some((store, rest)) => (Some(store.to_owned()), rest),
        None => (None, text),
    };
    let (till, number) = match rest.split_once('-') {
        Some((till, number)) => (till.parse().map(TillId).ok(), number),
        None => (Some(till_state.settings.till), rest),
    };
    match (till, number.parse()) {
        (Some(till), Ok(sequence)) => Ok(SaleBy::Number { store, till, sequence }),
        _ => Err(refused(SaleError::SaleNotFound(text.to_owned()))),
    }
}

pub(crate) fn fiscal_code(text: &str) -> Result<FiscalCode, TillError> {
    text.parse::<FiscalCode>().map_err(|error| refused(SaleError::NotFiscalCode(error.to_string())))
}

/// Reads the sale and its returns so far, at this till and, as far as the nodes above know, at others.
async fn load_sale(till_state: &TillState, by: &SaleBy, text: &str) -> Result<FoundReceipt, TillError> {
    let own = own_sale(till_state, by).await.map_err(read_error)?;
    let upstream = ask_upstream(till_state, by).await;
    let (mut receipt, returned) = match (own, upstream) {
        // Returns at other tills count too, but an unreachable store does not hold up the customer.
        (Some(own), Ok(Some(found))) if own.uid == found.receipt.uid => (own, found.returned),
        // A piece with a serial number has come back, and another till has sold it again.
        (Some(own), Ok(Some(found))) if own.at < found.receipt.at => (found.receipt, found.returned),
        (Some(own), _) => (own, Vec::new()),
        (None, Ok(Some(found))) => (found.receipt, found.returned),
        (None, Ok(None)) => {
            return Err(refused(match by {
                SaleBy::Uid(uid) => SaleError::UnknownReceipt(*uid),
                SaleBy::Number { .. } | SaleBy::Fiscal(_) | SaleBy::Serial(_) => {
                    SaleError::SaleNotFound(text.to_owned())
                }
            }));
        }
        (None, Err(UpstreamUnreachable)) => {
            return Err(refused(match by {
                SaleBy::Uid(uid) => SaleError::StoreUnreachable(*uid),
                SaleBy::Number { .. } | SaleBy::Fiscal(_) | SaleBy::Serial(_) => {
                    SaleError::SaleUnreachable(text.to_owned())
                }
            }));
        }
    };
    Box::pin(crate::orders::follow_corrected_deposit(till_state, &mut receipt)).await;
    with_own_returns(till_state, receipt, returned).await
}

async fn with_own_returns(
    till_state: &TillState,
    receipt: Closed,
    mut returned: Vec<ReturnedLine>,
) -> Result<FoundReceipt, TillError> {
    merge(&mut returned, store::returned(&till_state.database.reader, receipt.uid).await.map_err(read_error)?);
    if receipt.kind != ReceiptKind::Sale {
        return Err(refused(SaleError::NotASale));
    }
    Ok(FoundReceipt { receipt, returned })
}

async fn own_sale(till_state: &TillState, by: &SaleBy) -> Result<Option<Closed>, sea_orm::DbErr> {
    let database = &till_state.database.reader;
    match by {
        SaleBy::Uid(uid) => store::receipt(database, *uid).await,
        SaleBy::Serial(serial) => {
            let uid = store::mark_sold(database, &store::serial_key(serial)).await?;
            match uid.and_then(|uid| uid.parse().ok()) {
                Some(uid) => store::receipt(database, ReceiptId(uid)).await,
                None => Ok(None),
            }
        }
        SaleBy::Fiscal(code) => store::receipt_by_fiscal(database, &code.device, code.number).await,
        SaleBy::Number { store, till, sequence } => {
            let here = *till == till_state.settings.till
                && store.as_deref().is_none_or(|store| store == till_state.settings.store.as_str());
            if here { store::receipt_by_number(database, *sequence).await } else { Ok(None) }
        }
    }
}

/// Returns `Ok(None)` if no node above knows the sale.
pub(crate) async fn ask_upstream(
    till_state: &TillState,
    by: &SaleBy,
) -> Result<Option<FoundReceipt>, UpstreamUnreachable> {
    let Some(upstream) = &till_state.upstream else { return Ok(None) };
    match ask_above::<FindSaleRpc>(upstream, by, FIND_DEADLINE).await {
        Ok(found) => Ok(Some(found)),
        Err(RequestError::Undecodable(error)) => {
            tracing::error!(%error, "cannot decode the answer to a sale look-up");
            Err(UpstreamUnreachable)
        }
        Err(error) if error.is_unreachable() => Err(UpstreamUnreachable),
        Err(_) => Ok(None),
    }
}

pub(crate) async fn sale(till_state: &TillState, of: ReceiptId) -> Result<FoundReceipt, TillError> {
    load_sale(till_state, &SaleBy::Uid(of), &of.to_string()).await
}

/// Returns the sale that `resale` repeats with another tender. The return of a correction has the number before its sale.
pub(crate) async fn corrected_sale(till_state: &TillState, resale: &Closed) -> Result<Closed, TillError> {
    let store = Some(resale.store.to_string());
    let by = SaleBy::Number { store, till: resale.till, sequence: resale.sequence.saturating_sub(1) };
    let returned = match own_sale(till_state, &by).await.map_err(read_error)? {
        Some(own) => Some(own),
        None => ask_upstream(till_state, &by).await.ok().flatten().map(|found| found.receipt),
    };
    let of = returned.filter(|returned| returned.is_retendered).and_then(|returned| returned.of);
    let of = of.ok_or_else(|| refused(SaleError::StoreUnreachable(resale.uid)))?;
    Ok(sale(till_state, of).await?.receipt)
}

/// A return that is in both lists counts once.
fn merge(known: &mut Vec<ReturnedLine>, others: Vec<ReturnedLine>) {
    for other in others {
        if !known.iter().any(|known| known.by == other.by && known.line == other.line) {
            known.push(other);
        }
    }
}
