//! Who may operate the node: anybody who has its token, or has signed in to its pages with the right to do so.
//!
//! A browser gets a session in exchange for the token, so that the token itself is in no cookie. A session may change
//! something only from a page of this very node: the cookie is `SameSite=Strict` and the origin is compared as well.

use std::collections::VecDeque;
use std::hint::black_box;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use actix_web::body::{BoxBody, MessageBody};
use actix_web::cookie::{Cookie, SameSite};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::{Method, header};
use actix_web::middleware::Next;
use actix_web::{HttpMessage, HttpRequest, HttpResponse, web};
use serde::Deserialize;
use serde_json::json;

use super::{OpsState, page};
use crate::authentication::{Authenticator, Principal, bearer, random_token};
use crate::channel::ConnectionSecurity;
use crate::rights::OperateNode;

/// 24 characters of a random token are beyond guessing over a network, so sign-in needs no lock-out.
const TOKEN_MIN_CHARS: usize = 24;
const SESSION_COOKIE: &str = "ops_session";
/// An operator's shift.
const SESSION_LIFETIME: Duration = Duration::from_secs(12 * 3600);
/// More people than operate one node; the oldest session is closed for a new one.
const SESSIONS_MAX: usize = 16;

/// The secret that lets its bearer operate the node. It is never printed.
#[derive(Clone, derive_more::Debug)]
#[debug("OpsToken(***)")]
pub struct OpsToken(Arc<str>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the operator's token is too short: use at least {TOKEN_MIN_CHARS} random characters")]
pub struct WeakToken;

impl OpsToken {
    pub fn new(token: &str) -> Result<OpsToken, WeakToken> {
        let token = token.trim();
        if token.chars().count() < TOKEN_MIN_CHARS { Err(WeakToken) } else { Ok(OpsToken(token.into())) }
    }

    /// A new random token, for a node that was given none.
    pub fn random() -> OpsToken {
        OpsToken(random_token().into())
    }

    /// The secret itself, to be written where only the operator can read it.
    pub fn reveal(&self) -> &str {
        &self.0
    }

    fn is(&self, offered: &str) -> bool {
        constant_time_eq(self.0.as_bytes(), offered.trim().as_bytes())
    }
}

/// Compare in constant time, so that the duration does not reveal how much was right.
fn constant_time_eq(one: &[u8], other: &[u8]) -> bool {
    let differing = one.iter().zip(other).fold(0, |differing, (a, b)| black_box(differing | (a ^ b)));
    one.len() == other.len() && differing == 0
}

#[derive(Default)]
pub(super) struct OpsSessions {
    open: Mutex<VecDeque<(String, Instant)>>,
}

impl OpsSessions {
    fn begin(&self) -> String {
        let id = random_token();
        if let Ok(mut open) = self.open.lock() {
            open.retain(|(_, since)| since.elapsed() < SESSION_LIFETIME);
            if open.len() == SESSIONS_MAX {
                open.pop_front();
            }
            open.push_back((id.clone(), Instant::now()));
        }
        id
    }

    fn knows(&self, id: &str) -> bool {
        self.open.lock().is_ok_and(|open| {
            open.iter().any(|(known, since)| {
                since.elapsed() < SESSION_LIFETIME && constant_time_eq(known.as_bytes(), id.as_bytes())
            })
        })
    }

    fn end(&self, id: &str) {
        if let Ok(mut open) = self.open.lock() {
            open.retain(|(known, _)| known != id);
        }
    }
}

enum OpsAccess {
    Granted,
    /// Signed in, but the request was made by a page of another site.
    Foreign,
    Refused,
}

async fn access(state: &OpsState, request: &HttpRequest) -> OpsAccess {
    if let Some(offered) = bearer(request) {
        return if state.token.is(offered) { OpsAccess::Granted } else { OpsAccess::Refused };
    }
    if !request.cookie(SESSION_COOKIE).is_some_and(|cookie| state.sessions.knows(cookie.value())) {
        let Some(operator) = signed_in_operator(request).await else { return OpsAccess::Refused };
        request.extensions_mut().insert(operator);
    }
    let only_reads = matches!(*request.method(), Method::GET | Method::HEAD);
    if only_reads || is_from_here(request) { OpsAccess::Granted } else { OpsAccess::Foreign }
}

/// While the database is down nobody is found, and only the token opens the page.
async fn signed_in_operator(request: &HttpRequest) -> Option<Principal> {
    let user = request.app_data::<web::Data<Authenticator>>()?.authenticate(request).await.ok()??;
    (user.may(OperateNode) && user.stores.is_all() && user.must_visit.is_none()).then_some(user)
}

/// Returns `None` for somebody who came with the token.
pub(super) fn user_name(request: &HttpRequest) -> Option<String> {
    request.extensions().get::<Principal>().map(|user| user.name.clone())
}

fn is_from_here(request: &HttpRequest) -> bool {
    let origin = text_of(request, header::ORIGIN).and_then(|origin| origin.split_once("://"));
    let is_tls = ConnectionSecurity::of(request) == ConnectionSecurity::Tls;
    origin.is_some_and(|(scheme, host)| host == request.connection_info().host() && (scheme == "https" || !is_tls))
}

fn text_of(request: &HttpRequest, name: header::HeaderName) -> Option<&str> {
    request.headers().get(name)?.to_str().ok()
}

/// True if a person with a browser is asking.
pub(super) fn wants_page(request: &HttpRequest) -> bool {
    text_of(request, header::ACCEPT).is_some_and(|accept| accept.contains("text/html"))
}

/// Let only the operator through.
pub(super) async fn guard(
    request: ServiceRequest,
    next: Next<impl MessageBody + 'static>,
) -> Result<ServiceResponse<BoxBody>, actix_web::Error> {
    let access = match request.app_data::<web::Data<OpsState>>() {
        Some(state) => access(state, request.request()).await,
        None => OpsAccess::Refused,
    };
    let refusal = match access {
        OpsAccess::Granted => return next.call(request).await.map(ServiceResponse::map_into_boxed_body),
        OpsAccess::Foreign => {
            let error = "This order came from a page of another site and was not carried out.";
            HttpResponse::Forbidden().json(json!({ "error": error }))
        }
        OpsAccess::Refused if wants_page(request.request()) => page::sign_in(request.request(), false),
        OpsAccess::Refused => HttpResponse::Unauthorized()
            .insert_header((header::WWW_AUTHENTICATE, "Bearer"))
            .json(json!({ "error": "Only the operator of this node may do this: send its token as a bearer token." })),
    };
    Ok(request.into_response(refusal))
}

#[derive(Deserialize)]
pub(super) struct SignIn {
    token: String,
}

pub(super) async fn sign_in(
    request: HttpRequest,
    state: web::Data<OpsState>,
    form: crate::body::FormBody<SignIn>,
) -> HttpResponse {
    if !state.token.is(&form.token) {
        tracing::warn!(from = ?request.peer_addr(), "operator's sign-in refused");
        return page::sign_in(&request, true);
    }
    tracing::info!(from = ?request.peer_addr(), "operator signed in");
    let cookie = session_cookie(&request, state.sessions.begin());
    HttpResponse::SeeOther().cookie(cookie).insert_header((header::LOCATION, "/ops")).finish()
}

pub(super) async fn sign_out(request: HttpRequest, state: web::Data<OpsState>) -> HttpResponse {
    let mut answer = HttpResponse::SeeOther();
    answer.insert_header((header::LOCATION, "/ops"));
    if let Some(cookie) = request.cookie(SESSION_COOKIE) {
        state.sessions.end(cookie.value());
        let mut removal = session_cookie(&request, String::new());
        removal.make_removal();
        answer.cookie(removal);
    }
    answer.finish()
}

fn session_cookie(request: &HttpRequest, id: String) -> Cookie<'static> {
    Cookie::build(SESSION_COOKIE, id)
        .path("/")
        .http_only(true)
        .same_site(SameSite::Strict)
        .secure(request.connection_info().scheme() == "https")
        .finish()
}
