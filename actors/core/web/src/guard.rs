//! The guard of a node: it lets in visitors who have the right that a route or a page needs, and nobody else.

use actix_web::body::{EitherBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::http::{Method, header};
use actix_web::middleware::Next;
use actix_web::{Error, HttpMessage, HttpRequest, web};
use chrono::{DateTime, FixedOffset};
use futures_util::future::LocalBoxFuture;

use crate::authentication::{Authenticator, Principal, bearer};
use crate::channel::ConnectionSecurity;
use crate::http_error::HttpError;
use crate::page_layout::redirect;
use crate::rights::{Right, Role};
use crate::route_scope::RouteScope;
use crate::site::Site;

/// Marks a request as relayed, among its extensions.
pub(crate) struct RelayedVisitor {
    pub(crate) principal: Principal,
    pub(crate) now: DateTime<FixedOffset>,
}

impl Principal {
    /// Refuses with 403 if `store` is not one of the visitor's.
    pub fn require_store(&self, store: &str) -> Result<(), HttpError> {
        if self.stores.has(store) { Ok(()) } else { Err(HttpError::other_stores(self)) }
    }
}

/// The visitor, if they have the right. The route's guard may have authenticated them already.
/// The future is boxed so that it is compiled here, and not again in every feature.
pub(crate) fn authorise(request: &HttpRequest, right: Right) -> LocalBoxFuture<'_, Result<Principal, HttpError>> {
    let authenticated = request.extensions().get::<Principal>().cloned();
    match authenticated {
        Some(principal) if principal.may(right) => Box::pin(std::future::ready(Ok(principal))),
        _ => Box::pin(admit(request, right, &RouteScope::WholeChain)),
    }
}

async fn admit(request: &HttpRequest, right: Right, scope: &RouteScope) -> Result<Principal, HttpError> {
    let formatted = |refusal: HttpError| refusal.for_request(request);
    let visitor = match request.app_data::<web::Data<Authenticator>>() {
        Some(authenticator) => authenticator.authenticate(request).await.map_err(formatted)?,
        None => {
            Some(relayed_principal(request).ok_or_else(|| formatted(HttpError::internal("this server has no doors")))?)
        }
    };
    match visitor {
        None => Err(formatted(HttpError::sign_in_needed(request))),
        Some(principal) if principal.may(right) && scope.admits(&principal.stores) => Ok(principal),
        Some(principal) if principal.role.may(right) && principal.scopes.has(right) => {
            Err(formatted(HttpError::other_stores(&principal)))
        }
        Some(principal) => {
            tracing::warn!(name = %principal.name, right = %right, path = request.path(), "right missing");
            Err(formatted(HttpError::right_missing(&principal, right)))
        }
    }
}

/// The routes behind a relay have no authenticator, because the store has checked who the visitor is.
fn relayed_principal(request: &HttpRequest) -> Option<Principal> {
    request.extensions().get::<RelayedVisitor>().map(|visitor| visitor.principal.clone())
}

/// Guards a route: a visitor without the right is turned away before the body is read.
pub(crate) async fn require_right<Body: MessageBody>(
    right: Right,
    scope: RouteScope,
    request: ServiceRequest,
    next: Next<Body>,
) -> Result<ServiceResponse<EitherBody<Body>>, Error> {
    match admit(request.request(), right, &scope).await {
        // PostgreSQL takes no text with a zero in it.
        Ok(_) if request.path().starts_with(crate::http_error::API) && request.uri().to_string().contains("%00") => {
            Ok(refuse(request, HttpError::bad_request("The address cannot be used: it has a zero byte.").as_json()))
        }
        Ok(principal) => {
            request.extensions_mut().insert(principal);
            Ok(next.call(request).await?.map_into_left_body())
        }
        Err(refusal) if refusal.status().is_server_error() => Ok(refuse(request, refusal)),
        Err(refusal) => Ok(match landing_page(request.request()).await {
            Some(page) => request.into_response(redirect(page)).map_into_right_body(),
            None => refuse(request, refusal),
        }),
    }
}

/// A waiter, an usher, a storekeeper or a user with few rights may not see the first page.
async fn landing_page(request: &HttpRequest) -> Option<&'static str> {
    let principal = request.app_data::<web::Data<Authenticator>>()?.authenticate(request).await.ok()??;
    if principal.must_visit.is_some() && !request.path().starts_with(crate::http_error::API) {
        return principal.must_visit;
    }

    let has_few_rights =
        matches!(principal.role, Role::Waiter | Role::Storekeeper) || principal.scopes != Default::default();
    if request.path() != "/" || !has_few_rights {
        return None;
    }
    let site = request.app_data::<web::Data<Site>>()?;
    site.menu_lines(&principal).first().map(|line| line.href)
}

/// Guards the whole server: changes come only from this site's own pages, or from a machine with a token (WB-3).
pub async fn same_origin<Body: MessageBody>(
    request: ServiceRequest,
    next: Next<Body>,
) -> Result<ServiceResponse<EitherBody<Body>>, Error> {
    if is_same_origin(request.request()) {
        return Ok(next.call(request).await?.map_into_left_body());
    }
    let refusal = HttpError::other_site().for_request(request.request());
    Ok(refuse(request, refusal))
}

/// A response, because an error would bypass the middleware that adds the security headers.
fn refuse<Body>(request: ServiceRequest, refusal: HttpError) -> ServiceResponse<EitherBody<Body>> {
    request.error_response(refusal).map_into_right_body()
}

fn is_same_origin(request: &HttpRequest) -> bool {
    if [Method::GET, Method::HEAD, Method::OPTIONS].contains(request.method()) || bearer(request).is_some() {
        return true;
    }
    comes_from_this_site(request)
}

/// Whether a page of this site has sent the request, or a program that has no session.
pub fn comes_from_this_site(request: &HttpRequest) -> bool {
    let text = |name| request.headers().get(name).and_then(|value| value.to_str().ok());
    match (text(header::ORIGIN), text(header::HOST)) {
        (Some(origin), Some(host)) => origin.split_once("://").is_some_and(|(scheme, origin_host)| {
            // Anybody on the network can forge a plain page of this host, so it is not the site that TLS protects.
            let is_downgraded = ConnectionSecurity::of(request) == ConnectionSecurity::Tls && scheme != "https";
            origin_host.eq_ignore_ascii_case(host) && !is_downgraded
        }),
        (Some(_), None) => false,
        // Every current browser says where a form was sent from; a client that does not is a program, and has no
        // session.
        (None, _) => match request.headers().get("sec-fetch-site").and_then(|value| value.to_str().ok()) {
            Some(site) => site == "same-origin",
            None => !request
                .app_data::<web::Data<Authenticator>>()
                .is_some_and(|authenticator| authenticator.has_session(request)),
        },
    }
}
