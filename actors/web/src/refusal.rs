//! Refusals: one sentence a person can act on, a code that has a page in `docs/reference/errors/`, and no internals.

use std::fmt;

use actix_web::body::{BoxBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::StatusCode;
use actix_web::http::header::{self, ContentType};
use actix_web::middleware::Next;
use actix_web::web::Data;
use actix_web::{Error, HttpMessage, HttpRequest, HttpResponse, HttpResponseBuilder, ResponseError};
use askama::Template;
use serde_json::json;

use crate::address::path_escaped;
use crate::doors::{Doors, Visitor};
use crate::layout;
use crate::rights::Right;
use crate::site::Site;
use crate::texts::{Language, Words};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Form {
    #[default]
    Page,
    Json,
    /// Redirect to the sign-in page, and back afterwards.
    SignIn,
}

#[derive(Clone, Debug, Default, thiserror::Error)]
#[error("{text}")]
pub struct Refusal {
    status: StatusCode,
    code: &'static str,
    text: String,
    /// Arguments of the Fluent text.
    args: Vec<(&'static str, String)>,
    /// The Fluent key, if it is not derived from the code.
    key: Option<&'static str>,
    /// The language of the error page.
    language: Language,
    form: Form,
    next: String,
}

/// Paths with this prefix are answered in JSON.
pub(crate) const API: &str = "/api/";
const WRONG_CODE: &str = "refusal-wrong-code";
const DISK_FULL: &str = "refusal-disk-full";

impl Refusal {
    fn new(status: StatusCode, code: &'static str, text: impl Into<String>) -> Refusal {
        Refusal { status, code, text: text.into(), ..Refusal::default() }
    }

    /// A refusal with a fixed text, which `kit.ftl` has under its code.
    fn of_kit(status: StatusCode, code: &'static str, args: Vec<(&'static str, String)>) -> Refusal {
        let refusal = Refusal { status, code, args, ..Refusal::default() };
        Refusal { text: refusal.said(&Words::of_kit(Language::En)), ..refusal }
    }

    pub fn sign_in_needed(request: &HttpRequest) -> Refusal {
        let next = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
        Refusal { form: Form::SignIn, next, ..Refusal::of_kit(StatusCode::UNAUTHORIZED, "OS-1001", Vec::new()) }
    }

    pub fn right_missing(visitor: &Visitor, right: Right) -> Refusal {
        let args = vec![("name", visitor.name.clone()), ("id", right.id().to_owned()), ("right", right.to_string())];
        Refusal::of_kit(StatusCode::FORBIDDEN, "OS-1002", args)
    }

    pub fn wrong_password() -> Refusal {
        Refusal::of_kit(StatusCode::UNAUTHORIZED, "OS-1003", Vec::new())
    }

    pub fn wrong_code() -> Refusal {
        Refusal { key: Some(WRONG_CODE), ..Refusal::wrong_password() }
    }

    pub(crate) fn asks_for_code(&self) -> bool {
        self.key == Some(WRONG_CODE)
    }

    pub fn too_many_tries(wait_s: u64) -> Refusal {
        Refusal::of_kit(StatusCode::TOO_MANY_REQUESTS, "OS-1004", vec![("wait", wait_s.to_string())])
    }

    pub fn other_site() -> Refusal {
        Refusal::of_kit(StatusCode::FORBIDDEN, "OS-1005", Vec::new())
    }

    /// The request concerns the whole chain, or a store to which the visitor is not bound.
    pub fn other_stores(visitor: &Visitor) -> Refusal {
        let args = vec![("name", visitor.name.clone()), ("stores", visitor.stores.to_string())];
        Refusal::of_kit(StatusCode::FORBIDDEN, "OS-1006", args)
    }

    /// The request is malformed; `text` says why.
    pub fn bad_request(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::BAD_REQUEST, "OS-1101", text)
    }

    pub fn not_found(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::NOT_FOUND, "OS-1102", text)
    }

    pub fn no_such_page() -> Refusal {
        Refusal { key: Some("refusal-no-such-page"), ..Refusal::not_found("There is no such page here.") }
    }

    /// The request breaks a business rule; nothing was changed.
    pub fn against_rules(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::UNPROCESSABLE_ENTITY, "OS-1103", text)
    }

    pub fn too_large(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, "OS-1104", text)
    }

    /// Nothing was changed, because the visitor must first check what `text` says.
    pub fn conflict(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::CONFLICT, "OS-1105", text)
    }

    /// An internal error. The cause is logged, not shown to the visitor.
    pub fn failed(cause: impl fmt::Display) -> Refusal {
        tracing::error!(cause = %cause, "request failed");
        // SQLite, PostgreSQL and the system each have their own type of error, and their texts are all that gets here.
        if ["disk is full", "No space left on device"].iter().any(|sign| cause.to_string().contains(sign)) {
            return Refusal { key: Some(DISK_FULL), ..Refusal::busy(Words::of_kit(Language::En).say(DISK_FULL)) };
        }
        Refusal::of_kit(StatusCode::INTERNAL_SERVER_ERROR, "OS-1201", Vec::new())
    }

    /// Temporarily unavailable; `text` says when to retry.
    pub fn busy(text: impl Into<String>) -> Refusal {
        Refusal::new(StatusCode::SERVICE_UNAVAILABLE, "OS-1202", text)
    }

    pub fn code(&self) -> &'static str {
        self.code
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// The sentence in the visitor's language: fixed texts are translated here, others by their callers.
    pub fn said(&self, words: &Words) -> String {
        let key = self.key.map_or_else(|| format!("refusal-{}", self.code.to_lowercase()), str::to_owned);
        words.find_filled(&key, &self.args).unwrap_or_else(|| self.text.clone())
    }

    pub fn status(&self) -> StatusCode {
        self.status
    }

    /// As JSON, whatever the request.
    pub fn as_json(self) -> Refusal {
        Refusal { form: Form::Json, ..self }
    }

    fn page(&self, mut answer: HttpResponseBuilder) -> HttpResponse {
        let words = Words::of_kit(self.language);
        match (Page { words, code: self.code, text: self.said(&words) }).render() {
            Ok(page) => answer.insert_header(ContentType::html()).body(page),
            Err(_) => answer.insert_header(ContentType::plaintext()).body(self.text.clone()),
        }
    }

    /// As JSON for API paths, otherwise as a page.
    #[must_use]
    pub fn for_request(self, request: &HttpRequest) -> Refusal {
        if request.path().starts_with(API) { self.as_json() } else { self }
    }
}

#[derive(Template)]
#[template(path = "refusal.html")]
struct Page<'a> {
    words: Words,
    code: &'a str,
    text: String,
}

#[derive(Template)]
#[template(path = "refusal_in_frame.html")]
struct InFrame<'a> {
    page: Page<'a>,
    back: String,
}

/// The refusal under the menu, with a link back; `None` unless the visitor has signed in.
async fn in_frame(request: &HttpRequest, refusal: &Refusal) -> Option<HttpResponse> {
    let site = request.app_data::<Data<Site>>()?;
    let admitted = request.extensions().get::<Visitor>().cloned();
    let visitor = match admitted {
        Some(visitor) => visitor,
        // Looking up the session is what failed: do not wait for the database twice.
        None if refusal.status.is_server_error() => return None,
        None => request.app_data::<Data<Doors>>()?.visitor(request).await.ok()??,
    };
    let (visitor, words) = (Visitor { language: refusal.language, ..visitor }, Words::of_kit(refusal.language));
    let page = Page { words, code: refusal.code, text: refusal.said(&words) };
    let body = InFrame { page, back: layout::previous_address(request) };
    let mut answer = layout::page(&site.frame(&words.say("did-not-work"), "", &visitor), &body).ok()?;
    *answer.status_mut() = refusal.status;
    Some(answer)
}

/// Middleware that renders refusal pages in the visitor's language and with their menu.
pub async fn in_language(
    request: ServiceRequest,
    next: Next<impl MessageBody + 'static>,
) -> Result<ServiceResponse<BoxBody>, Error> {
    // The call consumes the request.
    let language = Language::of(request.request());
    let answer = next.call(request).await?;
    let refusal = answer.response().error().and_then(|error| error.as_error::<Refusal>());
    match refusal.filter(|refusal| refusal.form == Form::Page).cloned() {
        Some(refusal) => {
            let refusal = Refusal { language, ..refusal };
            let page = in_frame(answer.request(), &refusal).await;
            Ok(answer.into_response(page.unwrap_or_else(|| refusal.error_response())))
        }
        None => Ok(answer.map_into_boxed_body()),
    }
}

impl ResponseError for Refusal {
    fn status_code(&self) -> StatusCode {
        self.status
    }

    fn error_response(&self) -> HttpResponse {
        let mut answer = HttpResponse::build(self.status);
        answer.insert_header((header::CACHE_CONTROL, "no-store"));
        match self.form {
            Form::Json => answer.json(json!({ "code": self.code, "text": self.text })),
            Form::SignIn => HttpResponse::SeeOther()
                .insert_header((header::LOCATION, format!("/sign-in?next={}", path_escaped(&self.next))))
                .finish(),
            Form::Page => self.page(answer),
        }
    }
}
