//! Timed work: activating points, expiring lots and holds. It runs in small steps so as not to delay requests.

use runtime::clock::TrustedTime;

use super::Root;
use crate::machine::subordinate::movement;
use crate::machine::{InputTime, ROOT, day_of, derived};
use crate::rules::ledger::transfer::{Day, LotSlice, Transfer, TransferCode};
use crate::rules::ledger::{AccountId, AccountKind, TransferId};

/// Limits per turn on accounts scanned, lots moved and holds expired. They keep a turn to a few milliseconds.
const ACCOUNTS_PER_TURN: u32 = 20_000;
const LOTS_PER_TURN: usize = 2_000;
const DUE_MAX: usize = 1_024;

/// The daily pass over all accounts.
#[derive(Debug, Default)]
pub(super) struct DailyPass {
    /// The day for which it is done, or being done.
    day: Option<Day>,
    next: u32,
    /// Lots expire and become active only up to this day. Nothing does before the first tick.
    trusted_day: Option<Day>,
    /// What has expired before this day is written off.
    write_off_day: Day,
}

impl Root {
    /// Do what is due. Call it about once a second, and again at once while it returns true: there is more to do.
    pub fn tick(&mut self, now: InputTime, trusted: TrustedTime) -> bool {
        self.pass.trusted_day = Some(day_of(trusted.day()));
        if std::mem::replace(&mut self.pass.write_off_day, day_of(trusted.settled_day())) != self.pass.write_off_day {
            self.pass.next = 0;
        }
        for hold in self.book.ledger.due(now.moment, DUE_MAX) {
            self.book.expire(hold, now);
        }
        self.wants.retain(|_, wants| wants.iter().any(|want| want.until_ms > now.moment.elapsed_ms));
        if self.meta.recovering {
            return false;
        }
        self.report_late_debts(now);
        self.continue_daily_pass(now)
    }

    fn continue_daily_pass(&mut self, now: InputTime) -> bool {
        let today = self.settled_day(now);
        if self.pass.day != today {
            self.pass.day = today;
            self.pass.next = 0;
        }

        let end = self.pass.next.saturating_add(ACCOUNTS_PER_TURN);
        let mut lots = 0;
        while self.pass.next < end {
            let Some(account) = self.book.ledger.at(self.pass.next) else { return false };
            let id = account.id;
            if id.is_wallet() && id.has_lots() {
                lots += self.move_due_lots(id, now);
            }
            self.pass.next += 1;
            if lots >= LOTS_PER_TURN {
                break;
            }
        }
        true
    }

    fn settled_day(&self, now: InputTime) -> Option<Day> {
        self.pass.trusted_day.map(|trusted| trusted.min(now.moment.day))
    }

    /// Activate or expire the account's due lots, and return how many moved.
    fn move_due_lots(&mut self, account: AccountId, now: InputTime) -> usize {
        let Some(today) = self.settled_day(now) else { return 0 };
        if account.kind() == Some(AccountKind::BonusPending) {
            let active = AccountId::wallet(AccountKind::Bonus, account.asset(), account.owner());
            let due: Vec<LotSlice> = self
                .book
                .ledger
                .lots(account)
                .map(|lot| lot.slice)
                .filter(|slice| slice.activates_on <= today)
                .collect();
            let lots = due.len();
            if !self.move_slices(account, active, TransferCode::Activate, due, now) {
                return 0;
            }
            self.after_credit(active, now);
            return lots;
        }

        self.renew(account, now);
        let expired = self.book.ledger.expired_lots(account, today.min(self.pass.write_off_day));
        let lots = expired.len();
        let breakage = AccountId::house(AccountKind::Breakage, account.asset(), 0, 0);
        if self.move_slices(account, breakage, TransferCode::LotExpire, expired, now) { lots } else { 0 }
    }

    /// Puts the lots of a write-off back. A repeat changes nothing.
    pub(crate) fn give_back(&mut self, write_off: &Transfer, now: InputTime) {
        let wallet = write_off.debit;
        let amount = write_off.slices.iter().map(|slice| slice.amount).sum();
        let id = given_back_id(write_off);
        let mut transfer = movement(id, TransferCode::Reversal, write_off.credit, wallet, amount, 0);
        transfer.slices.clone_from(&write_off.slices);
        if !self.book.is_posted(id) && self.post(transfer, now).is_posted() {
            self.mark_time(now);
            self.after_credit(wallet, now);
            self.send_gift_balance(wallet, ROOT, now);
        }
    }

    /// Also expire or activate lots that a store returned after the daily pass.
    pub(super) fn expire_now(&mut self, account: AccountId, now: InputTime) {
        if account.has_lots() {
            self.move_due_lots(account, now);
        }
    }

    pub(super) fn move_slices(
        &mut self,
        from: AccountId,
        to: AccountId,
        code: TransferCode,
        slices: Vec<LotSlice>,
        now: InputTime,
    ) -> bool {
        let amount: i64 = slices.iter().map(|slice| slice.amount).sum();
        if amount == 0 || (to.is_wallet() && !self.open_wallet(to)) {
            return false;
        }

        let moved = self.book.ledger.account(from).map_or(0, |account| account.debits_posted);
        let subject: [&[u8]; 3] = [b"day", &from.0.to_le_bytes(), &moved.to_le_bytes()];
        let mut transfer = movement(derived(now, &subject).line(1), code, from, to, amount, 0);
        transfer.slices = slices;
        self.post(transfer, now).is_posted()
    }
}

pub(crate) fn given_back_id(write_off: &Transfer) -> TransferId {
    write_off.id.operation().line(2)
}
