//! Routes of the REST API. The types of a handler's arguments and of its answer become its OpenAPI operation.

use std::marker::PhantomData;

use actix_web::body::BoxBody;
use actix_web::{FromRequest, Handler, HttpRequest, HttpResponse, HttpResponseBuilder, Responder, web};
use schemars::JsonSchema;
use serde::Serialize;

use super::GuardedRoute;
use crate::http_error::HttpError;
use crate::idempotency::RepeatRule;
use crate::openapi::operation::{DescribeOperation, OperationPart, OperationSource};
use crate::rights::Right;

pub fn get<F, Args>(path: &'static str, right: Option<Right>, handler: F, summary: &'static str) -> GuardedRoute
where
    F: Handler<Args, Output: Responder + OperationPart + 'static>,
    Args: FromRequest + OperationPart + 'static,
{
    GuardedRoute::new("GET", path, right, web::get().to(handler))
        .with_operation(summary, Signature::of::<(Args, F::Output)>())
}

pub fn post<F, Args>(path: &'static str, right: Option<Right>, handler: F, summary: &'static str) -> GuardedRoute
where
    F: Handler<Args, Output: Responder + OperationPart + 'static>,
    Args: FromRequest + OperationPart + 'static,
{
    GuardedRoute::new("POST", path, right, web::post().to(handler))
        .with_operation(summary, Signature::of::<(Args, F::Output)>())
}

pub fn put<F, Args>(path: &'static str, right: Option<Right>, handler: F, summary: &'static str) -> GuardedRoute
where
    F: Handler<Args, Output: Responder + OperationPart + 'static>,
    Args: FromRequest + OperationPart + 'static,
{
    GuardedRoute::new("PUT", path, right, web::put().to(handler))
        .with_operation(summary, Signature::of::<(Args, F::Output)>())
}

pub fn delete<F, Args>(path: &'static str, right: Option<Right>, handler: F, summary: &'static str) -> GuardedRoute
where
    F: Handler<Args, Output: Responder + OperationPart + 'static>,
    Args: FromRequest + OperationPart + 'static,
{
    GuardedRoute::new("DELETE", path, right, web::delete().to(handler))
        .with_operation(summary, Signature::of::<(Args, F::Output)>())
}

/// What the types of a handler say about its route.
struct Signature {
    describe: DescribeOperation,
    takes_key: bool,
}

impl Signature {
    fn of<T: OperationPart>() -> Signature {
        Signature { describe: T::describe, takes_key: T::TAKES_KEY }
    }
}

impl GuardedRoute {
    fn with_operation(self, summary: &'static str, signature: Signature) -> GuardedRoute {
        let operation = Some(OperationSource { summary, steps: vec![signature.describe] });
        let repeats = if signature.takes_key { RepeatRule::ByHandler } else { self.repeats };
        GuardedRoute { operation, repeats, ..self }
    }

    /// Adds what the handler's types cannot say, such as a body that the handler parses itself.
    ///
    /// # Panics
    /// It panics unless this module has made the route. Routes are built in, so every test of the node sees it.
    #[must_use]
    pub fn documented(mut self, step: DescribeOperation) -> GuardedRoute {
        self.operation.as_mut().expect("a route of the API").steps.push(step);
        self
    }
}

pub type JsonResult<T> = Result<JsonResponse<T>, JsonError>;

/// An answer whose JSON is a `T`. It is written at once, so a `T<'static>` may be made from borrowed values.
pub struct JsonResponse<T> {
    response: HttpResponse,
    body: PhantomData<fn(T)>,
}

impl<T: Serialize> JsonResponse<T> {
    pub fn ok(body: &T) -> JsonResponse<T> {
        JsonResponse::with(&mut HttpResponse::Ok(), body)
    }

    /// Answers with the status and the headers of `head`.
    pub fn with(head: &mut HttpResponseBuilder, body: &T) -> JsonResponse<T> {
        JsonResponse::unchecked(head.json(body))
    }
}

impl<T> JsonResponse<T> {
    /// Passes on an answer that is already written, such as a file. The compiler cannot compare it with `T`.
    pub fn unchecked(response: HttpResponse) -> JsonResponse<T> {
        JsonResponse { response, body: PhantomData }
    }
}

impl<T> Responder for JsonResponse<T> {
    type Body = BoxBody;

    fn respond_to(self, _: &HttpRequest) -> HttpResponse {
        self.response
    }
}

/// The answer has no fields.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub struct EmptyObject {}

/// A refusal that is sent as JSON, and never as a page.
#[derive(Debug)]
pub struct JsonError(HttpError);

impl From<HttpError> for JsonError {
    fn from(refusal: HttpError) -> JsonError {
        JsonError(refusal)
    }
}

impl From<JsonError> for actix_web::Error {
    fn from(JsonError(refusal): JsonError) -> actix_web::Error {
        refusal.as_json().into()
    }
}
