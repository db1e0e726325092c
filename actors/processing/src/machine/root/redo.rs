//! Does again at a restored root what people and web shops had done there. Stores bring back only what concerns the
//! customers whom they know.

use crate::machine::book::space;
use domain::ids::OperatorNumber;
use program::recovery::RedoOutcome;

use super::{DeskAction, DeskError, DeskRequest, Root};
use crate::machine::InputTime;
use crate::machine::customer::{CardState, Customer};
use crate::machine::subordinate::till::PROVISIONAL;
use crate::rules::ledger::OperationId;

/// An import may have opened this many customers since the backup.
const OWNER_JUMP: u64 = 1_000_000;
/// What people had entered is done again within this time after the stores have reported.
const REDO_WITHIN_MS: u64 = 10 * 60_000;

impl Root {
    pub(crate) fn skip_owners(&mut self) {
        self.meta.next_owner += OWNER_JUMP;
        self.put_meta();
    }

    /// Whether a customer who is unknown may still come back.
    pub(super) fn awaits_redo(&self, now: InputTime) -> bool {
        self.meta.recovering || self.recovered_ms.is_some_and(|at_ms| now.moment.elapsed_ms < at_ms + REDO_WITHIN_MS)
    }

    /// Lets statements show an operation that is posted again at the time when it was made.
    pub(super) fn mark_origin(&mut self, operation: OperationId, at_ms: i64, now: InputTime) {
        self.mark_time(now);
        self.book.put(space::ORIGIN, &operation.0.to_be_bytes(), &at_ms);
    }

    /// Blocks whatever `later` has blocked. It unblocks nothing, so it need not wait for the stores.
    pub(crate) fn block_again(&mut self, later: &Customer) {
        if later.blocked && self.customer(later.owner).is_some_and(|known| !known.blocked) {
            self.update_customer(later.owner, |customer| customer.blocked = true).ok();
        }
        for card in later.cards.iter().filter(|card| card.state != CardState::Active) {
            self.set_card(&card.number, card.state).ok();
        }
    }

    /// Takes from `later` what people enter.
    pub(crate) fn edit_again(&mut self, later: &Customer) -> RedoOutcome {
        let is_done = match self.customer(later.owner) {
            // A store has brought back a state that is later still.
            Some(known) if known.erased || known.forward.is_some() => true,
            Some(_) => self.update_customer(later.owner, |known| copy_edits(later, known)).is_ok(),
            None if later.owner & PROVISIONAL != 0 => false,
            None => {
                self.meta.next_owner = self.meta.next_owner.max(later.owner + 1);
                self.put_meta();
                self.open_customer(Customer { home: 0, ..later.clone() }).is_ok()
            }
        };
        if !is_done {
            self.block_again(later);
        }
        RedoOutcome::done_if(is_done)
    }

    /// Returns whether the gift card is back. A store may have brought it back already, in a later state.
    pub(crate) fn issue_again(
        &mut self,
        card: &Customer,
        load: Option<&DeskRequest>,
        at_ms: i64,
        now: InputTime,
    ) -> bool {
        let exists = self.customer(card.owner).is_some() || self.edit_again(card) == RedoOutcome::Done;
        exists && load.is_none_or(|load| self.ask_again(load, at_ms, now) == RedoOutcome::Done)
    }

    fn has_posted(&self, operation: OperationId) -> bool {
        self.book.is_posted(operation.line(1))
    }

    /// `at_ms` is when it was first asked.
    pub(crate) fn ask_again(&mut self, request: &DeskRequest, at_ms: i64, now: InputTime) -> RedoOutcome {
        if self.has_posted(request.operation) {
            // A store's copy of a capture stands alone, and the hold may have been redone after it.
            if let DeskAction::Capture { hold, .. } = request.what {
                self.end_hold(hold.line(1), now);
            }
            return RedoOutcome::Done;
        }
        self.mark_origin(request.operation, at_ms, now);
        // A block that came after the payment is in force again already.
        self.is_redoing = true;
        let outcome = self.ask(request, now);
        self.is_redoing = false;
        match outcome {
            Err(DeskError::NotFree { .. }) => RedoOutcome::NotYet,
            outcome => RedoOutcome::done_if(outcome.is_ok()),
        }
    }

    /// Only corrections of balances are judged again. Whether a store is still lost is for people to say.
    pub(crate) fn judge_again(
        &mut self,
        operation: OperationId,
        by: &OperatorNumber,
        allow: bool,
        at_ms: i64,
        now: InputTime,
    ) -> RedoOutcome {
        let is_correction =
            self.requests.get(&operation).is_some_and(|approval| matches!(approval.what, DeskAction::Adjust { .. }));
        self.mark_origin(operation, at_ms, now);
        let is_judged = is_correction && self.judge(operation, by, allow, now).is_ok();
        RedoOutcome::done_if(is_judged || self.has_posted(operation))
    }
}

/// Overwrites `known` with `later`, except for the fields that the root maintains itself. No wallet is dropped.
fn copy_edits(later: &Customer, known: &mut Customer) {
    let mut edited = later.clone();
    edited.wallets.extend(known.wallets.iter().filter(|held| !later.has(held.wallet, held.asset)));
    *known = Customer {
        version: known.version,
        home: known.home,
        tier: known.tier.clone(),
        tier_since: known.tier_since,
        bought: known.bought,
        ..edited
    };
}
