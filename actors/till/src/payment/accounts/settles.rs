//! What a return does to accounts: redeemed points go back to their lots, earned points are clawed back, gift cards are
//! refunded. All of it depends only on the sale and its earlier returns, so all returns together undo the sale exactly
//! once.
//!
//! If points to be clawed back are already spent, the programme may withhold their value from the refund. The goods are
//! still returned at what they cost, so that turnover and VAT match the sale, and a points tender represents the money
//! withheld. Only what the account still has, or will owe, is debited.

use std::collections::BTreeMap;

use domain::loyalty::{self, Award, Clawback, CustomerFacts, LoyaltyLine, LoyaltyProgramme, OriginalLine, phone};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::account::{AccountMovement, Lot, MovementKind, operation_of, points_of};
use domain::receipt::{OpenReceipt, ReceiptEvent, ReceiptInput, ReceiptKind, ReceiptState, Tender};
use domain::sale_error::SaleError;
use domain::tender::{TenderKind, Wallet};
use messages::v1::accounts::{AccountOperation, IdentifiedCustomer};
use messages::v1::receipt::{FoundReceipt, Receipt as Sale, ReceiptLine};
use messages::v1::requests::SaleBy;
use messages::v1::settings::Loyalty;
use messages::v1::till::TillError;
use uuid::Uuid;

use super::TillAccounts;
use crate::returns::finding::{ask_upstream, sale};
use crate::storage::store::{self, TillChanges};
use crate::storage::wire::{self, returned};
use crate::till_state::{TillState, read_error, refused};
use crate::till_status::JournalRecord;

/// What a return does to points; stored before any money is refunded.
#[derive(Debug, Default)]
pub(crate) struct PointsSettlement {
    pub(crate) movements: Vec<AccountMovement>,
    /// Money withheld from the refund for points already spent.
    pub(crate) withheld: Money,
}

/// Computes what `receipt`, a return of the sale `found`, does to points. `customer` is the head office's current data.
/// Without it, and for goods sold on this business day, no money is withheld: the customer may well have the points, so
/// all of them are clawed back, and any shortfall becomes a debt whatever the programme says.
pub(crate) fn points_settlement(
    till_state: &TillState,
    receipt: &OpenReceipt,
    found: &FoundReceipt,
    customer: Option<&IdentifiedCustomer>,
) -> PointsSettlement {
    let returning = returned_quantities(receipt);
    let mut settlement = PointsSettlement::default();
    settlement.movements.extend(points_to_put_back(found, &returning));
    let mut available: BTreeMap<u32, Money> = customer.map(points_of_customer).unwrap_or_default();
    for movement in &settlement.movements {
        available.entry(movement.asset).and_modify(|balance| *balance += movement.amount);
    }

    let mut refund = receipt.total();
    for (programme, mut movement) in points_to_claw_back(till_state, found, &returning) {
        if let Some(balance) = available.get_mut(&movement.asset)
            && may_be_spent(till_state, &movement)
        {
            let taken = loyalty::settle(&programme, movement.amount, *balance, refund);
            *balance -= taken.points;
            refund -= taken.refund_less;
            settlement.withheld += taken.refund_less;
            movement.amount = taken.points + taken.owed;
            movement.lots = Lot::last(&movement.lots, Money::ZERO, movement.amount);
        }
        if movement.amount.is_positive() {
            settlement.movements.push(movement);
        }
    }
    settlement
}

/// Points that are not active yet cannot have been spent, and another customer's points do not affect this refund.
fn may_be_spent(till_state: &TillState, taken: &AccountMovement) -> bool {
    let day = till_state.business_day().ok();
    let active = |lot: &Lot| day.is_none_or(|day| lot.is_active(day));
    !taken.number.is_empty() && (taken.lots.is_empty() || taken.lots.iter().any(active))
}

/// Computes the settlement of the open return. It is empty once the refund has begun.
pub(crate) async fn open_return_settlement(
    till_state: &TillState,
    accounts: &mut TillAccounts,
    found: &FoundReceipt,
) -> PointsSettlement {
    let Some(receipt) = till_state.receipt() else { return PointsSettlement::default() };
    if *receipt.state() != ReceiptState::Open || receipt.opening().kind != ReceiptKind::Return {
        return PointsSettlement::default();
    }
    let customer = accounts.owner_of(till_state, found).await;
    points_settlement(till_state, receipt, found, customer.as_ref())
}

/// Commits the movements, and a points tender for the money withheld.
pub(crate) async fn settle(till_state: &mut TillState, settlement: PointsSettlement) -> Result<(), TillError> {
    let PointsSettlement { movements, withheld } = settlement;
    // The lines that moved points may have been voided since a refund failed.
    let replaces =
        till_state.receipt().is_some_and(|open| *open.state() == ReceiptState::Open && !open.movements().is_empty());
    if movements.is_empty() && withheld.is_zero() && !replaces {
        return Ok(());
    }

    let mut records = till_state.decide(&ReceiptInput::Settle(movements))?;
    if withheld.is_positive() {
        let tender = Tender::new(TenderKind::Points, withheld);
        records.extend(till_state.decide(&ReceiptInput::Tender { tender, rounding: None })?);
    }
    till_state.commit(TillChanges::of(records)).await
}

/// Computes what the paid return does to points once `line` and its deposits are taken out. The record is committed
/// with their removal. There is none unless the open receipt is a return that moves points. Fails if the sale cannot
/// be read.
pub(crate) async fn settled_without(till_state: &TillState, line: u32) -> Result<Option<JournalRecord>, TillError> {
    let Some(receipt) = till_state.receipt() else { return Ok(None) };
    let mut settled = receipt.movements();
    settled.retain(|moved| moved.wallet == Wallet::Points);
    let Some(of) = receipt.opening().of else { return Ok(None) };
    if settled.is_empty() {
        return Ok(None);
    }

    let found = sale(till_state, of).await?;
    let mut after = receipt.clone();
    for out in receipt.live_lines().filter(|out| out.number == line || out.traits.deposit_of == Some(line)) {
        after.apply(&ReceiptEvent::LineVoided { line: out.number });
    }

    let before = points_to_claw_back(till_state, &found, &returned_quantities(receipt));
    let returning = returned_quantities(&after);
    let mut movements = Vec::from_iter(points_to_put_back(&found, &returning));
    for (programme, mut movement) in points_to_claw_back(till_state, &found, &returning) {
        let of_award = |moved: &AccountMovement| (moved.of == movement.of).then_some(moved.amount);
        let wanted: Money = before.iter().filter_map(|(_, moved)| of_award(moved)).sum();
        let taken: Money = settled.iter().filter_map(of_award).sum();
        // The money withheld stays withheld, so the points that it paid for are not taken as well.
        let paid_for = if programme.clawback == Clawback::ReduceRefund { wanted - taken } else { Money::ZERO };
        movement.amount = (movement.amount - paid_for).min(taken);
        movement.lots = Lot::last(&movement.lots, Money::ZERO, movement.amount);
        if movement.amount.is_positive() {
            movements.push(movement);
        }
    }
    Ok(Some(JournalRecord::Receipt(ReceiptEvent::AccountsSettled { movements })))
}

fn points_to_claw_back(
    till_state: &TillState,
    found: &FoundReceipt,
    returning: &BTreeMap<u32, Quantity>,
) -> Vec<(LoyaltyProgramme, AccountMovement)> {
    let sale = &found.receipt;
    let Some(points) = sale.points.as_deref().filter(|points| !points.awards.is_empty()) else { return Vec::new() };
    let lines: Vec<&ReceiptLine> = sale.lines.iter().filter(|line| !line.voided).collect();
    let sold: Vec<OriginalLine> = lines
        .iter()
        .map(|line| OriginalLine { line: loyalty_line(line), returned: returned(found, line.line) })
        .collect();
    let returning: Vec<Quantity> =
        lines.iter().map(|line| returning.get(&line.line).copied().unwrap_or(Quantity::ZERO)).collect();
    let facts = CustomerFacts {
        day: sale.business_day,
        at: sale.at.time(),
        tier: points.tier.clone(),
        birthday: points.birthday,
        first_purchase: points.first_purchase,
        referred_by: points.referred_by,
        earned_today: Money::ZERO,
        given: Vec::new(),
        budgets: Default::default(),
    };

    let loyalty = till_state.section::<Loyalty>();
    let mut movements = Vec::new();
    for awarded in &points.awards {
        let operation = sale.accounts.iter().find(|operation| operation.operation == awarded.operation);
        let Some(operation) = operation else { continue };
        let programme = loyalty::programme_on(&loyalty.programmes, awarded.asset, sale.business_day).cloned();
        let programme = programme.unwrap_or_else(|| unpublished_programme(awarded.asset, sale));
        let award = Award {
            campaign: awarded.campaign,
            rule: awarded.rule.clone(),
            amount: operation.amount,
            to: None,
            activates_on: sale.business_day,
            expires_on: None,
        };
        let back = loyalty::take_back(&programme, &sold, &facts, &returning, &[award]);
        let amount: Money = back.into_iter().sum();
        if amount.is_positive() {
            let lots = Lot::last(&operation.lots, Money::ZERO, amount);
            let movement = reversing_movement(operation, Wallet::Points, MovementKind::TakeBack, amount, lots);
            movements.push((programme, movement));
        }
    }
    movements
}

/// Splits a refund over the sale's payments from accounts of its kind and number, the last first and blocked cards
/// last. Refused if they have less left. A refund that involves no account stays as it is.
pub(crate) async fn refund_to_accounts(
    till_state: &TillState,
    found: &FoundReceipt,
    refund: Tender,
) -> Result<Vec<Tender>, TillError> {
    let Some(wallet) = refund.kind.wallet() else { return Ok(vec![refund]) };
    // A promise to pay is not an account.
    let is_promise = wallet == Wallet::Credit && paid_by(found, refund.kind, None).is_empty();
    if wallet == Wallet::Points || is_promise || !refund.amount.is_positive() {
        return Ok(vec![refund]);
    }

    let mut paid = paid_by(found, refund.kind, refund.number.as_deref());
    if wallet == Wallet::Gift && paid.len() > 1 {
        let numbers = Vec::from_iter(paid.iter().map(|operation| operation.number.as_str()));
        let blocked = Box::pin(super::gift::blocked_cards(till_state, numbers)).await;
        paid.sort_by_key(|operation| blocked.contains(&operation.number.as_str()));
    }
    let mut parts = Vec::new();
    let mut rest = refund.amount;
    for operation in paid {
        let before = put_back_before(till_state, found, operation.operation).await?;
        let amount = rest.min(operation.amount - before);
        if amount.is_positive() {
            let lots = Lot::last(&operation.lots, before, amount);
            let account = Some(Box::new(reversing_movement(operation, wallet, MovementKind::PutBack, amount, lots)));
            parts.push(Tender { number: Some(operation.number.clone()), account, ..Tender::new(refund.kind, amount) });
            rest -= amount;
        }
        if rest.is_zero() {
            return Ok(parts);
        }
    }
    Err(refused(SaleError::PutBackTooMuch { left: refund.amount - rest }))
}

/// Sums up how much of an operation earlier returns and this one have already refunded.
async fn put_back_before(till_state: &TillState, found: &FoundReceipt, of: Uuid) -> Result<Money, TillError> {
    let mut return_uids: Vec<_> = found.returned.iter().map(|returned| returned.by).collect();
    return_uids.sort_unstable();
    return_uids.dedup();

    let mut sum = Money::ZERO;
    for uid in return_uids {
        let own = store::receipt(&till_state.database.reader, uid).await.map_err(read_error)?;
        let receipt = match own {
            Some(own) => Some(own),
            None => ask_upstream(till_state, &SaleBy::Uid(uid)).await.ok().flatten().map(|found| found.receipt),
        };
        let put_back = receipt
            .iter()
            .flat_map(|receipt| &receipt.accounts)
            .filter(|operation| operation.kind == MovementKind::PutBack && operation.of == Some(of));
        sum += put_back.map(|operation| operation.amount).sum();
    }

    let in_open_receipt =
        till_state.receipt().into_iter().flat_map(OpenReceipt::movements).filter(|movement| movement.of == Some(of));
    Ok(sum + in_open_receipt.map(|movement| movement.amount).sum())
}

/// Returns the points of each programme that the customer has.
fn points_of_customer(customer: &IdentifiedCustomer) -> BTreeMap<u32, Money> {
    let points = customer.wallets.iter().filter(|state| state.wallet == Wallet::Points);
    points.map(|state| (state.asset, state.balance)).collect()
}

/// Lists the payments of the sale from accounts of this kind, the last first.
fn paid_by<'a>(found: &'a FoundReceipt, kind: TenderKind, number: Option<&str>) -> Vec<&'a AccountOperation> {
    let wallet = kind.wallet().filter(|wallet| *wallet != Wallet::Points);
    let is_matching_payment = |operation: &&AccountOperation| {
        Some(operation.wallet) == wallet && number.is_none_or(|number| phone::same(&operation.number, number))
    };
    found.receipt.debits().rev().filter(is_matching_payment).collect()
}

/// Returns the quantity of each sold line that this receipt returns.
fn returned_quantities(receipt: &OpenReceipt) -> BTreeMap<u32, Quantity> {
    let mut returning = BTreeMap::new();
    for line in receipt.live_lines() {
        if let Some(of) = line.of_line {
            let sum = returning.entry(of).or_insert(Quantity::ZERO);
            *sum = *sum + line.quantity;
        }
    }
    returning
}

/// Puts the points redeemed on the returned goods back into their lots, last lot first.
fn points_to_put_back(found: &FoundReceipt, returning: &BTreeMap<u32, Quantity>) -> Option<AccountMovement> {
    let operation = found.receipt.debits().find(|debit| debit.wallet == Wallet::Points)?;
    let sold = wire::sold(found);
    let points_on_line =
        |line: u32| found.receipt.lines.iter().find(|sold| sold.line == line).map_or(Money::ZERO, |line| line.points);

    let mut total = Money::ZERO;
    let mut before = Money::ZERO;
    let mut after = Money::ZERO;
    for line in &sold {
        let points = points_on_line(line.line);
        let returning = returning.get(&line.line).copied().unwrap_or(Quantity::ZERO);
        total += points;
        before += line.up_to(line.returned, points);
        after += line.up_to(line.returned + returning, points);
    }

    let before = points_of(operation.amount, before, total);
    let after = points_of(operation.amount, after, total);
    let amount = after - before;
    let lots = Lot::last(&operation.lots, before, amount);
    amount.is_positive().then(|| reversing_movement(operation, Wallet::Points, MovementKind::PutBack, amount, lots))
}

fn reversing_movement(
    of: &AccountOperation,
    wallet: Wallet,
    kind: MovementKind,
    amount: Money,
    lots: Vec<Lot>,
) -> AccountMovement {
    AccountMovement {
        operation: operation_of(Uuid::now_v7()),
        kind,
        owner: of.owner,
        number: of.number.clone(),
        wallet,
        asset: of.asset,
        amount,
        lots,
        of: Some(of.operation),
        online: false,
        left: None,
    }
}

fn loyalty_line(line: &ReceiptLine) -> LoyaltyLine {
    LoyaltyLine {
        code: line.code.clone(),
        group: line.group.clone(),
        quantity: line.quantity,
        amount: line.amount,
        points: line.points,
        excluded: line.load || line.deposit_of.is_some(),
    }
}

/// Stands in for a programme that is no longer published: its points are clawed back in proportion to the money.
fn unpublished_programme(asset: u32, sale: &Sale) -> LoyaltyProgramme {
    LoyaltyProgramme {
        asset,
        name: String::new(),
        from: sale.business_day,
        until: None,
        decimals: 2,
        campaigns: Vec::new(),
        earn: Vec::new(),
        day_max: None,
        burn: Default::default(),
        tiers: Default::default(),
        activation_days: 0,
        expiry: Default::default(),
        clawback: Default::default(),
        change_to_points_max: Money::ZERO,
    }
}
