//! Payment endpoints: hold, capture, void, top-up, spend and transfer. Each is idempotent by the caller's key.
//!
//! If stores hold the funds, their rights are recalled and the request waits briefly.

use crate::machine::ROOT;
use crate::machine::log::CardSpending;
use crate::machine::root::DeskAction;
use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_web::web::Payload;
use db::trail::TrailAction;
use domain::ids::OperatorNumber;
use domain::text::masked;
use domain::word::word_of;
use schemars::JsonSchema;
use serde::Serialize;
use uuid::Uuid;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, post};

use super::ApiResult;
use super::body::{
    self, CaptureBody, HoldBody, OperationBody, OperationPlan, SpendBody, TopUp, TransferBody, VoidBody, WalletRef,
};
use super::error::{ApiError, ApiErrorKind};
use super::views::AmountText;
use crate::desk::notation::Notation;
use crate::desk::words::{decimal, operation_text};
use crate::machine::InputTime;
use crate::machine::customer::Customer;
use crate::machine::root::{DeskOutcome, DeskRequest, Root};
use crate::pages::AccountsState;
use crate::recovery::{AREA, DeskChange};
use crate::rights::UseAccounts;
use crate::rules::ledger::{AccountId, OperationId};

/// How long a caller waits for stores to return what was recalled.
const RECALL_TIMEOUT: Duration = Duration::from_millis(1_500);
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
        operation.requires_key();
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

struct FoundWallet {
    account: AccountId,
    customer: Customer,
    /// The caller named the wallet by this card or phone.
    number: String,
}

fn resolve(root: &Root, notation: Notation, wallet: &WalletRef) -> Result<FoundWallet, ApiError> {
    let customer = root.owner_of_number(&wallet.number).ok_or(ApiErrorKind::UnknownCard)?;
    let account = notation.account_of(customer, wallet.wallet, wallet.asset)?;
    let account = account.ok_or(ApiErrorKind::NoSuchWallet)?;
    Ok(FoundWallet { account, customer: customer.clone(), number: wallet.number.clone() })
}

fn require_usable(FoundWallet { customer, number, .. }: &FoundWallet) -> Result<(), ApiError> {
    if customer.closed {
        return Err(ApiErrorKind::AccountClosed.into());
    }
    let is_active = customer.is_active_number(number);
    if customer.blocked || !is_active { Err(ApiErrorKind::CardBlocked.into()) } else { Ok(()) }
}

fn check_daily_limit(root: &Root, payer: &FoundWallet, amount: i64, now: InputTime) -> Result<(), ApiError> {
    let Some(card) = payer.customer.card(&payer.number) else { return Ok(()) };
    match card.day_max {
        Some(day_max) if root.spent_by_card(&card.number, now.moment.day, None).saturating_add(amount) > day_max => {
            Err(ApiError::against(format!("The card may spend at most {} a day.", decimal(day_max))))
        }
        _ => Ok(()),
    }
}

fn count_in_daily_limit(
    root: &mut Root,
    request: &DeskRequest,
    payer: Option<&FoundWallet>,
    amount: i64,
    now: InputTime,
) {
    match (&request.what, payer) {
        (DeskAction::Hold { .. }, Some(payer)) => {
            root.count_card_hold(&payer.number, request.operation, payer.account, now)
        }
        (DeskAction::Spend { .. } | DeskAction::Give2 { .. }, Some(payer)) => {
            let paid = CardSpending { number: payer.number.clone(), day: now.moment.day, amount };
            root.count_card_payment(ROOT, &paid, payer.account, now);
        }
        (DeskAction::Capture { hold, .. }, _) => root.end_card_hold(*hold, amount, now),
        (DeskAction::Void { hold }, _) => root.end_card_hold(*hold, 0, now),
        _ => {}
    }
}

/// The requested operation, its caller, and the fingerprint of its body.
struct ApiOperation {
    operation: OperationId,
    by: OperatorNumber,
    fingerprint: u128,
    plan: OperationPlan,
    notation: Notation,
}

struct PaymentResult {
    outcome: DeskOutcome,
    /// A repeated operation adds nothing to the trail.
    action: Option<TrailAction>,
}

/// Tries to post the operation. `is_recalled` says that an earlier attempt has recalled the rights of stores.
fn attempt(
    root: &mut Root,
    payment: &ApiOperation,
    is_recalled: bool,
    now: InputTime,
) -> Result<PaymentResult, ApiError> {
    let ApiOperation { operation, by, fingerprint, plan, notation } = payment;
    let found = plan.wallets.iter().map(|wallet| resolve(root, *notation, wallet)).collect::<Result<Vec<_>, _>>()?;
    let accounts: Vec<AccountId> = found.iter().map(|wallet| wallet.account).collect();
    if let [from, to] = accounts[..]
        && from == to
    {
        return Err(ApiError::body("from and to are the same customer"));
    }

    let request =
        DeskRequest { operation: *operation, by: by.clone(), reference: *fingerprint, what: (plan.action)(&accounts) };
    if let Some(answered) = root.answered(&request, now) {
        return Ok(PaymentResult { outcome: answered?, action: None });
    }

    found.iter().try_for_each(require_usable)?;
    if let (Some(amount), Some(payer)) = (plan.pays, found.first()) {
        check_daily_limit(root, payer, amount, now)?;
        let account = payer.account;
        let free = root.book().ledger.available(account, now.moment.day);
        let elsewhere: i64 = root.holders(account).map(|(_, right)| right).sum();
        if free < amount && elsewhere > 0 {
            if free.saturating_add(elsewhere) < amount {
                return Err(ApiErrorKind::NotEnough.into());
            }
            if is_recalled {
                return Err(ApiErrorKind::Elsewhere.into());
            }
        }
    }

    let outcome = root.ask(&request, now)?;
    if let DeskOutcome::Posted { amount, .. } = outcome {
        count_in_daily_limit(root, &request, found.first(), amount, now);
    }
    root.mark_time(now);
    let action = Some(trail_action(request, &found, &outcome));
    Ok(PaymentResult { outcome, action })
}

fn trail_action(request: DeskRequest, wallets: &[FoundWallet], outcome: &DeskOutcome) -> TrailAction {
    let customers = wallets.iter().map(|wallet| format!("{} {}", wallet.customer.owner, masked(&wallet.number)));
    let subject = Vec::from_iter(customers).join(" → ");
    let amount = if let DeskOutcome::Posted { amount, .. } = outcome { decimal(*amount) } else { String::new() };
    let details = format!("amount: {amount}; operation: {}", operation_text(request.operation));

    let action = TrailAction::new(AREA, word_of(&request.what), &subject).by(&request.by.0).with_details(&details);
    action.redone_by(DeskChange::Asked(request).redo())
}

/// The idempotency key is checked before the body is read.
async fn pay<B: OperationBody>(
    shop: Page<UseAccounts, AccountsState>,
    key: Result<RequestKey, HttpError>,
    payload: Payload,
) -> ApiResult<PostedOperation> {
    let operation = body::operation(key, &shop.principal.name)?;
    let (body, fingerprint) = body::read::<B>(payload).await?;
    let by = OperatorNumber(shop.principal.name.clone());
    let payment = Arc::new(ApiOperation {
        operation,
        by,
        fingerprint,
        plan: body.plan()?,
        notation: Notation::of(&shop.site.directory()),
    });
    let ids = [operation].into_iter().chain(payment.plan.hold).map(|operation| operation.line(1)).collect::<Vec<_>>();

    let deadline = Instant::now() + RECALL_TIMEOUT;
    let mut is_recalled = false;
    let PaymentResult { outcome, action } = loop {
        let blocks = shop.root.blocks()?;
        let mut news = blocks.listen();
        let payment = payment.clone();
        let tried = shop.root.ask(ids.clone(), move |root, now| attempt(root, &payment, is_recalled, now)).await?;
        let is_elsewhere = tried.as_ref().is_err_and(|error| error.kind == ApiErrorKind::Elsewhere);
        if !is_elsewhere || Instant::now() >= deadline {
            break tried?;
        }
        if !is_recalled {
            // The block that recalls the rights does not count as news.
            news = blocks.listen();
        }
        is_recalled = true;
        tokio::time::timeout(POLL_INTERVAL, news.notified()).await.ok();
    };

    if let Some(action) = action {
        shop.trail.note(action);
    }
    let (DeskOutcome::Posted { operation, .. } | DeskOutcome::Waits { operation }) = outcome;
    let amount = if let DeskOutcome::Posted { amount, .. } = outcome { amount } else { 0 };
    Ok(JsonResponse::ok(&PostedOperation { operation: operation_text(operation), amount: amount.into() }))
}
