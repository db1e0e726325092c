//! Finds closed receipts by what a customer remembers of them, and prints papers of them.

use std::collections::BTreeSet;
use std::time::Duration;

use domain::customer::CustomerRecord;
use domain::ids::ReceiptId;
use link::requests::SearchReceiptsRpc;
use messages::v1::receipt::searching::{ReceiptQuery, ReceiptScope, STORE_NOT_SEARCHED};
use messages::v1::till::{TillError, TillReply};

use crate::customers;
use crate::returns::finding;
use crate::storage::store;
use crate::till::Till;
use crate::till_state::{TillState, read_error};
use crate::upstream::ask;

/// The cashier's next key waits this long.
const SEARCH_DEADLINE: Duration = Duration::from_secs(2);
/// The store may not have these yet.
const LATEST_RECEIPTS: u64 = 30;
/// A till that is cut off reads this many of its own.
const OWN_RECEIPTS_MAX: u64 = 2_000;
/// The receipts of so many customers who match the text are found.
const CUSTOMERS_MAX: usize = 20;

pub(crate) async fn search(till_state: &TillState, text: String, scope: ReceiptScope) -> Result<TillReply, TillError> {
    till_state.signed_on()?;
    let today = till_state.business_day().unwrap_or(till_state.today());
    let matching = customers::search(till_state, &text).await.map_err(read_error)?;
    let customers = matching.iter().take(CUSTOMERS_MAX).flat_map(CustomerRecord::receipt_numbers).collect();
    let query = ReceiptQuery { text, customers, scope, till: till_state.settings.till, today };
    // Practice must not lead to a real sale.
    let upstream = till_state.upstream.as_ref().filter(|_| !till_state.settings.training);
    let at_store = ask::<SearchReceiptsRpc>(upstream, &query, SEARCH_DEADLINE).await;

    let notes = Vec::from_iter(at_store.is_none().then(|| STORE_NOT_SEARCHED.to_owned()));
    let limit = if at_store.is_some() { LATEST_RECEIPTS } else { OWN_RECEIPTS_MAX };
    let mut receipts = store::last_closed(&till_state.database.reader, limit).await.map_err(read_error)?;
    receipts.extend(at_store.into_iter().flatten());
    let receipts = query.choose(receipts);
    let mut named = Vec::new();
    for number in BTreeSet::from_iter(receipts.iter().filter_map(|receipt| receipt.customer.as_deref())) {
        named.extend(customers::by_number(till_state, number).await.map_err(read_error)?);
    }
    Ok(TillReply { receipts: Some(receipts), customers: Some(named), notes, ..TillReply::default() })
}

impl Till {
    pub(crate) async fn print_copy(&mut self, of: ReceiptId) -> Result<TillReply, TillError> {
        let Till { till_state, devices, .. } = self;
        match store::receipt(&till_state.database.reader, of).await.map_err(read_error)? {
            Some(own) => devices.reprint(till_state, Some(own.sequence)).await,
            None => {
                let found = finding::sale(till_state, of).await?;
                devices.reprint_foreign(till_state, found.receipt).await
            }
        }
    }

    pub(crate) async fn print_gift_receipt(&mut self, of: ReceiptId) -> Result<TillReply, TillError> {
        let Till { till_state, devices, .. } = self;
        let found = finding::sale(till_state, of).await?;
        let slip = receipt_text::gift_slip(&till_state.section(), &found.receipt, &devices.paper(till_state));
        devices.print_slip(till_state, slip).await
    }
}
