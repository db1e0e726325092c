//! Posting transfers (decide, apply, remember), and replaying stored postings.
//!
//! Invariants: `post` changes the books only through [`Ledger::carry_out`], which sees nothing but the posting and the
//! account of each leg, so that replay cannot differ. A chain that fails leaves the books as they were.

use super::Ledger;
use super::account::OVER_LIMIT;
use super::ahead::{AccountPositions, LOOK_AHEAD};
use super::decide::refused;
use super::hold::{Hold, NO_TIMEOUT};
use super::id::{AccountId, TransferId};
use super::known::{self, KnownTransfer};
use super::transfer::{
    LINKED, LedgerTime, PENDING, POST_PENDING, Posting, ResultCode, Transfer, TransferCode, VOID_PENDING,
};
use super::undo::UndoRecord;

impl Ledger {
    /// One code for each transfer, in order. Each `Created` and each permanent refusal adds a posting.
    pub fn post(&mut self, transfers: &[Transfer], now: LedgerTime, postings: &mut Vec<Posting>) -> Vec<ResultCode> {
        let mut codes = Vec::with_capacity(transfers.len());
        let mut places = Vec::with_capacity(transfers.len());
        while codes.len() < transfers.len() {
            let rest = &transfers[codes.len()..];
            let Some(last) = rest.iter().position(|transfer| transfer.flags & LINKED == 0) else {
                codes.extend(rest[1..].iter().map(|_| ResultCode::LinkedFailed));
                codes.push(ResultCode::LinkedChainOpen);
                break;
            };

            let start = codes.len();
            let end = codes.len() + last + 1;
            if end > places.len() {
                let ahead = end.max(start + LOOK_AHEAD).min(transfers.len());
                self.look_ahead(&transfers[places.len()..ahead], &mut places);
            }
            if last == 0 {
                let code = self.try_one(&rest[0], places[start], now, postings);
                codes.push(code.unwrap_or_else(|code| self.refuse(&rest[0], code, postings)));
            } else {
                self.post_chain(&rest[..=last], &places[start..end], now, postings, &mut codes);
            }
        }
        codes
    }

    /// `Ok` if it is posted, now or earlier; otherwise the reason why not.
    fn try_one(
        &mut self,
        request: &Transfer,
        places: AccountPositions,
        now: LedgerTime,
        postings: &mut Vec<Posting>,
    ) -> Result<ResultCode, ResultCode> {
        if request.id == TransferId::NONE {
            return Err(ResultCode::IdZero);
        }
        if let Some(known) = self.known.get(request.id) {
            let code = known.repeat_result(request);
            return if code.is_posted() { Ok(code) } else { Err(code) };
        }
        let decision = self.decide(request, places, now)?;
        let places = decision.places;
        let posting = decision.posting(request);
        self.carry_out(&posting, places, now.elapsed_ms);
        postings.push(posting);
        Ok(ResultCode::Created)
    }

    fn refuse(&mut self, request: &Transfer, code: ResultCode, postings: &mut Vec<Posting>) -> ResultCode {
        if code.is_for_ever() {
            let posting = refused(request, code);
            self.remember(&posting);
            postings.push(posting);
        }
        code
    }

    fn post_chain(
        &mut self,
        chain: &[Transfer],
        places: &[AccountPositions],
        now: LedgerTime,
        postings: &mut Vec<Posting>,
        codes: &mut Vec<ResultCode>,
    ) {
        let first_code = codes.len();
        let first_posting = postings.len();
        self.undo_log = Some(Vec::new());
        let mut failed = None;
        for (request, places) in chain.iter().zip(places) {
            match self.try_one(request, *places, now, postings) {
                Ok(code) => codes.push(code),
                Err(code) => {
                    failed = Some((request, code));
                    break;
                }
            }
        }

        let undo_log = self.undo_log.take().unwrap_or_default();
        if let Some((request, code)) = failed {
            self.undo(undo_log);
            postings.truncate(first_posting);
            let failed_index = codes.len();
            for code in codes[first_code..].iter_mut().filter(|code| **code == ResultCode::Created) {
                *code = ResultCode::LinkedFailed;
            }
            codes.resize(first_code + chain.len(), ResultCode::LinkedFailed);
            codes[failed_index] = self.refuse(request, code, postings);
        }
    }

    /// Applies a stored posting, which gives the same state that `post` left.
    pub fn apply(&mut self, posting: &Posting, now_elapsed_ms: u64) {
        if posting.code == ResultCode::Created {
            self.carry_out(posting, AccountPositions::UNKNOWN, now_elapsed_ms);
        } else {
            self.remember(posting);
        }
    }

    fn carry_out(&mut self, posting: &Posting, places: AccountPositions, elapsed_ms: u64) {
        let debit = places.debit().unwrap_or_else(|| self.place(posting.transfer.debit));
        let credit = places.credit().unwrap_or_else(|| self.place(posting.transfer.credit));
        self.debit_leg(posting, debit, elapsed_ms);
        self.credit_leg(posting, credit);
        self.remember(posting);
    }

    /// Like `apply`, for accounts loaded from pages of different blocks: a leg that is already in its page is skipped.
    pub fn replay(&mut self, posting: &Posting, block: u64, elapsed_ms: u64) {
        if posting.code == ResultCode::Created {
            let debit = self.place(posting.transfer.debit);
            let credit = self.place(posting.transfer.credit);
            if block > self.as_of(debit) {
                self.debit_leg(posting, debit, elapsed_ms);
            }
            if block > self.as_of(credit) {
                self.credit_leg(posting, credit);
            }
        }
        self.remember(posting);
    }

    /// Make `known` answer for this posting without changing the books. After a hold that has ended, also restore what
    /// ended it: otherwise a capture of that hold is answered with `PendingNotFound`.
    pub fn remember(&mut self, posting: &Posting) {
        let transfer = &posting.transfer;
        let is_hold = posting.code == ResultCode::Created && transfer.flags & PENDING != 0;
        let open = is_hold && self.holds.get(transfer.id).is_some();
        self.record_transfer_undo(transfer.id);
        self.known.insert(transfer.id, KnownTransfer::of(posting, known::end_of(posting, open)));
        if posting.code == ResultCode::Created
            && let Some((hold, end)) = known::ends(transfer)
        {
            self.record_transfer_undo(hold);
            self.known.end(hold, end);
        }
    }

    /// The ids known so far become old: [`Ledger::forget_old`] forgets them all at once.
    ///
    /// # Panics
    /// If there are old ids that were not forgotten.
    pub fn begin_age(&mut self) {
        self.known.begin_age();
    }

    /// Forgotten ids are on the shell's disk: it must restore them before it posts them again. Open holds stay known.
    pub fn forget_old(&mut self) {
        self.known.forget_old(self.holds.iter().map(|(id, _)| id));
    }

    /// Void a hold because it timed out. A hold that is not open is left alone.
    pub fn expire(&mut self, hold: TransferId, now: LedgerTime, postings: &mut Vec<Posting>) {
        let Some(open) = self.holds.get(hold) else { return };
        let id = hold.timed_out();
        let code = TransferCode::HoldExpired;
        let transfer = Transfer {
            pending: hold,
            flags: VOID_PENDING,
            reference: open.reference,
            ..Transfer::plain(id, code, open.debit, open.credit, open.amount)
        };
        let posting = Posting { asked: open.amount, held: open.amount, code: ResultCode::Created, transfer };
        self.apply(&posting, now.elapsed_ms);
        postings.push(posting);
    }

    pub(super) fn place(&mut self, id: AccountId) -> u32 {
        match self.index.get(&id) {
            Some(index) => *index,
            None => self.add_account(id),
        }
    }

    fn debit_leg(&mut self, posting: &Posting, index: u32, elapsed_ms: u64) {
        self.record_account_undo(index);
        let transfer = &posting.transfer;
        let account = &mut self.accounts[index as usize];
        let slot = account.slot as usize;
        match transfer.flags & (PENDING | POST_PENDING | VOID_PENDING) {
            0 => {
                account.debits_posted += transfer.amount;
                if let Some(lots) = self.lots.get_mut(slot) {
                    lots.take(&transfer.slices);
                }
            }
            PENDING => {
                account.debits_pending += transfer.amount;
                if let Some(lots) = self.lots.get_mut(slot) {
                    lots.pin(&transfer.slices);
                }
                self.open_hold(transfer, elapsed_ms);
            }
            ends => {
                account.debits_pending -= posting.held;
                if ends == POST_PENDING {
                    account.debits_posted += transfer.amount;
                }
                if account.flags & OVER_LIMIT != 0 {
                    account.mark_over_limit();
                }
                let hold = self.holds.remove(transfer.pending);
                if let Some(lots) = self.lots.get_mut(slot) {
                    lots.unpin(hold.as_ref().map_or(&[], |hold| &hold.slices));
                    lots.take(&transfer.slices);
                }
                if let Some(hold) = hold {
                    self.record_undo(|| UndoRecord::HoldEnded(transfer.pending, hold));
                }
            }
        }
    }

    fn open_hold(&mut self, transfer: &Transfer, elapsed_ms: u64) {
        let due_ms = match transfer.timeout_s {
            0 => NO_TIMEOUT,
            seconds => elapsed_ms.saturating_add(u64::from(seconds) * 1000),
        };
        let hold = Hold {
            debit: transfer.debit,
            credit: transfer.credit,
            amount: transfer.amount,
            due_ms,
            reference: transfer.reference,
            slices: transfer.slices.clone(),
        };
        self.holds.insert(transfer.id, hold);
        self.record_undo(|| UndoRecord::HoldOpened(transfer.id));
    }

    fn credit_leg(&mut self, posting: &Posting, index: u32) {
        self.record_account_undo(index);
        let transfer = &posting.transfer;
        let account = &mut self.accounts[index as usize];
        match transfer.flags & (PENDING | POST_PENDING | VOID_PENDING) {
            PENDING => {
                account.credits_pending += transfer.amount;
                return;
            }
            VOID_PENDING => {
                account.credits_pending -= posting.held;
                return;
            }
            POST_PENDING => account.credits_pending -= posting.held,
            _ => {}
        }
        account.credits_posted += transfer.amount;
        if account.flags & OVER_LIMIT != 0 {
            account.mark_over_limit();
        }
        if let Some(lots) = self.lots.get_mut(account.slot as usize) {
            lots.add(&transfer.slices);
        }
    }
}
