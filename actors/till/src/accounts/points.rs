//! Applies the loyalty programmes to one receipt: how many points may be redeemed, and how many it earns.

use chrono::{NaiveDate, NaiveTime};
use domain::loyalty::{self, Award, CustomerFacts, LoyaltyLine, LoyaltyProgramme, PastAward, phone};
use domain::money::Money;
use domain::receipt::account::{AccountMovement, BurnPart, KnownCustomer, Lot, MovementKind, Redemption, operation_of};
use domain::receipt::{Line, OpenReceipt, ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use domain::tender::{TenderKind, Wallet};
use messages::v1::receipt::{AwardedPoints, ReceiptPoints};
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::CustomerAccount;
use uuid::Uuid;

use super::authorise::ask;
use super::gift::{close_payments, renew_refunds};
use super::{TillAccounts, programmes};
use crate::till_state::{TillState, refused};

/// More points than anybody has: used to find what the rules allow regardless of the balance.
const ANY: Money = loyalty::POINTS_MAX;

impl TillAccounts {
    /// Redeems points against the lines once the account approves. `None` redeems as many as are available and allowed.
    pub(crate) async fn burn(
        &mut self,
        till_state: &mut TillState,
        points: Option<Money>,
        pin: Option<&str>,
    ) -> Result<TillReply, TillError> {
        till_state.may_sell()?;
        let Some(receipt) = till_state.receipt() else { return Err(refused(SaleError::NoReceipt)) };
        if receipt.opening().kind == ReceiptKind::Return {
            return Err(refused(SaleError::NotOfAReturn));
        }
        receipt.may_burn().map_err(refused)?;
        let number = receipt.customer().map(str::to_owned).ok_or_else(|| refused(SaleError::NoCustomer))?;
        let Some(programme) = self.burned_by(till_state) else { return Err(refused(SaleError::NoProgramme)) };
        let goods = goods_to_burn(receipt);
        let rule = &programme.burn;
        let max = loyalty::burn_max(rule, &goods, self.left_by_exchange(till_state)?);
        let points_max = rule.points_for(max);
        if !max.is_positive() {
            return Err(refused(SaleError::NothingToBurn));
        }
        let (amount, up_to) = points.map_or((points_max, true), |points| (points, false));
        if !amount.is_positive() {
            return Err(refused(SaleError::AmountNotPositive));
        }
        if amount > points_max {
            return Err(refused(SaleError::BurnTooMuch { max: points_max }));
        }
        let yes = self.authorise(till_state, ask(Wallet::Points, programme.asset, number, amount, up_to), pin).await?;
        let asked = till_state.receipt().and_then(|receipt| receipt.account_request().cloned());
        let money = rule.money_for(yes.movement.amount).min(max);
        let parts = match loyalty::spread_burn(rule, &goods, money) {
            Ok(parts) => parts,
            Err(refusal) => {
                tracing::warn!(%refusal, "cannot apply the approved points to the lines");
                if let Some(asked) = asked {
                    self.refuse(till_state, &asked, "not_used".to_owned(), true).await?;
                }
                return Err(refused(SaleError::NothingToBurn));
            }
        };
        let lines = till_state.receipt().into_iter().flat_map(OpenReceipt::live_lines).map(|line| line.number);
        let parts = lines.zip(parts).filter(|(_, amount)| amount.is_positive());
        let parts = parts.map(|(line, amount)| BurnPart { line, amount }).collect();
        let taken = yes.account_debit();
        till_state.record(&ReceiptInput::Burn(Box::new(Redemption { taken: yes.movement, parts }))).await?;
        Ok(TillReply { taken: Some(taken), ..till_state.due_reply() })
    }

    /// In an exchange the return closes after the sale, so the store does not know yet that it takes points back.
    fn left_by_exchange(&self, till_state: &TillState) -> Result<Money, TillError> {
        if self.exchanged(till_state).iter().all(|movement| movement.kind != MovementKind::TakeBack) {
            return Ok(ANY);
        }
        self.points_after(till_state, &[]).ok_or_else(|| refused(SaleError::AccountsUnreachable))
    }

    /// What the goods that come back in an exchange do to the accounts of the open sale's customer.
    fn exchanged(&self, till_state: &TillState) -> Vec<AccountMovement> {
        let mut movements = till_state.coming_back().map(|back| back.receipt.movements()).unwrap_or_default();
        if let Some(customer) = self.customer_here(till_state) {
            movements.retain(|back| back.owner == customer.owner || phone::same(&back.number, &customer.number));
        }
        movements
    }

    /// The programme in which the customer has points; until the store has answered, the first programme.
    pub(super) fn burned_by(&self, till_state: &TillState) -> Option<LoyaltyProgramme> {
        let programmes = programmes(till_state);
        let has = |programme: &&LoyaltyProgramme| {
            self.wallet_known(till_state, Wallet::Points, Some(programme.asset)).is_some()
        };
        programmes.iter().find(has).or(programmes.first()).cloned()
    }

    /// The most points that can be redeemed on the open receipt, as far as the till knows.
    fn points_max(&self, till_state: &TillState) -> Money {
        let Some(receipt) = till_state.receipt().filter(|receipt| receipt.may_burn().is_ok()) else {
            return Money::ZERO;
        };
        let (Some(programme), Some(customer)) = (self.burned_by(till_state), self.customer_here(till_state)) else {
            return Money::ZERO;
        };
        let Some(wallet) = self.wallet_known(till_state, Wallet::Points, Some(programme.asset)) else {
            return Money::ZERO;
        };
        let available = if customer.online { wallet.balance } else { wallet.here };
        let available = available.min(self.left_by_exchange(till_state).unwrap_or_default());
        let rule = &programme.burn;
        rule.points_for(loyalty::burn_max(rule, &goods_to_burn(receipt), available)).min(available)
    }

    /// What the cashier sees of the customer's account.
    pub(crate) fn customer_view(&self, till_state: &TillState, receipt: &OpenReceipt) -> CustomerAccount {
        let awards = earns(till_state, receipt).into_iter().flat_map(|(_, awards)| awards);
        CustomerAccount {
            known: self.customer_known(till_state).cloned(),
            asking: self.is_asking_who(),
            points_max: self.points_max(till_state),
            burned: receipt.burn().map_or(Money::ZERO, |burn| burn.taken.amount),
            earns: awards.filter(|award| award.to.is_none()).map(|award| award.amount).sum(),
        }
    }

    /// All account movements that closing the receipt makes.
    pub(crate) fn movements(
        &self,
        till_state: &TillState,
        receipt: &OpenReceipt,
    ) -> (Vec<AccountMovement>, Option<Box<ReceiptPoints>>) {
        let mut movements = receipt.movements();
        let sum = |movements: &[AccountMovement], kind| -> Money {
            let of_points = |movement: &&AccountMovement| is_own_points(movement) && movement.kind == kind;
            movements.iter().filter(of_points).map(|movement| movement.amount).sum()
        };
        let burned = sum(&movements, MovementKind::Spend);
        let put_back = sum(&movements, MovementKind::PutBack);
        let taken_back = sum(&movements, MovementKind::TakeBack);
        let (given, points) = given(till_state, receipt);
        close_payments(till_state, &mut movements);
        renew_refunds(till_state, &mut movements);
        movements.extend(given);
        let kept = kept_for_points(receipt);
        let moves = !(burned + put_back + taken_back + kept).is_zero();
        let mut points = points.or_else(|| moves.then(Box::default));
        if let Some(points) = &mut points {
            points.earned += taken_back;
            points.burned = burned + put_back;
            points.kept = kept;
            points.balance = self.points_after(till_state, &movements);
        }
        (movements, points)
    }

    /// The points that the customer has after these movements and any exchange. `None` if the store has not answered.
    fn points_after(&self, till_state: &TillState, movements: &[AccountMovement]) -> Option<Money> {
        let asset = self.burned_by(till_state)?.asset;
        let day = till_state.shift().ok()?.business_day;
        let before = self.wallet_known(till_state, Wallet::Points, Some(asset))?;
        let exchanged = self.exchanged(till_state);
        let own =
            movements.iter().chain(&exchanged).filter(|movement| is_own_points(movement) && movement.asset == asset);
        let changes = own.map(|movement| match movement.kind {
            MovementKind::Spend => -movement.amount,
            MovementKind::PutBack | MovementKind::Load => movement.amount,
            _ if !movement.lots.iter().all(|lot| lot.is_active(day)) => Money::ZERO,
            MovementKind::Earn => movement.amount,
            MovementKind::TakeBack => -movement.amount,
        });
        // A shortfall becomes a debt; the balance never goes below zero.
        Some((before.balance - before.owed.unwrap_or_default() + changes.sum::<Money>()).max(Money::ZERO))
    }
}

/// Points of the receipt's customer. Those of the referrer have no number.
fn is_own_points(movement: &AccountMovement) -> bool {
    movement.wallet == Wallet::Points && !movement.number.is_empty()
}

/// What the receipt earns as it stands.
fn earns(till_state: &TillState, receipt: &OpenReceipt) -> Vec<(LoyaltyProgramme, Vec<Award>)> {
    if receipt.opening().kind == ReceiptKind::Return || receipt.customer().is_none() {
        return Vec::new();
    }
    let Ok(shift) = till_state.shift() else { return Vec::new() };
    let known = receipt.known_customer().cloned().unwrap_or_default();
    let day = shift.business_day;
    let at = till_state.now().time();
    let goods: Vec<LoyaltyLine> = receipt.live_lines().map(|line| goods(line, false)).collect();
    let programmes = programmes(till_state).into_iter();
    let earned = programmes.map(|programme| {
        let facts = facts(&known, programme.asset, day, at);
        let awards = loyalty::earn(&programme, &goods, &facts);
        (programme, awards)
    });
    earned.filter(|(_, awards)| !awards.is_empty()).collect()
}

/// The credits that closing a sale makes: gift card loads and earned points.
fn given(till_state: &TillState, receipt: &OpenReceipt) -> (Vec<AccountMovement>, Option<Box<ReceiptPoints>>) {
    let mut movements: Vec<AccountMovement> = receipt.live_lines().filter_map(load).collect();
    if receipt.opening().kind == ReceiptKind::Return {
        movements.clear();
    }
    let Some(number) = receipt.customer() else { return (movements, None) };
    let known = receipt.known_customer().cloned().unwrap_or_default();
    let mut points = ReceiptPoints {
        tier: known.tier,
        birthday: known.birthday,
        first_purchase: known.first_purchase,
        referred_by: known.referred_by,
        ..ReceiptPoints::default()
    };
    for (programme, awards) in earns(till_state, receipt) {
        for award in awards {
            let movement = earned(&award, programme.asset, number, known.owner);
            if award.to.is_none() {
                points.earned += award.amount;
            }
            points.awards.push(AwardedPoints {
                operation: movement.operation,
                asset: programme.asset,
                campaign: award.campaign,
                rule: award.rule,
            });
            movements.push(movement);
        }
    }
    (movements, Some(Box::new(points)))
}

/// The facts that determine how much a customer earns in one programme.
fn facts(known: &KnownCustomer, asset: u32, day: NaiveDate, at: NaiveTime) -> CustomerFacts {
    let given = known.given_by(asset);
    let earned = given.and_then(|given| given.earned).filter(|(earned_on, _)| *earned_on == day);
    let campaigns = given.iter().flat_map(|given| &given.campaigns);
    CustomerFacts {
        day,
        at,
        tier: known.tier.clone(),
        birthday: known.birthday,
        first_purchase: known.first_purchase,
        referred_by: known.referred_by,
        earned_today: earned.map_or(Money::ZERO, |(_, points)| points),
        given: campaigns.map(|(campaign, day)| PastAward { campaign: *campaign, day: *day }).collect(),
    }
}

/// The part of a refund that is withheld for points already spent.
fn kept_for_points(receipt: &OpenReceipt) -> Money {
    let tenders = receipt.tenders().iter().filter(|tender| tender.kind == TenderKind::Points);
    let returns = receipt.opening().kind == ReceiptKind::Return && receipt.opening().of.is_some();
    if returns { tenders.map(|tender| tender.amount).sum() } else { Money::ZERO }
}

/// The lines as the redemption rules see them. Points are a discount, so lines that allow no discount are excluded.
fn goods_to_burn(receipt: &OpenReceipt) -> Vec<LoyaltyLine> {
    receipt.live_lines().map(|line| goods(line, line.traits.no_discount)).collect()
}

fn goods(line: &Line, excluded: bool) -> LoyaltyLine {
    LoyaltyLine {
        code: line.code.clone(),
        group: line.traits.group.clone(),
        quantity: line.quantity,
        amount: line.amount,
        points: line.points(),
        excluded: excluded || line.traits.load.is_some() || line.traits.deposit_of.is_some(),
    }
}

fn load(line: &Line) -> Option<AccountMovement> {
    let load = line.traits.load.as_ref().filter(|_| line.amount.is_positive())?;
    let operation = operation_of(Uuid::now_v7());
    let amount = load.points.map_or(line.amount, |bought| bought.amount);
    let expires_on = load.points.map_or(load.valid_until, |bought| bought.expires_on);
    let lot = Lot { origin: operation, amount, activates_on: None, expires_on, campaign: 0 };
    Some(AccountMovement {
        operation,
        kind: MovementKind::Load,
        owner: 0,
        number: load.number.clone(),
        wallet: load.wallet,
        asset: load.points.map_or(super::MONEY_ASSET, |bought| bought.asset),
        amount,
        lots: if load.wallet == Wallet::Prepaid { Vec::new() } else { vec![lot] },
        of: None,
        online: false,
        left: None,
    })
}

fn earned(award: &Award, asset: u32, number: &str, owner: u64) -> AccountMovement {
    let operation = operation_of(Uuid::now_v7());
    let lot = Lot {
        origin: operation,
        amount: award.amount,
        activates_on: Some(award.activates_on),
        expires_on: award.expires_on,
        campaign: award.campaign,
    };
    AccountMovement {
        operation,
        kind: MovementKind::Earn,
        owner: award.to.unwrap_or(owner),
        number: if award.to.is_some() { String::new() } else { number.to_owned() },
        wallet: Wallet::Points,
        asset,
        amount: award.amount,
        lots: vec![lot],
        of: None,
        online: false,
        left: None,
    }
}
