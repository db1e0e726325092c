//! The routes of a node, each with the right it needs, and readable refusals of malformed requests.

pub mod api;

use std::fmt::Display;
use std::sync::Arc;

use actix_web::body::BoxBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::guard::fn_guard;
use actix_web::middleware::{Next, from_fn};
use actix_web::{Error, HttpMessage, HttpRequest, Route, web};
use futures_util::future::BoxFuture;

use crate::authentication::Principal;
pub use crate::body_limits::{BodyLimits, announces_more_than};
use crate::forms::FormData;
use crate::http_error::HttpError;
use crate::idempotency::{self, RepeatRule};
use crate::openapi::operation::OperationSource;
use crate::rights::Right;
use crate::route_scope::{RouteScope, StoreOrigin};
use crate::{assets, guard, store_choice};

/// A route and the right it needs; `None`: open to everybody, and listed as such.
pub struct GuardedRoute {
    pub method: &'static str,
    pub path: &'static str,
    pub right: Option<Right>,
    pub is_for_stores: bool,
    pub repeats: RepeatRule,
    pub(crate) origin: Option<StoreOrigin>,
    pub(crate) observer: Option<RequestObserver>,
    /// Only routes of the API have one.
    pub(crate) operation: Option<OperationSource>,
    route: Route,
}

impl GuardedRoute {
    fn new(method: &'static str, path: &'static str, right: Option<Right>, route: Route) -> GuardedRoute {
        let repeats = if method == "GET" { RepeatRule::Repeatable } else { RepeatRule::KeptAnswer };
        GuardedRoute {
            method,
            path,
            right,
            is_for_stores: false,
            repeats,
            origin: None,
            observer: None,
            operation: None,
            route,
        }
    }

    /// Declares that a second run does no harm, so that the route takes no idempotency key.
    #[must_use]
    pub fn repeatable(self) -> GuardedRoute {
        GuardedRoute { repeats: RepeatRule::Repeatable, ..self }
    }

    /// Open the route to visitors who are bound to stores. Its handler must keep to `Principal::stores` (WB-5).
    #[must_use]
    pub fn for_stores(self) -> GuardedRoute {
        GuardedRoute { is_for_stores: true, ..self }
    }

    /// Makes the page follow the store switcher. Its handler must take a store's code as the parameter `store`.
    #[must_use]
    pub fn follows_switcher(self) -> GuardedRoute {
        self.map_handler(|route| route.wrap(from_fn(store_choice::narrow)))
    }

    /// Puts a middleware around the handler.
    #[must_use]
    pub fn map_handler(self, change: AttachHandler) -> GuardedRoute {
        GuardedRoute { route: change(self.route), ..self }
    }

    /// Replaces the handler with its middleware. The path, the right and the operation stay.
    #[must_use]
    pub fn with_handler(self, attach: AttachHandler) -> GuardedRoute {
        let method = self.method.parse().expect("the constructors name a method");
        GuardedRoute { route: attach(web::method(method)), ..self }
    }

    fn add_to(self, config: &mut web::ServiceConfig) {
        let GuardedRoute { method, path, right, is_for_stores, repeats, origin, observer, route, .. } = self;
        let route = match observer {
            Some(observer) => route.wrap(from_fn(move |request, next| observe(observer.clone(), request, next))),
            None => route,
        };
        let route = match repeats {
            RepeatRule::Repeatable => route,
            rule => route.wrap(from_fn(move |request, next| idempotency::layer::apply_rule(rule, request, next))),
        };
        let reach = RouteScope::of(is_for_stores, origin.as_ref());
        let route = match right {
            Some(right) => {
                route.wrap(from_fn(move |request, next| guard::require_right(right, reach.clone(), request, next)))
            }
            None => route,
        };
        match origin {
            // A store's open routes must not get the head office's far larger limits.
            Some(StoreOrigin { limits, .. }) => {
                let resource = web::resource(path).guard(fn_guard(move |request| request.head().method == method));
                config.service(resource.app_data(limits).route(route))
            }
            None => config.route(path, route),
        };
    }
}

/// A request that has changed something.
pub struct AcceptedRequest {
    /// It is empty if nobody has signed in.
    pub who: String,
    pub path: String,
    /// The first fields, if it was a form.
    pub form: FormData,
}

/// The request is answered once the future has ended.
pub type RequestObserver = Arc<dyn Fn(AcceptedRequest) -> BoxFuture<'static, ()> + Send + Sync>;

async fn observe(
    observer: RequestObserver,
    request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, Error> {
    let answer = next.call(request).await?;
    if answer.status().is_success() || answer.status().is_redirection() {
        let request = answer.request();
        let who = request.extensions().get::<Principal>().map(|principal| principal.name.clone()).unwrap_or_default();
        observer(AcceptedRequest { who, path: request.path().to_owned(), form: crate::body::first_fields(request) })
            .await;
    }
    Ok(answer)
}

type AttachHandler = fn(Route) -> Route;

pub fn get(path: &'static str, right: Option<Right>, route: AttachHandler) -> GuardedRoute {
    GuardedRoute::new("GET", path, right, route(web::get()))
}

/// Serves a built-in style sheet or script. The end of `path` says which it is.
pub fn asset(path: &'static str, right: Option<Right>, text: &'static str) -> GuardedRoute {
    let content_type =
        if path.ends_with(".css") { "text/css; charset=utf-8" } else { "text/javascript; charset=utf-8" };
    let serve = move || async move { actix_web::HttpResponse::Ok().content_type(content_type).body(text) };
    GuardedRoute::new("GET", path, right, web::get().to(serve))
}

pub fn post(path: &'static str, right: Option<Right>, route: AttachHandler) -> GuardedRoute {
    GuardedRoute::new("POST", path, right, route(web::post()))
}

pub fn put(path: &'static str, right: Option<Right>, route: AttachHandler) -> GuardedRoute {
    GuardedRoute::new("PUT", path, right, route(web::put()))
}

pub fn delete(path: &'static str, right: Option<Right>, route: AttachHandler) -> GuardedRoute {
    GuardedRoute::new("DELETE", path, right, route(web::delete()))
}

/// Refuses a part of a request that cannot be read.
fn unusable<E: Display>(part: &'static str) -> impl Fn(E, &HttpRequest) -> Error {
    move |error, request| {
        HttpError::bad_request(format!("The {part} cannot be used: {error}.")).for_request(request).into()
    }
}

/// Serve these routes and the static assets. Anything else is a 404.
pub fn configure(config: &mut web::ServiceConfig, mut routes: Vec<GuardedRoute>, limits: BodyLimits) {
    config
        .app_data(limits)
        .app_data(web::QueryConfig::default().error_handler(unusable("address")))
        .app_data(web::PathConfig::default().error_handler(unusable("address")));
    // Routes are tried in order. Most requests are GETs, and each route with a parameter costs a regular expression.
    routes.sort_by_key(|route| (route.path.contains('{'), route.method != "GET"));
    let with_parameters = routes.split_off(routes.partition_point(|route| !route.path.contains('{')));
    for route in routes {
        route.add_to(config);
    }
    assets::configure(config);
    for route in with_parameters {
        route.add_to(config);
    }
    config.default_service(web::to(async |request: HttpRequest| {
        Err::<actix_web::HttpResponse, HttpError>(HttpError::no_such_page().for_request(&request))
    }));
}
