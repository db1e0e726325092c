//! Reads from the journal what has happened to the drawer in the open shift.

use std::collections::{HashMap, HashSet};

use db::Executor;
use domain::drawer::{DrawerEntry, DrawerSale, TerminalInvolvement};
use domain::ids::ReceiptId;
use domain::money::Money;
use domain::receipt::{ReceiptEvent, ReceiptKind};
use domain::tender::TenderKind;
use messages::v1::receipt::Receipt;
use messages::v1::till::CashMoveShown;
use sea_orm::DbErr;

use crate::counter::Devices;
use crate::storage::records;
use crate::storage::store::{self, EndedReceipt};
use crate::till_state::TillState;
use crate::till_status::{FiscalOperation, JournalRecord};

const KINDS: [&str; 7] =
    ["opening_shift", "moving_cash", "device_done", "counted", "receipt_opened", "terminal_asked", "conflict_settled"];
const PAGE_ROWS: u64 = 500;

/// A receipt is a place in the order of things until its end has been read.
enum ShiftStep {
    Entry(DrawerEntry),
    Moved(CashMoveShown),
    Receipt { sequence: u64, terminal: TerminalInvolvement },
}

/// Returns nothing if the journal cannot be read: the count itself must not fail for that.
pub(crate) async fn shift_entries(till_state: &TillState, devices: &Devices) -> Vec<DrawerEntry> {
    let has_terminal = devices.counter_view().has_card_terminal;
    let terminal = if has_terminal { TerminalInvolvement::NotAsked } else { TerminalInvolvement::NotConnected };
    let reader = &till_state.database.reader;
    let read = async { with_receipts(reader, read_steps(reader, terminal).await?).await };
    read.await.inspect_err(|error| tracing::error!(%error, "the shift's journal cannot be read")).unwrap_or_default()
}

/// Returns nothing if the journal cannot be read. The shift's totals have their sums.
pub(crate) async fn cash_moves(till_state: &TillState) -> Vec<CashMoveShown> {
    let steps = read_steps(&till_state.database.reader, TerminalInvolvement::default()).await.unwrap_or_default();
    steps.into_iter().filter_map(|step| if let ShiftStep::Moved(moved) = step { Some(moved) } else { None }).collect()
}

async fn read_steps(reader: &dyn Executor, terminal: TerminalInvolvement) -> Result<Vec<ShiftStep>, DbErr> {
    let mut from = store::last_shift_opening(reader).await?.unwrap_or_default();
    let mut steps = Vec::new();
    let mut begun = None;
    loop {
        let page = store::entries_of_kinds(reader, &KINDS, from, PAGE_ROWS).await?;
        let Some(last) = page.last() else { return Ok(steps) };
        from = last.sequence + 1;
        for entry in &page {
            match (records::record(entry)?, steps.last_mut()) {
                (JournalRecord::DeviceBegun(operation), _) => begun = Some(operation.operation),
                (JournalRecord::DeviceDone { .. }, _) => match begun.take() {
                    Some(FiscalOperation::OpenShift { float, .. }) => {
                        steps.push(ShiftStep::Entry(DrawerEntry::Float(float)));
                    }
                    Some(FiscalOperation::MoveCash { amount, reason, kind }) => {
                        steps.push(ShiftStep::Moved(CashMoveShown { kind, amount, reason }));
                    }
                    Some(FiscalOperation::CloseShift { .. }) | None => {}
                },
                (JournalRecord::Counted { over_short, .. }, _) => {
                    steps.push(ShiftStep::Entry(DrawerEntry::Counted { over_short }));
                }
                (JournalRecord::Receipt(ReceiptEvent::Opened(opening)), _) => {
                    steps.push(ShiftStep::Receipt { sequence: opening.sequence, terminal });
                }
                (JournalRecord::Receipt(ReceiptEvent::TerminalAsked(_)), Some(ShiftStep::Receipt { terminal, .. }))
                    if *terminal != TerminalInvolvement::SettledByHand =>
                {
                    *terminal = TerminalInvolvement::Answered;
                }
                (JournalRecord::ConflictSettled { made: false, .. }, Some(ShiftStep::Receipt { terminal, .. }))
                    if *terminal == TerminalInvolvement::Answered =>
                {
                    *terminal = TerminalInvolvement::SettledByHand;
                }
                _ => {}
            }
        }
    }
}

async fn with_receipts(reader: &dyn Executor, steps: Vec<ShiftStep>) -> Result<Vec<DrawerEntry>, DbErr> {
    let sequence =
        |step: &ShiftStep| if let ShiftStep::Receipt { sequence, .. } = step { Some(*sequence) } else { None };
    let mut after = steps.iter().find_map(sequence).map_or(u64::MAX, |first| first.saturating_sub(1));
    let mut entries_by_receipt = HashMap::new();
    let mut sales_by_uid = HashMap::new();
    let mut undone = HashSet::new();
    loop {
        let page = store::ended_after(reader, after, PAGE_ROWS).await?;
        let Some(last) = page.last() else { break };
        after = last.receipt.sequence;
        for ended in page {
            let receipt = &ended.receipt;
            sales_by_uid.insert(receipt.uid, (receipt.sequence, receipt.total));
            // A sale that was returned whole, as by a correction of its tender, has left nothing in the drawer.
            let corrected_deposit = receipt.order.as_ref().and_then(|order| order.corrects).map(ReceiptId);
            if let Some((sale, total)) = receipt.of.or(corrected_deposit).and_then(|of| sales_by_uid.get(&of))
                && *total == receipt.total
                && ended.is_closed()
            {
                undone.insert(*sale);
            }
            entries_by_receipt.extend(entry_of(&ended).map(|entry| (receipt.sequence, entry)));
        }
    }

    let entry = |step| match step {
        ShiftStep::Entry(entry) => Some(entry),
        ShiftStep::Moved(moved) => Some(DrawerEntry::Moved(moved.amount)),
        ShiftStep::Receipt { sequence, .. } if undone.contains(&sequence) => None,
        ShiftStep::Receipt { sequence, terminal } => Some(match entries_by_receipt.remove(&sequence)? {
            DrawerEntry::Sale(sale) => DrawerEntry::Sale(DrawerSale { terminal, ..sale }),
            other => other,
        }),
    };
    Ok(steps.into_iter().filter_map(entry).collect())
}

fn entry_of(ended: &EndedReceipt) -> Option<DrawerEntry> {
    let receipt = &ended.receipt;
    let cash = vouched(receipt, TenderKind::Cash);
    match receipt.kind {
        ReceiptKind::Sale if ended.is_closed() => Some(DrawerEntry::Sale(DrawerSale {
            receipt: receipt.sequence,
            total: receipt.total,
            cash_given: cash,
            change: receipt.change,
            card_vouched: vouched(receipt, TenderKind::Card),
            terminal: TerminalInvolvement::default(),
        })),
        ReceiptKind::Return if ended.is_closed() => Some(DrawerEntry::Refund { receipt: receipt.sequence, cash }),
        ReceiptKind::Sale if ended.kind == "cancelled" => {
            Some(DrawerEntry::Cancelled { receipt: receipt.sequence, total: receipt.total })
        }
        ReceiptKind::Sale | ReceiptKind::Return => None,
    }
}

/// Adds up the tenders of one kind that only the cashier's word stands for.
fn vouched(receipt: &Receipt, kind: TenderKind) -> Money {
    receipt.tenders.iter().filter(|paid| paid.tender == kind && paid.proof.is_none()).map(|paid| paid.amount).sum()
}
