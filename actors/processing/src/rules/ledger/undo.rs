//! Rolls back a chain: the state before each change, newest last.

use super::Ledger;
use super::account::Account;
use super::hold::Hold;
use super::id::TransferId;
use super::known::KnownTransfer;
use super::lots::Lots;

#[derive(Clone, Debug)]
pub(super) enum UndoRecord {
    Opened(u32),
    Account(u32, Account),
    Lots(u32, Lots),
    HoldOpened(TransferId),
    HoldEnded(TransferId, Hold),
    Known(TransferId, Option<KnownTransfer>),
}

impl Ledger {
    pub(super) fn record_undo(&mut self, record: impl FnOnce() -> UndoRecord) {
        if let Some(undo_log) = &mut self.undo_log {
            undo_log.push(record());
        }
    }

    pub(super) fn record_account_undo(&mut self, index: u32) {
        let Some(undo_log) = &mut self.undo_log else { return };
        let account = self.accounts[index as usize];
        undo_log.push(UndoRecord::Account(index, account));
        if let Some(lots) = self.lots.get(account.slot as usize) {
            undo_log.push(UndoRecord::Lots(account.slot, lots.clone()));
        }
    }

    pub(super) fn record_transfer_undo(&mut self, id: TransferId) {
        if let Some(undo_log) = &mut self.undo_log {
            undo_log.push(UndoRecord::Known(id, self.known.get(id).copied()));
        }
    }

    pub(super) fn undo(&mut self, undo_log: Vec<UndoRecord>) {
        for record in undo_log.into_iter().rev() {
            match record {
                UndoRecord::Opened(index) => self.take_back_account(index),
                UndoRecord::Account(index, account) => self.accounts[index as usize] = account,
                UndoRecord::Lots(slot, lots) => self.lots[slot as usize] = lots,
                UndoRecord::HoldOpened(id) => drop(self.holds.remove(id)),
                UndoRecord::HoldEnded(id, hold) => self.holds.insert(id, hold),
                UndoRecord::Known(id, known) => self.known.put_back(id, known),
            }
        }
    }
}
