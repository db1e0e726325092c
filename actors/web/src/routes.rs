//! The routes of a node, each with the right it needs, and readable refusals of malformed requests.

use std::fmt::Display;
use std::sync::Arc;

use actix_web::body::BoxBody;
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::guard::fn_guard;
use actix_web::middleware::{Next, from_fn};
use actix_web::{Error, HttpMessage, HttpRequest, Route, web};
use domain::ids::StoreId;
use futures_util::future::BoxFuture;

use crate::doors::Visitor;
use crate::forms::Filled;
use crate::refusal::Refusal;
use crate::rights::{Right, Stores};
use crate::{assets, guard};

/// A route and the right it needs; `None`: open to everybody, and listed as such.
pub struct Guarded {
    pub method: &'static str,
    pub path: &'static str,
    pub right: Option<Right>,
    pub is_for_stores: bool,
    pub(crate) origin: Option<StoreOrigin>,
    pub(crate) observer: Option<Observer>,
    route: Route,
}

/// The store server from which a head office's site has taken a route.
#[derive(Clone, Debug)]
pub(crate) struct StoreOrigin {
    pub(crate) store: StoreId,
    pub(crate) limits: Limits,
}

/// Which visitors who are bound to stores may use a route (WB-5).
#[derive(Clone, Debug)]
pub(crate) enum Reach {
    /// None of them.
    WholeChain,
    AnyStore,
    OneStore(StoreId),
}

impl Reach {
    pub(crate) fn of(is_for_stores: bool, origin: Option<&StoreOrigin>) -> Reach {
        match origin {
            Some(origin) => Reach::OneStore(origin.store.clone()),
            None if is_for_stores => Reach::AnyStore,
            None => Reach::WholeChain,
        }
    }

    pub(crate) fn admits(&self, stores: &Stores) -> bool {
        match self {
            Reach::WholeChain => stores.is_all(),
            Reach::AnyStore => true,
            Reach::OneStore(store) => stores.has(store.as_str()),
        }
    }
}

impl Guarded {
    fn new(method: &'static str, path: &'static str, right: Option<Right>, route: Route) -> Guarded {
        Guarded { method, path, right, is_for_stores: false, origin: None, observer: None, route }
    }

    /// Open the route to visitors who are bound to stores. Its handler must keep to `Visitor::stores` (WB-5).
    #[must_use]
    pub fn for_stores(self) -> Guarded {
        Guarded { is_for_stores: true, ..self }
    }

    fn add_to(self, config: &mut web::ServiceConfig) {
        let Guarded { method, path, right, is_for_stores, origin, observer, route } = self;
        let route = match observer {
            Some(observer) => route.wrap(from_fn(move |request, next| observe(observer.clone(), request, next))),
            None => route,
        };
        let reach = Reach::of(is_for_stores, origin.as_ref());
        let route = match right {
            Some(right) => route.wrap(from_fn(move |request, next| guard::needs(right, reach.clone(), request, next))),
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
pub struct Accepted {
    /// It is empty if nobody has signed in.
    pub who: String,
    pub path: String,
    /// The first fields, if it was a form.
    pub form: Filled,
}

/// The request is answered once the future has ended.
pub type Observer = Arc<dyn Fn(Accepted) -> BoxFuture<'static, ()> + Send + Sync>;

async fn observe(observer: Observer, request: ServiceRequest, next: Next<BoxBody>) -> Result<ServiceResponse, Error> {
    let answer = next.call(request).await?;
    if answer.status().is_success() || answer.status().is_redirection() {
        let request = answer.request();
        let who = request.extensions().get::<Visitor>().map(|visitor| visitor.name.clone()).unwrap_or_default();
        observer(Accepted { who, path: request.path().to_owned(), form: crate::body::first_fields(request) }).await;
    }
    Ok(answer)
}

type Handled = fn(Route) -> Route;

pub fn get(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("GET", path, right, route(web::get()))
}

pub fn post(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("POST", path, right, route(web::post()))
}

pub fn put(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("PUT", path, right, route(web::put()))
}

pub fn delete(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("DELETE", path, right, route(web::delete()))
}

/// The largest bodies that are read.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub json_bytes_max: usize,
    pub form_bytes_max: usize,
}

impl Limits {
    /// A server without pages takes only the sign-in form of its operations.
    pub(crate) fn of(request: &HttpRequest) -> Limits {
        request.app_data().copied().unwrap_or(Limits { json_bytes_max: 16 * 1024, form_bytes_max: 16 * 1024 })
    }
}

/// Whether the request announces a body of more than `bytes_max`, so that it can be refused before it is read.
pub fn announces_more_than(request: &HttpRequest, bytes_max: u64) -> bool {
    let announced = request.headers().get("content-length").and_then(|bytes| bytes.to_str().ok()?.parse().ok());
    announced > Some(bytes_max)
}

/// Refuses a part of a request that cannot be read.
fn unusable<E: Display>(part: &'static str) -> impl Fn(E, &HttpRequest) -> Error {
    move |error, request| {
        Refusal::bad_request(format!("The {part} cannot be used: {error}.")).for_request(request).into()
    }
}

/// Serve these routes and the static assets. Anything else is a 404.
pub fn configure(config: &mut web::ServiceConfig, routes: Vec<Guarded>, limits: Limits) {
    config
        .app_data(limits)
        .app_data(web::QueryConfig::default().error_handler(unusable("address")))
        .app_data(web::PathConfig::default().error_handler(unusable("address")))
        .configure(assets::configure);
    for guarded in routes {
        guarded.add_to(config);
    }
    config.default_service(web::to(async |request: HttpRequest| {
        Err::<actix_web::HttpResponse, Refusal>(Refusal::no_such_page().for_request(&request))
    }));
}
