//! Carries out a request once, however often it is sent.
//!
//! A program names its request with the header [`HEADER`], and a page names its form with the field [`FORM_ID`]. Every
//! route that changes something follows one [`RepeatRule`].

mod key;
pub(crate) mod layer;

use std::time::Duration;

use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

pub use self::key::{IdempotencyKey, KeyedRequest, RequestKey};
use crate::http_error::HttpError;

pub const HEADER: &str = "Idempotency-Key";
pub const FORM_ID: &str = "form_id";

/// What a route does with a request that comes again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RepeatRule {
    /// The first answer is kept and given again. It is the rule of every route that says nothing else.
    KeptAnswer,
    /// The handler takes a [`RequestKey`] and recognises the repeat within its own change. It can then answer with
    /// the present state, and a server that is killed before it answers leaves no doubt.
    ByHandler,
    /// Nothing is kept, because a second run does no harm.
    Repeatable,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct KeptAnswer {
    status: u16,
    headers: Vec<KeptHeader>,
    body: String,
}

#[derive(Debug, Serialize, Deserialize)]
struct KeptHeader {
    name: String,
    value: String,
}

/// What a request finds under its key.
#[derive(Debug)]
pub enum KeyState {
    /// The key was free, and now belongs to this request.
    Claimed,
    /// The key came with another address or body.
    Taken,
    /// The first request is still running, or its server has stopped.
    Unanswered {
        age: Duration,
    },
    Answered(KeptAnswer),
    /// The first request was carried out before a restore, which has not brought its answer back.
    AnswerLost,
}

/// Keeps keys and answers where all processes of a node find them, also after a restart.
pub trait AnswerStore: Send + Sync {
    fn claim<'a>(&'a self, request: &'a KeyedRequest) -> BoxFuture<'a, Result<KeyState, HttpError>>;

    /// Without an answer the key becomes free again.
    fn settle<'a>(&'a self, request: &'a KeyedRequest, answer: Option<KeptAnswer>) -> BoxFuture<'a, ()>;
}

/// Returns the hidden input that must be the first of every form that changes something.
pub fn form_id_input() -> String {
    format!(r#"<input type="hidden" name="{FORM_ID}" value="{}">"#, Uuid::from_u128(rand::random()))
}
