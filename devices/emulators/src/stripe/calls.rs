//! What all calls to the simulated Stripe have in common: the key, idempotency, errors and pages. Pure.

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::objects::{EmulatedStripeError, StripeParameters};
use crate::http::DeviceRequest;

pub(super) const SECRET_KEY: &str = "sk_test_emulator";
/// The answers for this many idempotency keys are remembered.
const KEYS_MAX: usize = 2_000;
const PAGE_OBJECTS_DEFAULT: usize = 10;
const PAGE_OBJECTS_MAX: usize = 100;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct IdempotentAnswer {
    key: String,
    path: String,
    parameters: BTreeMap<String, String>,
    reply: StripeReply,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct StripeReply {
    pub(super) status: String,
    pub(super) body: Value,
}

impl StripeReply {
    pub(super) fn error(status: &str, kind: &str, code: Option<&str>, message: &str) -> StripeReply {
        StripeReply {
            status: status.to_owned(),
            body: json!({ "error": { "type": kind, "code": code, "message": message } }),
        }
    }
}

impl From<Result<Value, EmulatedStripeError>> for StripeReply {
    fn from(answer: Result<Value, EmulatedStripeError>) -> StripeReply {
        match answer {
            Ok(body) => StripeReply { status: "200 OK".to_owned(), body },
            Err(EmulatedStripeError { code, message }) => {
                let status =
                    if code == EmulatedStripeError::MISSING.code { "404 Not Found" } else { "400 Bad Request" };
                StripeReply::error(status, "invalid_request_error", Some(code), message)
            }
        }
    }
}

/// A request that is to be carried out.
pub(super) struct StripeCall<'a> {
    pub(super) path: &'a str,
    pub(super) form: StripeParameters,
    idempotency_key: Option<&'a str>,
}

impl StripeCall<'_> {
    /// Returns what must be remembered, if the call has an idempotency key.
    pub(super) fn answered(self, reply: &StripeReply) -> Option<IdempotentAnswer> {
        let key = self.idempotency_key?.to_owned();
        Some(IdempotentAnswer { key, path: self.path.to_owned(), parameters: self.form.0, reply: reply.clone() })
    }
}

#[derive(Default)]
pub(super) struct IdempotentAnswers {
    by_key: BTreeMap<String, IdempotentAnswer>,
    keys_by_age: VecDeque<String>,
}

impl IdempotentAnswers {
    /// Returns the reply instead of a call if the secret key is wrong, or if the request has been answered before.
    pub(super) fn admit<'a>(&self, request: &DeviceRequest<'a>) -> Result<StripeCall<'a>, StripeReply> {
        if request.header("Authorization").strip_prefix("Bearer ") != Some(SECRET_KEY) {
            return Err(StripeReply::error(
                "401 Unauthorized",
                "invalid_request_error",
                None,
                "Invalid API Key provided.",
            ));
        }
        let (path, query) = request.path.split_once('?').unwrap_or((request.path, ""));
        let fields = form_urlencoded::parse(query.as_bytes()).chain(form_urlencoded::parse(request.body));
        let form = StripeParameters(fields.map(|(name, value)| (name.into_owned(), value.into_owned())).collect());
        let idempotency_key =
            Some(request.header("Idempotency-Key")).filter(|key| request.method == "POST" && !key.is_empty());
        match idempotency_key.and_then(|key| self.by_key.get(key)) {
            Some(answer) if answer.path == path && answer.parameters == form.0 => Err(answer.reply.clone()),
            Some(_) => {
                Err(StripeReply::error("400 Bad Request", "idempotency_error", None, "The key had other parameters."))
            }
            None => Ok(StripeCall { path, form, idempotency_key }),
        }
    }

    pub(super) fn remember(&mut self, answer: IdempotentAnswer) {
        if self.keys_by_age.len() == KEYS_MAX
            && let Some(oldest) = self.keys_by_age.pop_front()
        {
            self.by_key.remove(&oldest);
        }
        self.keys_by_age.push_back(answer.key.clone());
        self.by_key.insert(answer.key.clone(), answer);
    }
}

pub(super) fn page(path: &str, query: &StripeParameters, mut objects: impl Iterator<Item = Value>) -> Value {
    let limit = query.get("limit").and_then(|limit| limit.parse().ok()).unwrap_or(PAGE_OBJECTS_DEFAULT);
    let data: Vec<Value> = objects.by_ref().take(limit.min(PAGE_OBJECTS_MAX)).collect();
    json!({ "object": "list", "url": path, "data": data, "has_more": objects.next().is_some() })
}
