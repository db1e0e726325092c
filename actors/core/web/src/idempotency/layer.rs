//! The middleware around every route that changes something. It runs after the route's guard.

use std::sync::Arc;
use std::time::{Duration, Instant};

use actix_web::body::{BoxBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::{Method, StatusCode, header};
use actix_web::middleware::Next;
use actix_web::web::Data;
use actix_web::{Error, HttpMessage, HttpRequest, HttpResponse};
use runtime::system::DropInRuntime;

use super::{AnswerStore, FORM_ID, IdempotencyKey, KeptAnswer, KeptHeader, KeyState, KeyedRequest, RepeatRule};
use crate::authentication::Principal;
use crate::body::{self, BodyStart};
use crate::body_limits::{BodyLimits, announces_more_than};
use crate::forms::{FormData, text};
use crate::guard::RelayedVisitor;
use crate::http_error::{API, HttpError};
use crate::site::Site;

/// A repeat waits for the first request's answer until that request is this old.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A longer answer is kept without its body.
const KEPT_BYTES_MAX: usize = 1024 * 1024;
/// The id of a form is looked for in this much of its beginning.
const FORM_START_BYTES: usize = 4 * 1024;
const REPLAYED_HEADER: &str = "Idempotent-Replayed";

/// Refusals are responses, because an error would bypass the middleware that adds the security headers.
pub(crate) async fn apply_rule(
    rule: RepeatRule,
    mut request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, Error> {
    let keyed = match keyed_request(rule, &mut request).await {
        Ok(Some(keyed)) => keyed,
        Ok(None) => return next.call(request).await,
        Err(refusal) => return Ok(refuse(request, refusal)),
    };
    let answers = request.app_data::<Data<Site>>().and_then(|site| site.answers.clone());
    let Some(answers) = answers.filter(|_| rule == RepeatRule::KeptAnswer) else {
        request.extensions_mut().insert(keyed);
        return next.call(request).await;
    };

    // A sender who has given up will repeat the request, so the handler goes on without the connection.
    let running = tokio::task::spawn_local(DropInRuntime::new(run_once(answers, keyed, request, next)));
    running.await.map_err(HttpError::internal)?
}

fn refuse(request: ServiceRequest, refusal: HttpError) -> ServiceResponse {
    let refusal = refusal.for_request(request.request());
    request.error_response(refusal)
}

async fn keyed_request(rule: RepeatRule, request: &mut ServiceRequest) -> Result<Option<KeyedRequest>, HttpError> {
    let Some(sender) = request.extensions().get::<Principal>().map(|principal| principal.name.clone()) else {
        return Ok(None);
    };
    let key = IdempotencyKey::of(request.request());
    // A handler refuses a bad key in its own words.
    let key = if rule == RepeatRule::ByHandler { key.unwrap_or(None) } else { key? };
    let scope = match rule {
        RepeatRule::ByHandler => sender,
        _ => format!("{sender}\n{} {}", request.method(), request.path()),
    };

    let Some(key) = key else { return keyed_form(&scope, request).await };
    let bytes_max = BodyLimits::of(request.request()).json_bytes_max;
    let body = peek(request, bytes_max).await?;
    Ok(Some(KeyedRequest::of_program(&scope, key, request.request(), &body)))
}

async fn keyed_form(scope: &str, request: &mut ServiceRequest) -> Result<Option<KeyedRequest>, HttpError> {
    let bytes_max = BodyLimits::of(request.request()).form_bytes_max;
    let is_form = request.content_type().eq_ignore_ascii_case(body::FORM_TYPE) || is_relayed(request.request());
    if !is_form || request.path().starts_with(API) || announces_more_than(request.request(), bytes_max as u64) {
        return Ok(None);
    }

    let start = peek(request, FORM_START_BYTES).await?;
    let fields: FormData = serde_urlencoded::from_bytes(&start.bytes).unwrap_or_default();
    let form_id = text(&fields, FORM_ID);
    if form_id.is_empty() {
        return Ok(None);
    }
    let body = peek(request, bytes_max).await?;
    Ok(body.is_whole.then(|| KeyedRequest::of_form(scope, form_id, request.request(), &body)))
}

async fn peek(request: &mut ServiceRequest, bytes_max: usize) -> Result<BodyStart, HttpError> {
    body::peek(request, bytes_max).await.map_err(|error| error.refusal())
}

fn is_relayed(request: &HttpRequest) -> bool {
    request.extensions().contains::<RelayedVisitor>()
}

async fn run_once(
    answers: Arc<dyn AnswerStore>,
    keyed: KeyedRequest,
    request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, Error> {
    match claim_or_wait(answers.as_ref(), &keyed).await {
        Ok(KeyState::Claimed) => {}
        Ok(KeyState::Answered(answer)) => return Ok(request.into_response(replayed(answer))),
        Ok(KeyState::Taken) => return Ok(refuse(request, HttpError::key_taken())),
        Ok(KeyState::AnswerLost) => return Ok(refuse(request, HttpError::unanswered())),
        Ok(KeyState::Unanswered { .. }) if request.method() == Method::POST => {
            return Ok(refuse(request, HttpError::unanswered()));
        }
        // PUT and DELETE say what shall be, so a second run ends like the first.
        Ok(KeyState::Unanswered { .. }) => {}
        Err(refusal) if request.path().starts_with(API) => return Ok(refuse(request, refusal)),
        // The form may be the one that mends the database, or that makes room on its disk.
        Err(_) => return next.call(request).await,
    }

    let mut kept = None;
    let answer = next.call(request).await.map(|answer| answer.map_body(|_, body| in_memory(body, &mut kept)));
    let kept = answer.as_ref().ok().zip(kept).and_then(|(answer, body)| worth_keeping(answer, &body));
    answers.settle(&keyed, kept).await;
    answer
}

async fn claim_or_wait(answers: &dyn AnswerStore, keyed: &KeyedRequest) -> Result<KeyState, HttpError> {
    let began = Instant::now();
    loop {
        match answers.claim(keyed).await? {
            KeyState::Unanswered { age } if age.max(began.elapsed()) < ANSWER_TIMEOUT => {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            state => return Ok(state),
        }
    }
}

/// Gives `copy` the bytes of a body that is not a stream.
fn in_memory(body: BoxBody, copy: &mut Option<actix_web::web::Bytes>) -> BoxBody {
    match body.try_into_bytes() {
        Ok(bytes) => BoxBody::new(copy.insert(bytes).clone()),
        Err(stream) => stream,
    }
}

/// A refusal has changed nothing, and a download leaves its form on the screen to be sent again.
fn worth_keeping(answer: &ServiceResponse, body: &[u8]) -> Option<KeptAnswer> {
    let status = answer.status();
    let request = answer.request();
    // A store puts its frame around a relayed page, and keeps the whole itself.
    let is_unframed = is_relayed(request) && !request.path().starts_with(API);
    let is_download = answer.headers().contains_key(header::CONTENT_DISPOSITION);
    let is_whole_answer = status.is_success() && !is_unframed && !is_download;
    if !status.is_redirection() && !is_whole_answer {
        return None;
    }

    let headers = answer.headers().iter().filter_map(|(name, value)| {
        Some(KeptHeader { name: name.to_string(), value: str::from_utf8(value.as_bytes()).ok()?.to_owned() })
    });
    let body = str::from_utf8(body).ok().filter(|body| body.len() <= KEPT_BYTES_MAX).unwrap_or_default();
    Some(KeptAnswer { status: status.as_u16(), headers: headers.collect(), body: body.to_owned() })
}

fn replayed(answer: KeptAnswer) -> HttpResponse {
    let mut response = HttpResponse::build(StatusCode::from_u16(answer.status).unwrap_or(StatusCode::OK));
    for KeptHeader { name, value } in answer.headers {
        response.append_header((name, value));
    }
    response.insert_header((REPLAYED_HEADER, "true")).body(answer.body)
}
