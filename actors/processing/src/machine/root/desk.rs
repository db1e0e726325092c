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
use crate::machine::{InputTime, NodeId, ROOT};
use crate::rules::ledger::transfer::{
    Day, LotSlice, LotTerms, PENDING, POST_PENDING, ResultCode, Transfer, TransferCode, VOID_PENDING,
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
    pub fn ask(&mut self, asked: &DeskRequest, now: InputTime) -> Result<DeskOutcome, DeskError> {
        if asked.operation.0 == 0 || asked.operation.0 & 0xF != 0 {
            return Err(DeskError::NoOperation);
        }
        if !asked.what.needs_two() {
            return self.carry(asked.operation, &asked.what, asked.reference, now);
        }
        self.check_reason(&asked.what)?;
        if let Some(known) = self.requests.get(&asked.operation) {
            let same = known.what == asked.what && known.by == asked.by;
            return match same {
                true => Ok(DeskOutcome::Waits { operation: asked.operation }),
                false => Err(DeskError::Refused(ResultCode::ExistsWithDifferentTerms)),
            };
        }
        let request = PendingApproval {
            operation: asked.operation,
            day: now.moment.day,
            wall_ms: now.wall_ms,
            by: asked.by.clone(),
            what: asked.what.clone(),
            state: RequestState::Waits,
        };
        self.put_request(request);
        Ok(DeskOutcome::Waits { operation: asked.operation })
    }

    /// The second person's decision.
    pub fn judge(
        &mut self,
        operation: OperationId,
        by: &OperatorNumber,
        allow: bool,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        let waits = self.requests.get(&operation).filter(|request| request.state == RequestState::Waits);
        let mut request = waits.cloned().ok_or(DeskError::NoRequest)?;
        if allow && request.by == *by {
            return Err(DeskError::SamePerson);
        }
        if !allow {
            request.state = RequestState::Refused { by: by.clone() };
            self.put_request(request);
            return Ok(DeskOutcome::Posted { operation, code: ResultCode::AlreadyFailed, amount: 0 });
        }
        let done = self.carry(operation, &request.what, 0, now)?;
        request.state = RequestState::Done { by: by.clone() };
        self.put_request(request);
        Ok(done)
    }

    fn put_request(&mut self, request: PendingApproval) {
        self.book.put(space::REQUEST, &request.operation.0.to_be_bytes(), &request);
        self.requests.insert(request.operation, request);
    }

    fn check_reason(&self, what: &DeskAction) -> Result<(), DeskError> {
        match what {
            DeskAction::Adjust { reason, .. }
            | DeskAction::WriteOff { reason, .. }
            | DeskAction::Fence { reason, .. } => {
                let fits = !reason.trim().is_empty() && reason.len() <= REASON_BYTES_MAX;
                if fits { Ok(()) } else { Err(DeskError::Reason) }
            }
            _ => Ok(()),
        }
    }

    fn carry(
        &mut self,
        operation: OperationId,
        what: &DeskAction,
        reference: u128,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        let line = operation.line(1);
        match what {
            DeskAction::TopUp { account, amount, .. } | DeskAction::Give { account, amount, .. } => {
                self.may_move(*account, *amount, false, line)?;
            }
            DeskAction::Spend { account, amount } | DeskAction::Hold { account, amount, .. } => {
                self.may_spend(*account, *amount, line, now)?;
            }
            DeskAction::Give2 { from, to, amount } => {
                self.may_spend(*from, *amount, line, now)?;
                self.may_move(*to, *amount, false, line)?;
            }
            DeskAction::Adjust { account, amount, .. } => {
                let sum = amount.checked_abs().ok_or(DeskError::AmountNotPositive)?;
                self.may_move(*account, sum, true, line)?;
            }
            DeskAction::Capture { .. } | DeskAction::Void { .. } => {}
            DeskAction::WriteOff { store, .. } => {
                if !self.peers.contains_key(store) {
                    return Err(DeskError::NoStore);
                }
                self.recovered(*store, now);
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
        let Some(mut transfer) = transfer_of(what, line, reference) else {
            return Ok(DeskOutcome::Posted { operation, code: ResultCode::Created, amount: 0 });
        };
        let loads = matches!(what, DeskAction::TopUp { lot: None, .. } | DeskAction::Give2 { .. });
        if loads && is_gift(transfer.credit) && self.book.ledger.known_transfer(line).is_none() {
            let amount = transfer.amount;
            let expires_on = self.check_gift_load(Some(transfer.credit), amount, now.moment.day)?;
            if !transfer.debit.has_lots() {
                // A slice, not the transfer's terms: a repeat on a later day must still be the same transfer.
                transfer.slices.push(LotSlice {
                    expires_on,
                    origin: line,
                    activates_on: Day::MIN,
                    campaign: PAID_FOR,
                    amount,
                });
            }
        }
        self.carry_transfer(operation, transfer, now)
    }

    fn carry_transfer(
        &mut self,
        operation: OperationId,
        mut transfer: Transfer,
        now: InputTime,
    ) -> Result<DeskOutcome, DeskError> {
        // Expired lots cannot be spent here, unlike in movements imported from stores.
        transfer.flags &= !crate::rules::ledger::transfer::IMPORTED;
        let code = self.post(transfer, now);
        if !code.is_posted() {
            return Err(DeskError::Refused(code));
        }
        let amount = self.book.ledger.known_transfer(operation.line(1)).map_or(0, |known| known.amount);
        if code == ResultCode::Created {
            let posted = self.book.last_posting().expect("it was just posted").transfer.clone();
            self.send_backup_copy(&posted);
            self.apply_terms_at_desk(&posted, now);
            for wallet in [posted.debit, posted.credit] {
                if wallet.kind().is_some_and(AccountKind::is_wallet) {
                    self.came_in(wallet, now);
                    self.send_gift_balance(wallet, ROOT);
                }
            }
        }
        Ok(DeskOutcome::Posted { operation, code, amount })
    }

    /// Send a backup copy of a transfer made at the root to the customer's home store.
    pub(super) fn send_backup_copy(&mut self, posted: &Transfer) {
        if posted.flags & PENDING != 0 {
            return;
        }
        let wallets =
            [posted.credit, posted.debit].map(|id| id.kind().is_some_and(AccountKind::is_wallet).then_some(id));
        let home = wallets.iter().flatten().next().and_then(|wallet| self.people.get(wallet.owner()));
        let home = home.map(|customer| customer.home).filter(|home| *home != 0);
        let mut copy = posted.clone();
        if copy.flags & POST_PENDING != 0 {
            // A capture is copied as a standalone movement that names its hold.
            copy.flags = 0;
        }
        copy.flags |= crate::rules::ledger::transfer::IMPORTED;
        let copied = RootNotice::Copy { transfers: vec![copy.clone()] };
        let told = home.and_then(|home| Some((home, self.send_numbered_notice(home, &copied)?)));
        if wallets.iter().flatten().count() == wallets.len() {
            self.arrived(copy, told);
        }
    }

    /// A repeated operation skips these checks: it passed them the first time, and the ledger answers it.
    fn may_move(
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
        if !account.kind().is_some_and(AccountKind::is_wallet) {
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
    fn may_spend(
        &mut self,
        account: AccountId,
        amount: i64,
        line: TransferId,
        now: InputTime,
    ) -> Result<(), DeskError> {
        self.may_move(account, amount, false, line)?;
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
            (peer.row.recover, peer.row.doubtful) = (false, false);
        }
        self.put_peer(store);
        self.quarantine(store, u32::MAX, now);
        let is_spent = |kind: AccountKind| kind.is_wallet() && kind != AccountKind::BonusPending;
        for wallet in self.book.accounts(|account| account.id.kind().is_some_and(is_spent)) {
            let part = self.book.ledger.available(wallet, now.moment.day).min(self.policy.standing_max);
            if part > 0 {
                let about: [&[u8]; 3] = [b"retire", &store.to_le_bytes(), &wallet.0.to_le_bytes()];
                let id = crate::machine::derived(now, &about).line(1);
                let to = wallet.at(AccountKind::Quarantine, store);
                self.post(Transfer::plain(id, TransferCode::Fence, wallet, to, part), now);
            }
        }
        self.end_recovery(now);
    }
}

/// The transfer for a request; `None` if the request itself moves nothing.
pub(super) fn transfer_of(what: &DeskAction, line: TransferId, reference: u128) -> Option<Transfer> {
    let web = |asset: u32| AccountId::house(AccountKind::Redeemed, asset, 0, 0);
    let moves = |code, debit, credit, amount| movement(line, code, debit, credit, amount, reference);
    let with_lot = |lot: &Option<LotTerms>, transfer| Transfer { lot: lot.unwrap_or(LotTerms::NONE), ..transfer };
    let none = AccountId(0);
    Some(match what {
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
