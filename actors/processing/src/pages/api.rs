//! The accounts API for web shops and apps: customers, balances and statements. Payments are in `posts`.
//!
//! Amounts are decimal strings. Refusals are JSON `{"code", "text"}` with the codes of [`error`]: one for each kind, so
//! that a program can act on it.

pub mod body;
pub mod error;
mod import;
mod posts;
mod views;

use std::sync::LazyLock;

use actix_web::HttpResponse;
use actix_web::web::{Path, Query};
use domain::tender::Wallet;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::json;
use web::page::Page;
use web::rights::ViewAccounts;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, get};

use super::statement::{cursor_text, read};
use super::{AccountsState, personal};
use crate::desk::english;
use crate::desk::notation::Notation;
use crate::desk::tables::StoreNames;
use crate::desk::words::{moment, wallet_named};
use crate::machine::InputTime;
use crate::machine::customer::Customer;
use crate::machine::root::Root;
use crate::machine::root::views::WalletNow;
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::statement::StatementQuery;
use error::{ApiError, ApiErrorKind};
use views::{CustomerResponse, ShownMovement, StatementResponse, WalletResponse};

/// Most movements in one answer.
const LINES_MAX: usize = 100;

type ApiResult<T> = Result<JsonResponse<T>, ApiError>;

pub(super) fn routes() -> Vec<GuardedRoute> {
    let view = Some(ViewAccounts);
    let own = [
        get("/api/accounts/openapi.json", view, openapi, "This description.")
            .documented(|operation| operation.status("200", "This description.")),
        get("/api/accounts/customers/{number}", view, customer, "A customer with cards and wallets."),
        get("/api/accounts/owners/{owner}", view, owner, "The customer whom a webhook has named."),
        get("/api/accounts/customers/{number}/balance", view, balance, "One wallet."),
        get("/api/accounts/customers/{number}/statement", view, statement, "Movements of a wallet, newest first."),
    ];
    personal::api_routes().into_iter().chain(own).chain(import::routes()).chain(posts::routes()).collect()
}

/// Describes these routes alone, so that a web shop can generate a small client.
async fn openapi(_: Page<ViewAccounts, AccountsState>) -> HttpResponse {
    static DOCUMENT: LazyLock<String> = LazyLock::new(|| {
        let mut document = web::openapi::partial_document(&routes());
        let about = "See docs/guides/accounts.md.";
        document["info"] = json!({ "title": "OpenStore customer accounts", "version": "1", "description": about });
        document["security"] = json!([{ "token": [] }]);
        document.to_string()
    });
    HttpResponse::Ok().content_type("application/json").body(DOCUMENT.as_str())
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct CustomerPath {
    /// A card, a phone or a gift card.
    #[schemars(length(max = NUMBER_BYTES_MAX))]
    pub(super) number: String,
}

#[derive(Deserialize, JsonSchema)]
struct OwnerPath {
    /// It is the customer's `owner`.
    owner: u64,
}

/// The fields are read as texts, so that a mistake is refused with a code of this API.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct WalletQuery {
    /// It may be left out if the customer has only one.
    #[schemars(with = "Wallet")]
    wallet: String,
    /// It is needed if the customer has several wallets of the kind.
    #[schemars(with = "u32")]
    asset: String,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct MovementsQuery {
    /// Later movements are left out.
    #[schemars(extend("format" = "date-time"))]
    as_of: String,
    /// The last answer's `before`.
    before: String,
}

struct FoundCustomer {
    customer: Customer,
    wallets: Vec<WalletNow>,
    today: i32,
    names: StoreNames,
    notation: Notation,
}

fn read_customer(root: &Root, notation: Notation, customer: &Customer, now: InputTime) -> FoundCustomer {
    let today = now.moment.day;
    FoundCustomer {
        wallets: root.wallets_now(customer.owner, today),
        customer: customer.clone(),
        today,
        names: StoreNames::of(root),
        notation,
    }
}

async fn find_customer(page: &Page<ViewAccounts, AccountsState>, number: String) -> Result<FoundCustomer, ApiError> {
    let notation = Notation::of(&page.site.directory());
    let found = page
        .root
        .ask(Vec::new(), move |root, now| Some(read_customer(root, notation, root.owner_of_number(&number)?, now)))
        .await?;
    found.ok_or_else(|| ApiErrorKind::UnknownCard.into())
}

async fn customer(page: Page<ViewAccounts, AccountsState>, path: Path<CustomerPath>) -> ApiResult<CustomerResponse> {
    let found = find_customer(&page, path.into_inner().number).await?;
    Ok(JsonResponse::ok(&CustomerResponse::new(found)))
}

async fn owner(page: Page<ViewAccounts, AccountsState>, path: Path<OwnerPath>) -> ApiResult<CustomerResponse> {
    let notation = Notation::of(&page.site.directory());
    let owner = path.owner;
    // The number of a gift card is as good as its money, and owners are easy to guess.
    let is_shown = |customer: &&Customer| !customer.is_gift_card() && !customer.closed && customer.forward.is_none();
    let found = page.root.ask(Vec::new(), move |root, now| {
        Some(read_customer(root, notation, root.customer(owner).filter(is_shown)?, now))
    });
    let found = found.await?.ok_or(ApiErrorKind::UnknownCard)?;
    Ok(JsonResponse::ok(&CustomerResponse::new(found)))
}

fn chosen_wallet<'f>(found: &'f FoundCustomer, query: &WalletQuery) -> Result<&'f WalletNow, ApiError> {
    let no_such_wallet = || ApiError::from(ApiErrorKind::NoSuchWallet);
    let asset = match query.asset.as_str() {
        "" => None,
        text => Some(text.parse().map_err(|_| no_such_wallet())?),
    };
    let account = match (query.wallet.as_str(), &found.wallets[..]) {
        ("", [only]) => Some(only.account),
        (word, _) => {
            found.notation.account_of(&found.customer, wallet_named(word).ok_or_else(no_such_wallet)?, asset)?
        }
    };
    found.wallets.iter().find(|wallet| Some(wallet.account) == account).ok_or_else(no_such_wallet)
}

async fn balance(
    page: Page<ViewAccounts, AccountsState>,
    path: Path<CustomerPath>,
    query: Query<WalletQuery>,
) -> ApiResult<WalletResponse> {
    let found = find_customer(&page, path.into_inner().number).await?;
    Ok(JsonResponse::ok(&WalletResponse::new(chosen_wallet(&found, &query)?, &found)))
}

/// Newest first. Pass the answer's `before` to get the next page.
async fn statement(
    page: Page<ViewAccounts, AccountsState>,
    path: Path<CustomerPath>,
    query: Query<WalletQuery>,
    range: Query<MovementsQuery>,
) -> ApiResult<StatementResponse> {
    let found = find_customer(&page, path.into_inner().number).await?;
    let wallet = chosen_wallet(&found, &query)?;
    let clock = &page.clock;
    let as_of = match range.as_of.as_str() {
        "" => None,
        text => {
            Some(moment(text, clock).map_err(|why| ApiError::address(format!("\"{text}\" is not a moment: {why}")))?)
        }
    };

    let wanted = StatementQuery { wallet: wallet.account, as_of, lines_max: LINES_MAX, with_rights: false };
    let read =
        read(&english(), &page.root, &range.before, &wanted).await.map_err(|refusal| ApiError::of_refusal(&refusal))?;
    Ok(JsonResponse::ok(&StatementResponse {
        wallet: wallet.wallet,
        asset: wallet.asset,
        balance: read.balance.map(Into::into),
        lines: read.lines.iter().map(|line| ShownMovement::new(line, &found.names, clock)).collect(),
        before: read.next.as_ref().map(cursor_text),
    }))
}
