//! What a receipt takes from customers' accounts, and what it gives them.
//!
//! The id of an operation is in the receipt's history before the request is sent, and each approved operation is
//! either in the closed receipt or released, never both.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{Line, LinePrice, OpenReceipt, ReceiptEvent, ReceiptKind, ReceiptState};
use crate::claims::{Claim, ClaimKind};
use crate::money::Money;
use crate::sale_error::SaleError;
use crate::tender::Wallet;

/// The number of an operation: the last four bits are free for its lines.
pub fn operation_of(uuid: Uuid) -> Uuid {
    Uuid::from_u128(uuid.as_u128() & !0xf)
}

/// A request to the processing centre.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountAsked {
    pub operation: Uuid,
    pub wallet: Wallet,
    /// The currency or programme.
    pub asset: u32,
    /// The card, phone or gift card.
    pub number: String,
    pub amount: Money,
    /// A smaller amount is fine if there is not enough.
    pub up_to: bool,
}

/// What happens to one account when the receipt closes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountMovement {
    pub operation: Uuid,
    pub kind: MovementKind,
    /// Zero: only `number` is known.
    pub owner: u64,
    pub number: String,
    pub wallet: Wallet,
    pub asset: u32,
    pub amount: Money,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lots: Vec<Lot>,
    /// The operation that it reverses, wholly or in part.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<Uuid>,
    /// True if the head office approved it at that moment; false if the store did so on its own.
    #[serde(default)]
    pub online: bool,
    /// For a payment by gift card: the balance left on it, if the store said so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub left: Option<Money>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MovementKind {
    Spend,
    Earn,
    PutBack,
    /// Points of returned goods, or the remainder of a gift card that can be redeemed only once.
    TakeBack,
    Load,
}

/// A part of a lot of points or of a dated gift card.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lot {
    pub origin: Uuid,
    pub amount: Money,
    pub activates_on: Option<NaiveDate>,
    pub expires_on: Option<NaiveDate>,
    pub campaign: u32,
}

impl Lot {
    /// Whether its first day has come by `day`. Expiry is not checked.
    pub fn is_active(&self, day: NaiveDate) -> bool {
        self.activates_on.is_none_or(|from| from <= day)
    }

    /// The first `amount` of `lots`.
    pub fn first(lots: &[Lot], amount: Money) -> Vec<Lot> {
        Lot::between(lots.iter(), Money::ZERO, amount)
    }

    /// `amount` from the end of `lots`, of which `before` already went back: what was taken last goes back first.
    pub fn last(lots: &[Lot], before: Money, amount: Money) -> Vec<Lot> {
        Lot::between(lots.iter().rev(), before, amount)
    }

    fn between<'a>(lots: impl Iterator<Item = &'a Lot>, mut skip: Money, mut amount: Money) -> Vec<Lot> {
        let mut parts = Vec::new();
        for lot in lots {
            let skipped = lot.amount.min(skip);
            skip -= skipped;
            let part = (lot.amount - skipped).min(amount);
            if part.is_positive() {
                amount -= part;
                parts.push(Lot { amount: part, ..*lot });
            }
        }
        parts
    }
}

/// A gift card or an account that a line loads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountLoad {
    pub wallet: Wallet,
    pub number: String,
    /// The points that the line's money buys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub points: Option<BoughtPoints>,
    /// The last day on which a gift card can be redeemed; none: for ever.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub valid_until: Option<NaiveDate>,
    /// The line repeats a sold one, in a return or a correction. It is money held, and loads nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_repeated: bool,
}

impl AccountLoad {
    pub fn new(wallet: Wallet, number: String) -> AccountLoad {
        AccountLoad { wallet, number, points: None, valid_until: None, is_repeated: false }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BoughtPoints {
    /// The programme.
    pub asset: u32,
    pub amount: Money,
    /// The last day on which they can be spent.
    pub expires_on: Option<NaiveDate>,
}

/// What is known about the customer, as far as it affects what the receipt earns.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownCustomer {
    pub owner: u64,
    pub name: String,
    pub tier: String,
    /// Month and day.
    pub birthday: Option<(u32, u32)>,
    pub first_purchase: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub referred_by: Option<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub points: Vec<PointsGiven>,
    /// The card has taken these customer groups over from the cards that it replaces.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub price_list: String,
}

/// What one programme recently gave to a customer, as far as the store knew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PointsGiven {
    pub asset: u32,
    /// The last business day with points, and their sum.
    pub earned: Option<(NaiveDate, Money)>,
    /// The business day on which each campaign last gave points.
    pub campaigns: Vec<(u32, NaiveDate)>,
    /// Each campaign with a budget may still give this much.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub budgets: BTreeMap<u32, Money>,
}

impl KnownCustomer {
    pub fn given_by(&self, asset: u32) -> Option<&PointsGiven> {
        self.points.iter().find(|points| points.asset == asset)
    }
}

/// Points that were taken off the lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Redemption {
    pub taken: AccountMovement,
    /// How much less the lines cost because of it, in money.
    pub parts: Vec<BurnPart>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BurnPart {
    pub line: u32,
    pub amount: Money,
}

impl Redemption {
    /// Tells whether goods that come back in an exchange bring these points along. They never reach the account, so
    /// nothing is held there.
    pub fn is_carried(&self) -> bool {
        self.taken.kind == MovementKind::PutBack
    }

    pub fn money(&self) -> Money {
        self.parts.iter().map(|part| part.amount).sum()
    }

    /// The points that correspond to `money` of the discount: all of them for the whole amount.
    pub fn points_of(&self, money: Money) -> Money {
        points_of(self.taken.amount, money, self.money())
    }
}

/// The share of `points` that corresponds to `part` of the discount `all`, rounded down.
pub fn points_of(points: Money, part: Money, all: Money) -> Money {
    if part >= all {
        return points;
    }
    let share = i128::from(points.minor()) * i128::from(part.minor()) / i128::from(all.minor().max(1));
    Money::from_minor(i64::try_from(share).expect("a share is within its sum"))
}

impl OpenReceipt {
    /// The request that the processing centre has not answered yet.
    pub fn account_request(&self) -> Option<&AccountAsked> {
        self.account_asked.as_ref()
    }

    pub fn burn(&self) -> Option<&Redemption> {
        self.burn.as_deref()
    }

    /// Returns the redemption if it [is carried](Redemption::is_carried).
    pub fn carried_burn(&self) -> Option<&Redemption> {
        self.burn().filter(|burn| burn.is_carried())
    }

    fn account_burn(&self) -> Option<&Redemption> {
        self.burn().filter(|burn| !burn.is_carried())
    }

    pub fn known_customer(&self) -> Option<&KnownCustomer> {
        self.known.as_deref()
    }

    /// Operations that hold, or may hold, something in an account for this receipt.
    pub fn account_holds(&self) -> Vec<uuid::Uuid> {
        let burned = self.account_burn().into_iter().map(|burn| burn.taken.operation);
        let paid = self.account_tenders().map(|(_, taken)| taken.operation);
        let unloaded = self.unloaded.iter().map(|taken| taken.operation);
        burned.chain(paid).chain(unloaded).chain(self.account_asked.iter().map(|request| request.operation)).collect()
    }

    /// Returns what must come off a gift card before this return pays for it. A correction sells the card again.
    pub fn amount_to_unload(&self) -> Option<Money> {
        let is_due = self.opening.kind == ReceiptKind::Return && !self.opening.is_retendered && self.unloaded.is_none();
        self.live_lines().find(|line| is_due && line.traits.load.is_some()).map(|line| line.amount)
    }

    pub(super) fn decide_unload(&self, taken: &AccountMovement) -> Result<Vec<ReceiptEvent>, SaleError> {
        self.check_matches_request(taken)?;
        Ok(vec![ReceiptEvent::Claimed { claim: claim(taken) }, ReceiptEvent::CardUnloaded(Box::new(taken.clone()))])
    }

    /// Tenders that are still valid and took money from an account, with their indexes.
    fn account_tenders(&self) -> impl DoubleEndedIterator<Item = (usize, &AccountMovement)> {
        self.tenders.iter().enumerate().filter_map(|(index, tender)| {
            let movement = tender.account.as_deref()?;
            let has_spent = tender.amount.is_positive() && movement.kind == MovementKind::Spend;
            has_spent.then_some((index, movement))
        })
    }

    /// What closing the receipt would do to accounts, as decided so far: points burned for lines that were not voided,
    /// tenders, loads of gift cards, and what a return gives and takes back.
    pub fn movements(&self) -> Vec<AccountMovement> {
        let mut movements = Vec::new();
        if let Some(burn) = self.account_burn() {
            // A line that was taken out of the paid receipt gives its points back.
            let live_parts = burn.parts.iter().filter(|part| !self.lines[super::index(part.line)].voided);
            let amount = burn.points_of(live_parts.map(|part| part.amount).sum());
            if amount.is_positive() {
                let lots = Lot::first(&burn.taken.lots, amount);
                movements.push(AccountMovement { amount, lots, ..burn.taken.clone() });
            }
        }
        let paid = self.tenders.iter().filter(|tender| tender.amount.is_positive());
        movements.extend(paid.filter_map(|tender| tender.account.as_deref().cloned()));
        movements.extend(self.unloaded.as_deref().cloned());
        movements.extend(self.settles.iter().cloned());
        movements
    }

    /// Whether the processing centre may be asked for this.
    pub(super) fn decide_account_ask(&self, request: &AccountAsked) -> Result<Vec<ReceiptEvent>, SaleError> {
        match request.wallet {
            Wallet::Gift if self.amount_to_unload() == Some(request.amount) => {}
            _ if self.opening.kind == ReceiptKind::Return => return Err(SaleError::NotOfAReturn),
            Wallet::Points => self.may_burn()?,
            wallet => {
                self.may_tender(wallet.tender().ok_or(SaleError::AccountAsked)?, request.amount, None)?;
            }
        }
        if !request.amount.is_positive() {
            return Err(SaleError::AmountNotPositive);
        }
        Ok(vec![ReceiptEvent::AccountAsked(request.clone())])
    }

    /// Points are only taken off once all lines are entered, and before any other payment.
    pub fn may_burn(&self) -> Result<(), SaleError> {
        match self.state {
            _ if self.burn.is_some() => Err(SaleError::PointsBurned),
            _ if self.live_lines().next().is_none() => Err(SaleError::EmptyReceipt),
            ReceiptState::Open if self.taxed => Err(SaleError::PaymentBegun),
            ReceiptState::Open => Ok(()),
            _ => Err(self.wrong_state()),
        }
    }

    /// An approval must match the request.
    pub(super) fn check_matches_request(&self, taken: &AccountMovement) -> Result<(), SaleError> {
        let request = self.account_asked.as_ref().ok_or(SaleError::NothingWaits)?;
        let same = (taken.operation, taken.wallet, taken.asset) == (request.operation, request.wallet, request.asset);
        let enough = taken.amount == request.amount || (request.up_to && taken.amount < request.amount);
        if same && enough && taken.amount.is_positive() { Ok(()) } else { Err(SaleError::AccountAsked) }
    }

    pub(super) fn decide_burn(&self, burn: &Redemption) -> Result<Vec<ReceiptEvent>, SaleError> {
        if !burn.is_carried() {
            self.check_matches_request(&burn.taken)?;
        }
        self.may_burn()?;
        let mut lines = Vec::with_capacity(burn.parts.len());
        for part in &burn.parts {
            let line = self.live_line(part.line)?;
            let twice = lines.iter().any(|priced: &LinePrice| priced.line == part.line);
            if twice || part.amount.is_negative() || part.amount > line.amount {
                return Err(SaleError::DiscountTooLarge);
            }
            lines.push(reduced(line, part.amount));
        }
        if !burn.money().is_positive() {
            return Err(SaleError::AmountNotPositive);
        }
        let claimed = (!burn.is_carried()).then(|| ReceiptEvent::Claimed { claim: claim(&burn.taken) });
        Ok(claimed.into_iter().chain([ReceiptEvent::PointsBurned { burn: Box::new(burn.clone()), lines }]).collect())
    }

    /// Give back what was last taken from an account: a tender or, if there is none, the points.
    pub(super) fn decide_give_back(&self) -> Result<Vec<ReceiptEvent>, SaleError> {
        if !matches!(self.state, ReceiptState::Open | ReceiptState::Paying) {
            return Err(self.wrong_state());
        }
        if let Some((tender, taken)) = self.account_tenders().next_back() {
            let released = ReceiptEvent::Released { kind: taken.wallet.claim(), key: taken.operation.to_string() };
            return Ok(vec![released, ReceiptEvent::TenderUndone { tender }]);
        }
        match (&self.state, self.unburned()) {
            (_, None) => Err(SaleError::NothingTaken),
            (ReceiptState::Open, Some(events)) if !self.taxed => Ok(events),
            (..) => Err(SaleError::PaymentBegun),
        }
    }

    /// The events that undo the burned points, so that lines cost what they did before.
    pub(super) fn unburned(&self) -> Option<Vec<ReceiptEvent>> {
        let burn = self.burn.as_deref()?;
        let lines = burn.parts.iter().map(|part| reduced(&self.lines[super::index(part.line)], -part.amount)).collect();
        let released = ReceiptEvent::Released { kind: ClaimKind::Points, key: burn.taken.operation.to_string() };
        let released = (!burn.is_carried()).then_some(released);
        Some(released.into_iter().chain([ReceiptEvent::BurnUndone { lines }]).collect())
    }
}

/// The line, costing `by` less.
fn reduced(line: &Line, by: Money) -> LinePrice {
    let amount = line.amount - by;
    LinePrice { line: line.number, discount: line.discount + by, amount, vat: line.vat_rate.contained_in(amount) }
}

pub(super) fn claim(taken: &AccountMovement) -> Claim {
    Claim { kind: taken.wallet.claim(), key: taken.operation.to_string(), amount: Some(taken.amount) }
}
