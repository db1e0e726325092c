//! The accounts API for web shops and apps: customers, balances and statements. Payments are in [`posts`].
//!
//! Amounts are decimal strings. Refusals are JSON `{"code", "text"}` with the codes of [`error`]: one for each kind, so
//! that a program can act on it.

pub mod body;
pub mod error;
pub(super) mod import;
pub mod posts;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use chrono::SecondsFormat;
use runtime::clock::Clock;
use serde::Deserialize;
use serde_json::{Value, json};
use web::page::Page;
use web::rights::ViewAccounts;

use super::AccountsState;
use super::statement::{place_text, read};
use crate::desk::english;
use crate::desk::notation::Notation;
use crate::desk::tables::{StoreNames, account_text};
use crate::desk::words::{MONEY_ASSET, card_word, date_of, decimal, moment, operation_text, wallet_named, wallet_word};
use crate::machine::InputTime;
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use crate::machine::root::views::WalletNow;
use crate::statement::{StatementLine, StatementQuery};
use error::{ApiError, ApiErrorKind};

/// Most movements in one answer.
const LINES_MAX: usize = 100;

/// The OpenAPI description, for generating clients.
pub(super) const OPENAPI: &str = include_str!("../../../../deploy/accounts-openapi.json");

type ApiResult = Result<HttpResponse, ApiError>;

pub async fn openapi(_: Page<ViewAccounts, AccountsState>) -> HttpResponse {
    HttpResponse::Ok().content_type("application/json").body(OPENAPI)
}

/// Which wallet; may be left out if the customer has only one.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct WalletQuery {
    wallet: String,
    asset: String,
    as_of: String,
    before: String,
}

fn shown(now: &WalletNow, today: i32, notation: Notation) -> Value {
    let expiring = now
        .expiring(today)
        .map(|(amount, day)| json!({ "amount": decimal(amount), "last_day": date_of(day).map(|day| day.to_string()) }));
    let mut wallet = json!({
        "wallet": wallet_word(now.wallet), "asset": now.asset, "balance": decimal(now.balance), "free": decimal(now.free),
        "held": decimal(now.held), "at_stores": decimal(now.at_stores()), "set_aside": decimal(now.set_aside()),
        "pending": decimal(now.pending), "owed": decimal(now.owed), "credit_limit": decimal(now.limit), "expiring": expiring,
    });
    if let Some(code) = notation.currency_code().filter(|_| now.asset == MONEY_ASSET) {
        wallet["currency"] = code.into();
    }
    wallet
}

struct FoundCustomer {
    customer: Customer,
    wallets: Vec<WalletNow>,
    today: i32,
    names: StoreNames,
    notation: Notation,
}

fn look(root: &Root, notation: Notation, number: &str, now: InputTime) -> Option<FoundCustomer> {
    let customer = root.owner_of_number(number)?.clone();
    let today = now.moment.day;
    Some(FoundCustomer {
        wallets: root.wallets_now(customer.owner, today),
        customer,
        today,
        names: StoreNames::of(root),
        notation,
    })
}

async fn found(page: &Page<ViewAccounts, AccountsState>, number: String) -> Result<FoundCustomer, ApiError> {
    let notation = Notation::of(&page.site.directory());
    let found = page.root.ask(Vec::new(), move |root, now| look(root, notation, &number, now)).await?;
    found.ok_or_else(|| ApiErrorKind::UnknownCard.into())
}

pub async fn customer(page: Page<ViewAccounts, AccountsState>, number: Path<String>) -> ApiResult {
    let FoundCustomer { customer, wallets, today, notation, .. } = found(&page, number.into_inner()).await?;
    let cards = customer.cards.iter().map(
        |card| json!({ "number": card.number, "state": card_word(card.state), "day_max": card.day_max.map(decimal) }),
    );
    Ok(HttpResponse::Ok().json(json!({
        "owner": customer.owner, "name": customer.name, "tier": customer.tier, "blocked": customer.blocked,
        "closed": customer.closed, "cards": cards.collect::<Vec<_>>(),
        "wallets": wallets.iter().map(|now| shown(now, today, notation)).collect::<Vec<_>>(),
    })))
}

fn chosen<'f>(found: &'f FoundCustomer, which: &WalletQuery) -> Result<&'f WalletNow, ApiError> {
    let none = || ApiError::from(ApiErrorKind::NoSuchWallet);
    let asset = match which.asset.as_str() {
        "" => None,
        text => Some(text.parse().map_err(|_| none())?),
    };
    let account = match (which.wallet.as_str(), &found.wallets[..]) {
        ("", [only]) => Some(only.account),
        (word, _) => found.notation.account_of(&found.customer, wallet_named(word).ok_or_else(none)?, asset)?,
    };
    found.wallets.iter().find(|now| Some(now.account) == account).ok_or_else(none)
}

pub async fn balance(
    page: Page<ViewAccounts, AccountsState>,
    number: Path<String>,
    which: Query<WalletQuery>,
) -> ApiResult {
    let found = found(&page, number.into_inner()).await?;
    Ok(HttpResponse::Ok().json(shown(chosen(&found, &which)?, found.today, found.notation)))
}

fn line(line: &StatementLine, names: &StoreNames, clock: &Clock) -> Value {
    json!({
        "at": line.at_ms.map(|at_ms| clock.local(at_ms).to_rfc3339_opts(SecondsFormat::Millis, false)),
        "business_day": date_of(line.day).map(|day| day.to_string()),
        "movement": line.code, "amount": decimal(line.amount), "pending": decimal(line.pending), "held": decimal(line.held),
        "balance": decimal(line.balance), "other_side": account_text(&english(), line.other, names),
        "operation": operation_text(line.id.operation()), "block": line.block,
    })
}

/// Newest first. Pass the answer's `before` to get the next page.
pub async fn statement(
    page: Page<ViewAccounts, AccountsState>,
    number: Path<String>,
    which: Query<WalletQuery>,
) -> ApiResult {
    let found = found(&page, number.into_inner()).await?;
    let now = chosen(&found, &which)?;
    let clock = &page.clock;
    let as_of = match which.as_of.as_str() {
        "" => None,
        text => {
            Some(moment(text, clock).map_err(|why| ApiError::address(format!("\"{text}\" is not a moment: {why}")))?)
        }
    };
    let wanted = StatementQuery { wallet: now.account, as_of, lines_max: LINES_MAX, with_rights: false };
    let read =
        read(&english(), &page.root, &which.before, &wanted).await.map_err(|refusal| ApiError::of_refusal(&refusal))?;
    Ok(HttpResponse::Ok().json(json!({
        "wallet": wallet_word(now.wallet), "asset": now.asset, "balance": read.balance.map(decimal),
        "lines": read.lines.iter().map(|each| line(each, &found.names, clock)).collect::<Vec<_>>(),
        "before": read.next.as_ref().map(place_text),
    })))
}
