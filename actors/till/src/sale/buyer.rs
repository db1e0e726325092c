//! What the cashier adds to a fiscal document: its buyer, and the basis of a correction.

use domain::loyalty::phone;
use domain::receipt::ReceiptKind;
use domain::receipt::fiscal::{Buyer, CorrectionBasis};
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use messages::v1::till::{TillError, TillReply};

use crate::storage::store::TillChanges;
use crate::till_state::{TillState, refused};
use crate::till_status::JournalRecord;

/// The buyer holds until a receipt ends, so it can be named before a return, which is made in one step.
pub(crate) async fn name_buyer(till_state: &mut TillState, typed: Buyer) -> Result<TillReply, TillError> {
    till_state.may_sell()?;
    let contact = typed.contact.trim();
    let directory = till_state.catalogue.directory();
    let home = directory.profile(&till_state.settings.store).country.and_then(|country| country.phone.as_ref());
    let buyer = Buyer {
        contact: phone::international(contact, home).unwrap_or_else(|| contact.to_owned()),
        name: typed.name.trim().to_owned(),
        tax_number: typed.tax_number.trim().to_owned(),
    };
    if !till_state.is_fiscal() || !buyer.name.is_empty() && !till_state.fiscal_abilities.names_companies {
        return Err(refused(SaleError::NotOnThisDevice));
    }
    buyer.check().map_err(refused)?;

    till_state.commit(TillChanges::of(vec![JournalRecord::BuyerNamed(buyer)])).await?;
    Ok(till_state.due_reply())
}

pub(crate) async fn declare_correction(
    till_state: &mut TillState,
    basis: CorrectionBasis,
) -> Result<TillReply, TillError> {
    till_state.may_sell()?;
    if !till_state.is_fiscal() || !till_state.fiscal_abilities.makes_corrections {
        return Err(refused(SaleError::NotOnThisDevice));
    }
    let Some(receipt) = till_state.receipt() else { return Err(refused(SaleError::NoReceipt)) };
    // The return of a known sale gives its money back through the terminal or the account that paid.
    if receipt.opening().of.is_some() {
        return Err(refused(SaleError::NotOfAReturn));
    }
    if !receipt.tenders().is_empty() {
        return Err(refused(SaleError::PaymentBegun));
    }
    if till_state.status().linked.is_some() {
        return Err(refused(SaleError::ExchangeOpen));
    }
    let total = receipt.total();
    basis.check(till_state.now().date_naive()).map_err(refused)?;

    let permitted = till_state.permit_for(RightRequest::Right(TillRight::ResolveConflict), total).await?;
    till_state.commit(permitted.and(TillChanges::of(vec![JournalRecord::CorrectionDeclared(basis)]))).await?;
    Ok(till_state.due_reply())
}

impl TillState {
    /// Whether goods that are added now go to a customer now. Those of a correction went on the day that it corrects.
    pub(crate) fn is_selling_now(&self) -> bool {
        self.next_kind() == ReceiptKind::Sale && self.status().correction.is_none()
    }
}

/// A correction only reports what happened earlier, so it must not move money now.
pub(crate) fn require_plain_receipt(till_state: &TillState) -> Result<(), TillError> {
    if till_state.status().correction.is_some() { Err(refused(SaleError::CorrectionOpen)) } else { Ok(()) }
}
