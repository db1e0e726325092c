//! Operations made directly at the root: top-ups, web shop holds, transfers between customers and two-person
//! corrections. The caller supplies the operation id, which makes them idempotent.

use domain::ids::OperatorNumber;
use domain::loyalty::gift::GiftRefusal;
use serde::{Deserialize, Serialize};

use super::terms::{PAID_FOR, is_gift};
use super::{Root, people::PeopleError};
use crate::machine::book::space;
use crate::machine::customer::pending_of;
use crate::machine::log::RootNotice;
use crate::machine::subordinate::movement;
use crate::machine::{InputTime, NodeId, ROOT, derived};
use crate::rules::ledger::transfer::{
    Day, IMPORTED, LotSlice, LotTerms, PENDING, POST_PENDING, ResultCode, Transfer, TransferCode, VOID_PENDING,
};
use crate::rules::ledger::{AccountId, AccountKind, OperationId, TransferId};

pub const REASON_BYTES_MAX: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DeskAction {
    /// Credit a wallet with money that was paid elsewhere. The rules of gift cards apply unless `lot` is given, as for
    /// an opening balance.
    TopUp {
        account: AccountId,
        amount: i64,
        tender: u64,
        lot: Option<LotTerms>,
    },
    /// Points of a campaign.
    Give {
        account: AccountId,
        amount: i64,
        campaign: u32,
        lot: Option<LotTerms>,
    },
    /// Pay at once.
    Spend {
        account: AccountId,
        amount: i64,
    },
    Hold {
        account: AccountId,
        amount: i64,
        timeout_s: u32,
    },
    /// Without an amount, the whole hold is captured.
    Capture {
        hold: OperationId,
        amount: Option<i64>,
    },
    Void {
        hold: OperationId,
    },
    /// From one customer to another, of the same programme or currency.
    Give2 {
        from: AccountId,
        to: AccountId,
        amount: i64,
    },
    /// A correction: an amount above zero goes to the customer.
    Adjust {
        account: AccountId,
        amount: i64,
        reason: String,
    },
    /// Stop waiting for a lost store's tills, which will never report, and release its quarantine.
    WriteOff {
        store: NodeId,
        reason: String,
    },
    /// Declare a store lost.
    Fence {
        store: NodeId,
        reason: String,
    },
}

impl DeskAction {
    /// Whether a second person must approve it.
    pub fn needs_two(&self) -> bool {
        matches!(self, DeskAction::Adjust { .. } | DeskAction::WriteOff { .. } | DeskAction::Fence { .. })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeskRequest {
    pub operation: OperationId,
    pub by: OperatorNumber,
    pub reference: u128,
    pub what: DeskAction,
}

/// A request that needs a second person. It stays on record after the decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingApproval {
    pub operation: OperationId,
    pub day: Day,
    pub wall_ms: i64,
    pub by: OperatorNumber,
    pub what: DeskAction,
    pub state: RequestState,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestState {
    Waits,
    Done { by: OperatorNumber },
    Refused { by: OperatorNumber },
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeskError {
    #[error(transparent)]
    People(#[from] PeopleError),
    #[error(transparent)]
    Gift(#[from] GiftRefusal),
    #[error("{0}")]
    Refused(ResultCode),
    #[error("the account does not have that much free: {free} are free, and stores were asked to return the rest")]
    NotFree { free: i64 },
    #[error("an amount above zero is needed")]
    AmountNotPositive,
    #[error("the account is not a customer's wallet")]
    NoWallet,
    #[error("the customer is blocked or closed")]
    Blocked,
    #[error("another person must allow it")]
    SamePerson,
    #[error("there is no such request, or it was judged")]
    NoRequest,
    #[error("a reason is needed, at most {REASON_BYTES_MAX} bytes long")]
    Reason,
    #[error("the store is not known")]
    NoStore,
    #[error("the root was restored and waits for stores to report: try again later")]
    Recovering,
    #[error("the operation has no number")]
    NoOperation,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DeskOutcome {
    Posted {
        operation: OperationId,
        code: ResultCode,
        amount: i64,
    },
    /// Waits for a second person.
    Waits {
        operation: OperationId,
    },
}

impl Root {
    pub fn requests(&self) -> impl Iterator<Item = &PendingApproval> {
        self.requests.values()
    }

    /// Execute the request, or queue it for a second person's approval.
    pub fn ask(&mut self, request: &DeskRequest, now: InputTime) -> Result<DeskOutcome, DeskError> {
        if request.operation.0 == 0 || request.operation.0 & 0xF != 0 {
            return Err(DeskError::NoOperation);
        }
        if !request.what.needs_two() {
            return self.execute(request.operation, &request.what, request.reference, now);
        }

        self.check_reason(&request.what)?;
        if let Some(known) = self.requests.get(&request.operation) {
            let same = known.what == request.what && known.by == request.by;
            return if same {
                Ok(DeskOutcome::Waits { operation: request.operation })
            } else {
                Err(DeskError::Refused(ResultCode::ExistsWithDifferentTerms))
            };
        }

        let approval = PendingApproval {
            operation: request.operation,
            day: now.moment.day,
            wall_ms: now.wall_ms,
            by: request.by.clone(),
            what: request.what.clone(),
            state: RequestState::Waits,
        };
        self.put_request(approval);
        Ok(DeskOutcome::Waits { operation: request.operation })
    }

    /// The second person's decision.
    pub fn judge(
        &mut self,
        operation: OperationId,
        by: &OperatorNumber,
        allow: bool,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        let waiting = self.requests.get(&operation).filter(|request| request.state == RequestState::Waits);
        let mut request = waiting.cloned().ok_or(DeskError::NoRequest)?;
        if allow && request.by == *by {
            return Err(DeskError::SamePerson);
        }
        if !allow {
            request.state = RequestState::Refused { by: by.clone() };
            self.put_request(request);
            return Ok(DeskOutcome::Posted { operation, code: ResultCode::AlreadyFailed, amount: 0 });
        }

        let outcome = self.execute(operation, &request.what, 0, now)?;
        request.state = RequestState::Done { by: by.clone() };
        self.put_request(request);
        Ok(outcome)
    }

    fn put_request(&mut self, request: PendingApproval) {
        self.book.put(space::REQUEST, &request.operation.0.to_be_bytes(), &request);
        self.requests.insert(request.operation, request);
    }

    fn check_reason(&self, action: &DeskAction) -> Result<(), DeskError> {
        match action {
            DeskAction::Adjust { reason, .. }
            | DeskAction::WriteOff { reason, .. }
            | DeskAction::Fence { reason, .. } => {
                let fits = !reason.trim().is_empty() && reason.len() <= REASON_BYTES_MAX;
                if fits { Ok(()) } else { Err(DeskError::Reason) }
            }
            _ => Ok(()),
        }
    }

    fn execute(
        &mut self,
        operation: OperationId,
        action: &DeskAction,
        reference: u128,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        let line = operation.line(1);
        self.prepare(action, line, now)?;
        let Some(mut transfer) = transfer_of(action, line, reference) else {
            return Ok(DeskOutcome::Posted { operation, code: ResultCode::Created, amount: 0 });
        };

        let is_load = matches!(action, DeskAction::TopUp { lot: None, .. } | DeskAction::Give2 { .. });
        if is_load && is_gift(transfer.credit) && self.book.ledger.known_transfer(line).is_none() {
            self.apply_gift_rules(&mut transfer, now.shown_day)?;
        }
        self.post_at_desk(operation, transfer, now)
    }

    /// Checks an action that moves money. An action on a store has no transfer, so it takes effect here.
    fn prepare(&mut self, action: &DeskAction, line: TransferId, now: InputTime) -> Result<(), DeskError> {
        match action {
            DeskAction::TopUp { account, amount, .. } | DeskAction::Give { account, amount, .. } => {
                self.check_movement(*account, *amount, false, line)?;
            }
            DeskAction::Spend { account, amount } | DeskAction::Hold { account, amount, .. } => {
                self.check_spending(*account, *amount, line, now)?;
            }
            DeskAction::Give2 { from, to, amount } => {
                self.check_spending(*from, *amount, line, now)?;
                self.check_movement(*to, *amount, false, line)?;
            }
            DeskAction::Adjust { account, amount, .. } => {
                let sum = amount.checked_abs().ok_or(DeskError::AmountNotPositive)?;
                self.check_movement(*account, sum, true, line)?;
            }
            DeskAction::Capture { .. } | DeskAction::Void { .. } => {}
            DeskAction::WriteOff { store, .. } => {
                if !self.peers.contains_key(store) {
                    return Err(DeskError::NoStore);
                }
                self.release_quarantine(*store, now);
            }
            DeskAction::Fence { store, .. } => {
                let peer = self.peers.get(store).ok_or(DeskError::NoStore)?;
                if peer.row.synced != self.meta.epoch {
                    self.retire(*store, now);
                } else {
                    self.fence(*store, 0, now);
                }
            }
        }
        Ok(())
    }

    fn apply_gift_rules(&self, load: &mut Transfer, day: Day) -> Result<(), GiftRefusal> {
        let amount = load.amount;
        let expires_on = self.check_gift_load(Some(load.credit), amount, day)?;
        if !load.debit.has_lots() {
            // The day goes into a slice, not the terms: a repeat on a later day must still be the same transfer.
            load.slices.push(LotSlice {
                expires_on,
                origin: load.id,
                activates_on: Day::MIN,
                campaign: PAID_FOR,
                amount,
            });
        }
        Ok(())
    }

    fn post_at_desk(
        &mut self,
        operation: OperationId,
        mut transfer: Transfer,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        // Expired lots cannot be spent here, unlike in movements imported from stores.
        transfer.flags &= !IMPORTED;
        let code = self.post(transfer, now);
        if !code.is_posted() {
            return Err(DeskError::Refused(code));
        }

        let amount = self.book.ledger.known_transfer(operation.line(1)).map_or(0, |known| known.amount);
        if code == ResultCode::Created {
            let posted = self.book.last_posting().expect("it was just posted").transfer.clone();
            self.send_backup_copy(&posted, now);
            self.apply_terms_at_desk(&posted, now);
            for wallet in [posted.debit, posted.credit] {
                if wallet.is_wallet() {
                    self.after_credit(wallet, now);
                    self.send_gift_balance(wallet, ROOT, now);
                }
            }
        }
        Ok(DeskOutcome::Posted { operation, code, amount })
    }

    /// Send a backup copy of a transfer made at the root to the customer's home store.
    pub(super) fn send_backup_copy(&mut self, posted: &Transfer, now: InputTime) {
        if posted.flags & PENDING != 0 {
            return;
        }
        let wallet = [posted.credit, posted.debit].into_iter().find(|account| account.is_wallet());
        let customer = wallet.and_then(|wallet| self.people.get(wallet.owner()));
        let home = customer.map(|customer| customer.home).filter(|home| *home != 0);

        let mut copy = posted.clone();
        if copy.flags & POST_PENDING != 0 {
            // A capture is copied as a standalone movement that names its hold.
            copy.flags = 0;
        }
        copy.flags |= IMPORTED;

        let notice = RootNotice::Copy { transfers: vec![copy.clone()], at_ms: Some(now.wall_ms) };
        let sent_to = home.and_then(|home| Some((home, self.send_numbered_notice(home, &notice)?)));
        if posted.credit.is_wallet() && posted.debit.is_wallet() {
            self.record_arrival(copy, sent_to);
        }
    }

    /// A repeated operation skips these checks: it passed them the first time, and the ledger answers it.
    fn check_movement(
        &mut self,
        account: AccountId,
        amount: i64,
        also_blocked: bool,
        line: TransferId,
    ) -> Result<(), DeskError> {
        if self.book.ledger.known_transfer(line).is_some() {
            return Ok(());
        }
        if amount <= 0 {
            return Err(DeskError::AmountNotPositive);
        }
        if !account.is_wallet() {
            return Err(DeskError::NoWallet);
        }
        if self.meta.recovering {
            return Err(DeskError::Recovering);
        }

        let owner = account.owner();
        let customer = self.people.get(owner).ok_or(PeopleError::Unknown(owner))?;
        let mut own = customer.wallets.iter().map(|held| customer.account(held.wallet, held.asset));
        if !own.any(|own| own == account || pending_of(own) == Some(account)) {
            return Err(DeskError::NoWallet);
        }
        if (customer.blocked || customer.closed) && !also_blocked && !self.is_redoing {
            return Err(DeskError::Blocked);
        }
        self.open_wallet(account);
        Ok(())
    }

    /// If too little is free and stores hold rights, recall the rights and tell the caller to retry.
    fn check_spending(
        &mut self,
        account: AccountId,
        amount: i64,
        line: TransferId,
        now: InputTime,
    ) -> Result<(), DeskError> {
        self.check_movement(account, amount, false, line)?;
        if self.book.ledger.known_transfer(line).is_some() {
            return Ok(());
        }
        if self.is_redeemed_once(account) && self.book.ledger.holds(account).next().is_some() {
            return Err(DeskError::Refused(ResultCode::ExceedsCredits));
        }
        let free = self.book.ledger.available(account, now.moment.day);
        if free < amount && self.ask_back(account, ROOT) > 0 {
            return Err(DeskError::NotFree { free });
        }
        Ok(())
    }

    /// Give up a store that can no longer sync; its number is never reused. Its grants since the backup are unknown, so
    /// the most that it could have held of each wallet is quarantined.
    fn retire(&mut self, store: NodeId, now: InputTime) {
        if let Some(peer) = self.peers.get_mut(&store) {
            peer.row.retired = true;
            peer.row.recover = false;
            peer.row.doubtful = false;
        }
        self.put_peer(store);
        self.quarantine(store, u32::MAX, now);

        let is_spent = |kind: AccountKind| kind.is_wallet() && kind != AccountKind::BonusPending;
        for wallet in self.book.accounts(|account| account.id.kind().is_some_and(is_spent)) {
            let part = self.book.ledger.available(wallet, now.moment.day).min(self.policy.standing_max);
            if part > 0 {
                let subject: [&[u8]; 3] = [b"retire", &store.to_le_bytes(), &wallet.0.to_le_bytes()];
                let id = derived(now, &subject).line(1);
                let to = wallet.at(AccountKind::Quarantine, store);
                self.post(Transfer::plain(id, TransferCode::Fence, wallet, to, part), now);
            }
        }
        self.end_recovery(now);
    }
}

/// The transfer for a request; `None` if the request itself moves nothing.
pub(super) fn transfer_of(action: &DeskAction, line: TransferId, reference: u128) -> Option<Transfer> {
    let web = |asset: u32| AccountId::house(AccountKind::Redeemed, asset, 0, 0);
    let moves = |code, debit, credit, amount| movement(line, code, debit, credit, amount, reference);
    let with_lot = |lot: &Option<LotTerms>, transfer| Transfer { lot: lot.unwrap_or(LotTerms::NONE), ..transfer };
    let none = AccountId(0);
    Some(match action {
        DeskAction::TopUp { account, amount, tender, lot } => {
            let from = AccountId::house(AccountKind::TenderIn, account.asset(), 0, *tender);
            with_lot(lot, moves(TransferCode::TopUp, from, *account, *amount))
        }
        DeskAction::Give { account, amount, campaign, lot } => {
            let from = AccountId::house(AccountKind::Expense, account.asset(), 0, u64::from(*campaign));
            with_lot(lot, moves(TransferCode::Accrue, from, *account, *amount))
        }
        DeskAction::Spend { account, amount } => moves(TransferCode::Purchase, *account, web(account.asset()), *amount),
        DeskAction::Hold { account, amount, timeout_s } => {
            let hold = moves(TransferCode::Hold, *account, web(account.asset()), *amount);
            Transfer { flags: PENDING, timeout_s: *timeout_s, ..hold }
        }
        DeskAction::Capture { hold, amount } => {
            let capture = moves(TransferCode::Capture, none, none, amount.unwrap_or(0));
            Transfer { flags: POST_PENDING, pending: hold.line(1), ..capture }
        }
        DeskAction::Void { hold } => {
            let void = moves(TransferCode::Void, none, none, 0);
            Transfer { flags: VOID_PENDING, pending: hold.line(1), ..void }
        }
        DeskAction::Give2 { from, to, amount } => moves(TransferCode::PersonToPerson, *from, *to, *amount),
        DeskAction::Adjust { account, amount, .. } => {
            let house = AccountId::house(AccountKind::Adjustment, account.asset(), 0, 0);
            let (from, to) = if *amount > 0 { (house, *account) } else { (*account, house) };
            moves(TransferCode::ManualAdjustment, from, to, amount.checked_abs()?)
        }
        DeskAction::WriteOff { .. } | DeskAction::Fence { .. } => return None,
    })
}
