//! Request bodies and idempotency keys. A body is short JSON with known fields, validated before anything is done.

use actix_web::web::Payload;
use domain::tender::Wallet;
use futures_util::StreamExt as _;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use uuid::Uuid;
use web::http_error::HttpError;
use web::idempotency::RequestKey;

use super::error::{ApiError, ApiErrorKind};
use super::views::AmountText;
use crate::desk::words::{BadAmount, amount, operation_of};
use crate::machine::hash;
use crate::machine::root::DeskAction;
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::rules::ledger::{AccountId, OperationId};

/// Longest body, in bytes: two numbers, an amount and a few words.
const BODY_BYTES_MAX: usize = 4 * 1024;
/// An oversized body is drained up to this size, so that the client can receive the error.
const DRAINED_BYTES_MAX: usize = 4 * 1024 * 1024;
/// A hold for which no timeout is given ends after this many seconds.
const TIMEOUT_S: u32 = 15 * 60;
/// Longest hold, in seconds: thirty days.
const TIMEOUT_S_MAX: u32 = 30 * 24 * 3600;
const TENDER_MAX: u64 = 999;
/// These bits of a UUID hold its version and its variant.
const UUID_KIND_MASK: u128 = 0xF << 76 | 0x3 << 62;
/// They have this value in a name-based UUID.
const UUID_NAME_BASED: u128 = 0x5 << 76 | 0x2 << 62;

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Spend")]
pub struct SpendBody {
    number: String,
    wallet: Wallet,
    #[serde(default)]
    #[schemars(with = "u32")]
    asset: Option<u32>,
    #[schemars(with = "AmountText")]
    amount: Value,
}

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Hold")]
pub struct HoldBody {
    number: String,
    wallet: Wallet,
    #[serde(default)]
    #[schemars(with = "u32")]
    asset: Option<u32>,
    #[schemars(with = "AmountText")]
    amount: Value,
    #[serde(default)]
    #[schemars(with = "u32", range(min = 1, max = TIMEOUT_S_MAX), extend("x-default" = TIMEOUT_S))]
    timeout_s: Option<u32>,
}

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TopUp {
    number: String,
    wallet: Wallet,
    #[serde(default)]
    #[schemars(with = "u32")]
    asset: Option<u32>,
    #[schemars(with = "AmountText")]
    amount: Value,
    /// How it was paid elsewhere.
    #[serde(default)]
    #[schemars(range(max = TENDER_MAX), extend("x-default" = 0))]
    tender: u64,
}

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Transfer")]
pub struct TransferBody {
    from: String,
    to: String,
    wallet: Wallet,
    #[serde(default)]
    #[schemars(with = "u32")]
    asset: Option<u32>,
    #[schemars(with = "AmountText")]
    amount: Value,
}

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Capture")]
pub struct CaptureBody {
    #[schemars(with = "Uuid")]
    hold: String,
    #[serde(default)]
    #[schemars(with = "AmountText")]
    amount: Option<Value>,
}

#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Void")]
pub struct VoidBody {
    #[schemars(with = "Uuid")]
    hold: String,
}

fn amount_of(value: &Value) -> Result<i64, ApiError> {
    let text = value.as_str().ok_or(BadAmount::Bad)?;
    Ok(amount(text)?)
}

fn hold_of(text: &str) -> Result<OperationId, ApiError> {
    operation_of(text).ok_or_else(|| ApiErrorKind::HoldUnknown.into())
}

/// The wallets of the customers with these numbers, and an amount for them.
fn wallets_and_amount<const N: usize>(
    numbers: [String; N],
    wallet: Wallet,
    asset: Option<u32>,
    amount: &Value,
) -> Result<(Vec<WalletRef>, i64), ApiError> {
    if numbers.iter().any(|number| number.is_empty() || number.len() > NUMBER_BYTES_MAX) {
        return Err(ApiErrorKind::UnknownCard.into());
    }
    let amount = amount_of(amount)?;
    Ok((numbers.map(|number| WalletRef { number, wallet, asset }).into(), amount))
}

/// Builds the request from the resolved accounts.
type OperationBuilder = dyn Fn(&[AccountId]) -> DeskAction + Send + Sync;

/// A validated body: the wallets to resolve, and the request to make with their accounts.
pub struct OperationPlan {
    pub wallets: Vec<WalletRef>,
    /// How much the first of them pays.
    pub pays: Option<i64>,
    /// The hold that it ends.
    pub hold: Option<OperationId>,
    pub action: Box<OperationBuilder>,
}

/// A wallet identified by a card or phone.
pub struct WalletRef {
    pub number: String,
    pub wallet: Wallet,
    pub asset: Option<u32>,
}

impl OperationPlan {
    fn new(
        wallets: Vec<WalletRef>,
        action: impl Fn(&[AccountId]) -> DeskAction + Send + Sync + 'static,
    ) -> OperationPlan {
        OperationPlan { wallets, pays: None, hold: None, action: Box::new(action) }
    }
}

pub trait OperationBody: DeserializeOwned + Serialize + JsonSchema + 'static {
    /// Part of the fingerprint.
    const NAME: &'static str;

    fn plan(self) -> Result<OperationPlan, ApiError>;
}

impl OperationBody for SpendBody {
    const NAME: &'static str = "spend";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let (wallets, amount) = wallets_and_amount([self.number], self.wallet, self.asset, &self.amount)?;
        let plan = OperationPlan::new(wallets, move |accounts| DeskAction::Spend { account: accounts[0], amount });
        Ok(OperationPlan { pays: Some(amount), ..plan })
    }
}

impl OperationBody for HoldBody {
    const NAME: &'static str = "hold";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let (wallets, amount) = wallets_and_amount([self.number], self.wallet, self.asset, &self.amount)?;
        let timeout_s = self.timeout_s.unwrap_or(TIMEOUT_S);
        if !(1..=TIMEOUT_S_MAX).contains(&timeout_s) {
            return Err(ApiError::body(format!("timeout_s is 1 to {TIMEOUT_S_MAX}")));
        }
        let plan =
            OperationPlan::new(wallets, move |accounts| DeskAction::Hold { account: accounts[0], amount, timeout_s });
        Ok(OperationPlan { pays: Some(amount), ..plan })
    }
}

impl OperationBody for TopUp {
    const NAME: &'static str = "topup";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let (wallets, amount) = wallets_and_amount([self.number], self.wallet, self.asset, &self.amount)?;
        let tender = self.tender;
        if tender > TENDER_MAX {
            return Err(ApiError::body(format!("tender is 0 to {TENDER_MAX}")));
        }
        let action =
            move |accounts: &[AccountId]| DeskAction::TopUp { account: accounts[0], amount, tender, lot: None };
        Ok(OperationPlan::new(wallets, action))
    }
}

impl OperationBody for TransferBody {
    const NAME: &'static str = "transfer";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let (wallets, amount) = wallets_and_amount([self.from, self.to], self.wallet, self.asset, &self.amount)?;
        let action = move |accounts: &[AccountId]| DeskAction::Give2 { from: accounts[0], to: accounts[1], amount };
        Ok(OperationPlan { pays: Some(amount), ..OperationPlan::new(wallets, action) })
    }
}

impl OperationBody for CaptureBody {
    const NAME: &'static str = "capture";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let amount = self.amount.as_ref().map(amount_of).transpose()?;
        let hold = hold_of(&self.hold)?;
        Ok(OperationPlan {
            hold: Some(hold),
            ..OperationPlan::new(Vec::new(), move |_| DeskAction::Capture { hold, amount })
        })
    }
}

impl OperationBody for VoidBody {
    const NAME: &'static str = "void";

    fn plan(self) -> Result<OperationPlan, ApiError> {
        let hold = hold_of(&self.hold)?;
        Ok(OperationPlan { hold: Some(hold), ..OperationPlan::new(Vec::new(), move |_| DeskAction::Void { hold }) })
    }
}

/// The body and its fingerprint, which is the same for the same fields in any order.
pub async fn read<T: OperationBody>(mut payload: Payload) -> Result<(T, u128), ApiError> {
    let mut bytes = Vec::new();
    let mut length = 0;
    while let Some(part) = payload.next().await {
        let part = part.map_err(ApiError::body)?;
        length += part.len();
        if length > DRAINED_BYTES_MAX {
            break;
        }
        if length <= BODY_BYTES_MAX {
            bytes.extend_from_slice(&part);
        }
    }
    if length > BODY_BYTES_MAX {
        return Err(ApiError::too_long(BODY_BYTES_MAX));
    }

    let bytes = bytes.strip_prefix(sheets::write::UTF8_MARK).unwrap_or(&bytes);
    if bytes.trim_ascii_start().first() != Some(&b'{') {
        return Err(ApiError::body("a JSON object is expected"));
    }
    let body: T = serde_json::from_slice(bytes).map_err(ApiError::body)?;
    let canonical = serde_json::to_vec(&body).map_err(ApiError::body)?;
    Ok((body, hash(&[T::NAME.as_bytes(), &canonical])))
}

/// Derive a stable operation id from the client's name and idempotency key. The same key is the same operation for ever.
pub fn operation(key: Result<RequestKey, HttpError>, machine: &str) -> Result<OperationId, ApiError> {
    let key = key.map_err(|_| ApiErrorKind::KeyBad)?;
    let key = key.text().ok_or(ApiErrorKind::KeyMissing)?;
    let digest = hash(&[b"operation", machine.as_bytes(), key.as_bytes()]);

    Ok(OperationId::from_uuid(digest & !UUID_KIND_MASK | UUID_NAME_BASED))
}
