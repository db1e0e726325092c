//! Lists every mistake that the entries of a shift leave room for, with what it would do to the drawer.
//!
//! The weights are judgement, not measurement. Only their order of size matters: an amount that is particular to one
//! entry says much more than a round one.

use super::{
    DrawerCause, DrawerCheck, DrawerCorrection, DrawerEntry, DrawerMistake, DrawerSale, TerminalInvolvement,
    WeightedCause,
};
use crate::money::Money;
use crate::tender::TenderKind;

/// The journal itself hints at the mistake.
const SUSPECT: u64 = 1_000;
const USUAL: u64 = 200;
const POSSIBLE: u64 = 60;
const RARE: u64 = 16;
/// A note is mistaken for one that is at most this many times larger or smaller.
const NOTE_RATIO_MAX: i64 = 10;
/// People move at least this many of the smallest notes or coins that divide the amount.
const ROUND_MOVE_PIECES_MIN: i64 = 2;

type Offer<'a> = &'a mut dyn FnMut(WeightedCause);

fn cause(mistake: DrawerMistake, amount: Money, weight: u64) -> WeightedCause {
    WeightedCause { cause: DrawerCause { mistake, amount, receipts: Vec::new(), correction: None }, weight }
}

impl WeightedCause {
    fn in_receipt(mut self, receipt: u64) -> WeightedCause {
        self.cause.receipts.push(receipt);
        self
    }

    fn corrected_by(mut self, correction: DrawerCorrection) -> WeightedCause {
        self.cause.correction = Some(correction);
        self
    }

    /// No cash moves: only the books follow what the drawer holds.
    fn booked(self) -> WeightedCause {
        let amount = self.cause.amount;
        self.corrected_by(DrawerCorrection::MoveCash(amount))
    }
}

pub(super) fn for_each(check: &DrawerCheck<'_>, entries: &[DrawerEntry], difference: Money, offer: Offer<'_>) {
    let mut previous = None;
    let mut last_move = None;
    for entry in entries {
        match entry {
            DrawerEntry::Sale(sale) => {
                of_tenders(sale, offer);
                of_change(sale, check.denominations, offer);
                let cash = sale.cash_given - sale.change;
                if matches!(previous, Some(&DrawerEntry::Sale(DrawerSale { total, .. })) if total == sale.total) {
                    offer(cause(DrawerMistake::SaleTwice, -cash, SUSPECT).in_receipt(sale.receipt));
                }
            }
            DrawerEntry::Refund { receipt, cash } => {
                offer(cause(DrawerMistake::RefundKept, *cash, POSSIBLE).in_receipt(*receipt));
            }
            DrawerEntry::Cancelled { receipt, total } => {
                offer(cause(DrawerMistake::CancelledButPaid, *total, USUAL).in_receipt(*receipt));
            }
            DrawerEntry::Moved(keyed) => {
                let is_at_once = previous == Some(entry);
                if last_move.replace(*keyed) == Some(*keyed) {
                    let weight = if is_at_once { SUSPECT } else { USUAL };
                    offer(cause(DrawerMistake::MovedTwice { keyed: *keyed }, -*keyed, weight).booked());
                }
                of_movement(*keyed, offer);
            }
            DrawerEntry::Float(keyed) => {
                for meant in mistyped_as(*keyed) {
                    let mistake = DrawerMistake::FloatMistyped { keyed: *keyed, meant };
                    offer(cause(mistake, meant - *keyed, POSSIBLE).booked());
                }
            }
            DrawerEntry::Counted { .. } => {}
        }
        previous = Some(entry);
    }
    of_count(check, offer);
    of_missing_movement(check, difference, offer);
}

fn of_tenders(sale: &DrawerSale, offer: Offer<'_>) {
    let cash = sale.cash_given - sale.change;
    let correct_to = |tender| DrawerCorrection::CorrectTender { receipt: sale.receipt, tender };
    if cash.is_positive() {
        let weight = match sale.terminal {
            TerminalInvolvement::SettledByHand => SUSPECT,
            // Whoever presses the wrong key presses it for the exact amount.
            TerminalInvolvement::NotConnected if sale.change.is_zero() => USUAL,
            TerminalInvolvement::Answered => POSSIBLE,
            TerminalInvolvement::NotAsked if sale.change.is_zero() => RARE,
            TerminalInvolvement::NotConnected | TerminalInvolvement::NotAsked => 1,
        };
        let candidate = cause(DrawerMistake::CashWasCard, -cash, weight).in_receipt(sale.receipt);
        // Correcting the tender would have a connected terminal charge the card again.
        let can_vouch = sale.terminal == TerminalInvolvement::NotConnected;
        offer(if can_vouch { candidate.corrected_by(correct_to(TenderKind::Card)) } else { candidate.booked() });
    }
    if sale.card_vouched.is_positive() {
        let candidate = cause(DrawerMistake::CardWasCash, sale.card_vouched, USUAL).in_receipt(sale.receipt);
        offer(candidate.corrected_by(correct_to(TenderKind::Cash)));
    }
}

fn of_change(sale: &DrawerSale, denominations: &[Money], offer: Offer<'_>) {
    if !sale.change.is_positive() {
        return;
    }
    offer(cause(DrawerMistake::ChangeKept, sale.change, RARE).in_receipt(sale.receipt));
    let keyed = sale.cash_given;
    if !denominations.contains(&keyed) {
        return;
    }
    let is_alike = |given: Money| given.max(keyed).minor() <= given.min(keyed).minor().saturating_mul(NOTE_RATIO_MAX);
    for &given in denominations {
        if given != keyed && given >= keyed - sale.change && is_alike(given) {
            // A customer who gets too little change usually says so.
            let weight = if given < keyed { USUAL } else { POSSIBLE };
            offer(cause(DrawerMistake::WrongNote { keyed, given }, given - keyed, weight).in_receipt(sale.receipt));
        }
    }
}

fn of_movement(keyed: Money, offer: Offer<'_>) {
    offer(cause(DrawerMistake::MovedWrongWay { keyed }, -keyed - keyed, USUAL).booked());
    for size in mistyped_as(keyed.abs()) {
        let meant = if keyed.is_negative() { -size } else { size };
        offer(cause(DrawerMistake::MoveMistyped { keyed, meant }, meant - keyed, USUAL).booked());
    }
}

fn of_count(check: &DrawerCheck<'_>, offer: Offer<'_>) {
    let mut recount = |candidate: WeightedCause| offer(candidate.corrected_by(DrawerCorrection::Recount));
    for &worth in check.denominations {
        let mistake = DrawerMistake::PiecesMiscounted { worth };
        for one in [worth, -worth] {
            recount(cause(mistake, one, USUAL));
            recount(cause(mistake, one + one, RARE));
        }
    }
    if !check.is_counted_by_pieces {
        for meant in mistyped_as(check.counted) {
            recount(cause(DrawerMistake::CountMistyped { meant }, check.counted - meant, USUAL));
        }
    }
}

/// Pickups and floats are whole notes, so the difference is rounded to a note that leaves only coins over.
fn of_missing_movement(check: &DrawerCheck<'_>, difference: Money, offer: Offer<'_>) {
    let size = difference.abs().minor();
    let coins = super::loose_coins(check.entries);
    let is_note = |worth: &i64| *worth > coins * 10 && worth.saturating_mul(ROUND_MOVE_PIECES_MIN) <= size + coins;
    let notes = check.denominations.iter().map(|worth| worth.minor()).filter(is_note);
    let mut rounded = notes.map(|note| (size + note / 2) / note * note);
    if let Some(round) = rounded.find(|round| (round - size).abs() <= coins) {
        let amount = Money::from_minor(round * difference.minor().signum());
        offer(cause(DrawerMistake::MoveNotKeyed, amount, POSSIBLE).booked());
    }
}

/// Returns the amounts that a slip of the finger turns into `keyed`: by a zero too many or too few, or by two digits
/// that change places.
fn mistyped_as(keyed: Money) -> Vec<Money> {
    let minor = keyed.minor();
    let mut meant = vec![minor.saturating_mul(10)];
    if minor % 10 == 0 {
        meant.push(minor / 10);
    }
    let mut place = 1;
    while place <= minor / 10 {
        let low = minor / place % 10;
        let high = minor / (place * 10) % 10;
        meant.push(minor + (low - high) * 9 * place);
        place *= 10;
    }
    meant.into_iter().filter(|meant| *meant != minor).map(Money::from_minor).collect()
}
