//! The key of a request, and what tells a repeat from another request with the same key.

use std::future::{Ready, ready};

use actix_web::dev::Payload;
use actix_web::http::header::CONTENT_LENGTH;
use actix_web::{FromRequest, HttpMessage, HttpRequest};
use chrono::TimeDelta;
use schemars::JsonSchema;
use uuid::Uuid;

use super::HEADER;
use crate::body::BodyStart;
use crate::http_error::HttpError;
use crate::openapi::operation::OperationPart;

const KEY_BYTES_MAX: usize = 128;
/// No program goes on repeating a request for longer.
const KEYS_KEPT: TimeDelta = TimeDelta::days(30);
const FORMS_KEPT: TimeDelta = TimeDelta::days(1);

/// Use a new one for each thing that is to be done once.
#[derive(Clone, Debug, JsonSchema)]
#[schemars(with = "String", extend("minLength" = 1, "maxLength" = KEY_BYTES_MAX, "pattern" = "^[!-~]+$"))]
pub struct IdempotencyKey(String);

impl IdempotencyKey {
    /// Returns `None` if the request has no such header.
    pub(super) fn of(request: &HttpRequest) -> Result<Option<IdempotencyKey>, HttpError> {
        let Some(header) = request.headers().get(HEADER) else { return Ok(None) };
        let key = header.to_str().unwrap_or_default();
        let is_valid = (1..=KEY_BYTES_MAX).contains(&key.len()) && key.bytes().all(|byte| byte.is_ascii_graphic());
        if is_valid { Ok(Some(IdempotencyKey(key.to_owned()))) } else { Err(unusable_key().for_request(request)) }
    }
}

fn unusable_key() -> HttpError {
    HttpError::bad_request(format!("The header {HEADER} has 1 to {KEY_BYTES_MAX} visible characters."))
}

/// A request that is to be carried out once.
#[derive(Clone)]
pub struct KeyedRequest {
    /// The key as it was sent. It must not be stored, because it opens the kept answer.
    pub key: String,
    /// The key is stored under this digest. Each sender has keys of their own.
    pub id: Uuid,
    /// It is the digest of the address and the body.
    pub fingerprint: Uuid,
    pub kept_for: TimeDelta,
}

/// Keys that a release has stored were made like this, so it cannot change.
fn digest(scope: &str, bytes: &[u8]) -> Uuid {
    Uuid::new_v5(&Uuid::new_v5(&Uuid::nil(), scope.as_bytes()), bytes)
}

/// A file that is too long to be read ahead is known by its beginning and its length.
fn fingerprint(request: &HttpRequest, body: &BodyStart) -> Uuid {
    let mut scope = request.path().to_owned();
    if !request.query_string().is_empty() {
        scope = format!("{scope}?{}", request.query_string());
    }
    if !body.is_whole {
        scope = format!("{scope} {:?}", request.headers().get(CONTENT_LENGTH));
    }
    digest(&scope, &body.bytes)
}

impl KeyedRequest {
    pub(super) fn of_program(
        scope: &str,
        key: IdempotencyKey,
        request: &HttpRequest,
        body: &BodyStart,
    ) -> KeyedRequest {
        let id = digest(scope, key.0.as_bytes());
        KeyedRequest { key: key.0, id, fingerprint: fingerprint(request, body), kept_for: KEYS_KEPT }
    }

    /// Somebody may go back and send the same form with other values, so these belong to the key.
    pub(super) fn of_form(scope: &str, form_id: &str, request: &HttpRequest, body: &BodyStart) -> KeyedRequest {
        let fingerprint = fingerprint(request, body);
        let key = format!("{form_id} {fingerprint}");
        KeyedRequest { id: digest(scope, key.as_bytes()), key, fingerprint, kept_for: FORMS_KEPT }
    }
}

/// A handler of the API that takes this recognises repeats itself, by `program::idempotency::once` or by an id that it
/// derives from the key. The request may have come without a key.
pub struct RequestKey(Option<KeyedRequest>);

impl RequestKey {
    pub fn request(&self) -> Option<&KeyedRequest> {
        self.0.as_ref()
    }

    /// Returns the key as it was sent.
    pub fn text(&self) -> Option<&str> {
        self.request().map(|request| request.key.as_str())
    }

    /// Refuses a request that has no key.
    pub fn required(&self) -> Result<&str, HttpError> {
        self.text().ok_or_else(unusable_key)
    }
}

impl FromRequest for RequestKey {
    type Error = HttpError;
    type Future = Ready<Result<RequestKey, HttpError>>;

    fn from_request(request: &HttpRequest, _: &mut Payload) -> Self::Future {
        let keyed = request.extensions_mut().remove::<KeyedRequest>();
        ready(match (IdempotencyKey::of(request), keyed) {
            (Err(refusal), _) => Err(refusal),
            (Ok(Some(_)), None) => Err(HttpError::internal("no layer has read the idempotency key")),
            (Ok(_), keyed) => Ok(RequestKey(keyed)),
        })
    }
}

impl OperationPart for RequestKey {
    const TAKES_KEY: bool = true;
}
