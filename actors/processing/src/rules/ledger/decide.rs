//! What a transfer would do, or why it is refused. Read-only: nothing is changed here.

use super::Ledger;
use super::account::{Account, BLOCKED, CLOSED};
use super::ahead::AccountPositions;
use super::id::AccountId;
use super::known::HoldEnd;
use super::lots::{self, NO_LOTS, SLICES_MAX};
use super::transfer::{
    BALANCING, IMPORTED, LINKED, LedgerTime, LotSlice, PENDING, POST_PENDING, Posting, ResultCode, Transfer,
    VOID_PENDING,
};

const FLAGS: u16 = LINKED | PENDING | POST_PENDING | VOID_PENDING | BALANCING | IMPORTED;

/// What was decided, before it is carried out.
pub(super) struct TransferDecision {
    /// Not looked up when a hold ends.
    pub(super) places: AccountPositions,
    debit: AccountId,
    credit: AccountId,
    amount: i64,
    held: i64,
    slices: Vec<LotSlice>,
}

impl TransferDecision {
    pub(super) fn posting(self, request: &Transfer) -> Posting {
        let transfer =
            Transfer { debit: self.debit, credit: self.credit, amount: self.amount, slices: self.slices, ..*request };
        Posting { transfer, code: ResultCode::Created, asked: request.amount, held: self.held }
    }
}

pub(super) fn refused(request: &Transfer, code: ResultCode) -> Posting {
    Posting { transfer: Transfer { slices: Vec::new(), ..*request }, code, asked: request.amount, held: 0 }
}

impl Ledger {
    pub(super) fn decide(
        &self,
        request: &Transfer,
        places: AccountPositions,
        now: LedgerTime,
    ) -> Result<TransferDecision, ResultCode> {
        if flags_conflict(request) {
            return Err(ResultCode::FlagsConflict);
        }
        let is_new = !ends_hold(request);
        if request.amount < 0 || (request.amount == 0 && is_new) {
            return Err(ResultCode::AmountNotPositive);
        }
        if is_new { self.decide_new(request, places, now) } else { self.decide_end(request, now) }
    }

    fn decide_new(
        &self,
        request: &Transfer,
        places: AccountPositions,
        now: LedgerTime,
    ) -> Result<TransferDecision, ResultCode> {
        if request.debit == request.credit {
            return Err(ResultCode::AccountsSame);
        }
        if request.debit.asset() != request.credit.asset() {
            return Err(ResultCode::AssetsDiffer);
        }

        let debit = self.account_or_new(request.debit, places.debit()).ok_or(ResultCode::DebitNotFound)?;
        let credit = self.account_or_new(request.credit, places.credit()).ok_or(ResultCode::CreditNotFound)?;
        if debit.flags & CLOSED != 0 {
            return Err(ResultCode::DebitClosed);
        }
        if credit.flags & CLOSED != 0 {
            return Err(ResultCode::CreditClosed);
        }
        if debit.flags & BLOCKED != 0 {
            return Err(ResultCode::Blocked);
        }
        if !request.slices.is_empty() && !(slices_add_up(request) && (debit.has_lots() || credit.has_lots())) {
            return Err(ResultCode::SlicesWrong);
        }

        let (amount, slices) = if debit.has_lots() {
            self.take_lots(request, &debit, now)?
        } else {
            let amount = take_balance(request, &debit)?;
            let slices = if credit.has_lots() { make_lots(request, amount) } else { Vec::new() };
            (amount, slices)
        };
        let fits = |pending: i64, posted: i64| pending.checked_add(posted).and_then(|sum| sum.checked_add(amount));
        if fits(debit.debits_pending, debit.debits_posted).is_none()
            || fits(credit.credits_pending, credit.credits_posted).is_none()
        {
            return Err(ResultCode::Overflow);
        }
        Ok(TransferDecision { places, debit: request.debit, credit: request.credit, amount, held: 0, slices })
    }

    /// Wallets are opened by the directory; accounts of any other known kind are opened on first use.
    fn account_or_new(&self, id: AccountId, place: Option<u32>) -> Option<Account> {
        match place.or_else(|| self.index.get(&id).copied()) {
            Some(index) => Some(self.accounts[index as usize]),
            None => id.kind().filter(|kind| !kind.is_wallet()).map(|_| Account::new(id, 0)),
        }
    }

    fn take_lots(
        &self,
        request: &Transfer,
        debit: &Account,
        now: LedgerTime,
    ) -> Result<(i64, Vec<LotSlice>), ResultCode> {
        let lots = self.lots.get(debit.slot as usize).unwrap_or(&NO_LOTS);
        if !request.slices.is_empty() {
            let day = (request.flags & IMPORTED == 0).then_some(now.day);
            let slices = lots.named(&request.slices, day).ok_or(ResultCode::LotsMissing)?;
            return Ok((request.amount, slices));
        }
        let amount = match request.flags & BALANCING {
            0 => request.amount,
            _ => lots.available(now.day).min(request.amount),
        };
        let slices = lots.choose(amount, now.day).ok_or(ResultCode::ExceedsCredits)?;
        Ok((amount, slices))
    }

    fn decide_end(&self, request: &Transfer, now: LedgerTime) -> Result<TransferDecision, ResultCode> {
        let Some(hold) = self.holds.get(request.pending) else {
            return Err(match self.known_transfer(request.pending).map(|known| known.end) {
                Some(HoldEnd::Captured) => ResultCode::PendingAlreadyPosted,
                Some(HoldEnd::Voided) => ResultCode::PendingAlreadyVoided,
                Some(HoldEnd::TimedOut) => ResultCode::PendingExpired,
                None | Some(HoldEnd::NoHold | HoldEnd::Open | HoldEnd::Ended) => ResultCode::PendingNotFound,
            });
        };

        let differs = |named: AccountId, held: AccountId| named.0 != 0 && named != held;
        if differs(request.debit, hold.debit) || differs(request.credit, hold.credit) {
            return Err(ResultCode::PendingDiffers);
        }
        if hold.due_ms <= now.elapsed_ms && request.flags & IMPORTED == 0 {
            return Err(ResultCode::PendingExpired);
        }

        let amount = if request.amount == 0 { hold.amount } else { request.amount };
        if amount > hold.amount {
            return Err(ResultCode::ExceedsPending);
        }
        let captures = request.flags & POST_PENDING != 0;
        if !captures && amount != hold.amount {
            return Err(ResultCode::FlagsConflict);
        }

        let slices = if captures { lots::first_of(&hold.slices, amount) } else { Vec::new() };
        let slices_match =
            request.slices.is_empty() || (slices_add_up(request) && lots::in_order(&request.slices) == slices);
        if !slices_match {
            return Err(ResultCode::SlicesWrong);
        }
        let places = AccountPositions::UNKNOWN;
        Ok(TransferDecision { places, debit: hold.debit, credit: hold.credit, amount, held: hold.amount, slices })
    }
}

fn ends_hold(request: &Transfer) -> bool {
    request.flags & (POST_PENDING | VOID_PENDING) != 0
}

fn flags_conflict(request: &Transfer) -> bool {
    let flags = request.flags;
    let names_hold = request.pending.0 != 0;
    flags & !FLAGS != 0
        || (flags & (PENDING | POST_PENDING | VOID_PENDING)).count_ones() > 1
        || (ends_hold(request) && flags & BALANCING != 0)
        || ends_hold(request) != names_hold
        || (request.timeout_s != 0 && flags & PENDING == 0)
}

fn take_balance(request: &Transfer, debit: &Account) -> Result<i64, ResultCode> {
    if !debit.is_guarded() {
        return Ok(request.amount);
    }
    let free = debit.free();
    if i128::from(request.amount) <= free {
        return Ok(request.amount);
    }
    match i64::try_from(free) {
        Ok(free) if free > 0 && request.flags & BALANCING != 0 => Ok(free),
        _ => Err(ResultCode::ExceedsCredits),
    }
}

fn make_lots(request: &Transfer, amount: i64) -> Vec<LotSlice> {
    if !request.slices.is_empty() {
        return lots::first_of(&lots::in_order(&request.slices), amount);
    }
    let terms = request.lot;
    vec![LotSlice {
        expires_on: terms.expires_on,
        origin: request.id,
        activates_on: terms.activates_on,
        campaign: terms.campaign,
        amount,
    }]
}

/// Whether there are not too many slices, each above zero, and they add up to the amount.
fn slices_add_up(request: &Transfer) -> bool {
    let sum = request.slices.iter().map(|slice| i128::from(slice.amount)).sum::<i128>();
    request.slices.len() <= SLICES_MAX
        && request.slices.iter().all(|slice| slice.amount > 0)
        && sum == i128::from(request.amount)
}
