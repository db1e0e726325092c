//! Explains why a counted drawer differs from what the till expects.
//!
//! Each usual mistake changes the drawer by an amount that follows from the shift's own entries. A mistake is a
//! candidate if that amount is the difference, give or take a few coins. Candidates are ranked by how often cashiers
//! make such a mistake and by how well the amount fits. Two mistakes in one count are not told apart.

mod candidates;

use serde::{Deserialize, Serialize};

use crate::money::Money;
use crate::tender::TenderKind;

/// A cashier reads no further than this.
pub const CAUSES_MAX: usize = 3;
/// A cause that fits many receipts names the latest ones.
const RECEIPTS_NAMED_MAX: usize = 3;
/// An amount that fits exactly is this many times likelier than one that is off by a few coins.
const EXACT_FIT: u64 = 20;
/// Ten receipts that fit are likelier than one, but not ten times.
const FURTHER_RECEIPT_SHARE: u64 = 8;

/// Something that has happened to the drawer. A shift is a list of these, oldest first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DrawerEntry {
    Float(Money),
    /// The amount is negative for cash that was taken out.
    Moved(Money),
    Sale(DrawerSale),
    Refund {
        receipt: u64,
        cash: Money,
    },
    Cancelled {
        receipt: u64,
        total: Money,
    },
    Counted {
        over_short: Money,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrawerSale {
    pub receipt: u64,
    pub total: Money,
    /// The cashier has keyed that the customer gave this much cash.
    pub cash_given: Money,
    pub change: Money,
    /// The cashier has vouched for this much by card, without a terminal's approval.
    pub card_vouched: Money,
    pub terminal: TerminalInvolvement,
}

/// Says what the till's own card terminal had to do with a sale.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TerminalInvolvement {
    /// The till has none, so it cannot know what a terminal beside it did.
    #[default]
    NotConnected,
    NotAsked,
    Answered,
    /// Its answer was lost, and a person decided that it had not charged the card.
    SettledByHand,
}

pub struct DrawerCheck<'a> {
    pub entries: &'a [DrawerEntry],
    pub counted: Money,
    /// It is negative if cash is missing.
    pub over_short: Money,
    pub is_counted_by_pieces: bool,
    pub denominations: &'a [Money],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DrawerMistake {
    /// A sale was keyed as cash, but a card paid it.
    CashWasCard,
    CardWasCash,
    /// Change was given for the note `keyed`, but the customer had handed over `given`.
    WrongNote {
        keyed: Money,
        given: Money,
    },
    ChangeKept,
    RefundKept,
    SaleTwice,
    CancelledButPaid,
    /// The amounts of movements are negative for cash that was taken out.
    MovedTwice {
        keyed: Money,
    },
    MovedWrongWay {
        keyed: Money,
    },
    MoveMistyped {
        keyed: Money,
        meant: Money,
    },
    FloatMistyped {
        keyed: Money,
        meant: Money,
    },
    MoveNotKeyed,
    /// One or two pieces of this worth were counted too many or too few.
    PiecesMiscounted {
        worth: Money,
    },
    CountMistyped {
        meant: Money,
    },
}

/// This makes the till's books agree with what happened, once somebody has checked that it did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DrawerCorrection {
    CorrectTender {
        receipt: u64,
        tender: TenderKind,
    },
    /// The amount is negative for cash that is booked out.
    MoveCash(Money),
    Recount,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawerCause {
    pub mistake: DrawerMistake,
    /// It would make the drawer differ by this much.
    pub amount: Money,
    /// The mistake may be in any of these receipts. The likeliest comes first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub receipts: Vec<u64>,
    /// Money that a customer has taken away cannot be corrected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub correction: Option<DrawerCorrection>,
}

/// A cause with a weight that says how usual it is, compared with the others.
struct WeightedCause {
    cause: DrawerCause,
    weight: u64,
}

/// Returns up to [`CAUSES_MAX`] causes, the likeliest first. The time grows in step with the entries.
pub fn likely_causes(check: &DrawerCheck<'_>) -> Vec<DrawerCause> {
    if check.over_short.is_zero() {
        return Vec::new();
    }
    let mut fitting = fitting_causes(check, check.entries, check.over_short);

    // What an earlier count has found missing is old news, so the rest must have happened since.
    let is_count = |entry: &DrawerEntry| matches!(entry, DrawerEntry::Counted { .. });
    let last_trade = check.entries.iter().rposition(|entry| !is_count(entry)).unwrap_or_default();
    if let Some(at) = check.entries[..last_trade].iter().rposition(is_count)
        && let DrawerEntry::Counted { over_short: earlier } = check.entries[at]
        && earlier != check.over_short
    {
        if earlier.is_zero() {
            fitting.clear();
        }
        fitting.extend(fitting_causes(check, &check.entries[at..], check.over_short - earlier));
    }
    best_causes(fitting)
}

fn fitting_causes(check: &DrawerCheck<'_>, entries: &[DrawerEntry], difference: Money) -> Vec<WeightedCause> {
    let coins = loose_coins(check.entries).min(difference.abs().minor() / 10);
    let mut fitting = Vec::new();
    candidates::for_each(check, entries, difference, &mut |mut candidate| {
        match (difference - candidate.cause.amount).abs().minor() {
            0 => candidate.weight *= EXACT_FIT,
            off if off <= coins => {}
            _ => return,
        }
        fitting.push(candidate);
    });
    fitting
}

/// Returns how much a drawer is off on a good day, in minor units: a twentieth of a typical sale, in any currency.
fn loose_coins(entries: &[DrawerEntry]) -> i64 {
    let total = |entry: &DrawerEntry| if let DrawerEntry::Sale(sale) = entry { Some(sale.total) } else { None };
    let mut totals = Vec::from_iter(entries.iter().filter_map(total));
    totals.sort_unstable();
    totals.get(totals.len() / 2).map_or(0, |median| median.minor() / 20)
}

/// The same mistake in several receipts becomes one cause.
fn best_causes(mut fitting: Vec<WeightedCause>) -> Vec<DrawerCause> {
    fitting.reverse();
    fitting.sort_by_key(|candidate| std::cmp::Reverse(candidate.weight));
    let mut merged: Vec<WeightedCause> = Vec::new();
    for candidate in fitting {
        let Some(known) = merged.iter_mut().find(|known| known.cause.mistake == candidate.cause.mistake) else {
            merged.push(candidate);
            continue;
        };
        let receipts = &mut known.cause.receipts;
        if receipts.len() < RECEIPTS_NAMED_MAX && !candidate.cause.receipts.iter().any(|it| receipts.contains(it)) {
            known.weight += candidate.weight / FURTHER_RECEIPT_SHARE;
            receipts.extend(candidate.cause.receipts);
        }
    }
    merged.sort_by_key(|candidate| std::cmp::Reverse(candidate.weight));
    merged.into_iter().take(CAUSES_MAX).map(|candidate| candidate.cause).collect()
}
