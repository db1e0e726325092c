//! Journals an operation on a shift as begun, has the fiscal device perform it, and journals it as done. Without a fiscal
//! device both entries are one commit.

use crate::counter::settlement::SettlementTime;

use chrono::{DateTime, FixedOffset};
use domain::money::Money;
use domain::receipt::{FiscalBaseline, FiscalProof};
use domain::sale_error::SaleError;
use messages::v1::document::{CashMoved, Document, ShiftClosed, ShiftOpened};
use messages::v1::till::{TillError, TillReply};

use crate::counter::{Devices, device_error, fiscal};
use crate::shift::operations::print_report;
use crate::storage::store::TillChanges;
use crate::storage::wire;
use crate::till_state::{TillState, refused};
use crate::till_status::{BegunOperation, FiscalOperation, JournalRecord};

pub(crate) async fn begin_operation(
    till_state: &mut TillState,
    devices: &mut Devices,
    operation: FiscalOperation,
) -> Result<TillReply, TillError> {
    if !till_state.is_fiscal() {
        let is_closing = matches!(operation, FiscalOperation::CloseShift { .. });
        let totals = if is_closing { Some(Box::new(devices.terminal_totals(till_state).await)) } else { None };
        let baseline = FiscalBaseline { device: String::new(), last_document: 0 };
        let begun = BegunOperation { operation, baseline, drawer: Money::ZERO, at: till_state.now(), devices: totals };
        return Box::pin(end_operation(till_state, devices, begun, None)).await;
    }

    let baseline = fiscal::baseline(&mut *devices.fiscal).await.map_err(device_error)?;
    let counted = devices.fiscal.totals().await.map_err(device_error)?;
    let totals = match operation {
        FiscalOperation::CloseShift { .. } => Some(Box::new(devices.totals(till_state, &baseline, &counted).await)),
        _ => None,
    };
    let begun =
        BegunOperation { operation, baseline, drawer: counted.cash_in_drawer, at: till_state.now(), devices: totals };
    till_state.commit(TillChanges::of(vec![JournalRecord::DeviceBegun(begun)])).await?;
    finish_operation(till_state, devices).await
}

/// Performs the pending operation, or finds that the device already has.
pub(crate) async fn finish_operation(
    till_state: &mut TillState,
    devices: &mut Devices,
) -> Result<TillReply, TillError> {
    let Some(begun) = till_state.status().begun.clone() else { return Err(refused(SaleError::NothingWaits)) };
    if !till_state.is_fiscal() {
        // The device was removed while the till waited for it.
        return end_operation(till_state, devices, begun, None).await;
    }
    let name = till_state.operator_name();
    match fiscal::perform(&mut *devices.fiscal, &begun, &name).await {
        Ok(sign) => end_operation(till_state, devices, begun, sign).await,
        Err(failure) => Err(devices.record_failure(till_state, failure).await),
    }
}

/// A supervisor says whether the device did it.
pub(crate) async fn settle_operation(
    till_state: &mut TillState,
    devices: &mut Devices,
    begun: BegunOperation,
    made: bool,
    reason: String,
) -> Result<TillReply, TillError> {
    if !made {
        till_state.commit(TillChanges::of(vec![JournalRecord::DeviceGivenUp { reason }])).await?;
        return Ok(TillReply::default());
    }
    let state = devices.fiscal.state().await.map_err(device_error)?;
    let found = devices.fiscal.find_document(state.last_document).await.map_err(device_error)?;
    let sign = found.map(|document| FiscalProof {
        device: state.device,
        number: document.number,
        sign: document.sign,
        url: None,
    });
    end_operation(till_state, devices, begun, sign).await
}

async fn end_operation(
    till_state: &mut TillState,
    devices: &mut Devices,
    begun: BegunOperation,
    sign: Option<FiscalProof>,
) -> Result<TillReply, TillError> {
    let at = till_state.now();
    let is_on_paper = till_state.has_fiscal_printer();
    let is_journalled = till_state.status().begun.is_some();
    let mut records = if is_journalled { Vec::new() } else { vec![JournalRecord::DeviceBegun(begun.clone())] };
    records.push(JournalRecord::DeviceDone { at, sign });
    let mut reply = TillReply::default();
    if let FiscalOperation::CloseShift { open_checks, .. } = &begun.operation {
        reply.open_checks.clone_from(open_checks);
    }
    let document = operation_document(till_state, begun, at)?;

    let changes = TillChanges { records, documents: vec![document.clone()], ..TillChanges::default() };
    if let Err(error) = till_state.commit(changes).await {
        return Err(if is_journalled { devices.wait(till_state, error.to_string().into()) } else { error });
    }
    devices.trouble = None;
    devices.silent = None;

    match document {
        Document::CashMoved(moved) if !is_on_paper => devices.queue_cash_slip(till_state, &moved),
        Document::ShiftClosed(closed) => {
            if is_on_paper {
                devices.print_open_checks(till_state, &reply.open_checks).await;
            } else {
                reply.printout =
                    Some(print_report(till_state, devices, &closed.totals, Some(&closed), &reply.open_checks).await);
            }
            reply.over_short = Some(closed.over_short);
            reply.totals = Some(Box::new(closed.totals));
            Box::pin(devices.settle_terminals(till_state, SettlementTime::AtClosing)).await;
        }
        _ => {}
    }
    Ok(reply)
}

/// Builds the document that reports an operation to the store, from the state before the operation is applied.
fn operation_document(
    till_state: &TillState,
    begun: BegunOperation,
    at: DateTime<FixedOffset>,
) -> Result<Document, TillError> {
    let store = till_state.settings.store.clone();
    let till = till_state.settings.till;
    let status = till_state.status();
    let signed_on = status.operator.as_ref().map(|operator| &operator.number);
    let document = match begun.operation {
        FiscalOperation::OpenShift { operator, float, business_day, .. } => Document::ShiftOpened(ShiftOpened {
            store,
            till,
            shift: status.next_shift(),
            business_day: business_day.unwrap_or_else(|| at.date_naive()),
            at,
            operator: operator.number,
            float,
        }),
        FiscalOperation::MoveCash { amount, reason, kind } => {
            let shift = till_state.shift()?;
            let operator = signed_on.unwrap_or(&shift.operator).clone();
            Document::CashMoved(CashMoved { store, till, shift: shift.number, at, operator, amount, reason, kind })
        }
        FiscalOperation::CloseShift { counted, pieces, not_counted, approver, cards, handover, .. } => {
            let shift = till_state.shift()?;
            let operator = signed_on.unwrap_or(&shift.operator).clone();
            let over_short = shift.over_short(counted);
            let totals = wire::totals(shift, till_state.head());
            let opened_by = Some(shift.operator.clone()).filter(|opener| *opener != operator);
            Document::ShiftClosed(Box::new(ShiftClosed {
                store,
                till,
                at,
                operator,
                counted,
                over_short,
                totals,
                pieces,
                not_counted,
                approver,
                devices: begun.devices,
                cards,
                handover,
                opened_by,
            }))
        }
    };
    Ok(document)
}
