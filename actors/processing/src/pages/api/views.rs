//! Customers, wallets and statements as the accounts API shows them.

use chrono::{NaiveDate, SecondsFormat};
use domain::customer::Contact;
use domain::tender::Wallet;
use runtime::clock::Clock;
use schemars::JsonSchema;
use serde::Serialize;
use uuid::Uuid;

use super::FoundCustomer;
use crate::desk::english;
use crate::desk::tables::{StoreNames, account_text};
use crate::desk::words::{MONEY_ASSET, date_of, decimal, operation_text};
use crate::machine::customer::{Card, CardState};
use crate::machine::root::views::WalletNow;
use crate::rules::ledger::TransferCode;
use crate::statement::StatementLine;

/// Digits with at most two decimals.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Amount", extend("pattern" = r"^-?[0-9]+(\.[0-9]{1,2})?$"))]
pub(super) struct AmountText(String);

impl From<i64> for AmountText {
    fn from(minor_units: i64) -> AmountText {
        AmountText(decimal(minor_units))
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "WalletState")]
pub(super) struct WalletResponse {
    wallet: Wallet,
    asset: u32,
    /// The letters of ISO 4217. Only wallets of money have them, once the business is set up.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    currency: Option<&'static str>,
    balance: AmountText,
    free: AmountText,
    held: AmountText,
    at_stores: AmountText,
    set_aside: AmountText,
    pending: AmountText,
    owed: AmountText,
    credit_limit: AmountText,
    expiring: Option<ExpiringAmount>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ExpiringAmount {
    amount: AmountText,
    #[schemars(with = "NaiveDate")]
    last_day: Option<NaiveDate>,
}

impl WalletResponse {
    pub(super) fn new(wallet: &WalletNow, owner: &FoundCustomer) -> WalletResponse {
        let expiring = wallet.expiring(owner.today);
        WalletResponse {
            wallet: wallet.wallet,
            asset: wallet.asset,
            currency: owner.notation.currency_code().filter(|_| wallet.asset == MONEY_ASSET),
            balance: wallet.balance.into(),
            free: wallet.free.into(),
            held: wallet.held.into(),
            at_stores: wallet.at_stores().into(),
            set_aside: wallet.set_aside().into(),
            pending: wallet.pending.into(),
            owed: wallet.owed.into(),
            credit_limit: wallet.limit.into(),
            expiring: expiring.map(|(amount, day)| ExpiringAmount { amount: amount.into(), last_day: date_of(day) }),
        }
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Customer")]
pub(super) struct CustomerResponse {
    owner: u64,
    name: String,
    tier: String,
    blocked: bool,
    closed: bool,
    cards: Vec<ShownCard>,
    wallets: Vec<WalletResponse>,
    /// Receipts and orders carry it. It finds the customer like a card.
    id: Option<String>,
    contact: Contact,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ShownCard {
    number: String,
    state: CardState,
    day_max: Option<AmountText>,
}

impl CustomerResponse {
    pub(super) fn new(found: FoundCustomer) -> CustomerResponse {
        let wallets = found.wallets.iter().map(|wallet| WalletResponse::new(wallet, &found)).collect();
        let customer = found.customer;
        let card_view =
            |card: Card| ShownCard { number: card.number, state: card.state, day_max: card.day_max.map(Into::into) };
        CustomerResponse {
            owner: customer.owner,
            id: customer.id(),
            contact: customer.contact.as_deref().cloned().unwrap_or_default(),
            cards: customer.cards_and_phones().into_iter().map(card_view).collect(),
            name: customer.name,
            tier: customer.tier,
            blocked: customer.blocked,
            closed: customer.closed,
            wallets,
        }
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Statement")]
pub(super) struct StatementResponse {
    pub(super) wallet: Wallet,
    pub(super) asset: u32,
    /// The balance now, or at `as_of`. It is null if that is further back than this answer came.
    pub(super) balance: Option<AmountText>,
    pub(super) lines: Vec<ShownMovement>,
    /// The next page begins here.
    pub(super) before: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct ShownMovement {
    #[schemars(extend("format" = "date-time"))]
    at: Option<String>,
    #[schemars(with = "NaiveDate")]
    business_day: Option<NaiveDate>,
    #[schemars(with = "String")]
    movement: TransferCode,
    amount: AmountText,
    pending: AmountText,
    held: AmountText,
    balance: AmountText,
    other_side: String,
    #[schemars(with = "Uuid")]
    operation: String,
    block: u64,
}

impl ShownMovement {
    pub(super) fn new(line: &StatementLine, names: &StoreNames, clock: &Clock) -> ShownMovement {
        ShownMovement {
            at: line.at_ms.map(|at_ms| clock.local(at_ms).to_rfc3339_opts(SecondsFormat::Millis, false)),
            business_day: date_of(line.day),
            movement: line.code,
            amount: line.amount.into(),
            pending: line.pending.into(),
            held: line.held.into(),
            balance: line.balance.into(),
            other_side: account_text(&english(), line.other, names),
            operation: operation_text(line.id.operation()),
            block: line.block,
        }
    }
}
