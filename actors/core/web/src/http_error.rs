//! Refusals: one sentence a person can act on, a code that has a page in `docs/reference/errors/`, and no internals.

use std::fmt;

use actix_web::http::StatusCode;
use actix_web::http::header::{self, ContentType};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, ResponseError};
use askama::Template;
use schemars::JsonSchema;
use serde::Serialize;

use crate::address::path_escaped;
use crate::principal::Principal;
use crate::rights::Right;
use crate::texts::{Language, Localizer};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum ErrorFormat {
    #[default]
    Page,
    Json,
    /// Redirect to the sign-in page, and back afterwards.
    SignIn,
}

#[derive(Clone, Debug, Default, thiserror::Error)]
#[error("{text}")]
pub struct HttpError {
    status: StatusCode,
    code: &'static str,
    text: String,
    /// Arguments of the Fluent text.
    args: Box<[(&'static str, String)]>,
    /// The missing right is named only when the language is known.
    right: Option<Right>,
    /// The Fluent key, if it is not derived from the code.
    key: Option<&'static str>,
    /// The language of the error page.
    language: Language,
    form: ErrorFormat,
    /// The visitor comes back to this address after signing in.
    next: Box<str>,
    pub(crate) fields: Box<[FieldError]>,
}

/// A refused form shows the reason under the field that is at fault.
#[derive(Clone, Debug)]
pub(crate) struct FieldError {
    pub(crate) name: String,
    pub(crate) reason: String,
}

/// A refusal. The code is stable; the text is for people.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Problem")]
pub struct ProblemBody<'a> {
    code: &'a str,
    text: &'a str,
}

/// Paths with this prefix are answered in JSON.
pub(crate) const API: &str = "/api/";
const WRONG_CODE: &str = "refusal-wrong-code";
const DISK_FULL: &str = "refusal-disk-full";

/// The handler of a page or of a REST route returns this.
pub type HttpResult = Result<HttpResponse, HttpError>;

impl HttpError {
    fn new(status: StatusCode, code: &'static str, text: impl Into<String>) -> HttpError {
        HttpError { status, code, text: text.into(), ..HttpError::default() }
    }

    /// A refusal with a fixed text, which `kit.ftl` has under its code.
    fn of_kit(status: StatusCode, code: &'static str, args: Vec<(&'static str, String)>) -> HttpError {
        HttpError { status, code, args: args.into(), ..HttpError::default() }.with_english_text()
    }

    fn with_english_text(self) -> HttpError {
        HttpError { text: self.message(&Localizer::of_kit(Language::En)), ..self }
    }

    pub fn sign_in_needed(request: &HttpRequest) -> HttpError {
        let next = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
        HttpError {
            form: ErrorFormat::SignIn,
            next: next.into(),
            ..HttpError::of_kit(StatusCode::UNAUTHORIZED, "OS-1001", Vec::new())
        }
    }

    /// It has the code of [`HttpError::sign_in_needed`], which programs already expect.
    pub(crate) fn token_expired(expiry_ms: i64) -> HttpError {
        let day = chrono::DateTime::from_timestamp_millis(expiry_ms).unwrap_or_default().date_naive();
        let refusal = HttpError::new(StatusCode::UNAUTHORIZED, "OS-1001", "");
        HttpError { key: Some("refusal-token-expired"), args: [("day", day.to_string())].into(), ..refusal }
            .with_english_text()
    }

    pub fn right_missing(principal: &Principal, right: Right) -> HttpError {
        let args = [("name", principal.name.clone())].into();
        let refusal = HttpError::new(StatusCode::FORBIDDEN, "OS-1002", "");
        HttpError { args, right: Some(right), ..refusal }.with_english_text()
    }

    pub fn wrong_password() -> HttpError {
        HttpError::of_kit(StatusCode::UNAUTHORIZED, "OS-1003", Vec::new())
    }

    pub fn wrong_code() -> HttpError {
        HttpError { key: Some(WRONG_CODE), ..HttpError::wrong_password() }
    }

    pub(crate) fn asks_for_code(&self) -> bool {
        self.key == Some(WRONG_CODE)
    }

    pub fn too_many_tries(wait_s: u64) -> HttpError {
        HttpError::of_kit(StatusCode::TOO_MANY_REQUESTS, "OS-1004", vec![("wait", wait_s.to_string())])
    }

    pub fn other_site() -> HttpError {
        HttpError::of_kit(StatusCode::FORBIDDEN, "OS-1005", Vec::new())
    }

    /// The request concerns the whole chain, or a store to which the visitor is not bound.
    pub fn other_stores(principal: &Principal) -> HttpError {
        let args = vec![("name", principal.name.clone()), ("stores", principal.stores.to_string())];
        HttpError::of_kit(StatusCode::FORBIDDEN, "OS-1006", args)
    }

    /// A sign-in through the identity provider has failed; `text` says why.
    pub fn sso_refused(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::FORBIDDEN, "OS-1007", text)
    }

    /// The request is malformed; `text` says why.
    pub fn bad_request(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::BAD_REQUEST, "OS-1101", text)
    }

    pub fn not_found(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::NOT_FOUND, "OS-1102", text)
    }

    pub fn no_such_page() -> HttpError {
        HttpError { key: Some("refusal-no-such-page"), ..HttpError::not_found("There is no such page here.") }
    }

    /// The request breaks a business rule; nothing was changed.
    pub fn against_rules(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::UNPROCESSABLE_ENTITY, "OS-1103", text)
    }

    /// Refuses the value of one field. The reason is a clause without a full stop.
    pub fn invalid_field(l10n: &Localizer, name: &str, label: &str, reason: &str) -> HttpError {
        let text = l10n.tr_with("form-field", [("field", label.into()), ("why", reason.into())]);
        HttpError::against_rules(text).at_field(name, reason)
    }

    /// Refuses a form with a whole sentence, which also stands under this field.
    pub fn about_field(name: &str, sentence: &str) -> HttpError {
        HttpError::against_rules(sentence).at_field(name, sentence)
    }

    /// Points at a field by its name, or at a cell of a form's table by its row and column, as in "3.price".
    /// A form with several tables also names the table, as in "3.passes.price".
    #[must_use]
    pub fn at_field(self, name: &str, reason: &str) -> HttpError {
        HttpError { fields: [FieldError { name: name.to_owned(), reason: reason.to_owned() }].into(), ..self }
    }

    /// Joins the refusals of several fields, so that a form shows them all at once.
    pub fn of_fields(refusals: Vec<HttpError>) -> HttpError {
        let text = Vec::from_iter(refusals.iter().map(HttpError::text)).join("\n");
        let fields = refusals.into_iter().flat_map(|refusal| refusal.fields).collect();
        HttpError { fields, ..HttpError::against_rules(text) }
    }

    pub fn is_at_field(&self, name: &str) -> bool {
        self.fields.iter().any(|field| field.name == name)
    }

    pub fn too_large(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::PAYLOAD_TOO_LARGE, "OS-1104", text)
    }

    /// Nothing was changed, because the visitor must first check what `text` says.
    pub fn conflict(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::CONFLICT, "OS-1105", text)
    }

    pub(crate) fn key_taken() -> HttpError {
        HttpError { key: Some("bad-key-used"), ..HttpError::against_rules("") }.with_english_text()
    }

    /// The first request with this key may or may not have been carried out.
    pub(crate) fn unanswered() -> HttpError {
        HttpError::of_kit(StatusCode::CONFLICT, "OS-1106", Vec::new())
    }

    /// An internal error. The cause is logged, not shown to the visitor.
    pub fn internal(cause: impl fmt::Display) -> HttpError {
        tracing::error!(cause = %cause, "request failed");
        // SQLite, PostgreSQL and the system each have their own type of error, and their texts are all that gets here.
        if ["disk is full", "No space left on device"].iter().any(|sign| cause.to_string().contains(sign)) {
            return HttpError {
                key: Some(DISK_FULL),
                ..HttpError::busy(Localizer::of_kit(Language::En).tr(DISK_FULL))
            };
        }
        HttpError::of_kit(StatusCode::INTERNAL_SERVER_ERROR, "OS-1201", Vec::new())
    }

    /// Temporarily unavailable; `text` says when to retry.
    pub fn busy(text: impl Into<String>) -> HttpError {
        HttpError::new(StatusCode::SERVICE_UNAVAILABLE, "OS-1202", text)
    }

    pub fn code(&self) -> &'static str {
        self.code
    }

    pub fn problem(&self) -> ProblemBody<'_> {
        ProblemBody { code: self.code, text: &self.text }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// The sentence in the visitor's language: fixed texts are translated here, others by their callers.
    pub fn message(&self, l10n: &Localizer) -> String {
        let key = self.key.map_or_else(|| format!("refusal-{}", self.code.to_lowercase()), str::to_owned);
        let mut args = self.args.to_vec();
        args.extend(self.right.map(|right| ("right", right.label(l10n))));
        l10n.find_with_args(&key, &args).unwrap_or_else(|| self.text.clone())
    }

    pub fn status(&self) -> StatusCode {
        self.status
    }

    /// Answers in JSON, whatever the request.
    pub fn as_json(self) -> HttpError {
        HttpError { form: ErrorFormat::Json, ..self }
    }

    pub(crate) fn is_page(&self) -> bool {
        self.form == ErrorFormat::Page
    }

    pub(crate) fn with_language(self, language: Language) -> HttpError {
        HttpError { language, ..self }
    }

    fn page(&self, mut answer: HttpResponseBuilder) -> HttpResponse {
        let l10n = Localizer::of_kit(self.language);
        match (ErrorTemplate { l10n, code: self.code, text: self.message(&l10n) }).render() {
            Ok(page) => answer.insert_header(ContentType::html()).body(page),
            Err(_) => answer.insert_header(ContentType::plaintext()).body(self.text.clone()),
        }
    }

    /// Answers in JSON for API paths, and otherwise with a page.
    #[must_use]
    pub fn for_request(self, request: &HttpRequest) -> HttpError {
        if request.path().starts_with(API) { self.as_json() } else { self }
    }
}

#[derive(Template)]
#[template(path = "refusal.html")]
pub(crate) struct ErrorTemplate<'a> {
    pub(crate) l10n: Localizer,
    pub(crate) code: &'a str,
    pub(crate) text: String,
}

impl ResponseError for HttpError {
    fn status_code(&self) -> StatusCode {
        self.status
    }

    fn error_response(&self) -> HttpResponse {
        let mut answer = HttpResponse::build(self.status);
        answer.insert_header((header::CACHE_CONTROL, "no-store"));
        match self.form {
            ErrorFormat::Json => answer.json(self.problem()),
            ErrorFormat::SignIn => HttpResponse::SeeOther()
                .insert_header((header::LOCATION, format!("/sign-in?next={}", path_escaped(&self.next))))
                .finish(),
            ErrorFormat::Page => self.page(answer),
        }
    }
}
