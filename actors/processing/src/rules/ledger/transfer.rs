//! Requests to the ledger, its answers, and the postings that are stored.

use serde::{Deserialize, Serialize};
use strum::{FromRepr, VariantArray};

use super::id::{AccountId, TransferId};

/// Days since 1970-01-01. A business day, not a clock.
pub type Day = i32;

/// A lot that never expires.
pub const NEVER: Day = Day::MAX;

/// The time of a request, as the node sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LedgerTime {
    /// Monotonic milliseconds of this node since some start; never from a wall clock.
    pub elapsed_ms: u64,
    /// The business day, by which lots activate and expire.
    pub day: Day,
}

/// What a transfer is for. Values are kept for ever: never reuse one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, FromRepr, VariantArray)]
#[serde(rename_all = "snake_case")]
#[repr(u16)]
pub enum TransferCode {
    TopUp = 100,
    GiftActivate = 110,
    GiftLoad = 120,
    Hold = 200,
    Capture = 201,
    Void = 202,
    HoldExpired = 203,
    Purchase = 210,
    Refund = 211,
    Reversal = 212,
    AccruePending = 300,
    Activate = 301,
    Clawback = 302,
    LotExpire = 303,
    ManualAdjustment = 304,
    Welcome = 305,
    Referral = 306,
    Accrue = 307,
    /// Lots leave a wallet and come back with a later last day.
    Renew = 308,
    Burn = 310,
    LeaseGrant = 400,
    LeaseReturn = 401,
    Fence = 402,
    QuarantineSpend = 403,
    QuarantineRelease = 404,
    LateSpend = 405,
    PersonToPerson = 500,
    MergeMove = 510,
    UnmergeMove = 511,
    Close = 520,
    Settle = 600,
}

impl TransferCode {
    pub const ALL: [TransferCode; TransferCode::VARIANTS.len()] = *Self::VARIANTS.first_chunk().expect("same length");
}

/// All or nothing with the transfer after it.
pub const LINKED: u16 = 1;
/// Hold the amount; a later transfer captures or voids it.
pub const PENDING: u16 = 1 << 1;
/// Capture the hold `pending`: the amount, at most what was held; zero: all of it. The rest is free again.
pub const POST_PENDING: u16 = 1 << 2;
/// Release the hold `pending`.
pub const VOID_PENDING: u16 = 1 << 3;
/// Move as much of the amount as the debit account has (maybe less, but not nothing).
pub const BALANCING: u16 = 1 << 4;
/// Take the lots as given, expired or not: another node's decision is not reviewed.
pub const IMPORTED: u16 = 1 << 5;

/// A part of a lot. Lots keep their origin wherever they go.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LotSlice {
    /// The last day on which it can be spent, or [`NEVER`].
    pub expires_on: Day,
    /// The accrual that made the lot. Ids grow with time, so the older of two lots goes first.
    pub origin: TransferId,
    /// The first day on which it can be spent.
    pub activates_on: Day,
    pub campaign: u32,
    /// Minor units, above zero.
    pub amount: i64,
}

/// How a new lot is made, when a credit brings no slices.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LotTerms {
    pub activates_on: Day,
    pub expires_on: Day,
    pub campaign: u32,
}

impl LotTerms {
    /// Usable at once and for ever.
    pub const NONE: LotTerms = LotTerms { activates_on: Day::MIN, expires_on: NEVER, campaign: 0 };
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    pub id: TransferId,
    pub debit: AccountId,
    pub credit: AccountId,
    /// Minor units, at least zero (zero only with `POST_PENDING` or `VOID_PENDING`).
    pub amount: i64,
    /// The hold that this transfer captures or voids, if any. The accounts may then be left at zero.
    pub pending: TransferId,
    pub code: TransferCode,
    pub flags: u16,
    /// For a hold; zero: it does not time out.
    pub timeout_s: u32,
    pub lot: LotTerms,
    /// What it belongs to: a receipt, a document.
    pub reference: u128,
    /// Exactly these parts of the debit account's lots or, if it has no lots, the lots that the credit account gets (a
    /// refund puts back what was taken). Empty: the ledger chooses, starting with the first to expire.
    pub slices: Vec<LotSlice>,
}

impl Transfer {
    /// A transfer that is posted at once, from lots that the ledger chooses, without a reference.
    pub fn plain(id: TransferId, code: TransferCode, debit: AccountId, credit: AccountId, amount: i64) -> Transfer {
        Transfer {
            id,
            debit,
            credit,
            amount,
            pending: TransferId::NONE,
            code,
            flags: 0,
            timeout_s: 0,
            lot: LotTerms::NONE,
            reference: 0,
            slices: Vec::new(),
        }
    }
}

/// The answer to a transfer. Numbers are stored and sent: never reuse one.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, thiserror::Error, FromRepr,
)]
#[serde(rename_all = "snake_case")]
#[repr(u8)]
pub enum ResultCode {
    #[error("done")]
    Created = 0,
    #[error("already done")]
    Exists = 1,
    #[error("this operation was already done with a different amount")]
    ExistsWithDifferentAmount = 2,
    #[error("this operation was already done with different accounts")]
    ExistsWithDifferentAccounts = 3,
    #[error("this operation was already done in a different way")]
    ExistsWithDifferentTerms = 4,
    #[error("this operation was already refused, and stays refused")]
    AlreadyFailed = 5,
    #[error("a linked operation was refused")]
    LinkedFailed = 10,
    #[error("the last operation of a chain is missing")]
    LinkedChainOpen = 11,
    #[error("the operation has no number")]
    IdZero = 12,
    #[error("an amount above zero is needed")]
    AmountNotPositive = 13,
    #[error("the two accounts must be different")]
    AccountsSame = 14,
    #[error("the accounts are of different currencies or programmes")]
    AssetsDiffer = 15,
    #[error("the operation combines options that exclude each other")]
    FlagsConflict = 16,
    #[error("the lots do not add up to the amount")]
    SlicesWrong = 17,
    #[error("the account that pays is not known")]
    DebitNotFound = 20,
    #[error("the account that receives is not known")]
    CreditNotFound = 21,
    #[error("the account that pays is closed")]
    DebitClosed = 22,
    #[error("the account that receives is closed")]
    CreditClosed = 23,
    #[error("the account is blocked")]
    Blocked = 24,
    #[error("the account does not have enough")]
    ExceedsCredits = 30,
    #[error("the account would hold more than can be counted")]
    Overflow = 31,
    #[error("the lots that it names do not exist")]
    LotsMissing = 32,
    #[error("the hold is not known")]
    PendingNotFound = 40,
    #[error("the hold was already captured")]
    PendingAlreadyPosted = 41,
    #[error("the hold was already released")]
    PendingAlreadyVoided = 42,
    #[error("the hold has timed out")]
    PendingExpired = 43,
    #[error("more than was held")]
    ExceedsPending = 44,
    #[error("the hold belongs to other accounts")]
    PendingDiffers = 45,
}

impl ResultCode {
    /// True for a permanent refusal. The other codes are about an earlier transfer or about the chain.
    pub const fn is_for_ever(self) -> bool {
        self as u8 >= ResultCode::AmountNotPositive as u8
    }

    /// It is posted, now or earlier.
    pub const fn is_posted(self) -> bool {
        matches!(self, ResultCode::Created | ResultCode::Exists)
    }
}

/// A posted or refused transfer as it is stored: everything that replay needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Posting {
    /// With the amount and the lots that were posted. A capture or a void names the accounts of its hold. A refused
    /// transfer is as it was requested, without slices.
    pub transfer: Transfer,
    /// `Created`, or why it was refused for ever.
    pub code: ResultCode,
    /// The requested amount: a repetition is compared with it.
    pub asked: i64,
    /// For a capture or a void: all that the hold held, so that both accounts can be brought forward without the hold.
    pub held: i64,
}
