//! Errors of the accounts API: a code for programs and a message for people.

use std::fmt;

use actix_web::http::StatusCode;
use actix_web::http::header;
use actix_web::{HttpResponse, ResponseError};
use schemars::JsonSchema;
use serde::Serialize;
use web::http_error::HttpError;
use web::openapi::operation::{OperationDoc, OperationPart};

use crate::desk::notation::OtherCurrency;
use crate::desk::words::{BadAmount, as_sentence};
use crate::ledger_writer::LedgerUnavailable;
use crate::machine::root::{DeskError, PeopleError};
use crate::rules::ledger::ResultCode;

const RETRY_AFTER_S: &str = "1";

/// Clients match on these codes: never rename one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::VariantArray)]
pub enum ApiErrorKind {
    UnknownCard,
    CardBlocked,
    AccountClosed,
    NoSuchWallet,
    AmountNotPositive,
    AmountBad,
    NotEnough,
    Elsewhere,
    OperationDiffers,
    OperationRefused,
    HoldUnknown,
    HoldCaptured,
    HoldVoided,
    HoldExpired,
    ExceedsHold,
    Recovering,
    Busy,
    NotReady,
    BodyBad,
    KeyMissing,
    KeyBad,
}

impl ApiErrorKind {
    pub const ALL: &[ApiErrorKind] = <ApiErrorKind as strum::VariantArray>::VARIANTS;

    pub fn code(self) -> &'static str {
        let (code, _) = self.code_and_text();
        code
    }

    /// The code and the default message.
    fn code_and_text(self) -> (&'static str, &'static str) {
        use ApiErrorKind::*;
        match self {
            UnknownCard => ("unknown_card", "No customer has this card or phone."),
            CardBlocked => ("card_blocked", "The card or the customer is blocked."),
            AccountClosed => ("account_closed", "The account is closed."),
            NoSuchWallet => ("no_such_wallet", "The customer has no such wallet; of several the asset must say which."),
            AmountNotPositive => ("amount_not_positive", "An amount above zero is needed."),
            AmountBad => ("amount_bad", "An amount is a string of digits with at most two decimals, as \"12.50\"."),
            NotEnough => ("not_enough", "The wallet has not so much."),
            Elsewhere => ("elsewhere", "The rest is at stores and was asked back: ask again with the same key."),
            OperationDiffers => ("operation_differs", "This key was used for something else."),
            OperationRefused => ("operation_refused", "The operation was refused and stays refused: use a new key."),
            HoldUnknown => ("hold_unknown", "There is no such hold."),
            HoldCaptured => ("hold_captured", "The hold was captured before."),
            HoldVoided => ("hold_voided", "The hold was given back before."),
            HoldExpired => ("hold_expired", "The hold has timed out."),
            ExceedsHold => ("exceeds_hold", "More than was held."),
            Recovering => ("recovering", "The accounts were restored and wait for stores to report: try again later."),
            Busy => ("busy", "The accounts have too much to do: ask again with the same key."),
            NotReady => ("not_ready", "The accounts are being loaded: ask again with the same key."),
            BodyBad => ("body_bad", "The body cannot be used."),
            KeyMissing => ("key_missing", "The header Idempotency-Key is missing."),
            KeyBad => ("key_bad", "The header Idempotency-Key has 1 to 128 visible characters."),
        }
    }

    fn status(self) -> StatusCode {
        use ApiErrorKind::*;
        match self {
            BodyBad | AmountBad | AmountNotPositive | KeyMissing | KeyBad => StatusCode::BAD_REQUEST,
            UnknownCard | NoSuchWallet | HoldUnknown => StatusCode::NOT_FOUND,
            Elsewhere | OperationDiffers | HoldCaptured | HoldVoided | HoldExpired => StatusCode::CONFLICT,
            CardBlocked | AccountClosed | NotEnough | OperationRefused | ExceedsHold => {
                StatusCode::UNPROCESSABLE_ENTITY
            }
            Recovering | Busy | NotReady => StatusCode::SERVICE_UNAVAILABLE,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct ApiError {
    pub kind: ApiErrorKind,
    status: StatusCode,
    text: String,
}

impl From<OtherCurrency> for ApiError {
    fn from(other: OtherCurrency) -> ApiError {
        ApiError { text: format!("The asset {other}."), ..ApiErrorKind::NoSuchWallet.into() }
    }
}

impl ApiError {
    /// An invalid request body.
    pub fn body(reason: impl fmt::Display) -> ApiError {
        let text = format!("The body cannot be used: {reason}.");
        ApiError { text, ..ApiErrorKind::BodyBad.into() }
    }

    /// An invalid URL parameter.
    pub fn address(reason: impl fmt::Display) -> ApiError {
        let text = format!("The address cannot be used: {reason}.");
        ApiError { text, ..ApiErrorKind::BodyBad.into() }
    }

    /// A broken business rule. The idempotency key is not used up.
    pub fn against(text: String) -> ApiError {
        ApiError { text, ..ApiErrorKind::OperationRefused.into() }
    }

    pub fn too_long(bytes_max: usize) -> ApiError {
        let text = format!("The body cannot be used: it has more than {bytes_max} bytes.");
        ApiError { text, status: StatusCode::PAYLOAD_TOO_LARGE, ..ApiErrorKind::BodyBad.into() }
    }

    /// Convert a refusal from code shared with the pages.
    pub fn of_refusal(refusal: &HttpError) -> ApiError {
        let (kind, status) = match refusal.status() {
            status @ StatusCode::SERVICE_UNAVAILABLE => (ApiErrorKind::Busy, status),
            status @ StatusCode::INTERNAL_SERVER_ERROR => (ApiErrorKind::NotReady, status),
            status @ StatusCode::PAYLOAD_TOO_LARGE => (ApiErrorKind::BodyBad, status),
            status @ StatusCode::UNPROCESSABLE_ENTITY => (ApiErrorKind::OperationRefused, status),
            _ => (ApiErrorKind::BodyBad, StatusCode::BAD_REQUEST),
        };
        ApiError { kind, status, text: refusal.text().to_owned() }
    }
}

impl From<ApiErrorKind> for ApiError {
    fn from(kind: ApiErrorKind) -> ApiError {
        let (_, text) = kind.code_and_text();
        ApiError { kind, status: kind.status(), text: text.to_owned() }
    }
}

impl From<LedgerUnavailable> for ApiError {
    fn from(error: LedgerUnavailable) -> ApiError {
        let kind = if error == LedgerUnavailable::Busy { ApiErrorKind::Busy } else { ApiErrorKind::NotReady };
        ApiError { text: as_sentence(error), ..kind.into() }
    }
}

impl From<BadAmount> for ApiError {
    fn from(error: BadAmount) -> ApiError {
        match error {
            BadAmount::Bad => ApiErrorKind::AmountBad.into(),
            BadAmount::NotPositive => ApiErrorKind::AmountNotPositive.into(),
        }
    }
}

impl From<ResultCode> for ApiError {
    fn from(code: ResultCode) -> ApiError {
        use ApiErrorKind as Kind;
        match code {
            ResultCode::ExistsWithDifferentAmount
            | ResultCode::ExistsWithDifferentAccounts
            | ResultCode::ExistsWithDifferentTerms => Kind::OperationDiffers,
            ResultCode::AmountNotPositive => Kind::AmountNotPositive,
            ResultCode::Overflow => Kind::AmountBad,
            ResultCode::ExceedsCredits | ResultCode::LotsMissing => Kind::NotEnough,
            ResultCode::Blocked => Kind::CardBlocked,
            ResultCode::DebitClosed | ResultCode::CreditClosed => Kind::AccountClosed,
            ResultCode::AssetsDiffer | ResultCode::DebitNotFound | ResultCode::CreditNotFound => Kind::NoSuchWallet,
            ResultCode::PendingNotFound | ResultCode::PendingDiffers => Kind::HoldUnknown,
            ResultCode::PendingAlreadyPosted => Kind::HoldCaptured,
            ResultCode::PendingAlreadyVoided => Kind::HoldVoided,
            ResultCode::PendingExpired => Kind::HoldExpired,
            ResultCode::ExceedsPending => Kind::ExceedsHold,
            _ => Kind::OperationRefused,
        }
        .into()
    }
}

impl From<DeskError> for ApiError {
    fn from(error: DeskError) -> ApiError {
        use ApiErrorKind as Kind;
        match error {
            DeskError::Refused(code) => code.into(),
            DeskError::NotFree { .. } => Kind::Elsewhere.into(),
            DeskError::AmountNotPositive => Kind::AmountNotPositive.into(),
            DeskError::NoWallet => Kind::NoSuchWallet.into(),
            DeskError::Blocked => Kind::CardBlocked.into(),
            DeskError::Recovering | DeskError::People(PeopleError::Recovering) => Kind::Recovering.into(),
            DeskError::People(PeopleError::Merged(_)) => Kind::AccountClosed.into(),
            DeskError::People(_) => Kind::UnknownCard.into(),
            other => ApiError { text: as_sentence(other), ..Kind::OperationRefused.into() },
        }
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Refusal")]
pub(super) struct RefusalBody<'a> {
    #[schemars(extend("enum" = Vec::from_iter(ApiErrorKind::ALL.iter().map(|kind| kind.code()))))]
    pub(super) code: &'static str,
    pub(super) text: &'a str,
}

impl OperationPart for ApiError {
    fn describe(operation: &mut OperationDoc<'_>) {
        operation.response::<RefusalBody<'_>>("default", "Not done; the code says why.");
    }
}

impl ResponseError for ApiError {
    fn status_code(&self) -> StatusCode {
        self.status
    }

    fn error_response(&self) -> HttpResponse {
        use ApiErrorKind::{Busy, Elsewhere, NotReady, Recovering};
        let mut answer = HttpResponse::build(self.status);
        answer.insert_header((header::CACHE_CONTROL, "no-store"));
        if matches!(self.kind, Busy | Elsewhere | NotReady | Recovering) {
            answer.insert_header((header::RETRY_AFTER, RETRY_AFTER_S));
        }
        answer.json(RefusalBody { code: self.kind.code(), text: &self.text })
    }
}
