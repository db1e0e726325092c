//! Payment endpoints: hold, capture, void, top-up, spend and transfer. Each is idempotent by the caller's key.
//!
//! If stores hold the funds, their rights are recalled and the request waits briefly.

use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_web::HttpRequest;
use actix_web::web::Payload;
use db::trail::TrailAction;
use domain::ids::OperatorNumber;
use domain::loyalty::phone::masked;
use domain::word::word_of;
use schemars::JsonSchema;
use serde::Serialize;
use uuid::Uuid;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, post};

use super::ApiResult;
use super::body::{
    self, CaptureBody, HoldBody, IdempotencyKey, OperationBody, OperationPlan, SpendBody, TopUp, TransferBody,
    VoidBody, WalletRef,
};
use super::error::{ApiError, ApiErrorKind};
use super::views::AmountText;
use crate::desk::notation::Notation;
use crate::desk::words::{decimal, operation_text};
use crate::machine::InputTime;
use crate::machine::customer::{CardState, Customer};
use crate::machine::root::{DeskOutcome, DeskRequest, Root};
use crate::pages::AccountsState;
use crate::recovery::{AREA, DeskChange};
use crate::rights::UseAccounts;
use crate::rules::ledger::{AccountId, OperationId};

/// How long a caller waits for stores to return what was recalled.
const WAITS: Duration = Duration::from_millis(1_500);
/// The longest pause between retries while waiting.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

pub(super) fn routes() -> [GuardedRoute; 6] {
    [
        route::<HoldBody>("/api/accounts/hold", "Take aside for an order."),
        route::<CaptureBody>("/api/accounts/capture", "Pay with what is held; the rest is free again."),
        route::<VoidBody>("/api/accounts/void", "Give a hold back."),
        route::<TopUp>("/api/accounts/topup", "Money taken elsewhere comes onto a wallet."),
        route::<SpendBody>("/api/accounts/spend", "Pay at once."),
        route::<TransferBody>("/api/accounts/transfer", "From one customer to another."),
    ]
}

fn route<B: OperationBody>(path: &'static str, summary: &'static str) -> GuardedRoute {
    post(path, Some(UseAccounts), pay::<B>, summary).documented(|operation| {
        operation.required_header::<IdempotencyKey>("Idempotency-Key");
        operation.body::<B>();
    })
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Posted")]
struct PostedOperation {
    /// A hold is captured or given back by this id.
    #[schemars(with = "Uuid")]
    operation: String,
    amount: AmountText,
}

/// The wallet's account, its customer, and the card or phone that was given.
type FoundWallet = (AccountId, Customer, String);

fn resolve(root: &Root, notation: Notation, of: &WalletRef) -> Result<FoundWallet, ApiError> {
    let customer = root.owner_of_number(&of.number).ok_or(ApiErrorKind::UnknownCard)?;
    let account = notation.account_of(customer, of.wallet, of.asset)?;
    Ok((account.ok_or(ApiErrorKind::NoSuchWallet)?, customer.clone(), of.number.clone()))
}

fn usable((_, customer, number): &FoundWallet) -> Result<(), ApiError> {
    if customer.closed {
        return Err(ApiErrorKind::AccountClosed.into());
    }
    let is_active = customer.card(number).is_some_and(|card| card.state == CardState::Active);
    if customer.blocked || !is_active { Err(ApiErrorKind::CardBlocked.into()) } else { Ok(()) }
}

/// One payment may not exceed the card's daily limit. What the card spent at stores today is counted there.
fn within_card((_, customer, number): &FoundWallet, amount: i64) -> Result<(), ApiError> {
    match customer.card(number).and_then(|card| card.day_max) {
        Some(day_max) if amount > day_max => {
            Err(ApiError::against(format!("The card may spend at most {} a day.", decimal(day_max))))
        }
        _ => Ok(()),
    }
}

/// The requested operation, its caller, and the fingerprint of its body.
struct ApiOperation {
    operation: OperationId,
    by: OperatorNumber,
    same: u128,
    plan: OperationPlan,
    notation: Notation,
}

/// One attempt. `again`: the rest was already recalled. With a new operation it returns what the trail gets.
fn carry(
    root: &mut Root,
    wish: &ApiOperation,
    again: bool,
    now: InputTime,
) -> Result<(DeskOutcome, Option<TrailAction>), ApiError> {
    let ApiOperation { operation, by, same, plan, notation } = wish;
    let found = plan.of.iter().map(|of| resolve(root, *notation, of)).collect::<Result<Vec<_>, _>>()?;
    let accounts: Vec<AccountId> = found.iter().map(|(account, ..)| *account).collect();
    if let [from, to] = accounts[..]
        && from == to
    {
        return Err(ApiError::body("from and to are the same customer"));
    }
    let asked = DeskRequest { operation: *operation, by: by.clone(), reference: *same, what: (plan.what)(&accounts) };
    if let Some(answered) = root.answered(&asked, now) {
        return Ok((answered?, None));
    }
    found.iter().try_for_each(usable)?;
    if let (Some(amount), Some(payer)) = (plan.pays, found.first()) {
        within_card(payer, amount)?;
        let account = payer.0;
        let free = root.book().ledger.available(account, now.moment.day);
        let elsewhere: i64 = root.holders(account).map(|(_, right)| right).sum();
        if free < amount && elsewhere > 0 {
            if free.saturating_add(elsewhere) < amount {
                return Err(ApiErrorKind::NotEnough.into());
            }
            if again {
                return Err(ApiErrorKind::Elsewhere.into());
            }
        }
    }
    let done = root.ask(&asked, now)?;
    root.mark_time(now);
    let customers = found.iter().map(|(_, customer, number)| format!("{} {}", customer.owner, masked(number)));
    let amount = if let DeskOutcome::Posted { amount, .. } = done { decimal(amount) } else { String::new() };
    let action = TrailAction::new(AREA, word_of(&asked.what), &Vec::from_iter(customers).join(" → ")).by(&by.0);
    let action = action.with_details(&format!("amount: {amount}; operation: {}", operation_text(*operation)));
    Ok((done, Some(action.redone_by(DeskChange::Asked(asked).redo()))))
}

/// The idempotency key is checked before the body is read.
async fn pay<B: OperationBody>(
    shop: Page<UseAccounts, AccountsState>,
    request: HttpRequest,
    payload: Payload,
) -> ApiResult<PostedOperation> {
    let operation = body::operation(&request, &shop.principal.name)?;
    let (body, same) = body::read::<B>(payload).await?;
    let by = OperatorNumber(shop.principal.name.clone());
    let wish = Arc::new(ApiOperation {
        operation,
        by,
        same,
        plan: body.plan()?,
        notation: Notation::of(&shop.site.directory()),
    });
    let ids = [operation].into_iter().chain(wish.plan.hold).map(|operation| operation.line(1)).collect::<Vec<_>>();
    let until = Instant::now() + WAITS;
    let mut again = false;
    let (done, action) = loop {
        let blocks = shop.root.blocks()?;
        let mut news = blocks.ear();
        let wish = wish.clone();
        let tried = shop.root.ask(ids.clone(), move |root, now| carry(root, &wish, again, now)).await?;
        let is_elsewhere = tried.as_ref().is_err_and(|error| error.kind == ApiErrorKind::Elsewhere);
        if !is_elsewhere || Instant::now() >= until {
            break tried?;
        }
        if !again {
            // The block that recalls the rights does not count as news.
            news = blocks.ear();
        }
        again = true;
        tokio::time::timeout(POLL_INTERVAL, news.notified()).await.ok();
    };
    if let Some(action) = action {
        shop.trail.note(action);
    }
    let (DeskOutcome::Posted { operation, .. } | DeskOutcome::Waits { operation }) = done;
    let amount = if let DeskOutcome::Posted { amount, .. } = done { amount } else { 0 };
    Ok(JsonResponse::ok(&PostedOperation { operation: operation_text(operation), amount: amount.into() }))
}
