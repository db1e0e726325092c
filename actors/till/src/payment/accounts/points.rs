//! Applies the loyalty programmes to one receipt: how many points may be redeemed, and how many it earns.

use chrono::{NaiveDate, NaiveTime};
use domain::loyalty::{self, Award, CustomerFacts, LoyaltyLine, LoyaltyProgramme, PastAward, phone};
use domain::money::Money;
use domain::receipt::account::{
    AccountAsked, AccountMovement, BurnPart, KnownCustomer, Lot, MovementKind, Redemption, operation_of,
};
use domain::receipt::{Line, OpenReceipt, ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use domain::tender::{TenderKind, Wallet};
use messages::v1::receipt::{AwardedPoints, ReceiptPoints};
use messages::v1::till::{TillError, TillReply};
use messages::v1::view::CustomerAccount;
use uuid::Uuid;

use super::authorise::{AccountHold, new_request};
use super::gift::{close_payments, renew_refunds};
use super::{TillAccounts, programmes};
use crate::till_state::{TillState, refused};

/// More points than anybody has: used to find what the rules allow regardless of the balance.
const UNLIMITED_POINTS: Money = loyalty::POINTS_MAX;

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
        let Some(programme) = self.redemption_programme(till_state) else {
            return Err(refused(SaleError::NoProgramme));
        };

        let goods = goods_to_burn(receipt);
        let rule = &programme.burn;
        let max = loyalty::burn_max(rule, &goods, self.left_by_exchange(till_state)?);
        let points_max = rule.points_for(max);
        if !max.is_positive() {
            return Err(refused(SaleError::NothingToBurn));
        }
        let amount = points.unwrap_or(points_max);
        if !amount.is_positive() {
            return Err(refused(SaleError::AmountNotPositive));
        }
        if amount > points_max {
            return Err(refused(SaleError::BurnTooMuch { max: points_max }));
        }

        if let Some(carried) = self.carried_points(till_state, programme.asset)
            && points.is_none_or(|points| points <= carried.amount)
        {
            let amount = amount.min(carried.amount);
            let money = rule.money_for(amount).min(max);
            // The tender of the returned goods tells a later return about these points, so something must be due.
            let parts = loyalty::spread_burn(rule, &goods, money).ok().filter(|_| money < receipt.total());
            let parts = burn_parts(till_state, parts.ok_or_else(|| refused(SaleError::NothingToBurn))?);
            let taken = AccountMovement { amount, lots: Lot::first(&carried.lots, amount), ..carried };
            till_state.record(&ReceiptInput::Burn(Box::new(Redemption { taken, parts }))).await?;
            return Ok(till_state.due_reply());
        }

        let request =
            AccountAsked { up_to: points.is_none(), ..new_request(Wallet::Points, programme.asset, number, amount) };
        let approved = self.authorise(till_state, request, pin).await?;
        let pending = till_state.receipt().and_then(|receipt| receipt.account_request().cloned());
        let money = rule.money_for(approved.movement.amount).min(max);
        let parts = match loyalty::spread_burn(rule, &goods, money) {
            Ok(parts) => parts,
            Err(refusal) => {
                tracing::warn!(%refusal, "cannot apply the approved points to the lines");
                if let Some(pending) = pending {
                    self.refuse(till_state, &pending, "not_used".to_owned(), AccountHold::Possible).await?;
                }
                return Err(refused(SaleError::NothingToBurn));
            }
        };

        let parts = burn_parts(till_state, parts);
        let taken = approved.account_debit();
        till_state.record(&ReceiptInput::Burn(Box::new(Redemption { taken: approved.movement, parts }))).await?;
        Ok(TillReply { taken: Some(taken), ..till_state.due_reply() })
    }

    /// Returns the points that paid for the goods which come back in an exchange, if they are more than the account
    /// can give now.
    fn carried_points(&self, till_state: &TillState, asset: u32) -> Option<AccountMovement> {
        till_state.exchange_return().filter(|returned| returned.receipt.due().is_positive())?;
        let own = self.own_points(till_state, asset);
        let is_more = |moved: &AccountMovement| moved.asset == asset && moved.amount > own;
        self.exchanged(till_state).into_iter().find(|moved| moved.kind == MovementKind::PutBack && is_more(moved))
    }

    fn own_points(&self, till_state: &TillState, asset: u32) -> Money {
        let is_online = self.identified_customer(till_state).is_some_and(|customer| customer.online);
        let wallet = self.known_wallet(till_state, Wallet::Points, Some(asset));
        wallet.map_or(Money::ZERO, |wallet| if is_online { wallet.balance } else { wallet.here })
    }

    /// In an exchange the return closes after the sale, so the store does not know yet that it takes points back.
    fn left_by_exchange(&self, till_state: &TillState) -> Result<Money, TillError> {
        if self.exchanged(till_state).iter().all(|movement| movement.kind != MovementKind::TakeBack) {
            return Ok(UNLIMITED_POINTS);
        }
        self.points_after(till_state, &[]).ok_or_else(|| refused(SaleError::AccountsUnreachable))
    }

    /// Returns what the goods that come back in an exchange do to the accounts of the open sale's customer.
    fn exchanged(&self, till_state: &TillState) -> Vec<AccountMovement> {
        let mut movements =
            till_state.exchange_return().map(|returned| returned.receipt.movements()).unwrap_or_default();
        if let Some(customer) = self.identified_customer(till_state) {
            movements
                .retain(|returned| returned.owner == customer.owner || phone::same(&returned.number, &customer.number));
        }
        movements
    }

    /// Returns the programme in which the customer has points; until the store has answered, the first programme.
    pub(crate) fn redemption_programme(&self, till_state: &TillState) -> Option<LoyaltyProgramme> {
        let programmes = programmes(till_state);
        let has_wallet = |programme: &&LoyaltyProgramme| {
            self.known_wallet(till_state, Wallet::Points, Some(programme.asset)).is_some()
        };
        programmes.iter().find(has_wallet).or(programmes.first()).cloned()
    }

    /// Returns the most points that can be redeemed on the open receipt, as far as the till knows.
    fn points_max(&self, till_state: &TillState) -> Money {
        let Some(receipt) = till_state.receipt().filter(|receipt| receipt.may_burn().is_ok()) else {
            return Money::ZERO;
        };
        let Some(programme) = self.redemption_programme(till_state) else { return Money::ZERO };
        let carried = self.carried_points(till_state, programme.asset);
        let available = carried.map_or_else(|| self.own_points(till_state, programme.asset), |carried| carried.amount);
        let available = available.min(self.left_by_exchange(till_state).unwrap_or_default());
        let rule = &programme.burn;
        rule.points_for(loyalty::burn_max(rule, &goods_to_burn(receipt), available)).min(available)
    }

    /// Returns what the cashier sees of the customer's account.
    pub(crate) fn customer_view(&self, till_state: &TillState, receipt: &OpenReceipt) -> CustomerAccount {
        let awards = earnings(till_state, receipt).into_iter().flat_map(|earning| earning.awards);
        CustomerAccount {
            known: self.identification(till_state).cloned(),
            record: self.record(till_state).cloned(),
            asking: self.is_identifying(),
            points_max: self.points_max(till_state),
            burned: receipt.burn().map_or(Money::ZERO, |burn| burn.taken.amount),
            earns: awards.filter(|award| award.to.is_none()).map(|award| award.amount).sum(),
        }
    }

    /// Returns all account movements that closing the receipt makes.
    pub(crate) fn movements(
        &self,
        till_state: &TillState,
        receipt: &OpenReceipt,
    ) -> (Vec<AccountMovement>, Option<Box<ReceiptPoints>>) {
        let mut movements = receipt.movements();
        let burned = sum_own_points(&movements, MovementKind::Spend);
        let put_back = sum_own_points(&movements, MovementKind::PutBack);
        let taken_back = sum_own_points(&movements, MovementKind::TakeBack);

        let (credits, mut points) = closing_credits(till_state, receipt);
        close_payments(till_state, &mut movements);
        renew_refunds(till_state, &mut movements);
        movements.extend(credits);

        let withheld = withheld_for_points(receipt);
        if points.is_none() && !(burned + put_back + taken_back + withheld).is_zero() {
            points = Some(Box::default());
        }
        if let Some(points) = &mut points {
            points.earned += taken_back;
            points.burned = burned + put_back;
            points.kept = withheld;
            points.balance = self.points_after(till_state, &movements);
        }
        (movements, points)
    }

    /// Returns the points that the customer has after these movements and any exchange, or `None` if the store has not
    /// answered.
    fn points_after(&self, till_state: &TillState, movements: &[AccountMovement]) -> Option<Money> {
        let asset = self.redemption_programme(till_state)?.asset;
        let day = till_state.business_day().ok()?;
        let before = self.known_wallet(till_state, Wallet::Points, Some(asset))?;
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
        let carried = till_state.receipt().and_then(OpenReceipt::carried_burn);
        let change = changes.sum::<Money>() - carried.map_or(Money::ZERO, |burn| burn.taken.amount);
        // A shortfall becomes a debt; the balance never goes below zero.
        Some((before.balance - before.owed.unwrap_or_default() + change).max(Money::ZERO))
    }
}

/// `amounts` has one for each live line of the open receipt.
fn burn_parts(till_state: &TillState, amounts: Vec<Money>) -> Vec<BurnPart> {
    let lines = till_state.receipt().into_iter().flat_map(OpenReceipt::live_lines).map(|line| line.number);
    let parts = lines.zip(amounts).filter(|(_, amount)| amount.is_positive());
    parts.map(|(line, amount)| BurnPart { line, amount }).collect()
}

/// Whether these are points of the receipt's customer. Those of the referrer have no number.
fn is_own_points(movement: &AccountMovement) -> bool {
    movement.wallet == Wallet::Points && !movement.number.is_empty()
}

fn sum_own_points(movements: &[AccountMovement], kind: MovementKind) -> Money {
    let own = movements.iter().filter(|movement| is_own_points(movement) && movement.kind == kind);
    own.map(|movement| movement.amount).sum()
}

/// Holds the awards of one programme.
struct Earning {
    asset: u32,
    awards: Vec<Award>,
}

/// Returns what the receipt earns as it stands.
fn earnings(till_state: &TillState, receipt: &OpenReceipt) -> Vec<Earning> {
    let is_deposit = receipt.order().is_some() && receipt.moves_only_money();
    if receipt.opening().kind == ReceiptKind::Return || receipt.customer().is_none() || is_deposit {
        return Vec::new();
    }
    let Ok(day) = till_state.business_day() else { return Vec::new() };
    let known = receipt.known_customer().cloned().unwrap_or_default();
    let at = till_state.now().time();
    let goods: Vec<LoyaltyLine> = receipt.live_lines().map(loyalty_line).collect();

    let mut earnings = Vec::new();
    for programme in programmes(till_state) {
        let facts = facts(&known, programme.asset, day, at);
        let awards = loyalty::earn(&programme, &goods, &facts);
        if !awards.is_empty() {
            earnings.push(Earning { asset: programme.asset, awards });
        }
    }
    earnings
}

/// Returns the credits that closing a sale makes: gift card loads and earned points.
fn closing_credits(
    till_state: &TillState,
    receipt: &OpenReceipt,
) -> (Vec<AccountMovement>, Option<Box<ReceiptPoints>>) {
    let mut movements: Vec<AccountMovement> = receipt.live_lines().filter_map(load_movement).collect();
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

    for Earning { asset, awards } in earnings(till_state, receipt) {
        for award in awards {
            let movement = earn_movement(&award, asset, number, known.owner);
            if award.to.is_none() {
                points.earned += award.amount;
            }
            points.awards.push(AwardedPoints {
                operation: movement.operation,
                asset,
                campaign: award.campaign,
                rule: award.rule,
            });
            movements.push(movement);
        }
    }
    (movements, Some(Box::new(points)))
}

/// Returns the facts that determine how much a customer earns in one programme.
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
        budgets: given.map(|given| given.budgets.clone()).unwrap_or_default(),
        earned_today: earned.map_or(Money::ZERO, |(_, points)| points),
        given: campaigns.map(|(campaign, day)| PastAward { campaign: *campaign, day: *day }).collect(),
    }
}

/// Returns the part of a refund that is withheld for points already spent.
fn withheld_for_points(receipt: &OpenReceipt) -> Money {
    let tenders = receipt.tenders().iter().filter(|tender| tender.kind == TenderKind::Points);
    let returns_a_sale = receipt.opening().kind == ReceiptKind::Return && receipt.opening().of.is_some();
    if returns_a_sale { tenders.map(|tender| tender.amount).sum() } else { Money::ZERO }
}

/// Returns the lines as the redemption rules see them. Points are a discount, so lines that allow no discount are
/// excluded.
fn goods_to_burn(receipt: &OpenReceipt) -> Vec<LoyaltyLine> {
    receipt
        .live_lines()
        .map(|line| {
            let mut goods = loyalty_line(line);
            goods.excluded |= line.traits.no_discount;
            goods
        })
        .collect()
}

fn loyalty_line(line: &Line) -> LoyaltyLine {
    LoyaltyLine {
        code: line.code.clone(),
        group: line.traits.group.clone(),
        quantity: line.quantity,
        amount: line.amount,
        points: line.points(),
        excluded: line.traits.is_money() || line.traits.deposit_of.is_some(),
    }
}

fn load_movement(line: &Line) -> Option<AccountMovement> {
    let load = line.traits.load.as_ref().filter(|load| !load.is_repeated && line.amount.is_positive())?;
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
        lots: if matches!(load.wallet, Wallet::Prepaid | Wallet::Credit) { Vec::new() } else { vec![lot] },
        of: None,
        online: false,
        left: None,
    })
}

fn earn_movement(award: &Award, asset: u32, number: &str, owner: u64) -> AccountMovement {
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
